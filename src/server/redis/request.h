// The encoding of a request, which is a batch of one client's commands and transactions, and of the
// store's answer.
#pragma once
#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "redis/keyspace/dataset.h"
#include "redis/limits.h"
#include "redis/protocol/reply.h"
#include "redis/protocol/words.h"

namespace raft::redis {

// A watched key: the keyspace's revision at the time of WATCH, and whether the key existed then.
struct Watch {
  std::string key = {};
  std::uint64_t revision = 0;
  bool existed = false;
  DatabaseIndex database = 0;
};

// A request is stored data, since it is the payload of a log entry. It has a format, this header,
// and one or more parts. A request without commands only advances the time, and evicts.
struct RequestHeader {
  Protocol protocol = Protocol::Resp2;
  Limits limits = {};
  bool isTransaction = false;       // the first part is one
  std::vector<Watch> watches = {};  // of that transaction
  DatabaseIndex database = 0;       // selected for the first command
  Millis deadline = never;          // in an entry with a later time, the request does nothing
  bool isDiskFull = false;          // the request's scripts run as if the memory were full
  bool isTimeAhead = false;         // of the clocks, so an absolute deadline would come too early
  acl::UserId user = acl::defaultUserId;
  std::string address = {};  // the client's, for the audit log
  std::uint64_t client = 0;  // the id of a caching client, which tells its requests from equal ones

  // The first version of the store that can apply it. That is also the number of its format.
  MachineVersion since() const;
};

std::string beginRequest(const RequestHeader& header);
// Requires that `args` is not empty.
void appendCommand(std::string& request, Args args);
// The commands that follow are a further part. Requires firstVersionWithParts.
void beginPart(std::string& request, bool isTransaction);

// Returns the number of the request's format if it is later than this program knows.
std::optional<std::uint64_t> laterFormatOf(std::string_view request);

// Which writes may take the last room of full disks. The highest comes last.
enum class WritePriority : std::uint8_t { Other, Deletion, Expiry, Flush };

// Whether the time of applying it depends only on its size, and not on that of the data.
bool isQuickRequest(std::string_view request);

class RequestReader;

// One transaction, or commands that each run alone. It is valid as long as its reader is.
struct RequestPart {
  const RequestHeader& header() const;
  std::size_t size() const { return end - begin; }
  // Requires index < size().
  Args command(std::size_t index) const;

  const RequestReader* reader = nullptr;
  std::uint64_t begin = 0;  // among the commands of the request
  std::uint64_t end = 0;
  bool isTransaction = false;
  std::span<const Watch> watches = {};
};

// Decodes a request. The bytes must outlive the reader.
class RequestReader {
 public:
  // Returns nothing unless the bytes are exactly one valid request.
  static std::optional<RequestReader> open(std::string_view request);

  const RequestHeader& header() const { return header_; }
  // The first version of the store that can apply it.
  MachineVersion since() const;
  std::size_t partCount() const { return 1 + laterParts_.size(); }
  RequestPart part(std::size_t index) const;
  // The number of commands, in all parts.
  std::size_t size() const { return ends_.size(); }
  // Requires index < size(). The words are valid as long as the reader is.
  Args command(std::size_t index) const {
    const std::size_t begin = index == 0 ? 0 : ends_[index - 1];
    return Args(words_).subspan(begin, ends_[index] - begin);
  }
  // Returns the next command, or no words at the end.
  Args next() { return next_ < size() ? command(next_++) : Args(); }

 private:
  struct PartBegin {
    std::uint64_t command = 0;
    bool isTransaction = false;
  };

  RequestHeader header_ = {};
  std::vector<PartBegin> laterParts_ = {};
  std::vector<std::string_view> words_ = {};  // from all commands
  std::vector<std::uint64_t> ends_ = {};      // where each command ends in words_
  std::uint64_t next_ = 0;
};

inline const RequestHeader& RequestPart::header() const { return reader->header(); }
inline Args RequestPart::command(std::size_t index) const { return reader->command(begin + index); }

// The store's answer is a list of replies, each of which begins with its length.
// - Each command that ran alone gets one reply. The store stops at its budget (limits.h), and the
//   session sends the rest again. It also stops after a blocking command that has to wait.
// - A transaction that ran gets +OK, and then one reply for each command. One that was aborted gets
//   only the reply to EXEC.
// - An empty answer means that nothing ran: the entry had used its budget, or came after the
//   deadline. The session sends the request again.
using ReplyLength = std::uint64_t;  // in native byte order: an answer never leaves its process

// To add a reply: call beginReply(), append the reply, and pass the returned offset to endReply().
inline std::size_t beginReply(std::string& answer) {
  answer.append(sizeof(ReplyLength), '\0');
  return answer.size();
}

inline void endReply(std::string& answer, std::size_t offset) {
  const ReplyLength length = answer.size() - offset;
  std::memcpy(&answer[offset - sizeof length], &length, sizeof length);
}

// Removes the first reply from the answer and returns it. It is empty if there is none.
inline std::string_view takeReply(std::string_view& answer) {
  ReplyLength length = 0;
  if (answer.size() < sizeof length) return {};
  std::memcpy(&length, answer.data(), sizeof length);
  const std::string_view reply = answer.substr(sizeof length, length);
  answer.remove_prefix(sizeof length + reply.size());
  return reply;
}

}  // namespace raft::redis
