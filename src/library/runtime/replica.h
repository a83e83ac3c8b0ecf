// A state machine that is replicated over real sockets and disks. docs/runtime.md is its manual.
#pragma once
#include <concepts>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>

#include "machine/machine.h"
#include "machine/request_id.h"
#include "machine/state_machine.h"
#include "node/result.h"
#include "node/status.h"
#include "runtime/member.h"
#include "runtime/options.h"
#include "runtime/reading.h"
#include "runtime/waiting.h"

namespace raft {

// A callback that owns something, such as a unique_ptr. It may be move-only, unlike a Callback.
template <class Done, class T = void>
concept OwningCallback = !std::is_trivially_copy_constructible_v<Done> &&
                         !std::same_as<Done, Callback<T>> && std::invocable<Done&, Result<T>>;

// One member of a cluster, with its copy of the state. It is thread-safe, and every call works on
// any member, whether it leads or not.
//
// Each call on an open member, except status(), position(), the views and stop(), has a blocking
// form and a form with a callback, which may be move-only. The optional last argument replaces
// Options::timeout. An error says whether the call was NotDone, or its outcome is Unknown.
//
// One thread, the event loop, applies commands and runs reads and callbacks, so these must be fast.
// A blocking call on that thread fails with WouldDeadlock. A stalled event loop delays callbacks,
// but a blocking call still returns 100 ms (runtime::timeoutGrace) after its timeout.
//
// A callback runs exactly once: on the event loop, or within the call if the member has stopped. So
// a callback that repeats its call must first check status().isStopped.
//
// The effect of an exception depends on where it is thrown:
//
// - In the function of a read, or during a backup, it fails only that call.
// - In save() or freeze() for a snapshot, it raises the alarm SnapshotFails. The member keeps
//   serving, and retries.
// - Anywhere else in the state machine of a running member, or in a callback, it stops the member.
//   status().problem has its text; for apply(), it also names the entry and the command.
//
// M is a StateMachine. If it is not, the compiler's first error names the function and its form.
template <class M>
class Replica : machine::Contract<M> {
 public:
  // The value of a read with this function: a copy of what the function returns.
  template <class Function>
  using ValueOf = std::decay_t<std::invoke_result_t<Function&, const M&>>;

  // Starts a member: listens for peers, locks and reads the data directory, and loads the state. It
  // does not wait for other members; later calls wait for a leader until their timeout. If the
  // options are invalid or the port is in use, it fails without creating a cluster.
  //
  // `make` returns the state before the first command. It runs after the directory is locked, so
  // the state machine can keep files there. The first `make` and load() run on the caller's thread
  // and stack. The member keeps `make`, and calls it again on its own threads before it loads a
  // snapshot, or tries one that it has saved. These have stacks of 32 MiB, or of `ulimit -s` if
  // that is larger.
  static Result<Replica> open(const Options& options, std::function<M()> make) {
    auto member = runtime::Member::open(options, machineFrom(make));
    if (!member) return std::unexpected(std::move(member.error()));
    return Replica(std::move(*member), options.timeout);
  }
  // The state before the first command is M().
  static Result<Replica> open(const Options& options) {
    return open(options, [] { return M(); });
  }

  // Creates a single-member cluster with a new ID from the backup at `path`, in the empty or
  // missing directory `options.data`. A store must be empty, too. Then open() it with these
  // options, and let the others join with empty directories. After NotDone, the directory is as
  // before. After Unknown, or if open() fails with Unfinished after a crash, repeat the call.
  static Result<> restore(const Options& options, const std::string& path,
                          std::function<M()> make) {
    return runtime::Member::restore(options, path, machineFrom(make));
  }
  static Result<> restore(const Options& options, const std::string& path) {
    return restore(options, path, [] { return M(); });
  }

