// libFuzzer's entry points. `fuzz --target=NAME [OPTIONS] [FILES]` fuzzes one target, or runs it on
// the files. libFuzzer ignores options that start with two dashes.

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdio>
#include <cstdlib>
#include <random>
#include <span>
#include <string>

#include "tests/fuzz/target.h"

extern "C" std::size_t LLVMFuzzerMutate(std::uint8_t* data, std::size_t size, std::size_t max_size);

namespace {

using namespace redeliver::fuzz;

Target chosen;
std::size_t accepted = 0;

constexpr std::array edge_values = std::to_array<std::string_view>({"0",
                                                                    "1",
                                                                    "2",
                                                                    "-1",
                                                                    "255",
                                                                    "65536",
                                                                    "2147483647",
                                                                    "2147483648",
                                                                    "4294967295",
                                                                    "4294967296",
                                                                    "9223372036854775807",
                                                                    "-9223372036854775808",
                                                                    "18446744073709551615",
                                                                    "1e308",
                                                                    "0.0000001",
                                                                    "null",
                                                                    "true",
                                                                    "false",
                                                                    "[]",
                                                                    "{}",
                                                                    ""});

/// The numbers and words in a text. The digits and the unit of `250ms` are two tokens.
std::vector<std::string_view> tokens_in(std::string_view text) {
    const auto is_digit = [](unsigned char c) { return std::isdigit(c) != 0; };
    const auto is_letter = [](unsigned char c) { return std::isalpha(c) != 0 || c == '_'; };
    std::vector<std::string_view> tokens;
    for (const char* at = text.begin(); at != text.end();) {
        const char* const end = is_digit(static_cast<unsigned char>(*at))
                                    ? std::find_if_not(at, text.end(), is_digit)
                                    : std::find_if_not(at, text.end(), is_letter);
        if (end != at) tokens.emplace_back(at, end);
        at = std::max(end, at + 1);
    }
    return tokens;
}

/// Random bytes nearly always break the syntax. Replacing a whole token reaches the code behind it.
std::string with_token_replaced(std::string_view text, std::minstd_rand& random) {
    const std::vector<std::string_view> tokens = tokens_in(text);
    if (tokens.empty()) return std::string(text);
    const auto any_of = [&](const auto& all) { return all[random() % all.size()]; };
    const auto is_number = [](std::string_view token) { return token.front() <= '9'; };
    std::string_view old = any_of(tokens);
    // Most words are keys or keywords, so numbers get more than their share.
    for (int tries = 0; tries < 3 && !is_number(old); ++tries) old = any_of(tokens);
    const bool takes_edge = random() % 4 < (is_number(old) ? 3U : 1U);
    return std::string(text).replace(static_cast<std::size_t>(old.data() - text.data()), old.size(),
                                     takes_edge ? any_of(edge_values) : any_of(tokens));
}

/// Overwrites some bytes with an extreme signed number, most significant byte first.
void write_edge_number(std::span<std::uint8_t> bytes, std::minstd_rand& random) {
    const std::size_t width = std::size_t{1} << random() % 4;
    if (bytes.size() < width) return;
    const auto number = bytes.subspan(random() % (bytes.size() - width + 1), width);
    const std::uint8_t fill = random() % 2 == 0 ? 0x00 : 0xff;
    std::ranges::fill(number, fill);
    if (random() % 2 == 0) number.front() ^= 0x80U;
}

}  // namespace

// libFuzzer dictates these names and signatures.
// NOLINTBEGIN(readability-identifier-naming, readability-non-const-parameter, misc-const-*)
extern "C" int LLVMFuzzerInitialize(int* argc, char*** argv) {
    std::vector<Target> targets = wire_targets();
    targets.push_back(binlog_target());
    targets.push_back(compose_target());
    std::ranges::copy(file_targets(), std::back_inserter(targets));
    const std::string_view option = *argc > 1 ? (*argv)[1] : "";
    std::string names;
    for (const Target& target : targets) {
        if (option == "--target=" + std::string(target.name)) {
            chosen = target;
            return std::atexit([] { std::fprintf(stderr, "stat::accepted: %zu\n", accepted); });
        }
        names.append(" ").append(target.name);
    }
    std::fprintf(stderr, "fuzz: start with --target=NAME; the targets are%s\n", names.c_str());
    std::_Exit(64);
}

/// Stack traces get their names from binutils, so that LLVM's tools need not be installed.
// NOLINTNEXTLINE(bugprone-reserved-identifier)
extern "C" const char* __asan_default_options() {
    return "external_symbolizer_path=/usr/bin/addr2line";
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view input(reinterpret_cast<const char*>(data), size);
    if (chosen.run(input)) {
        ++accepted;
        return 0;
    }
    // -1 keeps an input out of the corpus. Refused inputs would soon outnumber the valid ones.
    return std::hash<std::string_view>{}(input) % 64 == 0 ? 0 : -1;
}

extern "C" std::size_t LLVMFuzzerCustomMutator(std::uint8_t* data, std::size_t size,
                                               std::size_t max_size, unsigned seed) {
    std::minstd_rand random(seed);
    if (random() % 2 == 0) return LLVMFuzzerMutate(data, size, max_size);
    if (chosen.input == Input::binary) {
        write_edge_number({data, size}, random);
        return size;
    }
    char* const text = reinterpret_cast<char*>(data);
    return with_token_replaced({text, size}, random).copy(text, max_size);
}
// NOLINTEND(readability-identifier-naming, readability-non-const-parameter, misc-const-*)
