#include "torment/clients.h"

#include <algorithm>
#include <array>
#include <format>
#include <functional>
#include <utility>

#include "raft/random.h"
#include "serve/admin/resp_client.h"
#include "text/text.h"

namespace raft::torment {
namespace {

using namespace std::chrono_literals;
using linear::Function;
using linear::Outcome;
using Pipeline = std::vector<serve::RespClient::Words>;

constexpr const char* readsName = "reads";
constexpr const char* writesName = "writes";
constexpr const char* conditionalName = "conditional writes";
constexpr const char* transactionsName = "transactions";
constexpr const char* watchedName = "transactions, WATCH";
constexpr const char* expiringName = "writes with expiry";

struct ClientProfile {
  bool writes;
  // Between two operations, for each member. So a larger cluster gets no more of them.
  Duration maxThinkTime;
};

// A write at a leader that is cut off waits, so some clients only read. And any operation at a
// paused leader waits, so some clients pause long enough to ask it after its successor has written.
constexpr auto clientProfiles = std::to_array<ClientProfile>(
    {{true, 15ms}, {true, 15ms}, {true, 15ms}, {false, 15ms}, {false, 500ms}, {false, 800ms}});

// What a reply means. A ReplyParser returns nothing for a reply that no correct server sends.
struct OperationResult {
  Outcome outcome = Outcome::Ok;
  std::vector<Value> read = {};
};
using ReplyParser = std::function<std::optional<OperationResult>(const serve::RespReply&)>;

std::optional<OperationResult> parseReadReply(const serve::RespReply& reply,
                                              const ObjectPool::Object& object) {
  if (reply.elements.size() != object.keys.size()) return std::nullopt;
  OperationResult answer;
  for (const serve::RespReply& each : reply.elements) {
    const bool isMissing = each.kind == serve::RespReply::Kind::Null;
    const bool isCounter = object.workload == Workload::Counter;
    if (!isMissing && each.kind != serve::RespReply::Kind::Bulk) return std::nullopt;
    if (!isMissing && isCounter && !text::parseCount(each.text)) return std::nullopt;
    answer.read.push_back(isMissing ? std::nullopt : Value(each.text));
  }
  return answer;
}

std::optional<OperationResult> parseSetReply(const serve::RespReply& reply) {
  return reply.text == "OK" ? std::optional(OperationResult()) : std::nullopt;
}

// The reply to EXEC has a result for each access.
std::optional<OperationResult> parseExecReply(const serve::RespReply& reply,
                                              const std::vector<Access>& accesses) {
  if (reply.elements.size() != accesses.size()) return std::nullopt;
  OperationResult answer;
  for (std::size_t i = 0; i < accesses.size(); ++i) {
    const serve::RespReply& each = reply.elements[i];
    if (each.isError() || (accesses[i].writes && each.text != "OK")) return std::nullopt;
    if (accesses[i].writes) continue;
    answer.read.push_back(each.kind == serve::RespReply::Kind::Null ? std::nullopt
                                                                    : Value(each.text));
  }
  return answer;
}

Pipeline transactionOf(const std::vector<Access>& accesses) {
  Pipeline commands = {{"MULTI"}};
  for (const Access& access : accesses) {
    commands.push_back(access.value ? serve::RespClient::Words{"SET", access.key, *access.value}
                                    : serve::RespClient::Words{"GET", access.key});
  }
  commands.push_back({"EXEC"});
  return commands;
}

class LoadClient {
 public:
  struct Environment {
    const Testbed& testbed;
    RunState& run;
    ObjectPool& objects;
    ClientStats& stats;
  };

  LoadClient(Environment environment, std::size_t server, std::size_t number, std::uint64_t seed)
      : env_(environment),
        server_(server),
        profile_(clientProfiles.at(number)),
        name_(letterOf(server) + std::to_string(number + 1)),
        random_(Random::stream(seed, hashOf("clients"), hashOf(name_))) {}

  void operator()(const std::stop_token& stop) {
    const auto members = static_cast<Duration::rep>(env_.testbed.size() - 1);
    while (think(random_.between(0ms, profile_.maxThinkTime * members), stop)) {
      if (!connection_ && !connect()) continue;
      lease_ = env_.objects.acquire(static_cast<Workload>(random_.below(workloadCount)));
      const bool writes = mayWrite();
      if (writes) write();
      env_.objects.release(lease_, !writes && read().has_value());
    }
  }

