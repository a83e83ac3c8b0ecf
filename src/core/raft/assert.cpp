#include "raft/assert.h"

#include <atomic>
#include <cstdio>

namespace raft {

namespace {
std::atomic<AssertionHandler> currentHandler = nullptr;
}  // namespace

AssertionHandler setAssertionHandler(AssertionHandler handler) {
  return currentHandler.exchange(handler);
}

void assertionBroken(const BrokenAssertion& broken) {
  if (const AssertionHandler handler = currentHandler) handler(broken);
  std::fprintf(stderr, "%s:%d: this should hold: %s [%s]\n", broken.file, broken.line,
               broken.meaning, broken.condition);
  __builtin_trap();
}

}  // namespace raft
