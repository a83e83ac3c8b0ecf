#include "scenario/answers/causes.h"

#include <algorithm>
#include <optional>

#include "scenario/language/event_question.h"
#include "trace/phrase.h"
#include "trace/sentence.h"
#include "trace/teller.h"

namespace raft::scenario {
namespace causes {
namespace {

using namespace trace;

bool isFault(const trace::Fact& f) {
  return f.is<Crashed, Paused, Resumed, Partitioned, LinkChanged, Healed, DiskStalled, WritesFail,
              DiskWorks, BitFlipped, DiskLost, ClockDrifts>();
}
// Whether the story's reason tells what follows from the fact, and not what led to it.
bool tellsEffect(const trace::Fact& f) {
  return f.is<WriteFailure, PropertyViolated, VoteCounted, PreVoteCounted, ReadTaken, WriteAsked,
              ChunkAcknowledged, SnapshotTaken>() ||
         (f.is<Replied>() && f.as<Replied>()->expired);
}

template <class Rpc>
const Rpc* lostIn(const trace::Fact& f) {
  const auto* loss = f.as<MessageLost>();
  return loss ? std::get_if<Rpc>(&loss->envelope.message) : nullptr;
}
bool losesEntry(const trace::Fact& f, Index index, Term leaderTerm) {
  const auto* sent = lostIn<AppendEntries::Request>(f);
  return sent && sent->term == leaderTerm && sent->prevLogIndex < index &&
         index <= sent->prevLogIndex + sent->entries.size();
}
// Tells apart facts of one kind that cause different things, so that neither displaces the other.
std::size_t varietyOf(const trace::Fact& f) {
  constexpr std::size_t maxRequests = 31;  // a prime, since their indexes are evenly spaced
  if (const auto* wanted = f.as<SnapshotWanted>())
    return wanted->lastIncludedIndex.value % maxRequests;
  if (const auto* sent = lostIn<AppendEntries::Request>(f); sent && sent->entries.empty()) return 0;
  if (const auto* loss = f.as<MessageLost>()) return 1 + loss->envelope.message.index();
  return endsLeadership(f) ? 1 : 0;
}

}  // namespace
}  // namespace causes

bool endsLeadership(const trace::Fact& f) {
  if (const auto* crash = f.as<trace::Crashed>()) return crash->role == RoleName::Leader;
  if (const auto* down = f.as<SteppedDown>()) return down->was == RoleName::Leader;
  return f.is<BecameFollower>() && f.as<BecameFollower>()->was == RoleName::Leader;
}

std::string clauseOf(const trace::Fact& fact, const trace::Names& names) {
  using namespace trace;
  std::string out = deed(fact, names);
  const bool beginsWithNoName =
      fact.is<Partitioned, LinkChanged, Healed, ClientAsked, ClientTimedOut, ReadAsked>();
  return beginsWithNoName ? lowered(out.substr(0, 1)) + out.substr(1) : out;
}

std::string sentenceOf(const trace::Fact& fact, const trace::Names& names) {
  const bool hasCause =
      !fact.reason.empty() && !causes::isFault(fact) && !fact.is<trace::Started>();
  return trace::Phrase(names)("At %, %%.", fact.time, clauseOf(fact, names),
                              hasCause ? ": " + fact.reason : "");
}

// Finds the causes of one fact. Each operator() adds those of one kind.
struct Causes::Chain {
  using Fact = trace::Fact;
  const Causes& all;
  const Fact& fact;
  const Log& before;
  const trace::Step* step;
  std::vector<std::string>& out;
  bool isBrief = false;
  trace::Phrase say = trace::Phrase(all.names_);

