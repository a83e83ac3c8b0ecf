#include "autograder/story/phrases.h"

#include <algorithm>
#include <format>
#include <map>
#include <ranges>
#include <set>

#include <nlohmann/json.hpp>

#include "autograder/process/json_slice.h"
#include "text/text.h"
#include "trace/notation.h"

namespace raft::autograder::story {

namespace {

std::string rpcName(const Rpc& rpc) {
  switch (rpc.kind) {
    case Rpc::Kind::RequestVote: return "RequestVote";
    case Rpc::Kind::VoteResponse: return rpc.accepted ? "a vote" : "a refused vote";
    case Rpc::Kind::AppendEntries: return rpc.entries.empty() ? "a heartbeat" : "AppendEntries";
    case Rpc::Kind::AppendResponse: return rpc.accepted ? "an acknowledgement" : "a refusal";
  }
  return {};
}

std::string rpcDetails(const Rpc& rpc) {
  const std::string place = std::format("entry {} of term {}", rpc.logIndex, rpc.logTerm);
  if (rpc.kind == Rpc::Kind::RequestVote) {
    return rpc.logIndex == 0 && rpc.logTerm == 0 ? ", empty log" : ", last " + place;
  }
  if (rpc.kind != Rpc::Kind::AppendEntries) {
    return rpc.matchIndex && rpc.accepted ? std::format(", matchIndex {}", *rpc.matchIndex) : "";
  }
  const bool isAtStart = rpc.logIndex == 0 && rpc.logTerm == 0;  // another term must show
  if (rpc.entries.empty() && isAtStart && rpc.leaderCommit == 0) return ", prevLogIndex 0";
  const std::string count =
      rpc.entries.empty() ? "" : text::counted(rpc.entries.size(), "entry", "entries") + " ";
  return std::format(", {}{}, leaderCommit {}", count,
                     isAtStart ? "at the start of the log" : "after " + place, rpc.leaderCommit);
}

std::string withoutNumbers(std::string_view json) {
  std::string out;
  bool inString = false;
  for (std::size_t i = 0; i < json.size(); ++i) {
    if (json[i] == '"') inString = !inString;
    if (inString || json[i] < '0' || json[i] > '9') out += json[i];
    if (json[i] == '\\') ++i;
  }
  return out;
}

constexpr const char* typeKeys[] = {"type", "Type", "kind", "Kind", "rpc", "method", "msg_type"};

// The members of an object without their quotes: "term 1", "log [1, 2]". Its text may be cut.
std::vector<std::string> membersOf(std::string_view object) {
  std::vector<std::string> members(1);
  bool inString = false;
  int depth = 0;
  for (std::size_t i = 1; i < object.size(); ++i) {
    const char c = object[i];
    if (c == '"') {
      inString = !inString;
    } else if (inString) {
      members.back() += object.substr(i, c == '\\' ? 2 : 1);
      if (c == '\\') ++i;
    } else if (c == ',' && depth == 0) {
      members.emplace_back();
    } else if (c == ',' || c == ':') {
      members.back() += c == ',' ? ", " : " ";
    } else if (c != ' ') {
      if (c == '{' || c == '[') ++depth;
      if (c == '}' || c == ']') --depth;
      if (depth >= 0) members.back() += c;
    }
  }
  return members;
}

// The body without the `type` that names it.
std::string bodyText(std::string_view body, std::string_view name, std::uint32_t maxColumns) {
  if (!body.starts_with('{')) return excerpt(body, maxColumns);
  std::string out;
  for (const std::string& member : membersOf(body.substr(0, std::size_t{16} * maxColumns))) {
    if (member.starts_with("_rpc ")) continue;  // an adapter's own
    const auto names = [&](const char* key) { return member == std::format("{} {}", key, name); };
    if (std::ranges::none_of(typeKeys, names)) out += (out.empty() ? "" : ", ") + member;
  }
  return excerpt(out, maxColumns);
}

std::string typeIn(const nlohmann::json& body) {
  for (const char* key : typeKeys) {
    const auto value = body.find(key);
    if (value != body.end() && value->is_string()) {
      return excerpt(value->get_ref<const std::string&>(), 32);
    }
  }
  return {};
}

std::string_view lineName(const Line& line) {
  constexpr std::string_view names[] = {"send", "store", "applied", "reply", "restored"};
  return names[line.index()];
}

// "send and store": each kind once, in their order.
std::string lineNames(std::span<const Line> lines) {
  std::vector<std::string> names;
  for (const Line& line : lines) {
    if (std::ranges::count(names, lineName(line)) == 0) names.emplace_back(lineName(line));
  }
  return text::andList(names);
}

// "cut", or "set to a delay of 1 ms to 5 ms and 10 % loss".
std::string conditionOf(const trace::LinkChanged& change) {
  const trace::Link& link = change.after;
  if (link.up != change.before.up) return link.up ? "repaired" : "cut";
  std::vector<std::string> parts = {"a delay of " + trace::text(link.latencyMin)};
  if (link.latencyMax != link.latencyMin) parts[0] += " to " + trace::text(link.latencyMax);
  if (link.lossPerMillion > 0) parts.push_back(trace::percent(link.lossPerMillion) + " loss");
  if (link.duplicatePerMillion > 0) {
    parts.push_back(trace::percent(link.duplicatePerMillion) + " copies");
  }
  return "set to " + text::andList(parts);
}

using Links = std::set<std::pair<ServerId, ServerId>>;

// The subject and its verb: "The links n1 – n2 and n1 → n3 are".
std::string linksSubject(const Links& links, std::uint32_t servers) {
  if (links.size() == std::size_t{servers} * (servers - 1)) return "All links are";
  for (ServerId server : ServerSet::firstServers(servers)) {
    const auto touches = [&](auto link) { return link.first == server || link.second == server; };
    if (links.size() == std::size_t{2} * (servers - 1) && std::ranges::all_of(links, touches)) {
      return std::format("The links of {} are", nameOf(server));
    }
  }
  std::vector<std::string> names;
  for (const auto& [from, to] : links) {
    const bool both = links.contains({to, from});
    if (both && to < from) continue;
    names.push_back(std::format("{} {} {}", nameOf(from), both ? "–" : "→", nameOf(to)));
  }
  if (names.size() > 6) return std::format("{} links are", names.size());
  return names.size() == 1 ? std::format("The link {} is", names[0])
                           : std::format("The links {} are", text::andList(names));
}

}  // namespace

Time wholeMilliseconds(Time time) {
  return std::chrono::floor<std::chrono::milliseconds>(time.sinceOrigin());
}

std::string timeText(Time time) { return trace::text(wholeMilliseconds(time)); }

std::string excerpt(std::string_view bytes, std::uint32_t maxColumns) {
  // A character has at most four bytes, so the rest of a huge text need not be read.
  return text::shortened(trace::withoutControls(bytes.substr(0, std::size_t{4} * maxColumns + 4)),
                         maxColumns);
}

const Rpc* rpcOf(const SendLine& line) {
  return line.rpc && line.rpc->formatError.empty() ? &*line.rpc : nullptr;
}

std::vector<AppliedText> appliedIn(const Step& step) {
  std::vector<AppliedText> all;
  if (!step.answer.done || !step.answer.text.contains("applied")) return all;
  for (const auto part : std::views::split(step.answer.text, '\n')) {
    const std::string_view text(part);
    if (findJsonSyntaxError(text)) continue;
    const JsonMembers line{JsonSlice(text)};
    if (line["type"].string() != "applied") continue;
    const JsonSlice command = line["command"];
    all.push_back({excerpt(line["index"].text(), 24), std::string(command.text()),
                   command.isString(), command.string()});
  }
  return all;
}

Label labelOf(const SendLine& line) {
  if (const Rpc* rpc = rpcOf(line)) return {.name = rpcName(*rpc)};
  const auto body = nlohmann::json::parse(line.body, nullptr, false);
  std::string shape = withoutNumbers(line.body);
  for (const char* key : {"term", "Term"}) {
    if (const auto term = body.find(key); term != body.end() && term->is_number()) {
      shape += term->dump();
    }
  }
  const std::string type = typeIn(body);
  return {type.empty() ? "a message" : type, std::hash<std::string>{}(shape)};
}

std::string contentOf(const SendLine& line, const Label& label, std::uint32_t maxColumns) {
  const Rpc* rpc = rpcOf(line);
  const std::string content = rpc ? std::format("term {}{}", rpc->term, rpcDetails(*rpc))
                                  : bodyText(line.body, label.name, maxColumns);
  return content.empty() ? "" : " (" + content + ")";
}

std::string contentPatternOf(const SendLine& line, const Label& label, std::uint32_t maxColumns) {
  const Rpc* rpc = rpcOf(line);
  if (!rpc)
    return withoutDigits(label.name) + '\n' +
           withoutDigits(bodyText(line.body, label.name, maxColumns));
  const bool isFirstHeartbeat =
      rpc->entries.empty() && rpc->logIndex == 0 && rpc->leaderCommit == 0;
  return std::format("{} {} {} {} {} {}", static_cast<int>(rpc->kind), rpc->accepted,
                     rpc->accepted && rpc->matchIndex, rpc->logIndex == 0,
                     std::min<std::size_t>(rpc->entries.size(), 2), isFirstHeartbeat);
}

std::string withoutDigits(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool isDigit = text[i] >= '0' && text[i] <= '9';
    if (!isDigit || (i > 0 && text[i - 1] == 'n')) out += text[i];
  }
  return out;
}

