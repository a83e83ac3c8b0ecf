#include "serve/cluster/story.h"

#include <algorithm>
#include <format>
#include <utility>

#include "text/text.h"

namespace raft::serve {
namespace {

// `cluster` itself reports when a member starts or ends.
bool isRedundant(const LogEntry& entry) {
  using namespace node::event;
  return entry.kind == "start" || entry.event == stoppingEvent ||
         (entry.is<Stopped>() && entry.isRequested) || entry.is<ConnectionLost>() ||
         entry.is<ConnectionRestored>() || entry.is<DialFailed>();
}

}  // namespace

void ClusterStory::addLine(std::uint64_t member, const LogLine& line) {
  lines_.push_back({member, line});
}

void ClusterStory::add(std::string sentence) {
  lines_.push_back({0, {{.message = std::move(sentence)}}});
}

// On a busy machine, the others notice an end long before this process does.
void ClusterStory::addEnd(std::uint64_t member, std::string sentence) {
  LogLine end = {{.message = std::move(sentence)}};
  for (const auto& [author, line] : lines_) {
    const bool noticesEnd = line.is<node::event::ConnectionLost>() && line.peer == member;
    if (noticesEnd) end.time = std::min(end.time, line.time);
  }
  for (const auto& [author, line] : lines_) {
    // The member's own lines come first.
    if (author == member) end.time = std::max(end.time, line.time);
  }
  lines_.push_back({0, std::move(end)});
}

std::string ClusterStory::take() {
  std::ranges::stable_sort(lines_, {}, [](const Item& item) { return item.line.time; });
  std::string out;
  for (const auto& [author, line] : std::exchange(lines_, {})) {
    const bool isOfAll = line.is<node::event::ConfigurationCommitted>() || line.version.has_value();
    if (isRedundant(line) || (isOfAll && !isNews(line))) continue;
    const bool namesItsAuthor =
        line.kind == "role" || line.kind == "election" || line.kind == replicationKind;
    const bool needsName = author != 0 && !isOfAll && !namesItsAuthor;
    out += std::format("{}  {}{}\n", timeOfDay(line.time),
                       needsName ? std::format("Member {}: ", author) : "",
                       text::printable(line.message));
  }
  return out;
}

bool ClusterStory::isNews(const LogEntry& entry) {
  if (entry.version) {
    return std::exchange(version_, std::max(version_, *entry.version)) < *entry.version;
  }
  const std::pair configuration(entry.voters, entry.learners);
  return std::exchange(configuration_, configuration) != configuration;
}

}  // namespace raft::serve
