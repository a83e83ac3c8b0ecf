// The Redis or Valkey that `import` reads and `export` writes. All failures are thrown (failure.h).
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "serve/admin/resp_client.h"
#include "serve/flags/flag.h"

namespace raft::serve::transfer {

using Words = RespClient::Words;

// The command line of both subcommands.
struct Arguments {
  // The flags that set this object, which must outlive them.
  std::vector<Flag> flags();
  // Checks that the operands are a file and a URL, in the order that `usage` shows.
  void checkOperands(std::size_t placeOfUrl, std::string_view usage) const;

  Words operands = {};
  std::string password = {};
  Tls tls = {};
};

// What INFO says.
struct RemoteInfo {
  struct Database {
    std::uint64_t keys = 0;
    bool hasExpiringFields = false;  // some hash has fields with a TTL
  };

  std::uint64_t keys() const;
  // Empty if there is no such field.
  std::string field(const std::string& name) const;
  // These two return 0 if there is no such number.
  std::uint64_t count(const std::string& name) const;
  std::uint64_t callsOf(const std::string& command) const;
  bool isOfRaftlab() const { return fields.contains("raftlab_version"); }

  std::map<std::string, std::string> fields = {};
  std::map<std::uint64_t, Database> databases = {};  // those that have keys
  std::map<std::string, std::uint64_t> calls = {};   // by names such as "client|id"
};

// How to reach a server.
struct Endpoint {
  // Takes redis[s]://[[USER]:PASSWORD@]HOST[:PORT]. No message quotes the URL, since it may hold a
  // password. `patience` is RespClientOptions::patienceAfterStop.
  static Endpoint of(std::string_view url, const Arguments& arguments, Duration patience = {});

  std::string address = {};
  bool hasTls = false;
  std::string user = {};
  std::string password = {};
  std::function<std::unique_ptr<RespClient>()> open = {};
};

class Remote {
 public:
  // Connects, and logs in. It refuses a Redis Cluster and a Sentinel.
  explicit Remote(Endpoint endpoint);

  const std::string& address() const { return endpoint_.address; }
  // Whether the server turns away a client without a login.
  bool needsLogin() const { return needsLogin_; }
  std::uint64_t database() const { return database_; }

  // Queues a command, which the next receive() sends.
  void send(const Words& command);
  // The next reply, which may be an error.
  RespReply receive();
  // Throws the Failure for that error.
  [[noreturn]] void refuses(std::string_view what, const RespReply& error) const;
  // After a failure: awaits the outstanding replies, or connects anew if they do not come.
  void settle();

  // The rest requires that no reply is outstanding.

  // An error is a Failure.
  RespReply call(const Words& command);
  void select(std::uint64_t database);
  // Whether the server has this command, which must only read.
  bool knows(const Words& command);
  // Returns nothing if the server refuses CONFIG GET, or lacks the setting.
  std::optional<std::string> setting(const std::string& name);
  RemoteInfo info();
  // The section `commandstats` of INFO. It has no such fields if the server refuses that.
  RemoteInfo commandStats();

 private:
  void connect();
  void logIn(const std::string& user, const std::string& password);

  Endpoint endpoint_;
  std::unique_ptr<RespClient> client_;
  bool needsLogin_ = false;
  std::uint64_t database_ = 0;
  std::uint64_t outstanding_ = 0;
};

// Each throws a Failure if the reply has another shape.
[[noreturn]] void throwUnexpectedReply();
const RespReply& elementAt(const RespReply& array, std::size_t index);
std::int64_t integerIn(const RespReply& reply);

}  // namespace raft::serve::transfer
