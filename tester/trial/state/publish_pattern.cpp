#include "tester/trial/state/publish_pattern.h"

#include <algorithm>
#include <cctype>
#include <cmath>
#include <iterator>

#include "tester/evidence/messages/decoding.h"
#include "tester/evidence/values/values.h"

namespace redeliver::tester {
namespace {

/// In binary data, only a run of several letters is more than chance.
std::vector<std::string_view> published_words(std::string_view text) {
    const bool is_text = !is_binary(text);
    const std::size_t shortest = is_text ? 1 : 6;
    const auto is_inside = [&](char c) {
        return is_text ? !std::string_view(" \t\r\n\"'\\,[]{}()=&").contains(c)
                       : std::islower(static_cast<unsigned char>(c)) != 0;
    };
    std::vector<std::string_view> words;
    for (std::size_t begin = 0, end = 0; begin < text.size(); begin = end + 1) {
        if (text[begin] == ':') ++begin;
        for (end = begin; end < text.size() && is_inside(text[end]);) ++end;
        if (end - begin >= shortest) words.push_back(text.substr(begin, end - begin));
    }
    return words;
}

}  // namespace

PublishedWrite::PublishedWrite(const model::Request& request, Messages named, double now)
    : messages(std::move(named)) {
    for (const std::string& text : request.texts) {
        size += text.size();
        for (const DecodedText decoded(text); const std::string& form : decoded.forms())
            for (const std::string_view word : published_words(form))
                if (const auto time = time_in(word, now))
                    times.push_back(*time - now);
                else
                    words.emplace(word);
    }
}

void PublishPattern::learn(const std::vector<PublishedWrite>& run) {
    if (!std::ranges::equal(run, writes_, {}, &PublishedWrite::messages,
                            &PublishedWrite::messages)) {
        writes_ = run;
        runs_ = 0;
    }
    ++runs_;
    for (std::size_t i = 0; i < run.size(); ++i) {
        std::multiset<std::string> common;
        std::ranges::set_intersection(writes_[i].words, run[i].words,
                                      std::inserter(common, common.end()));
        writes_[i].words = std::move(common);
    }
}

bool PublishPattern::is_known() const {
    const auto is_for_one = [](const PublishedWrite& write) { return write.messages.size() == 1; };
    return runs_ > 1 && !writes_.empty() && std::ranges::all_of(writes_, is_for_one) &&
           std::ranges::is_sorted(writes_, {}, &PublishedWrite::messages);
}

bool PublishPattern::matches(std::size_t position, const PublishedWrite& write) const {
    // Keys and ids grow by a few digits, and times may be rounded to seconds.
    constexpr std::size_t growth = 16;
    constexpr double rounding = 1.5;
    const PublishedWrite& known = writes_.at(position);
    const auto is_near = [](double one, double other) { return std::abs(one - other) < rounding; };
    return write.messages == known.messages &&
           write.size <= known.size + known.size / 20 + growth &&
           std::ranges::includes(write.words, known.words) &&
           std::ranges::equal(write.times, known.times, is_near);
}

}  // namespace redeliver::tester
