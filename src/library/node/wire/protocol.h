// The messages between members. Each frame holds one Packet.
//
// A release and its predecessor interoperate. So no field changes. A new packet type goes last,
// raises protocolVersion, and is sent only to peers whose Hello has that version.
#pragma once
#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "machine/entry.h"
#include "node/status.h"
#include "raft/codec.h"
#include "wal/commit_history.h"

namespace raft::node {

using machine::MemberRecord;
using raft::operator==;

constexpr std::uint32_t protocolVersion = 10;
constexpr std::uint32_t firstProtocolWithClients = 10;  // its members apply a machine::ClientBatch
constexpr std::uint32_t firstProtocolWithDraws = 10;    // its members show a drawn term as a number
constexpr std::uint32_t firstProtocolWithRivals = 10;
constexpr std::uint32_t oldestProtocolVersion = 9;  // that of release 0.17.0

// The first packet of each side. It is repeated when its contents change. With the identity 0 it is
// anonymous: it tells only the sender's cluster, and each release refuses it.
struct Hello {
  std::uint32_t version = protocolVersion;
  std::uint32_t oldestVersion = oldestProtocolVersion;
  std::uint32_t codec = codecVersion;
  std::uint64_t cluster = 0;  // 0: it has none yet
  MemberRecord from = {};     // with the id 0, it asks to be admitted
  std::vector<MemberRecord> members = {};
};
inline bool hasCommonProtocol(const Hello& hello) {
  return hello.version >= oldestProtocolVersion && hello.oldestVersion <= protocolVersion;
}
struct Ping {};  // shows that an idle connection works
struct Rpc {
  std::string_view envelope = {};  // a Raft message, encoded by raft/codec.h
};

// The next three go to the leader of `term`. Any other member drops them, and the sender resends
// them when it learns of a new leader.
struct ProposeRequest {
  Term term = 0;
  std::string_view payload = {};  // a machine::Payload
};
struct ReadIndexRequest {
  Term term = 0;
  std::uint64_t requestId = 0;
};
struct TransferRequest {
  Term term = 0;
  ServerId to = 0;  // 0: any voter
};
// The answer to ReadIndexRequest, on the same connection.
struct ReadIndexResponse {
  std::uint64_t requestId = 0;
  Index index = 0;
};

// A follower pulls the snapshot that an InstallSnapshot has named, block by block.
struct BlockRequest {
  Index snapshot = 0;
  std::uint64_t number = 0;
};
struct BlockResponse {
  Index snapshot = 0;
  std::uint64_t number = 0;
  std::uint64_t blocks = 0;  // 0: the sender does not have that snapshot
  std::string_view bytes = {};
};

struct Digest {
  Index index = 0;
  std::uint64_t value = 0;
};

// MemberReport is part of the protocol, so it gets no more fields.
struct Lag {
  ServerId member = 0;
  std::uint64_t entries = 0;
};
struct StatusReport {
  MemberReport own = {};
  std::vector<Lag> lags = {};  // only a leader knows them
};

struct VersionReport {  // follows each Hello, once the other side's has come
  MachineVersion known = 1;
  MachineVersion allowed = 1;  // by Settings::maxVersion
  MachineVersion inForce = 1;
};
struct ReplyHash {        // in place of a Digest, for a class without one
  Digest ofReplies = {};  // since the previous comparison
};

// It follows each VersionReport, and is repeated. All times are in microseconds.
struct ClockReport {
  std::uint64_t time = 0;    // the sender's wall clock, since 1970
  std::uint64_t sentAt = 0;  // by the sender's monotonic clock
  // `sentAt` of the receiver's last report, plus the time since its arrival. 0: none has arrived.
  std::uint64_t echo = 0;
};
inline ClockReport clockReport(Duration time, Time sentAt, Time echo = {}) {
  const auto micros = [](Duration it) {
    return static_cast<std::uint64_t>(std::max(it, Duration::zero()).count());
  };
  return {micros(time), micros(sentAt.sinceOrigin()), micros(echo.sinceOrigin())};
}
struct SetTimeRequest {  // to the leader of `term`, like a TransferRequest
  Term term = 0;
  std::uint64_t requestId = 0;
};
struct DiskReport {  // is repeated while the sender's disk is full, and sent once afterwards
  bool isFull = false;
};

struct PromoteRequest {  // to the leader of `term`: an add() waits for this learner
  Term term = 0;
  ServerId learner = 0;
};
// These three precede the acceptor's Hello (node/links/handshake.h).
struct PasswordChallenge {
  std::string nonce = {};
};
struct PasswordResponse {
  std::string proof = {};  // empty: it has no password
  std::string nonce = {};
};
struct PasswordResult {
  bool isRefused = false;
  std::string proof = {};
};

struct ProcessReport {              // precedes each VersionReport
  std::uint64_t token = 0;          // random, so it tells a copy of a member from that member
  std::uint64_t start = 0;          // Roster::starts
  std::uint64_t bootstrapList = 0;  // a hash of Settings::bootstrap; 0: it has none
  bool bootstrapsFromBackup = false;
  std::uint64_t fingerprint = 0;  // Settings::fingerprint
};
// These three find a second process of one member (links_admission.cpp).
struct AliveRequest {
  std::uint64_t requestId = 0;
};
struct AliveResponse {
  std::uint64_t requestId = 0;
};
struct DuplicateNotice {};
// What a member has acknowledged as stored, and so can never lose (node/identity/identity.h).
struct Watermark {
  std::uint64_t identity = 0;
  Term term = 0;
  Index matchIndex = 0;  // with the leader of `term`; a later one may truncate that
  Index commitIndex = 0;
  Term commitTerm = 0;  // the term at commitIndex; 0: unknown
};
struct Watermarks {  // precedes the first Rpc of a connection, and is repeated when it changes
  std::vector<Watermark> members = {};
};
struct RoomReport {  // precedes each DiskReport
  std::uint64_t logRoom = 0;
};
struct StaleNotice {};      // the sender is below its watermark, and stops
struct UnconfirmedDigest {  // in place of a Digest (node/state/provenance.h)
  Digest ofCopy = {};
};
struct CommitNotice {  // from the leader of `term`; it gets no answer (commit_announcer.h)
  Term term = 0;
  Index index = 0;
  Term termOfEntry = 0;

