#include "serve/http/monitor.h"

#include <format>

#include "runtime/loop_service.h"
#include "serve/admin/status_text.h"
#include "serve/http/host.h"
#include "serve/http/page_files.h"
#include "serve/json.h"
#include "serve/limits.h"
#include "serve/member/log.h"

namespace raft::serve {
namespace {

HttpReply staticFile(const std::string& path) {
  if (path == "/") return {HTTP_STATUS_OK, std::string(pageHtml), "text/html; charset=utf-8"};
  if (path == "/page.css")
    return {HTTP_STATUS_OK, std::string(pageStyle), "text/css; charset=utf-8"};
  for (const PageScript& script : pageScripts) {
    if (path != script.path) continue;
    return {HTTP_STATUS_OK, std::string(script.text), "text/javascript; charset=utf-8"};
  }
  return {HTTP_STATUS_NOT_FOUND, "There is no such path. Try /, /metrics, /livez or /readyz.\n"};
}

// An orchestrator must not kill a member for the time that its data takes to load.
HttpReply replyWhileLoading(const std::string& path) {
  if (path == "/livez") return {HTTP_STATUS_OK, "ok\n"};
  if (path != "/readyz" && path != "/metrics" && path != "/page.json") return staticFile(path);
  return {HTTP_STATUS_SERVICE_UNAVAILABLE, std::format("{}\n", runtime::loadingSentence)};
}

Json figuresAsJson(const MetricsSample& sample) {
  const std::optional<std::uint64_t> resident = residentBytes();
  const Json store = {{"keys", sample.keys},
                      {"dataBytes", sample.dataBytes},
                      {"maxDataBytes", sample.maxDataBytes}};
  return {{"store", sample.isRebuilt ? store : Json()},
          {"residentBytes", resident ? Json(*resident) : Json()},
          {"clients", sample.clients},
          {"blockedClients", sample.blockedClients},
          {"release", RAFTLAB_VERSION}};
}

// Whether this member lacks nothing but the result of an election.
bool awaitsElection(const Status& status) {
  if (status.id == ServerId{0} || status.noQuorum || answeringLeader(status)) return false;
  return status.problem.empty() || status.problemCode == Error::Code::NoLeader;
}

}  // namespace

void Monitor::beginAnswering() {
  std::call_once(answering_, [this] { http_->start(std::bind_front(&Monitor::route, this)); });
}

void Monitor::start(runtime::Member& member) {
  {
    const std::lock_guard lock(mutex_);
    publishedAt_ = Clock::now();  // loading the data may have taken long
  }
  member_ = &member;
  beginAnswering();
}

void Monitor::publish(const MetricsSample& sample) {
  const Status status = member_.load()->status();
  const std::lock_guard lock(mutex_);
  sample_ = sample;
  publishedAt_ = Clock::now();
  history_.record(publishedAt_, sample, status);
}

void Monitor::route(const HttpRequest& request, const HttpServer::Respond& respond) const {
  const std::string& path = request.path;
  if (member_ == nullptr) return respond(replyWhileLoading(path));
  // Scrapers and probes come under the names of services, which the member cannot know.
  if (path == "/metrics") return respond(metrics());
  if (path == "/livez") return respond(liveness());
  if (path == "/readyz") return checkReadiness(respond);
  if (!isOwnHost(request.host, addresses_)) {
    return respond({HTTP_STATUS_FORBIDDEN,
                    "This member does not show its page under this name. Use its IP address, "
                    "localhost, or the name in its --http, --listen, --advertise or --peer. To "
                    "admit another name, add it to --http-hosts.\n"});
  }
  respond(path == "/page.json" ? pageData() : staticFile(path));
}

HttpReply Monitor::metrics() const {
  std::unique_lock lock(mutex_);
  const MetricsSample sample = sample_;
  lock.unlock();
  return {HTTP_STATUS_OK, metricsText(member_.load()->status(), sample),
          "text/plain; version=0.0.4; charset=utf-8"};
}

HttpReply Monitor::liveness() const {
  const std::lock_guard lock(mutex_);
  const auto silence = std::chrono::floor<std::chrono::seconds>(Clock::now() - publishedAt_);
  if (silence < livenessTimeout) return {HTTP_STATUS_OK, "ok\n"};
  return {HTTP_STATUS_SERVICE_UNAVAILABLE,
          std::format("This member's event loop has been blocked for {} s.\n", silence.count())};
}

void Monitor::checkReadiness(const HttpServer::Respond& respond) const {
  if (HttpReply live = liveness(); live.status != HTTP_STATUS_OK) return respond(std::move(live));
  // A read would wait for a leader for longer than most probes do.
  const Status status = member_.load()->status();
  if (status.standing != Standing::Serves && !status.problem.empty()) {
    return respond({HTTP_STATUS_SERVICE_UNAVAILABLE, status.problem + "\n"});
  }
  const auto own = std::ranges::find(status.members, status.id, &MemberStatus::id);
  if (own != status.members.end() && !own->isUsable) {
    const std::string why =
        status.problem.empty() ? node::sentenceOf(own->id, own->health) : status.problem;
    return respond({HTTP_STATUS_SERVICE_UNAVAILABLE, why + "\n"});
  }
  if (isReadyOnlyAsVoter && (own == status.members.end() || !(own->isVoter || own->isStandby))) {
    return respond({HTTP_STATUS_SERVICE_UNAVAILABLE,
                    "This member does not vote yet: it catches up, or a voter is not healthy.\n"});
  }
  const auto done = [respond](const Result<>& read) {
    respond(read ? HttpReply{HTTP_STATUS_OK, "ok\n"}
                 : HttpReply{HTTP_STATUS_SERVICE_UNAVAILABLE, read.error().message + "\n"});
  };
  member_.load()->read([](const machine::Machine&) {}, done, readinessTimeout);
}

HttpReply Monitor::pageData() const {
  const HttpReply live = liveness();
  const Status status = member_.load()->status();
  // The member's loop must not wait while the JSON is written.
  std::unique_lock lock(mutex_);
  const MetricsSample sample = sample_;
  const MetricsHistory history = history_;
  lock.unlock();
  const Json data = {
      {"status", statusAsJson(status)},
      {"stuck", live.status == HTTP_STATUS_OK ? "" : live.body},
      {"log", recentLogAsJson()},
      {"noQuorum", status.noQuorum ? Json(node::sentenceOf(*status.noQuorum)) : Json()},
      {"whyNotRaised", whyVersionIsLower(status)},
      {"awaitsElection", awaitsElection(status)},
      {"figures", figuresAsJson(sample)},
      {"history", history.asJson(Clock::now())}};
  return {HTTP_STATUS_OK, toUtf8Json(data) + "\n", "application/json"};
}

}  // namespace raft::serve
