#include "serve/transfer/user_writer.h"

#include <algorithm>
#include <format>

#include "serve/transfer/limits.h"
#include "text/text.h"

namespace raft::serve::transfer {
namespace {

// An error of Redis may repeat the words of its command, which has the hashes of passwords.
std::string withoutHashes(const std::string& error) { return error.substr(0, error.find('#')); }

RespReply createUser(Remote& remote, const redis::acl::User& user, Words& created) {
  Words command = {"ACL", "SETUSER", user.name};
  command.append_range(redis::acl::canonicalWords(user.rules));
  created.push_back(user.name);
  remote.send(command);
  RespReply reply = remote.receive();
  if (!reply.isError()) return reply;
  if (reply.errorCode() != "ERR" && reply.errorCode() != "NOPERM") {
    remote.refuses("ACL SETUSER", reply);
  }
  created.pop_back();
  return reply;
}

}  // namespace

std::uint64_t writeUsers(Remote& remote, const redis::acl::Users& users, Words& created,
                         Progress& progress) {
  if (users.all().empty()) return 0;
  remote.send({"ACL", "USERS"});
  const RespReply present = remote.receive();
  std::uint64_t refused = 0;
  for (const redis::acl::UserPointer& user : users.all()) {
    progress.advance(0);
    const std::string name = text::quoted(user->name);
    if (std::ranges::contains(present.elements, user->name, &RespReply::text)) {
      progress.note(std::format("The target has a user {} already, which keeps its rules.", name));
      continue;
    }
    const RespReply reply = present.isError() ? present : createUser(remote, *user, created);
    if (!reply.isError() || ++refused > maxListedNames) continue;
    progress.note(std::format("Not copied: user {}. The target answers \"{}\". Create it there.",
                              name, withoutHashes(reply.text)));
  }
  return refused;
}

}  // namespace raft::serve::transfer
