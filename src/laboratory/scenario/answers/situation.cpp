#include "scenario/answers/situation.h"

#include <algorithm>
#include <ranges>
#include <set>
#include <utility>

#include "scenario/answers/summaries.h"
#include "scenario/answers/witness.h"
#include "scenario/language/words.h"

namespace raft::scenario {
namespace situation {
namespace {

using explain::Answer;

// Collects sentences, each once.
class Account {
 public:
  Account(const Scene& scene, const Answer& told)
      : scene_(scene), told_(told.begin(), told.end()) {}

  void add(const Answer& more) {
    for (const std::string& sentence : more) {
      if (told_.insert(sentence).second) sentences_.push_back(sentence);
    }
  }
  Answer take() { return std::exchange(sentences_, {}); }

  void role(ServerId id) {
    add(explain::whyRole(view_, id));
    if (isHindered(id)) say("A leader steps down only when it hears of a newer term (§5.1).");
    add(chronicle_.of(id).role);
  }
  void term(ServerId id) {
    add(explain::whyInTerm(view_, id));
    add(chronicle_.of(id).term);
    add(chronicle_.splitVote(std::max(view_[id].currentTerm, Term{1}) - 1));
  }
  void vote(ServerId id) {
    const Server& server = view_[id];
    const Answer past = chronicle_.of(id).vote;
    if (server.votedFor == id) return say("As a candidate, % has voted for itself (§5.2).", id);
    if (!server.votedFor) {
      say("% has not voted in term %%.", id, server.currentTerm,
          past.empty() ? ": no request for its vote has reached it in that term" : "");
    }
    add(past);
    if (past.empty() && chronicle_.of(id).restarted) add(chronicle_.of(id).role);
  }
  void log(ServerId id) {
    const Log& own = view_[id].log;
    const Index differs = firstDifference(own, view_[authority_].log);
    const Index unwritten = firstDifference(own, *view_.disks[id.value - 1]);
    if (!view_.up.contains(id) && unwritten <= own.lastIndex()) {
      say("%'s disk has its log only up to index %.", id, unwritten - 1);
    } else if (hasOtherLog(id)) {
      add(explain::whyLogsDiffer(view_, authority_, id));
      if (differs > own.baseIndex() && differs <= own.lastIndex())
        add(explain::whyNotCommitted(view_, differs, own.term(differs)));
    } else if (own.lastIndex() == Index{0}) {
      say("%'s log is empty: it has got no command.", id);
    } else {
      say("%'s log ends in %%.", id, trace::placeIn(own, own.lastIndex()),
          id == authority_ ? "" : view_.phrase(", like that of %", authority_));
    }
  }
  void commitIndex(ServerId id) {
    const Server& server = view_[id];
    const Index next = server.commitIndex + 1;
    if (!view_.up.contains(id))
      return say("% has lost its commit index and its values, which are not on disk.", id);
    say("% knows of % committed entr%.", id, server.commitIndex, next == Index{2} ? "y" : "ies");
    if (next <= view_.committed->lastIndex())
      say("The next entry is %.", trace::placeIn(*view_.committed, next));
    lag(id);
  }
  // Why its commit index is no higher, if any entry could raise it.
  void lag(ServerId id) {
    const Server& server = view_[id];
    const Index next = server.commitIndex + 1;
    if (next <= view_.committed->lastIndex()) {
      if (const std::optional<Time> start = chronicle_.of(id).restarted; start && next == Index{1})
        say("% restarted at % with commit index 0, since that is not on disk.", id, *start);
      return add(explain::whyNotApplied(view_, id, next));
    }
    if (next > server.log.lastIndex()) return;
    add(explain::whyNotCommitted(view_, next, server.log.term(next)));
    mishapsOf({.command = std::string(server.log[next].command.bytes())});
  }

  void command(const EntryPattern& thing) {
    const Condition committed{{}, {}, HasThing{{}, Stage::Committed, thing}};
    add(explainAs(holds(committed, scene_), committed.what, scene_));
    mishapsOf(thing);
  }
  void mishapsOf(const EntryPattern& thing) {
    if (!thing.command) return;
    const auto isIt = [&](const Entry& entry) {
      return matches({.command = thing.command}, entry);
    };
    latestMishaps([&](const auto& it) { return std::ranges::any_of(it.entries, isIt); });
  }
  void latestMishaps(const auto& fits) {
    constexpr std::size_t most = 2;
    std::vector<const Chronicle::Mishap*> found;
    for (const Chronicle::Mishap& each : chronicle_.mishaps()) {
      if (fits(each)) found.push_back(&each);
    }
    for (const auto* each : found | std::views::drop(found.size() - std::min(found.size(), most)))
      add(each->told);
  }
  void faultsInForce() { add(chronicle_.faultsInForce()); }

