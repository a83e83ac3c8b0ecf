// The functions of the extensions beyond Figure 2. The comments name their sources.
//
// Figure 2's rules call them through beyond(). Their state is in extensions.h.
#pragma once
#include <cstdint>
#include <utility>

#include "raft/effects.h"
#include "raft/extensions.h"
#include "raft/figure2.h"
#include "raft/message.h"
#include "raft/start.h"
#include "raft/types.h"

namespace raft {

// How the entries of an AppendEntries affect the configuration.
enum class NewEntries : std::uint8_t {
  Plain,
  Configure,  // they change the latest configuration
  Refused,    // no leader of this cluster sends them
};

struct BeyondFigure2 : Figure2, Extensions {
  // Whether this server starts elections: it has the setting canLead or stands in, and is a voter,
  // or was one until a configuration that may not be committed (thesis §4.2.2).
  bool mayStand() const;
  // Whether it lacks the setting canLead, but its log has kept the others from being elected.
  bool standsIn() const;
  // Whether a leader lacks the entries that the peer needs next, even in its backlog.
  bool needsSnapshot(const Progress& progress) const;
  // Whether its disk takes longer for a write than the setting writeTimeout allows.
  bool diskStalls(Time now) const { return stallsAt() <= now; }
  // Whether it leads, or heard from its leader within electionTimeoutMin (thesis §4.2.3).
  bool hearsLeader(Time now) const;
  // Whether a log with an entry of that term at that index lacks or contradicts what this server
  // has committed. No leader's log does (§5.4), unless a majority has lost entries.
  bool contradictsCommit(Index index, Term term) const;
  // The last entry that a leader's next message to the peer carries. Requires that there is one.
  Index lastToSend(const Progress& progress) const {
    const bool one = progress.nextIndex == log.lastIndex();  // no limit delays a single entry
    return one ? progress.nextIndex : lastWithinLimits(progress);
  }

  bool operator==(const BeyondFigure2&) const = default;

 protected:
  friend Figure2;
  using Figure2::on;
  using Figure2::receive;

  // hooks.cpp: where Figure 2's rules call the extensions.
  Time nextDeadline() const;  // by the server's own clock
  bool mustStepDown(Time now, Effects& out);
  void drawTerm();
  bool isAstray(const Envelope&) const;
  // Whether a term is so high that elections could overflow it. Only a forged message has one.
  static bool isTooFar(Term term) { return term > Term{farthest}; }
  bool beginsPreVote(Time now, Effects& out);
  void standAside(Time now, Effects& out);
  void beginLeading(Time now, Effects& out);
  void leaveTerm(Effects& out);
  bool refuses(const Propose&, Effects& out);
  bool isFromLeader(ServerId from, ServerId leaderId, Effects& out);
  void refuseStranger(ServerId from, Ignored why, Effects& out) const;
  bool refusesHistory(ServerId from, const AppendEntries::Request&, Effects& out) const;
  bool withholdsVote(ServerId from, const RequestVote::Request&, Time now) const;
  void heardLeader(Follower&, Time now);
  NewEntries inspect(ServerId from, const AppendEntries::Request&, const Entry* fresh, Index index,
                     Effects& out);
  Progress* heardFrom(ServerId from, Leader&, Round round, Time now, Effects& out);
  void noticeLoss(ServerId from, Progress&, const AppendEntries::Response&, Effects& out) const;
  void noteSilence(ServerId to, Progress&, Effects& out) const;
  bool sendsOtherwise(ServerId to, Progress&, Effects& out);
  Index nextAtHeartbeat(const Progress&);
  void considerTransfer(ServerId from, const AppendEntries::Response&, Time now, Effects& out);
  void noteProposal(Index first, const Propose&);
  void noteStored(NewEntries, Index kept, Effects& out);
  void noteSuccess(ServerId from, Progress&, Effects& out) const;
  void noteApplied(Effects& out);
  void skipConflicts(const Progress&, const AppendEntries::Response&, Index& next) const;
  void beginHeartbeats(Time now);
  // These set the fields that the extensions add to a message (message.h).
  void extend(RequestVote::Request&) const;
  void extend(AppendEntries::Request&) const;
  void extendResponseTo(const AppendEntries::Request&, Effects& out) const;
  // Whether this server ignores the newer term of a message (pre_vote.cpp).
  bool disregards(const auto& /*rpc*/, Time /*now*/) const { return false; }
  bool disregards(const RequestVote::Request&, Time now) const;
  bool disregards(const PreVote::Request&, Time /*now*/) const { return true; }
  void goOn(Time now, Effects& out);  // called at the end of a step, if `busy`

