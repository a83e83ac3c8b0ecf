// The connections of a member: dialling, the handshake, framing, pings and timeouts.
//
// Either side may dial, since only one of them may know the other's address. So two members may
// have two connections. Each sends on one, and reads both.
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "node/host.h"
#include "node/links/protocol.h"
#include "node/links/sent_entries.h"
#include "node/members/contacts.h"
#include "node/members/roster.h"

namespace raft::node {

class Links {
 public:
  // Handles a packet from a member. Returns false if it is invalid, which closes the connection.
  using Deliver = std::function<bool(LinkId, ServerId from, const Packet&)>;

  struct Callbacks {
    std::function<Watermarks()> watermarks;
    // A second process has claimed to be that member, from that address, while the first answered.
    std::function<void(const MemberRecord&)> duplicateFound;
    std::function<bool()> hasMoved;  // this member, and its cluster has not confirmed that
  };
  // Who has answered at an address, while one of the two sides is no member.
  struct Answer {
    MemberRecord peer;
    ProcessReport process;
  };

  Links(Host& host, const Settings& settings, Roster& roster, MachineVersion knownVersion,
        std::uint64_t seed, Callbacks callbacks);

  LinkId accept();
  void receive(LinkId id, std::string_view bytes, const Deliver& deliver);
  void onClosed(LinkId id, const std::string& why);

  // Returns the connection for sending to that member, or 0. Packets on one connection arrive in
  // order, until it closes.
  LinkId to(ServerId peer) const;
  ServerSet connected() const;
  // The connected members from which something has arrived recently.
  ServerSet answering() const;
  // Whether that connection leads to a member, and something has arrived on it recently.
  bool isAnswering(LinkId id) const;
  // The member from which a large frame is arriving on that connection.
  std::optional<ServerId> largeFrameFrom(LinkId id) const;
  // The connected members that speak this version of the protocol.
  ServerSet speaking(std::uint32_t protocol) const;
  bool speaks(ServerId peer, std::uint32_t protocol) const;
  // What this member, or a connected one, has announced. Nothing for all others.
  std::optional<VersionReport> versionsOf(ServerId member) const;
  VersionReport ownVersions() const;
  // The version of the cluster that this member asks to join, as far as it has heard.
  MachineVersion versionToJoin() const;
  // The connected peers that ask to be admitted, and know the version in force.
  std::vector<MemberRecord> newcomers() const;
  // Only a connection that this member has dialled shows who is at an address.
  std::optional<Answer> answerAt(const std::string& address) const;
  const ProcessReport& ownProcess() const { return process_; }
  // For a member that is not admitted: whether a peer is a member of a cluster.
  bool seesCluster() const;
  // Why a peer has rejected this member's data folder. Empty if none has.
  const std::string& rejectionReason() const { return rejectionReason_; }
  // Whether a peer has done so recently.
  bool isRejected() const { return host_.now() < rejectedUntil_; }
  const Contacts& contacts() const { return contacts_; }
  // For a member that is not admitted: the present member that has its address, or 0. Nothing while
  // it is in touch with no cluster that it asks.
  std::optional<ServerId> holderOfOwnAddress() const;

  // These drop the message if there is no such connection.
  void send(LinkId id, const Packet& packet);
  void send(const Envelope& envelope);
  // Call it before the server gets the response.
  void onAppendResponse(ServerId peer, const AppendEntries::Response& response) {
    sentEntries_[peer].onResponse(response);
  }
  // Sends it to the connected members that speak this version of the protocol.
  void broadcast(const Packet& packet, std::uint32_t protocol);
  // Passes the buffered packets to the host.
  void flush();
  // Sends the changed roster to all peers, and stops talking to those that it now excludes.
  void broadcastHello();
  // Sends pings, closes silent connections, and dials missing members and `joiningAddresses`.
  // Probes the other addresses of the contacts.
  void tick(const std::vector<std::string>& joiningAddresses);
  // This member has not read its connections for so long, which is not the silence of its peers.
  void excuseSilence(Duration stall);
  void closeAll();
  // Dials without a backoff, unless a connection to that address is on its way.
  void dialNow(const std::string& address);
  bool hasDialled(LinkId id, const std::string& address) const;

