// Commands that are large, but within the server's default limits.
#pragma once
#include <cstdint>
#include <optional>
#include <string>

#include "torment/control.h"

namespace raft::torment {

// The commands of a run take turns: a SET, an MSET with KEYS after it, and a script. They grow
// to their full size in four rounds, so that a short run stays light.
class LargeCommand {
 public:
  // `number` counts the large commands of the run, from 0.
  LargeCommand(const Testbed& testbed, RunState& run, std::uint64_t number, std::size_t server);

  std::string description() const;  // "a SET of 2 MB"
  // Returns whether its result was seen. A wrong one fails the run.
  bool perform();
  // Deletes its keys, even after the fault phase.
  void cleanUp();

 private:
  enum class Shape : std::uint8_t { Value, Keys, Script };

  std::uint64_t size() const;  // in bytes, keys or calls
  std::string keyAt(std::uint64_t place) const { return prefix_ + std::to_string(place); }
  bool setValue();
  bool setKeys();
  bool runScript();

  void write(const serve::RespClient::Words& command, const std::string& expected);
  std::optional<serve::RespReply> read(const Commands& commands);
  std::optional<serve::RespReply> ask(const Commands& commands);
  bool holds(const std::string& value);
  bool listsKeys(const serve::RespReply& reply);
  bool expect(bool isRight, const std::string& otherwise);
  void moveOnIfDown();

  const Testbed& testbed_;
  RunState& run_;
  const Shape shape_;
  const std::uint64_t quarters_;  // the command's size; 4 is the full size
  const std::string prefix_;      // no other command has it, so a late one disturbs nothing
  std::size_t server_;
  bool isStored_ = false;  // a reply has shown that
};

}  // namespace raft::torment
