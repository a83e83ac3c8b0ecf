// Parses a client's commands in RESP: arrays of bulk strings, or inline commands.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "redis/protocol/words.h"

namespace raft::redis {

// An incremental parser for one command at a time. It scans each byte once, however the input is
// split.
class Parser {
 public:
  enum class Outcome : std::uint8_t { Incomplete, Complete, Failed };

  // `input` begins with the command. After Incomplete, call it again with the same bytes and more.
  // After the other outcomes, the next call reads a new command. A command has at most `limit`
  // bytes, and far fewer before its client is authenticated.
  Outcome parse(std::string_view input, std::uint64_t limit, bool isAuthenticated);

  // Valid after Complete. The words point into the input or the parser. An empty command has none.
  Args words() const { return words_; }
  std::size_t length() const { return offset_; }
  // Valid after Failed: the error for the client. The rest of the input cannot be parsed.
  const std::string& error() const { return error_; }
  // Valid after Failed: whether the command has more than `limit` bytes.
  bool isTooLarge() const { return isTooLarge_; }
  // The memory for the places of words.
  std::size_t bufferBytes() const {
    return (slices_.capacity() * sizeof(Slice)) + (words_.capacity() * sizeof(std::string_view));
  }

 private:
  struct Slice {
    std::uint64_t begin;
    std::uint64_t size;
  };

  void reset();
  bool parseUsual(std::string_view input);
  Outcome parseInline(std::string_view input);
  Outcome parseCount(std::string_view input);
  Outcome parseWord(std::string_view input);
  std::optional<std::string_view> takeLine(std::string_view input);
  Outcome awaitLine(std::string_view input, std::string_view tooLong);
  Outcome complete(std::string_view bytes);
  Outcome fail(std::string_view reason);
  Outcome failAtLimit(std::string_view reason);

  std::uint64_t limit_ = 0;
  bool isAuthenticated_ = false;
  bool needsReset_ = true;
  std::uint64_t offset_ = 0;    // the bytes of this command that are consumed
  std::uint64_t searched_ = 0;  // where the search for a line's end resumes
  std::optional<std::uint64_t> wordCount_ = {};
  std::optional<std::uint64_t> wordSize_ = {};
  std::vector<Slice> slices_ = {};
  std::vector<std::string_view> words_ = {};
  std::string unquoted_ = {};  // the words of an inline command
  std::string error_ = {};
  bool isTooLarge_ = false;
};

}  // namespace raft::redis