 private:
  static bool think(Duration length, const std::stop_token& stop) {
    for (; length > 0ms && !stop.stop_requested(); length -= 100ms) {
      std::this_thread::sleep_for(std::min<Duration>(length, 100ms));
    }
    return !stop.stop_requested();
  }

  bool connect() {
    if (!env_.testbed.isListening(server_)) return false;
    auto opened = serve::RespClient::open({env_.testbed.clientAddress(server_)}, replyTimeout);
    if (opened) connection_ = std::move(*opened);
    return opened.has_value();
  }

  bool mayWrite() {
    if (lease_.object->workload == Workload::Expiry) return lease_.isFirst;
    return profile_.writes && !lease_.isLast && random_.below(4) != 0;
  }

  void write() {
    const bool isPlain = random_.below(2) == 0;
    switch (lease_.object->workload) {
      case Workload::Register: return isPlain || !lease_.lastSeen ? set() : setIfEqual();
      case Workload::Counter: return increment();
      case Workload::Transactions: return isPlain ? transact() : transactIfUnchanged();
      case Workload::Expiry: return setWithExpiry();
    }
  }

  const std::string& key() const { return lease_.object->keys.front(); }
  const std::string& anyKey() {
    return lease_.object->keys[random_.below(lease_.object->keys.size())];
  }
  std::string newValue() { return std::format("{}-{}", name_, ++values_); }

  // The values of all keys.
  std::optional<std::vector<Value>> read() {
    const ObjectPool::Object& object = *lease_.object;
    const bool isSingle = object.keys.size() == 1;
    serve::RespClient::Words command = {isSingle ? "GET" : "MGET"};
    command.insert(command.end(), object.keys.begin(), object.keys.end());
    OperationResult answer =
        perform(readsName, readOf(object, name_), {command}, [&](const auto& reply) {
          return parseReadReply(isSingle ? serve::RespReply{.elements = {reply}} : reply, object);
        });
    return answer.outcome == Outcome::Ok ? std::optional(std::move(answer.read)) : std::nullopt;
  }

  void set() {
    const std::string value = newValue();
    perform(writesName, {name_, Function::Write, {{true, key(), value}}}, {{"SET", key(), value}},
            parseSetReply);
  }

  void setWithExpiry() {
    const std::string value = newValue();
    const std::string milliseconds = std::to_string(1 + random_.below(1000));
    perform(expiringName, {name_, Function::Write, {{true, key(), value}}},
            {{"SET", key(), value, "PX", milliseconds}}, parseSetReply);
  }

  void setIfEqual() {
    const std::string expected = lease_.lastSeen.value_or("");
    const std::string value = newValue();
    perform(conditionalName,
            {name_, Function::CompareAndSet, {{false, key(), expected}, {true, key(), value}}},
            {{"SET", key(), value, "IFEQ", expected}}, [](const serve::RespReply& reply) {
              const bool differs = reply.kind == serve::RespReply::Kind::Null;
              return differs ? OperationResult{Outcome::Mismatch} : parseSetReply(reply);
            });
  }

  // To the checker, the new number is the result of a read during the addition.
  void increment() {
    const std::size_t number = env_.objects.call(lease_, readOf(*lease_.object, name_));
    const OperationResult answer = perform(
        incrementsName, {name_, Function::Add, {{true, key(), "1"}}}, {{"INCR", key()}},
        [](const serve::RespReply& reply) {
          const bool isNumber = reply.kind == serve::RespReply::Kind::Integer;
          return isNumber ? std::optional(OperationResult{.read = {reply.text}}) : std::nullopt;
        });
    const bool isDone = answer.outcome == Outcome::Ok;
    env_.objects.respond(lease_, number, isDone ? Outcome::Ok : Outcome::NotDone, answer.read);
  }

  void transact() {
    const std::vector<Access> accesses = {
        {false, anyKey()}, {true, anyKey(), newValue()}, {true, anyKey(), newValue()}};
    perform(transactionsName, {name_, Function::Transact, accesses}, transactionOf(accesses),
            [&](const serve::RespReply& reply) { return parseExecReply(reply, accesses); });
  }

