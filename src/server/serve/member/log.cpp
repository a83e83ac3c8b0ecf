#include "serve/member/log.h"

#include <algorithm>
#include <array>
#include <ctime>
#include <mutex>
#include <utility>

#include <poll.h>
#include <unistd.h>

#include "serve/flags/subcommand.h"
#include "serve/json.h"
#include "serve/limits.h"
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

std::optional<std::chrono::system_clock::time_point> parseTime(const std::string& text) {
  std::tm parts = {};
  const char* const afterSeconds = ::strptime(text.c_str(), logTimeFormat, &parts);
  const std::string_view rest = afterSeconds != nullptr ? afterSeconds : "";
  const std::optional<std::uint64_t> micros = text::parseCount(rest.substr(0, microsecondDigits));
  if (!micros) return std::nullopt;
  return std::chrono::system_clock::from_time_t(::timegm(&parts)) +
         std::chrono::microseconds(*micros);
}

// Unlike text::printable(), it also escapes line breaks.
std::string asOneLine(std::string_view text) {
  std::string line;
  while (!text.empty()) line += text::takePrintable(text);
  return line;
}

std::vector<std::uint64_t> numbersOf(const ServerSet& servers) {
  std::vector<std::uint64_t> numbers;
  numbers.reserve(servers.size());
  for (const ServerId id : servers) numbers.push_back(id.value);
  return numbers;
}

LogEntry entryOf(const node::Event& event) {
  using namespace node::event;
  LogEntry entry = {std::string(node::kindOf(event)), std::string(node::nameOf(event)),
                    node::sentenceOf(event)};
  if (const auto* lost = std::get_if<ConnectionLost>(&event)) entry.peer = lost->member.value;
  if (const auto* back = std::get_if<ConnectionRestored>(&event)) entry.peer = back->member.value;
  if (const auto* other = std::get_if<StateDiverged>(&event)) entry.peer = other->member.value;
  if (const auto* rise = std::get_if<VersionRaised>(&event)) entry.version = rise->version.value;
  if (const auto* failed = std::get_if<DiskFailed>(&event)) entry.isDiskFull = failed->isDiskFull;
  if (const auto* raised = std::get_if<AlarmRaised>(&event)) {
    entry.alarm = node::alarmNameOf(raised->code);
    entry.isDiskFull = raised->code == Error::Code::DiskFull;
  }
  if (const auto* over = std::get_if<AlarmCleared>(&event)) {
    entry.alarm = node::alarmNameOf(over->code);
  }
  if (const auto* stopped = std::get_if<Stopped>(&event)) {
    entry.isRequested = stopped->code == Error::Code::Stopped;
  }
  if (const auto* configuration = std::get_if<ConfigurationCommitted>(&event)) {
    entry.voters = numbersOf(configuration->voters);
    entry.learners = numbersOf(configuration->learners);
  }
  return entry;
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

  void setMember(ServerId id) {
    const std::lock_guard lock(mutex_);
    member_ = id.value;
  }

  void add(const LogEntry& entry) {
    const std::lock_guard lock(mutex_);
    const std::string time =
        formatTime(std::chrono::system_clock::now(), logTimeFormat, ::gmtime_r) + "Z";
    if (entry.kind != replicationKind && entry.kind != "audit") remember(time, entry);
    if (!isWritable()) {
      ++dropped_;
      return;
    }
    if (const std::uint64_t count = std::exchange(dropped_, 0); count != 0) {
      write(time,
            {"other", "linesDropped",
             "The log lacks " + text::counted(count, "line") + " here: its output was blocked."});
    }
    write(time, entry);
  }

  Json recent() const {
    const std::lock_guard lock(mutex_);
    return recent_;
  }

 private:
  Json asJson(const std::string& time, const LogEntry& entry) const {
    Json json = {{"time", time},
                 {"kind", entry.kind},
                 {"member", member_ ? Json(*member_) : Json()},
                 {"message", asOneLine(entry.message)},
                 {"event", entry.event}};
    if (entry.peer) json["peer"] = *entry.peer;
    if (entry.is<node::event::ConfigurationCommitted>()) {
      json["voters"] = entry.voters;
      json["learners"] = entry.learners;
    }
    if (entry.isDiskFull) json["diskFull"] = true;
    if (entry.isRequested) json["requested"] = true;
    if (entry.version) json["version"] = *entry.version;
    if (!entry.alarm.empty()) json["alarm"] = entry.alarm;
    if (const auto& change = entry.change) {
      json["user"] = asOneLine(change->user);
      if (!change->client.empty()) json["client"] = asOneLine(change->client);
      json["index"] = change->index;
      json["clusterTime"] = change->time;
    }
    return json;
  }

  void remember(const std::string& time, const LogEntry& entry) {
    const auto hasSameKind = [&](const Json& other) { return other["kind"] == entry.kind; };
    if (std::ranges::count_if(recent_, hasSameKind) == maxRecentLinesPerKind) {
      recent_.erase(std::ranges::find_if(recent_, hasSameKind));
    }
    Json& json = recent_.emplace_back(asJson(time, entry));
    if (entry.reason.empty()) return;
    json["headline"] = asOneLine(entry.headline);
    json["reason"] = asOneLine(entry.reason);
  }

  // The member's loop writes each line itself, so that the line precedes its effects and survives a
  // crash. So it waits for a reader only briefly, and only once.
  bool isWritable() const {
    pollfd output = {.fd = STDERR_FILENO, .events = POLLOUT, .revents = 0};
    return ::poll(&output, 1, dropped_ == 0 ? static_cast<int>(logWriteTimeout.count()) : 0) > 0;
  }

  void write(const std::string& time, const LogEntry& entry) const {
    writeError((isJson_ ? toUtf8Json(asJson(time, entry)) : time + " " + asOneLine(entry.message)) +
               "\n");
  }

  mutable std::mutex mutex_;
  bool isJson_ = false;
  std::optional<std::uint64_t> member_;
  std::uint64_t dropped_ = 0;  // since the last line that was written
  std::vector<Json> recent_;
};

}  // namespace

