// XGROUP.
#include <array>

#include "redis/commands/groups.h"
#include "redis/commands/streams.h"

namespace raft::redis {
namespace streams {
namespace {

struct GroupOptions {
  bool mayCreateStream = false;
  std::int64_t entriesRead = unknownCount;
};

// Reads the options of CREATE or SETID, or returns the error reply.
std::expected<GroupOptions, std::string> parseGroupOptions(Args args, bool isCreate) {
  GroupOptions options;
  for (std::size_t i = 5; i < args.size(); ++i) {
    if (isCreate && equalsIgnoreCase(args[i], "mkstream")) {
      options.mayCreateStream = true;
      continue;
    }
    if (!equalsIgnoreCase(args[i], "entriesread") || i + 1 == args.size()) {
      return std::unexpected(subcommandSyntaxText(args));
    }
    const std::optional<std::int64_t> count = parseInteger(args[++i]);
    if (!count) return std::unexpected(std::string(notAnInteger));
    if (*count < unknownCount) {
      return std::unexpected("ERR value for ENTRIESREAD must be positive or -1");
    }
    options.entriesRead = *count;
  }
  return options;
}

// If either of these two returns nothing, it has replied with an error.
const Elements* findStreamOfGroup(const WriteCall& call, bool mayBeMissing = false) {
  const Elements* stream = call.findElements(call.args[2], ValueType::Stream);
  if (stream == nullptr || !stream->empty() || mayBeMissing) return stream;
  call.reply.error(
      "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to "
      "use the MKSTREAM option to create an empty stream automatically.");
  return nullptr;
}

std::optional<FoundGroup> findGroupToChange(const WriteCall& call) {
  const Elements* stream = findStreamOfGroup(call);
  if (stream == nullptr) return std::nullopt;
  if (const auto group = findGroup(*stream, call.args[3])) return FoundGroup{*stream, *group};
  call.reply.error(noGroupText(call.args[2], call.args[3]));
  return std::nullopt;
}

void createGroup(const WriteCall& call) {
  const auto options = parseGroupOptions(call.args, true);
  if (!options) return call.reply.error(options.error());
  const Elements* old = findStreamOfGroup(call, options->mayCreateStream);
  if (old == nullptr) return;
  if (call.args.size() > 8) return call.reply.error(subcommandSyntaxText(call.args));
  const std::optional<Id> id =
      call.args[4] == "$" ? metadataOf(*old).lastId : parseId(call.args[4]);
  if (!id) return call.reply.error(invalidId);
  if (findGroup(*old, call.args[3])) {
    return call.reply.error("BUSYGROUP Consumer Group name already exists");
  }
  const Group group = {
      .name = call.args[3], .lastDeliveredId = *id, .entriesRead = options->entriesRead};
  editUnwatched(call, call.args[2], [&](Elements& stream) { addGroup(stream, group); });
  notify(call, EventClass::Stream, "xgroup-create", call.args[2]);
  call.reply.ok();
}

void setGroupId(const WriteCall& call) {
  const auto options = parseGroupOptions(call.args, false);
  if (!options) return call.reply.error(options.error());
  const std::optional<FoundGroup> found = findGroupToChange(call);
  if (!found) return;
  if (call.args.size() > 7) return call.reply.error(subcommandSyntaxText(call.args));
  const std::optional<Id> id =
      call.args[4] == "$" ? metadataOf(found->stream).lastId : parseIdOrEnd(call.args[4]);
  if (!id) return call.reply.error(invalidId);
  const Group group = {found->group.name, found->group.number, *id, options->entriesRead};
  editUnwatched(call, call.args[2], [&](Elements& stream) { putGroup(stream, group); });
  notify(call, EventClass::Stream, "xgroup-setid", call.args[2]);
  call.reply.ok();
}

void destroyGroup(const WriteCall& call) {
  const Elements* old = findStreamOfGroup(call);
  if (old == nullptr) return;
  const std::optional<Group> found = findGroup(*old, call.args[3]);
  if (!found) return call.reply.integer(0);
  const Group& group = *found;
  if (!spendOnVisits(call.asRead(), contentsOf(*old, group).size())) return;
  editUnwatched(call, call.args[2], [&](Elements& stream) { removeGroup(stream, group); });
  notify(call, EventClass::Stream, "xgroup-destroy", call.args[2]);
  call.reply.integer(1);
}

void createConsumer(const WriteCall& call) {
  const std::optional<FoundGroup> found = findGroupToChange(call);
  if (!found) return;
  const Group& group = found->group;
  if (findConsumer(found->stream, group, call.args[4])) return call.reply.integer(0);
  const Millis now = call.keys().now();
  editUnwatched(call, call.args[2], [&](Elements& stream) {
    putConsumer(stream, group, openConsumer(stream, group, call.args[4], now));
  });
  notify(call, EventClass::Stream, "xgroup-createconsumer", call.args[2]);
  call.reply.integer(1);
}

void deleteConsumer(const WriteCall& call) {
  const std::optional<FoundGroup> found = findGroupToChange(call);
  if (!found) return;
  const Group& group = found->group;
  const std::optional<Consumer> named = findConsumer(found->stream, group, call.args[4]);
  if (!named) return call.reply.integer(0);
  const Consumer& consumer = *named;
  const std::uint64_t pending = pendingOf(found->stream, group, consumer).size();
  if (!call.request.spend(workPerLookup * pending, call.reply)) return;
  editUnwatched(call, call.args[2],
                [&](Elements& stream) { removeConsumer(stream, group, consumer); });
  notify(call, EventClass::Stream, "xgroup-delconsumer", call.args[2]);
  replyWithCount(call.reply, pending);
}

constexpr auto groupRows = std::to_array<CommandSpec>({
    {.name = "xgroup",
     .arity = -2,
     .needs = {.categories = "slow", .ofHelp = "stream slow"},
     .summary = "Changes a stream's consumer groups.",
     .since = 2},
    {.name = "xgroup|create",
     .arity = -5,
     .flags = CommandSpec::Write | CommandSpec::DenyOom,
     .keys = keyAfterSubcommand,
     .needs = {"write stream slow", Access::Write},
     .handler = createGroup,
     .summary = "Creates a consumer group.",
     .syntax = "stream group (id|$) [MKSTREAM] [ENTRIESREAD count]",
     .since = 2},
    {.name = "xgroup|setid",
     .arity = -5,
     .flags = CommandSpec::Write,
     .keys = keyAfterSubcommand,
     .needs = {"write stream slow", Access::Write},
     .handler = setGroupId,
     .summary = "Sets a group's last delivered id.",
     .syntax = "stream group (id|$) [ENTRIESREAD count]",
     .since = 2},
    {.name = "xgroup|destroy",
     .arity = 4,
     .flags = CommandSpec::Write,
     .keys = keyAfterSubcommand,
     .needs = {"write stream slow", Access::Write},
     .handler = destroyGroup,
     .summary = "Deletes a group, with its consumers and pending entries.",
     .syntax = "stream group",
     .since = 2},
    {.name = "xgroup|createconsumer",
     .arity = 5,
     .flags = CommandSpec::Write | CommandSpec::DenyOom,
     .keys = keyAfterSubcommand,
     .needs = {"write stream slow", Access::Write},
     .handler = createConsumer,
     .summary = "Adds a consumer to a group.",
     .syntax = "stream group consumer",
     .since = 2},
    {.name = "xgroup|delconsumer",
     .arity = 5,
     .flags = CommandSpec::Write,
     .keys = keyAfterSubcommand,
     .needs = {"write stream slow", Access::Write},
     .handler = deleteConsumer,
     .summary = "Deletes a consumer, with its pending entries.",
     .syntax = "stream group consumer",
     .since = 2},
});

}  // namespace
}  // namespace streams

std::span<const CommandSpec> streamGroupCommands() { return streams::groupRows; }

}  // namespace raft::redis
