// The protocol state of one client's connection. It takes the client's bytes, and produces replies
// for the client and requests for the store. The caller owns the socket.
#pragma once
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

#include "redis/cluster_view.h"
#include "redis/commands/command.h"
#include "redis/protocol/parser.h"
#include "redis/protocol/version.h"
#include "redis/pubsub/broker.h"
#include "redis/pubsub/census.h"
#include "redis/refused_scripts.h"
#include "redis/request.h"
#include "redis/sentinel_view.h"
#include "redis/statistics.h"
#include "redis/tracking/tracker.h"

namespace raft::redis {

class Waiters;

// Some clients match these words.
constexpr std::string_view loadingError = "LOADING Redis is loading the dataset in memory";
constexpr std::string_view givenUpError =
    "CLUSTERDOWN This member cannot serve now. Use another one; its INFO says why.";

// Names and values, as INFO and CONFIG GET list them.
using Fields = std::vector<std::pair<std::string, std::string>>;
struct InfoSection {
  std::string name = {};
  Fields fields = {};
};

// What only the server knows of a connection, for CLIENT INFO.
struct ConnectionInfo {
  std::string localAddress = {};
  int descriptor = -1;
  std::int64_t ageSeconds = 0;
  std::int64_t idleSeconds = 0;
  std::uint64_t unsentBytes = 0;
  std::uint64_t bufferBytes = 0;  // for input and replies
};

// What the sessions of one member share. The server sets all fields but the last three.
struct ServerContext {
  std::string password = {};        // empty: none
  std::string secondPassword = {};  // also accepted, during a change; empty: none
  // Each works as a password. If there is one, the RAFT commands other than STATUS need it.
  std::vector<std::string> adminPasswords = {};
  bool scripts = true;        // whether EVAL and SCRIPT are allowed
  bool admitsGuests = false;  // see isGuest() in commands/sentinel.h
  Limits limits = {};
  Fields configuration = {};  // for CONFIG GET
  std::function<std::vector<InfoSection>()> info = {};
  std::function<std::uint64_t()> majority = {};  // the size of a quorum
  std::function<SentinelView()> sentinel = [] { return SentinelView(); };
  std::function<ClusterView()> cluster = {};  // empty: the member is not in cluster mode
  // CLIENT KILL calls this for each other session that it closes. It must not destroy the session.
  std::function<void(std::uint64_t id)> closed = {};
  // Empty if the version is in force at this member. Otherwise a sentence with the reason, such as
  // the member that is behind.
  std::function<std::string(MachineVersion)> whyNotInForce = [](MachineVersion) { return ""; };
  // Whether the member loads its data, at its start or from the leader.
  std::function<bool()> isLoading = [] { return false; };
  // Whether it has a leader, and has yet to apply much of what that has committed.
  std::function<bool()> isCatchingUp = [] { return false; };
  // Whether the cluster's time is further ahead of the clocks than its leader mends.
  std::function<bool()> isTimeAhead = [] { return false; };
  // Whether it has not served for longer than an election takes. Clients should leave it then.
  std::function<bool()> hasGivenUp = [] { return false; };
  // The data as far as this member has applied the log. Null while it loads.
  std::function<const Dataset*()> data = [] { return nullptr; };
  // The version of that data; 1 while it loads.
  std::function<MachineVersion()> version = [] { return MachineVersion(1); };
  // An audited command of a client has run, and its request could not carry the client's address.
  std::function<void(std::string_view command, std::string_view address)> logSender = [](auto,
                                                                                         auto) {};
  // Empty if all members can take this `maxmemory`. Otherwise the reason.
  std::function<std::string(std::uint64_t)> whyTooMuchMemory = [](std::uint64_t) { return ""; };
  std::function<ConnectionInfo(std::uint64_t id)> describe = [](auto) { return ConnectionInfo(); };
  // Unless this sentence is empty, the commands that may add data are refused.
  std::string whyNoRoom = {};
  Waiters* waiters = nullptr;  // null: no command blocks
  pubsub::Census census = {};
  pubsub::Broker broker = pubsub::Broker(census);
  tracking::Tracker tracker = {};
  Statistics statistics = {};
  acl::DefaultUser defaultBeforeLoad = {};  // counts while data() is null

