#include "serve/member/log.h"

#include <algorithm>
#include <array>
#include <ctime>
#include <mutex>
#include <utility>

#include <poll.h>
#include <unistd.h>

#include "node/words.h"
#include "serve/flags/subcommand.h"
#include "serve/json.h"
#include "serve/limits.h"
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
    remember(asJson(time, kind, printable));
    if (!isWritable()) {
      ++dropped_;
      return;
    }
    if (const std::uint64_t count = std::exchange(dropped_, 0); count != 0) {
      write(time, "other",
            "The log lacks " + text::counted(count, "line") + " here: its reader took none.");
    }
    write(time, kind, printable);
  }

  Json recent() const {
    const std::lock_guard lock(mutex_);
    return recent_;
  }

 private:
  // A member that joins learns its number late, and says so at once.
  void noteMember(std::string_view sentence) {
    if (!sentence.starts_with(memberSentence)) return;
    sentence.remove_prefix(memberSentence.size());
    member_ = text::parseCount(sentence.substr(0, sentence.find(' ')));
  }

  Json asJson(const std::string& time, std::string_view kind, const std::string& sentence) const {
    return {{"time", time},
            {"kind", kind},
            {"member", member_ ? Json(*member_) : Json()},
            {"message", sentence}};
  }

  void remember(Json line) {
    const auto hasSameKind = [&](const Json& other) { return other["kind"] == line["kind"]; };
    if (std::ranges::count_if(recent_, hasSameKind) == maxRecentLinesPerKind) {
      recent_.erase(std::ranges::find_if(recent_, hasSameKind));
    }
    recent_.push_back(std::move(line));
  }

  // The member's loop writes each line itself, so that the line precedes its effects and survives a
  // crash. So it waits for a reader only briefly, and only once.
  bool isWritable() const {
    pollfd output = {.fd = STDERR_FILENO, .events = POLLOUT, .revents = 0};
    return ::poll(&output, 1, dropped_ == 0 ? static_cast<int>(logWriteTimeout.count()) : 0) > 0;
  }

  void write(const std::string& time, std::string_view kind, const std::string& sentence) const {
    writeError((isJson_ ? toUtf8Json(asJson(time, kind, sentence)) : time + " " + sentence) + "\n");
  }

  mutable std::mutex mutex_;
  bool isJson_ = false;
  std::optional<std::uint64_t> member_;
  std::uint64_t dropped_ = 0;  // since the last line that was written
  std::vector<Json> recent_;
};

}  // namespace

void logAsJson() { ProcessLog::instance().useJson(); }

void logEvent(std::string_view kind, std::string_view sentence) {
  ProcessLog::instance().add(kind, sentence);
}

void logSentence(std::string_view sentence) { logEvent(kindOfSentence(sentence), sentence); }

Json recentLogAsJson() { return ProcessLog::instance().recent(); }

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
