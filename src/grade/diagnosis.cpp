#include "grade/diagnosis.h"

#include <algorithm>
#include <map>

#include "grade/words.h"

namespace raft::grade {
namespace {

struct Disruption {  // a follower of a leader starts an election
  ServerId follower;
  ServerId leader;
  Duration silence;
};
struct KeptVote {  // a follower enters a new term, and still has its old vote
  ServerId server;
  std::uint64_t from = 0;  // terms
  std::uint64_t to = 0;
};

// What the group did during a stall.
struct Elections {
  std::uint64_t messages = 0;
  std::map<std::uint64_t, ServerSet> candidates = {};  // by term
  std::map<std::uint64_t, ServerId> leaders = {};
  std::map<ServerId, Time> changed = {};                     // the last change of role or term
  std::map<std::pair<ServerId, ServerId>, Time> heard = {};  // by receiver, sender
  std::optional<Disruption> disruption = {};                 // the latest
  std::optional<KeptVote> keptVote = {};

  void note(const Record& record, Time time, const Step& step) {
    const ReportedState& before = step.before;
    const ReportedState& after = step.after;
    const ServerId sender =
        step.cause == Step::Cause::Message ? record.messages[step.message].from : 0;
    const std::uint64_t term = after.term.value_or(0);
    messages += step.sent.size();
    if (after.role == RoleName::Leader) leaders[term] = step.server;
    if (before.role != after.role || before.term != after.term) {
      changed[step.server] = time;
      if (after.role == RoleName::Candidate) noteCandidate(time, step);
    }
    const ServerId vote = after.votedFor.value_or(0);
    if (!keptVote && before.term < after.term && after.role == RoleName::Follower &&
        vote != ServerId(0) && before.votedFor == vote && vote != sender) {
      keptVote = {step.server, before.term.value_or(0), term};
    }
    heard[{step.server, sender}] = time;
  }
  void noteCandidate(Time time, const Step& step) {
    candidates[step.after.term.value_or(0)].insert(step.server);
    const auto leader = leaders.find(step.before.term.value_or(0));
    if (step.before.role != RoleName::Follower || leader == leaders.end()) return;
    const auto last = heard.find({step.server, leader->second});
    if (last != heard.end()) disruption = {step.server, leader->second, time - last->second};
  }
};

Elections electionsIn(const Stall& stall) {
  const Record& record = stall.cluster.record();
  Elections out;
  for (const Event& event : record.events) {
    const auto* step = std::get_if<Step>(&event.what);
    if (step && event.time >= stall.begin && stall.group.contains(step->server)) {
      out.note(record, event.time, *step);
    }
  }
  return out;
}

ServerSet inRole(const Stall& stall, RoleName role) {
  return those(stall.group, [&](ServerId id) { return stall.cluster.state(id).role == role; });
}

Finding whyNoLeaderStays(const Stall& stall, const Elections& seen) {
  const ServerSet leaders = inRole(stall, RoleName::Leader);
  if (leaders.size() > 1) {
    return findingOf(rule::in("§5.1", rule::aLeader), stall.now, leaders,
                     fmt::format("{} still say that they lead, after {} on a good network.",
                                 namesOf(leaders), spanText(stall.now - stall.begin)),
                     "A server that sees a newer term becomes a follower.");
  }
  if (!seen.disruption) {
    return findingOf(rule::aLeader, stall.now, {}, "No leader stays, although nothing failed.",
                     "A leader sends heartbeats, and leads until it sees a newer term.");
  }
  const auto& [follower, leader, silence] = *seen.disruption;
  if (silence < stall.cluster.record().timeout / 3) {
    return findingOf(rule::aLeader, stall.now, {follower, leader},
                     fmt::format("{} started an election {} after it heard from its leader {}.",
                                 follower, spanText(silence), leader),
                     "A heartbeat resets the election timer.");
  }
  return findingOf(rule::in("§5.6", rule::aLeader), stall.now, {follower, leader},
                   fmt::format("{} heard nothing from leader {} for {}, although nothing failed.",
                               follower, leader, spanText(silence)),
                   "Send heartbeats more often: several within the shortest election timeout.");
}

Finding whyNoCandidateWins(const Stall& stall, Elections seen) {
  const std::string span = spanText(stall.now - stall.begin);
  const auto say = [&](const ServerSet& servers, std::string sentence, Advice advice) {
    return findingOf(rule::aLeader, stall.now, servers, std::move(sentence), std::move(advice));
  };
  for (const ServerId id : inRole(stall, RoleName::Candidate)) {
    const Duration since = stall.now - std::max(seen.changed[id], stall.begin);
    if (since < stall.cluster.record().timeout * 10) continue;
    return say({id},
               fmt::format("{} has been a candidate in term {} for {}.", id,
                           stall.cluster.state(id).term.value_or(0), spanText(since)),
               "After a timeout, a candidate starts a new election.");
  }
  if (seen.candidates.empty()) {
    return say({}, fmt::format("Nobody became a candidate in {}.", span),
               stall.cluster.record().messages.empty()
                   ? Advice("Set an election timer in `on_start` (§5.2).")
                   : Advice("A follower that hears nothing from a leader starts an election."));
  }
  if (seen.messages == 0) {
    return say({}, fmt::format("The candidates sent no message in {}.", span),
               "A candidate asks all other servers for their votes.");
  }
  if (const std::optional<KeptVote>& kept = seen.keptVote) {
    return say({kept->server},
               fmt::format("{} still has its vote of term {} in term {}, and nobody wins.",
                           kept->server, kept->from, kept->to),
               "A new term begins without a vote.");
  }
  const auto contested = std::ranges::count_if(
      seen.candidates, [&](const auto& each) { return each.second.size() > 1; });
  const auto together = std::ranges::count_if(
      seen.candidates, [&](const auto& each) { return each.second == stall.group; });
  if (4 * contested > 3 * std::ssize(seen.candidates)) {
    const bool areAll = 2 * together > contested;
    return say({},
               fmt::format("{} servers became candidates together, {} times.",
                           areAll ? "All" : "Several", areAll ? together : contested),
               "Draw each election timeout at random, again for each election.");
  }
  return say({},
             fmt::format("Nobody won any of {} in {}.",
                         text::counted(seen.candidates.size(), "election"), span),
             "A server votes for the first candidate of a term, and a candidate with the votes "
             "of a majority leads.");
}

// Blames a follower that lacks entries of the leader, or else those that have applied nothing new.
Finding whyBehind(const Stall& stall, ServerId leader, const ServerSet& behind) {
  const std::string span = spanText(stall.now - stall.begin);
  const std::shared_ptr<const Terms>& leaders = stall.cluster.state(leader).log;
  for (const ServerId id : behind) {
    const std::shared_ptr<const Terms>& own = stall.cluster.state(id).log;
    const std::size_t lacks = own && leaders ? leaders->size() - commonLength(*own, *leaders) : 0;
    if (lacks <= 2) continue;  // the latest may be in flight
    return findingOf(rule::progress, stall.now, {id, leader},
                     fmt::format("{} is still {} behind after {} on a good network.", id,
                                 entriesOrNone(lacks), span),
                     "After a refusal, send earlier entries (`nextIndex`).");
  }
  const std::uint64_t newest = stall.cluster.newestApplied(leader);
  if (behind.contains(leader)) {
    return findingOf(rule::progress, stall.now, {},
                     fmt::format("{} leads, but applied no new command in {}.", leader, span),
                     "A leader appends a command, sends it to its followers, and applies it when a "
                     "majority has it.");
  }
  const std::string& command = stall.cluster.record().commands[newest - 1];
  const ServerSet never =
      those(behind, [&](ServerId id) { return stall.cluster.newestApplied(id) == 0; });
  if (behind.size() + 1 == stall.group.size() && (!never.empty() || leaders)) {
    return findingOf(rule::progress, stall.now, {},
                     fmt::format("Only the leader {} applied {}.", leader, command),
                     "Tell the followers what is committed (`leaderCommit`).");
  }
  return findingOf(
      rule::progress, stall.now, behind | ServerSet{leader},
      fmt::format("{} applied {}, but {} applied no new command in {} on a good network.", leader,
                  command, namesOf(behind), span),
      "After a refusal, send earlier entries (`nextIndex`). And tell the followers "
      "what is committed (`leaderCommit`).");
}

bool logsDiffer(const Stall& stall) {
  const std::shared_ptr<const Terms>& first = stall.cluster.state(*stall.group.begin()).log;
  return first && !those(stall.group, [&](ServerId id) {
                     const std::shared_ptr<const Terms>& log = stall.cluster.state(id).log;
                     return log && *log != *first;
                   }).empty();
}

}  // namespace

Finding whyNoLeader(const Stall& stall) {
  const Elections seen = electionsIn(stall);
  const bool hasWon = seen.leaders.size() > 1 || (!seen.leaders.empty() && seen.disruption) ||
                      !inRole(stall, RoleName::Leader).empty();
  return hasWon ? whyNoLeaderStays(stall, seen) : whyNoCandidateWins(stall, seen);
}

Finding whyNoProgress(const Stall& stall, std::uint64_t earlier) {
  const Cluster& cluster = stall.cluster;
  const std::string span = spanText(stall.now - stall.begin);
  const ServerSet behind =
      those(stall.group, [&](ServerId id) { return cluster.newestApplied(id) <= earlier; });
  if (behind != stall.group) {
    const bool hasApplied = (stall.group - behind).contains(cluster.firstToApply());
    return whyBehind(stall, hasApplied ? cluster.firstToApply() : (stall.group - behind).last(),
                     behind);
  }
  const Elections seen = electionsIn(stall);
  const ServerSet leaders = inRole(stall, RoleName::Leader);
  if (leaders.size() == 1) return whyBehind(stall, leaders.last(), behind);
  if (seen.leaders.size() <= 1 && !seen.keptVote && seen.candidates.size() > 10 &&
      logsDiffer(stall)) {
    return findingOf(
        rule::in("§5.4.1", rule::progress), stall.now, stall.group,
        fmt::format("{} are a majority with different logs, but refuse each other for {}.",
                    namesOf(stall.group), span),
        "One of two logs is always at least as up to date. Length counts only if the "
        "last terms are equal.");
  }
  if (cluster.state(stall.group.last()).role) return whyNoLeader(stall);
  if (cluster.record().messages.empty()) {
    return findingOf(rule::aLeader, stall.now, {},
                     fmt::format("Nobody sent a message in {}.", span),
                     "Start an election when a timer runs out (§5.2).");
  }
  return findingOf(rule::progress, stall.now, stall.group,
                   fmt::format("{} are a connected majority, but applied no new command in {}.",
                               namesOf(stall.group), span),
                   "A majority elects a leader, which commits and applies commands. Tell your "
                   "`state` in `done`, and the grader can say more.");
}

}  // namespace raft::grade
