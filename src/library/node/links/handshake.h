// The greeting on one connection. It gathers what members/admission.h needs for a verdict, and then
// tells the other side as much as that verdict allows.
//
//   dialler                      acceptor
//   Hello                 ->
//                         <-     PasswordChallenge, if it has a password
//   PasswordResponse      ->
//                         <-     PasswordResult, with its own proof if the dialler's was right
//                         <-     Hello, which is anonymous for a stranger
//   ProcessReport, ...   <->     ProcessReport, ...
//
// The password never crosses the network. Whoever merely connects learns no identity. Whoever is
// dialled does, since the dialler's Hello comes first.
//
// A member with an admin password accepts only proofs of that, and its challenge says so. It
// answers any other challenge with its client password, so that it can join members that have yet
// to get an admin password, or a release in which peers prove it.
#pragma once
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "node/host.h"
#include "node/members/admission.h"

namespace raft::node {

class Handshake {
 public:
  enum class Role : std::uint8_t {
    Acceptor,
    Dialler,
    Prober,  // only asks, anonymously, for the cluster at an address
  };
  enum class State : std::uint8_t {
    Opening,      // no Hello has come
    Challenging,  // the dialler has yet to prove the password
    Claiming,     // the peer names a known member, and has yet to tell which process it is
    // After a verdict. These three take further Hellos.
    Waiting,
    Newcomer,
    Peer,
    // The connection stays open until it times out, so that the other side can read the reason.
    Deferred,
    Refused,
  };
  // What the owner must do after a packet.
  enum class Next : std::uint8_t { Wait, Decide, Close };

  struct Context {
    Host& host;
    const Roster& roster;
    std::function<std::vector<Packet>()> reports;  // the packets that follow each Hello
  };

  // The context must outlive it.
  Handshake(const Context& context, Role role);

  Next receive(const Hello& hello);
  Next receive(const PasswordChallenge& challenge);
  Next receive(const PasswordResponse& response);
  Next receive(const PasswordResult& result);
  Next receive(const ProcessReport& process);
  // Takes the verdict on hello(), after Next::Decide. The roster has learnt from it already.
  void conclude(Admission::Kind verdict);
  // Sends the changed roster, if the other side has had the former one.
  void greetAgain();
  void refuse() { state_ = State::Refused; }
  // What it has to send.
  std::vector<Packet> takePackets();

  Role role() const { return role_; }
  State state() const { return state_; }
  bool isPeer() const { return state_ == State::Peer; }
  bool isAccepted() const { return State::Waiting <= state_ && state_ <= State::Peer; }
  bool isRefused() const { return state_ >= State::Deferred; }
  bool hasGreeted() const { return greetedAs_.has_value(); }
  // Whether the other side has sent a Hello or a challenge.
  bool hasAnswer() const { return state_ != State::Opening || proof_ != Proof::None; }
  // The last one. Before the first, it is anonymous and has no protocol.
  const Hello& hello() const { return hello_; }
  Proof proof() const;
  const std::optional<ProcessReport>& process() const { return process_; }

 private:
  Next awaitProcess();
  void greet(const Hello& hello);
  void report();
  void refusePassword();

  const Context& context_;
  Role role_;
  State state_ = State::Opening;
  Proof proof_ = Proof::None;
  bool wasEmpty_ = false;   // the other side had no id in its first Hello
  std::string nonce_ = {};  // the other side must sign this
  Hello hello_ = {.version = 0};
  std::optional<ProcessReport> process_ = {};
  std::optional<ServerId> greetedAs_ = {};  // this member's id in its last Hello
  std::vector<Packet> packets_ = {};
};

}  // namespace raft::node
