#include "tester/trial/effects/shared_total.h"

#include <cmath>
#include <cstdlib>
#include <string>

#include <boost/algorithm/string/trim.hpp>

namespace redeliver::tester {

std::optional<double> only_number_in(std::string_view text) {
    const std::string word = boost::trim_copy(std::string(text));
    if (word.empty() || word.find_first_not_of("0123456789.-") != std::string::npos) return {};
    char* end = nullptr;
    const double number = std::strtod(word.c_str(), &end);
    return *end == 0 && std::isfinite(number) ? std::optional(number) : std::nullopt;
}

std::optional<double> sum_of(const model::Place& place) {
    const bool is_map = place.kind == model::Place::Kind::map;
    if (!is_map && place.kind != model::Place::Kind::value) return {};
    double sum = 0;
    for (const model::Item& item : place.items) {
        const std::optional<double> number = only_number_in(is_map ? item.value : item.text);
        if (!number) return {};
        sum += *number;
    }
    return sum;
}

std::optional<std::uint32_t> SharedTotal::additions() const {
    if (!amount_) return growth() == 0 ? 0 : 1;
    constexpr double rounding = 1e-4;
    constexpr double most = 1e6;
    const double times = growth() / *amount_;
    if (!(times > -rounding && times < most) || std::abs(times - std::round(times)) > rounding)
        return {};
    return static_cast<std::uint32_t>(std::lround(times));
}

}  // namespace redeliver::tester
