// Answers to "why?" as sentences, from the state of the world.
//
// Each answer is a list of sentences, the main cause first. If the question assumes something
// false, such as a missing leader when there is one, the answer says so. Requires that the view has
// the servers of the question.
#pragma once
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "explain/journal.h"
#include "raft/assert.h"
#include "raft/server.h"
#include "trace/phrase.h"

namespace raft::explain {

// What happens next in the elections if nothing intervenes.
struct Forecast {
  ServerId server;
  Time time;
  bool isElected = false;  // otherwise its election timeout elapses, and it may start elections
};

// The world at one moment. All vectors are by server: [0] is server 1.
struct View {
  Time now = {};
  std::vector<const Server*> servers = {};  // for a crashed server, its last state
  ServerSet up = {};                        // not crashed
  ServerSet paused = {};
  ServerSet badDisks = {};              // disks that stall or fail
  std::vector<Time> due = {};           // when the servers' timers elapse
  std::vector<Time> clocks = {};        // the times that their clocks show
  std::vector<ServerSet> reaches = {};  // reaches[i]: the servers that server i + 1 can send to
  trace::Names names = {};

  // The shortest times, for the timing requirement (§5.6).
  std::vector<std::vector<Duration>> latency = {};  // [i][j]: of a message from i + 1 to j + 1
  std::vector<Duration> writeTime = {};             // until a write is durable

  const Journal* journal = nullptr;  // the requests of operators
  const Log* committed = nullptr;    // all entries that any server ever knew as committed

  // Each of these may stay empty. The answers then leave out what depends on it.
  std::vector<const Log*> disks = {};  // the durable logs
  std::vector<Index> applied = {};     // by the state machines, which may be slow
  // Timers alone do not tell the future: a message in flight may restart one.
  std::function<std::optional<Forecast>()> forecast = {};

  const Server& operator[](ServerId id) const {
    RAFT_ASSERT(all().contains(id), "the view has the server");
    return *servers[id.value - 1];
  }
  ServerSet all() const {
    return ServerSet::firstServers(static_cast<std::uint32_t>(servers.size()));
  }
  template <class... Args>
  std::string phrase(trace::Pattern<std::type_identity_t<Args>...> pattern,
                     const Args&... args) const {
    return trace::Phrase(names)(pattern, args...);
  }
};

using Answer = std::vector<std::string>;

// An answer in progress.
struct Sentences : Answer {
  const View& view;

  explicit Sentences(const View& of) : view(of) {}
  template <class... Args>
  Sentences& say(trace::Pattern<std::type_identity_t<Args>...> pattern, const Args&... args) {
    push_back(view.phrase(pattern, args...));
    return *this;
  }
  Sentences& append(const Answer& more) {
    insert(end(), more.begin(), more.end());
    return *this;
  }
};

Answer whyNoLeader(const View& view);
// The server whose log counts: the leader, or the running server with the most up-to-date log
// (§5.4.1).
ServerId authority(const View& view);
// The configuration in use: the leader's or, without a leader, that of the running server with the
// most up-to-date log. Needs only the servers of the view, and which of them run.
Configuration configurationOf(const View& view);
// Which voters hold the entry, and why no more do, or whether it is committed.
Answer whyHeld(const View& view, Index index, Term term);
// `index` is in the log of the authority. If the entry is committed, tells who knows and holds it.
Answer whyNotCommitted(const View& view, Index index);
// For the entry with that index and term, in any log.
Answer whyNotCommitted(const View& view, Index index, Term term);
// Why `voter` has not voted for `candidate` in the candidate's term, or would not.
Answer whyNoVote(const View& view, ServerId voter, ServerId candidate);
// Why `server` leads, or why it does not.
Answer whyRole(const View& view, ServerId server);
// How the server came to its currentTerm, and whether there is a newer one.
Answer whyInTerm(const View& view, ServerId server);
Answer whyLogsDiffer(const View& view, ServerId one, ServerId other);
// The end of its snapshot, and what must happen for a newer one.
Answer whySnapshot(const View& view, ServerId server);
// Why `server` has not applied the entry at `index`, or does not know that it is committed.
Answer whyNotApplied(const View& view, ServerId server, Index index);
// Why the leader's configuration change is not complete, and why `server` has no vote.
Answer whyChangeNotComplete(const View& view);
Answer whyNoVoter(const View& view, ServerId server);
// "C is not a member any more: …". Empty if it is a member.
std::string whyNoMember(const View& view, ServerId server);
// The results of the latest requests for a configuration change and for a transfer.
Answer whyChange(const View& view);
Answer whyTransfer(const View& view);
// Why the leader has not answered a read that it accepted.
Answer whyReadWaits(const View& view, ServerId server);

}  // namespace raft::explain
