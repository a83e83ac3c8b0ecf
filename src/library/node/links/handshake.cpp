#include "node/links/handshake.h"

#include <format>
#include <utility>

namespace raft::node {

namespace {

// The two sides sign different texts, so that one's proof is of no use as the other's.
std::string diallerText(std::uint64_t identity, std::string_view nonce) {
  return std::format("raftlab dialler {} {}", identity, nonce);
}
std::string acceptorText(std::string_view nonce) {
  return std::format("raftlab acceptor {}", nonce);
}

// It begins the nonce of a challenge, since 0.17.0 accepts no further field.
constexpr std::string_view asksForAdmin = "admin ";

std::string answerTo(const PasswordChallenge& challenge, Host& host, std::uint64_t identity) {
  const std::string text = diallerText(identity, challenge.nonce);
  if (!host.hasAdminPassword() || challenge.nonce.starts_with(asksForAdmin)) return host.sign(text);
  return host.signAsClient(text).front();
}

// A nonce allows one attempt, so the time of this comparison tells nothing of use.
Proof proofOf(Host& host, std::string_view signature, const std::string& text) {
  if (signature.empty()) return Proof::None;
  return signature == host.sign(text) ? Proof::Given : Proof::Wrong;
}

}  // namespace

Handshake::Handshake(const Context& context, Role role) : context_(context), role_(role) {
  if (role == Role::Dialler) greet(helloOf(context.roster));
  if (role == Role::Prober) packets_.emplace_back(probeOf(context.roster));
}

Handshake::Next Handshake::receive(const Hello& hello) {
  const bool isFirst = state_ == State::Opening;
  if (!isFirst && hello.from.identity != hello_.from.identity) return Next::Close;
  hello_ = hello;
  if (isFirst) wasEmpty_ = hello.from.id == ServerId{0};
  if (state_ == State::Challenging) return Next::Wait;
  if (role_ == Role::Prober) {
    refuse();
    return Next::Close;
  }
  if (isFirst && role_ == Role::Dialler) report();
  const bool asksForProof =
      isFirst && role_ == Role::Acceptor && context_.host.hasPassword() &&
      hasCommonProtocol(hello) && !isBare(hello) &&
      (!isOfOtherCluster(context_.roster, hello) || mayHaveReplaced(context_.roster, hello));
  if (!asksForProof) return awaitProcess();
  state_ = State::Challenging;
  nonce_ = context_.host.nonce();
  if (context_.host.hasAdminPassword()) nonce_.insert(0, asksForAdmin);
  packets_.emplace_back(PasswordChallenge{nonce_});
  return Next::Wait;
}

// The ProcessReport tells a member from its copy. It follows once the sender has our Hello.
Handshake::Next Handshake::awaitProcess() {
  if (isPeer() || process_ || !hasCommonProtocol(hello_) ||
      !claimsToBeMember(context_.roster, hello_))
    return Next::Decide;
  state_ = State::Claiming;
  if (!hasGreeted()) greet(helloOf(context_.roster));
  return Next::Wait;
}

Handshake::Next Handshake::receive(const PasswordChallenge& challenge) {
  if (role_ == Role::Acceptor || hasAnswer()) return Next::Close;
  Host& host = context_.host;
  proof_ = Proof::Wrong;  // until its result
  nonce_ = host.nonce();
  const std::uint64_t identity = role_ == Role::Prober ? 0 : context_.roster.self.identity;
  packets_.emplace_back(PasswordResponse{answerTo(challenge, host, identity), nonce_});
  return Next::Wait;
}

Handshake::Next Handshake::receive(const PasswordResponse& response) {
  if (state_ != State::Challenging) return Next::Close;
  Host& host = context_.host;
  proof_ =
      proofOf(host, response.proof, diallerText(hello_.from.identity, std::exchange(nonce_, {})));
  if (proof_ == Proof::Given)
    packets_.emplace_back(PasswordResult{.proof = host.sign(acceptorText(response.nonce))});
  return awaitProcess();
}

Handshake::Next Handshake::receive(const PasswordResult& result) {
  if (result.isRefused) {
    refuse();
    return Next::Wait;
  }
  if (role_ == Role::Acceptor || nonce_.empty()) return Next::Close;
  if (proofOf(context_.host, result.proof, acceptorText(std::exchange(nonce_, {}))) == Proof::Given)
    proof_ = Proof::Given;
  return Next::Wait;
}

Handshake::Next Handshake::receive(const ProcessReport& process) {
  if (state_ < State::Claiming) return Next::Close;
  process_ = process;
  return Next::Decide;
}

// Under TLS, an empty member without any password joins by its certificate. An admin password rules
// that out, since clients may have certificates of the same CA.
Proof Handshake::proof() const {
  const bool hasNone = wasEmpty_ && proof_ == Proof::None && !context_.host.hasAdminPassword();
  return hasNone && context_.host.checksCertificates() ? Proof::Given : proof_;
}

void Handshake::conclude(Admission::Kind verdict) {
  using Kind = Admission::Kind;
  const Roster& roster = context_.roster;
  switch (verdict) {
    case Kind::Peer: state_ = State::Peer; break;
    case Kind::Newcomer: state_ = State::Newcomer; break;
    case Kind::Waiting: state_ = State::Waiting; break;
    case Kind::Deferred: state_ = State::Deferred; break;
    case Kind::WrongPassword: return refusePassword();
    case Kind::Refused:
    case Kind::Replaced: refuse();
  }
  const bool isStranger = verdict == Kind::Deferred || hello_.from.identity == 0 ||
                          isOfOtherCluster(roster, hello_) || !hasCommonProtocol(hello_);
  // A peer must know this member's id before any other packet.
  if (!hasGreeted() || (isPeer() && greetedAs_ != roster.self.id))
    greet(isStranger ? anonymousHelloOf(roster) : helloOf(roster));
}

void Handshake::refusePassword() {
  refuse();
  if (hello_.from.identity == 0) return;  // a probe, which has its answer
  packets_.emplace_back(PasswordResult{.isRefused = true});
}

void Handshake::greetAgain() {
  if (hasGreeted() && !isRefused()) greet(helloOf(context_.roster));
}

void Handshake::greet(const Hello& hello) {
  packets_.emplace_back(hello);
  greetedAs_ = hello.from.id;
  report();
}

// A dialler waits for the acceptor's Hello, since an acceptor takes no report during its challenge.
void Handshake::report() {
  if (hasCommonProtocol(hello_)) packets_.append_range(context_.reports());
}

std::vector<Packet> Handshake::takePackets() { return std::exchange(packets_, {}); }

}  // namespace raft::node
