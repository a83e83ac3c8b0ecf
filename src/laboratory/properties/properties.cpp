#include "properties/properties.h"

#include <algorithm>

#include "raft/quorum.h"

namespace raft::properties {

void Membership::started(Time, const Server& server, bool) {
  if (latest_.voters.empty()) latest_ = server.baseConfiguration;
}

void Membership::applied(Time now, const Server& server, const Apply& apply) {
  Index index = apply.first;
  for (const Entry& entry : apply.entries) {
    const Index here = index;
    ++index;
    if (here <= index_) continue;
    index_ = here;
    if (entry.type != EntryType::Configuration) continue;
    const std::optional<Configuration> next = decode(entry.command);
    if (!next || (!latest_.voters.empty() && !alwaysOverlap(latest_, *next))) {
      report(now, server,
             {.property = Property::OverlappingMajorities,
              .entries = {{here, entry.term}},
              .term = entry.term,
              .sentence = next ? "{s1} applies {e1}, a configuration with a majority that shares "
                                 "no server with one of the previous"
                               : "{s1} applies {e1}, which is not a valid configuration"});
    }
    if (next) latest_ = *next;
  }
}

void Machines::replied(Time now, ServerId server, const trace::Replied& reply) {
  checkSame(now, server, reply);
  if (reply.sequence != 0) checkOnce(now, server, reply);
}

void Machines::checkSame(Time now, ServerId server, const trace::Replied& reply) {
  const bool isFirst =
      reply.index.value > first_.size() || first_[reply.index.value - 1].server == ServerId{0};
  if (isFirst) return noteFirst(now, server, reply);
  const Known& first = first_[reply.index.value - 1];
  if (first.term != reply.entry.term) parted_ = std::min(parted_, reply.index);
  const bool sameState = first.digest == reply.digest;
  if ((sameState && first.reply == reply.reply) || parted_ <= reply.index) return;
  differentResult(now, server, reply, first);
}

// Not inlined, because other servers and each restart apply the same entries many times again.
[[gnu::noinline]] void Machines::noteFirst(Time now, ServerId server, const trace::Replied& reply) {
  if (reply.index.value > first_.size()) first_.resize(reply.index.value);
  first_[reply.index.value - 1] = {server, reply.entry.term, now, reply.digest, reply.reply};
}

void Machines::differentResult(Time now, ServerId server, const trace::Replied& reply,
                               const Known& first) {
  report({.property = Property::SameState,
          .time = now,
          .servers = {server, first.server},
          .entries = {{reply.index, reply.entry.term}},
          .earlier = first.since,
          .sentence = first.digest == reply.digest
                          ? "{s1}'s reply to {e1} differs from {s2}'s at {then}"
                          : "after {e1}, {s1}'s state machine differs from {s2}'s, which "
                            "applied it at {then}"});
}

// "Commands take effect instantaneously and exactly once according to their first appearance in the
// Raft log" (thesis §6.3). A restarted server applies the same entries again; that is not a second
// effect.
void Machines::checkOnce(Time now, ServerId server, const trace::Replied& reply) {
  using Kind = trace::Replied::Kind;
  const Position entry{reply.index, reply.entry.term};
  const std::pair request(reply.session, reply.sequence);
  const auto at = requests_.find(request);
  const bool known = at != requests_.end();
  const auto named = [&] {
    return "request " + trace::text(reply.sequence) + " of session " + trace::text(reply.session);
  };
  std::string wrong;
  if (reply.kind == Kind::Applied) {
    if (!known) requests_.emplace(request, Effect{entry, reply.reply});
    if (known && at->second.entry.index != reply.index) {
      wrong = "{s1} applies " + named() + " twice: with {e2} and with {e1}";
    }
  } else if (reply.kind == Kind::Repeated && !known) {
    wrong = "{s1} treats {e1} as a repetition of " + named() + ", which it never applied";
  } else if (reply.kind == Kind::Repeated && at->second.reply != reply.reply) {
    wrong = "{s1}'s reply to {e1}, a repetition of " + named() + ", differs from its reply to {e2}";
  }
  if (wrong.empty()) return;
  report({.property = Property::ExactlyOnce,
          .time = now,
          .servers = {server},
          .entries = known ? std::vector{entry, at->second.entry} : std::vector{entry},
          .sentence = std::move(wrong)});
}

void FreshReads::read(Time now, const trace::ReadDeed& deed) {
  if (const auto* asked = std::get_if<trace::ReadAsked>(&deed)) {
    if (!asked->local) open_[asked->read] = highest_;
    return;
  }
  const auto open = open_.extract(std::visit([](const auto& each) { return each.read; }, deed));
  const auto* answered = std::get_if<trace::ReadAnswered>(&deed);
  if (!answered || !open || answered->applied >= open.mapped().index) return;
  const Applied& before = open.mapped();
  report({.property = Property::FreshReads,
          .time = now,
          .servers = {answered->server, before.server},
          .entries = {{before.index, before.term}},
          .earlier = before.since,
          .sentence = "{s1} answers a read as of index " + trace::text(answered->applied.value) +
                      ", although {s2} had applied {e1} at {then}, before the read was sent"});
}

}  // namespace raft::properties
