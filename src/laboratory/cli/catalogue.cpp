// `raftlab list` and `raftlab show`: the scenarios that ship.
#include <algorithm>
#include <format>
#include <ranges>

#include "cli/json_line.h"
#include "cli/load.h"
#include "cli/options.h"

namespace raft::cli {

int show(const Options& options) {
  if (options.files.size() != 1) return refuse("show needs one name from `raftlab list`");
  const std::vector<std::string> file = findOne(options.files);
  if (file.empty()) return exitBadInput;
  const std::optional<std::string> text = readFile(file[0], mostOfAScenario);
  if (text) print(*text);
  return text ? exitHolds : exitBadInput;
}

int list(const Options& options) {
  const ShippedFiles files = shippedFiles();
  if (files.empty()) {
    return refuse("there are no scenarios in {} (RAFTLAB_SCENARIOS names another directory)",
                  shippedScenarios().string());
  }
  const std::size_t longest =
      std::ranges::max(files | std::views::keys, {}, &std::string::size).size();
  int code = exitHolds;
  for (const auto& [name, file] : files) {
    const std::vector<Loaded> loaded = loadAll({file});
    if (loaded.empty()) code = exitBadInput;
    for (const Loaded& each : loaded) {
      if (options.json) {
        printJson({{"name", name}, {"title", each.scenario.title}, {"file", file}});
      } else {
        print(std::format("{:<{}}  {}\n", name, longest, printable(each.scenario.title)));
      }
    }
  }
  return code;
}

}  // namespace raft::cli
