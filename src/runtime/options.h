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

// Paths of PEM files for mutual TLS 1.3. Whoever has a certificate of that authority is trusted as
// a member. A certificate must name the host or the IP address of its member's `address`.
struct Tls {
  std::string ca = {};           // the authority's certificate
  std::string certificate = {};  // this member's, followed by any intermediate ones
  std::string key = {};          // this member's private key, without a password
};

struct Effects;  // raft/effects.h
struct Server;   // raft/server.h

// Watches the Raft server of a member. It is called within open() and then on the loop's thread, so
// it must be quick, and must not throw. The arguments are valid only during a call.
class StepListener {
 public:
  virtual ~StepListener() = default;
  virtual void started(Time now, const Server& server) = 0;
  // The effects have the facts of the step (raft/fact.h). Its messages are not sent yet.
  virtual void stepped(Time now, const Input& input, const Effects& effects,
                       const Server& after) = 0;
  // A write of the log has ended. It took that long with its sync, whether it succeeded or not.
  virtual void synced(Duration /*took*/) {}
  // The member has stopped, for whatever cause. This is the last call.
  virtual void stopped(Time /*now*/, const node::event::Stopped& /*why*/) {}
};

// This member has gained or lost the lead.
struct Leadership {
  bool leads = false;
  Term term = 0;  // in which it leads, or has led
};

struct Options {
  // This member's folder. It is made if it is missing, and locked while the member runs.
  std::string data = {};
  // Where the others reach this member: `db1:8001`, `10.0.0.1:8001` or `[::1]:8001`.
  std::string address = {};
  // With an empty folder: the addresses of all who found the cluster, this member included.
  std::vector<std::string> cluster = {};
  // With an empty folder: members of a running cluster. Without both lists, it waits for an add().
  std::vector<std::string> join = {};
  // Where this member listens, if not at `address`. For example `0.0.0.0:8001`.
  std::string listen = {};
  std::optional<Tls> tls = {};
  // Allows listening beyond loopback without TLS. Whoever reaches the port can change the state.
  bool insecure = false;
  // The timeout of each call that is given none.
  Duration timeout = std::chrono::seconds(5);
  // The minimum; the maximum is twice that. Heartbeats and all other times are derived from it.
  Duration electionTimeout = node::Settings().electionTimeout;
  // A snapshot follows after this many bytes of commands, or a quarter of the last one if that is
  // more.
  std::uint64_t snapshotAfterBytes = node::Settings().snapshotAfterBytes;
  // Receives log messages, within open() and then on the loop's thread.
  std::function<void(const std::string&)> log = {};
  // With a listener, `log` leaves it to the listener to say who leads.
  std::shared_ptr<StepListener> listener = {};
  // Receives the typed event of each log message, on the same thread.
  std::function<void(const node::Event&)> onEvent = {};
  // How errors and events name these options.
  node::OptionNames names = {};
  // While a member has this, the cluster's version rises no higher, so that each member can return
  // to a program of that version. It never lowers the version.
  std::optional<MachineVersion> maxVersion = {};
  // Learns on the loop's thread when this member gains or loses the lead, perhaps before open()
  // returns. Gains and losses alternate: leading again in a new term is a loss and a gain, and a
  // stop of any kind is a loss. It is no lock. A member that is paused or cut off learns of its
  // loss late, so two may act at once. A new leader may not have applied all commands yet.
  std::function<void(Leadership)> onLeadership = {};
  // A member talks only to those that it knows already, or that prove this password. It encrypts
  // nothing. With `tls`, a new member that has no password joins by its certificate alone.
  // Empty: anybody may join.
  std::string password = {};
  // Up to 1,024 bytes that the status of each member shows for this one, such as an address.
  std::string metadata = {};
  // setTime() is refused while `maxVersion` holds a member for a return to an earlier program,
  // which might stop at that entry. The programs of this version and later ones are known not to.
  std::optional<MachineVersion> setsTimeFromVersion = {};
  // In place of `cluster` and `join`: the addresses of all intended members, the same at each and
  // for every start. A member with an empty folder creates a cluster only when all of them have
  // answered that they are empty. Otherwise it joins, and replaces a lost member at its address.
  std::vector<std::string> bootstrap = {};
  // A hash of those results of the class that depend on the platform. Members whose fingerprints
  // differ refuse each other. 0 matches any.
  std::uint64_t fingerprint = 0;
};

// How long a call may take: any std::chrono::duration. Without one, Options::timeout holds.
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

// For Replica<M>::recover().
struct RecoverOptions {
  Index stopBefore = 0;  // unless it is 0, this entry and all later ones are lost
  // The old members stop for good when they meet the new cluster, if it has their password. They
  // keep their data. Set it after a disaster, and never for a copy that serves tests.
  bool retireOldCluster = false;
  // Receives each warning before the directory changes. Without it, they go to standard error.
  std::function<void(const std::string&)> onWarning = {};
};

}  // namespace raft
