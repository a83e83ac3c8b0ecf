// Legal behaviour that the judge must accept, each beside the most similar violation.
#include "autograder/judge/judge.h"

#include <gtest/gtest.h>

namespace raft::autograder::judge_test {
namespace {

// A record of three servers, written step by step. Each has started with an empty log.
class Steps {
 public:
  explicit Steps(bool paperMessages = false) {
    record_.servers = 3;
    record_.paperMessages = paperMessages;
    for (const ServerId id : {1U, 2U, 3U}) {
      take(id, Step::Cause::Start, 0, follower(0, "null", ""), {});
    }
  }

  static std::string state(const std::string& role, int term, const std::string& vote,
                           const std::string& log, int committed = 0) {
    return R"({"role":")" + role + R"(","term":)" + std::to_string(term) + R"(,"votedFor":)" +
           (vote == "null" ? vote : '"' + vote + '"') + R"(,"log":[)" + log + R"(],"committed":)" +
           std::to_string(committed) + "}";
  }
  static std::string follower(int term, const std::string& vote, const std::string& log,
                              int committed = 0) {
    return state("follower", term, vote, log, committed);
  }
  static std::string send(ServerId to, const std::string& body = "0") {
    return R"({"type":"send","to":")" + nameOf(to) + R"(","body":)" + body + "}";
  }
  static std::string applied(int index, const std::string& command) {
    return R"({"type":"applied","index":)" + std::to_string(index) + R"(,"command":")" + command +
           R"("})";
  }

  using Lines = std::vector<std::string>;
  void wakes(ServerId server, const std::string& told, const Lines& lines = {}) {
    take(server, Step::Cause::Time, 0, told, lines);
  }
  // The latest message from `from`.
  void hears(ServerId server, ServerId from, const std::string& told, const Lines& lines = {}) {
    std::size_t id = record_.messages.size() - 1;
    while (record_.messages.at(id).from != from || record_.messages.at(id).to != server) --id;
    take(server, Step::Cause::Message, id, told, lines);
  }
  void isOffered(ServerId server, const std::string& command, const std::string& told,
                 const Lines& lines) {
    record_.commands.push_back(command);
    take(server, Step::Cause::Command, record_.commands.size(), told, lines);
  }
  // With `linesBeforeCrash`, the crash cuts the latest step.
  void reboots(ServerId server, const std::string& told,
               std::optional<std::size_t> linesBeforeCrash = {}) {
    if (linesBeforeCrash)
      std::get<Step>(record_.events.back().what).linesBeforeCrash = linesBeforeCrash;
    record_.events.push_back({Time(), Crash{server}});
    states_[server] = {};
    take(server, Step::Cause::Restart, 0, told, {});
  }
  // With the vote of n2.
  void n1Wins(int term, const std::string& log = "") {
    wakes(1, state("candidate", term, "n1", log), {send(2), send(3)});
    hears(2, 1, follower(term, "n1", log), {send(1)});
    hears(1, 2, state("leader", term, "n1", log), {send(2), send(3)});
  }

  // The rule of the finding; empty if there is none.
  std::string broken(bool challenge = false) const {
    Judge judge(record_, challenge);
    while (judge.judged() < record_.events.size()) judge.next();
    return judge.finding().value_or(Finding{}).rule;
  }

 private:
  void take(ServerId server, Step::Cause cause, std::uint64_t message, const std::string& told,
            Lines lines) {
    Step step{.server = server, .cause = cause, .message = message, .before = states_[server]};
    lines.push_back(R"({"type":"done","state":)" + (told.empty() ? "{}" : told) + "}");
    for (const std::string& line : lines) EXPECT_EQ(readLine(line, 3, step.answer), "");
    step.after = states_[server] = told.empty() ? step.before : step.answer.state;
    for (std::size_t i = 0; i < step.answer.lines.size(); ++i) {
      const auto* sent = std::get_if<SendLine>(&step.answer.lines[i]);
      if (!sent) continue;
      step.sent.push_back(record_.messages.size());
      record_.messages.push_back(
          {step.sent.back(), server, sent->to, {}, record_.events.size(), i});
    }
    record_.events.push_back({Time(), std::move(step)});
  }

  Record record_;
  std::map<ServerId, ReportedState> states_;
};

