#include "torment/clients.h"

#include <algorithm>
#include <array>
#include <functional>
#include <utility>

#include <fmt/core.h>

#include "raft/random.h"
#include "serve/admin/resp_client.h"
#include "text/text.h"

namespace raft::torment {
namespace {

using namespace std::chrono_literals;
using linear::Function;
using linear::Outcome;
using Commands = std::vector<serve::RespClient::Words>;

constexpr Duration replyTimeout = 3s;  // longer than a pause, and than the members' --timeout

constexpr const char* readsName = "reads";
constexpr const char* writesName = "writes";
constexpr const char* conditionalName = "conditional writes";
constexpr const char* transactionsName = "transactions";
constexpr const char* watchedName = "transactions, WATCH";
constexpr const char* expiringName = "writes with expiry";

struct Habit {
  bool writes;
  // Between two operations, for each member. So a larger cluster gets no more of them.
  Duration longestRest;
};

// A write at a leader that is cut off waits, so some clients only read. And any operation at a
// paused leader waits, so some clients rest long enough to ask it after its successor has written.
constexpr auto habits = std::to_array<Habit>(
    {{true, 15ms}, {true, 15ms}, {true, 15ms}, {false, 15ms}, {false, 500ms}, {false, 800ms}});

// What a reply says. Nothing: no correct server sends that reply.
struct Answer {
  Outcome outcome = Outcome::Ok;
  std::vector<Value> read = {};
};
using Interpret = std::function<std::optional<Answer>(const serve::RespReply&)>;

std::optional<Answer> answerToRead(const serve::RespReply& reply, const Ledger::Object& object) {
  if (reply.elements.size() != object.keys.size()) return std::nullopt;
  Answer answer;
  for (const serve::RespReply& each : reply.elements) {
    const bool isMissing = each.kind == serve::RespReply::Kind::Null;
    const bool isCounter = object.workload == Workload::Counter;
    if (!isMissing && each.kind != serve::RespReply::Kind::Bulk) return std::nullopt;
    if (!isMissing && isCounter && !text::parseCount(each.text)) return std::nullopt;
    answer.read.push_back(isMissing ? std::nullopt : Value(each.text));
  }
  return answer;
}

std::optional<Answer> answerToSet(const serve::RespReply& reply) {
  return reply.text == "OK" ? std::optional(Answer()) : std::nullopt;
}

// That of EXEC, with a result for each access.
std::optional<Answer> answerToExec(const serve::RespReply& reply,
                                   const std::vector<Access>& accesses) {
  if (reply.elements.size() != accesses.size()) return std::nullopt;
  Answer answer;
  for (std::size_t i = 0; i < accesses.size(); ++i) {
    const serve::RespReply& each = reply.elements[i];
    if (each.isError() || (accesses[i].writes && each.text != "OK")) return std::nullopt;
    if (accesses[i].writes) continue;
    answer.read.push_back(each.kind == serve::RespReply::Kind::Null ? std::nullopt
                                                                    : Value(each.text));
  }
  return answer;
}

Commands transactionOf(const std::vector<Access>& accesses) {
  Commands commands = {{"MULTI"}};
  for (const Access& access : accesses) {
    commands.push_back(access.value ? serve::RespClient::Words{"SET", access.key, *access.value}
                                    : serve::RespClient::Words{"GET", access.key});
  }
  commands.push_back({"EXEC"});
  return commands;
}

class LoadClient {
 public:
  struct World {
    const Testbed& testbed;
    Trial& trial;
    Ledger& ledger;
    Tally& tally;
  };

  LoadClient(World world, std::size_t server, std::size_t number, std::uint64_t seed)
      : world_(world),
        server_(server),
        habit_(habits.at(number)),
        name_(letterOf(server) + std::to_string(number + 1)),
        random_(Random::stream(seed, hashOf("clients"), hashOf(name_))) {}

  void operator()(const std::stop_token& stop) {
    const auto members = static_cast<Duration::rep>(world_.testbed.size() - 1);
    while (rest(random_.between(0ms, habit_.longestRest * members), stop)) {
      if (!connection_ && !connect()) continue;
      turn_ = world_.ledger.take(static_cast<Workload>(random_.below(workloadCount)));
      const bool writes = mayWrite();
      if (writes) write();
      world_.ledger.giveBack(turn_, !writes && read().has_value());
    }
  }

