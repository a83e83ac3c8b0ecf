// The user as whom the graded program runs, if that is not the grader's own.
#pragma once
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

// Returns a command with which root runs `command` as `user`. Only the command changes its user, so
// it cannot signal its supervisor, and the supervisor can still kill it.
std::vector<std::string> commandAs(const User& user, std::vector<std::string> command);

}  // namespace raft::autograder
