// The commands and reads that wait at this member, whichever member leads.
#pragma once
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "machine/replicated.h"
#include "node/node.h"
#include "node/words.h"

namespace raft::node {

// Commands travel in numbered batches. Each is sent to every new leader until this member applies
// it, and so learns the replies. The session in machine::Replicated drops the repetitions.
class Proposals {
 public:
  using Session = machine::Replicated::Session;
  using Submit = std::function<void(const machine::Request&)>;

  explicit Proposals(std::uint32_t commandsPerEntry) : commandsPerEntry_(commandsPerEntry) {}

  void add(std::string command, Time deadline, Callback<std::string> done);
  // As maxWaitingBytes counts them.
  std::uint64_t bytes() const { return bytes_; }
  bool empty() const { return waiting_.empty() && batches_.empty(); }

  // Submits the waiting commands, as far as the limit on bytes in flight allows. With `again`,
  // first all batches that are not applied.
  void send(ServerId origin, std::uint64_t start, bool again, const Submit& submit);
  // Whether send() has anything new to do.
  bool canSend() const;
  void noteApplied(std::uint64_t sequence, std::vector<std::string>& replies);
  // A snapshot has replaced the entries of the batches up to this one.
  void noteSkipped(std::uint64_t sequence);
  // Ends the calls whose deadline is `now` or earlier.
  void expire(Time now, const Reason& why);
  Time nextDeadline() const { return nextDeadline_; }

 private:
  struct Call {
    std::string command;
    Time deadline;
    Callback<std::string> done;  // null: it has ended
  };
  struct Batch {
    std::uint64_t sequence;
    std::uint64_t bytes;
    std::vector<Call> calls;
  };
  void seal();
  Batch takeFirst();

  std::uint32_t commandsPerEntry_;
  std::deque<Call> waiting_ = {};   // never sent
  std::deque<Batch> batches_ = {};  // sent, in order
  std::uint64_t lastSequence_ = 0;
  std::uint64_t bytes_ = 0;
  std::uint64_t bytesInFlight_ = 0;
  Time nextDeadline_ = Time::max();  // or earlier
};

// A read asks the leader for its commitIndex, and waits until this member has applied so much
// (thesis §6.4). One question serves all reads that came before it.
class Reads {
 public:
  void add(Time deadline, Callback<> done);
  std::uint64_t size() const { return reads_.size(); }

  // The ticket of a question that must be asked now, if there is one. With `again`, the earlier
  // ones may be lost.
  std::optional<std::uint64_t> ask(bool again);
  bool canAsk() const;
  void noteAnswer(std::uint64_t ticket, Index index);
  // The machine has applied this index, and may be read.
  void serve(Index applied);
  void expire(Time now, const Reason& why);
  Time nextDeadline() const { return nextDeadline_; }

 private:
  struct Call {
    std::uint64_t ticket;  // the first question after it came
    Time deadline;
    Callback<> done;
    Index index = 0;  // once its ticket is answered
  };

  std::deque<Call> reads_ = {};
  std::uint64_t asked_ = 0;
  std::uint64_t answered_ = 0;
  Time nextDeadline_ = Time::max();  // or earlier
};

// What a call counts for besides its command.
constexpr std::uint64_t bytesOfACall = 100;

}  // namespace raft::node
