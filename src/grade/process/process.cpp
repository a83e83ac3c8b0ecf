#include "grade/process/process.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <deque>
#include <system_error>

#include <fmt/format.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include "grade/process/tree.h"
#include "grade/process/watches.h"
#include "text/text.h"

namespace raft::grade {
namespace {

std::string limitInSeconds(milliseconds time) {
  return fmt::format("{} s", static_cast<double>(time.count()) / 1000);
}

std::string limitInBytes(std::size_t bytes) {
  return bytes >> 20 > 0 ? fmt::format("{} MiB", bytes >> 20) : fmt::format("{} bytes", bytes);
}

std::string nameOfEndingSignal(int signal) {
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
  std::string cause = fmt::format("{}: {}", shown, std::generic_category().message(error));
  if (error == ENOENT && isFile && isPath) {
    cause = shown + " names an interpreter that does not exist; check its first line";
  } else if (error == ENOENT && isFile) {
    cause = fmt::format("{} is not in PATH; write {}, or put its interpreter before it", shown,
                        text::quoted("./" + name));
  } else if (error == ENOENT && name.contains(' ')) {
    cause = "there is no program " + shown + "; write the command and its arguments without quotes";
  } else if (error == ENOENT) {
    cause = isPath ? "there is no file " + shown : "there is no program " + shown + " in PATH";
  } else if (error == EACCES && std::filesystem::is_directory(name, ignored)) {
    cause = shown + " is a folder; name the program in it";
  } else if (error == EACCES && isFile) {
    cause = shown + " is not executable; put its interpreter before it, or use chmod +x";
  } else if (error == ENOEXEC) {
    cause = shown + " is no program for this machine; put its interpreter before it, or begin it " +
            "with a line such as #!/usr/bin/env python3";
  }
  return "cannot be started: " + cause;
}

// The lines that come through a pipe.
class PipeLines {
 public:
  bool isClosed() const { return closed_; }
  std::string_view rest() const { return std::string_view(bytes_).substr(taken_); }

  // Reads once, and returns the number of bytes.
  std::size_t fill(int file) {
    std::array<char, 65'536> chunk;  // NOLINT(*-member-init): read() fills it
    const ssize_t count = read(file, chunk.data(), chunk.size());
    if (count == 0) closed_ = true;
    if (count <= 0) return 0;
    bytes_.erase(0, taken_);
    searched_ -= std::exchange(taken_, 0);
    bytes_.append(chunk.data(), static_cast<std::size_t>(count));
    return static_cast<std::size_t>(count);
  }

  // The next whole line. It is valid until the next call of any function.
  std::optional<std::string_view> takeLine() {
    const std::size_t end = bytes_.find('\n', searched_);
    searched_ = end == bytes_.npos ? bytes_.size() : end + 1;
    if (end == bytes_.npos) return std::nullopt;
    const std::size_t begin = std::exchange(taken_, searched_);
    return std::string_view(bytes_).substr(begin, end - begin);
  }

  // These two require that no whole line is left.
  void forgetWhatNobodyShows() {
    bytes_.resize(std::min(bytes_.size(), taken_ + longestPrintedLine + 2));
    searched_ = bytes_.size();
  }
  void endLine() {
    if (!rest().empty()) bytes_ += '\n';
  }

 private:
  std::string bytes_;
  std::size_t taken_ = 0;
  std::size_t searched_ = 0;  // no line break lies between `taken_` and this
  bool closed_ = false;
};

// The author's lines of standard error.
class ErrorLines {
 public:
  bool isClosed() const { return pipe_.isClosed(); }

  std::size_t fill(int file) {
    const std::size_t count = pipe_.fill(file);
    takeLines();
    pipe_.forgetWhatNobodyShows();
    return count;
  }

  // Adds those of a step after those of standard output: the order between two pipes is chance.
  void endStep(int file, Answer& answer) {
    // A pipe holds at most 1 MiB, and a thread may write without end.
    for (int reads = 0; reads < 16 && fill(file) > 0; ++reads) {
    }
    pipe_.endLine();
    takeLines();
    for (std::string& line : std::exchange(ofStep_, {})) answer.printed.push_back(std::move(line));
  }

