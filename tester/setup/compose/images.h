#pragma once

#include <cstdint>
#include <string_view>

namespace redeliver::tester::compose {

/// What a well-known image is to a test.
struct Image {
    enum class Role : std::uint8_t {
        server,   ///< redeliver has its own.
        lacking,  ///< The application may need it, and redeliver has none.
        proxy,
        tool,     ///< The application works without it, such as a dashboard.
        runtime,  ///< It runs the user's code, such as `python`.
    };

    Role role;
    /// For a server, its word in --host. For a lacking one, the product's name.
    std::string_view name;
    /// The last parts of the images' names, with blanks between them. `*` matches any text.
    std::string_view patterns;
    std::uint16_t port = 0;
};

/// Looks up a name such as `docker.io/library/postgres:16`. Null if it is not in the table.
const Image* find_image(std::string_view reference);

/// Whether --host has a server of this name.
bool is_server_name(std::string_view name);

}  // namespace redeliver::tester::compose
