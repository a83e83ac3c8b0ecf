// CONFIG. It shows a few settings of this member, and shows and changes those of the cluster.
#include <array>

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

constexpr auto clusterParameters = std::to_array<ClusterParameter>({
    {"notify-keyspace-events", getKeyspaceEvents, setKeyspaceEvents},
    {"redelivery", getRedelivery, setRedelivery},
});

void configGet(RespSession& session, Args args, Reply& reply) {
  std::vector<std::string> patterns;
  for (const std::string_view word : args.subspan(2)) patterns.push_back(lowerCase(word));
  Fields found = session.server().configuration;
  if (const ClusterSettings* settings = session.server().clusterSettings()) {
    for (const ClusterParameter& one : clusterParameters) {
      found.emplace_back(one.name, one.get(*settings));
    }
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

const ClusterParameter* findParameter(std::string_view name) {
  const auto* found = std::ranges::find_if(
      clusterParameters, [&](const auto& one) { return equalsIgnoreCase(name, one.name); });
  return found == clusterParameters.end() ? nullptr : found;
}

// It begins with Redis's words, which some clients match.
Rejection unknownParameter(std::string_view name) {
  return {.code = RejectionCode::UnknownSetting,
          .reason = "Unknown option or number of arguments for CONFIG SET - '" +
                    std::string(name.substr(0, maxQuotedBytes)) +
                    "' is unknown, or a flag of each member (raftlab-server --help). The settings "
                    "of the cluster are notify-keyspace-events and redelivery"};
}

void configSet(const WriteCall& call) {
  if (call.args.size() % 2 != 0) return call.reply.error(syntaxError);
  ClusterSettings settings = call.data.settings;
  std::vector<const ClusterParameter*> seen;
  for (Args pair = call.args.subspan(2); !pair.empty(); pair = pair.subspan(2)) {
    const ClusterParameter* parameter = findParameter(pair[0]);
    if (parameter == nullptr) return call.reply.error(errorText(unknownParameter(pair[0])));
    const std::string_view problem = std::ranges::count(seen, parameter) != 0
                                         ? "duplicate parameter"
                                         : parameter->set(settings, pair[1]);
    if (!problem.empty()) {
      return call.reply.error("ERR CONFIG SET failed (possibly related to argument '" +
                              std::string(parameter->name) + "') - " + std::string(problem));
    }
    seen.push_back(parameter);
  }
  call.data.settings = settings;
  call.data.updateEventSources();
  call.reply.ok();
}

constexpr auto configRows = std::to_array<CommandSpec>({
    {.name = "config", .arity = -2, .summary = "Tells and changes settings."},
    {.name = "config|get",
     .arity = -3,
     .flags = CommandSpec::NoScript | CommandSpec::Report,
     .handler = configGet,
     .summary = "Tells the settings that fit patterns."},
    {.name = "config|set",
     .arity = -4,
     .flags = CommandSpec::NoScript,
     .handler = configSet,
     .summary = "Changes settings of the whole cluster.",
     .since = 2},
});

}  // namespace

std::span<const CommandSpec> configCommands() { return configRows; }

std::optional<Rejection> checkSettingNames(Args configSet) {
  for (std::size_t at = 2; at + 1 < configSet.size(); at += 2) {
    if (findParameter(configSet[at]) == nullptr) return unknownParameter(configSet[at]);
  }
  return std::nullopt;
}

}  // namespace raft::redis
