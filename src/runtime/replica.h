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
#include "machine/state_machine.h"
#include "node/result.h"
#include "node/status.h"
#include "runtime/member.h"
#include "runtime/options.h"
#include "runtime/waiting.h"

namespace raft {

// A callback that owns something, such as a unique_ptr. A Callback<T> cannot hold all of these,
// since it must be copyable.
template <class Done, class T = void>
concept OwningCallback = !std::is_trivially_copy_constructible_v<Done> &&
                         !std::same_as<Done, Callback<T>> && std::invocable<Done&, Result<T>>;

// One member of a cluster, with its copy of the state. Any thread may call it, at any member.
//
// Each call has a form that waits and a form with a callback. It ends by its timeout, and an error
// says whether it was NotDone or its outcome is Unknown. While something holds up the loop, a
// callback is late, but a call that waits still ends, runtime::timeoutGrace after its timeout.
//
// One thread, the loop, applies commands, reads, and runs callbacks. All else waits for these, so
// they must be quick. A callback runs exactly once: on the loop, or within the call if the member
// has stopped. So a callback that repeats its call must first ask status().isStopped. On the loop,
// a call that would wait is NotDone.
//
// An exception from the machine or a callback stops the member, and status().problem has its text.
template <StateMachine M>
class Replica {
 public:
  // What a read with this function gives: a copy of what the function returns.
  template <class Function>
  using ValueOf = std::decay_t<std::invoke_result_t<Function&, const M&>>;

  // Listens, locks and reads the folder, and loads the state. It does not wait for other members.
  // `make` returns the state before the first command. It is kept, and called again on another
  // thread before a snapshot is loaded. Wrong options and a port in use found no cluster. The first
  // `make` and load() run on the caller's thread, with its stack.
  static Result<Replica> open(const Options& options, std::function<M()> make) {
    auto member = runtime::Member::open(options, machineFrom(make));
    if (!member) return std::unexpected(std::move(member.error()));
    return Replica(std::move(*member), options.timeout);
  }
  // The state before the first command is M().
  static Result<Replica> open(const Options& options) {
    return open(options, [] { return M(); });
  }

  // Makes the empty or missing folder `options.data` a new cluster of one, with the state of the
  // backup at `path`. Then open() it with these options, and let the others join. After an Unknown,
  // open() may refuse the folder as Unfinished until another restore() has succeeded.
  static Result<> restore(const Options& options, const std::string& path,
                          std::function<M()> make) {
    return runtime::Member::restore(options, path, machineFrom(make));
  }
  static Result<> restore(const Options& options, const std::string& path) {
    return restore(options, path, [] { return M(); });
  }

  // Makes the folder of a stopped member a new cluster of one, after a majority is lost for good.
  // It cannot be undone. Commands that only the others had are lost, even acknowledged ones, and
  // all in this log take effect. Then open() the folder, and let the others join with empty ones.
  // After an Unknown, call it again. A member that has diverged keeps its wrong state.
  //
  // It refuses an entry that is damaged or whose command throws, and says which. If `stopBefore` is
  // not 0, the entry of that index and all later ones are lost instead. That also accepts a whole
  // snapshot or store whose log is damaged or missing.
  static Result<> recover(const std::string& folder, std::function<M()> make, Index stopBefore) {
    return runtime::Member::recover(folder, machineFrom(make), stopBefore);
  }
  static Result<> recover(const std::string& folder, std::function<M()> make) {
    return recover(folder, std::move(make), 0);
  }
  static Result<> recover(const std::string& folder) {
    return recover(folder, [] { return M(); });
  }
  // The same, with options.
  static Result<> recover(const RecoverOptions& options, const std::string& folder,
                          std::function<M()> make) {
    return runtime::Member::recoverWith(options, folder, machineFrom(make));
  }
  static Result<> recover(const RecoverOptions& options, const std::string& folder) {
    return recover(options, folder, [] { return M(); });
  }

