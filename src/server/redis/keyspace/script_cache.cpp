#include "redis/keyspace/script_cache.h"

#include <algorithm>
#include <array>
#include <optional>
#include <stdexcept>
#include <utility>
#include <vector>

#include <openssl/sha.h>

#include "raft/hint.h"
#include "raft/little_endian.h"
#include "raft/random.h"
#include "redis/limits.h"
#include "redis/versions.h"

namespace raft::redis {

struct ScriptCache::Script {
  std::string sha;
  std::string text;
  Hint<bool> needsLog{false};
};

// A digital search tree: each level branches on the next digit of the SHA-1. Copies of the cache
// share their nodes, so a change copies its path.
struct ScriptCache::Node {
  std::shared_ptr<const Script> script = {};
  std::uint64_t rank = 0;
  std::array<std::shared_ptr<const Node>, 4> children = {};

  static std::size_t branch(std::string_view sha, std::size_t depth) {
    return static_cast<unsigned char>(sha[depth % sha.size()]) % 4;
  }
  static Node& copyAt(std::shared_ptr<const Node>& slot) {
    const auto copy = std::make_shared<Node>(*slot);
    slot = copy;
    return *copy;
  }
  // Removes a leaf of this subtree, and returns it.
  static std::shared_ptr<const Node> takeLeaf(std::shared_ptr<const Node>& slot) {
    for (std::size_t i = 0; i < slot->children.size(); ++i) {
      if (slot->children[i] != nullptr) return takeLeaf(copyAt(slot).children[i]);
    }
    return std::exchange(slot, nullptr);
  }
  std::uint64_t bytes() const { return script->text.size() + scriptOverheadBytes; }
  std::uint64_t digest() const {
    return rank == 0 ? hashOf(script->sha) : hashWith(hashOf(script->sha), rank);
  }
};

namespace {

constexpr std::uint64_t ranksPerPool = std::uint64_t{1} << 56;
constexpr std::uint64_t hasRanksBit = std::uint64_t{1} << 63;
constexpr std::uint64_t hasDroppedBit = std::uint64_t{1} << 62;

std::uint64_t firstRankOf(ScriptCache::Pool pool) {
  return std::to_underlying(pool) * ranksPerPool;
}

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

const ScriptCache::Node* ScriptCache::findNode(std::string_view sha) const {
  const Node* node = sha.empty() ? nullptr : root_.get();
  for (std::size_t depth = 0; node != nullptr && node->script->sha != sha; ++depth) {
    node = node->children[Node::branch(sha, depth)].get();
  }
  return node;
}

std::shared_ptr<const std::string> ScriptCache::find(std::string_view sha) const {
  const Node* node = findNode(sha);
  if (node == nullptr) return nullptr;
  return {node->script, &node->script->text};
}

// Returns the pointer to the script's node, or the null pointer where that belongs.
std::shared_ptr<const ScriptCache::Node>& ScriptCache::slotToChange(std::string_view sha) {
  std::shared_ptr<const Node>* slot = &root_;
  for (std::size_t depth = 0; *slot != nullptr && (*slot)->script->sha != sha; ++depth) {
    slot = &Node::copyAt(*slot).children[Node::branch(sha, depth)];
  }
  return *slot;
}

// Does nothing if the script is there.
void ScriptCache::insert(std::shared_ptr<const Script> script, std::uint64_t rank) {
  std::shared_ptr<const Node>& slot = slotToChange(script->sha);
  if (slot != nullptr) return;
  byRank_.exchange({rank, script->sha}, Item::make(script->sha, ""));
  slot = std::make_shared<Node>(Node{std::move(script), rank});
  poolBytes_.at(rank / ranksPerPool) += slot->bytes();
  digest_ += slot->digest();
}

// Requires that the script is there. Any leaf below its node can take that place.
std::shared_ptr<const ScriptCache::Script> ScriptCache::remove(const std::string& sha) {
  std::shared_ptr<const Node>& slot = slotToChange(sha);
  const std::shared_ptr<const Node> old = slot;
  const std::shared_ptr<const Node> leaf = Node::takeLeaf(slot);
  if (slot != nullptr)
    slot = std::make_shared<Node>(Node{leaf->script, leaf->rank, slot->children});
  byRank_.exchange({old->rank, sha}, {});
  poolBytes_.at(old->rank / ranksPerPool) -= old->bytes();
  digest_ -= old->digest();
  return old->script;
}

void ScriptCache::add(std::string_view text) {
  insert(std::make_shared<Script>(sha1Hex(text), std::string(text)), 0);
}

void ScriptCache::use(const std::string& sha, std::string_view text, Pool pool,
                      MachineVersion version) {
  const Node* node = findNode(sha);
  const bool stays = node != nullptr && node->rank / ranksPerPool <= std::to_underlying(pool);
  if (stays) pool = static_cast<Pool>(node->rank / ranksPerPool);
  if (!stays || clock_ == 0) ++clock_;
  const std::uint64_t rank = firstRankOf(pool) + clock_;
  if (stays && node->rank == rank) return;
  insert(node != nullptr ? remove(sha) : std::make_shared<Script>(sha, std::string(text)), rank);
  if (stays) return;
  if (!keepsScriptsWhileRoom(version)) {
    trim(pool);
    if (pool != Pool::Loaded) trim(Pool::Loaded);
  } else if (pool != Pool::Loaded) {
    shrink(pool, maxScriptPoolBytes);
  }
}

bool ScriptCache::mayBeRead(std::string_view sha, Pool pool) const {
  const Node* node = findNode(sha);
  return node != nullptr && !node->script->needsLog.get() && clock_ != 0 &&
         node->rank / ranksPerPool <= std::to_underlying(pool) &&
         node->rank % ranksPerPool == clock_;
}

void ScriptCache::noteNeedsLog(std::string_view sha) const {
  if (const Node* node = findNode(sha)) node->script->needsLog.set(true);
}

std::uint64_t ScriptCache::shrink(Pool pool, std::uint64_t maxBytes, std::uint64_t most) {
  std::uint64_t dropped = 0;
  for (; dropped < most && poolBytes_.at(std::to_underlying(pool)) > maxBytes; ++dropped) {
    remove(std::string(byRank_.at(byRank_.countBelow(firstRankOf(pool))).key()));
    hasDropped_ = true;
  }
  return dropped;
}

// For version 4. Earlier ones may have left millions of scripts, so a call drops a bounded number.
void ScriptCache::trim(Pool pool) {
  const std::uint64_t most = pool == Pool::Evaluated ? maxEvaluatedScripts : maxScriptsPerPool;
  const std::uint64_t first = byRank_.countBelow(firstRankOf(pool));
  const std::uint64_t count = byRank_.countBelow(firstRankOf(pool) + ranksPerPool) - first;
  const std::uint64_t& bytes = poolBytes_.at(std::to_underlying(pool));
  for (std::uint64_t dropped = 0; dropped < most; ++dropped) {
    if (count - dropped <= most && bytes <= maxScriptPoolBytes) return;
    remove(std::string(byRank_.at(first).key()));
    hasDropped_ = true;
  }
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
  saveScriptNumber(
      sink, nodes.size() | (clock_ != 0 ? hasRanksBit : 0) | (hasDropped_ ? hasDroppedBit : 0));
  if (clock_ != 0) saveScriptNumber(sink, clock_);
  for (const Node* node : nodes) {
    if (clock_ != 0) saveScriptNumber(sink, node->rank);
    saveScriptNumber(sink, node->script->text.size());
    sink.write(node->script->text);
    if (sha1Hex(node->script->text) != node->script->sha) sink.isCorrupt = true;
  }
}

bool ScriptCache::load(SnapshotSource& source) {
  const std::optional<std::uint64_t> head = loadScriptNumber(source);
  if (!head) return false;
  const bool hasRanks = (*head & hasRanksBit) != 0;
  const std::uint64_t count = *head & ~(hasRanksBit | hasDroppedBit);
  hasDropped_ = (*head & hasDroppedBit) != 0;
  if (hasRanks) clock_ = loadScriptNumber(source).value_or(0);
  if (hasRanks && (clock_ == 0 || clock_ > ranksPerPool / 2)) return false;
  for (std::uint64_t i = 0; i < count; ++i) {
    const std::uint64_t rank = hasRanks ? loadScriptNumber(source).value_or(UINT64_MAX) : 0;
    if (rank / ranksPerPool >= poolBytes_.size() || rank % ranksPerPool > clock_) return false;
    const std::optional<std::uint64_t> length = loadScriptNumber(source);
    if (!length || *length > source.left()) return false;
    const std::string_view text = source.read(*length);
    insert(std::make_shared<Script>(sha1Hex(text), std::string(text)), rank);
  }
  return size() == count;
}

}  // namespace raft::redis
