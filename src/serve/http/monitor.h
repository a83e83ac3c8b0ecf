// What a member shows at --http: metrics, probes and a page (docs/monitoring.md).
#pragma once
#include <chrono>
#include <memory>
#include <mutex>
#include <string>

#include "runtime/member.h"
#include "serve/http/metrics.h"
#include "serve/http/server.h"

namespace raft::serve {

class Monitor {
 public:
  explicit Monitor(std::unique_ptr<HttpServer> http) : http_(std::move(http)) {}

  // Begins to answer. The member must have stopped before the monitor ends, and must outlive it.
  void start(runtime::Member& member);
  // The member's loop calls it several times a second, and so also shows that it turns.
  void publish(const Sample& sample);

 private:
  using Clock = std::chrono::steady_clock;

  void answer(const std::string& path, const HttpServer::Respond& respond) const;
  HttpReply metrics() const;
  HttpReply liveness() const;
  void askReadiness(const HttpServer::Respond& respond) const;
  HttpReply dataOfPage() const;

  runtime::Member* member_ = nullptr;
  mutable std::mutex mutex_;  // for the next two
  Sample sample_;
  Clock::time_point publishedAt_ = Clock::now();
  const std::unique_ptr<HttpServer> http_;  // last, since its thread uses the others
};

}  // namespace raft::serve
