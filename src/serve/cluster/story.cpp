#include "serve/cluster/story.h"

#include <algorithm>
#include <array>
#include <utility>

#include "node/words.h"
#include "text/text.h"

namespace raft::serve {
namespace {

constexpr std::string_view connectionSentence = "The connection to member ";

bool isKnownToCluster(std::string_view sentence) {
  constexpr auto beginnings =
      std::to_array<std::string_view>({connectionSentence, "No member answers at ", memberSentence,
                                       httpSentence, listeningSentence, stoppingSentence});
  return sentence == "This member has stopped." ||
         std::ranges::any_of(beginnings, [&](auto each) { return sentence.starts_with(each); });
}

// "Member 1 votes" and "Member 1's" begin with the name "Member 1", but "Member 10" does not.
bool beginsWithName(std::string_view sentence, std::string_view name) {
  return sentence.starts_with(name) && sentence.find_first_of(" ':", name.size()) == name.size();
}

}  // namespace

void ClusterStory::addLine(std::uint64_t member, const LogLine& line) {
  const std::string name = node::words("Member ", member);
  constexpr std::string_view self = "This member";
  std::string sentence = line.sentence;
  const bool needsNoName = isKnownToCluster(sentence) || sentence.starts_with("Voters: ") ||
                           beginsWithName(sentence, name);
  if (!needsNoName) {
    sentence = name + (sentence.starts_with(self) ? sentence.substr(self.size()) : ": " + sentence);
  }
  lines_.push_back({line.time, std::move(sentence)});
}

void ClusterStory::add(std::string sentence) {
  lines_.push_back({std::chrono::system_clock::now(), std::move(sentence)});
}

// On a busy machine, the others notice an end long before this process does.
void ClusterStory::addEnd(std::uint64_t member, std::string sentence) {
  const std::string lost = node::words(connectionSentence, member, " is lost");
  const std::string name = node::words("Member ", member);
  auto time = std::chrono::system_clock::now();
  for (const LogLine& line : lines_) {
    if (line.sentence.starts_with(lost)) time = std::min(time, line.time);
  }
  for (const LogLine& line : lines_) {
    if (beginsWithName(line.sentence, name)) time = std::max(time, line.time);  // its last words
  }
  lines_.push_back({time, std::move(sentence)});
}

std::string ClusterStory::take() {
  std::ranges::stable_sort(lines_, {}, &LogLine::time);
  std::string out;
  for (const auto& [time, sentence] : std::exchange(lines_, {})) {
    if (isKnownToCluster(sentence)) continue;
    if (sentence.starts_with("Voters: ") && std::exchange(voters_, sentence) == sentence) continue;
    out += timeOfDay(time) + "  " + text::printable(sentence) + "\n";
  }
  return out;
}

}  // namespace raft::serve
