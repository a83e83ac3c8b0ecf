// An interface to watch a run: a world reports each step and event to its observers.
//
// The checkers use it directly, at full speed. The narrator (narrator.h) turns it into facts with
// reasons, for people and programs. References are valid only during the call.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "raft/fields.h"
#include "raft/server.h"

namespace raft::trace {

using raft::operator==;  // facts and their parts are equal if all fields are

// So many of a million messages take at most this time.
struct Quantile {
  std::uint32_t perMillion;
  Duration latency;
};

// The behaviour of messages from one server to another, in one direction.
struct Link {
  bool up = true;  // false: messages are lost
  Duration latencyMin = std::chrono::milliseconds(1);
  Duration latencyMax = std::chrono::milliseconds(5);
  std::uint32_t lossPerMillion = 0;
  std::uint32_t duplicatePerMillion = 0;
  // The distribution of the latency, from 0 to a million messages. Absent: uniform.
  std::optional<std::vector<Quantile>> quantiles = {};
  // Messages queue behind each other. Absent: no limit.
  std::optional<std::uint64_t> bitsPerSecond = {};
};
// The latency that so many of a billion messages do not exceed. Between two quantiles, it rises
// evenly. Requires `quantiles` from 0 to a million.
Duration latencyAt(const std::vector<Quantile>& quantiles, std::uint32_t perBillion);
// "1.5 Mbit/s"
std::string bandwidthText(std::uint64_t bitsPerSecond);

// One step of one server. Its effects have facts only if an observer wants them.
struct Step {
  Time time;
  const Input& input;
  const Effects& effects;
  const Server& after;
  Duration clockAhead =
      Duration(0);  // the server's `now` is later than `time` by this, because its clock is fast
};

enum class Lost : std::uint8_t {
  Chance,        // the link loses some messages
  LinkDown,      // cut or partitioned when the message was sent or should have arrived
  ReceiverDown,  // the receiver had crashed
};

// Changes of the network.
struct Partitioned {
  std::vector<ServerSet> groups;  // links between servers without a common group are down
};
struct LinkChanged {  // cut, repaired, slower, with more loss …
  ServerId from;
  ServerId to;
  Link before;
  Link after;
};
struct Healed {  // all links are up
};

// Changes of a server's machine, its disk and its clock.
struct Paused {
  RoleName role = {};
};
struct Resumed {
  RoleName role = {};
};
struct DiskStalled {  // no write finishes
  std::optional<Time> until = {};
};
struct WritesFail {
  std::uint64_t next = 0;   // the number of writes that fail; 0: no limit
  std::uint64_t every = 1;  // 1: each of these writes, 2: each second one …
  std::optional<Time> until = {};
};
struct DiskWorks {  // it neither stalls nor fails any more
};
struct TailTorn {  // by a crash: the disk has half of `entry`, and none after it
  Index entry;
};
struct TornTailDropped {  // by a restart
  Index entry;
};
struct BitFlipped {  // in an entry on the disk
  Index entry;
};
struct StartRefused {  // a durable entry has changed
  Index entry;
};
struct DiskLost {  // with all its data; an empty one replaces it
};
struct ClockDrifts {            // from the start
  std::int32_t perMillion = 0;  // above 0: it is fast
};

using WorldChange = std::variant<Partitioned, LinkChanged, Healed, Paused, Resumed, DiskStalled,
                                 WritesFail, DiskWorks, TailTorn, TornTailDropped, BitFlipped,
                                 StartRefused, DiskLost, ClockDrifts>;

// Events of clients, which are numbered 1, 2 … `request` counts a client's commands from 1; 0 is
// its request for a session. A request takes effect between its first ClientAsked and its
// ClientAnswered, unless it is refused. Histories consist of these.
struct ClientAsked {  // sent its command to a server, perhaps again
  std::uint32_t client;
  std::uint64_t request;
  ServerId server;
  Command command;
  std::uint32_t attempt;  // 1: the first time
};
struct ClientRedirected {  // `server` does not lead, and named the leader that it knows
  std::uint32_t client;
  std::uint64_t request;
  ServerId server;
  std::optional<ServerId> leaderId;
};
struct ClientPutOff {  // `server` leads, but accepts no command for now
  std::uint32_t client;
  std::uint64_t request;
  ServerId server;
};
struct ClientTold {  // `server` accepted its command, which is lost or has an unknown outcome
  std::uint32_t client;
  std::uint64_t request;
  ServerId server;
  bool lost;
};
struct ClientTimedOut {
  std::uint32_t client;
  std::uint64_t request;
  ServerId server;
};
struct ClientAnswered {  // its command was applied at `index` by the server that accepted it
  std::uint32_t client;
  std::uint64_t request;
  ServerId server;
  Index index;
  Command reply = {};  // of the state machine, as text; may be empty
};
using ClientDeed = std::variant<ClientAsked, ClientRedirected, ClientPutOff, ClientTold,
                                ClientTimedOut, ClientAnswered>;

// The result of an applied entry in a server's state machine.
struct Replied {
  using Kind = OutcomeKind;
  Index index = {};
  Entry entry = {};
  Kind kind = Kind::Nothing;
  Command reply = {};                         // as text
  std::uint64_t session = 0;                  // of the request, or the one that was opened; 0: none
  std::uint64_t sequence = 0;                 // of a request of a session
  std::optional<std::uint64_t> expired = {};  // the session that made room for a new one
  bool awaited = false;                       // a client waits for the reply from this server
  std::uint64_t digest = 0;                   // of the state machine after the entry
};

// A read of one key of the state machine, without a log entry (thesis §6.4). Reads are numbered 1,
// 2 … in a run.
struct ReadAsked {
  std::uint64_t read;
  ServerId server;
  Command key;
  bool local;  // reads that server's own state, even an old one
};
struct ReadAnswered {
  std::uint64_t read;
  ServerId server;
  Command key;
  std::optional<Command> value;  // without: there is no such key
  Index applied;                 // the state machine had applied the log up to here
};
struct ReadUnanswered {
  enum class Why : std::uint8_t {
    NotLeader,       // `leaderId` is the leader that it knows
    LeadershipLost,  // it led when it accepted the read, but no longer does
    Down,            // crashed, perhaps restarted since, or paused
  };
  std::uint64_t read;
  ServerId server;
  Why why;
  std::optional<ServerId> leaderId = {};
};
using ReadDeed = std::variant<ReadAsked, ReadAnswered, ReadUnanswered>;

class Observer {
 public:
  virtual ~Observer() = default;

