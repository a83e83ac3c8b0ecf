#include "autograder/story/story.h"

#include <algorithm>
#include <format>
#include <map>
#include <ranges>

#include "autograder/judge/rules.h"
#include "autograder/story/causes.h"
#include "autograder/story/passages.h"
#include "text/text.h"

namespace raft::autograder::story {

namespace {

constexpr std::size_t minRepeatsToFold = 4;  // fewer repeats are listed one by one

// A passage, or a line printed in it, that may be chosen for the story.
struct Candidate {
  KeyEvent event;
  const Action* action;  // the most important action
  ServerId server;
  std::size_t times = 1;  // the number of repeats that it stands for
  double cost = 0;        // those with the lowest cost are chosen
};

bool isFault(ActionKind kind) { return kind <= ActionKind::Resumed; }

// What triggered the step that broke the rule: the step that sent its message or, if a timer woke
// it, the last message to its server.
std::optional<std::size_t> triggerOf(const Record& record, const Narration& narration) {
  if (!narration.culprit) return std::nullopt;
  const Passage& culprit = narration.passages[*narration.culprit];
  const Action& cause = culprit.actions[0];
  for (std::size_t i = *narration.culprit; i-- > 0;) {
    const Passage& passage = narration.passages[i];
    if (cause.message && passage.event == record.messages[*cause.message].step) return i;
    const bool isHeard =
        passage.server == culprit.server && passage.actions[0].kind == ActionKind::Received;
    if (cause.kind == ActionKind::Woken && isHeard) return i;
  }
  return std::nullopt;
}

// For a second vote: the step in which its server last voted, or cleared its vote.
std::optional<std::size_t> earlierVoteOf(const Record& record, const Narration& narration) {
  if (!narration.culprit || !record.finding) return std::nullopt;
  if (record.finding->rule != rule::oneVote.name) return std::nullopt;
  const ServerId voter = narration.passages[*narration.culprit].server;
  for (std::size_t i = *narration.culprit; i-- > 0;) {
    const Passage& passage = narration.passages[i];
    const bool hasVoted =
        std::ranges::count(passage.actions, ActionKind::Voted, &Action::kind) != 0;
    if (passage.server == voter && hasVoted) return i;
  }
  return std::nullopt;
}

std::vector<Candidate> candidatesOf(const Narration& narration,
                                    const std::set<std::size_t>& causes) {
  std::vector<Candidate> all;
  for (std::size_t i = 0; i < narration.passages.size(); ++i) {
    const Passage& passage = narration.passages[i];
    const auto add = [&](const Action& action, std::string sentence) {
      all.push_back({{i, {passage.time, std::move(sentence)}}, &action, passage.server});
    };
    for (const Action& action : passage.actions) {
      if (action.kind == ActionKind::Printed)
        add(action, nameOf(passage.server) + " " + action.words);
    }
    const bool isBareStart = passage.kind == ActionKind::Started && i != narration.culprit;
    if ((!passage.routine && !isBareStart) || causes.contains(i)) {
      add(*std::ranges::find(passage.actions, passage.kind, &Action::kind), passage.sentence);
    }
    if (i == narration.culprit) break;
  }
  return all;
}

// Where a server repeats an action between two faults, keeps only the last repeat.
void foldRepeats(std::vector<Candidate>& all, std::optional<std::size_t> culprit,
                 const std::set<std::size_t>& causes) {
  std::map<std::tuple<std::size_t, ServerId, ActionKind, std::string>, std::vector<Candidate*>>
      alike;
  std::size_t faults = 0;
  for (Candidate& each : all) {
    if (isFault(each.action->kind)) ++faults;
    if (each.event.passage == culprit) continue;
    alike[{faults, each.server, each.action->kind, each.action->pattern}].push_back(&each);
  }
  for (const auto& [pattern, group] : alike) {
    if (group.size() < minRepeatsToFold) continue;
    Candidate* last = group.back();
    last->times = group.size();
    last->event.line.sentence += std::format(" ({} times like this since {})", group.size(),
                                             timeText(group.front()->event.line.time));
    for (Candidate* each : group) {
      if (each != last && !causes.contains(each->event.passage)) each->action = nullptr;
    }
  }
  std::erase_if(all, [](const Candidate& each) { return each.action == nullptr; });
}

double weightOf(const Candidate& candidate, const ServerSet& involved) {
  const ActionKind kind = candidate.action->kind;
  // Sending the same message again and again may be the program's only mistake.
  const bool matters =
      kind <= ActionKind::Command || (kind == ActionKind::Sent && candidate.times > 1);
  const double weight = kind <= ActionKind::Committed ? 8 : matters ? 4 : 1;
  if (involved.empty() || involved.contains(candidate.server) || kind == ActionKind::Network)
    return weight;
  if (kind == ActionKind::BecameLeader) return 4;
  return kind <= ActionKind::Truncated || kind == ActionKind::Appended ? 2 : weight / 8;
}

// The latest event of each kind and server explains most, and old events explain less. All faults
// count as one kind, so that a story never shows a crash without its later restart.
void assignCosts(std::vector<Candidate>& all, const ServerSet& involved) {
  std::map<std::pair<ServerId, ActionKind>, std::size_t> later;
  double age = 10;
  for (Candidate& each : std::views::reverse(all)) {
    const ActionKind group = isFault(each.action->kind) ? ActionKind::Network : each.action->kind;
    const double weight = weightOf(each, involved);
    each.cost = age * static_cast<double>(++later[{each.server, group}]) / weight;
    if (weight >= 4) age += static_cast<double>(each.times);
  }
}

// Makes sure that the violating step is chosen, with its causes and its debug output, and that a
// crash comes with the step that it interrupted.
void prioritizeCauses(std::vector<Candidate>& all, const Record& record, const Narration& narration,
                      const std::set<std::size_t>& causes) {
  const std::optional<std::size_t> earlierVote = earlierVoteOf(record, narration);
  std::map<ServerId, double> crashCosts;
  for (Candidate& each : std::views::reverse(all)) {
    const Event& event = record.events[narration.passages[each.event.passage].event];
    const Step* step = std::get_if<Step>(&event.what);
    if (each.action->kind == ActionKind::Printed) {
      if (each.event.passage == narration.culprit) each.cost = 0;
    } else if (each.event.passage == narration.culprit) {
      each.cost = -2;
    } else if (causes.contains(each.event.passage) || each.event.passage == earlierVote) {
      each.cost = -1;
    } else if (each.action->kind == ActionKind::Crashed) {
      crashCosts[each.server] = each.cost;
    } else if (step && step->linesBeforeCrash && crashCosts.contains(each.server)) {
      each.cost = std::min(each.cost, crashCosts[each.server]);
    }
  }
}

void appendLines(std::string& out, std::string_view head, std::string_view lines) {
  while (!lines.empty()) {
    const std::string_view line = lines.substr(0, lines.find('\n'));
    out += std::format("{} {}\n", head, text::printable(line));
    lines.remove_prefix(std::min(lines.size(), line.size() + 1));
  }
}

}  // namespace

std::vector<KeyEvent> keyEvents(const Record& record, const Narration& narration,
                                std::size_t count) {
  std::set<std::size_t> causes = evidenceOf(record, narration);
  if (const std::optional<std::size_t> trigger = triggerOf(record, narration))
    causes.insert(*trigger);
  std::vector<Candidate> all = candidatesOf(narration, causes);
  foldRepeats(all, narration.culprit, causes);
  assignCosts(all, record.finding ? record.finding->servers : ServerSet{});
  prioritizeCauses(all, record, narration, causes);
  std::vector<Candidate*> cheapest;
  for (Candidate& each : std::views::reverse(all)) cheapest.push_back(&each);
  std::ranges::stable_sort(cheapest, {}, &Candidate::cost);
  std::vector<Candidate*> chosen;
  std::size_t printed = 0;
  for (Candidate* each : cheapest) {
    if (chosen.size() == count) break;
    if (each->action->kind != ActionKind::Printed || printed++ <= count / 4) chosen.push_back(each);
  }
  std::ranges::sort(chosen);
  std::vector<KeyEvent> events;
  events.reserve(chosen.size());
  for (Candidate* each : chosen) events.push_back(std::move(each->event));
  return events;
}

}  // namespace raft::autograder::story

