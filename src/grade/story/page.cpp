// A program's run in the form that the page reads (page/ui/run.ts).
#include <algorithm>
#include <array>
#include <deque>
#include <map>

#include <fmt/format.h>

#include "grade/story/page_servers.h"
#include "grade/story/passages.h"
#include "grade/story/story.h"
#include "page/html.h"

namespace raft::grade::story {

namespace {

// These bound the size of a page. It shows the end of a run that has more.
constexpr std::size_t mostItems = 60'000;  // facts and entries
constexpr std::size_t mostQuiet = 4'000;   // heartbeats and the like
constexpr std::size_t mostPrinted = 10;    // lines of one step
constexpr std::size_t eventsOfFinding = 10;

struct Look {
  Kind kind;
  const char* name;                        // of the fact
  std::optional<RunData::Mark> mark = {};  // on the bar of time
};
constexpr auto looks = std::to_array<Look>({
    {Kind::Network, "networkChanged"},
    {Kind::Crashed, "crashed", RunData::Mark::Crash},
    {Kind::Restarted, "started", RunData::Mark::Restart},
    {Kind::Stopped, "paused", RunData::Mark::Crash},
    {Kind::Resumed, "resumed", RunData::Mark::Restart},
    {Kind::BecameLeader, "becameLeader", RunData::Mark::Leader},
    {Kind::Truncated, "entriesTruncated"},
    {Kind::Replied, "replied"},
    {Kind::Applied, "applied"},
    {Kind::Committed, "commitAdvanced"},
    {Kind::Appended, "entriesAppended"},
    {Kind::BecameCandidate, "becameCandidate", RunData::Mark::Election},
    {Kind::Voted, "voteChanged"},
    {Kind::BecameFollower, "becameFollower"},
    {Kind::TermChanged, "termChanged"},
    {Kind::Command, "commandOffered"},
    {Kind::Stored, "stored"},
    {Kind::Sent, "messageSent"},
    {Kind::Lost, "messageLost"},
    {Kind::Copied, "messageDuplicated"},
    {Kind::Started, "started"},
    {Kind::Received, "messageDelivered"},
    {Kind::Woken, "woken"},
    {Kind::Printed, "printed"},
});

void addRpc(Json& out, const Rpc& rpc) {
  out["term"] = rpc.term;
  switch (rpc.kind) {
    case Rpc::Kind::RequestVote: out["rpc"] = "RequestVote"; break;
    case Rpc::Kind::VoteResponse:
      out.update({{"rpc", "RequestVoteResponse"}, {"voteGranted", rpc.yes}});
      break;
    case Rpc::Kind::AppendResponse:
      out.update({{"rpc", "AppendEntriesResponse"}, {"success", rpc.yes}});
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
  if (reason.ends_with('.')) reason.pop_back();
  Json evidence = Json::array();
  if (!finding.advice.empty()) evidence.push_back(excerpt(finding.advice, 560));
  for (const std::string& line : finding.lastWords) evidence.push_back(excerpt(line, 200));
  return {{"kind", "ruleBroken"}, {"reason", reason}, {"evidence", evidence}};
}

std::string headingOf(const Finding& finding) {
  if (finding.section.empty()) return "The program breaks the protocol";
  return fmt::format("The rule “{}” is broken ({})", finding.rule, finding.section);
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
      // A step without a passage changes nothing, but it may tell a key for the first time.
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
    return !narration_.quiet[message] || message + mostQuiet >= record_.messages.size();
  }
  bool isShown(const Act& act) const { return !act.message || isShown(*act.message); }
  bool isShown(const Passage& passage) const {
    return !passage.routine || std::ranges::any_of(passage.acts, [&](const Act& act) {
      return act.kind != Kind::Woken && isShown(act);
    });
  }

  std::size_t itemsOf(const Passage& passage) const {
    if (!isShown(passage)) return 0;
    std::size_t items = passage.acts.size();
    for (const Act& act : passage.acts) {
      const Rpc* rpc =
          act.message ? rpcOf(record_.lineOf(record_.messages[*act.message])) : nullptr;
      if (rpc) items += rpc->entries.size();
    }
    const Step* step = std::get_if<Step>(&record_.events[passage.event].what);
    return items + (step ? servers_.entriesChangedBy(*step) : 0);
  }

  std::size_t firstShown() const {
    std::size_t first = narration_.passages.size();
    for (std::size_t items = 0; first > 0 && items < mostItems; --first) {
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
    for (const Act& act : passage.acts) {
      if (act.kind == Kind::Printed) {
        if (printed.size() == mostPrinted) break;
        printed.push_back(subject + act.words);
      }
      if (isShown(act) || !passage.routine) add(act, passage, subject + act.words);
    }
    const bool wasCut = servers_.isCut();
    servers_.addChanges(first, data_.changes);
    if (passage.kind == Kind::Network && (wasCut || servers_.isCut())) {
      data_.marks.emplace_back(first, servers_.isCut() ? RunData::Mark::Cut : RunData::Mark::Heal);
    }
    if (!passage.routine || !printed.empty()) addSentence(passage.sentence, printed);
    lastPlaces_[number] = factCount() - 1;
  }

  void add(const Act& act, const Passage& passage, std::string deed) {
    if (act.kind == Kind::Network && deed.ends_with('.')) deed.pop_back();
    const Look& look = *std::ranges::find(looks, act.kind, &Look::kind);
    Json fact = {{"kind", look.name}};
    if (passage.server != 0) fact["server"] = nameOf(passage.server);
    if (act.message) fact["message"] = messageOf(*act.message);
    const auto* lost = std::get_if<MessageLost>(&record_.events[passage.event].what);
    if (lost && lost->why == trace::Lost::ReceiverDown) fact["why"] = "receiverDown";
    const std::size_t place = addFact(std::move(fact), std::move(deed));
    if (look.mark) data_.marks.emplace_back(place, *look.mark);
    if (act.kind > Kind::Network && act.kind <= Kind::Command) {
      data_.notes.push_back({place, static_cast<int>(act.kind)});
    }
    if (!act.message) return;
    std::deque<std::size_t>& flying = flying_[*act.message];
    if (act.kind == Kind::Sent || act.kind == Kind::Copied) {
      flying.push_back(place);
    } else if (!flying.empty()) {
      data_.flights.push_back({flying.front(), place, act.kind == Kind::Lost});
      flying.pop_front();
    }
    if (flying.empty()) flying_.erase(*act.message);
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
      fact["events"].push_back({place->second, event.told.time.count(), event.told.sentence});
    }
    time_ = std::max(time_, wholeMilliseconds(finding.time));
    // As a part of the step that broke the rule, it shows what that step has changed.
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
  std::map<std::uint64_t, std::deque<std::size_t>> flying_;  // by message: where it and copies left
  std::map<std::size_t, std::size_t> lastPlaces_;            // by passage
};

}  // namespace

}  // namespace raft::grade::story

namespace raft::grade {

std::string pageOf(const Record& record, std::string_view title, std::string_view scenario) {
  return page::htmlOf(title, {page::runJson(story::RunWriter(record).write(title, scenario))});
}

}  // namespace raft::grade
