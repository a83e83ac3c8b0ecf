// Your own rules for simulated worlds: a state machine, the commands of clients, and a property.
// The hunter and the runner of scenarios use them instead of the key-value store.
#pragma once
#include <any>
#include <concepts>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "raft/random.h"
#include "sim/state_machine.h"

namespace raft::sim {

// The requests of clients to the state machine. A workload makes the commands and reads the
// replies. client.h sends them, waits, follows hints and repeats requests.

struct Request {
  Command command;
  bool opensSession = false;  // such a request does not count
};

template <class T>
concept Workload =
    std::copyable<T> && std::equality_comparable<T> &&
    requires(T workload, std::string_view name, Random& chance, const Command& reply) {
      // `name` differs for each request of each client. Take all random numbers from `chance`.
      { workload.next(name, chance) } -> std::same_as<Request>;
      // Called with the reply to the last result of next().
      workload.answered(reply);
    };

// The workload of a client, of any type.
class AnyWorkload {
 public:
  AnyWorkload() = default;  // the commands are the requests' names
  template <class T>
    requires(!std::same_as<T, AnyWorkload> && Workload<T>)
  AnyWorkload(T workload)
      : held_(std::move(workload)),
        next_([](std::any& held, std::string_view name, Random& chance) {
          return std::any_cast<T>(&held)->next(name, chance);
        }),
        answered_(
            [](std::any& held, const Command& reply) { std::any_cast<T>(&held)->answered(reply); }),
        equal_([](const std::any& held, const std::any& other) {
          const T* const its = std::any_cast<T>(&other);
          return its && *its == *std::any_cast<T>(&held);
        }) {}

  Request next(std::string_view name, Random& chance) {
    return next_ ? next_(held_, name, chance) : Request{Command(name)};
  }
  void answered(const Command& reply) {
    if (answered_) answered_(held_, reply);
  }
  bool operator==(const AnyWorkload& other) const {
    return equal_ ? equal_(held_, other.held_) : !other.equal_;
  }

 private:
  std::any held_ = {};
  Request (*next_)(std::any& held, std::string_view name, Random& chance) = nullptr;
  void (*answered_)(std::any& held, const Command& reply) = nullptr;
  bool (*equal_)(const std::any& held, const std::any& other) = nullptr;
};

class World;

// A violation, as a sentence with the places {s1} and {s2}, or {i} and {j}, for the names of these
// servers.
struct Broken {
  std::string sentence;
  std::vector<ServerId> servers = {};
};

// Worlds and threads share one object. It must not change, and must outlive them.
class Rules {
 public:
  virtual ~Rules() = default;

  // The state machine of a server that has applied nothing. `return {Mine(), Earlier()};` also
  // compares it with the class of an earlier release.
  virtual AnyStateMachine machine() const = 0;
  // The next command of a client. Take all random numbers from `chance`, so that a seed gives one
  // run. A client without an answer repeats its command, and the cluster may apply both.
  virtual std::string command(Random& chance) const = 0;
  // Called after each event and each action. Returns nothing if the property holds.
  virtual std::optional<Broken> broken(const World&) const { return std::nullopt; }
  // The name of the property that broken() checks, in one word.
  virtual const char* property() const { return "OwnProperty"; }
};

// The workload of a client that uses Rules::command().
struct CommandsOfRules {
  const Rules* rules;

  Request next(std::string_view /*name*/, Random& chance) {
    return {.command = std::string_view(rules->command(chance))};
  }
  void answered(const Command& /*reply*/) {}
  bool operator==(const CommandsOfRules&) const = default;
};

}  // namespace raft::sim
