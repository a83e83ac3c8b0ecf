// The password in the handshake. It never crosses the network.
//
//   dialler                      acceptor, if it has a password
//   Hello                 ->
//                         <-     PasswordChallenge
//   PasswordResponse      ->
//                         <-     PasswordResult, with its own proof if the dialler's was right
//                         <-     Hello, if it trusts the dialler
//
// Each side trusts a peer that proves the password, or that names the identity of a present member.
// So members stay connected while their passwords differ, and with releases that prove none. For
// that reason, whoever merely connects learns no identity. Whoever is dialled does: those releases
// expect the dialler's Hello first. A member at a new address must prove it (links_claims.cpp).
#include <utility>

#include "node/links/links.h"
#include "node/words.h"

namespace raft::node {

namespace {

// The two sides sign different texts, so that one's proof is of no use as the other's.
std::string diallerText(std::uint64_t identity, std::string_view nonce) {
  return words("raftlab dialler ", identity, " ", nonce);
}
std::string acceptorText(std::string_view nonce) { return words("raftlab acceptor ", nonce); }

}  // namespace

// Returns whether the Hello may be processed now. One of another cluster changes nothing, and
// neither does an anonymous one without members.
bool Links::checkPassword(Link& link, const Hello& hello) {
  const bool isBare = hello.from.identity == 0 && hello.members.empty();
  if (link.isTrusted || isBare || isOfOtherCluster(roster_, hello)) return true;
  const bool isDialled = !link.dialledAddress.empty();
  if (host_.hasPassword() && !isDialled && hello.version >= passwordProtocol) {
    link.heldHello = hello;
    if (!link.nonce.empty()) return false;
    link.nonce = host_.nonce();
    append(link, PasswordChallenge{link.nonce});
    return false;
  }
  // A new member has nothing to lose, and its operator has named that address.
  const bool asksToJoin = isDialled && roster_.self.id == ServerId{0};
  link.isTrusted = !host_.hasPassword() || asksToJoin || isPresentMember(roster_, hello.from);
  if (!link.isTrusted) refuseStranger(link, hello);
  return link.isTrusted;
}

void Links::refuseStranger(Link& link, const Hello& hello) {
  link.kind = Handshake::Kind::Refused;
  const std::string address = isPrintableAddress(hello.from.address) ? hello.from.address : "";
  if (disputesOwnId(roster_, hello)) noteDispute(hello);
  if (hello.version >= passwordProtocol) {
    append(link, PasswordResult{.isRefused = true});
    return reportOnce(event::PeerRefused{
        address, "it has not proved this member's password. Give all members the same one"});
  }
  Hello tooNew = anonymousHelloOf(roster_);  // so that the other side logs a reason
  tooNew.oldestVersion = passwordProtocol;
  if (!link.hasSentHello) append(link, tooNew);
  reportOnce(event::PeerRefused{
      address, "it is no known member, and its release cannot prove the password. Upgrade it"});
}

// A nonce allows one attempt, so the time of this comparison tells nothing of use.
bool Links::isProof(std::string_view proof, const std::string& text) {
  return !proof.empty() && proof == host_.sign(text);
}

bool Links::onChallenge(Link& link, const PasswordChallenge& challenge) {
  if (link.dialledAddress.empty() || link.hasAnswered) return false;
  link.hasAnswered = link.hasPassword = true;
  contacts_.onNoAnswer(link.dialledAddress);  // only a Hello tells the cluster
  link.nonce = host_.nonce();
  const std::uint64_t identity = link.isProbe ? 0 : roster_.self.identity;
  append(link, PasswordResponse{host_.sign(diallerText(identity, challenge.nonce)), link.nonce});
  return true;
}

bool Links::onResponse(LinkId id, Link& link, const PasswordResponse& response) {
  const std::optional<Hello> hello = std::exchange(link.heldHello, std::nullopt);
  if (!hello) return false;
  const bool isRight = isProof(response.proof, diallerText(hello->from.identity, link.nonce));
  if (isRight) append(link, PasswordResult{.proof = host_.sign(acceptorText(response.nonce))});
  link.hasPassword = !response.proof.empty();
  link.hasProved = isRight;
  link.isTrusted = isRight || isPresentMember(roster_, hello->from);
  if (link.isTrusted) {
    onTrustedHello(id, link, *hello);
  } else if (hello->from.identity == 0) {
    link.kind = Handshake::Kind::Refused;  // a probe, which has its answer
  } else {
    refuseStranger(link, *hello);
  }
  return true;
}

bool Links::onResult(Link& link, const PasswordResult& result) {
  if (!result.isRefused) {
    if (link.dialledAddress.empty() || link.nonce.empty()) return false;
    link.isTrusted = link.hasProved =
        isProof(result.proof, acceptorText(std::exchange(link.nonce, {})));
    return true;
  }
  link.kind = Handshake::Kind::Refused;
  selectSendLinks();
  const std::string& address =
      link.dialledAddress.empty() ? link.peer.address : link.dialledAddress;
  reportOnce(event::PeerRefused{
      isPrintableAddress(address) ? address : "",
      host_.hasPassword() ? "it refuses this member's password. Give all members the same one"
                          : "it asks for a password, and this member has none"});
  return true;
}

}  // namespace raft::node
