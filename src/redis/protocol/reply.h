// Writes replies in Redis's protocol.
#pragma once
#include <cstdint>
#include <limits>
#include <string>
#include <string_view>

namespace raft::redis {

enum class Protocol : std::uint8_t { Resp2, Resp3 };

// Appends to a string. In RESP2, a type of RESP3 takes the form that Redis gives it.
class Reply {
 public:
  // It appends at most `limit` bytes and one short line. `out` must outlive it.
  Reply(std::string& out, Protocol protocol,
        std::uint64_t limit = std::numeric_limits<std::int64_t>::max())
      : out_(out), end_(out.size() + limit), protocol_(protocol) {}

  Protocol protocol() const { return protocol_; }
  // Whether bytes were dropped for the limit. What it has appended is then no whole reply.
  bool isCut() const { return isCut_; }

  // In these two, a line break becomes a space. An error begins with its code, such as ERR.
  void status(std::string_view text) { line('+', text); }
  void error(std::string_view text) { line('-', text); }
  void ok() { raw("+OK\r\n"); }
  void integer(std::int64_t value) { number(':', value); }
  void bulk(std::string_view bytes);
  void null() { raw(isResp3() ? "_\r\n" : "$-1\r\n"); }
  void nullArray() { raw(isResp3() ? "_\r\n" : "*-1\r\n"); }
  void boolean(bool value);
  void real(std::string_view digits) { isResp3() ? line(',', digits) : bulk(digits); }
  void bigNumber(std::string_view digits) { isResp3() ? line('(', digits) : bulk(digits); }
  // `format` has three letters, such as txt.
  void verbatim(std::string_view format, std::string_view text);

  // So many replies follow, and twice as many after map().
  void array(std::uint64_t size) { number('*', size); }
  void set(std::uint64_t size) { number(isResp3() ? '~' : '*', size); }
  void map(std::uint64_t size) { isResp3() ? number('%', size) : number('*', 2 * size); }

  // Bytes that are in the protocol already.
  void raw(std::string_view bytes) {
    if (hasRoom(bytes.size())) out_ += bytes;
  }

 private:
  bool isResp3() const { return protocol_ == Protocol::Resp3; }
  bool hasRoom(std::uint64_t size) {
    isCut_ = isCut_ || out_.size() + size > end_;
    return !isCut_;
  }
  void line(char type, std::string_view text);
  void number(char type, std::int64_t value);
  void number(char type, std::uint64_t size) { number(type, static_cast<std::int64_t>(size)); }

  std::string& out_;
  std::uint64_t end_;
  Protocol protocol_;
  bool isCut_ = false;
};

}  // namespace raft::redis
