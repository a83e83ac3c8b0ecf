// How `import` and `export` end early. Any step may fail, and all failures end the same way, so
// this folder throws them.
#pragma once
#include <functional>
#include <stdexcept>
#include <string>
#include <utility>

#include "serve/flags/subcommand.h"

namespace raft::serve::transfer {

// The result is there, and lacks what the notes name.
constexpr int exitIncomplete = 3;

// What a job has done.
struct Outcome {
  std::string summary = {};  // whole lines
  int exitCode = exitSuccess;
};

struct Failure : std::runtime_error {
  explicit Failure(const std::string& sentence, int code = exitFailure)
      : std::runtime_error(sentence), exitCode(code) {}

  int exitCode;
};

// A key at the server is not as it should be.
struct ChangedKey : Failure {
  using Failure::Failure;
};

// Returns the value of a result, or throws its error.
auto require(auto result, int exitCode = exitFailure) {
  if (!result) throw Failure(result.error().message, exitCode);
  return std::move(result).value();
}

// Runs a subcommand, which Ctrl-C may interrupt, and returns its exit code. It prints a Failure,
// and then what `outcome` says of the data.
int runTransfer(const std::function<int()>& run, const std::function<std::string()>& outcome);

}  // namespace raft::serve::transfer
