#include "redis/store.h"

#include <array>
#include <chrono>
#include <stdexcept>
#include <utility>

#include "redis/acl/logout.h"
#include "redis/acl/permission.h"
#include "redis/eviction.h"
#include "redis/keyspace/snapshot.h"
#include "redis/pubsub/census.h"
#include "redis/request.h"
#include "redis/savepoint.h"
#include "redis/script_room.h"
#include "redis/waiting/parking.h"

namespace raft::redis {

namespace {

Millis millisOf(Duration time) {
  return std::chrono::floor<std::chrono::milliseconds>(time).count();
}

// Builds the answer to one request.
class AnswerBuilder {
 public:
  AnswerBuilder(const RequestHeader& header, MachineVersion version)
      : protocol_(header.protocol),
        limit_(header.limits.replyBytes),
        version_(version),
        sharesLimit_(header.isTransaction || !limitsRepliesSingly(version)) {
    if (fitsLargestValue(version)) largest_ = {limit_ / 2, 2 * header.limits.requestBytes};
  }

  // Adds the reply that `write(Reply&)` writes, or an error if that exceeds the limit.
  void add(const auto& write) {
    lastBegin_ = bytes_.size();
    const std::size_t offset = beginReply(bytes_);
    written_ += offset - lastBegin_;
    Reply reply(bytes_, protocol_, room(), errorSizeIn(version_), largest_);
    write(reply);
    if (sharesLimit_) largest_ = reply.largest();
    written_ += reply.countedBytes();
    if (reply.isTruncated()) {
      bytes_.resize(offset);
      Reply instead(bytes_, protocol_, INT64_MAX, errorSizeIn(version_));
      const char* outcome = wasUnchanged_ ? "has taken nothing, since" : "has run, but";
      instead.error("ERR the command " + std::string(outcome) + " its reply passes the limit of " +
                    std::to_string(limit_) + " bytes (--max-reply)");
      written_ += instead.countedBytes();
    }
    endReply(bytes_, offset);
  }

  // Adds the reply that a command of this request writes.
  void add(RequestState& request, const auto& write) {
    add([&](Reply& reply) {
      write(reply);
      if (reply.isTruncated()) request.notePassed(PassedLimit::Reply);
      wasUnchanged_ = std::exchange(request.wasUnchanged, false);
    });
  }

  // Resolves the command, and adds the reply that `handle(spec, Reply&)` writes.
  void add(Args args, RequestState& request, const auto& handle) {
    const auto command = resolve(args, version_);
    add(request, [&](Reply& reply) {
      command ? handle(**command, reply) : reply.error(errorText(command.error(), args));
    });
  }

  // Puts the error for the limit in the place of the last reply, or of all of a transaction.
  void failAtLimit(const RequestState& request, bool isTransaction) {
    bytes_.resize(isTransaction ? 0 : lastBegin_);
    const std::size_t offset = beginReply(bytes_);
    Reply(bytes_, protocol_)
        .error(limitErrorText(request.passedLimit, request.limits, isTransaction, version_,
                              request.unsupported));
    endReply(bytes_, offset);
  }

  // Makes room for so many replies like those that it has, up to the budget of an answer.
  void reserveTimes(std::size_t count) {
    bytes_.reserve(std::min(count * bytes_.size(), answerBudgetBytes));
  }

  std::uint64_t written() const { return written_; }
  std::uint64_t room() const {
    const std::uint64_t limit = limit_ + largest_.extraRoom();
    return sharesLimit_ ? limit - std::min(limit, written_) : limit;
  }
  bool isOverBudget() const {
    return written() >= std::min(answerBudgetBytes, limit_ / answerBudgetDivisor);
  }
  std::string take() { return std::move(bytes_); }

