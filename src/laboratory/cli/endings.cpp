// What ends the program early: signals, and a lack of memory.
#include <atomic>
#include <csignal>
#include <cstdlib>
#include <ctime>
#include <exception>
#include <new>
#include <system_error>

#include <unistd.h>

#include "cli/terminal.h"

namespace raft::cli {
namespace {

// Signal handlers set them, and every thread reads the first.
std::atomic<bool> askedToStop = false;
std::atomic<std::time_t> firstTerminated = 0;  // in seconds; 0: not yet
static_assert(decltype(askedToStop)::is_always_lock_free);
static_assert(decltype(firstTerminated)::is_always_lock_free);

void askToStop(int) { askedToStop = true; }

// `timeout` and GNU parallel send SIGTERM twice in a row, and mean one request.
void askToTerminate(int) {
  askedToStop = true;
  const std::time_t now = std::time(nullptr);
  std::time_t first = 0;
  if (!firstTerminated.compare_exchange_strong(first, now) && now > first + 1) {
    std::_Exit(exitInterrupted);
  }
}

std::atomic<bool> allocationFailed = false;
std::terminate_handler otherEnding = nullptr;

bool lacksMemory() {
  // A function that is noexcept may end the program without a current exception.
  if (!std::current_exception()) return allocationFailed;
  try {
    throw;
  } catch (const std::bad_alloc&) {
    return true;
  } catch (const std::system_error& e) {  // a thread gets no stack
    return e.code() == std::errc::resource_unavailable_try_again;
  } catch (...) {
    return false;
  }
}

// The end of an exception that nothing catches, on any thread.
[[noreturn]] void endUncaught() {
  if (!lacksMemory()) {
    otherEnding();
    std::abort();
  }
  static std::atomic_flag told;
  while (told.test_and_set()) pause();  // another thread ends the program
  printError(
      "raftlab: out of memory: expected a smaller input, fewer cores (taskset), or more memory "
      "(ulimit -v)\n");
  std::_Exit(exitBadInput);
}

}  // namespace

void catchSignals() {
  struct sigaction action{};  // without SA_RESTART, a signal also interrupts waiting for input
  action.sa_handler = askToTerminate;
  sigaction(SIGTERM, &action, nullptr);
  action.sa_handler = askToStop;
  action.sa_flags = static_cast<int>(SA_RESETHAND);
  sigaction(SIGINT, &action, nullptr);
  (void)std::signal(SIGPIPE, SIG_DFL);  // the parent process may have ignored it
}

bool interrupted() { return askedToStop; }

void catchLackOfMemory() {
  std::set_new_handler([] {
    allocationFailed = true;
    throw std::bad_alloc();
  });
  if (!otherEnding) otherEnding = std::set_terminate(endUncaught);
}

}  // namespace raft::cli
