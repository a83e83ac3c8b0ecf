#include "redis/passed_limit.h"

#include <algorithm>

namespace raft::redis {
namespace {

const char* requestAdvice(MachineVersion version) {
  return version.value >= 4 ? "or raise --max-request if it is below 15MiB."
                            : "or raise --max-request.";
}

const char* memoryAdvice(MachineVersion version) {
  return version.value >= 4 ? "or override --max-memory with CONFIG SET maxmemory."
                            : "or raise --max-memory.";
}

std::string causeOf(PassedLimit limit, const Limits& limits, MachineVersion version,
                    std::string_view unsupported) {
  using std::to_string;
  switch (limit) {
    case PassedLimit::Instructions:
      return "the script takes more than " + to_string(limits.scriptInstructions) +
             " instructions, with any before it in a transaction: make it shorter, or raise "
             "--script-instructions.";
    case PassedLimit::ScriptMemory:
      return "the script allocates more than " +
             to_string(std::min(limits.scriptBytes, lua::maxHeapBytes)) +
             " bytes: make it smaller, or raise --script-memory.";
    case PassedLimit::Work:
      return "copying and searching values takes more than " + to_string(maxWork) +
             " steps, a limit without a flag: split the work.";
    case PassedLimit::Pattern:
      return "the pattern takes more than " + to_string(globStepBudget) +
             " steps, a limit without a flag: use a simpler one.";
    case PassedLimit::Nesting:
      return "the script has a pattern too complex, a reply that nests more than " +
             to_string(lua::maxReplyDepth) + " tables, or input that nests more than " +
             to_string(lua::maxUnpackDepth) + ", limits without a flag: flatten it.";
    case PassedLimit::Request:
      return "a string or a command would have more than " + to_string(limits.requestBytes) +
             " bytes: use smaller values, " + requestAdvice(version);
    case PassedLimit::Reply:
      return "the reply would have more than " + to_string(limits.replyBytes) +
             " bytes: ask for less, or raise --max-reply.";
    case PassedLimit::Memory:
      return "the data would grow far beyond " + to_string(limits.memoryBytes) +
             " bytes: delete keys, " + memoryAdvice(version);
    case PassedLimit::GroupNames:
      return "XREADGROUP names too many streams for so long a group and consumer, a limit without "
             "a flag: read fewer at once, or use shorter names.";
    case PassedLimit::UnknownCommand:
    case PassedLimit::Unsupported:
      return "the script calls '" + std::string(unsupported) +
             "', which this server does not support in scripts: remove that call.";
    case PassedLimit::ScriptCache:
      return "NOSCRIPT No matching script, and the cache has dropped some: use EVAL.";
    case PassedLimit::Transaction:
      return "its commands have more than " + to_string(limits.requestBytes) +
             " bytes: split it, " + requestAdvice(version);
    case PassedLimit::Subscriptions:
      return "the connection or the member would have too many subscriptions, a limit without a "
             "flag: use a pattern, or another connection.";
    case PassedLimit::None: break;
  }
  return {};
}

}  // namespace

std::string limitErrorText(PassedLimit limit, const Limits& limits, bool isTransaction,
                           MachineVersion version, std::string_view unsupported) {
  std::string text = isTransaction ? "EXECABORT Transaction discarded because of: " : "";
  if (limit == PassedLimit::Memory) text += "OOM ";
  if (text.empty()) text = "ERR ";
  if (limit == PassedLimit::UnknownCommand) text += "Unknown Redis command called from script: ";
  return text.append(causeOf(limit, limits, version, unsupported)).append(nothingHasChanged);
}

}  // namespace raft::redis
