// Internal: builds the facts that need more than a line. Called only if the host listens.
#pragma once
#include <optional>

#include "raft/beyond_figure2.h"
#include "raft/fact.h"
#include "raft/message.h"

namespace raft {

ElectionTimedOut timedOut(const Figure2&);
BecameCandidate candidacy(const Figure2&, CandidateExtensions);
VoteRefused refusal(const Figure2&, ServerId from, const RequestVote::Request&);
VoteCounted voteCounted(const Figure2&, ServerId from, bool granted);
BecameLeader elected(const Figure2&);
void tellLeader(const Figure2&, ServerId leaderId, Effects& out);
Fact preVoteAnswered(const BeyondFigure2&, ServerId from, const PreVote::Request&, bool granted,
                     Time now);
PreVoteCounted preVoteCounted(const Figure2&, ServerId from, bool granted);
EntriesAppended appended(const Figure2&, Index first, Source source,
                         std::optional<ServerId> from = {});
CommitAdvanced commitAdvanced(const Figure2&, Index to);
CommitHeldBack heldBack(const Figure2&, Index index);

}  // namespace raft
