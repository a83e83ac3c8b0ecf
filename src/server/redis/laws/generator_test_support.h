// Draws commands from the rows of the command table, by their syntax. A new row needs no line here,
// unless it has a new kind of operand.
#pragma once
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "raft/random.h"
#include "redis/commands/command.h"
#include "redis/laws/syntax_test_support.h"

namespace raft::redis::laws {

struct Drawn {
  const CommandSpec* row = nullptr;
  Texts words = {};
  std::vector<std::string_view> options = {};
  std::vector<Drawn> calls = {};  // those of its script
  bool isGarbled = false;         // a word is wrong, missing or too many
};

// Each row of the table. That of a container stands for its HELP.
std::vector<const CommandSpec*> allRows();
bool runsInStore(const CommandSpec& row);

// Each seed favours some groups of commands, so that those meet each other often.
class Generator {
 public:
  struct Settings {
    std::function<bool(const CommandSpec&)> admits = [](const CommandSpec&) { return true; };
    Texts owners = {"a:", "b:"};   // a key is one of these, a kind of operand, and a digit
    bool scriptsArePlain = false;  // they only return the replies to their calls
  };

  // `clock` must outlive it.
  Generator(std::uint64_t seed, const Millis& clock, Settings settings);

  Drawn draw();
  std::vector<Drawn> draw(std::uint64_t least, std::uint64_t most);

 private:
  Drawn drawFrom(const std::vector<const CommandSpec*>& rows);
  std::vector<Drawn> drawFrom(const std::vector<const CommandSpec*>& rows, std::uint64_t count);
  void garble(Drawn& command);
  void addOperand(std::string_view kind, Drawn& command);
  std::string drawOperand(std::string_view kind);
  std::string drawKey(std::string_view kind);
  std::string drawValue();
  std::string drawScript(std::vector<Drawn>& calls);
  std::string drawNumber(std::int64_t least, std::int64_t most);
  std::string_view oneOf(std::string_view words);
  bool oneIn(std::uint64_t count) { return random_.below(count) == 0; }

  Random random_;
  const Millis& clock_;
  Settings settings_;
  std::vector<const CommandSpec*> rows_ = {};  // each as often as it weighs
  std::vector<const CommandSpec*> scriptRows_ = {};
  // The latest ones, which later commands name again.
  Texts keys_ = {settings_.owners[0] + "string0"};
  Texts streamIds_ = {"0-1"};
  std::vector<Drawn> scripts_ = {};  // its text is the one word of each
};

}  // namespace raft::redis::laws