  // Turns the data directory of a stopped member into a single-member cluster with a new ID. Use it
  // only after a permanent loss of quorum, and stop all survivors first. It cannot be undone:
  // commands that only other members had are lost, even acknowledged ones, and every command in
  // this log takes effect. A diverged member keeps its wrong state.
  //
  // Then open() the directory, and let the others join with empty ones. After NotDone, the member
  // starts as before. After Unknown, or if open() fails with Unfinished, repeat the call.
  //
  // It refuses an entry that is corrupt or whose command throws, and names its index. Pass that as
  // `stopBefore` to discard the entry and all later ones; first move away any on-disk state that
  // already includes it. A nonzero `stopBefore` also accepts an intact snapshot or store whose log
  // is corrupt or missing.
  static Result<> recover(const std::string& folder, std::function<M()> make, Index stopBefore) {
    return recover(RecoverOptions{.stopBefore = stopBefore}, folder, std::move(make));
  }
  static Result<> recover(const std::string& folder, std::function<M()> make) {
    return recover(folder, std::move(make), 0);
  }
  static Result<> recover(const std::string& folder) {
    return recover(folder, [] { return M(); });
  }
  // Recovers in the same way, with RecoverOptions.
  static Result<> recover(const RecoverOptions& options, const std::string& folder,
                          std::function<M()> make) {
    return runtime::Member::recover(options, folder, machineFrom(make));
  }
  static Result<> recover(const RecoverOptions& options, const std::string& folder) {
    return recover(options, folder, [] { return M(); });
  }

  // The member keeps running. The moved-from object may only be assigned to or destroyed.
  Replica(Replica&&) noexcept = default;
  // Stops the member that this object had.
  Replica& operator=(Replica&& other) noexcept {
    if (this == &other) return *this;
    if (member_) stop();
    member_ = std::move(other.member_);
    timeout_ = other.timeout_;
    return *this;
  }
  // Stops the member.
  ~Replica() {
    if (member_) stop();
  }

  // Replicates a command of at most node::maxCommandBytes, and returns its reply once a majority
  // has it on disk. On success it was applied exactly once, even across leader changes: the member
  // retries and deduplicates it until the timeout. A second propose() is a new command, unless
  // it has the same RequestId. One thread's commands on one member are applied in the order of its
  // calls, if at all.
  Result<std::string> propose(std::string command, TimeLimit timeout = {}) {
    return wait<std::string>(timeout, [&](auto done) {
      member_->propose(std::move(command), std::move(done), timeout);
    });
  }
  void propose(std::string command, Callback<std::string> done, TimeLimit timeout = {}) {
    member_->propose(std::move(command), std::move(done), timeout);
  }

  // The same, but all calls with this ID apply the command once, and return its first reply. So
  // repeat it after any error or crash, at any member. The cluster remembers the last command of
  // 100,000 clients, each for at least an hour, and refuses a further client with Overloaded. Of
  // their replies, it keeps the newest 16 MiB. A restore forgets all clients.
  Result<std::string> propose(RequestId id, std::string command, TimeLimit timeout = {}) {
    return wait<std::string>(timeout, [&](auto done) {
      member_->proposeOnce(std::move(id), std::move(command), std::move(done), timeout);
    });
  }
  void propose(RequestId id, std::string command, Callback<std::string> done,
               TimeLimit timeout = {}) {
    member_->proposeOnce(std::move(id), std::move(command), std::move(done), timeout);
  }

  // Performs a linearizable read: calls `function` on the event loop, with a state that includes
  // every command completed on any member before this call. Its value may be void, and must not
  // point into the state: a pointer, an iterator or a view does not compile. If it throws, the read
  // is NotDone, and the member keeps running.
  //
  // `function` never runs after the blocking form has returned, so it may refer to the caller's
  // stack. If it has started by the timeout, the call waits for it to finish.
  template <std::invocable<const M&> Function>
  Result<ValueOf<Function>> read(Function function, TimeLimit timeout = {}) const {
    return awaitRead(ofState(std::move(function)), std::nullopt, timeout);
  }
  template <std::invocable<const M&> Function>
  void read(Function function, Callback<ValueOf<Function>> done, TimeLimit timeout = {}) const {
    beginRead(ofState(std::move(function)), std::nullopt, std::move(done), timeout);
  }

