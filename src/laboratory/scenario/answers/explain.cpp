// Why a condition holds, or why it does not.
#include <algorithm>
#include <functional>

#include "explain/why_world.h"
#include "scenario/answers/evaluate.h"

namespace raft::scenario {
namespace {

using explain::Answer;

// An entry of some log.
struct Place {
  Index index;
  Entry entry;

  // "2^1 (SetX=2)"
  std::string text() const { return trace::entriesInFull(index, Entries{entry}); }
};

std::optional<Place> placeOf(const EntryPattern& thing, const Log& log) {
  const std::optional<Index> index = indexOf(thing, log, log.lastIndex());
  return index ? std::optional(Place{*index, log[*index]}) : std::nullopt;
}

// Chooses the question for explain/why.h, by kind of condition.
struct Explain {
  const Scene& scene;
  const bool so;  // why it holds, or why it does not
  const sim::World& world = scene.world;
  const explain::View view = viewOf(scene);

  const Server& of(ServerId id) const { return world.server(id); }
  // The first server of the condition for which `predicate` holds.
  template <class Predicate>
  std::optional<ServerId> first(const Who& who, Predicate predicate) const {
    for (ServerId id : spokenOf(who, scene)) {
      if (predicate(id)) return id;
    }
    return std::nullopt;
  }
  // The first server of the condition to which the question applies.
  template <class C>
  std::optional<ServerId> one(C c) const {
    return first(Who(c.who), [&](ServerId id) {
      c.who = {.targets = {serverAlone(id)}};
      return holds({.at = {}, .text = {}, .what = c}, scene) == so;
    });
  }
  Answer ask(Answer (*question)(const explain::View&, ServerId), std::optional<ServerId> id) const {
    return id ? question(view, *id) : Answer();
  }
  bool leads(ServerId id) const { return world.isUp(id) && of(id).isLeader(); }