  // Who leads and since when, or why nobody does. And the servers that do not follow that leader.
  void leadership() {
    add(explain::whyNoLeader(view_));
    const std::optional<ServerId> leader = scene_.world.leader();
    const Server* newest = *std::ranges::max_element(view_.servers, {}, &Server::currentTerm);
    add(chronicle_.of(leader.value_or(newest->id)).role);
    add(chronicle_.deposal());
    add(chronicle_.splitVote(std::max(newest->currentTerm, Term{1}) - 1));
    if (!leader) return;
    for (const ServerId id : view_.up - ServerSet{*leader}) {
      if (view_[id].leader() == leader && view_[id].currentTerm == view_[*leader].currentTerm)
        continue;
      add(explain::whyRole(view_, id));
      if (isHindered(id)) say("A leader steps down only when it hears of a newer term (§5.1).");
      if (view_[id].is<Candidate>()) add(chronicle_.of(id).role);
    }
  }
  // Entries that are not committed, or not everywhere, or gone. `isBare`: only as of now.
  void entries(bool isBare) {
    for (const ServerId id : view_.up) lag(id);
    for (const ServerId id : view_.all()) {
      if (hasOtherLog(id)) log(id);
    }
    latestMishaps([&](const auto& it) { return it.isSinceLastCommand || !isBare; });
  }
  void progress() {
    const Index last = view_.committed->lastIndex();
    if (last != Index{0})
      return say("The last committed entry is %.",
                 trace::entriesInFull(last, view_.committed->from(last)));
    const bool isEmpty = std::ranges::all_of(
        view_.servers, [](const Server* it) { return it->log.lastIndex() == Index{0}; });
    if (isEmpty)
      say("No leader has got a command, so the logs are empty and the commit index is 0.");
  }

 private:
  bool hasOtherLog(ServerId id) const { return scene_.logOf(id) != scene_.logOf(authority_); }
  // Whether it leads despite a fault.
  bool isHindered(ServerId id) const {
    return view_.up.contains(id) && view_[id].isLeader() && !chronicle_.faultsInForce().empty() &&
           !view_[id].settings.beyond.checkQuorum;
  }
  template <class... Args>
  void say(trace::Pattern<std::type_identity_t<Args>...> pattern, const Args&... args) {
    add({view_.phrase(pattern, args...)});
  }

