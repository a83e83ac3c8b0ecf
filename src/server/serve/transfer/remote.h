// The Redis or Valkey that `import` reads and `export` writes. All failures are thrown (failure.h).
#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "redis/keyspace/item.h"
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

  std::map<std::string, std::string> fields = {};
  std::map<std::uint64_t, Database> databases = {};  // those that have keys
};

class Remote {
 public:
  // Connects to redis[s]://[[USER]:PASSWORD@]HOST[:PORT], and logs in. It refuses a Redis Cluster
  // and a Sentinel. No message quotes the URL, since it may hold a password.
  Remote(std::string_view url, const Arguments& arguments);

  const std::string& address() const { return address_; }
  RemoteInfo info();
  // The section `commandstats` of INFO. It has no such fields if the server refuses that.
  RemoteInfo commandStats();

  // Queues a command, which the next receive() sends.
  void send(const Words& command) { client_->send(command); }
  // The next reply, which may be an error.
  RespReply receive();
  // Requires that no reply is outstanding. An error is a Failure.
  RespReply call(const Words& command);

 private:
  void logIn(const std::string& user, const std::string& password);

  std::string address_;
  std::unique_ptr<RespClient> client_;
};

// Each throws a Failure if the reply has another shape.
[[noreturn]] void throwUnexpectedReply();
const RespReply& elementAt(const RespReply& array, std::size_t index);
std::int64_t integerIn(const RespReply& reply);

// By this machine's clock.
redis::Millis currentMillis();

}  // namespace raft::serve::transfer
