#include "redis/keyspace/hyperloglog.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <span>

#include "raft/little_endian.h"

namespace raft::redis {
namespace hyperloglog {
namespace {

constexpr std::string_view sparseHeader = {"HYLL\1\0\0\0\0\0\0\0\0\0\0\x80", 16};
constexpr std::size_t encodingAt = 4;
constexpr std::size_t denseBytes = sparseHeader.size() + (HyperLogLog::registerCount * 6 / 8);
constexpr std::size_t maxSparseBytes = 3000;  // as in Redis by default
constexpr std::uint8_t maxSparseValue = 32;
// The low bits of a hash choose the register, and the others give its value.
constexpr int indexBits = 14;
constexpr int valueBits = 64 - indexBits;

// Austin Appleby's MurmurHash64A, with the seed of Redis.
std::uint64_t murmurHash(std::string_view bytes) {
  constexpr std::uint64_t factor = 0xc6a4'a793'5bd1'e995;
  const auto fold = [](std::uint64_t bits) { return bits ^ (bits >> 47); };
  std::uint64_t hash = 0xadc8'3b19 ^ (bytes.size() * factor);
  for (; bytes.size() >= 8; bytes.remove_prefix(8)) {
    hash = (hash ^ (fold(loadLittleEndian<8>(bytes) * factor) * factor)) * factor;
  }
  if (!bytes.empty()) {
    std::array<char, 8> rest = {};
    std::ranges::copy(bytes, rest.begin());
    hash = (hash ^ loadLittleEndian<8>({rest.data(), rest.size()})) * factor;
  }
  return fold(fold(hash) * factor);
}

struct Register {
  std::uint64_t index;
  std::uint8_t value;
};

Register registerFor(std::string_view element) {
  const std::uint64_t hash = murmurHash(element);
  const int value = 1 + std::min(std::countr_zero(hash >> indexBits), valueBits);
  return {hash % HyperLogLog::registerCount, static_cast<std::uint8_t>(value)};
}

// The two series of Otmar Ertl, "New cardinality estimation algorithms for HyperLogLog sketches".
// Each product that is added has a power of two as a factor, so a fused multiply-add rounds alike.
double sigma(double x) {
  if (x == 1) return HUGE_VAL;
  double sum = x;
  double weight = 1;
  for (double before = -1; sum != before; weight *= 2) {
    before = sum;
    x *= x;
    sum += x * weight;
  }
  return sum;
}

double tau(double x) {
  if (x == 0 || x == 1) return 0;
  double sum = 1 - x;
  double weight = 0.5;
  for (double before = -1; sum != before; weight /= 2) {
    before = sum;
    x = std::sqrt(x);
    const double square = (1 - x) * (1 - x);
    sum -= square * weight;
  }
  return sum / 3;
}

}  // namespace
}  // namespace hyperloglog

bool HyperLogLog::hasValidHeader(std::string_view value) {
  using namespace hyperloglog;
  if (value.size() < sparseHeader.size() || !value.starts_with("HYLL")) return false;
  return value[encodingAt] == 1 || (value[encodingAt] == 0 && value.size() == denseBytes);
}

bool HyperLogLog::merge(std::string_view value) {
  std::string_view body = value.substr(hyperloglog::sparseHeader.size());
  if (value[hyperloglog::encodingAt] == 1) return mergeRuns(body);
  for (std::size_t first = 0; first < registerCount; first += 4, body.remove_prefix(3)) {
    std::uint64_t bits = loadLittleEndian<3>(body);
    for (std::uint8_t& own : std::span(registers_).subspan(first, 4)) {
      own = std::max(own, static_cast<std::uint8_t>(bits % 64));
      bits /= 64;
    }
  }
  return true;
}

bool HyperLogLog::mergeRuns(std::string_view runs) {
  std::span<std::uint8_t> rest = registers_;
  for (std::size_t at = 0; at < runs.size(); ++at) {
    const auto code = static_cast<std::uint8_t>(runs[at]);
    const bool hasValue = code >= 0x80;
    std::size_t length = code % (hasValue ? 4U : 64U);
    if (!hasValue && code >= 0x40) {
      if (++at == runs.size()) return false;
      length = (256 * length) + static_cast<std::uint8_t>(runs[at]);
    }
    if (++length > rest.size()) return false;
    if (hasValue) {
      const auto value = static_cast<std::uint8_t>((code / 4 % 32) + 1);
      for (std::uint8_t& own : rest.first(length)) own = std::max(own, value);
    }
    rest = rest.subspan(length);
  }
  return rest.empty();
}

bool HyperLogLog::add(std::string_view element) {
  const auto [index, value] = hyperloglog::registerFor(element);
  if (value <= registers_.at(index)) return false;
  registers_.at(index) = value;
  return true;
}

bool HyperLogLog::isDense(std::string_view value) {
  return hasValidHeader(value) && value[hyperloglog::encodingAt] == 0;
}

std::string HyperLogLog::addToDense(std::string_view dense,
                                    std::span<const std::string_view> elements) {
  using namespace hyperloglog;
  std::string changed;
  for (const std::string_view element : elements) {
    const auto [index, value] = registerFor(element);
    const std::size_t place = sparseHeader.size() + (index / 4 * 3);
    const std::size_t shift = 6 * (index % 4);
    const std::uint64_t bits = loadLittleEndian<3>(dense.substr(place));
    const std::uint64_t old = (bits >> shift) % 64;
    if (value <= old) continue;
    if (changed.empty()) dense = changed.assign(dense);
    storeLittleEndian<3>(&changed[place], bits + ((value - old) << shift));
    changed[sparseHeader.size() - 1] = sparseHeader.back();  // the cached count is stale
  }
  return changed;
}

std::uint64_t HyperLogLog::count() const {
  using namespace hyperloglog;
  constexpr double size = registerCount;
  constexpr double alpha = 0.721347520444481703680;  // 1 / (2 ln 2)
  std::array<int, 64> histogram = {};
  for (const std::uint8_t value : registers_) ++histogram.at(value);
  double sum = size * tau((size - histogram[valueBits + 1]) / size);
  for (std::size_t value = valueBits; value >= 1; --value) sum = (sum + histogram.at(value)) / 2;
  sum += size * sigma(histogram[0] / size);
  // Only forged registers give more.
  return static_cast<std::uint64_t>(std::llround(std::min(alpha * size * size / sum, 9e18)));
}

// Returns false if the runs cannot hold the registers, or are too long.
bool HyperLogLog::appendRuns(std::string& out) const {
  for (std::span<const std::uint8_t> rest = registers_; !rest.empty();) {
    const std::uint8_t value = rest[0];
    const auto most = value == 0 ? rest : rest.first(std::min<std::size_t>(rest.size(), 4));
    const auto more = std::ranges::find_if(most, [value](auto other) { return other != value; }) -
                      most.begin() - 1;
    if (value == 0 && more >= 64) out += static_cast<char>(0x40 + (more / 256));
    out += static_cast<char>(value == 0 ? more % 256 : 0x80 + (4 * (value - 1)) + more);
    if (value > hyperloglog::maxSparseValue || out.size() > hyperloglog::maxSparseBytes)
      return false;
    rest = rest.subspan(static_cast<std::size_t>(more) + 1);
  }
  return true;
}

std::string HyperLogLog::encode() const {
  std::string out(hyperloglog::sparseHeader);
  if (appendRuns(out)) return out;
  out.resize(hyperloglog::denseBytes);
  out[hyperloglog::encodingAt] = 0;
  char* place = &out[hyperloglog::sparseHeader.size()];
  for (std::size_t first = 0; first < registerCount; first += 4, place += 3) {
    std::uint64_t bits = 0;
    for (std::size_t i = 4; i-- > 0;) bits = (64 * bits) + registers_.at(first + i);
    storeLittleEndian<3>(place, bits);
  }
  return out;
}

}  // namespace raft::redis
