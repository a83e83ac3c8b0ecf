// A session's user. The store checks the commands that it runs. The session checks those that it
// answers itself, by the member's data, after a read index that it asked for when it had them.
#include <algorithm>

#include "redis/acl/logout.h"
#include "redis/acl/permission.h"
#include "redis/commands/sentinel.h"
#include "redis/pubsub/commands.h"
#include "redis/pubsub/sentinel_channels.h"
#include "redis/session.h"
#include "redis/waiting/waiters.h"

namespace raft::redis {
namespace {

bool runsInSession(const CommandSpec* command) {
  return std::holds_alternative<CommandSpec::SessionHandler>(command->handler);
}

struct Login {
  std::string_view name;
  std::string_view password;
};

std::optional<Login> loginOf(const CommandSpec& command, Args args) {
  if (command.is(CommandKind::Auth))
    return Login{args.size() == 3 ? args[1] : acl::defaultUserName, args.back()};
  std::optional<Login> login;
  for (std::size_t i = 2; command.is(CommandKind::Hello) && i + 2 < args.size(); i += 2) {
    if (!equalsIgnoreCase(args[i], "auth")) continue;
    login = {args[i + 1], args[i + 2]};
    ++i;
  }
  return login;
}

bool hasRightsOfGuest(const RespSession& session) {
  return session.server().admitsGuests && session.subscriber.isAtSentinelPort;
}

// Clients need Sentinel's events to fail over, so no rule for channels withholds them.
bool subscribesOnlyToEvents(const RespSession& session, const CommandSpec& command, Args args) {
  if (session.subscriber.isAtSentinelPort) return pubsub::subscribes(command);
  return command.is(CommandKind::Subscribe) &&
         std::ranges::all_of(args.subspan(1), pubsub::isSentinelChannel);
}

bool allowsSubscriptions(const acl::Rules& rules, const pubsub::Subscriber& subscriber) {
  using enum pubsub::Kind;
  for (const pubsub::Kind kind : {Channel, Pattern, ShardChannel}) {
    for (const std::string& name : subscriber.names(kind)) {
      if (kind == Channel && pubsub::isSentinelChannel(name)) continue;
      if (!acl::maySubscribe(rules, name, kind == Pattern)) return false;
    }
  }
  return true;
}

}  // namespace

void ServerContext::onUsersChanged(const acl::Users& users) {
  defaultBeforeLoad = users.ofDefault;
  for (const auto& [id, session] : sessions) session->followUsers(users);
}

void ServerContext::onCallsDenied(acl::UserId user, std::string_view address,
                                  std::span<const acl::DeniedAttempt> calls) {
  for (const auto& [id, session] : sessions) {
    if (!session->isWaiting() || session->userId() != user || session->client.address != address)
      continue;
    for (const acl::DeniedAttempt& call : calls) session->logDenial(call, session->userName());
  }
}

acl::DefaultUser ServerContext::defaultUser() const {
  const Dataset* known = data();
  return known != nullptr ? known->users.ofDefault : defaultBeforeLoad;
}

void RespSession::followUsers(const acl::Users& users) {
  if (!user()) {
    const auto [isOff, logouts] = users.ofDefault;
    const bool isLoggedOut =
        std::exchange(logoutsAtLogin_, logouts) != logouts && !users.spares(userName(), client.id);
    if (client.isAuthenticated && (isLoggedOut || (isOff && !client.isAdmin))) revoke();
    return;
  }
  const bool isSpared = !users.findEnabled(userId()) && users.spares(userName(), client.id);
  const acl::UserPointer& next =
      users.findEnabled(isSpared ? users.find(userName())->id : userId());
  if (next == user()) return;
  if (server_.waiters != nullptr) server_.waiters->onUserChanged(client.id);
  next ? setUser(next) : revoke();
}

void RespSession::resetLogin() {
  client.isAuthenticated = server_.password.empty() && !server_.defaultUser().isOff;
  client.isAdmin = false;
  setUser(nullptr);
}

void RespSession::setUser(acl::UserPointer next) {
  if (!next) logoutsAtLogin_ = server_.defaultUser().logouts;
  const bool isOther = next != subscriber.user;
  subscriber.user = std::move(next);
  if (isOther) server_.tracker.onUserChanged(client.id);
  reviewSubscriptions();
}

void RespSession::reviewSubscriptions() {
  if (user() && !subscriber.isAtSentinelPort && !allowsSubscriptions(user()->rules, subscriber)) {
    revoke();
  }
}

void RespSession::revoke() {
  close();
  server_.broker.revoke(subscriber);
}

// A request has one user, so a transaction cannot change it.
bool RespSession::changesUser(const CommandSpec& command) const {
  const auto login = loginOf(command, parser_.words());
  return login && login->name != userName();
}

// Whether the answer to the command that was just parsed must not come from stale users.
bool RespSession::dependsOnUsers(const CommandSpec& command) const {
  if (transaction || command.is(CommandKind::Multi)) {
    if (!user()) return false;
    // The store checks again at EXEC, so only a denial is final here.
    return checkUser(command) || (command.is(CommandKind::Exec) && transaction &&
                                  std::ranges::any_of(transaction->rows, runsInSession));
  }
  // An operator must get in without a quorum: by the admin password, or else as `default`.
  const bool hasAdminPassword = !server_.adminPasswords.empty();
  if (const auto login = loginOf(command, parser_.words())) {
    if (login->name != acl::defaultUserName) return true;
    return !server_.isAdminPassword(login->password) &&
           (server_.defaultUser().isOff || (hasAdminPassword && server_.isCatchingUp()));
  }
  if (user()) return !command.has(CommandSpec::NoAuth);
  // What libraries send to set up or to discover shows nothing of other clients.
  const bool showsOtherClients = runsInSession(&command) && !command.hasTrait(trait::setsUp) &&
                                 !command.hasTrait(trait::atSentinelPort) &&
                                 (command.needs.categories.bits & categoryBit("admin")) != 0;
  return command.hasTrait(trait::readsUsers) ||
         (showsOtherClients && !client.isAdmin && (hasAdminPassword || server_.isCatchingUp()));
}

// Libraries and load balancers take an answer to these for a member that serves.
bool RespSession::isTurnedAway(const CommandSpec& command) const {
  if (!command.is(CommandKind::Hello) && !command.is(CommandKind::Ping)) return false;
  if (client.isAdmin || subscriber.isAtSentinelPort || !server_.hasGivenUp()) return false;
  const auto login = loginOf(command, parser_.words());
  return !login || !server_.isAdminPassword(login->password);
}

// Discovery must not wait for a quorum. A refused login must, since it ends a client library, and a
// member that has just started has yet to apply its users. A login as `default` gets here only
// while that user is off, or may be.
bool RespSession::trustsOwnUsers(const CommandSpec& command) const {
  const Dataset* data = subscriber.isAtSentinelPort ? server_.data() : nullptr;
  if (data == nullptr) return false;
  const auto login = loginOf(command, parser_.words());
  return !login || data->users.findByLogin(login->name, login->password);
}

// Works like makeCatchUpRequest(), with a read index. One serves all commands that have arrived, so
// a pipeline of guesses costs the cluster no more than one guess.
std::optional<PendingRequest> RespSession::makeUsersRequest(const CommandSpec& command) {
  const bool isConfirmed = unansweredBytes() - parser_.length() >= unconfirmedBytes_;
  // A cache sends PING to be sure that it has all invalidations.
  const bool isBarrier =
      command.is(CommandKind::Ping) && !transaction && server_.tracker.involves(client.id);
  if ((isConfirmed && server_.data() != nullptr) || !(isBarrier || dependsOnUsers(command)))
    return std::nullopt;
  if (trustsOwnUsers(command)) return std::nullopt;
  unconfirmedBytes_ = 0;
  catchUp_ = CatchUp::Pending;
  return PendingRequest{.bytes = beginRequest({.limits = server_.limits}), .isReadOnly = true};
}

// Judges the command that was just parsed by the member's data. Without data, makeUsersRequest()
// lets only those through that the store checks later.
std::optional<Rejection> RespSession::checkUser(const CommandSpec& command) const {
  const Dataset* data = user() ? server_.data() : nullptr;
  if (data == nullptr || command.has(CommandSpec::NoAuth)) return std::nullopt;
  if (hasRightsOfGuest(*this) && isOpenToGuests(command, parser_.words())) return std::nullopt;
  const acl::Caller caller = {data->users.findEnabled(userId()).get(), nextDatabase(),
                              server_.version()};
  std::uint64_t work = 0;
  Args words = parser_.words();
  if (subscribesOnlyToEvents(*this, command, words)) words = words.first(1);
  auto rejection = acl::checkCommand(caller, command, words, work);
  if (!transaction || !command.is(CommandKind::Exec)) return rejection;
  const Transaction& multi = *transaction;
  for (std::size_t i = 0; i < multi.rows.size() && !rejection; ++i) {
    if (!runsInSession(multi.rows[i])) continue;
    const std::vector<std::string_view> args(multi.queued[i].begin(), multi.queued[i].end());
    rejection = acl::checkCommand(caller, *multi.rows[i], args, work);
  }
  return rejection;
}

// Under an earlier version, CLIENT KILL USER holds only for this member.
std::optional<PendingRequest> RespSession::makeLogoutRequest(const CommandSpec& command) {
  if (!command.is(CommandKind::KillClients) || transaction) return std::nullopt;
  const std::optional<std::string_view> name = beginLogout(*this, parser_.words());
  if (!name) return std::nullopt;
  if (const auto rejection = server_.checkInForce(firstVersionWithLogouts, command.name))
    return makeCatchUpRequest(*rejection);
  PendingRequest request = {.bytes = encodeHeader(true)};
  acl::appendLogout(request.bytes, *name, client.id);
  return request;
}

void RespSession::queueLogout(Transaction& multi) {
  if (server_.checkInForce(firstVersionWithLogouts, {})) return;
  if (const std::optional<std::string_view> name = beginLogout(*this, parser_.words())) {
    acl::appendLogout(multi.commands, *name, client.id);
    multi.writes = multi.sendsAddress = true;
    multi.mayBeRead = false;
  }
}

// The address also leads a script's denied calls to the ACL LOG of this member.
bool RespSession::needsAddress(const CommandSpec& command) const {
  return command.has(CommandSpec::Audited) || (user() && command.runsScript());
}

std::string RespSession::encodeHeader(bool sendsAddress) {
  address_ = sendsAddress ? Address::Missing : Address::NotNeeded;
  if (sendsAddress && (user() || server_.version() >= firstVersionWithUsers))
    address_ = Address::Sent;
  const bool isAdmin = client.isAdmin && server_.version() >= firstVersionWithLogouts;
  const bool isTimeAhead =
      server_.isTimeAhead() && server_.version() >= firstVersionThatFollowsClocks;
  std::string header =
      beginRequest({.protocol = client.protocol,
                    .limits = server_.limits,
                    .isTransaction = pendingTransaction() != nullptr,
                    .watches = pendingTransaction() != nullptr ? watches : std::vector<Watch>(),
                    .database = client.database,
                    .deadline = batch_.deadline,
                    .isDiskFull = setsDiskFullFlag(),
                    .isTimeAhead = isTimeAhead,
                    .user = user() ? userId() : acl::idOfDefault(logoutsAtLogin_, isAdmin),
                    .address = address_ == Address::Sent ? client.address : std::string(),
                    .client = server_.tracker.involves(client.id) ? client.id : 0});
  batch_.headerBytes = header.size();
  return header;
}

// For a batch that has begun, and needs the address or a deadline now.
void RespSession::rewriteHeader(std::string& request, bool sendsAddress) {
  const std::uint64_t size = batch_.headerBytes;
  request.replace(0, size, encodeHeader(sendsAddress || address_ != Address::NotNeeded));
}

}  // namespace raft::redis
