// Any bytes for cmsgpack.unpack and struct.unpack. A second run must give the same reply and price.
#include <array>
#include <cstdint>
#include <utility>

#include "raft/assert.h"
#include "redis/lua/lua.h"

namespace {

// What it has unpacked, it packs again.
constexpr std::string_view fuzzedScript = R"(
local format, bytes, offset = ARGV[1], ARGV[2], #ARGV[1] % 4
local results = {}
local function try(pack, ...) results[#results + 1] = {pcall(pack, ...)} end
local function packStruct(_, ...) return struct.pack(format, ...) end
try(cmsgpack.pack, pcall(cmsgpack.unpack, bytes))
try(cmsgpack.pack, pcall(cmsgpack.unpack_limit, bytes, 2, offset))
try(packStruct, pcall(struct.unpack, format, bytes, offset - 1))
try(struct.size, format)
return results)";

std::pair<std::string, std::uint64_t> play(std::string_view format, std::string_view bytes) {
  using namespace raft::redis;
  std::string result;
  Reply reply(result, Protocol::Resp2);
  Dataset data;
  RequestState request = {.version = latestVersion, .limits = {.scriptBytes = 1 << 20}};
  const std::array arguments = {format, bytes};
  const bool hasCompiled = lua::run({.source = fuzzedScript, .arguments = arguments},
                                    WriteCall{{}, reply, data, request});
  RAFT_ASSERT(hasCompiled, "The script compiles.");
  RAFT_ASSERT(lua::isFresh(request.version), "A script leaves no trace.");
  return {result, request.scriptInstructions};
}

}  // namespace

// The first byte is the length of the format for `struct`. That and the data follow.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::string_view input(reinterpret_cast<const char*>(data) + 1, size - 1);
  const std::string_view format = input.substr(0, data[0] % 32);
  const std::string_view bytes = input.substr(format.size());
  RAFT_ASSERT(play(format, bytes) == play(format, bytes), "Each run gives the same.");
  return 0;
}
