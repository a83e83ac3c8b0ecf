#include "autograder/process/process.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <deque>
#include <filesystem>
#include <format>
#include <system_error>

#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include "autograder/process/tree.h"
#include "autograder/process/watchdogs.h"
#include "posix/line_reader.h"
#include "text/text.h"

namespace raft::autograder {
namespace {

std::string limitInSeconds(milliseconds time) {
  return std::format("{:.15g} s", static_cast<double>(time.count()) / 1000);
}

std::string limitInBytes(std::size_t bytes) {
  return bytes >> 20 > 0 ? std::format("{} MiB", bytes >> 20) : std::format("{} bytes", bytes);
}

std::string signalName(int signal) {
  switch (signal) {
    case SIGABRT: return "SIGABRT (it aborted)";
    case SIGBUS: return "SIGBUS (a wrong access to memory)";
    case SIGFPE: return "SIGFPE (often a division by zero)";
    case SIGHUP: return "SIGHUP";
    case SIGILL: return "SIGILL (an illegal instruction)";
    case SIGINT: return "SIGINT";
    case SIGKILL: return "SIGKILL (often for lack of memory)";
    case SIGPIPE: return "SIGPIPE";
    case SIGSEGV: return "SIGSEGV (a wrong access to memory)";
    case SIGTERM: return "SIGTERM";
    case SIGTRAP: return "SIGTRAP";
    default: return std::to_string(signal);
  }
}

std::string whyCommandCannotStart(const std::string& name, int error) {
  std::error_code ignored;
  const bool isFile = std::filesystem::is_regular_file(name, ignored);
  const bool isPath = name.contains('/');
  if (error == EACCES && !isPath) error = ENOENT;  // PATH may name a folder that we cannot read
  const std::string shown = text::quoted(name);
  std::string cause = std::format("{}: {}", shown, std::generic_category().message(error));
  if (error == ENOENT && isFile && isPath) {
    cause = shown + " names an interpreter that does not exist; check its first line";
  } else if (error == ENOENT && isFile) {
    cause = std::format("{} is not in PATH; write {}, or put its interpreter before it", shown,
                        text::quoted("./" + name));
  } else if (error == ENOENT && name.contains(' ')) {
    cause = "there is no program " + shown + "; write the command and its arguments without quotes";
  } else if (error == ENOENT) {
    cause = isPath ? "there is no file " + shown : "there is no program " + shown + " in PATH";
  } else if (error == EACCES && std::filesystem::is_directory(name, ignored)) {
    cause = shown + " is a directory; name the program in it";
  } else if (error == EACCES && isFile) {
    cause = shown + " is not executable; put its interpreter before it, or use chmod +x";
  } else if (error == ENOEXEC) {
    cause = shown + " is no program for this machine; put its interpreter before it, or begin it " +
            "with a line such as #!/usr/bin/env python3";
  }
  return "cannot be started: " + cause;
}

// Two bytes more than are shown: keepPrinted() drops a '\r', and must still see that a line is cut.
constexpr std::size_t keptLineBytes = maxPrintedLineBytes + 2;

// Reads standard error. Keeps the lines of the present step, and the last lines of all steps.
class StderrReader {
 public:
  explicit StderrReader(int descriptor = -1) : pipe_(descriptor) {}
  int descriptor() const { return pipe_.descriptor(); }  // negative after the end

  std::size_t fill() {
    const std::size_t count = pipe_.fill();
    takeLines();
    pipe_.truncateLongLine(keptLineBytes);
    return count;
  }

  // Appends the step's lines after those of standard output, since the order between two pipes is
  // unknown.
  void endStep(Answer& answer) {
    // A pipe holds at most 1 MiB, and a thread may write without end.
    for (int reads = 0; reads < 16 && fill() > 0; ++reads) {
    }
    pipe_.endLine();
    takeLines();
    for (std::string& line : std::exchange(stepLines_, {}))
      answer.printed.push_back(std::move(line));
  }

  void clearTail() { tail_.clear(); }
  std::vector<std::string> tail() const {
    std::vector<std::string> lines;
    for (const std::string& line : tail_) keepPrinted(line, lines);
    return lines;
  }

 private:
  void takeLines() {
    while (const std::optional<std::string_view> line = pipe_.takeLine()) {
      keepPrinted(*line, stepLines_);
      tail_.emplace_back(line->substr(0, keptLineBytes));
      if (tail_.size() > maxStderrTailLines) tail_.pop_front();
    }
  }

