#include "serve/admin/status_text.h"

#include <algorithm>
#include <array>
#include <format>

#include "node/event.h"
#include "serve/advertised.h"
#include "serve/json.h"
#include "text/text.h"

namespace raft::serve {
namespace {

using StatusRow = std::array<std::string, 9>;

std::string clusterName(const Status& status) { return std::format("{:016x}", status.cluster); }

// "2", or "2, held at 1".
std::string knownVersionText(const MemberStatus& member) {
  if (!member.knownVersion) return "-";
  const MachineVersion known = *member.knownVersion;
  const MachineVersion allowed = member.allowedVersion.value_or(known);
  return allowed < known ? std::format("{}, held at {}", known.value, allowed.value)
                         : std::to_string(known.value);
}

std::string versionLine(const Status& status) {
  const std::string why = whyVersionIsLower(status);
  const bool isHoldLate = std::ranges::any_of(status.members, [&](const MemberStatus& each) {
    return each.allowedVersion < each.knownVersion && each.allowedVersion < status.version;
  });
  return std::format("Version {} is in force.{}{}{}\n", status.version.value,
                     why.empty() ? "" : " ", text::printable(why),
                     isHoldLate ? " A lower --max-version cannot undo that." : "");
}

std::string toleranceLine(const Status& status) {
  std::string line = std::format("The cluster tolerates {} more {}.", status.failureTolerance,
                                 status.failureTolerance == 1 ? "failure" : "failures");
  for (const MemberStatus& member : status.members) {
    if (member.health != MemberHealth::Healthy)
      line += " " + node::sentenceOf(member.id, member.health);
  }
  return line + "\n";
}

double lagSeconds(Duration lag) { return std::chrono::duration<double>(lag).count(); }

std::string standbyLines(const Status& status) {
  std::string lines;
  for (const MemberStatus& member : status.members) {
    if (!member.isStandby) continue;
    lines +=
        std::format("Standby {} lags by {}.\n", member.id.value,
                    member.lagTime ? std::format("at most {:.1f} s", lagSeconds(*member.lagTime))
                                   : "an unknown time");
  }
  return lines;
}

std::string priorityLine(const Status& status) {
  std::string line;
  for (const MemberStatus& member : status.members) {
    if (member.priority == 0) continue;
    line += std::format("{}member {} has {}", line.empty() ? "Priorities: " : ", ", member.id.value,
                        member.priority);
  }
  if (status.isPriorityOverruled)
    line += ". A transfer has overruled them until the next transfer or election";
  return line.empty() ? line : line + ".\n";
}

const char* healthName(MemberHealth health) {
  switch (health) {
    case MemberHealth::Healthy: break;
    case MemberHealth::Silent: return "silent";
    case MemberHealth::CannotWrite: return "cannotWrite";
    case MemberHealth::DiskStalled: return "diskStalled";
    case MemberHealth::Diverged: return "diverged";
    case MemberHealth::DiskFull: return "diskFull";
    case MemberHealth::FilesLost: return "filesLost";
    case MemberHealth::Lagging: return "lagging";
  }
  return "healthy";
}

StatusRow statusRowOf(const MemberStatus& member) {
  const std::string clients = advertisedBy(member).clients;
  StatusRow row = {std::to_string(member.id.value),
                   text::printable(member.address),
                   member.answers ? "answers" : "no answer",
                   "-",
                   member.lag ? std::to_string(*member.lag) : "unknown",
                   "-",
                   "-",
                   knownVersionText(member),
                   clients.empty() ? "-" : clients};
  if (const std::optional<MemberReport>& report = member.report) {
    row[2] =
        member.isVoter || report->role == RoleName::Leader ? roleName(report->role) : "learner";
    if (member.isStandby) row[2] = "standby";
    row[3] = std::to_string(report->term.value);
    row[5] = formatBytes(report->diskBytes);
    row[6] = formatBytes(report->freeBytes);
  }
  if (member.hasDiverged) row[2] = "wrong";
  return row;
}

std::string tableOfMembers(const std::vector<MemberStatus>& members) {
  std::vector<StatusRow> rows = {
      {"member", "address", "role", "term", "lag", "disk", "free", "supports", "clients"}};
  for (const MemberStatus& member : members) rows.push_back(statusRowOf(member));
  std::array<std::size_t, std::tuple_size_v<StatusRow>> widths = {};
  for (const StatusRow& row : rows) {
    for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  }
  std::string table;
  for (const StatusRow& row : rows) {
    for (std::size_t i = 0; i + 1 < row.size(); ++i) {
      table += std::format("{:<{}}  ", row[i], widths[i]);
    }
    table += row.back() + "\n";
  }
  return table;
}

Json versionOrNull(std::optional<MachineVersion> version) {
  return version ? Json(version->value) : Json();
}

void addDetails(Json& json, const MemberStatus& member) {
  const AdvertisedAddresses addresses = advertisedBy(member);
  json["clientAddress"] = addresses.clients.empty() ? Json() : Json(addresses.clients);
  json["httpAddress"] = addresses.http.empty() ? Json() : Json(addresses.http);
  for (const char* key : {"commitIndex", "lastIndex", "newestTerms"}) json[key] = nullptr;
  if (!member.details) return;
  json["commitIndex"] = member.details->commitIndex.value;
  json["lastIndex"] = member.details->lastIndex.value;
  Json& terms = json["newestTerms"] = Json::array();
  for (const Term term : member.details->newestTerms) terms.push_back(term.value);
}

Json jsonOfMember(const MemberStatus& member) {
  Json json = {{"id", member.id.value},
               {"address", member.address},
               {"voter", member.isVoter},
               {"answers", member.answers}};
  for (const char* key : {"role", "term", "lag", "applied", "diskBytes", "freeBytes", "problem"}) {
    json[key] = nullptr;
  }
  if (member.lag) json["lag"] = *member.lag;
  if (const std::optional<MemberReport>& report = member.report) {
    json["role"] = roleName(report->role);
    json["term"] = report->term.value;
    json["applied"] = report->lastApplied.value;
    json["diskBytes"] = report->diskBytes;
    json["freeBytes"] = report->freeBytes;
    if (!report->problem.empty()) json["problem"] = report->problem;
  }
  json["knownVersion"] = versionOrNull(member.knownVersion);
  json["allowedVersion"] = versionOrNull(member.allowedVersion);
  json["diverged"] = member.hasDiverged;
  addDetails(json, member);
  json["health"] = healthName(member.health);
  json["standby"] = member.isStandby;
  json["priority"] = member.priority;
  json["lagSeconds"] = member.lagTime ? Json(lagSeconds(*member.lagTime)) : Json();
  return json;
}

// The problem, and then each other alarm. A line break precedes each.
std::string troubleLines(const Status& status) {
  std::string lines = status.problem.empty() ? "" : "\n" + text::printable(status.problem);
  for (const Alarm& alarm : status.alarms) {
    if (alarm.message != status.problem) lines += "\n" + text::printable(alarm.message);
  }
  return lines;
}

}  // namespace

std::string statusAsText(const Status& status) {
  if (status.members.empty()) return text::printable(status.problem) + "\n";
  std::string out =
      std::format("This is member {} of cluster {}.", status.id.value, clusterName(status));
  if (const std::optional<ServerId> leader = answeringLeader(status)) {
    out += std::format(" Member {} leads term {}.", leader->value, status.term.value);
  }
  out += troubleLines(status);
  out += "\n\n" + tableOfMembers(status.members) + "\n" + versionLine(status) +
         toleranceLine(status) + priorityLine(status) + standbyLines(status);
  for (const MemberStatus& member : status.members) {
    if (!member.report || member.report->problem.empty()) continue;
    if (member.report->problem == status.problem) continue;
    out += std::format("Member {} says: {}\n", member.id.value,
                       text::printable(member.report->problem));
  }
  return out;
}

Json statusAsJson(const Status& status) {
  Json json = {{"cluster", clusterName(status)},
               {"id", status.id.value},
               {"term", status.term.value},
               {"leader", nullptr},
               {"problem", nullptr},
               {"members", Json::array()},
               {"version", status.version.value},
               {"knownVersion", status.knownVersion.value},
               {"alarms", Json::array()},
               {"failureTolerance", status.failureTolerance},
               {"priorityOverruled", status.isPriorityOverruled}};
  for (const Alarm& alarm : status.alarms) {
    json["alarms"].push_back(
        {{"name", std::string(node::alarmNameOf(alarm.code))}, {"message", alarm.message}});
  }
  if (const auto leader = answeringLeader(status)) json["leader"] = leader->value;
  if (!status.problem.empty()) json["problem"] = status.problem;
  for (const MemberStatus& member : status.members) json["members"].push_back(jsonOfMember(member));
  return json;
}

std::string whyVersionIsLower(const Status& status) {
  if (status.members.empty() || status.version >= status.knownVersion) return {};
  return node::whyNotRaised(status, status.knownVersion);
}

std::optional<ServerId> answeringLeader(const Status& status) {
  const auto isSilent = [&](const MemberStatus& each) {
    return each.id == status.leader && !each.answers;
  };
  return std::ranges::any_of(status.members, isSilent) ? std::nullopt : status.leader;
}

const char* roleName(RoleName role) {
  if (role == RoleName::Leader) return "leader";
  return role == RoleName::Follower ? "follower" : "candidate";
}

std::string formatBytes(std::uint64_t bytes) {
  constexpr std::array units = {"KiB", "MiB", "GiB", "TiB"};
  if (bytes < 1024) return std::format("{} B", bytes);
  double size = static_cast<double>(bytes) / 1024;
  std::size_t unit = 0;
  for (; size >= 1024 && unit + 1 < units.size(); ++unit) size /= 1024;
  return std::format("{:.1f} {}", size, units.at(unit));
}

}  // namespace raft::serve
