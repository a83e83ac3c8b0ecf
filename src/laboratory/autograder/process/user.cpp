#include "autograder/process/user.h"

#include <array>

#include <pwd.h>

namespace raft::autograder {

std::optional<User> userNamed(const std::string& name) {
  passwd entry = {};
  passwd* found = nullptr;
  std::array<char, 16'384> strings = {};
  getpwnam_r(name.c_str(), &entry, strings.data(), strings.size(), &found);
  if (!found) return std::nullopt;
  return User{entry.pw_uid, entry.pw_gid};
}

// posix_spawn() cannot change the user, so setpriv of util-linux does.
std::vector<std::string> confined(std::vector<std::string> command,
                                  const Confinement& confinement) {
  if (const std::optional<User>& user = confinement.user) {
    command.insert(command.begin(), {"setpriv", "--reuid=" + std::to_string(user->id),
                                     "--regid=" + std::to_string(user->group), "--clear-groups",
                                     "--no-new-privs", "--"});
  }
  command.insert_range(command.begin(), confinement.sandbox);
  return command;
}

}  // namespace raft::autograder
