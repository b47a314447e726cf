#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "tester/evidence/promise.h"

/// The five ways in which a fault inside a window does harm. A shape follows from the family of the
/// fault and the kind of the damage, and says nothing about the program's intent.
namespace redeliver::tester {

enum class Shape : std::uint8_t { gap, repeat, error, race, stall };

struct ShapeInfo {
    Shape shape;
    std::string_view name;
    /// The first one that the manual lists for it.
    std::string_view lesson;
};
std::span<const ShapeInfo> every_shape();
const ShapeInfo& info_of(Shape shape);

/// Whether a process has ended, or takes no more work.
bool is_about_process(Promise kind);
/// Whether a process or its work has stopped, which a fault can cause at any moment.
bool is_stall(Promise kind);
/// Nothing if the damage fits no shape.
std::optional<Shape> shape_of(const FaultSite& site, Promise kind);
/// Whether a fault of this family can give the shape.
bool can_give(FaultFamily family, Shape shape);

}  // namespace redeliver::tester
