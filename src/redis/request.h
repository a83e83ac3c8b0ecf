// What a member asks of the store for one client, and what the store answers.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "redis/limits.h"
#include "redis/protocol/reply.h"
#include "redis/protocol/words.h"

namespace raft::redis {

// A key that must be as WATCH saw it.
struct Watch {
  std::string key = {};
  std::uint64_t revision = 0;
  bool existed = false;
};

// A request is a stored format, for it is the command of an entry. It has a version, this header,
// and any number of commands. One without commands only advances the time.
struct RequestHeader {
  Protocol protocol = Protocol::Resp2;
  Limits limits = {};
  bool isTransaction = false;
  std::vector<Watch> watches = {};
};

std::string beginRequest(const RequestHeader& header);
// `args` is not empty.
void appendCommand(std::string& request, Args args);

// Reads a request, which must outlive it.
class RequestReader {
 public:
  // Nothing unless all of the bytes are a request.
  static std::optional<RequestReader> open(std::string_view request);

  const RequestHeader& header() const { return header_; }
  // The next command, or no words at the end. Valid until the next call.
  Args next();
  void rewind() { rest_ = commands_; }

 private:
  RequestHeader header_ = {};
  std::string_view commands_ = {};
  std::string_view rest_ = {};
  std::vector<std::string_view> words_ = {};
};

// The store's answer is a list of replies, each of which begins with its length.
//
// Plain commands: one for each of the first commands. The store stops when they get long; the
// others have not run. A transaction: +OK and one for each command, or else the one reply of an
// EXEC that has run none. No reply: the entry had done enough, and the request must be sent again.
//
// beginReply() returns the place that endReply() takes when the reply is appended.
std::size_t beginReply(std::string& answer);
void endReply(std::string& answer, std::size_t place);
// Takes the first reply off the answer. Empty if there is none.
std::string_view takeReply(std::string_view& answer);

}  // namespace raft::redis
