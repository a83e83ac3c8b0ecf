#include "redis/pubsub/census.h"

#include <array>
#include <ranges>
#include <utility>

#include "raft/fields.h"
#include "redis/request.h"

namespace raft::redis::pubsub {
namespace census {
namespace {

constexpr char clientLetter = 'n';

std::string keyOfLost(std::uint32_t member) { return 'l' + std::to_string(member); }

char letterOf(Kind kind) {
  constexpr std::array letters = {channelLetter, patternLetter, shardChannelLetter};
  static_assert(std::size(letters) == enumeratorCount<Kind>);
  return letters.at(std::to_underlying(kind));
}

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
  awaitsView = false;
  owesAll_ |= view.isStored && !view_.isStored;
  view_ = std::move(view);
  for (const auto& [member, table] : reported_) {
    const auto other = view_.others.find(member);
    const bool isLost = other != view_.others.end() && !other->second && !table.empty();
    const std::string key = census::keyOfLost(member);
    if (isLost != own_.contains(key)) set(key, isLost ? "1" : "");
  }
  std::erase_if(reported_, [this](const auto& each) {
    return each.first != view_.self && !view_.others.contains(each.first);
  });
}

bool Census::hasNews() {
  if (!hasReaders() || view_.areDisksFull) return false;
  if (!owesAll_) return !changed_.empty();
  return (asks_ && !view_.others.empty()) || !own_.empty() || !reported_[view_.self].empty() ||
         view_.inStore.contains(view_.self);
}

// The leader takes a lost member's subscribers out of the store. One that lives reports them again.
std::string Census::takeReportOfGone() {
  const auto isGone = [this](std::uint32_t member) {
    const auto other = view_.others.find(member);
    return member != view_.self && (other == view_.others.end() || !other->second);
  };
  const auto gone = std::ranges::find_if(view_.inStore, isGone);
  if (!view_.leads || view_.areDisksFull || gone == view_.inStore.end()) return {};
  return send({"", "census", std::to_string(view_.inStore.extract(gone).value()), "gone"});
}

std::string Census::send(const std::vector<std::string>& words) {
  std::string request = beginRequest({});
  appendCommand(request, std::vector<std::string_view>(words.begin(), words.end()));
  isWaiting_ = true;
  return request;
}

void Census::holdUntilReported(std::uint64_t client) {
  if (hasNews()) heldForNext_.insert(client);
}

void Census::release(const std::set<std::uint64_t>& clients) const {
  for (const std::uint64_t client : clients) onReported(client);
}

std::string Census::takeRequest() {
  if (!hasReaders()) owesAll_ = true;  // to whoever joins
  if (isWaiting_) return {};
  if (std::string gone = takeReportOfGone(); !gone.empty()) return gone;
  if (!hasNews()) {
    release(std::exchange(heldForNext_, {}));
    return {};
  }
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
  if (changed_.empty()) heldForLast_ = std::exchange(heldForNext_, {});
  return send(words);
}

void Census::onAnswer(bool isApplied) {
  isWaiting_ = false;
  if (!isApplied) {
    owesAll_ = true;
    release(std::exchange(heldForNext_, {}));
  }
  release(std::exchange(heldForLast_, {}));
}

void Census::onReport(Args words) {
  const auto member = static_cast<std::uint32_t>(census::numberIn(words[2]));
  Table& table = reported_[member];
  if (words[3] != "changes") table.clear();
  for (Args pair = words.subspan(4); pair.size() >= 2; pair = pair.subspan(2)) {
    pair[1].empty() ? void(table.erase(std::string(pair[0])))
                    : void(table[std::string(pair[0])] = pair[1]);
  }
  if (words[3] == "gone" && member == view_.self) {
    owesAll_ = true;
    onChange();
  }
  if (words[3] != "ask") return;
  // The asker cannot report a dead member as lost, since it will never hear of its clients. One
  // that lives answers, too.
  for (const auto& [other, isConnected] : view_.others) {
    if (!isConnected && other != member) reported_[other].clear();
  }
  if (member == view_.self && isWaiting_) {
    asks_ = false;
  } else {
    // As changes, since `all` would empty the others' counts until its last piece.
    for (const auto& [key, value] : own_) changed_.insert(key);
    owesAll_ |= member == view_.self;
    onChange();
  }
}

void Census::onSnapshotLoaded() {
  reported_.clear();
  owesAll_ = asks_ = true;
}

bool Census::counts(std::uint32_t member) const {
  const auto other = view_.others.find(member);
  if (other == view_.others.end()) return false;
  if (other->second || !view_.leader) return other->second;
  const auto ofLeader = reported_.find(*view_.leader);
  return ofLeader == reported_.end() || !ofLeader->second.contains(census::keyOfLost(member));
}

std::vector<const Census::Table*> Census::tablesOfOthers() const {
  std::vector<const Table*> tables;
  for (const auto& [member, table] : reported_) {
    if (!table.empty() && counts(member)) tables.push_back(&table);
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
    const auto visitKeys = [&](const std::string& prefix, const Elements::Visitor& visit) {
      for (auto each = table->lower_bound(prefix);
           each != table->end() && each->first.starts_with(prefix); ++each) {
        if (!visit({each->first, each->second})) return false;
      }
      return true;
    };
    if (!countByPatterns(visitKeys, channel, count, steps)) break;
  }
  return count;
}

std::map<std::uint64_t, std::string_view> Census::clientLines() const {
  std::map<std::uint64_t, std::string_view> lines;
  for (const Table* table : tablesOfOthers()) {
    for (const auto& [key, line] : census::keysWith(census::clientLetter, *table)) {
      lines[census::numberIn(std::string_view(key).substr(1))] = line;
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
