// `raftlab play`: a prompt on the simulated cluster.
#include "cli/game/prompt.h"

#include <filesystem>
#include <iostream>

#include <unistd.h>

#include "cli/examples.h"
#include "cli/game/game.h"
#include "text/text.h"

namespace raft::cli::game {
namespace {

// Repeats a line that the output would lack, so that the output reads like the screen.
std::optional<std::string> nextLine(const Options& options) {
  const bool isTyped = isatty(STDIN_FILENO) != 0 && isatty(STDOUT_FILENO) != 0;
  if (isTyped && lineEditor != nullptr) return lineEditor("> ");
  if (isTyped) print("> ");
  std::string line;
  if (!std::getline(std::cin, line)) return std::nullopt;
  if (line.starts_with("\xef\xbb\xbf")) line.erase(0, 3);  // a byte order mark
  if (line.ends_with('\r')) line.pop_back();
  if (!isTyped) print("> " + options.shown(line) + "\n");
  return line;
}

// Each function that returns a bool has printed its reason if that is false.
class Prompt {
 public:
  explicit Prompt(const Options& options) : options_(options), game_(options) {}

  // Returns the exit code.
  int loop() {
    print(game_.takeStory() + "\n");
    say("Your turn. Try SetX=10, stop leader, status or help.");
    bool allDone = true;
    while (!interrupted()) {
      const std::optional<std::string> line = nextLine(options_);
      if (!line && isatty(STDIN_FILENO) != 0) print("\n");
      if (!line) break;
      const auto [verb, rest] = splitVerb(*line);
      if (verb == "quit" || verb == "exit") break;
      if (!verb.empty() && !verb.starts_with('#')) allDone = obey(*line) && allDone;
    }
    if (interrupted()) return exitInterrupted;
    if (game_.run().isViolated()) return exitFails;
    return allDone || isatty(STDIN_FILENO) != 0 ? exitHolds : exitBadInput;
  }

 private:
  bool obey(const std::string& line) {
    const auto [verb, rest] = splitVerb(line);
    if ((verb == "why" || verb == "why?") && rest.empty()) {
      return decline("expected a question, such as: why is A not leader?");
    }
    const bool isCommand = verb == "send" || verb.contains('=');
    if (verb == "why" || verb == "who" || (rest.ends_with('?') && !isCommand)) return ask(line);
    if (verb == "save") return save(rest);
    if (verb == "undo" && rest.empty()) {
      if (!game_.undo()) return decline("there is no move to undo");
      print(options_.shown(game_.status()));
    } else if (verb == "status" && rest.empty()) {
      print(options_.shown(game_.status()));
    } else if (verb == "help" || verb == "?") {
      print(std::string(playActions) + "\n");
    } else {
      return act(line);
    }
    return true;
  }

  bool act(const std::string& line) {
    const scenario::Parsed<Move> move =
        parseMove(text::trimmed(line), game_.run().scenario().names);
    const std::string wrong = move.value ? game_.make(*move.value) : move.wrong;
    if (!wrong.empty()) return decline(wrong);
    const std::string story = game_.takeStory();
    print(story.empty() ? "Nothing new happens.\n" : story);
    if (!game_.run().world().leader()) say("There is no leader. Ask: why is there no leader?");
    return true;
  }

  // `raftlab why` answers, about the game as a file without a name.
  bool ask(const std::string& question) const {
    const auto close = [](std::FILE* opened) { (void)std::fclose(opened); };
    const std::unique_ptr<std::FILE, decltype(close)> file(std::tmpfile(), close);
    if (!file || std::fputs(game_.yaml().c_str(), file.get()) < 0 ||
        std::fseek(file.get(), 0, SEEK_SET) != 0) {
      return decline("`why` cannot write a temporary file: expected room in /tmp");
    }
    Options asking = options_;
    asking.files = {fmt::format("/dev/fd/{}", fileno(file.get())), question};
    return why(asking) == exitHolds;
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
    print("Saved. To replay it: " + forShell({options_.invoked, "run", path}, options_.ascii) +
          "\n");
    return true;
  }

  void say(std::string_view sentence) const { print(wrapped(sentence, options_.width)); }

  bool decline(const std::string& reason) const {
    printError(wrapped(options_.shown("Not done: " + reason), options_.width));
    return false;
  }

  const Options& options_;
  Game game_;
};

}  // namespace
}  // namespace raft::cli::game

int raft::cli::playGame(const Options& options) { return game::Prompt(options).loop(); }
