#include "redis/laws/member_test_support.h"

#include <algorithm>
#include <chrono>
#include <format>
#include <memory>

#include "raft/assert.h"
#include "redis/eviction.h"
#include "redis/keyspace/keyspace_test_support.h"

namespace raft::redis::laws {
namespace {

Texts textsOf(std::string_view line) {
  const std::vector<std::string_view> words = keyspace_support::partsOf(line);
  return {words.begin(), words.end()};
}

// Returns false if the bytes end within the value.
bool skipValue(std::string_view& bytes) {
  const std::size_t end = bytes.find("\r\n");
  if (end == std::string_view::npos) return false;
  const char type = bytes[0];
  const std::int64_t size = parseInteger(bytes.substr(1, end - 1)).value_or(-1);
  bytes.remove_prefix(end + 2);
  if ((type == '$' || type == '=') && size >= 0) {
    if (std::ssize(bytes) < size + 2) return false;
    bytes.remove_prefix(size + 2);
  }
  if (!std::string_view("*~>%").contains(type)) return true;
  for (std::int64_t left = type == '%' ? 2 * size : size; left > 0; --left) {
    if (!skipValue(bytes)) return false;
  }
  return true;
}

// A session may close within the reply to EXEC.
Texts valuesIn(std::string_view bytes, bool isClosed) {
  Texts values;
  for (std::string_view rest = bytes; skipValue(rest); bytes = rest)
    values.emplace_back(bytes.substr(0, bytes.size() - rest.size()));
  RAFT_ASSERT(bytes.empty() || isClosed, "A reply is whole.");
  return values;
}

}  // namespace

void Moment::advance(Random& random) {
  seed = random.next();
  setBack = random.below(150) == 0 ? Millis(1 + random.below(2000)) : 0;
  const std::uint64_t most = random.below(25) == 0 ? 1500 : random.below(2) * 12;
  clock += setBack != 0 ? -setBack : Millis(random.below(most + 1));
}

void Moment::advanceHarshly(Random& random) {
  advance(random);
  limits = Moment().limits;
  isDiskFull = version >= 3 && random.below(40) == 0;
  switch (random.below(15)) {
    case 0: limits.scriptInstructions = 1 + random.below(4000); break;
    case 1: limits.scriptBytes = 1 + random.below(30'000); break;
    case 2: limits.replyBytes = 1 + random.below(2000); break;
    case 3:
    case 4:
    case 5: limits.requestBytes = 300 + random.below(1000); break;
    case 6:
    case 7:
    case 8:
      limits.requestBytes = 600;
      limits.memoryBytes = 1 + random.below(random.below(2) == 0 ? 1000 : 15'000);
      break;
    default: break;
  }
}

Replica::Replica() {
  const auto hear = [this](std::string_view what, std::string_view name = {},
                           std::string_view more = {}) {
    heard.push_back(std::format("{} {} {}", what, name, more));
  };
  observer.onKeyChanged = [=](std::string_view key) { hear("wakes", key); };
  observer.onAllKeysChanged = [=] { hear("wakes all"); };
  observer.onPublish = std::bind_front(hear, "message");
  observer.onShardPublish = std::bind_front(hear, "smessage");
  observer.onExpired = [=] { hear("expired"); };
  observer.onEvicted = [=] { hear("evicted"); };
  observer.onUsersChanged = [=](const acl::Users&) { hear("users"); };
  observer.onAudit = [=](const AuditRecord& record) { hear("audit", record.user, record.action); };
}

std::string Replica::apply(const Entry& entry) {
  const auto& [context, request, setBack] = entry;
  if (setBack == 0) return store.apply(context, request);
  store.onTimeSet(context.time + std::chrono::milliseconds(setBack), context.time, context.version);
  return {};
}

void Replica::load(std::string_view snapshot) {
  store = Store(&observer);
  const bool isLoaded = keyspace_support::loadBytes(store, snapshot);
  RAFT_ASSERT(isLoaded, "A store loads what another has saved.");
}

Summary summaryOf(const Store& store) {
  const Dataset& data = store.data();
  return {store.digest(), data.bytes(), evictableBytes(data), data.keyCount(), data.nextDeadline()};
}

std::string contentOf(const Dataset& data, DatabaseIndex database, std::string_view key) {
  const Item* item = data.database(database).find(key);
  if (item == nullptr) return {};
  std::string text = std::format("{} until {}: ", nameOf(item->type()), item->deadline());
  if (item->type() == ValueType::String) return text.append(item->value());
  item->elements().visit([&](Element element) {
    text.append(element.key.bytes()).append("=").append(element.value).append(",");
    return true;
  });
  return text;
}

Contents contentsOf(const Dataset& data) {
  Contents all;
  for (DatabaseIndex index = 0; index < databaseCount; ++index) {
    data.database(index).scan(0, UINT32_MAX, [&](const Item& item) {
      all[{index, std::string(item.key())}] = contentOf(data, index, item.key());
    });
  }
  return all;
}

Member::Member(const Moment& moment, std::string_view rulesOfAnn) : now(moment) {
  service.password = "secret";
  service.adminPasswords = {"admin"};
  service.info = [] { return std::vector<InfoSection>{{"Memory", {{"maxmemory_policy", "-"}}}}; };
  service.majority = [] { return 2; };
  service.sentinel = [] {
    return SentinelView{.name = "raftlab", .master = {"host", 1}, .otherSentinels = {{"host", 2}}};
  };
  service.cluster = [] { return ClusterView{{{"1", "host", 1, true}, {"2", "host", 2}}}; };
  service.closed = [](std::uint64_t) {};
  service.whyNotInForce = [this](MachineVersion it) { return it <= now.version ? "" : "Later."; };
  service.data = [this] { return &data(); };
  service.version = [this] { return now.version; };
  observe();
  enter(moment);
  Client(*this, 99).send({textsOf("CONFIG SET notify-keyspace-events KEAn"),
                          textsOf("ACL SETUSER ann on >pw " + std::string(rulesOfAnn))});
  // Only this version limits the number of scripts.
  for (std::uint64_t i = 0; now.version == 4 && i < maxEvaluatedScripts; ++i)
    apply({"EVAL", std::format("--{}", i), "0"});
  replica.heard.clear();
}

// As serve/member/store_service.cpp does, after the replica's own observer.
void Member::observe() {
  Observer& observer = replica.observer;
  const auto add = [](auto& first, auto second) {
    first = [first, second](const auto&... what) {
      first(what...);
      second(what...);
    };
  };
  add(observer.onPublish, std::bind_front(&pubsub::Broker::publish, &service.broker));
  add(observer.onShardPublish, std::bind_front(&pubsub::Broker::publishToShard, &service.broker));
  add(observer.onUsersChanged, std::bind_front(&ServerContext::onUsersChanged, &service));
  observer.onCallsDenied = std::bind_front(&ServerContext::onCallsDenied, &service);
  observer.changes = &service.tracker.changes;
  observer.onApplied = std::bind_front(&tracking::Tracker::onApplied, &service.tracker);
}

void Member::enter(const Moment& next) {
  now = next;
  service.limits = now.limits;
  service.whyNoRoom = now.isDiskFull ? "The disks are full." : "";
  if (now.setBack != 0) append(Entry{.setBack = now.setBack});
}

// The server answers an admin's command, so here it only has to leave the session.
std::string Member::answer(const PendingRequest& request, std::uint64_t client) {
  if (!request.adminCommand.empty()) {
    std::string answer;
    const std::size_t offset = beginReply(answer);
    Reply(answer, Protocol::Resp2).ok();
    endReply(answer, offset);
    return answer;
  }
  if (request.isReadOnly && !logsReads) {
    const Store& store = replica.store;
    RAFT_ASSERT(request.mayBeLongRead || !store.isLongRead(request.bytes, now.version),
                "A session knows which reads may be long.");
    const auto answer = store.read(request.bytes, now.clock, now.seed, now.version);
    onRead(request.bytes, answer);
    if (answer) return *answer;
  }
  service.tracker.onProposed(client, request.bytes);
  return append(request.bytes);
}

void Member::apply(const Texts& words, DatabaseIndex database) {
  std::string request = beginRequest({.limits = now.limits, .database = database});
  appendCommand(request, std::vector<std::string_view>(words.begin(), words.end()));
  append(std::move(request));
}

void Member::tidy() {
  while (data().nextDeadline() < now.clock || needsEviction(data(), now.limits))
    append(beginRequest({.limits = now.limits}));
}

std::string Member::append(std::string request) {
  return append(Entry{.request = std::move(request)});
}

std::string Member::append(Entry entry) {
  entry.context = {++entries_, std::chrono::milliseconds(now.clock), now.seed, now.version};
  std::string answer = replica.apply(entry);
  service.broker.endTurn();
  onEntry(entry, answer);
  return answer;
}

Client::Client(Member& member, std::uint64_t id, std::vector<Texts> greeting)
    : answer([&member, id](const PendingRequest& request) { return member.answer(request, id); }),
      member_(member),
      id_(id),
      greeting_(std::move(greeting)) {
  reconnect();
}

void Client::reconnect() {
  session.reset();  // first, since the new one has its id
  session = std::make_unique<RespSession>(member_.service, id_, std::format("host:{}", id_));
  send(greeting_);
}

bool Client::isCutOff() const {
  return session->isClosed() || session->subscriber.loss() || !session->client.isAuthenticated;
}

Texts Client::send(const std::vector<Texts>& commands) {
  std::string bytes;
  Reply writer(bytes, Protocol::Resp2);
  for (const Texts& words : commands) {
    writer.array(words.size());
    for (const std::string& word : words) writer.bulk(word);
  }
  session->receive(bytes);
  Texts values;
  for (int round = 0; round == 0 || session->canProcessInput(); ++round) {
    RAFT_ASSERT(round < 1000, "A session gets to the end of its commands.");
    std::string out;
    if (const auto request = session->processInput(out)) session->complete(answer(*request), out);
    const std::string arrived(session->subscriber.outbox.take(out, SIZE_MAX));
    for (std::string& value : valuesIn(arrived, session->isClosed()))
      onValue(values.emplace_back(std::move(value)));
  }
  return values;
}

Texts elementsOf(std::string_view value) {
  return valuesIn(value.substr(value.find('\n') + 1), false);
}

std::vector<Texts> wordsOf(const std::vector<Drawn>& commands) {
  std::vector<Texts> all;
  all.reserve(commands.size());
  for (const Drawn& command : commands) all.push_back(command.words);
  return all;
}

std::vector<Texts> inTransaction(std::vector<Texts> commands) {
  commands.insert(commands.begin(), {"MULTI"});
  commands.push_back({"EXEC"});
  return commands;
}

std::string shown(const std::vector<Texts>& commands) {
  std::string text;
  for (const Texts& words : commands) {
    text += "\n ";
    for (const std::string& word : words) text += std::format(" {:.400?}", word);
  }
  return text;
}

}  // namespace raft::redis::laws