  std::map<std::uint64_t, RespSession*> sessions = {};
  std::uint64_t commandsProcessed = 0;
  MachineVersion seenInForce = 1;  // the version never falls, so whyNotInForce() is asked seldom

  // Returns nothing if the command can run under the version in force.
  std::optional<Rejection> checkInForce(const CommandSpec& command);
  // Returns nothing if this version is in force. The rejection names `what`.
  std::optional<Rejection> checkInForce(MachineVersion version, std::string_view what);
  bool offers(const CommandSpec& command) { return !checkInForce(command); }
  // For HELLO and INFO.
  std::string_view reportedRedisVersion() const {
    const bool is74 = followsRedis74(seenInForce) || whyNotInForce(firstVersionOfRedis74).empty();
    return is74 ? redisVersion74 : redisVersion;
  }
  // The cluster's `maxmemory` as far as this member knows it, or else its own limit.
  std::uint64_t memoryLimit() const;
  // Ends the sessions, subscriptions and waits that have lost their right. The store may call it in
  // the middle of a command. Call it after a snapshot is loaded, too.
  void onUsersChanged(const acl::Users& users);
  // Logs them if that client is this member's.
  void onCallsDenied(acl::UserId user, std::string_view address,
                     std::span<const acl::DeniedAttempt> calls);
  // As far as this member knows. The store has the last word on each command that it runs.
  acl::DefaultUser defaultUser() const;
  bool isAdminPassword(std::string_view guess) const;
};

// The commands that a client has queued between MULTI and EXEC.
struct Transaction {
  std::string commands = {};  // those that the store runs, encoded by appendCommand()
  // One element for each command: its words if the session runs it, and empty if the store does.
  // But the store also runs those that have pubsub::wordsToKeep().
  std::vector<std::vector<std::string>> queued = {};
  std::vector<const CommandSpec*> rows = {};    // one for each command of the transaction
  std::uint64_t bytes = 0;                      // counted against Limits::requestBytes
  bool hasFailed = false;                       // a command was rejected, so EXEC aborts
  bool writes = false;                          // a command has a CommandSpec::WriteHandler
  bool mayBeRead = true;                        // for all commands, RespSession::mayBeRead()
  std::uint64_t storeReplies = 0;               // one for each command that the store runs
  bool sendsAddress = false;                    // a command needs the client's address
  bool visitsData = false;                      // a command has CommandSpec::visitedBytes
  std::optional<DatabaseIndex> selects = {};    // the database of its last valid SELECT
  PassedLimit passedLimit = PassedLimit::None;  // EXEC aborts with its error
  bool mayRunAtRedis = false;              // it has failed for a reason that Redis may not have
  std::set<std::string> sentScripts = {};  // SHA-1s, while the session has refused scripts
  bool isAcknowledged = true;              // MULTI and the commands have had their replies
};

// A blocking pop that a session tries within its batch.
struct TriedPop {
  Receipt receipt = {};
  bool redelivers = false;  // the setting, at that time
};

// What a session asks its server to carry out.
struct PendingRequest {
  std::string bytes = {};   // a request for the store (request.h)
  bool isReadOnly = false;  // Store::read() may answer it
  // Instead of `bytes`: the words of a command such as RAFT ADD. Its answer has one reply.
  std::vector<std::string> adminCommand = {};
  bool mayBeLongRead = false;  // otherwise Store::isLongRead() is false
  bool mayBlock = false;       // the request has one command, and is for Waiters::add()
};

// What HELLO, AUTH and CLIENT set and report.
struct ClientInfo {
  std::uint64_t id = 0;
  std::string address = {};
  std::string name = {};
  std::string library = {};
  std::string libraryVersion = {};
  Protocol protocol = Protocol::Resp2;
  bool isAuthenticated = false;
  bool isAdmin = false;  // the client's last password was the admin's
  DatabaseIndex database = 0;
  std::string_view lastCommand = "NULL";  // the name in the command table
  bool hasCachingChoice = false;          // CLIENT CACHING has come, and no other command since
};

// A session has at most one request pending, so its commands take effect in order. Pipelined
// commands and transactions are batched into that request. Each function with `out` appends
// replies to it. A subscriber's bytes leave by `subscriber.outbox.take(out)`, with the messages.
class RespSession {
 public:
  // `server` must outlive the session.
  RespSession(ServerContext& server, std::uint64_t id, std::string address);
  RespSession(const RespSession&) = delete;
  ~RespSession();