  // As read(), but on the state that this member has applied, which is committed and may be old. It
  // sends no message and needs no quorum, also after a restart. A crash sets that state back to
  // the last commit on its disk, usually by under half a second. A member without its cluster's
  // state fails with NoState, and a diverged or stopped one fails as for read().
  //
  // It waits until the state is within `bounds`. If the state is not known to be as young as
  // `maxAge`, the call becomes a read().
  template <std::invocable<const M&> Function>
  Result<ValueOf<Function>> readLocal(Function function, const ReadBounds& bounds = {},
                                      TimeLimit timeout = {}) const {
    return awaitRead(ofState(std::move(function)), bounds, timeout);
  }
  template <std::invocable<const M&> Function>
  void readLocal(Function function, const ReadBounds& bounds, Callback<ValueOf<Function>> done,
                 TimeLimit timeout = {}) const {
    beginRead(ofState(std::move(function)), bounds, std::move(done), timeout);
  }
  // Returns what freeze() of the class gives at a linearizable read, as a `std::shared_ptr` to a
  // constant. Read it on any thread and for any time, while commands continue. It stays valid when
  // the member loads a snapshot or stops, since it keeps its object alive. For a class on disk, it
  // also keeps the data directory locked.
  auto view(TimeLimit timeout = {}) const
    requires machine::Freezes<M>
  {
    return awaitRead(std::mem_fn(&machine::MachineOf<M>::view), std::nullopt, timeout);
  }
  // The same at a local read.
  auto viewLocal(const ReadBounds& bounds = {}, TimeLimit timeout = {}) const
    requires machine::Freezes<M>
  {
    return awaitRead(std::mem_fn(&machine::MachineOf<M>::view), bounds, timeout);
  }
  // A position after every command and read that has completed at this member, for
  // ReadBounds::after at any member. It never blocks.
  LogPosition position() const {
    const Status now = status();
    return {now.cluster, now.lastApplied};
  }

  // Adds the member that runs at this address with an empty data directory, and returns its ID once
  // it has caught up and votes. Allow a long timeout for a large state. After ChangeInProgress, the
  // change continues: call again, or poll status(). A standby gets no vote by this call.
  Result<ServerId> add(std::string address, TimeLimit timeout = {}) {
    return wait<ServerId>(
        timeout, [&](auto done) { member_->add(std::move(address), std::move(done), timeout); });
  }
  void add(std::string address, Callback<ServerId> done, TimeLimit timeout = {}) {
    member_->add(std::move(address), std::move(done), timeout);
  }

  // Removes a member permanently, and that member stops. It fails with ChangeRefused unless a
  // healthy majority remains; see MemberStatus::health and Status::failureTolerance.
  Result<> remove(ServerId id, TimeLimit timeout = {}) {
    return wait<void>(timeout, [&](auto done) { member_->remove(id, std::move(done), timeout); });
  }
  void remove(ServerId id, Callback<> done, TimeLimit timeout = {}) {
    member_->remove(id, std::move(done), timeout);
  }

  // Makes a healthy standby a voter for good, and returns once it votes. It needs a quorum.
  Result<> promote(ServerId id, TimeLimit timeout = {}) {
    return wait<void>(timeout, [&](auto done) { member_->promote(id, std::move(done), timeout); });
  }
  void promote(ServerId id, Callback<> done, TimeLimit timeout = {}) {
    member_->promote(id, std::move(done), timeout);
  }

  // Transfers leadership to the best other voter, and returns the new leader's ID.
  Result<ServerId> transfer(TimeLimit timeout = {}) {
    return wait<ServerId>(timeout,
                          [&](auto done) { member_->transfer({}, std::move(done), timeout); });
  }
  void transfer(Callback<ServerId> done, TimeLimit timeout = {}) {
    member_->transfer({}, std::move(done), timeout);
  }
  // Transfers leadership to the voter `to`, and returns its ID.
  Result<ServerId> transfer(ServerId to, TimeLimit timeout = {}) {
    return wait<ServerId>(timeout,
                          [&](auto done) { member_->transfer(to, std::move(done), timeout); });
  }
  void transfer(ServerId to, Callback<ServerId> done, TimeLimit timeout = {}) {
    member_->transfer(to, std::move(done), timeout);
  }

  // Saves a snapshot on this member, so that its next start replays no earlier command. It needs no
  // quorum. Returns the index of the last included entry, once the snapshot is durable. If save()
  // may be a stub, the call fails with SnapshotRefused, and the log is kept.
  Result<Index> snapshot(TimeLimit timeout = {}) {
    return wait<Index>(timeout, [&](auto done) { member_->snapshot(std::move(done), timeout); });
  }
  void snapshot(Callback<Index> done, TimeLimit timeout = {}) {
    member_->snapshot(std::move(done), timeout);
  }

