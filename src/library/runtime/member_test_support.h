// The base of a Member that a test stands in for the real one.
#pragma once
#include <optional>
#include <string>

#include <gtest/gtest.h>

#include "runtime/member.h"

namespace raft::runtime {

// A call fails the test, unless the derived class implements it.
class PartialMember : public Member {
 public:
  void proposeOnce(RequestId, std::string, Callback<std::string>, TimeLimit) override {
    ADD_FAILURE();
  }
  void readLocal(Reader, const ReadBounds&, Callback<>, TimeLimit) override { ADD_FAILURE(); }
  void readForBackup(Reader, Callback<>, TimeLimit) override { ADD_FAILURE(); }
  void add(std::string, Callback<ServerId>, TimeLimit) override { ADD_FAILURE(); }
  void remove(ServerId, Callback<>, TimeLimit) override { ADD_FAILURE(); }
  void promote(ServerId, Callback<>, TimeLimit) override { ADD_FAILURE(); }
  void transfer(std::optional<ServerId>, Callback<ServerId>, TimeLimit) override { ADD_FAILURE(); }
  void snapshot(Callback<Index>, TimeLimit) override { ADD_FAILURE(); }
  void backup(const std::string&, Callback<>, TimeLimit) override { ADD_FAILURE(); }
  void setTime(Callback<>, TimeLimit) override { ADD_FAILURE(); }
  void reloadTls(Callback<>, TimeLimit) override { ADD_FAILURE(); }
  void setPassword(const std::string&) override { ADD_FAILURE(); }

  // These have nothing to do in a member without a loop of its own.
  void stop() override {}
  void expireCalls() override {}
  bool withdrawLastCall() override { return false; }
  bool ownsThisThread() const override { return true; }
};

}  // namespace raft::runtime
