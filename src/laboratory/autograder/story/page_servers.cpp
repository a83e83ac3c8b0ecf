#include "autograder/story/page_servers.h"

#include <algorithm>
#include <format>

#include "autograder/limits.h"
#include "autograder/story/phrases.h"

namespace raft::autograder::story {

namespace {

constexpr int unknownTerm = -1;  // the page's value for a term that is not reported

std::size_t shownLength(const ReportedState& state) {
  return state.log ? std::min(state.log->size(), maxPageLogEntries) : 0;
}

Json logPatch(const ReportedState& before, const ReportedState& after) {
  Json patch = Json::object();
  const std::size_t length = shownLength(after);
  for (std::size_t i = commonEntries(before, after); i < std::max(shownLength(before), length);
       ++i) {
    patch[std::to_string(i + 1)] = i < length ? Json{{"term", (*after.log)[i]}} : Json();
  }
  return patch;
}

}  // namespace

PageServers::PageServers(const Record& record)
    : record_(record), servers_(record.servers), groups_{ServerSet::firstServers(record.servers)} {
  std::set<std::int64_t> indexes;
  for (const Event& event : record.events) {
    const Step* step = std::get_if<Step>(&event.what);
    if (!step) continue;
    if (step->after.role) reportedKeys_.insert("role");
    if (step->after.term) reportedKeys_.insert("currentTerm");
    if (step->after.votedFor) reportedKeys_.insert("votedFor");
    if (step->after.log) reportedKeys_.insert("log");
    if (step->after.committed) reportedKeys_.insert("commitIndex");
    for (const Line& line : step->answer.lines) {
      if (const auto* applied = std::get_if<AppliedLine>(&line)) indexes.insert(applied->index);
    }
  }
  indexes_.assign(indexes.begin(), indexes.end());
  indexes_.resize(std::min(indexes_.size(), maxPageLogEntries));
}

void PageServers::take(const Event& event) {
  if (const auto* step = std::get_if<Step>(&event.what)) {
    take(*step);
  } else if (const auto* change = std::get_if<NetworkChange>(&event.what)) {
    take(*change);
  } else if (const auto* stop = std::get_if<Stop>(&event.what)) {
    servers_[stop->server.value - 1].running = "paused";
  } else if (const auto* resume = std::get_if<Resume>(&event.what)) {
    servers_[resume->server.value - 1].running = "up";
  } else if (const auto* crash = std::get_if<Crash>(&event.what)) {
    Server& server = servers_[crash->server.value - 1];
    server.running = "down";
    server.applied.clear();
    server.hasCrashed = true;
  }
}

void PageServers::take(const Step& step) {
  Server& server = servers_[step.server.value - 1];
  server.running = "up";
  server.state = step.linesBeforeCrash || !step.answer.done ? step.before : step.after;
  for (const Line& line : step.effectiveLines()) {
    if (const auto* applied = std::get_if<AppliedLine>(&line)) {
      server.applied[applied->index] = excerpt(applied->command, 40);
    }
  }
}

void PageServers::take(const NetworkChange& change) {
  networkChanged_ = true;
  if (const auto* partition = std::get_if<trace::Partitioned>(&change)) {
    groups_ = partition->groups;
  } else if (const auto* link = std::get_if<trace::LinkChanged>(&change)) {
    cut_.erase({link->from, link->to});
    if (!link->after.up) cut_.emplace(link->from, link->to);
  } else {
    groups_ = {ServerSet::firstServers(record_.servers)};
    cut_.clear();
  }
}

void PageServers::addChanges(std::size_t place, std::vector<RunData::Change>& changes) {
  for (const ServerId id : ServerSet::firstServers(record_.servers)) {
    Server& server = servers_[id.value - 1];
    if (std::exchange(server.hasCrashed, false)) {
      Json gone = {{"machine", nullptr}};
      if (std::exchange(server.shownColumns, 0) > 0) gone["log"] = nullptr;
      changes.push_back({place, id, gone});
    }
    Json patch = patchOf(server);
    if (!patch.empty()) changes.push_back({place, id, patch});
  }
  if (!std::exchange(networkChanged_, false)) return;
  Json down = linksDown();
  Json patch = page::patchOf(shownDown_, down);
  if (!patch.empty()) changes.push_back({place, 0, {{"down", std::move(patch)}}});
  shownDown_ = std::move(down);
}

Json PageServers::patchOf(Server& server) const {
  const ReportedState& state = server.state;
  Json now = {{"running", server.running},
              {"role", state.role ? roleText(*state.role) : "server"},
              {"currentTerm", state.term ? Json(*state.term) : Json(unknownTerm)},
              {"commitIndex", state.committed.value_or(0)},
              {"lastApplied", 0},
              {"configuration", "{}"}};
  if (state.votedFor && *state.votedFor != 0) now["votedFor"] = nameOf(*state.votedFor);
  Json patch = page::patchOf(server.shown, now);
  if (Json log = logPatch(server.shownState, state); !log.empty()) patch["log"] = std::move(log);
  addApplied(server, patch);
  server.shown = std::move(now);
  server.shownState = state;
  return patch;
}

void PageServers::addApplied(Server& server, Json& patch) const {
  for (const auto& [index, command] : std::exchange(server.applied, {})) {
    const auto at = std::ranges::lower_bound(indexes_, index);
    if (at == indexes_.end()) break;
    patch["machine"][std::format("{}: {}", index, command)] = true;
    if (reportedKeys_.contains("log")) continue;
    const auto column = static_cast<std::size_t>(at - indexes_.begin()) + 1;
    // The page's logs have no gaps, so an index that a server skips gets an entry without a text.
    while (server.shownColumns < column) {
      patch["log"][std::to_string(++server.shownColumns)] = {{"term", unknownTerm}};
    }
    patch["log"][std::to_string(column)] = {{"term", unknownTerm}, {"text", command}};
  }
}

Json PageServers::linksDown() const {
  Json down = Json::object();
  const ServerSet all = ServerSet::firstServers(record_.servers);
  for (ServerId from : all) {
    for (ServerId to : all) {
      const bool together = std::ranges::any_of(groups_, [&](const ServerSet& group) {
        return group.contains(from) && group.contains(to);
      });
      if (from != to && (!together || cut_.contains({from, to}))) {
        down[nameOf(from)][nameOf(to)] = true;
      }
    }
  }
  return down;
}

std::size_t PageServers::entriesChangedBy(const Step& step) const {
  const std::size_t longest = std::max(shownLength(step.before), shownLength(step.after));
  const bool fillsGaps = step.cause == Step::Cause::Restart && !reportedKeys_.contains("log");
  return longest - std::min(longest, commonEntries(step.before, step.after)) +
         step.answer.lines.size() - step.sent.size() + (fillsGaps ? indexes_.size() : 0);
}

RunData::Foreign PageServers::description() const {
  RunData::Foreign out = {.told = {reportedKeys_.begin(), reportedKeys_.end()}};
  if (reportedKeys_.contains("log")) return out;
  std::vector<std::string>& indexes = out.indexes.emplace();
  for (const std::int64_t index : indexes_) indexes.push_back(std::to_string(index));
  return out;
}

}  // namespace raft::autograder::story
