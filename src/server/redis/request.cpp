// A request, in the encodings of raft/wire.h:
//
//   number   the format: 1, or 2 if the header has what only that holds, or 3 for isDiskFull, or 5
//            for a user or an address, or 6 for a client, or 7 for isTimeAhead; there is no format
//            4
//   number   the protocol: 2 or 3
//   numbers  the five Limits, in their order
//   bool     isTransaction
//   vector   the watches: key, revision, existed
//   from format 2 on:
//     number   the selected database
//     numbers  the database of each watch
//     number   the deadline
//   from format 5 on:
//     bool     isDiskFull
//     number   the user
//     bytes    the address
//   from format 6 on:
//     number   the client
//   then, to the end, commands: the number of words, and each word as bytes
//   from version 7 on, in any format, 0 for that number and a bool isTransaction begin a part
#include "redis/request.h"

#include <algorithm>

#include "raft/wire.h"
#include "redis/commands/command.h"
#include "redis/keyspace/prefetch.h"
#include "redis/versions.h"

namespace raft::redis {

namespace {

constexpr std::uint64_t latestFormat = 7;

void forEachLimit(auto& limits, const auto& visit) {
  for (auto* limit : {&limits.requestBytes, &limits.replyBytes, &limits.memoryBytes,
                      &limits.scriptInstructions, &limits.scriptBytes}) {
    visit(*limit);
  }
}

void readWatches(wire::Reader& reader, std::vector<Watch>& watches) {
  const std::uint64_t count = reader.number(wire::mostElements);
  while (watches.size() < count && reader.problem == nullptr) {
    Watch& watch = watches.emplace_back();
    reader.take(watch.key);
    reader.take(watch.revision);
    reader.take(watch.existed);
  }
}

void readDatabases(wire::Reader& reader, RequestHeader& header) {
  const auto next = [&] { return static_cast<DatabaseIndex>(reader.number(databaseCount - 1)); };
  header.database = next();
  for (Watch& watch : header.watches) watch.database = next();
}

// As Reader::number(), and quick for the usual one or two bytes.
std::uint64_t readSize(wire::Reader& reader) {
  if (reader.rest.size() < 2) return reader.number();
  const auto low = static_cast<std::uint8_t>(reader.rest[0]);
  const auto high = static_cast<std::uint8_t>(reader.rest[1]);
  if (low >= 0x80 && (high == 0 || high >= 0x80)) return reader.number();
  reader.rest.remove_prefix(low < 0x80 ? 1 : 2);
  return low < 0x80 ? low : (low & 0x7fU) | (std::uint64_t{high} << 7);
}

void readWords(wire::Reader& reader, std::uint64_t count, std::vector<std::string_view>& words) {
  for (; count > 0 && reader.problem == nullptr; --count) {
    const std::uint64_t size = readSize(reader);
    if (size > reader.rest.size()) return reader.refuse("The bytes end early.");
    words.emplace_back(reader.rest.data(), size);
    reader.rest.remove_prefix(size);
  }
}

}  // namespace

MachineVersion RequestHeader::since() const {
  if (isTimeAhead) return firstVersionThatFollowsClocks;
  if (client != 0) return firstVersionOfRedis74;
  if (user != acl::defaultUserId || !address.empty()) return firstVersionWithUsers;
  if (isDiskFull) return 3;
  const auto isElsewhere = [](const Watch& watch) { return watch.database != 0; };
  return database != 0 || deadline != never || std::ranges::any_of(watches, isElsewhere) ? 2 : 1;
}

std::string beginRequest(const RequestHeader& header) {
  std::string request;
  wire::Writer writer{request, UINT8_MAX};
  const MachineVersion format = header.since();
  writer.put(format);
  writer.put(std::uint64_t{header.protocol == Protocol::Resp3 ? 3U : 2U});
  forEachLimit(header.limits, [&](std::uint64_t limit) { writer.put(limit); });
  writer.put(header.isTransaction);
  writer.put(header.watches.size());
  for (const Watch& watch : header.watches) {
    writer.put(watch.key);
    writer.put(watch.revision);
    writer.put(watch.existed);
  }
  if (format == 1) return request;
  writer.put(header.database);
  for (const Watch& watch : header.watches) writer.put(watch.database);
  writer.put(static_cast<std::uint64_t>(header.deadline));
  if (format < firstVersionWithUsers) return request;
  writer.put(header.isDiskFull);
  writer.put(header.user);
  writer.put(header.address);
  if (followsRedis74(format)) writer.put(header.client);
  return request;
}

void appendCommand(std::string& request, Args args) {
  wire::Writer writer{request, UINT8_MAX};
  writer.put(args.size());
  for (const std::string_view word : args) writer.put(word);
}

void beginPart(std::string& request, bool isTransaction) {
  wire::Writer writer{request, UINT8_MAX};
  writer.put(std::uint64_t{0});
  writer.put(isTransaction);
}

std::optional<std::uint64_t> laterFormatOf(std::string_view request) {
  const std::uint64_t format = wire::Reader{.rest = request}.number();
  return format > latestFormat ? std::optional(format) : std::nullopt;
}

bool isQuickRequest(std::string_view request) {
  std::optional<RequestReader> reader = RequestReader::open(request);
  if (!reader) return false;
  for (Args args = reader->next(); !args.empty(); args = reader->next()) {
    const CommandSpec* command = findCommand(args[0], latestVersion);
    if (command == nullptr || !command->hasTrait(trait::quick)) return false;
    // SET with GET copies the old value. Dropping one is quick, since it is freed little by little.
    const auto isGet = [](std::string_view word) { return equalsIgnoreCase(word, "get"); };
    if (std::ranges::any_of(args, isGet)) return false;
  }
  return true;
}

std::optional<RequestReader> RequestReader::open(std::string_view request) {
  RequestReader opened;
  RequestHeader& header = opened.header_;
  wire::Reader reader{.rest = request, .version = UINT8_MAX};
  const std::uint64_t format = reader.number(latestFormat);
  const std::uint64_t protocol = reader.number(3);
  header.protocol = protocol == 3 ? Protocol::Resp3 : Protocol::Resp2;
  forEachLimit(header.limits, [&](std::uint64_t& limit) { limit = reader.number(INT64_MAX); });
  reader.take(header.isTransaction);
  readWatches(reader, header.watches);
  header.isDiskFull = format == 3;
  header.isTimeAhead = format == firstVersionThatFollowsClocks.value;
  if (format >= 2) {
    readDatabases(reader, header);
    header.deadline = static_cast<Millis>(reader.number(INT64_MAX));
  }
  if (format >= firstVersionWithUsers.value) {
    reader.take(header.isDiskFull);
    reader.take(header.user);
    reader.take(header.address);
  }
  if (format >= firstVersionOfRedis74.value) reader.take(header.client);
  // An entry has left the caches since it came, and only each size tells where the next one is.
  prefetchBytes(reader.rest.data(), std::min(reader.rest.size(), prefetchedRequestBytes));
  opened.words_.reserve(3 * maxPrefetchedKeys);
  opened.ends_.reserve(maxPrefetchedKeys);
  while (!reader.rest.empty() && reader.problem == nullptr) {
    if (const std::uint64_t count = readSize(reader); count != 0) {
      readWords(reader, count, opened.words_);
      opened.ends_.push_back(opened.words_.size());
    } else {
      reader.take(opened.laterParts_.emplace_back(opened.size()).isTransaction);
    }
  }
  if (format != header.since().value || protocol < 2 || reader.problem != nullptr)
    return std::nullopt;
  return opened;
}

MachineVersion RequestReader::since() const {
  return laterParts_.empty() ? header_.since() : std::max(header_.since(), firstVersionWithParts);
}

RequestPart RequestReader::part(std::size_t index) const {
  const std::size_t end = index < laterParts_.size() ? laterParts_[index].command : size();
  if (index == 0) return {this, 0, end, header_.isTransaction, header_.watches};
  return {this, laterParts_[index - 1].command, end, laterParts_[index - 1].isTransaction};
}

}  // namespace raft::redis
