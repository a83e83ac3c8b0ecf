// XCLAIM and XAUTOCLAIM.
#include <array>

#include "redis/commands/groups.h"
#include "redis/commands/streams.h"

namespace raft::redis {
namespace streams {
namespace {

struct ClaimOptions {
  Millis minIdle = 0;
  Millis deliveryTime = 0;
  std::int64_t deliveryCount = -1;  // negative: it counts on
  bool isForced = false;
  bool isJustId = false;
  Id lastDeliveredId = minId;  // can only raise the group's id
};

// Claims in a copy of the stream. If the reply is truncated, the command drops all changes.
class Claim {
 public:
  Claim(const WriteCall& call, const FoundGroup& found, const ClaimOptions& options)
      : call_(call),
        options_(options),
        now_(call.keys().now()),
        stream_(found.stream),
        group_(found.group),
        consumer_(openConsumer(stream_, group_, call.args[3], now_)) {}

  // Claims the entry if it is idle. If the stream has lost it, it is no longer pending.
  void take(Id id) {
    if (!findEntry(stream_, id)) {
      if (removePending(stream_, group_, id)) lost_.push_back(id);
      return;
    }
    const std::optional<Pending> old = findPending(stream_, group_, id);
    if (old ? elapsed(old->deliveryTime, now_) < options_.minIdle : !options_.isForced) return;
    const std::uint64_t count =
        options_.deliveryCount >= 0
            ? static_cast<std::uint64_t>(options_.deliveryCount)
            : old.value_or(Pending()).deliveryCount + (options_.isJustId ? 0U : 1U);
    putPending(stream_, group_, {id, consumer_.number, options_.deliveryTime, count});
    consumer_.activeTime = now_;
    claimed_.push_back(id);
  }

  std::uint64_t taken() const { return claimed_.size() + lost_.size(); }

  void replyWithClaimed() const {
    if (options_.isJustId) return replyWithIds(claimed_);
    call_.reply.array(claimed_.size());
    for (const Id id : claimed_) {
      if (const auto entry = findEntry(stream_, id)) replyWithEntry(call_.reply, *entry);
    }
  }
  void replyWithLost() const { replyWithIds(lost_); }

  void commitIfReplied() {
    if (call_.reply.isTruncated()) return noteUnchanged(call_);
    notifyIfNewConsumer(call_, call_.args[1], group_, call_.args[3]);
    editUnwatched(call_, call_.args[1], [&](Elements& stream) {
      stream = std::move(stream_);
      putConsumer(stream, group_, consumer_);
      if (options_.lastDeliveredId <= group_.lastDeliveredId) return;
      group_.lastDeliveredId = options_.lastDeliveredId;
      putGroup(stream, group_);
    });
  }

 private:
  void replyWithIds(const std::vector<Id>& ids) const {
    call_.reply.array(ids.size());
    for (const Id id : ids) call_.reply.bulk(id.text());
  }