  void receive(std::string_view bytes);
  // Answers commands until it reaches some that need the store or the server, and returns those as
  // a request. The caller must then call complete() or fail(). Their `time` is how long the request
  // has taken, for the statistics.
  std::optional<PendingRequest> processInput(std::string& out);
  void complete(std::string_view answer, std::string& out, Duration time = {});
  // Answers each pending command with an error that ends in the sentence `reason`. `mayHappen` says
  // that the outcome is unknown: the request may still be applied. If it isSettingUp(), it closes
  // without a reply.
  void fail(bool mayHappen, std::string_view reason, std::string& out, Duration time = {});

  // Whether processInput() has anything to do. One call does a bounded amount of work.
  bool canProcessInput() const { return !isClosed_ && !isWaiting() && !needsInput_; }
  bool isWaiting() const { return !pending_.empty(); }
  bool isSettingUp() const {
    return isWaiting() && !transaction && pending_[0].command->hasTrait(trait::setsUp);
  }
  // The transaction with which the pending request begins, or null.
  const Transaction* pendingTransaction() const {
    return isWaiting() ? pending_[0].multi.get() : nullptr;
  }
  // The lowest among the commands of the pending request.
  WritePriority priority() const;
  // The size of the received commands that have no reply yet.
  std::size_t unansweredBytes() const { return input_.size() - answered_; }
  // The memory for its input, its refused scripts, and the commands of its transaction.
  std::uint64_t inputBytes() const {
    return input_.size() + parser_.bufferBytes() + refusedScripts_.bytes() +
           (transaction ? transaction->bytes : 0) +
           (pendingTransaction() != nullptr ? pendingTransaction()->bytes : 0);
  }
  // A closed session takes no more commands. Its connection ends when no request is pending.
  bool isClosed() const { return isClosed_; }
  void close() { isClosed_ = true; }

  // The named user, as far as this member has applied the log. Null for `default`.
  const acl::UserPointer& user() const { return subscriber.user; }
  acl::UserId userId() const { return user() ? user()->id : acl::defaultUserId; }
  std::string_view userName() const { return user() ? user()->name : acl::defaultUserName; }
  // At a member without an admin's password, `default` has them.
  bool hasRightsOfAdmin() const {
    return !user() && (server_.adminPasswords.empty() || client.isAdmin);
  }
  // Calls revoke() if the session has a subscription that this user may not have.
  void setUser(acl::UserPointer next);
  // Makes it a session of `default` that has not logged in.
  void resetLogin();
  // Gives the session its user's latest rules, or ends it.
  void followUsers(const acl::Users& users);
  // Adds an entry to ACL LOG.
  void logDenial(const acl::DeniedAttempt& attempt, std::string_view user);
  // Closes the session, which gets no further message. Broker::endTurn() tells the server.
  void revoke();