  posix::LineReader pipe_;
  std::vector<std::string> stepLines_;
  std::deque<std::string> tail_;
};

class PipedProcess final : public Process {
 public:
  PipedProcess(const std::vector<std::string>& command, const std::function<bool()>& stop,
               const StepLimits& limits, Delays& delays)
      : name_(command.empty() ? "" : command[0]),
        stop_(stop),
        limits_(limits),
        hasHung_(delays.hasHung),
        sleeps_(delays.sleptMicroseconds) {
    try {
      const ProcessTree& tree = tree_.emplace(command);
      output_ = posix::LineReader(tree.output());
      stderr_ = StderrReader(tree.errors());
    } catch (const std::system_error& error) {
      failure_ = {ProcessError::Kind::CannotStart, "cannot be started: " + error.code().message()};
    }
  }

  std::optional<ProcessError> step(std::string_view line, Dialect dialect,
                                   Answer& answer) override {
    if (!tree_) return failure_;
    // A reused process must not show the standard error of an earlier run.
    const bool isInit = line.starts_with(R"({"type":"init")");
    if (isInit) stderr_.clearTail();
    const StepTimes& later = hasHung_ ? limits_.afterHang : limits_.later;
    Step step = {*tree_, line, dialect, answer, StepWatchdog(hasAnswered_ ? later : limits_.first)};
    answer.done = false;
    sleeps_.begin(!hasAnswered_ || isInit);
    failure_ = stop_ && stop_() ? interruption() : exchange(step);
    if (sleeps_.end() >= limits_.sleepBudget && !failure_) {
      failure_ =
          protocolViolation("sleeps in its steps, for " + limitInSeconds(limits_.sleepBudget) +
                            " so far; no time passes in a step: set a timer instead");
    }
    stderr_.endStep(answer);
    hasAnswered_ = true;
    if (!failure_) return std::nullopt;
    failure_->stderrTail = stderr_.tail();
    tree_.reset();
    return failure_;
  }

 private:
  struct Step {
    const ProcessTree& tree;
    std::string_view unwritten;
    Dialect dialect;
    Answer& answer;
    StepWatchdog watchdog;
    std::size_t bytes = 0;            // read from both streams
    bool mayBeBlockedOnPipe = false;  // the last wait found its output full, or room for more input
  };

  static ProcessError protocolViolation(std::string sentence) {
    return {ProcessError::Kind::ProtocolViolation, std::move(sentence)};
  }

  static ProcessError interruption() {
    return {ProcessError::Kind::Interrupted, "was interrupted"};
  }

  std::optional<ProcessError> exchange(Step& step) {
    for (bool hasEnded = false;;) {
      if (!step.unwritten.empty()) {
        const ssize_t count =
            ::write(step.tree.input(), step.unwritten.data(), step.unwritten.size());
        if (count > 0) step.unwritten.remove_prefix(static_cast<std::size_t>(count));
      }
      if (std::string problem = readLines(step); !problem.empty())
        return protocolViolation(std::move(problem));
      if (step.answer.done && step.unwritten.empty()) return std::nullopt;
      if (hasEnded) return errorAfterExit(step);
      if (step.watchdog.untilNextSample() == milliseconds(0)) {
        if (std::optional<ProcessError> failure = checkTimeLimits(step)) return failure;
      }
      sleeps_.sample(step.tree);
      hasEnded = awaitBytes(step);
    }
  }

  // Returns whether the process has ended and all its output is read.
  bool awaitBytes(Step& step) {
    // poll() looks at them in this order, so it sees all output that came before the end.
    std::array<pollfd, 4> files = {{
        {step.tree.ended(), POLLIN, 0},
        {step.answer.done ? -1 : output_.descriptor(), POLLIN, 0},
        {stderr_.descriptor(), POLLIN, 0},
        {step.unwritten.empty() ? -1 : step.tree.input(), POLLOUT, 0},
    }};
    poll(files.data(), files.size(),
         static_cast<int>(sleeps_.limitWait(step.watchdog.untilNextSample()).count()));
    const std::size_t before = step.bytes;
    if (files[1].revents != 0) step.bytes += output_.fill();
    if (files[2].revents != 0) step.bytes += stderr_.fill();
    step.mayBeBlockedOnPipe = step.bytes - before >= 16'384 || files[3].revents != 0;
    return files[0].revents != 0 && files[1].revents == 0;
  }

