// The undo of a parked pop is a stored format: the database in one byte, and then the words of the
// command that puts the elements back. Each follows its length, in four little-endian bytes.
#include "redis/waiting/parking.h"

#include <utility>

#include "raft/little_endian.h"
#include "redis/acl/permission.h"
#include "redis/request.h"
#include "redis/waiting/blocking_command.h"

namespace raft::redis::parking {
namespace {

constexpr std::string_view invalidCommand = "ERR this member cannot read the request";

std::string encodeUndo(DatabaseIndex database, Args words) {
  std::string undo(1, static_cast<char>(database));
  for (const std::string_view word : words) {
    appendLittleEndian<4>(undo, word.size());
    undo += word;
  }
  return undo;
}

void park(const WriteCall& call, const Receipt& receipt, Args pop) {
  const ResolvedCommand command = resolve(pop, call.request.version);
  if (!command || !mayBlock(**command, pop)) return call.reply.error(invalidCommand);
  if (!acl::permits(call.request, **command, pop, call.reply)) return;
  redis::execute(**command, WriteCall{pop, call.reply, call.data, call.request});
  if (call.reply.isTruncated()) return;
  const std::vector<std::string_view> undo = wordsToPutBack(pop, call.reply.text());
  if (!undo.empty()) call.data.parked.add(receipt, encodeUndo(call.request.database, undo));
}

void release(const WriteCall& call, const Receipt& receipt) {
  call.reply.integer(call.data.parked.find(receipt) ? 1 : 0);
  call.data.parked.remove(receipt);
}

// Returns the reply.
std::string runUndo(const WriteCall& call, std::string_view bytes) {
  const std::optional<Undo> undo = parseUndo(bytes);
  const ResolvedCommand command = undo ? resolve(undo->words, call.request.version) : nullptr;
  std::string text;
  Reply reply(text, Protocol::Resp2);
  if (!undo || !command) {
    reply.error(invalidCommand);
    return text;
  }
  RequestState request = call.request;
  request.database = undo->database;
  request.limits.memoryBytes = 0;
  request.work = 0;
  redis::execute(**command, WriteCall{undo->words, reply, call.data, request});
  call.request.work += request.work + bytes.size();
  return text;
}

void redeliver(const WriteCall& call, const Receipt& receipt) {
  const std::optional<std::string_view> undo = call.data.parked.find(receipt);
  if (!undo) return call.reply.integer(0);
  const std::string reply = runUndo(call, *undo);
  call.data.parked.remove(receipt);
  isErrorReply(reply) ? call.reply.error(wrongType) : call.reply.integer(1);
}

// `targetOf` gives the new database of a pop, or nothing to forget it.
void movePops(const WriteCall& call, const auto& targetOf) {
  if (!parksEveryPop(call.request.version)) return;
  const ParkedPops before = call.data.parked;
  call.request.work += before.bytes();
  for (std::uint64_t index = 0; index < before.size(); ++index) {
    const Receipt receipt = before.at(index);
    const std::string_view undo = before.find(receipt).value_or("");
    if (undo.empty()) continue;
    const auto from = static_cast<DatabaseIndex>(undo[0]);
    const std::optional<DatabaseIndex> to = targetOf(from);
    if (!to) call.data.parked.remove(receipt);
    if (to && *to != from)
      call.data.parked.add(receipt, std::string(1, static_cast<char>(*to)).append(undo.substr(1)));
  }
}

}  // namespace

void swapPops(const WriteCall& call, DatabaseIndex one, DatabaseIndex other) {
  movePops(call, [&](DatabaseIndex from) {
    if (from == one) return other;
    return from == other ? one : from;
  });
}

void dropPops(const WriteCall& call, std::optional<DatabaseIndex> only) {
  movePops(call, [&](DatabaseIndex from) {
    return only.value_or(from) == from ? std::nullopt : std::optional(from);
  });
}

std::optional<Undo> parseUndo(std::string_view bytes) {
  std::vector<std::string_view> words;
  for (std::size_t at = 1; at + 4 <= bytes.size(); at += 4 + words.back().size()) {
    words.push_back(bytes.substr(at + 4, loadLittleEndian<4>(bytes.substr(at))));
  }
  if (words.size() < 3 || static_cast<DatabaseIndex>(bytes[0]) >= databaseCount) return {};
  if (words[0] != "lpush" && words[0] != "rpush" && words[0] != "zadd") return {};
  return Undo{static_cast<DatabaseIndex>(bytes[0]), std::move(words)};
}

void appendPark(std::string& request, const Receipt& receipt, Args pop) {
  const std::string name = receipt.bytes();
  std::vector<std::string_view> words = {"", "park", name};
  words.insert(words.end(), pop.begin(), pop.end());
  appendCommand(request, words);
}

void appendVerdict(std::string& request, const Receipt& receipt, Verdict verdict) {
  const std::string name = receipt.bytes();
  const std::vector<std::string_view> words = {
      "", verdict == Verdict::Release ? "release" : "redeliver", name};
  appendCommand(request, words);
}

void execute(const WriteCall& call) {
  const Args args = call.args;
  const std::optional<Receipt> receipt = Receipt::parse(args.size() >= 3 ? args[2] : "");
  if (!receipt) return call.reply.error(invalidCommand);
  if (args[1] == "park" && args.size() > 3) return park(call, *receipt, args.subspan(3));
  if (args[1] == "release") return release(call, *receipt);
  if (args[1] == "redeliver") return redeliver(call, *receipt);
  call.reply.error(invalidCommand);
}

}  // namespace raft::redis::parking
