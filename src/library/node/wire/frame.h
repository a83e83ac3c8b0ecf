// Frames: messages with a length and checksums, in a stream of bytes.
#pragma once
#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>

namespace raft::node {

constexpr std::uint64_t frameHeaderBytes = 16;

// A frame is written in place: beginFrame(), then its body, then endFrame() with the same `begin`.
std::uint64_t beginFrame(std::string& out);
void endFrame(std::string& out, std::uint64_t begin);

// Removes the first frame from `bytes` and returns its body, or nothing if the frame is incomplete.
// Returns an error if it is damaged or longer than `maxBytes`.
std::expected<std::optional<std::string_view>, const char*> takeFrame(std::string_view& bytes,
                                                                      std::uint64_t maxBytes);

}  // namespace raft::node
