#include "runtime/threads.h"

#include <algorithm>
#include <csignal>
#include <memory>
#include <system_error>
#include <tuple>

#include "runtime/limits.h"

namespace raft::runtime {
namespace {

// Blocks all signals in this thread for its lifetime, except those of the thread's own faults.
class BlockedSignals {
 public:
  BlockedSignals() {
    sigset_t blocked;
    sigfillset(&blocked);
    for (const int fault : {SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV, SIGSYS, SIGTRAP}) {
      sigdelset(&blocked, fault);
    }
    pthread_sigmask(SIG_BLOCK, &blocked, &before_);
  }
  BlockedSignals(const BlockedSignals&) = delete;
  ~BlockedSignals() { pthread_sigmask(SIG_SETMASK, &before_, nullptr); }

 private:
  sigset_t before_ = {};
};

void* runThreadBody(void* argument) noexcept {
  const std::unique_ptr<std::function<void()>> body(static_cast<std::function<void()>*>(argument));
  (*body)();
  return nullptr;
}

}  // namespace

Thread::Thread(std::function<void()> body) {
  auto owned = std::make_unique<std::function<void()>>(std::move(body));
  pthread_attr_t attributes;
  pthread_attr_init(&attributes);
  // A program whose class needs still more raises `ulimit -s`, which sets this default.
  std::size_t defaultBytes = 0;
  pthread_attr_getstacksize(&attributes, &defaultBytes);
  int error = pthread_attr_setstacksize(&attributes, std::max(defaultBytes, threadStackBytes));
  pthread_t handle = {};
  if (error == 0) error = pthread_create(&handle, &attributes, runThreadBody, owned.get());
  pthread_attr_destroy(&attributes);
  if (error != 0) throw std::system_error(error, std::generic_category(), "Cannot start a thread");
  std::ignore = owned.release();  // the thread owns it
  handle_ = handle;
}

void Thread::join() noexcept {
  if (handle_) pthread_join(*handle_, nullptr);
  handle_.reset();
}

void Thread::detach() noexcept {
  if (handle_) pthread_detach(*handle_);
  handle_.reset();
}

Thread startThread(const char* name, const void* owner, std::function<void()> body) {
  const BlockedSignals inherited;
  return Thread([name, owner, body = std::move(body)] {
    pthread_setname_np(pthread_self(), name);
    ownerOfThisThread = owner;
    body();
  });
}

}  // namespace raft::runtime