  void forgetLast() { last_.clear(); }
  std::vector<std::string> last() const {
    std::vector<std::string> lines;
    for (const std::string& line : last_) keepPrinted(line, lines);
    return lines;
  }

 private:
  void takeLines() {
    while (const std::optional<std::string_view> line = pipe_.takeLine()) {
      keepPrinted(*line, ofStep_);
      last_.emplace_back(line->substr(0, longestPrintedLine + 2));
      if (last_.size() > mostLastWords) last_.pop_front();
    }
  }

  PipeLines pipe_;
  std::vector<std::string> ofStep_;
  std::deque<std::string> last_;
};

class PipedProcess final : public Process {
 public:
  PipedProcess(const std::vector<std::string>& command, const std::function<bool()>& stop,
               const StepLimits& limits, std::atomic<std::int64_t>& napped)
      : name_(command.empty() ? "" : command[0]), stop_(stop), limits_(limits), naps_(napped) {
    try {
      tree_.emplace(command);
    } catch (const std::system_error& error) {
      trouble_ = {Trouble::Kind::CannotStart, "cannot be started: " + error.code().message()};
    }
  }

  std::optional<Trouble> step(std::string_view line, std::uint32_t servers,
                              Answer& answer) override {
    if (!tree_) return trouble_;
    // A process that serves again must not show the words of an earlier run.
    if (line.starts_with(R"({"type":"init")")) errors_.forgetLast();
    Step step = {*tree_, line, servers, answer,
                 StepWatch(hasAnswered_ ? limits_.later : limits_.first)};
    answer.done = false;
    naps_.begin(!hasAnswered_);
    trouble_ = stop_ && stop_() ? interruption() : exchange(step);
    if (naps_.end() >= limits_.naps && !trouble_) {
      trouble_ = broke("sleeps in its steps, for " + limitInSeconds(limits_.naps) +
                       " so far; no time passes in a step: set a timer (`wake`) instead");
    }
    errors_.endStep(step.tree.errors(), answer);
    hasAnswered_ = true;
    if (!trouble_) return std::nullopt;
    trouble_->lastWords = errors_.last();
    tree_.reset();
    return trouble_;
  }

 private:
  struct Step {
    const ProcessTree& tree;
    std::string_view unwritten;
    std::uint32_t servers;
    Answer& answer;
    StepWatch watch;
    std::size_t bytes = 0;      // read from both streams
    bool mayWaitForUs = false;  // the last wait found its output full, or room for more input
  };

  static Trouble broke(std::string sentence) { return {Trouble::Kind::Broke, std::move(sentence)}; }

  static Trouble interruption() { return {Trouble::Kind::Interrupted, "was interrupted"}; }

  std::optional<Trouble> exchange(Step& step) {
    for (bool hasEnded = false;;) {
      if (!step.unwritten.empty()) {
        const ssize_t count =
            write(step.tree.input(), step.unwritten.data(), step.unwritten.size());
        if (count > 0) step.unwritten.remove_prefix(static_cast<std::size_t>(count));
      }
      if (std::string wrong = readLines(step); !wrong.empty()) return broke(std::move(wrong));
      if (step.answer.done && step.unwritten.empty()) return std::nullopt;
      if (hasEnded) return troubleOfEnding(step);
      if (step.watch.untilNextLook() == milliseconds(0)) {
        if (std::optional<Trouble> trouble = troubleOfTime(step)) return trouble;
      }
      naps_.look(step.tree);
      hasEnded = awaitBytes(step);
    }
  }

  // Returns whether the process has ended and all its output is read.
  bool awaitBytes(Step& step) {
    const bool wantsOutput = !step.answer.done && !output_.isClosed();
    // poll() looks at them in this order, so it sees all output that came before the end.
    std::array<pollfd, 4> files = {{
        {step.tree.ended(), POLLIN, 0},
        {wantsOutput ? step.tree.output() : -1, POLLIN, 0},
        {errors_.isClosed() ? -1 : step.tree.errors(), POLLIN, 0},
        {step.unwritten.empty() ? -1 : step.tree.input(), POLLOUT, 0},
    }};
    poll(files.data(), files.size(),
         static_cast<int>(naps_.limitWait(step.watch.untilNextLook()).count()));
    const std::size_t before = step.bytes;
    if (files[1].revents != 0) step.bytes += output_.fill(step.tree.output());
    if (files[2].revents != 0) step.bytes += errors_.fill(step.tree.errors());
    step.mayWaitForUs = step.bytes - before >= 16'384 || files[3].revents != 0;
    return files[0].revents != 0 && files[1].revents == 0;
  }

