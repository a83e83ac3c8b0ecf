#include "serve/member/server.h"

#include <atomic>
#include <filesystem>
#include <future>
#include <optional>
#include <random>

#include "redis/eviction.h"
#include "runtime/listener.h"
#include "runtime/loop_service.h"
#include "runtime/rescue.h"
#include "runtime/system.h"
#include "runtime/threads.h"
#include "serve/admin/folder_text.h"
#include "serve/http/monitor.h"
#include "serve/limits.h"
#include "serve/member/backup_streams.h"
#include "serve/member/blocked_clients.h"
#include "serve/member/census_reports.h"
#include "serve/member/client_pool.h"
#include "serve/member/credentials.h"
#include "serve/member/endpoints.h"
#include "serve/member/failover.h"
#include "serve/member/info.h"
#include "serve/member/log.h"
#include "serve/member/long_reads.h"
#include "serve/member/memory_bound.h"
#include "serve/member/memory_notices.h"
#include "serve/member/reclaimer.h"
#include "serve/member/write_gate.h"

namespace raft::serve {

namespace {

// Once it has started, all but the destructor, status() and reload() runs on the member's loop.
class RunningStoreServer final : public StoreServer, private runtime::LoopService {
 public:
  RunningStoreServer(ServerSettings settings, Endpoints endpoints, Endpoints sentinelEndpoints,
                     std::unique_ptr<asio::ssl::context> tls)
      : settings_(std::move(settings)),
        endpoints_(std::move(endpoints)),
        sentinelEndpoints_(std::move(sentinelEndpoints)),
        tls_(std::move(tls)) {
    shared_.service.scripts = settings_.scripts;
    shared_.service.admitsGuests = settings_.sentinelNoPassword;
    shared_.service.limits = settings_.limits;
    shared_.service.configuration = configParameters(settings_);
    shared_.service.info = [this] { return info(); };
    shared_.service.majority = [this] { return majorityOf(shared_.member->status()); };
    setPasswords(shared_.service, settings_.password, settings_.adminPassword);
    shared_.service.whyNotInForce = std::bind_front(&RunningStoreServer::whyNotInForce, this);
    shared_.service.isLoading = [this] { return peek_() == nullptr; };
    shared_.service.data = [this] {
      return peekAtStore() != nullptr ? &peekAtStore()->data() : nullptr;
    };
    shared_.service.whyTooMuchMemory = [this](std::uint64_t wanted) {
      return whyTooMuchMemory(shared_.member->status(), shared_.service.memoryLimit(), wanted);
    };
    observeMessages();
    shared_.tls = tls_.get();
    if (tls_) certificates = runtime::validitiesOf(tls_->native_handle(), settings_.tls);
    shared_.random.seed = std::random_device()();
  }
  RunningStoreServer(const RunningStoreServer&) = delete;
  ~RunningStoreServer() override {
    if (member_) member_->stop();
  }

  Result<> start() {
    const auto make = [this] {
      return std::make_unique<machine::MachineOf<redis::Store>>(
          [this] { return redis::Store(&observer_); });
    };
    Options options = settings_.member;
    if (!settings_.http.empty()) {
      Result<std::unique_ptr<HttpServer>> http = HttpServer::open(settings_.http);
      if (!http) return std::unexpected(http.error());
      std::vector<std::string> hosts = settings_.httpHosts;
      hosts.insert(hosts.end(), {settings_.http, settings_.listen, settings_.advertised.clients,
                                 options.address, options.listen});
      monitor_ = std::make_unique<Monitor>(std::move(*http), std::move(hosts));
      monitor_->isReadyOnlyAsVoter = !options.bootstrap.empty();
      options.listener = meter_ = std::make_shared<StepMeter>(options.listener);
    }
    options.onEvent = [this, next = options.onEvent](const node::Event& event) {
      noteRoom(event);
      // Unlike the store's load(), this event runs on the loop, and still before the next entry.
      if (std::holds_alternative<node::event::SnapshotLoaded>(event)) {
        shared_.service.broker.onSnapshotLoaded();
        shared_.service.census.onSnapshotLoaded();
        observer_.onAllKeysChanged();
      }
      if (next) next(event);
    };
    auto member = runtime::openWithService(options, make, this);
    // The port for members is opened before attach().
    if (!member && shared_.member == nullptr)
      return std::unexpected(withPeerFlag(member.error(), options));
    if (!member) return std::unexpected(member.error());
    member_ = std::move(*member);
    if (monitor_) monitor_->start(*member_);
    hasStarted_ = true;
    return {};
  }

