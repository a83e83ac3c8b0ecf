// The servers of a run: processes of `raftlab-server serve`, with their ports, disks and clocks.
#pragma once
#include <atomic>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include <sys/types.h>

#include "node/result.h"
#include "torment/disk_image.h"
#include "torment/election_judge.h"
#include "torment/proxy.h"
#include "torment/run_state.h"
#include "torment/slowness.h"
#include "torment/wall_clock.h"

namespace raft::torment {

// A server is a place for one member at a time. It is named by a letter, since members change.
using Servers = std::vector<std::size_t>;
std::string letterOf(std::size_t server);
std::string lettersOf(const Servers& servers);  // "A and C"

constexpr std::chrono::seconds memberTimeout(1);  // the members' --timeout

// The testbed keeps each member running unless a fault holds it down, and fails the run if one
// exits unexpectedly or reports a diverged state. Any thread may call it, except supervise() and
// close().
class Testbed {
 public:
  struct Plan {
    std::filesystem::path folder = {};
    std::size_t founders = 0;  // there is one more server, for changes of members
    bool hasImages = false;
    bool hasClocks = false;
    Slowness slowness = {};
    bool leaseReads = false;
  };
  // Events in a server's logs.
  struct LogCounts {
    std::uint64_t writeFailures = 0;
    std::uint64_t snapshots = 0;
    std::uint64_t clockAlarms = 0;  // alarms in a line whose time is far off
    std::uint64_t votes = 0;        // for itself or another
    std::uint64_t lines = 0;
  };

  static Result<std::unique_ptr<Testbed>> make(const Plan& plan, RunState& run);
  Testbed(const Plan& plan, RunState& run, std::unique_ptr<Proxy> proxy);
  ~Testbed();

  // Copies logs, and starts processes. It blocks briefly. The thread that made the testbed
  // must call it in a loop, because a process ends with the thread that started it.
  void supervise();
  // Kills all members, and starts none again.
  void close();
  // After close(): leaves each member's files in the folder, also those from an image.
  Result<> keepFolders();

  std::size_t size() const { return slots_.size(); }
  Servers members() const;  // the servers that have one
  std::string clientAddress(std::size_t server) const;
  std::string peerAddress(std::size_t server) const;
  std::filesystem::path data(std::size_t server) const;
  LogCounts logCounts(std::size_t server) const;
  // Without those that a priority has caused.
  std::vector<Election> elections() const;
  // How often a member has logged that the cluster's time was set.
  std::uint64_t timeSets() const { return timeSets_; }
  std::vector<pid_t> processes() const;
  Proxy& proxy() const { return *proxy_; }
  const WallClock& clock(std::size_t server) const;  // requires hasClocks
  DiskImage& disk(std::size_t server) const;         // requires hasImages, and lockDisks()
  // For any use of the members' files.
  std::unique_lock<std::mutex> lockDisks() { return std::unique_lock(disksMutex_); }

  // A new member with an empty folder. `flags` say how it finds its cluster.
  void install(std::size_t server, std::vector<std::string> flags);
  // Reinstalls a member with an empty folder and its old flags. Its process must have ended.
  void wipe(std::size_t server);
  // Ends the member for good.
  void retire(std::size_t server);

  // No process starts there between these two. Several faults may hold one server.
  void hold(const Servers& servers);
  void release(const Servers& servers);
  // Both return those that had a process. They do not wait.
  Servers kill(const Servers& servers);
  Servers signal(const Servers& servers, int number);
  void awaitEnd(const Servers& servers) const;  // waits for killed processes; requires hold()
  bool isListening(std::size_t server) const;

  // Sets whether an exit of the member is expected. After one, it stays down.
  void allowExit(std::size_t server, bool isAllowed);
  // The last line of its log, after such an exit.
  std::optional<std::string> exitOf(std::size_t server) const;

 private:
  struct Slot;

  Result<> addSlot();
  void start(Slot& slot);
  void readLog(Slot& slot);
  void handleEnd(Slot& slot);

  const Plan plan_;
  RunState& run_;
  const std::unique_ptr<Proxy> proxy_;
  std::mutex disksMutex_ = {};  // lock it before mutex_
  mutable std::mutex mutex_ = {};
  std::vector<std::unique_ptr<Slot>> slots_;
  std::vector<Election> elections_ = {};
  std::vector<Duration> priorityTransfers_ = {};
  std::atomic<std::uint64_t> timeSets_ = 0;
  bool isClosed_ = false;
};

}  // namespace raft::torment
