// `raftlab play`: a prompt on the simulated cluster.
#include <algorithm>
#include <filesystem>
#include <sstream>

#include <unistd.h>

#include "cli/examples.h"
#include "cli/game/board.h"
#include "cli/game/game.h"
#include "cli/game/input.h"
#include "cli/game/servers.h"
#include "cli/game/writes.h"
#include "cli/why.h"
#include "text/text.h"

namespace raft::cli::game {
namespace {

constexpr std::size_t largestGame = 4'000'000;  // in bytes

// Each function that returns a bool has printed its reason if that is false.
class Prompt {
 public:
  explicit Prompt(Options options) : options_(std::move(options)), game_(options_) {}

  // Returns the exit code.
  int loop() {
    if (!options_.files.empty() && !load(options_.files[0])) return exitBadInput;
    print(game_.takeStory() + "\n");
    game_.takeOutcome();
    say("Your turn. Try SetX=10, stop leader, status or help.");
    bool allDone = true;
    while (!interrupted() && !hasQuit_) {
      const std::optional<std::string> line = nextLine(options_);
      if (!line && isatty(STDIN_FILENO) != 0) print("\n");
      if (!line) break;
      followTerminal();
      if (!text::trimmed(*line).starts_with('#')) allDone = obey(*line) && allDone;
    }
    if (interrupted()) return exitInterrupted;
    if (game_.run().isViolated()) return exitFails;
    return allDone || isatty(STDIN_FILENO) != 0 ? exitHolds : exitBadInput;
  }

 private:
  void followTerminal() {
    if (!followsTerminal_ || options_.width == terminalWidth(options_.width)) return;
    options_.width = terminalWidth(options_.width);
    game_.replay();
  }

  bool obey(const std::string& line) {
    if (line.size() > longestLine)
      return decline(fmt::format("the line is too long: expected {} bytes at most", longestLine));
    const std::vector<std::string> offers = std::exchange(offers_, {});
    const std::uint64_t number = text::parseCount(text::trimmed(line)).value_or(0);
    if (0 < number && number <= offers.size()) return ask(offers[number - 1]);
    const auto [clauses, wrong] = clausesOf(line);
    if (!clauses) return decline(wrong);
    for (auto first = clauses->begin(); first != clauses->end() && !hasQuit_;) {
      const auto endsMove = [](const Clause& one, const Clause& next) {
        return one.verb >= Verb::Wait || next.verb > Verb::Wait || next.isLater;
      };
      auto last = std::adjacent_find(first, clauses->end(), endsMove);
      if (last != clauses->end()) ++last;
      if (!(first->verb <= Verb::Wait ? act({first, last}) : serve(*first))) return false;
      first = last;
    }
    return true;
  }

  bool act(std::span<const Clause> actions) {
    if (const std::string wrong = game_.make(actions); !wrong.empty()) return decline(wrong);
    print(game_.takeStory());
    for (const std::string& line :
         text::linesOf(options_.shown(game_.takeOutcome()), options_.width))
      print(options_.style().bold(line) + "\n");
    return true;
  }

  bool serve(const Clause& clause) {
    const std::string& rest = clause.rest;
    switch (clause.verb) {
      case Verb::Get: return get(rest);
      case Verb::Ask: return ask(rest);
      case Verb::Undo: return undo(rest);
      case Verb::Save: return save(unquoted(rest));
      case Verb::Load: return load(unquoted(rest));
      case Verb::Help: printHelp(); break;
      case Verb::Quit: hasQuit_ = true; break;
      default: printStatus();
    }
    return true;
  }

  // "get X", "get X from B". Whatever else one may want to see is in the status.
  bool get(std::string typed) const {
    if (typed.ends_with('?')) typed.pop_back();
    const scenario::Commands commands = commandsOf(game_.run().scenario());
    const std::string key = keyAmong(unquoted(typed.substr(0, typed.find(' '))), commands);
    const auto isShown = [&](const std::string& word) {
      const std::vector<Clause> said = clausesOf(word).value.value_or(std::vector<Clause>());
      return (!said.empty() && said[0].verb == Verb::Status) ||
             parseServers(word, allServers(game_.run().world()), game_.run()).value;
    };
    const bool isOfStatus =
        typed.empty() || isShown(key) || isShown(typed.substr(typed.rfind(' ') + 1));
    if (!commands.hasKey(key) && isOfStatus) {
      printStatus();
    } else {
      say(options_.shown(valuesOf(key, game_.run())));
    }
    return true;
  }

