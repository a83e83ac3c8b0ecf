#include "serve/http/monitor.h"

#include "node/words.h"
#include "serve/admin/status_text.h"
#include "serve/http/page_files.h"
#include "serve/member/log.h"
#include "text/text.h"

namespace raft::serve {
namespace {

constexpr int httpOk = 200;
constexpr int httpNotFound = 404;
constexpr int httpUnavailable = 503;

// Well above the longest work of one entry.
constexpr auto silenceOfStuckLoop = std::chrono::seconds(5);
constexpr auto patienceOfReadiness = std::chrono::seconds(1);

HttpReply pageFileAt(const std::string& path) {
  if (path == "/") return {httpOk, std::string(pageHtml), "text/html; charset=utf-8"};
  if (path == "/page.css") return {httpOk, std::string(pageStyle), "text/css; charset=utf-8"};
  if (path == "/page.js")
    return {httpOk, std::string(pageScript), "text/javascript; charset=utf-8"};
  return {httpNotFound, "There is no such path. Try /, /metrics, /livez or /readyz.\n"};
}

}  // namespace

void Monitor::start(runtime::Member& member) {
  {
    const std::lock_guard lock(mutex_);
    publishedAt_ = Clock::now();  // loading the data may have taken long
  }
  member_ = &member;
  http_->start(std::bind_front(&Monitor::answer, this));
}

void Monitor::publish(const Sample& sample) {
  const std::lock_guard lock(mutex_);
  sample_ = sample;
  publishedAt_ = Clock::now();
}

void Monitor::answer(const std::string& path, const HttpServer::Respond& respond) const {
  if (path == "/metrics") return respond(metrics());
  if (path == "/livez") return respond(liveness());
  if (path == "/readyz") return askReadiness(respond);
  respond(path == "/page.json" ? dataOfPage() : pageFileAt(path));
}

HttpReply Monitor::metrics() const {
  std::unique_lock lock(mutex_);
  const Sample sample = sample_;
  lock.unlock();
  return {httpOk, metricsText(member_->status(), sample),
          "text/plain; version=0.0.4; charset=utf-8"};
}

HttpReply Monitor::liveness() const {
  const std::lock_guard lock(mutex_);
  const auto silence = std::chrono::floor<std::chrono::seconds>(Clock::now() - publishedAt_);
  if (silence < silenceOfStuckLoop) return {httpOk, "ok\n"};
  return {httpUnavailable,
          node::words("This member's loop has not turned for ", silence.count(), " s.\n")};
}

void Monitor::askReadiness(const HttpServer::Respond& respond) const {
  if (HttpReply live = liveness(); live.status != httpOk) return respond(std::move(live));
  // A read would wait for a leader for longer than most probes do.
  if (const Status status = member_->status(); !status.leader && !status.problem.empty()) {
    return respond({httpUnavailable, status.problem + "\n"});
  }
  const auto done = [respond](const Result<>& read) {
    respond(read ? HttpReply{httpOk, "ok\n"}
                 : HttpReply{httpUnavailable, read.error().message + "\n"});
  };
  member_->read([](const machine::Machine&) {}, done, patienceOfReadiness);
}

HttpReply Monitor::dataOfPage() const {
  const HttpReply live = liveness();
  std::string log;
  for (const std::string& line : latestLogAsJson()) log += (log.empty() ? "" : ",") + line;
  return {httpOk,
          node::words("{\"status\":", statusAsJson(member_->status()),
                      ",\"stuck\":", text::inQuotes(live.status == httpOk ? "" : live.body),
                      ",\"log\":[", log, "]}\n"),
          "application/json"};
}

}  // namespace raft::serve
