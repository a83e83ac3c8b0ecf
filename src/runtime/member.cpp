// The real node::Host: an event loop on one thread, which connects the network, the workers and the
// calls.
#include "runtime/member.h"

#include <atomic>
#include <chrono>
#include <mutex>
#include <random>
#include <thread>
#include <utility>

#include "node/node.h"
#include "runtime/address.h"
#include "runtime/call_queue.h"
#include "runtime/limits.h"
#include "runtime/loop_service.h"
#include "runtime/network.h"
#include "runtime/posix_folder.h"
#include "runtime/threads.h"

namespace raft::runtime {
namespace {

// Call it in a catch block.
std::string currentExceptionText() {
  try {
    throw;
  } catch (const std::exception& exception) {
    return exception.what();
  } catch (...) {
    return "an exception that is no std::exception";
  }
}

template <class Clock>
Duration sinceEpochOf() {
  return std::chrono::duration_cast<Duration>(Clock::now().time_since_epoch());
}

std::uint64_t freshSeed() {
  std::random_device device;
  return std::uniform_int_distribution<std::uint64_t>()(device);
}

Result<> checkAddresses(const std::string& option, const std::vector<std::string>& addresses,
                        const node::OptionNames& names) {
  for (const std::string& text : addresses) {
    const Result<Address> address = parseMemberAddress(text, names);
    if (!address) return inOption(names, option, address.error());
  }
  return {};
}

Result<> checkOptions(const Options& options) {
  if (options.data.empty()) {
    return notDone(Error::Code::BadOption, "The option `data` is empty. Name a folder.");
  }
  const node::OptionNames& names = options.names;
  const Result<> cluster = checkAddresses(names.cluster, options.cluster, names);
  return cluster ? checkAddresses(names.join, options.join, names) : cluster;
}

class EventLoop final : public Member,
                        public std::enable_shared_from_this<EventLoop>,
                        private node::Host,
                        private Network::Events {
 public:
  explicit EventLoop(const Options& options)
      : log_(options.log),
        onEvent_(options.onEvent),
        names_(options.names),
        listener_(options.listener),
        timeout_(TimeLimit(options.timeout).valueOr({})) {}
  ~EventLoop() override {
    if (thread_.joinable()) thread_.detach();  // a callback has destroyed the replica
    detachService();
  }

  // The network comes first: a folder must not be founded with an address that does not work.
  Result<> start(const Options& options, const MakeMachine& make, LoopService* service) {
    auto network = Network::open(options, *this);
    if (!network) return std::unexpected(network.error());
    network_ = std::move(*network);
    service_ = service;
    if (service != nullptr) {
      const auto getMachine = [this] {
        return node_ && node_->hasMachine() ? machine_.get() : nullptr;
      };
      if (Result<> attached = service->attach(network_->context(), *this, getMachine); !attached)
        return attached;
    }
    machine_ = make();
    auto folder = PosixFolder::open(options.data);
    if (!folder) return std::unexpected(folder.error());
    folder_ = std::move(*folder);
    const node::Settings settings = {.address = options.address,
                                     .cluster = options.cluster,
                                     .join = options.join,
                                     .electionTimeout = options.electionTimeout,
                                     .snapshotAfterBytes = options.snapshotAfterBytes,
                                     .names = names_,
                                     .maxVersion = options.maxVersion};
    auto node = node::Node::open(settings, freshSeed(), *this, *folder_, *machine_);
    if (!node) return std::unexpected(node.error());
    node_ = std::move(*node);
    diskUsage_ = folder_->usage();
    status_ = node_->status();
    workers_.start(this);
    thread_ = startThread("raft loop", this, [self = shared_from_this()] { self->runLoop(); });
    return {};
  }

  void propose(std::string command, Callback<std::string> done, TimeLimit timeout) override {
    submit(CallQueue::Effect::Changes, std::move(done),
           [command = std::move(command), deadline = deadlineAfter(timeout)](
               auto& node, auto complete) mutable {
             node.propose(std::move(command), deadline, std::move(complete));
           });
  }

  void read(Reader reader, Callback<> done, TimeLimit timeout) override {
    submit(CallQueue::Effect::Reads, std::move(done),
           [this, reader = std::move(reader), deadline = deadlineAfter(timeout)](auto& node,
                                                                                 auto complete) {
             node.read(deadline, [this, &reader, complete = std::move(complete)](Result<> ready) {
               complete(ready ? runReader(reader) : std::move(ready));
             });
           });
  }

  void add(std::string address, Callback<ServerId> done, TimeLimit timeout) override {
    submit(CallQueue::Effect::Changes, std::move(done),
           [this, address = std::move(address), deadline = deadlineAfter(timeout)](auto& node,
                                                                                   auto complete) {
             const Result<Address> parsed = parseMemberAddress(address, names_);
             if (!parsed) return complete(std::unexpected(parsed.error()));
             node.add(address, deadline, std::move(complete));
           });
  }

  void remove(ServerId id, Callback<> done, TimeLimit timeout) override {
    submit(CallQueue::Effect::Changes, std::move(done),
           [id, deadline = deadlineAfter(timeout)](auto& node, auto complete) {
             node.remove(id, deadline, std::move(complete));
           });
  }

  void transfer(std::optional<ServerId> to, Callback<ServerId> done, TimeLimit timeout) override {
    submit(CallQueue::Effect::Changes, std::move(done),
           [to, deadline = deadlineAfter(timeout)](auto& node, auto complete) {
             node.transfer(to, deadline, std::move(complete));
           });
  }

  Status status() const override {
    const std::lock_guard lock(statusMutex_);
    return status_;
  }

  void stop() override {
    if (!isStopRequested_.exchange(true)) network_->wake();
    if (ownsThisThread()) return;
    const std::lock_guard lock(joinMutex_);
    if (thread_.joinable()) thread_.join();
  }

  bool ownsThisThread() const override { return ownerOfThisThread == this; }

 private:
  Time now() override { return sinceEpochOf<std::chrono::steady_clock>(); }
  Duration wallTime() override { return sinceEpochOf<std::chrono::system_clock>(); }
  void dial(node::LinkId link, const std::string& to) override { network_->dial(link, to); }
  void send(node::LinkId link, std::string bytes) override {
    network_->send(link, std::move(bytes));
  }
  void close(node::LinkId link) override { network_->close(link); }
  void run(node::Worker worker, std::function<void()> work, std::function<void()> then) override {
    if (worker != node::Worker::Log || !listener_) {
      return workers_.run(worker, std::move(work), std::move(then));
    }
    // That worker has one job at a time.
    const auto timed = [this, work = std::move(work)] {
      const Time began = now();
      work();
      lastSync_ = now() - began;
    };
    workers_.run(worker, timed, [this, then = std::move(then)] {
      listener_->synced(lastSync_);
      then();
    });
  }
  void report(const node::Event& event) override {
    try {
      if (log_) log_(node::sentenceOf(event));
      if (onEvent_) onEvent_(event);
    } catch (...) {
      stopForCallback();
    }
  }
  node::DiskUsage diskUsage() override { return diskUsage_; }
  bool wantsFacts() const override { return listener_ != nullptr; }
  void started(const Server& server) override {
    if (listener_) listener_->started(now(), server);
  }
  void stepped(const Input& input, const Effects& effects, const Server& after) override {
    if (listener_) listener_->stepped(now(), input, effects, after);
  }

  node::LinkId accepted() override { return node_->accepted(); }
  void received(node::LinkId link, std::string_view bytes) override {
    node_->received(link, bytes);
  }
  void closed(node::LinkId link, const std::string& why) override { node_->closed(link, why); }

  Time deadlineAfter(TimeLimit timeout) { return now() + timeout.valueOr(timeout_); }

  template <class T, class Begin>
  void submit(CallQueue::Effect effect, Callback<T> done, Begin begin) {
    const bool isFirst = calls_.submit(effect, std::move(begin), std::move(done));
    if (isFirst && !ownsThisThread()) network_->wake();
  }

  Result<> runReader(const Reader& reader) const {
    try {
      reader(*machine_);
      return {};
    } catch (...) {
      return notDone(Error::Code::Exception,
                     "The function of the read has thrown: " + currentExceptionText());
    }
  }

  void runLoop() {
    try {
      for (turn(); !node_->isStopped(); turn()) {
        // Callbacks often make the next calls. Their entries then share a packet with the news of
        // the commit, which saves each follower a turn.
        if (calls_.hasIncoming()) turn();
        if (node_->isStopped()) break;
        const Time present = now();
        const Time until = calls_.hasIncoming() ? present : std::max(node_->deadline(), present);
        network_->wait(until - present);
        workers_.finish();
      }
    } catch (...) {
      // The exception has interrupted a step of the node, so the node is not called again.
      problem_ = "The state machine or the runtime has thrown: " + currentExceptionText();
    }
    shutDown();
  }

  void turn() {
    const bool isStopRequested =
        isStopRequested_;  // read first, so that calls made before stop() go first
    calls_.begin(*node_);
    if (isStopRequested && !std::exchange(isStopping_, true)) node_->stop();
    node_->turn();
    if (now() >= measureAt_) measureDisk();
    Status status = node_->status();
    status.isStopped = false;  // until the port and the folder are free
    publish(std::move(status));
    finishCalls();
  }

  // On a worker, since a disk may hang.
  void measureDisk() {
    measureAt_ = Time::max();
    const auto usage = std::make_shared<node::DiskUsage>();
    const auto then = [this, usage] {
      diskUsage_ = *usage;
      measureAt_ = now() + diskUsageInterval;
    };
    workers_.run(
        node::Worker::Transfer, [this, usage] { *usage = folder_->usage(); }, then);
  }

  void shutDown() {
    network_->shutDown();
    folder_->abandon();
    workers_.stop();
    node_.reset();
    folder_.reset();
    if (!problem_.empty()) report(node::event::Stopped{Error::Code::Exception, problem_});
    Status last = status();
    last.isStopped = true;
    last.role = RoleName::Follower;
    publish(std::move(last));
    calls_.close(node::sentenceOf(node::event::Stopped{.cause = status().problem}));
    finishCalls();
    detachService();
  }

  void detachService() {
    if (LoopService* service = std::exchange(service_, nullptr)) service->detach();
  }

  void publish(Status status) {
    if (!problem_.empty()) {
      status.problem = problem_;
      status.problemCode = Error::Code::Exception;
      status.noQuorum.reset();
    }
    const std::lock_guard lock(statusMutex_);
    std::swap(status_, status);
  }

  void finishCalls() {
    calls_.finish([this] { stopForCallback(); });
  }

  // Call it in the catch block for a callback's exception. The node is intact, so it stops cleanly.
  void stopForCallback() {
    if (!problem_.empty()) return;
    problem_ = "A callback has thrown: " + currentExceptionText();
    publish(status());
    isStopRequested_ = true;
    network_->wake();
  }

  const std::function<void(const std::string&)> log_;
  const std::function<void(const node::Event&)> onEvent_;
  const node::OptionNames names_;
  const std::shared_ptr<StepListener> listener_;
  const Duration timeout_;
  std::unique_ptr<Network> network_;
  LoopService* service_ = nullptr;
  std::unique_ptr<machine::Machine> machine_;
  std::unique_ptr<PosixFolder> folder_;
  CallQueue calls_;
  std::unique_ptr<node::Node> node_;
  Workers workers_{[this] { network_->wake(); }};
  std::string problem_;  // the first exception
  bool isStopping_ = false;
  node::DiskUsage diskUsage_ = {};
  Time measureAt_ = {};
  Duration lastSync_ = {};

  std::atomic<bool> isStopRequested_ = false;
  mutable std::mutex statusMutex_;
  Status status_;
  std::mutex joinMutex_;
  std::thread thread_;
};

}  // namespace

Result<std::shared_ptr<Member>> Member::open(const Options& options, const MakeMachine& make) {
  return openWithService(options, make, nullptr);
}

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
                   "The member of '" + options.data + "' cannot start: " + currentExceptionText());
  }
}

}  // namespace raft::runtime
