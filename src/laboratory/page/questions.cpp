// The part of a recording that suggests questions.
#include <algorithm>

#include "explain/why.h"
#include "explain/why_world.h"
#include "page/recording.h"

namespace raft::page {

namespace {

// The first server that follows the leader, and keeps entries which that one lacks.
std::optional<ServerId> keeperIn(const explain::View& view) {
  for (ServerId id : explain::withSurplus(view)) {
    if (view[id].leader() == explain::leaderOf(view)->id) return id;
  }
  return std::nullopt;
}

}  // namespace

// Its place among the texts: most answers are given again and again.
template <class Text>
std::size_t Recording::textOf(const Text& text) {
  const auto [at, isNew] = places_.try_emplace(text, places_.size());
  if (isNew) data_.texts.push_back(text);
  return at->second;
}

// The questions that make sense now, each with its answer. They hold until the next ones.
void Recording::noteAnswers() {
  const explain::View view = run_.view();
  Json all = Json::array();
  // `premise` is what the question assumes (Premise in ui/data/run.ts).
  const auto ask = [&](const std::string& question, const explain::Answer& answer, Json premise) {
    if (!answer.empty()) all.push_back({textOf(question), textOf(answer), std::move(premise)});
  };
  const auto askRole = [&](ServerId id) {
    const bool leads = view[id].isLeader();
    const std::string name = names_.of(id);
    ask(leads ? "Why does " + name + " lead?" : "Why is " + name + " not leader?",
        explain::whyRole(view, id), {{"server", id.value - 1}, {"leads", leads}});
  };
  const std::optional<ServerId> leader = run_.world().leader();
  Index committed = 0;
  for (ServerId id : view.up) committed = std::max(committed, view[id].commitIndex);
  if (!leader) ask("Why is there no leader?", explain::whyNoLeader(view), {{"noLeader", true}});
  if (leader && run_.world().server(*leader).log.lastIndex() > committed) {
    const Index next = committed + 1;
    const std::string entry = "entry " + trace::text(next.value);
    ask(next <= view.committed->lastIndex()
            ? "Why does no server know that " + entry + " is committed?"
            : "Why is " + entry + " not committed?",
        explain::whyNotCommitted(view, next), {{"uncommitted", next.value}});
  }
  if (const std::optional<ServerId> keeper = keeperIn(view)) {
    const Index first = explain::leaderOf(view)->log.lastIndex() + 1;
    explain::Sentences answer(view);
    explain::saySurplus(view.all(), answer);
    ask(view.phrase("Why does % still have entry % of term %?", keeper, first,
                    view[*keeper].log.term(first)),
        answer, {{"uncommitted", first.value}});
  }
  // A new leader may not know yet that the change is complete.
  const auto& change = view.journal->change();
  const bool isComplete = change && change->state == explain::RequestState::Complete;
  if (leader && view[*leader].as<Leader>()->beyond.changing && !isComplete) {
    ask("Why is the membership change not complete?", explain::whyChangeNotComplete(view),
        Json::object());
  }
  if (leader) askRole(*leader);
  for (ServerId id : view.up) {
    if (leader && view[id].leader() != leader) askRole(id);
  }
  if (answered_ == all) return;
  data_.answers.push_back({count_ == 0 ? 0 : count_ - 1, all});
  answered_ = std::move(all);
}

}  // namespace raft::page
