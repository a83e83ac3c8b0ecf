#include "serve/transfer/room.h"

#include <algorithm>
#include <format>

#include "redis/keyspace/hash_fields.h"
#include "serve/admin/status_text.h"
#include "serve/transfer/command_limits.h"
#include "serve/transfer/elements.h"
#include "serve/transfer/failure.h"
#include "serve/transfer/limits.h"

namespace raft::serve::transfer {
namespace {

// Redis packs a short word if it is a number.
std::uint64_t leastBytesInRedis(std::string_view word) {
  return word.size() > maxPackedWordBytes ? word.size() : 0;
}

// A sorted set has each member in two of our elements, and Redis shares the names of a stream's
// fields. So only values count, and a set's members.
std::uint64_t leastBytesInRedis(const redis::Item& item) {
  using enum redis::ValueType;
  std::uint64_t bytes = item.key().size() + leastBytesInRedis(item.value());
  if (item.type() != List && item.type() != Hash && item.type() != Set) return bytes;
  const redis::Elements& elements = item.elements();
  const std::uint64_t size = item.type() == Hash ? redis::fields::count(elements) : elements.size();
  forEachAt(elements, {0, size}, [&](redis::Element element) {
    const std::string_view word = item.type() == Set ? element.key.text : element.value;
    bytes += 1 + leastBytesInRedis(word);
  });
  return bytes;
}

// Redis holds a command while it stores its words. Only SET keeps the buffer as the value.
std::uint64_t mostBytesFor(const Words& command) {
  const std::uint64_t bytes = bytesOfWords(command);
  return bytes + (command[0] == "SET" ? bytes / 4 : bytes) +
         (overheadPerWordBytes * command.size());
}

}  // namespace

std::uint64_t Room::leastBytesOf(const redis::Item& item) const {
  return isOfRaftlab_ ? item.bytes() : leastBytesInRedis(item);
}

void Room::begin(const redis::Item& item) {
  currentBytes_ = leastBytesOf(item);
  laterBytes_ -= currentBytes_;
}

void Room::measure(std::uint64_t extraBytes) {
  const RemoteInfo info = remote_.info();
  const std::uint64_t limit = info.count("maxmemory");
  const std::uint64_t all = info.count("used_memory");
  const std::uint64_t used = all - std::min(all, info.count("mem_not_counted_for_evict"));
  const std::uint64_t need = laterBytes_ + std::max(currentBytes_, extraBytes);
  credit_ = freeBytes_ = limit == 0 ? UINT64_MAX : limit - std::min(limit, used);
  if (limit == 0) return;
  credit_ = std::min<std::uint64_t>(credit_, bytesPerPipeline);
  if (used + need <= limit) return;
  throw Failure(std::format(
      "The copy does not fit into {}, which uses {} of its maxmemory of {}: it needs at least {} "
      "more. Delete keys there, or raise the limit above {} bytes with CONFIG SET maxmemory.",
      remote_.address(), formatBytes(used), formatBytes(limit), formatBytes(used + need - limit),
      used + need));
}

void Room::spend(const Words& command, const std::function<void()>& flush) {
  const std::uint64_t bytes = mostBytesFor(command);
  if (bytes > credit_) {
    flush();
    measure(isOfRaftlab_ ? 0 : bytes);
  }
  credit_ -= std::min(credit_, bytes);
  currentBytes_ -= std::min(currentBytes_, bytes);
}

}  // namespace raft::serve::transfer
