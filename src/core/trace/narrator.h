// The narrator: the facts of a whole run, in one stream.
//
// Servers tell their own facts (raft/fact.h). The narrator adds those of the world, puts all of
// them in order, and gives each its reason.
#pragma once
#include <cstdint>
#include <map>

#include "trace/fact.h"
#include "trace/notation.h"
#include "trace/observer.h"
#include "trace/phrase.h"
#include "trace/step_facts.h"

namespace raft::trace {

class Narrator : public Observer {
 public:
  // Sends facts to `sink`, which must outlive the narrator. Reasons contain `names`.
  explicit Narrator(FactSink& sink, Names names = {});

  // Adds a fact from another source, such as Said, Expected or PropertyViolated. It gets its place
  // in the stream and a number of its own.
  void tell(Time time, What what, std::string reason = {});

  // Sends all further facts to `sink`: for a copy of the narrator that needs a sink of its own.
  void tellTo(FactSink& sink) { sink_ = &sink; }

  bool wantsFacts() const override { return true; }
  void started(Time, const Server&, bool again) override;
  void stepped(const Step&) override;
  void sent(Time t, const Envelope& e) override { tell(t, e.from, MessageSent{e}); }
  void duplicated(Time t, const Envelope& e) override { tell(t, e.from, MessageDuplicated{e}); }
  void lost(Time t, const Envelope& e, Lost why) override { tell(t, e.from, MessageLost{e, why}); }
  void crashed(Time, const Server&, bool losesDisk) override;
  void changed(Time, ServerId, const WorldChange&) override;
  void client(Time, const ClientDeed&) override;
  void read(Time, const ReadDeed&) override;
  void replied(Time, ServerId, const Replied&) override;
  void invariantBroken(Time, const Server&, const char* sentence) override;

 private:
  void tell(Time time, ServerId server, What what, const Texts& more = {});

  FactSink* sink_;
  Names names_;
  std::uint64_t step_ = 0;
  std::map<ServerId, Remembered> known_;
  Index replied_ = 0;  // the highest index with a reply of a state machine
};

}  // namespace raft::trace