  Status status() const override { return member_->status(); }

  // The members' files are the last that can fail, so either all changes or nothing does.
  Result<> reload(const ClientCredentials& fresh) override {
    const auto outcome = std::make_shared<std::promise<Result<>>>();
    const auto install = [this, fresh, outcome](const Result<>& reloaded) {
      if (!reloaded) return outcome->set_value(reloaded);
      setPasswords(shared_.service, fresh.password, fresh.adminPassword);
      shared_.member->setPassword(shared_.service.password);
      if (tls_) {
        *tls_ = std::move(*fresh.tls);
        certificates = runtime::validitiesOf(tls_->native_handle(), settings_.tls);
      }
      outcome->set_value({});
    };
    member_->reloadTls(install, {});
    return outcome->get_future().get();
  }

 private:
  Result<> attach(asio::io_context& loop, runtime::Member& member, GetMachine peek,
                  GetTime time) override {
    shared_.member = &member;
    shared_.writes = &writes_.emplace(member, shared_.service.whyNoRoom);
    shared_.writes->freeDiskBytes = [this] {
      std::error_code ignored;  // the result is then the maximum
      return std::filesystem::space(settings_.member.data, ignored).available;
    };
    peek_ = std::move(peek);
    shared_.clusterTime = [time = std::move(time)] {
      return std::chrono::floor<std::chrono::milliseconds>(time()).count();
    };
    clients_ = std::make_unique<ClientPool>(loop, shared_, stats_, settings_);
    if (const std::error_code error = clients_->listen(endpoints_)) {
      return cannotListenForClients("--listen", settings_.listen, error);
    }
    if (const std::error_code error = clients_->bindSentinelPort(sentinelEndpoints_)) {
      return cannotListenForClients("--sentinel-listen", settings_.sentinelListen, error);
    }
    failover_ = std::make_unique<Failover>(settings_, shared_, *clients_);
    timer_ = std::make_unique<asio::steady_timer>(loop);
    scheduleTick();
    prepareThreads(loop);
    prepareWaiting(loop);
    reclaimer_ = std::make_unique<Reclaimer>(
        loop, member, static_cast<LoopService&>(*this), [this] { return peekAtStore(); },
        settings_.member.snapshotAfterBytes);
    return {};
  }

  void observeMessages() {
    using redis::pubsub::Broker;
    observer_.onPublish = std::bind_front(&Broker::publish, &shared_.service.broker);
    observer_.onShardPublish = std::bind_front(&Broker::publishToShard, &shared_.service.broker);
    observer_.onCensus = std::bind_front(&redis::pubsub::Census::onReport, &shared_.service.census);
    observer_.onLookups = std::bind_front(&ServerStats::addLookups, &stats_);
    observer_.onExpired = [this] { ++stats_.expiredKeys; };
    observer_.onEvicted = [this] { ++stats_.evictedKeys; };
  }

  // The store applies entries only on the loop.
  void prepareWaiting(asio::io_context& loop) {
    blocked_ = std::make_unique<BlockedClients>(
        loop, shared_, *clients_, [this] { return peekAtStore(); }, settings_.member.timeout);
    redis::Waiters* waiters = shared_.service.waiters;
    observer_.onKeyChanged = [waiters](std::string_view key) { waiters->onKeyChanged(key); };
    observer_.onAllKeysChanged = [waiters] { waiters->onAllKeysChanged(); };
  }

  void prepareThreads(asio::io_context& loop) {
    const auto post = [&loop](std::function<void()> work) { asio::post(loop, std::move(work)); };
    census_ = std::make_unique<CensusReports>(*shared_.member, shared_.service.census, post);
    backups_ = std::make_unique<BackupStreams>(post);
    shared_.backups = backups_.get();
    longReads_ =
        std::make_unique<LongReads>(*shared_.member, shared_.clusterTime, shared_.random, post);
    shared_.longReads = longReads_.get();
  }

