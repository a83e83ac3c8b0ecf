#include "serve/transfer/pipeline.h"

#include <algorithm>
#include <utility>

namespace raft::serve::transfer {
namespace {

// The key has all words of a command, and the arguments are their sizes.
constexpr const char* stagedCommandScript = R"(
local all, words, at = redis.call('GET', KEYS[1]), {}, 1
redis.call('DEL', KEYS[1])
for i, size in ipairs(ARGV) do words[i] = all:sub(at, at + size - 1) at = at + size end
assert(at == #all + 1)
return redis.call(unpack(words)))";

}  // namespace

bool Pipeline::canCarry(const Words& command) const {
  return limits_.admit(command) ||
         (bytesOfWords(command) <= limits_.wordBytes && command.size() <= maxWordsOfScriptCall &&
          limits_.admit(scriptFor(command)));
}

// Not in the pipeline: after a refusal, the next commands would reach the wrong database.
void Pipeline::select(std::uint64_t database) {
  if (database == remote_.database()) return;
  flush();
  remote_.select(database);
}

void Pipeline::send(const Words& command, Take take, std::uint64_t replyBytes) {
  if (limits_.admit(command)) return sendWhole(command, std::move(take), replyBytes);
  stage(command);
  sendWhole(scriptFor(command), std::move(take), replyBytes);
}

void Pipeline::flush() {
  awaitedBytes_ = 0;
  for (const Take& take : std::exchange(awaited_, {})) take(remote_.receive());
  progress_.advance(0);
}

Words Pipeline::scriptFor(const Words& command) const {
  Words call = {"EVAL", stagedCommandScript, "1", scratchKey_};
  for (const std::string& word : command) call.push_back(std::to_string(word.size()));
  return call;
}

void Pipeline::stage(const Words& command) {
  const auto check = [&remote = remote_](const RespReply& reply) {
    if (reply.isError()) remote.refuses("a piece of a large command", reply);
  };
  std::string all;
  for (const std::string& word : command) all += word;
  const std::uint64_t piece = std::min<std::uint64_t>(bytesPerCommand, limits_.commandBytes / 2);
  for (std::uint64_t at = 0; at < all.size(); at += piece) {
    sendWhole({at == 0 ? "SET" : "APPEND", scratchKey_, all.substr(at, piece)}, check, 0);
  }
}

void Pipeline::sendWhole(const Words& command, Take take, std::uint64_t replyBytes) {
  remote_.send(command);
  awaited_.push_back(std::move(take));
  awaitedBytes_ += bytesOfWords(command) + replyBytes;
  if (awaited_.size() >= commandsPerPipeline || awaitedBytes_ >= budgetBytes) flush();
}

}  // namespace raft::serve::transfer
