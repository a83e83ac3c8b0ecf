#include "serve/transfer/transfer_test_support.h"

#include <deque>
#include <format>

#include "node/state/snapshot_stream.h"
#include "redis/eviction.h"
#include "redis/keyspace/hash_fields.h"
#include "redis/keyspace/hashed.h"
#include "runtime/callback_sink.h"
#include "serve/transfer/elements.h"
#include "serve/transfer/failure.h"
#include "wal/backup_file.h"

namespace raft::serve::transfer::testing_support {
namespace {

namespace streams = redis::streams;
using std::to_string;

std::string encoded(const Words& command) {
  std::string bytes;
  redis::Reply writer(bytes, redis::Protocol::Resp2);
  writer.array(command.size());
  for (const std::string& word : command) writer.bulk(word);
  return bytes;
}

RespReply takeParsed(std::string_view& bytes) {
  const std::size_t end = bytes.find("\r\n");
  RespReply reply = {static_cast<RespReply::Kind>(std::string_view("+-:$*").find(bytes[0]) + 1),
                     std::string(bytes.substr(1, end - 1))};
  bytes.remove_prefix(end + 2);
  if (reply.kind < RespReply::Kind::Bulk) return reply;
  if (reply.text == "-1") return {};
  const std::size_t size = std::stoull(std::exchange(reply.text, {}));
  if (reply.kind == RespReply::Kind::Array) {
    while (reply.elements.size() < size) reply.elements.push_back(takeParsed(bytes));
    return reply;
  }
  reply.text = bytes.substr(0, size);
  bytes.remove_prefix(size + 2);
  return reply;
}

class Connection final : public RespClient {
 public:
  explicit Connection(Server& server) : server_(server), session_(server.service, 2, "tool") {}

  void send(const Words& command) override { unsent_.push_back(command); }

  Result<RespReply> receive(Duration) override {
    if (replies_.empty() && !isBroken_) runSome();
    if (replies_.empty()) return unknown(Error::Code::Unreachable, "The connection has broken.");
    RespReply reply = std::move(replies_.front());
    replies_.pop_front();
    return reply;
  }

  bool awaitInput(Duration) override { return true; }
  void endSending() override {}

 private:
  void runSome() {
    constexpr int commandsAtOnce = 7;
    isBroken_ = !server_.beforeCommands(unsent_.front());
    for (int i = 0; i < commandsAtOnce && !unsent_.empty() && !isBroken_; ++i) {
      replies_.push_back(answer(unsent_.front()));
      unsent_.pop_front();
      isBroken_ = session_.isClosed();
    }
  }

  RespReply answer(const Words& command) {
    using enum RespReply::Kind;
    const bool needsAdmin = command[0] == "RAFT" || command[0] == "CONFIG";
    if (needsAdmin && server_.kind == Server::Kind::RaftlabWithoutAdmin) return {Error, "NOPERM"};
    if (command[0] == "RAFT") {
      if (command.size() > 2) return {Bulk, backup_};
      backup_ = server_.backup();
      return {Integer, to_string(backup_.size())};
    }
    const std::string bytes = server_.talk(session_, encoded(command));
    std::string_view rest = bytes;
    return takeParsed(rest);
  }

