#include "redis/pubsub/broker.h"

#include <algorithm>
#include <utility>

#include "redis/commands/glob.h"
#include "redis/pubsub/census.h"
#include "redis/pubsub/sentinel_channels.h"

namespace raft::redis::pubsub {
namespace {

std::string_view prefixOf(std::string_view pattern) {
  const std::string_view start = pattern.substr(0, maxPatternPrefixBytes);
  return start.substr(0, start.find_first_of("*?[\\"));
}

// The subscriber and the broker each have the name.
std::uint64_t memoryOf(std::string_view name) {
  return subscriptionOverheadBytes + 2 * name.size();
}

}  // namespace

Subscriber::Subscriber(Broker& broker, std::uint64_t id, const Protocol& protocol)
    : outbox(broker.heldBytes_), broker_(broker), id_(id), protocol_(protocol) {
  broker_.subscribers_[id_] = this;
}

Subscriber::~Subscriber() {
  unsubscribeAll();
  broker_.subscribers_.erase(id_);
}

std::optional<std::string_view> Subscriber::checkRoom(const Wanted& wanted) const {
  std::set<Wanted::value_type> added;
  std::uint64_t bytes = nameBytes_;
  std::uint64_t total = broker_.subscriptionBytes_;
  for (const auto& [kind, name] : wanted) {
    if (names(kind).contains(name) || !added.emplace(kind, name).second) continue;
    bytes += name.size();
    total += memoryOf(name);
    if (count() + added.size() > maxSubscriptions || bytes > maxSubscribedNameBytes) {
      return "ERR a connection has at most 100000 subscriptions, with 8 MiB of names together: "
             "use a further connection, or a pattern";
    }
  }
  if (total <= maxMemberSubscriptionBytes) return std::nullopt;
  return "ERR the subscriptions at this member would take more than 256 MiB: use another member, "
         "or a pattern";
}

void Subscriber::subscribe(Kind kind, std::string_view name) {
  if (loss_ || !names_.at(std::to_underlying(kind)).emplace(name).second) return;
  nameBytes_ += name.size();
  broker_.add(kind, name, *this);
}

void Subscriber::unsubscribe(Kind kind, std::string_view name) {
  Names& own = names_.at(std::to_underlying(kind));
  const auto found = own.find(name);
  if (found == own.end()) return;
  nameBytes_ -= name.size();
  broker_.remove(kind, name, *this);
  own.erase(found);  // last, since `name` may be this string
}

void Subscriber::unsubscribeAll() {
  for (const Kind kind : {Kind::Channel, Kind::Pattern, Kind::ShardChannel}) {
    while (!names(kind).empty()) unsubscribe(kind, *names(kind).begin());
  }
}

Broker::Topics& Broker::topicsOf(Kind kind, std::string_view name) {
  if (kind == Kind::Pattern) return patterns_[std::string(prefixOf(name))];
  return kind == Kind::Channel ? channels_ : shardChannels_;
}

void Broker::add(Kind kind, std::string_view name, Subscriber& subscriber) {
  subscriptionBytes_ += memoryOf(name);
  if (subscriber.isAtSentinelPort) return;
  Audience& audience = topicsOf(kind, name)[std::string(name)];
  if (kind == Kind::Pattern && audience.empty()) ++patternCount_;
  audience[subscriber.id_] = &subscriber;
  census_.setSubscribers(kind, name, audience.size());
}

void Broker::remove(Kind kind, std::string_view name, const Subscriber& subscriber) {
  subscriptionBytes_ -= memoryOf(name);
  if (subscriber.isAtSentinelPort) return;
  Topics& topics = topicsOf(kind, name);
  const auto topic = topics.find(name);
  topic->second.erase(subscriber.id_);
  census_.setSubscribers(kind, name, topic->second.size());
  if (!topic->second.empty()) return;
  topics.erase(topic);
  if (kind != Kind::Pattern) return;
  --patternCount_;
  if (topics.empty()) patterns_.erase(std::string(prefixOf(name)));
}

struct Broker::Publication {
  std::string_view channel;
  std::string_view message;
  std::shared_ptr<const Frame> encoded = {};  // these two, once somebody gets them
  std::uint64_t receivers = 0;
  std::string_view word = "message";  // with which it begins, unless a pattern gets it
};

void Broker::publish(std::string_view channel, std::string_view message) {
  if (subscriptionBytes_ == 0 && !isInTurn_) return;
  if (isSentinelChannel(channel)) return;  // version 2 of the store lets it through
  beginTurn();
  Publication publication = {channel, message};
  if (const auto found = channels_.find(channel); found != channels_.end()) {
    deliver(publication, found->second, nullptr);
  }
  if (!channel.empty()) {
    deliverByPatterns(publication);
  } else if (const auto group = patterns_.find(channel); group != patterns_.end()) {
    // As in Redis, only the empty pattern matches an empty name.
    const auto& [pattern, audience] = *group->second.begin();
    if (pattern.empty()) deliver(publication, audience, &pattern);
  }
  if (const auto known = receivers_.find(channel); known != receivers_.end()) {
    known->second = publication.receivers;
  } else if (publication.receivers != 0) {
    receivers_.emplace(channel, publication.receivers);
  }
  publication.encoded.reset();
  removeCutOff();
  if (heldBytes_ > maxHeldBytes) shed();
}

void Broker::publishToShard(std::string_view channel, std::string_view message) {
  const auto found = shardChannels_.find(channel);
  if (found == shardChannels_.end()) return;
  Publication publication = {.channel = channel, .message = message, .word = "smessage"};
  deliver(publication, found->second, nullptr);
  publication.encoded.reset();
  removeCutOff();
  if (heldBytes_ > maxHeldBytes) shed();
}

void Broker::announce(std::string_view event, std::string_view message) {
  beginTurn();
  Publication publication = {event, message};
  if (const auto found = channels_.find(event); found != channels_.end()) {
    deliver(publication, found->second, nullptr);
  }
  for (const auto& [prefix, topics] : patterns_) {
    for (const auto& [pattern, audience] : topics) {
      if (pattern.contains(event.substr(1)) && matches(pattern, event).value_or(false)) {
        deliver(publication, audience, &pattern);
      }
    }
  }
  removeCutOff();
}

// Events are rare, so these subscriptions need no index.
void Broker::announceAtSentinelPort(std::string_view event, std::string_view message) {
  beginTurn();
  Publication publication = {event, message};
  for (const auto& [id, subscriber] : subscribers_) {
    if (!subscriber->isAtSentinelPort) continue;
    const Audience audience = {{id, subscriber}};
    if (subscriber->names(Kind::Channel).contains(event)) deliver(publication, audience, nullptr);
    for (const std::string& pattern : subscriber->names(Kind::Pattern)) {
      // node-redis omits this sign. At Redis it hears of a failover by the replicas' events.
      const bool lacksSign = event == "+switch-master" && pattern == event.substr(1);
      const std::optional<bool> isMatch = lacksSign ? true : matches(pattern, event);
      if (!isMatch) cutOff(*subscriber, Loss::Pattern);
      if (isMatch.value_or(false)) deliver(publication, audience, &pattern);
    }
  }
  removeCutOff();
}

void Broker::deliverByPatterns(Publication& publication) {
  const std::string_view channel = publication.channel;
  for (std::size_t length = 0; length <= channel.size(); ++length) {
    const std::string_view prefix = channel.substr(0, length);
    const auto group = patterns_.lower_bound(prefix);
    if (group == patterns_.end() || !group->first.starts_with(prefix)) return;
    if (group->first.size() != length) continue;
    for (const auto& [pattern, audience] : group->second) {
      const std::optional<bool> isMatch =
          matches(std::string_view(pattern).substr(length), channel.substr(length));
      if (!isMatch) {
        for (const auto& [id, subscriber] : audience) cutOff(*subscriber, Loss::Pattern);
      } else if (*isMatch) {
        deliver(publication, audience, &pattern);
      }
    }
  }
}

// `rest` is a pattern after its prefix. Returns nothing if the steps run out. The usual kind of
// pattern takes none, so the patterns of other clients cannot harm it.
std::optional<bool> Broker::matches(std::string_view rest, std::string_view text) {
  if (rest == "*") return true;
  if (rest.empty()) return text.empty();
  if (stepsLeft_ < stepsPerPattern) return std::nullopt;
  stepsLeft_ -= stepsPerPattern;
  const std::uint64_t allowed = std::min(stepsLeft_, maxStepsPerMatch);
  std::uint64_t steps = allowed;
  const std::optional<bool> isMatch = globMatchesInSteps(rest, text, steps);
  stepsLeft_ -= isMatch ? allowed - steps : allowed;
  return isMatch;
}

// Each user keeps enough steps for patterns that are prefixes, so other clients cannot harm those.
bool Broker::admits(Subscriber& subscriber, const Publication& publication) {
  if (!subscriber.user) return true;
  const std::uint64_t allowed = std::clamp(stepsLeft_, acl::maxCheapMatchSteps, maxStepsPerMatch);
  std::uint64_t steps = allowed;
  const std::optional<bool> isAllowed =
      acl::mayDeliver(subscriber.user->rules, publication.channel, publication.message, steps);
  stepsLeft_ -= std::min(stepsLeft_, allowed - steps);
  if (!isAllowed) cutOff(subscriber, Loss::Pattern);
  return isAllowed.value_or(false);
}

void Broker::deliver(Publication& publication, const Audience& audience,
                     const std::string* pattern) {
  std::shared_ptr<const Frame> inResp2;
  std::shared_ptr<const Frame> inResp3;
  for (const auto& [id, subscriber] : audience) {
    if (subscriber->loss_ || !admits(*subscriber, publication)) continue;
    auto& frame = subscriber->protocol_ == Protocol::Resp3 ? inResp3 : inResp2;
    if (!frame) frame = frameOf(publication, pattern, subscriber->protocol_);
    // An accepted message fits twice: for its channel, and for a pattern.
    const LargestValue largest{
        maxUnreadBytes / 2, UINT64_MAX,
        2 * std::max<std::uint64_t>(subscriber->outbox.largest(), frame->size())};
    if (subscriber->outbox.bytes() + frame->size() > maxUnreadBytes + largest.extraRoom()) {
      cutOff(*subscriber, Loss::Slow);
      continue;
    }
    subscriber->outbox.add(frame);
    ++publication.receivers;
    noteNews(*subscriber);
  }
}

std::shared_ptr<const Frame> Broker::frameOf(Publication& publication, const std::string* pattern,
                                             Protocol protocol) {
  if (!publication.encoded) {
    std::string body;
    body.reserve(publication.channel.size() + publication.message.size() + 32);
    Reply(body, protocol).bulk(publication.channel);
    Reply(body, protocol).bulk(publication.message);
    publication.encoded = std::make_shared<const Frame>(std::move(body), nullptr, &heldBytes_);
  }
  std::string head;
  Reply reply(head, protocol);
  reply.push(pattern != nullptr ? 4 : 3);
  reply.bulk(pattern != nullptr ? "pmessage" : publication.word);
  if (pattern != nullptr) reply.bulk(*pattern);
  return std::make_shared<const Frame>(std::move(head), publication.encoded, &heldBytes_);
}

// Those who are furthest behind hold the oldest messages. It frees more than it must, so that the
// next message does not sort them all again.
void Broker::shed() {
  std::multimap<std::uint64_t, Subscriber*, std::greater<>> byBacklog;
  for (const auto& [id, subscriber] : subscribers_) {
    if (subscriber->outbox.bytes() != 0) byBacklog.emplace(subscriber->outbox.bytes(), subscriber);
  }
  for (const auto& [bytes, subscriber] : byBacklog) {
    if (heldBytes_ <= maxHeldBytes - maxHeldBytes / 8) break;
    cutOff(*subscriber, Loss::Slow);
  }
  removeCutOff();
}

void Broker::onSnapshotLoaded() {
  for (const auto& [id, subscriber] : subscribers_) {
    if (subscriber->count() != 0) cutOff(*subscriber, Loss::Snapshot);
  }
  removeCutOff();
}

void Broker::push(Subscriber& subscriber, std::string message) {
  if (subscriber.loss_) return;
  if (subscriber.outbox.bytes() > maxUnreadBytes + subscriber.outbox.replyBytes())
    return drop(subscriber, Loss::Slow);
  subscriber.outbox.add(std::make_shared<const Frame>(std::move(message), nullptr, &heldBytes_));
  noteNews(subscriber);
  if (heldBytes_ > maxHeldBytes) shed();
}

void Broker::drop(Subscriber& subscriber, Loss loss) {
  cutOff(subscriber, loss);
  removeCutOff();
}

void Broker::revoke(Subscriber& subscriber) {
  subscriber.count() != 0 ? cutOff(subscriber, Loss::Revoked) : noteNews(subscriber);
  removeCutOff();
}

void Broker::cutOff(Subscriber& subscriber, Loss loss) {
  if (subscriber.loss_) return;
  subscriber.loss_ = loss;
  subscriber.outbox.clear();
  cutOff_.push_back(&subscriber);
  noteNews(subscriber);
}

void Broker::removeCutOff() {
  for (Subscriber* subscriber : cutOff_) subscriber->unsubscribeAll();
  cutOff_.clear();
}

void Broker::noteNews(Subscriber& subscriber) {
  if (std::exchange(subscriber.hasNews_, true)) return;
  withNews_.push_back(subscriber.id_);
  beginTurn();
}

void Broker::beginTurn() {
  if (!std::exchange(isInTurn_, true)) onTurnBegun();
}

std::vector<std::uint64_t> Broker::endTurn() {
  isInTurn_ = false;
  stepsLeft_ = maxPatternStepsPerTurn;
  receivers_.clear();
  for (const std::uint64_t id : withNews_) {
    const auto found = subscribers_.find(id);
    if (found != subscribers_.end()) found->second->hasNews_ = false;
  }
  return std::exchange(withNews_, {});
}

std::uint64_t Broker::receiversOf(std::string_view channel) const {
  const auto found = receivers_.find(channel);
  return found == receivers_.end() ? 0 : found->second;
}

}  // namespace raft::redis::pubsub
