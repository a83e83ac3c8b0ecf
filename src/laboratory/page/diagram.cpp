#include "page/diagram.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "text/text.h"
#include "trace/json.h"
#include "trace/sentence.h"

namespace raft::page {

namespace {

using trace::Fact;

// Whether Mermaid may take this character of a text for a sign of its own.
bool isMermaidSign(std::string_view before, std::string_view sign, std::string_view after) {
  // %% begins a comment or a directive, and $$ a formula.
  if (sign == "%" || sign == "$") return before.ends_with(sign) || after.starts_with(sign);
  // "wrap:" is an option. After "style", a word with a colon and a # counts as a colour, and the
  // line loses its last semicolon.
  if (sign == ":") return before.ends_with("wrap") || !after.starts_with(' ');
  if (sign == "\\") return after.starts_with('n');  // a line break
  // While it draws, Mermaid keeps each character that is written by number between ﬂ° and ¶ß.
  if (sign == "ﬂ" || sign == "¶") return true;
  return std::string_view("#;<>&").contains(sign);
}

// What Mermaid would take for its own signs is written by number.
std::string plain(std::string_view words) {
  const std::string all = trace::withoutControls(words);
  std::string out;
  for (std::string_view rest = all; !rest.empty();) {
    const std::string_view before(all.data(), rest.data());
    const auto [sign, code] = text::takeCharacter(rest);
    if (!isMermaidSign(before, sign, rest)) {
      out += sign;
    } else {
      out += sign == "<" ? "#lt;" : sign == ">" ? "#gt;" : "#" + std::to_string(code) + ";";
    }
  }
  return out;
}

// The end of a note's line. To wrap a text, Mermaid splits a word that is wider than the note, even
// within the number of a character. So a text with such a word stays in one line.
std::string noteText(std::string_view words) {
  constexpr std::size_t longestWord = 11;
  const std::string shown = plain(words);
  for (std::size_t begin = 0, end = 0; begin < shown.size(); begin = end + 1) {
    end = std::min(shown.find(' ', begin), shown.size());
    const std::string_view word = std::string_view(shown).substr(begin, end - begin);
    if (word.size() > longestWord && word.contains('#')) return ": " + shown;
  }
  return ":wrap: " + shown;
}

// The place of the colon before a reason, or the end. Commands stand in brackets, and may have one.
std::size_t placeOfReason(std::string_view text) {
  int depth = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    depth += text[i] == '(' ? 1 : text[i] == ')' ? -1 : 0;
    if (depth == 0 && text.substr(i).starts_with(": ")) return i;
  }
  return text.size();
}

// Without its reason, if that is the end: what stands behind it may matter more.
std::string_view beforeReason(std::string_view text) {
  const std::size_t reason = placeOfReason(text);
  if (text.find(". ", reason) == text.npos) text = text.substr(0, reason);
  if (text.ends_with('.')) text.remove_suffix(1);
  return text;
}

std::string participant(ServerId server) { return "s" + trace::text(server.value); }

// ShiViz names hosts by one word. It keeps them in an object of JavaScript, and fails on the names
// that every object has. No server's name begins with "_".
std::string host(const trace::Names& names, ServerId server) {
  std::string name = trace::withoutControls(names.of(server));
  std::ranges::replace(name, ' ', '_');
  constexpr std::string_view taken[] = {
      "constructor",    "hasOwnProperty", "isPrototypeOf", "propertyIsEnumerable",
      "toLocaleString", "toString",       "valueOf"};
  return std::ranges::contains(taken, name) ? "_" + name : name;
}

}  // namespace

std::size_t mermaidLength(std::string_view diagram) {
  std::size_t length = 0;
  while (!diagram.empty()) length += text::takeCharacter(diagram).bytes.size() == 4 ? 2 : 1;
  return length;
}

Stretch::Stretch(trace::Names names, std::uint32_t servers, Time begin, Time end)
    : names_(std::move(names)),
      servers_(servers),
      begin_(begin),
      end_(end),
      story_({.names = names_,
              .servers = servers,
              .legend = false,
              .listener =
                  [this](const trace::Told& told) {
                    for (std::uint64_t step : told.steps) tells_[step] = told.steps[0];
                    told_[told.steps[0]] = told;
                  }},
             page_) {}

void Stretch::told(const Fact& fact) {
  story_.told(fact);
  page_.clear();
  if (fact.time <= end_) facts_.push_back(fact);
}

