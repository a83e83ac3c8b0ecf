// The interface between a node and its environment. The runtime implements it with sockets and
// threads, and the simulator with seeded random choices.
#pragma once
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "node/event.h"
#include "node/service_settings.h"
#include "raft/server.h"
#include "wal/error.h"

namespace raft::node {

// Identifies a connection. The node assigns ids from 1 on, and never reuses one.
using LinkId = std::uint64_t;

// A background thread. Each runs its jobs in order, concurrently with the node and the others.
enum class Worker : std::uint8_t {
  Log,       // writes and syncs the log
  Machine,   // saves and loads the state machine
  Transfer,  // reads and writes snapshot blocks for transfers
};

struct DiskUsage {
  std::uint64_t bytes = 0;  // the size of the data folder
  std::uint64_t freeBytes = 0;
  std::uint64_t totalBytes = 0;  // the size of the disk; 0: unknown
  std::uint64_t freeInodes = UINT64_MAX;
};

// No function here calls back into the node. The host delivers results later, one at a time.
class Host {
 public:
  virtual ~Host() = default;

  // Monotonic time.
  virtual Time now() = 0;
  // Wall-clock time since 1970. It may jump.
  virtual Duration wallTime() = 0;

  // Opens a connection. The host reports a failure through Node::closed().
  virtual void dial(LinkId link, const std::string& address) = 0;
  // The bytes arrive in order, or the connection closes. The node may send while it is still
  // connecting. The host closes a connection with more than maxUnsentBytes.
  virtual void send(LinkId link, std::string bytes) = 0;
  // Drops the unsent bytes. The host delivers nothing more for that link.
  virtual void close(LinkId link) = 0;

  // Runs `work` on the worker, and afterwards `then` on the node's thread.
  virtual void run(Worker worker, std::function<void()> work, std::function<void()> then) = 0;

  // Within the `then` of a job of the log: when its work has ended.
  virtual Time logWorkEndedAt() { return now(); }

  // Logs an event for the operator.
  virtual void report(const Event& event) = 0;
  // Returns the last measurement, without waiting for the disk.
  virtual DiskUsage diskUsage() { return {}; }
  // For checkers: the node's server has started, or has taken a step.
  virtual void started(const Server&) {}
  virtual void stepped(const Input&, const Effects&, const Server&) {}
  // Whether stepped() needs the facts of each step. These tell who leads, so the node then reports
  // no LeaderElected.
  virtual bool wantsFacts() const { return false; }
  // The node may be busy for long. What it has sent must leave now, as far as the sockets take it.
  virtual void flush() {}
  // Whether bytes for that connection still wait in this process.
  virtual bool hasUnsent(LinkId) { return false; }
  // That connection should keep as many bytes in flight as the system allows.
  virtual void widen(LinkId) {}

  // Whether new members must prove a password. It may change at any time.
  virtual bool hasPassword() const { return false; }
  // Whether each connection has shown a certificate of the members' CA.
  virtual bool checksCertificates() const { return false; }
  // A message authentication code of the text, with the password as its key. Empty without one.
  virtual std::string sign(std::string_view /*text*/) { return {}; }
  // The same for each valid password. A rotation has two.
  virtual std::vector<std::string> signWithEach(std::string_view text) { return {sign(text)}; }
  // The same for each of ServiceSettings::clientPasswords.
  virtual std::vector<std::string> signAsClient(std::string_view /*text*/) { return {}; }
  // Bytes that nobody can predict. With a password, they must not be empty.
  virtual std::string nonce() { return {}; }

  // The IP address at the other end of an open connection. Empty if it is unknown.
  virtual std::string ipOf(LinkId) { return {}; }
  // The IP addresses that the name in this address had when dial() last looked it up.
  virtual std::vector<std::string> lastLookupOf(const std::string& /*address*/) { return {}; }
  // As dial(), for the member with that address, but at `numeric`, which needs no name service.
  virtual void dialAt(LinkId link, const std::string& numeric, const std::string& /*address*/) {
    dial(link, numeric);
  }

  // Monotonic time that also passes while the machine is suspended. It has its own origin.
  virtual Time bootTime() { return now(); }

  const Budgets& budgets() const { return serviceSettings.budgets; }
  // Whether the member's password is the admin password of its service.
  bool hasAdminPassword() const { return serviceSettings.clientPasswords != nullptr; }

  // The host sets these before it opens the node.
  ServiceSettings serviceSettings;
};

inline void reportDiskFailure(Host& host, event::DiskFailed::Operation operation,
                              const wal::Error& error) {
  host.report(
      event::DiskFailed{operation, error.message, error.code == wal::Error::Code::DiskFull});
}

}  // namespace raft::node
