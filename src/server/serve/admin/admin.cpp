// The subcommand `admin`: it sends RAFT commands to a running member.
#include "serve/admin/admin.h"

#include <algorithm>
#include <array>
#include <cstdio>
#include <format>

#include "serve/admin/target.h"
#include "serve/flags/subcommand.h"
#include "serve/json.h"
#include "serve/limits.h"
#include "text/text.h"

namespace raft::serve {
namespace {

constexpr const char* adminFooter = R"(
Verbs:
  status            each member's role, term, lag, disk and version; needs no quorum
  add HOST:PORT     add the member with this peer address, started with --wait-for-add
  remove ID         remove a member permanently; its peer address HOST:PORT works, too
  promote ID        give a standby a vote, permanently; its peer address works, too
  transfer [ID]     transfer leadership to that member, or to the best follower
  backup FILE       save all data, for `raftlab restore`; - is standard output
  snapshot          take a snapshot on this member, so that it restarts faster
  set-time          reset the cluster time to the system clocks; keys keep their remaining TTL

Examples:
  raftlab admin status
  raftlab admin --server db2:7001 --password-file password --tls-ca ca.pem remove 3
  raftlab admin --settings /etc/raftlab/raftlab.conf backup monday.backup

More: docs/server/operating.md.
Exit codes: 0 done, 1 rejected, or a status without a leader or with a problem, 2 a bad flag or no
connection, 3 unknown outcome: it may still take effect.)";

constexpr int exitUnknown = 3;

// The number that a member has sent or accepted. Other text gives 0.
Json jsonNumber(const std::string& digits) { return text::parseCount(digits).value_or(0); }

// Returns the exit code.
int printLine(const std::string& line) {
  const bool isWritten = std::puts(line.c_str()) >= 0 && std::fflush(stdout) == 0;
  return isWritten ? exitSuccess : reportBadInput("cannot write the output");
}

int statusVerb(const AdminContext& admin) {
  const Result<RespReply> json = admin.call({"RAFT", "STATUS", "JSON"});
  const Result<RespReply> shown = json && !admin.json ? admin.call({"RAFT", "STATUS"}) : json;
  if (!shown) return admin.fail(shown.error());
  std::string lines;
  for (std::string_view rest = shown->text; !rest.empty();) {
    const std::size_t end = std::min(rest.find('\n'), rest.size());
    lines += (lines.empty() ? "" : "\n") + text::printable(rest.substr(0, end));
    rest.remove_prefix(std::min(end + 1, rest.size()));
  }
  const auto status = Json::parse(json->text, nullptr, false);
  const auto has = [&](const char* key) { return status.contains(key) && !status[key].is_null(); };
  const int code = printLine(lines);
  return has("leader") && !has("problem") ? code : exitFailure;
}

// Those of the status that have this value. None if it cannot be read.
std::vector<Json> membersWith(const AdminContext& admin, const char* field, const Json& value) {
  const Result<RespReply> reply = admin.call({"RAFT", "STATUS", "JSON"});
  const auto status = Json::parse(reply ? reply->text : "", nullptr, false);
  if (!status.contains("members")) return {};
  std::vector<Json> found;
  for (const Json& member : status["members"]) {
    if (member.contains("id") && member.value(field, Json()) == value) found.push_back(member);
  }
  return found;
}

// A repeated RAFT ADD waits for the same change, and a large state takes many timeouts.
int addVerb(const AdminContext& admin) {
  const RespClient::Words command = {"RAFT", "ADD", admin.operands[0]};
  Result<RespReply> id = admin.call(command);
  while (!id && id.error().code == Error::Code::ChangeInProgress && !isStopRequested()) {
    printError(text::printable(id.error().message) + " Still waiting; Ctrl-C ends only the wait.");
    id = admin.call(command);
  }
  if (!id) return admin.fail(id.error());
  const bool isStandby =
      std::ranges::any_of(membersWith(admin, "standby", true),
                          [&](const Json& it) { return it["id"] == jsonNumber(id->text); });
  return admin.succeed(std::format("{} is member {}, {}.", command[2], id->text,
                                   isStandby ? "a standby" : "and votes"),
                       {{"added", jsonNumber(id->text)}});
}

// The result names the number. Returns the operand itself unless it is the address of exactly one
// member.
std::string memberNumberOf(const AdminContext& admin, const std::string& operand) {
  if (!operand.contains(':')) return operand;
  const std::vector<Json> members = membersWith(admin, "address", operand);
  return members.size() == 1 ? members[0]["id"].dump() : operand;
}

int promoteVerb(const AdminContext& admin) {
  const std::string id = memberNumberOf(admin, admin.operands[0]);
  const Result<RespReply> promoted = admin.call({"RAFT", "PROMOTE", id});
  if (!promoted) return admin.fail(promoted.error());
  return admin.succeed(std::format("Member {} votes.", id), {{"promoted", jsonNumber(id)}});
}

int removeVerb(const AdminContext& admin) {
  const std::string id = memberNumberOf(admin, admin.operands[0]);
  const Result<RespReply> removed = admin.call({"RAFT", "REMOVE", id});
  if (!removed) return admin.fail(removed.error());
  return admin.succeed(std::format("Member {} is removed.", id), {{"removed", jsonNumber(id)}});
}

int transferVerb(const AdminContext& admin) {
  RespClient::Words command = {"RAFT", "TRANSFER"};
  command.insert(command.end(), admin.operands.begin(), admin.operands.end());
  const Result<RespReply> leader = admin.call(command);
  if (!leader) return admin.fail(leader.error());
  return admin.succeed(std::format("Member {} leads.", leader->text),
                       {{"leader", jsonNumber(leader->text)}});
}

int snapshotVerb(const AdminContext& admin) {
  const Result<RespReply> index = admin.call({"RAFT", "SNAPSHOT"});
  if (!index) return admin.fail(index.error());
  return admin.succeed(std::format("This member has a snapshot up to entry {}.", index->text),
                       {{"snapshot", jsonNumber(index->text)}});
}

int setTimeVerb(const AdminContext& admin) {
  const Result<RespReply> set = admin.call({"RAFT", "SETTIME"});
  if (!set) return admin.fail(set.error());
  return admin.succeed("The cluster's time matches the clocks of a majority.", {{"timeSet", true}});
}

struct Verb {
  std::string_view name;
  std::string_view operand;  // in brackets if it is optional
  int (*run)(const AdminContext&);
};

constexpr auto adminVerbs = std::to_array<Verb>({
    {"status", "", statusVerb},
    {"add", "HOST:PORT", addVerb},
    {"remove", "ID or HOST:PORT", removeVerb},
    {"promote", "ID or HOST:PORT", promoteVerb},
    {"transfer", "[ID]", transferVerb},
    {"backup", "FILE", backupVerb},
    {"snapshot", "", snapshotVerb},
    {"set-time", "", setTimeVerb},
});

Result<Verb> parseVerb(const std::vector<std::string>& words) {
  std::vector<std::string> names;
  names.reserve(adminVerbs.size());
  for (const Verb& verb : adminVerbs) names.emplace_back(verb.name);
  if (words.empty()) return notDone("`admin` needs one of: " + text::orList(names));
  const auto* verb = std::ranges::find(adminVerbs, words[0], &Verb::name);
  if (verb == adminVerbs.end()) {
    return notDone("`admin` has no verb " + text::quoted(words[0]) +
                   text::suggestion(words[0], names, "one of: " + text::orList(names)));
  }
  const std::size_t maxWords = verb->operand.empty() ? 1 : 2;
  const std::size_t minWords = verb->operand.starts_with('[') ? 1 : maxWords;
  if (words.size() >= minWords && words.size() <= maxWords) return *verb;
  return notDone(
      std::format("`{}` takes {}", verb->name, maxWords == 1 ? "nothing more" : verb->operand));
}

struct AdminFlags {
  TargetFlags target = {};
  bool json = false;
  std::vector<std::string> words = {};
};

// Connects, and checks with PING that the member accepts commands.
Result<std::unique_ptr<RespClient>> connectAsAdmin(const RespClientOptions& target) {
  auto client = RespClient::open(target, adminTimeout);
  const Result<RespReply> pong =
      client ? (*client)->call({"PING"}, adminTimeout) : std::unexpected(client.error());
  // An operator needs a member most while it loads, or cannot serve.
  if (pong &&
      (!pong->isError() || pong->errorCode() == "LOADING" || pong->errorCode() == "CLUSTERDOWN"))
    return client;
  if (pong && pong->errorCode() == "NOAUTH") {
    return notDone(target.address + " needs a password. Give --password-file.");
  }
  if (pong) return notDone(target.address + " answers: " + pong->text);
  if (pong.error().code != Error::Code::Unreachable) return notDone(pong.error().message);
  return notDone(pong.error().message +
                 " --server must name the --listen of a running member; if that has TLS, give "
                 "--tls-ca.");
}

// Redis has one error code for an unknown command and for a refusal, but no section `raft` in INFO.
bool lacksRaft(RespClient& server) {
  const Result<RespReply> info = server.call({"INFO", "raft"}, adminTimeout);
  return info && !info->isError() && info->text.empty();
}

int runAdmin(const AdminFlags& flags) {
  const Result<Verb> verb = parseVerb(flags.words);
  if (!verb) return reportBadInput(verb.error().message);
  const Result<RespClientOptions> target = resolveTarget(flags.target);
  if (!target) return reportBadInput(target.error().message);
  catchStopSignals();
  const auto client = connectAsAdmin(*target);
  const int code =
      client ? verb->run({**client, {flags.words.begin() + 1, flags.words.end()}, flags.json})
             : reportBadInput(client.error().message);
  return code != exitSuccess && isStopRequested() ? exitInterrupted : code;
}

}  // namespace

