// Reads the lines that a program writes.
#include "autograder/process/protocol.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <format>
#include <utility>

#include "autograder/process/json_slice.h"
#include "text/text.h"

namespace raft::autograder {
namespace {

// The value for an error message: escaped and cut, but without added quotes.
std::string shownJson(JsonSlice value) {
  if (value.isMissing()) return "missing";
  const std::string quoted = text::quoted(value.text());
  return quoted.substr(1, quoted.size() - 2);
}

std::string invalidValueError(std::string_view where, std::string_view key, JsonSlice value,
                              std::string_view expected) {
  return std::format("wrote a `{}` whose `{}` is {}: expected {}", where, key, shownJson(value),
                     expected);
}

// Go writes an empty collection as null, and Lua and PHP cannot tell a list from an object.
bool isEmptyCollection(JsonSlice value) {
  if (!value.isObject() && !value.isArray()) return value.text() == "null";
  return value.text().find_first_not_of(" \t\r", 1) == value.text().size() - 1;
}

// Reads a list of terms, or a list of entries that each have a `term`.
std::optional<Terms> termsIn(JsonSlice list) {
  if (!list.isArray() && !isEmptyCollection(list)) return std::nullopt;
  const std::vector<JsonSlice> entries = list.parts();
  Terms terms;
  terms.reserve(entries.size());
  for (const JsonSlice entry : entries) {
    const auto term = countIn(entry.isObject() ? JsonMembers(entry)["term"] : entry);
    if (!term) return std::nullopt;
    terms.push_back(*term);
  }
  return terms;
}

std::optional<ServerId> serverIn(JsonSlice value, std::uint32_t servers) {
  const std::string name = value.string();
  for (std::uint32_t server = 1; server <= servers; ++server) {
    if (name == nameOf(server)) return server;
  }
  return std::nullopt;
}

std::string namesOfServers(std::uint32_t servers) {
  std::vector<std::string> names;
  for (std::uint32_t server = 1; server <= servers; ++server) {
    names.push_back(text::inQuotes(nameOf(server)));
  }
  return text::orList(names);
}

// The letters of a string, in lower case.
std::string lettersIn(JsonSlice value) {
  std::string letters;
  for (const char c : value.string()) {
    if (c >= 'A' && c <= 'Z') letters += static_cast<char>(c - 'A' + 'a');
    if (c >= 'a' && c <= 'z') letters += c;
  }
  return letters;
}

// The role that is named last, as in "LeaderElection.FOLLOWER".
std::optional<RoleName> roleIn(JsonSlice value) {
  static constexpr std::array<std::pair<std::string_view, RoleName>, 6> words = {{
      {"follower", RoleName::Follower},
      {"leader", RoleName::Leader},
      {"precandidate", RoleName::Follower},
      {"candidate", RoleName::Candidate},
      {"prevote", RoleName::Follower},
      {"learner", RoleName::Follower},
  }};
  for (std::string letters = lettersIn(value); !letters.empty(); letters.pop_back()) {
    for (const auto& [word, role] : words) {
      if (letters.ends_with(word)) return role;
    }
  }
  return std::nullopt;
}

// Reads the keys of an RPC of Figure 2, and keeps the first format error.
class RpcReader {
 public:
  RpcReader(const JsonMembers& body, Rpc::Kind kind) : body_(body), rpc_{.kind = kind} {
    rpc_.term = count("term");
  }

  Rpc requestVote() {
    expect("candidateId", !body_["candidateId"].isMissing(), "a name");
    rpc_.logIndex = count("lastLogIndex");
    rpc_.logTerm = count("lastLogTerm");
    return std::move(rpc_);
  }

  Rpc appendEntries() {
    expect("leaderId", !body_["leaderId"].isMissing(), "a name");
    rpc_.logIndex = count("prevLogIndex");
    rpc_.logTerm = count("prevLogTerm");
    std::optional<Terms> entries = termsIn(body_["entries"]);
    expect("entries", entries.has_value(), "a list of entries that have a `term`");
    if (entries) rpc_.entries = std::move(*entries);
    rpc_.leaderCommit = count("leaderCommit");
    return std::move(rpc_);
  }