  // The latest fact of these kinds, of `server` and with `other`; nothing stands for any.
  template <class... Kinds>
  const Fact* latest(std::optional<ServerId> server, std::optional<ServerId> other = {}) const {
    return latestIf([](const Fact& it) { return it.is<Kinds...>(); }, server, other);
  }
  const Fact* latestIf(const auto& isMeant, std::optional<ServerId> server,
                       std::optional<ServerId> other = {}) const {
    const Fact* found = nullptr;
    for (const auto& [key, each] : all.latest_) {
      const auto [kind, its, itsOther] = key;
      const bool fits =
          isMeant(each) && server.value_or(its) == its && other.value_or(itsOther) == itsOther;
      if (fits && (!found || found->step < each.step)) found = &each;
    }
    return found;
  }
  template <class... Rpcs>
  const Fact* latestLoss(ServerId from, ServerId to) const {
    return latestIf([](const Fact& it) { return (causes::lostIn<Rpcs>(it) || ...); }, from, to);
  }
  template <class Kind>
  const Fact* ofSnapshot(Index index, ServerId server, std::optional<ServerId> other = {}) const {
    return latestIf(
        [&](const Fact& it) { return it.is<Kind>() && it.as<Kind>()->lastIncludedIndex == index; },
        server, other);
  }
  // Tells an earlier fact, and then its own causes.
  void add(const Fact* cause) const {
    if (!cause || cause->step > fact.step) return;
    const std::string told = sentenceOf(*cause, all.names_);
    const auto* loss = cause->as<trace::MessageLost>();
    const Chain next{all, *cause, before, nullptr, out, isBrief};
    const bool isBetween = cause->is<BecameCandidate>() || (loss != nullptr && next.faultOf(*loss));
    if (!(isBrief && isBetween) && std::ranges::count(out, told) == 0) out.push_back(told);
    if (cause->is<trace::MessageLost, ElectionTimedOut, BecameCandidate, trace::ClientTimedOut>())
      cause->what.visit(next);
  }
  void addSince(Time since, const Fact* cause) const {
    if (cause && cause->time >= since) add(cause);
  }

  void operator()(const auto&) const {}

