// Internal: what the sources of the reader share.
#pragma once
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "scenario/language/parse.h"
#include "scenario/language/scenario.h"

namespace raft::scenario {

using ReadValue = std::function<void(const Value&)>;
using ReadForServer = std::function<void(const Value&, ServerId)>;

struct Member {
  std::string_view key;
  ReadValue read;
};

// 'text', "a list", "an empty mapping", "nothing".
std::string shown(const Value& value);

// What is read so far. After a mistake, the functions note it and return nothing.
struct Reading {
  template <class... Parts>
  void wrong(Position at, std::string_view pattern, const Parts&... parts) {
    mistakes.add(at, filled(pattern, parts...));
  }
  // "expected a time, not a list". `why` may begin the sentence.
  void expected(const Value& value, std::string_view what, std::string_view why = "") {
    wrong(value.at, "{}expected {}, not {}", why, what, shown(value));
  }
  template <class T>
  std::optional<T> noted(const Value& value, const Parsed<T>& parsed) {
    if (!parsed.value) wrong(value.at, parsed.wrong);
    return parsed.value;
  }

  // Values of each kind.
  std::optional<std::string> scalar(const Value& value, std::string_view what);
  std::optional<std::uint64_t> count(const Value& value, std::string_view what);
  std::vector<Target> targets(const Value& value, const Cast& known);  // empty after a mistake
  std::vector<Target> targets(const Value& value) { return targets(value, cast); }
  std::optional<Who> who(const Value& value, const Cast& known);
  std::optional<std::vector<EntryPattern>> entries(const Value& value);
  std::optional<std::vector<EntryPattern>> log(const Value& value);  // with an entry for each index
  // Reads the members of a mapping. `of` is the name of what it describes, such as "a step".
  void members(const Value& mapping, std::string_view of, const std::vector<Member>& known);
  // Reports mistakes in its keys. Returns whether it has any keys.
  bool hasMembers(const Value& mapping, std::string_view of, const std::vector<std::string>& words);
  // Whether it is a mapping with arbitrary keys: "servers to disk faults".
  bool isTable(const Value& value, std::string_view what);
  // Each item of a list, or the value itself.
  void eachItem(const Value& value, std::string_view what, const ReadValue& read);
  // A mapping from servers (and `others`) to values.
  void serverMembers(const Value& mapping, const ReadForServer& read);

  // Reports `others` among the targets: it needs named servers beside it. Returns whether it is
  // absent.
  bool noOthers(const Value& value, const std::vector<Target>& targets);
  // The names of servers, those that steps have given so far, and these words.
  Cast serversAnd(std::vector<std::string> words) const;
  // The servers that `targets` mean, if that is known before the run. `others` are all but
  // `beside`.
  std::optional<ServerSet> known(const std::vector<Target>& targets, const ServerSet& beside) const;
  // The servers that `others` means in a table: those without a key of their own.
  Parsed<Who> othersIn(const Value& table) const;
  // The same as known(), for the ends of links.
  struct Ends {
    ServerSet from;
    ServerSet to;
  };
  std::optional<Ends> ends(const Arrow& arrow) const;

  // Returns whether a server can have this name. If not, notes the mistake.
  bool checkName(Position at, const std::string& name);
  void giveName(Position at, const std::string& name);  // by a step, to servers

  const Value& root;
  Mistakes mistakes = {};
  Cast cast = {};
  Scenario scenario = {};
  std::vector<const Value*> steps = {};  // of the scenario's steps
  std::vector<Key> given = {};           // names that steps give
};

// The keys at the top of a file, and those of a step.
std::vector<std::string> fileKeys();
std::vector<std::string> stepKeys();

// Reports events among conditions that must hold for some time.
void checkHeld(Reading& in, Position at, const std::vector<Condition>& conditions, Duration held);
// A run of Raft must be able to produce the disks at the start.
void checkStart(Reading& in);
// Reports contradictory actions and those without effect, as far as the file shows them.
void checkSteps(Reading& in);
// Reports steps out of order, and steps and watches after the end of the run, as far as their times
// are known before it (steps.cpp).
void checkTimes(Reading& in);
// Warns of settings with which Raft cannot keep its guarantees.
void checkSettings(Reading& in);

}  // namespace raft::scenario
