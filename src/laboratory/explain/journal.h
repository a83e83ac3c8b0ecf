// The latest requests to a cluster, the actions on its servers, and their results.
//
// This observer gives no reasons and is cheap enough for every run. Conditions of scenarios use it,
// for example "the membership change is refused". The answers of why.h add the reason.
#pragma once
#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "trace/observer.h"

namespace raft::explain {

// The state of an operator's request for a configuration change or a leadership transfer.
enum class RequestState : std::uint8_t {
  UnderWay,
  Complete,
  Refused,  // without any change
  GivenUp,  // by the leader that began it
  Lost,     // that leader lost its role or crashed before the request was complete
};
template <class Wish, class Answer>
struct Request {
  Time time;  // of the request
  ServerId server;
  Term term;  // of that server
  Wish wish;
  Answer answer;  // the server's last answer
  RequestState state;
  Time since;  // the time when it reached this state
};
using ChangeRequest = Request<ChangeConfiguration, Change>;
using TransferRequest = Request<TransferLeadership, Transferred>;

struct RefusedProposal {
  Time time;
  ServerId server;
  Command command;
  Proposed answer;
};

// The actions on one server.
struct ServerRecord {
  std::optional<Time> down = {};      // since this time; nothing: it is up
  std::optional<Time> paused = {};    // likewise
  std::optional<Time> lostDisk = {};  // the last time that it lost its disk
  Index damaged = 0;                  // the entry on its disk that keeps it from starting
};

// A value, like the checkers.
class Journal final : public trace::Observer {
 public:
  // The latest request of each kind.
  const std::optional<ChangeRequest>& change() const { return change_; }
  const std::optional<TransferRequest>& transfer() const { return transfer_; }
  // The latest refusal of a command for which `fits` returns true, among the last hundred. May be
  // null.
  template <class Fits>
  const RefusedProposal* latestRefusal(Fits fits) const {
    const auto latest = std::find_if(refused_.rbegin(), refused_.rend(),
                                     [&](const auto& each) { return fits(each.command); });
    return latest == refused_.rend() ? nullptr : &*latest;
  }
  ServerRecord of(ServerId server) const;

  void started(Time, const Server&, bool again) override;
  void stepped(const trace::Step& step) override {
    const bool isRefused =
        step.effects.proposed && !std::holds_alternative<Accepted>(*step.effects.proposed);
    const bool isRequest = std::holds_alternative<ChangeConfiguration>(step.input) ||
                           std::holds_alternative<TransferLeadership>(step.input);
    if (isRefused || isRequest || change_ || transfer_) follow(step);
  }
  void crashed(Time, const Server&, bool losesDisk) override;
  void changed(Time, ServerId, const trace::WorldChange&) override;

 private:
  void follow(const trace::Step&);
  void followChange(const trace::Step&);
  void followTransfer(const trace::Step&);

  std::optional<ChangeRequest> change_ = {};
  std::optional<TransferRequest> transfer_ = {};
  std::vector<RefusedProposal> refused_ = {};
  std::map<ServerId, ServerRecord> servers_ = {};
};

}  // namespace raft::explain
