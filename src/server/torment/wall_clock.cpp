#include "torment/wall_clock.h"

#include <cstdlib>
#include <fstream>

#include <semaphore.h>
#include <sys/mman.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "torment/system_error.h"

namespace raft::torment {
namespace {

#ifdef RAFTLAB_SANITIZERS
constexpr bool sanitizerOwnsTheClock = true;
#else
constexpr bool sanitizerOwnsTheClock = false;
#endif

// The build for programs with threads. Debian has it in a folder for each kind of processor.
Result<std::string> findFaketime() {
  if (sanitizerOwnsTheClock) {
    return notDone("libfaketime does not work in a program that is built with sanitizers.");
  }
  utsname system = {};
  ::uname(&system);
  const std::string debian = "/usr/lib/" + std::string(system.machine) + "-linux-gnu";
  for (const char* folder : {debian.c_str(), "/usr/lib64", "/usr/lib", "/usr/local/lib"}) {
    std::string path = std::string(folder) + "/faketime/libfaketimeMT.so.1";
    if (::access(path.c_str(), R_OK) == 0) return path;
  }
  return notDone("libfaketime is not installed (Debian: apt-get install libfaketime).");
}

}  // namespace

Result<> WallClock::check() {
  const Result<std::string> library = findFaketime();
  if (!library) return std::unexpected(library.error());
  return {};
}

Result<WallClock> WallClock::make(const std::filesystem::path& file) {
  const Result<std::string> library = findFaketime();
  if (!library) return std::unexpected(library.error());
  WallClock clock(file, {
                            "LD_PRELOAD=" + *library,
                            "FAKETIME_TIMESTAMP_FILE=" + file.string(),
                            // libfaketime reads the file once a second.
                            "FAKETIME_CACHE_DURATION=0",
                            "FAKETIME_DONT_FAKE_MONOTONIC=1",
                            "FAKETIME_FORCE_MONOTONIC_FIX=0",  // which would shorten timed waits
                            "NO_FAKE_STAT=1",
                        });
  if (Result<> set = clock.setOffset({}); !set) return std::unexpected(set.error());
  return clock;
}

// The member must never read half a file, so a new one replaces it.
Result<> WallClock::setOffset(std::chrono::seconds offset) const {
  const std::string next = file_.string() + ".new";
  std::ofstream out(next);
  out << std::showpos << offset.count() << '\n';
  out.close();
  if (out && ::rename(next.c_str(), file_.c_str()) == 0) return {};
  return systemError("write " + file_.string());
}

void WallClock::unlinkSharedMemory() {
  if (::secure_getenv("FAKETIME_TIMESTAMP_FILE") == nullptr) return;
  const std::string pid = std::to_string(::getpid());
  ::shm_unlink(("/faketime_shm_" + pid).c_str());
  ::sem_unlink(("/faketime_sem_" + pid).c_str());
}

}  // namespace raft::torment
