#include "autograder/stall.h"

#include <algorithm>
#include <ranges>

#include "autograder/story/phrases.h"

namespace raft::autograder {
namespace {

constexpr std::ptrdiff_t hastyElections = 100;
constexpr std::int64_t hastyTimeouts = 4;  // a sound server starts about six elections in them

bool isBroadcast(const Record& record, const Seen& seen) {
  return seen.step->cause == Step::Cause::Time && !seen.step->sent.empty() &&
         (seen.receivers | ServerSet{seen.server}).size() == record.servers;
}

const SendLine& lastSendOf(const Record& record, const Seen& seen) {
  return record.lineOf(record.messages[seen.step->sent.back()]);
}

// Equal for two messages of one kind: their type, or else their text without numbers and names.
std::string messageKindOf(const SendLine& line) {
  std::string kind = story::labelOf(line).name;
  if (kind != "a message") return kind;
  kind = line.body;
  std::erase_if(kind, [](char c) { return c >= '0' && c <= '9'; });
  return kind;
}

bool sendsAppendEntries(const Record& record, const Step& step) {
  return std::ranges::any_of(step.sent, [&](std::uint64_t id) {
    const Rpc* rpc = story::rpcOf(record.lineOf(record.messages[id]));
    return rpc && rpc->kind == Rpc::Kind::AppendEntries;
  });
}

}  // namespace

Steps stepsOf(const Record& record, const ServerSet& servers, Time begin) {
  Steps out;
  const auto first = std::ranges::lower_bound(record.events, begin, {}, &Event::time);
  for (const Event& event : std::ranges::subrange(first, record.events.end())) {
    const auto* step = std::get_if<Step>(&event.what);
    if (!step || !servers.contains(step->server)) continue;
    Seen& seen = out.emplace_back(event.time, step, step->server);
    for (const std::uint64_t id : step->sent) seen.receivers.insert(record.messages[id].to);
    if (step->cause != Step::Cause::Message) continue;
    const Message& message = record.messages[step->message];
    seen.sender = message.from;
    seen.sending = &record.stepOf(message);
    seen.rpc = story::rpcOf(record.lineOf(message));
  }
  return out;
}

bool startsElection(const Step& step) {
  return step.after.role == RoleName::Candidate &&
         (step.before.role != step.after.role || step.before.term != step.after.term);
}

Steps electionsIn(const Record& record, const Steps& steps) {
  std::map<ServerId, std::string_view> bodies;
  return where(steps, [&](const Seen& each) {
    if (each.after().role) return startsElection(*each.step);
    if (!isBroadcast(record, each)) return false;
    const std::string_view body = lastSendOf(record, each).body;
    return std::exchange(bodies[each.server], body) != body;
  });
}

bool electsInHaste(const Stall& stall) {
  const Record& record = stall.record();
  // Without roles, elections are a guess. But no sound program begins them right at its start.
  const bool beginsAtOnce =
      !record.messages.empty() && record.messages[0].sent.sinceOrigin() < record.timeout / 10;
  if (!stall.cluster.state(stall.group.last()).role && !beginsAtOnce) return false;
  const Time begin = stall.now - std::min(stall.span(), record.timeout * hastyTimeouts);
  const Steps elections = electionsIn(record, stepsOf(record, stall.group, begin));
  return stall.group == those(stall.group, [&](ServerId id) {
           return std::ranges::count(elections, id, &Seen::server) >= hastyElections;
         });
}

// A message of any format is a heartbeat if leaders send its kind to all when they are woken, or
// if a follower sends it to all again and again, more often than an election could start.
Steps strayHeartbeatsIn(const Record& record) {
  std::map<std::string, int> ofLeaders;
  std::map<ServerId, std::pair<Time, int>> series;  // the latest broadcast, and how many in a row
  return where(stepsOf(record, ServerSet::firstServers(record.servers)), [&](const Seen& each) {
    const std::optional<RoleName> role = each.after().role;
    if (!role || role != each.before().role || each.before().term != each.after().term)
      return false;
    if (role != RoleName::Leader && sendsAppendEntries(record, *each.step)) return true;
    if (!isBroadcast(record, each)) return false;
    const std::string kind = messageKindOf(lastSendOf(record, each));
    // A pre-candidate is a follower that may repeat its request.
    if (kind.contains("vote") || kind.contains("Vote") || kind.contains("VOTE")) return false;
    int& byLeaders = ofLeaders[kind];
    if (role == RoleName::Leader) {
      ++byLeaders;
      return false;
    }
    auto& [latest, inARow] = series[each.server];
    inARow = each.time - std::exchange(latest, each.time) < record.timeout / 3 ? inARow + 1 : 1;
    return byLeaders >= 2 || (role == RoleName::Follower && inARow >= 10);
  });
}

}  // namespace raft::autograder