 private:
  static bool rest(Duration length, const std::stop_token& stop) {
    for (; length > 0ms && !stop.stop_requested(); length -= 100ms) {
      std::this_thread::sleep_for(std::min<Duration>(length, 100ms));
    }
    return !stop.stop_requested();
  }

  bool connect() {
    if (!world_.testbed.isListening(server_)) return false;
    auto opened = serve::RespClient::open({world_.testbed.clientAddress(server_)}, replyTimeout);
    if (opened) connection_ = std::move(*opened);
    return opened.has_value();
  }

  bool mayWrite() {
    if (turn_.object->workload == Workload::Expiry) return turn_.isFirst;
    return habit_.writes && !turn_.isLast && random_.below(4) != 0;
  }

  void write() {
    const bool isPlain = random_.below(2) == 0;
    switch (turn_.object->workload) {
      case Workload::Register: return isPlain || !turn_.lastSeen ? set() : setIfEqual();
      case Workload::Counter: return increment();
      case Workload::Transactions: return isPlain ? transact() : transactIfUnchanged();
      case Workload::Expiry: return setWithExpiry();
    }
  }

  const std::string& key() const { return turn_.object->keys.front(); }
  const std::string& anyKey() {
    return turn_.object->keys[random_.below(turn_.object->keys.size())];
  }
  std::string newValue() { return fmt::format("{}-{}", name_, ++values_); }

  // The values of all keys.
  std::optional<std::vector<Value>> read() {
    const Ledger::Object& object = *turn_.object;
    const bool isSingle = object.keys.size() == 1;
    serve::RespClient::Words command = {isSingle ? "GET" : "MGET"};
    command.insert(command.end(), object.keys.begin(), object.keys.end());
    Answer answer = perform(readsName, readOf(object, name_), {command}, [&](const auto& reply) {
      return answerToRead(isSingle ? serve::RespReply{.elements = {reply}} : reply, object);
    });
    return answer.outcome == Outcome::Ok ? std::optional(std::move(answer.read)) : std::nullopt;
  }

  void set() {
    const std::string value = newValue();
    perform(writesName, {name_, Function::Write, {{true, key(), value}}}, {{"SET", key(), value}},
            answerToSet);
  }

  void setWithExpiry() {
    const std::string value = newValue();
    const std::string milliseconds = std::to_string(1 + random_.below(1000));
    perform(expiringName, {name_, Function::Write, {{true, key(), value}}},
            {{"SET", key(), value, "PX", milliseconds}}, answerToSet);
  }

  void setIfEqual() {
    const std::string expected = turn_.lastSeen.value_or("");
    const std::string value = newValue();
    perform(conditionalName,
            {name_, Function::CompareAndSet, {{false, key(), expected}, {true, key(), value}}},
            {{"SET", key(), value, "IFEQ", expected}}, [](const serve::RespReply& reply) {
              const bool differs = reply.kind == serve::RespReply::Kind::Null;
              return differs ? Answer{Outcome::Mismatch} : answerToSet(reply);
            });
  }

  // To the checker, the new number is the result of a read during the addition.
  void increment() {
    const std::size_t number = world_.ledger.call(turn_, readOf(*turn_.object, name_));
    const Answer answer =
        perform(incrementsName, {name_, Function::Add, {{true, key(), "1"}}}, {{"INCR", key()}},
                [](const serve::RespReply& reply) {
                  const bool isNumber = reply.kind == serve::RespReply::Kind::Integer;
                  return isNumber ? std::optional(Answer{.read = {reply.text}}) : std::nullopt;
                });
    const bool isDone = answer.outcome == Outcome::Ok;
    world_.ledger.respond(turn_, number, isDone ? Outcome::Ok : Outcome::NotDone, answer.read);
  }

  void transact() {
    const std::vector<Access> accesses = {
        {false, anyKey()}, {true, anyKey(), newValue()}, {true, anyKey(), newValue()}};
    perform(transactionsName, {name_, Function::Transact, accesses}, transactionOf(accesses),
            [&](const serve::RespReply& reply) { return answerToExec(reply, accesses); });
  }

