#include "redis/refused_scripts.h"

#include "redis/limits.h"

namespace raft::redis {

std::optional<std::string_view> scriptTextOf(CommandKind kind, Args args) {
  if (kind == CommandKind::ScriptByText) return args[1];
  if (kind == CommandKind::ScriptLoad) return args[2];
  return std::nullopt;
}

void RefusedScripts::add(const std::string& sha, std::string_view text, std::uint64_t maxBytes) {
  if (texts_.contains(sha)) return;
  const std::uint64_t after = bytes_ + text.size() + scriptOverheadBytes;
  if (after > maxBytes && !texts_.empty()) {
    hasDropped_ = true;
    return;
  }
  texts_.emplace(sha, text);
  bytes_ = after;
}

void RefusedScripts::erase(const std::string& sha) {
  if (const auto node = texts_.extract(sha)) bytes_ -= node.mapped().size() + scriptOverheadBytes;
}

const std::string* RefusedScripts::find(const std::string& sha) const {
  const auto found = texts_.find(sha);
  return found != texts_.end() ? &found->second : nullptr;
}

}  // namespace raft::redis