const auto state = [](auto... parts) { return Steps::state(parts...); };
const auto follower = [](auto... parts) { return Steps::follower(parts...); };
const auto send = [](auto... parts) { return Steps::send(parts...); };

TEST(Judge, AStepThatPassesThroughATermMayHaveVotedInIt) {
  for (const bool wasAsked : {true, false}) {
    Steps run;
    run.wakes(1, state("candidate", 1, "n1", ""), {send(2U)});
    if (wasAsked) run.hears(2, 1, "");
    run.wakes(2, state("candidate", 2, "n2", ""), {send(1U)});
    run.hears(1, 2, state("leader", 1, "n1", ""));
    EXPECT_EQ(run.broken(), wasAsked ? "" : "elected");
  }
}

TEST(Judge, AVoteCountsOnlyIfTheLeaderCanKnowOfIt) {
  Steps run;
  run.wakes(1, state("candidate", 1, "n1", ""), {send(2U)});
  run.hears(2, 1, follower(1, "n1", ""), {send(1U)});
  run.wakes(1, state("leader", 1, "n1", ""));
  EXPECT_EQ(run.broken(), "elected");
}

TEST(Judge, VotedForMayNameTheLeaderButNoRival) {
  for (const char* named : {"n1", "n2"}) {
    Steps run;
    run.wakes(3, state("candidate", 1, "n3", ""), {send(1U)});
    run.n1Wins(1);
    run.hears(3, 1, follower(1, named, ""));
    EXPECT_EQ(run.broken(), std::string(named) == "n1" ? "" : "one vote");
  }
}

TEST(Judge, ACrashMayLoseAVoteOnlyIfNoWholeStepHasSentAnything) {
  for (const std::optional<std::size_t> linesBeforeCrash : {std::optional<std::size_t>(1), {}}) {
    Steps run;
    run.wakes(1, state("candidate", 1, "n1", ""), {send(2U)});
    run.hears(2, 1, follower(1, "n1", ""), {send(1U)});
    run.reboots(2, follower(0, "null", ""), linesBeforeCrash);
    EXPECT_EQ(run.broken(), linesBeforeCrash ? "" : "stored");
  }
}

TEST(Judge, AVoteOfThePaperMustSurviveOnlyIfItsLineCounts) {
  for (const std::size_t linesBeforeCrash : {0U, 1U}) {
    Steps run(true);
    run.wakes(1, state("candidate", 1, "n1", ""),
              {send(2U, R"({"type":"RequestVote","term":1,"candidateId":"n1",)"
                        R"("lastLogIndex":0,"lastLogTerm":0})")});
    run.hears(2, 1, follower(1, "n1", ""),
              {send(1U, R"({"type":"RequestVoteResponse","term":1,"voteGranted":true})")});
    run.reboots(2, follower(0, "null", ""), linesBeforeCrash);
    EXPECT_EQ(run.broken(), linesBeforeCrash == 0 ? "" : "stored first");
  }
}

TEST(Judge, AnOldEntryCommitsByItsCopiesOnlyIfAllHaveIt) {
  for (const bool allHaveIt : {true, false}) {
    Steps run;
    run.n1Wins(1);
    run.isOffered(1, "x=1", state("leader", 1, "n1", "1"), {send(2U), send(3U)});
    run.hears(2, 1, follower(1, "n1", "1"));
    run.hears(3, 1, follower(1, "null", allHaveIt ? "1" : ""), {send(1U)});
    run.hears(1, 3, "");
    run.n1Wins(2, "1");
    run.wakes(1, state("leader", 2, "n1", "1", 1));
    EXPECT_EQ(run.broken(), allHaveIt ? "" : "own term");
    EXPECT_EQ(run.broken(true), "");
  }
}

