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
  const char* name;  // of the fact
  const char* mark;  // on the bar of time; null: none
};
constexpr auto looks = std::to_array<Look>({
    {Kind::Network, "networkChanged", nullptr},
    {Kind::Crashed, "crashed", "crash"},
    {Kind::Restarted, "started", "restart"},
    {Kind::Stopped, "paused", "crash"},
    {Kind::Resumed, "resumed", "restart"},
    {Kind::BecameLeader, "becameLeader", "leader"},
    {Kind::Truncated, "entriesTruncated", nullptr},
    {Kind::Replied, "replied", nullptr},
    {Kind::Applied, "applied", nullptr},
    {Kind::Committed, "commitAdvanced", nullptr},
    {Kind::Appended, "entriesAppended", nullptr},
    {Kind::BecameCandidate, "becameCandidate", "election"},
    {Kind::Voted, "voteChanged", nullptr},
    {Kind::BecameFollower, "becameFollower", nullptr},
    {Kind::TermChanged, "termChanged", nullptr},
    {Kind::Command, "commandOffered", nullptr},
    {Kind::Stored, "stored", nullptr},
    {Kind::Sent, "messageSent", nullptr},
    {Kind::Lost, "messageLost", nullptr},
    {Kind::Copied, "messageDuplicated", nullptr},
    {Kind::Started, "started", nullptr},
    {Kind::Received, "messageDelivered", nullptr},
    {Kind::Woken, "woken", nullptr},
    {Kind::Printed, "printed", nullptr},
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

  Json write(std::string_view title, std::string_view scenario) && {
    const std::size_t first = firstShown();
    std::size_t event = 0;
    for (std::size_t i = 0; i < narration_.passages.size(); ++i) {
      const Passage& passage = narration_.passages[i];
      if (i == first) begin(first == 0 ? Time() : passage.time, first > 0);
      // A step without a passage changes nothing, but it may tell a key for the first time.
      for (; event <= passage.event; ++event) servers_.take(record_.events[event]);
      if (i >= first && isShown(passage)) add(passage, i);
    }
    if (facts_.empty()) begin({}, false);
    if (record_.finding) addFinding(*record_.finding);
    for (const auto& [message, places] : flying_) {
      for (const std::size_t sent : places) flights_.push_back({sent, nullptr, "underWay"});
    }
    return whole(title, scenario);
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

  // Returns its place.
  std::size_t addFact(Json fact, std::string deed) {
    fact.update({{"time", time_.count()}, {"step", step_}});
    facts_.push_back(std::move(fact));
    deeds_.push_back(std::move(deed));
    return facts_.size() - 1;
  }

  void addSentence(const std::string& sentence, const std::vector<std::string>& more = {}) {
    sentences_.push_back({{"steps", Json::array({step_})}, {"text", sentence}});
    if (!more.empty()) sentences_.back()["printed"] = more;
  }

  void begin(Time time, bool isLate) {
    time_ = time;
    const std::string words = isLate ? "The run is long: the page shows its end" : "The run begins";
    servers_.addChanges(addFact({{"kind", "said"}}, words), changes_);
    addSentence(words + ".");
  }

  void add(const Passage& passage, std::size_t number) {
    ++step_;
    time_ = std::max(time_, passage.time);
    const std::size_t first = facts_.size();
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
    servers_.addChanges(first, changes_);
    if (passage.kind == Kind::Network && (wasCut || servers_.isCut())) {
      marks_.push_back({first, servers_.isCut() ? "cut" : "heal"});
    }
    if (!passage.routine || !printed.empty()) addSentence(passage.sentence, printed);
    lastPlaces_[number] = facts_.size() - 1;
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
    if (look.mark) marks_.push_back({place, look.mark});
    if (act.kind > Kind::Network && act.kind <= Kind::Command) {
      notes_.push_back({place, static_cast<int>(act.kind)});
    }
    if (!act.message) return;
    std::deque<std::size_t>& flying = flying_[*act.message];
    if (act.kind == Kind::Sent || act.kind == Kind::Copied) {
      flying.push_back(place);
    } else if (!flying.empty()) {
      flights_.push_back({flying.front(), place, act.kind == Kind::Lost ? "lost" : "arrives"});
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
    if (!narration_.culprit || lastPlaces_[*narration_.culprit] + 1 < facts_.size()) ++step_;
    marks_.push_back({addFact(std::move(fact), headingOf(finding)), "violation"});
  }

  Json whole(std::string_view title, std::string_view scenario) {
    Json names = Json::array();
    Json timeouts = Json::array();
    for (ServerId server : ServerSet::firstServers(record_.servers)) {
      names.push_back(nameOf(server));
      timeouts.push_back({record_.timeout.count() / 2, record_.timeout.count()});
    }
    Json run = {{"title", title},
                {"about", ""},
                {"path", title},
                {"seed", std::to_string(record_.seed)},
                {"end", std::max({time_, wholeMilliseconds(record_.end), Time(1000)}).count()},
                {"digest", ""},
                {"servers", names},
                {"electionTimeouts", timeouts},
                {"scenario", scenario},
                {"foreign", servers_.description()}};
    for (const char* list : {"properties", "steps", "failures", "texts", "answers"}) {
      run[list] = Json::array();
    }
    run["facts"] = std::move(facts_);
    run["deeds"] = std::move(deeds_);
    run["sentences"] = std::move(sentences_);
    run["marks"] = std::move(marks_);
    run["notes"] = std::move(notes_);
    run["changes"] = std::move(changes_);
    run["flights"] = std::move(flights_);
    return run;
  }

  const Record& record_;
  Narration narration_;
  PageServers servers_;
  Time time_ = {};
  std::uint64_t step_ = 1;
  Json facts_ = Json::array();
  Json deeds_ = Json::array();
  Json sentences_ = Json::array();
  Json marks_ = Json::array();
  Json notes_ = Json::array();
  Json changes_ = Json::array();
  Json flights_ = Json::array();
  std::map<std::uint64_t, std::deque<std::size_t>> flying_;  // by message: where it and copies left
  std::map<std::size_t, std::size_t> lastPlaces_;            // by passage
};

}  // namespace

}  // namespace raft::grade::story

namespace raft::grade {

std::string pageOf(const Record& record, std::string_view title, std::string_view scenario) {
  const page::Json run = story::RunWriter(record).write(title, scenario);
  return page::htmlOf(title, {run.dump(-1, ' ', false, page::Json::error_handler_t::replace)});
}

}  // namespace raft::grade
