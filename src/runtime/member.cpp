// The real host of a node: a loop on one thread, which joins the network, the lanes and the calls.
#include "runtime/member.h"

#include <atomic>
#include <chrono>
#include <mutex>
#include <random>
#include <thread>
#include <utility>

#include "node/node.h"
#include "runtime/address.h"
#include "runtime/calls.h"
#include "runtime/guest.h"
#include "runtime/network.h"
#include "runtime/posix_folder.h"
#include "runtime/threads.h"

namespace raft::runtime {
namespace {

// Call it in the handler of an exception.
std::string textOfException() {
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

class Loop final : public Member,
                   public std::enable_shared_from_this<Loop>,
                   private node::Host,
                   private Network::Events {
 public:
  explicit Loop(const Options& options)
      : log_(options.log),
        onEvent_(options.onEvent),
        names_(options.names),
        listener_(options.listener),
        timeout_(TimeLimit(options.timeout).valueOr({})) {}
  ~Loop() override {
    if (thread_.joinable()) thread_.detach();  // a callback has destroyed the replica
    dismissGuest();
  }

  // The network comes first: a folder must not be founded with an address that does not work.
  Result<> start(const Options& options, const MakeMachine& make, Guest* guest) {
    auto network = Network::open(options, *this);
    if (!network) return std::unexpected(network.error());
    network_ = std::move(*network);
    guest_ = guest;
    if (guest != nullptr) {
      const auto peek = [this] { return node_ && node_->hasMachine() ? machine_.get() : nullptr; };
      if (Result<> came = guest->arrive(network_->context(), *this, peek); !came) return came;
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
                                     .names = names_};
    auto node = node::Node::open(settings, freshSeed(), *this, *folder_, *machine_);
    if (!node && isDiskFull()) node.error().code = Error::Code::DiskFull;
    if (!node) return std::unexpected(node.error());
    node_ = std::move(*node);
    diskUsage_ = folder_->usage();
    status_ = node_->status();
    lanes_.start(this);
    thread_ = startThread("raft loop", this, [self = shared_from_this()] { self->live(); });
    return {};
  }

  void propose(std::string command, Callback<std::string> done, TimeLimit timeout) override {
    submit(Calls::Effect::Changes, std::move(done),
           [command = std::move(command), end = endOf(timeout)](auto& node, auto ended) mutable {
             node.propose(std::move(command), end, std::move(ended));
           });
  }

  void read(Reader reader, Callback<> done, TimeLimit timeout) override {
    submit(Calls::Effect::Reads, std::move(done),
           [this, reader = std::move(reader), end = endOf(timeout)](auto& node, auto ended) {
             node.read(end, [this, &reader, ended = std::move(ended)](Result<> ready) {
               ended(ready ? runReader(reader) : std::move(ready));
             });
           });
  }

  void add(std::string address, Callback<ServerId> done, TimeLimit timeout) override {
    submit(Calls::Effect::Changes, std::move(done),
           [this, address = std::move(address), end = endOf(timeout)](auto& node, auto ended) {
             const Result<Address> parsed = parseMemberAddress(address, names_);
             if (!parsed) return ended(std::unexpected(parsed.error()));
             node.add(address, end, std::move(ended));
           });
  }

  void remove(ServerId id, Callback<> done, TimeLimit timeout) override {
    submit(Calls::Effect::Changes, std::move(done),
           [id, end = endOf(timeout)](auto& node, auto ended) {
             node.remove(id, end, std::move(ended));
           });
  }

  void transfer(std::optional<ServerId> to, Callback<ServerId> done, TimeLimit timeout) override {
    submit(Calls::Effect::Changes, std::move(done),
           [to, end = endOf(timeout)](auto& node, auto ended) {
             node.transfer(to, end, std::move(ended));
           });
  }

  Status status() const override {
    const std::lock_guard lock(statusMutex_);
    return status_;
  }

  void stop() override {
    if (!isToStop_.exchange(true)) network_->wake();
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
  void run(node::Lane lane, std::function<void()> work, std::function<void()> then) override {
    if (lane != node::Lane::Log || !listener_) {
      return lanes_.run(lane, std::move(work), std::move(then));
    }
    // That lane has one job at a time.
    const auto timed = [this, work = std::move(work)] {
      const Time began = now();
      work();
      lastSync_ = now() - began;
    };
    lanes_.run(lane, timed, [this, then = std::move(then)] {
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
  bool isDiskFull() const override { return folder_->isDiskFull(); }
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

  Time endOf(TimeLimit timeout) { return now() + timeout.valueOr(timeout_); }

  template <class T, class Begin>
  void submit(Calls::Effect effect, Callback<T> done, Begin begin) {
    const bool isFirst = calls_.submit(effect, std::move(begin), std::move(done));
    if (isFirst && !ownsThisThread()) network_->wake();
  }

  Result<> runReader(const Reader& reader) const {
    try {
      reader(*machine_);
      return {};
    } catch (...) {
      return notDone(Error::Code::Exception,
                     "The function of the read has thrown: " + textOfException());
    }
  }

  void live() {
    try {
      for (turn(); !node_->isStopped(); turn()) {
        // Callbacks often make the next calls. Their entries then share a packet with the news of
        // the commit, which saves each follower a turn.
        if (calls_.haveArrived()) turn();
        if (node_->isStopped()) break;
        const Time present = now();
        const Time until = calls_.haveArrived() ? present : std::max(node_->deadline(), present);
        network_->wait(until - present);
        lanes_.finish();
      }
    } catch (...) {
      // It has left the node in the middle of a step, so the node is not called again.
      problem_ = "The state machine or the runtime has thrown: " + textOfException();
    }
    end();
  }

  void turn() {
    const bool isToStop = isToStop_;  // first, so that the calls before a stop() come before it
    calls_.begin(*node_);
    if (isToStop && !std::exchange(isStopping_, true)) node_->stop();
    node_->turn();
    if (now() >= measureAt_) measureDisk();
    Status status = node_->status();
    status.isStopped = false;  // until the port and the folder are free
    publish(std::move(status));
    finishCalls();
  }

  // On a lane, since a disk may hang.
  void measureDisk() {
    measureAt_ = Time::max();
    const auto usage = std::make_shared<node::DiskUsage>();
    const auto then = [this, usage] {
      diskUsage_ = *usage;
      measureAt_ = now() + std::chrono::seconds(1);
    };
    lanes_.run(
        node::Lane::Transfer, [this, usage] { *usage = folder_->usage(); }, then);
  }

  void end() {
    network_->shutDown();
    folder_->abandon();
    lanes_.stop();
    node_.reset();
    folder_.reset();
    if (!problem_.empty()) report(node::event::Stopped{Error::Code::Exception, problem_});
    Status last = status();
    last.isStopped = true;
    last.role = RoleName::Follower;
    publish(std::move(last));
    calls_.close(node::sentenceOf(node::event::Stopped{.cause = status().problem}));
    finishCalls();
    dismissGuest();
  }

  void dismissGuest() {
    if (Guest* guest = std::exchange(guest_, nullptr)) guest->leave();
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

  // Call it in the handler of a callback's exception. The node is intact, so it stops cleanly.
  void stopForCallback() {
    if (!problem_.empty()) return;
    problem_ = "A callback has thrown: " + textOfException();
    publish(status());
    isToStop_ = true;
    network_->wake();
  }

  const std::function<void(const std::string&)> log_;
  const std::function<void(const node::Event&)> onEvent_;
  const node::OptionNames names_;
  const std::shared_ptr<StepListener> listener_;
  const Duration timeout_;
  std::unique_ptr<Network> network_;
  Guest* guest_ = nullptr;
  std::unique_ptr<machine::Machine> machine_;
  std::unique_ptr<PosixFolder> folder_;
  Calls calls_;
  std::unique_ptr<node::Node> node_;
  Lanes lanes_{[this] { network_->wake(); }};
  std::string problem_;  // the first exception
  bool isStopping_ = false;
  node::DiskUsage diskUsage_ = {};
  Time measureAt_ = {};
  Duration lastSync_ = {};

  std::atomic<bool> isToStop_ = false;
  mutable std::mutex statusMutex_;
  Status status_;
  std::mutex joinMutex_;
  std::thread thread_;
};

}  // namespace

Result<std::shared_ptr<Member>> Member::open(const Options& options, const MakeMachine& make) {
  return openWithGuest(options, make, nullptr);
}

Result<std::shared_ptr<Member>> openWithGuest(const Options& options,
                                              const Member::MakeMachine& make, Guest* guest) {
  if (Result<> checked = checkOptions(options); !checked) return std::unexpected(checked.error());
  try {
    auto loop = std::make_shared<Loop>(options);
    if (Result<> started = loop->start(options, make, guest); !started) {
      return std::unexpected(started.error());
    }
    return loop;
  } catch (...) {
    return notDone(Error::Code::Exception,
                   "The member of '" + options.data + "' cannot start: " + textOfException());
  }
}

}  // namespace raft::runtime
