// The key of an element. Its bytes are a head and a text, but a leaf keeps only what it cannot
// compute. The bytes decide the order, the digest and the counted memory, and are stored data.
#pragma once
#include <compare>
#include <cstdint>
#include <string>
#include <string_view>

namespace raft::redis {

struct ElementKey {
  enum class Head : std::uint8_t {
    None,
    Hash,   // the hash of the text (hashed.h)
    Score,  // the byte 0x80 and `score`, the highest byte first (sorted_set.h)
    // As Score. The element also stands for the one that leads from the text to that score.
    ScoreAndHash,
  };

  ElementKey() = default;
  // These three make a key without a head. It points into the bytes.
  ElementKey(std::string_view bytes) : text(bytes) {}
  ElementKey(const std::string& bytes) : text(bytes) {}
  ElementKey(const char* bytes) : text(bytes) {}
  ElementKey(Head ofHead, std::string_view ofText, std::uint64_t ofScore = 0)
      : text(ofText), score(ofScore), head(ofHead) {}

  bool hasScore() const { return head >= Head::Score; }
  std::uint64_t size() const { return headBytes() + text.size(); }
  std::string bytes() const;
  // XXH3 of the bytes.
  std::uint64_t digest() const;
  // The first eight bytes as a number, with zeros for missing ones. It decides most comparisons.
  std::uint64_t prefix() const;
  // The order of the bytes, for two keys with the same prefix().
  std::strong_ordering compareTie(const ElementKey& other) const;

  std::string_view text = {};
  std::uint64_t score = 0;  // bits that sort as the numbers do
  Head head = Head::None;

 private:
  std::uint64_t headBytes() const { return hasScore() ? 1 + 8 : head == Head::Hash ? 4 : 0; }
  void write(char* place) const;
};

// The upper 31 bits of XXH3(name, 0).
std::uint32_t hashOfName(std::string_view name);
// Between ElementKey::score and the bits of a double.
std::uint64_t sortableBitsOf(std::uint64_t doubleBits);
std::uint64_t doubleBitsOf(std::uint64_t sortableBits);

}  // namespace raft::redis