 private:
  struct Link {
    std::string dialledAddress = {};  // empty for an incoming connection
    Handshake::Kind kind = Handshake::Kind::Waiting;
    MemberRecord peer = {};                     // identity 0: no Hello has come
    std::vector<MemberRecord> advertised = {};  // the members in its last Hello
    std::uint64_t cluster = 0;
    std::uint32_t version = oldestProtocolVersion;
    std::uint8_t codec = oldestCodecVersion;
    std::optional<VersionReport> versions = {};
    bool hasSentHello = false;
    std::string in = {};  // an incomplete frame
    std::string out = {};
    Time lastReceivedAt = {};
    Time lastSentAt = {};
    bool isProbe = false;                 // it only asks for the cluster at the dialled address
    bool hasAnswered = false;             // the dialled address has
    bool isTrusted = false;               // it has passed the check of the password, or needs none
    std::string nonce = {};               // that the peer must sign
    std::optional<Hello> heldHello = {};  // until it has
    bool hasPassword = false;             // the peer, as far as the handshake has shown
    bool hasProved = false;               // the password
    std::optional<ProcessReport> process = {};
    std::optional<Hello> claim = {};  // to be a known member, until that is decided
  };
  struct Backoff {
    Time notBefore = {};
    Duration delay = {};
  };

  const char* handleFrame(LinkId id, Link& link, std::string_view body, const Deliver& deliver);
  bool handlePeerPacket(LinkId id, Link& link, const Packet& packet, const Deliver& deliver);
  void onProcessReport(Link& link, const ProcessReport& process);
  const char* receiveHello(LinkId id, Link& link, const Hello& hello);
  void onHello(LinkId id, Link& link, const Hello& hello);
  void sendHello(Link& link, const Hello& hello);
  void sendVersions(Link& link) const;
  std::set<std::string> addressesToDial(const std::vector<std::string>& joiningAddresses) const;
  void forgetAnswerAt(const MemberRecord& member);
  void dial(const std::string& address);
  void probe(const std::set<std::string>& dialled);
  void close(LinkId id, const std::string& why);
  void selectSendLinks();
  void reportOnce(const Event& event);
  static void append(Link& link, const Packet& packet);

  // links_claims.cpp
  void onTrustedHello(LinkId id, Link& link, const Hello& hello);
  void decideClaim(LinkId id, Link& link);
  static bool areRivals(const Link& accepted, const Link& claimant, const MemberRecord& claimed);
  LinkId answeringRivalOf(const Link& claimant, const MemberRecord& claimed) const;
  bool hasMoved(const MemberRecord& claimed) const;
  bool awaitsDial(const Link& claimant, const MemberRecord& claimed) const;
  bool isContested(const Link& claimant, const MemberRecord& claimed) const;
  void onAlive(const Link& first, LinkId second);
  void reviewClaims();
  void noteDispute(const Hello& hello);

  // links_password.cpp. The last three return false for a packet that is out of place.
  bool checkPassword(Link& link, const Hello& hello);
  void refuseStranger(Link& link, const Hello& hello);
  bool isProof(std::string_view proof, const std::string& text);
  bool onChallenge(Link& link, const PasswordChallenge& challenge);
  bool onResponse(LinkId id, Link& link, const PasswordResponse& response);
  bool onResult(Link& link, const PasswordResult& result);

  Host& host_;
  const Settings& settings_;
  Roster& roster_;
  MachineVersion knownVersion_;
  Random random_;
  const Callbacks callbacks_;
  const ProcessReport process_;
  const Time startedAt_ = host_.now();
  std::map<ServerId, Time> lastHeardAt_ = {};
  LinkId lastId_ = 0;
  std::map<LinkId, Link> links_ = {};
  std::map<ServerId, LinkId> sendLinks_ = {};
  std::map<ServerId, SentEntries> sentEntries_ = {};
  std::map<std::string, Backoff> backoffs_ = {};
  std::vector<Event> reported_ = {};  // since the last successful handshake
  ServerSet lostPeers_ = {};          // the members whose loss was reported
  std::string rejectionReason_ = {};
  Time rejectedUntil_ = {};
  Time disputedUntil_ = {};
  Contacts contacts_{settings_, roster_};
  Time probeAt_ = {};
};

}  // namespace raft::node
