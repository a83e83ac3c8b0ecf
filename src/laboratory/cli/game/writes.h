// Translates the usual spellings of a write into commands of the store (kv/request.h).
#pragma once
#include <string>

#include "scenario/language/parse.h"

namespace raft::cli::game {

// "x = 1", "set x to 1", "delete x". The result always has an effect on the store. A key takes the
// spelling that it has in `earlier`, unless the text is a command of the store already.
scenario::Parsed<std::string> parseWrite(const std::string& typed,
                                         const scenario::Commands& earlier);

// Those that the game has proposed so far.
scenario::Commands commandsOf(const scenario::Scenario& game);
// The key as `earlier` spells it. A new key of one letter is a capital, as in the challenge.
std::string keyAmong(const std::string& typed, const scenario::Commands& earlier);

}  // namespace raft::cli::game