Result<RespReply> AdminContext::call(const RespClient::Words& command) const {
  Result<RespReply> reply = server.call(command, adminTimeout);
  if (!reply || !reply->isError()) return reply;
  const std::string why = reply->text.substr(reply->text.find(' ') + 1);
  if (reply->errorCode() == "UNKNOWN") return unknown(Error::Code::ChangeInProgress, why);
  if (reply->errorCode() == "ERR" && lacksRaft(server))
    return notDone("This server has no command RAFT.");
  return notDone(why);
}

int AdminContext::succeed(const std::string& sentence, const Json& object) const {
  return printLine(json ? toAsciiJson(object) : sentence);
}

int AdminContext::fail(const Error& error) const {
  const bool mayHappen = error.kind == Error::Kind::Unknown;
  if (json) {
    printLine(toAsciiJson({{"error", error.message}, {"mayHappen", mayHappen}}));
  } else {
    printError(error.message);
  }
  return mayHappen ? exitUnknown : exitFailure;
}

Subcommand adminSubcommand() {
  const auto flags = std::make_shared<AdminFlags>();
  std::vector<Flag> all = targetFlags(flags->target);
  all.push_back(
      switchFlag("json", flags->json, "Print the result or the error as one JSON object"));
  return {.name = "admin",
          .summary = "Show a cluster's status, change its membership, or back it up",
          .footer = adminFooter,
          .flags = all,
          .run = [flags] { return runAdmin(*flags); },
          .operands = &flags->words,
          .takesDash = true};
}

}  // namespace raft::serve
