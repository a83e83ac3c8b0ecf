// The arguments of Server::start: the settings, and the state that the disk has kept.
#pragma once
#include <chrono>
#include <cstdint>
#include <optional>

#include "raft/configuration.h"
#include "raft/log.h"
#include "raft/snapshot.h"
#include "raft/types.h"

namespace raft {

// The settings of the extensions. Servers of one cluster may differ in these, except where noted.
struct SettingsExtensions {
  // Whether a new leader appends a no-op, so that entries of earlier terms can commit (§8).
  bool noopAtElection = true;

  // A leader steps down if a write takes longer, so that a server whose disk works can lead. A good
  // value is about an election timeout. 0: no limit. See durability.cpp.
  Duration writeTimeout = Duration(0);

  // Whether a leader answers reads by a lease (thesis §6.4.1). This is safe only if all servers
  // have leaderStickiness and the same electionTimeoutMin, and if no clock is faster or slower than
  // real time by more than clockDriftBound (in parts per million, below a million). A server that
  // gets hints (Timeout::down) needs this setting, too, if any leader may have it.
  bool leases = false;
  std::uint32_t clockDriftBound = 10'000;

  // The bytes of a snapshot in one message, at least 1 (§7).
  std::uint32_t snapshotChunkBytes = 64 * 1024;
  // The number of applied entries after which the core asks its host for a snapshot. 0: never.
  std::uint64_t compactAfter = 0;

  // Whether a server first asks the others if it could win an election, and starts one only if a
  // majority says yes (thesis §9.6). Enable checkQuorum, too: otherwise followers keep refusing
  // pre-votes while they hear from a leader that cannot commit.
  bool preVote = false;
  // Whether a server that heard from its leader within electionTimeoutMin refuses to vote and keeps
  // its term (thesis §4.2.3). With checkQuorum, a leader does so, too.
  bool leaderStickiness = false;
  // Whether a leader that hears from no majority for electionTimeoutMin steps down (thesis §6.2).
  bool checkQuorum = false;
  // A leader transfers leadership to a voter of higher priority that follows it and could win. A
  // server whose disk is slow or fails has no priority until it has recovered (priority.cpp).
  std::uint32_t priority = 0;
  // Whether this server starts elections. Without it, a server on a weak machine or far from the
  // clients still votes and stores entries. If its log keeps the others from being elected, it
  // leads until one of them has caught up (can_lead.cpp). Leaders learn this setting from messages
  // of codec version 3.
  bool canLead = true;

  // Limits on replication. Bytes are those of commands. 0: no limit.

  // How many AppendEntries with entries may be in flight to one peer, at least 1. With 1, a leader
  // sends the next one after the answer to the last one, or its loss. With more, it pipelines them
  // (thesis §10.2.2). Heartbeats carry no entries meanwhile. If one message overtakes another, the
  // leader sends all that are in flight again, so prefer tens to thousands.
  std::uint32_t maxMessagesInFlight = 1;
  // With this many bytes in flight to a peer, the leader sends it no more entries.
  std::uint64_t maxBytesInFlight = 0;
  // The limits of one AppendEntries. It may always carry one entry, however large.
  std::uint64_t maxEntriesPerMessage = 0;
  std::uint64_t maxBytesPerMessage = 1024 * 1024;
  // Whether followers tell the leader where their logs differ, and leaders use it (§5.3).
  bool conflictHints = false;
  // A leader refuses a proposal if more bytes than this would be uncommitted. If all entries of its
  // term are committed, it accepts any proposal.
  std::uint64_t maxUncommittedBytes = 0;
  // Whether Beyond::fates tells the outcome of each proposal that this server accepts.
  bool tellFates = false;
  // A new voter must catch up within this many rounds, at least 1, and the last one must be shorter
  // than an election timeout (thesis §4.2.1).
  std::uint32_t catchUpRounds = 10;
  // A leader stops adding a voter that acknowledges no new entries and no new part of a snapshot
  // for this long. Above 0.
  Duration catchUpPatience = std::chrono::seconds(5);
  // A leader keeps up to this many bytes of discarded entries in memory, for followers that catch
  // up after a snapshot. An entry counts as its command and 32 bytes. 0: it keeps none.
  std::uint64_t maxBacklogBytes = 64 * 1024 * 1024;
  // Whether a leader tells idle followers of a commit at once, and not with its next heartbeat.
  // That costs messages, and helps if followers answer clients.
  bool announceCommits = false;
  // Whether a candidate draws its term, so that no restored copy uses it again (drawn_term.h).
  bool drawsTerms = false;
};

// The settings of a server. problem() checks them.
struct Settings {
  // Election timeouts are chosen randomly from a fixed interval (§5.2). Equal ends fix the timeout.
  Duration electionTimeoutMin = std::chrono::milliseconds(150);
  Duration electionTimeoutMax = std::chrono::milliseconds(300);
  // How often a leader sends heartbeats, and a candidate repeats unanswered requests (§5.1).
  Duration heartbeatInterval = std::chrono::milliseconds(50);
  SettingsExtensions beyond = {};
};

// Null if the settings are valid, otherwise a sentence that should be true of them and is not.
[[nodiscard]] const char* problem(const Settings& settings);

// Persistent state on all servers, as a restarting host read it back from its disk.
struct Persistent {
  Term currentTerm = 0;
  std::optional<ServerId> votedFor = {};
  Log log = {};            // begins after the snapshot's last included entry
  Snapshot snapshot = {};  // Beyond Figure 2: the host's state machine begins with it (§7)
};

// Performs a write on a disk that is kept in memory. It defines what a real disk must hold after
// that write.
void perform(const struct Write& write, Persistent& durable);

// Null if server `id`, in a cluster that began with `base`, can restart with `durable`. Otherwise a
// sentence that should be true and is not. Reads the whole log.
[[nodiscard]] const char* problem(ServerId id, const Configuration& base,
                                  const Persistent& durable);

}  // namespace raft
