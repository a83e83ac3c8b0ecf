// The lab: a page that runs scenarios in any browser.

#include <algorithm>
#include <format>
#include <optional>

#include <nlohmann/json.hpp>

#include "cli/browser.h"
#include "cli/load.h"
#include "cli/options.h"
#include "page/html.h"

namespace raft::cli {
namespace {

using Json = nlohmann::ordered_json;

// The lab that the build has put beside the shipped scenarios. Nothing if a part is missing.
std::optional<page::Lab> builtLab() {
  const std::filesystem::path folder = shippedFolder("lab");
  for (const char* part : {"start.js", "page.js", "hashes", "worker.js", "core.wasm"}) {
    std::error_code error;
    if (!std::filesystem::exists(folder / part, error)) return std::nullopt;
  }
  const auto contents = [&](const char* name) {
    return readFile((folder / name).string()).value_or("");
  };
  return page::Lab{.start = contents("start.js"),
                   .page = contents("page.js"),
                   .hashes = contents("hashes"),
                   .worker = contents("worker.js"),
                   .core = contents("core.wasm")};
}

void add(Json& all, const Loaded& loaded, const std::string& name) {
  const std::string& title = loaded.scenario.title;
  all.push_back({{"path", name}, {"title", title.empty() ? name : title}, {"text", loaded.text}});
}

// The requested scenarios, then all shipped ones.
std::string scenariosOf(const std::vector<Loaded>& asked) {
  Json all = Json::array();
  for (const Loaded& each : asked) add(all, each, each.path);
  for (const auto& [name, file] : shippedFiles()) {
    for (const Loaded& each : loadAll({file})) {
      const auto same = [&](const Loaded& other) { return other.text == each.text; };
      if (std::ranges::none_of(asked, same)) add(all, each, name);
    }
  }
  return Json{{"scenarios", all}}.dump(-1, ' ', false, Json::error_handler_t::replace);
}

}  // namespace

int lab(const Options& options) {
  if (!options.submissions.empty()) return checkLessons(options);
  const Found found = findFiles(options.files);
  const std::vector<Loaded> scenarios = loadAll(found.files);
  if (found.missing != 0 || scenarios.size() != found.files.size()) return exitBadInput;
  const std::optional<page::Lab> lab = builtLab();
  if (!lab) {
    return refuse(
        "this program was built without the lab: {} is missing or incomplete. In a checkout of "
        "Raftlab, `./raftlab lab` builds and opens it. To install it, run `./dev lab` there, then "
        "install again (docs/installing.md)",
        shippedFolder("lab").string());
  }
  const bool opens = options.html.empty();
  const std::optional<std::string> path = opens ? privatePath("lab.html") : options.html;
  if (!path) return exitBadInput;
  const std::string html = page::htmlOf("Raftlab", scenariosOf(scenarios), *lab);
  if (!writeFile(*path, html)) return exitBadInput;
  const bool opened = opens && openInBrowser(*path);
  print(std::format("{}: {} KB; {}\n", printable(*path), (html.size() + 1023) / 1024,
                    opened ? "a browser opens it" : "open it in a browser"));
  return exitHolds;
}

}  // namespace raft::cli
