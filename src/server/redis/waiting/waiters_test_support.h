// Waiters at a member whose store is in the test's process.
#pragma once
#include <deque>
#include <memory>

#include <gtest/gtest.h>

#include "redis/session_test_support.h"
#include "redis/waiting/waiters.h"

namespace raft::redis::waiters_support {

using Ending = Waiters::Ending;
using Failure = Waiters::Failure;
using Words = std::initializer_list<std::string_view>;

// A member whose calls stay open until the test ends them.
class FakeMember : public Waiters::Host {
 public:
  struct Call {
    std::uint64_t client = 0;  // 0: it puts back
    PendingRequest request = {};
  };

  FakeMember() {
    observer_.onKeyChanged = [this](std::string_view key) { waiters.onKeyChanged(key); };
    observer_.onAllKeysChanged = [this] { waiters.onAllKeysChanged(); };
    server.store = Store(&observer_);
    server.service.waiters = &waiters;
  }

  // A command of a client that does not wait.
  std::string run(Words words) {
    std::string reply = server.talk(other_, inResp(words));
    advance();
    return reply;
  }
  void block(std::uint64_t client, Words words, std::string_view before = {}) {
    std::unique_ptr<RespSession>& session = sessions_[client];
    if (!session) session = std::make_unique<RespSession>(server.service, client, "a:1");
    server.talk(*session, before);
    session->receive(inResp(words));
    const PendingRequest request =
        session->processInput(replies[client]).value_or(PendingRequest());
    ASSERT_TRUE(request.mayBlock);
    waiters.add(client, request.bytes);
    advance();
  }
  void advance() {
    while (std::exchange(wantsAdvance_, false) || waiters.nextDeadline() <= now())
      waiters.advance();
  }
  void pass(Millis time) {
    server.clock += time;
    advance();
  }
  void endReads() {
    for (const Ticket ticket : std::exchange(reads, {})) waiters.onRead(ticket);
    advance();
  }
  void endCall() {
    const Call call = takeCall();
    const std::string answer = server.answer(call.request);
    call.client == 0 ? waiters.onPutBack(true) : waiters.onAnswer(call.client, answer);
    advance();
  }
  void failCall(Failure failure) {
    const Call call = takeCall();
    call.client == 0 ? waiters.onPutBack(false) : waiters.onFailure(call.client, failure, "Why.");
    advance();
  }
  void endAll() {
    while (!reads.empty() || !calls.empty()) calls.empty() ? endReads() : endCall();
  }

  Millis now() const override { return server.clock; }
  Millis requestDeadline() const override { return server.clock + 5000; }
  const Dataset* data() const override { return isLoading ? nullptr : &server.store.data(); }
  MachineVersion version() const override { return server.version; }
  bool hasLeft(std::uint64_t client) const override { return left.contains(client); }
  void requestAdvance() override { wantsAdvance_ = true; }
  void read(Ticket ticket) override { reads.push_back(ticket); }
  void attempt(std::uint64_t client, PendingRequest request) override {
    calls.push_back({client, std::move(request)});
  }
  void putBack(std::string request) override { calls.push_back({0, {std::move(request)}}); }
  void checkDeliveries(std::uint64_t) override { ++checks; }
  Receipt openReceipt() override { return {.number = ++receipts}; }
  void deliver(std::uint64_t, const Receipt& receipt, std::size_t) override {
    delivered.push_back(receipt.number);
  }
  void abandon(const Receipt& receipt) override { abandoned.push_back(receipt.number); }
  void release(const Receipt& receipt) override { released.push_back(receipt.number); }
  void finish(std::uint64_t client, std::string_view answer) override {
    sessions_.at(client)->complete(answer, replies[client]);
    finished.push_back(client);
  }
  void fail(std::uint64_t client, bool mayHappen, std::string_view reason) override {
    sessions_.at(client)->fail(mayHappen, reason, replies[client]);
    finished.push_back(client);
  }

  InProcessServer server;
  Waiters waiters{*this};
  std::vector<Ticket> reads;
  std::deque<Call> calls;
  std::map<std::uint64_t, std::string> replies;
  std::vector<std::uint64_t> finished;
  std::set<std::uint64_t> left;
  bool isLoading = false;
  std::uint64_t receipts = 0;
  std::uint64_t checks = 0;
  std::vector<std::uint64_t> delivered;
  std::vector<std::uint64_t> abandoned;
  std::vector<std::uint64_t> released;

 private:
  Call takeCall() {
    Call call = std::move(calls.at(0));
    calls.pop_front();
    return call;
  }

  Observer observer_;
  RespSession other_{server.service, 1'000'000, "a:2"};
  std::map<std::uint64_t, std::unique_ptr<RespSession>> sessions_;
  bool wantsAdvance_ = false;
};

}  // namespace raft::redis::waiters_support
