#include "reports/campaign/sweep_svg.h"

#include <fmt/format.h>

#include <algorithm>

#include "reports/text/markup.h"
#include "reports/text/text_width.h"

namespace redeliver::reports::svg {

std::string begin_picture(std::string_view title, double height) {
    std::string text =
        fmt::format(R"(<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {} {}" role="img" )"
                    R"(font-family="system-ui, 'Segoe UI', Roboto, Helvetica, Arial, sans-serif" )"
                    R"(font-size="{}" fill="#222" stroke-width="1.5">)"
                    "\n",
                    picture_width, height, letters);
    text += "<title>" + markup_text(title) + "</title>\n";
    text += "<rect width=\"100%\" height=\"100%\" fill=\"#fff\"/>\n";
    return text + svg_text({24, 32}, title, "start", R"( font-size="22" font-weight="bold")");
}

std::string svg_text(Spot at, std::string_view text, std::string_view anchor,
                     std::string_view more) {
    return fmt::format(R"(<text x="{:.1f}" y="{:.1f}" text-anchor="{}"{}>{}</text>)"
                       "\n",
                       at.x, at.y, anchor, more, markup_text(text));
}

std::string svg_line(Spot from, Spot to, std::string_view colour) {
    return fmt::format(R"(<path d="M{:.1f} {:.1f}L{:.1f} {:.1f}" stroke="{}"/>)"
                       "\n",
                       from.x, from.y, to.x, to.y, colour);
}

double width_of(std::string_view text) {
    const auto wide = static_cast<double>(std::ranges::count(text, 'm'));
    return letters * (0.65 * static_cast<double>(display_width(text)) + 0.35 * wide);
}

}  // namespace redeliver::reports::svg
