// The last command of each client, so that a retry counts once (thesis §6.3).
//
// All members agree on the rows, and the limits are stored data. A member may lack a row's reply.
#pragma once
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "machine/request_id.h"
#include "raft/types.h"
#include "raft/wire.h"

namespace raft::machine {

constexpr std::uint64_t maxClientIdBytes = 128;
constexpr std::uint64_t maxClients = 100'000;
// A new client takes the place of one that has been silent for so long, and of no other.
constexpr Duration minClientLife = std::chrono::hours(1);
constexpr std::uint64_t maxKeptReplyBytes = std::uint64_t{16} << 20;  // the oldest give way

class ClientTable {
 public:
  enum class Verdict : std::uint8_t {
    New,           // the machine must apply it
    Repeated,      // it is the client's last command
    ReplyLost,     // likewise, but this member lacks its reply
    Superseded,    // the client has sent a higher number since
    OtherCommand,  // its number was that of another command
    NoRoom,        // for a new client
  };
  struct Row {  // a stored format
    RequestId id = {};
    std::uint64_t commandHash = 0;
    std::uint64_t time = 0;
    std::optional<std::string> reply = {};
  };

  // Records the command if it is New. `time` is as in a stamp.
  Verdict admit(const RequestId& id, std::string_view command, std::uint64_t time);
  // These two require that the client has a row.
  const std::optional<std::string>& replyOf(const std::string& client) const;
  void setReply(const std::string& client, std::string reply);
  // Takes the reply, if that command is still its client's last one.
  void restoreReply(Row row);
  // The cluster's time has been set back by so much.
  void setTimeBack(std::uint64_t amount);

  bool empty() const { return rows_.empty(); }
  // By a number that rises with each new command, and with each load.
  const std::map<std::uint64_t, Row>& rows() const { return rows_; }
  void save(std::string& out) const;
  // Replaces all rows. The reader tells whether the bytes were valid.
  void load(wire::Reader& reader);
  void clear();

 private:
  void add(Row row);
  void remove(std::uint64_t number);
  void dropReply(Row& row);

  std::map<std::uint64_t, Row> rows_ = {};
  std::map<std::string, std::uint64_t, std::less<>> numbers_ = {};  // by client
  std::uint64_t lastNumber_ = 0;
  std::uint64_t replyBytes_ = 0;
  std::uint64_t firstWithReply_ = 0;  // no earlier row has one
};

}  // namespace raft::machine
