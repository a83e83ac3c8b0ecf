// `raftlab play`: a prompt on the simulated cluster.
#include <algorithm>
#include <filesystem>
#include <format>
#include <sstream>

#include <unistd.h>

#include "cli/examples.h"
#include "cli/game/advice.h"
#include "cli/game/board.h"
#include "cli/game/game.h"
#include "cli/game/input.h"
#include "cli/game/look.h"
#include "cli/game/servers.h"
#include "cli/game/words.h"
#include "cli/game/writes.h"
#include "cli/why.h"
#include "scenario/language/event_question.h"
#include "text/text.h"

namespace raft::cli::game {
namespace {

constexpr std::size_t largestGame = 4'000'000;  // in bytes

// Without quotes and punctuation.
std::string bare(const std::string& word) {
  return unquoted(word.substr(0, word.find_last_not_of("?,") + 1));
}

// For the verbs that take no words, or one file.
std::string unusedWords(const Clause& clause) {
  const auto& [verb, rest, isLater, isTemporary] = clause;
  if (verb == Verb::History || verb == Verb::Quit)
    return withoutWords(rest, "the this game of all my moves so far now please bye");
  if ((verb != Verb::Save && verb != Verb::Load) || unquoted(rest) != rest) return {};
  const auto [first, others] = splitWord(rest);
  if (first.ends_with(".yaml")) return others;
  const bool isOwnWord =
      first.size() == 1 || text::parseCount(first) || hasWord(first, "as to from not");
  return isOwnWord && !others.empty() ? rest.substr(0, first.size()) : "";
}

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
      return decline(std::format("the line is too long: expected {} bytes at most", longestLine));
    const std::vector<std::string> offers = std::exchange(offers_, {});
    const std::uint64_t number = text::parseCount(text::trimmed(line)).value_or(0);
    if (0 < number && number <= offers.size()) return ask(offers[number - 1]);
    const auto [clauses, wrong] = clausesOf(line);
    if (!clauses) return decline(wrong);
    for (auto first = clauses->begin(); first != clauses->end() && !hasQuit_;) {
      const auto endsMove = [](const Clause& one, const Clause& next) {
        return one.verb == Verb::Wait || !isAction(one.verb) || !isAction(next.verb) ||
               next.isLater;
      };
      auto last = std::adjacent_find(first, clauses->end(), endsMove);
      if (last != clauses->end()) ++last;
      if (!(isAction(first->verb) ? act({first, last}) : serve(*first))) {
        // A fault ends on time even if the action after it is refused.
        if (first->verb == Verb::EndFault && last != first + 1) act({first, 1});
        return false;
      }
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
    if (const std::string unused = unusedWords(clause); !unused.empty())
      return decline(withHelp(notUnderstood(unused).message, clause));
    switch (clause.verb) {
      case Verb::Ask: return ask(rest);
      case Verb::Undo: return undo(rest);
      case Verb::Save: return save(unquoted(rest));
      case Verb::Load: return load(unquoted(rest));
      case Verb::History: print(options_.shown(game_.yaml())); break;
      case Verb::Help: return help(withoutWords(rest, "me please on with about all commands"));
      case Verb::Quit: hasQuit_ = true; break;
      default: return show(clause);
    }
    return true;
  }

  // The words of the text that are keys of the game, as it spells them.
  std::vector<std::string> keysIn(const std::string& text) const {
    const scenario::Commands commands = commandsOf(game_.run().scenario());
    std::vector<std::string> keys;
    std::istringstream words(text);
    for (std::string word; words >> word;) {
      const std::string key = keyAmong(bare(word), commands);
      if (commands.hasKey(key) && !isServer(word)) keys.push_back(key);
    }
    return keys;
  }
  bool isServer(const std::string& word) const {
    return parseServers(bare(word), allServers(game_.run().world()), game_.run()).value.has_value();
  }

  bool show(const Clause& clause) const {
    const auto [look, wrong] = parseLook(clause, game_.run());
    if (!look) return decline(withHelp(wrong, clause));
    if (look->keys.empty()) printStatus(look->servers);
    for (const std::string& key : look->keys)
      say(options_.shown(valuesOf(key, look->servers, game_.run())));
    return true;
  }

  bool help(const std::string& topic) const {
    const std::string actions = scenario::lowered(playActions);
    const std::string form = " " + scenario::lowered(topic);
    const bool isListed = actions.contains(form + ",") || actions.contains(form + "  ");
    const std::string line = topic.contains(' ') && !isListed ? "" : helpAbout(topic);
    if (!topic.empty() && line.empty())
      return decline(withHelp(notUnderstood(topic).message, topic));
    topic.empty() ? printHelp() : say(line);
    return true;
  }

  // Each command has the spelling that the game has given it. A key stands for its last write.
  std::string respelt(const std::string& question) const {
    const scenario::Commands commands = commandsOf(game_.run().scenario());
    std::string out;
    std::istringstream words(question);
    for (std::string word; words >> word;) {
      const std::string command = parseWrite(bare(word), commands).value.value_or("");
      const std::vector<std::string> keys =
          word.size() <= 2 ? keysIn(word) : std::vector<std::string>();
      if (commands.has(command)) word = command;
      for (const std::string& each : commands.all()) {
        if (!keys.empty() && scenario::writesKey(std::string_view(each), keys[0])) word = each;
      }
      out += (out.empty() ? "" : " ") + word;
    }
    return out;
  }

  bool ask(const std::string& typed) {
    const auto [first, rest] = splitWord(typed);
    const bool asksWhatIs = first == "what's" || (first == "what" && rest.starts_with("is "));
    if (asksWhatIs && !keysIn(rest).empty() && parseLook({Verb::Get, rest}, game_.run()).value)
      return show({Verb::Get, rest});
    const bool isBare = rest.find_first_not_of('?') == std::string::npos;
    const std::string question =
        isBare ? "why" : respelt(first == "explain" ? "why " + rest : typed);
    const scenario::Cast cast = castOf(game_.run().scenario());
    const scenario::Parsed<scenario::Condition> asked = scenario::parseQuestion(question, cast);
    if (!asked.value) return decline(asked.wrong);
    const scenario::Explanation is = game_.why(*asked.value);
    offers_ = is.offers;
    return printAnswer(question, cast, *asked.value, is, options_) == exitHolds;
  }

  bool undo(const std::string& rest) {
    const std::string word = withoutWords(
        rest, "the last that it move moves step steps action actions command times please");
    const bool isOne = word.empty() || word == "one";
    const std::uint64_t count = scenario::lowered(word) == "all" ? UINT64_MAX
                                : isOne ? 1
                                        : text::parseCount(word).value_or(0);
    if (count == 0)
      return decline(withHelp("expected `undo` alone, or with a number of moves", "undo"));
    const std::uint64_t undone = game_.undo(count);
    if (undone == 0) return decline("there is no move to undo");
    if (undone < count && count != UINT64_MAX)
      say(std::format("The game had only {} to undo, not {}.", text::counted(undone, "move"),
                      count));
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

  void printStatus() const { printStatus(allServers(game_.run().world())); }
  void printStatus(const ServerSet& shown) const {
    print(options_.shown(statusOf(game_.run(), shown, game_.now(), options_.width)));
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
    std::istringstream lines("Not done: " + reason);
    for (std::string line; std::getline(lines, line);)
      printError(wrapped(options_.shown(line), options_.width));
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
