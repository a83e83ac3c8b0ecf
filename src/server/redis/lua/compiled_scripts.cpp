#include "redis/lua/compiled_scripts.h"

#include <cstring>
#include <utility>

#include "raft/assert.h"
#include "redis/lua/compiler.h"

namespace raft::redis::lua {
namespace {

constexpr std::uint64_t wordsFor(std::uint64_t bytes) { return (bytes + 7) / 8; }

std::uint64_t wordAt(const void* place) {
  std::uint64_t bits = 0;
  std::memcpy(&bits, place, sizeof bits);
  return bits;
}

// Whether the cache takes the script that has just compiled. The answer decides a price, so it
// follows from the script and the limits alone.
bool isCacheable(lua_State* state) {
  const Sandbox& sandbox = Sandbox::of(state);
  const std::uint64_t size = sandbox.script.source.size();
  const Meter::Reading reading = sandbox.reading();
  // Functions that nest deeply make the compiler move the stack, which a run changes.
  return sandbox.heap().isInImage(layout::threadOf(state).registers) && sandbox.allows(reading) &&
         reading.heapBytes <= compiledBytesPerScript + (compiledBytesPerByte * size);
}

void refundCompiling(Sandbox& sandbox) {
  if (!sandbox.script.refundsCompiling) return;
  const std::uint64_t compilingPrice = sandbox.spent() - price::newState;
  sandbox.refund(std::min(compilingPrice, maxRefundPerByte * sandbox.script.source.size()));
}

}  // namespace

CompiledScript::CompiledScript(lua_State* state, const Meter::Reading& reading,
                               std::string_view before)
    : text_(Sandbox::of(state).script.keptText),
      reading_(reading),
      objects_(wordsFor(reading.heapBytes)) {
  Sandbox& sandbox = Sandbox::of(state);
  void* meter = nullptr;
  const lua_Alloc metered = lua_getallocf(state, &meter);
  lua_setallocf(state, allocate, this);
  const std::string_view source = sandbox.script.source;
  const int status = luaL_loadbuffer(state, source.data(), source.size(), chunkName);
  RAFT_ASSERT(status == 0, "A script that has compiled compiles again, in as much memory.");
  lua_setallocf(state, metered, meter);
  saveChangedWords(sandbox.heap().imageArea(), before);
  saveStringTable(state);
}

// This allocator takes as much memory as Heap::resize().
void* CompiledScript::allocate(void* script, void* block, std::size_t oldSize,
                               std::size_t newSize) {
  if (newSize <= oldSize) return newSize == 0 ? nullptr : block;
  CompiledScript& self = *static_cast<CompiledScript*>(script);
  const std::uint64_t* end = self.objects_.data() + self.usedWords_;
  const bool isLast =
      block != nullptr && static_cast<std::uint64_t*>(block) + wordsFor(oldSize) == end;
  const std::uint64_t begin = self.usedWords_ - (isLast ? wordsFor(oldSize) : 0);
  if (wordsFor(newSize) > self.objects_.size() - begin) return nullptr;
  self.usedWords_ = begin + wordsFor(newSize);
  if (block != nullptr && !isLast) std::memcpy(&self.objects_[begin], block, oldSize);
  return &self.objects_[begin];
}

void CompiledScript::saveChangedWords(std::span<char> image, std::string_view before) {
  for (std::size_t at = 0; at < image.size(); at += 8) {
    const std::uint64_t bits = wordAt(&image[at]);
    if (bits != wordAt(&before[at])) changedWords_.push_back({&image[at], bits});
  }
}

void CompiledScript::saveStringTable(lua_State* state) {
  const layout::StringTable& strings = *layout::threadOf(state).strings;
  const Heap& heap = Meter::of(state).heap();
  table_ = const_cast<const layout::String**>(strings.buckets);
  buckets_.assign(table_, table_ + strings.size);
  for (const layout::String* string : buckets_) {
    for (; string != nullptr; string = string->next) {
      void* link = static_cast<void*>(&const_cast<layout::String*>(string)->next);
      if (!heap.isInImage(string)) links_.push_back({link, wordAt(link)});
    }
  }
}

void CompiledScript::push(lua_State* state) {
  for (const Word& word : changedWords_) std::memcpy(word.place, &word.bits, sizeof word.bits);
  Sandbox& sandbox = Sandbox::of(state);
  // A table of strings in the image is among the changed words.
  if (!sandbox.heap().isInImage(static_cast<void*>(table_))) std::ranges::copy(buckets_, table_);
  sandbox.skipTo(reading_);
  sandbox.hasCompiled = true;
}

void CompiledScript::endRun(lua_State* state) {
  if (layout::threadOf(state).strings->buckets == table_) return;
  for (const Word& link : links_) std::memcpy(link.place, &link.bits, sizeof link.bits);
}

void CompiledScripts::push(lua_State* state) {
  Sandbox& sandbox = Sandbox::of(state);
  if (sandbox.script.keptText == nullptr) {
    compile(state);
    if (isCacheable(state)) refundCompiling(sandbox);
    return;
  }
  const auto found = scripts_.find(sandbox.script.keptText.get());
  if (found != scripts_.end() && sandbox.allows(found->second.reading())) {
    running_ = &found->second;
    running_->push(state);
  } else {
    running_ = compileAndAdd(state);
  }
  if (running_ != nullptr) refundCompiling(sandbox);
}

// Only the compiler's run in the heap gives the right price: it hashes an address. So a script that
// is added compiles twice. Returns null if it is not added.
CompiledScript* CompiledScripts::compileAndAdd(lua_State* state) {
  Sandbox& sandbox = Sandbox::of(state);
  const std::span<char> image = sandbox.heap().imageArea();
  imageBefore_.assign(image.data(), image.size());
  compile(state);
  const std::string* text = sandbox.script.keptText.get();
  if (!isCacheable(state) || text->size() > maxCompiledTextBytes) return nullptr;
  makeRoom(text->size());
  textBytes_ += text->size();
  imageBefore_.copy(image.data(), image.size());
  const auto [added, isNew] = scripts_.try_emplace(text, state, sandbox.reading(), imageBefore_);
  RAFT_ASSERT(isNew, "A script that is cacheable under these limits is a hit.");
  return &added->second;
}

// Dropped scripts go first, so that a stream of new ones does not make all others compile again.
void CompiledScripts::makeRoom(std::uint64_t textBytes) {
  const auto isFull = [&] {
    return scripts_.size() == maxCompiledScripts || textBytes_ + textBytes > maxCompiledTextBytes;
  };
  if (!isFull()) return;
  std::erase_if(scripts_, [&](const auto& each) {
    if (!each.second.isOrphan()) return false;
    textBytes_ -= each.first->size();
    return true;
  });
  if (!isFull()) return;
  scripts_.clear();
  textBytes_ = 0;
}

void CompiledScripts::endRun(lua_State* state) {
  if (running_ != nullptr) std::exchange(running_, nullptr)->endRun(state);
}

}  // namespace raft::redis::lua