  // A restore follows the binding of the ports, so that a port in use leaves no new cluster behind.
  Result<> prepareFolder() const override {
    if (settings_.restore.empty()) return {};
    const auto target = runtime::examineTarget(settings_.restore, settings_.member.data);
    if (target == runtime::RestoreTarget::NoMember && settings_.restoreAwaitsBootstrap) return {};
    if (target == runtime::RestoreTarget::Restored ||
        (target == runtime::RestoreTarget::Other && !settings_.member.bootstrap.empty())) {
      writeLog({"other", "restoreSkipped",
                "This member skips --restore: " + settings_.member.data +
                    " belongs to a cluster already. A restore needs empty data directories."});
      return {};
    }
    machine::MachineOf<redis::Store> store;
    const auto restored = runtime::restoreBackup(settings_.restore, settings_.member,
                                                 [&]() -> auto& { return store; });
    if (!restored) return std::unexpected(restored.error());
    writeLog({"other", "backupRestored",
              "Restored " + backupSummary(restored->backup) + ", as the new cluster " +
                  clusterIdText(restored->cluster) + "."});
    return {};
  }

  void adjust(node::ServiceSettings& settings) const override {
    settings.bootstrapsFromBackup = !settings_.restore.empty();
    settings.reservedEntryBytes = node::maxCommandBytes;
    settings.isQuick = redis::isQuickRequest;
    settings.hasWatchers = [&service = shared_.service] {
      return service.broker.hasSubscriptions() || service.waiters->blockedCount() != 0;
    };
  }

  void onLeaderChanged() override { failover_->announce(); }
  bool prepareStop() override { return blocked_->prepareStop(); }

  void detach() override {
    timer_.reset();
    census_.reset();
    reclaimer_.reset();
    backups_.reset();
    longReads_.reset();
    if (clients_) clients_->disconnectAll();
    clients_.reset();
    blocked_.reset();
  }

  void noteRoom(const node::Event& event) {
    const auto* raised = std::get_if<node::event::AlarmRaised>(&event);
    const auto* cleared = std::get_if<node::event::AlarmCleared>(&event);
    std::string& why = shared_.service.whyNoRoom;
    if (raised != nullptr && raised->code == Error::Code::NoRoom) why = raised->cause;
    if (cleared != nullptr && cleared->code == Error::Code::NoRoom) why.clear();
  }

  void scheduleTick() {
    timer_->expires_after(tickInterval);
    timer_->async_wait([this](std::error_code) {
      scheduleTick();
      watchMemory();
      freeKeys();
      if (monitor_) hasStarted_ ? publishSample() : monitor_->beginAnswering();
      clients_->tick();
      shared_.writes->tick();
      failover_->tick();
      blocked_->tick();
      census_->tick();
      stats_.sampleRates(shared_.service);
    });
  }

  // While another thread loads the store, the sample keeps its last values.
  void watchMemory() {
    const machine::Machine* machine = peek_();
    if (machine == nullptr) return;
    const redis::Dataset& data = storeOf(*machine).data();
    sample_.keys = data.keyCount();
    sample_.dataBytes = data.countedBytes(machine->version);
    sample_.evictableBytes = redis::evictableBytes(data);
    sample_.maxDataBytes = shared_.service.memoryLimit();
    stats_.peakDataBytes = std::max(stats_.peakDataBytes, sample_.dataBytes);
    memoryNotices_.update(data, machine->version);
  }

  // Only an entry expires or evicts keys. So if no client writes, the leader proposes an empty
  // request.
  void freeKeys() {
    const redis::Store* store = peekAtStore();
    if (isFreeingKeys_ || store == nullptr) return;
    const redis::Dataset& data = store->data();
    const bool hasExpired = data.nextDeadline() < std::max(shared_.clusterTime(), data.now());
    if (!hasExpired && !redis::needsEviction(data, settings_.limits)) return;
    if (shared_.member->status().role != RoleName::Leader) return;
    isFreeingKeys_ = true;
    const auto done = [this](const Result<std::string>& answer) {
      isFreeingKeys_ = false;
      if (answer && answer->empty()) freeKeys();  // one entry frees a limited number of keys
    };
    shared_.writes->add({.request = redis::beginRequest({.limits = settings_.limits}),
                         .priority = redis::WritePriority::Expiry,
                         .done = done});
  }

