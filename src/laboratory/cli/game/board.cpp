#include "cli/game/board.h"

#include <algorithm>
#include <format>
#include <map>
#include <utility>
#include <vector>

#include "cli/game/servers.h"
#include "raft/quorum.h"
#include "scenario/yaml.h"
#include "text/text.h"

namespace raft::cli::game {
namespace board {
namespace {

constexpr std::uint32_t longestCommand = 14;  // in a log's cell

std::string padded(const std::string& text, std::uint32_t width) {
  return text + std::string(width - std::min(width, text::columns(text)), ' ');
}

std::string networkText(const scenario::Run& run) {
  const sim::World& world = run.world();
  const sim::Network& network = world.network();
  std::vector<std::string> groups;
  std::vector<std::string> cuts;
  for (const ServerId from : allServers(world)) {
    if (*network.groupOf(from).begin() == from)
      groups.push_back(run.names().of(network.groupOf(from)));
    for (const ServerId to : allServers(world) - ServerSet{from}) {
      const bool isBoth = !network.link(to, from).up;
      if (network.link(from, to).up || (isBoth && to < from)) continue;
      cuts.push_back(run.names().of(from) + (isBoth ? " <-> " : " -> ") + run.names().of(to));
    }
  }
  std::vector<std::string> parts;
  if (groups.size() > 1)
    parts.push_back(std::format("the partition {}", text::joined(groups, " | ")));
  if (!cuts.empty()) parts.push_back("cuts at " + text::andList(cuts));
  return parts.empty() ? "" : std::format(", with {}", text::joined(parts, " and "));
}

const char* roleText(const sim::World& world, ServerId id) {
  if (!world.isUp(id)) return "stopped";
  if (world.isPaused(id)) return "paused";
  if (world.server(id).isLeader()) return "leader";
  return world.server(id).is<Candidate>() ? "candidate" : "follower";
}

std::string valuesText(const sim::World& world, ServerId id) {
  if (!world.isUp(id)) return "-";
  std::vector<std::string> values;
  scenario::storeOf(world, id)->values().each([&](const Command& key, const Command& value) {
    values.push_back(trace::commandText(key) + "=" +
                     trace::commandText(std::string_view(kv::word(value.bytes())), longestCommand));
  });
  return values.empty() ? "none" : text::joined(values, " ");
}

// A stopped server has only its disk.
const Log& logOf(const sim::World& world, ServerId id) {
  return world.isUp(id) ? world.server(id).log : world.disk(id).log;
}

class Logs {
 public:
  explicit Logs(const scenario::Run& run) : run_(run) {}

  std::string text(const ServerSet& shown, std::uint32_t width) const {
    const std::map<Index, std::uint32_t> columns = columnsFor(width);
    if (columns.empty()) return "  The logs are empty.\n";
    std::string out = "  server  log\n";
    for (const ServerId id : shown) {
      std::string row = "  " + padded(run_.names().of(id), nameColumns - 2);
      Index before = 0;
      for (const auto& [index, its] : columns) {
        const bool isLonger = logOf(world_, id).lastIndex() > before;
        if (index != before + 1) row += isLonger ? "...  " : "     ";
        row += padded(cell(id, index), its);
        before = index;
      }
      if (logOf(world_, id).lastIndex() == Index{0}) row = row.substr(0, nameColumns) + "empty";
      out += row.substr(0, row.find_last_not_of(' ') + 1) + "\n";
    }
    const bool conflict =
        !those(shown, [&](ServerId id) { return conflicts(id, differsAt(id)); }).empty();
    return conflict ? out + "  ! differs from the log of " + run_.names().of(authority_) + "\n"
                    : out;
  }

 private:
  static constexpr std::uint32_t nameColumns = 10;
  static constexpr std::uint32_t gapColumns = 5;

  Index differsAt(ServerId id) const {
    return firstDifference(logOf(world_, id), logOf(world_, authority_));
  }
  bool conflicts(ServerId id, Index index) const {
    return differsAt(id) <= index && index <= logOf(world_, id).lastIndex();
  }
  std::string cell(ServerId id, Index index) const {
    const Log& log = logOf(world_, id);
    if (index > log.lastIndex()) return "";
    if (index <= log.baseIndex()) return "in snapshot";
    const Entry& entry = log[index];
    const std::string meaning = entry.type == EntryType::Command
                                    ? trace::commandText(entry.command, longestCommand)
                                    : trace::entryMeaning(entry);
    return std::format("{} ({}){}", trace::entryText(index, entry.term), meaning,
                       conflicts(id, index) ? "!" : "");
  }
  // The indexes that fit, with their widths. The ends of the logs and their first differences go
  // first, and then the latest other entries.
  std::map<Index, std::uint32_t> columnsFor(std::uint32_t width) const {
    Index last = 0;
    for (const ServerId id : all_) last = std::max(last, logOf(world_, id).lastIndex());
    std::vector<Index> wanted = {last};
    for (const ServerId id : all_) wanted.push_back(logOf(world_, id).lastIndex());
    for (const ServerId id : all_) wanted.push_back(std::min(differsAt(id), last));
    for (Index i = last; i > Index{0} && last.value - i.value < width; i = i - 1)
      wanted.push_back(i);
    std::map<Index, std::uint32_t> columns;
    for (const Index index : wanted) {
      if (index == Index{0} || columns.contains(index)) continue;
      for (const ServerId id : all_)
        columns[index] = std::max(columns[index], text::columns(cell(id, index)) + 2);
      if (columns.size() == 1 || widthOf(columns) <= width) continue;
      columns.erase(index);
      break;
    }
    return columns;
  }
  static std::uint32_t widthOf(const std::map<Index, std::uint32_t>& columns) {
    std::uint32_t sum = nameColumns - 2;  // the last cell needs no blanks after it
    for (const auto& [index, its] : columns)
      sum += its + (index == Index{1} || columns.contains(index - 1) ? 0 : gapColumns);
    return sum;
  }

