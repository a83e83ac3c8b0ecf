// A simulated member: the host of its node, with a folder that outlives each process.
#pragma once
#include <array>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "node/node.h"
#include "node/simulator/checks.h"
#include "node/simulator/disk_store.h"
#include "node/simulator/judge.h"
#include "node/simulator/network.h"
#include "node/simulator/service.h"
#include "node/simulator/whole_entries.h"
#include "wal/memory_folder_test_support.h"

namespace raft::node::simulator {

enum class Crash : std::uint8_t {
  Kill,      // unsynced bytes survive, and peers see the connections close
  PowerCut,  // unsynced bytes may be lost, and peers notice nothing
};

// Empty until the call's callback has run.
template <class T>
using FutureResult = std::shared_ptr<std::optional<Result<T>>>;

class SimulatedMember final : private Host, private Endpoint {
 public:
  SimulatedMember(std::uint32_t number, Settings settings, Timeline& timeline, Network& network,
                  Checks& checks);

  // Requires that it is down. Picks at random a machine with or without freeze(). The error is
  // Stopped if it crashes during the start.
  Result<> start();
  // A power cut also harms the folder of a member that is down.
  void crash(Crash crash);
  // The member crashes after so many file operations: from now on, or in the next job of `worker`.
  void crashAfter(std::uint64_t operations, Crash crash, std::optional<Worker> worker = {});
  // The member crashes within the next such call of its store.
  void killIn(StoreCall call) { fatalCall_ = call; }
  void cancelCrash();
  void pause(Duration duration);
  // A pause in which its monotonic clock stands still. Requires isAwake().
  void suspend(Duration duration);
  // What that clock shows at a time from now on.
  Time ownTime(Time time) const { return std::max(time, suspendedUntil_) - slept_; }
  // Time passes within the present turn, for this member alone. Call it from the node.
  void beBusy(Duration duration);
  // No job of that worker runs for a while. Requires that it is up.
  void stall(Worker worker, Duration duration);
  // Begins a clean stop. The member is down once its node has stopped.
  void stop();
  // The same, but through its service if it has one.
  void terminate() { service != nullptr ? service->stop() : stop(); }
  // Checks that its store makes no difference to a recovery. Requires that it is down.
  void checkRecovery();

  // A new object of its class, on its store.
  std::unique_ptr<machine::Machine> newMachine();
  // An empty one in memory, with a digest, that no check watches.
  std::unique_ptr<machine::Machine> blankMachine(MachineVersion known) const;
  // What such a machine gives in this member's state. Requires that its node has its machine.
  std::uint64_t digest() const;
  // Whether it has applied more than the founding of its cluster.
  bool isEstablished() const {
    return service != nullptr ? status().version > MachineVersion{1} : contents.commands != 0;
  }

  // These require isAwake(). `then` runs within the callback.
  FutureResult<std::string> call(const ClientRequest& request, Duration timeout,
                                 const std::function<void()>& then = {});
  void callOnce(const RequestId& id, std::string command, Duration timeout,
                Callback<std::string> then);
  // For a run with a judge of its own.
  void callUnchecked(const ClientRequest& request, Duration timeout, Callback<std::string> then);
  void readLocal(const ReadBounds& bounds, Duration timeout, Callback<> then);
  // Runs `use` between two turns, also in a pause. What the node sends leaves at once.
  void useNode(const std::function<void(Node&)>& use);
  FutureResult<ServerId> add(const std::string& address, Duration timeout);
  FutureResult<void> remove(ServerId id, Duration timeout);
  FutureResult<void> promote(ServerId id, Duration timeout);
  FutureResult<ServerId> transfer(std::optional<ServerId> to, Duration timeout);
  FutureResult<Index> snapshot(Duration timeout);
  FutureResult<void> setTime(Duration timeout);