std::string entriesAfter(const Terms& log, std::size_t skipped) {
  constexpr std::size_t maxRuns = 6;
  std::vector<std::string> runs;  // each run has the entries of one term
  for (std::size_t i = skipped; i < log.size() && runs.size() <= maxRuns; ++i) {
    if (i != skipped && log[i] == log[i - 1]) continue;
    runs.push_back(runs.size() == maxRuns ? "others" : std::to_string(log[i]));
  }
  const std::string terms = (runs.size() == 1 ? "term " : "terms ") + text::andList(runs);
  return skipped + 1 == log.size()
             ? std::format("entry {} of {}", log.size(), terms)
             : std::format("entries {} to {} of {}", skipped + 1, log.size(), terms);
}

std::size_t commonEntries(const ReportedState& one, const ReportedState& other) {
  if (!one.log || !other.log) return 0;
  if (one.log == other.log) return one.log->size();
  return static_cast<std::size_t>(std::ranges::mismatch(*one.log, *other.log).in1 -
                                  one.log->begin());
}

std::string_view roleText(RoleName role) {
  return role == RoleName::Leader      ? "leader"
         : role == RoleName::Candidate ? "candidate"
                                       : "follower";
}

std::string stateText(const ReportedState& state) {
  std::string out;
  if (state.role) out += std::format(" as a {}", roleText(*state.role));
  if (state.term) out += std::format(" in term {}", *state.term);
  std::vector<std::string> has;
  if (state.votedFor) {
    has.push_back(*state.votedFor == 0 ? "no vote" : "a vote for " + nameOf(*state.votedFor));
  }
  const std::uint64_t covered = state.snapshotIndex.value_or(0);
  if (covered != 0) has.push_back(std::format("a snapshot up to entry {}", covered));
  if (state.log) {
    has.push_back(state.log->size() <= covered ? "an empty log"
                                               : entriesAfter(*state.log, covered));
  }
  return has.empty() ? out : out + " with " + text::andList(has);
}

