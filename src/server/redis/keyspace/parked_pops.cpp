#include "redis/keyspace/parked_pops.h"

#include <bit>

#include "raft/little_endian.h"

namespace raft::redis {
namespace {

constexpr std::size_t receiptBytes = 24;

}  // namespace

std::string Receipt::bytes() const {
  std::string bytes;
  for (const std::uint64_t field : {std::uint64_t{owner.member}, owner.start, number}) {
    appendLittleEndian(bytes, std::byteswap(field));
  }
  return bytes;
}

std::optional<Receipt> Receipt::parse(std::string_view bytes) {
  const auto at = [&](std::size_t offset) {
    return std::byteswap(loadLittleEndian(bytes.substr(offset)));
  };
  if (bytes.size() != receiptBytes || at(0) > UINT32_MAX) return std::nullopt;
  return Receipt{{static_cast<std::uint32_t>(at(0)), at(8)}, at(16)};
}

Receipt ParkedPops::at(std::uint64_t index) const {
  return Receipt::parse(pops_.at(index).key.text).value_or(Receipt());
}

std::uint64_t ParkedPops::endOf(const Owner& owner) const {
  return pops_.countBelow(Receipt{owner, UINT64_MAX}.bytes() + '\0');
}

void ParkedPops::save(SnapshotSink& sink) const {
  std::string head;
  appendLittleEndian(head, size());
  sink.write(head);
  pops_.visit([&](Element pop) {
    head = pop.key.text;
    appendLittleEndian(head, pop.value.size());
    sink.write(head);
    sink.write(pop.value);
    return true;
  });
  if (!pops_.isIntact()) sink.isCorrupt = true;
}

bool ParkedPops::load(SnapshotSource& source) {
  if (source.left() < 8) return false;
  for (const std::uint64_t count = loadLittleEndian(source.read(8)); size() < count;) {
    const std::string_view head = source.read(receiptBytes + 8);
    if (head.size() != receiptBytes + 8) return false;
    const std::optional<Receipt> receipt = Receipt::parse(head.substr(0, receiptBytes));
    const std::uint64_t length = loadLittleEndian(head.substr(receiptBytes));
    if (!receipt || (size() > 0 && *receipt <= at(size() - 1))) return false;
    if (length > source.left() || length > INT32_MAX) return false;
    add(*receipt, source.read(length));
  }
  return true;
}

}  // namespace raft::redis
