// The observers of a run beside its checkers: they keep what judgements and measures need. Both are
// values, like the checkers.
#pragma once
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "kv/request.h"
#include "linear/client_history.h"
#include "properties/violation.h"
#include "scenario/language/scenario.h"
#include "trace/observer.h"

namespace raft::scenario {

// Records the history of a run's clients, and checks at the end if it is linearizable.
//
// Clients' requests and reads from leaders are operations on keys. An operation has no response if
// it may take effect at any time or never: an abandoned request, each attempt of a request without
// a session, a step's proposal, and an entry of the first logs.
class Histories final : public trace::Observer {
 public:
  void started(Time, const Server&, bool again) override;
  void stepped(const trace::Step& step) override {
    if (const auto* proposal = std::get_if<raft::Propose>(&step.input)) {
      proposed(*proposal, step.effects.proposed);
    }
  }
  void client(Time, const trace::ClientDeed&) override;
  void read(Time, const trace::ReadDeed&) override;

  // Returns nothing if the history is linearizable, or if the search takes too long.
  std::optional<properties::Violation> judge() const;

 private:
  // A client's current request.
  struct Current {
    std::uint64_t request = 0;
    std::optional<linear::OperationId> operation = {};
    bool session = false;
  };

  // Nothing if the command is not an operation on a key. Client 0 is any other source.
  std::optional<linear::OperationId> call(std::uint32_t client, const kv::Operation& what);
  void respond(linear::OperationId operation, Time now, const kv::Reply& reply);
  void asked(const trace::ClientAsked&);
  void proposed(const raft::Propose&, const std::optional<Proposed>& answer);
  void notDone(std::uint32_t client);

  linear::ClientHistory history_{linear::ObjectKind::KeyValue};
  std::vector<Time> responses_ = {};  // by operation, up to the last one with a response
  std::map<std::uint32_t, Current> clients_ = {};
  std::map<std::uint64_t, linear::OperationId> reads_ = {};       // by their numbers
  std::set<std::pair<std::uint64_t, std::uint64_t>> begun_ = {};  // entries of the start
  std::optional<Command> proposed_ = {};                          // by a client, in the next step
};

// A client's request, without those for a session.
struct Request {
  Time asked = {};  // for the first time
  std::optional<Time> answered = {};
};

// Counts what happens in a run, and notes the requests of its clients, for the scenario's measures.
// It costs nothing in a run that measures only durations.
class Tally final : public trace::Observer {
 public:
  explicit Tally(const std::vector<Measure>& measures);

  bool isNeeded() const { return needed_; }
  // Since the beginning of the run.
  std::uint64_t count(Measure::What what) const { return counts_[static_cast<std::size_t>(what)]; }
  // By client, in order of time. Only the last one of each can be without an answer.
  const std::vector<std::vector<Request>>& requests() const { return requests_; }

  void started(Time, const Server&, bool again) override;
  void stepped(const trace::Step&) override;
  void sent(Time, const Envelope&) override;
  void client(Time, const trace::ClientDeed&) override;

 private:
  void add(Measure::What what, std::uint64_t more = 1) {
    counts_[static_cast<std::size_t>(what)] += more;
  }

  bool needed_;
  bool weighs_;  // needs the number of bytes
  std::array<std::uint64_t, enumeratorCount<Measure::What>> counts_ = {};
  Term highest_ = 0;
  std::vector<Term> stood_ = {};  // by server: the term of its latest candidacy
  std::vector<std::vector<Request>> requests_ = {};
};

}  // namespace raft::scenario
