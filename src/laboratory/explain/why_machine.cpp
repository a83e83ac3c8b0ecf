// Where a snapshot ends, and why a read waits (thesis §6.4).
#include <cstdint>

#include "explain/why_world.h"
#include "raft/quorum.h"

namespace raft::explain {

using trace::entryText;
using trace::text;

Answer whySnapshot(const View& view, ServerId id) {
  Sentences answer(view);
  const Server& server = view[id];
  const Index base = server.log.baseIndex();
  const bool has = server.snapshot.exists();
  if (has) {
    answer.say("%'s snapshot covers all entries up to % (§7).", id,
               entryText(base, server.log.baseTerm()));
  } else {
    answer.say("% has no snapshot.", id);
  }
  if (const auto& receiving = server.receiving) {
    answer.say("It is receiving one up to % and has % byte{|s} of it (§7).",
               entryText(receiving->lastIncludedIndex, receiving->lastIncludedTerm),
               receiving->size);
  }
  const std::uint64_t applied = server.lastApplied.value - base.value;
  const std::uint64_t after = server.settings.beyond.compactAfter;
  answer.say("% has applied % entr{y|ies}%; % (§7).", id, applied, has ? " since" : "",
             applied == 0 ? "so there is nothing to take a snapshot of"
             : after == 0 ? "it takes a snapshot only on request"
                          : "it takes a snapshot after " + text(after));
  return answer;
}

Answer whyReadWaits(const View& view, ServerId id) {
  Sentences answer(view);
  const Server& server = view[id];
  if (!view.up.contains(id)) return answer.say("% is down.", id);
  if (view.paused.contains(id)) return answer.say("% is paused.", id);
  // The server has done its part, so the read waits behind the work of the state machine.
  if (server.lastRead != ReadId{0} && server.readsEnded == server.lastRead &&
      !view.applied.empty()) {
    if (finishedBy(view, id) >= server.lastApplied) {
      return answer.say("%'s state machine answers the read after the work that it has begun.", id);
    }
    return answer.say(
        "%'s state machine is slow: it has finished % of % committed entries, and a read waits for "
        "all that were committed before it (thesis §6.4).",
        id, finishedBy(view, id), server.lastApplied);
  }
  if (!server.isLeader()) {
    return answer.say("% does not lead, and only a leader answers a read.", id);
  }
  if (server.log.term(server.commitIndex) != server.currentTerm) {
    answer.say(
        "Leader % has committed no entry of its term % yet, so it does not know what is "
        "committed (thesis §6.4).",
        id, server.currentTerm);
    if (server.log.lastTerm() == server.currentTerm) {
      return answer.append(whyNotCommitted(view, server.log.lastIndex()));
    }
    return answer.say(
        "Its log has no such entry before the next command, because % appends no no-op "
        "when it is elected (§8).",
        id);
  }
  if (isMajority(company(view, id), server.configuration)) {
    return answer.say(
        "Leader % waits until a majority has answered its heartbeats, to be certain "
        "that it still leads (thesis §6.4).",
        id);
  }
  answer.say("Leader % needs answers to its heartbeats from a majority, but % (thesis §6.4).", id,
             reachOf(view, id));
  sayWhoIsMissing(answer);
  return answer;
}

}  // namespace raft::explain