  Server& server_;
  redis::RespSession session_;
  std::deque<Words> unsent_ = {};
  std::deque<RespReply> replies_ = {};
  std::string backup_ = {};
  bool isBroken_ = false;
};

std::vector<redis::InfoSection> infoOf(const Server& server) {
  const redis::Dataset& data = server.store.data();
  redis::Fields fields = {
      {"used_memory", to_string(data.countedBytes(server.version))},
      {"maxmemory", to_string(redis::memoryLimitOf(data, server.service.limits))},
      {"evicted_keys", to_string(server.evictions)},
      {"maxmemory_policy", std::string(data.settings.memory.policy().name)}};
  if (server.kind == Server::Kind::Redis) {
    fields.emplace_back("rdb_changes_since_last_save", to_string(server.changes));
  } else {
    fields.emplace_back("raftlab_version", "1.0.0");
    fields.emplace_back("raft_last_applied", to_string(server.entries));
  }
  redis::Fields databases;
  for (redis::DatabaseIndex number = 0; number < redis::databaseCount; ++number) {
    const redis::Keyspace& keys = data.database(number);
    databases.emplace_back(
        "db" + to_string(number),
        std::format("keys={},subexpiry={}", keys.size(), keys.countWithFieldDeadlines()));
  }
  return {{"Server", fields}, {"Keyspace", databases}};
}

std::string shown(std::string_view bytes) {
  return bytes.size() < 30 ? std::string(bytes)
                           : std::format("{}#{:x}", bytes.size(), redis::xxh3(bytes, 0));
}

std::string shownTtl(redis::Millis deadline, redis::Millis base) {
  return deadline == redis::never ? "" : std::format(" for {}", deadline - base);
}

std::string shownHash(const redis::Elements& hash, redis::Millis base, redis::Millis elapsed) {
  std::string text;
  forEachAt(hash, {0, redis::fields::count(hash)}, [&](redis::Element field) {
    const std::string_view name = redis::hashed::nameOf(field);
    const redis::Millis deadline = redis::fields::deadlineOf(hash, name);
    if (deadline <= base + elapsed) return;
    text += std::format(" {}={}{}", shown(name), shown(field.value), shownTtl(deadline, base));
  });
  return text;
}

std::string shownGroup(const redis::Elements& stream, const streams::Group& group) {
  std::string text =
      std::format(" group {} at {} after {}", shown(group.name), group.lastDeliveredId.text(),
                  std::max(group.entriesRead, streams::unknownCount));
  forEachAt(stream, streams::consumersOf(stream, group),
            [&](redis::Element each) { text += " " + shown(streams::consumerFrom(each).name); });
  forEachAt(stream, streams::pendingOf(stream, group), [&](redis::Element each) {
    const streams::Pending pending = streams::pendingFrom(stream, group, each);
    text +=
        std::format(" {}:{}:{}", pending.id.text(), shown(streams::ownerOf(stream, group, pending)),
                    counterText(pending.deliveryCount));
  });
  return text;
}

std::string shownValue(const redis::Item& item, redis::Millis base, redis::Millis elapsed) {
  using enum redis::ValueType;
  if (item.type() == String) return shown(item.value());
  const redis::Elements& elements = item.elements();
  if (item.type() == Hash) return shownHash(elements, base, elapsed);
  std::string text;
  const std::uint64_t size = item.type() == Stream ? streams::lengthOf(elements) : elements.size();
  forEachAt(elements, {0, size}, [&](redis::Element each) {
    text += " " + shown(each.key.bytes()) + shown(each.value);
  });
  if (item.type() != Stream) return text;
  const streams::Metadata metadata = streams::metadataOf(elements);
  forEachGroup(elements, [&](const streams::Group& group) { text += shownGroup(elements, group); });
  return std::format("{} {} {}{}", metadata.lastId.text(), metadata.maxDeletedId.text(),
                     counterText(metadata.entriesAdded), text);
}

}  // namespace

Server::Server(Kind ownKind, redis::Limits limits, redis::Millis now) : kind(ownKind) {
  observer.onEvicted = [this] { ++evictions; };
  store = redis::Store(&observer);
  clock = now;
  service.limits = limits;
  service.configuration = {{"proto-max-bulk-len", to_string(limits.requestBytes)}};
  service.info = [this] { return infoOf(*this); };
}

std::string Server::run(std::size_t database, const Words& command) {
  redis::RespSession session(service, 1, "other");
  talk(session, encoded({"SELECT", to_string(database)}));
  ++changes;
  return talk(session, encoded(command));
}

Endpoint Server::endpoint() {
  return {.address = "server", .open = [this] { return std::make_unique<Connection>(*this); }};
}

std::string Server::backup() const {
  std::string state;
  runtime::CallbackSink sink([&](std::string_view bytes) { state += bytes; });
  sink.version = version;
  store.save(sink);
  std::string file;
  const wal::BackupHeader header = {.keys = store.data().keyCount(),
                                    .blockBytes = backupBlockBytes,
                                    .size = state.size(),
                                    .version = version.value};
  wal::BackupEncoder(header, [&](const std::string& piece) { file += piece; }).write(state);
  return file;
}

void restore(Server& server, wal::Folder& folder, const std::string& name) {
  const wal::BackupFile file = require(wal::openBackup(folder, name));
  const auto load = [&](SnapshotSource& source) {
    source.version = file.header.version;
    return server.store.load(source);
  };
  if (!require(node::loadBlocks(*file.blocks, load))) throw Failure("The backup is invalid.");
}

Contents contentsOf(const redis::Keyspace& keys, redis::Millis base, redis::Millis elapsed) {
  Contents contents;
  keys.scan(0, UINT64_MAX, [&](const redis::Item& item) {
    if (item.end() <= base + elapsed) return;
    contents[shown(item.key())] =
        std::format("{}{}: {}", nameOf(item.type()), shownTtl(item.deadline(), base),
                    shownValue(item, base, elapsed));
  });
  return contents;
}

}  // namespace raft::serve::transfer::testing_support