  // If EXEC succeeds, the watched key still had its value. To the checker, EXEC reads it again.
  void transactIfUnchanged() {
    const std::size_t watched = random_.below(turn_.object->keys.size());
    const std::string& watchedKey = turn_.object->keys[watched];
    const bool isWatching = exchange({{"WATCH", watchedKey}}, answerToSet).outcome == Outcome::Ok;
    const std::optional<std::vector<Value>> before = isWatching ? read() : std::nullopt;
    if (!before) return connection_.reset();  // which ends the WATCH
    const std::vector<Access> writes = {{true, watchedKey, newValue()},
                                        {true, anyKey(), newValue()}};
    perform(watchedName, {name_, Function::Transact, {{false, watchedKey}, writes[0], writes[1]}},
            transactionOf(writes), [&](const serve::RespReply& reply) -> std::optional<Answer> {
              if (reply.kind == serve::RespReply::Kind::Null) return Answer{Outcome::Mismatch};
              if (!answerToExec(reply, writes)) return std::nullopt;
              return Answer{.read = {before->at(watched)}};
            });
  }

  Answer perform(const char* kind, Request request, const Commands& commands,
                 const Interpret& interpret) {
    const bool writes = request.accesses.back().writes;
    const bool compares = request.function == Function::CompareAndSet;
    const Duration calledAt = world_.trial.now();
    const std::size_t operation = world_.ledger.call(turn_, std::move(request));
    Answer answer = exchange(commands, interpret);
    if (answer.outcome == Outcome::Unknown && !writes) answer.outcome = Outcome::NotDone;
    // An EXEC that fails says nothing about values.
    const bool isVoid = answer.outcome == Outcome::Mismatch && !compares;
    world_.ledger.respond(turn_, operation, isVoid ? Outcome::NotDone : answer.outcome,
                          answer.read);
    world_.tally.note(kind, answer.outcome, calledAt);
    return answer;
  }

  // Sends the commands at once. The reply to the last one decides.
  Answer exchange(const Commands& commands, const Interpret& interpret) {
    for (const serve::RespClient::Words& command : commands) connection_->send(command);
    Result<serve::RespReply> reply = connection_->receive(replyTimeout);
    for (std::size_t i = 1; i < commands.size() && reply; ++i) {
      reply = connection_->receive(replyTimeout);
    }
    if (!reply) {
      connection_.reset();
      return {reply.error().kind == Error::Kind::NotDone ? Outcome::NotDone : Outcome::Unknown};
    }
    if (reply->isError() && reply->text.starts_with("CLUSTERDOWN")) return {Outcome::NotDone};
    if (reply->isError() && reply->text.starts_with("UNKNOWN")) return {Outcome::Unknown};
    if (auto answer = reply->isError() ? std::nullopt : interpret(*reply)) return *answer;
    world_.trial.fail(fmt::format("Client {} got a reply to {} on {} that does not fit: {}", name_,
                                  commands.back().front(), key(), text::quoted(reply->text)));
    return {Outcome::Unknown};
  }

  World world_;
  std::size_t server_;
  Habit habit_;
  std::string name_;
  Random random_;
  std::unique_ptr<serve::RespClient> connection_ = {};
  Ledger::Turn turn_ = {};
  std::uint64_t values_ = 0;
};

}  // namespace

std::vector<std::jthread> startClients(std::uint64_t seed, const Testbed& testbed, Trial& trial,
                                       Ledger& ledger, Tally& tally) {
  std::vector<std::jthread> threads;
  for (std::size_t server = 0; server < testbed.size(); ++server) {
    for (std::size_t number = 0; number < habits.size(); ++number) {
      threads.emplace_back(LoadClient({testbed, trial, ledger, tally}, server, number, seed));
    }
  }
  return threads;
}

bool haveClientsDoneEnough(const Tally& tally) {
  constexpr std::uint64_t enough = 10;
  constexpr std::array kinds = {readsName,      writesName,       conditionalName,
                                incrementsName, transactionsName, watchedName};
  return std::ranges::all_of(kinds, [&](const char* kind) { return tally.done(kind) >= enough; });
}

}  // namespace raft::torment
