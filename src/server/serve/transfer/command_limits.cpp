#include "serve/transfer/command_limits.h"

#include <algorithm>
#include <optional>
#include <ranges>
#include <string>

#include "serve/transfer/limits.h"
#include "text/text.h"

namespace raft::serve::transfer {
namespace {

// Of a line such as "$12\r\n".
std::uint64_t bytesOfHeader(std::uint64_t number) {
  std::uint64_t bytes = 4;
  for (; number >= 10; number /= 10) ++bytes;
  return bytes;
}

std::optional<std::uint64_t> sizeSetting(Remote& remote, const std::string& name) {
  return remote.setting(name).and_then([](const auto& value) { return text::parseCount(value); });
}

// For a user without CONFIG GET. Redis and Raftlab refuse to read a bit beyond the largest string.
std::uint64_t probeWordBytes(Remote& remote, std::uint64_t most) {
  const auto admits = [&](std::uint64_t offset) {
    remote.send({"GETBIT", "", std::to_string(8 * offset)});
    return !remote.receive().isError();
  };
  if (admits(most - 1) || !admits(0)) return most;
  return *std::ranges::partition_point(std::views::iota(std::uint64_t{0}, most), admits);
}

}  // namespace

CommandLimits CommandLimits::of(Remote& remote, const RemoteInfo& info) {
  const std::uint64_t most = info.isOfRaftlab() ? maxRequestBytes : redis::maxRedisStringBytes;
  const std::optional<std::uint64_t> told =
      text::parseCount(info.field("raftlab_max_request")).or_else([&] {
        return sizeSetting(remote, "proto-max-bulk-len");
      });
  const std::uint64_t word = told ? *told : probeWordBytes(remote, most);
  if (info.isOfRaftlab()) return {word, word, "--max-request"};
  // That buffer also holds the beginning of the next commands.
  const std::uint64_t buffer = sizeSetting(remote, "client-query-buffer-limit").value_or(2 * most);
  return {buffer - std::min(buffer / 2, redisReadAheadBytes), word,
          "proto-max-bulk-len and client-query-buffer-limit"};
}

bool CommandLimits::admit(const Words& command) const {
  std::uint64_t bytes = bytesOfHeader(command.size());
  for (const std::string& word : command) {
    if (word.size() > wordBytes) return false;
    bytes += bytesOfHeader(word.size()) + word.size() + 2;
  }
  return bytes <= commandBytes;
}

std::uint64_t bytesOfWords(const Words& words) {
  std::uint64_t bytes = 0;
  for (const std::string& word : words) bytes += word.size();
  return bytes;
}

}  // namespace raft::serve::transfer
