#include "tester/evidence/shapes.h"

#include <array>
#include <utility>

namespace redeliver::tester {
namespace {

constexpr std::array shape_table = {
    ShapeInfo{Shape::gap, "gap", "ack-first"}, ShapeInfo{Shape::repeat, "repeat", "unique-key"},
    ShapeInfo{Shape::error, "error", "dead-letter"}, ShapeInfo{Shape::race, "race", "lost-update"},
    ShapeInfo{Shape::stall, "stall", "idle-threshold"}};

}  // namespace

std::span<const ShapeInfo> every_shape() { return shape_table; }

const ShapeInfo& info_of(Shape shape) { return shape_table.at(std::to_underlying(shape)); }

bool is_about_process(Promise kind) {
    return kind == Promise::all_at_work || kind == Promise::none_deaf;
}

bool is_stall(Promise kind) {
    return is_about_process(kind) || kind == Promise::none_stuck || kind == Promise::none_late;
}

std::optional<Shape> shape_of(const FaultSite& site, Promise kind) {
    if (is_stall(kind)) return Shape::stall;
    if (!site.course) return {};
    // A paused request that fails has met a timeout, and not another request.
    if (site.family == FaultFamily::pause && kind == Promise::none_half_done) return {};
    if (can_give(site.family, Shape::race)) return Shape::race;
    if (kind == Promise::none_twice)
        return site.family == FaultFamily::error ? Shape::error : Shape::repeat;
    if (kind != Promise::none_lost && kind != Promise::none_half_done) return {};
    return site.family == FaultFamily::stop ? Shape::gap : Shape::error;
}

bool can_give(FaultFamily family, Shape shape) {
    switch (shape) {
    case Shape::gap: return family == FaultFamily::stop;
    case Shape::repeat: return family == FaultFamily::stop || family == FaultFamily::lost_reply;
    case Shape::error: return family == FaultFamily::error || family == FaultFamily::lost_reply;
    case Shape::race: return family == FaultFamily::overlap || family == FaultFamily::pause;
    default: return false;
    }
}

}  // namespace redeliver::tester
