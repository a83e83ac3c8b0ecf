#include "redis/waiting/wait_queues.h"

#include <algorithm>

namespace raft::redis {

void WaitQueues::add(Ticket ticket, const BlockingCommand& command) {
  Entry& entry = entries_[ticket] = {.command = &command};
  for (std::size_t key = 0; key < command.keyCount(); ++key) {
    Queue& queue = queues_[command.key(key)][command.source()];
    ++queue.users;
    queue.line.emplace(ticket, key);
    entry.links.push_back({&queue});
    if (command.consumes()) changed_.insert(command.key(key));
  }
}

// What it has claimed may still be there, for the next in line.
void WaitQueues::remove(Ticket ticket) {
  const Entry entry = std::move(entries_.extract(ticket).mapped());
  for (std::size_t key = 0; key < entry.links.size(); ++key) {
    const auto [queue, claimed] = entry.links[key];
    const std::string& name = entry.command->key(key);
    queue->line.erase({ticket, key});
    queue->claimed -= claimed;
    if (claimed != 0) changed_.insert(name);
    if (--queue->users != 0) continue;
    const auto sources = queues_.find(name);
    sources->second.erase(entry.command->source());
    if (sources->second.empty()) queues_.erase(sources);
  }
}

std::uint64_t WaitQueues::unclaimed(const Entry& entry, std::size_t key, const Dataset& data) {
  const std::uint64_t supply = entry.command->supply(data, key);
  if (supply == BlockingCommand::unlimited) return supply;
  return supply - std::min(supply, entry.links[key].queue->claimed);
}

void WaitQueues::claim(Ticket ticket, const Dataset* data) {
  Entry& entry = entries_.at(ticket);
  bool isClaiming = true;
  for (std::size_t key = 0; key < entry.links.size(); ++key) {
    Link& link = entry.links[key];
    link.queue->line.erase({ticket, key});
    const std::uint64_t free = isClaiming && data != nullptr ? unclaimed(entry, key, *data) : 0;
    if (free == 0 || free == BlockingCommand::unlimited) continue;
    link.claimed = std::min(free, entry.command->demand());
    link.queue->claimed += link.claimed;
    isClaiming = entry.command->readsAllKeys();
  }
}

void WaitQueues::release(Ticket ticket) {
  Entry& entry = entries_.at(ticket);
  for (std::size_t key = 0; key < entry.links.size(); ++key) {
    Link& link = entry.links[key];
    link.queue->claimed -= std::exchange(link.claimed, 0);
    link.queue->line.emplace(ticket, key);
    changed_.insert(entry.command->key(key));
  }
}

bool WaitQueues::noteChange(std::string_view key) {
  return queues_.contains(key) && !changed_.contains(key) && changed_.emplace(key).second;
}

bool WaitQueues::noteChangeOfAll() {
  return !queues_.empty() && !std::exchange(haveAllChanged_, true);
}

// All queues advance together, since a command that one key wakes may take from another.
void WaitQueues::wake(const Dataset& data, const std::function<void(Ticket)>& attempt) {
  if (std::exchange(haveAllChanged_, false)) {
    for (const auto& entry : queues_) changed_.insert(entry.first);
  }
  std::map<Place, const Queue*> heads;
  for (const std::string& name : std::exchange(changed_, {})) {
    const auto sources = queues_.find(name);
    if (sources == queues_.end()) continue;
    for (const auto& [source, queue] : sources->second) {
      if (!queue.line.empty()) heads.emplace(*queue.line.begin(), &queue);
    }
  }
  while (!heads.empty()) {
    const auto [place, queue] = *heads.begin();
    heads.erase(heads.begin());
    if (queue->line.contains(place)) {
      const Entry& entry = entries_.at(place.first);
      if (unclaimed(entry, place.second, data) != 0) {
        attempt(place.first);
      } else if (entry.command->consumes()) {
        continue;  // there is nothing for those behind it, either
      }
    }
    const auto next = queue->line.upper_bound(place);
    if (next != queue->line.end()) heads.emplace(*next, queue);
  }
}

std::uint64_t WaitQueues::keyCount(bool onlyOfGroups) const {
  std::uint64_t count = 0;
  for (const auto& [name, sources] : queues_) {
    std::set<DatabaseIndex> databases;
    for (const auto& entry : sources) {
      if (!onlyOfGroups || entry.first.group) databases.insert(entry.first.database);
    }
    count += databases.size();
  }
  return count;
}

}  // namespace raft::redis
