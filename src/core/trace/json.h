// Facts as JSON lines, for programs: one object for each fact. docs/trace.schema.json has all
// kinds.
#pragma once
#include <string>
#include <string_view>

#include "trace/fact.h"
#include "trace/notation.h"

namespace raft::trace {

// Appends `fact` as one JSON object without a line break. Servers have their names, times are in
// microseconds, and absent values are left out. Commands are in "command" if they are valid UTF-8,
// otherwise in "commandHex".
void appendJson(std::string& out, const Fact& fact, const Names& names);

class JsonLines : public FactSink {
 public:
  // Appends a line for each fact to `out`. The caller may empty it between calls.
  JsonLines(Names names, std::string& out) : names_(std::move(names)), out_(out) {}
  void told(const Fact& fact) override;

 private:
  Names names_;
  std::string& out_;
};

}  // namespace raft::trace
