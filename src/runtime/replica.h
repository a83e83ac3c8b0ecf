// A state machine that is replicated over real sockets and disks. docs/runtime.md is its manual.
#pragma once
#include <concepts>
#include <functional>
#include <future>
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

namespace raft {

// One member of a cluster, with its copy of the state. Any thread may call it, at any member.
//
// Each call has a form that waits and a form with a callback. It ends by its timeout, and an error
// says whether it was NotDone or its outcome is Unknown.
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
  // thread before a snapshot is loaded. Wrong options and a port in use found no cluster.
  static Result<Replica> open(const Options& options, std::function<M()> make) {
    auto member = runtime::Member::open(
        options, [&] { return std::make_unique<machine::MachineOf<M>>(std::move(make)); });
    if (!member) return std::unexpected(std::move(member.error()));
    return Replica(std::move(*member));
  }
  // The state before the first command is M().
  static Result<Replica> open(const Options& options) {
    return open(options, [] { return M(); });
  }

  // The member runs on. The object that it leaves may only be assigned to or destroyed.
  Replica(Replica&&) noexcept = default;
  // Stops the member that this object had.
  Replica& operator=(Replica&& other) noexcept {
    if (this == &other) return *this;
    if (member_) stop();
    member_ = std::move(other.member_);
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
    return wait<std::string>(
        [&](auto done) { member_->propose(std::move(command), std::move(done), timeout); });
  }
  void propose(std::string command, Callback<std::string> done, TimeLimit timeout = {}) {
    member_->propose(std::move(command), std::move(done), timeout);
  }

  // Calls `function` on the loop, with a state that has every command that was complete at any
  // member before this call. Its value, which may be void, must not point into the state. If it
  // throws, the read is NotDone with the exception's text, and the member runs on.
  template <std::invocable<const M&> Function>
  Result<ValueOf<Function>> read(Function function, TimeLimit timeout = {}) const {
    return wait<ValueOf<Function>>(
        [&](auto done) { this->read(std::move(function), std::move(done), timeout); });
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
        [&](auto done) { member_->add(std::move(address), std::move(done), timeout); });
  }
  void add(std::string address, Callback<ServerId> done, TimeLimit timeout = {}) {
    member_->add(std::move(address), std::move(done), timeout);
  }

  // Takes a member out of the cluster for good. That member stops.
  Result<> remove(ServerId id, TimeLimit timeout = {}) {
    return wait<void>([&](auto done) { member_->remove(id, std::move(done), timeout); });
  }
  void remove(ServerId id, Callback<> done, TimeLimit timeout = {}) {
    member_->remove(id, std::move(done), timeout);
  }

  // Has any voter but the present leader lead, and gives its number.
  Result<ServerId> transfer(TimeLimit timeout = {}) {
    return wait<ServerId>([&](auto done) { member_->transfer({}, std::move(done), timeout); });
  }
  void transfer(Callback<ServerId> done, TimeLimit timeout = {}) {
    member_->transfer({}, std::move(done), timeout);
  }
  // Has that voter lead.
  Result<ServerId> transfer(ServerId to, TimeLimit timeout = {}) {
    return wait<ServerId>([&](auto done) { member_->transfer(to, std::move(done), timeout); });
  }
  void transfer(ServerId to, Callback<ServerId> done, TimeLimit timeout = {}) {
    member_->transfer(to, std::move(done), timeout);
  }

  // What this member knows. It never waits, so it also answers in a callback and after a stop.
  Status status() const { return member_->status(); }

  // Hands the leadership over, ends all open calls, and frees the port and the folder. Later calls
  // are NotDone. On the loop it only begins all that; elsewhere it returns when all is done.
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

  explicit Replica(std::shared_ptr<runtime::Member> member) : member_(std::move(member)) {}

  template <class T>
  Result<T> wait(const auto& begin) const {
    if (member_->ownsThisThread()) {
      return notDone(Error::Code::WouldDeadlock,
                     "A call cannot wait on the member's own thread. Give it a callback.");
    }
    std::promise<Result<T>> promise;
    std::future<Result<T>> future = promise.get_future();
    begin(Callback<T>([&promise](Result<T> result) {
      auto own = std::move(promise);  // the caller may return before set_value() does
      own.set_value(std::move(result));
    }));
    return future.get();
  }

  std::shared_ptr<runtime::Member> member_;
};

}  // namespace raft
