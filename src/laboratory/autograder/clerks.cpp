#include "autograder/clerks.h"

#include <format>
#include <sstream>

#include "text/text.h"

namespace raft::autograder {
namespace {

// A Get with a version returns "[7] 3".
void takeResult(ClerkCall& call, const std::string& result, bool hasVersions) {
  if (!call.reads()) {
    call.error = result;
    return;
  }
  const std::size_t space = hasVersions ? result.rfind(' ') : std::string::npos;
  call.value = result.substr(0, space);
  if (space != std::string::npos) call.version = text::parseCount(result.substr(space + 1));
}

}  // namespace

ClerkCall clerkCallOf(const std::string& command) {
  ClerkCall call;
  std::string version;
  std::istringstream(command) >> call.clerk >> call.method >> call.key >> call.value >> version;
  call.version = text::parseCount(version);
  return call;
}

std::vector<ClerkCall> clerkCallsIn(const Record& record, std::size_t events) {
  std::vector<ClerkCall> calls;
  for (std::size_t i = 0; i < events; ++i) {
    const auto* step = std::get_if<Step>(&record.events[i].what);
    if (!step) continue;
    if (step->cause == Step::Cause::Command) {
      calls.emplace_back(clerkCallOf(record.commands[step->message - 1])).begin = i;
    }
    for (const Line& line : step->effectiveLines()) {
      const auto* reply = std::get_if<ReplyLine>(&line);
      if (!reply || reply->id == 0 || reply->id > calls.size()) continue;
      ClerkCall& call = calls[reply->id - 1];
      call.end = i;
      takeResult(call, reply->value.value_or(""), record.parts.clerks == Parts::Clerks::Versions);
    }
  }
  return calls;
}

std::string textOf(const ClerkCall& call) {
  std::string arguments = call.key;
  if (!call.reads()) arguments += ", " + text::quoted(call.value);
  if (!call.reads() && call.version) arguments += std::format(", {}", *call.version);
  return std::format("{}'s {}({})", call.clerk, call.method, arguments);
}

}  // namespace raft::autograder
