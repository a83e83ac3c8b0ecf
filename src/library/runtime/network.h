// The connections of a member, by TCP with or without TLS. The event loop blocks in wait().
#pragma once
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "node/host.h"
#include "node/result.h"
#include "runtime/address.h"
#include "runtime/asio_fwd.h"
#include "runtime/options.h"
#include "runtime/tls.h"

namespace raft::runtime {

// One thread at a time calls it, except for wake().
class Network {
 public:
  // As in node::Node and node::Host. Only wait() calls these.
  class Events {
   public:
    virtual ~Events() = default;
    virtual node::LinkId accepted() = 0;
    virtual void received(node::LinkId link, std::string_view bytes) = 0;
    virtual void closed(node::LinkId link, const std::string& why) = 0;
    virtual void refused(node::LinkId /*link*/) {}
    virtual void report(const node::Event& event) = 0;
  };
  using Resolve = std::function<Result<std::vector<std::string>>(const std::string& host)>;

  // Listens as `address`, `listen`, `tls` and `insecure` say. `events` must outlive the network.
  static Result<std::unique_ptr<Network>> open(const Options& options, Events& events,
                                               Resolve resolve = resolveHost);
  virtual ~Network() = default;

  // As in node::Host. What is sent between two waits leaves together, at the next wait() or
  // flush().
  virtual void dial(node::LinkId link, const std::string& address) = 0;
  virtual void send(node::LinkId link, std::string bytes) = 0;
  virtual void close(node::LinkId link) = 0;
  virtual void flush() = 0;
  virtual bool hasUnsent(node::LinkId link) const = 0;
  virtual void widen(node::LinkId link) = 0;
  virtual std::string ipOf(node::LinkId link) const = 0;
  virtual std::vector<std::string> lastLookupOf(const std::string& address) const = 0;
  virtual void dialAt(node::LinkId link, const std::string& numeric,
                      const std::string& address) = 0;

  // Meanwhile, other members' connections wait in the system's queue.
  virtual void suspendAccepting() = 0;
  virtual void resumeAccepting() = 0;

  // The context for new connections, or null without TLS. Only one with TLS may get another. Open
  // connections keep theirs.
  virtual SSL_CTX* tls() const = 0;
  virtual void replaceTls(TlsContext context) = 0;

  // Waits at most that long for an event or a wake(), and handles the events that are ready. It
  // returns after a bounded number of them, and passes their exceptions on.
  virtual void wait(Duration longest) = 0;
  // Ends the present or the next wait(). Any thread may call it, also after shutDown().
  virtual void wake() = 0;
  // wait() also handles the events of other sockets of this context.
  virtual asio::io_context& context() = 0;
  // Closes the port and all connections. No wait() may follow.
  virtual void shutDown() = 0;
};

}  // namespace raft::runtime
