#include "trace/narrator.h"

#include "trace/state.h"
#include "trace/words.h"

namespace raft::trace {

Narrator::Narrator(FactSink& sink, Names names) : sink_(&sink), names_(std::move(names)) {}

void Narrator::tell(Time time, What what, std::string reason) {
  sink_->told(
      {.time = time, .step = ++step_, .what = std::move(what), .reason = std::move(reason)});
}

void Narrator::tell(Time time, ServerId server, What what, const Texts& more) {
  const Moment moment{.server = server, .currentTerm = known_[server].term};
  std::string reason;
  const std::string_view words = wordsFor(what).reason;
  if (!words.empty() && sink_->readsReasons()) {
    reason = Phrase(names_).citing(words, {more, fieldsOf(what), moment}).text;
  }
  sink_->told({.time = time,
               .step = ++step_,
               .server = server,
               .term = moment.currentTerm,
               .what = std::move(what),
               .reason = std::move(reason)});
}

void Narrator::started(Time time, const Server& server, bool again) {
  known_[server.id] = {.timerSet = time};
  known_[server.id].remember(server);
  tell(time, server.id,
       Started{.again = again,
               .votedFor = server.votedFor,
               .lastIndex = server.log.lastIndex(),
               .lastTerm = server.log.lastTerm(),
               .electionDeadline = server.as<Follower>()->electionDeadline},
       {{"hasSnapshot", yes(server.snapshot.exists())}});
}

void Narrator::stepped(const Step& step) {
  ++step_;
  for (Fact& fact : factsOf(step, names_, known_[step.after.id], sink_->readsReasons())) {
    fact.step = step_;
    sink_->told(fact);
  }
}

void Narrator::crashed(Time time, const Server& server, bool losesDisk) {
  tell(time, server.id,
       Crashed{.role = known_[server.id].role,
               .lastIndex = server.log.lastIndex(),
               .durableIndex = server.durableIndex,
               .writing = !server.writing.empty()},
       {{"losesDisk", yes(losesDisk)},
        {"losesEntries", yes(server.durableIndex < server.log.lastIndex())}});
}

void Narrator::changed(Time time, ServerId server, const WorldChange& change) {
  std::visit([&](const auto& what) { tell(time, server, what); }, change);
}
void Narrator::client(Time time, const ClientDeed& deed) {
  std::visit([&](const auto& what) { tell(time, 0, what); }, deed);
}
void Narrator::read(Time time, const ReadDeed& deed) {
  const bool byClient = std::holds_alternative<ReadAsked>(deed);
  std::visit([&](const auto& what) { tell(time, byClient ? 0 : what.server, what); }, deed);
}

// All state machines do the same, so the first one suffices. If a client waits for the reply,
// another fact reports it to the client.
void Narrator::replied(Time time, ServerId server, const Replied& reply) {
  if (reply.index <= replied_) return;
  replied_ = reply.index;
  if (reply.kind == Replied::Kind::Nothing) return;
  const bool plain = reply.awaited || reply.reply.bytes() == "ok";
  if (reply.kind == Replied::Kind::Applied && plain && !reply.expired) return;
  tell(time, server, reply);
}

void Narrator::invariantBroken(Time time, const Server& server, const char* sentence) {
  tell(time, server.id, InvariantBroken{sentence},
       {{"state", stateInWords(server, names_) + progressInWords(server, names_)}});
}

}  // namespace raft::trace
