// What `import` and `export` say on standard error while they work.
#pragma once
#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

namespace raft::serve::transfer {

// One line that a terminal overwrites, or else a line every few seconds.
class Progress {
 public:
  using Write = std::function<void(const std::string& text)>;

  // Writes to standard error.
  Progress();
  explicit Progress(Write write) : write_(std::move(write)), isTerminal_(false) {}
  Progress(const Progress&) = delete;
  ~Progress() { erase(); }

  // Begins a step, such as "Reading", of about so many keys.
  void begin(std::string step, std::uint64_t keys, const char* unit = "key");
  // Counts keys that are done. Throws a Failure if the user has asked to stop.
  void advance(std::uint64_t keys);
  // For the work that follows a stop.
  void ignoreStop() { ignoresStop_ = true; }
  // Prints a line that stays.
  void note(std::string_view sentence);
  // Call it before other output.
  void erase();

 private:
  Write write_;
  bool isTerminal_;
  bool ignoresStop_ = false;
  std::chrono::steady_clock::time_point shownAt_ = std::chrono::steady_clock::now();
  std::size_t shownColumns_ = 0;
  std::string step_ = {};
  const char* unit_ = "key";
  std::uint64_t done_ = 0;
  std::uint64_t total_ = 0;
};

// "key 'name' in database 0". The name is shortened, and bytes that are no text appear as \xNN.
std::string describeKey(std::uint64_t database, std::string_view key);

}  // namespace raft::serve::transfer