  // Elections.
  void operator()(const ElectionTimedOut& f) const {
    const Time since = fact.time - f.waited.value_or(Duration(0));
    const Fact* remark = latest<trace::Said>(ServerId{0});  // that a step cuts the timeout short
    if (remark && remark->step + 1 == fact.step && remark->time == fact.time) {
      out.push_back(trace::deed(*remark, all.names_) + ".");
    }
    if (const Fact* hint = latest<trace::Said>(fact.server); hint && hint->time >= since) {
      add(hint);
      if (const auto leader = hint->as<trace::Said>()->forgotten) addSilence(*leader, since);
    }
    if (f.preVoted) return addRefusals<PreVoteRefused, PreVote>(since);
    if (f.role == RoleName::Candidate) return addRefusals<VoteRefused, RequestVote>(since);
    if (f.leaderId) addSilence(*f.leaderId, since);
  }
  // What has kept a leader's messages from the fact's server.
  void addSilence(ServerId leader, Time since) const {
    const Fact* heard = latest<LeaderHeard>(fact.server, leader);
    const Fact* used = latest<ConfigurationUsed>(leader, fact.server);
    if (heard && used && used->term == heard->term &&
        !used->as<ConfigurationUsed>()->after.members().contains(fact.server)) {
      add(used);
    }
    const Fact* ended = latestIf(endsLeadership, leader);
    if (!ended || !heard || ended->step < heard->step) ended = nullptr;
    add(ended);
    const Fact* paused = latest<trace::Paused>(leader);
    const Fact* resumed = latest<trace::Resumed, trace::Started>(leader);
    const bool isOver = paused && resumed && paused->step < resumed->step && resumed->time <= since;
    if (paused && !isOver && (!ended || paused->step < ended->step)) add(paused);
    // A leader may have been cut off before it fell silent.
    addSince(since,
             latestLoss<AppendEntries::Request, InstallSnapshot::Request>(leader, fact.server));
  }
  // The answers to the fact's server as a candidate, or their absence.
  template <class Refusal, class Rpc>
  void addRefusals(Time since) const {
    for (const auto& [key, each] : all.latest_) {
      const auto [kind, server, other] = key;
      const bool isAnswer =
          each.template is<Refusal>() || causes::lostIn<typename Rpc::Response>(each);
      const bool isLoss = causes::lostIn<typename Rpc::Request>(each) && server == fact.server;
      if ((isAnswer && other == fact.server) || isLoss) addSince(since, &each);
    }
  }
  void operator()(const VoteCounted& f) const {
    const Fact* stood = latest<BecameCandidate>(fact.server);
    if (stood && f.granted) addSince(stood->time, latest<VoteGranted>(f.voter, fact.server));
    if (stood && !f.granted) addSince(stood->time, latest<VoteRefused>(f.voter, fact.server));
  }
  void operator()(const BecameCandidate& f) const {
    if (!f.leadershipTransfer) add(latest<ElectionTimedOut>(fact.server));
  }
  void operator()(const trace::PreVotesRequested&) const {
    const Fact* timeout = latest<ElectionTimedOut>(fact.server);
    if (timeout && !latest<HeardToStand>(fact.server)) add(timeout);
  }
  void operator()(const BecameLeader&) const { add(latest<BecameCandidate>(fact.server)); }
  void operator()(const TermAdopted& f) const { addOriginOfTerm(f.from); }
  void operator()(const BecameFollower& f) const {
    if (f.newerTerm) addOriginOfTerm(f.from);
  }
  // Follows the fact's term back to its candidate, since a term may have several.
  void addOriginOfTerm(ServerId from) const {
    const Fact* got = latest<BecameCandidate, TermAdopted>(from);
    if (!got || got->term != fact.term || got->step >= fact.step) return;
    if (got->is<BecameCandidate>()) return add(got);
    Chain{all, *got, before, nullptr, out, isBrief}.addOriginOfTerm(got->as<TermAdopted>()->from);
  }
  // The losses between the fact's server and a follower, since that one last accepted a message.
  void addLossesWith(ServerId follower) const {
    const Fact* accepted = latest<trace::AppendAccepted>(follower, fact.server);
    const Time since = accepted ? accepted->time : Time(0);
    addSince(since, latestLoss<AppendEntries::Request>(fact.server, follower));
    addSince(since, latestLoss<AppendEntries::Response>(follower, fact.server));
  }
  void operator()(const SteppedDown& f) const {
    if (f.why == StepDownCause::NoMajority) {
      for (ServerId id : step->after.configuration.allVoters() - f.heard) addLossesWith(id);
    }
    if (f.why == StepDownCause::WriteFailed) add(latest<WriteFailure>(fact.server));
  }
  void operator()(const TransferGivenUp& f) const {
    using namespace trace;
    const Fact* state = latest<Crashed, Started, Paused, Resumed>(f.to);
    if (state && state->is<Crashed, Paused>()) return add(state);
    if (const Fact* begun = latest<TransferBegun>(fact.server))
      addSince(begun->time, latest<MessageLost>(fact.server, f.to));
  }

