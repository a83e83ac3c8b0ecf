// The words with which people ask about events, and the topics that these words name.
#pragma once
#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace raft::scenario {

// The topics of a phrase, which may have several: "resend" is `send` and `again`.
struct Topics {
  std::vector<std::string_view> names = {};
  std::size_t words = 0;  // the length of the phrase; 0: there is none
};
// The longest known phrase at the beginning of `words`, in any inflection. Requires small letters.
Topics topicsAt(std::span<const std::string> words);

// A weak topic, such as `leader` or `entry`, occurs in questions about nearly anything. It decides
// only where the question has no other.
bool isWeakTopic(std::string_view name);
bool isTopic(std::string_view name);
// Whether the word says nothing about the kind of an event: "the", "suddenly".
bool isFiller(std::string_view word);
// The names of the messages that the word means, as trace::messageName() has them. May be empty.
std::vector<std::string_view> messagesCalled(std::string_view word);

// The phrases of `words` that are unknown, or whose topics matter and are not among `used`.
std::vector<std::string> unreadAmong(std::span<const std::string> words, std::string_view used);

}  // namespace raft::scenario
