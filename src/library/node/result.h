// The result of a call at a member.
#pragma once
#include <cstdint>
#include <expected>
#include <string>
#include <utility>

namespace raft {

// Why a call failed. Branch on `kind` and `code`, and never on `message`.
struct Error {
  // Whether the call may have taken effect.
  enum class Kind : std::uint8_t {
    // The call had no effect, and never will. Retry it if the cause is transient.
    NotDone,
    // The call may have taken effect, or still may. Retry it only if it is idempotent.
    Unknown,
  };
  // The cause of a failed call, of a member's stop, or of an alarm. A warning is an alarm that does
  // not set Status::problem. A later release may add codes at the end.
  enum class Code : std::uint8_t {
    // The cause has no code of its own. Read the message.
    Other,
    // The call did not finish within its timeout. Check `kind` before you retry, or allow more
    // time.
    Timeout,
    // The member knows no leader, or is not admitted yet. If that lasts, check that a majority of
    // the voters runs and is reachable.
    NoLeader,
    // The member has too many pending calls or backups, or the cluster too many recent clients with
    // a RequestId. Retry later.
    Overloaded,
    // The command exceeds node::maxCommandBytes, which is 16 MiB. Split it.
    TooLarge,
    // The command was applied, but its reply is lost: this member received a snapshot instead of
    // the entry, or no longer has the reply for a retry. Read the state, and repeat only a command
    // that has a RequestId.
    ReplyLost,
    // A membership change or leadership transfer has begun, and continues after the timeout. Repeat
    // the call to wait longer, or poll the status.
    ChangeInProgress,
    // The cluster cannot make the change in its present state, such as a removal that would leave
    // no healthy majority. Clear the obstacle that the message names.
    ChangeRefused,
    // No member has that ID. Look it up in the status.
    NoSuchMember,
    // The member to add, or to make leader, does not answer. Start it, and check its address.
    Unreachable,
    // A blocking call was made on one of the member's own threads, such as in a callback. Use the
    // form that takes a callback.
    WouldDeadlock,
    // The member has stopped, or is stopping. Use another member, or start this one again.
    Stopped,
    // The member cannot write its log, so it acknowledges nothing. Free space or repair the disk;
    // the member keeps trying.
    CannotWrite,
    // The states of members differ. A member that differs from a majority fails commands and reads,
    // and without a majority all do. Fix the cause, such as a nondeterministic state machine, and
    // replace that member.
    Diverged,
    // The member was removed from its cluster. To rejoin, start it with an empty data directory.
    Removed,
    // The cluster knows another data directory under this member's ID, as when an initial member
    // returns empty. Put the right directory back, or replace the member.
    Replaced,
    // The state machine, a callback or the function of a read threw an exception, whose text is in
    // the message. Fix the cause, and restart the member if it has stopped.
    Exception,
    // An option is out of range, or contradicts another. Correct the option that the message names.
    BadOption,
    // An address is malformed, too long, or names no host that others can reach. Write it as
    // `HOST:PORT`.
    BadAddress,
    // A TLS file is unusable, or other members would reject the certificate. Correct the file that
    // the message names.
    BadTls,
    // Other machines could reach the member's port, and there is no TLS. Configure TLS, or set
    // `insecure` on a trusted network.
    Insecure,
    // The member cannot listen for its peers. Free the port, or correct the address. If
    // `isAddressUnavailable` is set, a later attempt may succeed.
    CannotListen,
    // Another member has locked the data directory. Stop it, or use another directory.
    FolderInUse,
    // The data directory cannot be created, opened or written. Check its path and permissions.
    FolderUnusable,
    // The disk is full. As an alarm: the member lacks the space that it needs, its reserve is
    // incomplete, or no inode is free. Free disk space, or delete data from the state.
    DiskFull,
    // A file is corrupt or missing; the message says where. For a file of the data directory,
    // replace the member.
    Damaged,
    // The state machine's load() rejected a snapshot, its save() and load() do not carry the state,
    // or its store has other data. No command is lost: follow the message.
    SnapshotRefused,
    // A recovery or a restore of the data directory was interrupted. Run it again.
    Unfinished,
    // The member found a version, an entry or a snapshot that only later programs support. Upgrade
    // the program, and keep the data directory.
    NeedsUpgrade,
    // Alarm: no majority's clocks are within 1 s of this member's. Synchronize the clocks with NTP.
    WrongClock,
    // Alarm: the cluster's time is over 1 s ahead of the members' clocks. Reset it with setTime(),
    // or `raftlab admin set-time` for the server.
    TimeAhead,
    // Alarm: a certificate in use has expired or is not valid yet, so new connections fail. Rotate
    // it, or correct the clock.
    CertificateInvalid,
    // Warning: a certificate in use expires within 30 days. Rotate it.
    CertificateExpiring,
    // Alarm: a write or fsync has taken 5 s, or a snapshot 30 s plus 1 s per 4 MiB. Check the disk,
    // or replace the member.
    DiskStalled,
    // Alarm: a snapshot cannot be saved, stored or deleted, or is corrupt or missing. The member
    // retries, and keeps serving unless a load waits. Fix the cause that the message names.
    SnapshotFails,
    // Warning: spare disk space is below half of what the member needs, or below the smaller of 512
    // MiB and a tenth of the disk, or fewer than 16 inodes are free. Free space before DiskFull
    // follows.
    DiskNearlyFull,
    // Alarm, on all members: every quorum of reachable voters includes a full disk. Add no data,
    // and free space on the members that report DiskFull.
    NoRoom,
    // Alarm: `bootstrap`, `cluster` or `join` reaches a second cluster (split brain). A member that
    // is alone then refuses calls. Correct the list, or stop one of the clusters. For a local
    // read: its position is of another cluster, as after a restore. Take a new one.
    OtherCluster,
    // Alarm: a new member cannot join, because an existing member has its address. With
    // `bootstrap`, restore the others' quorum. Otherwise remove that member.
    AddressTaken,
    // Alarm: an empty member cannot tell yet whether its cluster exists. Start all listed members
    // with the same `bootstrap` list.
    BootstrapWaits,
    // Alarm: the data directory lacks a file that a restart needs. The member tries to rewrite it.
    // If the alarm stays, take a backup before any restart, and replace the member.
    FilesLost,
    // A second process runs on a copy of a member's data directory. It stops permanently, and its
    // peers raise this alarm. To use the copy, recover it as a separate cluster.
    Duplicate,
    // The data directory is an outdated copy, is ahead of a restored cluster, or belongs to a
    // retired cluster. The member stops permanently, and its peers raise this alarm. Replace the
    // member, but keep the directory: it may have the last copy of acknowledged writes.
    Stale,
    // The state in memory failed its own check in save(), so the member stopped. The data directory
    // is intact: restart the member, and check the machine's memory.
    CorruptState,
    // All members are empty, so the server now restores its backup. This code is internal to the
    // server, and needs no action.
    RestoreDue,
    // A new state machine object has another state than at the first start, so a start would apply
    // commands twice. A class that keeps files needs a mark. If the change is intended, delete the
    // file that the message names.
    StateNotFresh,
    // Alarm: members were restored from copies of different times, and disagree on membership
    // changes or commits. Restore the cluster from one data directory.
    MixedHistories,
    // Warning: two of the last three log writes took 150 ms or more, which slows commands and
    // elections. Use a faster or dedicated disk.
    DiskSlow,
    // Alarm: the transfer of the leader's snapshot was interrupted three times. The member keeps
    // trying. Check the network, and the idle timeouts of proxies.
    FetchFails,
    // Alarm: this member leads, but its next entry has not reached a majority in 5 s. Check its
    // uplink and the followers' disks, or transfer leadership.
    CommitStalled,
    // A local read found no state, because this member has not received its cluster's yet. Retry
    // later, or use read(), which waits for it.
    NoState,
    // The client of the RequestId has used that number for another command, or a higher one since.
    // This call had no effect. Give each command a higher number, and each concurrent caller its
    // own client ID.
    RequestIdUsed,
    // raft::sqlite::Database has refused the SQL. The message has the reason.
    BadSql,
    // Warning: commands or reads have kept this member from noticing two of its last three log
    // writes for 150 ms or more. Its disk is not the cause. Split the long ones.
    Busy,
  };
  Kind kind = Kind::NotDone;  // whether the call may have taken effect
  std::string message = {};   // the cause, for people; any release may reword it
  Code code = Code::Other;    // the cause, for programs
  // Set with CannotListen if the name does not resolve, or the machine lacks that IP address. This
  // may be transient, as while a machine boots.
  bool isAddressUnavailable = false;
};

// A value or an Error. Write `if (result) use(*result); else show(result.error().message);`.
template <class T = void>
struct [[nodiscard]] Result : std::expected<T, Error> {
  using std::expected<T, Error>::expected;
};

// These functions make a failed Result of each kind. The default code is Other.
inline std::unexpected<Error> notDone(std::string why) {
  return std::unexpected(Error{Error::Kind::NotDone, std::move(why)});
}
inline std::unexpected<Error> unknown(std::string why) {
  return std::unexpected(Error{Error::Kind::Unknown, std::move(why)});
}
inline std::unexpected<Error> notDone(Error::Code code, std::string why) {
  return std::unexpected(Error{Error::Kind::NotDone, std::move(why), code});
}
inline std::unexpected<Error> unknown(Error::Code code, std::string why) {
  return std::unexpected(Error{Error::Kind::Unknown, std::move(why), code});
}

}  // namespace raft
