#pragma once

#include <array>
#include <string>
#include <string_view>

/// Helpers for the SVG pictures of a sweep. The pictures are sized for a slide or half a page,
/// where 800 units are 17 cm and the smallest text is 10 points.
namespace redeliver::reports::svg {

inline constexpr double picture_width = 800;
inline constexpr double letters = 17;

/// A palette that colour-blind readers can tell apart. Source of the first seven: Okabe and Ito,
/// Color Universal Design.
inline constexpr std::array colours = {"#0072b2", "#d55e00", "#009e73", "#cc79a7",
                                       "#e69f00", "#56b4e9", "#000000", "#999999"};

struct Spot {
    double x = 0;
    double y = 0;
};

/// The opening tag, the background and the heading. The caller closes the tag.
std::string begin_picture(std::string_view title, double height);

/// `more` holds further attributes, each after a blank. Only `text` is escaped.
std::string svg_text(Spot at, std::string_view text, std::string_view anchor = "middle",
                     std::string_view more = "");
std::string svg_line(Spot from, Spot to, std::string_view colour);

/// Estimates the width of a text in the widest of the fonts that a browser may choose.
double width_of(std::string_view text);

}  // namespace redeliver::reports::svg
