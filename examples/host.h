// A complete host: one server of a replicated key-value store, a thread with an inbox and a file.
//
// Read run() and perform() first: docs/embedding.md explains their numbered lines.
#pragma once
#include <chrono>
#include <condition_variable>
#include <deque>
#include <future>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include "file.h"
#include "network.h"
#include "store.h"

class Host {
 public:
  // Starts from the file, if it exists. Each start needs a new seed.
  Host(raft::ServerId id, const raft::ServerSet& voters, const std::string& file,
       std::uint64_t seed, Network& network)
      : file_(file),
        network_(network),
        server_(raft::Server::start(id, voters, settings, seed, now(), file_.read())) {
    store_.restore(server_.snapshot);
    network_.connect(id, [this](raft::Envelope message) { post(std::move(message)); });
    thread_ = std::thread([this] { run(); });
  }
  // Stops without saving, which is the same as a crash.
  ~Host() {
    network_.disconnect(server_.id);
    post(std::nullopt);
    thread_.join();
  }

  // Adds an input, from any thread. Nothing means stop.
  void post(std::optional<raft::Input> input, std::optional<Store::Client> client = {}) {
    const std::lock_guard lock(mutex_);
    inbox_.push_back({std::move(input), std::move(client)});
    arrived_.notify_one();
  }
  // A client's command. The reply comes when it is applied. If the promise breaks or the wait is
  // too long, the outcome is unknown, and the client repeats the command in its session.
  std::future<raft::kv::Reply> propose(const std::string& command) {
    return ask(raft::Propose{{std::string_view(command)}}, {});
  }
  // The latest value of a key, without an entry in the log. If the promise breaks, ask another
  // server.
  std::future<raft::kv::Reply> read(const std::string& key) {
    return ask(raft::Read{}, {.key = std::string_view(key)});
  }

 private:
  static constexpr raft::Settings settings{.beyond = {.compactAfter = 200,
                                                      .preVote = true,
                                                      .leaderStickiness = true,
                                                      .checkQuorum = true,
                                                      .maxMessagesInFlight = 8,
                                                      .conflictHints = true}};

  struct Arrival {
    std::optional<raft::Input> input;
    std::optional<Store::Client> client;
  };
  std::future<raft::kv::Reply> ask(raft::Input input, Store::Client client) {
    auto reply = client.reply.get_future();
    post(std::move(input), std::move(client));
    return reply;
  }

  using Clock = std::chrono::steady_clock;  // never goes back
  static raft::Time now() {
    return std::chrono::duration_cast<raft::Duration>(Clock::now().time_since_epoch());
  }
  // The next arrival, or a Timeout if the server's deadline has come. The deadline goes first:
  // otherwise, an inbox that is never empty would stop all heartbeats and elections.
  Arrival next() {
    std::unique_lock lock(mutex_);
    const Clock::time_point deadline(server_.deadline().sinceOrigin());
    arrived_.wait_until(lock, deadline, [this] { return !inbox_.empty(); });
    if (inbox_.empty() || Clock::now() >= deadline) return {raft::Timeout{}, {}};
    Arrival first = std::move(inbox_.front());
    inbox_.pop_front();
    return first;
  }
  void run() {
    for (Arrival arrival = next(); arrival.input; arrival = next()) {             // 1
      server_.step(now(), *arrival.input, effects_);                              // 2
      if (arrival.client) store_.remember(std::move(*arrival.client), effects_);  // 3
      perform();
    }
  }
  void perform() {
    const std::optional<raft::Write> write = std::move(effects_.write);  // 4
    const bool compact = effects_.more->compaction == raft::Compaction::Wanted;
    for (raft::Send& each : effects_.send) sendOrHold(std::move(each));   // 5
    if (effects_.more->restore) store_.restore(*effects_.more->restore);  // 6
    store_.apply(effects_.apply);
    store_.answerReads(effects_.more->readable, effects_.more->readsLost);
    if (write) {
      file_.append(*write);  // 7
      durable_ = write->id;  // 8
      for (raft::Send& each : std::exchange(held_, {})) sendOrHold(std::move(each));
      server_.step(now(), raft::Written{durable_}, effects_);
      perform();
    }
    if (compact) {
      server_.step(now(), store_.snapshot(), effects_);  // 9
      perform();
    }
  }
  void sendOrHold(raft::Send&& send) {
    if (send.after > durable_) return held_.push_back(std::move(send));
    network_.send(send.envelope);
  }

  File file_;
  Network& network_;
  raft::Server server_;
  Store store_;
  raft::Effects effects_;
  raft::WriteId durable_ = 0;
  std::vector<raft::Send> held_;
  std::mutex mutex_;  // of the inbox
  std::condition_variable arrived_;
  std::deque<Arrival> inbox_;
  std::thread thread_;
};
