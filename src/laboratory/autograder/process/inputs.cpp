// The lines that the grader writes.
#include <algorithm>
#include <format>

#include "autograder/process/protocol.h"
#include "text/text.h"

namespace raft::autograder {

std::string nameOf(ServerId server) { return "n" + std::to_string(server.value); }

std::string initLine(std::int64_t now, const Init& init, const Store& stored) {
  std::string nodes;
  for (std::uint32_t server = 1; server <= init.servers; ++server) {
    nodes += std::format(R"({}"{}")", nodes.empty() ? "" : ",", nameOf(server));
  }
  std::string members;
  for (const auto& [key, value] : stored) {
    members += std::format(R"({}"{}":{})", members.empty() ? "" : ",", key, value);
  }
  return std::format(R"({{"type":"init","now":{},"node":"{}","nodes":[{}],"seed":{},)"
                     R"("election":[{},{}],"heartbeat":{},"stored":{{{}}},"directory":{}}})"
                     "\n",
                     now, nameOf(init.server), nodes, init.seed, init.electionMin, init.electionMax,
                     init.heartbeat, members, text::inQuotes(init.directory));
}

std::string messageLine(std::int64_t now, ServerId from, std::string_view body) {
  return std::format("{{\"type\":\"message\",\"now\":{},\"from\":\"{}\",\"body\":{}}}\n", now,
                     nameOf(from), body);
}

std::string timeLine(std::int64_t now) {
  return std::format("{{\"type\":\"time\",\"now\":{}}}\n", now);
}

std::string commandLine(std::int64_t now, std::uint64_t id, std::string_view command,
                        std::string_view client) {
  return std::format("{{\"type\":\"command\",\"now\":{},\"id\":{},\"command\":{}{}}}\n", now, id,
                     text::inQuotes(command),
                     client.empty() ? "" : ",\"client\":" + text::inQuotes(client));
}

std::string readKeyLine(std::int64_t now, std::uint64_t id, std::string_view key) {
  return std::format("{{\"type\":\"read\",\"now\":{},\"id\":{},\"key\":{}}}\n", now, id,
                     text::inQuotes(key));
}

std::string_view keyOf(std::string_view command) { return command.substr(0, command.find('=')); }

std::string_view valueOf(std::string_view command) {
  return command.substr(std::min(keyOf(command).size() + 1, command.size()));
}

}  // namespace raft::autograder
