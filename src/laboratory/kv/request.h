// Requests to the state machine, the commands that contain them, and the replies.
//
//   get KEY                       the value
//   put KEY VALUE                 set it
//   append KEY VALUE              add VALUE to its end
//   cas KEY EXPECTED VALUE        set it if it is EXPECTED now (compare and set)
//   delete KEY
//   SetKEY=VALUE                  the same as put, such as SetX=10
//
// KEY and VALUE are words without blanks, or are in double quotes, where \" \\ \n \t and \x00 to
// \xff are bytes. In SetKEY=VALUE, the key has letters and digits, and the value is any bytes up to
// the end.
//
//   register                      opens a session (thesis §6.3); the reply is its number
//   @7#3 put x 1                  request 3 of session 7
//   @7#5<3 put x 1                request 5; the client has the replies to all requests below 3
//   @7 close                      ends the session
//
// Without `<`, the client has the replies to all earlier requests. Any other text is a command
// without an effect.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "raft/command.h"
#include "raft/fields.h"

namespace raft::kv {

using raft::operator==;  // requests and their parts are equal if all fields are

struct Get {
  Command key;
};
struct Put {
  Command key;
  Command value;
};
struct Append {
  Command key;
  Command value;
};
struct CompareAndSet {
  Command key;
  Command expected;
  Command value;
};
struct Delete {
  Command key;
};
struct Register {};
struct Close {};
struct Other {};    // any other text
struct Malformed {  // it begins like one of the above
  const char* expected;
  bool operator==(const Malformed& other) const {
    return std::string_view(expected) == other.expected;
  }
};
using Operation =
    std::variant<Other, Malformed, Get, Put, Append, CompareAndSet, Delete, Register, Close>;

struct Request {
  Operation operation = {};
  std::uint64_t session = 0;   // 0: outside of any
  std::uint64_t sequence = 0;  // 0 outside of a session
  // The lowest sequence number for which the client has no reply yet. At most `sequence`.
  std::uint64_t firstUnanswered = 0;
};

Request parse(std::string_view command);
// The shortest text of this request. Empty for Other and Malformed.
std::string text(const Request& request);

// `bytes` as KEY or VALUE, in quotes if necessary.
std::string word(std::string_view bytes);

struct Reply {
  enum class Status : std::uint8_t {
    Nothing,     // the text is not an operation, or the entry not a command
    Ok,          // done
    Value,       // get: `value` is the key's value; append: its new value
    NotThere,    // get, delete, cas: the key does not exist
    Different,   // cas: the key has `value`, not the expected one, and keeps it
    Malformed,   // `value` says what was expected
    Registered,  // `value` is the session's number, in digits
    // These three are refusals: the state machine did not apply the command this time.
    NoSession,  // the session has expired or was closed, or there never was one
    Discarded,  // applied before, and the client has confirmed the reply
    TooMany,    // the session has too many requests without a reply
  };
  Status status = Status::Nothing;
  Command value = {};

  bool refused() const { return status >= Status::NoSession; }
};

// "ok", "10", "nothing" (the key does not exist), "it is 10", "session 7" … Different replies have
// different texts. The text of Status::Nothing is empty.
std::string text(const Reply& reply);
// The reply with this text, if there is one.
std::optional<Reply> parseReply(std::string_view text);

}  // namespace raft::kv
