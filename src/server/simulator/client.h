// A client that speaks RESP to simulated servers. Events drive it, and it has one call at a time.
#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "serve/admin/resp_client.h"
#include "simulator/socket.h"
#include "torment/messaging/call.h"

namespace raft::simulator {

using torment::Call;

class World;
using serve::RespReply;
using Words = std::vector<std::string>;
using Commands = std::vector<Words>;

// The reply to the last command decides the outcome of a call.
struct Answer {
  Call call = {};
  RespReply reply = {};                 // the last that has arrived
  std::vector<RespReply> replies = {};  // all that have arrived
  std::shared_ptr<Socket> socket = {};  // null if the server was down
  bool isUnanswered = false;            // the server has closed, and has written nothing for it
};

// As the functions of Socket.
enum class Departure : std::uint8_t { HalfClose, Close, Vanish };

// It has no timeout, so a call that hangs fails the run at its end. So does an error that neither a
// fault nor a limit explains.
class Client {
 public:
  using Then = std::function<void(const Answer&)>;

  Client(World& world, std::string name) : name(std::move(name)), world_(world) {}
  Client(const Client&) = delete;

  // Sends the commands at once. Without a connection, it opens one to a random server. `then` runs
  // once, perhaps within this call, and may make the next call.
  void call(const Commands& commands, Then then);
  // Runs `step` again and again until the load ends, with a pause after its last call.
  void repeat(Duration maxPause, std::function<void()> step);
  void leave(Departure departure);
  void stopReadingFor(Duration time);
  // Fails the run unless `fits`, which it returns.
  bool expect(bool fits, const RespReply& reply) const;

  // Whether the next call uses the connection of the last one.
  bool isConnected() const { return socket_ != nullptr && !isLeaving_; }
  bool isCalling() const { return then_ != nullptr; }
  // Empty unless it is calling.
  std::string whyBusy() const;

  const std::string name;
  std::optional<std::size_t> onlyServer = {};
  std::vector<Departure> departures = {};             // it leaves in these ways during some calls
  std::function<void(const RespReply&)> onPush = {};  // gets pushes, and replies outside of calls
  bool acceptsAnyError = false;                       // as an unknown outcome
  bool (*isResult)(const RespReply&) = nullptr;       // a call with such an error counts as done

 private:
  void connect();
  void disconnect();
  void planDeparture();
  void receive(std::string_view bytes);
  void take(const RespReply& reply);
  linear::Outcome outcomeOf(const RespReply& reply) const;
  bool hasCauseToFail() const;
  bool meetsFullDisk(const RespReply& reply) const;
  void finish(linear::Outcome outcome);
  void scheduleStep();

  World& world_;
  std::shared_ptr<Socket> socket_ = {};
  std::size_t server_ = 0;
  std::string input_ = {};
  bool isLeaving_ = false;
  Duration maxPause_ = {};
  std::function<void()> step_ = {};
  bool isStepDue_ = false;
  // The open or last call.
  std::uint64_t calls_ = 0;
  std::string command_ = {};
  std::size_t commandCount_ = 0;
  std::uint64_t queuedBefore_ = 0;
  Answer answer_ = {};
  Then then_ = {};
};

}  // namespace raft::simulator
