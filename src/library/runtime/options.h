// How a replica is set up, and how long its calls may take.
#pragma once
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "node/event.h"
#include "node/settings.h"
#include "raft/input.h"
#include "raft/types.h"

namespace raft {

// Paths of PEM files for mutual TLS 1.3. Any certificate from the CA authenticates a member, so use
// a dedicated CA. A certificate's `subjectAltName` must match the host of its member's `address`,
// such as `IP:10.0.0.1` or `DNS:db1`.
struct Tls {
  std::string ca = {};           // the CA's certificate
  std::string certificate = {};  // this member's, followed by any intermediate ones
  std::string key = {};          // this member's private key, without a password
};

struct Effects;  // raft/effects.h
struct Server;   // raft/server.h

// Observes each step of a member's Raft server. It is called within open() and then on the event
// loop, so it must be fast, and must not throw. The arguments are valid only during a call.
class StepListener {
 public:
  virtual ~StepListener() = default;
  // The Raft server has started with this state.
  virtual void started(Time now, const Server& server) = 0;
  // The server has taken a step. `effects` has its facts (raft/fact.h), and its unsent messages.
  virtual void stepped(Time now, const Input& input, const Effects& effects,
                       const Server& after) = 0;
  // A log write has succeeded or failed. The duration includes its fsync.
  virtual void synced(Duration /*took*/) {}
  // The member has stopped, for whatever cause. This is the last call.
  virtual void stopped(Time /*now*/, const node::event::Stopped& /*why*/) {}
  // Whether it looks at the commands or types of entries outside of `input` and `effects.write`.
  // The member then keeps all entries since its snapshot in memory. Return false to save that.
  virtual bool needsWholeLog() const { return true; }
};

// A change of this member's leadership, for Options::onLeadership.
struct Leadership {
  bool leads = false;  // true for a gain, and false for a loss
  Term term = 0;       // the term of the leadership that begins or ends
};

// The configuration of a member. Set `data`, `address` and, usually, `bootstrap`. Designated
// initializers must follow the order of the fields.
//
// `bootstrap`, `cluster` and `join` determine a member's identity only while its data directory is
// empty, so a restart can use the same options. With none of them, an empty member waits for add().
// Pre-vote, leader stickiness, check quorum and fsync before acknowledgement are always on.
struct Options {
  // Required: the data directory. It is created if missing, and locked while the member runs.
  std::string data = {};
  // Required: the address at which peers reach this member, such as `db1:8001`, `10.0.0.1:8001` or
  // `[::1]:8001`.
  std::string address = {};
  // The addresses of all initial members of a new cluster, including this one, spelled identically
  // on each. IDs count from 1 in alphabetical address order. Prefer `bootstrap`.
  std::vector<std::string> cluster = {};
  // The addresses of members of a running cluster, which this member asks to admit it.
  std::vector<std::string> join = {};
  // The bind address, such as `0.0.0.0:8001`. The default is `address`.
  std::string listen = {};
  // Enables mutual TLS between members. Either all members use it, or none.
  std::optional<Tls> tls = {};
  // Allows listening beyond loopback without TLS. Anyone who reaches the port can change the state.
  bool insecure = false;
  // The default timeout of calls.
  Duration timeout = std::chrono::seconds(5);
  // The lower bound of the election timeout, from 1 ms to 1 hour; 300 ms by default. Members raise
  // the timeout for slow disks and links and after failed elections; Status::electionTimeout has
  // the value in use. A follower waits between one and two times that value, and longer after a
  // slow command. It does not wait that long if the leader's port refuses connections, as after a
  // crash. The heartbeat interval is derived from this option.
  Duration electionTimeout = node::Settings().electionTimeout;
  // The member saves a snapshot after this many bytes of commands, or after the last snapshot's
  // size if that is larger and the disk has room. The default is 64 MiB.
  std::uint64_t snapshotAfterBytes = node::Settings().snapshotAfterBytes;
  // Receives each event as text, within open() and then on the event loop. It must be fast.
  std::function<void(const std::string&)> log = {};
  // Observes Raft steps, fsync latencies and shutdown. If it is set, LeaderElected is not emitted.
  std::shared_ptr<StepListener> listener = {};
  // Receives each event as a value, on the same threads as `log`. It must be fast.
  std::function<void(const node::Event&)> onEvent = {};
  // The names that errors and events use for these options, such as your program's flags.
  node::OptionNames names = {};
  // Caps the cluster's version while it is set on any member, so that every member can roll back to
  // a program of that version. It never lowers the version.
  std::optional<MachineVersion> maxVersion = {};
  // Runs on the event loop when this member gains or loses leadership, possibly before open()
  // returns. Gains and losses alternate: re-election is a loss and a gain, and any shutdown is a
  // loss. Leadership is not a lock: a paused or partitioned leader learns of its loss late, so two
  // members may act at once. A new leader may not have applied all earlier commands, so use read().
  std::function<void(Leadership)> onLeadership = {};
  // Authenticates new members: a member accepts only peers that it already knows, or that prove
  // this password. It encrypts nothing. With `tls`, a new member that has no password joins by its
  // certificate alone. If it is empty, joining needs no password.
  std::string password = {};
  // Up to 1,024 bytes about this member, such as its address for clients. Every member's status()
  // shows them in MemberStatus::details.
  std::string metadata = {};
  // The addresses of all intended members, identical on each and for every start. Use it instead of
  // `cluster` and `join`. An empty member creates a cluster only after all listed members have
  // answered that they are empty. Otherwise it joins, and replaces any lost member at its address.
  std::vector<std::string> bootstrap = {};
  // A hash of your class's platform-dependent results. Members with different nonzero fingerprints
  // reject each other.
  std::uint64_t fingerprint = 0;
  // Lets the leader confirm reads by a lease, which saves a round trip. Set it on all members.
  // Reads stay linearizable only if the clocks' rates differ by at most 10 %: a paused virtual
  // machine can stop its clock. The failover after a crash takes `electionTimeout` longer.
  bool leaseReads = false;
  // A leader hands over to a voter with a higher priority, once that is healthy and has caught up.
  // Any voter can still win an election. A transfer() overrules priorities until the next one, or
  // the next election.
  std::uint32_t priority = 0;
  // Joins as a standby: a member that has all data and serves all calls, but never votes. It counts
  // only while the data directory is empty; afterwards, only promote() changes the role. It cannot
  // be combined with `cluster`.
  bool standby = false;
};

// The timeout of one call: any std::chrono::duration. The default is Options::timeout.
class TimeLimit {
 public:
  TimeLimit() = default;
  // Less than zero counts as zero, and more than a century as a century.
  template <class Rep, class Period>
  TimeLimit(std::chrono::duration<Rep, Period> length) : length_(Duration::zero()) {
    constexpr Duration century = std::chrono::years(100);
    const std::chrono::duration<double> seconds = length;  // this conversion cannot overflow
    if (seconds > century) {
      length_ = century;
    } else if (seconds.count() > 0) {
      length_ = std::chrono::round<Duration>(seconds);
    }
  }

  Duration valueOr(Duration otherwise) const { return length_.value_or(otherwise); }

 private:
  std::optional<Duration> length_;
};

// The options of Replica::recover().
struct RecoverOptions {
  // If it is not 0, the entry of this index and all later ones are discarded.
  Index stopBefore = 0;
  // Stops the old members permanently, with the code Stale, when they meet the new cluster and it
  // has their password. They keep their data. A cluster that it finds with a quorum at its first
  // start goes on. Set it after a disaster, and never for staging.
  bool retireOldCluster = false;
};

}  // namespace raft
