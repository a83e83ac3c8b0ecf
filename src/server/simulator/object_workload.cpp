// Each object's history must be linearizable.
#include <array>
#include <utility>

#include "simulator/workload.h"
#include "torment/history.h"

namespace raft::simulator {
namespace {

using torment::Access;
using torment::CheckResult;
using torment::History;
using torment::Invocation;
using torment::Value;

using linear::Function;
using Values = std::vector<Value>;

constexpr const char* swapScript =
    "local old = redis.call('GET', KEYS[1]) redis.call('SET', KEYS[2], ARGV[1]) return old";

// The values in a reply, without the OK of each write.
Values valuesIn(const RespReply& reply) {
  using Kind = RespReply::Kind;
  Values values;
  for (const RespReply& each : reply.kind == Kind::Array ? reply.elements : std::vector{reply}) {
    if (each.kind == Kind::Status) continue;
    values.push_back(each.kind == Kind::Null ? std::nullopt : Value(each.text));
  }
  return values;
}

class Objects final : public Workload {
 public:
  explicit Objects(World& world) : world_(world) {}

  // A write at a leader that is cut off waits, so some clients only read.
  void start() override {
    const auto writes = world_.someOf<Action>({&Objects::set, &Objects::setIfEqual,
                                               &Objects::increment, &Objects::transact,
                                               &Objects::transactIfUnchanged, &Objects::runScript});
    const std::vector<Action> reads = {&Objects::get, &Objects::getCounter, &Objects::getAll};
    const std::vector<Departure> departures = drawDepartures(world_);
    for (int i = 0; i < 6; ++i) {
      Client& client = world_.newClient();
      if (i < 2) client.departures = departures;
      client.repeat(200ms, [this, &client, actions = i % 2 == 0 ? writes : reads] {
        std::invoke(world_.timeline.oneOf(actions), this, client);
      });
    }
  }

  void judge() override {
    judge(register_, Function::Read, {"register"});
    judge(counter_, Function::Read, {"counter"});
    judge(group_, Function::Transact, keys_);
  }

 private:
  using Action = void (Objects::*)(Client&);

  Words readOf(const std::string& key) {
    return world_.anyOf({{"GET", key},
                         {"MGET", key},
                         {"GETEX", key, "PERSIST"},
                         {"EVAL_RO", "return redis.call('GET', KEYS[1])", "1", key}});
  }

  void get(Client& client) {
    perform(client, "reads", register_, Function::Read, {{false, "register"}},
            {readOf("register")});
  }

  void set(Client& client) {
    lastValue_ = world_.newValue();
    perform(client, "writes", register_, Function::Write, {{true, "register", lastValue_}},
            {world_.anyOf({{"SET", "register", lastValue_},
                           {"MSET", "register", lastValue_},
                           {"SET", "register", lastValue_, "KEEPTTL"}})});
  }

  void setIfEqual(Client& client) {
    const std::string expected = std::exchange(lastValue_, world_.newValue());
    const std::size_t operation =
        register_.call({client.name,
                        Function::CompareAndSet,
                        {{false, "register", expected}, {true, "register", lastValue_}}},
                       world_.now());
    client.call({{"SET", "register", lastValue_, "IFEQ", expected}}, [=,
                                                                      this](const Answer& answer) {
      register_.respond(operation, isNull(answer) ? linear::Outcome::Mismatch : answer.call.outcome,
                        {}, world_.now());
    });
  }

  void getCounter(Client& client) {
    perform(client, "reads", counter_, Function::Read, {{false, "counter"}}, {readOf("counter")});
  }

  // To the checker, the new number is the result of a read during the addition.
  void increment(Client& client) {
    const std::size_t read =
        counter_.call({client.name, Function::Read, {{false, "counter"}}}, world_.now());
    const std::size_t add =
        counter_.call({client.name, Function::Add, {{true, "counter", "1"}}}, world_.now());
    const Words command = world_.anyOf({{"INCR", "counter"},
                                        {"INCRBY", "counter", "1"},
                                        {"DECRBY", "counter", "-1"},
                                        {"INCRBYFLOAT", "counter", "1"}});
    client.call({command}, [=, this](const Answer& answer) {
      counter_.respond(add, answer.call.outcome, {}, world_.now());
      counter_.respond(read, answer.call.outcome, {answer.reply.text}, world_.now());
    });
  }