  // The log.
  void operator()(const trace::AppendRefused& f) const {
    if (f.why != trace::AppendRefusal::NoMatch || f.ours) return;
    add(lossOf(f.prevLogIndex, f.prevLogTerm, fact.server));
  }
  void operator()(const EntriesTruncated& f) const {
    const Log& after = step->after.log;
    const Index last = std::min(f.last, before.lastIndex());
    if (f.first <= before.baseIndex() || f.first > std::min(last, after.lastIndex())) return;
    out.push_back(say("% gives way to %, which % sends as the leader of term %.",
                      trace::entriesInFull(f.first, before.between(f.first, f.first)),
                      trace::entriesInFull(f.first, after.between(f.first, f.first)), f.leader,
                      fact.term));
    const Fact* elected = latest<BecameLeader>(f.leader);
    if (elected && elected->term == fact.term) {
      out.push_back(say("% was elected at % without that entry.", f.leader, elected->time));
    }
    addWhyUncommitted(f.first);
  }
  // What kept the entries of `before` from `first` on from being committed.
  void addWhyUncommitted(Index first) const {
    for (const auto& [key, each] : all.latest_) {
      const auto* held = each.as<CommitHeldBack>();
      if (held && held->index >= first && before.matches(held->index, held->term))
        return add(&each);
    }
    add(lossOf(first, before.term(first), {}));
  }
  const Fact* lossOf(Index index, Term term, std::optional<ServerId> to) const {
    return latestIf([&](const Fact& it) { return causes::losesEntry(it, index, term); }, {}, to);
  }
  void addDelays(const CommitAdvanced& f) const {
    for (ServerId holder : f.holders) {
      const Fact* lost = lossOf(f.after, fact.term, holder);
      const Fact* stored = latest<EntriesAppended>(holder);
      if (!lost || !stored || stored->step < lost->step ||
          stored->as<EntriesAppended>()->first > f.after)
        continue;
      out.push_back(say("% got the entry only at %, after a copy was lost.", holder, stored->time));
      add(lost);
    }
  }
  void operator()(const CommitAdvanced& f) const {
    if (f.byCounting) return addDelays(f);
    const auto* message = std::get_if<Envelope>(&step->input);
    const Fact* counted = message ? latest<CommitAdvanced>(message->from) : nullptr;
    if (counted && counted->as<CommitAdvanced>()->after == f.after) add(counted);
  }
  void operator()(const trace::Applied&) const {
    addSince(fact.time, latest<CommitAdvanced>(fact.server));
  }
  void operator()(const SnapshotTaken& f) const {
    add(ofSnapshot<SnapshotWanted>(f.lastIncludedIndex, fact.server));
  }
  void operator()(const trace::SnapshotSent& f) const {
    add(ofSnapshot<SnapshotTaken>(f.lastIncludedIndex, fact.server));
  }
  void operator()(const SnapshotInstalled& f) const {
    add(ofSnapshot<trace::SnapshotSent>(f.lastIncludedIndex, f.leader, fact.server));
  }
  void operator()(const ConfigurationUsed& f) const {
    // A follower may only now learn of a change that is older than the latest one.
    const Fact* change = latest<trace::MembershipChange>(fact.server);
    if (f.back || !change || change->term != fact.term) return;
    for (ServerId voter : f.after.voters - f.before.voters) {
      addSince(change->time, latest<CaughtUp>(fact.server, voter));
    }
    if (change->as<trace::MembershipChange>()->change.outcome == Change::Outcome::Begun)
      add(change);
  }

