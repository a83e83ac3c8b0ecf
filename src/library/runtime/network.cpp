#include "runtime/network.h"

#include <map>
#include <mutex>
#include <optional>
#include <random>

#include "runtime/asio.h"
#include "runtime/connection.h"
#include "runtime/limits.h"
#include "runtime/listener.h"
#include "runtime/threads.h"

namespace raft::runtime {
namespace {

using Ips = Result<std::vector<std::string>>;

class AsioNetwork final : public Network {
 public:
  AsioNetwork(Events& events, Resolve resolve, TlsContext tls, node::OptionNames names)
      : events_(events), resolve_(std::move(resolve)), names_(std::move(names)) {
    if (tls) tls_ = std::make_unique<asio::ssl::context>(tls.release());
    mailbox_->network = this;
  }
  ~AsioNetwork() override { ignoreLookups(); }

  std::error_code listen(const std::vector<tcp::endpoint>& endpoints) {
    return listener_.listen(endpoints);
  }

  void dial(node::LinkId link, const std::string& text) override {
    Connection& connection = add(link, Socket(io_));
    const Result<Address> address = parseMemberAddress(text, names_);
    if (!address) return connection.fail(address.error().message);
    if (address->isNumeric) {
      return connection.connect(*address, endpointsOf({address->host}, address->port));
    }
    auto [lookup, isNew] = lookups_.try_emplace(address->host);
    std::erase_if(lookup->second, [&](const auto& one) { return !links_.contains(one.first); });
    lookup->second.emplace(link, *address);
    if (isNew) lookUp(address->host);
  }

  // The certificate must have the member's name.
  void dialAt(node::LinkId link, const std::string& numeric, const std::string& text) override {
    Connection& connection = add(link, Socket(io_));
    const Result<Address> place = parseMemberAddress(numeric, names_);
    const Result<Address> address = parseMemberAddress(text, names_);
    if (!place || !place->isNumeric || !address) return connection.fail("It is not an IP address");
    connection.connect(*address, endpointsOf({place->host}, place->port));
  }

  std::string ipOf(node::LinkId link) const override {
    const auto found = links_.find(link);
    return found == links_.end() ? "" : found->second->peerIp();
  }

  std::vector<std::string> lastLookupOf(const std::string& text) const override {
    const Result<Address> address = parseMemberAddress(text, names_);
    const auto found = address ? lastLookups_.find(address->host) : lastLookups_.end();
    return found == lastLookups_.end() ? std::vector<std::string>() : found->second;
  }

  void send(node::LinkId link, std::string bytes) override {
    const auto found = links_.find(link);
    if (found != links_.end()) found->second->send(std::move(bytes));
  }

  void close(node::LinkId link) override {
    if (const auto found = links_.extract(link)) found.mapped()->drop();
  }

  void suspendAccepting() override { listener_.suspend(); }
  void resumeAccepting() override { listener_.resume(); }

  SSL_CTX* tls() const override { return tls_ ? tls_->native_handle() : nullptr; }
  // In place, since a connection that is still being dialled points to it.
  void replaceTls(TlsContext context) override { *tls_ = asio::ssl::context(context.release()); }

  void flush() override {
    for (const auto& [link, connection] : links_) connection->flush();
  }

  bool hasUnsent(node::LinkId link) const override {
    const auto found = links_.find(link);
    return found != links_.end() && found->second->unsentBytes() != 0;
  }

  void widen(node::LinkId link) override {
    if (const auto found = links_.find(link); found != links_.end()) found->second->widen();
  }

  void wait(Duration longest) override {
    flush();
    if (longest > Duration::zero()) {
      io_.run_one_for(std::min(longest, maxWait));
      // Looking for further events costs a system call. While they come singly, it seldom looks.
      ++quietWaits_;
      if (quietWaits_ > quietWaitsUntilSampling && quietWaits_ % quietWaitsPerSample != 0) return;
    }
    int events = 0;
    while (events < maxEventsPerWait && io_.poll_one() != 0) ++events;
    if (events > maxEventsOfQuietWait) quietWaits_ = 0;
  }

  void wake() override {
    asio::post(io_, [] {});
  }

  asio::io_context& context() override { return io_; }

  void shutDown() override {
    ignoreLookups();
    listener_.close();
    while (!links_.empty()) close(links_.begin()->first);
  }

 private:
  // A lookup cannot be cancelled, so its thread may outlive the network.
  struct Mailbox {
    std::mutex mutex;
    AsioNetwork* network = nullptr;
  };

  Connection& add(node::LinkId link, Socket socket) {
    Connection::Handlers handlers = {
        .received = [this, link](std::string_view bytes) { events_.received(link, bytes); },
        .closed =
            [this, link](const std::string& why) {
              if (links_.extract(link).mapped()->wasRefused()) events_.refused(link);
              events_.closed(link, why);
            }};
    links_[link] = std::make_shared<Connection>(std::move(socket), tls_.get(), std::move(handlers));
    return *links_[link];
  }

