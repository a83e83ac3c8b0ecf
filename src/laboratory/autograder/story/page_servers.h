// The servers and the network of a program's run, as the page shows them (page/ui/data/run.ts).
#pragma once
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "autograder/record.h"
#include "page/run_data.h"

namespace raft::autograder::story {

using page::Json;
using page::RunData;

// Follows a run event by event. For a program that reports no log, the table of logs shows the
// applied commands, with a column for each index at which a server has applied one.
class PageServers {
 public:
  explicit PageServers(const Record& record);  // which must outlive it

  void take(const Event& event);
  // Appends what has changed since the last call to the `changes` of a run.
  void addChanges(std::size_t place, std::vector<RunData::Change>& changes);
  // Whether a link was down at the last addChanges().
  bool isCut() const { return !shownDown_.empty(); }

  // Roughly how many log entries the step adds to the changes.
  std::size_t entriesChangedBy(const Step& step) const;
  // The value of `foreign` in a run.
  RunData::Foreign description() const;

 private:
  struct Server {
    const char* running = "up";
    ReportedState state = {};
    std::map<std::int64_t, std::string> applied = {};  // since the last addChanges()
    bool hasCrashed = false;                           // the server has crashed since then

    Json shown = Json::object();  // without the log and the applied commands
    ReportedState shownState = {};
    std::size_t shownColumns = 0;
  };

  void take(const Step& step);
  void take(const NetworkChange& change);
  Json patchOf(Server& server) const;
  void addApplied(Server& server, Json& patch) const;
  Json linksDown() const;

  const Record& record_;
  std::set<std::string> reportedKeys_;  // the keys of ServerState that the program ever reports
  std::vector<std::int64_t> indexes_;   // one per column of applied commands, rising
  std::vector<Server> servers_;         // [0] is n1
  std::vector<ServerSet> groups_;
  std::set<std::pair<ServerId, ServerId>> cut_;
  bool networkChanged_ = false;
  Json shownDown_ = Json::object();
};

}  // namespace raft::autograder::story