  // The member runs on. The object that it leaves may only be assigned to or destroyed.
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

  // Has the cluster apply the command once, and gives the reply once a majority has it on disk. A
  // thread's commands at one member are applied in the order of its calls, if at all. A command
  // has at most node::maxCommandBytes.
  Result<std::string> propose(std::string command, TimeLimit timeout = {}) {
    return wait<std::string>(timeout, [&](auto done) {
      member_->propose(std::move(command), std::move(done), timeout);
    });
  }
  void propose(std::string command, Callback<std::string> done, TimeLimit timeout = {}) {
    member_->propose(std::move(command), std::move(done), timeout);
  }

  // Calls `function` on the loop, with a state that has every command that was complete at any
  // member before this call. Its value, which may be void, must not point into the state. If it
  // throws, the read is NotDone with the exception's text, and the member runs on.
  //
  // After the form that waits has returned, `function` does not run, so it may refer to the
  // caller's stack. If it has begun by the timeout, the call waits for its end.
  template <std::invocable<const M&> Function>
  Result<ValueOf<Function>> read(Function function, TimeLimit timeout = {}) const {
    Reading<Function> reading(std::move(function));
    const auto gate = std::make_shared<runtime::Gate>();
    const auto reader = [gate, &reading](const machine::Machine& machine) {
      gate->runIfOpen([&] { reading.run(machine); });
    };
    const auto begin = [&](auto done) { member_->read(reader, std::move(done), timeout); };
    Result<> ran = wait<void>(timeout, begin, runtime::Effect::Reads);
    gate->close();
    if (reading.result) return std::move(*reading.result);
    return std::unexpected(std::move(ran.error()));
  }
  template <std::invocable<const M&> Function>
  void read(Function function, Callback<ValueOf<Function>> done, TimeLimit timeout = {}) const {
    const auto reading = std::make_shared<Reading<Function>>(std::move(function));
    auto finish = [reading, done = std::move(done)](Result<> ran) {
      if (!ran) reading->result.emplace(std::unexpected(std::move(ran.error())));
      if (done && reading->result) done(std::move(*reading->result));
    };
    member_->read([reading](const machine::Machine& machine) { reading->run(machine); },
                  std::move(finish), timeout);
  }

  // Admits the member that runs at this address with an empty folder, and gives its number once it
  // has caught up and votes.
  Result<ServerId> add(std::string address, TimeLimit timeout = {}) {
    return wait<ServerId>(
        timeout, [&](auto done) { member_->add(std::move(address), std::move(done), timeout); });
  }
  void add(std::string address, Callback<ServerId> done, TimeLimit timeout = {}) {
    member_->add(std::move(address), std::move(done), timeout);
  }

  // Takes a member out of the cluster for good. That member stops.
  Result<> remove(ServerId id, TimeLimit timeout = {}) {
    return wait<void>(timeout, [&](auto done) { member_->remove(id, std::move(done), timeout); });
  }
  void remove(ServerId id, Callback<> done, TimeLimit timeout = {}) {
    member_->remove(id, std::move(done), timeout);
  }

  // Has any voter but the present leader lead, and gives its number.
  Result<ServerId> transfer(TimeLimit timeout = {}) {
    return wait<ServerId>(timeout,
                          [&](auto done) { member_->transfer({}, std::move(done), timeout); });
  }
  void transfer(Callback<ServerId> done, TimeLimit timeout = {}) {
    member_->transfer({}, std::move(done), timeout);
  }
  // Has that voter lead.
  Result<ServerId> transfer(ServerId to, TimeLimit timeout = {}) {
    return wait<ServerId>(timeout,
                          [&](auto done) { member_->transfer(to, std::move(done), timeout); });
  }
  void transfer(ServerId to, Callback<ServerId> done, TimeLimit timeout = {}) {
    member_->transfer(to, std::move(done), timeout);
  }