  Answer operator()(const LeaderExists& c) const {
    if (c.count == LeaderExists::Count::Some) return aLeader();
    std::optional<ServerId> oldest;
    for (ServerId id : leadersIn(scene)) {
      if (!oldest || of(id).currentTerm < of(*oldest).currentTerm) oldest = id;
    }
    return oldest ? explain::whyRole(view, *oldest) : explain::whyNoLeader(view);
  }
  Answer operator()(const NewLeaderExists&) const { return aLeader(); }
  Answer aLeader() const {
    return so ? ask(explain::whyRole, world.leader()) : explain::whyNoLeader(view);
  }
  Answer operator()(const LeaderIs& c) const {
    if (so) return ask(explain::whyRole, first(c.who, [&](ServerId id) { return leads(id); }));
    const std::optional<ServerId> id = first(c.who, [&](ServerId each) { return !leads(each); });
    const std::optional<ServerId> leader = world.leader();
    if (!leader) {
      const bool isOne = id && spokenOf(c.who, scene).size() == 1;
      return isOne ? explain::whyRole(view, *id) : explain::whyNoLeader(view);
    }
    const ServerSet others = spokenOf(c.who, scene) - ServerSet{*leader};
    if (others.size() > 1 && (others - followersOf(*leader, scene)).empty()) {
      return explain::Sentences(view).say("% follow %, the leader of term % (§5.2).", others,
                                          *leader, of(*leader).currentTerm);
    }
    return explain::whyRole(view, id.value_or(*spokenOf(c.who, scene).begin()));
  }
  Answer operator()(const HasRole& c) const {
    if (c.role == RoleName::Leader) return operator()(LeaderIs{c.who});
    return ask(so ? explain::whyInTerm : explain::whyRole, one(c));
  }
  Answer operator()(const HasState& c) const {
    Answer answer;
    for (ServerId id : spokenOf(c.who, scene, true)) {
      if (isIn(c.state, id, world) == so) answer.push_back(whyStopped(id));
    }
    return answer;
  }
  // An action has stopped the server, or its disk.
  std::string whyStopped(ServerId id) const {
    return scene.say.of(
        "$server {damaged?does not start, because the checksum of entry $damaged on its disk is "
        "wrong (thesis §3.8)|down?crashed at $down and is still down|paused?was paused at $paused"
        "|has been up since it was last started}.",
        {trace::Texts{{"server", scene.say.gap(id)}}, scene.journal.of(id)});
  }
  Answer operator()(const Follows& c) const {
    return world.leader() ? ask(explain::whyRole, one(c)) : explain::whyNoLeader(view);
  }
  Answer operator()(const VotedFor& c) const {
    const std::optional<ServerId> voter = one(c);
    if (so && voter && c.candidate) return whyVoted(of(*voter));
    if (so) return {};
    ServerSet candidates;
    if (c.candidate) candidates = serversOf(*c.candidate, scene);
    if (!c.candidate && voter) candidates = {*of(*voter).votedFor};
    if (candidates.empty()) return {};
    return explain::whyNoVote(view, voter.value_or(*spokenOf(c.who, scene).begin()),
                              *candidates.begin());
  }
  Answer whyVoted(const Server& voter) const {
    return explain::Sentences(view).say(
        "% has voted for % in term %: %.", voter.id, voter.votedFor, voter.currentTerm,
        voter.votedFor == voter.id
            ? "a candidate votes for itself (§5.2)"
            : "a server votes for the first candidate that asks it with a log "
              "at least as up-to-date as its own (§5.2, §5.4.1)");
  }
  Answer operator()(const InTerm& c) const { return ask(explain::whyInTerm, one(c)); }
  Answer operator()(const TermChanges&) const {
    const auto newest = std::ranges::max_element(view.servers, {}, &Server::currentTerm);
    return explain::whyInTerm(view, (*newest)->id);
  }
  Answer operator()(const Standing& c) const {
    if (so || c.word == Standing::Word::Learner) return explain::whyChangeNotComplete(view);
    return ask(explain::whyNoVoter, one(c));
  }
  Answer operator()(const ChangeUnderWay&) const { return explain::whyChangeNotComplete(view); }
  Answer operator()(const RequestIs& c) const {
    return c.kind == RequestIs::Kind::Change ? explain::whyChange(view)
                                             : explain::whyTransfer(view);
  }
  Answer operator()(const ReadReturned&) const {
    const std::optional<trace::ReadDeed>& last = world.lastRead();
    if (!last) return {"No step has read anything so far."};
    if (const auto* asked = std::get_if<trace::ReadAsked>(&*last)) {
      return explain::whyReadWaits(view, asked->server);
    }
    const auto tell = [&](const auto& end) {
      return scene.say.of(
          "$server {why=down?was down or paused, or has crashed since|why?{why=notLeader?was not "
          "the leader, and only a leader answers a read|lost its leadership before it could "
          "answer}"
          "{leaderId?; ask $leaderId, the leader} (thesis §6.4)|answered with all entries up to "
          "index $applied applied (thesis §6.4)}.",
          {end});
    };
    return {std::visit(tell, *last)};
  }
  Answer operator()(const ClientIsDone& c) const {
    const sim::Client& client = world.clients()[c.client - 1];
    explain::Sentences answer(view);
    if (client.settings.requests == 0) {
      return answer.say("Client % never stops making requests; set `requests` to their number.",
                        client.id);
    }
    if (client.state == sim::Client::State::Idle) {
      return answer.say("Client % waits % before its next request.", client.id,
                        client.settings.interval);
    }
    if (client.accepted) {
      const auto [index, term] = *client.accepted;
      const Server& server = of(client.server);
      answer.say("Client % waits for %, which % has appended as %.", client.id, client.command,
                 client.server, trace::entryText(index, term));
      return answer.append(server.log.matches(index, term) && server.commitIndex >= index
                               ? explain::whyNotApplied(view, client.server, index)
                               : explain::whyNotCommitted(view, index, term));
    }
    const bool asks = client.state == sim::Client::State::Asking;
    answer.say("Client % % % to %%.", client.id, asks ? "has sent" : "will send", client.command,
               client.server, asks ? ", which has not answered" : " again, because it was refused");
    if (!world.leader()) return answer.append(explain::whyNoLeader(view));
    if (world.isUp(client.server)) return answer;
    return answer.say("% is down; the client asks another server after %.", client.server,
                      client.settings.timeout);
  }

  // An event is explained as the state that it leads to.
  Answer operator()(const Happens& c) const {
    using enum Happens::Verb;
    if (so) {
      if (c.verb != Becomes && c.verb != TimesOut) return {};
      return ask(explain::whyInTerm,
                 first(c.who, [&](ServerId id) { return of(id).votedFor == id; }));
    }
    const ServerId actor = *spokenOf(c.who, scene).begin();
    switch (c.verb) {
      case Becomes:
        return c.role == RoleName::Leader ? operator()(LeaderIs{c.who})
                                          : explain::whyRole(view, actor);
      case TimesOut:
      case StepsDown: return explain::whyRole(view, actor);
      case VotesFor:
      case RefusesVote:
        if (!c.other || c.other->targets.empty()) return {};
        return operator()(VotedFor{c.who, c.other->targets.front()});
      case Commits:
      case Applies:
      case Appends: {
        if (!c.thing) return {};
        const Stage stage = c.verb == Commits   ? Stage::Committed
                            : c.verb == Applies ? Stage::Applied
                                                : Stage::InLog;
        return operator()(HasThing{c.who, stage, *c.thing});
      }
      case HandsOver:
        if (scene.journal.transfer() || !c.other) return explain::whyTransfer(view);
        return explain::whyRole(view, *spokenOf(*c.other, scene).begin());
      case Crashes:
      case Restarts: return {whyStopped(actor)};
      case TakesSnapshot:
      case InstallsSnapshot: return explain::whySnapshot(view, actor);
      default: return {};
    }
  }

