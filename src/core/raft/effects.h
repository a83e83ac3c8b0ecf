// The work that a step of a server gives to its host.
//
// Call step() for each input. Then perform its effects: give `write` to the disk; send each message
// of `send` as soon as its write is durable; replace the state machine by `more->restore` if it is
// set; then apply the entries of `apply` in order. These entries are committed, so neither they nor
// the replies to clients wait for `write`. A crash may come at any point between these: the
// protocol survives it if no message leaves before its write.
//
// The core handles bad disks. The host only reports what happened: WriteFailed, or Written, however
// late. For a disk that stalls, see the setting writeTimeout.
#pragma once
#include <concepts>
#include <cstdint>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "raft/fact.h"
#include "raft/input.h"
#include "raft/message.h"
#include "raft/rare.h"
#include "raft/server_set.h"
#include "raft/snapshot.h"

namespace raft {

// The changes that must become durable. Perform writes in the order of their ids. The host ensures
// that a crash leaves all of a write, nothing, or everything except some entries at its end. After
// you report WriteFailed{id}, drop write `id` and those after it. Still perform those before it.
//
// A snapshot replaces the previous one and the log up to its last included entry. If a disk cannot
// write all of that at once, write term and vote first, then the snapshot, then the log. After a
// crash between the last two, the snapshot ends after the beginning of the log: call Log::restore
// with its last included entry, and write the result.
struct Write {
  WriteId id;
  Term currentTerm;
  std::optional<ServerId> votedFor = {};
  Index from = 0;                // 0: the log is unchanged. Otherwise delete it from here on,
  Entries entries = {};          // then append these, the first at index `from`
  Rare<Snapshot> snapshot = {};  // performed before `from` and `entries`
};

struct Send {
  Envelope envelope;
  WriteId after = 0;  // send it only when this write, or a later one, is durable; 0: at once
};

// Committed entries for the state machine: entries[0] has index `first`.
struct Apply {
  Index first = 0;
  Entries entries = {};
};
// What a state machine makes of an entry. The core does not need it, but kv/ and sim/ do.
enum class OutcomeKind : std::uint8_t {
  Nothing,   // it is not a command of this state machine
  Applied,   // even if it changed nothing, such as a get
  Repeated,  // applied before: the reply is the first one (thesis §6.3)
  Refused,   // not applied
};

// The answer to a Propose is one of the next four. Accepted: the leader appended the first command
// at `index` and the others after it. Each is committed if the entry that is applied at its own
// index has this `term`. The first ones may be committed and the others lost.
struct Accepted {
  Index index;
  Term term;
};
// This server is not the leader. Ask `leaderId`, if it knows one.
struct NotLeader {
  std::optional<ServerId> leaderId = {};
};
// This server is transferring its leadership. Ask `to`, or this server again later.
struct Transferring {
  ServerId to;
};
// The setting maxUncommittedBytes does not allow more. Ask again after entries were committed.
struct TooMuchUncommitted {
  std::uint64_t bytes = 0;  // that are uncommitted
};
using Proposed = std::variant<Accepted, NotLeader, Transferring, TooMuchUncommitted>;

// The outcome of the commands that this server Accepted at log[first … last] in `term`, with
// the setting tellFates. The server reports each command once as Committed or Lost, as soon as it
// knows. Before that, it may report it once as Unknown. After a crash it reports nothing about
// earlier commands. A client can use the result of a Committed command, safely repeat a Lost one,
// and for an Unknown one either wait or repeat it in a session.
struct Fate {
  enum class Outcome : std::uint8_t {
    Committed,  // and applied, by Effects::apply of the same step or by a snapshot
    Lost,       // other entries were committed in their place
    Unknown,  // this server no longer leads, and a later leader may commit or overwrite them. If a
              // snapshot replaces them, they stay unknown.
  };
  Term term;
  Index first;
  Index last;
  Outcome outcome;
};

// The answer to a TransferLeadership. The transfer is complete when `to` leads. If this server
// still leads after electionTimeoutMax and a heartbeatInterval, the transfer was aborted, and the
// server accepts commands again. The fact TransferGivenUp reports that.
enum class Transferred : std::uint8_t {
  Begun,
  NotLeader,            // this server does not lead
  NotAVoter,            // the other server is not a voter
  ToItself,             // this server leads already
  AlreadyTransferring,  // another transfer is in progress
  CannotLead,           // the other server lacks the setting canLead
};

// The id of an accepted Read. This step or a later one reports it with `readable` or `readsLost`,
// unless the server crashes first. So remember the read before you look at these. After a crash,
// ids start again.
struct ReadAccepted {
  ReadId id;
};
using ReadAnswer = std::variant<ReadAccepted, NotLeader>;
// The answer to a Compact, or a request for one.
enum class Compaction : std::uint8_t {
  None,
  Wanted,  // compactAfter entries were applied: the host should give a Compact
  Done,
  NotApplied,  // refused: the entry at that index is not applied
  Already,     // refused: a snapshot already replaces the entry at that index
};

// The answer to a ChangeConfiguration, and later its outcome. After Begun comes one of Complete,
// TooSlow, Lost, Unknown and NoneCanLead, unless the server crashes.
struct Change {
  enum class Outcome : std::uint8_t {
    Begun,
    Complete,  // the new configuration is committed
    // Refused; the configuration is as before:
    NotLeader,      // ask `leaderId`, if this server knows one
    Contradictory,  // `servers` are given two roles
    InFlight,       // another change is in progress
    HandingOver,    // a leadership transfer is in progress: ask the next leader
    TooEarly,       // no entry of the leader's own term is committed yet
    NoVoter,        // the new configuration would have no voter
    AlreadySo,
    // Aborted: `servers` did not catch up in time. New ones stay learners.
    TooSlow,
    // This server no longer leads:
    Lost,     // `servers` had not caught up, and do not become voters. Ask the next leader.
    Unknown,  // the next leader completes the change if its log contains it
    // Refused or aborted: `servers` would be the voters, and all lack the setting canLead.
    NoneCanLead,
  };
  Outcome outcome;
  ServerSet servers = {};
  std::optional<ServerId> leaderId = {};
};

// Beyond Figure 2: effects that few steps have.
struct Beyond {
  std::optional<Snapshot> restore = {};  // the state machine becomes this, before Effects::apply
  Compaction compaction = Compaction::None;
  std::optional<Transferred> transferred = {};
  std::vector<Fate> fates = {};  // after Effects::apply
  std::optional<Change> change = {};
  std::optional<ReadAnswer> read = {};
  // After Effects::apply, answer the waiting reads up to this id from the state machine. 0: none.
  ReadId readable = 0;
  // Ask the next leader for the waiting reads up to this id. 0: none.
  ReadId readsLost = 0;
  // The server with this id sent a message that no leader of this cluster sends: it contradicts
  // committed entries, or the receiver itself leads that term. The sender belongs to another
  // cluster, has lost its disk or runs from an earlier copy, or the message is forged. Nothing
  // was stored or acknowledged. Tell an operator, and serve no client while that server leads.
  std::optional<ServerId> stranger = {};
};

// The effects of one step. Pass the same object to every step, so that its memory is reused.
struct Effects {
  std::optional<Write> write = {};
  std::vector<Send> send = {};  // may be lost, duplicated, reordered
  Apply apply = {};
  std::optional<Proposed> proposed = {};

