// CONFIG. It shows a few settings of this member, and shows and changes those of the cluster.
#include <algorithm>
#include <array>
#include <utility>

#include "redis/commands/glob.h"
#include "redis/commands/groups.h"
#include "redis/keyspace/keyspace_events.h"
#include "redis/session.h"

namespace raft::redis {

namespace {

struct ClusterParameter {
  std::string_view name = {};
  std::string (*get)(const ClusterSettings&) = nullptr;
  // Returns why the value is invalid, or an empty text.
  std::string_view (*set)(ClusterSettings&, std::string_view value) = nullptr;
  MachineVersion since = 2;
  bool needsAdmin = false;
};

std::string getKeyspaceEvents(const ClusterSettings& settings) {
  return formatKeyspaceEvents(settings.keyspaceEvents);
}

std::string_view setKeyspaceEvents(ClusterSettings& settings, std::string_view value) {
  const auto classes = parseKeyspaceEvents(value);
  if (!classes) return classes.error();
  settings.keyspaceEvents = *classes;
  return {};
}

std::string getRedelivery(const ClusterSettings& settings) {
  return settings.redelivery ? "yes" : "no";
}

std::string_view setRedelivery(ClusterSettings& settings, std::string_view value) {
  const bool isYes = equalsIgnoreCase(value, "yes");
  if (!isYes && !equalsIgnoreCase(value, "no")) return "argument must be 'yes' or 'no'";
  settings.redelivery = isYes;
  return {};
}

std::string getMaxMemory(const ClusterSettings& settings) {
  return settings.memory.limit ? std::to_string(*settings.memory.limit) : "default";
}

// Takes Redis's units, and the binary ones of the flags.
std::optional<std::uint64_t> parseMemoryLimit(std::string_view value) {
  constexpr auto units =
      std::to_array<std::pair<std::string_view, std::uint64_t>>({{"", 1},
                                                                 {"b", 1},
                                                                 {"k", 1000},
                                                                 {"m", 1'000'000},
                                                                 {"g", 1'000'000'000},
                                                                 {"kb", 1 << 10},
                                                                 {"mb", 1 << 20},
                                                                 {"gb", 1 << 30},
                                                                 {"kib", 1 << 10},
                                                                 {"mib", 1 << 20},
                                                                 {"gib", 1 << 30}});
  const std::string_view digits = value.substr(0, value.find_first_not_of("0123456789"));
  const auto count = static_cast<std::uint64_t>(parseInteger(digits).value_or(INT64_MAX));
  for (const auto& [unit, bytes] : units) {
    if (equalsIgnoreCase(value.substr(digits.size()), unit) && count <= maxMemoryBytes / bytes)
      return count * bytes;
  }
  return std::nullopt;
}

std::string_view setMaxMemory(ClusterSettings& settings, std::string_view value) {
  settings.memory.limit = parseMemoryLimit(value);
  if (settings.memory.limit || equalsIgnoreCase(value, "default")) return {};
  return "argument must be a memory value up to 1024gb, or 'default' for each member's "
         "--max-memory";
}

std::string getPolicy(const ClusterSettings& settings) {
  return std::string(settings.memory.policy().name);
}

std::string_view setPolicy(ClusterSettings& settings, std::string_view value) {
  for (std::size_t index = 0; index < evictionPolicies.size(); ++index) {
    if (!equalsIgnoreCase(value, evictionPolicies.at(index).name)) continue;
    settings.memory.policyIndex = static_cast<std::uint8_t>(index);
    return {};
  }
  return "argument(s) must be one of the following: volatile-lru, volatile-lfu, volatile-random, "
         "volatile-ttl, volatile-lrm, allkeys-lru, allkeys-lfu, allkeys-random, allkeys-lrm, "
         "noeviction";
}

std::string getEvictableDatabases(const ClusterSettings& settings) {
  std::string list;
  for (std::size_t index = 0; index < databaseCount; ++index) {
    if (settings.memory.lists(index)) list += (list.empty() ? "" : ",") + std::to_string(index);
  }
  return list;
}

std::string_view setEvictableDatabases(ClusterSettings& settings, std::string_view value) {
  settings.memory.databases = 0;
  while (!value.empty()) {
    const std::string_view word = value.substr(0, value.find_first_of(", "));
    value.remove_prefix(std::min(value.size(), word.size() + 1));
    if (word.empty()) continue;
    const auto index = parseDatabase(word, latestVersion);
    if (!index) return "argument must be a list of databases from 0 to 15, such as 1,2";
    settings.memory.databases |= static_cast<std::uint16_t>(1U << *index);
  }
  return {};
}

constexpr auto clusterParameters = std::to_array<ClusterParameter>({
    {"notify-keyspace-events", getKeyspaceEvents, setKeyspaceEvents},
    {"redelivery", getRedelivery, setRedelivery},
    {"maxmemory", getMaxMemory, setMaxMemory, firstEvictingVersion, true},
    {"maxmemory-policy", getPolicy, setPolicy, firstEvictingVersion, true},
    {"maxmemory-databases", getEvictableDatabases, setEvictableDatabases, firstEvictingVersion,
     true},
});

void configGet(RespSession& session, Args args, Reply& reply) {
  std::vector<std::string> patterns;
  for (const std::string_view word : args.subspan(2)) patterns.push_back(lowerCase(word));
  Fields found = session.server().configuration;
  if (const Dataset* data = session.server().data()) {
    ClusterSettings settings = data->settings;
    settings.memory.limit = session.server().memoryLimit();
    settings.redelivery = data->redelivers(session.server().version());
    for (const ClusterParameter& one : clusterParameters) {
      found.emplace_back(one.name, one.get(settings));
    }
  } else {  // clients ask for these two as they connect, and expect an answer
    found.emplace_back("maxmemory", std::to_string(session.server().memoryLimit()));
    found.emplace_back("maxmemory-policy", getPolicy({}));
  }
  std::erase_if(found, [&](const auto& setting) {
    return std::ranges::none_of(
        patterns, [&](const std::string& pattern) { return globMatches(pattern, setting.first); });
  });
  reply.map(found.size());
  for (const auto& [name, value] : found) {
    reply.bulk(name);
    reply.bulk(value);
  }
}

const ClusterParameter* findParameter(std::string_view name, MachineVersion version) {
  const auto* found = std::ranges::find_if(
      clusterParameters, [&](const auto& one) { return equalsIgnoreCase(name, one.name); });
  return found == clusterParameters.end() || found->since > version ? nullptr : found;
}

// The error begins with Redis's words, which some clients match.
Rejection unknownParameter(std::string_view name, MachineVersion version) {
  const char* ofMemory =
      version >= firstEvictingVersion ? "maxmemory, maxmemory-policy, maxmemory-databases, " : "";
  return {.code = RejectionCode::RefusedSetting,
          .reason = "Unknown option or number of arguments for CONFIG SET - '" +
                    std::string(name.substr(0, maxQuotedBytes)) +
                    "' is unknown, or a flag of each member (raftlab-server --help). The settings "
                    "of the cluster are " +
                    ofMemory + "notify-keyspace-events and redelivery"};
}

Rejection invalidParameter(std::string_view name, std::string_view problem) {
  return {.code = RejectionCode::RefusedSetting,
          .reason = "CONFIG SET failed (possibly related to argument '" + std::string(name) +
                    "') - " + std::string(problem)};
}

void configSet(const WriteCall& call) {
  if (call.args.size() % 2 != 0) return call.reply.error(syntaxError);
  const MachineVersion version = call.request.version;
  ClusterSettings settings = call.data.settings;
  std::vector<const ClusterParameter*> seen;
  for (Args pair = call.args.subspan(2); !pair.empty(); pair = pair.subspan(2)) {
    const ClusterParameter* parameter = findParameter(pair[0], version);
    if (parameter == nullptr)
      return call.reply.error(errorText(unknownParameter(pair[0], version)));
    const std::string_view problem = std::ranges::count(seen, parameter) != 0
                                         ? "duplicate parameter"
                                         : parameter->set(settings, pair[1]);
    if (!problem.empty())
      return call.reply.error(errorText(invalidParameter(parameter->name, problem)));
    seen.push_back(parameter);
  }
  if (settings.memory.evicts() && settings.memory.databases == 0) {
    return call.reply.error(errorText(invalidParameter(
        "maxmemory-policy",
        "eviction needs a list of the databases that may lose keys, such as: CONFIG SET "
        "maxmemory-databases 1 maxmemory-policy allkeys-lru")));
  }
  // Other teams may rely on the classes so far.
  if (call.request.hasNamedUser) settings.keyspaceEvents |= call.data.settings.keyspaceEvents;
  call.data.settings = settings;
  call.data.updateEventSources();
  std::string action = "CONFIG SET";
  for (const ClusterParameter* one : seen) {
    action.append(" ").append(one->name).append(" '").append(one->get(settings)).append("'");
  }
  call.request.audit.add(std::move(action));
  call.reply.ok();
}

// The value for an unknown name may be a password.
std::optional<Rejection> checkConfigSet(const RespSession& session, Args args) {
  ServerContext& server = session.server();
  for (Args pair = args.subspan(2); pair.size() >= 2; pair = pair.subspan(2)) {
    const ClusterParameter* parameter = findParameter(pair[0], latestVersion);
    if (parameter == nullptr) return unknownParameter(pair[0], latestVersion);
    const std::string_view name = parameter->name;
    if (parameter->needsAdmin && !session.hasRightsOfAdmin())
      return Rejection{RejectionCode::NeedsAdmin, name};
    if (auto rejection = server.checkInForce(parameter->since, name)) return rejection;
    const auto limit = name == "maxmemory" ? parseMemoryLimit(pair[1]) : std::nullopt;
    const std::string problem = limit ? server.whyTooMuchMemory(*limit) : "";
    if (!problem.empty()) return invalidParameter(name, problem);
  }
  return std::nullopt;
}

constexpr auto configRows = std::to_array<CommandSpec>({
    {.name = "config", .arity = -2, .needs = {"slow"}, .summary = "Reads and changes settings."},
    {.name = "config|get",
     .arity = -3,
     .flags = CommandSpec::NoScript | CommandSpec::Report,
     .needs = {"admin slow dangerous"},
     .traits = trait::setsUp,
     .handler = configGet,
     .summary = "Returns the settings that match the patterns.",
     .syntax = "pattern..."},
    {.name = "config|set",
     .arity = -4,
     .flags = CommandSpec::NoScript | CommandSpec::Audited,
     .needs = {"admin slow dangerous"},
     .kind = CommandKind::SetConfig,
     .check = checkConfigSet,
     .handler = configSet,
     .summary = "Changes settings of the whole cluster.",
     .syntax = "(NOTIFY-KEYSPACE-EVENTS events|REDELIVERY (YES|NO)|MAXMEMORY "
               "(bytes|DEFAULT)|MAXMEMORY-DATABASES db [MAXMEMORY-POLICY policy])...",
     .since = 2},
});

}  // namespace

std::span<const CommandSpec> configCommands() { return configRows; }

}  // namespace raft::redis