  // Saves a snapshot at this member, so that its next start applies no earlier command again. Gives
  // the index of the last entry in it, once that is durable. If save() gives no bytes, the log is
  // kept, and the index is that of the older snapshot, or 0.
  Result<Index> snapshot(TimeLimit timeout = {}) {
    return wait<Index>(timeout, [&](auto done) { member_->snapshot(std::move(done), timeout); });
  }
  void snapshot(Callback<Index> done, TimeLimit timeout = {}) {
    member_->snapshot(std::move(done), timeout);
  }

  // Sets the cluster's time back to that of a majority's clocks, if it is ahead of them. Nothing
  // else lowers Context::time. Each member needs release 0.13.0 or later from then on.
  Result<> setTime(TimeLimit timeout = {}) {
    return wait<void>(timeout, [&](auto done) { member_->setTime(std::move(done), timeout); });
  }
  void setTime(Callback<> done, TimeLimit timeout = {}) {
    member_->setTime(std::move(done), timeout);
  }

  // Reads the files of Options::tls again, on the caller's thread. New connections use them, and
  // open ones stay. After NotDone, the member goes on with what it had. Without TLS it succeeds.
  Result<> reloadTls(TimeLimit timeout = {}) {
    return wait<void>(timeout, [&](auto done) { member_->reloadTls(std::move(done), timeout); });
  }
  void reloadTls(Callback<> done, TimeLimit timeout = {}) {
    member_->reloadTls(std::move(done), timeout);
  }

  // Writes a file for restore(), with every command that was complete at any member before this
  // call. The file gets its name only when it is whole and durable, so a failure leaves an older
  // one. Another thread writes it. A class without freeze() is first saved into memory, on the
  // loop. If the class throws, the backup is NotDone, and the member runs on.
  Result<> backup(const std::string& path, TimeLimit timeout = {}) const {
    return wait<void>(timeout, [&](auto done) { member_->backup(path, std::move(done), timeout); });
  }
  void backup(const std::string& path, Callback<> done, TimeLimit timeout = {}) const {
    member_->backup(path, std::move(done), timeout);
  }

  // Overloads for callbacks that cannot be copied.
  void propose(std::string command, OwningCallback<std::string> auto done, TimeLimit timeout = {}) {
    propose(std::move(command), shared<std::string>(std::move(done)), timeout);
  }
  template <std::invocable<const M&> Function, OwningCallback<ValueOf<Function>> Done>
  void read(Function function, Done done, TimeLimit timeout = {}) const {
    read(std::move(function), shared<ValueOf<Function>>(std::move(done)), timeout);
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
  void reloadTls(OwningCallback auto done, TimeLimit timeout = {}) {
    reloadTls(shared<void>(std::move(done)), timeout);
  }
  void backup(const std::string& path, OwningCallback auto done, TimeLimit timeout = {}) const {
    backup(path, shared<void>(std::move(done)), timeout);
  }

  // What this member knows. It never waits, so it also answers in a callback and after a stop. A
  // stopped member is a follower that names no leader.
  Status status() const { return member_->status(); }

  // Hands the leadership over, ends all open calls, saves a snapshot if it has applied commands
  // since the last, and frees the port and the folder. Later calls are NotDone. On the loop it only
  // begins all that; elsewhere it returns when all is done.
  void stop() { member_->stop(); }

 private:
  // Shared by the two halves of a read, so that neither function nor value needs a copy.
  template <class Function>
  struct Reading {
    explicit Reading(Function f) : function(std::move(f)) {}
    void run(const machine::Machine& machine) {
      const M& state = static_cast<const machine::MachineOf<M>&>(machine).state();
      if constexpr (std::is_void_v<ValueOf<Function>>) {
        std::invoke(function, state);
        result.emplace();
      } else {
        result.emplace(std::in_place, std::invoke(function, state));
      }
    }
    Function function;
    std::optional<Result<ValueOf<Function>>> result;
  };

  Replica(std::shared_ptr<runtime::Member> member, TimeLimit timeout)
      : member_(std::move(member)), timeout_(timeout.valueOr({})) {}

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
