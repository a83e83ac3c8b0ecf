// The space-time diagram as SVG that stands alone: for documents, and for `run --svg`.
#include <algorithm>
#include <utility>

#include "page/diagram.h"
#include "page/html.h"

namespace raft::page {

namespace {

using trace::Fact;

// The colours of term 0 and of terms 1 to 8, then again. The page has the same
// (ui/drawing/frame.css).
constexpr const char* termColours[] = {"#5C6673", "#005BB0", "#945800", "#00703A", "#B01E78",
                                       "#626B00", "#7326D9", "#006B7A", "#6B3A2E"};

const char* colourOf(Term term) {
  return term == Term{0} ? termColours[0] : termColours[1 + (term.value - 1) % 8];
}

// With a tenth, in integers: the same everywhere.
std::string tenths(std::int64_t value) {
  return (value < 0 ? "-" : "") + trace::text(static_cast<std::uint64_t>(std::abs(value) / 10)) +
         "." + trace::text(static_cast<std::uint64_t>(std::abs(value) % 10));
}

}  // namespace

class SpaceTime {
 public:
  explicit SpaceTime(const Stretch& stretch)
      : stretch_(stretch),
        begin_(stretch.begin_),
        end_(stretch.facts_.empty() ? begin_ : std::max(begin_, stretch.facts_.back().time)) {}

  std::string draw() {
    out_ = "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 " + trace::text(width) + " " +
           trace::text(height()) + "\" font-family=\"system-ui,sans-serif\" font-size=\"12\">\n" +
           "<style>.p{fill:#fff}.i{fill:#14181F}.l{stroke:#525C69}"
           "@media(prefers-color-scheme:dark){.p{fill:#0D1014}.i{fill:#EDF1F5}.l{stroke:#97A3B1}"
           ".b,.m{filter:brightness(1.5)}}</style>\n" +
           "<rect class=\"p\" width=\"100%\" height=\"100%\"/>\n";
    axis();
    for (ServerId id = 1; id.value <= stretch_.servers_; id = id + 1) lane(id);
    for (const Stretch::Arrow& arrow : stretch_.arrows()) {
      if (arrow.told || arrow.lost) message(arrow);
    }
    return out_ + "</svg>\n";
  }

 private:
  static constexpr std::uint64_t width = 1200;
  static constexpr std::int64_t left = 1200;  // in tenths, as all positions
  static constexpr std::int64_t right = 11800;

  std::uint64_t height() const { return 60 + std::uint64_t{72} * stretch_.servers_; }
  std::int64_t x(Time time) const {
    const std::int64_t span = std::max<std::int64_t>((end_ - begin_).count(), 1);
    return left + (std::clamp(time, begin_, end_) - begin_).count() * (right - left) / span;
  }
  static std::int64_t y(ServerId server) {
    return 400 + std::int64_t{720} * (server.value - std::int64_t{1});
  }

  void line(std::int64_t x1, std::int64_t y1, std::int64_t x2, std::int64_t y2,
            const std::string& rest) {
    out_ += "<line x1=\"" + tenths(x1) + "\" y1=\"" + tenths(y1) + "\" x2=\"" + tenths(x2) +
            "\" y2=\"" + tenths(y2) + "\" " + rest + "/>\n";
  }
  void words(std::int64_t x, std::int64_t y, std::string_view text, const char* anchor) {
    out_ += "<text class=\"i\" x=\"" + tenths(x) + "\" y=\"" + tenths(y) + "\" text-anchor=\"" +
            anchor + "\">" + asMarkup(trace::withoutControls(text)) + "</text>\n";
  }

  void axis() {
    const std::int64_t bottom = static_cast<std::int64_t>(height() - 28) * 10;
    for (std::int64_t i = 0; i <= 8; ++i) {
      const Time time = begin_ + (end_ - begin_) * i / 8;
      line(x(time), bottom, x(time), bottom + 60, "class=\"l\"");
      words(x(time), bottom + 200, trace::text(time), i == 8 ? "end" : "middle");
    }
  }

  // A band from one change of role or term to the next.
  void lane(ServerId id) {
    words(left - 160, y(id) + 40, stretch_.names_.of(id), "end");
    const char* shown = "";  // nothing before it has started
    Term term;
    Time since = begin_;
    for (const Fact& fact : stretch_.facts_) {
      if (fact.server != id) continue;
      const char* next = shown;
      if (fact.is<trace::Started>() || fact.is<BecameFollower>() || fact.is<SteppedDown>()) {
        next = "follower";
      }
      if (fact.is<BecameCandidate>()) next = "candidate";
      if (fact.is<BecameLeader>()) next = "leader";
      if (fact.is<trace::Crashed>()) next = "";
      if (next == shown && fact.term == term) continue;
      band(id, shown, term, since, fact.time);
      shown = next;
      term = fact.term;
      since = std::max(begin_, fact.time);
    }
    band(id, shown, term, since, end_);
  }
  void band(ServerId id, std::string_view role, Term term, Time from, Time to) {
    if (role.empty() || to <= from) return;
    const std::string how = role == "leader"      ? "12"
                            : role == "candidate" ? "6\" stroke-dasharray=\"6 4"
                                                  : "3";
    line(x(from), y(id), x(to), y(id),
         std::string("class=\"b\" stroke=\"") + colourOf(term) + "\" stroke-width=\"" + how + "\"");
    const bool fits = x(to) - x(from) > 160;
    if (fits) words(x(from) + 20, y(id) - 100, trace::text(term.value), "start");
  }

  void message(const Stretch::Arrow& arrow) {
    const std::int64_t side = arrow.envelope.from < arrow.envelope.to ? 70 : -70;
    const std::int64_t fromX = x(arrow.sent);
    const std::int64_t fromY = y(arrow.envelope.from) + side;
    std::int64_t toX = x(arrow.ended);
    std::int64_t toY = y(arrow.envelope.to) - side;
    if (arrow.lost) {
      toX = (fromX + toX) / 2 + 40;
      toY = (fromY + toY) / 2;
    }
    const std::string colour = colourOf(termOf(arrow.envelope.message));
    // The title is shown where the pointer rests, and read by a screen reader.
    const std::string title = trace::messageText(arrow.envelope, stretch_.names_);
    out_ += "<g><title>" + asMarkup(trace::withoutControls(title)) + "</title>\n";
    line(fromX, fromY, toX, toY, "class=\"m\" stroke=\"" + colour + "\" stroke-width=\"1.5\"");
    const std::int64_t r = 35;
    if (arrow.lost) {
      for (const std::int64_t slope : {r, -r}) {
        line(toX - r, toY - slope, toX + r, toY + slope, "stroke=\"#D55E00\" stroke-width=\"2\"");
      }
    } else {
      out_ += "<circle class=\"m\" cx=\"" + tenths(toX) + "\" cy=\"" + tenths(toY) +
              "\" r=\"3\" fill=\"" + colour + "\"/>\n";
    }
    out_ += "</g>\n";
  }

  const Stretch& stretch_;
  Time begin_;
  Time end_;
  std::string out_;
};

std::string Stretch::svg() const { return SpaceTime(*this).draw(); }

}  // namespace raft::page
