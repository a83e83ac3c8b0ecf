#include "cli/game/advice.h"

#include <sstream>

#include "cli/examples.h"
#include "cli/game/words.h"
#include "text/text.h"

namespace raft::cli::game {
namespace advice {
namespace {

// How the clause's line of `help` begins.
std::string_view headOf(const Clause& clause) {
  using enum Verb;
  if (clause.verb < Mend && hasWord(clause.rest, "link connection")) return "cut";
  switch (clause.verb) {
    case Write:
    case Send: return "SetX";
    case Stop: return "stop";
    case Start:
    case Restart: return "start";
    case Pause: return "pause";
    case TimeOut: return "timeout";
    case Partition:
    case Isolate: return "partition";
    case Cut: return "cut";
    case Mend: return "heal";
    case Step:
      if (hasWord(clause.rest, "transfer suspect snapshot")) return "transfer";
      if (hasWord(clause.rest, "network") && !clause.rest.contains('%') &&
          !hasWord(clause.rest, "loss drop"))
        return "network";
      return hasWord(clause.rest, "disk wipe") ? "disk" : "drop";
    case Wait: return "wait";
    case Status:
    case Show: return "status";
    case Get: return "get";
    case Ask: return "why";
    case Undo:
    case History: return "undo";
    case Save:
    case Load: return "save";
    default: return "help";
  }
}

std::string lineOfHelp(std::string_view head) {
  std::istringstream lines(playActions);
  for (std::string line; std::getline(lines, line);) {
    if (!line.starts_with("  " + std::string(head))) continue;
    const std::size_t gap = line.find("  ", 2);
    return scenario::filled("{} ({})", line.substr(2, gap - 2), text::trimmed(line.substr(gap)));
  }
  return {};
}

}  // namespace
}  // namespace advice

std::string helpAbout(const std::string& typed) {
  using namespace advice;
  if (hasWord(typed, "delay latency slow")) return lineOfHelp("network");
  const std::optional<Verb> verb = nearestVerb(typed);
  return verb ? lineOfHelp(headOf({*verb, typed})) : "";
}

std::string withHelp(const std::string& reason, const Clause& clause) {
  if (clause.verb == Verb::Step) return withHelp(reason, clause.rest);
  return reason + "\nFrom help: " + advice::lineOfHelp(advice::headOf(clause));
}

std::string withHelp(const std::string& reason, const std::string& typed) {
  const std::string line = helpAbout(typed);
  return reason + "\nFrom help: " + (line.empty() ? advice::lineOfHelp("help") : line);
}

}  // namespace raft::cli::game