TEST(Judge, ACommandThatACutStepHasAppliedIsNotLeftOut) {
  for (const bool hasLine : {true, false}) {
    Steps run;
    run.isOffered(1, "x=1", "", {});
    run.isOffered(1, "x=2", "", {send(2U)});
    run.hears(2, 1, "", {send(1U)});
    run.hears(1, 2, "", {Steps::applied(1, "x=1"), send(2U)});
    run.hears(2, 1, "", hasLine ? Steps::Lines{Steps::applied(1, "x=1")} : Steps::Lines{});
    run.reboots(2, follower(0, "null", ""), 0);
    run.wakes(2, "", {Steps::applied(5, "a no-op"), Steps::applied(7, "x=2")});
    EXPECT_EQ(run.broken(), hasLine ? "" : "agreement");
  }
}

TEST(Judge, IndexesGrowOnlyBetweenTwoCrashes) {
  for (const bool crashes : {true, false}) {
    Steps run;
    run.isOffered(1, "x=1", "", {send(2U)});
    run.hears(2, 1, "", {Steps::applied(0, "x=1")});
    if (crashes) run.reboots(2, follower(0, "null", ""));
    run.wakes(2, "", {Steps::applied(0, "x=1")});
    EXPECT_EQ(run.broken(), crashes ? "" : "order");
  }
}

TEST(Judge, ATermFallsInNoRun) {
  Steps run;
  run.n1Wins(2);
  run.hears(2, 1, follower(1, "null", ""));
  EXPECT_EQ(run.broken(true), "terms grow");
}

TEST(Judge, ALeaderDeletesNothingAndHasWhatIsCommitted) {
  Steps run;
  run.n1Wins(1);
  run.isOffered(1, "x=1", state("leader", 1, "n1", "1"), {send(2U)});
  run.hears(2, 1, follower(1, "n1", "1"), {send(1U)});
  run.hears(1, 2, state("leader", 1, "n1", "1", 1));
  EXPECT_EQ(run.broken(), "");
  Steps deleting = run;
  deleting.wakes(1, state("leader", 1, "n1", ""));
  EXPECT_EQ(deleting.broken(), "matching");
  // n3 never shows its log as a candidate, so no rule about votes comes first.
  run.wakes(3, follower(2, "null", ""), {send(2U)});
  run.hears(2, 3, follower(2, "n3", "1"), {send(3U)});
  run.hears(3, 2, state("leader", 2, "n3", ""));
  EXPECT_EQ(run.broken(), "complete");
}

TEST(Judge, AServerMayLoseOnlyACopyThatTheCommitDidNotNeed) {
  Steps run;
  run.n1Wins(1);
  run.isOffered(1, "x=1", state("leader", 1, "n1", "1"), {send(2U), send(3U)});
  run.hears(2, 1, follower(1, "n1", "1"), {send(1U)});
  run.hears(3, 1, follower(1, "null", "1"), {send(1U)});
  run.hears(1, 2, state("leader", 1, "n1", "1"));
  Steps byTwo = run;
  byTwo.wakes(1, state("leader", 1, "n1", "1", 1));
  byTwo.reboots(1, follower(1, "n1", ""));
  EXPECT_EQ(byTwo.broken(), "durable");
  Steps beforeCommit = run;
  beforeCommit.reboots(2, follower(1, "n1", ""));
  EXPECT_EQ(beforeCommit.broken(), "");
  beforeCommit.wakes(1, state("leader", 1, "n1", "1", 1));
  EXPECT_EQ(beforeCommit.broken(), "durable");
  run.hears(1, 3, state("leader", 1, "n1", "1", 1));
  run.reboots(1, follower(1, "n1", ""));
  EXPECT_EQ(run.broken(), "");
}

}  // namespace
}  // namespace raft::autograder::judge_test
