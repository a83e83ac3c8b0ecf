// The WebAssembly module: Lab for lab/ui/module.ts. Compiled only for the browser.
//
// The caller asks for memory, writes a text into it, and calls a function that takes it. The result
// is valid until the next call.
#include <cstdint>
#include <new>
#include <string>
#include <string_view>

#include "lab/lab.h"
#include "raft/assert.h"

// Switches off a rule of advanceCommitIndex(), for a lesson. cmake/RaftlabLab.cmake adds this
// switch to a copy of raft/rules.cpp.
namespace raft {
bool countsOldEntries = false;
}

namespace {

using raft::lab::Arguments;

struct Text {
  const char* begin;
  std::uint32_t size;
};

std::string given;
std::string result;
Text told;

const Text* tell(std::string text) {
  result = std::move(text);
  told = {result.data(), static_cast<std::uint32_t>(result.size())};
  return &told;
}

// The module cannot print. It stops, and broken() returns the reason.
void stop(const raft::BrokenAssertion& broken) {
  tell(std::string(broken.meaning) + " (" + broken.condition + ", " + broken.file + ":" +
       std::to_string(broken.line) + ")");
  __builtin_trap();
}

void stopWithoutMemory() {
  constexpr std::string_view why = "out of memory: expected a shorter run, or less in it";
  told = {why.data(), why.size()};
  __builtin_trap();
}

raft::lab::Lab& lab() {
  static raft::lab::Lab it;
  raft::setAssertionHandler(stop);
  std::set_new_handler(stopWithoutMemory);
  raft::countsOldEntries = it.hasMutant();
  result.clear();
  told = {};
  return it;
}

}  // namespace

#define EXPORTED(name) extern "C" [[clang::export_name(#name)]]

EXPORTED(room) char* room(std::uint32_t size) {
  given.assign(size, '\0');
  return given.data();
}
EXPORTED(load) const Text* load() { return tell(lab().load(Arguments(given))); }
EXPORTED(run) const Text* run(std::uint32_t facts) { return tell(lab().run(facts)); }
EXPORTED(why) const Text* why() {
  Arguments its(given);
  const auto place = static_cast<std::uint32_t>(its.number());
  return tell(lab().why(place, its.text()));
}
EXPORTED(spot) const Text* spot() {
  Arguments its(given);
  const auto place = static_cast<std::uint32_t>(its.number());
  return tell(lab().spot(place, its.time()));
}
EXPORTED(judge) const Text* judge() {
  const raft::lab::Lab& its = lab();
  raft::countsOldEntries = false;  // as in the program, which has no faulty Raft
  return tell(its.judge(Arguments(given)));
}
EXPORTED(futures) const Text* futures() {
  Arguments its(given);
  const raft::Time from = its.time();
  const std::string_view property = its.text();
  const std::uint64_t first = its.number();
  return tell(lab().futures(from, property, first, its.number()));
}
EXPORTED(future) const Text* future() {
  Arguments its(given);
  const raft::Time from = its.time();
  return tell(lab().future(from, its.number()));
}
EXPORTED(measure) const Text* measure(std::uint32_t runs) { return tell(lab().measure(runs)); }
EXPORTED(measured) const Text* measured() {
  Arguments its(given);
  const std::uint64_t measure = its.number();
  const std::optional<std::uint64_t> value = raft::text::parseCount(its.text());
  return tell(lab().measured(measure, value));
}
EXPORTED(broken) const Text* broken() { return &told; }
EXPORTED(print) const Text* print() { return tell(lab().print()); }
