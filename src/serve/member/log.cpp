#include "serve/member/log.h"

#include <algorithm>
#include <array>
#include <ctime>
#include <deque>
#include <mutex>
#include <utility>

#include <poll.h>
#include <unistd.h>

#include "node/words.h"
#include "serve/flags/subcommand.h"
#include "serve/member/log_kind.h"
#include "text/text.h"

namespace raft::serve {
namespace {

constexpr const char* logTimeFormat = "%Y-%m-%dT%H:%M:%S.";
constexpr std::size_t microsecondDigits = 6;

// `format` is strftime's, and the microseconds follow it.
std::string formatTime(std::chrono::system_clock::time_point time, const char* format,
                       std::tm* (*split)(const std::time_t*, std::tm*)) {
  const std::time_t seconds = std::chrono::system_clock::to_time_t(time);
  std::tm parts = {};
  split(&seconds, &parts);
  std::array<char, 64> out = {};
  const std::size_t size = std::strftime(out.data(), out.size(), format, &parts);
  const auto micros = time.time_since_epoch() / std::chrono::microseconds(1) % 1'000'000;
  return std::string(out.data(), size) + std::to_string(1'000'000 + micros).substr(1);
}

class ProcessLog {
 public:
  static ProcessLog& instance() {
    static ProcessLog log;
    return log;
  }

  void useJson() {
    const std::lock_guard lock(mutex_);
    isJson_ = true;
  }

  void add(std::string_view kind, std::string_view sentence) {
    const std::lock_guard lock(mutex_);
    noteMember(sentence);
    const std::string time =
        formatTime(std::chrono::system_clock::now(), logTimeFormat, ::gmtime_r) + "Z";
    std::string printable;
    while (!sentence.empty()) printable += text::takePrintable(sentence);
    remember(kind, asJson(time, kind, printable));
    if (!hasRoom()) {
      ++dropped_;
      return;
    }
    if (const std::uint64_t count = std::exchange(dropped_, 0); count != 0) {
      write(time, "other",
            "The log lacks " + text::counted(count, "line") + " here: its reader took none.");
    }
    write(time, kind, printable);
  }

  std::vector<std::string> latest() const {
    const std::lock_guard lock(mutex_);
    std::vector<std::string> lines;
    lines.reserve(latest_.size());
    for (const Remembered& each : latest_) lines.push_back(each.json);
    return lines;
  }

 private:
  struct Remembered {
    std::string kind;
    std::string json;
  };

  // A member that joins learns its number late, and says so at once.
  void noteMember(std::string_view sentence) {
    if (!sentence.starts_with(memberSentence)) return;
    sentence.remove_prefix(memberSentence.size());
    member_ = text::parseCount(sentence.substr(0, sentence.find(' ')));
  }

  std::string asJson(const std::string& time, std::string_view kind,
                     const std::string& sentence) const {
    return node::words(R"({"time":")", time, R"(","kind":")", kind, R"(","member":)",
                       member_ ? std::to_string(*member_) : "null", R"(,"message":)",
                       text::inQuotes(sentence), "}");
  }

  // Each kind has its own limit, so that frequent snapshots do not push the last election out.
  void remember(std::string_view kind, std::string json) {
    constexpr std::ptrdiff_t mostOfOneKind = 12;
    if (std::ranges::count(latest_, kind, &Remembered::kind) == mostOfOneKind) {
      latest_.erase(std::ranges::find(latest_, kind, &Remembered::kind));
    }
    latest_.push_back({std::string(kind), std::move(json)});
  }

  // The member's loop writes each line itself, so that the line precedes its effects and survives a
  // crash. So it waits for a reader only briefly, and only once.
  bool hasRoom() const {
    constexpr int millisecondsOfPatience = 100;
    pollfd output = {.fd = STDERR_FILENO, .events = POLLOUT, .revents = 0};
    return ::poll(&output, 1, dropped_ == 0 ? millisecondsOfPatience : 0) > 0;
  }

  void write(const std::string& time, std::string_view kind, const std::string& sentence) const {
    writeError((isJson_ ? asJson(time, kind, sentence) : time + " " + sentence) + "\n");
  }

  mutable std::mutex mutex_;
  bool isJson_ = false;
  std::optional<std::uint64_t> member_;
  std::uint64_t dropped_ = 0;  // since the last line that was written
  std::deque<Remembered> latest_;
};

}  // namespace

void logAsJson() { ProcessLog::instance().useJson(); }

void logEvent(std::string_view kind, std::string_view sentence) {
  ProcessLog::instance().add(kind, sentence);
}

void logSentence(std::string_view sentence) { logEvent(kindOfSentence(sentence), sentence); }

std::vector<std::string> latestLogAsJson() { return ProcessLog::instance().latest(); }

LogLine parseLogLine(const std::string& line) {
  std::tm parts = {};
  const char* const afterSeconds = ::strptime(line.c_str(), logTimeFormat, &parts);
  const std::string_view rest = afterSeconds != nullptr ? afterSeconds : "";
  const std::optional<std::uint64_t> micros = text::parseCount(rest.substr(0, microsecondDigits));
  if (!micros || rest.find("Z ") != microsecondDigits) {
    return {std::chrono::system_clock::now(), line};
  }
  return {
      std::chrono::system_clock::from_time_t(::timegm(&parts)) + std::chrono::microseconds(*micros),
      std::string(rest.substr(microsecondDigits + 2))};
}

std::string timeOfDay(std::chrono::system_clock::time_point time) {
  const std::string exact = formatTime(time, "%H:%M:%S.", ::localtime_r);
  return exact.substr(0, exact.size() - 3);
}

}  // namespace raft::serve
