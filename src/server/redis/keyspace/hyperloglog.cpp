#include "redis/keyspace/hyperloglog.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <functional>
#include <span>
#include <utility>
#include <vector>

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

// How many registers have each value.
using Histogram = std::array<std::uint64_t, 64>;

std::uint64_t estimate(const Histogram& histogram) {
  constexpr double size = HyperLogLog::registerCount;
  constexpr double alpha = 0.721347520444481703680;  // 1 / (2 ln 2)
  const auto having = [&](std::size_t value) { return static_cast<double>(histogram.at(value)); };
  double sum = size * tau((size - having(valueBits + 1)) / size);
  for (std::size_t value = valueBits; value >= 1; --value) sum = (sum + having(value)) / 2;
  sum += size * sigma(having(0) / size);
  // Only forged registers give more.
  return static_cast<std::uint64_t>(std::llround(std::min(alpha * size * size / sum, 9e18)));
}

// Calls `visit(first, length, value)` for each run of a sparse value that is not of zeros. Returns
// false if the runs are corrupt.
bool visitRuns(std::string_view sparse, const auto& visit) {
  std::size_t first = 0;
  for (std::size_t at = sparseHeader.size(); at < sparse.size(); ++at) {
    const auto code = static_cast<std::uint8_t>(sparse[at]);
    const bool hasValue = code >= 0x80;
    std::size_t length = code % (hasValue ? 4U : 64U);
    if (!hasValue && code >= 0x40) {
      if (++at == sparse.size()) return false;
      length = (256 * length) + static_cast<std::uint8_t>(sparse[at]);
    }
    if (++length > HyperLogLog::registerCount - first) return false;
    if (hasValue) visit(first, length, static_cast<std::uint8_t>((code / 4 % 32) + 1));
    first += length;
  }
  return first == HyperLogLog::registerCount;
}

// Takes the registers that are not zero, in their order. Returns nothing if the runs cannot hold
// them, or are too long.
std::optional<std::string> encodeSparse(std::span<const Register> rest) {
  std::string out(sparseHeader);
  std::uint64_t next = 0;
  const auto appendZeros = [&](std::uint64_t count) {
    if (count > 64) out += static_cast<char>(0x40 + ((count - 1) / 256));
    if (count > 0) out += static_cast<char>((count - 1) % 256);
  };
  while (!rest.empty()) {
    const auto [index, value] = rest[0];
    if (value > maxSparseValue || out.size() > maxSparseBytes) return std::nullopt;
    std::size_t length = 1;
    while (length < std::min<std::size_t>(rest.size(), 4) && rest[length].index == index + length &&
           rest[length].value == value) {
      ++length;
    }
    appendZeros(index - next);
    out += static_cast<char>(0x80 + (4 * (value - 1U)) + (length - 1));
    next = index + length;
    rest = rest.subspan(length);
  }
  appendZeros(HyperLogLog::registerCount - next);
  return out.size() <= maxSparseBytes ? std::optional(std::move(out)) : std::nullopt;
}

// Between 48 bits of a dense value and a byte for each of their registers.
std::uint64_t spread(std::uint64_t bits) {
  bits = (bits & 0xFF'FFFF) | ((bits << 8) & 0x00FF'FFFF'0000'0000);
  bits = (bits & 0x0000'0FFF'0000'0FFF) | ((bits << 4) & 0x0FFF'0000'0FFF'0000);
  return (bits & 0x003F'003F'003F'003F) | ((bits << 2) & 0x3F00'3F00'3F00'3F00);
}

std::uint64_t gather(std::uint64_t bytes) {
  bytes = (bytes & 0x003F'003F'003F'003F) | ((bytes & 0x3F00'3F00'3F00'3F00) >> 2);
  bytes = (bytes & 0x0000'0FFF'0000'0FFF) | ((bytes & 0x0FFF'0000'0FFF'0000) >> 4);
  return (bytes & 0xFF'FFFF) | ((bytes & 0x00FF'FFFF'0000'0000) >> 8);
}

std::uint64_t eightAt(const std::uint8_t* registers) {
  return loadLittleEndian({reinterpret_cast<const char*>(registers), 8});
}

}  // namespace
}  // namespace hyperloglog

bool HyperLogLog::hasValidHeader(std::string_view value) {
  using namespace hyperloglog;
  if (value.size() < sparseHeader.size() || !value.starts_with("HYLL")) return false;
  return value[encodingAt] == 1 || (value[encodingAt] == 0 && value.size() == denseBytes);
}

