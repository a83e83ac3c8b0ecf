// Why an entry is not committed or not applied, and why two logs differ.
#include <algorithm>

#include "explain/why_world.h"
#include "raft/quorum.h"

namespace raft::explain {

using namespace trace;
using trace::text;  // not the namespace

namespace {

struct Place {
  Index index;
  Term term;
};

// A server that is down has only its disk. A snapshot stands for committed entries alone.
bool holds(const View& view, ServerId id, Place entry) {
  const bool onDisk = !view.up.contains(id) && !view.disks.empty();
  const Log& log = onDisk ? *view.disks[id.value - 1] : view[id].log;
  return (entry.index < log.baseIndex() ? *view.committed : log).matches(entry.index, entry.term);
}

ServerSet holders(const View& view, Place entry) {
  return those(votersOf(view), [&](ServerId id) { return holds(view, id, entry); });
}

// Even if no running server knows that any more.
bool isCommitted(const View& view, Index index) {
  return Index{0} < index && index <= view.committed->lastIndex();
}

// The servers that have committed this very entry. A commit index alone does not tell that: once
// safety is violated, it may cover another entry. One that is down counts with its last state.
ServerSet committers(const View& view, Place entry) {
  return those(view.all(), [&](ServerId id) {
    const Log& log = entry.index < view[id].log.baseIndex() ? *view.committed : view[id].log;
    return view[id].commitIndex >= entry.index && log.matches(entry.index, entry.term);
  });
}

// Whether servers have committed another entry than the first one at this index. If so, tells it.
bool sayRivalCommit(Index index, Sentences& answer) {
  const View& view = answer.view;
  if (!isCommitted(view, index)) return false;
  for (const Server* server : view.servers) {
    const Log& log = server->log;
    if (index > std::min(server->commitIndex, log.lastIndex())) continue;
    if (log.matches(index, view.committed->term(index))) continue;
    answer.say(
        "% {has|have} committed % in place of the committed %, which violates State Machine "
        "Safety (§5.4.3).",
        committers(view, {index, log.term(index)}), placeIn(log, index),
        placeIn(*view.committed, index));
    return true;
  }
  return false;
}

// The leader's messages to a follower that lacks the entry.
std::string whatItSends(const View& view, const Server& leader, ServerId to, Index index) {
  const Progress& p = leader.as<Leader>()->of(to);
  const SettingsExtensions& its = leader.settings.beyond;
  if (its.maxMessagesInFlight <= 1 || !p.beyond.waiting || index < p.nextIndex) {
    return view.phrase("% is bringing it up to date (§5.3)", leader.id);
  }
  if (!p.beyond.window) {
    return view.phrase("% is searching where the logs match, one message at a time (§5.3)",
                       leader.id);
  }
  const bool messages = p.beyond.window->messages.size() >= its.maxMessagesInFlight;
  return view.phrase("% waits, because % are unanswered, the limit (thesis §10.2.2)", leader.id,
                     messages ? counted(its.maxMessagesInFlight, "message")
                              : counted(its.maxBytesInFlight, "byte"));
}

// Why servers lack the entry.
void sayWhatHinders(const Server& leader, Place entry, Sentences& answer) {
  const View& view = answer.view;
  for (ServerId i : votersOf(view) - holders(view, entry)) {
    const std::string silence = whyNoTalk(view, leader.id, i);
    const Log& log = view[i].log;
    if (!silence.empty()) {
      answer.say("% lacks it: %.", i, silence);
    } else if (view[i].currentTerm > leader.currentTerm) {
      answer.say("% lacks it, and refuses %'s entries because it is in the newer term % (§5.1).", i,
                 leader.id, view[i].currentTerm);
    } else if (sayForgotten(i, answer)) {
      continue;
    } else if (log.lastIndex() >= entry.index) {
      answer.say("% has % in its place, which the leader has not overwritten yet (§5.3).", i,
                 placeIn(log, entry.index));
    } else {
      answer.say("%'s log ends at index %; %.", i, log.lastIndex(),
                 whatItSends(view, leader, i, entry.index));
    }
  }
}

// The servers that have the entry only in memory.
void sayWhoseDiskHinders(Place entry, Sentences& answer) {
  const View& view = answer.view;
  for (ServerId id : view.badDisks& running(view)) {
    const Server& server = view[id];
    if (server.durableIndex >= entry.index || !server.log.matches(entry.index, entry.term))
      continue;
    answer.say(
        "%'s disk stalls or fails, so % has the entry only in memory and does not count (thesis "
        "§10.2.1).",
        id, id);
  }
}

// A majority has the entry.
void sayWhatLeaderKnows(const Server& leader, Place entry, Sentences& answer) {
  const ServerSet known = those(leader.configuration.members(), [&](ServerId server) {
    return leader.as<Leader>()->of(server).matchIndex >= entry.index;
  });
  const ServerSet unheard = holders(answer.view, entry) - known - ServerSet{leader.id};
  if (isMajority(known, leader.configuration) && entry.term == leader.currentTerm) {
    answer.say("It should be committed: this is a mistake in the protocol's code.");
    return;
  }
  sayWhoseDiskHinders(entry, answer);
  if (!unheard.empty()) {
    answer.say("Leader % has not heard yet that % {holds|hold} entry % (§5.3).", leader.id, unheard,
               entryText(entry.index, entry.term));
  }
  for (ServerId id : unheard) {
    const std::string silence = whyNoTalk(answer.view, leader.id, id);
    if (!silence.empty()) answer.say("It gets no answer from %: %.", id, silence);
  }
  if (known.contains(leader.id) || !leader.configuration.isVoter(leader.id)) return;
  answer.say("Leader % does not count itself before the entry is on its disk (thesis §10.2.1).",
             leader.id);
}

// A majority has the entry. The leader commits it with the first one of its own term.
void sayWhatLeaderAwaits(const Server& leader, Place entry, Sentences& answer) {
  Place own{entry.index, leader.currentTerm};
  while (own.index <= leader.log.lastIndex() && leader.log.term(own.index) != own.term) ++own.index;
  if (entry.term != own.term) {
    answer.say(
        "Entry % is from term %, and a leader counts copies only of entries from its current term, "
        "here % (§5.4.2).",
        entryText(entry.index, entry.term), entry.term, own.term);
  }
  if (own.index > leader.log.lastIndex()) {
    answer.say("Leader % has no such entry yet. Committing one also commits all before it.",
               leader.id);
  } else if (isMajority(holders(answer.view, own), leader.configuration)) {
    sayWhatLeaderKnows(leader, own, answer);
  } else {
    answer.say("No majority has % yet. Committing that also commits all before it.",
               entryText(own.index, own.term));
  }
}

bool hasLostADisk(const View& view) {
  return !those(view.all(), [&](ServerId id) {
            return view.journal->of(id).lostDisk.has_value();
          }).empty();
}

// "Entry 1^1 is on A and B, 2 of 5 servers; a majority is 3 (§5.3)."
void sayWhoHolds(const std::string& what, const ServerSet& have, Sentences& answer) {
  answer.say("% is on %, % (§5.3).", what, have,
             shareAndMajority(have, configurationOf(answer.view)));
}

// The leader knows that the entry is committed, and the server does not.
Answer whyNotLearned(const View& view, const Server& leader, ServerId id, Index index) {
  Sentences answer(view);
  const Server& server = view[id];
  const Log& log = leader.log;
  const std::string silence = id == leader.id ? "" : whyNoTalk(view, leader.id, id);
  if (!silence.empty()) {
    return answer.say("It is committed, but % does not learn that from leader %: %.", id, leader.id,
                      silence);
  }
  if (server.currentTerm > leader.currentTerm) {
    return answer.say("It is committed, but % is in the newer term % and refuses leader % (§5.1).",
                      id, server.currentTerm, leader.id);
  }
  if (sayForgotten(id, answer)) return answer;
  if (server.log.lastIndex() < log.baseIndex()) {
    return answer.say(
        "%'s log ends at index %, and the leader's begins after %: % needs the leader's snapshot, "
        "which arrives in chunks (§7).",
        id, server.log.lastIndex(), entryText(log.baseIndex(), log.baseTerm()), id);
  }
  if (index >= log.baseIndex() && !server.log.matches(index, log.term(index))) {
    return answer.say("% does not have % yet (§5.3).", id, placeIn(log, index));
  }
  return answer.say(
      "% has %, but has yet to learn from an AppendEntries that it is committed (§5.3).", id,
      placeIn(log, index));
}

}  // namespace

ServerSet withSurplus(const View& view) {
  const Server* leader = leaderOf(view);
  if (!leader) return {};
  const Index last = leader->log.lastIndex();
  if (last < view.committed->lastIndex()) return {};  // it is outdated, or safety is violated
  return those(view.up & leader->configuration.members(), [&](ServerId id) {
    const Log& log = view[id].log;
    return view[id].currentTerm <= leader->currentTerm && log.baseIndex() <= last &&
           last < log.lastIndex() && log.matches(last, leader->log.lastTerm());
  });
}

void saySurplus(const ServerSet& servers, Sentences& answer) {
  const ServerSet keepers = servers & withSurplus(answer.view);
  if (keepers.empty()) return;
  const Server& leader = *leaderOf(answer.view);
  answer.say(
      "% {keeps its|keep their} entries from index % on until leader %'s next entry arrives: a "
      "follower deletes entries only if they conflict with one that the leader sends (§5.3).",
      keepers, leader.log.lastIndex() + 1, leader.id);
  answer.say("% has no entry at that index yet. It appends one when a client sends it a command.",
             leader.id);
}

Answer whyNotCommitted(const View& view, Index index) {
  Sentences answer(view);
  const Server* leader = leaderOf(view);
  const Server& source = view[authority(view)];
  if (isCommitted(view, index)) {
    const ServerSet know = view.up & committers(view, {index, view.committed->term(index)});
    const std::string what = placeIn(*view.committed, index);
    know.empty() ? answer.say("Entry % is committed, but no running server knows it.", what)
                 : answer.say("Entry % is committed, and % {knows|know} it.", what, know);
    const ServerSet have = holders(view, {index, view.committed->term(index)});
    const bool lost = !isMajority(have, configurationOf(view));
    // While the members change, the majority that committed it may be one of other voters.
    if (!lost || source.configurationIndex <= source.commitIndex) {
      sayWhoHolds(lost && hasLostADisk(view) ? "Servers have lost it: it" : "It", have, answer);
    }
    sayRivalCommit(index, answer);
    if (!leader || leader->commitIndex >= index || !have.contains(leader->id)) return answer;
    return answer.say(
        "Leader % does not know that before it commits an entry of its own term (§5.4.2).",
        leader->id);
  }
  const Index last = source.log.lastIndex();
  if (index == Index{0} || index > last) {
    return answer.say("There is no entry at index %: %%'s log %.", index, leader ? "leader " : "",
                      source.id,
                      last == Index{0} ? "is empty" : "ends in " + placeIn(source.log, last));
  }
  const Place entry{index, source.log.term(index)};  // snapshots only replace committed entries
  const ServerSet have = holders(view, entry);
  const std::string what = "Entry " + placeIn(source.log, index);
  if (!leader) {
    answer.say("Only a leader commits, and there is none (§5.3).");
    sayWhoHolds(what, have, answer);
    return answer.append(whyNoLeader(view));
  }
  if (isMajority(have, leader->configuration)) {
    sayWhatLeaderAwaits(*leader, entry, answer);
    sayWhoHolds(what, have, answer);
    return answer;
  }
  sayWhoHolds(what, have, answer);
  sayWhatHinders(*leader, entry, answer);
  sayWhoseDiskHinders(entry, answer);
  if (entry.term == leader->currentTerm) return answer;
  return answer.say(
      "It is from term %, and the leader of term % commits it only together with an entry of its "
      "own term (§5.4.2).",
      entry.term, leader->currentTerm);
}

Answer whyNotCommitted(const View& view, Index index, Term term) {
  const Server& source = view[authority(view)];
  const bool isReplaced = isCommitted(view, index) && !view.committed->matches(index, term);
  if (!isReplaced && (isCommitted(view, index) || source.log.matches(index, term))) {
    return whyNotCommitted(view, index);
  }
  const ServerSet have =
      those(view.all(), [&](ServerId id) { return holds(view, id, {index, term}); });
  std::string what = entryText(index, term);
  const Log& log = view[have.empty() ? source.id : *have.begin()].log;
  if (index > log.baseIndex() && log.matches(index, term)) {
    what = entriesInFull(index, log.between(index, index));
  }
  Sentences answer(view);
  if (isReplaced) {
    if (!committers(view, {index, term}).empty() && sayRivalCommit(index, answer)) return answer;
    if (source.isLeader() && have.contains(source.id) &&
        source.currentTerm > view.committed->term(view.committed->lastIndex())) {
      return answer.say(
          "Leader % has % in place of the committed %, which violates Leader Completeness (§5.4).",
          source.id, what, placeIn(*view.committed, index));
    }
    return answer.say("Entry % can never be committed: % is committed in its place (§5.4.3).", what,
                      placeIn(*view.committed, index));
  }
  sayWhoHolds("Entry " + what, have, answer);
  for (ServerId id : have& running(view)) {
    const Server& server = view[id];
    if (!server.isLeader() || isMajority(company(view, id), server.configuration)) continue;
    answer.say("% leads term %, but % (§5.3).", id, server.currentTerm, reachOf(view, id));
  }
  const std::string who = (leaderOf(view) ? "Leader " : "") + view.names.of(source.id);
  if (source.log.lastIndex() >= index) {
    return answer.say("% has % in its place (§5.3).", who, placeIn(source.log, index));
  }
  answer.say("% does not have it, and entries flow only from the leader to the others (§5.4.1).",
             who);
  saySurplus(have, answer);
  return answer;
}

Answer whyHeld(const View& view, Index index, Term term) {
  Sentences answer(view);
  const Place entry{index, term};
  const ServerSet have = holders(view, entry);
  sayWhoHolds("Entry " + entryText(index, term), have, answer);
  if (isCommitted(view, index) && view.committed->matches(index, term)) {
    return answer.say("It is committed.");
  }
  if (!committers(view, entry).empty() && sayRivalCommit(index, answer)) return answer;
  if (isMajority(have, configurationOf(view))) {
    return answer.say(
        "It is not committed: that takes a leader that knows of a majority for it, or for a later "
        "entry, and created that entry in its current term (§5.4.2).");
  }
  const Server* leader = leaderOf(view);
  if (!leader) return answer.say("There is no leader to send it to the others (§5.3).");
  if (!holds(view, leader->id, entry)) {
    return answer.say("Leader % does not have it, and sends only its own entries (§5.3).",
                      leader->id);
  }
  sayWhatHinders(*leader, entry, answer);
  return answer;
}

Answer whyNotApplied(const View& view, ServerId id, Index index) {
  Sentences answer(view);
  const Server& server = view[id];
  const Server* leader = leaderOf(view);
  if (server.lastApplied >= index && index > Index{0}) {
    if (view.up.contains(id) && finishedBy(view, id) < index) {
      return answer.say("%'s state machine is slow and has not finished index % yet.", id, index);
    }
    sayRivalCommit(index, answer.say("% has applied index %.", id, index));
    return answer;
  }
  const std::string outside = whyNoMember(view, id);
  if (!outside.empty() && &server != leader) return {outside};
  if (!isCommitted(view, index)) return whyNotCommitted(view, index);
  const std::string what = placeIn(*view.committed, index);
  if (!running(view).contains(id)) {
    return answer.say("Entry % is committed, but %.", what, whyNoTalk(view, id, id));
  }
  if (!leader) {
    answer.say("Entry % is committed, but there is no leader to tell % (§5.3).", what, id);
    return answer.append(whyNoLeader(view));
  }
  if (!holds(view, leader->id, {index, view.committed->term(index)})) {
    return answer.say("Entry % is committed, but % leads term % and lacks it (§5.4).", what,
                      leader->id, leader->currentTerm);
  }
  if (leader->commitIndex < index) {
    return answer.say(
        "Entry % is committed, but leader % does not know that before it commits an entry of its "
        "own term (§5.4.2).",
        what, leader->id);
  }
  return whyNotLearned(view, *leader, id, index);
}

Answer whyLogsDiffer(const View& view, ServerId one, ServerId other) {
  Sentences answer(view);
  const Log& a = view[one].log;
  const Log& b = view[other].log;
  const Index at = firstDifference(a, b);
  if (at > a.lastIndex() && at > b.lastIndex()) {
    return answer.say("The logs of % and % are equal: %.", one, other, logText(a));
  }
  answer.say(
      "The logs of % and % %.", one, other,
      at == Index{1}
          ? "have no entry in common"
          : "match up to " + placeIn(a.baseIndex() < b.baseIndex() ? a : b, at - 1) + " (§5.3)");
  if (at <= a.lastIndex() && at <= b.lastIndex()) {
    answer.say(
        "At index % % has % and % has %: two leaders created them, and at most one of the two "
        "may be committed.",
        at, one, entryText(at, a.term(at)), other, entryText(at, b.term(at)));
  } else {
    const Log& longer = at <= a.lastIndex() ? a : b;
    const ServerId shorter = at <= a.lastIndex() ? other : one;
    if (at <= longer.baseIndex()) {
      answer.say("% lacks what the other's snapshot covers, up to % (§7).", shorter,
                 entryText(longer.baseIndex(), longer.baseTerm()));
    } else {
      answer.say("% lacks %.", shorter, entriesText(at, longer.from(at)));
    }
  }
  const Server* leader = leaderOf(view);
  if (!leader) return answer.say("There is no leader to make them equal.");
  for (ServerId id : ServerSet{one, other} - ServerSet{leader->id}) {
    const std::string outside = whyNoMember(view, id);
    const std::string silence = whyNoTalk(view, leader->id, id);
    if (!outside.empty()) {
      answer.push_back(outside);
    } else if (!silence.empty()) {
      answer.say("Leader % cannot repair %'s log: %.", leader->id, id, silence);
    } else if (!sayForgotten(id, answer)) {
      saySurplus({id}, answer);
    }
  }
  return answer;
}

}  // namespace raft::explain
