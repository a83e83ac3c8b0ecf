// Plays scenarios one after another, and prints them as stories, as JSON lines or in short.
#pragma once
#include <functional>
#include <string>
#include <vector>

#include "cli/play.h"

namespace raft::cli {

// The scenario's title, or its path if it has none.
std::string titleOf(const Loaded& loaded);
// The outcome without the story.
std::string inShort(const Loaded& loaded, const Outcome& outcome, const Options& options);
// Prints each run in the form that `options` choose, then a summary. Returns the exit code.
int playAll(const std::vector<Loaded>& scenarios, const Options& options,
            const std::function<void(const Loaded&, const Outcome&)>& afterEach = {});

}  // namespace raft::cli
