// How each blocking command waits: for which keys, for how long, when the store can serve it, and
// how its elements go back. In the store, these commands never block: they reply with null.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "redis/commands/command.h"
#include "redis/request.h"

namespace raft::redis {

// Whether these words may let their client wait. Invalid ones do not: the store has the error.
bool mayBlock(const CommandSpec& command, Args args);
// What a command for which mayBlock() waits for, and what it does then.
struct Wait {
  Args keys = {};
  bool removes = false;  // as BlockingCommand::removes()
};
Wait waitOf(const CommandSpec& command, Args args);
// The command that undoes a pop with this reply, for which mayBlock(). The words point into the
// reply. There are none if it has taken nothing out of the store. The result is stored data.
std::vector<std::string_view> wordsToPutBack(Args pop, std::string_view reply);

class BlockingCommand {
 public:
  // Commands with the same source take the same elements of a key.
  struct Source {
    DatabaseIndex database = 0;
    ValueType type = ValueType::List;
    std::optional<std::string> group = {};  // only for XREADGROUP

    auto operator<=>(const Source&) const = default;
  };
  // A result of supply(): the command has a reply, and takes nothing from any other.
  static constexpr std::uint64_t unlimited = UINT64_MAX;

  // Requires a request with one command, which mayBlock().
  explicit BlockingCommand(std::string_view request);

  std::size_t keyCount() const { return shape_.keyCount; }
  const std::string& key(std::size_t index) const { return words_[shape_.firstKey + index]; }
  Source source() const { return {header_.database, shape_.type, shape_.group}; }
  // 0 means none.
  Millis timeout() const { return shape_.timeout; }
  // Whether it takes elements away from others. XREAD does not.
  bool consumes() const { return shape_.type != ValueType::Stream || shape_.group; }
  // Whether its elements leave the store, unlike those of a move or a stream.
  bool removes() const { return !shape_.undo.empty(); }
  // Whether it reads all its keys, and not only the first that has elements.
  bool readsAllKeys() const { return shape_.type == ValueType::Stream; }
  // The most elements that it takes from one key.
  std::uint64_t demand() const { return shape_.count; }

  // The number of elements that this key has for it.
  std::uint64_t supply(const Dataset& data, std::size_t key) const;
  bool hasSupply(const Dataset& data) const;
  // Whether the store must see it before it waits: for a wrong type, or a new consumer.
  bool mustRunFirst(const Dataset& data) const;
  // Returns nothing if its user may run it.
  std::optional<Rejection> checkUser(const Dataset& data, MachineVersion version) const;
  // Call it when the data is as new as the command. It fixes what the id `$` means.
  void beginWaiting(const Dataset& data);

  // The request for one attempt. If that consumes, it does nothing after this time of the cluster.
  // With a receipt, the store parks what it removes.
  std::string request(Millis deadline, const std::optional<Receipt>& receipt) const;
  // The answer to a request, with null as its reply, or with this error.
  std::string answerAtTimeout() const;
  std::string answerWithError(std::string_view error) const;
  // The requests that put the elements of this reply back. The last one must run first. There are
  // none for a move or a stream, whose elements are still in the store.
  std::vector<std::string> requestsToPutBack(std::string_view reply) const;

  // What the words say.
  struct Shape {
    ValueType type = ValueType::List;
    std::uint64_t firstKey = 1;
    std::uint64_t keyCount = 1;
    Millis timeout = 0;
    std::uint64_t count = 1;
    std::string_view undo = {};  // the command that puts elements back
    std::optional<std::string> group = {};
    std::string consumer = {};
  };

 private:
  // The position of a stream's id among the words.
  std::size_t idAt(std::size_t key) const { return shape_.firstKey + shape_.keyCount + key; }

  RequestHeader header_ = {};
  std::vector<std::string> words_ = {};
  Shape shape_ = {};
};

}  // namespace raft::redis