  const Scene& scene_;
  const Chronicle& chronicle_ = scene_.witness->chronicle();
  const explain::View view_ = viewOf(scene_);
  const ServerId authority_ = explain::authority(view_);
  std::set<std::string> told_;
  Answer sentences_ = {};
};

// One paragraph for each cell that has anything new to tell.
void addRow(ServerId id, Account& account, const Scene& scene, Answer& out) {
  const auto cell = [&](const char* name) {
    const std::string text = text::joined(account.take(), " ");
    if (!text.empty()) out.push_back(scene.say("%'s %: %", id, name, text));
  };
  account.role(id);
  cell("role");
  account.term(id);
  cell("term");
  account.vote(id);
  cell("vote");
  account.log(id);
  account.latestMishaps([&](const Chronicle::Mishap& it) { return it.server == id; });
  cell("log");
  account.commitIndex(id);
  cell("commit index");
}

// A question about entries alone, or about elections alone, gets only that half.
Explanation overview(const Occurred& asked, const Scene& scene) {
  const auto mentions = [&](std::string_view topics) {
    return std::ranges::any_of(asked.reading.topics, [&](auto it) { return isAmong(topics, it); });
  };
  const bool isOfEntries =
      mentions("commit apply entry append delete overwrite client acknowledge");
  const bool isOfElections =
      mentions("leader follower stand win term election vote step-down time-out");
  const std::optional<ServerId> leader = scene.world.leader();
  Account account(scene, {});
  account.faultsInForce();
  if (isOfEntries || !isOfElections)
    account.entries(asked.reading.topics.empty() && asked.reading.unread.empty());
  Answer answer = account.take();
  if (isOfElections || !isOfEntries || !leader) account.leadership();
  if (isOfEntries || !isOfElections) account.progress();
  extend(answer, account.take());
  return {true, answer, "this is the state of the cluster", scene.world.now()};
}

// The servers that the question names. "The leader" names one only if a single server leads.
ServerSet serversOf(const Occurred& asked, const Scene& scene) {
  const ServerSet leaders = leadersIn(scene);
  const bool isOfLeader =
      asked.role == RoleName::Leader && leaders.size() == 1 && asked.reading.topics.size() == 1;
  return isOfLeader && asked.reading.servers.empty() ? leaders : asked.reading.servers;
}

}  // namespace
}  // namespace situation

std::string subjectOfSituation(const Occurred& asked, const Scene& scene) {
  std::vector<std::string> subjects;
  if (asked.thing && asked.thing->command) subjects.push_back(*asked.thing->command);
  for (const ServerId id : situation::serversOf(asked, scene))
    subjects.push_back(scene.names.of(id));
  return subjects.empty() ? "the cluster" : andList(subjects);
}

Explanation situationOf(const Occurred& asked, const Scene& scene) {
  const ServerSet servers = situation::serversOf(asked, scene);
  const bool isOfCommand = asked.thing && asked.thing->command;
  if (servers.empty() && !isOfCommand) return situation::overview(asked, scene);
  Explanation out{true, {}, {}, scene.world.now()};
  situation::Account account(scene, {});
  if (isOfCommand) {
    account.command(*asked.thing);
    out.answer = account.take();
  }
  for (const ServerId id : servers) situation::addRow(id, account, scene, out.answer);
  account.faultsInForce();
  extend(out.answer, account.take());
  out.verdict = "this is the state of " + subjectOfSituation(asked, scene);
  return out;
}

void addPast(const Condition& state, const Occurred& asked, const Scene& scene, Explanation& out) {
  situation::Account account(scene, out.answer);
  const Chronicle& chronicle = scene.witness->chronicle();
  const bool isOfRole = state.what.is<LeaderExists, LeaderIs, HasRole, Follows>();
  for (const ServerId id : asked.reading.servers) {
    if (isOfRole) account.add(chronicle.of(id).role);
    if (state.what.is<InTerm, InSameTerm>()) account.term(id);
    if (state.what.is<VotedFor>() && asked.agent.contains(id)) account.vote(id);
  }
  if (isOfRole && (asked.reading.servers & leadersIn(scene)).empty()) account.leadership();
  if (asked.thing) account.mishapsOf(*asked.thing);
  extend(out.answer, account.take());
}

// The present seldom shows how an election went, and an event not what became of a command.
void addSequel(const Occurred& asked, const Scene& scene, Explanation& out) {
  const QuestionReading& reading = asked.reading;
  situation::Account account(scene, out.answer);
  const Evidence& evidence = *scene.witness->about(asked);
  const bool isOpen = reading.mentions("happen") || (!asked.kinds.empty() && !evidence.event);
  if (asked.thing && asked.thing->command && isOpen) account.command(*asked.thing);
  for (const ServerId id :
       reading.mentions("vote") && reading.mentions("not") ? asked.agent : ServerSet()) {
    if (!scene.world.server(id).votedFor) account.vote(id);
  }
  const bool isOfElection = reading.mentions("win") || reading.mentions("leader");
  for (const ServerId id : isOfElection ? reading.servers - leadersIn(scene) : ServerSet()) {
    const std::optional<Elections::Loss> loss = evidence.elections.lost({id}, false, scene.names);
    if (!loss || std::ranges::count(out.answer, loss->tally.front()) != 0) continue;
    if (loss->term + 1 < scene.world.server(id).currentTerm) continue;
    account.add({scene.say("% did not win term %:", id, loss->term)});
    account.add(loss->tally);
  }
  extend(out.answer, account.take());
}

void addFaultsInForce(const Scene& scene, Explanation& out) {
  situation::Account account(scene, out.answer);
  if (!scene.world.leader()) account.add({explain::whyNoLeader(viewOf(scene)).front()});
  account.faultsInForce();
  extend(out.answer, account.take());
}

}  // namespace raft::scenario
