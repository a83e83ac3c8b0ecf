// The servers of a run: processes of `raftlab-server serve`, with their ports, disks and clocks.
#pragma once
#include <cstdint>
#include <filesystem>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "node/result.h"
#include "torment/disk_image.h"
#include "torment/proxy.h"
#include "torment/trial.h"
#include "torment/wall_clock.h"

namespace raft::torment {

// A server is a place for one member at a time. It is named by a letter, since members change.
using Servers = std::vector<std::size_t>;
std::string letterOf(std::size_t server);
std::string lettersOf(const Servers& servers);  // "A and C"

// It keeps each member running unless a fault holds it down, and fails the trial if one ends
// unasked or reports a different state. Any thread may call it, but for tend() and close().
class Testbed {
 public:
  struct Plan {
    std::filesystem::path folder = {};
    std::size_t founders = 0;  // there is one more server, for changes of members
    bool hasImages = false;
    bool hasClocks = false;
  };
  // What the logs of a server have shown.
  struct Seen {
    std::uint64_t writeFailures = 0;
    std::uint64_t snapshots = 0;
  };

  static Result<std::unique_ptr<Testbed>> make(const Plan& plan, Trial& trial);
  Testbed(const Plan& plan, Trial& trial, std::unique_ptr<Proxy> proxy);
  ~Testbed();

  // Copies logs, and starts processes. It waits a moment for news. The thread that made the testbed
  // must call it again and again, because a process ends with the thread that started it.
  void tend();
  // Kills all members, and starts none again.
  void close();
  // After close(): leaves each member's files in the folder, also those from an image.
  Result<> keepFolders();

  std::size_t size() const { return slots_.size(); }
  Servers members() const;  // the servers that have one
  std::string clientAddress(std::size_t server) const;
  std::string peerAddress(std::size_t server) const;
  std::filesystem::path data(std::size_t server) const;
  Seen seen(std::size_t server) const;
  Proxy& proxy() const { return *proxy_; }
  const WallClock& clock(std::size_t server) const;  // requires hasClocks
  DiskImage& disk(std::size_t server) const;         // requires hasImages, and lockDisks()
  // For any use of the members' files.
  std::unique_lock<std::mutex> lockDisks() { return std::unique_lock(disksMutex_); }

  // A new member with an empty folder. `flags` say how it finds its cluster.
  void install(std::size_t server, std::vector<std::string> flags);
  // Ends the member for good.
  void retire(std::size_t server);

  // No process starts there between these two. Several faults may hold one server.
  void hold(const Servers& servers);
  void release(const Servers& servers);
  // Both return those that had a process. They do not wait.
  Servers kill(const Servers& servers);
  Servers signal(const Servers& servers, int number);
  void awaitEnd(const Servers& servers) const;  // of killed processes; requires hold()
  bool isListening(std::size_t server) const;

  // Whether the member has a reason to exit. If it does so, it stays down.
  void allowExit(std::size_t server, bool isAllowed);
  // Its last words, after such an exit.
  std::optional<std::string> exitOf(std::size_t server) const;

 private:
  struct Slot;

  Result<> addSlot();
  void start(Slot& slot);
  void readLog(Slot& slot);
  void noteEnd(Slot& slot);

  const Plan plan_;
  Trial& trial_;
  const std::unique_ptr<Proxy> proxy_;
  std::mutex disksMutex_ = {};  // before mutex_
  mutable std::mutex mutex_ = {};
  std::vector<std::unique_ptr<Slot>> slots_;
  bool isClosed_ = false;
};

}  // namespace raft::torment
