#include "redis/keyspace/script_cache.h"

#include <algorithm>
#include <array>
#include <optional>
#include <stdexcept>
#include <vector>

#include <openssl/sha.h>

#include "raft/little_endian.h"
#include "raft/random.h"
#include "redis/limits.h"

namespace raft::redis {

struct ScriptCache::Script {
  std::string sha;
  std::string text;
};

// A digital search tree: each level branches on the next digit of the SHA-1. Copies of the cache
// share their nodes, so add() copies the path that it changes.
struct ScriptCache::Node {
  std::shared_ptr<const Script> script = {};
  std::array<std::shared_ptr<const Node>, 4> children = {};

  static std::size_t branch(std::string_view sha, std::size_t depth) {
    return static_cast<unsigned char>(sha[depth % sha.size()]) % 4;
  }
};

namespace {

void saveScriptNumber(SnapshotSink& sink, std::uint64_t number) {
  std::array<char, 8> bytes = {};
  storeLittleEndian(bytes.data(), number);
  sink.write({bytes.data(), bytes.size()});
}

std::optional<std::uint64_t> loadScriptNumber(SnapshotSource& source) {
  const std::string_view bytes = source.read(8);
  if (bytes.size() != 8) return std::nullopt;
  return loadLittleEndian(bytes);
}

}  // namespace

std::string sha1Hex(std::string_view bytes) {
  std::array<unsigned char, SHA_DIGEST_LENGTH> hash = {};
  if (SHA1(reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(), hash.data()) ==
      nullptr) {
    throw std::runtime_error("OpenSSL refuses SHA-1, which scripts need: check its configuration");
  }
  constexpr std::string_view digits = "0123456789abcdef";
  std::string hex;
  hex.reserve(2 * hash.size());
  for (const unsigned char byte : hash) hex.append({digits[byte / 16], digits[byte % 16]});
  return hex;
}

std::shared_ptr<const std::string> ScriptCache::find(std::string_view sha) const {
  if (sha.empty()) return nullptr;
  const Node* node = root_.get();
  for (std::size_t depth = 0; node != nullptr; ++depth) {
    if (node->script->sha == sha) return {node->script, &node->script->text};
    node = node->children[Node::branch(sha, depth)].get();
  }
  return nullptr;
}

void ScriptCache::add(std::string_view text) {
  const std::string sha = sha1Hex(text);
  if (find(sha) != nullptr) return;
  std::shared_ptr<const Node>* slot = &root_;
  for (std::size_t depth = 0; *slot != nullptr; ++depth) {
    const auto copy = std::make_shared<Node>(**slot);
    *slot = copy;
    slot = &copy->children[Node::branch(sha, depth)];
  }
  *slot = std::make_shared<Node>(Node{std::make_shared<Script>(Script{sha, std::string(text)})});
  ++size_;
  bytes_ += text.size() + scriptOverheadBytes;
  digest_ += hashOf(sha);
}

void ScriptCache::save(SnapshotSink& sink) const {
  std::vector<const Node*> nodes;
  if (root_ != nullptr) nodes.push_back(root_.get());
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    for (const auto& child : nodes[i]->children) {
      if (child != nullptr) nodes.push_back(child.get());
    }
  }
  std::ranges::sort(nodes, [](auto* a, auto* b) { return a->script->sha < b->script->sha; });
  saveScriptNumber(sink, nodes.size());
  for (const Node* node : nodes) {
    saveScriptNumber(sink, node->script->text.size());
    sink.write(node->script->text);
    if (sha1Hex(node->script->text) != node->script->sha) sink.isCorrupt = true;
  }
}

bool ScriptCache::load(SnapshotSource& source) {
  const std::optional<std::uint64_t> count = loadScriptNumber(source);
  if (!count) return false;
  for (std::uint64_t i = 0; i < *count; ++i) {
    const std::optional<std::uint64_t> length = loadScriptNumber(source);
    if (!length || *length > source.left()) return false;
    add(source.read(*length));
  }
  return size_ == *count;
}

}  // namespace raft::redis