 private:
  Protocol protocol_;
  std::uint64_t limit_;
  MachineVersion version_;
  bool sharesLimit_;  // among all replies
  LargestValue largest_ = {};
  std::string bytes_ = {};
  std::uint64_t lastBegin_ = 0;  // where the last reply begins in `bytes_`
  std::uint64_t written_ = 0;    // counted bytes, with those of truncated replies: they were work
  bool wasUnchanged_ = false;    // the last command changed nothing
};

std::string answerToInvalidRequest(MachineVersion version) {
  AnswerBuilder answer(RequestHeader{}, version);
  answer.add([](Reply& reply) { reply.error("ERR this member cannot read the request"); });
  return answer.take();
}

void throwIfLaterFormat(std::string_view request) {
  const std::optional<std::uint64_t> format = laterFormatOf(request);
  if (!format) return;
  throw std::runtime_error("The request has format " + std::to_string(*format) +
                           ", which needs a later release of raftlab-server. Upgrade this member, "
                           "unless its data directory is that of another program.");
}

// Call it before each command. It guesses the first key of each: a wrong one only wastes time.
void prefetchKeys(const RequestReader& reader, std::size_t first, const Keyspace& keyspace) {
  if (first % maxPrefetchedKeys != 0 || first + 1 == reader.size()) return;
  std::array<std::string_view, maxPrefetchedKeys> keys;
  std::size_t count = 0;
  for (std::size_t i = first; i < std::min(reader.size(), first + keys.size()); ++i) {
    const Args args = reader.command(i);
    const std::size_t key = equalsIgnoreCase(args[0], "evalsha") ? 3 : 1;
    if (key < args.size() && args[key].size() <= prefetchedItemBytes) keys[count++] = args[key];
  }
  keyspace.prefetch(std::span(keys).first(count));
}

bool mayNeedMemory(const RequestReader& reader, MachineVersion version) {
  for (std::size_t i = 0; i < reader.size(); ++i) {
    const auto command = resolve(reader.command(i), version);
    if (command && (*command)->has(CommandSpec::DenyOom)) return true;
  }
  return false;
}

// Gives the request its user. Returns false for a transaction that this user may not run as a
// whole, which has its answer then. An outdated login of `default` gets an empty answer: its
// session has closed, or sends the request again with what it knows by then.
bool admitUser(const RequestReader& reader, const Dataset& data, RequestState& request,
               AnswerBuilder& answer) {
  const acl::UserId user = reader.header().user;
  if (request.version >= firstVersionWithLogouts && acl::isOfDefault(user))
    return data.users.ofDefault.admits(user) || acl::needsNoLogin(reader);
  if (user == acl::defaultUserId) return true;
  request.hasNamedUser = true;
  request.user = data.users.findEnabled(user).get();
  if (!reader.header().isTransaction) return true;
  const std::optional<Rejection> rejection = acl::checkTransaction(reader, request);
  if (!rejection) return true;
  answer.add([text = execAbortText(*rejection)](Reply& reply) { reply.error(text); });
  return false;
}

// Adds the first reply of a transaction, and returns whether its commands run.
bool beginTransaction(const RequestReader& reader, const Dataset& data, const RequestState& request,
                      AnswerBuilder& answer) {
  const bool isOutOfMemory =
      isOverMemoryLimit(data, request) && mayNeedMemory(reader, request.version);
  const bool hasChanged = std::ranges::any_of(reader.header().watches, [&](const Watch& watch) {
    return data.database(watch.database).hasChanged(watch.key, watch.revision, watch.existed);
  });
  answer.add([&](Reply& reply) {
    if (!isOutOfMemory) return hasChanged ? reply.nullArray() : reply.ok();
    reply.error(execAbortText({RejectionCode::OutOfMemory}));
  });
  return !isOutOfMemory && !hasChanged;
}

// Whether a command outside a transaction may change something, and then pass a limit. Pops and
// claims write their reply first. The replies of other writes are short beside their request.
bool needsSavepoint(const CommandSpec& command, Args args, std::uint64_t requestBytes,
                    std::uint64_t roomForReply) {
  if (!std::holds_alternative<CommandSpec::WriteHandler>(command.handler)) return false;
  const auto isGet = [](std::string_view word) { return equalsIgnoreCase(word, "get"); };
  return command.has(CommandSpec::Undoable) ||
         (command.operands == Operands::Set && std::ranges::any_of(args.subspan(3), isGet)) ||
         roomForReply < (3 * requestBytes) + maxFloatBytes + fixedErrorBytes;
}

// Call it after each command. Returns whether that has passed a limit. One that has no savepoint
// has refused before its first change.
bool settleLimit(RequestState& request, std::optional<Savepoint>& savepoint, bool isTransaction,
                 AnswerBuilder& answer) {
  if (request.passedLimit == PassedLimit::None) return false;
  answer.failAtLimit(request, isTransaction);
  if (savepoint) savepoint->rollBack();
  savepoint.reset();
  request.passedLimit = PassedLimit::None;
  return true;
}

void tellLookups(const Observer* observer, Lookups lookups) {
  if (observer != nullptr && lookups.hits + lookups.misses != 0) observer->onLookups(lookups);
}

// Runs a command that only members send. Returns false for any other.
bool applyMembersCommand(Args args, Dataset& data, RequestState& request, AnswerBuilder& answer) {
  if (pubsub::isCensusCommand(args, request.version)) {
    if (countsSubscribers(request.version)) data.subscribers.apply(args);
    if (request.observer != nullptr) request.observer->onCensus(args);
    answer.add([](Reply& reply) { reply.ok(); });
    return true;
  }
  if (acl::isLogout(args, request.version)) {
    AnswerBuilder unused({}, request.version);
    (request.isTransaction ? unused : answer).add([&](Reply& reply) {
      acl::logOut({args, reply, data, request});
    });
    return true;
  }
  if (!parking::isOwnCommand(args, request.version)) return false;
  answer.add(request, [&](Reply& reply) { parking::execute({args, reply, data, request}); });
  return true;
}

// A command may have set a past deadline. That key must not cost the next command its room, as it
// would not in a request of its own.
void freeExpiredIfFull(Dataset& data, const RequestState& request) {
  if (!limitsAllGrowth(request.version) || !isOverMemoryLimit(data, request)) return;
  for (Keyspace& keys : data.databasesInUse()) keys.advance(keys.now(), keys.salt());
}

// Runs the commands of a request, as far as its budgets allow.
void applyCommands(const RequestReader& reader, std::uint64_t requestBytes, Dataset& data,
                   RequestState& request, Evictor& evictor, AnswerBuilder& answer) {
  const bool isTransaction = reader.header().isTransaction;
  std::optional<Savepoint> savepoint;
  if (isTransaction && undoesAtLimits(request.version)) {
    savepoint.emplace(data, request);
    request.mayOverdraw = !request.isDiskFull && !isOverMemoryLimit(data, request);
  }
  for (std::size_t i = 0; i < reader.size(); ++i) {
    prefetchKeys(reader, i, std::as_const(data).database(request.database));
    const Args args = reader.command(i);
    const bool isOfClient = !applyMembersCommand(args, data, request, answer);
    if (isOfClient) {
      answer.add(args, request, [&](const CommandSpec& command, Reply& reply) {
        if (!isTransaction && !acl::permits(request, command, args, reply)) return;
        if (!savepoint && undoesAtLimits(request.version) &&
            needsSavepoint(command, args, requestBytes, answer.room())) {
          savepoint.emplace(data, request);
        }
        execute(command, WriteCall{args, reply, data, request}, isTransaction);
      });
    }
    const bool isUndone = settleLimit(request, savepoint, isTransaction, answer);
    if (isUndone && isTransaction) return;
    if (i == 0) answer.reserveTimes(reader.size());
    if (isTransaction) continue;
    if (savepoint) savepoint->keep();
    savepoint.reset();
    if (i + 1 < reader.size()) freeExpiredIfFull(data, request);
    // A member's own requests do not carry its memory limit.
    if (isOfClient && !isUndone) evictor.evict(maxExtraEvictionsPerCommand);
    evictor.admit();
    request.work += workPerInstruction * std::exchange(request.scriptInstructions, 0);
    if (answer.isOverBudget() || request.work >= workBudget) return;
  }
  if (!savepoint) return;
  savepoint->keep();
  evictor.evict(maxExtraEvictionsPerCommand);
}

}  // namespace

std::string Store::apply(const Context& context, std::string_view request) {
  std::string answer = run(context, request);
  tellChanges(request);
  return answer;
}

void Store::tellChanges(std::string_view request) const {
  if (observer_ != nullptr && observer_->wantsChanges()) observer_->onApplied(request);
}

std::string Store::run(const Context& context, std::string_view bytes) {
  throwIfLaterFormat(bytes);
  const MachineVersion version = context.version;
  if (std::exchange(currentEntry_, context.index) != context.index) entryWork_ = entryActions_ = 0;
  if (entryWork_ >= entryWorkBudget) return {};
  std::optional<RequestReader> reader = RequestReader::open(bytes);
  if (!reader || reader->header().since() > version) return answerToInvalidRequest(version);
  const RequestHeader& header = reader->header();
  if (millisOf(context.time) > header.deadline) return {};
  RequestState request = {.version = version,
                          .limits = header.limits,
                          .random = {.seed = context.seed},
                          .database = header.database,
                          .observer = observer_,
                          .isDiskFull = header.isDiskFull,
                          .isTransaction = header.isTransaction,
                          .isTimeAhead = header.isTimeAhead};
  const std::uint64_t salt = request.random.next();
  for (Keyspace& keys : data_.databasesInUse()) keys.advance(millisOf(context.time), salt);
  data_.setDefaults(version);
  AnswerBuilder answer(header, version);
  Evictor evictor(data_, request);
  evictor.admit();
  if (!admitUser(*reader, data_, request, answer) ||
      (header.isTransaction && !beginTransaction(*reader, data_, request, answer))) {
    if (request.hasNamedUser) entryWork_ += request.work;
    return answer.take();
  }
  applyCommands(*reader, bytes.size(), data_, request, evictor, answer);
  if (reader->size() == 0) evictor.evict(maxEvictionsPerEmptyRequest);
  data_.settleMemory();
  fitLoadedScripts(*reader, bytes.size(), data_, request);
  tellLookups(observer_, request.lookups);
  if (request.audit.count != 0 && observer_ != nullptr) tellAudit(context, header.address, request);
  if (!request.deniedCalls.empty() && observer_ != nullptr)
    observer_->onCallsDenied(header.user, header.address, request.deniedCalls);
  entryWork_ += request.work + request.sharedWork +
                (workPerInstruction * request.scriptInstructions) + answer.written();
  return answer.take();
}

void Store::tellAudit(const Context& context, std::string_view address,
                      const RequestState& request) {
  const std::string_view user = request.user != nullptr ? request.user->name : acl::defaultUserName;
  const auto tell = [&](std::string_view action) {
    observer_->onAudit({context.index, context.time, user, address, action});
  };
  const std::uint64_t listed = std::min(request.audit.count, maxAuditedActions - entryActions_);
  entryActions_ += listed;
  for (const std::string& action : std::span(request.audit.actions).first(listed)) tell(action);
  if (listed == request.audit.count) return;
  tell(std::to_string(request.audit.count - listed) + " more of the audited commands");
}

std::optional<std::string> Store::read(std::string_view bytes, Millis clock, std::uint64_t seed,
                                       MachineVersion version) const {
  std::optional<RequestReader> reader = RequestReader::open(bytes);
  if (!reader) return answerToInvalidRequest(version);
  RequestState request = {.version = version,
                          .limits = reader->header().limits,
                          .random = {.seed = seed},
                          .database = reader->header().database};
  if (!reader->header().watches.empty()) return std::nullopt;
  const bool isTransaction = reader->header().isTransaction;
  AnswerBuilder answer(reader->header(), version);
  if (!admitUser(*reader, data_, request, answer)) return answer.take();
  if (isTransaction) answer.add([](Reply& reply) { reply.ok(); });
  std::optional<Savepoint> noSavepoint;
  for (std::size_t i = 0; i < reader->size(); ++i) {
    prefetchKeys(*reader, i, data_.database(request.database));
    const Args args = reader->command(i);
    answer.add(args, request, [&](const CommandSpec& command, Reply& reply) {
      if (!isTransaction && !acl::permits(request, command, args, reply)) return;
      execute(command, ReadCall{args, reply, data_, request});
    });
    if (std::max<Millis>(clock, 0) >= request.validUntil) return std::nullopt;
    if (settleLimit(request, noSavepoint, isTransaction, answer) && isTransaction) break;
    if (i == 0) answer.reserveTimes(reader->size());
    if (!isTransaction && (answer.isOverBudget() || request.work >= workBudget)) break;
  }
  tellLookups(observer_, request.lookups);
  return answer.take();
}

bool Store::isLongRead(std::string_view bytes, MachineVersion version) const {
  if (bytes.size() > maxShortReadRequestBytes) return true;
  std::optional<RequestReader> reader = RequestReader::open(bytes);
  if (!reader) return false;
  std::uint64_t visited = 0;
  DatabaseIndex database = reader->header().database;
  for (Args args = reader->next(); !args.empty(); args = reader->next()) {
    const auto command = resolve(args, version);
    if (!command) continue;
    const CommandSpec& spec = **command;
    if (spec.is(CommandKind::Select)) database = parseDatabase(args[1], version).value_or(database);
    if (spec.visitedBytes != nullptr) visited += spec.visitedBytes(args, data_.database(database));
  }
  return visited > maxShortReadVisitedBytes;
}

void Store::onTimeSet(Duration from, Duration to, MachineVersion version) {
  for (Keyspace& keys : data_.databasesInUse()) {
    to > from&& version >= firstVersionThatFollowsClocks
        ? keys.setTimeAhead(millisOf(from), millisOf(to))
        : keys.setTimeBack(millisOf(from), millisOf(to), keepsAgesAtTimeSet(version));
  }
  tellChanges({});
}

void Store::Frozen::save(SnapshotSink& sink) const {
  saveStoreHead(
      sink, {data.hasExtras(), savesDigest(sink.version) ? std::optional(digest) : std::nullopt});
  data.save(sink);
}

bool Store::load(SnapshotSource& source) {
  const std::optional<StoreHead> head = loadStoreHead(source);
  if (!head || !data_.load(source, head->hasExtras)) return false;
  source.isCorrupt = head->digest && head->digest != digest();
  return !source.isCorrupt;
}

}  // namespace raft::redis
