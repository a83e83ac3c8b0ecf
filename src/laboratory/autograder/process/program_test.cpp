#include "autograder/process/program.h"

#include <csignal>
#include <fstream>
#include <thread>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include "autograder/process/temp_folder.h"

namespace raft::autograder::program_test {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::StartsWith;

// In a script, `ok` ends a step, and `serve` answers all further lines.
std::vector<std::string> shellCommand(const std::string& script) {
  return {
      "sh", "-c",
      R"(ok() { echo '{"type":"done"}'; }; serve() { while read -r l; do ok; done; }; )" + script};
}

StepLimits limitsOfTimes(StepTimes times) { return {.first = times, .later = times}; }

struct ScriptedServer {
  explicit ScriptedServer(const std::string& script, StepLimits limits = {})
      : program(shellCommand(script), {}, limits) {}

  std::optional<ProcessError> step(const std::string& line = timeLine(0)) {
    answer = {};
    return process->step(line, 3, answer);
  }
  // Empty if the step has no trouble.
  std::string sentence(const std::string& line = timeLine(0)) {
    return step(line).value_or(ProcessError{}).sentence;
  }

  Program program;
  std::unique_ptr<Process> process = program.acquire();
  Answer answer;
};

std::string lineLongerThanAPipe() { return commandLine(0, 1, std::string(2'000'000, 'x')); }

TEST(Program, AStepHasWhatCameBeforeItsDone) {
  ScriptedServer server(R"(read -r l; printf 'e1\ne2' >&2; echo "got $l"; )"
                        R"(printf '{"type":"done"}\n{"type":"reply","id":1}\nlate\n'; serve)");
  EXPECT_EQ(server.sentence(), "");
  EXPECT_THAT(server.answer.printed, ElementsAre(R"(got {"type":"time","now":0})", "e1", "e2"));
  EXPECT_TRUE(server.answer.lines.empty());
  EXPECT_EQ(server.sentence(), "");
  EXPECT_THAT(server.answer.printed, ElementsAre("late"));
  EXPECT_EQ(server.answer.lines.size(), 1U);
}

TEST(Program, ManyShortSleepsAreATrouble) {
  ScriptedServer server("while read -r l; do sleep 0.1; ok; done", {.sleepBudget = 300ms});
  std::string sentence;
  for (int i = 0; i < 1000 && sentence.empty(); ++i) sentence = server.sentence();
  EXPECT_THAT(sentence, StartsWith("sleeps in its steps, for 0.3 s so far"));
}

TEST(Program, AProcessGetsPythonsSettingsAndNoFileOrSignalOfOurs) {
  const int ours = dup(STDOUT_FILENO);
  const auto before = std::signal(SIGTERM, SIG_IGN);
  ScriptedServer server("echo $PYTHONUNBUFFERED $PYTHONHASHSEED; test -e /dev/fd/" +
                        std::to_string(ours) + " && echo open; kill $$; serve");
  (void)std::signal(SIGTERM, before);
  close(ours);
  EXPECT_EQ(server.sentence(), "was ended by signal SIGTERM before its first `done`");
  EXPECT_THAT(server.answer.printed, ElementsAre("1 0"));
}

TEST(Program, LongLinesPassInBothDirectionsAtOnce) {
  ScriptedServer server(
      R"(head -c 3000000 /dev/zero >&2; head -c 3000000 /dev/zero; echo; )"
      R"(printf '{"type":"send","to":"n1","body":'; head -n 1 | tr -d '\n'; echo '}'; ok; serve)");
  const std::string line = lineLongerThanAPipe();
  ASSERT_EQ(server.sentence(line), "");
  EXPECT_TRUE(std::get<SendLine>(server.answer.lines.at(0)).body + "\n" == line);
  const std::string cut = std::string(maxPrintedLineBytes, '\0') + "…";
  EXPECT_THAT(server.answer.printed, ElementsAre(cut, cut));
}

TEST(Program, ACommandThatCannotStartGetsAHint) {
  const TempFolder folder;
  const auto file = [&](const std::string& name, const std::string& text, bool mayRun) {
    std::ofstream(folder.path() / name) << text;
    if (mayRun)
      std::filesystem::permissions(folder.path() / name, std::filesystem::perms::owner_all);
    return (folder.path() / name).string();
  };
  const std::map<std::string, std::string> hints = {
      {"no-such-raft", "no program 'no-such-raft' in PATH"},
      {"./no-such-raft", "no file './no-such-raft'"},
      {"python3 raft.py", "without quotes"},
      {folder.path(), "is a directory"},
      {file("plain", "", false), "chmod +x"},
      {file("bare", "print()\n", true), "#!"},
      {file("lost", "#!/no/such/python\n", true), "an interpreter that does not exist"}};
  for (const auto& [name, hint] : hints) {
    Program program({name}, {});
    Answer answer;
    const ProcessError failure =
        program.acquire()->step(timeLine(0), 3, answer).value_or(ProcessError{});
    EXPECT_EQ(failure.kind, ProcessError::Kind::CannotStart);
    EXPECT_THAT(failure.sentence, HasSubstr(hint));
  }
}

TEST(Program, AnEndBeforeTheFirstDoneIsNoStart) {
  const ProcessError failure = ScriptedServer("seq 100 >&2; printf why >&2; exit 3")
                                   .step(lineLongerThanAPipe())
                                   .value_or(ProcessError{});
  EXPECT_EQ(failure.kind, ProcessError::Kind::CannotStart);
  EXPECT_EQ(failure.sentence, "ended with exit code 3 before its first `done`");
  EXPECT_EQ(failure.stderrTail.size(), maxStderrTailLines);
  EXPECT_EQ(failure.stderrTail.back(), "why");
}

TEST(Program, ALaterEndKeepsTheLinesBeforeItAlthoughAChildHoldsThePipes) {
  ScriptedServer server(R"(sleep 600 & ok; echo '{"type":"reply","id":1}'; kill -KILL $$)");
  EXPECT_EQ(server.sentence(), "");
  const ProcessError failure = server.step().value_or(ProcessError{});
  EXPECT_EQ(failure.kind, ProcessError::Kind::Exited);
  EXPECT_THAT(failure.sentence, StartsWith("was ended by signal SIGKILL"));
  EXPECT_EQ(server.answer.lines.size(), 1U);
  EXPECT_EQ(server.sentence(), failure.sentence);
}

TEST(Program, AnInitForgetsTheLastWordsOfAnEarlierRun) {
  ScriptedServer server("read l; echo old >&2; ok; read l; echo new >&2; ok; read l; exit 1");
  EXPECT_EQ(server.sentence(), "");
  EXPECT_EQ(server.sentence(initLine(0, {}, {})), "");
  EXPECT_THAT(server.step().value_or(ProcessError{}).stderrTail, ElementsAre("new"));
}

TEST(Program, AWrongLineEndsTheStep) {
  EXPECT_THAT(ScriptedServer(R"(echo '{"a'; serve)").sentence(), HasSubstr("no JSON"));
}

TEST(Program, EachFloodHasALimit) {
  const StepLimits limits = {.lines = 100, .protocolBytes = 10'000, .bytes = 1 << 20};
  const std::map<std::string, std::string> floods = {
      {R"(yes '{"type":"reply","id":1}')", "100 lines of the protocol in one step"},
      {R"(yes '{"type":"ready"}')", "10000 bytes of the protocol in one step"},
      {R"(printf '{"'; cat /dev/zero)", "10000 bytes without a line break"},
      {"yes", "1 MiB in one step"},
      {"yes >&2", "1 MiB in one step"},
      {"cat /dev/zero", "1 MiB in one step"}};
  for (const auto& [script, words] : floods) {
    ScriptedServer server(script, limits);
    EXPECT_THAT(server.sentence(), StartsWith("wrote more than " + words));
    EXPECT_LE(server.answer.printed.size(), maxPrintedLines + 1);
  }
}

TEST(Program, ASilentProcessGetsTheAdviceThatFits) {
  const std::map<std::string, std::string> advice = {
      {"sleep 600", "flush standard output"},
      {"while :; do echo waiting; sleep 0.05; done", "slept for 0.4 s"},
      {R"(printf '{"type":"done"}'; sleep 600)", R"(end the line '{"type":"done"}')"},
      {R"(echo "{'type': 'done'}"; sleep 600)", "does not begin with {\""},
      {"exec >&-; sleep 600", "closed its standard output"},
      {"ok; sleep 600", "does not read its input"}};
  for (const auto& [script, words] : advice) {
    ScriptedServer server(script, limitsOfTimes({60s, 400ms}));
    EXPECT_THAT(server.sentence(lineLongerThanAPipe()), HasSubstr(words));
  }
}

TEST(Program, TheWorkOfAGrandchildCountsAndIsNoSleep) {
  ScriptedServer server("( (while :; do :; done) & ); sleep 600", limitsOfTimes({600ms, 400ms}));
  EXPECT_THAT(server.sentence(), StartsWith("computed for 0.6 s"));
}

TEST(Program, AProcessThatGetsNoProcessorMeetsOnlyTheLastLimit) {
  ScriptedServer server("kill -STOP $$", limitsOfTimes({400ms, 400ms, 800ms}));
  EXPECT_THAT(server.sentence(), StartsWith("took 0.8 s"));
}

TEST(Program, TheFirstStepHasMoreTime) {
  ScriptedServer server("sleep 0.8; ok; sleep 600", {.later = {60s, 400ms}});
  EXPECT_EQ(server.sentence(), "");
  EXPECT_THAT(server.sentence(), StartsWith("slept for 0.4 s"));
}

TEST(Program, TheUserInterruptsAStep) {
  Program program(shellCommand("sleep 600"), [] { return true; });
  Answer answer;
  EXPECT_EQ(program.acquire()->step(timeLine(0), 3, answer).value_or(ProcessError{}).kind,
            ProcessError::Kind::Interrupted);
}

// Prints the numbers of itself, a child, an orphan, and a grandchild in a session of its own.
constexpr const char* scriptOfAFamily =
    R"sh(echo $$; sleep 600 & echo $!; (sleep 600 & echo $!); )sh"
    R"sh(echo $(setsid sh -c 'sleep 600 >&2 & echo $!; exec >&2; wait' &); serve)sh";

bool isProcessAlive(const std::string& number) { return kill(std::stoi(number), 0) == 0; }

TEST(Program, NoDescendantOutlivesItsProcess) {
  ScriptedServer server(scriptOfAFamily);
  ASSERT_EQ(server.sentence(), "");
  ASSERT_EQ(server.answer.printed.size(), 4U);
  EXPECT_THAT(server.answer.printed, testing::Each(testing::Truly(isProcessAlive)));
  server.process.reset();
  for (const std::string& number : server.answer.printed) EXPECT_FALSE(isProcessAlive(number));
}

TEST(Program, AProcessThatIsGivenBackOutlivesTheThreadThatStartedIt) {
  Program program(shellCommand("while read -r l; do echo $$; ok; done"), {});
  const auto serveOnce = [&] {
    std::unique_ptr<Process> process = program.acquire();
    Answer answer;
    EXPECT_FALSE(process->step(timeLine(0), 3, answer));
    program.release(std::move(process));
    return answer.printed;
  };
  std::vector<std::string> first;
  std::thread([&] { first = serveOnce(); }).join();
  EXPECT_EQ(serveOnce(), first);
}

TEST(Program, SeveralThreadsStartAndEndProcessesAtOnce) {
  Program program(shellCommand("read -r l; ok; exit 7"), {});
  std::vector<std::jthread> threads(4);
  for (std::jthread& thread : threads) {
    thread = std::jthread([&] {
      for (int i = 0; i < 25; ++i) {
        const std::unique_ptr<Process> process = program.acquire();
        Answer first;
        Answer second;
        EXPECT_FALSE(process->step(timeLine(0), 3, first));
        EXPECT_EQ(process->step(timeLine(1), 3, second).value_or(ProcessError{}).sentence,
                  "ended with exit code 7");
      }
    });
  }
}

TEST(Program, AFolderIsRemovedWithWhatIsLockedButNotWithWhatIsLinked) {
  namespace fs = std::filesystem;
  const TempFolder other;
  std::ofstream(other.path() / "kept") << "x";
  fs::path path;
  {
    const TempFolder folder;
    path = folder.path();
    EXPECT_TRUE(fs::is_empty(path));
    fs::create_directories(path / "a/b/c");
    fs::create_directory_symlink(other.path(), path / "a/link");
    for (const fs::path& locked : {path / "a/b", path / "a", path}) {
      fs::permissions(locked, fs::perms::none);
    }
  }
  EXPECT_FALSE(fs::exists(path));
  EXPECT_TRUE(fs::exists(other.path() / "kept"));
}

}  // namespace
}  // namespace raft::autograder::program_test
