// Reads a client's commands: arrays of bulk strings, or inline commands as a person types them.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "redis/protocol/words.h"

namespace raft::redis {

// Reads one command at a time. It looks at each byte once, however the bytes are split.
class Parser {
 public:
  enum class Outcome : std::uint8_t { Incomplete, Complete, Failed };

  // `input` begins with the command. After Incomplete, call it again with the same bytes and more.
  // After the other outcomes, the next call reads a new command. A command has at most `limit`
  // bytes, and far fewer before its client is authenticated.
  Outcome parse(std::string_view input, std::uint64_t limit, bool isAuthenticated);

  // After Complete. The words refer to the input or the parser. An empty command has none.
  Args words() const { return words_; }
  std::size_t length() const { return at_; }
  // After Failed: the error for the client. No later byte has a meaning.
  const std::string& error() const { return error_; }

 private:
  struct Place {
    std::uint64_t begin;
    std::uint64_t size;
  };

  void begin();
  Outcome parseInline(std::string_view input);
  Outcome parseCount(std::string_view input);
  Outcome parseWord(std::string_view input);
  std::optional<std::string_view> takeLine(std::string_view input);
  Outcome awaitLine(std::string_view input, std::string_view tooLong);
  Outcome complete(std::string_view bytes);
  Outcome fail(std::string_view why);
  std::string limitInWords() const;

  std::uint64_t limit_ = 0;
  bool isAuthenticated_ = false;
  bool hasEnded_ = true;
  std::uint64_t at_ = 0;        // what is read
  std::uint64_t searched_ = 0;  // for the end of a line
  std::optional<std::uint64_t> count_ = {};
  std::optional<std::uint64_t> wordSize_ = {};
  std::vector<Place> places_ = {};
  std::vector<std::string_view> words_ = {};
  std::string unquoted_ = {};  // the words of an inline command
  std::string error_ = {};
};

}  // namespace raft::redis
