// A program's run in the form that the page reads (page/ui/data/run.ts).
#include <algorithm>
#include <array>
#include <deque>
#include <format>
#include <map>
#include <ranges>
#include <utility>

#include "autograder/limits.h"
#include "autograder/story/page_servers.h"
#include "autograder/story/passages.h"
#include "autograder/story/story.h"
#include "page/html.h"
#include "raft/fields.h"

namespace raft::autograder::story {

namespace {

constexpr std::size_t eventsOfFinding = 10;

struct FactStyle {
  ActionKind kind;
  const char* name;                        // the fact's name
  std::optional<RunData::Mark> mark = {};  // on the bar of time
};
constexpr auto factStyles = std::to_array<FactStyle>({
    {ActionKind::Network, "networkChanged"},
    {ActionKind::Crashed, "crashed", RunData::Mark::Crash},
    {ActionKind::Restarted, "started", RunData::Mark::Restart},
    {ActionKind::Stopped, "paused", RunData::Mark::Crash},
    {ActionKind::Resumed, "resumed", RunData::Mark::Restart},
    {ActionKind::BecameLeader, "becameLeader", RunData::Mark::Leader},
    {ActionKind::Truncated, "entriesTruncated"},
    {ActionKind::Replied, "replied"},
    {ActionKind::Applied, "applied"},
    {ActionKind::Snapshot, "snapshotChanged"},
    {ActionKind::Committed, "commitAdvanced"},
    {ActionKind::Appended, "entriesAppended"},
    {ActionKind::BecameCandidate, "becameCandidate", RunData::Mark::Election},
    {ActionKind::Voted, "voteChanged"},
    {ActionKind::BecameFollower, "becameFollower"},
    {ActionKind::TermChanged, "termChanged"},
    {ActionKind::Command, "commandOffered"},
    {ActionKind::Stored, "stored"},
    {ActionKind::Sent, "messageSent"},
    {ActionKind::Lost, "messageLost"},
    {ActionKind::Copied, "messageDuplicated"},
    {ActionKind::Started, "started"},
    {ActionKind::Received, "messageDelivered"},
    {ActionKind::Woken, "woken"},
    {ActionKind::Printed, "printed"},
});
static_assert(std::ranges::equal(factStyles, std::views::iota(0U, enumeratorCount<ActionKind>), {},
                                 [](const FactStyle& style) -> unsigned {
                                   return std::to_underlying(style.kind);
                                 }));

void addRpc(Json& out, const Rpc& rpc) {
  out["term"] = rpc.term;
  switch (rpc.kind) {
    case Rpc::Kind::RequestVote: out["rpc"] = "RequestVote"; break;
    case Rpc::Kind::VoteResponse:
      out.update({{"rpc", "RequestVoteResponse"}, {"voteGranted", rpc.accepted}});
      break;
    case Rpc::Kind::AppendResponse:
      out.update({{"rpc", "AppendEntriesResponse"}, {"success", rpc.accepted}});
      break;
    case Rpc::Kind::AppendEntries:
      out.update({{"rpc", "AppendEntries"}, {"prevLogIndex", rpc.logIndex}});
      out["entries"] = Json::array();
      for (const std::uint64_t term : rpc.entries) out["entries"].push_back({{"term", term}});
  }
}

// The fact that the page shows as its alarm.
Json alarmOf(const Finding& finding) {
  std::string reason = excerpt(finding.sentence, 560);
  if (reason.ends_with('.')) reason.pop_back();  // the page adds its own full stop
  Json evidence = Json::array();
  if (!finding.advice.empty()) evidence.push_back(excerpt(finding.advice, 560));
  for (const std::string& line : finding.stderrTail) evidence.push_back(excerpt(line, 200));
  return {{"kind", "ruleBroken"}, {"reason", reason}, {"evidence", evidence}};
}

std::string headingOf(const Finding& finding) {
  if (finding.section.empty()) return "The program breaks the protocol";
  return std::format("The rule “{}” is broken ({})", finding.rule, finding.section);
}

class RunWriter {
 public:
  explicit RunWriter(const Record& record)
      : record_(record), narration_(narrate(record)), servers_(record) {}

