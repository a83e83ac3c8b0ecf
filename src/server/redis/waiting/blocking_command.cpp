#include "redis/waiting/blocking_command.h"

#include <algorithm>

#include "raft/assert.h"
#include "redis/acl/permission.h"
#include "redis/commands/collections.h"
#include "redis/commands/streams.h"
#include "redis/commands/streams_read.h"
#include "redis/keyspace/sorted_set.h"
#include "redis/waiting/parking.h"

namespace raft::redis {
namespace waiting {
namespace {

using Shape = BlockingCommand::Shape;

std::optional<Shape> withTimeout(Shape shape, std::string_view word) {
  const Parsed<Millis> timeout = parseTimeout(word);
  if (!timeout) return std::nullopt;
  shape.timeout = *timeout;
  return shape;
}

std::optional<Shape> shapeOfPop(Args args, ValueType type, std::string_view undo) {
  return withTimeout({.type = type, .keyCount = args.size() - 2, .undo = undo}, args.back());
}

std::optional<Shape> shapeOfMultiPop(Args args, ValueType type) {
  const bool isList = type == ValueType::List;
  const Parsed<MultiPop> pop =
      parseMultiPop(args.subspan(2), isList ? "left" : "min", isList ? "right" : "max");
  if (!pop) return std::nullopt;
  const std::string_view push = pop->isFirstSide ? "lpush" : "rpush";
  return withTimeout({.type = type,
                      .firstKey = 3,
                      .keyCount = pop->keys.size(),
                      .count = pop->count,
                      .undo = isList ? push : "zadd"},
                     args[1]);
}

// With an id other than `>`, XREADGROUP reads the consumer's history, and replies at once.
std::optional<Shape> shapeOfRead(Args args) {
  const Parsed<streams::ReadWords> read = streams::parseRead(args);
  if (!read || !read->timeout) return std::nullopt;
  const auto mayWaitAt = [&](std::string_view word) {
    const std::optional<streams::Id> id = streams::parseId(word);
    return read->isGroup ? word == ">" || id == streams::maxId : word == "$" || word == "+" || id;
  };
  if (!std::ranges::all_of(read->ids, mayWaitAt)) return std::nullopt;
  return Shape{.type = ValueType::Stream,
               .firstKey = args.size() - (2 * read->keys.size()),
               .keyCount = read->keys.size(),
               .timeout = read->timeout.value_or(0),
               .count = read->count,
               .group = read->isGroup ? std::optional<std::string>(read->group) : std::nullopt,
               .consumer = std::string(read->consumer)};
}

// The loss of the group, or of its key, ends the wait with an error.
std::uint64_t supplyForGroup(const Elements& stream, std::string_view name) {
  const std::optional<streams::Group> group = streams::findGroup(stream, name);
  if (!group) return BlockingCommand::unlimited;
  return streams::entriesIn(stream, streams::idsAfter(group->lastDeliveredId)).size();
}

std::uint64_t supplyAfter(const Elements& stream, std::string_view word) {
  const std::optional<streams::Id> id = streams::parseId(word);
  const bool hasEntries = id && streams::entriesIn(stream, streams::idsAfter(*id)).size() != 0;
  return hasEntries ? BlockingCommand::unlimited : 0;
}

bool hasConsumer(const Elements& stream, std::string_view groupName, std::string_view name) {
  const std::optional<streams::Group> group = streams::findGroup(stream, groupName);
  return group && streams::findConsumer(stream, *group, name);
}

bool isEnd(std::string_view word) {
  return equalsIgnoreCase(word, "left") || equalsIgnoreCase(word, "right");
}

// The ends of the lists, if it names any, stand between its keys and its timeout.
std::optional<Shape> shapeOfMove(Args args) {
  if (!std::ranges::all_of(args.subspan(3, args.size() - 4), isEnd)) return std::nullopt;
  return withTimeout({}, args.back());
}

std::optional<Shape> shapeOf(CommandKind kind, Args args) {
  using enum ValueType;
  switch (kind) {
    case CommandKind::WaitAtLeft: return shapeOfPop(args, List, "lpush");
    case CommandKind::WaitAtRight: return shapeOfPop(args, List, "rpush");
    case CommandKind::WaitForLists: return shapeOfMultiPop(args, List);
    case CommandKind::WaitForScore: return shapeOfPop(args, SortedSet, "zadd");
    case CommandKind::WaitForScores: return shapeOfMultiPop(args, SortedSet);
    case CommandKind::WaitToMove: return shapeOfMove(args);
    case CommandKind::WaitForEntries: return shapeOfRead(args);
    default: return std::nullopt;
  }
}

// The strings and scores of a pop's reply, in their order, however its arrays nest.
std::vector<std::string_view> scalarsOf(std::string_view reply) {
  std::vector<std::string_view> scalars;
  while (!reply.empty()) {
    const char type = reply.front();
    const std::string_view line = reply.substr(1, reply.find('\r') - 1);
    reply.remove_prefix(1 + line.size() + 2);
    if (type == ',') scalars.push_back(line);
    const std::int64_t size = type == '$' ? parseInteger(line).value_or(-1) : -1;
    if (size < 0) continue;
    scalars.push_back(reply.substr(0, static_cast<std::size_t>(size)));
    reply.remove_prefix(scalars.back().size() + 2);
  }
  return scalars;
}

// The first elements that fit into one request; at least one. Each has `width` words.
Args firstChunk(Args words, std::size_t width) {
  RAFT_ASSERT(width > 0, "An element has at least one word.");
  std::size_t count = 0;
  for (std::size_t bytes = 0; count < words.size(); ++count) {
    bytes += 1 + words[count].size();
    if (bytes > batchBudgetBytes && count >= width) break;
  }
  return words.first(count - (count % width));
}

// Backwards, the elements get their old order, and each score stands before its member. With NX, a
// member that was added again keeps its later score.
std::vector<std::string_view> undoOf(const Shape& shape, std::string_view key, Args elements) {
  std::vector<std::string_view> words = {shape.undo, key};
  if (shape.type == ValueType::SortedSet) words.emplace_back("nx");
  words.insert(words.end(), elements.rbegin(), elements.rend());
  return words;
}

std::string answerOf(Protocol protocol, const auto& write) {
  std::string answer;
  const std::size_t offset = beginReply(answer);
  Reply reply(answer, protocol);
  write(reply);
  endReply(answer, offset);
  return answer;
}

}  // namespace
}  // namespace waiting

bool mayBlock(const CommandSpec& command, Args args) {
  return command.has(CommandSpec::Blocking) && waiting::shapeOf(command.kind, args);
}

Wait waitOf(const CommandSpec& command, Args args) {
  const waiting::Shape shape = waiting::shapeOf(command.kind, args).value_or(waiting::Shape());
  return {args.subspan(shape.firstKey, shape.keyCount), !shape.undo.empty()};
}

std::vector<std::string_view> wordsToPutBack(Args pop, std::string_view reply) {
  const waiting::Shape shape = waiting::shapeOf(kindOf(pop), pop).value_or(waiting::Shape());
  if (shape.undo.empty()) return {};
  const std::vector<std::string_view> scalars = waiting::scalarsOf(reply);
  if (scalars.empty()) return {};
  return waiting::undoOf(shape, scalars.front(), Args(scalars).subspan(1));
}

BlockingCommand::BlockingCommand(std::string_view request) {
  RequestReader reader = RequestReader::open(request).value_or(RequestReader());
  const Args args = reader.next();
  RAFT_ASSERT(!args.empty(), "A session has made the request.");
  header_ = reader.header();
  words_.assign(args.begin(), args.end());
  shape_ = waiting::shapeOf(kindOf(args), args).value_or(Shape());
}

std::uint64_t BlockingCommand::supply(const Dataset& data, std::size_t index) const {
  const Keyspace& keys = data.database(header_.database);
  if (shape_.type == ValueType::Stream) {
    const Elements& stream = streams::streamOrNone(keys, key(index));
    return shape_.group ? waiting::supplyForGroup(stream, *shape_.group)
                        : waiting::supplyAfter(stream, words_[idAt(index)]);
  }
  const Item* item = keys.find(key(index));
  if (item == nullptr || item->type() != shape_.type) return 0;
  const Elements& elements = item->elements();
  return shape_.type == ValueType::SortedSet ? sorted_set::sizeOf(elements) : elements.size();
}

bool BlockingCommand::hasSupply(const Dataset& data) const {
  for (std::size_t index = 0; index < keyCount(); ++index) {
    if (supply(data, index) != 0) return true;
  }
  return false;
}

bool BlockingCommand::mustRunFirst(const Dataset& data) const {
  for (std::size_t index = 0; index < keyCount(); ++index) {
    const Item* item = data.database(header_.database).find(key(index));
    if (item != nullptr && item->type() != shape_.type) return true;
    if (!shape_.group) continue;
    if (item == nullptr ||
        !waiting::hasConsumer(item->elements(), *shape_.group, shape_.consumer)) {
      return true;
    }
  }
  return false;
}

std::optional<Rejection> BlockingCommand::checkUser(const Dataset& data,
                                                    MachineVersion version) const {
  if (acl::isOfDefault(header_.user) && data.users.ofDefault.admits(header_.user))
    return std::nullopt;
  const std::vector<std::string_view> args(words_.begin(), words_.end());
  std::uint64_t work = 0;
  return acl::checkCommand({data.users.findEnabled(header_.user).get(), header_.database, version},
                           *findCommand(args[0], latestVersion), args, work);
}

void BlockingCommand::beginWaiting(const Dataset& data) {
  if (consumes()) return;
  for (std::size_t index = 0; index < keyCount(); ++index) {
    std::string& id = words_[idAt(index)];
    const Keyspace& keys = data.database(header_.database);
    if (id == "$") id = streams::lastIdText(keys, key(index));
    if (id == "+") id = streams::idBeforeLastEntry(streams::streamOrNone(keys, key(index))).text();
  }
}

std::string BlockingCommand::request(Millis deadline, const std::optional<Receipt>& receipt) const {
  RequestHeader header = header_;
  if (consumes()) header.deadline = deadline;
  std::string request = beginRequest(header);
  const std::vector<std::string_view> words(words_.begin(), words_.end());
  receipt ? parking::appendPark(request, *receipt, words) : appendCommand(request, words);
  return request;
}

std::string BlockingCommand::answerAtTimeout() const {
  return waiting::answerOf(header_.protocol, [](Reply& reply) { reply.nullArray(); });
}

std::string BlockingCommand::answerWithError(std::string_view error) const {
  return waiting::answerOf(header_.protocol, [&](Reply& reply) { reply.error(error); });
}

std::vector<std::string> BlockingCommand::requestsToPutBack(std::string_view reply) const {
  if (!removes()) return {};
  const std::vector<std::string_view> scalars = waiting::scalarsOf(reply);
  if (scalars.empty()) return {};
  const bool hasScores = shape_.type == ValueType::SortedSet;
  std::vector<std::string> requests;
  for (Args rest = Args(scalars).subspan(1); !rest.empty();) {
    const Args chunk = waiting::firstChunk(rest, hasScores ? 2 : 1);
    rest = rest.subspan(chunk.size());
    requests.push_back(
        beginRequest({.limits = {.memoryBytes = exemptMemoryBytes}, .database = header_.database}));
    appendCommand(requests.back(), waiting::undoOf(shape_, scalars.front(), chunk));
  }
  return requests;
}

}  // namespace raft::redis
