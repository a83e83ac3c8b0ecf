// The connections of a member: dialling, framing, pings and timeouts.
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
#include "node/links/handshake.h"
#include "node/links/last_addresses.h"
#include "node/links/sent_entries.h"
#include "node/members/contacts.h"
#include "node/members/rivals.h"
#include "node/members/roster.h"
#include "node/members/succession.h"
#include "node/wire/protocol.h"

namespace raft::node {

class Links {
 public:
  // Handles a packet from a member. Returns false if it is invalid, which closes the connection.
  // A valid RetireNotice is delivered, too, with the sender 0 if that is no member.
  using Deliver = std::function<bool(LinkId, ServerId from, const Packet&)>;

  struct Callbacks {
    std::function<Watermarks()> watermarks;
    std::function<FirstLogEnd()> firstLogEnd;
    // A second process has claimed to be that member, from that address, while the first answered.
    std::function<void(const MemberRecord&)> duplicateFound;
    std::function<bool()> hasMoved;   // this member, and its cluster has not confirmed that
    std::function<bool()> hasQuorum;  // its cluster, as far as it can tell
  };
  // Who has answered at an address, while one of the two sides is no member.
  struct Answer {
    MemberRecord peer;
    ProcessReport process;
    bool asksAsStandby = false;
  };

  Links(Host& host, wal::Folder& folder, Succession succession, const Settings& settings,
        Roster& roster, MachineVersion knownVersion, std::uint64_t seed, Callbacks callbacks);

  LinkId accept();
  void receive(LinkId id, std::string_view bytes, const Deliver& deliver);
  void onClosed(LinkId id, const std::string& why);
  // Nothing listens at the dialled address. Call it before onClosed().
  void onRefused(LinkId id);

  // Returns the connection for sending to that member, or 0. Packets on one connection arrive in
  // order, until it closes.
  LinkId to(ServerId peer) const;
  // Whether Raft messages go to that member: it is connected, and has said all that precedes them.
  bool carriesRpcsTo(ServerId peer) const;
  ServerSet connected() const;
  // The connected members from which something has arrived recently.
  ServerSet answering() const;
  // Whether that connection leads to a member, and something has arrived on it recently.
  bool isAnswering(LinkId id) const;
  // The same for any connection of that member. One with a longer timeout sends less often.
  bool isOfAnsweringPeer(LinkId id) const;
  // The member from which a large frame is arriving on that connection.
  std::optional<ServerId> largeFrameFrom(LinkId id) const;
  // What this member, or a connected one, has announced. Nothing for all others.
  std::optional<VersionReport> versionsOf(ServerId member) const;
  VersionReport ownVersions() const;
  // A connected member whose protocol is older than that, if any.
  std::optional<ServerId> peerBefore(std::uint32_t protocol) const;
  // The members that were last seen with a protocol before firstProtocolWithDraws.
  const ServerSet& olderMembers() const { return olderMembers_; }
  // The version of the cluster that this member asks to join, as far as it has heard.
  MachineVersion versionToJoin() const;
  // The connected peers that ask to be admitted, and know the version in force. None while another
  // cluster answers.
  std::vector<MemberRecord> newcomers() const;
  bool asksAsStandby(const MemberRecord& newcomer) const;
  // The highest version that all of those that ask allow.
  MachineVersion versionOfNewcomers() const;
  // Only a connection that this member has dialled shows who is at an address.
  std::optional<Answer> answerAt(const std::string& address) const;
  const ProcessReport& ownProcess() const { return process_; }
  // For a member that is not admitted: whether a peer is a member of a cluster.
  bool seesCluster() const;
  // For such a member: a peer of a cluster that it has not found through its list, but which has a
  // member at each listed address. Empty if none has dialled it.
  std::string unlistedOwner() const;
  // For such a member: where a cluster runs that has lately tried to retire a member at this
  // address. Empty if none has.
  std::string successorOfAddress() const;
  // Why a peer has rejected this member's data folder. Empty if none has.
  const std::string& rejectionReason() const { return rejectionReason_; }
  // Whether a peer has done so recently.
  bool isRejected() const { return host_.now() < rejectedUntil_; }
  bool isLookingForOldCluster() const { return succession_.isLooking(); }
  // Where a process answers that has a quorum in a cluster with this ID, but is no peer. Empty if
  // none has recently.
  std::string otherQuorum() const;
  // Whether a member's admission was deferred, as after a move, and it is no peer yet. That ends
  // four election timeouts after this member's start, or after the other's last packet as a peer.
  bool awaitsDeferredMember() const;
  const Contacts& contacts() const { return contacts_; }
  const Rivals& rivals() const { return rivals_; }
  void onLeader() { rivals_.onLeader(); }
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
  // Sends it to the connected members.
  void broadcast(const Packet& packet);
  // Passes the buffered packets to the host.
  void flush();
  // Sends the changed roster to all peers, and stops talking to those that it now excludes.
  void broadcastHello();
  // Sends pings, closes silent connections, and dials missing members and `joiningAddresses`.
  // Probes the other addresses of the contacts, and those of retired clusters.
  void tick(const std::vector<std::string>& joiningAddresses);
  // This member has not read its connections for so long, which is not the silence of its peers.
  void excuseSilence(Duration stall);
  void closeAll();
  // Dials without a backoff, unless a connection to that address is on its way.
  void dialNow(const std::string& address);
  bool hasDialled(LinkId id, const std::string& address) const;
  void onFilesDeleted() { succession_.saveAgain(); }
  void assertInvariants() const;

