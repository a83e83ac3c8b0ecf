// The order in which the blocked clients of a member get the elements of their keys.
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "redis/waiting/blocking_command.h"

namespace raft::redis {

// Numbers the blocking commands in the order of their arrival.
using Ticket = std::uint64_t;

// A command stands in one queue for each of its keys. While its attempt is open, it is out of line,
// and has a claim on the elements that the attempt should take. So there are no more attempts than
// elements. A change costs a look at each XREAD of its key, and at no pop that it does not wake.
class WaitQueues {
 public:
  // The command must stay where it is until remove().
  void add(Ticket ticket, const BlockingCommand& command);
  void remove(Ticket ticket);
  // Takes it out of line, and claims the elements that no other has claimed. `data` may be null.
  void claim(Ticket ticket, const Dataset* data);
  // Drops its claims. It has its old place in line again.
  void release(Ticket ticket);

  // These two return whether wake() has new work. The key may be in any database.
  bool noteChange(std::string_view key);
  bool noteChangeOfAll();
  // Calls `attempt` for each command that a changed key can serve, the oldest first. That function
  // may call claim() for it, and nothing else.
  void wake(const Dataset& data, const std::function<void(Ticket)>& attempt);

  // Whether a command waits for a key of this name, in any database.
  bool has(std::string_view key) const { return queues_.contains(key); }
  // The keys for which any command waits, or any XREADGROUP.
  std::uint64_t keyCount(bool onlyOfGroups) const;

 private:
  using Place = std::pair<Ticket, std::size_t>;  // with the index of the command's key
  struct Queue {
    std::set<Place> line = {};
    std::uint64_t users = 0;  // also those that are out of line
    std::uint64_t claimed = 0;
  };
  struct Link {
    Queue* queue = nullptr;
    std::uint64_t claimed = 0;
  };
  struct Entry {
    const BlockingCommand* command = nullptr;
    std::vector<Link> links = {};  // one for each key
  };

  static std::uint64_t unclaimed(const Entry& entry, std::size_t key, const Dataset& data);

  std::map<std::string, std::map<BlockingCommand::Source, Queue>, std::less<>> queues_ = {};
  std::map<Ticket, Entry> entries_ = {};
  std::set<std::string, std::less<>> changed_ = {};
  bool haveAllChanged_ = false;
};

}  // namespace raft::redis
