#include "raft/invariants.h"

#include <algorithm>

namespace raft {

namespace {

// Returns the first sentence that does not hold. `rules` calls holds(sentence, whether it is true)
// for each one, up to that.
template <class Rules>
const char* firstBroken(const Rules& rules) {
  const char* broken = nullptr;
  rules([&](const char* sentence, bool isTrue) {
    if (!isTrue) broken = sentence;
    return isTrue;
  });
  return broken;
}

// Whether the configuration is that of its entry. brokenInWrite() checks that there is no later
// one.
bool hasLatestConfiguration(const Server& s) {
  if (s.configurationIndex <= s.log.baseIndex()) return true;
  if (s.configurationIndex > s.log.lastIndex()) return false;
  const Entry& entry = s.log[s.configurationIndex];
  return entry.type == EntryType::Configuration && decode(entry.command) == s.configuration;
}

bool hasToGoOn(const Server& s) {
  const Leader* leader = s.as<Leader>();
  return s.settings.beyond.leases || s.settings.beyond.tellFates || s.readsEnded != s.lastRead ||
         (leader && leader->beyond.changing);
}

const char* brokenInState(const Server& s) {
  return firstBroken([&](auto holds) {
    return holds("lastApplied <= commitIndex", s.lastApplied <= s.commitIndex) &&
           holds("a step applies all that is committed", s.lastApplied == s.commitIndex) &&
           holds("commitIndex <= index of last log entry", s.commitIndex <= s.log.lastIndex()) &&
           holds("no entry has a term above currentTerm", s.log.lastTerm() <= s.currentTerm) &&
           holds("nothing is durable beyond the log", s.durableIndex <= s.log.lastIndex()) &&
           holds("an entry is durable unless a write for it is pending",
                 !s.writing.empty() || s.durableIndex == s.log.lastIndex()) &&
           holds("the log begins where the snapshot ends (§7)",
                 s.log.baseIndex() == s.snapshot.lastIncludedIndex &&
                     s.log.baseTerm() == s.snapshot.lastIncludedTerm) &&
           holds("a snapshot covers just what was applied (§7)",
                 s.log.baseIndex() <= s.lastApplied) &&
           holds("chunks of a snapshot come from the leader of the term (§7)",
                 !s.receiving || s.is<Follower>()) &&
           holds("the configuration is the latest in the log (thesis §4.1)",
                 hasLatestConfiguration(s)) &&
           holds("a server with unfinished reads, leases, outcomes or changes is busy",
                 s.busy || !hasToGoOn(s));
  });
}

const char* brokenInFollower(const Server& s, const Follower& f) {
  if (f.leaderId == s.id) return "a follower does not follow itself";
  if (!f.beyond.canvass) return nullptr;
  return firstBroken([&](auto holds) {
    return holds("a server asks for pre-votes without a leader, or for it (thesis §9.6)",
                 !f.leaderId || f.beyond.canvass->leadershipTransfer) &&
           holds("a server that asks for pre-votes has its own",
                 f.beyond.canvass->granted.contains(s.id)) &&
           holds("the servers that granted a pre-vote have answered",
                 (f.beyond.canvass->granted & f.beyond.canvass->responded) ==
                     f.beyond.canvass->granted);
  });
}

// Beyond Figure 2: the messages in flight are counted correctly, and within the limits.
const char* brokenInWindow(const Server& s, const Progress& p) {
  if (!p.beyond.window) return nullptr;
  const Window& window = *p.beyond.window;
  const SettingsExtensions& its = s.settings.beyond;
  Index last = p.matchIndex;
  std::uint64_t bytes = 0;
  bool inOrder = true;
  for (const Window::InFlight& message : window.messages) {
    inOrder = inOrder && message.last > last;
    last = message.last;
    bytes += message.bytes;
  }
  const bool full = window.messages.size() >= its.maxMessagesInFlight ||
                    (its.maxBytesInFlight != 0 && bytes >= its.maxBytesInFlight);
  return firstBroken([&](auto holds) {
    return holds("messages in flight follow matchIndex in order", inOrder) &&
           holds("the bytes in flight are those of the messages in flight",
                 bytes == window.bytes) &&
           holds("the entries between matchIndex and nextIndex are in flight",
                 last + 1 == p.nextIndex) &&
           holds("the messages in flight are within the limits of the settings",
                 window.messages.size() <= its.maxMessagesInFlight) &&
           holds("a leader waits if and only if the window is full", p.beyond.waiting == full) &&
           holds("a leader sends what the window allows", full || p.nextIndex > s.log.lastIndex());
  });
}

const char* brokenInLeader(const Server& s, const Leader& l) {
  if (s.votedFor != s.id) return "a leader has voted for itself";
  if (!s.configuration.isVoter(s.id) && s.configurationIndex <= s.commitIndex) {
    return "a leader that is removed leads until that is committed (thesis §4.2.2)";
  }
  const ServerSet members = s.configuration.members();
  if (l.progress.size() < members.last().value) {
    return "a leader keeps track of each member";
  }
  if (l.beyond.transfer && l.beyond.transfer->to == s.id) {
    return "a leader transfers its leadership to another server (thesis §3.10)";
  }
  const Index last = s.log.lastIndex();
  for (ServerId server : members) {
    const Progress& p = l.of(server);
    const bool inOrder = p.nextIndex >= Index{1} && p.matchIndex <= last && p.nextIndex <= last + 1;
    if (!inOrder) return "nextIndex and matchIndex lie within the leader's log";
    if (server != s.id && p.matchIndex >= p.nextIndex) return "matchIndex < nextIndex";
    if (const char* broken = brokenInWindow(s, p)) return broken;
    if (server == s.id && p.matchIndex > s.durableIndex) {
      return "a leader counts itself only for what is durable (thesis §10.2.1)";
    }
  }
  for (const SnapshotTransfer& t : l.beyond.transfers) {
    const bool possible = t.to != s.id && t.offset <= t.snapshot.data.bytes().size() &&
                          Index{0} < t.snapshot.lastIncludedIndex &&
                          t.snapshot.lastIncludedIndex <= s.snapshot.lastIncludedIndex;
    if (!possible) return "a leader sends snapshots that it took (§7)";
  }
  if (l.beyond.backlog && l.beyond.backlog->log.lastIndex() != s.log.baseIndex()) {
    return "the backlog ends where the log begins";
  }
  return nullptr;
}

const char* brokenInRole(const Server& s) {
  if (const Candidate* c = s.as<Candidate>()) {
    return firstBroken([&](auto holds) {
      return holds("a candidate votes for itself",
                   s.votedFor == s.id && c->votesGranted.contains(s.id)) &&
             holds("the servers that granted a vote have answered",
                   (c->votesGranted & c->votesResponded) == c->votesGranted) &&
             holds("only a voter starts an election (thesis §4.2.1)", s.mayStand());
    });
  }
  if (const Follower* f = s.as<Follower>()) return brokenInFollower(s, *f);
  return brokenInLeader(s, *s.as<Leader>());
}

// Beyond Figure 2: the proposals without an outcome.
const char* brokenInPending(const Server& s) {
  bool inOrder = true;
  bool open = true;
  bool told = true;
  Term term = 0;
  for (const Server::Pending& p : s.pending) {
    inOrder = inOrder && term <= p.term && p.term <= s.currentTerm && p.first <= p.last;
    open = open && p.first > s.commitIndex && s.log.term(s.commitIndex) <= p.term;
    told = told && p.unknown != (s.is<Leader>() && p.term == s.currentTerm);
    term = p.term;
  }
  return firstBroken([&](auto holds) {
    return holds("proposals are remembered in the order of their terms", inOrder) &&
           holds("a server reports which proposals are committed or lost", open) &&
           holds("a former leader has reported its open proposals as unknown", told);
  });
}

const char* brokenInChange(const Vitals& b, const Server& a) {
  using enum RoleName;
  const bool sameTerm = b.currentTerm == a.currentTerm;
  const RoleName role = roleOf(a);
  const bool configures =
      sameTerm && b.role == Leader && a.configurationIndex > b.configurationIndex;
  return firstBroken([&](auto holds) {
    return holds("currentTerm never falls (§5.1)", b.currentTerm <= a.currentTerm) &&
           holds("a vote is not taken back within its term (§5.2)",
                 !sameTerm || !b.votedFor || b.votedFor == a.votedFor) &&
           holds("commitIndex never falls", b.commitIndex <= a.commitIndex) &&
           holds("lastApplied never falls", b.lastApplied <= a.lastApplied) &&
           holds("a snapshot never gives way to an older one (§7)",
                 b.snapshot <= a.snapshot.lastIncludedIndex) &&
           holds("a leader's log never shrinks (§5.3)",
                 !sameTerm || b.role != Leader || b.lastIndex <= a.log.lastIndex()) &&
           // Exceptions: its disk fails or stalls (leadership.cpp), which leaves an unfinished
           // write; it hears from no majority (thesis §6.2); it is removed (membership.cpp).
           holds("a leader stays one until its term ends (§5.2)",
                 !sameTerm || b.role != Leader || role == Leader || !a.writing.empty() ||
                     (role == Follower &&
                      (a.settings.beyond.checkQuorum || !a.configuration.isVoter(a.id)))) &&
           holds("only a candidate becomes leader (§5.2)",
                 role != Leader || (sameTerm && b.role != Follower)) &&
           holds("a leader commits by counting only entries of its own term (§5.4.2)",
                 role != Leader || b.role != Leader || b.commitIndex == a.commitIndex ||
                     a.log.term(a.commitIndex) == a.currentTerm) &&
           holds("one configuration is committed before the next begins (thesis §4.1)",
                 !configures || b.configurationIndex <= a.commitIndex) &&
           holds("a leader changes members when an entry of its term is committed",
                 !configures || b.isJoint || a.log.term(a.commitIndex) == a.currentTerm);
  });
}

const char* brokenInWrite(const Vitals& b, const Server& a, const Write& w) {
  // A failed write is repeated: the log is unchanged (Log Matching).
  const bool again = b.lastIndex == a.log.lastIndex() && b.lastTerm == a.log.lastTerm();
  const Index last = w.from == Index{0} ? b.lastIndex : w.from + w.entries.size() - 1;
  Term previous = w.from > Index{1} ? a.log.term(w.from - 1) : Term{0};
  Index index = w.from;
  for (const Entry& entry : w.entries) {
    if (entry.term < previous) return "terms never fall along a log";
    previous = entry.term;
    if (entry.type == EntryType::Configuration && a.configurationIndex < index) {
      return "a configuration is in force when it is appended (thesis §4.1)";
    }
    ++index;
  }
  const bool newSnapshot = b.snapshot != a.snapshot.lastIncludedIndex;
  return firstBroken([&](auto holds) {
    return holds("a new snapshot is written, and none but the newest (§7)",
                 w.snapshot ? w.snapshot == a.snapshot : !newSnapshot) &&
           holds("write ids rise by one", w.id == b.lastWrite + 1 && w.id == a.lastWrite) &&
           holds("a write that the server asked for is pending",
                 !a.writing.empty() && a.writing.back().id == w.id) &&
           holds("a write carries the term and vote that it makes durable",
                 w.currentTerm == a.currentTerm && w.votedFor == a.votedFor) &&
           holds("a write brings the disk to the log as it is", last == a.log.lastIndex()) &&
           holds("nothing committed is truncated (§5.4)",
                 again || w.from == Index{0} || w.from > b.commitIndex) &&
           holds("a leader only appends (§5.3)",
                 again || w.from == Index{0} || b.role != RoleName::Leader ||
                     b.currentTerm != a.currentTerm || w.from > b.lastIndex);
  });
}

// Whether the content of a response is durable although a write is in progress.
bool isDurable(const Server& a, const Message& message) {
  const auto* append = std::get_if<AppendEntries::Response>(&message);
  const auto* install = std::get_if<InstallSnapshot::Response>(&message);
  if (!append && !install) return false;
  if (std::ranges::any_of(a.writing, &Server::Writing::promise)) return false;
  return (append ? append->matchIndex : install->matchIndex) <= a.durableIndex;
}

const char* brokenInSend(const Server& a, const Effects& fx, const Send& send) {
  const Message& message = send.envelope.message;
  const auto* timeoutNow = std::get_if<TimeoutNow::Request>(&message);
  const bool asksToStand = timeoutNow != nullptr;
  const bool asksToAppend = std::holds_alternative<AppendEntries::Request>(message) ||
                            std::holds_alternative<InstallSnapshot::Request>(message);
  const bool mustWait =
      !asksToAppend && !asksToStand && (fx.write || !a.writing.empty()) && !isDurable(a, message);
  if (mustWait && send.after != a.lastWrite)
    return "a message that depends on a write waits for it (Figure 2)";
  if (termOf(message) != a.currentTerm) return "messages carry currentTerm (§5.1)";
  if (!asksToStand || timeoutNow->askFirst) return nullptr;
  const Leader* leader = a.as<Leader>();
  // A removed leader may already have stepped down (membership.cpp).
  if (!leader && !a.configuration.isVoter(a.id)) return nullptr;
  return leader && leader->beyond.transfer && leader->beyond.transfer->to == send.envelope.to &&
                 leader->of(send.envelope.to).matchIndex == a.log.lastIndex()
             ? nullptr
             : "a successor has the leader's whole log (thesis §3.10)";
}

// Whether the log has the accepted commands at the index that the answer names.
bool standsInLog(const Server& s, const Vitals& before, const Accepted& accepted) {
  const bool nothing = s.log.lastIndex() == before.lastIndex;  // there were no commands
  return accepted.term == s.currentTerm && accepted.index == before.lastIndex + 1 &&
         (nothing || s.log.matches(accepted.index, accepted.term));
}

// Each entry is applied once, in order, or replaced by a snapshot.
const char* brokenInApply(const Vitals& b, const Server& a, const Effects& fx) {
  if (fx.more->restore) {
    const bool whole = fx.more->restore == a.snapshot && fx.apply.entries.empty() &&
                       a.lastApplied == a.snapshot.lastIncludedIndex;
    if (!whole) return "a restored state machine is where the snapshot ends (§7)";
    return a.lastApplied > b.lastApplied ? nullptr : "a state machine is not set back (§7)";
  }
  const Index applied = a.lastApplied - b.lastApplied.value;
  if (Index{fx.apply.entries.size()} != applied)
    return "each applied entry is handed to the host once";
  if (applied > Index{0} && fx.apply.first != b.lastApplied + 1) return "entries apply in order";
  return nullptr;
}

const char* brokenInFates(const Server& a, const Effects& fx) {
  for (const Fate& fate : fx.more->fates) {
    if (fate.first <= a.log.baseIndex()) continue;  // a snapshot replaced it
    const bool isCommitted = fate.last <= a.commitIndex && a.log.matches(fate.first, fate.term) &&
                             a.log.matches(fate.last, fate.term);
    if (isCommitted != (fate.outcome == Fate::Outcome::Committed)) {
      return "an outcome matches the committed entries";
    }
  }
  return nullptr;
}

const char* brokenInEffects(const Vitals& b, const Server& a, const Effects& fx) {
  const bool persistentChanged = b.currentTerm != a.currentTerm || b.votedFor != a.votedFor ||
                                 b.lastIndex != a.log.lastIndex() ||
                                 b.lastTerm != a.log.lastTerm() ||
                                 b.snapshot != a.snapshot.lastIncludedIndex;
  if (persistentChanged && !fx.write) return "a step writes all that it changed";
  if (fx.write) {
    if (const char* broken = brokenInWrite(b, a, *fx.write)) return broken;
  }
  for (const Send& send : fx.send) {
    if (const char* broken = brokenInSend(a, fx, send)) return broken;
  }
  const auto* proposed = fx.proposed ? std::get_if<Accepted>(&*fx.proposed) : nullptr;
  if (proposed && !standsInLog(a, b, *proposed))
    return "an accepted command stands in the log (§5.3)";
  if (proposed && a.as<Leader>()->beyond.transfer) {
    return "a leader accepts no commands during a transfer (thesis §3.10)";
  }
  if (const char* broken = brokenInFates(a, fx)) return broken;
  return brokenInApply(b, a, fx);
}

}  // namespace

Vitals Vitals::of(const Server& s) {
  return {.currentTerm = s.currentTerm,
          .votedFor = s.votedFor,
          .lastIndex = s.log.lastIndex(),
          .lastTerm = s.log.lastTerm(),
          .commitIndex = s.commitIndex,
          .lastApplied = s.lastApplied,
          .lastWrite = s.lastWrite,
          .snapshot = s.snapshot.lastIncludedIndex,
          .configurationIndex = s.configurationIndex,
          .isJoint = s.configuration.isJoint(),
          .role = roleOf(s)};
}

const char* brokenInvariant(const Vitals& before, const Server& after, const Effects& effects) {
  if (const char* broken = brokenInState(after)) return broken;
  if (const char* broken = brokenInRole(after)) return broken;
  if (const char* broken = brokenInPending(after)) return broken;
  if (const char* broken = brokenInChange(before, after)) return broken;
  return brokenInEffects(before, after, effects);
}

}  // namespace raft
