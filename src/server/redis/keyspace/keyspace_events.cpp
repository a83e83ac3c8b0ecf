#include "redis/keyspace/keyspace_events.h"

#include <algorithm>
#include <array>

#include "redis/observer.h"
#include "redis/protocol/words.h"

namespace raft::redis {
namespace {

struct ClassLetter {
  char letter = 0;
  std::uint32_t classes = 0;
};

constexpr std::uint32_t bitsOf(auto... classes) {
  return (static_cast<std::uint32_t>(classes) | ...);
}

constexpr auto classLetters = [] {
  using enum EventClass;
  return std::to_array<ClassLetter>({
      {'A', bitsOf(Generic, String, List, Set, Hash, SortedSet, Expired, Evicted, Stream, Module)},
      {'g', bitsOf(Generic)},
      {'$', bitsOf(String)},
      {'l', bitsOf(List)},
      {'s', bitsOf(Set)},
      {'h', bitsOf(Hash)},
      {'z', bitsOf(SortedSet)},
      {'x', bitsOf(Expired)},
      {'e', bitsOf(Evicted)},
      {'t', bitsOf(Stream)},
      {'d', bitsOf(Module)},
      {'n', bitsOf(NewKey)},
      {'K', bitsOf(KeyspaceChannel)},
      {'E', bitsOf(KeyeventChannel)},
  });
}();

}  // namespace

std::expected<std::uint32_t, std::string_view> parseKeyspaceEvents(std::string_view letters) {
  std::uint32_t classes = 0;
  for (const char letter : letters) {
    if (letter == 'm') {
      return std::unexpected(
          "There are no events of key misses, since reads do not go through the log. Leave out "
          "'m'.");
    }
    const auto* found = std::ranges::find(classLetters, letter, &ClassLetter::letter);
    if (found == classLetters.end()) {
      return std::unexpected("Invalid event class character. Use 'Ag$lshzxeKEtdn'.");
    }
    classes |= found->classes;
  }
  return classes;
}

std::string formatKeyspaceEvents(std::uint32_t classes) {
  std::string letters;
  for (const ClassLetter& one : classLetters) {
    if ((classes & one.classes) != one.classes) continue;
    letters += one.letter;
    classes &= ~one.classes;
  }
  return letters;
}

void EventSource::publish(const Observer& observer, std::string_view event,
                          std::string_view key) const {
  const std::string name = lowerCase(event);
  const auto channel = [&](std::string_view prefix, std::string_view subject) {
    return std::string(prefix).append(std::to_string(database)).append("__:").append(subject);
  };
  if (has(EventClass::KeyspaceChannel)) observer.onPublish(channel("__keyspace@", key), name);
  if (has(EventClass::KeyeventChannel)) observer.onPublish(channel("__keyevent@", name), key);
}

}  // namespace raft::redis
