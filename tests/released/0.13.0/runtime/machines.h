// Two releases of one state machine.
#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <system_error>

#include <raftlab/machine/state_machine.h>

// Appends each command to a text, and replies with the text.
struct Text {
  std::string text = {};

  std::string apply(std::string_view command) { return text += command; }
  std::string save() const { return text; }
  std::error_code load(std::string_view bytes) {
    if (bytes == "unknown") return std::make_error_code(std::errc::invalid_argument);
    text = bytes;
    return {};
  }
};

// From version 2 on, a semicolon follows each command, and a snapshot begins with a 2.
struct Text2 {
  static constexpr std::uint32_t machineVersion = 2;
  std::string text = {};
  int timesSet = 0;  // is not saved, so no reply depends on it

  std::string apply(const raft::Context& context, std::string_view command) {
    text += command;
    return context.version.value >= 2 ? text += ';' : text;
  }
  std::string save(raft::MachineVersion version) const {
    return version.value >= 2 ? "2" + text : text;
  }
  int load(std::string_view bytes, raft::MachineVersion version) {
    if (version.value >= 2 && !bytes.starts_with('2')) return -1;
    text = bytes.substr(version.value >= 2 ? 1 : 0);
    return 0;
  }
  void onTimeSet(raft::Duration /*from*/, raft::Duration /*to*/) { ++timesSet; }
};

static_assert(raft::StateMachine<Text> && raft::StateMachine<Text2>);
