// The result of a call at a member.
#pragma once
#include <cstdint>
#include <expected>
#include <string>
#include <utility>

// Define RAFTLAB_WARN_UNUSED_RESULT for a whole program, and the compiler warns where it ignores a
// Result. That is not the default, since a new warning would stop a build with -Werror.
#ifdef RAFTLAB_WARN_UNUSED_RESULT
#define RAFTLAB_NODISCARD [[nodiscard]]
#else
#define RAFTLAB_NODISCARD
#endif

namespace raft {

struct Error {
  enum class Kind : std::uint8_t {
    NotDone,  // the operation has not happened and never will, so it is safe to repeat
    Unknown,  // the operation may have happened, or may still happen
  };
  // The cause. A later release may add codes at the end.
  enum class Code : std::uint8_t {
    Other,
    // Errors of calls.
    Timeout,
    NoLeader,
    Overloaded,        // too many calls wait at this member
    TooLarge,          // the command exceeds node::maxCommandBytes
    ReplyLost,         // the command was applied, but this member has no reply
    ChangeInProgress,  // add(), remove() or transfer() has begun; repeat it to wait longer
    ChangeRefused,     // the cluster cannot make that change as it is now
    NoSuchMember,
    Unreachable,    // the member to add, or to lead, does not answer
    WouldDeadlock,  // a call cannot wait on the member's own thread
    Stopped,
    // Errors of the member.
    CannotWrite,  // writing the log fails
    Diverged,     // the state differs from that of another member
    Removed,      // from its cluster
    Replaced,     // the cluster knows another data folder under its id
    Exception,    // from the state machine, a callback or a read's function
    // Mostly of open().
    BadOption,
    BadAddress,
    BadTls,
    Insecure,      // other machines could reach the port, and there is no TLS
    CannotListen,  // for other members, at `listen` or `address`
    FolderInUse,
    FolderUnusable,  // the folder cannot be created, opened or written
    DiskFull,
    Damaged,          // a file of the data folder
    SnapshotRefused,  // by the state machine's load()
    Unfinished,       // a recovery or a restore of the data folder
    // The member has met a version, an entry or a snapshot that only later programs know.
    NeedsUpgrade,
    // Alarms.
    WrongClock,           // no majority's clocks agree with this member's
    TimeAhead,            // the cluster's time is ahead of the members' clocks
    CertificateInvalid,   // a certificate in use has expired, or is not valid yet
    CertificateExpiring,  // within a month
    DiskStalled,          // a write, a sync or a snapshot does not end
    SnapshotFails,        // a snapshot cannot be saved, stored or removed
    DiskNearlyFull,       // DiskFull follows once the member uses its reserve
    NoRoom,               // on the disks of any majority, so add no data
    OtherCluster,    // `cluster` or `join` leads to one; a member that is alone then refuses calls
    AddressTaken,    // a new member cannot join, because a present one has its address
    BootstrapWaits,  // an empty member cannot tell yet whether its cluster exists
    FilesLost,       // the data folder lacks a file that a start needs
    // Errors that stop a member for good. Its peers raise them as alarms.
    Duplicate,  // a second process runs with a copy of a member's data directory
    Stale,      // a member has lost a term or entries that it had stored
    // More errors of the member.
    CorruptState,  // save() has set SnapshotSink::isCorrupt; the data folder is not harmed
    RestoreDue,    // only in the server, which then restores its backup
    // More alarms.
    StateNotFresh,   // a new object of the class has another state than at the first start
    MixedHistories,  // the members know of membership changes that a restore has undone
    DiskSlow,        // syncs take so long that elections wait longer
    FetchFails,      // the transfer of the leader's snapshot is interrupted again and again
    CommitStalled,   // the member leads, but its entries do not reach a majority
  };
  Kind kind = Kind::NotDone;
  std::string message = {};  // a sentence with the cause, for people; any release may reword it
  Code code = Code::Other;
  // With CannotListen: the name does not resolve, or the machine lacks that IP address. That may
  // pass by itself, as while a machine boots.
  bool isAddressUnavailable = false;
};

// A value or an Error. Write `if (result) use(*result); else show(result.error().message);`.
template <class T = void>
struct RAFTLAB_NODISCARD Result : std::expected<T, Error> {
  using std::expected<T, Error>::expected;
};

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
