// Snapshots in memory, and commands as text.
#pragma once
#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "machine/state_machine.h"
#include "raft/assert.h"

namespace raft::redis::keyspace_support {

std::string savedBytes(const auto& frozen) {
  struct Sink final : SnapshotSink {
    void write(std::string_view bytes) override { all += bytes; }
    std::string all;
  } sink;
  frozen.save(sink);
  RAFT_ASSERT(!sink.isCorrupt, "Commands keep the hashes right.");
  return std::move(sink.all);
}

// Whether the state takes all of the bytes.
bool loadBytes(auto& state, std::string_view bytes) {
  struct Source final : SnapshotSource {
    // A new string each time, so that a sanitizer sees the use of an old one.
    std::string_view read(std::uint64_t size) override {
      std::string(rest.substr(0, size)).swap(last);
      rest.remove_prefix(last.size());
      return last;
    }
    std::uint64_t left() const override { return rest.size(); }
    std::string_view rest;
    std::string last;
  } source;
  source.rest = bytes;
  return state.load(source) && source.rest.empty();
}

// The parts between the separators. '' stands for an empty one.
inline std::vector<std::string_view> partsOf(std::string_view text, char separator = ' ') {
  std::vector<std::string_view> parts;
  while (!text.empty()) {
    const std::string_view part = text.substr(0, text.find(separator));
    parts.push_back(part == "''" ? part.substr(2) : part);
    text.remove_prefix(std::min(part.size() + 1, text.size()));
  }
  return parts;
}

}  // namespace raft::redis::keyspace_support
