// The program that is graded, and its processes. Nothing else in grade/ touches a pipe or a clock.
#pragma once
#include <atomic>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "grade/process/protocol.h"

namespace raft::grade {

// How long a step may take. A busy machine brings only the last limit nearer.
struct StepTimes {
  std::chrono::milliseconds processor;  // of the process and all that it has started
  std::chrono::milliseconds asleep;     // while none of these wants a processor
  std::chrono::milliseconds wall = std::chrono::minutes(10);
};

struct StepLimits {
  // `go run` and `cargo run` compile in a process's first step.
  StepTimes first = {std::chrono::seconds(120), std::chrono::seconds(15)};
  StepTimes later = {std::chrono::seconds(10), std::chrono::seconds(5)};
  // Of all steps in which the program's processes sleep. Each other step takes a little off.
  std::chrono::milliseconds naps = std::chrono::seconds(10);
  std::size_t lines = 100'000;  // of Answer::lines
  std::size_t protocolBytes = std::size_t{64} << 20;
  std::size_t bytes = std::size_t{256} << 20;  // with the author's own output
};

inline constexpr std::size_t mostLastWords = 20;

// Why a step has no answer.
struct Trouble {
  enum class Kind : std::uint8_t {
    CannotStart,  // the system cannot run the command, or it ends before its first `done`
    Ended,        // later
    Broke,        // it wrote a wrong line or too much, or never said `done`
    Interrupted,  // by the user
  };
  Kind kind = Kind::Broke;
  std::string sentence = {};  // without its subject and full stop: "ended with exit code 1"
  std::vector<std::string> lastWords = {};  // its last lines of standard error
};

// One server's process. Its destructor ends the process, and all that this has started.
class Process {
 public:
  virtual ~Process() = default;
  // Writes `line` and reads up to `done`. Returns in bounded time, whatever the program does. After
  // a trouble, `answer` has the lines before it, and the process takes no further step.
  virtual std::optional<Trouble> step(std::string_view line, std::uint32_t servers,
                                      Answer& answer) = 0;
};

// A new, empty folder, which is removed with all its contents. Throws std::system_error.
class Folder {
 public:
  Folder();
  ~Folder();
  Folder(const Folder&) = delete;
  Folder& operator=(const Folder&) = delete;
  const std::filesystem::path& path() const { return path_; }

 private:
  std::filesystem::path path_;
};

// Several threads may use it at once. It must outlive its processes.
class Program {
 public:
  // `stop` is called before each step and while it waits; true interrupts it.
  Program(std::vector<std::string> command, std::function<bool()> stop, StepLimits limits = {});
  ~Program();
  Program(const Program&) = delete;
  Program& operator=(const Program&) = delete;

  // One that was given back, or a new one. If none can start, its first step tells.
  std::unique_ptr<Process> take();
  // Requires a process that is `reusable`, and has had no trouble.
  void giveBack(std::unique_ptr<Process> process);

 private:
  std::vector<std::string> command_;
  std::function<bool()> stop_;
  StepLimits limits_;
  std::atomic<std::int64_t> napped_ = 0;  // in microseconds
  std::mutex mutex_;
  std::vector<std::unique_ptr<Process>> idle_;
};

}  // namespace raft::grade