  bool isUp() const { return process_ != nullptr; }
  bool isAwake() const { return isUp() && pausedUntil_ <= timeline_.now(); }
  bool isStopping() const { return isUp() && process_->isStopping; }
  // Returns the last status if the member is down.
  Status status() const { return isUp() ? process_->node->status() : lastStatus_; }
  // The simulator's number for the member, which may differ from its Raft id.
  std::uint32_t number() const override { return number_; }
  std::string name() const { return "m" + std::to_string(number_); }
  // Whether its last process has ended by a power cut.
  bool hasLostPower() const { return hasLostPower_; }
  // The longest that a job of its process has taken, or is taking.
  Duration longestJob() const;
  ServerId lastId() const { return id_; }
  const char* budgetInUse() const { return isUp() ? process_->node->budgetInUse() : nullptr; }
  bool hasReported(std::string_view words) const { return reports_.contains(words); }
  // Whether its process has reported that it differs from a majority, and not taken that back.
  bool knowsItIsWrong() const { return isUp() && process_->knowsItIsWrong; }
  const std::vector<Event>& events() const { return events_; }

  using Host::serviceSettings;
  Settings settings;                // for the next start
  MachineVersion knownVersion = 1;  // for the next start
  bool hasDigest = true;            // from its next start on
  std::string password = {};        // empty: none
  std::string secondPassword = {};  // in a rotation
  // The former password becomes its client password.
  void addAdminPassword(const std::string& admin);
  wal::MemoryFolder folder;
  bool keepsState = false;    // in `store`, from its next start on
  bool losesCommits = false;  // a crash reverts `store`
  StoreFile store = {};
  Contents contents = {};
  Duration jobTime = 1ms;                 // most jobs wait at most so long
  Duration syncTime = {};                 // that each sync of a job takes
  std::uint64_t diskBytesPerSecond = 0;   // 0: no limit
  std::string ip = {};                    // from its next start on; empty: it has only its name
  Duration applyTime = {};                // that each command takes
  std::deque<Duration> longApplies = {};  // beBusy() for each of the next commands
  Duration wallOffset = {};               // the wall clock is ahead by this
  bool hasLongTurns = false;              // whether time passes within a turn
  bool isChecked = true;   // false: it is no part of the cluster that the checks judge
  bool mayStop = false;    // whether it may stop unasked, as after its removal
  bool mayDiffer = false;  // whether its state may diverge
  bool mayRot = false;     // whether it may stop for a corrupt state
  std::function<bool(const Status&)> hasCauseToStop = [this](const Status&) { return mayStop; };
  std::vector<Judge*> judges = {};
  std::function<void()> onDown = [] {};
  std::function<void(const Effects&, const Server&)> onStep = [](const Effects&, const Server&) {};
  // These see the bytes of its connections. They may change them; `onSend` gets whole frames.
  std::function<void(std::string&)> onSend = [](std::string&) {};
  std::function<void(LinkId, std::string&)> onReceive = [](LinkId, std::string&) {};
  // If it is set, each start draws `leaseReads` from it, and the rate of the lease's clock.
  std::optional<Random> leaseDraws = {};
  std::vector<Duration> timeoutDraws = {};  // each start draws its election timeout from these
  Duration suspendedFor = {};               // only bootTime() has seen this time pass

  Service* service = nullptr;
  std::function<std::unique_ptr<machine::Machine>()> makeMachine = {};  // in place of a Store
  std::function<void(const Event&)> onEvent = [](const Event&) {};
  // Null while the member is down or starts.
  Node* runningNode() const { return isUp() ? process_->node.get() : nullptr; }
  // Schedules an event for the current process. A pause delays it, and a crash drops it.
  void post(Time time, std::function<void()> event);
  // Shows the judges a command or a read that has failed.
  void noteFailure(const Error& error, Time deadline) const;
  // Schedules a turn. Requires that it is up.
  void wake() { turnAt(timeline_.now() + timeline_.upTo(200us)); }