  // clock.cpp
  Time timeOf(Time now) {
    now += clock.setBack;
    if (now < clock.latest) [[unlikely]]
      now = afterSetBack(now);
    return clock.latest = now;
  }
  Time afterSetBack(Time now);

  // durability.cpp: writes, and the messages that wait for them.
  void on(const Written&, Time now, Effects& out);
  void on(const WriteFailed&, Time now, Effects& out);
  void writeChanges(Term termBefore, bool votedBefore, Time now, Effects& out);
  void askForWrite(Writing what, Index from, Effects& out);
  void holdBack(Effects& out) const;
  bool mustWait(const Message& message) const;
  bool allDurable() const { return writing.empty(); }
  Time stallsAt() const {
    const bool patient = writing.empty() || settings.beyond.writeTimeout == Duration(0);
    return patient ? Time::max() : writing.front().asked + settings.beyond.writeTimeout;
  }

  // leadership.cpp: a leader or candidate becomes a follower in the same term, for example because
  // it has lost its majority (check quorum, thesis §6.2).
  void stepDown(StepDownCause why, Time now, Effects& out);
  void loseLeadership(Effects& out);
  bool lostQuorum(Time now) const;
  ServerSet heardWithinTimeout(Time now) const;
  Time heardAt(Time now) const { return settings.beyond.checkQuorum ? now : Time{}; }  // of a peer

  // forget_leader.cpp
  void on(const Timeout& timeout, Time now, Effects& out) {
    timeout.down.empty() ? Figure2::on(timeout, now, out) : forgetLeader(timeout.down, now, out);
  }
  void forgetLeader(const ServerSet& down, Time now, Effects& out);

  // pre_vote.cpp
  void canvass(Time now, Effects& out);
  void repeatPreVotes(Time now, Effects& out);
  static void endCanvass(Follower& follower) { follower.beyond.canvass.reset(); }
  void askForPreVotes(Canvass&& canvass, Time now, Effects& out);
  void countPreVotes(Time now, Effects& out);
  void sendPreVotes(Effects& out) const;
  void receive(ServerId from, const PreVote::Request&, Time now, Effects& out);
  void receive(ServerId from, const PreVote::Response&, Time now, Effects& out);

  // flow.cpp: limits on entries in flight to each peer, and on uncommitted bytes.
  void pipeline(ServerId to, Progress&, Effects& out);
  void noteSent(Progress&, Index last) const;
  void noteAcknowledged(ServerId from, Progress&, Effects& out) const;
  bool endPipelining(ServerId from, Progress&, const AppendEntries::Response&, Effects& out) const;
  void noteLost(ServerId to, Progress&, Effects& out) const;
  Index lastWithinLimits(const Progress&) const;
  bool isFull(const Window&) const;
  std::uint64_t bytesOf(Index first, Index last) const;
  bool tooMuchUncommitted(const Propose&, Effects& out);
  void announceCommit(Effects& out);

  // conflict_hint.cpp
  void addHint(const AppendEntries::Request&, Effects& out) const;
  Index nextIndexByHint(const Progress&, const ConflictHint&) const;

  // read_index.cpp
  void on(const Read&, Time now, Effects& out);
  bool knowsWhatIsCommitted() const;
  void goOnWithReads(Effects& out);
  bool beginReadRound(Effects& out);
  bool isConfirmed(Round round) const;
  ServerSet confirmers(Round round) const;
  void endReads(ReadId last, Round confirmed, Effects& out);
  bool holdsLease(Time now) const;
  void beginLeaseRound(Time now);

