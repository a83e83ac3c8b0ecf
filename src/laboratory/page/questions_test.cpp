// The questions that a page offers can be typed, too, and assume nothing false.
#include <cstddef>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <set>
#include <string>

#include <gtest/gtest.h>

#include "page/recording.h"
#include "scenario/language/parse.h"
#include "scenario/run/run_test_support.h"
#include "trace/fact_list_test_support.h"

namespace raft::page::questions_test {
namespace {

Json recorded(const scenario::Scenario& scenario) {
  scenario::Run run(scenario);
  Recording recording(run);
  trace::Narrator narrator(recording, run.names());
  while (!run.done() && recording.facts() < 2000) {
    run.advance(&narrator);
    recording.advanced();
  }
  return Json::parse(recording.finish("", ""));
}

void expectTruePremises(const scenario::Scenario& scenario, std::set<std::string>& asked) {
  const Json page = recorded(scenario);
  const scenario::Cast cast = scenario::castOf(scenario);
  scenario::Run run(scenario);
  trace::FactList told;
  trace::Narrator narrator(told, run.names());
  for (const Json& answers : page["answers"]) {
    while (told.facts.size() <= answers[0].get<std::size_t>()) run.advance(&narrator);
    for (const Json& each : answers[1]) {
      const auto question = page["texts"][each[0].get<std::size_t>()].get<std::string>();
      const auto [condition, wrong] = scenario::parseQuestion(question, cast);
      EXPECT_TRUE(condition && run.why(*condition).holds)
          << question << " at " << trace::text(run.world().now()) << " " << wrong;
      asked.insert(question);
    }
  }
}

TEST(WhyOffered, EachQuestionIsReadAsAConditionThatHolds) {
  std::set<std::string> asked;
  for (const std::string folder : {"partitions", "failures", "membership", "paper"}) {
    for (const auto& entry :
         std::filesystem::directory_iterator(RAFTLAB_SOURCE_DIR "/scenarios/" + folder)) {
      SCOPED_TRACE(entry.path().string());
      std::ifstream in(entry.path());
      expectTruePremises(scenario::read({std::istreambuf_iterator<char>(in), {}}), asked);
    }
  }
  for (const char* question :
       {"Why is there no leader?", "Why does A lead?", "Why is B not leader?",
        "Why is entry 2 not committed?", "Why is the membership change not complete?"}) {
    EXPECT_TRUE(asked.contains(question)) << question;
  }
}

}  // namespace
}  // namespace raft::page::questions_test
