#include "measure/svg.h"

#include <format>

#include "text/text.h"

namespace raft::measure {
namespace {

constexpr int width = 720;
constexpr int left = 64, right = 690, top = 60, bottom = 380;  // of the part with the curves
constexpr int lineHeight = 20;
constexpr std::size_t styles = 6;

// Curves differ by colour and by dashes. The colours are those of Okabe and Ito, which people who
// see fewer colours can tell apart.
constexpr std::string_view head = R"(<style>
text { font: 13px system-ui, sans-serif; fill: #222 }
.title { font-size: 15px; font-weight: 600 }
.grid { stroke: #ddd } .frame { stroke: #666 }
path { fill: none; stroke-width: 2.2; stroke-linejoin: round }
.c0 { stroke: #0072b2 } .c1 { stroke: #d55e00; stroke-dasharray: 9 4 }
.c2 { stroke: #009e73; stroke-dasharray: 2.5 3 } .c3 { stroke: #b0528f; stroke-dasharray: 12 3 2 3 }
.c4 { stroke: #8a6d00; stroke-dasharray: 5 5 } .c5 { stroke: #444; stroke-dasharray: 16 4 }
.page { fill: #fff }
@media (prefers-color-scheme: dark) {
text { fill: #ddd } .page { fill: #16181d } .grid { stroke: #34373f } .frame { stroke: #999 }
.c0 { stroke: #56b4e9 } .c1 { stroke: #ff8c42 } .c2 { stroke: #2fd0a0 }
.c3 { stroke: #e39ac9 } .c4 { stroke: #f0e442 } .c5 { stroke: #ccc }
}
</style>
)";

std::string inXml(std::string_view text) {
  std::string out;
  for (const char c : text::printable(text)) {
    out += c == '&' ? "&amp;" : c == '<' ? "&lt;" : c == '>' ? "&gt;" : std::string(1, c);
  }
  return out;
}

std::string textAt(int x, int y, std::string_view anchor, std::string_view text) {
  return std::format("<text x=\"{}\" y=\"{}\" text-anchor=\"{}\">{}</text>\n", x, y, anchor, text);
}

std::string line(std::string_view kind, int x1, int y1, int x2, int y2) {
  return std::format("<line class=\"{}\" x1=\"{}\" y1=\"{}\" x2=\"{}\" y2=\"{}\"/>\n", kind, x1, y1,
                     x2, y2);
}

// The place of a value on an axis of this length in pixels.
int placeOf(std::int64_t value, const Axis& axis, int length) {
  return static_cast<int>(length * value / axis.most);
}

std::string gridOf(const Chart& chart) {
  std::string out;
  for (std::int64_t value = 0; value <= chart.up.most; value += chart.up.step) {
    const int y = bottom - placeOf(value, chart.up, bottom - top);
    out += line(value == 0 ? "frame" : "grid", left, y, right, y);
    const std::string_view unit = chart.up.unit == "%" ? " %" : "";
    out += textAt(left - 8, y + 4, "end", numberText(value) + std::string(unit));
  }
  for (std::int64_t value = 0; value <= chart.across.most; value += chart.across.step) {
    const int x = left + placeOf(value, chart.across, right - left);
    out += line(value == 0 ? "frame" : "grid", x, top, x, bottom);
    out += textAt(x, bottom + 18, "middle", numberText(value));
  }
  const bool isShare = chart.up.unit == "%";
  return out +
         textAt((left + right) / 2, bottom + 38, "middle",
                !isShare                    ? "time of the run in ms"
                : chart.across.unit == "ms" ? "duration in ms"
                                            : chart.across.unit) +
         textAt(16, top - 14, "start", chart.about + (isShare ? "" : ", in " + chart.up.unit));
}

// A point for each pixel at which the line rises or falls.
std::string pathOf(const Line& line, std::size_t style) {
  std::string out = std::format("<path class=\"c{}\" d=\"", style);
  std::optional<double> before;
  for (int x = left; x <= right; ++x) {
    const std::optional<double> height = line.height(x - left, right - left + 1);
    const bool isLast = x == right || !line.height(x - left + 1, right - left + 1);
    if (height && (height != before || isLast)) {
      const double y = bottom - (bottom - top) * *height;
      out += before ? std::format("H{}V{:.1f}", x, y) : std::format("M{} {:.1f}", x, y);
    }
    before = height;
  }
  return out + "\"/>\n";
}

int heightOf(const Chart& chart) {
  return bottom + 54 + lineHeight * static_cast<int>(chart.lines.size());
}

std::string panelOf(const Chart& chart) {
  std::string out = gridOf(chart);
  for (std::size_t i = 0; i < chart.lines.size(); ++i) {
    const int y = bottom + 64 + lineHeight * static_cast<int>(i);
    out += pathOf(chart.lines[i], i % styles);
    out += std::format("<path class=\"c{}\" d=\"M{} {}h48\"/>\n", i % styles, left, y - 4);
    out += textAt(left + 58, y, "start", inXml(chart.lines[i].name));
  }
  return out;
}

}  // namespace

std::string svgOf(const std::vector<Chart>& charts, const std::string& title) {
  int height = 0;
  std::string panels;
  for (const Chart& each : charts) {
    panels += std::format("<g transform=\"translate(0 {})\">\n{}</g>\n", height, panelOf(each));
    height += heightOf(each);
  }
  std::string out =
      std::format("<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {} {}\" role=\"img\">\n",
                  width, height);
  if (!title.empty()) out += "<title>" + inXml(title) + "</title>\n";
  out += head;
  out += std::format("<rect class=\"page\" width=\"{}\" height=\"{}\"/>\n", width, height);
  if (!title.empty()) {
    out += std::format("<text class=\"title\" x=\"16\" y=\"20\">{}</text>\n", inXml(title));
  }
  return out + panels + "</svg>\n";
}

}  // namespace raft::measure
