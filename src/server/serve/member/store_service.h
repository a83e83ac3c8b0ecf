// Connects the parts of a member that serve Redis clients. It sees the world through a Host and a
// runtime::Member, so the real server and the simulator run the same code.
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/service_settings.h"
#include "serve/member/backup_streams.h"
#include "serve/member/blocked_clients.h"
#include "serve/member/census_reports.h"
#include "serve/member/failover.h"
#include "serve/member/long_reads.h"
#include "serve/member/memory_notices.h"
#include "serve/member/reclaimer.h"
#include "serve/member/write_gate.h"

namespace raft::serve {

// The member's start calls adjust() and newMachine(), and its loop all other functions.
class StoreService {
 public:
  // The settings must outlive the service.
  explicit StoreService(const ServerSettings& settings);
  StoreService(const StoreService&) = delete;

  // These five are as in runtime::LoopService. The host must live until detach(), by which its
  // thread must have stopped.
  Result<> attach(Host& host, runtime::Member& member,
                  std::function<const machine::Machine*()> peek, std::function<Duration()> time);
  void adjust(node::ServiceSettings& settings);
  void onLeaderChanged() { failover_->announce(); }
  bool prepareStop() { return blocked_->prepareStop(); }
  void detach();

  // Returns the member's machine: an empty store, which this service observes.
  std::unique_ptr<machine::Machine> newMachine() const;
  // Call it for each event of the member.
  void onEvent(const node::Event& event);
  // For later logins of clients and members.
  void changePasswords(const PasswordFile& password, const PasswordFile& adminPassword);

  // Has all but the counts of steps.
  const MetricsSample& sample();
  // What clients hold at this member, by name. Each is 0 once all have left and their calls ended.
  std::map<std::string_view, std::uint64_t> holdings() const;
  // What its sessions share.
  const redis::ServerContext& context() const { return shared_.service; }

  // Runs every tickInterval.
  std::function<void()> onTick = [] {};

 private:
  void observeMessages();
  void observeChanges();
  void prepareWaiting();
  void prepareThreads();
  void noteBackup(const wal::BackupHeader& header);
  void noteRoom(const node::Event& event);
  bool isTimeAhead() const;
  void scheduleTick();
  void watchMemory();
  void freeKeys();
  const redis::Store* peekAtStore() const;
  std::string whyNotInForce(MachineVersion version) const;
  std::vector<redis::InfoSection> info();

  const ServerSettings& settings_;
  Host* host_ = nullptr;
  std::optional<bool> isTimeAhead_ = {};  // at the last tick
  Host::Instant startedAt_ = {};
  ClientConnection::Shared shared_ = {};
  redis::Observer observer_ = {};
  std::function<const machine::Machine*()> peek_ = {};
  std::optional<WriteGate> writes_ = {};
  std::unique_ptr<Host::Timer> timer_ = {};
  std::unique_ptr<BackupStreams> backups_ = {};
  std::unique_ptr<LongReads> longReads_ = {};
  std::unique_ptr<ClientPool> clients_ = {};
  std::unique_ptr<Failover> failover_ = {};
  std::unique_ptr<BlockedClients> blocked_ = {};
  std::unique_ptr<CensusReports> census_ = {};
  std::unique_ptr<Reclaimer> reclaimer_ = {};
  std::unique_ptr<MemoryNotices> memoryNotices_ = {};
  ServerStats stats_ = {};
  MetricsSample sample_ = {.maxDataBytes = settings_.limits.memoryBytes};
  bool isFreeingKeys_ = false;
};

}  // namespace raft::serve
