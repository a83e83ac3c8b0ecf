#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "check/judgement.h"

namespace raft::check {
namespace {

constexpr std::uint32_t mostLanes = 24;
constexpr std::uint32_t mostLabel = 24;  // columns
constexpr std::uint32_t margin = 2;

// The events from left to right: calls and responses in order of time, and between them the moments
// when operations take effect.
struct Moment {
  enum class Kind : std::uint8_t { Call, Effect, Response };
  Kind kind;
  std::uint32_t bar;
  std::uint32_t event;  // the latest call or response at that moment
};

using Bars = std::set<std::uint32_t>;  // places in Scene::bars

class Painter {
 public:
  // Paints only these bars of the scene.
  Painter(const Scene& scene, const Bars& bars, const PictureOptions& options)
      : scene_(scene), bars_(bars), options_(options) {
    findMoments();
  }

  // Nothing if the picture does not fit.
  std::optional<std::string> paint() const {
    std::set<std::string_view> names;
    std::uint32_t wide = 0;
    for (const std::uint32_t i : bars_) {
      const std::string& lane = scene_.bars[i].lane;
      names.insert(lane);
      wide = std::max(wide, std::min(text::columns(lane), 16u));
    }
    if (names.size() > mostLanes) return std::nullopt;
    const std::uint32_t left = margin + wide + 2;
    for (const std::uint32_t label : {mostLabel, 16u, 12u}) {
      std::uint32_t right = 0;
      const auto bars = layOut(left, label, right);
      if (bars) return drawLanes(*bars, left, right, label);
    }
    return std::nullopt;
  }

 private:
  struct Signs {
    const char *call, *response, *line, *effect, *culprit, *open;
  };
  static constexpr Signs drawn = {"├", "┤", "─", "●", "✗", "┄"};
  static constexpr Signs ascii = {"|", "|", "-", "*", "X", "."};

  const Signs& signs() const { return options_.ascii ? ascii : drawn; }

  void findMoments() {
    const std::uint32_t last =
        scene_.culprit == linear::never ? linear::never : scene_.bars[scene_.culprit].response;
    for (const std::uint32_t i : bars_) {
      const Bar& bar = scene_.bars[i];
      if (bar.call <= last) moments_.push_back({Moment::Kind::Call, i, bar.call});
      if (bar.response <= last && bar.response != linear::never) {
        moments_.push_back({Moment::Kind::Response, i, bar.response});
      }
    }
    // Each operation takes effect as early as the order allows.
    std::uint32_t event = 0;
    for (const std::uint32_t i : scene_.order) {
      if (!bars_.contains(i)) continue;
      event = std::max(event, scene_.bars[i].call);
      moments_.push_back({Moment::Kind::Effect, i, event});
    }
    if (scene_.culprit != linear::never) {
      // The culprit's mark is at its response, because it must have taken effect by then.
      moments_.push_back({Moment::Kind::Effect, scene_.culprit, last - 1});
    }
    std::ranges::stable_sort(moments_, {}, [](const Moment& moment) {
      return std::pair(moment.event, moment.kind == Moment::Kind::Effect);
    });
  }

  struct Drawn {  // columns of a bar
    std::uint32_t call = 0;
    std::uint32_t label = 0;  // the end of it
    std::optional<std::uint32_t> effect = {};
    std::optional<std::uint32_t> response = {};
  };
  using AllDrawn = std::map<std::uint32_t, Drawn>;  // by place in Scene::bars

  std::string labelOf(std::uint32_t bar, std::uint32_t most) const {
    const std::string label = text::shortened(scene_.bars[bar].label, most);
    return " " + (options_.ascii ? text::inAscii(label) : label) + " ";
  }

  // The places of the bars, or nothing if that is too wide. Several calls in a row, or several
  // responses, may share a column. `right` is the end of the picture.
  std::optional<AllDrawn> layOut(std::uint32_t left, std::uint32_t label,
                                 std::uint32_t& right) const {
    AllDrawn bars;
    std::map<std::string_view, std::uint32_t> free;  // of each lane
    std::uint32_t column = left;
    for (std::size_t i = 0; i < moments_.size(); ++i) {
      const auto [kind, id, event] = moments_[i];
      const bool same = i > 0 && kind == moments_[i - 1].kind && kind != Moment::Kind::Effect;
      if (i > 0 && !same) ++column;
      Drawn& bar = bars[id];
      std::uint32_t& next = free[scene_.bars[id].lane];
      column = std::max(column, kind == Moment::Kind::Call ? next : bar.label);
      next = column + 2;
      switch (kind) {
        case Moment::Kind::Call:
          bar.call = column;
          bar.label = column + 1 + text::columns(labelOf(id, label));
          break;
        case Moment::Kind::Effect: bar.effect = column; break;
        case Moment::Kind::Response: bar.response = column; break;
      }
      if (std::max(column, bar.label) + 2 > options_.width) return std::nullopt;
    }
    right = column + 1;
    return bars;
  }