  const scenario::Run& run_;
  const sim::World& world_ = run_.world();
  const ServerSet all_ = allServers(world_);
  const ServerId authority_ = explain::authority(run_.view());
};

// Why none of the servers has applied the last committed write of the key. Empty if one has.
std::string whyUnapplied(const std::string& key, const ServerSet& servers,
                         const scenario::Run& run) {
  const explain::View view = run.view();
  const sim::World& world = run.world();
  const Log& log = *view.committed;
  Index index = log.lastIndex();
  while (index > log.baseIndex() && !scenario::writesKey(log[index].command, key))
    index = index - 1;
  const auto hasApplied = [&](ServerId id) { return view[id].lastApplied >= index; };
  if (index == log.baseIndex() || servers.empty() || !those(servers, hasApplied).empty()) return {};
  const std::string command = trace::commandText(log[index].command);
  const ServerSet holders = those(view.all(), [&](ServerId id) {
    return index <= logOf(world, id).baseIndex() ||
           logOf(world, id).matches(index, log[index].term);
  });
  if (holders.empty()) return command + " was committed, but no disk has it any more.";
  const std::string kept =
      view.phrase("% is committed, and % {has|have} it on disk. ", command, holders);
  const std::optional<ServerId> leader = world.leader();
  if (leader && view[*leader].commitIndex >= index)
    return kept + view.phrase("% {has|have} yet to hear that from leader %.", servers, *leader);
  const std::string forgotten = kept +
                                "But a server applies only what it knows to be committed, and a "
                                "crash erases its commit index and values. ";
  if (!leader) return forgotten + "Only a leader can tell it again, and there is none.";
  const bool hasOwnEntry = view[*leader].log.lastTerm() == view[*leader].currentTerm;
  return forgotten +
         view.phrase("Leader % finds out when it commits an entry of its own term (§5.4.2). %",
                     *leader,
                     hasOwnEntry ? "That entry still waits for a majority."
                                 : "Try any command, such as: send hello");
}

}  // namespace
}  // namespace board

std::string statusOf(const scenario::Run& run, const ServerSet& shown, Time now,
                     std::uint32_t width) {
  using namespace board;
  const sim::World& world = run.world();
  const bool isWide = width >= 70;
  std::string out =
      text::wrapped(std::format("At {}{}:", scenario::durationText(now), networkText(run)), width);
  const auto addRow = [&](const std::string& name, const char* role, const std::string& term,
                          const std::string& vote, const std::string& commit,
                          const std::string& values) {
    const std::string cells = std::format("  {:<6}  {:<9}  {:<4}  {:<{}}  {:<{}}  ", name, role,
                                          term, vote, isWide ? 9 : 6, commit, isWide ? 12 : 6);
    const std::uint32_t indent = text::columns(cells);
    const std::uint32_t room = std::max(width, indent + 6) - indent;
    std::string lead = cells;
    for (const std::string& line : text::linesOf(values, room))
      out += std::exchange(lead, std::string(indent, ' ')) + text::shortened(line, room) + "\n";
  };
  addRow("server", "role", "term", isWide ? "voted for" : "vote",
         isWide ? "commit index" : "commit", "values");
  for (const ServerId id : shown) {
    const Server& server = world.server(id);
    const auto [term, vote] = world.isUp(id)
                                  ? std::pair(server.currentTerm, server.votedFor)
                                  : std::pair(world.disk(id).currentTerm, world.disk(id).votedFor);
    addRow(run.names().of(id), roleText(world, id), std::to_string(term.value),
           run.names().of(vote), world.isUp(id) ? std::to_string(server.commitIndex.value) : "-",
           valuesText(world, id));
  }
  return out + Logs(run).text(shown, width);
}

std::string valuesOf(const std::string& key, const ServerSet& shown, const scenario::Run& run) {
  const sim::World& world = run.world();
  const ServerId authority = explain::authority(run.view());
  const ServerSet up = those(shown, [&](ServerId id) { return world.isUp(id); });
  const auto valueAt = [&](ServerId id) {
    const Command* value = scenario::storeOf(world, id)->find(std::string_view(key));
    return value != nullptr ? "is " + kv::word(value->bytes()) : "has no value";
  };
  std::vector<std::string> parts;
  for (ServerSet left = up; !left.empty();) {
    const std::string value = valueAt(left.contains(authority) ? authority : *left.begin());
    const ServerSet alike = those(left, [&](ServerId id) { return valueAt(id) == value; });
    parts.push_back(std::format("{} on {}", value, run.names().of(alike)));
    left = left - alike;
  }
  std::vector<std::string> sentences;
  if (!up.empty()) sentences.push_back(std::format("{} {}.", key, text::joined(parts, ", but ")));
  if (const ServerSet down = shown - up; !down.empty())
    sentences.push_back(trace::Phrase(run.names())("% {is|are} stopped.", down));
  if (std::string why = board::whyUnapplied(key, up, run); !why.empty())
    sentences.push_back(std::move(why));
  return text::joined(sentences, " ");
}

}  // namespace raft::cli::game
