// CLIENT TRACKING and its companions.
#include <algorithm>
#include <array>
#include <vector>

#include "raft/fields.h"
#include "redis/commands/groups.h"
#include "redis/session.h"

namespace raft::redis {

namespace tracking {
namespace {

using enum Options::Mode;

// By Options::Mode.
constexpr auto modeNames = std::to_array<std::string_view>({"", "optin", "optout", "bcast"});
static_assert(std::size(modeNames) == enumeratorCount<Options::Mode>);

// Each of these returns the error reply, or an empty string.

std::string addPrefix(Options& options, const std::string& prefix) {
  std::uint64_t bytes = trackedKeyOverheadBytes + prefix.size();
  for (const std::string& other : options.prefixes) {
    bytes += trackedKeyOverheadBytes + other.size();
    if (!other.starts_with(prefix) && !prefix.starts_with(other)) continue;
    return "ERR Prefix '" + other.substr(0, maxQuotedBytes) + "' overlaps with '" +
           prefix.substr(0, maxQuotedBytes) + "': keep only the shorter one";
  }
  if (bytes > maxPrefixBytes)
    return "ERR too many or too long prefixes: use fewer and shorter ones";
  options.prefixes.insert(prefix);
  return {};
}

// Another member's client, or another user's, gets the words that libraries know.
std::string setRedirect(Options& options, const RespSession& session, std::string_view word) {
  if (options.redirect != 0) return "ERR A client can only redirect to a single other client";
  const std::optional<std::int64_t> id = parseInteger(word);
  if (!id) return std::string(notAnInteger);
  options.redirect = static_cast<ClientId>(*id);
  const auto found = session.server().sessions.find(options.redirect);
  const RespSession* target = found != session.server().sessions.end() ? found->second : nullptr;
  const bool fits = target != nullptr && target->client.isAuthenticated && !target->isClosed() &&
                    target->userId() == session.userId();
  return fits ? "" : "ERR The client ID you want redirect to does not exist";
}

std::string parseOptions(Options& options, const RespSession& session, Args words) {
  std::string error;
  for (std::size_t i = 0; i < words.size() && error.empty(); ++i) {
    const std::string word = lowerCase(words[i]);
    const auto* named = std::find(modeNames.begin() + 1, modeNames.end(), word);
    if (named != modeNames.end()) {
      const auto mode = static_cast<Options::Mode>(named - modeNames.begin());
      if (options.mode != AllReads && options.mode != mode)
        return "ERR OPTIN, OPTOUT and BCAST exclude each other";
      options.mode = mode;
    } else if (word == "noloop") {
      options.isNoLoop = true;
    } else if (word == "redirect" && ++i < words.size()) {
      error = setRedirect(options, session, words[i]);
    } else if (word == "prefix" && ++i < words.size()) {
      error = addPrefix(options, std::string(words[i]));
    } else {
      error = syntaxError;
    }
  }
  return error;
}

// `old` are the options so far, if any.
std::string completeOptions(Options& options, const Options* old) {
  if (options.mode != Broadcast && !options.prefixes.empty())
    return "ERR PREFIX option requires BCAST mode to be enabled";
  if (options.mode == Broadcast && options.prefixes.empty()) options.prefixes = {""};
  if (old == nullptr) return {};
  const auto [low, high] = std::minmax(old->mode, options.mode);
  if (low != high && (low != AllReads || high == Broadcast))
    return "ERR Send CLIENT TRACKING OFF before you change the mode";
  for (const std::string& prefix : old->prefixes) {
    if (options.prefixes.contains(prefix)) continue;
    if (std::string error = addPrefix(options, prefix); !error.empty()) return error;
  }
  return {};
}

void clientTracking(RespSession& session, Args args, Reply& reply) {
  // Some clients set up all connections alike, and that port has no keys.
  if (session.subscriber.isAtSentinelPort) return reply.ok();
  Tracker& tracker = session.server().tracker;
  Options options;
  const bool isOn = equalsIgnoreCase(args[2], "on");
  if (!isOn && !equalsIgnoreCase(args[2], "off")) return reply.error(syntaxError);
  std::string error = parseOptions(options, session, args.subspan(3));
  if (isOn && error.empty()) error = completeOptions(options, tracker.optionsOf(session.client.id));
  if (!error.empty()) return reply.error(error);
  session.client.hasCachingChoice = false;
  isOn ? tracker.enable(session, std::move(options)) : tracker.disable(session.client.id);
  reply.ok();
}

// Requests of earlier versions cannot tell which client has sent them.
std::optional<Rejection> checkVersion(const RespSession& session, Args) {
  if (session.subscriber.isAtSentinelPort) return std::nullopt;
  return session.server().checkInForce(firstVersionOfRedis74, "CLIENT TRACKING");
}

void clientCaching(RespSession& session, Args args, Reply& reply) {
  const Options* options = session.server().tracker.optionsOf(session.client.id);
  const bool isYes = equalsIgnoreCase(args[2], "yes");
  if (!isYes && !equalsIgnoreCase(args[2], "no")) return reply.error(syntaxError);
  if (options == nullptr || options->mode != (isYes ? OptIn : OptOut)) {
    return reply.error(
        isYes ? "ERR CLIENT CACHING YES is only valid when tracking is enabled in OPTIN mode."
              : "ERR CLIENT CACHING NO is only valid when tracking is enabled in OPTOUT mode.");
  }
  session.client.hasCachingChoice = true;
  reply.ok();
}

void clientGetRedir(RespSession& session, Args, Reply& reply) {
  reply.integer(session.server().tracker.redirectOf(session.client.id));
}

void clientTrackingInfo(RespSession& session, Args args, Reply& reply) {
  const Options* enabled = session.server().tracker.optionsOf(session.client.id);
  const Options options = enabled != nullptr ? *enabled : Options();
  std::vector<std::string_view> flags = {enabled != nullptr ? "on" : "off"};
  if (options.mode != AllReads) flags.push_back(modeNames.at(std::to_underlying(options.mode)));
  if (session.client.hasCachingChoice)
    flags.emplace_back(options.mode == OptIn ? "caching-yes" : "caching-no");
  if (options.isNoLoop) flags.emplace_back("noloop");
  reply.map(3);
  reply.bulk("flags");
  reply.set(flags.size());
  for (const std::string_view flag : flags) reply.bulk(flag);
  reply.bulk("redirect");
  clientGetRedir(session, args, reply);
  reply.bulk("prefixes");
  reply.array(options.prefixes.size());
  for (const std::string& prefix : options.prefixes) reply.bulk(prefix);
}

constexpr auto rows = std::to_array<CommandSpec>({
    {.name = "client|tracking",
     .arity = -3,
     .flags = CommandSpec::NoScript,
     .needs = {"slow connection"},
     .traits = trait::setsUp | trait::atSentinelPort | trait::forGuests,
     .kind = CommandKind::Tracking,
     .check = checkVersion,
     .handler = clientTracking,
     .summary = "Switches invalidations for client-side caching ON or OFF.",
     .syntax = "OFF|ON [REDIRECT client] [OPTIN|OPTOUT|BCAST [(PREFIX prefix)...]] [NOLOOP]",
     .since = 6},
    {.name = "client|caching",
     .arity = 3,
     .flags = CommandSpec::NoScript,
     .needs = {"slow connection"},
     .kind = CommandKind::Tracking,
     .handler = clientCaching,
     .summary = "Says whether to track the next command: YES after OPTIN, NO after OPTOUT.",
     .syntax = "YES|NO",
     .since = 6},
    {.name = "client|getredir",
     .arity = 2,
     .flags = CommandSpec::NoScript,
     .needs = {"slow connection"},
     .handler = clientGetRedir,
     .summary = "Returns the ID of the client that gets the invalidations.",
     .since = 6},
    {.name = "client|trackinginfo",
     .arity = 2,
     .flags = CommandSpec::NoScript,
     .needs = {"slow connection"},
     .handler = clientTrackingInfo,
     .summary = "Shows this connection's tracking options.",
     .since = 6},
});

}  // namespace
}  // namespace tracking

std::span<const CommandSpec> trackingCommands() { return tracking::rows; }

}  // namespace raft::redis
