// The real node::Host: an event loop on one thread, which connects the network, the workers and the
// calls.
#include "runtime/member.h"

#include <atomic>
#include <chrono>
#include <mutex>
#include <tuple>
#include <utility>
#include <variant>

#include "node/node.h"
#include "runtime/address.h"
#include "runtime/atomic_save_flags.h"
#include "runtime/backups.h"
#include "runtime/call_queue.h"
#include "runtime/credentials.h"
#include "runtime/disk_meter.h"
#include "runtime/heap_trimmer.h"
#include "runtime/initial_state.h"
#include "runtime/interim_loop.h"
#include "runtime/limits.h"
#include "runtime/loop_service.h"
#include "runtime/network.h"
#include "runtime/observers.h"
#include "runtime/option_checks.h"
#include "runtime/password.h"
#include "runtime/posix_folder.h"
#include "runtime/stand_in.h"
#include "runtime/status_board.h"
#include "runtime/system.h"
#include "runtime/workers.h"

namespace raft::runtime {
namespace {

class EventLoop final : public Member,
                        public std::enable_shared_from_this<EventLoop>,
                        private HostWithPassword {
 public:
  explicit EventLoop(const Options& options)
      : HostWithPassword(options),
        observers_(options, [this] { stopForCallback(); }),
        credentials_(options),
        names_(options.names),
        timeout_(TimeLimit(options.timeout).valueOr({})) {}
  ~EventLoop() override {
    thread_.detach();  // a callback has destroyed the replica
    detachService();
  }

  // The network comes first: a folder must not be founded with an address that does not work.
  Result<> start(const Options& options, const MakeMachine& make, LoopService* service) {
    auto network = Network::open(options, standIn_);
    if (!network) return std::unexpected(network.error());
    network_ = std::move(*network);
    service_ = service;
    if (service != nullptr) {
      const auto getMachine = [this] {
        return node_ && node_->hasMachine() ? machine_.get() : nullptr;
      };
      const auto getTime = [this] { return node_ ? node_->time() : wallTime(); };
      Result<> attached = service->attach(network_->context(), *this, getMachine, getTime);
      if (!attached) return attached;
    }
    auto node = service != nullptr ? openWhileServing(options, make) : openNode(options, make);
    if (!node) return std::unexpected(node.error());
    node_ = std::move(*node);
    disk_.usage = folder_->usage();
    board_.publish(node_->status());
    if (status().snapshotIndex != Index{0}) trimmer_.onLoaded(now());
    workers_.start(this, {"raft log", "raft machine", "raft transfer"});  // as in node::Worker
    if (service == nullptr) standIn_.start(this, *network_, options.electionTimeout);
    thread_ = startThread("raft loop", this, [self = shared_from_this()] { self->runLoop(); });
    return {};
  }

  void propose(std::string command, Callback<std::string> done, TimeLimit timeout) override {
    submit(Effect::Changes, std::move(done),
           [command = std::move(command), deadline = deadlineAfter(timeout)](
               auto& node, auto complete) mutable {
             node.propose(std::move(command), deadline, std::move(complete));
           });
  }

  void proposeOnce(RequestId id, std::string command, Callback<std::string> done,
                   TimeLimit timeout) override {
    submit(Effect::Changes, std::move(done),
           [id = std::move(id), command = std::move(command), deadline = deadlineAfter(timeout)](
               auto& node, auto complete) mutable {
             node.proposeOnce(std::move(id), std::move(command), deadline, std::move(complete));
           });
  }

  void read(Reader reader, Callback<> done, TimeLimit timeout) override {
    readBy<&node::Node::read>(std::move(reader), std::move(done), timeout);
  }
  void readForBackup(Reader reader, Callback<> done, TimeLimit timeout) override {
    readBy<&node::Node::readForBackup>(std::move(reader), std::move(done), timeout);
  }
  void readLocal(Reader reader, const ReadBounds& bounds, Callback<> done,
                 TimeLimit timeout) override {
    readBy<&node::Node::readLocal>(std::move(reader), std::move(done), timeout, bounds);
  }

  void add(std::string address, Callback<ServerId> done, TimeLimit timeout) override {
    submit(Effect::Changes, std::move(done),
           [this, address = std::move(address), deadline = deadlineAfter(timeout)](auto& node,
                                                                                   auto complete) {
             const Result<Address> parsed = parseMemberAddress(address, names_);
             if (!parsed) return complete(std::unexpected(parsed.error()));
             node.add(address, deadline, std::move(complete));
           });
  }

  void remove(ServerId id, Callback<> done, TimeLimit timeout) override {
    change<&node::Node::remove>(std::move(done), timeout, id);
  }
  void promote(ServerId id, Callback<> done, TimeLimit timeout) override {
    change<&node::Node::promote>(std::move(done), timeout, id);
  }
  void transfer(std::optional<ServerId> to, Callback<ServerId> done, TimeLimit timeout) override {
    change<&node::Node::transfer>(std::move(done), timeout, to);
  }
  void snapshot(Callback<Index> done, TimeLimit timeout) override {
    change<&node::Node::snapshot>(std::move(done), timeout);
  }
  void setTime(Callback<> done, TimeLimit timeout) override {
    change<&node::Node::setTime>(std::move(done), timeout);
  }

  void reloadTls(Callback<> done, TimeLimit) override {
    submit(Effect::Changes, std::move(done),
           [this, loaded = credentials_.load()](auto&, const auto& complete) {
             complete(credentials_.install(*loaded, *network_));
           });
  }

  // The read makes it linearizable. From then on, `backups_` says whether it may still happen.
  void backup(const std::string& path, Callback<> done, TimeLimit timeout) override {
    submit(Effect::Reads, std::move(done),
           [this, path, deadline = deadlineAfter(timeout)](auto& node, auto complete) {
             node.readForBackup(
                 deadline, [=, this, complete = std::move(complete)](Result<> ready) {
                   if (!ready) return complete(std::move(ready));
                   backups_.begin(*machine_, status().cluster, path, deadline, complete);
                 });
           });
  }

  void setPassword(const std::string& password) override { replacePassword(password); }
  void expireCalls() override { node_->expireCalls(now() + timeout_); }
  bool withdrawLastCall() override { return calls_.withdrawLast(); }
  Status status() const override { return board_.status(); }

  void stop() override {
    if (!isStopRequested_.exchange(true)) network_->wake();
    if (ownsThisThread()) return;
    const std::lock_guard lock(joinMutex_);
    thread_.join();
  }

  bool ownsThisThread() const override { return ownerOfThisThread == this; }

 private:
  using OpenedNode = Result<std::unique_ptr<node::Node>>;

  OpenedNode openNode(const Options& options, const MakeMachine& make) {
    auto folder = PosixFolder::open(options.data);
    if (!folder) return std::unexpected(folder.error());
    folder_ = std::move(*folder);
    machine_ = make();  // after the lock, since it may open files there
    machine_->useFlags(saveFlags_);
    if (machine_->keepsState()) machine_->storeLock = folder_;
    const Result<std::string> initial = checkInitialState(*folder_, *machine_);
    if (!initial) return std::unexpected(initial.error());
    if (service_ != nullptr) service_->adjust(serviceSettings);
    serviceSettings.keepsWholeLog =
        service_ == nullptr && options.listener && options.listener->needsWholeLog();
    disk_.usage = folder_->usage();  // a rewrite of the store needs room
    OpenedNode node =
        node::Node::open(settingsOf(options), randomSeed(), *this, *folder_, *machine_);
    // A full disk is no reason to refuse: the next start tries again.
    if (node && !initial->empty()) std::ignore = node::setMarker(*folder_, *initial);
    return node;
  }

  // The interim loop touches only the network, the service and the calls.
  OpenedNode openWhileServing(const Options& options, const MakeMachine& make) {
    board_.publish({.problem = loadingSentence});
    network_->suspendAccepting();
    Time refuseAt = Time::max();
    const auto turn = [&] {
      network_->wait(interimTurnInterval);
      refuseAt = calls_.hasIncoming() ? std::min(refuseAt, now() + timeout_) : Time::max();
      if (now() < refuseAt) return;
      refuseAt = Time::max();
      calls_.refuseIncoming(Error::Code::Timeout, loadingSentence);
      finishCalls();
    };
    InterimLoop interim(this, turn, [this] { network_->wake(); });
    if (Result<> done = service_->prepareFolder(); !done) return std::unexpected(done.error());
    OpenedNode node = openNode(options, make);
    interim.finish();
    network_->resumeAccepting();
    return node;
  }

  Time now() override { return sinceEpochOf<std::chrono::steady_clock>(); }
  Time bootTime() override { return sinceBoot(); }
  Duration wallTime() override { return sinceEpochOf<std::chrono::system_clock>(); }
  void dial(node::LinkId link, const std::string& to) override { network_->dial(link, to); }
  void dialAt(node::LinkId link, const std::string& numeric, const std::string& to) override {
    network_->dialAt(link, numeric, to);
  }
  std::vector<std::string> lastLookupOf(const std::string& address) override {
    return network_->lastLookupOf(address);
  }
  std::string ipOf(node::LinkId link) override { return network_->ipOf(link); }
  void send(node::LinkId link, std::string bytes) override {
    network_->send(link, std::move(bytes));
  }
  void flush() override { network_->flush(); }
  bool hasUnsent(node::LinkId link) override { return network_->hasUnsent(link); }
  void widen(node::LinkId link) override { network_->widen(link); }
  void close(node::LinkId link) override { network_->close(link); }
  void run(node::Worker worker, std::function<void()> work, std::function<void()> then) override {
    const std::size_t number = std::to_underlying(worker);
    if (worker != node::Worker::Log) return workers_.run(number, std::move(work), std::move(then));
    // That worker has one job at a time.
    const auto timed = [this, work = std::move(work)] {
      const Time began = now();
      work();
      lastSyncEndedAt_ = now();
      lastSync_ = lastSyncEndedAt_ - began;
    };
    workers_.run(number, timed, [this, then = std::move(then)] {
      observers_.tellListener([&](StepListener& it) { it.synced(lastSync_); });
      then();
    });
  }
  Time logWorkEndedAt() override { return lastSyncEndedAt_; }
  void report(const node::Event& event) override {
    if (const auto* stopped = std::get_if<node::event::Stopped>(&event)) {
      whyStopped_ = *stopped;
      board_.noteClosing();
      if (stopped->code == Error::Code::Stopped) return;  // shutDown() reports it
    }
    if (std::holds_alternative<node::event::SnapshotFetchStarted>(event)) trimmer_.watch();
    if (std::holds_alternative<node::event::SnapshotLoaded>(event)) trimmer_.onLoaded(now());
    observers_.report(event);
  }
  node::DiskUsage diskUsage() override { return disk_.usage; }
  bool wantsFacts() const override { return observers_.hasListener(); }
  void started(const Server& server) override {
    observers_.tellListener([&](StepListener& it) { it.started(now(), server); });
  }
  void stepped(const Input& input, const Effects& effects, const Server& after) override {
    observers_.tellListener([&](StepListener& it) { it.stepped(now(), input, effects, after); });
  }

  Time deadlineAfter(TimeLimit timeout) { return now() + timeout.valueOr(timeout_); }

  template <class T, class Begin>
  void submit(Effect effect, Callback<T> done, Begin begin) {
    const bool isFirst = calls_.submit(effect, std::move(begin), std::move(done));
    if (isFirst && !ownsThisThread()) network_->wake();
  }

  template <auto Change, class T>
  void change(Callback<T> done, TimeLimit timeout, auto... operands) {
    submit(Effect::Changes, std::move(done),
           [operands..., deadline = deadlineAfter(timeout)](auto& node, auto complete) {
             (node.*Change)(operands..., deadline, std::move(complete));
           });
  }

  template <auto Read>
  void readBy(Reader reader, Callback<> done, TimeLimit timeout, const auto&... bounds) {
    submit(Effect::Reads, std::move(done),
           [this, bounds..., reader = std::move(reader), deadline = deadlineAfter(timeout)](
               auto& node, auto complete) {
             (node.*Read)(bounds..., deadline,
                          [this, &reader, complete = std::move(complete)](Result<> ready) {
                            board_.noteApplied(node_->lastApplied());
                            complete(ready ? standIn_.run(reader, *machine_) : std::move(ready));
                          });
           });
  }

  void runLoop() {
    try {
      for (turn(); !node_->isStopped(); turn()) {
        // Callbacks often make the next calls, which need not wait for the sockets.
        if (standIn_.catchUp() || calls_.hasIncoming()) turn();
        if (node_->isStopped()) break;
        standIn_.catchUp();  // the stand-in's wake() ends the wait
        const Time present = now();
        const Time due = std::min(node_->deadline(), backups_.deadline());
        const Time until = calls_.hasIncoming() ? present : std::max(due, present);
        network_->wait(until - present);
        workers_.finish();
      }
    } catch (...) {
      // The exception has interrupted a step of the node, so the node is not called again.
      board_.noteException(exceptionSentence("The runtime"));
    }
    shutDown();
  }

  void turn() {
    const bool mustStop = isStopRequested_;  // read first: calls made before stop() go first
    calls_.begin(*node_);
    if (mustStop && (service_ == nullptr || service_->prepareStop())) node_->stop();
    node_->turn();
    network_->flush();  // before the callbacks, which may answer many clients
    disk_.turn(*this, *folder_);
    trimmer_.turn(now(), service_ != nullptr && std::exchange(service_->hasFreedMemory, false));
    backups_.turn();
    credentials_.check(*node_, *network_, service_, now());
    const std::optional<ServerId> leader = board_.leader();
    board_.publish(node_->status());
    if (service_ != nullptr && board_.leader() != leader) service_->onLeaderChanged();
    observers_.reportLeadership(board_.role(), board_.term());
    finishCalls();
  }

  void shutDown() {
    board_.noteClosing();
    observers_.reportLeadership(board_.role(), board_.term());  // first: a job may take long
    standIn_.stop();
    network_->shutDown();
    folder_->abandon();
    saveFlags_->cancel();
    backups_.stop();
    workers_.stop();
    node_.reset();
    if (machine_->keepsState()) machine_.reset();  // releases the machine's files
    folder_.reset();
    reportStop();
    board_.noteStopped();
    calls_.close(node::sentenceOf(node::event::Stopped{.cause = status().problem}));
    finishCalls();
    detachService();
  }

  // The event of a requested stop comes last, after that of its snapshot. A callback's exception
  // requests a stop, too, and the node does not know that cause.
  void reportStop() {
    const bool hasThrown = !board_.exception().empty();
    if (hasThrown) whyStopped_ = {Error::Code::Exception, board_.exception()};
    if (hasThrown || whyStopped_.code == Error::Code::Stopped) observers_.report(whyStopped_);
    observers_.tellListener([&](StepListener& it) { it.stopped(now(), whyStopped_); });
  }

  void detachService() {
    if (LoopService* service = std::exchange(service_, nullptr)) service->detach();
  }

  void finishCalls() {
    calls_.finish([this] { stopForCallback(); });
  }

  // Call it in the catch block for a callback's exception. The node is intact, so it stops cleanly.
  void stopForCallback() {
    board_.noteException(exceptionSentence("A callback"));
    isStopRequested_ = true;
    network_->wake();
  }

  Observers observers_;
  Credentials credentials_;
  const node::OptionNames names_;
  const Duration timeout_;
  std::unique_ptr<Network> network_;
  LoopService* service_ = nullptr;
  std::shared_ptr<PosixFolder> folder_;
  const std::shared_ptr<AtomicSaveFlags> saveFlags_ = std::make_shared<AtomicSaveFlags>();
  std::unique_ptr<machine::Machine> machine_;
  CallQueue calls_;
  std::unique_ptr<node::Node> node_;
  StandIn standIn_{*this, node_};
  Workers workers_{[this] { network_->wake(); }};
  Backups backups_{this, [this] { network_->wake(); }};
  HeapTrimmer trimmer_{std::bind_front(&EventLoop::run, this, node::Worker::Transfer)};
  StatusBoard board_;
  node::event::Stopped whyStopped_ = {};
  DiskMeter disk_;
  Duration lastSync_ = {};
  Time lastSyncEndedAt_ = {};

  std::atomic<bool> isStopRequested_ = false;
  std::mutex joinMutex_;
  Thread thread_;
};

}  // namespace

Result<std::shared_ptr<Member>> openWithService(const Options& options,
                                                const Member::MakeMachine& make,
                                                LoopService* service) {
  if (Result<> checked = checkOptions(options); !checked) return std::unexpected(checked.error());
  try {
    auto loop = std::make_shared<EventLoop>(options);
    if (Result<> started = loop->start(options, make, service); !started) {
      return std::unexpected(started.error());
    }
    return loop;
  } catch (...) {
    return notDone(Error::Code::Exception,
                   "The member of '" + options.data + "' cannot start. " +
                       exceptionSentence("The state machine or the runtime"));
  }
}

Result<std::shared_ptr<Member>> Member::open(const Options& options, const MakeMachine& make) {
  return openWithService(options, make, nullptr);
}

}  // namespace raft::runtime
