// Explains each notion at its first use.
#include <algorithm>

#include "trace/teller.h"
#include "trace/words.h"

namespace raft::trace {

namespace {

struct Notion {
  std::uint64_t kinds[2];    // of facts that mention it; may be the same
  std::string_view meaning;  // empty: not such a fact
};
template <class Kind, class Other = Kind>
consteval Notion of(std::string_view meaning) {
  return {{placeOf<Kind, What::Kinds>, placeOf<Other, What::Kinds>}, meaning};
}
constexpr Notion notions[] = {
    of<BecameCandidate>(
        "(Each election starts a new term, which has at most one leader. A candidate sends "
        "RequestVote messages and becomes leader if more than half of all servers vote for it.)"),
    of<VoteGranted>("(A server votes once in a term, and never for a candidate whose log is less "
                    "up-to-date: it ends in an earlier term, or is shorter in the same term. "
                    "So a leader has every committed entry.)"),
    of<HeartbeatsSent>(
        "(A heartbeat is an AppendEntries message without entries. It restarts a follower's "
        "election timeout, so the follower starts no election.)"),
    of<EntriesAppended>(
        "($first^$firstTerm is the log entry at index $first, created by the leader of term "
        "$firstTerm, which copies it to the same index of every log.)"),
    of<EntriesAppended>(
        "{source=election?(A no-op is an entry without a command. A leader commits older entries "
        "only together with one of its own term. With a no-op, they need not wait for the "
        "next command.)}"),
    of<CommitAdvanced>(
        "{byCounting?(A leader commits an entry of its term, and all before it, once it hears that "
        "a majority has it. Every later leader has them. A server that knows them to be committed "
        "applies them: runs their commands.)}"),
    of<CommitHeldBack>(
        "(Copies on a majority do not make an old entry safe: a server without it can still win, "
        "if its last entry is of a later term, and replace it. An entry of the leader's own term "
        "on a majority prevents that.)"),
    of<EntriesTruncated>("(Two entries conflict if they have the same index, but different terms. "
                         "The follower finds the conflict and deletes its own entry, which was "
                         "never committed, and all after it.)"),
    of<AppendRefused>("{why=noMatch?(Each AppendEntries names the entry before those that it "
                      "carries. A follower without that entry refuses, and the leader tries "
                      "earlier ones until the two logs match.)}"),
    of<SnapshotTaken, SnapshotSent>(
        "(A snapshot is the state after a certain entry. It replaces the log up to that entry. A "
        "follower that needs a discarded entry receives the snapshot instead.)"),
    of<PreVotesRequested>(
        "(A new term makes even a working leader step down. So a server first asks whether it "
        "could win an election. Servers that have just heard from a leader say no.)"),
    of<SteppedDown>(
        "{why=noMajority?(A leader that hears from no majority can commit nothing, and the others "
        "may have elected a new one. It steps down so that its clients look for that leader.)}"),
    of<TransferBegun>("(The leader first completes the other server's log. Then it tells that "
                      "server to start an election at once, without waiting for a timeout.)"),
};

}  // namespace

std::vector<std::string> explanationsOf(const std::vector<Fact>& group, Notions& known) {
  std::vector<std::string> out;
  for (const Fact& fact : group) {
    const auto* appended = fact.as<EntriesAppended>();
    const Texts more = {{"firstTerm", appended ? text(appended->entries[0].term.value) : ""}};
    for (Notions bit = 1; const Notion& each : notions) {
      const bool fits = std::ranges::count(each.kinds, fact.what.place()) != 0;
      if (fits && (known & bit) == 0) {
        const std::string meaning = inWords(each.meaning, fact, Phrase(Names()), {more});
        if (!meaning.empty()) {
          out.push_back(meaning);
          known |= bit;
        }
      }
      bit *= 2;
    }
  }
  return out;
}

}  // namespace raft::trace