  struct Lane {
    std::string text = {};
    std::uint32_t end = 0;  // column
  };

  // `right` is the end of the picture. `label` is the minimum width for a label.
  void drawBar(Lane& lane, AllDrawn::const_iterator at, const AllDrawn& bars, std::uint32_t right,
               std::uint32_t label) const {
    const auto& [i, bar] = *at;
    const bool open = scene_.bars[i].response == linear::never;
    // Without a response it continues, but not beyond the next call of its process.
    std::uint32_t next = options_.width;
    for (++at; at != bars.end() && open; ++at) {
      const auto& [j, other] = *at;
      if (scene_.bars[j].lane == scene_.bars[i].lane) next = std::min(next, other.call - 1);
    }
    const std::uint32_t last = bar.response.value_or(std::min(right, next));
    const std::uint32_t room = bar.effect.value_or(last) - bar.call;
    const std::string text = labelOf(i, std::max(label, room < 3 ? 0 : room - 3));
    const std::uint32_t end = bar.response.value_or(
        std::min(next, std::max(right, bar.call + text::columns(text) + 2)) + 1);
    // The next call of its process hides a later mark.
    const std::optional<std::uint32_t> effect = bar.effect < end ? bar.effect : std::nullopt;
    // There may be room for the whole label after the mark.
    const std::string whole = labelOf(i, linear::never);
    const bool behind = effect && text != whole && *effect + text::columns(whole) < last;
    const auto fit = [&](std::string_view words, std::uint32_t width) {
      std::string out;
      for (; width > 0; --width) {
        out += !words.empty() ? text::takeCharacter(words).bytes
               : open         ? signs().open
                              : signs().line;
      }
      return out;
    };
    const bool bad = i == scene_.culprit;
    const std::string before =
        signs().call + fit(behind ? "" : text, effect.value_or(end) - bar.call - 1);
    const std::string mark = !effect ? "" : bad ? signs().culprit : signs().effect;
    const std::string after = (effect ? fit(behind ? whole : "", end - *effect - 1) : "") +
                              (bar.response ? signs().response : "");
    const text::Style& style = options_.style;
    lane.text += std::string(bar.call - lane.end, ' ');
    lane.text += bad            ? style.bad(before + mark + after)
                 : mark.empty() ? before + after
                                : before + style.good(mark) + after;
    lane.end = end + (bar.response ? 1 : 0);
  }

  std::string drawLanes(const AllDrawn& bars, std::uint32_t left, std::uint32_t right,
                        std::uint32_t label) const {
    std::map<std::pair<std::size_t, std::string>, Lane> lanes;  // so that 10 comes after 9
    for (auto bar = bars.begin(); bar != bars.end(); ++bar) {
      const std::string& name = scene_.bars[bar->first].lane;
      drawBar(lanes.try_emplace({name.size(), name}, "", left).first->second, bar, bars, right,
              label);
    }
    std::string out;
    for (const auto& [name, lane] : lanes) {
      const std::string shown =
          text::shortened(name.second, left - margin - 2, options_.ascii ? "." : "…");
      out +=
          std::string(margin, ' ') + shown + std::string(left - margin - text::columns(shown), ' ');
      out += lane.text + "\n";
    }
    return out;
  }

  const Scene& scene_;
  const Bars& bars_;
  const PictureOptions& options_;
  std::vector<Moment> moments_;
};

}  // namespace

Picture pictureOf(const Scene& scene, const PictureOptions& options) {
  const auto count = static_cast<std::uint32_t>(scene.order.size());
  Bars needed(scene.witnesses.begin(), scene.witnesses.end());
  if (scene.culprit != linear::never) {
    // The picture ends at the culprit's response.
    const std::uint32_t last = scene.bars[scene.culprit].response;
    std::erase_if(needed, [&](std::uint32_t i) { return scene.bars[i].call > last; });
    needed.insert(scene.culprit);
  }
  for (std::uint32_t more = std::min(count, 60u) + 1; more-- > 0;) {
    Bars bars = needed;
    bars.insert(scene.order.end() - more, scene.order.end());
    const bool all = more == count && scene.culprit == linear::never;
    for (std::uint32_t i = 0; all && i < scene.bars.size(); ++i) bars.insert(i);
    if (bars.empty()) break;
    const std::optional<std::string> lanes = Painter(scene, bars, options).paint();
    if (!lanes) continue;
    const bool open = std::ranges::any_of(
        bars, [&](std::uint32_t i) { return scene.bars[i].response == linear::never; });
    return {*lanes, static_cast<std::uint32_t>(scene.bars.size() - bars.size()), open};
  }
  return {};
}

}  // namespace raft::check
