#include "serve/transfer/user_reader.h"

#include <algorithm>
#include <format>
#include <ranges>
#include <utility>

#include "serve/transfer/differences.h"
#include "serve/transfer/limits.h"
#include "text/text.h"

namespace raft::serve::transfer {
namespace {

// Splits "user NAME RULE…". Only a selector has spaces, and applyRules() refuses its first word.
std::vector<std::string_view> wordsOfUser(std::string_view line) {
  std::vector<std::string_view> words;
  for (const auto word : std::views::split(line, ' ')) words.emplace_back(word.begin(), word.end());
  return words;
}

std::string withoutErrorCode(const std::string& reply) { return reply.substr(reply.find(' ') + 1); }

// Returns why the user cannot be added, or an empty string.
std::string addUser(redis::acl::Users& users, std::string_view name, redis::Args words) {
  if (const std::string error = redis::acl::checkUserName(name); !error.empty()) {
    return withoutErrorCode(error);
  }
  auto rules = redis::acl::applyRules({}, words);
  if (!rules) return withoutErrorCode(rules.error());
  // Such a user would open a cluster whose operator relies on --password-file.
  if (rules->isEnabled && rules->takesAnyPassword) {
    return "It needs no password (nopass). Give it one, or create it again with ACL SETUSER";
  }
  if (rules->isEnabled && rules->passwordHashes.empty()) {
    return "The source shows no password for it. Give it one, or import as the default user";
  }
  if (users.set(name, std::move(*rules))) return {};
  return std::format("A cluster has at most {} users", users.all().size());
}

bool allowsEverything(redis::Args words) {
  const auto has = [&](std::string_view word) { return std::ranges::count(words, word) != 0; };
  const auto limits = [](std::string_view word) {
    return word.starts_with('-') || word.starts_with("db=") || word.starts_with("reset");
  };
  return has("on") && has("~*") && has("+@all") && std::ranges::none_of(words, limits);
}

// A server with another format still gives its keys.
bool listsUsers(const RespReply& reply) {
  return !reply.elements.empty() && std::ranges::all_of(reply.elements, [](const RespReply& line) {
    return line.text.starts_with("user ");
  });
}

// For a source that refuses ACL LIST. Returns SourceUsers::leftOut.
std::string noteHiddenUsers(Remote& remote, Progress& progress) {
  remote.send({"ACL", "USERS"});
  const RespReply reply = remote.receive();
  Words names;
  for (const RespReply& user : reply.elements) {
    if (user.text != redis::acl::defaultUserName) names.push_back(text::quoted(user.text));
  }
  if (names.empty() && !reply.elements.empty()) return {};
  progress.note(std::format(
      "Not copied: {}. Allow ACL LIST at the source, or give --no-users and create them again "
      "(docs/server/users.md).",
      names.empty() ? "any users, since the source refuses ACL LIST and ACL USERS"
                    : "the users " + shortList(names)));
  return names.empty() ? "any users of the source" : text::counted(names.size(), "user");
}

void noteCopied(const redis::acl::Users& users, Progress& progress) {
  Words names;
  for (const redis::acl::UserPointer& user : users.all()) names.push_back(text::quoted(user->name));
  if (names.empty()) return;
  progress.note("Copied with their passwords: the users " + text::andList(names) +
                ". A new --password-file does not lock them out. To omit them, use --no-users.");
}

}  // namespace

SourceUsers readUsers(Remote& remote, bool copies, Progress& progress) {
  remote.send({"ACL", "LIST"});
  const RespReply reply = remote.receive();
  redis::acl::Users users;
  // A server without the command has no rules. One that denies it may limit `default`.
  users.ofDefault.isOff = remote.needsLogin() || reply.errorCode() == "NOPERM";
  if (!listsUsers(reply)) return {users, copies ? noteHiddenUsers(remote, progress) : ""};
  std::size_t leftOut = 0;
  for (const RespReply& line : reply.elements) {
    const std::vector<std::string_view> words = wordsOfUser(line.text);
    const bool isDefault = words[1] == redis::acl::defaultUserName;
    if (isDefault && !allowsEverything(words)) users.ofDefault.isOff = true;
    if (isDefault || !copies) continue;
    const std::string reason = addUser(users, words[1], redis::Args(words).subspan(2));
    if (reason.empty()) continue;
    if (++leftOut > maxListedNames) continue;
    progress.note(std::format("Not copied: user {}. {}.", text::quoted(words[1]), reason));
  }
  if (leftOut > maxListedNames) {
    progress.note("Not copied: " + text::counted(leftOut - maxListedNames, "more user") + ".");
  }
  noteCopied(users, progress);
  return {users, leftOut == 0 ? "" : text::counted(leftOut, "user")};
}

MachineVersion versionFor(const redis::acl::Users& users) {
  MachineVersion version =
      users.ofDefault.isOff ? redis::firstVersionWithLogouts : redis::firstVersionWithUsers;
  for (const redis::acl::UserPointer& user : users.all()) {
    const Words& rules = user->rules.commandRules;
    const std::vector<std::string_view> words(rules.begin(), rules.end());
    while (version < redis::latestVersion && !redis::acl::applyRules({}, words, version))
      ++version.value;
  }
  return version;
}

}  // namespace raft::serve::transfer
