#include "properties/chat/promises.h"

#include <array>
#include <type_traits>

#include "properties/checking/property.h"

namespace redeliver::properties {

namespace {

using Make = std::unique_ptr<Property> (*)(const Terms&);

template <class P>
std::unique_ptr<Property> make(const Terms& terms) {
    return std::make_unique<P>(terms);
}

template <class... P>
constexpr std::array<Make, sizeof...(P)> makers_of(std::type_identity<std::tuple<P...>>) {
    return {&make<P>...};
}
constexpr auto makers = makers_of(std::type_identity<Promises>{});

/// See PromiseInfo::challenge.
std::string_view challenge_of(std::string_view promise) {
    if (promise == "replies_keep_session_order") return challenge_of_order;
    if (promise.starts_with("poison_"))
        return "a poison message must be delivered, so set workload.poison";
    if (promise == "one_run_per_intention")
        return "a user must submit a message twice, so set workload.duplicates, or add a fault "
               "that fails a request";
    return "a message must get as far as the step that the promise is about, so send one that does";
}

std::vector<PromiseInfo> ask_all() {
    std::vector<PromiseInfo> infos;
    for (const Make make : makers) {
        // The views below outlive `property`: they point to literals.
        const auto property = make({});
        const std::string_view name = property->name();
        infos.push_back(
            {.name = name,
             .promise = property->promise(),
             .broken_by = property->broken_by(),
             .is_cost = name == "work_is_executed_once" || name == "work_never_overlaps" ||
                        name == "poison_work_is_bounded",
             // Only a resubmission tests this promise, and most stories have none.
             .may_be_vacuous = name == "one_run_per_intention",
             .excused_if = name == "poison_is_isolated"
                               ? "a fault interrupted the delivery, or another worker claimed it"
                               : "",
             .challenge = challenge_of(name)});
    }
    return infos;
}

}  // namespace

const std::vector<PromiseInfo>& promises() {
    static const std::vector<PromiseInfo> all = ask_all();
    return all;
}

std::unique_ptr<Property> make_property(std::string_view name, const Terms& terms) {
    const auto& all = promises();
    for (std::size_t index = 0; index < all.size(); ++index)
        if (all[index].name == name) return makers[index](terms);
    return nullptr;
}

}  // namespace redeliver::properties
