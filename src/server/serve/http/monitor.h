// What a member shows at --http: metrics, probes and a page (docs/server/monitoring.md).
#pragma once
#include <atomic>
#include <chrono>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "runtime/member.h"
#include "serve/http/history.h"
#include "serve/http/metrics.h"
#include "serve/http/server.h"

namespace raft::serve {

class Monitor {
 public:
  // The page is also shown under the names in the member's `addresses`.
  Monitor(std::unique_ptr<HttpServer> http, std::vector<std::string> addresses)
      : addresses_(std::move(addresses)), http_(std::move(http)) {}

  // For a long start: until start(), it answers that the member is loading. Any thread may call it.
  void beginAnswering();
  // Starts serving. The member must outlive the monitor, but must stop before it is destroyed.
  void start(runtime::Member& member);
  // After start(), the member's loop calls it at each tick, which also proves that it is alive.
  void publish(const MetricsSample& sample);

  // An orchestrator takes the next member down once this one is ready. Set it before start().
  bool isReadyOnlyAsVoter = false;

 private:
  using Clock = std::chrono::steady_clock;

  void route(const HttpRequest& request, const HttpServer::Respond& respond) const;
  HttpReply metrics() const;
  HttpReply liveness() const;
  void checkReadiness(const HttpServer::Respond& respond) const;
  HttpReply pageData() const;

  const std::vector<std::string> addresses_;
  std::atomic<runtime::Member*> member_ = nullptr;
  std::once_flag answering_;
  mutable std::mutex mutex_;  // guards sample_, history_ and publishedAt_
  MetricsSample sample_;
  MetricsHistory history_;
  Clock::time_point publishedAt_ = Clock::now();
  const std::unique_ptr<HttpServer> http_;  // last, since its thread uses the others
};

}  // namespace raft::serve