namespace raft::autograder {

std::vector<StoryLine> lastEvents(const Record& record, std::size_t count) {
  std::vector<StoryLine> all;
  for (story::KeyEvent& event : story::keyEvents(record, story::narrate(record), count)) {
    all.push_back(std::move(event.line));
  }
  return all;
}

std::string transcriptOf(const Record& record) {
  const story::Narration narration = story::narrate(record);
  std::string out = "# <- to a server   -> from it   .. printed by it   !! a fault or a finding\n";
  const auto add = [&](Time time, std::string_view who, std::string_view sign,
                       std::string_view lines) {
    story::appendLines(out, std::format("{:>9} {:2} {}", story::timeText(time), who, sign), lines);
  };
  auto passage = narration.passages.begin();
  for (std::size_t i = 0; i < record.events.size(); ++i) {
    const Event& event = record.events[i];
    const bool isDescribed = passage != narration.passages.end() && passage->event == i;
    if (const Step* step = std::get_if<Step>(&event.what)) {
      const std::string name = nameOf(step->server);
      add(event.time, name, "<-", step->input);
      for (const std::string& line : step->answer.printed) add(event.time, name, "..", line);
      add(event.time, name, "->", step->answer.text);
    } else if (isDescribed) {
      add(event.time, "", "!!", passage->sentence);
    }
    if (isDescribed) ++passage;
  }
  if (record.finding) add(record.finding->time, "", "!!", record.finding->sentence);
  return out;
}

}  // namespace raft::autograder