  // The facts of the step and their reasons (fact.h), if the host sets `listening` before the step.
  bool listening = false;  // clear() keeps it
  std::vector<Fact> facts = {};
  // Adds a fact, or the fact that a callable returns, if the host listens.
  template <class FactOrMake>
  void tell(const FactOrMake& fact) {
    if (!listening) [[likely]]
      return;
    if constexpr (std::invocable<FactOrMake>) {
      add(fact());
    } else {
      add(fact);
    }
  }

  void add(Fact fact);

  // The rare effects. Read them as `effects.more->change`: an empty More has their defaults.
  class More {
   public:
    More() = default;
    More(Beyond all) : all_(std::move(all)) {}
    const Beyond* operator->() const { return all_ ? &*all_ : &nothing; }
    bool operator==(const More&) const = default;

   private:
    friend Effects;
    static const Beyond nothing;
    Rare<Beyond> all_;
  };
  More more = {};
  Beyond& beyond() {  // to set rare effects
    return more.all_ ? *more.all_ : more.all_.emplace();
  }

  void clear() {
    write.reset();
    send.clear();
    if (!apply.entries.empty()) apply = {};
    proposed.reset();
    more.all_.reset();
    if (listening) facts.clear();
  }
  template <class Make>
  void addSend(ServerId from, ServerId to, Make make);  // the message make() returns, sent at once
};
inline const Beyond Effects::More::nothing = {};

// Builds the message in its place in `send`, without a copy.
template <class Make>
void Effects::addSend(ServerId from, ServerId to, Make make) {
  using Rpc = decltype(make());
  struct Made {
    Make& make;
    operator Rpc() const { return make(); }
  };
  struct Built {
    ServerId from, to;
    Make& make;
    operator Send() const {
      return {.envelope = {from, to, Message(std::in_place_type<Rpc>, Made{make})}};
    }
  };
  send.emplace_back(Built{from, to, make});
}

}  // namespace raft
