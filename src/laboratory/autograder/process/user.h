// What keeps the graded program from the grader's files: another user, a sandbox, or both.
#pragma once
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include <sys/types.h>

namespace raft::autograder {

struct User {
  uid_t id;
  gid_t group;
};

std::optional<User> userNamed(const std::string& name);

struct Confinement {
  std::optional<User> user = {};          // requires that the grader is root
  std::vector<std::string> sandbox = {};  // a command that runs the words after it; empty: none
  std::filesystem::path folder = {};      // for the servers' directories; empty: TMPDIR
};

// Only the command changes its user, so it cannot signal its supervisor, and the supervisor can
// still kill it.
std::vector<std::string> confined(std::vector<std::string> command, const Confinement& confinement);

}  // namespace raft::autograder
