// `raftlab demo`: three short stories for somebody who is new to Raft, and what to try next.
#include <algorithm>
#include <filesystem>
#include <string>
#include <system_error>

#include <fmt/format.h>

#include "cli/load.h"
#include "cli/options.h"

namespace raft::cli {
namespace {

constexpr const char* introduction =
    "Raft keeps the same log of commands on several servers, so that a service survives the "
    "failure of some. One server leads. If the others hear nothing from it for a random time, they "
    "elect a new one. (§ cites the Raft paper.)";

// The tutorial of this installation, or of the checkout that the scenarios belong to.
std::string tutorial() {
  namespace fs = std::filesystem;
  const fs::path page = "docs/tutorial.md";
  const fs::path above = shippedFolder("scenarios").parent_path();
  for (const fs::path& file : {above / page, above.parent_path() / "doc/raftlab" / page}) {
    std::error_code error;
    if (fs::equivalent(file, page, error)) break;
    if (fs::exists(file, error)) return file.string();
  }
  return page.string();
}

std::string nextSteps(const Options& options) {
  return fmt::format(
      "Next, break a cluster in your browser, read another story, or ask why:\n"
      "  {0} lab\n"
      "  {0} run partitions/minority-leader\n"
      "  {0} why 3-leader-failure --at 250ms \"SetX=11 is committed\"\n"
      "Or follow the tutorial: {1}\n",
      forShell({options.invoked}), printable(tutorial()));
}

}  // namespace

int demo(const Options& options) {
  Options all = options;
  all.files = {(shippedScenarios() / "challenge").string()};
  all.abridged = true;
  if (!options.html.empty()) return run(all);
  if (findFiles(all.files).missing != 0) return exitBadInput;
  print(wrapped(options.shown(introduction), std::min(options.width, 100U)) + "\n");
  const int code = run(all);
  if (code == exitHolds) print("\n" + nextSteps(options));
  return code;
}

}  // namespace raft::cli