 private:
  struct Job {
    std::function<void()> work;
    std::function<void()> then;
  };
  struct Jobs {
    std::deque<Job> waiting = {};
    std::deque<std::function<void()>> done = {};
    Time stalledUntil = {};
    std::deque<Time> givenAt = {};  // of `done`, then of `waiting`
  };
  struct CallDeadline {
    Time deadline;
    Duration skipped;  // by the timeline before the call
  };
  // What a crash destroys.
  struct Process {
    std::unique_ptr<machine::Machine> machine = {};
    std::unique_ptr<Node> node = {};
    std::optional<MachineVersion> maxVersion = {};
    std::array<Jobs, 3> workers = {};
    std::map<std::uint64_t, CallDeadline> calls = {};         // without a callback so far
    std::vector<std::pair<LinkId, std::string>> unsent = {};  // until a flush, or the turn's end
    Time nextTurn = Time::max();
    std::uint32_t idleTurns = 0;  // in a row, that have not moved the deadline past the present
    WholeEntries entries = {};
    Duration longestJob = {};  // of those that have ended
    bool hasStepped = false;
    bool isStopping = false;
    bool knowsItIsWrong = false;
    const Server* server = nullptr;
    Time workEndedAt = {};   // of the log's job, while its `then` runs
    int clockPercent = 100;  // the rate of bootTime()
  };
  struct PlannedCrash {
    std::uint64_t operations;
    Worker worker;
  };

  Time now() override;
  Time bootTime() override;
  Time logWorkEndedAt() override { return process_->workEndedAt; }
  Duration wallTime() override;
  void dial(LinkId link, const std::string& address) override;
  std::vector<std::string> lastLookupOf(const std::string& address) override {
    return network_.lookUp(address);
  }
  std::string ipOf(LinkId link) override { return network_.ipOfPeer(*this, link); }
  void send(LinkId link, std::string bytes) override;
  void flush() override;
  bool hasUnsent(LinkId link) override { return network_.hasUnsent(*this, link); }
  void close(LinkId link) override;
  void run(Worker worker, std::function<void()> work, std::function<void()> then) override;
  void report(const node::Event& event) override;
  DiskUsage diskUsage() override;
  bool hasPassword() const override { return !password.empty(); }
  std::string sign(std::string_view text) override { return signWithEach(text).front(); }
  std::vector<std::string> signWithEach(std::string_view text) override;
  std::vector<std::string> signAsClient(std::string_view text) override;
  std::string nonce() override { return std::to_string(timeline_.random.next()); }
  void started(const Server& server) override;
  void stepped(const Input& input, const Effects& effects, const Server& server) override;

  std::string ipAddress() const override { return ip; }
  Time pausedUntil() const override { return pausedUntil_; }
  LinkId accepted() override;
  void received(LinkId link, std::string_view bytes) override;
  void refused(LinkId link) override { process_->node->refused(link); }
  void closed(LinkId link, const std::string& why) override;

  Result<> open();
  void onHistoryLost(const HistoryLoss& loss);
  void showPackets(std::string_view bytes);
  template <class M>
  std::unique_ptr<machine::Machine> newMachineOf();
  void drawLease(Random& random);
  void loseCommits();
  // Runs `work`. If the store's sync fails in it, the member is killed.
  bool survives(const std::function<void()>& work);
  // With `hasLongTurns`, time may pass.
  void linger();
  void postWork(Worker worker);
  void work(Worker worker);
  Duration diskTime() const;
  void turnAt(Time time);
  void turn();
  void exitAfterStop();
  void end(bool isSilent);
  template <class T>
  Callback<T> trackCall(Time deadline, Callback<T> callback);
  template <class T>
  Callback<T> storeResultIn(FutureResult<T>& answer, Time deadline, const std::string& what);
  void checkInTime(const CallDeadline& due);

  std::uint32_t number_;
  Timeline& timeline_;
  Network& network_;
  Checks& checks_;
  std::uint32_t incarnation_ = 0;  // how many of its processes have ended
  std::uint64_t calls_ = 0;
  ServerId id_ = 0;  // the last server's id
  bool hasStartedServer_ = false;
  Time pausedUntil_ = {};
  Time suspendedUntil_ = {};
  Duration slept_ = {};  // by then, in this process
  Time busyUntil_ = {};  // the member's own clock is there already
  Crash nextCrash_ = Crash::PowerCut;
  std::optional<PlannedCrash> plannedCrash_ = {};
  std::optional<StoreCall> fatalCall_ = {};
  std::optional<StoreFile> storeAtKill_ = {};  // the rest of that turn must leave no trace
  bool hasLostPower_ = false;
  Status lastStatus_ = {};
  std::string reports_ = {};
  std::vector<Event> events_ = {};
  std::unique_ptr<Process> process_ = {};
};

}  // namespace raft::node::simulator
