// The causes of a stall that show in logs, commits and applied commands.
#include <algorithm>
#include <format>
#include <set>

#include "autograder/diagnosis.h"
#include "autograder/story/phrases.h"
#include "autograder/words.h"

namespace raft::autograder {
namespace {

constexpr std::size_t fewEntries = 2;

Finding noProgress(const Stall& stall, const ServerSet& servers, std::string sentence,
                   Advice advice) {
  return findingOf(rule::progress, stall.now, servers, std::move(sentence), std::move(advice));
}

// A no-op is not offered either. But it contains no command, and a term has only one.
std::optional<Finding> whyNotOffered(const Stall& stall, const ServerSet& behind) {
  const std::vector<std::string>& offered = stall.record().commands;
  std::set<std::string> indexes;
  std::set<std::uint64_t> terms;
  std::optional<std::pair<ServerId, story::AppliedText>> shown;
  bool containsCommand = false;
  for (const Seen& each : stepsOf(stall.record(), behind, stall.begin)) {
    terms.insert(each.term());
    for (const story::AppliedText& applied : story::appliedIn(*each.step)) {
      if (applied.isString && std::ranges::count(offered, applied.string) != 0) continue;
      const bool contains = std::ranges::any_of(
          offered, [&](const std::string& command) { return applied.command.contains(command); });
      indexes.insert(applied.index);
      if (contains || !containsCommand) shown = {each.server, applied};
      containsCommand = containsCommand || contains;
    }
  }
  if (!shown || (!containsCommand && indexes.size() < terms.size() + 10)) return {};
  const auto& [server, applied] = *shown;
  return noProgress(
      stall, {server},
      std::format("{} applied {} at index {}, which nobody offered.", server,
                  applied.command.empty() ? "no `command`" : story::excerpt(applied.command, 80),
                  applied.index),
      std::format("Apply the command itself: the string that the client offered, such as \"{}\".",
                  story::excerpt(offered.back(), 40)));
}

// Whether the log has the entry before those of the request.
bool fitsLog(const Rpc& request, const std::shared_ptr<const Terms>& log) {
  return request.logIndex == 0 || (log && hasEntry(*log, request.logIndex, request.logTerm));
}

// Only the paper's messages show why a follower lacks entries.
Advice adviceOnLacking(const Stall& stall, ServerId follower, ServerId leader) {
  const Steps steps = stepsOf(stall);
  const auto between = [&](ServerId from, ServerId to, Rpc::Kind kind) {
    return where(steps, [&](const Seen& each) {
      return each.sender == from && each.server == to && each.rpc && each.rpc->kind == kind;
    });
  };
  const Steps requests = between(leader, follower, Rpc::Kind::AppendEntries);
  const Steps responses = between(follower, leader, Rpc::Kind::AppendResponse);
  const auto fits = [](const Seen& each) { return fitsLog(*each.rpc, each.before().log); };
  const bool refuses = !responses.empty() && !responses.back().rpc->accepted;
  const auto isCovered = [](const Seen& each) {
    return each.rpc->logIndex < each.before().snapshotIndex;
  };
  if (refuses && !requests.empty() && std::ranges::all_of(requests, isCovered)) {
    return "It refuses, and each request begins inside its own snapshot. Those entries are "
           "committed, so they match. Skip them, or tell the leader where the snapshot ends.";
  }
  if (refuses && !requests.empty() && std::ranges::all_of(requests, fits)) {
    return "It refuses requests that fit its log. A follower accepts a request of its leader if "
           "`prevLogIndex` is 0, or if that entry has the term `prevLogTerm`.";
  }
  if (std::optional<Advice> advice = adviceOnSnapshot(stall, follower, leader)) return *advice;
  if (refuses && !requests.empty() && std::ranges::none_of(requests, fits)) {
    return "It refuses, and no request fits its log. After a refusal, send earlier entries "
           "(`nextIndex`).";
  }
  const auto isAnswer = [&](const Seen& each) {  // at first, it may have voted
    return each.sender == follower && each.time > stall.now - stall.span() / 2;
  };
  if (std::ranges::any_of(requests, fits) && std::ranges::none_of(steps, isAnswer)) {
    return "A follower acknowledges each request that it accepts, but this one sends nothing.";
  }
  const auto hasEntries = [](const Seen& each) { return !each.rpc->entries.empty(); };
  if (!requests.empty() && std::ranges::none_of(requests, hasEntries)) {
    return "It got only requests without entries. A leader sends each follower what it lacks.";
  }
  return "A leader sends each follower all entries that it lacks, also old ones (`nextIndex`), "
         "and the follower appends them.";
}

std::optional<Finding> whyLacking(const Stall& stall, ServerId leader, const ServerSet& servers) {
  const std::shared_ptr<const Terms>& leaders = stall.cluster.state(leader).log;
  for (const ServerId id : servers) {
    const std::shared_ptr<const Terms>& own = stall.cluster.state(id).log;
    const std::size_t lacks = own && leaders ? leaders->size() - commonLength(*own, *leaders) : 0;
    // The latest may be in flight.
    if (lacks <= fewEntries && !adviceOnSnapshot(stall, id, leader)) continue;
    return noProgress(stall, {id, leader},
                      std::format("{} is still {} behind after {} on a good network.", id,
                                  entriesOrNone(lacks), spanText(stall.span())),
                      adviceOnLacking(stall, id, leader));
  }
  return {};
}

// The length of the server's log when the stall began, if it tells its log.
std::optional<std::size_t> firstLengthOf(const Stall& stall, ServerId server) {
  for (const Seen& each : stepsOf(stall.record(), {server}, stall.begin)) {
    if (each.before().log) return each.before().log->size();
  }
  return {};
}

bool hasCommittedNew(const Stall& stall, ServerId server) {
  const std::optional<std::size_t> length = firstLengthOf(stall, server);
  // A few entries more may be no-ops.
  return length && stall.cluster.state(server).committed > *length + fewEntries;
}

Advice adviceOnLeader(const Stall& stall, ServerId leader) {
  const std::optional<std::size_t> length = firstLengthOf(stall, leader);
  const ReportedState& state = stall.cluster.state(leader);
  if (hasCommittedNew(stall, leader)) {
    return "It has committed new entries. A server applies each entry that is committed.";
  }
  if (length && state.log && state.log->size() <= *length + fewEntries) {
    return "The commands are not in its log. A leader appends each command, sends it to its "
           "followers, and "
           "applies it when a majority has it.";
  }
  if (length && state.committed && state.committed <= length) {
    return "Its followers have its entries, but it has committed no new one. A follower "
           "acknowledges entries, and the leader commits those that a majority has.";
  }
  return "A leader appends a command, sends it to its followers, and applies it when a majority "
         "has it.";
}

Finding whyLeaderIsBehind(const Stall& stall, ServerId leader) {
  if (!hasCommittedNew(stall, leader)) {
    if (std::optional<Finding> finding = whyLacking(stall, leader, stall.group)) return *finding;
  }
  return noProgress(
      stall, {},
      std::format("{} leads, but applied no new command in {}.", leader, spanText(stall.span())),
      adviceOnLeader(stall, leader));
}

// For a group in which `ahead` has applied a new command, and those `behind` have not.
Finding whyOthersAreBehind(const Stall& stall, ServerId ahead, const ServerSet& behind) {
  if (std::optional<Finding> finding = whyLacking(stall, ahead, behind)) return *finding;
  const std::string& command = stall.record().commands[stall.cluster.newestApplied(ahead) - 1];
  const std::string sentence =
      std::format("{} applied {}, but {} applied no new command in {} on a good network.", ahead,
                  command, namesOf(behind), spanText(stall.span()));
  const ServerId one = behind.last();
  const ReportedState& state = stall.cluster.state(one);
  const auto say = [&](const std::string& more, Advice advice) {
    return noProgress(stall, behind | ServerSet{ahead}, sentence + more, std::move(advice));
  };
  if (hasCommittedNew(stall, one)) {
    return say(std::format(" {} has committed new entries.", one),
               "Each server applies the entries that are committed, also a follower.");
  }
  if (state.log && state.committed) {
    return say(std::format(" {} has {}, and has committed {}.", one,
                           entriesOrNone(state.log->size()), entriesOrNone(*state.committed)),
               "The leader tells the followers what is committed (`leaderCommit`), and they "
               "commit it, too.");
  }
  return say("",
             "Each follower gets all entries, learns what is committed (`leaderCommit`), and "
             "applies it.");
}

bool logsDiffer(const Stall& stall) {
  const std::shared_ptr<const Terms>& first = stall.cluster.state(*stall.group.begin()).log;
  return first && !those(stall.group, [&](ServerId id) {
                     const std::shared_ptr<const Terms>& log = stall.cluster.state(id).log;
                     return log && *log != *first;
                   }).empty();
}

// Whether one server has led through the second half of the stall.
bool hasSteadyLeader(const Stall& stall) {
  const ServerSet leaders = stall.inRole(RoleName::Leader);
  return leaders.size() == 1 &&
         std::ranges::none_of(
             stepsOf(stall.record(), leaders, stall.now - stall.span() / 2),
             [](const Seen& each) { return each.before().role != each.after().role; });
}

}  // namespace

std::optional<Advice> adviceOnSnapshot(const Stall& stall, ServerId follower, ServerId leader) {
  const ReportedState& own = stall.cluster.state(follower);
  const ReportedState& theirs = stall.cluster.state(leader);
  const std::uint64_t covered = theirs.snapshotIndex.value_or(0);
  if (covered == 0 || !own.log || !theirs.log) return {};
  const std::size_t common = commonLength(*own.log, *theirs.log);
  const Record& record = stall.record();
  const Steps steps = stepsOf(record, {follower}, stall.now - stall.span() / 2);
  const bool getsSnapshots = std::ranges::any_of(steps, [&](const Seen& each) {
    return each.sender == leader &&
           record.lineOf(record.messages[each.step->message]).isNamedSnapshot;
  });
  if (common >= covered) {
    if (!getsSnapshots || common == theirs.log->size()) return {};
    return Advice(
        std::format("{} has all that the snapshot of {} covers, and still gets snapshots. A "
                    "follower answers each one, also a repeated one, and the leader continues with "
                    "the entries after it.",
                    follower, leader));
  }
  const std::string lacks = std::format("{} lacks entry {}, which the snapshot of {} covers. ",
                                        follower, common + 1, leader);
  const auto installs = [](const Seen& each) {
    return each.before().snapshotIndex != each.after().snapshotIndex;
  };
  if (getsSnapshots && std::ranges::none_of(steps, installs)) {
    return Advice(lacks +
                  "It gets a snapshot, and does not install it. A leader sends its latest "
                  "snapshot, and a follower installs it unless it has that snapshot's last entry, "
                  "with the same term.");
  }
  return Advice(lacks +
                "A leader sends such a follower its snapshot, again if that is lost, and the "
                "follower installs it.");
}

Finding whyEndless(const Cluster& cluster, const Message& last) {
  const Record& record = cluster.record();
  const Stall stall{cluster,
                    {last.from, last.to},
                    last.sent - std::min(record.timeout, last.sent.sinceOrigin()),
                    last.sent};
  std::string sentence = std::format(
      "{} answer each other without end: {} messages in a row changed nothing, and the servers "
      "sent {} of this kind within {}.",
      namesOf(stall.group), last.idleHops, stormMessages, spanText(record.timeout));
  Advice advice =
      "An exchange ends when it has nothing new to tell. The next heartbeat starts another.";
  if (const ServerSet leaders = stall.inRole(RoleName::Leader); leaders.size() == 1) {
    const ServerId follower = (stall.group - leaders).last();
    const std::shared_ptr<const Terms>& own = cluster.state(follower).log;
    const Steps led = stepsOf(record, leaders, stall.begin);  // later entries may be in flight
    const std::shared_ptr<const Terms> theirs = led.empty() ? nullptr : led.front().before().log;
    if (own && theirs && commonLength(*own, *theirs) < theirs->size()) {
      sentence += std::format(" {} stays behind.", follower);
      advice = adviceOnLacking(stall, follower, leaders.last());
    }
  }
  Finding finding = noProgress(stall, stall.group, std::move(sentence), std::move(advice));
  finding.isEndless = true;
  return finding;
}

Finding whyNoProgress(const Stall& stall, std::uint64_t earlier) {
  const Cluster& cluster = stall.cluster;
  const ServerSet behind =
      those(stall.group, [&](ServerId id) { return cluster.newestApplied(id) <= earlier; });
  if (std::optional<Finding> finding = whyNotOffered(stall, behind)) return *finding;
  const ServerSet leaders = stall.inRole(RoleName::Leader);
  if (hasSteadyLeader(stall) && behind.contains(leaders.last())) {
    return whyLeaderIsBehind(stall, leaders.last());
  }
  if (const ServerSet ahead = stall.group - behind; !ahead.empty()) {
    const ServerId first = cluster.firstToApply();
    return whyOthersAreBehind(stall, ahead.contains(first) ? first : ahead.last(), behind);
  }
  if (leaders.empty() && logsDiffer(stall)) {
    if (std::optional<Finding> finding = whyRefused(stall, rule::progress)) return *finding;
  }
  if (cluster.state(stall.group.last()).role) return whyNoLeader(stall);
  if (std::optional<Finding> finding = whyNoExchange(stall)) return *finding;
  return noProgress(stall, stall.group,
                    std::format("{} are a connected majority, but applied no new command in {}.",
                                namesOf(stall.group), spanText(stall.span())),
                    "A majority elects a leader, which commits and applies commands. Tell your "
                    "`state` in `done`, and the grader can say more.");
}

}  // namespace raft::autograder
