#include "serve/transfer/user_writer.h"

#include <algorithm>
#include <format>
#include <ranges>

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

// Takes the reply to ACL LIST. Redis may list the rules for commands in another form.
bool listsAlike(const RespReply& list, const redis::acl::User& user) {
  return std::ranges::any_of(list.elements, [&](const RespReply& line) {
    std::vector<std::string_view> words;
    for (const auto word : std::views::split(line.text, ' ')) words.emplace_back(word);
    if (words.size() < 2 || words[1] != user.name) return false;
    auto rules = redis::acl::applyRules({}, redis::Args(words).subspan(2));
    if (!rules) return false;
    rules->beginsWithAllCommands = user.rules.beginsWithAllCommands;
    rules->commandRules = user.rules.commandRules;
    return *rules == user.rules;
  });
}

}  // namespace

std::uint64_t writeUsers(Remote& remote, const redis::acl::Users& users, Words& created,
                         Progress& progress) {
  if (users.all().empty()) return 0;
  remote.send({"ACL", "USERS"});
  const RespReply present = remote.receive();
  remote.send({"ACL", "LIST"});
  const RespReply list = remote.receive();
  std::uint64_t refused = 0;
  for (const redis::acl::UserPointer& user : users.all()) {
    progress.advance(0);
    const std::string name = text::quoted(user->name);
    if (std::ranges::contains(present.elements, user->name, &RespReply::text)) {
      if (listsAlike(list, *user) || ++refused > maxListedNames) continue;
      progress.note(std::format(
          "Not copied: the target has a user {} already, whose rules differ or are hidden.", name));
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
