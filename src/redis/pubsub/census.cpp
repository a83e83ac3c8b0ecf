#include "redis/pubsub/census.h"

#include <ranges>
#include <utility>

#include "redis/commands/glob.h"
#include "redis/request.h"

namespace raft::redis::pubsub {
namespace census {
namespace {

constexpr char clientLetter = 'n';
constexpr std::uint64_t clientIdsPerMember = 1'000'000'000'000;

char letterOf(Kind kind) { return std::string_view("cps").at(std::to_underlying(kind)); }

auto keysWith(char letter, const auto& table) {
  return std::ranges::subrange(table.lower_bound(std::string(1, letter)),
                               table.lower_bound(std::string(1, static_cast<char>(letter + 1))));
}

std::uint64_t numberIn(std::string_view word) {
  return static_cast<std::uint64_t>(parseInteger(word).value_or(0));
}

}  // namespace
}  // namespace census

void Census::setSubscribers(Kind kind, std::string_view name, std::uint64_t count) {
  set(census::letterOf(kind) + std::string(name), count == 0 ? "" : std::to_string(count));
}

void Census::setClient(std::uint64_t id, std::string line) {
  set(census::clientLetter + std::to_string(id), std::move(line));
}

void Census::set(std::string key, std::string value) {
  if (value.empty() && own_.erase(key) == 0) return;
  if (!value.empty()) own_[key] = std::move(value);
  // Without a leader, the keys that came and went would pile up.
  if (changed_.size() > own_.size() + maxCensusBacklog) owesAll_ = true;
  owesAll_ ? changed_.clear() : void(changed_.insert(std::move(key)));
  onChange();
}

void Census::setView(View view) {
  view_ = std::move(view);
  std::erase_if(reported_, [this](const auto& each) {
    return each.first != view_.self && !view_.others.contains(each.first);
  });
}

std::string Census::takeRequest() {
  if (view_.others.empty()) owesAll_ = true;  // to whoever joins
  const bool hasNews =
      owesAll_ ? asks_ || !own_.empty() || !reported_[view_.self].empty() : !changed_.empty();
  if (isWaiting_ || view_.others.empty() || !hasNews) return {};
  std::vector<std::string> words = {"", "census", std::to_string(view_.self), "changes"};
  if (std::exchange(owesAll_, false)) {
    words.back() = asks_ ? "ask" : "all";
    changed_.clear();
    for (const auto& [key, value] : own_) changed_.insert(changed_.end(), key);
  }
  for (std::size_t bytes = 0; bytes < batchBudgetBytes && !changed_.empty();) {
    std::string key = std::move(changed_.extract(changed_.begin()).value());
    const auto found = own_.find(key);
    std::string value = found != own_.end() ? found->second : "";
    bytes += key.size() + value.size();
    words.insert(words.end(), {std::move(key), std::move(value)});
  }
  std::string request = beginRequest({});
  appendCommand(request, std::vector<std::string_view>(words.begin(), words.end()));
  isWaiting_ = true;
  return request;
}

void Census::onAnswer(bool isApplied) {
  isWaiting_ = false;
  if (!isApplied) owesAll_ = true;
}

void Census::onReport(Args words) {
  const auto member = static_cast<std::uint32_t>(census::numberIn(words[2]));
  Table& table = reported_[member];
  if (words[3] != "changes") table.clear();
  for (Args pair = words.subspan(4); pair.size() >= 2; pair = pair.subspan(2)) {
    pair[1].empty() ? void(table.erase(std::string(pair[0])))
                    : void(table[std::string(pair[0])] = pair[1]);
  }
  if (words[3] != "ask") return;
  if (member == view_.self && isWaiting_) {
    asks_ = false;
  } else {
    owesAll_ = true;
    onChange();
  }
}

void Census::onSnapshotLoaded() {
  reported_.clear();
  owesAll_ = asks_ = true;
}

std::vector<const Census::Table*> Census::tablesOfOthers() const {
  std::vector<const Table*> tables;
  for (const auto& [member, table] : reported_) {
    const auto other = view_.others.find(member);
    if (!table.empty() && other != view_.others.end() && other->second) tables.push_back(&table);
  }
  return tables;
}

std::uint64_t Census::subscribersOf(Kind kind, std::string_view name) const {
  std::uint64_t count = 0;
  for (const Table* table : tablesOfOthers()) {
    const auto found = table->find(census::letterOf(kind) + std::string(name));
    if (found != table->end()) count += census::numberIn(found->second);
  }
  return count;
}

std::uint64_t Census::subscribersByPatterns(std::string_view channel) const {
  std::uint64_t count = 0;
  std::uint64_t steps = maxStepsPerMatch;
  for (const Table* table : tablesOfOthers()) {
    for (const auto& [key, value] : census::keysWith(census::letterOf(Kind::Pattern), *table)) {
      const std::string_view pattern = std::string_view(key).substr(1);
      // As in Redis, only the empty pattern matches an empty name.
      const std::optional<bool> isMatch =
          channel.empty() ? pattern.empty() : globMatchesInSteps(pattern, channel, steps);
      if (!isMatch) return count;
      if (*isMatch) count += census::numberIn(value);
    }
  }
  return count;
}

std::string Census::clientLines() const {
  std::string lines;
  for (const auto& [member, answers] : view_.others) {
    const auto table = reported_.find(member);
    if (!answers || table == reported_.end()) continue;
    for (const auto& [key, line] : census::keysWith(census::clientLetter, table->second)) {
      const std::uint64_t id = census::numberIn(std::string_view(key).substr(1));
      lines += "id=" + std::to_string((member * census::clientIdsPerMember) + id);
      lines += std::string_view(line).substr(std::min(line.find(' '), line.size()));
    }
  }
  return lines;
}

std::set<std::string_view> Census::names(Kind kind) const {
  std::vector<const Table*> tables = tablesOfOthers();
  tables.push_back(&own_);
  std::set<std::string_view> names;
  for (const Table* table : tables) {
    for (const auto& [key, value] : census::keysWith(census::letterOf(kind), *table)) {
      names.insert(std::string_view(key).substr(1));
    }
  }
  return names;
}

}  // namespace raft::redis::pubsub
