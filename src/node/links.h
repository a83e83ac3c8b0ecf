// The connections of a member: dialling, the handshake, framing, pings and timeouts.
//
// Either side may dial, since only one of them may know the other's address. So two members may
// have two connections. Each sends on one, and reads both.
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "node/host.h"
#include "node/protocol.h"
#include "node/roster.h"

namespace raft::node {

class Links {
 public:
  // Handles a packet from a member. Returns false if it is invalid, which closes the connection.
  using Deliver = std::function<bool(LinkId, ServerId from, const Packet&)>;

  Links(Host& host, const Settings& settings, Roster& roster, std::uint64_t seed)
      : host_(host), settings_(settings), roster_(roster), random_{.seed = seed} {}

  LinkId accept();
  void receive(LinkId id, std::string_view bytes, const Deliver& deliver);
  void onClosed(LinkId id, const std::string& why);

  // Returns the connection for sending to that member, or 0. Packets on one connection arrive in
  // order, until it closes.
  LinkId to(ServerId peer) const;
  ServerSet connected() const;
  // The connected members from which something has arrived recently.
  ServerSet answering() const;
  // The connected peers that ask to be admitted.
  std::vector<MemberRecord> newcomers() const;
  // Why a peer has rejected this member's data folder. Empty if none has.
  const std::string& rejectionReason() const { return rejectionReason_; }

  // These drop the message if there is no such connection.
  void send(LinkId id, const Packet& packet);
  void send(const Envelope& envelope);
  // The connected members whose protocol version has StatusReport. broadcast() sends to these.
  ServerSet peersWithReports() const;
  void broadcast(const StatusReport& report);
  // Passes the buffered packets to the host.
  void flush();
  // Sends the changed roster to all peers, and stops talking to removed members.
  void broadcastHello();
  // Sends pings, closes silent connections, and dials missing members and `joiningAddresses`.
  void tick(const std::vector<std::string>& joiningAddresses);
  void closeAll();

 private:
  struct Link {
    std::string dialledAddress = {};  // empty for an incoming connection
    Handshake::Kind kind = Handshake::Kind::Waiting;
    MemberRecord peer = {};                     // identity 0: no Hello has come
    std::vector<MemberRecord> advertised = {};  // the members in its last Hello
    std::uint32_t version = oldestProtocolVersion;
    std::uint8_t codec = oldestCodecVersion;
    bool hasSentHello = false;
    std::string in = {};  // an incomplete frame
    std::string out = {};
    Time lastReceivedAt = {};
    Time lastSentAt = {};
  };
  struct Backoff {
    Time notBefore = {};
    Duration delay = {};
  };

  const char* handleFrame(LinkId id, Link& link, std::string_view body, const Deliver& deliver);
  void onHello(LinkId id, Link& link, const Hello& hello);
  void sendHello(Link& link, const Hello& hello);
  std::set<std::string> addressesToDial(const std::vector<std::string>& joiningAddresses) const;
  void dial(const std::string& address);
  void close(LinkId id, const std::string& why);
  void selectSendLinks();
  void reportOnce(const Event& event);

  Host& host_;
  const Settings& settings_;
  Roster& roster_;
  Random random_;
  LinkId lastId_ = 0;
  std::map<LinkId, Link> links_ = {};
  std::map<ServerId, LinkId> sendLinks_ = {};
  std::map<std::string, Backoff> backoffs_ = {};
  std::vector<Event> reported_ = {};  // since the last successful handshake
  ServerSet lostPeers_ = {};          // the members whose loss was reported
  std::string rejectionReason_ = {};
  std::string encodeBuffer_ = {};  // reused, to save allocations
};

}  // namespace raft::node