  // The world.
  void operator()(const trace::Crashed& f) const {
    const Index first = std::max(f.durableIndex, before.baseIndex()) + 1;
    if (first > before.lastIndex()) return;
    out.push_back(say("% had % only in memory, and only its disk outlasts a crash (thesis §3.8).",
                      fact.server, trace::entriesInFull(first, before.from(first))));
  }
  void operator()(const trace::MessageLost& f) const { add(faultOf(f)); }
  // Null if a later fault of its kind has displaced it.
  const Fact* faultOf(const trace::MessageLost& f) const {
    const auto& [from, to, message] = f.envelope;
    const Fact* found = f.why == trace::Lost::ReceiverDown ? latest<trace::Crashed>(to)
                        : f.why == trace::Lost::LinkDown   ? cutOf(from, to)
                                                           : nullptr;
    return found && found->step <= fact.step ? found : nullptr;
  }
  // The latest change of the network that concerns this link, if it has cut the link.
  const Fact* cutOf(ServerId from, ServerId to) const {
    const Fact* found = latestIf(
        [&](const Fact& it) {
          return it.is<trace::Partitioned, trace::Healed>() && it.step <= fact.step;
        },
        {});
    const auto changed = all.latest_.find({trace::What(trace::LinkChanged{}).place(), from, to});
    const Fact* link = changed == all.latest_.end() ? nullptr : &changed->second;
    const auto* partition = found ? found->as<trace::Partitioned>() : nullptr;
    const auto joins = [&](const ServerSet& it) { return it.contains(from) && it.contains(to); };
    const bool separates = partition && std::ranges::none_of(partition->groups, joins);
    if (link && !link->as<trace::LinkChanged>()->after.up) {
      return separates && link->step < found->step ? found : link;
    }
    return separates ? found : nullptr;
  }
  void operator()(const WriteFailure&) const { add(latest<trace::WritesFail>(fact.server)); }
  void operator()(const trace::StartRefused&) const { add(latest<trace::BitFlipped>(fact.server)); }
  void operator()(const trace::ReadAnswered&) const {
    addSince(fact.time, latest<ReadsConfirmed>(fact.server));
  }
  void operator()(const trace::ReadUnanswered& f) const {
    if (f.why == trace::ReadUnanswered::Why::LeadershipLost) {
      add(latestIf(endsLeadership, fact.server));
    }
  }
  void operator()(const trace::ClientAsked& f) const {
    if (f.attempt == 1) return out.push_back("The scenario gives the client its commands.");
    using namespace trace;
    add(latestOfClient<ClientTimedOut, ClientRedirected, ClientPutOff, ClientTold>(f.client));
  }
  void operator()(const trace::ClientRedirected& f) const {
    out.push_back(say("Because % is not the leader (§8).", f.server));
  }
  void operator()(const trace::ClientTimedOut& f) const {
    out.push_back(say("No answer has come from % within the client's timeout.", f.server));
    const Fact* state = latest<trace::Crashed, trace::Started>(f.server);
    if (state && state->is<trace::Crashed>()) add(state);
  }
  template <class... Kinds>
  const Fact* latestOfClient(std::uint32_t client) const {
    const Fact* found = latest<Kinds...>({});
    const bool isIts =
        found && ((found->is<Kinds>() && found->as<Kinds>()->client == client) || ...);
    return isIts ? found : nullptr;
  }
};

void Causes::remember(const trace::Fact& fact, const ServerSet& others) {
  const std::size_t kind =
      fact.what.place() + (causes::varietyOf(fact) * std::variant_size_v<trace::AnyKind::Kinds>);
  if (fact.is<trace::MessageDelivered>()) return;  // frequent, and no cause of its own
  if (const auto* link = fact.as<trace::LinkChanged>()) {
    latest_.insert_or_assign({kind, link->from, link->to}, fact);
  } else if (others.empty() || fact.is<trace::Partitioned, trace::Healed>()) {
    latest_.insert_or_assign({kind, fact.server, 0}, fact);
  } else {
    for (ServerId other : others) latest_.insert_or_assign({kind, fact.server, other}, fact);
  }
}

std::vector<std::string> Causes::of(const trace::Fact& fact, const Log& before,
                                    const trace::Step* step) const {
  std::vector<std::string> out;
  const auto* started = fact.as<trace::Started>();
  if (started && started->again) {
    out.emplace_back(
        "A step of the scenario restarts it, and each server starts as a follower (§5.2).");
  } else if (causes::isFault(fact)) {
    out.emplace_back("A step of the scenario does this, not a rule of Raft.");
  }
  const bool isCause = out.empty() && !causes::tellsEffect(fact);
  const Chain chain{*this, fact, before, step, out};
  const trace::Fact* crash = started ? chain.latest<trace::Crashed>(fact.server) : nullptr;
  if (crash && isUnsaved(*crash->as<trace::Crashed>())) {
    out.push_back(chain.say("It has only what is on its disk. At its crash at %, %.", crash->time,
                            crash->reason));
  } else if (!fact.reason.empty()) {
    out.push_back((isCause ? "Because " : "Here, ") + fact.reason + ".");
  }
  fact.what.visit(chain);
  if (out.empty()) out.emplace_back("The story gives no further reason.");
  return out;
}

std::vector<std::string> Causes::briefly(const trace::Fact& fact, const Log& before,
                                         const trace::Step* step) const {
  std::vector<std::string> out = {sentenceOf(fact, names_)};
  fact.what.visit(Chain{*this, fact, before, step, out, true});
  return out;
}

}  // namespace raft::scenario