  // If EXEC succeeds, the watched key still had its value. To the checker, EXEC reads it again.
  void transactIfUnchanged() {
    const std::size_t watched = random_.below(lease_.object->keys.size());
    const std::string& watchedKey = lease_.object->keys[watched];
    const bool isWatching = exchange({{"WATCH", watchedKey}}, parseSetReply).outcome == Outcome::Ok;
    const std::optional<std::vector<Value>> before = isWatching ? read() : std::nullopt;
    if (!before) return connection_.reset();  // which ends the WATCH
    const std::vector<Access> writes = {{true, watchedKey, newValue()},
                                        {true, anyKey(), newValue()}};
    perform(watchedName, {name_, Function::Transact, {{false, watchedKey}, writes[0], writes[1]}},
            transactionOf(writes),
            [&](const serve::RespReply& reply) -> std::optional<OperationResult> {
              if (reply.kind == serve::RespReply::Kind::Null)
                return OperationResult{Outcome::Mismatch};
              if (!parseExecReply(reply, writes)) return std::nullopt;
              return OperationResult{.read = {before->at(watched)}};
            });
  }

  OperationResult perform(const char* kind, Invocation request, const Pipeline& commands,
                          const ReplyParser& parse) {
    const bool writes = request.accesses.back().writes;
    const bool compares = request.function == Function::CompareAndSet;
    const Duration calledAt = env_.run.now();
    const std::size_t operation = env_.objects.call(lease_, std::move(request));
    OperationResult answer = exchange(commands, parse);
    if (answer.outcome == Outcome::Unknown && !writes) answer.outcome = Outcome::NotDone;
    // An EXEC that fails says nothing about values.
    const bool tellsNothing = answer.outcome == Outcome::Mismatch && !compares;
    env_.objects.respond(lease_, operation, tellsNothing ? Outcome::NotDone : answer.outcome,
                         answer.read);
    env_.stats.record(kind, answer.outcome, calledAt);
    return answer;
  }

  // Sends the commands at once. The reply to the last one decides.
  OperationResult exchange(const Pipeline& commands, const ReplyParser& parse) {
    const Duration calledAt = env_.run.now();
    for (const serve::RespClient::Words& command : commands) connection_->send(command);
    Result<serve::RespReply> reply = connection_->receive(replyTimeout);
    for (std::size_t i = 1; i < commands.size() && reply; ++i) {
      reply = connection_->receive(replyTimeout);
    }
    if (!reply) {
      connection_.reset();
      return {reply.error().kind == Error::Kind::NotDone ? Outcome::NotDone : Outcome::Unknown};
    }
    if (mayEndConnection(*reply)) connection_.reset();
    if (outcomeOf(*reply, env_.run, calledAt) == Outcome::NotDone) return {Outcome::NotDone};
    if (reply->errorCode() == "UNKNOWN") return {Outcome::Unknown};
    if (auto answer = reply->isError() ? std::nullopt : parse(*reply)) return *answer;
    env_.run.fail(std::format("Client {} got an unexpected reply to {} on {}: {}", name_,
                              commands.back().front(), key(), text::quoted(reply->text)));
    return {Outcome::Unknown};
  }

  Environment env_;
  std::size_t server_;
  ClientProfile profile_;
  std::string name_;
  Random random_;
  std::unique_ptr<serve::RespClient> connection_ = {};
  ObjectPool::Lease lease_ = {};
  std::uint64_t values_ = 0;
};

}  // namespace

linear::Outcome outcomeOf(const serve::RespReply& reply, const RunState& run, Duration calledAt) {
  if (!reply.isError()) return linear::Outcome::Ok;
  const std::string code = reply.errorCode();
  const bool hasNoRoom = (code == "OOM" || code == "EXECABORT") && run.mayLackRoom(calledAt);
  return hasNoRoom || code == "CLUSTERDOWN" ? linear::Outcome::NotDone : linear::Outcome::Unknown;
}

std::vector<std::jthread> startClients(std::uint64_t seed, const Testbed& testbed, RunState& run,
                                       ObjectPool& objects, ClientStats& stats) {
  std::vector<std::jthread> threads;
  for (std::size_t server = 0; server < testbed.size(); ++server) {
    for (std::size_t number = 0; number < clientProfiles.size(); ++number) {
      threads.emplace_back(LoadClient({testbed, run, objects, stats}, server, number, seed));
    }
  }
  return threads;
}

bool hasEnoughOperations(const ClientStats& stats) {
  constexpr std::array kinds = {readsName,      writesName,       conditionalName,
                                incrementsName, transactionsName, watchedName};
  return std::ranges::all_of(
      kinds, [&](const char* kind) { return stats.done(kind) >= enoughOperations; });
}

}  // namespace raft::torment
