#include "torment/proxy.h"

#include <algorithm>
#include <list>
#include <map>
#include <mutex>
#include <thread>
#include <vector>

#include <sys/eventfd.h>
#include <sys/socket.h>

#include "runtime/threads.h"
#include "serve/cluster/ports.h"
#include "torment/proxy_connection.h"
#include "torment/system_error.h"

namespace raft::torment {
namespace {

// The proxy's thread holds the mutex except while it polls, so a call changes the state directly.
class PollingProxy final : public Proxy {
 public:
  PollingProxy(posix::Descriptor wakeup, std::chrono::milliseconds oneWay)
      : wakeup_(std::move(wakeup)), oneWay_(oneWay) {
    thread_ = runtime::startThread("torment proxy", nullptr, [this] { run(); });
  }
  ~PollingProxy() override {
    change([&] { isStopped_ = true; });
    thread_.join();
  }

  // After shutdown(), a socket keeps its port only if it was bound to that port explicitly. So
  // another socket finds a free port first.
  Result<std::uint16_t> add(std::uint64_t member, std::uint16_t realPort) override {
    const posix::Descriptor finder = newProxySocket();
    posix::Descriptor listener = newProxySocket();
    const std::uint16_t port = bindTo(finder, 0);
    if (port == 0 || bindTo(listener, port) == 0 || ::listen(listener.get(), SOMAXCONN) != 0) {
      return systemError("open a port of the proxy");
    }
    remove(member);
    change([&] { members_[member] = {std::move(listener), serve::loopbackAt(port), realPort}; });
    return port;
  }

  void remove(std::uint64_t member) override {
    setRunning(member, false);  // a socket that is being polled outlives its descriptor
    change([&] {
      members_.erase(member);
      links_.remove_if([&](const Link& it) { return it.to == member || it.from == member; });
      const auto isOwn = [&](const auto& it) {
        return it.first.first == member || it.first.second == member;
      };
      std::erase_if(faults_, isOwn);
      std::erase_if(rates_, isOwn);
    });
  }

  void setRunning(std::uint64_t member, bool isRunning) override {
    change([&] {
      const auto found = members_.find(member);
      if (found == members_.end()) return;
      const int listener = found->second.listener.get();
      if (!isRunning) ::shutdown(listener, SHUT_RD);
      found->second.listens = isRunning && ::listen(listener, SOMAXCONN) == 0;
    });
  }

  void cut(std::uint64_t from, std::uint64_t to) override {
    change([&] {
      if (areKnown(from, to)) faults_[{from, to}].isCut = true;
    });
  }

  void delay(std::uint64_t from, std::uint64_t to, std::chrono::milliseconds by) override {
    change([&] {
      if (areKnown(from, to)) faults_[{from, to}].delay = by;
    });
  }

  void limit(std::uint64_t from, std::uint64_t to, std::uint64_t bytesPerSecond) override {
    change([&] {
      if (areKnown(from, to)) rates_[{from, to}] = bytesPerSecond;
    });
  }

  void reset(std::uint64_t from, std::uint64_t to) override {
    change([&] { setReset(from, to, true); });
  }

  void heal(std::uint64_t from, std::uint64_t to) override {
    change([&] {
      faults_.erase({from, to});
      setReset(from, to, false);
    });
  }

  void healAll() override {
    change([&] {
      faults_.clear();
      for (Link& link : links_) {
        for (const Side side : sides) link.connection.resetWithNextBytes(side, false);
      }
    });
  }

  Counts counts() override {
    const std::lock_guard lock(mutex_);
    return counts_;
  }

 private:
  using Clock = ProxyConnection::Clock;
  using Side = ProxyConnection::Side;
  static constexpr std::array sides = {Side::Dialler, Side::Listener};

  struct Port {
    posix::Descriptor listener = {};
    std::string address = {};
    std::uint16_t realPort = 0;
    bool listens = true;
  };
  struct Link {
    ProxyConnection connection;
    std::uint64_t to = 0;
    std::optional<std::uint64_t> from = {};  // unknown until the Hello; no fault applies then
  };

  // Returns the port, or 0.
  static std::uint16_t bindTo(const posix::Descriptor& socket, std::uint16_t port) {
    const int on = 1;
    sockaddr_in endpoint = loopbackEndpoint(port);
    auto* address = reinterpret_cast<sockaddr*>(&endpoint);
    socklen_t size = sizeof endpoint;
    const bool isBound =
        socket && ::setsockopt(socket.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) == 0 &&
        ::bind(socket.get(), address, size) == 0 &&
        ::getsockname(socket.get(), address, &size) == 0;
    return isBound ? ntohs(endpoint.sin_port) : 0;
  }