  const WriteCall& call_;
  ClaimOptions options_;
  Millis now_;
  Elements stream_;
  Group group_;
  Consumer consumer_;
  std::vector<Id> claimed_ = {};
  std::vector<Id> lost_ = {};
};

// If it returns false, it has replied with an error.
bool mayClaim(const WriteCall& call, const FoundGroup& found, std::uint64_t attempts,
              bool isForced) {
  const bool isNew = !findConsumer(found.stream, found.group, call.args[3]);
  return checkRoomForDelivery(call, call.args[3], isNew ? 1 : 0, isForced ? attempts : 0) &&
         call.request.spend(3 * workPerLookup * attempts, call.reply);
}

// Applies an option of XCLAIM that has a value. Returns the error reply, or an empty string.
std::string applyClaimOption(Args option, Millis now, ClaimOptions& options) {
  const auto is = [&](std::string_view name) {
    return option.size() > 1 && equalsIgnoreCase(option[0], name);
  };
  if (is("lastid")) {
    const std::optional<Id> id = parseId(option[1]);
    options.lastDeliveredId = id.value_or(minId);
    return std::string(id ? "" : invalidId);
  }
  if (!is("idle") && !is("time") && !is("retrycount")) {
    return "ERR Unrecognized XCLAIM option '" + std::string(option[0].substr(0, maxQuotedBytes)) +
           "'";
  }
  const std::optional<std::int64_t> number = parseInteger(option[1]);
  if (!number) return "ERR Invalid " + upperCase(option[0]) + " option argument for XCLAIM";
  if (is("retrycount")) {
    options.deliveryCount = *number;
  } else if (*number < 0 || *number > now) {
    options.deliveryTime = now;  // the client's clock may differ
  } else {
    options.deliveryTime = is("time") ? *number : now - *number;
  }
  return {};
}

void xclaim(const WriteCall& call) {
  const std::optional<FoundGroup> found = findKeyAndGroup(call.asRead());
  if (!found) return;
  const std::optional<std::int64_t> minIdle = parseInteger(call.args[4]);
  if (!minIdle) return call.reply.error("ERR Invalid min-idle-time argument for XCLAIM");
  std::vector<Id> ids;
  for (const std::string_view word : call.args.subspan(5)) {
    const std::optional<Id> id = parseId(word);
    if (!id) break;
    ids.push_back(*id);
  }
  ClaimOptions options = {.minIdle = *minIdle, .deliveryTime = call.keys().now()};
  for (std::size_t i = 5 + ids.size(); i < call.args.size(); ++i) {
    if (equalsIgnoreCase(call.args[i], "force")) {
      options.isForced = true;
    } else if (equalsIgnoreCase(call.args[i], "justid")) {
      options.isJustId = true;
    } else {
      const std::string error =
          applyClaimOption(call.args.subspan(i++), call.keys().now(), options);
      if (!error.empty()) return call.reply.error(error);
    }
  }
  if (!mayClaim(call, *found, ids.size(), options.isForced)) return;
  Claim claim(call, *found, options);
  for (const Id id : ids) claim.take(id);
  claim.replyWithClaimed();
  claim.commitIfReplied();
}

struct AutoClaimWords {
  ClaimOptions options = {};
  IdRange ids = {};
  std::uint64_t count = 100;
};

Parsed<AutoClaimWords> parseAutoClaim(Args args, Millis now) {
  constexpr std::int64_t maxCount = INT64_MAX / 16;  // as in Redis
  const std::optional<std::int64_t> minIdle = parseInteger(args[4]);
  if (!minIdle) return std::unexpected("ERR Invalid min-idle-time argument for XAUTOCLAIM");
  const Parsed<IdRange> ids = parseIdRange(args[5], "+");
  if (!ids) return std::unexpected(ids.error());
  AutoClaimWords words = {.options = {.minIdle = *minIdle, .deliveryTime = now}, .ids = *ids};
  for (std::size_t i = 6; i < args.size(); ++i) {
    if (equalsIgnoreCase(args[i], "justid")) {
      words.options.isJustId = true;
      continue;
    }
    if (!equalsIgnoreCase(args[i], "count") || i + 1 == args.size()) {
      return std::unexpected(syntaxError);
    }
    const std::int64_t count = parseInteger(args[++i]).value_or(0);
    if (count < 1 || count > maxCount) return std::unexpected("ERR COUNT must be > 0");
    words.count = static_cast<std::uint64_t>(count);
  }
  return words;
}

void xautoclaim(const WriteCall& call) {
  const Parsed<AutoClaimWords> words = parseAutoClaim(call.args, call.keys().now());
  if (!words) return call.reply.error(words.error());
  const std::optional<FoundGroup> found = findKeyAndGroup(call.asRead());
  if (!found) return;
  const Elements& before = found->stream;
  const Group& group = found->group;
  const Positions all = pendingOf(before, group, words->ids);
  const Positions attempts = all.first(autoClaimAttemptsPerEntry * words->count);
  if (!mayClaim(call, *found, attempts.size(), false)) return;
  Claim claim(call, *found, words->options);
  std::uint64_t next = all.begin;
  before.visit(attempts.begin, attempts.end, [&](Element element) {
    claim.take(pendingFrom(before, group, element).id);
    ++next;
    return claim.taken() < words->count;
  });
  call.reply.array(3);
  call.reply.bulk((next < all.end ? pendingFrom(before, group, before.at(next)).id : minId).text());
  claim.replyWithClaimed();
  claim.replyWithLost();
  claim.commitIfReplied();
}

constexpr auto claimRows = std::to_array<CommandSpec>({
    {.name = "xclaim",
     .arity = -6,
     .flags = CommandSpec::Write | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write stream fast", Access::Write},
     .handler = xclaim,
     .summary = "Gives pending entries to another consumer.",
     .syntax = "stream group consumer idle id... [IDLE idle|TIME unixmillis] [RETRYCOUNT count] "
               "[FORCE] [JUSTID] [LASTID id]",
     .since = 2,
     .showsValue = inEachCall},
    {.name = "xautoclaim",
     .arity = -6,
     .flags = CommandSpec::Write | CommandSpec::Fast,
     .keys = oneKey,
     .needs = {"write stream fast", Access::Write},
     .handler = xautoclaim,
     .summary = "Finds idle pending entries, and gives them to another consumer.",
     .syntax = "stream group consumer idle edge [COUNT count] [JUSTID]",
     .since = 2,
     .showsValue = inEachCall},
});

}  // namespace
}  // namespace streams

std::span<const CommandSpec> streamClaimCommands() { return streams::claimRows; }

}  // namespace raft::redis