  // membership.cpp
  void on(const ChangeConfiguration&, Time now, Effects& out);
  void beginChange(const Configuration& target, Time now, Effects& out);
  void useLatestConfiguration();
  void useLatestConfiguration(Index kept, Effects& out);
  std::pair<Index, Configuration> lastConfiguration(Index index) const;
  void appendConfiguration(const Configuration& next, Time now, Effects& out);
  void carryOnChange(Time now, Effects& out);
  bool newcomersAreClose(Time now, Effects& out);
  void noteProgress(CatchUp::Newcomer&, Time now) const;
  void endChange(Change::Outcome outcome, const ServerSet& servers, Effects& out);
  void leave(Time now, Effects& out);

  // install_snapshot.cpp (§7)
  void on(const Compact&, Time now, Effects& out);
  void receive(ServerId from, const InstallSnapshot::Request&, Time now, Effects& out);
  void receive(ServerId from, const InstallSnapshot::Response&, Time now, Effects& out);
  void answerChunk(ServerId from, const InstallSnapshot::Request&, std::uint64_t stored,
                   Index matchIndex, Effects& out) const;
  void takeChunk(ServerId from, const InstallSnapshot::Request&, Effects& out);
  ChunkFate storeChunk(const InstallSnapshot::Request&);
  void installSnapshot(const InstallSnapshot::Request&, Effects& out);
  Configuration configurationAt(Index index) const;
  SnapshotTransfer& transferTo(ServerId to);
  void forgetSettledTransfers();
  void takeOver(Snapshot&& newer, Effects& out);
  void sendSnapshot(ServerId to, Progress&, Effects& out);
  void askToCompact(Effects& out);

  // backlog.cpp
  void keepBacklog(Index discarded);
  bool isGone(ServerId peer) const;
  Index neededAfter(ServerId peer) const;
  const Log& logWith(Index index) const;
  void sendFromAnyLog(ServerId to, Index first, Index last, Effects& out) const;

  // can_lead.cpp
  void noteOlderLog(ServerId candidate);
  void noteTimeoutInTheWay();
  ServerSet whoCanLead(const ServerSet& servers) const;
  bool removesVoters(const Configuration& target) const;
  bool leavesNoLeader(const Configuration& target) const;
  bool hasSuccessorIn(const ServerSet& voters) const;
  bool awaitsSuccessorIn(const ServerSet& voters) const;

  // priority.cpp
  void yield(ServerId to, bool couldWin, Time now, Effects& out);
  void findOutWhetherItCouldWin(Time now, Effects& out);
  void tellPreference(AppendEntries::Response&) const;
  bool couldWin() const;
  void noteWriteTime(Time now);
  void postponePreference(Time now);
  void noteSetback(Time now);
  void noteVictory(Time now);

  // transfer.cpp: leadership transfer.
  void on(const TransferLeadership&, Time now, Effects& out);
  void beginTransfer(ServerId to, Time now, Effects& out);
  void continueTransfer(Time now, Effects& out);
  bool mayBeElected(ServerId peer) const;
  void sendTimeoutNow(Effects& out);
  void receive(ServerId from, const TimeoutNow::Request&, Time now, Effects& out);

  // fate.cpp
  void rememberProposal(Index first, std::uint64_t commands);
  void tellFates(Effects& out);
  bool tellFate(Pending&, Effects& out) const;
};

inline BeyondFigure2& Figure2::beyond() { return static_cast<BeyondFigure2&>(*this); }
inline const BeyondFigure2& Figure2::beyond() const {
  return static_cast<const BeyondFigure2&>(*this);
}

inline RoleName roleOf(const Figure2& server) { return RoleName(server.role.index()); }

// After a hint, a follower waits this long if so many other voters have their turn before it.
Duration delayAfterHint(const Settings& settings, std::uint32_t votersBefore);

// The length of a lease by the leader's clock, counted from the beginning of its round.
Duration leaseDuration(const Settings& settings);

}  // namespace raft