  template <class Action>
  void change(Action action) {
    const std::lock_guard lock(mutex_);
    action();
    ::eventfd_write(wakeup_.get(), 1);
  }

  bool areKnown(std::uint64_t from, std::uint64_t to) const {
    return members_.contains(from) && members_.contains(to);
  }

  void setReset(std::uint64_t from, std::uint64_t to, bool isWanted) {
    for (Link& it : links_) {
      if (it.from == from && it.to == to) it.connection.resetWithNextBytes(Side::Dialler, isWanted);
      if (it.from == to && it.to == from)
        it.connection.resetWithNextBytes(Side::Listener, isWanted);
    }
  }

  void run() {
    std::unique_lock lock(mutex_);
    while (!isStopped_) {
      std::vector<pollfd> sockets = wanted();
      const int timeout = millisecondsToWait();
      lock.unlock();
      ::poll(sockets.data(), sockets.size(), timeout);
      lock.lock();
      std::erase_if(sockets, [](const pollfd& each) { return each.revents == 0; });
      serve(sockets);
    }
  }

  std::vector<pollfd> wanted() const {
    std::vector<pollfd> sockets = {{wakeup_.get(), POLLIN, 0}};
    for (const auto& [member, port] : members_) {
      if (port.listens) sockets.push_back({port.listener.get(), POLLIN, 0});
    }
    for (const Link& link : links_) {
      for (const Side side : sides) sockets.push_back(link.connection.wanted(side));
    }
    return sockets;
  }

  int millisecondsToWait() const {
    const Clock::time_point now = Clock::now();
    Clock::time_point end = now + std::chrono::minutes(1);
    for (const Link& link : links_) {
      end = std::clamp(link.connection.nextDue().value_or(end), now, end);
    }
    return static_cast<int>(std::chrono::ceil<std::chrono::milliseconds>(end - now).count());
  }

  // A number in `ready` may belong to another socket by now. That does no harm: no call waits.
  void serve(const std::vector<pollfd>& ready) {
    const auto isReady = [&](int number) { return std::ranges::count(ready, number, &pollfd::fd); };
    eventfd_t ignored = 0;
    if (isReady(wakeup_.get())) ::eventfd_read(wakeup_.get(), &ignored);
    for (const auto& [member, port] : members_) {
      if (!isReady(port.listener.get())) continue;
      posix::Descriptor socket(
          ::accept4(port.listener.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
      if (socket) links_.push_back({{std::move(socket), port.realPort, counts_}, member});
    }
    for (Link& link : links_) {
      applyFaults(link);
      for (const Side side : sides) {
        if (isReady(link.connection.wanted(side).fd)) link.connection.receive(side);
      }
      if (!link.from) identify(link);
      link.connection.deliver();
    }
    links_.remove_if([](const Link& link) { return link.connection.isOver(); });
  }

  void identify(Link& link) const {
    for (const auto& [member, port] : members_) {
      if (port.address == link.connection.diallerAddress()) link.from = member;
    }
    applyFaults(link);
  }

  void applyFaults(Link& link) const {
    if (!link.from) return;
    const auto faultsOf = [&](std::uint64_t from, std::uint64_t to) {
      const auto found = faults_.find({from, to});
      auto faults = found == faults_.end() ? ProxyConnection::Faults() : found->second;
      if (const auto rate = rates_.find({from, to}); rate != rates_.end()) {
        faults.bytesPerSecond = rate->second;
      }
      faults.latency = oneWay_;
      return faults;
    };
    const std::uint64_t from = *link.from;
    link.connection.setFaults(Side::Dialler, faultsOf(from, link.to));
    link.connection.setFaults(Side::Listener, faultsOf(link.to, from));
  }

  const posix::Descriptor wakeup_;  // ends the poll after a change
  const std::chrono::milliseconds oneWay_;
  std::mutex mutex_;
  bool isStopped_ = false;
  Counts counts_;
  std::map<std::uint64_t, Port> members_;
  std::map<std::pair<std::uint64_t, std::uint64_t>, ProxyConnection::Faults> faults_;
  std::map<std::pair<std::uint64_t, std::uint64_t>, std::uint64_t> rates_;
  std::list<Link> links_;
  runtime::Thread thread_;
};

}  // namespace

Result<std::unique_ptr<Proxy>> Proxy::start(std::chrono::milliseconds oneWay) {
  posix::Descriptor wakeup(::eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC));
  if (!wakeup) return systemError("start the proxy");
  return std::make_unique<PollingProxy>(std::move(wakeup), oneWay);
}

}  // namespace raft::torment