  void publishSample() {
    sample_.expiredKeys = stats_.expiredKeys;
    sample_.evictedKeys = stats_.evictedKeys;
    sample_.steps = meter_->counts();
    sample_.failed = shared_.failed;
    sample_.requests = shared_.requests.count;
    sample_.requestTime = shared_.requests.time;
    sample_.clients = clients_->size();
    sample_.blockedClients = shared_.service.waiters->blockedCount();
    sample_.unreadMessageBytes = shared_.service.broker.heldBytes();
    sample_.dropped = shared_.dropped;
    sample_.refusedClients = stats_.refusedConnections;
    sample_.limitErrors = shared_.service.statistics.limitErrors;
    sample_.commands = shared_.service.commandsProcessed;
    monitor_->publish(sample_);
  }

  const redis::Store* peekAtStore() const {
    const machine::Machine* machine = peek_();
    return machine != nullptr ? &storeOf(*machine) : nullptr;
  }

  // The status is that of the loop's last turn, so the machine may know of a later rise.
  std::string whyNotInForce(MachineVersion version) const {
    const machine::Machine* machine = peek_();
    const Status status = shared_.member->status();
    if (status.version >= version || (machine != nullptr && machine->version >= version)) return {};
    const std::string why = node::whyNotRaised(status, version);
    return why.empty() ? "No member is known to be behind, so try again." : why;
  }

  std::vector<redis::InfoSection> info() {
    const auto running = std::chrono::steady_clock::now() - startedAt_;
    stats_.uptimeSeconds = std::chrono::floor<std::chrono::seconds>(running).count();
    return infoSections(settings_, shared_.service, stats_, shared_.member->status(),
                        peekAtStore());
  }

  const ServerSettings settings_;
  const Endpoints endpoints_;
  const Endpoints sentinelEndpoints_;
  const std::unique_ptr<asio::ssl::context> tls_;
  const std::chrono::steady_clock::time_point startedAt_ = std::chrono::steady_clock::now();
  ClientConnection::Shared shared_ = {};
  redis::Observer observer_ = {};
  GetMachine peek_ = {};
  std::optional<WriteGate> writes_ = {};
  std::unique_ptr<asio::steady_timer> timer_ = {};
  std::unique_ptr<BackupStreams> backups_ = {};
  std::unique_ptr<LongReads> longReads_ = {};
  std::unique_ptr<ClientPool> clients_ = {};
  std::unique_ptr<Failover> failover_ = {};
  std::unique_ptr<BlockedClients> blocked_ = {};
  std::unique_ptr<CensusReports> census_ = {};
  std::unique_ptr<Reclaimer> reclaimer_ = {};
  ServerStats stats_ = {};
  MemoryNotices memoryNotices_{settings_};
  bool isFreeingKeys_ = false;
  std::atomic<bool> hasStarted_ = false;
  std::shared_ptr<runtime::Member> member_ = {};
  // For --http.
  MetricsSample sample_ = {.maxDataBytes = settings_.limits.memoryBytes};
  std::shared_ptr<StepMeter> meter_ = {};
  std::unique_ptr<Monitor> monitor_ = {};  // destroyed before the member
};

}  // namespace

Result<std::unique_ptr<StoreServer>> StoreServer::open(const ServerSettings& settings) {
  Result<Endpoints> endpoints = endpointsForClients(settings, "--listen", settings.listen);
  if (!endpoints) return std::unexpected(endpoints.error());
  auto sentinel = endpointsForClients(settings, "--sentinel-listen", settings.sentinelListen);
  if (!sentinel) return std::unexpected(sentinel.error());
  auto tls = tlsForClients(settings.tls);
  if (!tls) return std::unexpected(tls.error());
  auto server = std::make_unique<RunningStoreServer>(settings, std::move(*endpoints),
                                                     std::move(*sentinel), std::move(*tls));
  const Result<> started = runtime::callWithFullStack([&] { return server->start(); });
  if (!started) return std::unexpected(started.error());
  return server;
}

}  // namespace raft::serve
