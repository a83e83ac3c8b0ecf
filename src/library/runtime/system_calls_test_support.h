// Records and disturbs the system calls on files. system_calls_test.cpp passes them through here.
#pragma once
#include <cerrno>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

namespace raft::runtime {

// While it exists, it sees the calls of all threads within one directory. Only one may exist.
class SystemCalls {
 public:
  // Gets a call such as "fsync data". Returns the error with which that fails, or 0.
  using Fault = std::function<int(const std::string& call)>;

  // A read or a write moves at most `maxBytes`.
  explicit SystemCalls(const std::string& root, Fault fault = {}, std::size_t maxBytes = SIZE_MAX)
      : root_(std::filesystem::canonical(root)), fault_(std::move(fault)), maxBytes_(maxBytes) {
    const std::lock_guard lock(mutex);
    current = this;
  }
  SystemCalls(const SystemCalls&) = delete;
  SystemCalls& operator=(const SystemCalls&) = delete;
  ~SystemCalls() {
    const std::lock_guard lock(mutex);
    current = nullptr;
  }

  // The calls that have succeeded since the last take(), without reads and immediate repetitions.
  // Paths are relative, and have N for each number.
  std::vector<std::string> take() {
    const std::lock_guard lock(mutex);
    return std::exchange(calls_, {});
  }

  // Runs `real` with the limit of bytes, unless the call is to fail. `file` is a name within
  // `descriptor`, or an absolute path, or empty for the descriptor itself.
  static auto pass(const std::string& name, int descriptor, const std::string& file,
                   const auto& real) -> decltype(real(0)) {
    std::unique_lock lock(mutex);
    const std::string path = current != nullptr ? current->pathOf(descriptor, file) : "";
    if (path.empty()) {
      lock.unlock();
      return real(SIZE_MAX);
    }
    const std::string call = name + " " + path;
    if (const int error = current->fault_ ? current->fault_(call) : 0; error != 0) {
      errno = error;
      return -1;
    }
    const auto result = real(current->maxBytes_);
    std::vector<std::string>& calls = current->calls_;
    if (result >= 0 && name != "read" && (calls.empty() || calls.back() != call))
      calls.push_back(call);
    return result;
  }

 private:
  // Empty outside the root.
  std::string pathOf(int descriptor, const std::string& file) const {
    std::error_code ignored;
    std::filesystem::path path = "/proc/self/fd/" + std::to_string(descriptor);
    if (!file.empty()) path /= file;
    path = std::filesystem::weakly_canonical(path, ignored).lexically_relative(root_);
    std::string text;
    for (const char c : path.string()) {
      const bool isDigit = c >= '0' && c <= '9';
      if (!isDigit || !text.ends_with('N')) text += isDigit ? 'N' : c;
    }
    return text.starts_with("..") ? "" : text;
  }

  static inline std::mutex mutex;
  static inline SystemCalls* current = nullptr;

  std::filesystem::path root_;
  Fault fault_;
  std::size_t maxBytes_;
  std::vector<std::string> calls_ = {};
};

}  // namespace raft::runtime
