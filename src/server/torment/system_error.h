// The error of a system call.
#pragma once
#include <cerrno>
#include <string>
#include <system_error>

#include "node/result.h"

namespace raft::torment {

// "Cannot ACTION: the cause.", for a system call that has just failed.
inline std::unexpected<Error> systemError(const std::string& action, int error = errno) {
  return notDone("Cannot " + action + ": " + std::generic_category().message(error) + ".");
}

}  // namespace raft::torment
