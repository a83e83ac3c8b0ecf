#include "trace/step_facts.h"

#include <algorithm>
#include <iterator>
#include <string>

namespace raft::trace {

namespace {

// Whether a removed leader begins to leave.
bool isLeaving(const raft::Fact& fact) {
  const ToldToStand* told = fact.as<ToldToStand>();
  const SteppedDown* down = fact.as<SteppedDown>();
  return (told && told->leaves) || (down && down->why == StepDownCause::Removed);
}

// The entries that a leader holds back: a fact for each cause, with the peers for which this begins
// in this step. `known` is Remembered::held of earlier steps; this updates it. Empty unless the
// server leads and may have several messages in flight.
std::vector<EntriesHeld> entriesHeld(const Server& server,
                                     std::vector<std::optional<Index>>& known) {
  const Leader* leader = server.as<Leader>();
  if (!leader || server.settings.beyond.maxMessagesInFlight <= 1) return {};
  known.resize(std::max(known.size(), leader->progress.size()));
  std::vector<EntriesHeld> held = {
      {.why = Held::Probing}, {.why = Held::Messages}, {.why = Held::Bytes}};
  const Index last = server.log.lastIndex();
  for (ServerId peer : server.configuration.members()) {
    const Progress& progress = leader->of(peer);
    const Rare<Window>& window = progress.beyond.window;
    const bool needsSnapshot = progress.nextIndex <= server.log.baseIndex();
    if (peer == server.id) continue;
    Index next = progress.nextIndex;
    if (!window && !needsSnapshot && next <= last) next = server.lastToSend(progress) + 1;
    std::optional<Index> now;
    if (progress.beyond.waiting && !needsSnapshot && next <= last) {
      now = window ? Index{0} : progress.nextIndex;
    }
    if (std::exchange(known[peer.value - 1], now) == now || !now) continue;
    const bool full =
        window && window->messages.size() >= server.settings.beyond.maxMessagesInFlight;
    EntriesHeld& group = held[!window ? 0 : full ? 1 : 2];
    group.to.insert(peer);
    group.first = group.last == Index{0} ? next : std::min(group.first, next);
    group.last = last;
  }
  std::erase_if(held, [](const EntriesHeld& each) { return each.to.empty(); });
  return held;
}

// Follows the core's facts, and adds those from its effects at the right places.
struct StepFacts {
  const Step& step;
  Remembered& before;
  bool reasons;
  Circumstances at;
  const Server& its = step.after;
  const Effects& effects = step.effects;
  // A story tells first what was appended, then who gets it, then what is committed and applied.
  std::vector<Fact> facts = {};
  std::vector<Fact> commits = {};
  std::vector<Fact> afterApply = {};
  std::vector<Fact>* told = &facts;  // where the next fact goes
  std::uint64_t sendsTold = 0;       // of Effects::send
  bool changeTold = false;
  bool leaves = false;
  ServerSet lost = {};  // the leader sends these the entries in flight again

  std::vector<Fact> all() {
    std::visit([&](const auto& input) { answer(input); }, step.input);
    for (const raft::Fact& fact : effects.facts) {
      if (isLeaving(fact)) leave();
      told = leaves || fact.is<CommitAdvanced>() ? &commits
             : fact.is<SnapshotWanted, ReadRoundBegan, ReadsConfirmed, ReadsLost, LeaseExtended>()
                 ? &afterApply
                 : &facts;
      fact.visit([&](const auto& kind) { take(kind); });
    }
    told = &facts;
    if (!find<BecameCandidate>()) tellVoteRequests();
    tellAnswer();
    tellChange();
    tellSends(its.log.lastIndex() + 1);
    for (const EntriesHeld& each : entriesHeld(its, before.held)) tell(each);
    std::ranges::move(commits, std::back_inserter(facts));
    if (!effects.apply.entries.empty()) tell(Applied{effects.apply.first, effects.apply.entries});
    std::ranges::move(afterApply, std::back_inserter(facts));
    for (const Fate& fate : effects.more->fates) {
      tell(FateTold{fate.first, fate.last, fate.term, fate.outcome});
    }
    if (effects.write) tellWrite(*effects.write);
    return std::move(facts);
  }

  void tell(What what) {
    Fact& fact = told->emplace_back(Fact{
        .time = step.time, .server = its.id, .term = its.currentTerm, .what = std::move(what)});
    if (!reasons) return;
    Phrase::Cited reason = reasonFor(fact.what, at);
    fact.reason = std::move(reason.text);
    fact.rule = std::move(reason.sections);
    if (fact.is<VoteGranted, VoteRefused, PreVoteGranted, PreVoteRefused>()) {
      fact.pluralReason = reasonFor(fact.what, at, true).text;
    }
  }
  template <class Kind>
  const Kind* find() const {
    for (const raft::Fact& fact : effects.facts) {
      if (const Kind* kind = fact.as<Kind>()) return kind;
    }
    return nullptr;
  }
  // The messages of this type that the step sends.
  template <class Rpc>
  void eachSent(auto each) const {
    for (const Send& send : effects.send) {
      if (const Rpc* m = std::get_if<Rpc>(&send.envelope.message)) each(send.envelope.to, *m);
    }
  }

