#include "torment/control.h"

#include <algorithm>
#include <format>
#include <set>
#include <sstream>
#include <utility>

#include "text/text.h"
#include "torment/object_pool.h"

namespace raft::torment {
namespace {

using namespace std::chrono_literals;
using StringMap = std::map<std::string, std::string>;

// The fields of `INFO raft`. Empty without an answer.
StringMap raftInfoOf(const Testbed& testbed, std::size_t server, Duration timeout) {
  const std::optional<serve::RespReply> reply =
      callServer(testbed, server, {"INFO", "raft"}, timeout);
  return fieldsOfInfo(reply ? reply->text : "");
}

std::optional<MemberNumbers> agreedVoters(const Testbed& testbed) {
  std::vector<StringMap> views;
  MemberNumbers numbers;
  for (const std::size_t server : testbed.members()) {
    StringMap& view = views.emplace_back(raftInfoOf(testbed, server, 1s));
    if (view.empty()) return std::nullopt;
    numbers[server] = view["raft_id"];
  }
  for (StringMap& view : views) {
    if (view["raft_members"] != std::to_string(numbers.size())) return std::nullopt;
    for (const auto& [server, number] : numbers) {
      if (!view["raft_member" + number].contains("voter=1")) return std::nullopt;
    }
  }
  return numbers;
}

std::optional<StringMap> contentsAt(const Testbed& testbed, std::size_t server) {
  const std::optional<serve::RespReply> keys = callServer(testbed, server, {"KEYS", "*"}, 10s);
  if (!keys) return std::nullopt;
  constexpr std::size_t keysAtOnce = 10'000;
  StringMap contents;
  for (std::size_t first = 0; first < keys->elements.size(); first += keysAtOnce) {
    const std::size_t count = std::min(keysAtOnce, keys->elements.size() - first);
    serve::RespClient::Words command = {"MGET"};
    for (std::size_t i = 0; i < count; ++i) command.push_back(keys->elements[first + i].text);
    const std::optional<serve::RespReply> values = callServer(testbed, server, command, 10s);
    if (!values || values->elements.size() != count) return std::nullopt;
    for (std::size_t i = 0; i < count; ++i) {
      const serve::RespReply& value = values->elements[i];
      if (value.kind != serve::RespReply::Kind::Null) contents[command[i + 1]] = value.text;
    }
  }
  return contents;
}

// A key that differs. One may expire between the two reads, but it must not return.
std::optional<std::string> differenceOf(const StringMap& earlier, const StringMap& later) {
  for (const auto& [key, value] : later) {
    if (!earlier.contains(key) || earlier.at(key) != value) return key;
  }
  for (const auto& [key, value] : earlier) {
    if (!later.contains(key) && !key.starts_with(expiringPrefix)) return key;
  }
  return std::nullopt;
}

// Returns the contents of the first member, or the sentence about a difference, or no sentence if
// the run is aborted.
Result<StringMap> compareMembers(const Testbed& testbed, RunState& run) {
  const Servers members = testbed.members();
  std::optional<StringMap> first;
  for (const std::size_t server : members) {
    std::optional<StringMap> own;
    const auto read = [&] { return (own = contentsAt(testbed, server)).has_value(); };
    if (!run.await(letterOf(server) + " answers a read", read) || !own) return notDone({});
    if (!first) first = own;
    if (const std::optional<std::string> key = differenceOf(*first, *own)) {
      const auto valueIn = [&](const StringMap& all) {
        return all.contains(*key) ? text::quoted(all.at(*key)) : "missing";
      };
      return notDone(std::format("The members differ at the end: {} is {} at {}, and {} at {}.",
                                 text::quoted(*key), valueIn(*first), letterOf(members[0]),
                                 valueIn(*own), letterOf(server)));
    }
  }
  return first.value_or(StringMap());
}

// The command counts as adding data, and changes nothing.
bool acceptsData(const Testbed& testbed, std::size_t server) {
  return callServer(testbed, server, {"SET", "none", "", "XX"}).has_value();
}

}  // namespace

std::optional<serve::RespReply> callServer(const Testbed& testbed, std::size_t server,
                                           const serve::RespClient::Words& command,
                                           Duration timeout) {
  std::optional<serve::RespReply> reply = askServer(testbed, server, {command}, timeout);
  if (reply && reply->isError()) reply.reset();
  return reply;
}

std::optional<serve::RespReply> askServer(const Testbed& testbed, std::size_t server,
                                          const Commands& commands, Duration timeout) {
  if (!testbed.isListening(server)) return std::nullopt;
  const auto client = serve::RespClient::open({testbed.clientAddress(server)}, timeout);
  if (!client) return std::nullopt;
  for (const serve::RespClient::Words& command : commands) (*client)->send(command);
  Result<serve::RespReply> reply = (*client)->receive(timeout);
  for (std::size_t i = 1; i < commands.size() && reply; ++i) reply = (*client)->receive(timeout);
  return reply ? std::optional(std::move(*reply)) : std::nullopt;
}

StringMap fieldsOfInfo(const std::string& reply) {
  std::istringstream lines(reply);
  StringMap fields;
  for (std::string line; std::getline(lines, line);) {
    const std::size_t colon = line.find(':');
    if (colon == std::string::npos) continue;
    fields[line.substr(0, colon)] = text::trimmed(line.substr(colon + 1));
  }
  return fields;
}

bool isClusterWhole(const Testbed& testbed) {
  std::set<std::pair<std::string, std::string>> views;
  for (const std::size_t server : testbed.members()) {
    if (!callServer(testbed, server, {"DEL", "none"})) return false;
    StringMap info = raftInfoOf(testbed, server, 1s);
    if (text::parseCount(info["raft_leader"]).value_or(0) == 0) return false;
    views.emplace(info["raft_term"], info["raft_leader"]);
  }
  return views.size() == 1;
}

bool haveAllRoom(const Testbed& testbed) {
  return std::ranges::all_of(testbed.members(), [&](std::size_t server) {
    StringMap info = raftInfoOf(testbed, server, 1s);
    return !info.empty() && info["raft_problem"].empty() && acceptsData(testbed, server);
  });
}

std::optional<std::string> numberOf(const Testbed& testbed, std::size_t server) {
  const std::string number = raftInfoOf(testbed, server, 1s)["raft_id"];
  return text::parseCount(number).value_or(0) == 0 ? std::nullopt : std::optional(number);
}

std::optional<std::size_t> findLeader(const Testbed& testbed) {
  std::optional<std::size_t> leader;
  std::uint64_t highest = 0;
  for (const std::size_t server : testbed.members()) {
    StringMap info = raftInfoOf(testbed, server, 150ms);  // the member may be paused
    const std::uint64_t term = text::parseCount(info["raft_term"]).value_or(0);
    if (term > highest) leader.reset();
    highest = std::max(highest, term);
    if (term == highest && info["raft_role"] == "leader") leader = server;
  }
  return leader;
}

std::optional<MemberNumbers> awaitAgreedVoters(const Testbed& testbed, RunState& run) {
  std::optional<MemberNumbers> numbers;
  run.await("all members agree on the voters",
            [&] { return (numbers = agreedVoters(testbed)).has_value(); });
  return numbers;
}

// A write that timed out may still take effect between two reads. A new write at each member
// flushes those that it has accepted, and only a difference that persists is a failure.
std::optional<StringMap> awaitEqualContents(const Testbed& testbed, RunState& run) {
  constexpr int maxAttempts = 3;
  for (int attempt = 1;; ++attempt) {
    for (const std::size_t server : testbed.members()) {
      const auto write = [&] { return acceptsData(testbed, server); };
      if (!run.await(letterOf(server) + " takes a write", write)) return std::nullopt;
    }
    Result<StringMap> contents = compareMembers(testbed, run);
    if (contents) return std::move(*contents);
    if (run.isAborted()) return std::nullopt;
    if (attempt == maxAttempts) run.fail(contents.error().message);
  }
}

}  // namespace raft::torment
