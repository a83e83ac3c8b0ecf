#include "page/recording.h"

#include <algorithm>

#include "kv/request.h"
#include "properties/violation.h"
#include "scenario/language/task.h"
#include "scenario/store/store.h"
#include "trace/json.h"
#include "trace/sentence.h"

namespace raft::page {

namespace {

using trace::Fact;

// What the bar of time marks.
std::optional<RunData::Mark> markOf(const Fact& fact) {
  using Mark = RunData::Mark;
  if (fact.is<BecameCandidate>()) return Mark::Election;
  if (fact.is<BecameLeader>()) return Mark::Leader;
  if (fact.is<trace::Crashed>() || fact.is<trace::DiskLost>()) return Mark::Crash;
  if (const auto* started = fact.as<trace::Started>(); started && started->again)
    return Mark::Restart;
  if (fact.is<trace::Partitioned>()) return Mark::Cut;
  if (const auto* link = fact.as<trace::LinkChanged>(); link && link->before.up != link->after.up) {
    return link->after.up ? Mark::Heal : Mark::Cut;
  }
  if (fact.is<trace::Healed>()) return Mark::Heal;
  if (isFinding(fact)) return Mark::Violation;
  if (const auto* expected = fact.as<trace::Expected>(); expected && !expected->holds) {
    return Mark::Violation;
  }
  return std::nullopt;
}

// Kinds of facts that earn a note on a diagram, the most important first.
constexpr std::string_view noted[] = {
    "becameLeader",     "crashed",        "diskLost",       "entriesTruncated", "snapshotInstalled",
    "electionTimedOut", "becameFollower", "steppedDown",    "commitAdvanced",   "entriesAppended",
    "voteGranted",      "voteRefused",    "preVoteGranted", "paused",           "resumed",
    "started",          "toldToStand",    "readAnswered",   "membershipChange", "said"};

bool changesNetwork(const Fact& fact) {
  return fact.is<trace::Partitioned>() || fact.is<trace::LinkChanged>() || fact.is<trace::Healed>();
}

// The key that a command may change; none: it is no command of the key-value store.
std::optional<Command> keyOf(const Entry& entry) {
  if (entry.type != EntryType::Command) return std::nullopt;
  const kv::Request request = kv::parse(entry.command.bytes());
  return std::visit(
      [](const auto& operation) -> std::optional<Command> {
        if constexpr (requires { operation.key; }) return operation.key;
        return std::nullopt;
      },
      request.operation);
}

std::string shown(const Command& bytes) { return trace::commandText(bytes, 200); }

Json properties() {
  Json all = Json::array();
  for (std::uint8_t i = 0; i < static_cast<std::uint8_t>(properties::Property::Own); ++i) {
    const auto property = static_cast<properties::Property>(i);
    all.push_back(
        {{"name", properties::nameOf(property)}, {"meaning", properties::meaningOf(property)}});
  }
  return all;
}

Json all(const std::vector<scenario::Failure>& failures) {
  Json out = Json::array();
  for (const scenario::Failure& failure : failures) {
    out.push_back({{"line", failure.at.line},
                   {"time", failure.time.count()},
                   {"expected", failure.expected},
                   {"instead", failure.instead},
                   {"why", failure.why}});
  }
  return out;
}

Json taskOf(const scenario::Task& task, const scenario::Result& result) {
  const auto timeOf = [](std::optional<Time> time) { return time ? Json(time->count()) : Json(); };
  Json forbidden;
  if (result.forbidden) {
    forbidden = {{"line", result.forbidden->at.line}, {"action", result.forbidden->key}};
  }
  return {{"text", task.text},
          {"hint", task.hint},
          {"closing", task.closing},
          {"opens", timeOf(task.opens)},
          {"shows", task.shows},
          {"allowed", task.allowed.empty() ? Json() : Json(allowedKinds(task))},
          {"solved", timeOf(result.solved)},
          {"forbidden", forbidden}};
}

}  // namespace

Recording::Recording(const scenario::Run& run, bool checks)
    : run_(run),
      names_(run.names()),
      checks_(checks),
      story_({.names = run.names(),
              .servers = run.world().size(),
              .legend = false,
              .listener =
                  [this](const trace::Told& told) {
                    data_.sentences.push_back({.steps = told.steps,
                                               .text = told.text,
                                               .explanations = told.explanations,
                                               .alarm = told.alarm});
                  },
              .checks = checks},
             page_),
      servers_(run.world().size() + std::size_t{1}) {}

void Recording::told(const Fact& fact) {
  // A state machine goes on after the step that says so: what it has become belongs to the fact
  // before. But a crash empties it, and a restart fills it, before that is told.
  const bool isNew = fact.is<trace::Crashed>() || fact.is<trace::Started>();
  if (!isNew) noteMachines();
  const std::size_t place = count_++;
  if (!data_.facts.empty()) data_.facts += ",\n";
  const std::size_t begin = data_.facts.size();
  trace::appendJson(data_.facts, fact, names_);
  for (const char byte : std::string_view(data_.facts).substr(begin)) {  // FNV-1a, of 64 bits
    digest_ = (digest_ ^ static_cast<unsigned char>(byte)) * 0x100000001b3;
  }
  data_.deeds.push_back(trace::deed(fact, names_));
  if (const auto mark = markOf(fact)) data_.marks.emplace_back(place, *mark);
  // Each entry's commit counts once, though every server tells of it.
  const auto* commit = fact.as<CommitAdvanced>();
  const bool isFirst = commit && committed_ < commit->after;
  if (isFirst) {
    committed_ = commit->after;
    data_.marks.emplace_back(place, RunData::Mark::Commit);
  }
  const auto* started = fact.as<trace::Started>();
  const auto rank =
      std::ranges::find(noted, std::string_view(trace::kindName(fact))) - std::begin(noted);
  const bool isTold = checks_ || !trace::isCheck(fact);
  if (isTold && rank < std::ssize(noted) && (!commit || isFirst) && (!started || started->again)) {
    data_.notes.push_back({place, static_cast<int>(rank)});
  }
  noteMessage(fact, place);
  for (ServerId id = 1; id.value < servers_.size(); id = id + 1) {
    // All start at the same time, and their facts follow. The timer of a leader without followers
    // goes on without any.
    const bool isSilent = place == 0 || run_.world().deadline(id) != servers_[id.value].deadline;
    if (id == fact.server || isSilent) noteState(id, place);
  }
  if (isNew) noteMachines();
  if (changesNetwork(fact)) noteNetwork(place);
  story_.told(fact);
  page_.clear();
}

void Recording::noteState(ServerId server, std::size_t place) {
  Known& known = servers_[server.value];
  Counters counters = Counters::of(run_.world(), server);
  std::optional<Json> small = counters.patchSince(known.counters, names_);
  Json patch =
      small ? std::move(*small) : patchOf(known.state, stateOf(run_.world(), server, names_));
  if (!patch.empty()) known.state.merge_patch(patch);
  if (patch.contains("deadline") && !patch["deadline"].is_null()) {
    patch["timerSet"] = run_.world().now().count();
  }
  const Log& log = run_.world().server(server).log;
  if (Json entries = logPatch(known.log, log); !entries.empty()) patch["log"] = std::move(entries);
  if (!patch.empty()) data_.changes.push_back({place, server, std::move(patch)});
  known.counters = std::move(counters);
  known.log = log;
  known.deadline = run_.world().deadline(server);
  known.fact = place;
}

// The entries by index; those that a snapshot stands for, or that were deleted, are null.
Json Recording::logPatch(const Log& before, const Log& now) const {
  Json patch;
  const auto drop = [&](Index first, Index last) {
    for (Index i = first; i <= last; ++i) patch[trace::text(i.value)] = nullptr;
  };
  drop(before.baseIndex() + 1, std::min(now.baseIndex(), before.lastIndex()));
  const Index differs = firstDifference(before, now);
  drop(std::max(differs, before.baseIndex() + 1), before.lastIndex());
  for (Index i = std::max(differs, now.baseIndex() + 1); i <= now.lastIndex(); ++i) {
    Json entry = entryOf(now[i], names_);
    // Where another entry stood, this one is merged into it.
    if (i <= before.lastIndex() && !entry.contains("configures")) entry["configures"] = nullptr;
    patch[trace::text(i.value)] = std::move(entry);
  }
  return patch;
}

void Recording::noteMachines() {
  for (ServerId id = 1; id.value < servers_.size(); id = id + 1)
    noteMachine(id, servers_[id.value]);
}

void Recording::noteMachine(ServerId id, Known& known) {
  const kv::Machine* store = scenario::storeOf(run_.world(), id);
  if (!store || store->lastApplied() == known.applied) return;
  const Index applied = store->lastApplied();
  const Log& log = known.log;
  Json patch = Json::object();
  const auto note = [&](const Command& key) {
    const Command* value = store->find(key);
    patch[shown(key)] = value ? Json(shown(*value)) : Json(nullptr);
  };
  if (known.applied < applied && known.applied >= log.baseIndex() && applied <= log.lastIndex()) {
    for (const Entry& entry : log.between(known.applied + 1, applied)) {
      if (const std::optional<Command> key = keyOf(entry)) note(*key);
    }
  } else {  // it restarted, or was restored from a snapshot
    known.values.each([&](const Command& key, const Command&) { note(key); });
    store->values().each([&](const Command& key, const Command&) { note(key); });
  }
  known.applied = applied;
  known.values = store->values();
  if (!patch.empty()) data_.changes.push_back({known.fact, id, {{"machine", std::move(patch)}}});
}

void Recording::noteNetwork(std::size_t place) {
  Json down = Json::object();
  for (ServerId from = 1; from.value < servers_.size(); from = from + 1) {
    for (ServerId to = 1; to.value < servers_.size(); to = to + 1) {
      if (from != to && !run_.world().network().isUp(from, to)) {
        down[names_.of(from)][names_.of(to)] = true;
      }
    }
  }
  Json patch = patchOf(servers_[0].state, down);
  if (!patch.empty()) data_.changes.push_back({place, 0, {{"down", std::move(patch)}}});
  servers_[0].state = std::move(down);
}

void Recording::noteMessage(const Fact& fact, std::size_t place) {
  const sim::Ticket& ticket = run_.world().ticket();
  const auto idOf = [&](const Envelope& it) { return MessageId(it.from, it.to, ticket.number); };
  const auto land = [&](const Envelope& envelope, bool isLost) {
    // A message that the run's author hands in was never sent.
    if (const auto sent = flying_.extract(idOf(envelope))) {
      data_.flights.push_back({sent.mapped(), place, isLost, ticket.due});
    }
  };
  if (const auto* sent = fact.as<trace::MessageSent>()) {
    flying_[idOf(sent->envelope)] = place;
  } else if (const auto* copied = fact.as<trace::MessageDuplicated>()) {
    flying_[idOf(copied->envelope)] = place;
  } else if (const auto* delivered = fact.as<trace::MessageDelivered>()) {
    land(delivered->envelope, /*isLost=*/false);
  } else if (const auto* lost = fact.as<trace::MessageLost>()) {
    land(lost->envelope, /*isLost=*/true);
  }
}

void Recording::advanced() {
  noteMachines();
  for (; delays_ < run_.delayed().size(); ++delays_) {
    const auto& [message, ticket] = run_.delayed()[delays_];
    data_.delays.push_back({countAtEvent_, message.from.value - 1, message.to.value - 1,
                            ticket.number, ticket.due.count()});
  }
  if (std::exchange(countAtEvent_, count_) != count_) data_.events.push_back(count_ - 1);
  for (; stepsDone_ < run_.stepsDone(); ++stepsDone_) {
    const scenario::Step& step = run_.scenario().steps[stepsDone_];
    data_.steps.push_back({count_ == 0 ? 0 : count_ - 1, step.at.line});
  }
  if (data_.changes.size() != answeredAt_) noteAnswers();
  answeredAt_ = data_.changes.size();
}

std::string Recording::finish(std::string_view path, std::string_view text) {
  advanced();
  story_.finish();
  for (const auto& [message, ticket] : run_.world().flights()) {
    const std::size_t sent = flying_[{message.from, message.to, ticket.number}];
    data_.flights.push_back({.sent = sent, .due = ticket.due});
  }
  return part(path, text);
}

std::string Recording::part(std::string_view path, std::string_view text) {
  const scenario::Result result = run_.result();
  const scenario::Scenario& scenario = run_.scenario();
  RunData data = std::exchange(data_, {});
  answeredAt_ = 0;
  std::ranges::stable_sort(data.changes, {}, &RunData::Change::place);
  data.title = scenario.title.empty() ? std::string(path) : scenario.title;
  data.about = scenario.about;
  data.path = path;
  data.seed = result.seed;
  data.end = result.end;
  data.digest = std::to_string(digest_);
  for (ServerId id = 1; id.value < servers_.size(); id = id + 1) {
    const Settings& settings = run_.world().server(id).settings;
    data.servers.push_back(names_.of(id));
    data.electionTimeouts.emplace_back(settings.electionTimeoutMin, settings.electionTimeoutMax);
  }
  data.scenario = text;
  data.properties = properties();
  data.failures = all(result.failures);
  for (const auto& [at, why] : result.impossible) data.impossible.push_back({at.line, why});
  for (const properties::Violation& each : run_.violations()) {
    if (each.earlier) data.earlier[properties::nameOf(each)] = each.earlier->count();
  }
  if (scenario.task) data.task = taskOf(*scenario.task, result);
  return runJson(std::move(data));
}

}  // namespace raft::page
