// The connections of a member: whom it dials, the handshake, frames, and when it gives one up.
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
  // Takes a packet from a member. Returns false for one that no member sends.
  using Deliver = std::function<bool(LinkId, ServerId from, const Packet&)>;

  Links(Host& host, const Settings& settings, Roster& roster, std::uint64_t seed)
      : host_(host), settings_(settings), roster_(roster), random_{.seed = seed} {}

  LinkId accept();
  void receive(LinkId id, std::string_view bytes, const Deliver& deliver);
  void noteClosed(LinkId id, const std::string& why);

  // The connection on which this member sends to that one; 0: none. What is sent on one connection
  // arrives in order, until it closes.
  LinkId to(ServerId peer) const;
  ServerSet connected() const;
  // Those among them that were heard lately.
  ServerSet answering() const;
  // Those that ask to be admitted.
  std::vector<Member> newcomers() const;
  // Why a member has taken this one's folder for a stranger. Empty if none has.
  const std::string& disowned() const { return disowned_; }

  // These drop the message if there is no such connection.
  void send(LinkId id, const Packet& packet);
  void send(const Envelope& envelope);
  // The connected members that know the packet Report. sendToAll() sends it to these.
  ServerSet reporting() const;
  void sendToAll(const Report& report);
  // Hands the host what was sent.
  void flush();
  // Tells all of a new roster, and drops those that are no longer members.
  void greetAll();
  // Pings, closes silent connections, and dials missing members and `invited`.
  void tick(const std::vector<std::string>& invited);
  void closeAll();

 private:
  struct Link {
    std::string dialled = {};  // the address; empty: the other side has dialled
    Verdict::Kind kind = Verdict::Kind::Waiting;
    Member peer = {};               // identity 0: no Hello has come
    std::vector<Member> told = {};  // by a member's last Hello
    std::uint32_t version = oldestProtocolVersion;
    std::uint8_t codec = oldestCodecVersion;
    bool hasGreeted = false;
    std::string in = {};  // the beginning of a frame
    std::string out = {};
    Time heardAt = {};
    Time sentAt = {};
  };
  struct Redial {
    Time notBefore = {};
    Duration pause = {};
  };

  const char* take(LinkId id, Link& link, std::string_view body, const Deliver& deliver);
  void shakeHands(LinkId id, Link& link, const Hello& hello);
  void greet(Link& link, const Hello& hello);
  std::set<std::string> wanted(const std::vector<std::string>& invited) const;
  void dial(const std::string& address);
  void close(LinkId id, const std::string& why);
  void choose();
  void reportOnce(const Event& event);

  Host& host_;
  const Settings& settings_;
  Roster& roster_;
  Random random_;
  LinkId lastId_ = 0;
  std::map<LinkId, Link> links_ = {};
  std::map<ServerId, LinkId> chosen_ = {};
  std::map<std::string, Redial> redials_ = {};
  std::vector<Event> reported_ = {};  // since the last successful handshake
  ServerSet lost_ = {};               // the members whose loss was reported
  std::string disowned_ = {};
  std::string envelope_ = {};  // memory for encoding
};

}  // namespace raft::node
