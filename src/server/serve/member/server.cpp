#include "serve/member/server.h"

#include <atomic>
#include <future>
#include <stdexcept>

#include "node/offline/rescue.h"
#include "node/words.h"
#include "runtime/loop_service.h"
#include "runtime/rescue.h"
#include "runtime/threads.h"
#include "serve/admin/folder_text.h"
#include "serve/http/monitor.h"
#include "serve/member/asio_host.h"
#include "serve/member/checked_store.h"
#include "serve/member/credentials.h"
#include "serve/member/endpoints.h"
#include "serve/member/log.h"
#include "serve/member/store_service.h"

namespace raft::serve {

namespace {

// Replays the log of another architecture on trial. The start reports all other problems.
Result<> checkMoveToThisCpu(const std::string& data) {
  const auto folder = runtime::PosixFolder::openUnlocked(data);
  if (!folder) return {};
  auto cpus = CpuHistory::read(**folder);
  if (!cpus) return notDone(node::codeOf(cpus.error()), cpus.error().message);
  if (!cpus->hasMoved()) return {};
  CheckedStore store(*cpus);
  std::optional<wal::Error> error;
  const std::string failure = machine::failureOf([&] {
    if (const auto read = node::readSurvivor(**folder, store); !read) error = read.error();
  });
  if (const auto& refusal = cpus->refusal()) return notDone(*refusal);
  if (!failure.empty()) return notDone(Error::Code::Exception, data + ": " + failure);
  // Unlike damage, an I/O error may be gone at the start, which would then replay more.
  if (error && !error->path.empty() && error->code != wal::Error::Code::Damaged)
    return notDone(node::codeOf(*error), error->message);
  return {};
}

bool mayFollowLostFiles(const node::Event& event) {
  const auto* cleared = std::get_if<node::event::AlarmCleared>(&event);
  return std::holds_alternative<node::event::LogWritableAgain>(event) ||
         (cleared != nullptr && cleared->code == Error::Code::FilesLost);
}

bool isOfThisCpu(const std::string& data) {
  const auto folder = runtime::PosixFolder::openUnlocked(data);
  if (!folder) return false;
  const auto cpus = CpuHistory::read(**folder);
  return cpus && !cpus->hasMoved();
}

wal::Result<> recordThisCpu(const std::string& data, Index snapshot) {
  const auto folder = runtime::PosixFolder::openUnlocked(data);
  if (!folder) return std::unexpected(folder.error());
  const auto cpus = CpuHistory::read(**folder);
  if (!cpus) return std::unexpected(cpus.error());
  return cpus->hasMoved() ? cpus->adopt(**folder, snapshot) : wal::Result<>();
}

// Once it has started, all but the destructor, status() and reload() runs on the member's loop.
class RunningStoreServer final : public StoreServer, private runtime::LoopService {
 public:
  RunningStoreServer(ServerSettings settings, ClientPorts ports)
      : settings_(std::move(settings)), ports_(std::move(ports)) {
    if (ports_.tls)
      certificates = runtime::validitiesOf(ports_.tls->native_handle(), settings_.tls);
  }
  RunningStoreServer(const RunningStoreServer&) = delete;
  ~RunningStoreServer() override {
    if (member_) member_->stop();
  }

  Result<> start() {
    const auto make = [this] { return service_.newMachine(); };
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
      service_.onTick = [this] { hasStarted_ ? publishSample() : monitor_->beginAnswering(); };
    }
    options.onEvent = [this, next = options.onEvent](const node::Event& event) {
      service_.onEvent(event);
      if (mayFollowLostFiles(event)) onCpuRecordInDoubt();
      if (next) next(event);
    };
    auto member = runtime::openWithService(options, make, this);
    // The port for members is opened before attach().
    if (!member && !host_) return std::unexpected(withPeerFlag(member.error(), options));
    if (!member && member.error().code == Error::Code::Damaged)
      member.error().message += hintAtRewind(options.data);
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
      service_.changePasswords(fresh.password, fresh.adminPassword);
      if (ports_.tls) {
        *ports_.tls = std::move(*fresh.tls);
        certificates = runtime::validitiesOf(ports_.tls->native_handle(), settings_.tls);
      }
      outcome->set_value({});
    };
    member_->reloadTls(install, {});
    return outcome->get_future().get();
  }

 private:
  Result<> attach(asio::io_context& loop, runtime::Member& member, GetMachine peek,
                  GetTime time) override {
    attached_ = &member;
    host_ = std::make_unique<AsioHost>(loop, static_cast<LoopService&>(*this), settings_, ports_);
    return service_.attach(*host_, member, std::move(peek), std::move(time));
  }

  // A restore follows the binding of the ports, so that a port in use leaves no new cluster behind.
  Result<> prepareFolder() const override {
    if (Result<> checked = checkMoveToThisCpu(settings_.member.data); !checked) return checked;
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

  void adjust(node::ServiceSettings& settings) override { service_.adjust(settings); }
  bool prepareStop() override { return service_.prepareStop(); }

  void detach() override {
    if (host_) host_->stopThread();
    service_.detach();
  }

  void onLeaderChanged() override {
    if (!std::exchange(hasHadLeader_, true)) onFirstLeader();
    service_.onLeaderChanged();
  }

  // Only a leader brings entries that checkMoveToThisCpu() has not seen. So a member that was
  // started on the wrong architecture, and that its peers reject, records nothing and can go back.
  // The exception stops the member.
  void onFirstLeader() {
    firstSnapshot_ = attached_->status().snapshotIndex;
    if (!mayLackCpuRecord_) return;  // opening the directory could fail and stop the member
    if (const auto noted = recordThisCpu(settings_.member.data, firstSnapshot_); !noted)
      throw std::runtime_error(noted.error().message + " Correct that, and restart the member.");
  }

  void onCpuRecordInDoubt() {
    mayLackCpuRecord_ = true;
    if (!hasHadLeader_) return;  // onFirstLeader() will write it
    if (const auto noted = recordThisCpu(settings_.member.data, firstSnapshot_); !noted)
      writeLog({"other", "cpuNotRecorded", noted.error().message + " Create that file, empty."});
  }

  void publishSample() {
    MetricsSample sample = service_.sample();
    sample.steps = meter_->counts();
    sample.isRebuilt = meter_->isRebuilt(attached_->status().lastApplied);
    monitor_->publish(sample);
  }

  const ServerSettings settings_;
  const ClientPorts ports_;
  std::unique_ptr<AsioHost> host_ = {};
  StoreService service_{settings_};
  Index firstSnapshot_ = 0;  // this process has applied the entries after it
  bool mayLackCpuRecord_ = !isOfThisCpu(settings_.member.data);
  bool hasHadLeader_ = false;
  std::atomic<bool> hasStarted_ = false;
  const runtime::Member* attached_ = nullptr;  // for the loop, which runs before `member_` is set
  std::shared_ptr<runtime::Member> member_ = {};
  // For --http.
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
  auto server = std::make_unique<RunningStoreServer>(
      settings, ClientPorts{std::move(*endpoints), std::move(*sentinel), std::move(*tls)});
  const Result<> started = runtime::callWithFullStack([&] { return server->start(); });
  if (!started) return std::unexpected(started.error());
  return server;
}

}  // namespace raft::serve