  // The state that command handlers use.
  ServerContext& server() const { return server_; }
  ClientInfo client;
  pubsub::Subscriber subscriber;
  std::optional<Transaction> transaction = {};
  std::vector<Watch> watches = {};
  bool hasFailedWatch = false;  // a WATCH has failed, so the next EXEC must not run
  // By user: the connections that a CLIENT KILL USER had found here when it went to the store.
  std::map<std::string, std::int64_t> killedClients = {};

 private:
  // How a blocking command takes part in a batch.
  enum class Try : std::uint8_t { None, Plain, Parked };
  // A command of the pending request. An EXEC stands for its whole transaction.
  struct PendingCommand {
    const CommandSpec* command;
    std::uint64_t end;                   // the offset in `input_` after the command
    std::vector<std::string> kept = {};  // pubsub::wordsToKeep()
    std::unique_ptr<Transaction> multi = {};
    std::optional<DatabaseIndex> selects = {};  // for a SELECT
    Try tried = Try::None;
  };
  // What the commands of the pending request mean for the next one that would join it.
  struct Batch {
    std::optional<DatabaseIndex> selects = {};  // unless the store refuses that
    bool hasWatch = false;                      // a WATCH, whose reply a transaction needs
    bool hasScriptText = false;
    std::uint32_t tries = 0;  // blocking commands
    Millis deadline = never;  // after a client's UNKNOWN, no such command may take anything
    std::uint64_t headerBytes = 0;
    std::vector<TriedPop> pops = {};
  };

  // The state of makeCatchUpRequest() and makeUsersRequest().
  enum class CatchUp : std::uint8_t { NotTried, Pending, Done };
  // Whether the pending request has the client's address. Earlier versions have no place for it.
  enum class Address : std::uint8_t { NotNeeded, Sent, Missing };

  std::optional<PendingRequest> nextRequest(std::string& out);
  Parser::Outcome parseAt(std::size_t at);
  void answerLocally(const ResolvedCommand& command, std::string& out);
  std::optional<Rejection> checkAllowed(const CommandSpec& command) const;
  bool usesOtherDatabase(const CommandSpec& command) const;
  void queue(const CommandSpec& command, Transaction& multi, Reply& reply);
  std::optional<PendingRequest> makeSingleRequest(const CommandSpec& command);
  std::optional<PendingRequest> makeCatchUpRequest(const Rejection& rejection);

  // session_batches.cpp. `at` is the offset of the command that was just parsed.
  DatabaseIndex nextDatabase() const;
  bool takesParts() const;
  bool takesMore() const;
  bool fitsBatch(const CommandSpec& command) const;
  bool mayBeRead(const CommandSpec& command) const;
  Try tryOf(const CommandSpec& command, const PendingRequest& request) const;
  bool addToBatch(const CommandSpec& command, std::size_t at, PendingRequest& request);
  void beginCommands(bool sendsAddress, PendingRequest& request);
  bool addWholeTransaction(const CommandSpec& multi, std::size_t at, PendingRequest& request);
  const CommandSpec* queueAhead(std::size_t& at);
  bool mayExecute(const CommandSpec& command);
  void addTransaction(const CommandSpec& exec, std::size_t end, PendingRequest& request);

  // session_answers.cpp
  static std::string_view takeAnswerTo(const PendingCommand& pending, std::string_view& answer);
  std::size_t countAnswered(std::string_view answer) const;
  void completeCommand(const PendingCommand& pending, std::string_view answer, std::string& out);
  void completeExec(const Transaction& multi, std::string_view answer, std::string& out);
  void acknowledge(const Transaction& multi, std::string& out);
  void failCommand(const PendingCommand& pending, bool mayHappen, std::string_view reason,
                   std::string& out);
  void endRequest(std::size_t done);
  void markAnswered(std::size_t end);

  // session_full_disks.cpp
  bool setsDiskFullFlag() const;
  bool mayAddData(const CommandSpec& command) const;
  bool fitsBatchOnFullDisks(const CommandSpec& command, const PendingRequest& request) const;

