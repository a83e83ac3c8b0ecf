// Detects state machines that have diverged, and which of them is wrong.
//
// The leader proposes a CompareDigests entry now and then, and each member sends the others its
// digest as of that entry. A member whose digest differs from that of a majority of the voters has
// diverged, until a later comparison agrees. A class without digest() has a hash of its replies
// compared. Later replies cannot show that its state is right again, so it stays diverged. If no
// digest can have a majority, all members refuse clients.
// An unconfirmed copy (provenance.h) counts towards a majority only if all voters agree.
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "node/event.h"
#include "node/links/links.h"
#include "node/state/applier.h"
#include "node/state/provenance.h"

namespace raft::node {

class DivergenceDetector {
 public:
  // The detector maintains Roster::divergedAt. The applier must not have begun.
  DivergenceDetector(Host& host, const Settings& settings, Roster& roster, const Server& server,
                     Links& links, const Applier& applier, Provenance& provenance);

  void onCommandsApplied(const machine::ReplicatedState::Applied& applied,
                         const std::vector<std::string>& replies);
  void onComparisonApplied(Index index);
  void onSnapshotLoaded() { replyHash_.reset(); }
  // The member applies commits that only its own disk vouches for. They may be of another history
  // than the cluster's, so nobody compares its digests until a leader has continued its log.
  void onCommitRestored() { mayBeAhead_ = true; }
  void receive(ServerId peer, const Digest& digest);
  void receive(ServerId peer, const ReplyHash& hash);
  void receive(ServerId peer, const UnconfirmedDigest& digest);
  // A comparison can confirm the copy, even if no command follows.
  void onSnapshotSent() { needsCheck_ |= hasDigest_; }
  // Forgets the members that are gone, and sends its digests on each new connection.
  void followConnections();
  // Whether a leader should propose a comparison now. If so, the interval starts again.
  bool takeDueCheck(Time now);

  // Judges what has arrived, and reports each change of the alarm.
  void update(Time now);
  // The members that must not serve, and step down: this one, and connected ones.
  const ServerSet& diverged() const { return diverged_; }
  bool hasDiverged() const { return roster_.divergedAt != Index{0}; }
  // Whether all voters have answered, and no majority of them agrees.
  bool isSplit() const { return isSplit_; }
  const std::optional<event::StateDiverged>& alarm() const { return alarm_; }

 private:
  struct Comparison {
    Index index = 0;  // 0: there is none
    bool agrees = true;
  };
  struct Testimony {
    std::uint64_t value = 0;
    bool isUnconfirmed = false;
  };
  using Reference = std::function<std::optional<std::uint64_t>(Index)>;

  void record(ServerId member, const Digest& digest, bool isUnconfirmed = false);
  void send(ServerId peer, Index index, const Testimony& own);
  std::optional<std::uint64_t> digestOf(ServerId member, Index index) const;
  bool hasMajority(const Digest& digest) const;
  std::optional<std::uint64_t> majorityAt(Index index) const;
  bool isSplitAt(Index index) const;
  Comparison compare(ServerId member, const Reference& referenceAt) const;
  void judge(ServerId member);
  void findDisputes(Time now);
  std::optional<event::StateDiverged> currentAlarm(Time now) const;

  Host& host_;
  const Settings& settings_;
  Roster& roster_;
  const Server& server_;
  Links& links_;
  const Applier& applier_;
  Provenance& provenance_;
  const bool hasDigest_;

  // Since the last comparison. Nothing if a snapshot has replaced some of those commands.
  std::optional<std::uint64_t> replyHash_;
  bool mayBeAhead_ = false;
  bool needsCheck_ = false;
  Time nextCheckAt_ = {};
  std::map<ServerId, LinkId> connections_ = {};
  std::map<ServerId, std::map<Index, Testimony>> digests_ = {};  // this member's, too
  bool hasNews_ = true;
  bool knowsVoters_ = false;
  std::map<ServerId, Index> judgedAt_ = {};  // the latest comparison that has had a majority

  // Each with the entry at which it was found.
  std::map<ServerId, Index> outvoted_ = {};  // differs from a majority
  std::map<ServerId, Index> disputed_ = {};  // differs from this member, without a majority
  Time reportDisputeAt_ = Time::max();
  bool isSplit_ = false;
  ServerSet diverged_ = {};
  std::optional<event::StateDiverged> alarm_ = {};
  std::optional<event::StateDiverged> reported_ = {};
};

}  // namespace raft::node
