// Asks questions about the scenarios that ship.
#pragma once
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>

#include <gmock/gmock.h>

#include "scenario/language/parse.h"
#include "scenario/run/run_test_support.h"

namespace raft::scenario::questions_test_support {

using testing::HasSubstr;
using testing::StartsWith;

inline Scenario shipped(const std::filesystem::path& name) {
  std::ifstream in(RAFTLAB_SCENARIOS_DIR / std::filesystem::path(name).replace_extension(".yaml"));
  return read({std::istreambuf_iterator<char>(in), {}});
}

inline Explanation explained(const std::string& question, const Scenario& scenario) {
  const Parsed<Condition> condition = parseQuestion(question, castOf(scenario));
  if (!condition.value) return {.holds = false, .answer = {condition.wrong}};
  scenario::Run run(scenario, {.followed = &*condition.value});
  run.finish();
  return run.why(*condition.value);
}

// "318 ms, A steps down …: Because …", or the mistake.
inline std::string answerTo(const std::string& question, const Scenario& scenario,
                            std::optional<Time> at = {}) {
  const Parsed<Condition> condition = parseQuestion(question, castOf(scenario));
  if (!condition.value) return condition.wrong;
  scenario::Run run(scenario, {.until = at, .followed = &*condition.value});
  run.finish();
  const Explanation is = run.why(*condition.value);
  std::string out = trace::text(is.time) + ", " + is.verdict + ":";
  for (const std::string& sentence : is.answer) out += " " + sentence;
  return out;
}

struct Case {
  const char* question;
  const char* begins;
  const char* cause;
  int atMs = 0;  // 0: at the end
};

inline void expectAnswers(const char* name, std::initializer_list<Case> cases) {
  const Scenario scenario = shipped(name);
  for (const auto& [question, begins, cause, atMs] : cases) {
    const std::optional<Time> at = Time(0) + std::chrono::milliseconds(atMs);
    const std::string answer = answerTo(question, scenario, atMs == 0 ? std::nullopt : at);
    EXPECT_THAT(answer, StartsWith(begins)) << question;
    EXPECT_THAT(answer, HasSubstr(cause)) << question;
  }
}

}  // namespace raft::scenario::questions_test_support
