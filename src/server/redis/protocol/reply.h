// Encodes replies in RESP2 or RESP3.
#pragma once
#include <algorithm>
#include <cstdint>
#include <limits>
#include <string>
#include <string_view>

#include "redis/limits.h"

namespace raft::redis {

enum class Protocol : std::uint8_t { Resp2, Resp3 };

// What an error counts as in limits, budgets and prices: its own length, fixedErrorBytes, or the
// smaller of the two.
enum class ErrorSize : std::uint8_t { Actual, Fixed, Capped };

// The counted size of an error's text that a script may have written, and so may have any length.
constexpr std::uint64_t countedErrorBytes(std::uint64_t bytes, ErrorSize errorSize) {
  return errorSize == ErrorSize::Fixed ? std::max(bytes, fixedErrorBytes) : bytes;
}

// These two look at the type byte of an encoded reply.
constexpr bool isStatusReply(std::string_view reply) { return reply.starts_with('+'); }
constexpr bool isErrorReply(std::string_view reply) { return reply.starts_with('-'); }
constexpr bool isNullReply(std::string_view reply) {
  return reply == "*-1\r\n" || reply == "$-1\r\n" || reply == "_\r\n";
}

// A value that was accepted must be readable, or it would block its queue. So the largest value of
// a reply takes only a share of the limit, and the limit grows by the rest.
struct LargestValue {
  std::uint64_t share = 0;
  std::uint64_t maxBytes = 0;  // a larger value gets the room of this size
  std::uint64_t bytes = 0;

  std::uint64_t extraRoom() const { return std::max(share, std::min(bytes, maxBytes)) - share; }
};

// Appends replies to a string. In RESP2, it downgrades the types of RESP3 as Redis does.
class Reply {
 public:
  // A Reply appends at most `limit` counted bytes and one short line. `out` must outlive it.
  // The limit includes the extra room that `largest` has so far.
  Reply(std::string& out, Protocol protocol,
        std::uint64_t limit = std::numeric_limits<std::int64_t>::max(),
        ErrorSize errorSize = ErrorSize::Actual, LargestValue largest = {})
      : out_(out),
        start_(out.size()),
        origin_(start_),
        limit_(limit),
        largest_(largest),
        protocol_(protocol),
        errorSize_(errorSize) {}

  Protocol protocol() const { return protocol_; }
  // Whether the limit made it drop bytes. The output is then not a valid reply.
  bool isTruncated() const { return isTruncated_; }
  // The bytes that it has appended, with each error counted by the ErrorSize.
  std::uint64_t countedBytes() const { return out_.size() - origin_; }
  // What it has appended. That is valid until the next change of the string.
  std::string_view text() const { return std::string_view(out_).substr(start_); }

  const LargestValue& largest() const { return largest_; }
  // Announces a value that a client cannot ask for in parts. bulk() does that itself.
  void expectValue(std::uint64_t size) {
    if (size <= largest_.bytes) return;
    const std::uint64_t before = largest_.extraRoom();
    largest_.bytes = size;
    limit_ += largest_.extraRoom() - before;
  }

  // For bytes that the caller is about to write. Without room for them, the reply is truncated.
  bool hasRoom(std::uint64_t size) {
    isTruncated_ = isTruncated_ || countedBytes() + size > limit_;
    return !isTruncated_;
  }

  // These two replace line breaks with spaces. An error begins with its prefix, such as ERR.
  // `scriptBytes` is the length of the part that a script has chosen, for countedErrorBytes().
  void status(std::string_view text) { line('+', text); }
  void error(std::string_view text, std::uint64_t scriptBytes = 0);
  void ok() { raw("+OK\r\n"); }
  void integer(std::int64_t value) { number(':', value); }
  void bulk(std::string_view bytes);
  void null() { raw(isResp3() ? "_\r\n" : "$-1\r\n"); }
  void nullArray() { raw(isResp3() ? "_\r\n" : "*-1\r\n"); }
  void boolean(bool value);
  void doubleValue(std::string_view digits) { isResp3() ? line(',', digits) : bulk(digits); }
  void bigNumber(std::string_view digits) { isResp3() ? line('(', digits) : bulk(digits); }
  // `format` has three letters, such as txt.
  void verbatim(std::string_view format, std::string_view text);

  // The headers of aggregates. The caller then writes `size` replies, or `size` pairs for a map.
  void array(std::uint64_t size) { number('*', size); }
  void set(std::uint64_t size) { number(isResp3() ? '~' : '*', size); }
  void push(std::uint64_t size) { number(isResp3() ? '>' : '*', size); }
  void map(std::uint64_t size) { isResp3() ? number('%', size) : number('*', 2 * size); }

  // Appends bytes that are encoded already.
  void raw(std::string_view bytes) {
    if (hasRoom(bytes.size())) out_ += bytes;
  }
  // Appends what another Reply has written, given its countedBytes().
  void raw(std::string_view bytes, std::uint64_t counted) {
    if (!hasRoom(counted)) return;
    out_ += bytes;
    origin_ += bytes.size() - counted;
  }

 private:
  bool isResp3() const { return protocol_ == Protocol::Resp3; }
  void line(char type, std::string_view text);
  void number(char type, std::int64_t value);
  void number(char type, std::uint64_t size) { number(type, static_cast<std::int64_t>(size)); }

  std::string& out_;
  std::uint64_t start_;
  std::uint64_t origin_;  // the size of `out_` less the counted bytes, modulo 2^64
  std::uint64_t limit_;
  LargestValue largest_;
  Protocol protocol_;
  ErrorSize errorSize_;
  bool isTruncated_ = false;
};

}  // namespace raft::redis
