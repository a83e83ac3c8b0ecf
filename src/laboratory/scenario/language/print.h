// Prints a scenario as a person would write it: with short forms, units and names, and without
// default values. The reader makes the same scenario from the result.
#pragma once
#include <string>
#include <utility>
#include <vector>

#include "scenario/language/scenario.h"

namespace raft::scenario {

// The whole file. Requires that the actions of a step have different keys.
std::string textOf(const Scenario& scenario);

// names[0] is the name of server 1.
using ServerNames = std::vector<std::string>;

// One line of a file: "crash: leader".
std::string textOf(const Action& action, const ServerNames& names);
// "A and B are followers", "the log of A is 1^1, 2^1 (SetX=10)". Not all can be read again.
std::string textOf(const Condition& condition, const ServerNames& names);
// "A -> B", "leader <-> others".
std::string textOf(const Arrow& arrow, const ServerNames& names);
// "A, B and the leader".
std::string textOf(const std::vector<Target>& targets, const ServerNames& names);
// "A", "a follower", "old".
std::string textOf(const Target& target, const ServerNames& names);

// The same as trees (value.h). For an action, with its key.
std::pair<std::string, Value> valueOf(const Action& action, const ServerNames& names);
Value valueOf(const std::vector<Condition>& conditions, const ServerNames& names);

// Helpers to build trees.
Value scalar(std::string text);
void addMember(Value& mapping, std::string key, Value value);
// A list with a value for each.
template <class All, class Print>
Value listOf(const All& all, Print print) {
  Value out{.kind = Value::Kind::Sequence};
  for (const auto& each : all) out.items.push_back(print(each));
  return out;
}
// The same, or the value itself if there is only one.
template <class All, class Print>
Value oneOrList(const All& all, Print print) {
  return all.size() == 1 ? print(all[0]) : listOf(all, print);
}

// The mapping as readable YAML, from which yaml.h reads the same tree. Short values are on one
// line, except the items of `steps`.
std::string yamlText(const Value& mapping);
// In one line: "{servers: A, torn after: 1 entry}".
std::string inOneLine(const Value& value);

}  // namespace raft::scenario