std::string crashPointText(const Step& step) {
  const std::span<const Line> lines = step.answer.lines;
  const std::size_t kept = std::min(step.linesBeforeCrash.value_or(0), lines.size());
  if (lines.empty()) return "before its end";
  if (kept == 0) return "before its " + lineNames(lines);
  std::string after = "after its " + lineNames(lines.first(kept));
  if (kept == lines.size()) return after;
  const auto isLikeNext = [&](const Line& line) { return line.index() == lines[kept].index(); };
  const bool again = std::ranges::any_of(lines.first(kept), isLikeNext);
  return after + (again ? ", before its next " : ", before its ") +
         std::string(lineName(lines[kept]));
}

std::string linksText(std::span<const trace::LinkChanged> changes, std::uint32_t servers) {
  // The last setting of each link holds.
  std::map<std::tuple<ServerId, ServerId, bool>, std::string> latest;
  for (const trace::LinkChanged& change : changes) {
    if (change.from == change.to) continue;
    latest[{change.from, change.to, change.before.up != change.after.up}] = conditionOf(change);
  }
  std::map<std::string, Links> byCondition;
  for (const auto& [link, condition] : latest) {
    byCondition[condition].emplace(std::get<0>(link), std::get<1>(link));
  }
  std::string out;
  for (const auto& [condition, links] : byCondition) {
    out += std::format("{}{} {}", out.empty() ? "" : ". ", linksSubject(links, servers), condition);
  }
  return out.empty() ? "The network changes" : out;
}

std::string partitionText(const trace::Partitioned& partition) {
  if (partition.groups.size() == 1) return "The partition ends";
  std::string out = "The network is partitioned:";
  for (const ServerSet& group : partition.groups) {
    if (&group != partition.groups.data()) out += " |";
    for (ServerId server : group) out += " " + nameOf(server);
  }
  return out;
}

}  // namespace raft::autograder::story