  // The entry whose index `find` returns for a log: for the one that counts or, if it has none, for
  // any other.
  template <class Find>
  std::optional<Place> search(Find find) const {
    std::vector<ServerId> servers = {explain::authority(view)};
    for (ServerId id : scene.all()) servers.push_back(id);
    for (ServerId id : servers) {
      const Log log = scene.logOf(id);
      if (const std::optional<Index> index = find(id, log)) return Place{*index, log[*index]};
    }
    return std::nullopt;
  }
  // A committed entry comes first: the log that counts may be an old one.
  std::optional<Place> search(const EntryPattern& thing) const {
    const auto first = [&](ServerId owner, const Log& log) {
      return scene.happenings.searches().first(thing, {owner}, log);
    };
    const Log& committed = *view.committed;
    if (const std::optional<Index> at = first(0, committed)) return Place{*at, committed[*at]};
    return search(first);
  }
  bool differ(ServerId a, ServerId b) const { return scene.logOf(a) != scene.logOf(b); }

  Answer originOf(const Place& place) const {
    return explain::Sentences(view).say("% was created by the leader of term % (§5.3).",
                                        place.text(), place.entry.term);
  }
  // Requires that the server has the entry.
  Answer whyHas(ServerId holder, const EntryPattern& thing) const {
    const Place place = *placeOf(thing, scene.logOf(holder));
    explain::Sentences answer(view);
    if (place.index > of(explain::authority(view)).log.lastIndex())
      explain::saySurplus({holder}, answer);
    return answer.append(originOf(place));
  }
  Answer inNoLog(const EntryPattern& thing) const {
    explain::Sentences answer(view);
    answer.push_back(scene.say.of(
        "{index?Entry $index|noop?A no-op|$command}{term? of term $term} is in no log now.",
        {thing}));
    answer.append(whyDeleted(thing, scene));
    if (const std::optional<std::string>& command = thing.command) {
      sayRefusal([&](const Command& each) { return each.bytes() == *command; }, answer);
    }
    return answer;
  }
  // Tells if a server has refused a command for which `fits` returns true.
  template <class Fits>
  void sayRefusal(Fits fits, explain::Sentences& answer) const {
    const explain::RefusedProposal* refusal = scene.journal.latestRefusal(fits);
    if (!refusal) return;
    const auto tell = [&](const auto& its) {
      return scene.say.of(
          "$server refused $command at $time: {bytes?too many bytes were not committed yet|to?it "
          "was transferring leadership to $to (thesis §3.10)|it was not the leader, and "
          "{leaderId?named $leaderId|knew of none}}.",
          {*refusal, its});
    };
    answer.push_back(std::visit(tell, refusal->answer));
  }

