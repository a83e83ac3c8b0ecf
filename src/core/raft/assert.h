// RAFT_ASSERT: assertions, checked in every build.
//
// A failed assertion is a mistake in this program: in the core, or in its host. No message causes
// one. But Server::start asserts that its arguments are valid, and so ends a process that has read
// an invalid state from its disk.
//
// A failed assertion calls the handler. The simulator's handler turns it into a finding.
#pragma once

namespace raft {

struct BrokenAssertion {
  const char* condition;  // its source text
  const char* meaning;    // a sentence that should be true
  const char* file;
  int line;
};

// Called for a failed assertion, on the same thread. It may throw, where exceptions exist, or end
// the process. If it returns, the assertion is printed to standard error, and the process traps.
using AssertionHandler = void (*)(const BrokenAssertion&);

// Replaces the handler of the process, and returns the previous one. Null: there is none.
AssertionHandler setAssertionHandler(AssertionHandler handler);

// Called by RAFT_ASSERT if the condition is false.
[[noreturn, gnu::cold]] void assertionBroken(const BrokenAssertion& broken);

}  // namespace raft

// The message is a constant, so that a true condition costs only the comparison.
#define RAFT_ASSERT(condition, meaning)                                                       \
  ((condition) ? void() : [] {                                                                \
    static constexpr ::raft::BrokenAssertion broken{#condition, meaning, __FILE__, __LINE__}; \
    ::raft::assertionBroken(broken);                                                          \
  }())
