#include "redis/tracking/tracker.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "redis/session.h"

namespace raft::redis::tracking {

namespace {

using Mode = Options::Mode;

void closeSession(RespSession& session) {
  session.close();
  session.server().broker.noteNews(session.subscriber);
}

void eraseFrom(auto& sets, const auto& key, ClientId id) {
  const auto found = sets.find(key);
  if (found != sets.end() && found->second.erase(id) != 0 && found->second.empty())
    sets.erase(found);
}

// Without keys, it stands for all.
std::string messageOf(Protocol protocol, const std::set<std::string>& keys) {
  std::string message;
  Reply reply(message, protocol);
  const bool isPush = protocol == Protocol::Resp3;
  reply.push(isPush ? 2 : 3);
  if (!isPush) reply.bulk("message");
  reply.bulk(isPush ? "invalidate" : "__redis__:invalidate");
  keys.empty() ? reply.null() : reply.array(keys.size());
  for (const std::string& key : keys) reply.bulk(key);
  return message;
}

// CLIENT CACHING counts for the next command or transaction. A transaction that contains it
// runs its reads first, so all of them are tracked.
bool tracksCommand(const RespSession& session, Mode mode, bool isFirst) {
  const Transaction* multi = session.pendingTransaction();
  if (multi != nullptr &&
      std::ranges::contains(multi->rows, CommandKind::Tracking, &CommandSpec::kind))
    return true;
  return mode != (session.client.hasCachingChoice && isFirst ? Mode::OptOut : Mode::OptIn);
}

}  // namespace

void Tracker::Invalidations::add(std::string_view group, std::string_view key) {
  if (isAll || !groups[std::string(group)].emplace(key).second) return;
  bytes += listedKeyOverheadBytes + key.size();
  if (bytes > maxInvalidationBytes) *this = {.isAll = true};
}

void Tracker::enable(RespSession& session, Options options) {
  const ClientId id = session.client.id;
  // A transaction has run its reads before this command.
  const bool hasMissedReads = session.isWaiting() && !clients_.contains(id);
  Client& client = clients_[id];
  eraseFrom(redirects_, client.options.redirect, id);
  if (options.redirect != 0) redirects_[options.redirect].insert(id);
  for (const std::string& prefix : options.prefixes) prefixes_[prefix].insert(id);
  client.session = &session;
  client.options = std::move(options);
  client.afterReply.isAll |= hasMissedReads;
  changes.isWanted = true;
}

void Tracker::disable(ClientId id) {
  const auto gone = clients_.extract(id);
  if (!gone) return;
  const Client& client = gone.mapped();
  eraseFrom(redirects_, client.options.redirect, id);
  for (const std::string& prefix : client.options.prefixes) eraseFrom(prefixes_, prefix, id);
  proposals_.erase({client.proposal, id});
  table_.forget(id);
  client.session->client.hasCachingChoice = false;
  changes.isWanted = !clients_.empty();
}

const Options* Tracker::optionsOf(ClientId id) const {
  const auto found = clients_.find(id);
  return found == clients_.end() ? nullptr : &found->second.options;
}

void Tracker::onLeft(ClientId id) {
  const Options* own = optionsOf(id);
  if (own != nullptr && own->redirect != 0 && (table_.has(id) || own->mode == Mode::Broadcast))
    send(clients_.at(id), {.isAll = true});
  disable(id);
  while (redirects_.contains(id)) {
    const ClientId source = *redirects_[id].begin();
    closeSession(*clients_.at(source).session);
    disable(source);
  }
}

void Tracker::onSnapshotLoaded() {
  for (const auto& [id, client] : clients_)
    client.session->server().broker.drop(client.session->subscriber, pubsub::Loss::Snapshot);
}

// It would hear nothing more of the keys that it may no longer read.
void Tracker::onUserChanged(ClientId id) {
  if (!clients_.contains(id)) return;
  if (table_.has(id) || optionsOf(id)->mode == Mode::Broadcast) invalidateAll(id, 0);
  sendDue();
}

void Tracker::beginRequest(const RespSession& session, std::string_view request) {
  const auto found = clients_.find(session.client.id);
  if (found == clients_.end()) return;
  Client& client = found->second;
  const std::optional<RequestReader> reader = RequestReader::open(request);
  if (!reader) return;
  const bool tracksFirst = tracksCommand(session, client.options.mode, true);
  const bool tracksOthers = tracksCommand(session, client.options.mode, false);
  const std::size_t firstEnd = reader->header().isTransaction ? reader->part(0).size() : 1;
  for (std::size_t i = 0; i < reader->size(); ++i) {
    const Args args = reader->command(i);
    const CommandSpec* command = resolve(args, latestVersion).value_or(nullptr);
    if (command == nullptr || !(i < firstEnd ? tracksFirst : tracksOthers)) continue;
    client.tracksScripts |= command->runsScript();
    if (command->runsScript() || !command->has(CommandSpec::ReadOnly)) continue;
    for (const auto key : keysAmong(args, *command).value_or(std::vector<std::string_view>()))
      track(client, key);
  }
  sendDue();
}

// It frees a little more than it must, since the search for the largest client visits all.
void Tracker::track(const Client& client, std::string_view key) {
  table_.addInFlight(client.session->client.id, key);
  const std::uint64_t limit = client.session->server().limits.replyBytes;
  if (table_.bytes() <= limit) return;
  const std::uint64_t slack = std::min(limit, maxInvalidationBytes) / 16;
  table_.shrinkTo(limit - slack, [this](const KeyTable::Use& use) { invalidate(use, 0); });
}

void Tracker::endRequest(ClientId id) {
  const auto found = clients_.find(id);
  if (found == clients_.end()) return;
  Client& client = found->second;
  proposals_.erase({std::exchange(client.proposal, 0), id});
  client.tracksScripts = false;
  table_.settle(id, client.options.mode != Mode::Broadcast);
  send(client, std::exchange(client.afterReply, {}));
}

// The bytes have the client's id, so no other client's are equal.
void Tracker::onProposed(ClientId id, std::string_view request) {
  const auto found = clients_.find(id);
  if (found == clients_.end()) return;
  proposals_.erase({std::exchange(found->second.proposal, xxh3(request, 0)), id});
  proposals_.emplace(found->second.proposal, id);
}

void Tracker::onApplied(std::string_view request) {
  ChangeList list = std::exchange(changes, {.isWanted = true});
  const std::uint64_t hash = proposals_.empty() ? 0 : xxh3(request, 0);
  const auto own = proposals_.lower_bound({hash, 0});
  const ClientId author = own != proposals_.end() && own->first == hash ? own->second : 0;
  if (author != 0 && clients_.at(author).tracksScripts) {
    for (const std::string& key : list.scriptReads) track(clients_.at(author), key);
    if (!list.hasAllReads()) invalidateAll(author, author);
  }
  work_ = 0;
  for (const Change& change : list.changes) {
    if (work_ > maxInvalidationWork) list.overflowed.set(change.database);
    if (!list.overflowed[change.database])
      onChange(change, change.cause == Change::Cause::Command ? author : 0);
  }
  for (std::uint8_t database = 0; database < databaseCount; ++database) {
    if (list.overflowed[database]) onChange({database}, 0);
  }
  sendDue();
}

void Tracker::onChange(const Change& change, ClientId author) {
  if (!change.key) {
    for (const auto& [id, client] : clients_) {
      if (hearsOf(id, change, author)) invalidateAll(id, author);
    }
    return;
  }
  const std::string_view key = *change.key;
  table_.takeIf(key, [&](const KeyTable::Use& use) {
    if (!hearsOf(use.client, change, author)) return false;
    invalidate(use, author);
    return true;
  });
  for (std::size_t length = 0; length <= key.size(); ++length) {
    const auto next = prefixes_.lower_bound(key.substr(0, length));
    if (next == prefixes_.end() || !next->first.starts_with(key.substr(0, length))) return;
    work_ += workPerVisit + length;
    length = std::ranges::mismatch(key, next->first).in1 - key.begin();  // none is shorter
    if (next->first.size() != length) continue;
    for (const ClientId id : next->second) {
      if (hearsOf(id, change, author)) nextFor(id, author).add(next->first, key);
    }
  }
}

// If it takes too long to tell, the client drops all keys, and learns no name.
bool Tracker::hearsOf(ClientId id, const Change& change, ClientId author) {
  Client& client = clients_.at(id);
  work_ += workPerLookup + (change.key ? change.key->size() : 0);
  const acl::UserPointer& user = client.session->user();
  if (user && !user->rules.databases[change.database]) return false;
  if (!change.key) return true;
  if (client.options.isNoLoop && id == author) return false;
  std::optional<bool> isAllowed;
  if (work_ <= maxInvalidationWork)
    isAllowed = user ? acl::allowsKey(user->rules, *change.key, Access::None, work_) : true;
  if (!isAllowed.has_value()) due_[id].isAll = client.afterReply.isAll = true;
  return isAllowed.value_or(false);
}

// As in Redis, a client hears of its own write after the reply.
Tracker::Invalidations& Tracker::nextFor(ClientId id, ClientId author) {
  return id == author ? clients_.at(id).afterReply : due_[id];
}

void Tracker::invalidate(const KeyTable::Use& use, ClientId author) {
  if (use.isCached) nextFor(use.client, author).add(use.key, use.key);
  if (use.isInFlight) clients_.at(use.client).afterReply.add(use.key, use.key);
}

void Tracker::invalidateAll(ClientId id, ClientId author) {
  nextFor(id, author).isAll = true;
  clients_.at(id).afterReply.isAll |= table_.hasInFlight(id);
  table_.forget(id);
}

void Tracker::sendDue() {
  for (const auto& [id, invalidations] : std::exchange(due_, {}))
    send(clients_.at(id), invalidations);
}

// RESP2 has messages only for a subscriber.
void Tracker::send(const Client& client, const Invalidations& invalidations) {
  ServerContext& server = client.session->server();
  const ClientId redirect = client.options.redirect;
  RespSession& target = redirect != 0 ? *server.sessions.at(redirect) : *client.session;
  const Protocol protocol = target.client.protocol;
  if (protocol == Protocol::Resp2 && redirect == 0) return;
  if (!invalidations.isAll && invalidations.groups.empty()) return;
  const bool listens = protocol == Protocol::Resp3 || target.subscriber.count() != 0;
  if (target.userName() != client.session->userName() || !target.client.isAuthenticated ||
      target.isClosed() || !listens) {
    closeSession(target);
    return closeSession(*client.session);
  }
  if (invalidations.isAll) return server.broker.push(target.subscriber, messageOf(protocol, {}));
  for (const auto& [group, keys] : invalidations.groups)
    server.broker.push(target.subscriber, messageOf(protocol, keys));
}

}  // namespace raft::redis::tracking