  // A large request makes it a long read. No client writes the further key.
  void getAll(Client& client) {
    constexpr std::size_t longBytes = redis::maxShortReadRequestBytes;
    const bool isLong =
        world_.settings.limits.requestBytes > 2 * longBytes && world_.timeline.oneIn(8);
    perform(client, "reads", group_, Function::Transact,
            {{false, "x"}, {false, "y"}, {false, "z"}, {false, "none"}},
            {{"MGET", "x", "y", "z", std::string(isLong ? longBytes : 1, '-')}});
  }

  void transact(Client& client) {
    const std::array keys = {anyKey(), anyKey(), anyKey()};
    const std::string value = world_.newValue();
    perform(
        client, "transactions", group_, Function::Transact,
        {{false, keys[0]}, {true, keys[1], value}, {true, keys[2], value}},
        {{"MULTI"}, {"GET", keys[0]}, {"SET", keys[1], value}, {"SET", keys[2], value}, {"EXEC"}});
  }

  void runScript(Client& client) {
    const std::array keys = {anyKey(), anyKey()};
    const std::string value = world_.newValue();
    perform(client, "scripts", group_, Function::Transact,
            {{false, keys[0]}, {true, keys[1], value}},
            {{"EVAL", swapScript, "2", keys[0], keys[1], value}});
  }

  void transactIfUnchanged(Client& client) {
    const std::string key = anyKey();
    Commands commands = {{"WATCH", key}, {"GET", key}};
    if (world_.swarm.has("rare commands") && world_.timeline.oneIn(2))
      commands.insert(commands.begin(), {{"SELECT", "3"}, {"WATCH", key}, {"SELECT", "0"}});
    client.call(commands, [this, &client, key](const Answer& answer) {
      const bool isWatching = answer.call.isDone() &&
                              std::ranges::none_of(answer.replies, &RespReply::isError) &&
                              client.isConnected();
      isWatching ? setWatched(client, key, valuesIn(answer.reply)) : client.leave(Departure::Close);
    });
  }

  // If EXEC succeeds, the watched key still had its value. To the checker, EXEC reads it again.
  void setWatched(Client& client, const std::string& key, const Values& seen) {
    const std::string value = world_.newValue();
    const std::size_t operation = group_.call(
        {client.name, Function::Transact, {{false, key}, {true, key, value}}}, world_.now());
    client.call({{"MULTI"}, {"SET", key, value}, {"EXEC"}}, [=, this](const Answer& answer) {
      if (isNull(answer)) ++world_.timeline.counters["watched keys changed"];
      group_.respond(operation, isNull(answer) ? linear::Outcome::NotDone : answer.call.outcome,
                     seen, world_.now());
    });
  }

  void perform(Client& client, const char* kind, History& history, Function function,
               const std::vector<Access>& accesses, const Commands& commands) {
    const auto reads = std::ranges::count(accesses, false, &Access::writes);
    const std::size_t operation = history.call({client.name, function, accesses}, world_.now());
    client.call(commands, [=, this, &client, &history](const Answer& answer) {
      const Values values = valuesIn(answer.reply);
      if (answer.call.isDone()) {
        if (!client.expect(std::ssize(values) == reads, answer.reply)) return;
        ++world_.timeline.counters[kind];
      }
      history.respond(operation, answer.call.outcome, values, world_.now());
    });
  }

  void judge(History& history, Function function, const Words& keys) {
    Invocation read = {"the final reader", function};
    Words command = {"MGET"};
    for (const std::string& key : keys) {
      read.accesses.push_back({false, key});
      command.push_back(key);
    }
    const std::size_t operation = history.call(read, world_.now());
    const Answer answer = world_.insist({command});
    if (world_.hasFailed()) return;
    history.respond(operation, linear::Outcome::Ok, valuesIn(answer.reply), world_.now());
    const CheckResult result = history.check({});
    if (result.verdict == linear::Verdict::Linearizable) return;
    world_.timeline.note("the calls:\n" + history.jsonLines());
    world_.timeline.fail(result.why);
  }

  static bool isNull(const Answer& answer) {
    return answer.call.isDone() && answer.reply.kind == RespReply::Kind::Null;
  }
  std::string anyKey() { return world_.timeline.oneOf(keys_); }

  World& world_;
  const Words keys_ = {"x", "y", "z"};
  std::string lastValue_ = {};
  History register_{linear::ObjectKind::Register, "register"};
  History counter_{linear::ObjectKind::Counter, "counter"};
  History group_{linear::ObjectKind::Registers, "x, y and z"};
};

}  // namespace

std::unique_ptr<Workload> objectWorkload(World& world) { return std::make_unique<Objects>(world); }

}  // namespace raft::simulator
