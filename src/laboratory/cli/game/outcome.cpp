#include "cli/game/outcome.h"

#include <algorithm>
#include <format>
#include <map>
#include <utility>

#include "kv/request.h"
#include "raft/quorum.h"
#include "text/text.h"

namespace raft::cli::game {

void Scorer::told(const trace::Fact& fact) {
  story_.told(fact);
  if (const auto* added = fact.as<EntriesAppended>(); added && added->source == Source::Client) {
    for (std::uint64_t i = 0; i < added->entries.size(); ++i)
      proposals_.push_back({fact.server, added->first + i, added->entries[i]});
  }
  if (fact.is<trace::ProposalRefused>()) refusing_.insert(fact.server);
  if (const auto* vote = fact.as<VoteRefused>(); vote && vote->why == VoteRefusal::AlreadyVoted)
    outvoted_[fact.term].insert(vote->candidate);
  if (fact.is<BecameLeader>()) {
    outvoted_.erase(fact.term);
    hasElected_ = true;
  }
  const auto* applied = fact.as<trace::Applied>();
  for (Proposal& each : proposals_) {
    if (each.server != fact.server) continue;
    if (fact.is<trace::Crashed>()) each.isAwaited = false;
    if (applied == nullptr || each.index < applied->first || !each.isAwaited) continue;
    const std::uint64_t place = each.index.value - applied->first.value;
    each.isAcknowledged |= place < applied->entries.size() && applied->entries[place] == each.entry;
  }
}

// A pattern for trace::Phrase::of().
std::string Scorer::fateOf(const Proposal& proposal, const explain::View& view) const {
  const auto& [server, index, entry, isAwaited, isAcknowledged, fate] = proposal;
  if (isAcknowledged) {
    const bool isText =
        std::holds_alternative<kv::Other>(kv::parse(entry.command.bytes()).operation);
    return std::format("The client has its acknowledgement: $commands {{is|are}} committed{}.",
                       isText ? ", as mere text" : "");
  }
  if (view.committed->matches(index, entry.term))
    return "$commands {is|are} committed, but the client has no acknowledgement.";
  const ServerSet holders = those(view.all(), [&](ServerId id) {
    const Log& log = view.up.contains(id) ? view[id].log : *view.disks[id.value - 1];
    return log.matches(index, entry.term);
  });
  if (holders.empty() || index <= view.committed->lastIndex()) return "$commands {is|are} lost.";
  return std::format("$commands {{is|are}} on {} of {} servers, and not committed.", holders.size(),
                     view.all().size());
}

// Describes the commands whose fate has changed, grouped by fate.
std::vector<std::string> Scorer::takeFates(const explain::View& view) {
  std::vector<std::pair<std::string, std::vector<std::string>>> byFate;
  for (Proposal& each : proposals_) {
    const std::string fate = fateOf(each, view);
    if (std::exchange(each.fate, fate) == fate) continue;
    if (byFate.empty() || byFate.back().first != fate) byFate.push_back({fate, {}});
    byFate.back().second.push_back(trace::commandText(each.entry.command));
  }
  std::erase_if(proposals_, [](const Proposal& it) { return it.isAcknowledged; });
  std::vector<std::string> out;
  out.reserve(byFate.size());
  for (const auto& [fate, commands] : byFate) {
    const std::string names =
        commands.size() > 3 ? text::counted(commands.size(), "command") : text::andList(commands);
    out.push_back(trace::Phrase(view.names)
                      .of(fate, {trace::Texts{{"commands", {names, commands.size() > 1, true}}}}));
  }
  return out;
}

std::string Scorer::leadership(const explain::View& view, std::optional<ServerId> leader) const {
  if (!leader) return "There is no" + explain::whyNoLeader(view).front().substr(2);
  const ServerSet running = view.up - view.paused;
  const std::string leads = view.phrase("% % leads term %", *leader, hasElected_ ? "now" : "still",
                                        view[*leader].currentTerm);
  const ServerSet old =
      those(running - ServerSet{*leader}, [&](ServerId id) { return view[id].isLeader(); });
  if (!old.empty()) return view.phrase("%, but % {does|do} not know.", leads, old);
  const ServerSet reached = those(running & view.reaches[leader->value - 1], [&](ServerId id) {
    return view.reaches[id.value - 1].contains(*leader);
  });
  const bool canCommit = isMajority(reached, view[*leader].configuration);
  if (hasElected_ && canCommit) return leads + ".";
  return view.phrase("%, with % of % servers%.", leads, reached.size(), view.all().size(),
                     canCommit ? "" : ": too few to commit");
}

std::string Scorer::takeOutcome(const scenario::Run& run) {
  const explain::View view = run.view();
  std::vector<std::string> sentences = takeFates(view);
  if (const ServerSet refusing = std::exchange(refusing_, {}); !refusing.empty())
    sentences.push_back(
        view.phrase("% {has|have} refused the command: only the leader takes any.", refusing));
  const std::optional<ServerId> leader = run.world().leader();
  const bool isPlain = sentences.empty() || hasElected_ || !leader;
  const std::string leads =
      leader && !sentences.empty()
          ? view.phrase("% now leads term %.", *leader, view[*leader].currentTerm)
          : leadership(view, leader);
  const auto isSplit = [](const auto& each) { return each.second.size() > 1; };
  if (std::ranges::any_of(std::exchange(outvoted_, {}), isSplit) && leader)
    sentences.emplace_back("The vote was split.");
  if (isPlain) sentences.push_back(leads);
  if (run.isViolated()) sentences.emplace_back("A property of Raft is violated.");
  hasElected_ = false;
  return text::joined(sentences, " ");
}

}  // namespace raft::cli::game