  // session_scripts.cpp
  bool namesExec() const;
  void keepScriptOf(Args args);
  void keepScriptsOf(const Transaction& multi);
  void keepRejectedScripts(const std::optional<Rejection>& rejection);
  void keepPendingScripts(std::optional<std::string_view> answer);
  bool mayResendScript(const CommandSpec& command) const;
  bool awaitsScript(const CommandSpec& command) const;
  const std::string* prepareScript(const CommandSpec& command);
  void appendParsed(const CommandSpec& command, std::string& request, const std::string* script);

  // session_users.cpp
  void reviewSubscriptions();
  bool changesUser(const CommandSpec& command) const;
  bool isTurnedAway(const CommandSpec& command) const;
  bool dependsOnUsers(const CommandSpec& command) const;
  bool trustsOwnUsers(const CommandSpec& command) const;
  std::optional<PendingRequest> makeUsersRequest(const CommandSpec& command);
  std::optional<Rejection> checkUser(const CommandSpec& command) const;
  std::optional<PendingRequest> makeLogoutRequest(const CommandSpec& command);
  void queueLogout(Transaction& multi);
  bool needsAddress(const CommandSpec& command) const;
  std::string encodeHeader(bool sendsAddress);
  void rewriteHeader(std::string& request, bool sendsAddress);

  // session_statistics.cpp. All but countLocally() concern the pending request.
  void noteAnswer(std::string_view answer, std::size_t done, Duration time);
  void countAnswer(std::size_t index, std::string_view answer, std::chrono::nanoseconds time);
  void countFailure(Duration time);
  void countLocally(const ResolvedCommand& command, bool isRejected, std::string_view reply);
  void logDenied(std::size_t index);
  void logSenders(std::string_view answer);
  void logIfSlow(std::size_t done, Duration time);

  ServerContext& server_;
  Parser parser_ = {};
  std::string input_ = {};
  std::uint64_t answered_ = 0;  // the offset in `input_` of the first unanswered command
  std::vector<PendingCommand> pending_ = {};
  Batch batch_ = {};
  CatchUp catchUp_ = CatchUp::NotTried;  // for the first unanswered command
  RefusedScripts refusedScripts_ = {};
  std::uint64_t unconfirmedBytes_ = 0;  // received since makeUsersRequest() last made one
  std::uint64_t logoutsAtLogin_ = 0;    // of `default`
  Address address_ = Address::NotNeeded;
  // What follows a try that finds nothing was logged in vain, so a batch risks few after a miss.
  std::uint32_t mostTries_ = firstTriesPerBatch;
  bool mustWait_ = false;  // the first unanswered command was tried, and has found nothing
  bool needsInput_ = true;
  bool isClosed_ = false;
};

// Adds the watches from the store's reply to WATCH, and writes the reply for the client.
void completeWatch(RespSession& session, std::string_view stored, Reply& reply);
// Gives the connection this name, which may be empty, and tells the other members.
void setClientName(RespSession& session, std::string_view name);
// Tells the other members the fields of the connection anew, if it has a name.
void reportClient(RespSession& session);
// The connection's line of CLIENT LIST.
std::string describeClient(RespSession& session);
// The user, if this CLIENT KILL is for all its connections. It then adds the others at this member
// to RespSession::killedClients. Outside a transaction it closes them, which needs no quorum.
std::optional<std::string_view> beginLogout(RespSession& session, Args args);
// The limit that the session's own commands in this transaction would reach. They run after those
// of the store, when it is too late to undo anything.
PassedLimit findSessionLimit(RespSession& session, const Transaction& multi);
// For a CommandSpec::Report: replies with the limit's error, and lets a transaction fail.
void refuseAtLimit(RespSession& session, PassedLimit limit, Reply& reply);
// Discards the transaction and the watches.
void endTransaction(RespSession& session);

}  // namespace raft::redis