  // The host's request, and the answer.
  template <class Other>
  void answer(const Other&) {}
  void answer(const Envelope& envelope) { tell(MessageDelivered{envelope}); }
  void answer(const Propose& proposal) {
    const std::uint64_t count = proposal.commands.size();
    const Proposed& answer = *effects.proposed;
    if (const auto* accepted = std::get_if<Accepted>(&answer)) {
      return tell(ProposalAccepted{accepted->index, accepted->index + count - 1});
    }
    ProposalRefused refused{.leader = its.leader(), .commands = count};
    if (const auto* transferring = std::get_if<Transferring>(&answer)) {
      refused.leader = transferring->to;
      refused.handsOver = true;
    }
    if (const auto* tooMuch = std::get_if<TooMuchUncommitted>(&answer)) {
      refused.uncommittedBytes = tooMuch->bytes;
    }
    tell(refused);
  }
  void answer(const Read&) {
    const auto* accepted = std::get_if<ReadAccepted>(&*effects.more->read);
    accepted ? tell(ReadTaken{accepted->id}) : tell(ReadRefused{.leader = its.leader()});
  }
  void answer(const Compact& compact) {
    const Compaction answer = effects.more->compaction;
    if (answer == Compaction::Done) return;
    tell(SnapshotRefused{compact.index, answer == Compaction::Already});
  }
  void answer(const TransferLeadership& order) {
    const Transferred answer = *effects.more->transferred;
    if (answer != Transferred::Begun) tell(TransferRefused{.to = order.to, .why = answer});
  }
  void answer(const ChangeConfiguration& wish) { tellChange(wish); }

  // The core's facts.
  template <class Kind>
  void take(const Kind& kind) {
    tell(kind);
  }
  void take(const ElectionTimerSet& f) {
    before.remember(step.time, f);
    if (!f.down.empty())
      tell(Said{Phrase(at.names)("% {is|are} down", f.down), f.down, f.forgotten});
  }
  void take(ElectionTimedOut f) {
    if (before.timerSet) f.waited = step.time - *before.timerSet;
    tell(f);
  }
  void take(const BecameCandidate& f) {
    tell(f);
    ++at.term;
    tellVoteRequests();
  }
  // A leader that loses its role gives up its pending requests.
  void take(const BecameFollower& f) {
    tell(f);
    if (f.newerTerm) tellChange();
  }
  void take(const SteppedDown& f) {
    tell(f);
    if (!leaves) tellChange();
  }
  void take(const TermAdopted& f) {
    tell(f);
    at.term = its.currentTerm;
  }
  void take(const EntriesAppended& f) {
    if (f.source == Source::Change) tellSends(f.first);  // the messages that the leader sent before
    if (!f.entries.empty()) tell(f);                     // clients may propose nothing
  }
  void take(const EntriesLost& f) { lost.insert(f.follower); }
  void take(const CaughtUp& f) {
    const auto* appended = find<EntriesAppended>();  // their configuration
    if (appended) tellSends(appended->first);
    tell(f);
  }
  // A leader reports this at each count. A reader only needs the first time.
  void take(const CommitHeldBack& f) {
    if (f.index <= before.heldBack) return;
    before.heldBack = f.index;
    tell(f);
  }
  void take(const ConfigurationUsed& f) {
    if (f.before != f.after || f.index != Index{0}) tell(f);
    at.configuration = f.after;
  }
  void take(const CatchUpRoundBegan&) {}  // a reader only needs the end of the last one
  void take(const CatchUpGivenUp& f) { at.givenUp = f; }
  void take(Ignored why) { tell(MessageIgnored{std::get<Envelope>(step.input), why}); }

  // The change is complete, the others learn of the commit, and the leader tells its successor to
  // start an election.
  void leave() {
    if (std::exchange(leaves, true)) return;
    told = &facts;
    tellChange();
    told = &commits;
    tellSends(its.log.lastIndex() + 1);
  }

