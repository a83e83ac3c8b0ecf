#include "explain/given_logs.h"

#include "explain/why_world.h"
#include "raft/quorum.h"

namespace raft::explain {
namespace given_logs {
namespace {

struct Copies {
  Index index;
  Term term;
  ServerSet holders;  // voters only
};

Copies copiesOf(const View& view, Index index, Term term) {
  return {index, term,
          those(votersOf(view), [&](ServerId id) { return view[id].log.matches(index, term); })};
}

// The first entry of the latest term that a majority has, from this one on.
Copies newestOnAMajority(const View& view, const Copies& entry) {
  Copies newest = entry;
  for (const ServerId id : entry.holders) {
    const Log& log = view[id].log;
    for (Index index = entry.index; index <= log.lastIndex(); ++index) {
      if (log.term(index) <= newest.term) continue;
      const Copies later = copiesOf(view, index, log.term(index));
      if (!isMajority(later.holders, configurationOf(view))) break;
      newest = later;
    }
  }
  return newest;
}

Commitment notCommitted(const Copies& entry, Sentences& answer) {
  const View& view = answer.view;
  for (const ServerId id : electable(view) - entry.holders) {
    answer.say("% could be elected by %, and could then overwrite it (§5.4.1).", id,
               wouldVote(view, id));
  }
  return {false, "is not committed", answer};
}

// `newest` is on a majority, and no log without the entry is more up-to-date.
Commitment safe(const Copies& entry, const Copies& newest, Sentences& answer) {
  const View& view = answer.view;
  answer.say("Every server that can be elected has it, so no leader will overwrite it (§5.4.1).");
  const ServerSet stillInTerm =
      those(newest.holders, [&](ServerId id) { return view[id].currentTerm == newest.term; });
  const bool isProven = isMajority(stillInTerm, configurationOf(view));
  if (isProven) {
    answer.say("The leader of term % has replicated its own entry % on a majority%.", newest.term,
               trace::entryText(newest.index, newest.term),
               newest.index == entry.index ? " (§5.3)" : ", which commits all before it");
  } else {
    answer.say(
        "It is committed already if it, or a later entry, reached a majority within its own term. "
        "Logs do not show when an entry arrived (§5.4.2).");
  }
  answer.say("No server knows of a commit yet, since commitIndex starts at 0 (Figure 2).");
  return {true, isProven ? "is committed" : "is safe to apply", answer};
}

}  // namespace
}  // namespace given_logs

Commitment judgeGivenEntry(const View& view, Index index, Term term) {
  const given_logs::Copies entry = given_logs::copiesOf(view, index, term);
  Sentences answer(view);
  answer.say("Among the voters, entry % is on %, % (§5.3).", trace::entryText(index, term),
             entry.holders, shareAndMajority(entry.holders, configurationOf(view)));
  if (!isMajority(entry.holders, configurationOf(view))) return notCommitted(entry, answer);
  const given_logs::Copies newest = newestOnAMajority(view, entry);
  // By Leader Completeness, a log with an entry of a later term has all that was committed before.
  const ServerSet rivals = those(view.all(), [&](ServerId id) {
    const Log& log = view[id].log;
    return !log.matches(index, term) && log.term(log.lastIndex()) > newest.term;
  });
  if (rivals.empty()) return safe(entry, newest, answer);
  answer.say(
      "A majority is not enough: % {lacks|lack} it and {has|have} an entry of a later term "
      "(§5.4.2, Figure 8).",
      rivals);
  return notCommitted(entry, answer);
}

Commitment judgeGivenLogs(const View& view) {
  const Log& log = view[authority(view)].log;
  const auto judge = [&](Index index) { return judgeGivenEntry(view, index, log.term(index)); };
  // All entries before a safe one are safe.
  Index last = 0;
  for (Index unsafe = log.lastIndex() + 1; last + 1 < unsafe;) {
    const Index middle = (last.value + unsafe.value) / 2;
    (judge(middle).isSafe ? last : unsafe) = middle;
  }
  if (last == Index{0}) return {false, "no entry is committed", judge(1).answer};
  Commitment out = judge(last);
  out.verdict =
      view.phrase("the log up to % %", trace::entryText(last, log.term(last)), out.verdict);
  if (last < log.lastIndex())
    out.answer = Sentences(view).append(out.answer).append(judge(last + 1).answer);
  return out;
}

}  // namespace raft::explain