  // Resets the cluster's time to a majority's clocks, if it is ahead of them. Nothing else lowers
  // Context::time.
  Result<> setTime(TimeLimit timeout = {}) {
    return wait<void>(timeout, [&](auto done) { member_->setTime(std::move(done), timeout); });
  }
  void setTime(Callback<> done, TimeLimit timeout = {}) {
    member_->setTime(std::move(done), timeout);
  }

  // Rereads the files of Options::tls, on the caller's thread. New connections use them, and open
  // ones stay. An invalid file fails the call and changes nothing. Without TLS, the call succeeds.
  Result<> reloadTls(TimeLimit timeout = {}) {
    return wait<void>(timeout, [&](auto done) { member_->reloadTls(std::move(done), timeout); });
  }
  void reloadTls(Callback<> done, TimeLimit timeout = {}) {
    member_->reloadTls(std::move(done), timeout);
  }

  // Writes a verified file for restore(), with the state and its version. It includes every command
  // completed on any member before this call. The file gets its name only when it is complete and
  // durable, so a failure leaves an older backup intact. A crash may leave
  // `raftlab-backup-NUMBER.tmp`, which you can delete.
  //
  // With freeze(), a background thread calls the view's save() twice, first to count the bytes,
  // possibly while a snapshot saves another view. Otherwise the event loop saves the state into
  // memory, which blocks commands. If the class throws, only the backup fails.
  Result<> backup(const std::string& path, TimeLimit timeout = {}) const {
    return wait<void>(timeout, [&](auto done) { member_->backup(path, std::move(done), timeout); });
  }
  void backup(const std::string& path, Callback<> done, TimeLimit timeout = {}) const {
    member_->backup(path, std::move(done), timeout);
  }

  // This overload and the following ones accept move-only callbacks.
  void propose(std::string command, OwningCallback<std::string> auto done, TimeLimit timeout = {}) {
    propose(std::move(command), shared<std::string>(std::move(done)), timeout);
  }
  void propose(RequestId id, std::string command, OwningCallback<std::string> auto done,
               TimeLimit timeout = {}) {
    propose(std::move(id), std::move(command), shared<std::string>(std::move(done)), timeout);
  }
  template <std::invocable<const M&> Function, OwningCallback<ValueOf<Function>> Done>
  void read(Function function, Done done, TimeLimit timeout = {}) const {
    read(std::move(function), shared<ValueOf<Function>>(std::move(done)), timeout);
  }
  template <std::invocable<const M&> Function, OwningCallback<ValueOf<Function>> Done>
  void readLocal(Function function, const ReadBounds& bounds, Done done,
                 TimeLimit timeout = {}) const {
    readLocal(std::move(function), bounds, shared<ValueOf<Function>>(std::move(done)), timeout);
  }
  void promote(ServerId id, OwningCallback auto done, TimeLimit timeout = {}) {
    promote(id, shared<void>(std::move(done)), timeout);
  }
  void add(std::string address, OwningCallback<ServerId> auto done, TimeLimit timeout = {}) {
    add(std::move(address), shared<ServerId>(std::move(done)), timeout);
  }
  void remove(ServerId id, OwningCallback auto done, TimeLimit timeout = {}) {
    remove(id, shared<void>(std::move(done)), timeout);
  }
  void transfer(OwningCallback<ServerId> auto done, TimeLimit timeout = {}) {
    transfer(shared<ServerId>(std::move(done)), timeout);
  }
  void transfer(ServerId to, OwningCallback<ServerId> auto done, TimeLimit timeout = {}) {
    transfer(to, shared<ServerId>(std::move(done)), timeout);
  }
  void snapshot(OwningCallback<Index> auto done, TimeLimit timeout = {}) {
    snapshot(shared<Index>(std::move(done)), timeout);
  }
  void setTime(OwningCallback auto done, TimeLimit timeout = {}) {
    setTime(shared<void>(std::move(done)), timeout);
  }
  void reloadTls(OwningCallback auto done, TimeLimit timeout = {}) {
    reloadTls(shared<void>(std::move(done)), timeout);
  }
  void backup(const std::string& path, OwningCallback auto done, TimeLimit timeout = {}) const {
    backup(path, shared<void>(std::move(done)), timeout);
  }

