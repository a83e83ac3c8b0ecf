#include "scenario/answers/searches.h"

#include <algorithm>

#include "scenario/answers/evaluate.h"
#include "scenario/language/parse.h"

namespace raft::scenario {
namespace {

// Whether a machine like `model` carries out the request at `index`, or only repeats a reply or
// refuses it. `machine` is the caller's own, which has not come as far.
bool carriesOut(std::optional<sim::AnyStateMachine>& machine, const sim::AnyStateMachine& model,
                const Log& log, Index index) {
  // Only a session has repeated or refused commands.
  if (!log[index].command.bytes().starts_with('@')) return true;
  if (!machine) machine.emplace(model).reset();
  using Kind = sim::Outcome::Kind;
  Kind kind = Kind::Nothing;
  for (Index next = machine->lastApplied() + 1; next <= index; ++next) {
    kind = machine->apply(next, log[next]).kind;
  }
  return kind != Kind::Repeated && kind != Kind::Refused;
}

// The commands of the patterns that match the entry.
std::vector<std::string> textsThatMatch(const Entry& entry) {
  if (entry.type != EntryType::Command) return {};
  const std::string whole(entry.command.bytes());
  const std::string bare(Commands::withoutSession(whole));
  return bare == whole ? std::vector{whole} : std::vector{whole, bare};
}

}  // namespace

void Searches::Places::add(Index index, const Entry& entry) {
  for (const std::string& text : textsThatMatch(entry)) byCommand[text].push_back(index);
}

void Searches::Places::removeLast(const Entry& entry) {
  for (const std::string& text : textsThatMatch(entry)) byCommand[text].pop_back();
}

const std::vector<Index>& Searches::placesOf(const std::string& command, Owner owner,
                                             const Log& log) {
  Places& its = places_[owner];
  const Index unread = firstDifference(its.read, log);
  for (Index i = unread; i <= its.read.lastIndex(); ++i) its.removeLast(its.read[i]);
  for (Index i = unread; i <= log.lastIndex(); ++i) its.add(i, log[i]);
  its.read = log;
  return its.byCommand[command];
}

const std::vector<Index>& Searches::applicationsOf(const std::string& command, ServerId server,
                                                   const Log& applied,
                                                   const sim::AnyStateMachine& machine) {
  Places& its = placesCarriedOut_[server];
  if (firstDifference(its.read, applied) <= its.read.lastIndex()) its = {};  // as after a restart
  for (Index i = its.read.lastIndex() + 1; i <= applied.lastIndex(); ++i) {
    if (carriesOut(its.machine, machine, applied, i)) its.add(i, applied[i]);
  }
  its.read = applied;
  return its.byCommand[command];
}

Log Searches::whole(Owner owner, const Log& log, const Log& committed) {
  const Index base = log.baseIndex();
  if (base == Index(0) || base > committed.lastIndex()) return log;
  auto& [read, whole] = wholes_[owner];
  // Up to the old base, `whole` has committed entries. After it, it has those of `read`.
  Index stale = std::min(read.baseIndex(), base) + 1;
  while (stale <= std::min(base, whole.lastIndex()) && whole[stale] == committed[stale]) ++stale;
  if (stale > base && read.baseIndex() <= base) stale = std::max(stale, firstDifference(read, log));
  whole.truncateFrom(stale);
  whole.append(committed.between(stale, base));
  whole.append(log.from(std::max(stale, base + 1)));
  whole.takeChange();
  read = log;
  return whole;
}

std::optional<Index> Searches::first(const EntryPattern& thing, Owner owner, const Log& log) {
  if (thing.index || log.baseIndex() != Index(0)) return indexOf(thing, log, log.lastIndex());
  if (thing.command && firsts_.size() >= manySearches) {
    const std::vector<Index>& places = placesOf(*thing.command, owner, log);
    const auto place =
        std::ranges::find_if(places, [&](Index i) { return matches(thing, log[i]); });
    return place == places.end() ? std::nullopt : std::optional(*place);
  }
  auto& [read, found] = firsts_[{owner, thing.term, thing.command, thing.noop}];
  const Index unread = firstDifference(read, log);
  if (found && *found >= unread) found.reset();
  for (Index i = unread; !found && i <= log.lastIndex(); ++i) {
    if (matches(thing, log[i])) found = i;
  }
  read = log;
  return found;
}

const std::vector<Index>& Searches::carriedOut(const EntryPattern& command, ServerId server,
                                               const Log& applied,
                                               const sim::AnyStateMachine& machine) {
  if (command.command && !command.term && applications_.size() >= manySearches) {
    return applicationsOf(*command.command, server, applied, machine);
  }
  Applications& its = applications_[{Owner{server}, command.term, command.command, command.noop}];
  if (firstDifference(its.read, applied) <= its.read.lastIndex()) its = {};  // as after a restart
  for (Index i = its.read.lastIndex() + 1; i <= applied.lastIndex(); ++i) {
    if (matches(command, applied[i]) && carriesOut(its.machine, machine, applied, i)) {
      its.found.push_back(i);
    }
  }
  its.read = applied;
  return its.found;
}

bool Searches::agree(ServerId one, const Log& a, ServerId other, const Log& b) {
  if (a.lastIndex() != b.lastIndex()) return false;
  if (a.baseIndex() != Index(0) || b.baseIndex() != Index(0)) return a == b;
  Comparison& its = comparisons_[{one, other}];
  Index i = std::min({its.firstDifferent, firstDifference(its.a, a), firstDifference(its.b, b)});
  while (i <= a.lastIndex() && a[i] == b[i]) ++i;
  its = {.a = a, .b = b, .firstDifferent = i};
  return i > a.lastIndex();
}

}  // namespace raft::scenario
