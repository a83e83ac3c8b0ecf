#include "grade/story/story.h"

#include <algorithm>
#include <map>
#include <ranges>

#include <fmt/format.h>

#include "grade/judge/rules.h"
#include "grade/story/passages.h"
#include "text/text.h"

namespace raft::grade::story {

namespace {

constexpr std::size_t leastFolded = 4;

// A passage, or a line that was printed in it, that may be told.
struct Candidate {
  KeyEvent event;
  const Act* act;  // its most telling one
  ServerId server;
  std::size_t times = 1;  // it stands for so many
  double cost = 0;        // the cheapest are told
};

bool isFault(Kind kind) { return kind <= Kind::Resumed; }

// What prompted the step that broke the rule: the step that sent its message or, if it was woken,
// the last message to its server.
std::optional<std::size_t> promptOf(const Record& record, const Narration& narration) {
  if (!narration.culprit) return std::nullopt;
  const Passage& culprit = narration.passages[*narration.culprit];
  const Act& cause = culprit.acts[0];
  for (std::size_t i = *narration.culprit; i-- > 0;) {
    const Passage& passage = narration.passages[i];
    if (cause.message && passage.event == record.messages[*cause.message].step) return i;
    const bool isHeard = passage.server == culprit.server && passage.acts[0].kind == Kind::Received;
    if (cause.kind == Kind::Woken && isHeard) return i;
  }
  return std::nullopt;
}

// What a second vote follows: the step in which its server last voted, or cleared its vote.
std::optional<std::size_t> earlierVoteOf(const Record& record, const Narration& narration) {
  if (!narration.culprit || !record.finding) return std::nullopt;
  if (record.finding->rule != rule::oneVote.name) return std::nullopt;
  const ServerId voter = narration.passages[*narration.culprit].server;
  for (std::size_t i = *narration.culprit; i-- > 0;) {
    const Passage& passage = narration.passages[i];
    const bool hasVoted = std::ranges::count(passage.acts, Kind::Voted, &Act::kind) != 0;
    if (passage.server == voter && hasVoted) return i;
  }
  return std::nullopt;
}

std::vector<Candidate> candidatesOf(const Narration& narration, std::optional<std::size_t> prompt) {
  std::vector<Candidate> all;
  for (std::size_t i = 0; i < narration.passages.size(); ++i) {
    const Passage& passage = narration.passages[i];
    const auto add = [&](const Act& act, std::string sentence) {
      all.push_back({{i, {passage.time, std::move(sentence)}}, &act, passage.server});
    };
    for (const Act& act : passage.acts) {
      if (act.kind == Kind::Printed) add(act, nameOf(passage.server) + " " + act.words);
    }
    const bool isBareStart = passage.kind == Kind::Started && i != narration.culprit;
    if ((!passage.routine && !isBareStart) || i == prompt) {
      add(*std::ranges::find(passage.acts, passage.kind, &Act::kind), passage.sentence);
    }
    if (i == narration.culprit) break;
  }
  return all;
}

// The words without their numbers, but with the names of servers.
std::string patternOf(std::string_view words) {
  std::string out;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const bool isDigit = words[i] >= '0' && words[i] <= '9';
    if (!isDigit || (i > 0 && words[i - 1] == 'n')) out += words[i];
  }
  return out;
}

// Of the events between two faults in which a server does the same but for numbers, keeps the last.
void fold(std::vector<Candidate>& all, std::optional<std::size_t> culprit,
          std::optional<std::size_t> prompt) {
  std::map<std::tuple<std::size_t, ServerId, std::string>, std::vector<Candidate*>> alike;
  std::size_t faults = 0;
  for (Candidate& each : all) {
    if (isFault(each.act->kind)) ++faults;
    if (each.event.passage == culprit) continue;
    alike[{faults, each.server, patternOf(each.act->words)}].push_back(&each);
  }
  for (const auto& [pattern, group] : alike) {
    if (group.size() < leastFolded) continue;
    Candidate* last = group.back();
    last->times = group.size();
    last->event.told.sentence += fmt::format(" ({} times like this since {})", group.size(),
                                             timeText(group.front()->event.told.time));
    for (Candidate* each : group) {
      if (each != last && each->event.passage != prompt) each->act = nullptr;
    }
  }
  std::erase_if(all, [](const Candidate& each) { return each.act == nullptr; });
}

double weightOf(const Candidate& candidate, const ServerSet& about) {
  const Kind kind = candidate.act->kind;
  // To send the same again and again may be all that is wrong with a program.
  const bool matters = kind <= Kind::Command || (kind == Kind::Sent && candidate.times > 1);
  const double weight = kind <= Kind::Committed ? 8 : matters ? 4 : 1;
  if (about.empty() || about.contains(candidate.server) || kind == Kind::Network) return weight;
  if (kind == Kind::BecameLeader) return 4;
  return kind <= Kind::Truncated || kind == Kind::Appended ? 2 : weight / 8;
}

// The latest event of each kind and server explains most, and old events explain less. A crash has
// the same sort as its restart, so that a story never tells of a fault without its end.
void price(std::vector<Candidate>& all, const ServerSet& about) {
  std::map<std::pair<ServerId, Kind>, std::size_t> later;
  double age = 10;
  for (Candidate& each : std::views::reverse(all)) {
    const Kind sort = isFault(each.act->kind) ? Kind::Network : each.act->kind;
    const double weight = weightOf(each, about);
    each.cost = age * static_cast<double>(++later[{each.server, sort}]) / weight;
    if (weight >= 4) age += static_cast<double>(each.times);
  }
}

// The step that broke the rule comes with its prompt and its printed lines, and a crash with the
// step that it has cut.
void favour(std::vector<Candidate>& all, const Record& record, const Narration& narration,
            std::optional<std::size_t> prompt) {
  const std::optional<std::size_t> earlierVote = earlierVoteOf(record, narration);
  std::map<ServerId, double> crashCosts;
  for (Candidate& each : std::views::reverse(all)) {
    const Event& event = record.events[narration.passages[each.event.passage].event];
    const Step* step = std::get_if<Step>(&event.what);
    if (each.act->kind == Kind::Printed) {
      if (each.event.passage == narration.culprit) each.cost = 0;
    } else if (each.event.passage == narration.culprit) {
      each.cost = -2;
    } else if (each.event.passage == prompt || each.event.passage == earlierVote) {
      each.cost = -1;
    } else if (each.act->kind == Kind::Crashed) {
      crashCosts[each.server] = each.cost;
    } else if (step && step->counted && crashCosts.contains(each.server)) {
      each.cost = std::min(each.cost, crashCosts[each.server]);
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
  const std::optional<std::size_t> prompt = promptOf(record, narration);
  std::vector<Candidate> all = candidatesOf(narration, prompt);
  fold(all, narration.culprit, prompt);
  price(all, record.finding ? record.finding->servers : ServerSet{});
  favour(all, record, narration, prompt);
  std::vector<Candidate*> cheapest;
  for (Candidate& each : std::views::reverse(all)) cheapest.push_back(&each);
  std::ranges::stable_sort(cheapest, {}, &Candidate::cost);
  std::vector<Candidate*> chosen;
  std::size_t printed = 0;
  for (Candidate* each : cheapest) {
    if (chosen.size() == count) break;
    if (each->act->kind != Kind::Printed || printed++ <= count / 4) chosen.push_back(each);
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