bool HyperLogLog::merge(std::string_view value) {
  using namespace hyperloglog;
  if (!isDense(value)) {
    return visitRuns(value, [&](std::size_t first, std::size_t length, std::uint8_t other) {
      for (std::uint8_t& own : std::span(registers_).subspan(first, length))
        own = std::max(own, other);
    });
  }
  std::array<char, registerCount> others;
  for (std::size_t i = 0; i < registerCount / 8; ++i) {
    // Eight bytes load faster than six. The first two may be the header's.
    const char* place = value.data() + sparseHeader.size() + (6 * i) - 2;
    storeLittleEndian(others.data() + (8 * i), spread(loadLittleEndian({place, 8}) >> 16));
  }
  std::ranges::transform(registers_, others, registers_.begin(), [](std::uint8_t own, char other) {
    return std::max(own, static_cast<std::uint8_t>(other));
  });
  return true;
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

std::optional<std::string> HyperLogLog::addToSparse(std::optional<std::string_view> sparse,
                                                    std::span<const std::string_view> elements) {
  using namespace hyperloglog;
  std::vector<Register> used;
  used.reserve(sparse.value_or("").size() + elements.size());
  const auto addRun = [&](std::size_t first, std::size_t length, std::uint8_t value) {
    for (std::size_t i = 0; i < length; ++i) used.emplace_back(first + i, value);
  };
  if (sparse && !visitRuns(*sparse, addRun)) return std::nullopt;
  bool hasChanged = !sparse;
  for (const std::string_view element : elements) {
    if (used.size() > 4 * maxSparseBytes) return std::nullopt;
    const Register added = registerFor(element);
    auto place = std::ranges::lower_bound(used, added.index, {}, &Register::index);
    if (place == used.end() || place->index != added.index)
      place = used.emplace(place, added.index, 0);
    hasChanged |= added.value > place->value;
    place->value = std::max(place->value, added.value);
  }
  return hasChanged ? encodeSparse(used) : "";
}

std::optional<std::uint64_t> HyperLogLog::countOf(std::string_view value) {
  using namespace hyperloglog;
  if (isDense(value)) {
    HyperLogLog all;
    all.merge(value);
    return all.count();
  }
  Histogram histogram = {registerCount};
  const auto addRun = [&](std::size_t, std::size_t length, std::uint8_t other) {
    histogram[0] -= length;
    histogram.at(other) += length;
  };
  return visitRuns(value, addRun) ? std::optional(estimate(histogram)) : std::nullopt;
}

// Each place in a word has a histogram of its own, or each count would wait for the last.
std::uint64_t HyperLogLog::count() const {
  using namespace hyperloglog;
  Histogram all = {};
  std::array<std::array<std::uint32_t, 64>, 8> byPlace = {};
  for (std::size_t first = 0; first < registerCount; first += 8) {
    std::uint64_t eight = eightAt(&registers_[first]);
    if (eight == 0) {
      all[0] += 8;
      continue;
    }
    for (auto& histogram : byPlace) ++histogram[std::exchange(eight, eight >> 8) % 64];
  }
  for (const auto& histogram : byPlace)
    std::ranges::transform(all, histogram, all.begin(), std::plus());
  return estimate(all);
}

std::string HyperLogLog::encode() const {
  using namespace hyperloglog;
  std::vector<Register> used;
  const bool mayBeSparse =
      std::ranges::count(registers_, 0) + (4 * maxSparseBytes) >= registerCount;
  for (std::size_t first = 0; mayBeSparse && first < registerCount; first += 8) {
    for (std::uint64_t eight = eightAt(&registers_[first]); eight != 0;) {
      const auto place = static_cast<std::size_t>(std::countr_zero(eight) / 8);
      used.emplace_back(first + place, registers_[first + place]);
      eight &= ~(std::uint64_t{0xFF} << (8 * place));
    }
  }
  if (auto sparse = mayBeSparse ? encodeSparse(used) : std::nullopt) return std::move(*sparse);
  std::string out(sparseHeader);
  out.resize(denseBytes);
  out[encodingAt] = 0;
  char* place = &out[sparseHeader.size()];
  for (std::size_t first = 0; first < registerCount; first += 8, place += 6)
    storeLittleEndian<6>(place, gather(eightAt(&registers_[first])));
  return out;
}

}  // namespace raft::redis
