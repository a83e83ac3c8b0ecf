#include "trace/state.h"

#include <cstdint>
#include <string>

#include "trace/phrase.h"

namespace raft::trace {

namespace {

std::string roleInWords(const Server& server, const Phrase& say) {
  const Term term = server.currentTerm;
  if (const auto* candidate = server.as<Candidate>()) {
    return say("a candidate in term %, for which % {has|have} voted", term,
               candidate->votesGranted);
  }
  const auto* follower = server.as<Follower>();
  if (follower == nullptr) {
    const auto& transfer = server.as<Leader>()->beyond.transfer;
    return say("the leader of term %%", term,
               transfer ? say(" and transfers leadership to %", transfer->to) : "");
  }
  if (follower->leaderId) return say("a follower of % in term %", follower->leaderId, term);
  if (const auto& canvass = follower->beyond.canvass) {
    return say("a follower in term %, for which % would vote", term, canvass->granted);
  }
  return say("a follower in term %", term);
}

std::string logInWords(const Log& log, const Phrase& say) {
  constexpr std::uint32_t most = 10;
  const Index base = log.baseIndex();
  std::string entries = entriesText(base + 1, log.from(base + 1), most);
  if (base == Index{0}) return entries;
  return say("a snapshot up to %%", entryText(base, log.baseTerm()),
             log.lastIndex() == base ? "" : ", then " + entries);
}

}  // namespace

std::string stateInWords(const Server& server, const Names& names) {
  const Phrase say(names);
  const std::string role = roleInWords(server, say);
  if (server.log.lastIndex() == Index{0}) return role + "; its log is empty";
  return say("%; its log holds %, and it has committed %", role, logInWords(server.log, say),
             server.commitIndex == Index{0} ? "nothing" : say("up to index %", server.commitIndex));
}

std::string progressInWords(const Server& server, const Names& names) {
  const auto* leader = server.as<Leader>();
  if (leader == nullptr) return {};
  std::string out;
  for (const ServerId peer : server.configuration.members()) {
    if (peer == server.id || peer.value > leader->progress.size()) continue;
    const Progress& progress = leader->of(peer);
    out += Phrase(names)("; % matches up to index % and gets index % next", peer,
                         progress.matchIndex, progress.nextIndex);
  }
  return out;
}

}  // namespace raft::trace
