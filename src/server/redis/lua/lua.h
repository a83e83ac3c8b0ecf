// Runs Lua deterministically: a script's effect depends only on its Script and its Call.
#pragma once
#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "redis/commands/command.h"

namespace raft::redis::lua {

struct Script {
  std::string_view source = {};  // without a shebang
  std::string_view sha = {};     // the script's name in errors
  Args keys = {};
  Args arguments = {};
  bool isReadOnly = false;
  bool mayOverdraw = false;  // as for execute()
  // The store's text, of which `source` is the end. Only such a script is kept compiled.
  std::shared_ptr<const std::string> keptText = {};
  bool refundsCompiling = false;  // if it can be kept compiled
};

// What a script runs in. In a read it cannot write: it ends then, and the request needs the log.
struct Call : ReadCall {
  Call(const WriteCall& call) : ReadCall(call.asRead()), writable(&call.data) {}
  explicit Call(const ReadCall& call) : ReadCall(call) {}

  Dataset* writable = nullptr;
};

// These functions add their work to RequestState::scriptInstructions.

// Returns the error reply if the source does not compile within the limits.
std::optional<std::string> checkSyntax(std::string_view source, const Call& call);

// Writes one reply. Returns whether the source has compiled.
bool run(const Script& script, const Call& call);
// As run(), but it leaves the thread no interpreter, which would reserve much address space.
bool runInNewInterpreter(const Script& script, const Call& call);

// For tests: whether no script has left a trace in the state that the thread's next one gets.
bool isFresh(MachineVersion version);

}  // namespace raft::redis::lua
