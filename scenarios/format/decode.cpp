#include "scenarios/format/decode.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>

#include "scenarios/json/nearest.h"
#include "scenarios/json/units.h"

namespace redeliver::scenarios::json {

bool is_name(std::string_view text) {
    const auto is_allowed = [](char each) {
        return (each >= 'a' && each <= 'z') || (each >= '0' && each <= '9') || each == '-';
    };
    return !text.empty() && text.size() <= max_name && std::ranges::all_of(text, is_allowed);
}

bool is_actor_name(std::string_view text) {
    const auto is_letter = [](char each) { return each >= 'a' && each <= 'z'; };
    const auto is_allowed = [&](char each) { return is_letter(each) || each == '_'; };
    return !text.empty() && text.size() <= max_actor_name && is_letter(text.front()) &&
           std::ranges::all_of(text, is_allowed);
}

std::optional<std::uint64_t> decode_number(const Value& value, NumberRange range) {
    if (value.kind != Value::Kind::number) return {};
    std::uint64_t number = 0;
    const char* const end = value.text.data() + value.text.size();
    const auto [rest, error] = std::from_chars(value.text.data(), end, number);
    if (error != std::errc{} || rest != end) return {};
    if (number < range.least || number > range.most) return {};
    return number;
}

std::optional<sim::Duration> decode_duration(const Value& value, DurationRange range) {
    if (value.kind != Value::Kind::text && value.kind != Value::Kind::number) return {};
    auto duration = value.kind == Value::Kind::text ? parse_duration(value.text) : std::nullopt;
    const bool is_number = value.text.find_first_not_of("0123456789") == std::string::npos;
    if (is_number && range.takes_milliseconds) duration = parse_duration(value.text + "ms");
    if (!duration || *duration < range.least || *duration > range.most) return {};
    return duration;
}

std::optional<std::uint64_t> decode_hex(std::string_view digits, std::size_t count) {
    constexpr std::string_view allowed = "0123456789abcdef";
    if (digits.size() != count || digits.find_first_not_of(allowed) != std::string_view::npos)
        return {};
    std::uint64_t number = 0;
    std::from_chars(digits.data(), digits.data() + digits.size(), number, 16);
    return number;
}

std::string encode_hex(std::uint64_t number, std::size_t count) {
    return fmt::format("{:0{}x}", number, count);
}

std::string not_in(const Value& value, NumberRange range) {
    return fmt::format("found {}, allowed are whole numbers from {} to {}", describe(value),
                       range.least, range.most);
}

std::string not_in(const Value& value, DurationRange range) {
    const auto meant = value.kind == Value::Kind::text ? meant_duration(value.text)
                                                       : std::optional<sim::Duration>();
    const bool is_allowed = meant && *meant >= range.least && *meant <= range.most;
    return fmt::format(
        "found {}, allowed are durations from \"{}\" to \"{}\": a whole number and its unit, us, "
        "ms, s, m or h{}{}",
        describe(value), duration_text(range.least), duration_text(range.most),
        range.takes_milliseconds ? ", or a number of milliseconds" : "",
        is_allowed ? fmt::format("; write \"{}\"", duration_text(*meant)) : "");
}

std::string unknown_word(const Value& value, const Vocabulary& valid) {
    const std::vector<std::string_view> words{valid.words().begin(), valid.words().end()};
    return fmt::format("found {}, which is no {}{}", describe(value), valid.noun(),
                       advice(value.text, words));
}

namespace {

using Shape = sim::Distribution::Shape;

constexpr std::array<std::string_view, 5> shape_keys = {"from", "mean", "median", "histogram",
                                                        "csv"};
constexpr std::array shapes = {Shape::uniform, Shape::exponential, Shape::lognormal,
                               Shape::measured};
constexpr std::size_t most_buckets = 20'000;

using Bucket = sim::Histogram::Bucket;

/// Reads a histogram. A bucket without `from` starts where the previous bucket ends.
sim::Distribution decode_histogram(Fields& in) {
    std::vector<Bucket> buckets;
    sim::Duration end{};
    in.objects("histogram", buckets, most_buckets, [&](Fields& inner, Bucket& bucket) {
        bucket.from = end;
        inner.duration("from", bucket.from);
        inner.duration("to", bucket.to);
        inner.number("count", bucket.count, {0, 1'000'000'000});
        inner.require({"to", "count"});
        if (bucket.to < bucket.from || bucket.from < end)
            inner.reject("to", fmt::format("found \"{}\", but buckets are in ascending order",
                                           duration_text(bucket.to)));
        end = bucket.to;
    });
    if (std::ranges::all_of(buckets, [](const Bucket& bucket) { return bucket.count == 0; }))
        in.reject("histogram", "found nothing in it, so there is nothing to draw from");
    return {.shape = Shape::measured, .histogram = sim::Histogram::of(std::move(buckets))};
}

Value member(std::string_view key, Value value) {
    value.key = key;
    return value;
}

Value encode_histogram(const sim::Histogram& histogram) {
    Value buckets = list_value();
    for (const Bucket& bucket : histogram.buckets()) {
        Value object = object_value();
        object.children = {member("from", text_value(duration_text(bucket.from))),
                           member("to", text_value(duration_text(bucket.to))),
                           member("count", number_value(bucket.count))};
        buckets.children.push_back(std::move(object));
    }
    return buckets;
}

}  // namespace

sim::Distribution decode_distribution(Fields& in) {
    const std::size_t which = in.alternative(shape_keys, 0);
    if (shape_keys[which] == "csv")
        in.reject("csv", "a table can be named in the file of a story, and nowhere else");
    if (shape_keys[which] == "histogram") return decode_histogram(in);
    sim::Distribution distribution{.shape = shapes[which]};
    in.duration(shape_keys[which], distribution.low);
    const bool has_tail =
        distribution.shape == Shape::lognormal && in.has("p99", {}) == Fields::Presence::present;
    if (has_tail) distribution.shape = Shape::heavy_tail;
    if (!has_tail && distribution.shape != Shape::uniform) return distribution;
    const std::string_view end = has_tail ? "p99" : "to";
    in.duration(end, distribution.high);
    in.require({end});
    if (distribution.high < distribution.low && in.has(end, {}) == Fields::Presence::present)
        in.reject(end, fmt::format("found \"{}\", which is less than \"{}\"",
                                   duration_text(distribution.high), shape_keys[which]));
    if (has_tail && distribution.low == sim::Duration::zero())
        in.reject("median", "found \"0s\", of which no 99th percentile can be a multiple");
    return distribution;
}

Value encode_distribution(const sim::Distribution& distribution) {
    if (distribution.shape == Shape::fixed) return text_value(duration_text(distribution.low));
    const Value low = text_value(duration_text(distribution.low));
    const Value high = text_value(duration_text(distribution.high));
    Value object = object_value();
    switch (distribution.shape) {
    case Shape::fixed: break;
    case Shape::uniform: object.children = {member("from", low), member("to", high)}; break;
    case Shape::exponential: object.children = {member("mean", low)}; break;
    case Shape::lognormal: object.children = {member("median", low)}; break;
    case Shape::heavy_tail: object.children = {member("median", low), member("p99", high)}; break;
    case Shape::measured:
        object.children = {member("histogram", encode_histogram(*distribution.histogram))};
        break;
    }
    return object;
}

}  // namespace redeliver::scenarios::json
