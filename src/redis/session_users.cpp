// A session's user. The store checks the commands that it runs. The session checks those that it
// answers itself, by the member's data, after a read index that it asked for when it had them.
#include <algorithm>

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

// The name with which these words log in.
std::optional<std::string_view> loginNameOf(const CommandSpec& command, Args args) {
  if (command.name == "auth") return args.size() == 3 ? args[1] : acl::defaultUserName;
  std::optional<std::string_view> name;
  for (std::size_t i = 2; command.name == "hello" && i + 2 < args.size(); i += 2) {
    if (equalsIgnoreCase(args[i], "auth")) name = args[++i];
  }
  return name;
}

bool hasRightsOfGuest(const RespSession& session) {
  return session.server().admitsGuests && session.subscriber.isAtSentinelPort;
}

// Clients need Sentinel's events to fail over, so no rule for channels withholds them.
bool subscribesOnlyToEvents(const RespSession& session, const CommandSpec& command, Args args) {
  if (session.subscriber.isAtSentinelPort) return pubsub::subscribes(command);
  return command.name == "subscribe" &&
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
  for (const auto& [id, session] : sessions) {
    const acl::UserPointer& user = users.findEnabled(session->userId());
    if (user == session->user()) continue;
    if (waiters != nullptr) waiters->onUserChanged(id);
    user ? session->setUser(user) : session->revoke();
  }
}

void RespSession::setUser(acl::UserPointer next) {
  subscriber.user = std::move(next);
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
  const auto login = loginNameOf(command, parser_.words());
  return login && *login != userName();
}

// Whether the answer to the command that was just parsed must not come from stale users.
bool RespSession::dependsOnUsers(const CommandSpec& command) const {
  const std::string_view name = command.name;
  if (transaction || name == "multi") {
    if (!user()) return false;
    // The store checks again at EXEC, so only a denial is final here.
    return checkUser(command) ||
           (name == "exec" && transaction && std::ranges::any_of(transaction->rows, runsInSession));
  }
  if (const auto login = loginNameOf(command, parser_.words())) {
    return *login != acl::defaultUserName;
  }
  if (user()) return name != "quit" && name != "reset";
  return name == "acl|getuser" || name == "acl|list" || name == "acl|users";
}

// Works like makeCatchUpRequest(), with a read index. One serves all commands that have arrived, so
// a pipeline of guesses costs the cluster no more than one guess.
std::optional<PendingRequest> RespSession::makeUsersRequest(const CommandSpec& command) {
  const bool isConfirmed =
      subscriber.isAtSentinelPort || unansweredBytes() - parser_.length() >= unconfirmedBytes_;
  if ((isConfirmed && server_.data() != nullptr) || !dependsOnUsers(command)) return std::nullopt;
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
  const acl::User* current = data->users.findEnabled(userId()).get();
  const DatabaseIndex database =
      transaction ? transaction->selects.value_or(client.database) : client.database;
  std::uint64_t work = 0;
  Args words = parser_.words();
  if (subscribesOnlyToEvents(*this, command, words)) words = words.first(1);
  auto rejection = acl::checkCommand(current, command, words, database, work);
  if (!transaction || command.name != "exec") return rejection;
  const Transaction& multi = *transaction;
  for (std::size_t i = 0; i < multi.rows.size() && !rejection; ++i) {
    if (!runsInSession(multi.rows[i])) continue;
    const std::vector<std::string_view> args(multi.queued[i].begin(), multi.queued[i].end());
    rejection = acl::checkCommand(current, *multi.rows[i], args, database, work);
  }
  return rejection;
}

// The store would judge the EVAL that takes the place of this EVALSHA, so the user needs both.
bool RespSession::mayResendScript(const CommandSpec& command) const {
  const char* name = command.name == "evalsha" ? "eval" : "eval_ro";
  return !checkUser(command) && !checkUser(*findCommand(name, latestVersion));
}

std::string RespSession::encodeHeader(bool isAudited) {
  address_ = isAudited ? Address::Missing : Address::NotNeeded;
  if (isAudited && (user() || server_.version() >= firstVersionWithUsers)) address_ = Address::Sent;
  return beginRequest({.protocol = client.protocol,
                       .limits = server_.limits,
                       .isTransaction = transaction.has_value(),
                       .watches = transaction ? watches : std::vector<Watch>(),
                       .database = client.database,
                       .isDiskFull = setsDiskFullFlag(),
                       .user = userId(),
                       .address = address_ == Address::Sent ? client.address : std::string()});
}

// Call it for each CommandSpec::Audited of a batch that has begun.
void RespSession::addAddress(std::string& request) {
  if (address_ != Address::NotNeeded) return;
  const std::size_t size = encodeHeader(false).size();
  request.replace(0, size, encodeHeader(true));
}

}  // namespace raft::redis
