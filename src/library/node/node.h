// One member of a cluster: every decision of the runtime, without a clock, thread, socket or file.
//
// The host calls these functions from one thread at a time. It calls turn() after any number of
// inputs, and at deadline(). Only turn() sends and writes, so all inputs since the last turn share
// an entry, a packet and a sync. Callbacks run within turn() or an input, and may make new calls.
#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "machine/machine.h"
#include "machine/request_id.h"
#include "node/host.h"
#include "node/result.h"
#include "node/settings.h"
#include "node/status.h"
#include "wal/folder.h"

namespace raft::node {

// The node calls it exactly once, unless the node is destroyed before it has stopped.
template <class T = void>
using Callback = std::function<void(Result<T>)>;

class Node {
 public:
  // Reads the folder, or founds or joins a cluster if it is empty, and loads the machine. It does
  // all that before it returns. Refuses a damaged folder without changing it. `seed` must differ at
  // each start of each member. Host, folder and machine must outlive the node, and the node all
  // jobs that have begun.
  static Result<std::unique_ptr<Node>> open(const Settings& settings, std::uint64_t seed,
                                            Host& host, wal::Folder& folder,
                                            machine::Machine& machine);
  virtual ~Node() = default;

  // Inputs from the network. accepted() returns the id for an incoming connection.
  virtual LinkId accepted() = 0;
  virtual void received(LinkId link, std::string_view bytes) = 0;
  // `why` is the system's error text, such as "Connection refused".
  virtual void closed(LinkId link, const std::string& why) = 0;

  // Replicates the command, applies it at most once, and returns its reply. The commands of one
  // member are applied in the order of these calls.
  virtual void propose(std::string command, Time deadline, Callback<std::string> done) = 0;
  // The same, but the command is applied once for all calls with that ID, at any members.
  virtual void proposeOnce(RequestId id, std::string command, Time deadline,
                           Callback<std::string> done) = 0;
  // A linearizable read. While `done` runs with a success, the machine reflects every command that
  // completed at any member before this call.
  virtual void read(Time deadline, Callback<> done) = 0;
  // As read(), but also at a member that serves no client because of another cluster.
  virtual void readForBackup(Time deadline, Callback<> done) { read(deadline, std::move(done)); }
  // While `done` runs with a success, the machine has a committed state within those bounds.
  virtual void readLocal(const ReadBounds& bounds, Time deadline, Callback<> done) = 0;
  // Gives a standby a vote.
  virtual void promote(ServerId id, Time deadline, Callback<> done) = 0;
  // Adds the new member that runs at this address, and returns its id once it is a voter, or a
  // standby that has caught up.
  virtual void add(std::string address, Time deadline, Callback<ServerId> done) = 0;
  // Removes a member permanently. That member stops.
  virtual void remove(ServerId id, Time deadline, Callback<> done) = 0;
  // Transfers the leadership to that voter, or to any other one. Returns the new leader.
  virtual void transfer(std::optional<ServerId> to, Time deadline, Callback<ServerId> done) = 0;
  // Saves this member's state, and returns the last entry that it includes, once a start would load
  // it. It needs no leader.
  virtual void snapshot(Time deadline, Callback<Index> done) = 0;
  // Sets the cluster's time back to that of a majority's clocks, if it is ahead of them.
  virtual void setTime(Time deadline, Callback<> done) = 0;
  virtual Status status() const = 0;
  // As in status(), which costs far more.
  virtual Index lastApplied() const = 0;
  // About the time that a command would get now.
  virtual Duration time() const = 0;
  // For an alarm that only the host can notice. An empty sentence clears it.
  virtual void setAlarm(Error::Code code, std::string sentence) = 0;
  // Whether the machine may be read, because no worker saves or loads it. Its state may be stale.
  virtual bool hasMachine() const = 0;

  // Refuses new calls, transfers the leadership if it leads, and fails the remaining calls. Then it
  // saves a snapshot, if it has applied a command since the last one.
  virtual void stop() = 0;
  // Whether all calls have ended and the log is closed: after stop(), after its removal from the
  // cluster, or after damage. Calls are then refused at once.
  virtual bool isStopped() const = 0;

  virtual void turn() = 0;
  virtual Time deadline() const = 0;

  // Precedes closed() if nobody listens at the dialled address.
  virtual void refused(LinkId /*link*/) {}
  // Ends at once the proposals and reads whose deadline is `until` or earlier.
  virtual void expireCalls(Time /*until*/) {}
  // Sends its followers or its leader a sign of life. It changes nothing else, so another thread
  // may call it while the callback of a read runs.
  virtual void keepAlive() {}

  // For checkers; the runtime calls neither. The invariants hold right after turn().
  virtual void assertInvariants() const = 0;
  // Names a queue or a window that is not empty. Null if all are, as at an idle member.
  virtual const char* budgetInUse() const = 0;
  // For checkers: whether a lease would confirm a read now.
  virtual bool holdsLease() const { return false; }
};

}  // namespace raft::node
