// A game of `raftlab play`: the text of a scenario that grows with each move, and its run.
#pragma once
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cli/game/line.h"
#include "cli/options.h"

namespace raft::cli::game {

// The first line of each saved game.
inline constexpr std::string_view titleLine = "title: A game of raftlab play\n";

// Each function that returns a text returns why it is impossible, and then changes nothing. On
// success, the text is empty.
class Game {
 public:
  // Runs until the first leader is elected. `options` must outlive the game.
  explicit Game(const Options& options);
  ~Game();

  // The actions happen at one moment. Only the last may be a wait. Without one, the cluster runs
  // until it settles.
  std::string make(std::span<const Clause> actions);
  // Replaces the game by a saved one, whose moves can be undone, too.
  std::string load(const std::string& saved);
  // Takes back up to so many moves. Returns their number.
  std::uint64_t undo(std::uint64_t moves);
  // Plays the game again in silence, so that its story follows changed options.
  void replay();

  // What has happened since the last call, and its outcome in one line.
  std::string takeStory();
  std::string takeOutcome();
  // The answer to a question, about the game up to now.
  scenario::Explanation why(const scenario::Condition& asked) const;
  Time now() const { return history_.back().until; }
  // The scenario that replays the game up to now.
  std::string yaml() const { return yamlOf(history_.back(), steps_); }
  const scenario::Run& run() const;

 private:
  struct Script {
    std::uint32_t servers;
    std::uint64_t seed;
    std::size_t stepBytes = 0;  // its part of `steps_`
    Time until = {};
    std::shared_ptr<const sim::World> beforeFault = {};  // the last temporary one
  };
  struct Playback;

  static std::string yamlOf(const Script& script, std::string_view steps);
  std::string tryOut(std::span<const Clause> actions, Script& next);
  std::string addSteps(const std::vector<std::string>& steps, Script& next);

  const Options& options_;
  std::vector<Script> history_;  // after the first election, and after each move
  std::string steps_ = {};       // of all moves, as lines of YAML
  std::unique_ptr<Playback> playback_;
};

}  // namespace raft::cli::game