  RunData write(std::string_view title, std::string_view scenario) && {
    const std::size_t first = firstShown();
    std::size_t event = 0;
    for (std::size_t i = 0; i < narration_.passages.size(); ++i) {
      const Passage& passage = narration_.passages[i];
      if (i == first) begin(first == 0 ? Time() : passage.time, first > 0);
      // A step without a passage changes nothing, but it may report a key for the first time.
      for (; event <= passage.event; ++event) servers_.take(record_.events[event]);
      if (i >= first && isShown(passage)) add(passage, i);
    }
    if (data_.deeds.empty()) begin({}, false);
    if (record_.finding) addFinding(*record_.finding);
    for (const auto& [message, places] : flying_) {
      for (const std::size_t sent : places) data_.flights.push_back({.sent = sent});
    }
    return finish(title, scenario);
  }

 private:
  bool isShown(std::uint64_t message) const {
    return !narration_.quiet[message] || message + maxPageQuietMessages >= record_.messages.size();
  }
  bool isShown(const Action& action) const { return !action.message || isShown(*action.message); }
  bool isShown(const Passage& passage) const {
    return !passage.routine || std::ranges::any_of(passage.actions, [&](const Action& action) {
      return action.kind != ActionKind::Woken && isShown(action);
    });
  }

  std::size_t itemsOf(const Passage& passage) const {
    if (!isShown(passage)) return 0;
    std::size_t items = passage.actions.size();
    for (const Action& action : passage.actions) {
      const Rpc* rpc =
          action.message ? rpcOf(record_.lineOf(record_.messages[*action.message])) : nullptr;
      if (rpc) items += rpc->entries.size();
    }
    const Step* step = std::get_if<Step>(&record_.events[passage.event].what);
    return items + (step ? servers_.entriesChangedBy(*step) : 0);
  }

  std::size_t firstShown() const {
    std::size_t first = narration_.passages.size();
    for (std::size_t items = 0; first > 0 && items < maxPageItems; --first) {
      items += itemsOf(narration_.passages[first - 1]);
    }
    return first;
  }

  std::size_t factCount() const { return data_.deeds.size(); }

  // Returns its place.
  std::size_t addFact(Json fact, std::string deed) {
    fact.update({{"time", time_.count()}, {"step", step_}});
    if (!data_.facts.empty()) data_.facts += ',';
    data_.facts += page::compactJson(fact);
    data_.deeds.push_back(std::move(deed));
    return factCount() - 1;
  }

  void addSentence(std::string sentence, std::vector<std::string> printed = {}) {
    data_.sentences.push_back(
        {.steps = {step_}, .text = std::move(sentence), .printed = std::move(printed)});
  }

  void begin(Time time, bool isLate) {
    time_ = time;
    const std::string words = isLate ? "The run is long: the page shows its end" : "The run begins";
    servers_.addChanges(addFact({{"kind", "said"}}, words), data_.changes);
    addSentence(words + ".");
  }

  void add(const Passage& passage, std::size_t number) {
    ++step_;
    time_ = std::max(time_, passage.time);
    const std::size_t first = factCount();
    const std::string subject = passage.server == 0 ? "" : nameOf(passage.server) + " ";
    std::vector<std::string> printed;
    for (const Action& action : passage.actions) {
      if (action.kind == ActionKind::Printed) {
        if (printed.size() == maxPagePrintedLines) break;
        printed.push_back(subject + action.words);
      }
      if (isShown(action) || !passage.routine) add(action, passage, subject + action.words);
    }
    const bool wasCut = servers_.isCut();
    servers_.addChanges(first, data_.changes);
    if (passage.kind == ActionKind::Network && (wasCut || servers_.isCut())) {
      data_.marks.emplace_back(first, servers_.isCut() ? RunData::Mark::Cut : RunData::Mark::Heal);
    }
    if (!passage.routine || !printed.empty()) addSentence(passage.sentence, printed);
    lastPlaces_[number] = factCount() - 1;
  }