  // Parses the whole lines that have arrived. Returns the problem, or an empty text.
  std::string readLines(Step& step) {
    Answer& answer = step.answer;
    while (!answer.done) {
      const std::optional<std::string_view> line = output_.takeLine();
      if (!line) {
        if (!output_.rest().starts_with("{\"")) output_.truncateLongLine(keptLineBytes);
        break;
      }
      if (std::string problem = readLine(*line, step.dialect, answer); !problem.empty())
        return problem;
      if (answer.lines.size() > limits_.lines) {
        return tooMuch(std::format("{} lines of the protocol", limits_.lines));
      }
      if (answer.text.size() > limits_.protocolBytes) {
        return tooMuch(limitInBytes(limits_.protocolBytes) + " of the protocol");
      }
    }
    if (!answer.done && output_.rest().starts_with("{\"") &&
        output_.rest().size() > limits_.protocolBytes) {
      return std::format("wrote more than {} without a line break; end each object with one",
                         limitInBytes(limits_.protocolBytes));
    }
    return step.bytes > limits_.bytes ? tooMuch(limitInBytes(limits_.bytes)) : "";
  }

  static std::string tooMuch(const std::string& amount) {
    return "wrote more than " + amount + " in one step; look for a loop that does not end";
  }

  ProcessError errorAfterExit(const Step& step) const {
    const auto [error, status] = step.tree.exitStatus();
    if (error != 0) return {ProcessError::Kind::CannotStart, whyCommandCannotStart(name_, error)};
    if (!output_.rest().empty() && !step.answer.done) {
      keepPrinted(output_.rest(), step.answer.printed);
    }
    std::string sentence = WIFSIGNALED(status)
                               ? "was ended by signal " + signalName(WTERMSIG(status))
                               : std::format("ended with exit code {}", WEXITSTATUS(status));
    // So a sandbox and a shell tell of a signal.
    if (const int signal = WEXITSTATUS(status) - 128; signal > 0 && signal <= SIGTERM)
      sentence += ", which stands for signal " + signalName(signal);
    if (!hasAnswered_) sentence += " before its first `done`";
    if (status == 0) sentence += "; it must read and answer lines until its input ends";
    if (!step.answer.abortCause.empty()) sentence = step.answer.abortCause;
    return {hasAnswered_ ? ProcessError::Kind::Exited : ProcessError::Kind::CannotStart, sentence};
  }

  std::optional<ProcessError> checkTimeLimits(Step& step) const {
    if (stop_ && stop_()) return interruption();
    const StepWatchdog::Verdict verdict = step.watchdog.sample(step.tree, step.mayBeBlockedOnPipe);
    if (verdict == StepWatchdog::Verdict::KeepWaiting) return std::nullopt;
    hasHung_ = true;
    if (output_.isClosed())
      return protocolViolation("closed its standard output, which the protocol needs");
    if (step.answer.done) {
      return protocolViolation("does not read its input; it must read one line for each `done`");
    }
    const StepTimes& limits = step.watchdog.limits();
    if (verdict == StepWatchdog::Verdict::CpuLimit) {
      return protocolViolation(
          std::format("computed for {} in one step; look for a loop that does not "
                      "end or that waits for a clock: no time passes in a step",
                      limitInSeconds(limits.cpu)));
    }
    const std::string what = verdict == StepWatchdog::Verdict::SleepLimit
                                 ? "slept for " + limitInSeconds(limits.asleep)
                                 : "took " + limitInSeconds(limits.wall);
    return protocolViolation(what + " in one step; " + adviceWithoutDone(step.answer));
  }

  std::string adviceWithoutDone(const Answer& answer) const {
    if (output_.rest().starts_with("{\"")) {
      return "end the line " + text::quoted(output_.rest()) + " with a line break, and flush it";
    }
    for (const std::string& line : answer.printed) {
      if (line.contains("type") && line.contains("done") && !line.starts_with("{\"")) {
        return "the line " + text::quoted(line) + " does not count, as it does not begin with {\"";
      }
    }
    return "no time passes in a step, so set a timer and return instead of sleeping or waiting. If "
           "you use none of the grader's modules, also end each step and flush standard output";
  }

  std::string name_;
  const std::function<bool()>& stop_;
  const StepLimits& limits_;
  std::atomic<bool>& hasHung_;
  SleepWatchdog sleeps_;
  std::optional<ProcessTree> tree_;  // absent after an error
  std::optional<ProcessError> failure_;
  posix::LineReader output_;
  StderrReader stderr_;
  bool hasAnswered_ = false;
};

}  // namespace

std::unique_ptr<Process> startProcess(const std::vector<std::string>& command,
                                      const std::function<bool()>& stop, const StepLimits& limits,
                                      Delays& delays) {
  return std::make_unique<PipedProcess>(command, stop, limits, delays);
}

}  // namespace raft::autograder
