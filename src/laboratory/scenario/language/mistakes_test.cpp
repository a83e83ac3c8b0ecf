// Each mistake and its exact message, in a file of its own: mistakes_test.txt.
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <regex>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "raft/effort_test_support.h"
#include "scenario/language/words.h"
#include "scenario/yaml.h"

namespace raft::scenario::mistakes_test {
namespace {

const std::string path = RAFTLAB_SOURCE_DIR "/src/laboratory/scenario/language/mistakes_test.txt";

struct Case {
  std::string name;
  std::string yaml;
  std::string messages;
};

// "== name", lines of YAML, lines "-> message".
std::vector<Case> cases(std::string& head) {
  std::ifstream in(path);
  std::vector<Case> out;
  for (std::string line; std::getline(in, line);) {
    if (line.starts_with("== ")) {
      out.push_back({.name = line.substr(3), .yaml = "", .messages = ""});
    } else if (out.empty()) {
      head += line + "\n";
    } else if (line.starts_with("-> ")) {
      out.back().messages += line + "\n";
    } else if (!line.empty()) {
      out.back().yaml += line + "\n";
    }
  }
  return out;
}

// The mistakes, or what a file without one is warned of.
std::string messagesOf(const std::string& yaml) {
  std::string out;
  const Read read = readYaml(yaml);
  const std::string kind = read.scenario ? ": warning: " : ": ";
  for (const Mistake& each : read.scenario ? read.scenario->warnings : read.mistakes) {
    out += "-> " + std::to_string(each.at.line) + ":" + std::to_string(each.at.column) + kind +
           each.message + "\n";
  }
  return out;
}

TEST(Mistakes, EachIsToldWithItsPlaceWhatStoodThereAndWhatWasExpected) {
  std::string head;
  std::string rewritten;
  const std::vector<Case> all = cases(head);
  EXPECT_GE(all.size(), 90u);
  for (const Case& each : all) {
    const std::string messages = messagesOf(each.yaml);
    EXPECT_NE(messages, "") << each.name << " is no mistake";
    EXPECT_EQ(messages, each.messages) << each.name;
    rewritten += "\n== " + each.name + "\n" + each.yaml + messages;
  }
  while (head.ends_with("\n\n")) head.pop_back();
  if (std::getenv("RAFTLAB_REWRITE")) std::ofstream(path) << head + rewritten;
}

// Replaces `wrong`, if it stands at that position. Returns whether it does.
bool correct(std::string& yaml, Position at, std::string_view wrong, std::string_view text) {
  std::size_t begin = 0;
  for (std::uint32_t line = 1; line < at.line; ++line) begin = yaml.find('\n', begin) + 1;
  begin += at.column - 1;
  if (yaml.compare(begin, wrong.size(), wrong) != 0) return false;
  yaml.replace(begin, wrong.size(), text);
  return true;
}

// "'A is leadr' is not a condition; did you mean 'A is leader'?"
TEST(Mistakes, TheProposedTextIsRight) {
  const std::regex proposal("(?!nothing)(?:.* )?'(.+?)'(?: is not a .*)?; did you mean '(.+)'\\?");
  std::string head;
  std::size_t corrected = 0;
  for (const Case& each : cases(head)) {
    for (const Mistake& mistake : readYaml(each.yaml).mistakes) {
      std::smatch found;
      std::string yaml = each.yaml;
      if (!std::regex_match(mistake.message, found, proposal) ||
          !correct(yaml, mistake.at, found.str(1), found.str(2))) {
        continue;
      }
      ++corrected;
      for (const Mistake& left : readYaml(yaml).mistakes) {
        const bool isUnderstood = left.message.find(" is not a ") == left.message.npos &&
                                  left.message.find(" has no ") == left.message.npos;
        EXPECT_TRUE(left.at != mistake.at || isUnderstood) << mistake.message << "\n"
                                                           << left.message;
      }
    }
  }
  EXPECT_GE(corrected, 60u);
}

// Not in mistakes_test.txt, for no file of ours contains a tab.
TEST(Mistakes, ATabAsIndentationIsNamed) {
  EXPECT_EQ(messagesOf("network:\n\tloss: 10 %\n"),
            "-> 2:6: this line is indented with a tab: expected blanks\n");
}

TEST(Mistakes, AnInvisibleCharacterIsShown) {
  EXPECT_EQ(messagesOf("steps: [{crash: A\xe2\x80\x8b}]\n"),
            "-> 1:17: there is no server 'A\\u200b'; expected A, B, C, leader, a follower, "
            "followers or all; column 18 has an invisible character (U+200B): expected a plain "
            "blank, or nothing\n");
  EXPECT_NE(messagesOf("until:\xc2\xa0"
                       "1 s\n")
                .find("'until:\\u00a01 s'"),
            std::string::npos);
}

TEST(Mistakes, WhatMakesSenseIsNone) {
  for (const char* yaml :
       {"network: {latency: 200 ms, links: {A <-> B: 1 ms}}", "members: [A]\nnetwork: 400 ms",
        "steps: [{why: A does not vote for B}]", "never: A does not refuse its vote to B"}) {
    EXPECT_EQ(messagesOf(yaml), "") << yaml;
  }
}

TEST(Mistakes, NoCutOffFileIsTakenAmiss) {
  std::ifstream in(RAFTLAB_SOURCE_DIR "/scenarios/challenge/3-leader-failure.yaml");
  const std::string whole((std::istreambuf_iterator<char>(in)), std::istreambuf_iterator<char>());
  for (std::size_t length = 0; length < whole.size(); length += stride()) {
    const Read read = readYaml(whole.substr(0, length));
    EXPECT_NE(read.scenario.has_value(), !read.mistakes.empty());
  }
}

TEST(Words, TimesAndRangesAreReadExactly) {
  EXPECT_EQ(parseDuration("10 ms").value, Duration(10'000));
  EXPECT_EQ(parseDuration("1.5s").value, Duration(1'500'000));
  EXPECT_EQ(parseDuration("0.25 ms").value, Duration(250));
  EXPECT_EQ(parseDuration("2 min").value, Duration(120'000'000));
  EXPECT_EQ(parseDuration(" 0 ").value, Duration(0));
  for (const char* wrong :
       {"", "ms", "10", "-1 ms", "1,5 ms", "1. ms", "1 m", "1e3 ms", "0x1 ms"}) {
    EXPECT_FALSE(parseDuration(wrong).value) << wrong;
    EXPECT_NE(parseDuration(wrong).wrong, "") << wrong;
  }
  EXPECT_EQ(parseRange("150..300 ms").value, (DurationRange{Duration(150'000), Duration(300'000)}));
  EXPECT_EQ(parseRange("500 us .. 1 ms").value, (DurationRange{Duration(500), Duration(1000)}));
  EXPECT_EQ(parseRange("2 ms").value, (DurationRange{Duration(2000), Duration(2000)}));
  for (const char* wrong : {"..", "1 ms..", "..1 ms", "2..1 ms", "-1..2 ms", "1 ms..2"}) {
    EXPECT_FALSE(parseRange(wrong).value) << wrong;
  }
  EXPECT_EQ(parsePercent("0.5 %").value, 5'000u);
  EXPECT_EQ(parsePercent("100%").value, 1'000'000u);
  EXPECT_FALSE(parsePercent("100.1 %").value);
}

TEST(Words, ANumberInAnotherNotationIsUnderstoodForTheMessage) {
  EXPECT_EQ(plainNumber("1,5"), "1.5");
  EXPECT_EQ(plainNumber("1,000"), "1000");
  EXPECT_EQ(plainNumber("0,125"), "0.125");
  EXPECT_EQ(plainNumber("1_000_000"), "1000000");
  EXPECT_EQ(plainNumber("1e3"), "1000");
  EXPECT_EQ(plainNumber("2.5e-3"), "0.0025");
  EXPECT_EQ(plainNumber(".50"), "0.5");
  EXPECT_EQ(plainNumber("007"), "7");
  for (const char* none : {"", "x", "1.2.3", "1e", "1e99", "-1", "e3"}) {
    EXPECT_EQ(plainNumber(none), std::nullopt) << none;
  }
}

TEST(Words, TheNearestWordIsNearEnoughOrNone) {
  const std::vector<std::string> words = {"leader", "follower", "crash", "restart"};
  EXPECT_EQ(nearest("leeder", words), "leader");
  EXPECT_EQ(nearest("Leader", words), "leader");
  EXPECT_EQ(nearest("carsh", words), "crash");
  EXPECT_EQ(nearest("xyz", words), std::nullopt);
  EXPECT_EQ(nearest("", words), std::nullopt);
}

}  // namespace
}  // namespace raft::scenario::mistakes_test