  void add(const Action& action, const Passage& passage, std::string deed) {
    const FactStyle& style = factStyles.at(std::to_underlying(action.kind));
    Json fact = {{"kind", style.name}};
    if (passage.server != 0) fact["server"] = nameOf(passage.server);
    if (action.message) fact["message"] = messageOf(*action.message);
    const auto* lost = std::get_if<MessageLost>(&record_.events[passage.event].what);
    if (lost && lost->why == trace::Lost::ReceiverDown) fact["why"] = "receiverDown";
    const std::size_t place = addFact(std::move(fact), std::move(deed));
    if (style.mark) data_.marks.emplace_back(place, *style.mark);
    if (action.kind > ActionKind::Network && action.kind <= ActionKind::Command) {
      data_.notes.push_back({place, static_cast<int>(action.kind)});
    }
    if (!action.message) return;
    std::deque<std::size_t>& flying = flying_[*action.message];
    if (action.kind == ActionKind::Sent || action.kind == ActionKind::Copied) {
      flying.push_back(place);
    } else if (!flying.empty()) {
      data_.flights.push_back({flying.front(), place, action.kind == ActionKind::Lost});
      flying.pop_front();
    }
    if (flying.empty()) flying_.erase(*action.message);
  }

  Json messageOf(std::uint64_t id) const {
    const Message& message = record_.messages[id];
    const SendLine& line = record_.lineOf(message);
    Json out = {{"from", nameOf(message.from)},
                {"to", nameOf(message.to)},
                {"quiet", static_cast<bool>(narration_.quiet[id])}};
    if (const Rpc* rpc = rpcOf(line)) {
      addRpc(out, *rpc);
    } else {
      out.update({{"rpc", narration_.labels[id].name},
                  {"term", record_.stepOf(message).after.term.value_or(0)},
                  {"body", excerpt(line.body, 200)}});
    }
    return out;
  }

  void addFinding(const Finding& finding) {
    Json fact = alarmOf(finding);
    fact["events"] = Json::array();
    for (const KeyEvent& event : keyEvents(record_, narration_, eventsOfFinding)) {
      const auto place = lastPlaces_.find(event.passage);
      if (place == lastPlaces_.end()) continue;
      fact["events"].push_back({place->second, event.line.time.count(), event.line.sentence});
    }
    time_ = std::max(time_, wholeMilliseconds(finding.time));
    // The finding shares the number of the step that broke the rule, so that the page shows what
    // that step has changed.
    if (!narration_.culprit || lastPlaces_[*narration_.culprit] + 1 < factCount()) ++step_;
    const std::size_t place = addFact(std::move(fact), headingOf(finding));
    data_.marks.emplace_back(place, RunData::Mark::Violation);
  }

  RunData finish(std::string_view title, std::string_view scenario) {
    data_.title = data_.path = title;
    data_.seed = record_.seed;
    data_.end = std::max({time_, wholeMilliseconds(record_.end), Time(1000)});
    for (ServerId server : ServerSet::firstServers(record_.servers)) {
      data_.servers.push_back(nameOf(server));
      data_.electionTimeouts.emplace_back(record_.timeout / 2, record_.timeout);
    }
    data_.scenario = scenario;
    data_.foreign = servers_.description();
    return std::move(data_);
  }

  const Record& record_;
  Narration narration_;
  PageServers servers_;
  Time time_ = {};
  std::uint64_t step_ = 1;
  RunData data_;
  std::map<std::uint64_t, std::deque<std::size_t>> flying_;  // by message: the places of its sends
  std::map<std::size_t, std::size_t> lastPlaces_;            // by passage
};

}  // namespace

}  // namespace raft::autograder::story

namespace raft::autograder {

std::string pageOf(const Record& record, std::string_view title, std::string_view scenario) {
  return page::htmlOf(title, {page::runJson(story::RunWriter(record).write(title, scenario))});
}

}  // namespace raft::autograder
