#include "model/rabbitmq/wire/pattern.h"

#define PCRE2_CODE_UNIT_WIDTH 8
#include <pcre2.h>

#include <array>
#include <new>
#include <stdexcept>
#include <utility>

#include "model/rabbitmq/wire/codec.h"

namespace redeliver::model::rabbitmq::wire {
namespace {

/// Limits a search to a few milliseconds. That is enough to match `.*a.*b` against the longest
/// name, which has 255 bytes.
constexpr int max_search_steps = 200'000;
constexpr std::uint32_t max_search_kibibytes = 16'384;

/// A PCRE2 callout that aborts a search after `max_search_steps`. PCRE2's own match limit is not
/// enough, because it restarts at each position in the name.
int count_step(pcre2_callout_block* /*block*/, void* steps) {
    return ++*static_cast<int*>(steps) > max_search_steps ? PCRE2_ERROR_CALLOUT : 0;
}

}  // namespace

struct Pattern::Compiled {
    std::unique_ptr<pcre2_code, void (*)(pcre2_code*)> code{nullptr, pcre2_code_free};
};

Pattern::Pattern(std::string text) : text_(std::move(text)) {
    auto compiled = std::make_shared<Compiled>();
    int error = 0;
    PCRE2_SIZE offset = 0;
    compiled->code.reset(pcre2_compile(reinterpret_cast<PCRE2_SPTR>(text_.data()), text_.size(),
                                       PCRE2_AUTO_CALLOUT, &error, &offset, nullptr));
    if (!compiled->code) {
        std::array<char, 256> reason{};
        pcre2_get_error_message(error, reinterpret_cast<PCRE2_UCHAR*>(reason.data()),
                                reason.size());
        throw std::invalid_argument("the policy pattern " + quote(text_) + " is not valid: " +
                                    reason.data() + " at offset " + std::to_string(offset));
    }
    compiled_ = std::move(compiled);
}

Pattern::Search Pattern::search(const std::string& name) const {
    const std::unique_ptr<pcre2_match_data, void (*)(pcre2_match_data*)> match(
        pcre2_match_data_create(1, nullptr), pcre2_match_data_free);
    const std::unique_ptr<pcre2_match_context, void (*)(pcre2_match_context*)> context(
        pcre2_match_context_create(nullptr), pcre2_match_context_free);
    if (!match || !context) throw std::bad_alloc();
    int steps = 0;
    pcre2_set_callout(context.get(), count_step, &steps);
    pcre2_set_heap_limit(context.get(), max_search_kibibytes);
    const int result = pcre2_match(compiled_->code.get(), reinterpret_cast<PCRE2_SPTR>(name.data()),
                                   name.size(), 0, 0, match.get(), context.get());
    if (result >= 0) return Search::found;
    return result == PCRE2_ERROR_NOMATCH ? Search::not_found : Search::abandoned;
}

}  // namespace redeliver::model::rabbitmq::wire
