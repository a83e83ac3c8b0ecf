#include "redis/tracking/key_table.h"

#include <algorithm>
#include <ranges>

#include "redis/limits.h"

namespace raft::redis::tracking {

bool KeyTable::hasKey(std::string_view key) const {
  const auto first = byKey_.lower_bound({key, 0});
  return first != byKey_.end() && first->first.first == key;
}

void KeyTable::addInFlight(ClientId client, std::string_view key) {
  auto& [uses, bytes] = clients_[client];
  if (const auto known = byKey_.find({key, client}); known != byKey_.end()) {
    uses.splice(uses.end(), uses, known->second);
  } else {
    if (!hasKey(key)) ++keyCount_;
    const auto use = uses.insert(uses.end(), {client, std::string(key)});
    byKey_[{use->key, client}] = use;
    bytes += trackedKeyOverheadBytes + key.size();
    bytes_ += trackedKeyOverheadBytes + key.size();
  }
  uses.back().isInFlight = true;
}

void KeyTable::erase(Place use) {
  const auto owner = clients_.find(use->client);
  byKey_.erase({use->key, use->client});
  if (!hasKey(use->key)) --keyCount_;
  owner->second.bytes -= trackedKeyOverheadBytes + use->key.size();
  bytes_ -= trackedKeyOverheadBytes + use->key.size();
  owner->second.uses.erase(use);
  if (owner->second.uses.empty()) clients_.erase(owner);
}

void KeyTable::settle(ClientId client, bool areCached) {
  if (!areCached || !has(client)) return forget(client);
  for (Use& use : std::views::reverse(clients_[client].uses)) {
    if (!std::exchange(use.isInFlight, false)) return;
    use.isCached = true;
  }
}

void KeyTable::takeIf(std::string_view key, const std::function<bool(const Use&)>& takes) {
  for (auto next = byKey_.lower_bound({key, 0});
       next != byKey_.end() && next->first.first == key;) {
    const Place use = (next++)->second;
    if (takes(*use)) erase(use);
  }
}

void KeyTable::shrinkTo(std::uint64_t bytes, const std::function<void(const Use&)>& take) {
  while (bytes_ > bytes) {
    const ClientId largest = std::ranges::max_element(clients_, {}, [](const auto& it) {
                               return it.second.bytes;
                             })->first;
    while (bytes_ > bytes && has(largest)) {
      take(clients_[largest].uses.front());
      erase(clients_[largest].uses.begin());
    }
  }
}

void KeyTable::forget(ClientId client) {
  while (has(client)) erase(clients_[client].uses.begin());
}

}  // namespace raft::redis::tracking
