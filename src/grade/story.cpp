#include "grade/story.h"

#include <algorithm>
#include <map>
#include <ranges>

#include <fmt/format.h>

#include "grade/story_passages.h"
#include "text/text.h"

namespace raft::grade::story {

namespace {

constexpr std::size_t leastFolded = 4;

// A passage, or a line that was printed in it, that may be told.
struct Candidate {
  KeyEvent event;
  Kind kind;
  ServerId server;
  double cost = 0;  // the cheapest are told
};

bool isFault(Kind kind) { return kind <= Kind::Resumed; }

std::vector<Candidate> candidatesOf(const Narration& narration) {
  std::vector<Candidate> all;
  for (std::size_t i = 0; i < narration.passages.size(); ++i) {
    const Passage& passage = narration.passages[i];
    const auto add = [&](Kind kind, std::string sentence) {
      all.push_back({{i, {passage.time, std::move(sentence)}}, kind, passage.server});
    };
    for (const Act& act : passage.acts) {
      if (act.kind == Kind::Printed) add(act.kind, nameOf(passage.server) + " " + act.words);
    }
    if (!passage.routine) add(passage.kind, passage.sentence);
    if (i == narration.culprit) break;
  }
  return all;
}

// The sentence without its numbers, but with the names of servers.
std::string patternOf(std::string_view sentence) {
  std::string out;
  for (std::size_t i = 0; i < sentence.size(); ++i) {
    const bool isDigit = sentence[i] >= '0' && sentence[i] <= '9';
    if (!isDigit || (i > 0 && sentence[i - 1] == 'n')) out += sentence[i];
  }
  return out;
}

// Of events that recur between two faults and differ only in numbers, keeps the last.
void fold(std::vector<Candidate>& all, std::optional<std::size_t> culprit) {
  std::map<std::pair<std::size_t, std::string>, std::vector<Candidate*>> alike;
  std::size_t faults = 0;
  for (Candidate& each : all) {
    if (isFault(each.kind)) ++faults;
    if (each.event.passage == culprit) continue;
    alike[{faults, patternOf(each.event.told.sentence)}].push_back(&each);
  }
  for (const auto& [pattern, group] : alike) {
    if (group.size() < leastFolded) continue;
    Candidate* last = group.back();
    last->event.told.sentence += fmt::format(" ({} times like this since {})", group.size(),
                                             timeText(group.front()->event.told.time));
    // To repeat itself may be all that is wrong with a program.
    if (last->kind == Kind::Sent) last->kind = Kind::Command;
    for (Candidate* each : group) {
      if (each != last) each->event.told.sentence.clear();
    }
  }
  std::erase_if(all, [](const Candidate& each) { return each.event.told.sentence.empty(); });
}

double weightOf(const Candidate& candidate, const ServerSet& about) {
  const Kind kind = candidate.kind;
  const double weight = kind <= Kind::Truncated ? 8 : kind <= Kind::Command ? 4 : 1;
  if (about.empty() || about.contains(candidate.server) || kind == Kind::Network) return weight;
  return kind <= Kind::BecameLeader ? weight / 2 : weight / 6;
}

// The latest event of each kind and server explains most, and old events explain less. A crash has
// the same sort as its restart, so that a story never tells of a fault without its end.
void price(std::vector<Candidate>& all, const ServerSet& about) {
  std::map<std::pair<ServerId, Kind>, std::size_t> later;
  double age = 4;
  for (Candidate& each : std::views::reverse(all)) {
    const Kind sort = isFault(each.kind) ? Kind::Network : each.kind;
    const double weight = weightOf(each, about);
    each.cost = age * static_cast<double>(++later[{each.server, sort}]) / weight;
    if (weight >= 4) ++age;
  }
}

// The step that broke the rule, the step that sent its message, and its last printed lines.
void favourCulprit(std::vector<Candidate>& all, const Record& record, const Narration& narration) {
  if (!narration.culprit) return;
  const std::optional<std::uint64_t> message =
      narration.passages[*narration.culprit].acts[0].message;
  for (Candidate& each : all) {
    const bool isPrinted = each.kind == Kind::Printed;
    const std::size_t event = narration.passages[each.event.passage].event;
    if (each.event.passage == narration.culprit) {
      each.cost = isPrinted ? 0 : -2;
    } else if (message && event == record.messages[*message].step && !isPrinted) {
      each.cost = -1;
    }
  }
}

void appendLines(std::string& out, std::string_view head, std::string_view lines) {
  while (!lines.empty()) {
    const std::string_view line = lines.substr(0, lines.find('\n'));
    out += fmt::format("{} {}\n", head, text::printable(line));
    lines.remove_prefix(std::min(lines.size(), line.size() + 1));
  }
}

}  // namespace

std::vector<KeyEvent> keyEvents(const Record& record, const Narration& narration,
                                std::size_t count) {
  std::vector<Candidate> all = candidatesOf(narration);
  fold(all, narration.culprit);
  price(all, record.finding ? record.finding->servers : ServerSet{});
  favourCulprit(all, record, narration);
  std::vector<Candidate*> cheapest;
  for (Candidate& each : std::views::reverse(all)) cheapest.push_back(&each);
  std::ranges::stable_sort(cheapest, {}, &Candidate::cost);
  std::vector<Candidate*> chosen;
  std::size_t printed = 0;
  for (Candidate* each : cheapest) {
    if (chosen.size() == count) break;
    if (each->kind != Kind::Printed || printed++ <= count / 4) chosen.push_back(each);
  }
  std::ranges::sort(chosen);
  std::vector<KeyEvent> events;
  events.reserve(chosen.size());
  for (Candidate* each : chosen) events.push_back(std::move(each->event));
  return events;
}

}  // namespace raft::grade::story

namespace raft::grade {

std::vector<Told> lastEvents(const Record& record, std::size_t count) {
  std::vector<Told> all;
  for (story::KeyEvent& event : story::keyEvents(record, story::narrate(record), count)) {
    all.push_back(std::move(event.told));
  }
  return all;
}

std::string transcriptOf(const Record& record) {
  const story::Narration narration = story::narrate(record);
  std::string out = "# <- to a server   -> from it   .. printed by it   !! a fault or a finding\n";
  const auto add = [&](Time time, std::string_view who, std::string_view sign,
                       std::string_view lines) {
    story::appendLines(out, fmt::format("{:>9} {:2} {}", story::timeText(time), who, sign), lines);
  };
  auto passage = narration.passages.begin();
  for (std::size_t i = 0; i < record.events.size(); ++i) {
    const Event& event = record.events[i];
    const bool isTold = passage != narration.passages.end() && passage->event == i;
    if (const Step* step = std::get_if<Step>(&event.what)) {
      const std::string name = nameOf(step->server);
      add(event.time, name, "<-", step->asked);
      for (const std::string& line : step->answer.printed) add(event.time, name, "..", line);
      add(event.time, name, "->", step->answer.text);
    } else if (isTold) {
      add(event.time, "", "!!", passage->sentence);
    }
    if (isTold) ++passage;
  }
  if (record.finding) add(record.finding->time, "", "!!", record.finding->sentence);
  return out;
}

}  // namespace raft::grade
