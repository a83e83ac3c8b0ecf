#include "trace/story_page.h"

#include <algorithm>
#include <array>

#include "raft/fields.h"
#include "trace/story.h"

namespace raft::trace {

namespace {

constexpr std::uint32_t timeWidth = 11;  // "1234.567 ms"
constexpr std::uint32_t mostLanes = 7;
constexpr std::uint32_t leastWidth = 60;

std::string padded(std::string text, std::uint32_t width) {
  const std::uint32_t has = columns(text);
  if (has < width) text.append(width - has, ' ');
  return text;
}

}  // namespace

Page::Page(const StoryOptions& options)
    : options_(options), width_(std::max(options.width, leastWidth)) {
  std::uint32_t longest = 3;
  for (std::uint32_t i = 1; i <= options_.servers && i <= mostLanes; ++i) {
    longest = std::max(longest, columns(options_.names.of(ServerId(i))));
  }
  const std::uint32_t room = (width_ - timeWidth) / 2;
  laneWidth_ = std::min(longest, std::uint32_t{8}) + 1;
  hasLanes_ = options_.servers <= mostLanes && laneWidth_ * options_.servers <= room;
  textColumn_ = timeWidth + 2 + (hasLanes_ ? laneWidth_ * options_.servers + 1 : 0);
}

std::string Page::coloured(std::string_view code, const std::string& text) const {
  if (!options_.colour || text.empty()) return text;
  return std::string("\x1b[").append(code) + "m" + text + "\x1b[0m";
}

std::string Page::plain(std::string_view utf8) const {
  return options_.ascii ? text::inAscii(utf8) : std::string(utf8);
}

std::string Page::lane(const Lane& lane, bool acting) const {
  // By Lane::Shown, for a server that acts, and for one that only continues.
  constexpr std::string_view signs[2][5] = {{" ", "○", "◐", "●", "✗"}, {" ", "F", "C", "L", "x"}};
  constexpr std::string_view lines[2][5] = {{" ", "│", "┆", "┃", " "}, {" ", "|", ":", "#", " "}};
  static_assert(std::size(signs[0]) == enumeratorCount<Lane::Shown>);
  // Six of the 256 colours that are readable on dark and on light, for one term after another.
  constexpr auto codes = std::to_array<std::string_view>(
      {"38;5;245", "38;5;33", "38;5;166", "38;5;35", "38;5;170", "38;5;37", "38;5;136"});
  const bool isDown = lane.shown == Lane::Shown::Down;
  std::string shown((acting ? signs : lines)[options_.ascii][static_cast<std::size_t>(lane.shown)]);
  if (lane.paused && (acting || shown != " ")) shown = options_.ascii ? "=" : "Ⅱ";
  if (acting && !isDown) shown += text(lane.term.value);
  const std::uint32_t used = columns(shown);
  const std::uint64_t term = lane.term.value;
  std::string code(codes[term == 0 ? 0 : 1 + (term - 1) % (codes.size() - 1)]);
  if (lane.shown == Lane::Shown::Leader || (acting && isDown)) code = "1;" + code;
  if (shown != " ") shown = coloured(code, shown);
  return shown.append(laneWidth_ - std::min(used, laneWidth_), ' ');
}

void Page::legend(std::string& out) const {
  std::string signs =
      options_.ascii ? "F follower   C candidate   L leader   x down   = paused   F2: in term 2"
                     : "○ follower   ◐ candidate   ● leader   ✗ down   Ⅱ paused   ○2: in term 2";
  if (!hasLanes_) return;
  if (2 + columns(signs) > width_) signs.replace(signs.find("down   ") + 4, 1, "\n");
  if (!options_.sequel) out += coloured("2", std::string(2, ' ') + signs) + "\n\n";
  std::string head = padded("       time", timeWidth + 2);
  for (std::uint32_t i = 1; i <= options_.servers; ++i) {
    head += padded(text::shortened(plain(options_.names.of(ServerId(i))), laneWidth_ - 1, "."),
                   laneWidth_);
  }
  while (head.back() == ' ') head.pop_back();
  out += coloured("1", head) + "\n";
}

void Page::row(std::string& out, std::string_view time, const std::vector<Lane>& lanes,
               const ServerSet& acting, std::string_view text, Tone tone) const {
  const std::uint32_t width = width_ - textColumn_;
  bool first = true;
  for (const std::string& each : text::linesOf(plain(text), width)) {
    const std::string shown = first ? plain(time) : "";
    std::string begin;
    if (columns(shown) < timeWidth) begin.append(timeWidth - columns(shown), ' ');
    begin += coloured(tone == Tone::Quiet ? "2" : "1", shown) + "  ";
    for (std::uint32_t i = 0; hasLanes_ && i < options_.servers; ++i) {
      begin += lane(lanes[i], first && acting.contains(i + 1));
    }
    if (hasLanes_) begin += ' ';
    begin += tone == Tone::Plain   ? each
             : tone == Tone::Alarm ? coloured("1;38;5;160", each)
                                   : coloured("2", each);
    while (begin.ends_with(' ')) begin.pop_back();
    out += begin + "\n";
    first = false;
  }
}

}  // namespace raft::trace
