#include "measure/plot.h"

#include <algorithm>
#include <format>

#include "text/text.h"

namespace raft::measure {
namespace {

constexpr int rows = 16;  // above the lowest, which is 0
constexpr std::size_t mostMarks = 8;

// Lines differ by their marks, so that colour is not needed.
std::string_view markOf(std::size_t line, bool ascii) {
  constexpr std::string_view signs[] = {"●", "○", "■", "□", "▲", "△", "◆", "◇"};
  constexpr std::string_view letters = "*o#+x%@&";
  return ascii ? letters.substr(line % mostMarks, 1) : signs[line % mostMarks];
}

class Canvas {
 public:
  Canvas(std::uint32_t width, const Chart& chart, bool ascii) : chart_(chart), ascii_(ascii) {
    for (int row = 0; row <= rows; row += 4) margin_ = std::max(margin_, labelOf(row).size() + 2);
    columns_ = static_cast<int>(width - margin_ - 1);
    cells_.resize(rows + 1, std::vector<std::string>(static_cast<std::size_t>(columns_), " "));
  }

  void draw(const Line& line, std::string_view mark) {
    std::optional<int> before;
    for (int column = 0; column < columns_; ++column) {
      const std::optional<double> height = line.height(column, columns_);
      if (!height) {
        before.reset();
        continue;
      }
      const int row = static_cast<int>(*height * rows + 0.5);
      // Where it rises or falls by several rows at once, the rows between are filled.
      for (int i = before.value_or(row); i != row;) {
        i += i < row ? 1 : -1;
        cell(i, column) = mark;
      }
      cell(row, column) = mark;
      before = row;
    }
  }

  std::string text() const {
    std::string out;
    for (int row = rows; row >= 0; --row) {
      const bool labelled = row % 4 == 0;
      std::string line = std::format("{:>{}} ", labelled ? labelOf(row) : "", margin_ - 2);
      line += ascii_ ? (labelled ? "+" : "|") : (labelled ? "┤" : "│");
      for (const std::string& cell : cells_[static_cast<std::size_t>(row)]) line += cell;
      line.erase(line.find_last_not_of(' ') + 1);
      out += line + "\n";
    }
    return out + marks();
  }

  std::size_t margin() const { return margin_; }

 private:
  std::string& cell(int row, int column) {
    return cells_[static_cast<std::size_t>(row)][static_cast<std::size_t>(column)];
  }

  std::string labelOf(int row) const {
    return numberText(chart_.up.most * row / rows) + " " + chart_.up.unit;
  }

  std::int64_t valueAt(int column) const { return chart_.across.most * column / (columns_ - 1); }

  // The lower axis, and its numbers below.
  std::string marks() const {
    std::string line = std::string(margin_ - 1, ' ') + (ascii_ ? "+" : "└");
    std::string numbers;
    std::int64_t next = 0;
    for (int column = 0; column < columns_; ++column) {
      const bool marked = valueAt(column) >= next;
      line += ascii_ ? (marked ? "+" : "-") : (marked ? "┴" : "─");
      if (!marked) continue;
      const bool isLast = next + chart_.across.step > chart_.across.most;
      const bool hasUnit = isLast && chart_.across.unit == "ms";  // others are in Chart::about
      const std::string number = numberText(next) + (hasUnit ? " ms" : "");
      const std::size_t end =
          std::min(margin_ + static_cast<std::size_t>(column) + (number.size() + 1) / 2,
                   margin_ + static_cast<std::size_t>(columns_) + 1);
      if (end > numbers.size() + number.size()) {
        numbers += std::string(end - number.size() - numbers.size(), ' ') + number;
      }
      next += chart_.across.step;
    }
    return line + "\n" + numbers + "\n";
  }

  const Chart& chart_;
  bool ascii_;
  std::size_t margin_ = 0;  // "100 % ┤"
  int columns_ = 0;
  std::vector<std::vector<std::string>> cells_;  // by row, the lowest first
};

}  // namespace

std::string plotOf(const Chart& chart, std::uint32_t width, bool ascii) {
  Canvas canvas(width, chart, ascii);
  for (std::size_t i = chart.lines.size(); i-- > 0;) canvas.draw(chart.lines[i], markOf(i, ascii));
  std::string legend;
  for (std::size_t i = 0; i < chart.lines.size(); ++i) {
    legend += std::format("{}{} {}\n", std::string(canvas.margin(), ' '), markOf(i, ascii),
                          chart.lines[i].name);
  }
  return chart.about + "\n" + canvas.text() + legend;
}

}  // namespace raft::measure
