// Keeps the member file, and finds a member that runs from a stale or a second copy of its folder.
//
// Raft assumes that a member never forgets what it has acknowledged. A leader notes that in a
// watermark for each member, and all members pass the watermarks on. A member gets them before any
// Raft message, and stops for good if it is below its own. They are kept in memory alone, so all
// folders can be restored together.
#pragma once
#include <map>

#include "node/storage/parts.h"

namespace raft::node {

class Identity {
 public:
  explicit Identity(const NodeParts& parts)
      : host_(parts.host),
        settings_(parts.settings),
        folder_(parts.folder),
        roster_(parts.roster),
        server_(parts.server),
        links_(parts.links),
        log_(parts.log),
        alarms_(parts.alarms),
        saved_{parts.roster},
        hasMoved_(parts.atStart.has(FileKind::Moved)) {}

  // Writes a changed roster, before any later write of the server, and tells the peers.
  void saveIfChanged();
  // Writes the member file, although nothing has changed.
  void saveAgain() { log_.addMemberFile(saved_); }
  // `table` is the replicated one.
  void tick(const std::vector<MemberRecord>& table);

  // Raises an alarm if the roster is beyond the replicated table, although that is a leader's and
  // has all commits. Call it with null at any other member. Without a leader, the alarm is raised
  // if a majority lacks this member's commits, or needs a peer of `otherHistory`.
  void compareWith(const std::vector<MemberRecord>* table, const ServerSet& otherHistory);

  // The number of replaced members that this process has reported.
  std::uint32_t replacements() const { return replacements_; }

  // For Links::Callbacks. A member at a new address may be a copy, until the replicated table has
  // that address.
  bool hasMoved() const { return hasMoved_; }
  Watermarks watermarks();
  void onDuplicateFound(const MemberRecord& duplicate);

  // These return why this member must stop at once, and have then marked its folder.
  std::optional<Reason> receive(ServerId from, const Watermarks& watermarks);
  std::optional<Reason> receive(ServerId from, const DuplicateNotice& notice);
  std::optional<Reason> receive(ServerId from, const RetireNotice& notice);
  std::optional<Reason> receive(ServerId from, const StaleNotice& notice);
  std::optional<Reason> receive(ServerId from, const AliveRequest& request);
  std::optional<Reason> receive(ServerId from, const AheadNotice& notice);
  std::optional<Reason> receive(ServerId from, const MemberDetails& details);
  // `table` is the replicated one, as of `lastApplied`.
  std::optional<Reason> checkOnlyVoter(const std::vector<MemberRecord>& table, Index lastApplied);

 private:
  struct AliveQuestion {
    std::uint64_t requestId;
    std::uint64_t job;  // the log's job that writes the member file
  };

  void reportReplacements(const Roster& before);
  void answerAliveRequests();
  void confirmMove(const std::vector<MemberRecord>& table);
  void noteProgress();
  bool raise(const Watermark& mark);
  bool isPresent(std::uint64_t identity) const;
  Reason markAsStale(Error::Code code, std::string text);
  void reportStalePeer();
  bool hasMajorityLostCommits(const ServerSet& otherHistory) const;

  Host& host_;
  const Settings& settings_;
  wal::Folder& folder_;
  const Roster& roster_;
  const Server& server_;
  Links& links_;
  LogQueue& log_;
  Alarms& alarms_;
  RosterFile saved_;
  bool hasMoved_;
  std::map<std::uint64_t, Watermark> watermarks_ = {};  // by identity
  bool hasNews_ = false;
  std::map<ServerId, Time> stalePeers_ = {};  // each with the time of its notice
  std::map<ServerId, AliveQuestion> questions_ = {};
  ServerSet peersBehind_ = {};  // whose last report came without a leader, and lacked a commit
  Time duplicateAlarmUntil_ = {};
  std::int64_t ticksOfMixedHistories_ = 0;
  std::uint32_t replacements_ = 0;
};

}  // namespace raft::node
