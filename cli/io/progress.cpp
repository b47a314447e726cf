#include "cli/io/progress.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>

#include "cli/io/errors.h"
#include "reports/text/text_width.h"
#include "reports/text/words.h"
#include "scenarios/json/printable.h"

namespace redeliver::cli {

namespace {

using namespace std::chrono_literals;

constexpr auto between_updates = 100ms;
constexpr auto long_for_a_trial = 1s;
/// A thread that has told nothing for so long has no trial any more.
constexpr auto silence = 3s;
constexpr std::string_view erase_line = "\r\x1b[K";

}  // namespace

std::string waiting_time(double seconds) {
    constexpr double minute = 60;
    constexpr double hour = 60 * minute;
    constexpr double day = 24 * hour;
    const auto in = [&](double unit, std::string_view name) {
        return fmt::format(
            "{} {}", reports::grouped(static_cast<std::uint64_t>(std::ceil(seconds / unit))), name);
    };
    if (seconds < 2 * minute) return in(1, "s");
    if (seconds < 2 * hour) return in(minute, "min");
    return seconds < 2 * day ? in(hour, "h") : in(day, "days");
}

Progress::Progress(Watched watched, std::uint64_t trials, const reports::Look& look, Output& out)
    : watched_(watched), trials_(trials), look_(look), out_(out) {}

void Progress::begin(std::string_view story) {
    const std::lock_guard lock(mutex_);
    story_ = scenarios::printable(story);
    done_of_story_ = 0;
}

std::string Progress::text() const {
    const std::uint64_t done = done_ + done_of_story_;
    const std::string of = trials_ == 0 ? "" : " of " + reports::grouped(trials_);
    std::string line =
        fmt::format("{}  {}{} {}{}", story_, reports::grouped(done), of,
                    (trials_ == 0 ? done : trials_) == 1 ? "trial" : "trials", long_trial());
    if (done == 0) return line;
    const double seconds = std::chrono::duration<double>(Clock::now() - began_).count();
    const double rate = static_cast<double>(done) / std::max(seconds, 0.001);
    line += fmt::format("  {}/s", reports::grouped(static_cast<std::uint64_t>(std::llround(rate))));
    if (trials_ == 0) return line;
    const auto left = static_cast<double>(trials_ - std::min(done, trials_));
    return line + fmt::format("  {} left", waiting_time(left / rate));
}

/// The one that began first, where it takes long.
std::string Progress::long_trial() const {
    const auto now = Clock::now();
    const UnderWay* first = nullptr;
    for (const auto& [thread, trial] : under_way_)
        if (now - trial.told < silence && (first == nullptr || trial.began < first->began))
            first = &trial;
    if (first == nullptr || now - first->began < long_for_a_trial) return {};
    const auto clock = std::chrono::floor<std::chrono::seconds>(first->where.at.time_since_epoch());
    return fmt::format(", one at {} s of its clock and message {} of {}",
                       reports::grouped(static_cast<std::uint64_t>(clock.count())),
                       reports::grouped(first->where.submitted),
                       reports::grouped(first->where.messages));
}

bool Progress::is_due() {
    if (watched_ == Watched::no || Clock::now() - shown_ < between_updates) return false;
    shown_ = Clock::now();
    return true;
}

void Progress::show(const std::string& text) {
    // One column stays free: some terminals wrap a line that fills them.
    const std::size_t width = look_.width == reports::unlimited_width ? 80 : look_.width;
    out_.print(erase_line);
    out_.print(reports::fitted(text, width - 1, look_.charset));
    out_.flush();
}

void Progress::update(std::uint64_t done_of_story) {
    const std::lock_guard lock(mutex_);
    done_of_story_ = done_of_story;
    if (is_due()) show(text());
}

void Progress::attend(const explore::Whereabouts& trial) {
    if (watched_ == Watched::no) return;
    const std::lock_guard lock(mutex_);
    const auto now = Clock::now();
    UnderWay& mine = under_way_[std::this_thread::get_id()];
    if (trial.at == sim::Instant{}) mine.began = now;
    mine.told = now;
    mine.where = trial;
    if (is_due()) show(text());
}

void Progress::explain(std::string_view story, std::chrono::duration<double> left) {
    const std::lock_guard lock(mutex_);
    const bool begins = watched_ == Watched::yes && !std::exchange(is_explaining_, true);
    if (is_due() || begins)
        show(fmt::format("{}  looking for the reason, about {} more at most",
                         scenarios::printable(story), waiting_time(std::max(left.count(), 0.0))));
}

void Progress::end(std::uint64_t trials_of_story) {
    const std::lock_guard lock(mutex_);
    is_explaining_ = false;
    done_ += trials_of_story;
    done_of_story_ = 0;
    if (watched_ == Watched::no) return;
    out_.print(erase_line);
    out_.flush();
}

WatchedTrial::WatchedTrial(explore::TrialRunner& runner, std::string_view what, Streams& streams)
    : runner_(runner),
      progress_(streams.err_is_terminal ? Progress::Watched::yes : Progress::Watched::no, 1,
                streams.err_look, streams.err) {
    progress_.begin(what);
    runner_.attend([this](const explore::Whereabouts& trial) { progress_.attend(trial); });
}

WatchedTrial::~WatchedTrial() {
    runner_.attend({});
    try {
        progress_.end(1);
    } catch (const OutputError&) {}  // A line that nobody sees need not be taken away.
}

}  // namespace redeliver::cli