  Answer operator()(const HasThing& c) const {
    if (!so && c.stage != Stage::InLog) return notReached(c.who, c.stage, c.thing);
    const auto lacks = [&](ServerId id) { return !placeOf(c.thing, scene.logOf(id)); };
    const std::optional<Place> place = search(c.thing);
    if (!place) return inNoLog(c.thing);
    if (so && c.stage != Stage::InLog)
      return explain::whyNotCommitted(view, place->index, place->entry.term);
    const std::optional<ServerId> holder = first(c.who, std::not_fn(lacks));
    if (so) return holder ? whyHas(*holder, c.thing) : originOf(*place);
    const std::optional<ServerId> any = first(c.who, lacks);
    const std::string outside = any ? explain::whyNoMember(view, *any) : "";
    if (!outside.empty()) return {outside};
    const std::optional<ServerId> leader = world.leader();
    if (!leader) return explain::whyNoLeader(view);
    const std::optional<ServerId> late =
        first(c.who, [&](ServerId id) { return lacks(id) && differ(id, *leader); });
    return late ? explain::whyLogsDiffer(view, *leader, *late) : Answer();
  }
  // Why the entry is not committed, or not applied.
  Answer notReached(const Who& who, Stage stage, const EntryPattern& thing) const {
    const std::optional<Place> place = search(thing);
    // No log has it. For an index alone, why.h reports the ends of the logs.
    if (!place && (!thing.index || thing.term)) return inNoLog(thing);
    if (!place) return explain::whyNotCommitted(view, *thing.index);
    const Index index = place->index;
    const Term term = place->entry.term;
    if (!view.committed->matches(index, term)) return explain::whyNotCommitted(view, index, term);
    const std::optional<ServerId> late =
        first(who, [&](ServerId id) { return reached(of(id), stage) < index; });
    return late ? explain::whyNotApplied(view, *late, index)
                : explain::whyNotCommitted(view, index);
  }
  Answer operator()(const CarriedOut& c) const {
    for (ServerId id : spokenOf(c.who, scene)) {
      const Log log = scene.logOf(id);
      std::vector<std::string> entries;
      for (Index i : placesCarriedOut(c.thing, id, scene)) {
        entries.push_back(trace::placeIn(log, i));
      }
      if (entries.empty() || entries.size() == c.times) continue;
      explain::Sentences answer(view);
      answer.say("% carried it out with %.", id, text::andList(entries));
      if (entries.size() < c.times) return answer;
      return answer.say(
          "Only a session prevents that a repeated request is carried out again (thesis §6.3).");
    }
    return notReached(c.who, Stage::Applied, c.thing);
  }
  Answer operator()(const EntryCommits&) const {
    return explain::whyNotCommitted(view, view.committed->lastIndex() + (so ? 0 : 1));
  }
  Answer operator()(const ReachedIndex& c) const {
    const auto isBeyond = [&](ServerId id) { return reached(of(id), c.stage) > c.index; };
    if (!first(c.who, isBeyond)) return notReached(c.who, c.stage, {.index = c.index});
    return explain::whyNotCommitted(view, c.index + 1);  // it says that it is committed
  }
  Answer operator()(const EntriesAre& c) const {
    const std::optional<ServerId> leader = world.leader();
    for (ServerId id : spokenOf(c.who, scene)) {
      const auto [same, other] = compare(c, id, scene);
      if (!other && same == c.entries.size()) continue;
      const EntryPattern wanted = same < c.entries.size() ? c.entries[same] : EntryPattern();
      if (wanted.command && !search(wanted)) return inNoLog(wanted);
      if (c.stage == Stage::InLog && leader && differ(id, *leader)) {
        return explain::whyLogsDiffer(view, *leader, id);
      }
      if (other) return originOf({*other, scene.logOf(id)[*other]});
      if (c.stage != Stage::InLog)
        return notReached({.targets = {serverAlone(id)}}, c.stage, wanted);
    }
    return leader ? Answer() : explain::whyNoLeader(view);
  }
  Answer operator()(const LogsAgree& c) const {
    const ServerId one = *spokenOf(c.who, scene).begin();
    const std::optional<ServerId> other =
        first(c.who, [&](ServerId id) { return differ(id, one); });
    return other ? explain::whyLogsDiffer(view, one, *other) : Answer();
  }
  Answer operator()(const MajorityHas& c) const {
    const std::optional<Spread> widest = widestSpread(c.thing, scene);
    return widest ? explain::whyHeld(view, widest->index, widest->term) : inNoLog(c.thing);
  }
  Answer operator()(const Occurred& c) const { return explainEvent(c, !so, scene).answer; }
  Answer operator()(const InSameTerm& c) const {
    const std::map<Term, ServerSet> terms = byTerm(spokenOf(c.who, scene), scene);
    if (so) return {};
    return explain::whyInTerm(view, *terms.begin()->second.begin());
  }
  Answer operator()(const HasSnapshot& c) const { return ask(explain::whySnapshot, one(c)); }

  Answer operator()(const ValueIs& c) const {
    const std::optional<ServerId> at = one(c);
    if (!at || so) return at ? whyValue(c, *at, scene) : Answer();
    explain::Sentences answer(view);
    if (!world.isUp(*at)) return answer.say("% is down.", *at);
    if (const std::string outside = explain::whyNoMember(view, *at); !outside.empty())
      return {outside};
    answer.append(whyValue(c, *at, scene));
    const Server& server = of(*at);
    const std::optional<Place> next = search([&](ServerId, const Log& log) -> std::optional<Index> {
      for (Index i = log.lastIndex(); i > log.baseIndex(); i = i - 1) {
        if (i <= server.lastApplied && server.log.matches(i, log.term(i))) return std::nullopt;
        if (log[i].type == EntryType::Command && writesKey(log[i].command, c.key)) return i;
      }
      return std::nullopt;
    });
    if (!next) {
      sayRefusal([&](const Command& command) { return writesKey(command, c.key); }, answer);
      return answer;
    }
    answer.say("% has not applied %, which writes %.", *at, next->text(), c.key);
    return answer.append(notReached({.targets = {serverAlone(*at)}}, Stage::Applied,
                                    {.index = next->index, .term = next->entry.term}));
  }
};

}  // namespace

Answer explainAs(bool so, const Condition::What& what, const Scene& scene) {
  return what.visit(Explain{scene, so});
}

}  // namespace raft::scenario
