#include "serve/member/store_service.h"

#include <algorithm>
#include <utility>

#include "node/limits.h"
#include "redis/eviction.h"
#include "serve/admin/folder_text.h"
#include "serve/admin/status_text.h"
#include "serve/limits.h"
#include "serve/member/audit_log.h"
#include "serve/member/credentials.h"
#include "serve/member/memory_bound.h"

namespace raft::serve {

StoreService::StoreService(const ServerSettings& settings) : settings_(settings) {
  shared_.service.scripts = settings_.scripts;
  shared_.service.admitsGuests = settings_.sentinelNoPassword;
  shared_.service.limits = settings_.limits;
  shared_.service.configuration = configParameters(settings_);
  shared_.service.info = [this] { return info(); };
  shared_.service.majority = [this] { return majorityOf(shared_.member->status()); };
  setPasswords(shared_.service, settings_.password, settings_.adminPassword);
  shared_.service.whyNotInForce = std::bind_front(&StoreService::whyNotInForce, this);
  shared_.service.isLoading = [this] { return peek_() == nullptr; };
  shared_.service.data = [this] {
    return peekAtStore() != nullptr ? &peekAtStore()->data() : nullptr;
  };
  shared_.service.version = [this] {
    const machine::Machine* machine = peek_();
    return machine != nullptr ? machine->version : MachineVersion(1);
  };
  shared_.service.whyTooMuchMemory = [this](std::uint64_t wanted) {
    return whyTooMuchMemory(shared_.member->status(), shared_.service.memoryLimit(), wanted);
  };
  observeMessages();
  observeChanges();
}

Result<> StoreService::attach(Host& host, runtime::Member& member,
                              std::function<const machine::Machine*()> peek,
                              std::function<Duration()> time) {
  host_ = &host;
  startedAt_ = host.now();
  shared_.now = [&host] { return host.now(); };
  shared_.random.seed = host.randomSeed();
  shared_.member = &member;
  shared_.writes = &writes_.emplace(member, shared_.service.whyNoRoom, settings_.budgets);
  shared_.writes->freeDiskBytes = [&host] { return host.freeDiskBytes(); };
  peek_ = std::move(peek);
  shared_.clusterTime = [time = std::move(time)] {
    return std::chrono::floor<std::chrono::milliseconds>(time()).count();
  };
  // Each request asks, so only those before the first tick look at the clocks.
  shared_.service.isTimeAhead = [this] { return isTimeAhead_ ? *isTimeAhead_ : isTimeAhead(); };
  clients_ = std::make_unique<ClientPool>(host, shared_, stats_, settings_);
  if (Result<> listening = clients_->listen(); !listening) return listening;
  failover_ = std::make_unique<Failover>(host, settings_, shared_, *clients_);
  memoryNotices_ = std::make_unique<MemoryNotices>(host, settings_);
  timer_ = host.newTimer();
  scheduleTick();
  prepareThreads();
  prepareWaiting();
  reclaimer_ = std::make_unique<Reclaimer>(
      host, member, [this] { return peekAtStore(); }, settings_.member.snapshotAfterBytes);
  return {};
}

std::unique_ptr<machine::Machine> StoreService::newMachine() const {
  return std::make_unique<machine::MachineOf<redis::Store>>(
      [this] { return redis::Store(&observer_); });
}

void StoreService::onEvent(const node::Event& event) {
  noteRoom(event);
  // Unlike the store's load(), this event runs on the loop, and still before the next entry.
  if (std::holds_alternative<node::event::SnapshotLoaded>(event)) {
    shared_.service.broker.onSnapshotLoaded();
    shared_.service.tracker.onSnapshotLoaded();
    shared_.service.census.onSnapshotLoaded();
    observer_.onAllKeysChanged();
    if (const redis::Store* store = peekAtStore()) observer_.onUsersChanged(store->data().users);
  }
}

void StoreService::changePasswords(const PasswordFile& password,
                                   const PasswordFile& adminPassword) {
  setPasswords(shared_.service, password, adminPassword);
  shared_.member->setPassword(passwordOfPeers(password, adminPassword));
}

void StoreService::observeMessages() {
  using redis::pubsub::Broker;
  observer_.onPublish = std::bind_front(&Broker::publish, &shared_.service.broker);
  observer_.onShardPublish = std::bind_front(&Broker::publishToShard, &shared_.service.broker);
  observer_.onCensus = std::bind_front(&redis::pubsub::Census::onReport, &shared_.service.census);
  observer_.onLookups = std::bind_front(&ServerStats::addLookups, &stats_);
  observer_.onExpired = [this] { ++stats_.expiredKeys; };
  observer_.onEvicted = [this] { ++stats_.evictedKeys; };
}

void StoreService::observeChanges() {
  observer_.changes = &shared_.service.tracker.changes;
  observer_.onApplied =
      std::bind_front(&redis::tracking::Tracker::onApplied, &shared_.service.tracker);
  observer_.onUsersChanged =
      std::bind_front(&redis::ServerContext::onUsersChanged, &shared_.service);
  observer_.onCallsDenied = std::bind_front(&redis::ServerContext::onCallsDenied, &shared_.service);
  observer_.onAudit = [this](const redis::AuditRecord& record) {
    const auto running = std::chrono::floor<Duration>(host_->now() - startedAt_);
    host_->log(auditEntryOf(record, std::chrono::milliseconds(shared_.clusterTime()) - running));
  };
  shared_.service.logSender = [this](std::string_view command, std::string_view address) {
    host_->log(senderEntryOf(command, address));
  };
}

// The store applies entries only on the loop.
void StoreService::prepareWaiting() {
  blocked_ = std::make_unique<BlockedClients>(
      *host_, shared_, *clients_, [this] { return peekAtStore(); }, settings_.member.timeout);
  redis::Waiters* waiters = shared_.service.waiters;
  observer_.onKeyChanged = [waiters](std::string_view key) { waiters->onKeyChanged(key); };
  observer_.onAllKeysChanged = [waiters] { waiters->onAllKeysChanged(); };
}

void StoreService::prepareThreads() {
  const auto post = [this](std::function<void()> work) { host_->post(std::move(work)); };
  census_ = std::make_unique<CensusReports>(*shared_.member, shared_.service, post);
  backups_ = std::make_unique<BackupStreams>(
      post, [this](const wal::BackupHeader& header) { noteBackup(header); });
  shared_.backups = backups_.get();
  longReads_ =
      std::make_unique<LongReads>(*host_, *shared_.member, shared_.clusterTime, shared_.random);
  shared_.longReads = longReads_.get();
}

void StoreService::noteBackup(const wal::BackupHeader& header) {
  sample_.lastBackupSeconds = header.milliseconds / 1000;
  host_->log({.kind = "other",
              .event = "backupSent",
              .message = "Sent a backup (" + formatBytes(header.fileBytes()) +
                         "): " + backupSummary(header) + "."});
}

void StoreService::adjust(node::ServiceSettings& settings) {
  settings.bootstrapsFromBackup = !settings_.restore.empty();
  settings.reservedEntryBytes = node::maxCommandBytes;
  settings.history = settings_.history;
  settings.followsClocksFrom = redis::firstVersionThatFollowsClocks;
  settings.onHistory = [this](const node::HistoryReach& reach) { sample_.history = reach; };
  settings.onHistoryLost = [this](const node::HistoryLoss& loss) {
    host_->log({.kind = "other", .event = "historyLost", .message = node::sentenceOf(loss)});
  };
  tellPasswords(shared_.service, settings);
  settings.isQuick = redis::isQuickRequest;
  settings.hasWatchers = [&service = shared_.service] {
    return service.broker.hasSubscriptions() || service.waiters->blockedCount() != 0 ||
           service.tracker.clientCount() != 0;
  };
}

void StoreService::detach() {
  timer_.reset();
  census_.reset();
  reclaimer_.reset();
  backups_.reset();
  longReads_.reset();
  if (clients_) clients_->disconnectAll();
  clients_.reset();
  blocked_.reset();
}

void StoreService::noteRoom(const node::Event& event) {
  const auto* raised = std::get_if<node::event::AlarmRaised>(&event);
  const auto* cleared = std::get_if<node::event::AlarmCleared>(&event);
  std::string& why = shared_.service.whyNoRoom;
  if (raised != nullptr && raised->code == Error::Code::NoRoom) why = raised->cause;
  if (cleared != nullptr && cleared->code == Error::Code::NoRoom) why.clear();
}

// A clock with which no majority agrees says nothing.
bool StoreService::isTimeAhead() const {
  if (peek_() == nullptr) return false;
  const std::chrono::milliseconds lead(shared_.clusterTime() - host_->wallClock());
  return lead > node::maxMendedLead &&
         !std::ranges::contains(shared_.member->status().alarms, Error::Code::WrongClock,
                                &Alarm::code);
}

void StoreService::scheduleTick() {
  timer_->set(host_->now() + tickInterval, [this] {
    scheduleTick();
    if (peek_() != nullptr) isTimeAhead_ = isTimeAhead();
    watchMemory();
    freeKeys();
    onTick();
    clients_->tick();
    shared_.writes->tick();
    failover_->tick();
    blocked_->tick();
    census_->tick();
    stats_.sampleRates(shared_.service);
  });
}

// While another thread loads the store, the sample keeps its last values.
void StoreService::watchMemory() {
  const machine::Machine* machine = peek_();
  if (machine == nullptr) return;
  const redis::Dataset& data = storeOf(*machine).data();
  shared_.service.defaultBeforeLoad = data.users.ofDefault;  // no event tells of a start's
  sample_.keys = data.keyCount();
  sample_.dataBytes = data.countedBytes(machine->version);
  sample_.evictableBytes = redis::evictableBytes(data);
  sample_.maxDataBytes = shared_.service.memoryLimit();
  stats_.peakDataBytes = std::max(stats_.peakDataBytes, sample_.dataBytes);
  memoryNotices_->update(data, machine->version);
}

// Only an entry expires or evicts keys. So if no client writes, the leader proposes an empty
// request.
void StoreService::freeKeys() {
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

const MetricsSample& StoreService::sample() {
  sample_.expiredKeys = stats_.expiredKeys;
  sample_.evictedKeys = stats_.evictedKeys;
  sample_.failed = shared_.failed;
  sample_.requests = shared_.requests.count;
  sample_.requestTime = shared_.requests.time;
  sample_.clients = clients_->size();
  sample_.blockedClients = shared_.service.waiters->blockedCount();
  sample_.unreadMessageBytes = shared_.service.broker.heldBytes();
  sample_.dropped = shared_.dropped;
  sample_.refusedClients = stats_.refusedConnections;
  sample_.limitErrors = shared_.service.statistics.limitErrors;
  sample_.denied.clear();
  for (std::size_t i = 0; i < redis::deniedNames.size(); ++i) {
    sample_.denied.emplace_back(redis::deniedNames.at(i), shared_.service.statistics.denied.at(i));
  }
  sample_.commands = shared_.service.commandsProcessed;
  return sample_;
}

const redis::Store* StoreService::peekAtStore() const {
  const machine::Machine* machine = peek_();
  return machine != nullptr ? &storeOf(*machine) : nullptr;
}

// The status is that of the loop's last turn, so the machine may know of a later rise.
std::string StoreService::whyNotInForce(MachineVersion version) const {
  const machine::Machine* machine = peek_();
  const Status status = shared_.member->status();
  if (status.version >= version || (machine != nullptr && machine->version >= version)) return {};
  const std::string why = node::whyNotRaised(status, version);
  return why.empty() ? "No member is known to be behind, so try again." : why;
}

std::vector<redis::InfoSection> StoreService::info() {
  const auto running = host_->now() - startedAt_;
  stats_.uptimeSeconds = std::chrono::floor<std::chrono::seconds>(running).count();
  return infoSections(settings_, shared_.service, stats_, shared_.member->status(), peekAtStore());
}

std::map<std::string_view, std::uint64_t> StoreService::holdings() const {
  const redis::ServerContext& service = shared_.service;
  return {{"connections", clients_->size()},
          {"places", clients_->takenPlaces()},
          {"bytes of buffers", shared_.budget->total()},
          {"bytes of open writes", shared_.writes->openBytes()},
          {"bytes of messages", service.broker.heldBytes()},
          {"channels", service.census.names(redis::pubsub::Kind::Channel).size()},
          {"patterns", service.census.names(redis::pubsub::Kind::Pattern).size()},
          {"bytes of tracked keys", service.tracker.table().bytes()},
          {"tracked prefixes", service.tracker.prefixCount()},
          {"blocked clients", service.waiters->blockedCount()},
          {"awaited keys", service.waiters->keyCount()},
          {"open pops", service.waiters->hasOpenPops() ? 1 : 0}};
}

}  // namespace raft::serve
