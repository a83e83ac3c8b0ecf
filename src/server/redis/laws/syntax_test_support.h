// The notation of CommandSpec::syntax.
//
//   NX  2  $      a word that is sent as it stands: an option
//   hash          in lower case, a kind of operand, which generator_test_support.cpp draws
//   a|b           one of these
//   (a b)  [a b]  a group, and one that may be missing
//   a...          one or more
//   #a            their number, and then one or more
//   a{n}          as many as of the last repetition
#pragma once
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "raft/random.h"

namespace raft::redis::laws {

using Texts = std::vector<std::string>;

class Syntax {
 public:
  // The text must outlive it.
  explicit Syntax(std::string_view text) : root_(parseChoice(text)) {}

  // Appends the words of one call, and the options among them.
  struct Expansion {
    Random& random;
    std::function<void(std::string_view kind)> addOperand;
    Texts& words;
    std::vector<std::string_view>& options;
    std::uint64_t lastCount = 1;
  };
  void expand(Expansion expansion) const { expand(root_, expansion); }
  std::vector<std::string_view> options() const;

 private:
  struct Node {
    enum class Kind : std::uint8_t { Word, Sequence, Choice, Optional, Repeated, Counted, AsMany };
    Kind kind = Kind::Word;
    std::string_view word = {};
    std::vector<Node> parts = {};
  };

  static Node parseChoice(std::string_view& text);
  static Node parseItem(std::string_view& text);
  static void expand(const Node& node, Expansion& out);

  Node root_;
};

}  // namespace raft::redis::laws