  Listener::Handlers acceptingHandlers() {
    return {
        .accepted = [this](Socket socket) { add(events_.accepted(), std::move(socket)).accept(); },
        .failing =
            [this](std::error_code error) {
              events_.report(node::event::AcceptFailed{error.message()});
            }};
  }

  // Each name has a thread of its own. In Asio's resolver, one that hangs would hold up all.
  void lookUp(const std::string& host) {
    try {
      startThread("raft lookup", nullptr, [mailbox = mailbox_, resolve = resolve_, host] {
        const Ips ips = resolve(host);
        const std::lock_guard lock(mailbox->mutex);
        if (AsioNetwork* network = mailbox->network) {
          asio::post(network->io_, [network, host, ips] { network->resolved(host, ips); });
        }
      }).detach();
    } catch (const std::system_error& error) {
      resolved(host, notDone(error.what()));
    }
  }

  void ignoreLookups() {
    const std::lock_guard lock(mailbox_->mutex);
    mailbox_->network = nullptr;
  }

  void resolved(const std::string& host, const Ips& ips) {
    const auto lookup = lookups_.extract(host);
    if (ips) lastLookups_[host] = *ips;
    for (const auto& [link, address] : lookup.mapped()) {
      const auto found = links_.find(link);
      if (found == links_.end()) continue;
      if (!ips) {
        found->second->fail(ips.error().message);
        continue;
      }
      // An IP address that never answers must not come first at each attempt.
      std::vector<tcp::endpoint> endpoints = endpointsOf(*ips, address.port);
      std::ranges::shuffle(endpoints, random_);
      found->second->connect(address, std::move(endpoints));
    }
  }

  Events& events_;
  Resolve resolve_;
  node::OptionNames names_;
  std::unique_ptr<asio::ssl::context> tls_;
  asio::io_context io_{1};
  asio::executor_work_guard<asio::io_context::executor_type> work_{io_.get_executor()};
  Listener listener_{io_, acceptingHandlers()};
  std::map<node::LinkId, std::shared_ptr<Connection>> links_;
  // The names that are being looked up, each with the links that wait for it.
  std::map<std::string, std::map<node::LinkId, Address>> lookups_;
  std::map<std::string, std::vector<std::string>> lastLookups_;  // by name
  std::shared_ptr<Mailbox> mailbox_ = std::make_shared<Mailbox>();
  std::minstd_rand random_;
  std::uint64_t quietWaits_ = 0;  // in a row
};

Result<std::vector<tcp::endpoint>> endpointsToListenAt(const std::string& text,
                                                       const Network::Resolve& resolve,
                                                       const node::OptionNames& names) {
  const Result<Address> address = parseAddress(text);
  if (!address) return inOption(names, names.listen, address.error());
  if (address->isNumeric) return endpointsOf({address->host}, address->port);
  const Ips ips = resolve(address->host);
  if (ips) return endpointsOf(*ips, address->port);
  return cannotListen("Cannot listen at " + text + ": " + ips.error().message +
                      ". Correct the name, or set " + names.listen +
                      " to an IP address of this machine.");
}

std::unexpected<Error> cannotListenAt(const std::string& where, std::error_code error,
                                      const node::OptionNames& names) {
  const std::string advice =
      isAddressUnavailable(error)
          ? "Correct the address, or set " + names.listen + " to one that this machine has."
      : error.value() == EADDRINUSE ? "Stop the program that has this port, or choose another port."
                                    : "Choose another address.";
  return cannotListen("Cannot listen at " + where + ": " + error.message() + ". " + advice, error);
}

}  // namespace

Result<std::unique_ptr<Network>> Network::open(const Options& options, Events& events,
                                               Resolve resolve) {
  const node::OptionNames& names = options.names;
  const Result<Address> own = parseMemberAddress(options.address, names);
  if (!own) return inOption(names, names.address, own.error());
  Result<TlsContext> tls = TlsContext(nullptr, SSL_CTX_free);
  if (options.tls) tls = loadTls(*options.tls, *own, names.tlsFilePrefix);
  if (!tls) return std::unexpected(tls.error());

  const std::string& where = options.listen.empty() ? options.address : options.listen;
  const auto endpoints = endpointsToListenAt(where, resolve, names);
  if (!endpoints) return std::unexpected(endpoints.error());
  if (!options.tls && !options.insecure && !areLoopback(*endpoints)) {
    return notDone(Error::Code::Insecure,
                   "Other machines can reach " + where + ", and without TLS any of them could " +
                       "read and change the state. Set " + names.tls + ", or " + names.insecure +
                       " if you trust the network.");
  }
  auto network = std::make_unique<AsioNetwork>(events, std::move(resolve), std::move(*tls), names);
  if (const std::error_code error = network->listen(*endpoints)) {
    return cannotListenAt(where, error, names);
  }
  return network;
}

}  // namespace raft::runtime