  // Facts from the effects.
  void tellVoteRequests() {
    VotesRequested votes{.lastLogIndex = its.log.lastIndex(),
                         .lastLogTerm = its.log.lastTerm(),
                         .again = !find<BecameCandidate>()};
    eachSent<RequestVote::Request>([&](ServerId to, const auto&) { votes.from.insert(to); });
    if (!votes.from.empty()) tell(votes);
    PreVotesRequested preVotes{.standing = its.currentTerm + 1,
                               .lastLogIndex = its.log.lastIndex(),
                               .lastLogTerm = its.log.lastTerm(),
                               .again = !find<ElectionTimedOut>() && !find<HeardToStand>()};
    eachSent<PreVote::Request>([&](ServerId to, const auto&) { preVotes.from.insert(to); });
    if (!preVotes.from.empty()) tell(preVotes);
  }
  // The answer to a leader: AppendEntries are accepted or refused.
  void tellAnswer() {
    eachSent<AppendEntries::Response>([&](ServerId to, const AppendEntries::Response& m) {
      const auto& request =
          std::get<AppendEntries::Request>(std::get<Envelope>(step.input).message);
      if (m.success) return tell(AppendAccepted{to, m.matchIndex, request.entries.size()});
      const Index prev = request.prevLogIndex;
      const bool isOld = request.term != its.currentTerm;
      AppendRefused refused{.leader = to,
                            .why = isOld ? AppendRefusal::OldTerm : AppendRefusal::NoMatch,
                            .prevLogIndex = prev,
                            .prevLogTerm = request.prevLogTerm,
                            .hint = m.hint};
      if (!isOld && prev <= its.log.lastIndex()) refused.ours = its.log.term(prev);
      tell(refused);
    });
  }
  // The result of a configuration change: of this request, or of an earlier one.
  void tellChange(const ChangeConfiguration& wish = {}) {
    if (effects.more->change && !std::exchange(changeTold, true)) {
      tell(MembershipChange{.wish = wish, .change = *effects.more->change});
    }
  }
  // The messages not told yet, up to the first with the entry at `end`. One fact has all peers that
  // get the same.
  void tellSends(Index end) {
    const auto* reads = find<ReadRoundBegan>();
    std::vector<EntriesSent> entries;
    ServerSet heartbeats;
    for (; sendsTold < effects.send.size(); ++sendsTold) {
      const auto& [from, to, message] = effects.send[sendsTold].envelope;
      if (const auto* m = std::get_if<InstallSnapshot::Request>(&message)) {
        tell(SnapshotSent{.to = to,
                          .lastIncludedIndex = m->lastIncludedIndex,
                          .lastIncludedTerm = m->lastIncludedTerm,
                          .offset = m->offset,
                          .bytes = m->data.bytes().size(),
                          .done = m->done,
                          .again = lost.contains(to)});
      }
      const auto* m = std::get_if<AppendEntries::Request>(&message);
      if (!m) continue;
      EntriesSent sent{.first = m->prevLogIndex + 1,
                       .last = m->prevLogIndex + m->entries.size(),
                       .again = lost.contains(to)};
      if (sent.last >= end) break;
      if (m->entries.empty()) {
        if (!reads || m->round < reads->round) heartbeats.insert(to);
        continue;
      }
      const auto same = std::ranges::find_if(entries, [&](const EntriesSent& each) {
        return each.first == sent.first && each.last == sent.last && each.again == sent.again;
      });
      (same == entries.end() ? entries.emplace_back(sent) : *same).to.insert(to);
    }
    for (const EntriesSent& each : entries) tell(each);
    if (!heartbeats.empty()) tell(HeartbeatsSent{heartbeats, find<BecameLeader>() != nullptr});
  }
  void tellWrite(const Write& write) {
    tell(WriteAsked{.id = write.id,
                    .termChanged = write.currentTerm != before.term,
                    .voteChanged = write.votedFor != before.votedFor,
                    .from = write.from,
                    .entries = write.entries.size(),
                    .again = find<WriteFailure>() != nullptr,
                    .snapshot = write.snapshot ? write.snapshot->lastIncludedIndex : Index{0}});
  }
};

}  // namespace

void Remembered::remember(Time now, const ElectionTimerSet& timer) {
  if (timer.down.empty()) {
    timerSet = now;
    isCutShort = false;
    return;
  }
  suspects = timer.down;
  isCutShort = isCutShort || timer.deadline < electionDeadline;
}

void Remembered::remember(const Server& server) {
  if (server.leader()) suspects = {};
  if (const Follower* follower = server.as<Follower>())
    electionDeadline = follower->electionDeadline;
  role = roleOf(server);
  if (role != RoleName::Leader) {
    heldBack = 0;
    held.clear();
  }
  term = server.currentTerm;
  votedFor = server.votedFor;
  configuration = server.configuration;
}

std::vector<Fact> factsOf(const Step& step, const Names& names, Remembered& before, bool reasons) {
  StepFacts facts{.step = step,
                  .before = before,
                  .reasons = reasons,
                  .at = {.step = step,
                         .names = names,
                         .term = before.term,
                         .configuration = before.configuration,
                         .suspects = before.suspects,
                         .isCutShort = before.isCutShort}};
  facts.facts.reserve(8);  // few steps have more
  std::vector<Fact> all = facts.all();
  before.remember(step.after);
  return all;
}

}  // namespace raft::trace
