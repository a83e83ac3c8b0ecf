// The calls of the clerks of an MIT key-value lab. They all run in one further node after the
// servers, which gets each call as a command: "c1 Get x", "c1 Append x [7]", "c1 Put x [7]", or
// with a version "c1 Put x [7] 3". Its reply has what the call returns.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "autograder/record.h"

namespace raft::autograder {

struct ClerkCall {
  std::string clerk = {};
  std::string method = {};
  std::string key = {};
  std::string value = {};                     // that it writes, or that a Get has returned
  std::optional<std::uint64_t> version = {};  // likewise
  std::string error = {};                     // of a Put with a version, such as OK or ErrMaybe
  std::size_t begin = 0;                      // indexes in Record::events
  std::optional<std::size_t> end = {};

  bool reads() const { return method == "Get"; }
  bool isConfirmed() const { return end && (error.empty() || error == "OK"); }
  bool isRefused() const { return end && !isConfirmed() && error != "ErrMaybe"; }
};

inline ServerId clerksNodeOf(const Record& record) { return record.servers; }

ClerkCall clerkCallOf(const std::string& command);
// The calls in the first `events` of the record, by their id from 1.
std::vector<ClerkCall> clerkCallsIn(const Record& record, std::size_t events);
// c1's Put(x, "[7]", 3)
std::string textOf(const ClerkCall& call);

}  // namespace raft::autograder