  // Returns this member's view of the cluster. It needs no quorum, so it may be stale. It never
  // blocks, so it also works in a callback and after a stop. A stopped member reports no leader.
  Status status() const { return member_->status(); }

  // Transfers leadership, ends all pending calls, saves a snapshot if one is due, and releases the
  // port and the data directory. Any other save or load ends at its next write or read. Later calls
  // are NotDone. It returns when all that is done, except on the event loop, where it only begins
  // the shutdown.
  void stop() { member_->stop(); }

 private:
  template <class Function>
  using Reading = runtime::Reading<M, Function>;

  template <class Function>
  static auto ofState(Function function) {
    static_assert(
        !runtime::borrows<ValueOf<Function>>,
        "the function of a read must return a copy, such as a std::string, and no pointer, "
        "iterator or view: later commands change the state");
    return [function = std::move(function)](
               const machine::MachineOf<M>& machine) mutable -> ValueOf<Function> {
      return std::invoke(function, machine.state());
    };
  }

  Replica(std::shared_ptr<runtime::Member> member, TimeLimit timeout)
      : member_(std::move(member)), timeout_(timeout.valueOr({})) {}

  // A read without bounds is linearizable.
  using Bounds = std::optional<ReadBounds>;
  void submitRead(const Bounds& bounds, runtime::Member::Reader reader, Callback<> done,
                  TimeLimit timeout) const {
    if (!bounds) return member_->read(std::move(reader), std::move(done), timeout);
    member_->readLocal(std::move(reader), *bounds, std::move(done), timeout);
  }
  template <class Function>
  Result<typename Reading<Function>::Value> awaitRead(Function function, const Bounds& bounds,
                                                      TimeLimit timeout) const {
    Reading<Function> reading(std::move(function));
    const auto gate = std::make_shared<runtime::Gate>();
    const auto reader = [gate, &reading](const machine::Machine& machine) {
      gate->runIfOpen([&] { reading.run(machine); });
    };
    const auto begin = [&](auto done) { submitRead(bounds, reader, std::move(done), timeout); };
    Result<> ran = wait<void>(timeout, begin, runtime::Effect::Reads);
    gate->close();
    if (reading.result) return std::move(*reading.result);
    return std::unexpected(std::move(ran.error()));
  }
  template <class Function>
  void beginRead(Function function, const Bounds& bounds,
                 Callback<typename Reading<Function>::Value> done, TimeLimit timeout) const {
    const auto reading = std::make_shared<Reading<Function>>(std::move(function));
    auto finish = [reading, done = std::move(done)](Result<> ran) {
      if (!ran) reading->result.emplace(std::unexpected(std::move(ran.error())));
      if (done && reading->result) done(std::move(*reading->result));
    };
    submitRead(
        bounds, [reading](const machine::Machine& machine) { reading->run(machine); },
        std::move(finish), timeout);
  }

  // The result takes `make` when it is called.
  static runtime::Member::MakeMachine machineFrom(std::function<M()>& make) {
    return [&make] { return std::make_unique<machine::MachineOf<M>>(std::move(make)); };
  }

  template <class T, class Done>
  static Callback<T> shared(Done done) {
    if constexpr (requires { done.operator bool(), done = nullptr; }) {
      if (!done) return nullptr;  // an empty std::function or std::move_only_function
    }
    return [one = std::make_shared<Done>(std::move(done))](Result<T>&& result) {
      static_cast<void>(std::invoke(*one, std::move(result)));
    };
  }

  template <class T>
  Result<T> wait(TimeLimit timeout, const auto& begin,
                 runtime::Effect effect = runtime::Effect::Changes) const {
    const std::shared_ptr<runtime::Member> member = member_;  // a callback may destroy this object
    return runtime::waitFor<T>(*member, effect, timeout.valueOr(timeout_), begin);
  }

  std::shared_ptr<runtime::Member> member_;
  Duration timeout_;  // the default for calls
};

}  // namespace raft
