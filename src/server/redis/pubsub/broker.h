// The subscriptions of one member's clients. They are not replicated: each member hears of every
// message from its store, in the order of the log, and passes it to its own subscribers.
//
// No subscriber is ever skipped. One that cannot get a message is cut off, and must be closed.
#pragma once
#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "redis/acl/users.h"
#include "redis/limits.h"
#include "redis/protocol/reply.h"
#include "redis/protocol/words.h"
#include "redis/pubsub/outbox.h"

namespace raft::redis::pubsub {

enum class Kind : std::uint8_t { Channel, Pattern, ShardChannel };

// Why a subscriber is cut off.
enum class Loss : std::uint8_t {
  Slow,      // the subscriber's unread messages take too much memory
  Pattern,   // matching its pattern, or its user's, takes too long
  Snapshot,  // the member has skipped entries
  Revoked,   // its user has lost the right to a subscription
};

class Broker;
class Census;

// The part of a session that listens.
class Subscriber {
 public:
  using Names = std::set<std::string, std::less<>>;
  using Wanted = std::vector<std::pair<Kind, std::string_view>>;

  // The broker and `protocol`, which is the connection's, must outlive it.
  Subscriber(Broker& broker, std::uint64_t id, const Protocol& protocol);
  Subscriber(const Subscriber&) = delete;
  ~Subscriber();

  // Returns the error reply if these subscriptions would pass a limit.
  std::optional<std::string_view> checkRoom(const Wanted& wanted) const;
  // Repeating either call has no effect.
  void subscribe(Kind kind, std::string_view name);
  void unsubscribe(Kind kind, std::string_view name);
  void unsubscribeAll();

  const Names& names(Kind kind) const { return names_.at(std::to_underlying(kind)); }
  std::size_t count() const { return names_[0].size() + names_[1].size() + names_[2].size(); }
  // In RESP2, a client with subscriptions may use only a few commands.
  bool isRestricted() const { return count() != 0 && protocol_ == Protocol::Resp2; }
  // If it has a value, the client must get no further byte.
  std::optional<Loss> loss() const { return loss_; }

  Outbox outbox;
  // Such a client gets only Sentinel's events, and is in no count of subscribers. Set it before the
  // first command.
  bool isAtSentinelPort = false;
  // Null for `default`. A user gets keyspace notifications only of its own databases and keys.
  acl::UserPointer user = {};

 private:
  friend class Broker;

  Broker& broker_;
  const std::uint64_t id_;
  const Protocol& protocol_;
  std::array<Names, 3> names_ = {};  // by Kind
  std::uint64_t nameBytes_ = 0;
  std::optional<Loss> loss_ = {};
  bool hasNews_ = false;  // in this turn
};

// A broker must not move while it has subscribers.
class Broker {
 public:
  // The subscribers by id, for each channel or pattern that has some.
  using Audience = std::map<std::uint64_t, Subscriber*>;
  using Topics = std::map<std::string, Audience, std::less<>>;

  // The broker tells the census, which must outlive it, of each change of a subscription.
  explicit Broker(Census& census) : census_(census) {}

  // The server sets these three.
  std::uint64_t maxUnreadBytes = Limits{}.replyBytes;    // per subscriber
  std::uint64_t maxHeldBytes = 2 * Limits{}.replyBytes;  // in total; each message counts once
  std::function<void()> onTurnBegun = [] {};             // asks for endTurn(), later

  // These two call no session, so the store may call them in the middle of a command.
  // publish() drops a message on a channel of Sentinel.
  void publish(std::string_view channel, std::string_view message);
  void publishToShard(std::string_view channel, std::string_view message);
  // Publishes an event of Sentinel, such as `+sdown`, which is not in the log. A pattern gets it
  // only if it spells out the name after the sign, so `*` gets the same messages at each member.
  void announce(std::string_view event, std::string_view message);
  // Like announce(), for the clients of the Sentinel port, where any pattern may match.
  void announceAtSentinelPort(std::string_view event, std::string_view message);
  // Cuts off all that have subscriptions. Call it between a snapshot and the next entry.
  void onSnapshotLoaded();
  // Cuts it off if it has subscriptions. In any case, endTurn() returns its id.
  void revoke(Subscriber& subscriber);
  // Gives one client a message of its own, within the same limits.
  void push(Subscriber& subscriber, std::string message);
  // Cuts it off, with or without subscriptions.
  void drop(Subscriber& subscriber, Loss loss);
  // Lets endTurn() return its id.
  void noteNews(Subscriber& subscriber);
  // Returns the ids of the subscribers that have new messages or are cut off. Some may have left.
  std::vector<std::uint64_t> endTurn();
  // How many got the last message of this turn on that channel.
  std::uint64_t receiversOf(std::string_view channel) const;

  // Requires a kind of channel.
  const Topics& channels(Kind kind = Kind::Channel) const {
    return kind == Kind::Channel ? channels_ : shardChannels_;
  }
  bool hasSubscriptions() const { return subscriptionBytes_ != 0; }
  std::uint64_t patternCount() const { return patternCount_; }
  std::uint64_t heldBytes() const { return heldBytes_; }

 private:
  friend class Subscriber;
  struct Publication;

  Topics& topicsOf(Kind kind, std::string_view name);
  void add(Kind kind, std::string_view name, Subscriber& subscriber);
  void remove(Kind kind, std::string_view name, const Subscriber& subscriber);
  void deliverByPatterns(Publication& publication);
  std::optional<bool> matches(std::string_view rest, std::string_view text);
  bool admits(Subscriber& subscriber, const Publication& publication);
  void deliver(Publication& publication, const Audience& audience, const std::string* pattern);
  std::shared_ptr<const Frame> frameOf(Publication& publication, const std::string* pattern,
                                       Protocol protocol);
  void beginTurn();
  void cutOff(Subscriber& subscriber, Loss loss);
  void removeCutOff();
  void shed();

  Census& census_;
  Audience subscribers_ = {};  // also those without a subscription
  Topics channels_ = {};
  Topics shardChannels_ = {};
  // By their literal beginning, so that a message meets only the patterns that may match.
  std::map<std::string, Topics, std::less<>> patterns_ = {};
  std::uint64_t patternCount_ = 0;
  std::uint64_t subscriptionBytes_ = 0;
  std::uint64_t heldBytes_ = 0;
  std::vector<Subscriber*> cutOff_ = {};  // they keep their subscriptions until a loop has ended

  bool isInTurn_ = false;
  std::uint64_t stepsLeft_ = maxPatternStepsPerTurn;
  std::vector<std::uint64_t> withNews_ = {};
  std::map<std::string, std::uint64_t, std::less<>> receivers_ = {};
};

}  // namespace raft::redis::pubsub