  // Returns what is wrong with them.
  std::string readLines(Step& step) {
    Answer& answer = step.answer;
    while (!answer.done) {
      const std::optional<std::string_view> line = output_.takeLine();
      if (!line) {
        if (!output_.rest().starts_with("{\"")) output_.forgetWhatNobodyShows();
        break;
      }
      if (std::string wrong = readLine(*line, step.servers, answer); !wrong.empty()) return wrong;
      if (answer.lines.size() > limits_.lines) {
        return tooMuch(fmt::format("{} lines of the protocol", limits_.lines));
      }
      if (answer.text.size() > limits_.protocolBytes) {
        return tooMuch(limitInBytes(limits_.protocolBytes) + " of the protocol");
      }
    }
    if (!answer.done && output_.rest().starts_with("{\"") &&
        output_.rest().size() > limits_.protocolBytes) {
      return fmt::format("wrote more than {} without a line break; end each object with one",
                         limitInBytes(limits_.protocolBytes));
    }
    return step.bytes > limits_.bytes ? tooMuch(limitInBytes(limits_.bytes)) : "";
  }

  static std::string tooMuch(const std::string& amount) {
    return "wrote more than " + amount + " in one step; look for a loop that does not end";
  }

  Trouble troubleOfEnding(const Step& step) const {
    const auto [error, status] = step.tree.ending();
    if (error != 0) return {Trouble::Kind::CannotStart, whyCommandCannotStart(name_, error)};
    if (!output_.rest().empty() && !step.answer.done) {
      keepPrinted(output_.rest(), step.answer.printed);
    }
    std::string sentence = WIFSIGNALED(status)
                               ? "was ended by signal " + nameOfEndingSignal(WTERMSIG(status))
                               : fmt::format("ended with exit code {}", WEXITSTATUS(status));
    if (!hasAnswered_) sentence += " before its first `done`";
    if (status == 0) sentence += "; it must read and answer lines until its input ends";
    return {hasAnswered_ ? Trouble::Kind::Ended : Trouble::Kind::CannotStart, sentence};
  }

  std::optional<Trouble> troubleOfTime(Step& step) const {
    if (stop_ && stop_()) return interruption();
    const StepWatch::Verdict verdict = step.watch.look(step.tree, step.mayWaitForUs);
    if (verdict == StepWatch::Verdict::Patience) return std::nullopt;
    if (output_.isClosed()) return broke("closed its standard output, which the protocol needs");
    if (step.answer.done) {
      return broke("does not read its input; it must read one line for each `done`");
    }
    const StepTimes& limits = step.watch.limits();
    if (verdict == StepWatch::Verdict::Busy) {
      return broke(
          fmt::format("computed for {} and wrote no `done`; look for a loop that does not "
                      "end or that waits for a clock: no time passes in a step",
                      limitInSeconds(limits.processor)));
    }
    const std::string what = verdict == StepWatch::Verdict::Asleep
                                 ? "slept for " + limitInSeconds(limits.asleep)
                                 : "took " + limitInSeconds(limits.wall);
    return broke(what + " and wrote no `done`; " + adviceWithoutDone(step.answer));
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
    return R"(answer each line with {"type":"done"} and a line break, and flush standard output)";
  }

  std::string name_;
  const std::function<bool()>& stop_;
  const StepLimits& limits_;
  NapWatch naps_;
  std::optional<ProcessTree> tree_;  // absent after a trouble
  std::optional<Trouble> trouble_;
  PipeLines output_;
  ErrorLines errors_;
  bool hasAnswered_ = false;
};

}  // namespace

std::unique_ptr<Process> startProcess(const std::vector<std::string>& command,
                                      const std::function<bool()>& stop, const StepLimits& limits,
                                      std::atomic<std::int64_t>& napped) {
  return std::make_unique<PipedProcess>(command, stop, limits, napped);
}

}  // namespace raft::grade
