#include "page/diagram.h"

#include <sstream>

#include <gtest/gtest.h>

#include "page/server_state.h"
#include "page/witness_test_support.h"
#include "scenario/run/run.h"

namespace raft::page::diagram_test {
namespace {

constexpr Time ms(std::int64_t count) { return std::chrono::milliseconds(count); }

void play(const scenario::Scenario& scenario, Stretch& stretch) {
  scenario::Run run(scenario);
  trace::Narrator narrator(stretch, run.names());
  run.finish(&narrator);
  stretch.finish();
}

scenario::Scenario election() {
  return scenarioIn(RAFTLAB_SCENARIOS_DIR "/challenge/1-basic-election.yaml");
}

std::vector<std::string> linesOf(const std::string& text) {
  std::istringstream in(text);
  std::vector<std::string> out;
  for (std::string line; std::getline(in, line);) out.push_back(line);
  return out;
}

std::size_t count(const std::string& text, const std::string& part) {
  std::size_t found = 0;
  for (std::size_t at = text.find(part); at != text.npos; at = text.find(part, at + 1)) ++found;
  return found;
}

TEST(Mermaid, ShowsAStretchAsASequenceDiagram) {
  const scenario::Scenario scenario = election();
  Stretch stretch(trace::Names(scenario.names), 3, ms(10), ms(13));
  play(scenario, stretch);
  EXPECT_EQ(stretch.mermaid(), R"(sequenceDiagram
  participant s1 as A
  participant s2 as B
  participant s3 as C
  Note over s1:wrap: A's election timeout (10 ms) elapses. A becomes a candidate in term 1, )"
                               R"(votes for itself and asks B and C for their votes (§5.2)
  s1->>s2: RequestVote term 1, empty log
  Note over s2:wrap: B receives A's RequestVote, advances to term 1 and votes for A
  s1->>s3: RequestVote term 1, empty log
  Note over s3:wrap: C receives A's RequestVote, advances to term 1 and votes for A
)");
}

TEST(Mermaid, WritesItsOwnSignsByNumber) {
  scenario::Scenario scenario = election();
  scenario.names[0] = "A;\nend #<script>";
  Stretch stretch(trace::Names(scenario.names), 3, ms(0), ms(13));
  play(scenario, stretch);
  const std::string text = stretch.mermaid();
  EXPECT_NE(text.find("participant s1 as A#59; end #35;#lt;script#gt;\n"), text.npos) << text;
  EXPECT_EQ(text.find("<script>"), text.npos);
}

// The note about a step that says this.
std::string noteAbout(const std::string& words) {
  Stretch stretch(trace::Names(election().names), 1, ms(0), ms(1));
  stretch.told({.time = ms(0), .step = 1, .what = trace::Said{words}});
  stretch.finish();
  return linesOf(stretch.mermaid()).back();
}

TEST(Mermaid, TakesNoTextForADirectiveAFormulaOrAColour) {
  EXPECT_EQ(noteAbout("z=%%{init: {}}%%"), "  Note over s1: z=#37;#37;{init: {}}#37;#37;.");
  EXPECT_EQ(noteAbout("$$x^2$$"), "  Note over s1: #36;#36;x^2#36;#36;.");
  EXPECT_EQ(noteAbout("style=fill:#f00"), "  Note over s1: style=fill#58;#35;f00.");
  EXPECT_EQ(noteAbout("ﬂ°lt¶ß"), "  Note over s1: #64258;°lt#182;ß.");
  EXPECT_EQ(noteAbout("&lt \\n"), "  Note over s1:wrap: #38;lt #92;n.");
  EXPECT_EQ(noteAbout("30 % of $5: #1"), "  Note over s1:wrap: 30 % of $5: #35;1.");
}

TEST(Mermaid, CountsCharactersAsJavaScriptDoes) { EXPECT_EQ(mermaidLength("a§…😀"), 5u); }

TEST(ShiViz, AFileBeginsWithItsExpressionAndNoDelimiter) {
  scenario::Scenario scenario = election();
  scenario.names[0] = "constructor";
  Stretch stretch(trace::Names(scenario.names), 3, ms(0), ms(13));
  play(scenario, stretch);
  const std::vector<std::string> lines = linesOf(stretch.shiviz());
  ASSERT_GT(lines.size(), 3u);
  EXPECT_EQ(lines[0], R"((?<event>.*)\n(?<host>\S*) (?<clock>{.*}))");
  EXPECT_EQ(lines[1], "");
  EXPECT_EQ(lines[3], R"(_constructor {"_constructor":1})");
}

// "host {clock}" follows each event. A server counts its own events, and knows of another what that
// one knew when it sent a message which has arrived.
TEST(ShiViz, ClocksOnlyRise) {
  const scenario::Scenario scenario = election();
  Stretch stretch(trace::Names(scenario.names), 3, ms(0), ms(200));
  play(scenario, stretch);
  const std::vector<std::string> lines = linesOf(stretch.shiviz());
  ASSERT_GT(lines.size(), 100u);
  ASSERT_EQ(lines.size() % 2, 0u);
  std::map<std::string, std::map<std::string, int>> clocks;
  bool meets = false;
  for (std::size_t i = 3; i < lines.size(); i += 2) {
    const std::string host = lines[i].substr(0, lines[i].find(' '));
    const auto clock =
        Json::parse(lines[i].substr(host.size() + 1)).get<std::map<std::string, int>>();
    ASSERT_EQ(clock.at(host), clocks[host][host] + 1) << lines[i - 1];
    for (const auto& [other, known] : clocks[host]) {
      ASSERT_GE(clock.at(other), known) << lines[i - 1];
    }
    for (const auto& [other, known] : clock) {
      ASSERT_LE(known, other == host ? known : clocks[other][other]) << lines[i - 1];
    }
    clocks[host] = clock;
    meets = meets || clock.size() == 3;
  }
  EXPECT_TRUE(meets);
}

TEST(Svg, HasALaneForEachServerAndAnArrowForEachMessageThatIsTold) {
  const scenario::Scenario scenario = election();
  Stretch stretch(trace::Names(scenario.names), 3, ms(0), ms(13));
  play(scenario, stretch);
  const std::string svg = stretch.svg();
  for (const char* name : {">A</text>", ">B</text>", ">C</text>"}) {
    EXPECT_EQ(count(svg, name), 1u) << name;
  }
  EXPECT_EQ(count(svg, "<title>"), 2u) << svg;
  EXPECT_EQ(count(svg, "RequestVote"), 2u) << svg;
}

TEST(Svg, TakesNamesAsText) {
  scenario::Scenario scenario = election();
  scenario.names[0] = "</text><script>alert('\"&\")</script>";
  Stretch stretch(trace::Names(scenario.names), 3, ms(0), ms(13));
  play(scenario, stretch);
  const std::string svg = stretch.svg();
  EXPECT_EQ(svg.find("<script"), svg.npos);
  EXPECT_NE(svg.find("&lt;/text>&lt;script>alert('&quot;&amp;&quot;)"), svg.npos) << svg;
}

}  // namespace
}  // namespace raft::page::diagram_test
