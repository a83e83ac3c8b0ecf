// The five properties of Figure 3, and Durability.
#include "properties/safety.h"

#include <algorithm>

namespace raft::properties {

namespace {

// The last index up to which both logs share their storage, or 0.
Index sharedUpTo(const Log& a, const Log& b) {
  const Index first = std::max(a.baseIndex(), b.baseIndex()) + 1;
  const Index both = std::min(a.lastIndex(), b.lastIndex());
  return both >= first && &a[first] == &b[first] ? both : Index{0};
}

}  // namespace

void Safety::crashed(Time, const Server& server, bool) { seen(server.id).logAtCrash = server.log; }

void Safety::started(Time now, const Server& server, bool again) {
  servers_.resize(std::max<std::size_t>(servers_.size(), server.id.value));
  Seen& known = seen(server.id);
  Seen fresh;
  // Skips the entries that were checked before the crash, because hashing a long log is slow.
  const Index same = sharedUpTo(known.logAtCrash, server.log);
  if (same > Index{0}) {
    fresh.log = std::move(known.log);
    fresh.log.resize(same.value + 1);
  }
  if (server.log.baseIndex() > Index{0}) checkSnapshot(now, server, fresh);
  checkLog(now, server, fresh, same + 1);
  fresh.durable = durableOf(server, fresh);
  if (again) checkRestored(now, server, known, fresh.durable);
  known = std::move(fresh);
  if (server.is<Leader>()) checkElected(now, server, known);
  checkCommitted(now, server, known);
  known.lastApplied = std::min(server.lastApplied, known.lastIndex());
  known.applied = known.log[known.lastApplied.value];
}

void Safety::stepped(const trace::Step& step) {
  const Server& server = step.after;
  Seen& known = seen(server.id);
  const std::optional<Write>& write = step.effects.write;

  if (const Written* written = std::get_if<Written>(&step.input)) {
    auto done = known.asked.begin();
    while (done != known.asked.end() && done->id <= written->id) known.durable = *done++;
    known.asked.erase(known.asked.begin(), done);
  }
  if (server.log.baseIndex() != known.base) checkSnapshot(step.time, server, known);
  if (write && write->from != Index{0}) {
    const Index longest = std::min(known.lastIndex(), server.log.lastIndex());
    checkLog(step.time, server, known, std::min(write->from, longest + 1));
  } else if (server.log.lastIndex() != known.lastIndex() ||
             server.log.lastTerm() != known.lastTerm) {
    checkLog(step.time, server, known, 1);  // a change that the core did not report
  }
  // After this write, the disk has the server's current state, whatever the core says.
  if (write) {
    known.asked.push_back(durableOf(server, known));
    known.asked.back().from = write->from;
    checkCarried(step.time, server, write->from, write->entries);
  }
  for (const Send& send : step.effects.send) {
    const auto* append = std::get_if<AppendEntries::Request>(&send.envelope.message);
    if (append) checkCarried(step.time, server, append->prevLogIndex + 1, append->entries);
  }

  if (server.votedFor) checkVote(step.time, server, known);
  if (server.is<Leader>() && known.leaderOf != server.currentTerm) {
    checkElected(step.time, server, known);
  }
  if (step.effects.more->restore) checkRestoredState(step.time, server, known);
  if (!step.effects.apply.entries.empty()) {
    checkApplied(step.time, server, known, step.effects.apply);
  }
  if (server.commitIndex != known.commitIndex) checkCommitted(step.time, server, known);
}

// Each server will vote for at most one candidate in a given term (§5.2).
void Safety::checkVote(Time now, const Server& server, Seen& known) {
  Seen::Vote& vote = known.vote;
  if (vote.term != server.currentTerm) vote = {server.currentTerm, *server.votedFor, now};
  if (vote.candidate == *server.votedFor) return;
  report(now, server,
         {.property = Property::Durability,
          .servers = {*server.votedFor},
          .earlier = vote.since,
          .sentence = "{s1} votes for {s2} in term {term}, although it voted otherwise at {then}"});
}

// Adopts the snapshot at the beginning of the log. The entries before its last one are those that
// some log had before that entry.
void Safety::checkSnapshot(Time now, const Server& server, Seen& known) {
  const Position last{server.log.baseIndex(), server.log.baseTerm()};
  known.base = last.index;
  // At the start of a run, a disk may have entries that no server wrote.
  const Entry bytes{.term = last.term, .command = server.snapshot.data};
  for (Index i = entries_.lastIndex() + 1; i <= last.index; ++i) {
    entries_.note(i, {.term = last.term,
                      .termBefore = i == Index{1} ? Term{0} : last.term,
                      .chain = chainWith(i.value, bytes),
                      .since = now,
                      .server = server.id});
  }
  if (!entries_.find(last.index, last.term)) {
    report(now, server,
           {.property = Property::StateMachineSafety,
            .entries = {last},
            .sentence = "{s1} has a snapshot up to {e1}, which was never in a log"});
    known.log.resize(last.index.value + 1);
  } else if (last.index > known.lastIndex() ||
             entries_.termOf(last.index, known.log[last.index.value]) != last.term) {
    entries_.follow(known.log, last);
  }
  if (known.lastIndex() == last.index) known.lastTerm = last.term;
  const KnownSnapshot own{.state = chainWith(0, bytes), .since = now, .server = server.id};
  const KnownSnapshot& first = snapshots_.try_emplace(last.index, own).first->second;
  if (first.state == own.state) return;
  report(now, server,
         {.property = Property::StateMachineSafety,
          .servers = {first.server},
          .entries = {last},
          .earlier = first.since,
          .sentence = "{s1}'s snapshot up to {e1} differs from {s2}'s ({then})"});
}

// The snapshot has replaced the state machine, so its entries count as applied.
void Safety::checkRestoredState(Time now, const Server& server, Seen& known) {
  const Index last = std::min(known.base, known.lastIndex());
  if (last == Index{0}) return;
  known.lastApplied = last;
  known.applied = known.log[last.value];
  decide(now, server, 1, last, known.log.data() + 1, "applies");
}

// Adopts the current log from index `from` on. Below that, it has not changed.
//
// Leader Append-Only: a leader never overwrites or deletes entries in its log; it only appends new
// entries (§5.3).
//
// Log Matching: if two logs contain an entry with the same index and term, then the logs are
// identical in all entries up through the given index (§5.3).
void Safety::checkLog(Time now, const Server& server, Seen& known, Index from) {
  from = std::max(from, server.log.baseIndex() + 1);
  const Index lastBefore = known.lastIndex();
  const Chain chainBefore = known.log.back();
  const Position lost{from, entries_.termOf(from, from <= lastBefore ? known.log[from.value] : 0)};

  known.log.resize(from.value);
  known.lastTerm = server.log.term(from - 1);
  for (Index i = from; i <= server.log.lastIndex(); ++i) {
    const Entry& entry = server.log[i];
    const Chain chain = chainWith(known.log.back(), entry);
    const EntryTable::Known& first = entries_.note(i, {.term = entry.term,
                                                       .termBefore = known.lastTerm,
                                                       .chain = chain,
                                                       .since = now,
                                                       .server = server.id});
    if (first.chain != chain) differentLogs(now, server, i, known.lastTerm, first);
    known.log.push_back(chain);
    known.lastTerm = entry.term;
  }

  const bool leads = known.leaderOf == server.currentTerm && server.currentTerm != Term{0};
  if (!leads || from > lastBefore) return;
  if (known.lastIndex() >= lastBefore && known.log[lastBefore.value] == chainBefore) return;
  report(now, server,
         {.property = Property::LeaderAppendOnly,
          .entries = {lost},
          .sentence = "{s1} deletes {e1} from its log, although it leads term {term}"});
}

void Safety::differentLogs(Time now, const Server& server, Index index, Term termBefore,
                           const EntryTable::Known& first) {
  Violation v{.property = Property::LogMatching,
              .servers = {first.server},
              .entries = {{index, first.term}},
              .term = first.term,
              .earlier = first.since};
  if (termBefore != first.termBefore) {
    v.entries.push_back({index - 1, termBefore});
    v.entries.push_back({index - 1, first.termBefore});
    v.sentence = "{e1} follows {e2} in {s1}'s log, but {e3} in {s2}'s ({then})";
  } else {
    v.sentence = "{e1} in {s1}'s log differs from {e1} in {s2}'s ({then})";
  }
  report(now, server, std::move(v));
}

// Election Safety: at most one leader can be elected in a given term (§5.2).
void Safety::checkElected(Time now, const Server& server, Seen& known) {
  known.leaderOf = server.currentTerm;
  const Leadership leadership{.term = server.currentTerm,
                              .server = server.id,
                              .since = now,
                              .last = {known.lastIndex(), known.lastTerm}};
  const auto [first, isNew] = leaders_.try_emplace(server.currentTerm, leadership);
  if (!isNew) {
    const char* sentence = first->second.server == server.id
                               ? "{s1} is elected leader of term {term} again (first at {then})"
                               : "{s1} is elected leader of term {term}, as {s2} was at {then}";
    report(now, server,
           {.property = Property::ElectionSafety,
            .servers = {first->second.server},
            .earlier = first->second.since,
            .sentence = sentence});
  }
  // Commits in earlier terms come first, because their terms never fall with the index.
  const auto frontier = std::ranges::lower_bound(commits_, server.currentTerm, {}, &Commit::term);
  checkHasCommitted(now, leadership, frontier - commits_.begin());
}

// Leader Completeness: if a log entry is committed in a given term, then that entry will be present
// in the logs of the leaders for all higher-numbered terms (§5.4). The chain at `committed`
// identifies all earlier entries, too.
void Safety::checkHasCommitted(Time now, const Leadership& leader, Index committed) {
  if (committed == Index{0}) return;
  const auto has = [&](Index i) {
    return i <= leader.last.index &&
           entries_.chainAt(i, leader.last) == commits_[i.value - 1].chain;
  };
  if (has(committed)) return;
  Index missing = committed;
  while (missing > Index{1} && !has(missing - 1)) missing = missing - 1;
  const Commit& commit = commits_[missing.value - 1];
  report({.property = Property::LeaderCompleteness,
          .time = now,
          .servers = {leader.server, commit.server},
          .entries = {{missing, entries_.termOf(missing, commit.chain)}},
          .term = leader.term,
          .earlier = commit.since,
          .earlierTerm = commit.term,
          .sentence = "{s1} leads term {term} without {e1}, which {s2} had committed in term "
                      "{termThen} ({then})"});
}

// State Machine Safety: if a server has applied a log entry at a given index to its state machine,
// no other server will ever apply a different log entry for the same index (§5.4.3).
void Safety::checkApplied(Time now, const Server& server, Seen& known, const Apply& apply) {
  // After a gap, the entries are unknown. An invariant reports the gap.
  if (apply.first != known.lastApplied + 1) return;
  const Index last = apply.first + apply.entries.size() - 1;
  // Usually these are entries of its own log, whose chains are known.
  const bool fromLog = last <= known.lastIndex() && apply.first > server.log.baseIndex() &&
                       known.applied == known.log[known.lastApplied.value] &&
                       apply.entries.begin() == &server.log[apply.first];
  std::vector<Chain> chains;
  const Chain* chain = known.log.data() + apply.first.value;
  if (!fromLog) {
    chains.push_back(known.applied);
    for (const Entry& entry : apply.entries) chains.push_back(chainWith(chains.back(), entry));
    chain = chains.data() + 1;
  }
  known.lastApplied = last;
  known.applied = chain[apply.entries.size() - 1];
  decide(now, server, apply.first, last, chain, "applies");
}

// Committed entries will be applied, so they must also be the same everywhere.
void Safety::checkCommitted(Time now, const Server& server, Seen& known) {
  const Index first = std::min(known.commitIndex, server.commitIndex) + 1;
  const Index last = std::min(server.commitIndex, known.lastIndex());
  known.commitIndex = server.commitIndex;
  if (first > last) return;
  decide(now, server, first, last, known.log.data() + first.value, "commits");
}

// The server decided on entries [first, last] in its currentTerm. chains[0] is the one at `first`.
void Safety::decide(Time now, const Server& server, Index first, Index last, const Chain* chains,
                    const char* verb) {
  const Index known = commits_.size();
  if (first > known + 1) return;  // a gap: the entries before it are unknown
  const Index shared = std::min(last, known);
  if (shared >= first && commits_[shared.value - 1].chain != chains[shared.value - first.value]) {
    return differentDecision(now, server, first, shared, chains, verb);
  }
  const Term term = server.currentTerm;
  // Whether it was unknown that `last` is committed by this term.
  const bool news = last > known || commits_[last.value - 1].term > term;
  if (!news) return;
  for (Index i = shared; i >= Index{1} && commits_[i.value - 1].term > term; i = i - 1) {
    commits_[i.value - 1].term = term;
  }
  for (Index i = std::max(first, known + 1); i <= last; ++i) {
    commits_.push_back(
        {.chain = chains[i.value - first.value], .term = term, .since = now, .server = server.id});
  }
  for (auto next = leaders_.upper_bound(term); next != leaders_.end(); ++next) {
    checkHasCommitted(now, next->second, last);
  }
}

void Safety::differentDecision(Time now, const Server& server, Index first, Index last,
                               const Chain* chains, const char* verb) {
  Index at = last;  // the first that differs
  while (at > first && commits_[at.value - 2].chain != chains[at.value - 1 - first.value]) {
    at = at - 1;
  }
  const Commit& commit = commits_[at.value - 1];
  // After a violation of Log Matching, the table has only the first of two entries.
  const Term known = entries_.termOf(at, chains[at.value - first.value]);
  const bool inLog = known == Term{0} && at <= server.log.lastIndex();
  const Term here = inLog ? server.log.term(at) : known;
  const Term there = entries_.termOf(at, commit.chain);
  const char* const where = here == there
                                ? " {e1}, which differs from the {e2} that {s2} applied ({then})"
                                : " {e1} where {s2} applied {e2} ({then})";
  report(now, server,
         {.property = Property::StateMachineSafety,
          .servers = {commit.server},
          .entries = {{at, here}, {at, there}},
          .earlier = commit.since,
          .earlierTerm = commit.term,
          .sentence = std::string("{s1} ") + verb + where});
}

// An index and a term always identify the same entry. Checks written and sent entries that are not
// part of the log itself.
void Safety::checkCarried(Time now, const Server& server, Index first, const Entries& entries) {
  const bool inLog = !entries.empty() && first > server.log.baseIndex() &&
                     first <= server.log.lastIndex() && entries.begin() == &server.log[first];
  if (inLog || first == Index{0}) return;
  Index index = first;
  for (const Entry& entry : entries) {
    const Index at = index;
    ++index;
    const bool same =
        at > server.log.baseIndex() && at <= server.log.lastIndex() && server.log[at] == entry;
    const EntryTable::Known* known = entries_.find(at, entry.term);
    if (same || !known) continue;
    const EntryTable::Known* before = entries_.find(at - 1, known->termBefore);
    const Chain chain = before ? before->chain : Chain{0};
    if (chainWith(chain, entry) == known->chain) continue;
    return report(
        now, server,
        {.property = Property::LogMatching,
         .servers = {known->server},
         .entries = {{at, entry.term}},
         .earlier = known->since,
         .sentence = "{s1} writes or sends {e1}, which differs from {s2}'s {e1} ({then})"});
  }
}

// Durability: the state that a server must find on its disk when it restarts.

Safety::Durable Safety::durableOf(const Server& s, const Seen& seen) const {
  return {.id = s.lastWrite,
          .currentTerm = s.currentTerm,
          .votedFor = s.votedFor,
          .last = {seen.lastIndex(), seen.lastTerm},
          .chain = seen.log.back()};
}

// Whether `found` is a torn part of `write`: its first entries.
bool Safety::isPartOf(const Durable& write, const Durable& found) const {
  return write.from != Index{0} && write.currentTerm == found.currentTerm &&
         write.votedFor == found.votedFor && write.from <= found.last.index + 1 &&
         found.last.index < write.last.index &&
         entries_.chainAt(found.last.index, write.last) == found.chain;
}

// Persistent state on all servers (updated on stable storage before responding to RPCs), Figure 2:
// a server finds its durable state, perhaps with some of the unfinished writes.
void Safety::checkRestored(Time now, const Server& server, const Seen& known,
                           const Durable& found) {
  const auto isThis = [&](const Durable& d) {
    return d.currentTerm == found.currentTerm && d.votedFor == found.votedFor &&
           d.last == found.last && d.chain == found.chain;
  };
  const auto partly = [&](const Durable& write) { return isPartOf(write, found); };
  if (isThis(known.durable) || std::ranges::any_of(known.asked, isThis) ||
      std::ranges::any_of(known.asked, partly)) {
    return;
  }
  const Durable& d = known.durable;
  Violation v{.property = Property::Durability,
              .entries = {found.last, d.last},
              .earlierTerm = d.currentTerm};
  if (found.currentTerm < d.currentTerm) {
    v.sentence = "{s1} restarts in term {term}, although its disk had term {termThen}";
  } else if (found.currentTerm == d.currentTerm && d.votedFor && found.votedFor != d.votedFor) {
    v.servers.push_back(*d.votedFor);
    v.sentence = "{s1} restarts without its vote for {s2} in term {term}, although its disk had it";
  } else if (found.last.index < d.last.index) {
    v.sentence = "{s1} restarts with a log that ends in {e1}, although its disk had {e2}";
  } else {
    v.sentence =
        "{s1} restarts with a state that it never wrote: term {term}, a log that ends in {e1}";
  }
  report(now, server, std::move(v));
}

}  // namespace raft::properties
