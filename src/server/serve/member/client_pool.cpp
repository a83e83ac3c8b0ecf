#include "serve/member/client_pool.h"

#include <format>

#include "serve/member/backup_streams.h"

namespace raft::serve {
namespace {

constexpr std::string_view tooManyClients = "-ERR max number of clients reached\r\n";
constexpr std::string_view loginIsLate =
    "-NOAUTH This connection did not authenticate in time.\r\n";

}  // namespace

ClientPool::ClientPool(Host& host, ClientConnection::Shared& shared, ServerStats& stats,
                       const ServerSettings& settings)
    : host_(host),
      shared_(shared),
      stats_(stats),
      maxClients_(settings.maxClients),
      idleTimeout_(settings.idleSeconds()),
      budget_(shared.service.limits, [this] { resumeWaiting(); }, settings.budgets) {
  shared_.budget = &budget_;
  shared_.loggedIn = std::bind_front(&ClientPool::admit, this);
  shared_.done = std::bind_front(&ClientPool::remove, this);
  shared_.service.closed = [this](std::uint64_t id) { clients_.at(id).proceed(); };
  shared_.service.describe = [this](std::uint64_t id) { return clients_.at(id).describe(); };
  // After the member's turn, which may have applied a request of the client that it has not yet
  // answered. The messages of that request follow its reply.
  shared_.service.census.onReported = [this](std::uint64_t id) {
    host_.post([this, id] {
      if (clients_.contains(id)) clients_.at(id).proceed();
    });
  };
  redis::Statistics& statistics = shared_.service.statistics;
  statistics.slowLog.threshold = settings.slowLogThreshold;
  statistics.slowLog.wallClock = [&host] { return host.wallClock(); };
  statistics.onReset = [this] { stats_.reset(shared_.service); };
  redis::pubsub::Broker& broker = shared_.service.broker;
  broker.maxUnreadBytes = shared_.service.limits.replyBytes;
  broker.maxHeldBytes = budget_.limit() / messageBufferDivisor;
  broker.onTurnBegun = [this] { host_.post([this] { serveSubscribers(); }); };
}

void ClientPool::disconnectAll() {
  for (auto& [id, client] : clients_) client.disconnect();
}

Result<> ClientPool::listen() {
  using enum Host::PortKind;
  auto clients = host_.listen(Clients, std::bind_front(&ClientPool::accept, this, Clients));
  if (!clients) return std::unexpected(clients.error());
  listener_ = std::move(*clients);
  auto sentinel = host_.listen(Sentinel, std::bind_front(&ClientPool::accept, this, Sentinel));
  if (!sentinel) return std::unexpected(sentinel.error());
  sentinelListener_ = std::move(*sentinel);
  sentinelListener_->refuse();
  return {};
}

void ClientPool::openSentinelPort() {
  if (sentinelPort_ == PortState::Open) return;
  const std::error_code error = sentinelListener_->reopen();
  if (error && sentinelPort_ == PortState::Closed) {
    host_.log({"connection", "acceptFailed",
               "This member cannot open the port of --sentinel-listen: " + error.message() +
                   ". Stop the program that has this port. The member keeps trying."});
  }
  sentinelPort_ = error ? PortState::CannotOpen : PortState::Open;
  updateListener();
}

void ClientPool::closeSentinelPort() {
  if (std::exchange(sentinelPort_, PortState::Closed) == PortState::Open)
    sentinelListener_->refuse();
}

void ClientPool::accept(Host::PortKind port, const ClientConnection::Transport& transport) {
  if (admitted_ >= maxClients_) {
    ++stats_.refusedConnections;
    return transport.refuse(tooManyClients);
  }
  if (isFull()) dropOldestStranger(loginIsLate);
  const std::uint64_t id = idOffset_ + ++stats_.connections;
  strangers_.emplace(id, ticks_);
  clients_.try_emplace(id, shared_, id, transport);
  shared_.service.sessions.at(id)->subscriber.isAtSentinelPort = port == Host::PortKind::Sentinel;
  clients_.at(id).start();
  updateListener();
}

void ClientPool::admit(std::uint64_t id) {
  strangers_.erase(id);
  ++admitted_;
  while (admitted_ >= maxClients_ && !strangers_.empty()) dropOldestStranger(tooManyClients);
  updateListener();
}

void ClientPool::remove(std::uint64_t id) {
  if (clients_.at(id).hasLoggedIn()) --admitted_;
  strangers_.erase(id);
  shared_.backups->cancel(id);
  host_.post([this, id] { clients_.erase(id); });
  updateListener();
}

void ClientPool::dropStranger(std::uint64_t id, std::string_view error) {
  ++shared_.dropped.strangers;
  strangers_.erase(id);
  clients_.at(id).drop(error);
}

void ClientPool::dropOldestStranger(std::string_view error) {
  const std::uint64_t id = strangers_.begin()->first;
  dropStranger(id, clients_.at(id).isGuest() ? tooManyClients : error);
}

void ClientPool::dropLateStrangers() {
  while (true) {
    const auto next = strangers_.upper_bound(lastLateId_);
    if (next == strangers_.end() || (ticks_ - next->second) * tickInterval <= maxLoginTime) return;
    lastLateId_ = next->first;
    if (!clients_.at(lastLateId_).isGuest()) dropStranger(lastLateId_, loginIsLate);
  }
}

bool ClientPool::hasOldestStrangerHad(Duration time) const {
  return !strangers_.empty() && (ticks_ - strangers_.begin()->second) * tickInterval > time;
}

void ClientPool::updateListener() {
  const bool mustWait = isFull() && !hasOldestStrangerHad(minLoginTime);
  mustWait ? listener_->suspend() : listener_->resume();
  if (sentinelPort_ != PortState::Open) return;
  mustWait ? sentinelListener_->suspend() : sentinelListener_->resume();
}

void ClientPool::tick() {
  ++ticks_;
  dropLateStrangers();
  updateListener();
  dropSlowClients();
  noteMemoryLimit();
  if (ticks_ % (std::chrono::seconds(1) / tickInterval) != 0) return;
  logLimitErrors();
  for (auto& [id, client] : clients_) client.checkForStall();
  if (idleTimeout_.count() == 0) return;
  for (auto& [id, client] : clients_) client.checkForIdleness(idleTimeout_);
}

void ClientPool::logLimitErrors() {
  const redis::Statistics& statistics = shared_.service.statistics;
  const std::uint64_t before = std::exchange(loggedLimitErrors_, statistics.limitErrors);
  if (before == statistics.limitErrors) return;
  host_.log({"other", "limitReached",
             std::format("This member has refused {} of its clients' commands, scripts or "
                         "transactions at a limit. The last one got: {}",
                         statistics.limitErrors - before, statistics.lastLimitError)});
}

void ClientPool::noteMemoryLimit() {
  if (!shared_.service.statistics.hasRefusedForMemory) return;
  if (std::exchange(hasLoggedMemoryLimit_, true)) return;
  host_.log(
      {"other", "memoryLimitReached",
       std::format(
           "This member has refused a write with OOM: the memory limit is {} bytes. Delete keys, "
           "or override --max-memory with CONFIG SET maxmemory. Further refusals are not logged.",
           shared_.service.memoryLimit())});
}

void ClientPool::dropSlowClients() {
  std::multimap<std::uint64_t, std::uint64_t, std::greater<>> slow;  // ids, by their bytes
  for (auto& [id, holder] : budget_.holders()) {
    if (!clients_.at(id).waitsForMember() &&
        std::cmp_greater(++holder.slowTicks, maxSlowTime / tickInterval)) {
      slow.emplace(holder.bytes, id);
    }
  }
  for (const auto& [bytes, id] : slow) {
    if (!budget_.isCrowded()) return;
    if (!budget_.isFull() && clients_.at(id).hasMovedBytesWithin(maxSlowTime)) continue;
    // The page shows the log, so this names no address.
    host_.log(
        {"connection", "slowClientDropped",
         std::format(
             "Client {} is closed: it is slow to read or to send, and holds {} KiB of the {} MiB "
             "that all clients' buffers may have. A higher --max-reply raises that limit.",
             id, (bytes + budget_.freeBytes()) >> 10, budget_.limit() >> 20)});
    ++shared_.dropped.slow;
    strangers_.erase(id);
    clients_.at(id).drop({});
  }
}

// Runs after the member's turn, so the messages of that turn share a write.
void ClientPool::serveSubscribers() {
  std::map<redis::pubsub::Loss, std::uint64_t> losses;
  for (const std::uint64_t id : shared_.service.broker.endTurn()) {
    const auto found = clients_.find(id);
    if (found == clients_.end()) continue;
    if (const auto loss = found->second.loss()) ++losses[*loss];
    found->second.proceed();
  }
  for (const auto& [loss, subscribers] : losses) noteLoss(loss, subscribers);
}

void ClientPool::noteLoss(redis::pubsub::Loss loss, std::uint64_t subscribers) {
  const auto note = [this, subscribers](std::uint64_t& counter, const char* why) {
    counter += subscribers;
    host_.log({"connection", "subscribersDropped",
               std::format("This member closes {} of its subscribers: {}", subscribers, why)});
  };
  using enum redis::pubsub::Loss;
  switch (loss) {
    case Slow:
      return note(shared_.dropped.slow,
                  "their unread messages are too large. A higher --max-reply raises that limit.");
    case Pattern:
      return note(
          shared_.dropped.patterns,
          "their patterns take too long to match. Use fewer, or prefix patterns such as `news.*`.");
    case Revoked:
      return note(shared_.dropped.revoked, "their users have lost the right to a subscription.");
    case Snapshot:
      return note(shared_.dropped.snapshots,
                  "it has loaded a snapshot, so they may have missed messages.");
  }
}

void ClientPool::resumeWaiting() {
  if (shared_.waitingForRoom.empty()) return;
  host_.post([this, ids = std::exchange(shared_.waitingForRoom, {})] {
    for (const std::uint64_t id : ids) {
      if (const auto found = clients_.find(id); found != clients_.end()) found->second.resume();
    }
  });
}

}  // namespace raft::serve
