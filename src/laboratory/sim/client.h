// A client of the cluster, which makes one request after another.
//
// It starts with a random server, follows hints to the leader, and after a timeout repeats its
// request to another server. So a command may be applied twice (§8), unless it belongs to a session
// (thesis §6.3). With the setting tellFates, a client repeats a lost command at once, which is safe
// even without a session. If a server refuses for now, the client asks it again after a while.
#pragma once
#include <cstdint>
#include <optional>
#include <vector>

#include "raft/effects.h"
#include "raft/random.h"
#include "sim/rules.h"

namespace raft::sim {

struct ClientSettings {
  Time start = Time(0);                               // of the first request
  Duration interval = std::chrono::milliseconds(10);  // from an answer to the next request, >= 1 µs
  Duration timeout = std::chrono::milliseconds(500);  // after which it asks another server
  // How long it waits after a refusal that does not lead it to the leader.
  Duration retry = std::chrono::milliseconds(50);
  std::uint64_t requests = 0;  // how many it makes; 0: no limit
  AnyWorkload workload = {};   // makes its commands; by default `c<client>.<request>`
};

// Its requests and the replies take no time. If the server is down or paused they are lost, and the
// client times out.
struct Client {
  enum class State : std::uint8_t {
    Idle,     // until the next request
    Asking,   // until an answer or the timeout
    Refused,  // until it asks again
    Done,
  };

  std::uint32_t id;  // 1, 2 …
  ClientSettings settings = {};
  AnyWorkload workload = {};  // in its current state
  Random chance = {};
  State state = State::Idle;
  std::uint64_t request = 0;  // the current or last one, counted from 1
  Command command = {};
  Random operations = {};       // for the workload
  bool opensSession = false;    // the current command opens a session
  std::uint32_t attempt = 0;    // how often it has sent the command
  std::uint32_t redirects = 0;  // hints followed since it last waited
  ServerId server = 1;          // the server that it asks
  // The entry of the command. The server answers when it applies this entry, unless it crashes.
  std::optional<Accepted> accepted = {};

  void nextRequest();
  // The number of the current request for Observer::client(). 0: it opens a session.
  std::uint64_t number() const { return opensSession ? 0 : request; }
  bool isLastRequest() const { return !opensSession && request == settings.requests; }
  // Chooses another server than the last one, if there is one.
  void chooseAnother(std::uint32_t servers);
};

}  // namespace raft::sim
