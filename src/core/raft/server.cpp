#include "raft/server.h"

#include <utility>

namespace raft {

Effects Server::step(Time now, InputRef input) {
  Effects out;
  step(now, input, out);
  return out;
}

Proposed Server::propose(Time now, std::vector<Command> commands, Effects& out) {
  step(now, Propose{std::move(commands)}, out);
  return *out.proposed;
}

// Everything that a step calls is inlined into it, because steps are short and frequent.
[[gnu::flatten]] void Server::step(Time now, InputRef input, Effects& out) {
  now = timeOf(now);
  out.clear();
  const Term termBefore = currentTerm;
  const bool votedBefore = votedFor.has_value();
  input.visit([&](const auto& in) { on(in, now, out); });
  if (busy) goOn(now, out);
  writeChanges(termBefore, votedBefore, now, out);
}

}  // namespace raft
