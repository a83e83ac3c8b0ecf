#include "serve/member/operations.h"

#include "redis/protocol/words.h"
#include "serve/admin/status_text.h"
#include "serve/json.h"
#include "serve/limits.h"
#include "serve/member/backup_streams.h"

namespace raft::serve {
namespace {

void replyWithError(const AdminOperation& operation, std::string_view error) {
  operation.finish([&](redis::Reply& reply) { reply.error(error); });
}

void replyWithStatus(const AdminOperation& operation) {
  const std::vector<std::string>& words = operation.words;
  const bool asJson = words.size() == 3 && redis::equalsIgnoreCase(words[2], "json");
  if (words.size() > 2 && !asJson) return replyWithError(operation, redis::syntaxError);
  const Status status = operation.member.status();
  operation.finish([&](redis::Reply& reply) {
    reply.verbatim("txt", asJson ? toAsciiJson(statusAsJson(status)) : statusAsText(status));
  });
}

Callback<ServerId> replyWithMember(const AdminOperation& operation) {
  return [operation](const Result<ServerId>& id) {
    if (!id) return operation.fail(id.error());
    operation.finish([&](redis::Reply& reply) { reply.integer(id->value); });
  };
}

Callback<> replyWithOk(const AdminOperation& operation) {
  return [operation](const Result<>& done) {
    if (!done) return operation.fail(done.error());
    operation.finish([](redis::Reply& reply) { reply.ok(); });
  };
}

// If the operand is invalid, it replies with an error and returns nothing.
std::optional<ServerId> memberOperand(const AdminOperation& operation) {
  const std::int64_t number = redis::parseInteger(operation.words[2]).value_or(0);
  if (operation.words.size() == 3 && number >= 1 && number <= ServerSet::maxServers) {
    return static_cast<std::uint32_t>(number);
  }
  replyWithError(operation, "ERR Expected the ID of one member, as the status shows it.");
  return std::nullopt;
}

// The same for a peer address. While members move, two may be listed at one.
std::optional<ServerId> addressOperand(const AdminOperation& operation) {
  std::vector<MemberStatus> members = operation.member.status().members;
  std::erase_if(members, [&](const MemberStatus& it) { return it.address != operation.words[2]; });
  if (members.size() == 1) return members[0].id;
  replyWithError(
      operation,
      members.empty()
          ? "ERR No member has that peer address. See the column `address` of the status."
          : "ERR Several members have that address. Give the ID of one.");
  return std::nullopt;
}

template <auto Change>
void changeMember(const AdminOperation& operation) {
  const bool isAddress = operation.words[2].contains(':');
  if (const auto id = isAddress ? addressOperand(operation) : memberOperand(operation))
    (operation.member.*Change)(*id, replyWithOk(operation), {});
}

void transferLeadership(const AdminOperation& operation) {
  const bool isToAny = operation.words.size() == 2;
  const std::optional<ServerId> to = isToAny ? std::nullopt : memberOperand(operation);
  if (isToAny || to) operation.member.transfer(to, replyWithMember(operation), {});
}

void failOver(const AdminOperation& operation) {
  const auto done = [reply = replyWithOk(operation)](const Result<ServerId>& leader) {
    reply(leader ? Result<>() : std::unexpected(leader.error()));
  };
  operation.member.transfer(std::nullopt, done, {});
}

void saveSnapshot(const AdminOperation& operation) {
  const auto done = [operation](const Result<Index>& index) {
    if (!index) return operation.fail(index.error());
    const auto number = static_cast<std::int64_t>(index->value);
    operation.finish([number](redis::Reply& reply) { reply.integer(number); });
  };
  operation.member.snapshot(done, snapshotTimeout);
}

}  // namespace

void AdminOperation::fail(const Error& error) const {
  const char* code = error.kind == Error::Kind::Unknown ? "UNKNOWN "
                     : answeringLeader(member.status()) ? "ERR "
                                                        : "CLUSTERDOWN ";
  replyWithError(*this, code + error.message);
}

void execute(const AdminOperation& operation) {
  const std::string& verb = operation.words[1];
  if (verb == "status") return replyWithStatus(operation);
  if (verb == "add")
    return operation.member.add(operation.words[2], replyWithMember(operation), {});
  if (verb == "remove") return changeMember<&runtime::Member::remove>(operation);
  if (verb == "promote") return changeMember<&runtime::Member::promote>(operation);
  if (verb == "transfer") return transferLeadership(operation);
  if (verb == "failover") return failOver(operation);
  if (verb == "snapshot") return saveSnapshot(operation);
  if (verb == "settime") return operation.member.setTime(replyWithOk(operation), setTimeTimeout);
  if (verb == "backup") return operation.backups.execute(operation);
  replyWithError(operation, redis::syntaxError);
}

}  // namespace raft::serve