std::vector<Stretch::Arrow> Stretch::arrows() const {
  std::vector<Arrow> out;
  std::vector<std::pair<Envelope, Time>> flying;
  const auto land = [&](const Envelope& envelope, const Fact& fact, bool lost) {
    const auto at = std::ranges::find(flying, envelope, &std::pair<Envelope, Time>::first);
    const Time sent = at == flying.end() ? fact.time : at->second;
    if (at != flying.end()) flying.erase(at);
    if (fact.time < begin_) return;
    out.push_back({envelope, sent, fact.time, lost, tells_.contains(fact.step)});
  };
  for (const Fact& fact : facts_) {
    if (const auto* sent = fact.as<trace::MessageSent>()) {
      flying.emplace_back(sent->envelope, fact.time);
    } else if (const auto* copied = fact.as<trace::MessageDuplicated>()) {
      flying.emplace_back(copied->envelope, fact.time);
    } else if (const auto* delivered = fact.as<trace::MessageDelivered>()) {
      land(delivered->envelope, fact, false);
    } else if (const auto* lost = fact.as<trace::MessageLost>()) {
      land(lost->envelope, fact, true);
    }
  }
  return out;
}

std::string Stretch::mermaid() const {
  std::string out = "sequenceDiagram\n";
  for (ServerId id = 1; id.value <= servers_; id = id + 1) {
    out += "  participant " + participant(id) + " as " + plain(names_.of(id)) + "\n";
  }
  const auto arrow = [&](const Envelope& envelope, const char* sign) {
    out += "  " + participant(envelope.from) + sign + participant(envelope.to) + ": " +
           plain(trace::messageText(envelope.message, names_)) + "\n";
  };
  std::uint64_t step = 0;
  for (const Fact& fact : facts_) {
    const auto tells = tells_.find(fact.step);
    if (fact.time < begin_ || tells == tells_.end() || fact.is<trace::Expected>()) continue;
    if (const auto* delivered = fact.as<trace::MessageDelivered>()) {
      arrow(delivered->envelope, "->>");
    } else if (const auto* lost = fact.as<trace::MessageLost>()) {
      arrow(lost->envelope, "-x");
    }
    if (std::exchange(step, fact.step) == fact.step || tells->second != fact.step) continue;
    const trace::Told& told = told_.at(fact.step);
    const bool all = told.subjects.empty();
    out += "  Note over " + participant(all ? ServerId{1} : *told.subjects.begin());
    const ServerId last = all ? ServerId{servers_} : told.subjects.last();
    if (servers_ > 1 && (all || told.subjects.size() > 1)) out += "," + participant(last);
    out += noteText(fact.is<trace::Said>() ? told.text : beforeReason(told.text)) + "\n";
  }
  return out;
}

std::string Stretch::shiviz() const {
  using Clock = std::map<std::uint32_t, std::uint64_t>;
  std::map<std::uint32_t, Clock> clocks;
  std::vector<std::pair<Envelope, Clock>> flying;
  // In a file, line 1 is the expression that reads the events, and line 2 separates several runs.
  std::string out = "(?<event>.*)\\n(?<host>\\S*) (?<clock>{.*})\n\n";
  for (const Fact& fact : facts_) {
    if (fact.time < begin_ || fact.server == ServerId{0}) continue;
    Clock& clock = clocks[fact.server.value];
    ++clock[fact.server.value];
    if (const auto* sent = fact.as<trace::MessageSent>()) {
      flying.emplace_back(sent->envelope, clock);
    } else if (const auto* delivered = fact.as<trace::MessageDelivered>()) {
      const auto at =
          std::ranges::find(flying, delivered->envelope, &std::pair<Envelope, Clock>::first);
      if (at != flying.end()) {
        for (const auto& [server, count] : at->second) {
          clock[server] = std::max(clock[server], count);
        }
        flying.erase(at);
      }
    }
    out += trace::text(fact.time) + ": " + trace::withoutControls(trace::deed(fact, names_)) +
           "\n" + host(names_, fact.server) + " {";
    const char* comma = "";
    for (const auto& [server, count] : clock) {
      out += std::exchange(comma, ", ");
      text::appendJsonString(out, host(names_, server));
      out += ":" + trace::text(count);
    }
    out += "}\n";
  }
  return out;
}

}  // namespace raft::page
