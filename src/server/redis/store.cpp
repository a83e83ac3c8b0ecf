#include "redis/store.h"

#include <array>
#include <chrono>
#include <stdexcept>
#include <utility>

#include "redis/acl/logout.h"
#include "redis/acl/permission.h"
#include "redis/answer_builder.h"
#include "redis/commands/sort.h"
#include "redis/eviction.h"
#include "redis/keyspace/snapshot.h"
#include "redis/pubsub/census.h"
#include "redis/request.h"
#include "redis/savepoint.h"
#include "redis/script_room.h"
#include "redis/waiting/blocking_command.h"
#include "redis/waiting/parking.h"

namespace raft::redis {

namespace {

Millis millisOf(Duration time) {
  return std::chrono::floor<std::chrono::milliseconds>(time).count();
}

std::string answerToInvalidRequest(MachineVersion version) {
  std::string answer;
  AnswerBuilder(answer, {}, false, version).add([](Reply& reply) {
    reply.error("ERR this member cannot read the request");
  });
  return answer;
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

bool mayNeedMemory(const RequestPart& part, MachineVersion version) {
  for (std::size_t i = 0; i < part.size(); ++i) {
    const Args args = part.command(i);
    const auto command = resolve(args, version);
    if (!command || !(*command)->has(CommandSpec::DenyOom)) continue;
    // Such a transaction may be a read, and its reply must not depend on that.
    if (version < firstVersionWithParts || !isSortWithoutStore(**command, args)) return true;
  }
  return false;
}

// Gives the request its user. An outdated login of `default` runs nothing: its session has closed,
// or sends the request again with what it knows by then.
bool admitUser(const RequestPart& part, const Dataset& data, RequestState& request) {
  const acl::UserId user = part.header().user;
  if (request.version >= firstVersionWithLogouts && acl::isOfDefault(user))
    return data.users.ofDefault.admits(user) || acl::needsNoLogin(part);
  request.hasNamedUser = user != acl::defaultUserId;
  if (request.hasNamedUser) request.user = data.users.findEnabled(user).get();
  return true;
}

// Returns false for a transaction that the user may not run as a whole, which has its answer then.
bool permitsTransaction(const RequestPart& part, RequestState& request, AnswerBuilder& answer) {
  const auto rejection = request.hasNamedUser ? acl::checkTransaction(part, request) : std::nullopt;
  if (rejection)
    answer.add([text = execAbortText(*rejection)](Reply& reply) { reply.error(text); });
  return !rejection;
}

bool hasWatchedChange(const RequestPart& part, const Dataset& data) {
  return std::ranges::any_of(part.watches, [&](const Watch& watch) {
    return data.database(watch.database).hasChanged(watch.key, watch.revision, watch.existed);
  });
}

// Adds the first reply of a transaction, and returns whether its commands run.
bool beginTransaction(const RequestPart& part, const Dataset& data, RequestState& request,
                      AnswerBuilder& answer) {
  if (!permitsTransaction(part, request, answer)) return false;
  const bool isOutOfMemory =
      isOverMemoryLimit(data, request) && mayNeedMemory(part, request.version);
  const bool hasChanged = hasWatchedChange(part, data);
  answer.add([&](Reply& reply) {
    if (!isOutOfMemory) return hasChanged ? reply.nullArray() : reply.ok();
    reply.error(execAbortText({RejectionCode::OutOfMemory}));
  });
  return !isOutOfMemory && !hasChanged;
}

// Whether the command that has just run alone makes its client wait, and the later ones with it.
bool mustWait(Args args, const CommandSpec* command, const AnswerBuilder& answer,
              MachineVersion version) {
  const bool isParked = command == nullptr && parking::isOwnCommand(args, version);
  if (!isParked && (command == nullptr || !command->has(CommandSpec::Blocking))) return false;
  return version >= firstVersionWithParts && isNullReply(answer.lastReply()) &&
         (isParked || mayBlock(*command, args));
}

// Call it after each command that runs alone.
bool isOverBudget(RequestState& request, const AnswerBuilder& answer) {
  request.work += workPerInstruction * std::exchange(request.scriptInstructions, 0);
  return answer.isOverBudget() || request.work >= workBudget;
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
    std::string dropped;
    AnswerBuilder unused(dropped, {}, false, request.version);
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

// Runs the commands of a part, as far as its budgets allow. Returns whether a further part may run.
bool applyCommands(const RequestPart& part, std::uint64_t requestBytes, Dataset& data,
                   RequestState& request, Evictor& evictor, AnswerBuilder& answer) {
  const bool isTransaction = part.isTransaction;
  std::optional<Savepoint> savepoint;
  if (isTransaction && undoesAtLimits(request.version)) {
    savepoint.emplace(data, request);
    request.mayOverdraw = !request.isDiskFull && !isOverMemoryLimit(data, request);
  }
  for (std::size_t i = 0; i < part.size(); ++i) {
    prefetchKeys(*part.reader, part.begin + i, std::as_const(data).database(request.database));
    const Args args = part.command(i);
    const CommandSpec* ran = nullptr;
    const bool isOfClient = !applyMembersCommand(args, data, request, answer);
    if (isOfClient) {
      answer.add(args, request, [&](const CommandSpec& command, Reply& reply) {
        if (!isTransaction && !acl::permits(request, command, args, reply)) return;
        if (!savepoint && undoesAtLimits(request.version) &&
            needsSavepoint(command, args, requestBytes, answer.room())) {
          savepoint.emplace(data, request);
        }
        execute(*(ran = &command), WriteCall{args, reply, data, request}, isTransaction);
      });
    }
    const bool isUndone = settleLimit(request, savepoint, isTransaction, answer);
    if (isUndone && isTransaction) return true;
    if (i == 0) answer.reserveTimes(part.reader->size());
    if (isTransaction) continue;
    if (savepoint) savepoint->keep();
    savepoint.reset();
    if (i + 1 < part.size()) freeExpiredIfFull(data, request);
    // A member's own requests do not carry its memory limit.
    if (isOfClient && !isUndone) evictor.evict(maxExtraEvictionsPerCommand);
    evictor.admit();
    if (isOverBudget(request, answer) || mustWait(args, ran, answer, request.version)) return false;
  }
  if (!savepoint) return true;
  savepoint->keep();
  evictor.evict(maxExtraEvictionsPerCommand);
  return true;
}

// As applyCommands(), for a read. It stops as soon as the replies may be stale at this clock.
bool readCommands(const RequestPart& part, const Dataset& data, Millis clock, RequestState& request,
                  AnswerBuilder& answer) {
  const DatabaseIndex database = request.database;
  std::optional<Savepoint> noSavepoint;
  for (std::size_t i = 0; i < part.size() && clock < request.validUntil; ++i) {
    prefetchKeys(*part.reader, part.begin + i, data.database(request.database));
    const Args args = part.command(i);
    const CommandSpec* ran = nullptr;
    answer.add(args, request, [&](const CommandSpec& command, Reply& reply) {
      if (!part.isTransaction && !acl::permits(request, command, args, reply)) return;
      execute(*(ran = &command), ReadCall{args, reply, data, request});
    });
    if (settleLimit(request, noSavepoint, part.isTransaction, answer) && part.isTransaction) {
      request.database = database;
      break;
    }
    if (i == 0) answer.reserveTimes(part.reader->size());
    if (part.isTransaction) continue;
    if (isOverBudget(request, answer) || mustWait(args, ran, answer, request.version)) return false;
  }
  return true;
}

// A watched key has changed once it expires.
Millis firstDeadlineOf(std::span<const Watch> watches, const Dataset& data) {
  Millis first = never;
  for (const Watch& watch : watches) {
    const Item* item = data.database(watch.database).find(watch.key);
    if (item != nullptr) first = std::min(first, item->nextDeadlineFrom(data.now()));
  }
  return first;
}

std::uint64_t workOf(const RequestState& request) {
  return request.work + (workPerInstruction * request.scriptInstructions);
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
  if (!reader || reader->since() > version) return answerToInvalidRequest(version);
  const RequestHeader& header = reader->header();
  if (millisOf(context.time) > header.deadline) return {};
  Progress progress = {.random = {.seed = context.seed}, .database = header.database};
  const std::uint64_t salt = progress.random.next();
  for (Keyspace& keys : data_.databasesInUse()) keys.advance(millisOf(context.time), salt);
  data_.setDefaults(version);
  for (std::size_t i = 0; i < reader->partCount() && progress.work < workBudget; ++i) {
    if (!runPart(context, reader->part(i), bytes.size(), progress)) break;
  }
  return std::move(progress.answer);
}

// Each part has the limits of a request. Returns whether a further one may run.
bool Store::runPart(const Context& context, const RequestPart& part, std::uint64_t requestBytes,
                    Progress& progress) {
  const RequestHeader& header = part.header();
  RequestState request = {.version = context.version,
                          .limits = header.limits,
                          .random = progress.random,
                          .database = progress.database,
                          .observer = observer_,
                          .isDiskFull = header.isDiskFull,
                          .isTransaction = part.isTransaction,
                          .isTimeAhead = header.isTimeAhead};
  AnswerBuilder answer(progress.answer, header, part.isTransaction, context.version);
  Evictor evictor(data_, request);
  evictor.admit();
  if (part.begin != 0) {
    freeExpiredIfFull(data_, request);
    evictor.admit();
  }
  if (!admitUser(part, data_, request)) return false;
  if (part.isTransaction && !beginTransaction(part, data_, request, answer)) {
    if (request.hasNamedUser) entryWork_ += request.work;
    progress.work += request.work;
    return !answer.isOverBudget();
  }
  const bool goesOn = applyCommands(part, requestBytes, data_, request, evictor, answer);
  if (part.reader->size() == 0) evictor.evict(maxEvictionsPerEmptyRequest);
  data_.settleMemory();
  fitLoadedScripts(part, requestBytes, data_, request);
  tellLookups(observer_, request.lookups);
  if (request.audit.count != 0 && observer_ != nullptr) tellAudit(context, header.address, request);
  if (!request.deniedCalls.empty() && observer_ != nullptr)
    observer_->onCallsDenied(header.user, header.address, request.deniedCalls);
  entryWork_ += workOf(request) + request.sharedWork + answer.written();
  progress.random = request.random;
  progress.database = request.database;
  progress.work += workOf(request);
  return goesOn && !answer.isOverBudget();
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
  Progress progress = {.random = {.seed = seed}, .database = reader->header().database};
  Lookups lookups;
  bool goesOn = true;
  for (std::size_t i = 0; i < reader->partCount() && goesOn; ++i) {
    const RequestPart part = reader->part(i);
    RequestState request = {.version = version,
                            .limits = part.header().limits,
                            .random = progress.random,
                            .validUntil = firstDeadlineOf(part.watches, data_),
                            .database = progress.database,
                            .lookups = lookups,
                            .isTransaction = part.isTransaction};
    request.limits.memoryBytes = 0;  // a read adds no data
    AnswerBuilder answer(progress.answer, part.header(), part.isTransaction, version);
    if (!admitUser(part, data_, request)) break;
    if (!part.isTransaction || beginTransaction(part, data_, request, answer))
      goesOn = readCommands(part, data_, std::max<Millis>(clock, 0), request, answer);
    if (std::max<Millis>(clock, 0) >= request.validUntil) return std::nullopt;
    lookups = request.lookups;
    progress.random = request.random;
    progress.database = request.database;
    progress.work += workOf(request);
    goesOn = goesOn && progress.work < workBudget && !answer.isOverBudget();
  }
  tellLookups(observer_, lookups);
  return std::move(progress.answer);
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