std::string logTimeOf(Duration time) {
  return formatTime(std::chrono::system_clock::time_point(time), logTimeFormat, ::gmtime_r) + "Z";
}

void logAsJson() { ProcessLog::instance().useJson(); }

void writeLog(const LogEntry& entry) { ProcessLog::instance().add(entry); }

void logNodeEvent(const node::Event& event) {
  if (const auto* started = std::get_if<node::event::Started>(&event)) {
    ProcessLog::instance().setMember(started->id);
  }
  writeLog(entryOf(event));
}

Json recentLogAsJson() { return ProcessLog::instance().recent(); }

LogLine parseLogLine(const std::string& line) {
  try {
    const Json json = Json::parse(line);
    LogLine parsed = {{.kind = json.at("kind"),
                       .event = json.value("event", ""),
                       .message = json.at("message"),
                       .voters = json.value("voters", std::vector<std::uint64_t>()),
                       .learners = json.value("learners", std::vector<std::uint64_t>()),
                       .isDiskFull = json.value("diskFull", false),
                       .isRequested = json.value("requested", false)}};
    if (json.contains("peer")) parsed.peer = json["peer"].get<std::uint64_t>();
    if (json.contains("version")) parsed.version = json["version"].get<std::uint64_t>();
    parsed.alarm = json.value("alarm", "");
    parsed.time = parseTime(json.at("time")).value_or(parsed.time);
    return parsed;
  } catch (const Json::exception&) {
    return {{.message = line}};
  }
}

std::string timeOfDay(std::chrono::system_clock::time_point time) {
  const std::string exact = formatTime(time, "%H:%M:%S.", ::localtime_r);
  return exact.substr(0, exact.size() - 3);
}

}  // namespace raft::serve
