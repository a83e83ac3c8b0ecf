// A game of `raftlab play`: the text of a scenario that grows with each move, and its run.
#pragma once
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "cli/game/move.h"
#include "cli/options.h"

namespace raft::cli::game {

// The first line of each saved game.
inline constexpr std::string_view titleLine = "title: A game of raftlab play\n";

class Game {
 public:
  // Runs until the first leader is elected. `options` must outlive the game.
  explicit Game(const Options& options);
  ~Game();

  // Returns why the move is impossible, and then changes nothing. Otherwise returns an empty text.
  std::string make(const Move& move);
  // Takes back the last move. Returns false if there is none.
  bool undo();

  // What has happened since the last call.
  std::string takeStory();
  // A table with a line for each server.
  std::string status() const;
  // The scenario that replays the game up to now.
  std::string yaml() const { return yamlOf(history_.back()); }
  const scenario::Run& run() const;

 private:
  struct Script {
    std::string steps = {};  // as lines of YAML
    Time until = {};
  };
  struct Playback;

  std::string yamlOf(const Script& script) const;

  const Options& options_;
  std::vector<Script> history_;  // after the first election, and after each move
  std::unique_ptr<Playback> playback_;
};

}  // namespace raft::cli::game
