// One client's connection, without its socket: bytes come in, and replies and requests go out.
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "redis/commands/command.h"
#include "redis/protocol/parser.h"
#include "redis/request.h"

namespace raft::redis {

// The version of Redis whose protocol this is.
constexpr std::string_view redisVersion = "7.2.6";

using Fields = std::vector<std::pair<std::string, std::string>>;
struct InfoSection {
  std::string name = {};
  Fields fields = {};
};

// What the sessions of one member share. Its server sets all but the last two.
struct ServerContext {
  std::string password = {};  // empty: none
  bool scripts = true;
  Limits limits = {};
  Fields configuration = {};  // for CONFIG GET
  std::function<std::vector<InfoSection>()> info = {};
  std::function<std::uint64_t()> majority = {};  // of the voters
  // A command has closed another session than its own. It must not destroy that within the call.
  std::function<void(std::uint64_t id)> closed = {};

  std::map<std::uint64_t, RespSession*> sessions = {};
  std::uint64_t commandsProcessed = 0;
};

// Between MULTI and EXEC.
struct Transaction {
  std::string commands = {};  // for the store
  // For each command: its words if the session serves it, else none.
  std::vector<std::vector<std::string>> queued = {};
  std::uint64_t bytes = 0;
  bool hasFailed = false;
};

// What a session asks its server to carry out.
struct PendingRequest {
  std::string bytes = {};
  bool isReadOnly = false;  // Store::read() may answer it
  // In place of bytes: a command for the server itself. Its answer has one reply.
  std::vector<std::string> adminCommand = {};
};

// Of the client, for the commands about connections.
struct ClientInfo {
  std::uint64_t id = 0;
  std::string address = {};
  std::string name = {};
  std::string library = {};
  std::string libraryVersion = {};
  Protocol protocol = Protocol::Resp2;
  bool isAuthenticated = false;
};

// It has at most one request open, so its commands take effect in order. All commands that have
// arrived by then share that request. Each function with `out` appends replies to it.
class RespSession {
 public:
  // The service must outlive it.
  RespSession(ServerContext& service, std::uint64_t id, std::string address);
  RespSession(const RespSession&) = delete;
  ~RespSession() { service_.sessions.erase(client.id); }

  void receive(std::string_view bytes);
  // Answers the commands that need no store, until it meets those that do. These are the request,
  // which complete() or fail() must end.
  std::optional<PendingRequest> processInput(std::string& out);
  void complete(std::string_view answer, std::string& out);
  // `mayHappen`: the request may be applied after all. `why` is a sentence.
  void fail(bool mayHappen, std::string_view why, std::string& out);

  // Whether processInput() has anything to do. It does a bounded amount at a time.
  bool canProcessInput() const { return !isClosed_ && !isWaiting() && !needsInput_; }
  bool isWaiting() const { return !open_.empty(); }
  // Bytes that it has received and not answered.
  std::size_t unansweredBytes() const { return input_.size() - answered_; }
  // It takes no more commands. The connection closes when it no longer waits.
  bool isClosed() const { return isClosed_; }
  void close() { isClosed_ = true; }

  // For the handlers of commands.
  ServerContext& service() { return service_; }
  ClientInfo client;
  std::optional<Transaction> transaction = {};
  std::vector<Watch> watches = {};
  bool hasLostWatch = false;  // a WATCH has failed, so the next EXEC must not run

 private:
  // A command of the open request.
  struct Open {
    const Command* command;
    std::uint64_t end;  // in the input
  };

  bool gather(const Command& command, PendingRequest& request);
  void answer(const std::expected<const Command*, std::string>& command, std::string& out);
  std::string refusalOf(const Command& command) const;
  void queue(const Command& command, Transaction& open, Reply& reply) const;
  std::optional<PendingRequest> beginAlone(const Command& command);
  void completeExec(std::string_view answer, std::string& out);
  void noteAnswered(std::size_t end);

  ServerContext& service_;
  Parser parser_ = {};
  std::string input_ = {};
  std::uint64_t answered_ = 0;  // bytes of the input
  std::vector<Open> open_ = {};
  bool needsInput_ = true;
  bool isClosed_ = false;
};

// Takes the store's reply to WATCH, and writes the client's.
void noteWatched(RespSession& session, std::string_view stored, Reply& reply);
// Forgets the transaction and the watches.
void endTransaction(RespSession& session);

}  // namespace raft::redis
