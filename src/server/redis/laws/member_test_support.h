// A member and its clients without sockets or a log, for the laws. A law compares runs with each
// other, so it needs no model of what a command means.
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "redis/laws/generator_test_support.h"
#include "redis/session.h"
#include "redis/store.h"

namespace raft::redis::laws {

// What a step of a run finds, at each member that it compares.
struct Moment {
  Millis clock = 1'000'000;
  std::uint64_t seed = 0;
  MachineVersion version = latestVersion;
  Limits limits = {.requestBytes = 100'000,
                   .replyBytes = 400'000,
                   .scriptInstructions = 400'000,
                   .scriptBytes = 1'000'000};
  bool isDiskFull = false;
  Millis setBack = 0;  // an admin has just set the time back by this much

  // Time passes, or is set back.
  void advance(Random& random);
  // As advance(). Often one limit is tight now, as at a member with other flags.
  void advanceHarshly(Random& random);
};

// An entry of the log: a request, or a change of the time.
struct Entry {
  Context context = {};
  std::string request = {};
  Millis setBack = 0;
};

// A store, and all that it has told its member since the last comparison.
struct Replica {
  Replica();
  Replica(const Replica&) = delete;

  std::string apply(const Entry& entry);
  // Replaces the store by one from these bytes.
  void load(std::string_view snapshot);

  Texts heard = {};
  Observer observer = {};
  Store store = Store(&observer);
};

// Equal for stores that go on alike. It is cheap, and so includes sums that a snapshot lacks.
using Summary = std::tuple<std::uint64_t, std::uint64_t, std::uint64_t, std::uint64_t, Millis>;
Summary summaryOf(const Store& store);

// A key's type, deadline and value; empty if it is missing.
std::string contentOf(const Dataset& data, DatabaseIndex database, std::string_view key);
using Contents = std::map<std::pair<int, std::string>, std::string>;
Contents contentsOf(const Dataset& data);

class Member {
 public:
  // It has the user `ann` with these rules if the version allows, and publishes all events.
  explicit Member(const Moment& moment, std::string_view rulesOfAnn = "~* &* +@all");

  void enter(const Moment& next);
  std::string answer(const PendingRequest& request, std::uint64_t client);
  // Applies the command of another member's client.
  void apply(const Texts& words, DatabaseIndex database = 0);
  // A database's first use decides the order of its keys, even if the command fails.
  void useAllDatabases() { apply({"DEL", "none"}, databaseCount - 1); }
  // Frees expired keys, and evicts, as an idle leader does.
  void tidy();
  const Dataset& data() const { return replica.store.data(); }

  ServerContext service = {};
  Replica replica = {};
  Moment now;
  bool logsReads = false;
  std::function<void(const Entry&, std::string_view answer)> onEntry = [](auto&, auto) {};
  std::function<void(std::string_view request, const std::optional<std::string>& answer)> onRead =
      [](auto, auto&) {};

 private:
  void observe();
  std::string append(Entry entry);
  std::string append(std::string request);

  std::uint64_t entries_ = 0;
};

class Client {
 public:
  static inline const Texts admin = {"AUTH", "admin"};
  static inline const Texts ann = {"AUTH", "ann", "pw"};

  // Each of its connections begins with these commands.
  Client(Member& member, std::uint64_t id, std::vector<Texts> greeting = {admin});

  // Sends the commands at once. Returns all replies and messages that have arrived.
  Texts send(const std::vector<Texts>& commands);
  Texts take() { return send({}); }
  void reconnect();
  bool isCutOff() const;

  std::unique_ptr<RespSession> session = {};
  // Stands for the member's store, so that a law can let things happen while a request is pending.
  std::function<std::string(const PendingRequest&)> answer;
  // Gets each of the values that send() returns, as it arrives.
  std::function<void(const std::string&)> onValue = [](const std::string&) {};

 private:
  Member& member_;
  std::uint64_t id_;
  std::vector<Texts> greeting_;
};

inline bool isPush(std::string_view value) { return value.starts_with('>'); }
// The values within an array or a push.
Texts elementsOf(std::string_view value);

std::vector<Texts> wordsOf(const std::vector<Drawn>& commands);
std::vector<Texts> inTransaction(std::vector<Texts> commands);
// For a failure's message.
std::string shown(const std::vector<Texts>& commands);

}  // namespace raft::redis::laws