  // Whether servers should tell their facts (Effects::facts).
  virtual bool wantsFacts() const { return false; }

  // A server starts, for the first time or again from its disk.
  virtual void started(Time, const Server&, bool /*again*/) {}
  virtual void stepped(const Step&) {}
  // The network received a message, made a second copy of it, or lost it. An arrival is part of the
  // receiver's step.
  virtual void sent(Time, const Envelope&) {}
  virtual void duplicated(Time, const Envelope&) {}
  virtual void lost(Time, const Envelope&, Lost) {}
  // The run itself delays or loses a message, or ends an election timeout early. It has an effect
  // on the cluster for this long.
  virtual void intervened(Time, Duration) {}
  // The server in its last state. Only the durable part remains. If it loses that, too, DiskLost
  // follows.
  virtual void crashed(Time, const Server&, bool /*losesDisk*/) {}
  // Server 0 means the network.
  virtual void changed(Time, ServerId, const WorldChange&) {}
  virtual void client(Time, const ClientDeed&) {}
  virtual void read(Time, const ReadDeed&) {}
  // Called after the step in which the server applied the entry, in order.
  virtual void replied(Time, ServerId, const Replied&) {}
  // A server violates an invariant (raft/invariants.h): a mistake in the protocol's code.
  virtual void invariantBroken(Time, const Server&, const char* /*sentence*/) {}
};

// Passes everything on to the observers that Own::each(own, visit) visits, in order.
template <class Own>
class Observers : public Observer {
 public:
  bool wantsFacts() const override {
    bool any = false;
    Own::each(static_cast<const Own&>(*this), [&](const auto& it) { any |= it.wantsFacts(); });
    return any;
  }
  void started(Time t, const Server& s, bool again) override {
    all(&Observer::started, t, s, again);
  }
  void stepped(const Step& step) override {
    all([&](auto& it) { it.stepped(step); });
  }
  void sent(Time t, const Envelope& e) override {
    all([&](auto& it) { it.sent(t, e); });
  }
  void duplicated(Time t, const Envelope& e) override { all(&Observer::duplicated, t, e); }
  void lost(Time t, const Envelope& e, Lost why) override { all(&Observer::lost, t, e, why); }
  void intervened(Time t, Duration effect) override { all(&Observer::intervened, t, effect); }
  void crashed(Time t, const Server& s, bool losesDisk) override {
    all(&Observer::crashed, t, s, losesDisk);
  }
  void changed(Time t, ServerId s, const WorldChange& c) override {
    all(&Observer::changed, t, s, c);
  }
  void client(Time t, const ClientDeed& d) override {
    all([&](auto& it) { it.client(t, d); });
  }
  void read(Time t, const ReadDeed& d) override { all(&Observer::read, t, d); }
  void replied(Time t, ServerId s, const Replied& r) override {
    all([&](auto& it) { it.replied(t, s, r); });
  }
  void invariantBroken(Time t, const Server& s, const char* sentence) override {
    all(&Observer::invariantBroken, t, s, sentence);
  }

 private:
  // For frequent events: the compiler knows each observer's type, so the calls are not virtual.
  void all(auto tell) { Own::each(static_cast<Own&>(*this), tell); }
  template <class... Takes>
  void all(void (Observer::*event)(Takes...), const auto&... told) {
    all([&](Observer& it) { (it.*event)(told...); });
  }
};

}  // namespace raft::trace
