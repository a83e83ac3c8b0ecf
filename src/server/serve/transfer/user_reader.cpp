#include "serve/transfer/user_reader.h"

#include <algorithm>
#include <format>
#include <ranges>
#include <utility>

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

void noteLimitsOfDefault(redis::Args words, Progress& progress) {
  const auto has = [&](std::string_view word) { return std::ranges::count(words, word) != 0; };
  const auto limits = [](std::string_view word) {
    return word.starts_with('-') || word.starts_with("db=") || word.starts_with("reset");
  };
  if (has("on") && has("~*") && has("+@all") && std::ranges::none_of(words, limits)) return;
  progress.note(std::format(
      "Not copied: the source {}. In the new cluster it may run everything, even FLUSHALL. "
      "Start the members with --password-file and --admin-password-file, give each client a named "
      "user, and run `ACL SETUSER default off` as the admin (docs/server/users.md).",
      has("on") ? "limits the user 'default'" : "has switched the user 'default' off"));
}

void noteCopied(const redis::acl::Users& users, Progress& progress) {
  Words names;
  for (const redis::acl::UserPointer& user : users.all()) names.push_back(text::quoted(user->name));
  if (names.empty()) return;
  progress.note("Copied with their passwords: the users " + text::andList(names) +
                ". A new --password-file does not lock them out. To omit them, use --no-users.");
}

}  // namespace

std::optional<redis::acl::Users> readUsers(Remote& remote, bool copies, Progress& progress) {
  remote.send({"ACL", "LIST"});
  const RespReply reply = remote.receive();
  if (reply.elements.empty()) return std::nullopt;
  redis::acl::Users users;
  std::size_t leftOut = 0;
  for (const RespReply& line : reply.elements) {
    const std::vector<std::string_view> words = wordsOfUser(line.text);
    // A server with another format still gives its keys.
    if (words.size() < 2 || words[0] != "user") return std::nullopt;
    const bool isDefault = words[1] == redis::acl::defaultUserName;
    if (isDefault) noteLimitsOfDefault(words, progress);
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
  return users;
}

MachineVersion versionFor(const redis::acl::Users& users) {
  MachineVersion version = redis::firstVersionWithUsers;
  for (const redis::acl::UserPointer& user : users.all()) {
    const Words& rules = user->rules.commandRules;
    const std::vector<std::string_view> words(rules.begin(), rules.end());
    while (version < redis::latestVersion && !redis::acl::applyRules({}, words, version))
      ++version.value;
  }
  return version;
}

}  // namespace raft::serve::transfer
