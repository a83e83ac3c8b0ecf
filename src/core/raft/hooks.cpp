// The hooks through which Figure 2's rules call the extensions.
//
// Nearly every step calls some of them, so they are short and compiled together with the rules (HOT
// in CMakeLists.txt). The sources of the extensions have the rest.
#include <algorithm>
#include <bit>

#include "raft/beyond_figure2.h"
#include "raft/drawn_term.h"
#include "raft/tell.h"

namespace raft {

namespace {

// Whether one of these entries is a configuration, or nothing if no leader can have sent them: in a
// log, terms begin with 1, never fall, and never exceed the leader's term (§5.3).
std::optional<bool> configure(Term previous, const Entry* first, const Entry* last, Term leaders) {
  bool configures = false;
  previous = std::max(previous, Term{1});
  for (; first != last; previous = (first++)->term) {
    if (first->term < previous) return std::nullopt;
    configures |= first->type == EntryType::Configuration;
  }
  if (previous > leaders) return std::nullopt;
  return configures;
}

bool canBeRead(const Entry* first, const Entry* last) {
  return std::all_of(first, last, [](const Entry& entry) {
    return entry.type != EntryType::Configuration || decode(entry.command);
  });
}

}  // namespace

Time BeyondFigure2::nextDeadline() const {
  if (const Leader* leader = as<Leader>()) return std::min(leader->heartbeatDeadline, stallsAt());
  if (const Follower* follower = as<Follower>()) {
    const auto& canvass = follower->beyond.canvass;
    return canvass ? std::min(follower->electionDeadline, canvass->retryDeadline)
                   : follower->electionDeadline;
  }
  const Candidate& candidate = *as<Candidate>();
  return std::min(candidate.electionDeadline, candidate.retryDeadline);
}

// A server whose disk stalls does not lead and starts no election. A leader checks its quorum at
// each heartbeat (thesis §6.2).
bool BeyondFigure2::mustStepDown(Time now, Effects& out) {
  if (diskStalls(now)) {
    stepDown(StepDownCause::DiskStalls, now, out);
    return true;
  }
  if (!settings.beyond.checkQuorum || !is<Leader>() || !lostQuorum(now)) return false;
  stepDown(StepDownCause::NoMajority, now, out);
  return true;
}

// A server whose host hands it a message for another server, or one with its own number.
bool BeyondFigure2::isAstray(const Envelope& envelope) const {
  return envelope.to != id || envelope.from == id || !ServerSet::canHold(envelope.from);
}

// With pre-vote, a server asks the others before it starts an election (thesis §9.6).
bool BeyondFigure2::beginsPreVote(Time now, Effects& out) {
  if (!settings.beyond.preVote) return false;
  canvass(now, out);
  return true;
}

// The server remains a follower, and waits for another election timeout.
void BeyondFigure2::standAside(Time now, Effects& out) {
  role = Follower{.electionDeadline = electionDeadline(now, out)};
  noteTimeoutInTheWay();
}

void BeyondFigure2::beginLeading(Time now, Effects& out) {
  Leader& leader = *as<Leader>();
  leader.of(id).matchIndex = durableIndex;  // it counts only its durable entries (thesis §10.2.1)
  if (settings.beyond.checkQuorum) {
    for (Progress& progress : leader.progress) progress.beyond.heardAt = now;
  }
  inTheWay = 0;
  noteVictory(now);
  leader.beyond.changing = configurationIndex > commitIndex || configuration.isJoint();
  busy |= leader.beyond.changing || settings.beyond.announceCommits;
  // Leaders: commit a blank no-op entry into the log at the start of its term (§8).
  // Not in Figure 2: the initial AppendEntries then carry it, and so are not empty.
  if (settings.beyond.noopAtElection) {
    log.append(Entry::noop(currentTerm));
    out.tell([&] { return appended(*this, log.lastIndex(), Source::Election); });
  }
}

// A candidate has just incremented its term.
void BeyondFigure2::drawTerm() {
  if (settings.beyond.drawsTerms) currentTerm = drawnTermAfter(currentTerm - 1, random.next());
}

void BeyondFigure2::leaveTerm(Effects& out) {
  receiving.reset();  // another leader's chunks may differ
  if (Follower* follower = as<Follower>()) endCanvass(*follower);
  loseLeadership(out);
}

// Whether this leader refuses commands. If so, sets the answer.
bool BeyondFigure2::refuses(const Propose& proposal, Effects& out) {
  if (const std::optional<Transfer>& transfer = as<Leader>()->beyond.transfer) {
    out.proposed = Transferring{.to = transfer->to};
    return true;
  }
  return settings.beyond.maxUncommittedBytes != 0 && tooMuchUncommitted(proposal, out);
}

// Whether the sender of a message of the current term can be its leader (§5.2).
bool BeyondFigure2::isFromLeader(ServerId from, ServerId leaderId, Effects& out) {
  if (from == leaderId && !is<Leader>()) return true;
  refuseStranger(from, from == leaderId ? Ignored::SecondLeader : Ignored::OtherSender, out);
  return false;
}

void BeyondFigure2::refuseStranger(ServerId from, Ignored why, Effects& out) const {
  out.tell(why);
  out.beyond().stranger = from;
}

// Of the entries in a snapshot, only the last term is known, and no earlier entry has a later one.
bool BeyondFigure2::contradictsCommit(Index index, Term term) const {
  if (index > commitIndex) return term < log.term(commitIndex);
  return index < log.baseIndex() ? term > log.baseTerm() : term != log.term(index);
}

// Log::matches() takes the entries below the base on trust. inspect() checks those above it.
bool BeyondFigure2::refusesHistory(ServerId from, const AppendEntries::Request& m,
                                   Effects& out) const {
  bool contradicts =
      m.prevLogIndex <= commitIndex && contradictsCommit(m.prevLogIndex, m.prevLogTerm);
  Index index = m.prevLogIndex;
  for (const Entry* entry = m.entries.begin(); entry != m.entries.end(); ++entry) {
    index = index + 1;
    if (index >= log.baseIndex()) break;
    contradicts |= contradictsCommit(index, entry->term);
  }
  if (contradicts) refuseStranger(from, Ignored::ContradictsCommit, out);
  return contradicts;
}

// Whether the request is forged, or this server still hears its leader (thesis §4.2.3).
bool BeyondFigure2::withholdsVote(ServerId from, const RequestVote::Request& m, Time now) const {
  return from != m.candidateId || disregards(m, now);
}

// A heartbeat ends a pre-vote, unless the leader asked for it. For a while, this server then
// refuses to vote for others (thesis §4.2.3).
void BeyondFigure2::heardLeader(Follower& follower, Time now) {
  inTheWay = 0;
  if (!settings.beyond.leaderStickiness && !settings.beyond.preVote) return;
  follower.beyond.withholdVotesUntil = now + settings.electionTimeoutMin;
  Rare<Canvass>& canvass = follower.beyond.canvass;
  if (canvass && !canvass->leadershipTransfer) canvass.reset();
}

// Checks entries that would follow log[index].
NewEntries BeyondFigure2::inspect(ServerId from, const AppendEntries::Request& m,
                                  const Entry* fresh, Index index, Effects& out) {
  const auto refuse = [&](Ignored why) {
    refuseStranger(from, why, out);
    return NewEntries::Refused;
  };
  if (index < commitIndex) return refuse(Ignored::ContradictsCommit);  // which never happens (§5.4)
  const auto configures = configure(log.term(index), fresh, m.entries.end(), m.term);
  if (!configures) return refuse(Ignored::BadTerms);
  if (*configures && !canBeRead(fresh, m.entries.end())) return refuse(Ignored::BadConfiguration);
  const bool replaces = configurationIndex > index;
  return *configures || replaces ? NewEntries::Configure : NewEntries::Plain;
}

// The Progress of a peer that has answered this leader in `round`, or null if the answer does not
// count.
Progress* BeyondFigure2::heardFrom(ServerId from, Leader& leader, Round round, Time now,
                                   Effects& out) {
  const auto ignore = [&](Ignored why) {
    out.tell(why);
    return nullptr;
  };
  if (!configuration.contains(from)) return ignore(Ignored::Foreign);
  Progress& progress = leader.progress.data()[from.value - 1];  // each member has its place
  if (round < progress.beyond.since) return ignore(Ignored::BeforeJoining);
  progress.beyond.round = std::max(progress.beyond.round, round);
  if (settings.beyond.checkQuorum) progress.beyond.heardAt = now;
  progress.beyond.unanswered = 0;
  return &progress;
}

// Entries count as lost if the peer answers a later message but not them.
void BeyondFigure2::noticeLoss(ServerId from, Progress& progress, const AppendEntries::Response& m,
                               Effects& out) const {
  if (m.round > progress.beyond.sent && !m.writing) noteLost(from, progress, out);
}

// Called at each heartbeat. A silent follower may still receive messages and need the entries. So
// the leader sends them again with the 8th unanswered heartbeat, the 16th, the 32nd …
void BeyondFigure2::noteSilence(ServerId to, Progress& progress, Effects& out) const {
  if (!progress.beyond.isUnderWay()) return;
  const std::uint32_t unanswered = ++progress.beyond.unanswered;
  if (unanswered >= 8 && std::has_single_bit(unanswered)) noteLost(to, progress, out);
}

// Sends a snapshot or entries of the backlog, or pipelines entries, if that is what the peer needs.
// Requires that there is something to send.
bool BeyondFigure2::sendsOtherwise(ServerId to, Progress& progress, Effects& out) {
  progress.beyond.sent = as<Leader>()->beyond.round;
  const bool discarded = progress.nextIndex <= log.baseIndex();
  if (!discarded && !progress.beyond.window) return false;
  if (discarded && needsSnapshot(progress)) {
    sendSnapshot(to, progress, out);
  } else if (progress.beyond.window) {
    pipeline(to, progress, out);
  } else {
    progress.beyond.waiting = true;
    sendFromAnyLog(to, progress.nextIndex, lastToSend(progress), out);
  }
  return true;
}

// The entry after prevLogIndex of a heartbeat. While entries are in flight, prevLogIndex is
// matchIndex, so that the follower can accept the heartbeat without them. Its new round shows the
// leader whether they are lost.
Index BeyondFigure2::nextAtHeartbeat(const Progress& progress) {
  const bool underWay = progress.beyond.isUnderWay();
  if (underWay) ++as<Leader>()->beyond.round;
  const Index next = underWay ? progress.matchIndex + 1 : progress.nextIndex;
  return std::max(next, log.baseIndex() + 1);
}

void BeyondFigure2::considerTransfer(ServerId from, const AppendEntries::Response& m, Time now,
                                     Effects& out) {
  if (as<Leader>()->beyond.transfer) sendTimeoutNow(out);
  const bool preferred = m.priority > settings.beyond.priority || !settings.beyond.canLead;
  if (preferred) yield(from, m.couldWin, now, out);
}

void BeyondFigure2::noteProposal(Index first, const Propose& proposal) {
  if (settings.beyond.tellFates) rememberProposal(first, proposal.commands.size());
}

void BeyondFigure2::noteStored(NewEntries kind, Index kept, Effects& out) {
  if (kind == NewEntries::Configure) useLatestConfiguration(kept, out);
}

void BeyondFigure2::noteSuccess(ServerId from, Progress& progress, Effects& out) const {
  if (settings.beyond.maxMessagesInFlight > 1) noteAcknowledged(from, progress, out);
}

void BeyondFigure2::noteApplied(Effects& out) {
  if (settings.beyond.compactAfter != 0) askToCompact(out);
}

// Lowers `next` further if the refusal has a conflict hint (§5.3).
void BeyondFigure2::skipConflicts(const Progress& progress, const AppendEntries::Response& m,
                                  Index& next) const {
  if (settings.beyond.conflictHints && m.hint.given()) next = nextIndexByHint(progress, m.hint);
}

void BeyondFigure2::beginHeartbeats(Time now) {
  if (settings.beyond.leases) beginLeaseRound(now);
}

void BeyondFigure2::extend(RequestVote::Request& request) const {
  request.leadershipTransfer = as<Candidate>()->beyond.leadershipTransfer;
}

void BeyondFigure2::extend(AppendEntries::Request& request) const {
  request.round = as<Leader>()->beyond.round;
}

// The response is the last message in `out`. Changing it there saves a copy.
void BeyondFigure2::extendResponseTo(const AppendEntries::Request& request, Effects& out) const {
  auto& response = *std::get_if<AppendEntries::Response>(&out.send.back().envelope.message);
  response.round = request.round;
  response.writing = !allDurable();
  response.canLead = settings.beyond.canLead;
  if (settings.beyond.priority != 0 || as<Follower>()->beyond.canvass) tellPreference(response);
}

// Continues membership changes, reads, leases and outcomes of proposals after a step.
[[gnu::noinline]] void BeyondFigure2::goOn(Time now, Effects& out) {
  const Leader* leader = as<Leader>();
  if (leader && leader->beyond.changing) carryOnChange(now, out);
  if (readsEnded != lastRead || settings.beyond.leases) goOnWithReads(out);
  if (settings.beyond.tellFates) tellFates(out);
  leader = as<Leader>();
  if (leader && settings.beyond.announceCommits) announceCommit(out);
  busy = settings.beyond.leases || settings.beyond.tellFates || readsEnded != lastRead ||
         (leader && (leader->beyond.changing || settings.beyond.announceCommits));
}

}  // namespace raft