  bool ask(const std::string& typed) {
    const scenario::Cast cast = castOf(game_.run().scenario());
    const scenario::Commands commands = commandsOf(game_.run().scenario());
    const auto [first, rest] = splitWord(typed);
    std::string question;
    std::istringstream words(first == "explain" ? "why " + rest : typed);
    for (std::string word; words >> word;) {
      const std::string bare = unquoted(word.substr(0, word.find_last_not_of("?,") + 1));
      const bool isKey = commands.hasKey(keyAmong(bare, commands));
      if (isKey && (first == "what's" || (first == "what" && rest.starts_with("is "))))
        return get(bare);
      // A command has the spelling that the game has given it.
      const std::string command = parseWrite(bare, commands).value.value_or("");
      question += (question.empty() ? "" : " ") + (commands.has(command) ? command : word);
    }
    if (splitWord(question).second.find_first_not_of('?') == std::string::npos) question = "why";
    const scenario::Parsed<scenario::Condition> asked = scenario::parseQuestion(question, cast);
    if (!asked.value) return decline(asked.wrong);
    const scenario::Explanation is = game_.why(*asked.value);
    offers_ = is.offers;
    return printAnswer(question, cast, *asked.value, is, options_) == exitHolds;
  }

  bool undo(const std::string& rest) {
    if (!rest.empty()) return decline("expected `undo` alone: it takes back one move");
    if (!game_.undo()) return decline("there is no move to undo");
    printStatus();
    return true;
  }

  bool save(const std::string& path) const {
    if (path.empty()) return decline("expected a file, such as: save game.yaml");
    std::error_code error;
    if (std::filesystem::is_regular_file(path, error)) {
      const std::optional<std::string> old = readFile(path);
      if (!old) return false;
      if (!old->empty() && !old->starts_with(titleLine)) {
        return decline(text::quoted(path) + " exists and is no saved game: expected another name");
      }
    }
    if (!writeFile(path, game_.yaml(), "save: ")) return false;
    print("Saved. To resume: " + forShell({options_.invoked, "play", path}, options_.ascii) + "\n");
    return true;
  }

  bool load(const std::string& path) {
    if (path.empty()) return decline("expected a file, such as: load game.yaml");
    const std::optional<std::string> saved = readFile(path, largestGame);
    if (!saved) return false;
    if (const std::string wrong = game_.load(*saved); !wrong.empty())
      return blame(path, "{}", options_.shown(wrong));
    printStatus();
    return true;
  }

  void printStatus() const {
    print(options_.shown(statusOf(game_.run(), game_.now(), options_.width)));
  }

  // In a narrow terminal, each explanation goes below its actions.
  void printHelp() const {
    if (options_.width >= 80) return print(std::string(playActions) + "\n");
    std::istringstream lines(playActions);
    for (std::string line; std::getline(lines, line);) {
      const std::size_t gap = line.find("  ", 2);
      print(wrapped(text::trimmed(line.substr(0, gap)), options_.width));
      if (gap != std::string::npos)
        print(wrapped(text::trimmed(line.substr(gap)), options_.width, 4));
    }
  }

  void say(std::string_view sentence) const { print(wrapped(sentence, options_.width)); }

  bool decline(const std::string& reason) const {
    printError(wrapped(options_.shown("Not done: " + reason), options_.width));
    return false;
  }

  Options options_;
  Game game_;
  bool followsTerminal_ = options_.width == terminalWidth(0);  // no flag has set the width
  std::vector<std::string> offers_ = {};                       // by the last answer
  bool hasQuit_ = false;
};

}  // namespace
}  // namespace raft::cli::game

int raft::cli::playGame(const Options& options) {
  if (!options.files.empty() && (options.run.seed || options.servers != Options().servers))
    return refuse(
        "a saved game has its own servers and seed: expected the file without such flags");
  Options own = options;
  own.ascii |= !game::mayPrintUtf8();
  return game::Prompt(own).loop();
}