 private:
  struct Link {
    Handshake handshake;
    std::string dialledAddress = {};  // empty for an incoming connection
    Time lastReceivedAt = {};
    Time lastSentAt = {};
    std::optional<VersionReport> versions = {};
    bool hasFirstLogEnd = false;
    Rivals::Answer answer = {};  // to a dial
    bool asksAsStandby = false;
    std::string in = {};  // an incomplete frame
    std::string out = {};

    // These packets may come before a verdict.
    void note(const VersionReport& it) { versions = it; }
    void note(const StandbyRequest&) { asksAsStandby = true; }
    void note(const auto&) {}

    const MemberRecord& peer() const { return handshake.hello().from; }
    bool isProbe() const { return handshake.role() == Handshake::Role::Prober; }
    bool isWaiting() const { return handshake.state() == Handshake::State::Waiting; }
    bool isNewcomer() const { return handshake.state() == Handshake::State::Newcomer; }
  };
  struct Sighting {
    std::string address = {};  // as that process names it
    Time until = {};
  };
  struct Backoff {
    Time notBefore = {};
    Duration delay = {};
  };

  bool handleFrame(LinkId id, Link& link, std::string_view body, const Deliver& deliver);
  std::vector<Packet> reports() const;
  void close(LinkId id, const std::string& why);
  Duration silenceOf(ServerId peer) const;
  void selectSendLinks();
  bool isSilent(LinkId id, const Link& link) const;
  void reportOnce(const Event& event);
  static void append(Link& link, const Packet& packet);
  static void sendHandshake(Link& link);

  // links_dialling.cpp
  std::set<std::string> addressesToDial(const std::vector<std::string>& joiningAddresses) const;
  // The last IP addresses of the missing members, each with the member's own address.
  std::map<std::string, std::string> lastAddressesToDial() const;
  // `named` is the member's own address, if `address` is only where it was last seen.
  void open(const std::string& address, Handshake::Role role, const std::string& named = {});
  void dial(const std::string& address, const std::string& named = {});
  void probe(std::set<std::string> addresses, const std::set<std::string>& dialled);
  void probeIfDue(const std::set<std::string>& dialled);

  // links_admission.cpp
  void noteHello(Link& link, const Hello& hello);
  void reportRefusedPassword(const Link& link);
  void reportRefusedStandby(const Link& link, const StandbyRefusal& refusal);
  Admission judge(const Link& link) const;
  void decide(LinkId id, Link& link);
  void onNewPeer(LinkId id, Link& link);
  void onDeferred(LinkId id, const Link& link);
  LinkId answeringRivalOf(const Link& claimant) const;
  void onAlive(const Link& first, LinkId secondId);
  void reviewDeferred();
  void noteDispute(const Hello& hello);
  void noteOwnCopy(const Handshake& handshake);
  void noteQuorum(const Link& link);

  // links_succession.cpp
  void onOtherCluster(const Hello& hello, Link& link);
  void sendRetireNotices(const Hello& hello, Link& link);
  bool hasSamePassword(const Link& link) const;
  void noteRival(const Link& link);
  Link& openCourier(const std::string& address);
  void continueLook();
  bool mustObey(const RetireNotice& notice, Link& link);

  Host& host_;
  const Settings& settings_;
  Roster& roster_;
  MachineVersion knownVersion_;
  Random random_;
  const Callbacks callbacks_;
  const ProcessReport process_;
  const Handshake::Context handshakes_{host_, roster_, std::bind_front(&Links::reports, this)};
  const Time startedAt_ = host_.now();
  std::map<ServerId, Time> lastHeardAt_ = {};
  LinkId lastId_ = 0;
  std::map<LinkId, Link> links_ = {};
  std::map<ServerId, LinkId> sendLinks_ = {};
  std::map<ServerId, SentEntries> sentEntries_ = {};
  std::map<std::string, Backoff> backoffs_ = {};
  std::vector<Event> reported_ = {};  // since the last successful handshake
  ServerSet lostPeers_ = {};          // the members whose loss was reported
  ServerSet deferredMembers_ = {};    // since this member's start
  ServerSet olderMembers_ = {};
  std::string rejectionReason_ = {};
  Time rejectedUntil_ = {};
  Time disputedUntil_ = {};
  std::string ownCopyAddress_ = {};
  Time ownCopyRunsUntil_ = {};
  std::map<std::string, Sighting> otherQuorums_ = {};  // by the dialled address
  LastAddresses lastAddresses_;
  Succession succession_;
  Contacts contacts_{settings_, roster_, succession_};
  Rivals rivals_{settings_, roster_, succession_, contacts_};
  Time probeAt_ = {};
  Time probeRetiredAt_ = {};
  Sighting successorOfAddress_ = {};
};

}  // namespace raft::node