  Rpc response(std::string_view key) {
    rpc_.accepted = body_[key].text() == "true";
    expect(key, rpc_.accepted || body_[key].text() == "false", "true or false");
    if (rpc_.kind == Rpc::Kind::AppendResponse && !body_["matchIndex"].isMissingOrNull()) {
      // The matchIndex of a refusal promises nothing, and is often -1.
      rpc_.matchIndex = rpc_.accepted ? count("matchIndex") : countIn(body_["matchIndex"]);
    }
    return std::move(rpc_);
  }

 private:
  void expect(std::string_view key, bool holds, std::string_view expected) {
    if (holds || !rpc_.formatError.empty()) return;
    const JsonSlice value = body_[key];
    rpc_.formatError = value.isMissing() ? std::format("has no `{}`", key)
                                         : std::format("has {} as `{}` instead of {}",
                                                       shownJson(value), key, expected);
  }

  std::uint64_t count(std::string_view key) {
    const std::optional<std::uint64_t> value = countIn(body_[key]);
    expect(key, value.has_value(), "a whole number from 0");
    return value.value_or(0);
  }

  const JsonMembers& body_;
  Rpc rpc_;
};

std::optional<Rpc> rpcIn(JsonSlice value) {
  using enum Rpc::Kind;
  const JsonMembers body(value);
  const std::string type = body["type"].string();
  if (type == "RequestVote") return RpcReader(body, RequestVote).requestVote();
  if (type == "RequestVoteResponse") return RpcReader(body, VoteResponse).response("voteGranted");
  if (type == "AppendEntries") return RpcReader(body, AppendEntries).appendEntries();
  if (type == "AppendEntriesResponse") return RpcReader(body, AppendResponse).response("success");
  return std::nullopt;
}

// Whether a string at the top of the body names a snapshot, or the body's only key does.
bool isNamedSnapshot(JsonSlice body) {
  if (!body.text().contains("nap") && !body.text().contains("NAP")) return false;
  const std::vector<JsonSlice> parts = body.parts();
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const bool isOneOfManyKeys = body.isObject() && i % 2 == 0 && parts.size() > 2;
    if (!isOneOfManyKeys && lettersIn(parts[i]).contains("snap")) return true;
  }
  return false;
}

// A value of the state machine. A program may have turned it into a number.
std::string valueIn(JsonSlice value) {
  return value.isString() ? value.string() : std::string(value.text());
}

// Each of these reads one type of line, and returns what is wrong with it.

std::string readReadyLine(const JsonMembers& line, Answer& answer) {
  Ready ready = answer.ready.value_or(Ready{});
  if (const JsonSlice election = line["election"]; !election.isMissingOrNull()) {
    const std::vector<JsonSlice> ends = election.parts();
    const bool isPair = election.isArray() && ends.size() == 2;
    const double first = isPair ? ends[0].number().value_or(0) : 0;
    const double second = isPair ? ends[1].number().value_or(0) : 0;
    const double longest = std::max(first, second);
    if (std::min(first, second) <= 0 || longest < 1 ||
        longest > static_cast<double>(maxElectionTimeout.count())) {
      return invalidValueError(
          "ready", "election", election,
          std::format("the shortest and the longest timeout in milliseconds, such as "
                      "[150,300], the longest from 1 to {}",
                      maxElectionTimeout.count()));
    }
    ready.longestTimeout = Duration(std::llround(longest * 1000));
    ready.shortestTimeout = Duration(std::llround(std::min(first, second) * 1000));
  }
  ready.paperMessages |= lettersIn(line["messages"]) == "paper";
  ready.reusable |= line["reusable"].text() == "true";
  ready.orderedLinks |= lettersIn(line["links"]) == "ordered";
  ready.parts.snapshots |= line["snapshots"].text() == "true";
  ready.parts.clients |= line["clients"].text() == "true";
  const std::string clerks = line["clerks"].string();
  if (clerks == "appends") ready.parts.clerks = Parts::Clerks::Appends;
  if (clerks == "versions") ready.parts.clerks = Parts::Clerks::Versions;
  ready.parts.serviceSnapshots |= line["serviceSnapshots"].text() == "true";
  answer.ready = ready;
  return {};
}

std::string readSendLine(const JsonMembers& line, std::uint32_t servers, Answer& answer) {
  const std::optional<ServerId> to = serverIn(line["to"], servers);
  if (!to) return invalidValueError("send", "to", line["to"], namesOfServers(servers));
  const JsonSlice body = line["body"];
  if (body.isMissing())
    return invalidValueError("send", "body", body, "the message, as any JSON value");
  answer.lines.emplace_back(
      SendLine{*to, std::string(body.text()), rpcIn(body), isNamedSnapshot(body)});
  return {};
}

// Normalises the escapes in a key. A key that is no valid Unicode stays as the program wrote it.
std::string storeKeyIn(JsonSlice key) {
  std::string characters = key.string();
  const std::string_view written = key.text().substr(1, key.text().size() - 2);
  if (characters == written) return characters;
  const std::string spelled = text::inQuotes(characters);
  return spelled.substr(1, spelled.size() - 2);
}

std::string readStoreLine(const JsonMembers& line, Answer& answer) {
  const JsonSlice set = line["set"];
  if (!set.isObject() && !isEmptyCollection(set)) {
    return invalidValueError("store", "set", set, R"(an object such as {"term":2})");
  }
  StoreLine store;
  const std::vector<JsonSlice> parts = set.parts();
  for (std::size_t i = 0; i < parts.size(); i += 2) {
    store.set[storeKeyIn(parts[i])] = parts[i + 1].text();
  }
  answer.lines.emplace_back(std::move(store));
  return {};
}

std::string readAppliedLine(const JsonMembers& line, Answer& answer) {
  if (!line["command"].isString()) return {};
  const std::optional<std::int64_t> index = line["index"].integer();
  if (!index) return invalidValueError("applied", "index", line["index"], "a whole number");
  answer.lines.emplace_back(AppliedLine{*index, line["command"].string()});
  return {};
}

std::string readReplyLine(const JsonMembers& line, Answer& answer) {
  const JsonSlice id = line["id"];
  const std::optional<double> number = id.number();
  if (!number || std::floor(*number) != *number) {
    return invalidValueError("reply", "id", id, "the `id` of a command");
  }
  ReplyLine reply{countIn(id).value_or(UINT64_MAX)};  // which no command has
  if (!line["value"].isMissingOrNull()) reply.value = valueIn(line["value"]);
  answer.lines.emplace_back(std::move(reply));
  return {};
}

std::string readRestoredLine(const JsonMembers& line, Answer& answer) {
  const std::optional<std::int64_t> index = line["index"].integer();
  if (!index) return invalidValueError("restored", "index", line["index"], "a whole number");
  const JsonSlice state = line["state"];
  if (!state.isObject() && !isEmptyCollection(state)) {
    return invalidValueError("restored", "state", state, R"(the keys' values, such as {"x":"7"})");
  }
  RestoredLine restored{*index};
  const std::vector<JsonSlice> parts = state.parts();
  for (std::size_t i = 0; i < parts.size(); i += 2) {
    restored.state[parts[i].string()] = valueIn(parts[i + 1]);
  }
  answer.lines.emplace_back(std::move(restored));
  return {};
}

std::string readReportedSnapshot(const JsonMembers& reported, ReportedState& state) {
  for (auto [key, member] : {std::pair("snapshotIndex", &state.snapshotIndex),
                             std::pair("snapshotTerm", &state.snapshotTerm)}) {
    if (reported[key].isMissingOrNull()) continue;
    *member = countIn(reported[key]);
    if (!*member) return invalidValueError("state", key, reported[key], "a whole number from 0");
  }
  return {};
}

std::string readReportedVote(JsonSlice vote, std::uint32_t servers, ReportedState& state) {
  if (vote.isMissing()) return {};
  const bool isNobody = vote.isMissingOrNull() || vote.text() == "false" || vote.text() == R"("")";
  state.votedFor = isNobody ? ServerId(0) : serverIn(vote, servers);
  if (state.votedFor) return {};
  return invalidValueError("state", "votedFor", vote,
                           "null for nobody, or " + namesOfServers(servers));
}

std::string readReportedState(const JsonMembers& reported, std::uint32_t servers,
                              ReportedState& state) {
  if (const JsonSlice role = reported["role"]; !role.isMissingOrNull()) {
    state.role = roleIn(role);
    if (!state.role) {
      return invalidValueError("state", "role", role, R"("follower", "candidate" or "leader")");
    }
  }
  if (const JsonSlice term = reported["term"]; !term.isMissingOrNull()) {
    state.term = countIn(term);
    if (!state.term) return invalidValueError("state", "term", term, "a whole number from 0");
  }
  if (const JsonSlice log = reported["log"]; !log.isMissing()) {
    std::optional<Terms> terms = termsIn(log);
    if (!terms)
      return invalidValueError("state", "log", log, "the entries' terms, such as [1,1,2]");
    state.log = std::make_shared<const Terms>(std::move(*terms));
  }
  if (const JsonSlice committed = reported["committed"]; !committed.isMissingOrNull()) {
    state.committed = countIn(committed);
    if (!state.committed) {
      return invalidValueError("state", "committed", committed,
                               "the number of committed entries, which is 0 at first");
    }
  }
  return readReportedVote(reported["votedFor"], servers, state);
}

std::string readDoneLine(const JsonMembers& line, Dialect dialect, Answer& answer) {
  std::optional<double> wake;
  if (const JsonSlice value = line["wake"]; !value.isMissingOrNull()) {
    wake = value.number();
    if (!wake) return invalidValueError("done", "wake", value, "a time in milliseconds, or null");
    wake = std::clamp(*wake, 0.0, static_cast<double>(maxWake.count()));
  }
  const JsonSlice reported = line["state"];
  if (!reported.isObject() && !reported.isMissing() && !isEmptyCollection(reported)) {
    return invalidValueError("done", "state", reported,
                             R"(an object such as {"role":"leader","term":2})");
  }
  ReportedState state;
  const JsonMembers members(reported);
  std::string problem = readReportedState(members, dialect.servers, state);
  if (problem.empty() && dialect.parts.snapshots) problem = readReportedSnapshot(members, state);
  if (!problem.empty()) return problem;
  answer.wake = wake;
  answer.state = std::move(state);
  answer.done = true;
  return {};
}

// Nothing if the line has no type of the protocol.
std::optional<std::string> readTypedLine(const JsonMembers& line, Dialect dialect, Answer& answer) {
  const std::string type = line["type"].string();
  if (type == "done") return readDoneLine(line, dialect, answer);
  if (type == "send") return readSendLine(line, dialect.servers, answer);
  if (type == "store") return readStoreLine(line, answer);
  if (type == "applied") return readAppliedLine(line, answer);
  if (type == "reply") return readReplyLine(line, answer);
  if (type == "ready") return readReadyLine(line, answer);
  if (type == "abort" && line["cause"].isString()) {
    answer.abortCause = line["cause"].string().substr(0, maxPrintedLineBytes);
    return "";
  }
  if (type == "restored" && dialect.parts.snapshots) return readRestoredLine(line, answer);
  return std::nullopt;
}

std::string whyLineIsNoJson(std::string_view line, std::size_t offset) {
  const std::string_view rest = line.substr(offset);
  std::string cause =
      std::format("at byte {} it continues with {}", offset + 1, text::quoted(rest));
  if (rest.empty()) cause = "it ends too early; write each object on one line";
  if (rest.starts_with("{\"")) cause += "; end each object with a line break";
  for (const std::string_view word : {"NaN", "nan", "Inf", "inf", "+Inf"}) {
    if (rest.starts_with(word)) cause = "JSON has no NaN and no Infinity; write null instead";
  }
  return std::format("wrote the line {}, which is no JSON: {}", text::quoted(line), cause);
}

}  // namespace

std::string readLine(std::string_view line, Dialect dialect, Answer& answer) {
  if (line.starts_with("{\"")) {
    if (line.ends_with('\r')) line.remove_suffix(1);
    if (const auto offset = findJsonSyntaxError(line)) return whyLineIsNoJson(line, *offset);
    if (auto problem = readTypedLine(JsonMembers(JsonSlice(line)), dialect, answer)) {
      answer.text.append(line) += '\n';
      return std::move(*problem);
    }
  }
  keepPrinted(line, answer.printed);
  return {};
}

// The lines that the grader writes.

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
                     R"("election":[{},{}],"heartbeat":{},"stored":{{{}}},"directory":{}{}}})"
                     "\n",
                     now, nameOf(init.server), nodes, init.seed, init.electionMin, init.electionMax,
                     init.heartbeat, members, text::inQuotes(init.directory),
                     init.labPart.empty() ? "" : ",\"part\":" + text::inQuotes(init.labPart));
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