  AppendEntries::Request asHeartbeatOf(ServerId leader) const {
    return {.term = term,
            .leaderId = leader,
            .prevLogIndex = index,
            .prevLogTerm = termOfEntry,
            .leaderCommit = index};
  }
};
struct NoticeRequest {};  // is repeated while clients wait at the sender

// The sender's last entry at its start (node/identity/history_check.h). It follows the first
// Watermarks of a connection, and the receiver sends no Rpc before it has come.
struct FirstLogEnd {
  Index index = 0;
  Term term = 0;
  Term currentTerm = 0;  // the sender's term at that time
};
struct AheadNotice {};     // from a leader: that entry is of a history which the cluster has left
struct ProblemReport {     // precedes each StatusReport
  std::uint32_t code = 0;  // Status::problemCode, as a number: a later release may know more
};
struct SyncReport {                // is sent on each new connection, and when it changes
  std::uint64_t microseconds = 0;  // how long the sender's log takes for a write
};

struct CommitReport {  // precedes an InstallSnapshot of that term (node/identity/known_commits.h)
  Term term = 0;
  std::vector<wal::EntryId> entries = {};
};
struct FirstStore {  // only a member of 0.17.0 sends it
  std::uint64_t hash = 0;
  bool isSeed = false;
  bool needsSnapshot = false;
};
struct HealthReport {  // about the sender's log; is sent when it changes, and is repeated
  bool cannotWrite = false;
  bool isStalled = false;
  Index durableIndex = 0;
  bool lacksEntries = false;
};
// For these three, see node/members/succession.h.
struct Predecessor {  // a member of `cluster`, which the cluster `successor` retires
  std::uint64_t successor = 0;
  std::uint64_t cluster = 0;
  std::uint64_t identity = 0;
  std::string address = {};
  ServerId survivor = 0;  // the member of `cluster` whose folder was recovered; 0 after a restore
};
struct Predecessors {  // goes to each new peer; also a stored format
  std::vector<Predecessor> members = {};
};
struct RetireNotice {  // comes from a peer, or before any Hello
  std::uint64_t cluster = 0;
  std::uint64_t identity = 0;  // of any of its members
  std::string successor = {};  // the address of a member
  std::string proof = {};      // of the password; empty: it has none
  std::uint64_t successorCluster = 0;
  ServerId survivor = 0;
};
struct LeaseRequest {  // from the leader of `term` (node/elections/lease.h)
  Term term = 0;
  std::uint64_t sentAt = 0;  // in microseconds of its Host::bootTime()
};
struct LeaseGrant {  // the sender elects nobody for so long after the request has arrived
  LeaseRequest request = {};
  std::uint64_t microseconds = 0;
};
struct SnapshotRequest {  // to the leader of `term`: the sender cannot read that entry back
  Term term = 0;
  Index index = 0;
};

// Precedes the Hello for a dialler of the same cluster (node/identity/bootstrapper.h), or of a
// related one (node/members/rivals.h and succession.h).
struct QuorumNotice {
  std::uint64_t cluster = 0;  // the sender's, which has a quorum
};
// For these two, see node/elections/handover.h.
struct Candidacy {  // is sent on each new connection, and when it changes
  std::uint32_t priority = 0;
  bool isStopping = false;
  bool isReady = true;    // it reaches a majority, and could serve a read
  bool isSteady = false;  // it has been healthy, and has reached a majority, for a while
  std::uint32_t overruledPriority = 0;  // for a leader: that of its TransferNotice
};
struct TransferNotice {  // from the leader of `term`, before its TimeoutNow
  Term term = 0;
  std::uint32_t overruledPriority = 0;  // the highest priority that an operator has decided against
};
struct StandbyRequest {};  // precedes the ProcessReport of an empty member that wants no vote
struct StandbyRefusal {    // only a member of 0.17.0 sends it
  std::string why = {};
};
// For these two, see node/state/state_age.h. Times are in microseconds.
struct LogEndRequest {
  std::uint64_t sentAt = 0;               // by the sender's Host::bootTime()
  std::optional<std::uint64_t> age = {};  // of the sender's state
};
struct LogEnd {  // the answer, on the same connection
  std::uint64_t askedAt = 0;
  Index lastIndex = 0;
};
struct HistoryReport {  // answers a FirstLogEnd (node/identity/history_check.h)
  std::vector<wal::EntryId> commits = {};
  std::optional<std::uint64_t> lastTime = {};  // only a member of 0.17.0 sends it
};
struct EntryHash {  // only a member of 0.17.0 sends it
  wal::EntryId entry = {};
  std::uint64_t hash = 0;
  Term leadersTerm = 0;
};
struct RivalNotice {  // the cluster yields to an old one at that address (node/members/rivals.h)
  std::string address = {};
};

using Packet =
    std::variant<Hello, Ping, Rpc, ProposeRequest, ReadIndexRequest, TransferRequest,
                 ReadIndexResponse, BlockRequest, BlockResponse, Digest, StatusReport,
                 VersionReport, ReplyHash, ClockReport, SetTimeRequest, DiskReport, PromoteRequest,
                 PasswordChallenge, PasswordResponse, PasswordResult, MemberDetails, ProcessReport,
                 AliveRequest, AliveResponse, DuplicateNotice, Watermarks, StaleNotice,
                 UnconfirmedDigest, RoomReport, CommitNotice, NoticeRequest, FirstLogEnd,
                 AheadNotice, ProblemReport, SyncReport, CommitReport, FirstStore, HealthReport,
                 Predecessors, RetireNotice, LeaseRequest, LeaseGrant, SnapshotRequest,
                 QuorumNotice, Candidacy, TransferNotice, StandbyRequest, StandbyRefusal,
                 LogEndRequest, LogEnd, HistoryReport, EntryHash, RivalNotice>;

}  // namespace raft::node
