// Encodes replies in RESP2 or RESP3.
#pragma once
#include <cstdint>
#include <limits>
#include <string>
#include <string_view>

namespace raft::redis {

enum class Protocol : std::uint8_t { Resp2, Resp3 };

// These two look at the type byte of an encoded reply.
constexpr bool isStatusReply(std::string_view reply) { return reply.starts_with('+'); }
constexpr bool isErrorReply(std::string_view reply) { return reply.starts_with('-'); }

// Appends replies to a string. In RESP2, it downgrades the types of RESP3 as Redis does.
class Reply {
 public:
  // It appends at most `limit` bytes and one short line. `out` must outlive it.
  Reply(std::string& out, Protocol protocol,
        std::uint64_t limit = std::numeric_limits<std::int64_t>::max())
      : out_(out), end_(out.size() + limit), protocol_(protocol) {}

  Protocol protocol() const { return protocol_; }
  // Whether the limit made it drop bytes. The output is then not a valid reply.
  bool isTruncated() const { return isTruncated_; }

  // These two replace line breaks with spaces. An error begins with its prefix, such as ERR.
  void status(std::string_view text) { line('+', text); }
  void error(std::string_view text) { line('-', text); }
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
  void map(std::uint64_t size) { isResp3() ? number('%', size) : number('*', 2 * size); }

  // Appends bytes that are encoded already.
  void raw(std::string_view bytes) {
    if (hasRoom(bytes.size())) out_ += bytes;
  }

 private:
  bool isResp3() const { return protocol_ == Protocol::Resp3; }
  bool hasRoom(std::uint64_t size) {
    isTruncated_ = isTruncated_ || out_.size() + size > end_;
    return !isTruncated_;
  }
  void line(char type, std::string_view text);
  void number(char type, std::int64_t value);
  void number(char type, std::uint64_t size) { number(type, static_cast<std::int64_t>(size)); }

  std::string& out_;
  std::uint64_t end_;
  Protocol protocol_;
  bool isTruncated_ = false;
};

}  // namespace raft::redis
