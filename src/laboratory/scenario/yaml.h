// Parses YAML text into a tree of values.
//
// The terminal parses with yaml-cpp, the page in a browser with a parser in JavaScript. Both pass
// their events to YamlTree, which uses the standard library alone. So both refuse the same texts
// with the same messages: anchors, aliases, tags and several documents, because each line of a
// scenario must be clear by itself.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "scenario/language/scenario.h"
#include "scenario/language/value.h"

namespace raft::scenario {

struct ParsedYaml {
  std::optional<Value> root = {};  // absent after a mistake
  std::vector<Mistake> mistakes = {};
};

ParsedYaml parseYaml(const std::string& text);

// readScenario() for the tree of `text`, with the warnings about its comments.
Read readParsed(ParsedYaml parsed, const std::string& text,
                Contradictions = Contradictions::AreMistakes);

// parseYaml() and readParsed(), with the mistakes of both.
Read readYaml(const std::string& text, Contradictions = Contradictions::AreMistakes);

// Turns the events of a parser into a tree, or into the mistakes of the text.
class YamlTree {
 public:
  struct Event {
    enum class Kind : std::uint8_t {
      Begin,  // of a document
      Nothing,
      Alias,
      Scalar,
      Sequence,
      Mapping,  // its keys and values alternate
      End,      // of the innermost sequence or mapping
      Next,     // the document ends, and the rest of the text belongs to a second one
      Fail,     // the parser stops at a mistake, and `text` is the message of yaml-cpp
    };
    Kind kind;
    Position at = {};
    std::string text = {};
    std::string tag = {};  // "!": of a text in quotes; "?" or empty: none
    bool isAnchored = false;
  };

  // Takes the next event, in the order of the text.
  void take(const Event& event);
  // The result, after the last event.
  ParsedYaml finish(const std::string& text) const;

  // The place that the parser has reached.
  struct Reached {
    std::optional<Key> lastKey = {};
    std::optional<Position> lastQuoted = {};  // where the last text in quotes begins
    std::vector<Value> open = {};  // lists and mappings that have not ended, outermost first
  };

 private:
  struct Document {
    bool begun = false;
    Value root = {};
    Reached reached = {};
  };

  Document& current() { return isWhole_ ? second_ : first_; }
  void refuse(Position at, std::string message);
  void add(Value value);

  Document first_ = {};
  Document second_ = {};
  bool isWhole_ = false;
  Mistakes mistakes_ = {};  // of the first
  std::optional<Mistake> error_ = {};
};

}  // namespace raft::scenario
