// Two state machines, which between them have each form of each function.
#pragma once
#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>

#include <raftlab/machine/state_machine.h>

// Appends each command to a text, and replies with the text.
struct Text {
  std::string text = {};

  std::string apply(std::string_view command) {
    if (command == "throw") throw std::runtime_error("the machine has thrown");
    return text += command;
  }
  std::string save() const { return text; }
  void load(std::string_view bytes) { text = bytes; }
};

// Adds the length of each command to a number, and replies with the sum.
struct Sum {
  explicit Sum(std::uint64_t first) : sum(first) {}

  std::string apply(const raft::Context& context, std::string_view command) {
    last = context;
    return std::to_string(sum += command.size());
  }
  void save(raft::SnapshotSink& sink) const {
    sink.write("sum");
    sink.write(std::to_string(sum));
  }
  bool load(raft::SnapshotSource& source) {
    if (source.read(3) != "sum") return false;
    sum = std::stoull(std::string(source.read(source.left())));
    return true;
  }
  Sum freeze() const { return *this; }
  std::uint64_t digest() const { return sum; }

  std::uint64_t sum;
  raft::Context last = {};  // is not saved, so no reply depends on it
};

static_assert(raft::StateMachine<Text> && raft::StateMachine<Sum> && !raft::StateMachine<int>);
static_assert(raft::Saves<Text> && raft::Loads<Text> && raft::Replies<Text>);
