#include "redis/lua/heap.h"

#include <cstring>
#include <new>

#include <sys/mman.h>

#include "raft/assert.h"

namespace raft::redis::lua {
namespace {

static_assert(sizeof(void*) == 8, "the counts of a script's memory need the same width everywhere");

// The heap commits memory in steps of this size, and keeps one step between scripts.
constexpr std::uint64_t heapStep = std::uint64_t{2} << 20;

constexpr std::uint64_t roundUp(std::uint64_t number, std::uint64_t step) {
  return (number + step - 1) / step * step;
}

}  // namespace

// Reserves address space only. Twice the size leaves room to align the heap.
Heap::Heap()
    : mapping_(mmap(nullptr, 2 * heapAddressBytes, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0)) {
  if (mapping_ == MAP_FAILED) throw std::bad_alloc();
  const auto address = reinterpret_cast<std::uintptr_t>(mapping_);
  base_ = static_cast<char*>(mapping_) + (roundUp(address, heapAddressBytes) - address);
}

Heap::~Heap() { munmap(mapping_, 2 * heapAddressBytes); }

void* Heap::resize(void* block, std::uint64_t oldSize, std::uint64_t newSize) {
  if (newSize <= oldSize) return block;
  const bool isLast = block != nullptr && offsetOf(block) + roundUp(oldSize, 8) == end_;
  const std::uint64_t begin = isLast ? offsetOf(block) : end_;
  if (newSize > heapAddressBytes - begin) throw std::bad_alloc();
  end_ = begin + roundUp(newSize, 8);
  if (end_ > writable_) {
    const std::uint64_t more = roundUp(end_, heapStep) - writable_;
    if (mprotect(base_ + writable_, more, PROT_READ | PROT_WRITE) != 0) throw std::bad_alloc();
    writable_ += more;
  }
  if (block != nullptr && !isLast) std::memcpy(base_ + begin, block, oldSize);
  return base_ + begin;
}

void Heap::saveImage() {
  RAFT_ASSERT(end_ < maxImageBytes, "Lua's libraries fit into their room");
  image_.assign(base_, end_);
  end_ = maxImageBytes;
}

void Heap::restoreImage() {
  const Range whole = {.end = image_.size()};
  restoreImage({&whole, 1});
}

void Heap::restoreImage(std::span<const Range> changed) {
  if (end_ > heapStep) madvise(base_ + heapStep, writable_ - heapStep, MADV_DONTNEED);
  for (const auto [begin, end] : changed) std::memcpy(base_ + begin, &image_[begin], end - begin);
  end_ = maxImageBytes;
}

}  // namespace raft::redis::lua
