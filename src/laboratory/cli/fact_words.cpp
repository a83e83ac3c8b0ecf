#include "cli/fact_words.h"

#include <algorithm>
#include <array>
#include <variant>

#include "trace/fact.h"

namespace raft::cli {
namespace {

struct KindInWords {
  std::string_view kind;  // trace::kindName()
  std::string_view words = {};
};

constexpr auto kindsInWords = std::to_array<KindInWords>({
    {"started", "a start"},
    {"crashed", "a crash"},
    {"paused", "a pause"},
    {"resumed", "the end of a pause"},
    {"electionTimedOut", "an election timeout"},
    {"becameCandidate", "a new candidate"},
    {"votesRequested", "a request for votes"},
    {"voteGranted", "a granted vote"},
    {"voteRefused", "a refused vote"},
    {"voteCounted", "a counted vote"},
    {"becameLeader", "a new leader"},
    {"termAdopted", "a move to a newer term"},
    {"becameFollower", "a return to follower"},
    {"steppedDown", "a server that steps down by itself"},
    {"leaderHeard", "the first message of a leader"},
    {"proposalAccepted", "an accepted command"},
    {"proposalRefused", "a refused command"},
    {"entriesAppended", "appended entries"},
    {"entriesTruncated", "deleted entries"},
    {"heartbeatsSent", "a heartbeat"},
    {"entriesSent", "sent entries"},
    {"entriesHeld", "entries that wait to be sent"},
    {"pipeliningBegun", "the start of pipelining"},
    {"appendAccepted", "an accepted append"},
    {"appendRefused", "a refused append"},
    {"matchIndexRaised", "a higher match index"},
    {"nextIndexLowered", "a lower next index"},
    {"commitAdvanced", "a commit"},
    {"commitHeldBack", "an old entry that cannot commit yet"},
    {"applied", "an applied entry"},
    {"fateTold", "the outcome of a command"},
    {"writeAsked", "a write to a disk"},
    {"writeDurable", "a write that becomes durable"},
    {"writeFailed", "a failed write"},
    {"readTaken", "an accepted read"},
    {"readRefused", "a refused read"},
    {"readRoundBegan", "heartbeats for a read"},
    {"readsConfirmed", "a confirmed read"},
    {"readsLost", "a read that a leader gives up"},
    {"leaseExtended", "a longer lease"},
    {"snapshotWanted", "a request for a snapshot"},
    {"snapshotTaken", "a new snapshot"},
    {"snapshotRefused", "a refused snapshot"},
    {"snapshotSent", "a sent snapshot"},
    {"chunkReceived", "a received chunk of a snapshot"},
    {"snapshotInstalled", "an installed snapshot"},
    {"snapshotNotNeeded", "a needless snapshot"},
    {"chunkAcknowledged", "an acknowledged chunk of a snapshot"},
    {"configurationUsed", "another configuration"},
    {"membershipChange", "a membership change"},
    {"caughtUp", "a new member that catches up"},
    {"messageIgnored", "an ignored message"},
    {"messageSent", "a sent message"},
    {"messageDelivered", "a delivered message"},
    {"messageDuplicated", "a duplicated message"},
    {"messageLost", "a lost message"},
    {"partitioned", "a partition"},
    {"linkChanged", "a changed link"},
    {"healed", "a healed network"},
    {"diskStalled", "a stalled disk"},
    {"writesFail", "a disk that begins to fail"},
    {"diskWorks", "a disk that works again"},
    {"tailTorn", "a torn write"},
    {"tornTailDropped", "the recovery from a torn write"},
    {"bitFlipped", "a flipped bit"},
    {"startRefused", "a server that refuses to start"},
    {"diskLost", "a lost disk"},
    {"clockDrifts", "a drifting clock"},
    {"clientAsked", "a client's request"},
    {"clientRedirected", "a redirected client"},
    {"clientPutOff", "a client that is refused for now"},
    {"clientTold", "a client told of a lost or doubtful command"},
    {"clientTimedOut", "a client's timeout"},
    {"clientAnswered", "an answer to a client"},
    {"readAsked", "a request for a read"},
    {"readAnswered", "an answered read"},
    {"readUnanswered", "an unanswered read"},
    {"replied", "a reply of the state machine"},
    {"preVotesRequested", "a request for pre-votes"},
    {"preVoteGranted", "a granted pre-vote"},
    {"preVoteRefused", "a refused pre-vote"},
    {"preVoteCounted", "a counted pre-vote"},
    {"transferBegun", "a leadership transfer"},
    {"transferRefused", "a refused transfer"},
    {"transferGivenUp", "an abandoned transfer"},
    {"toldToStand", "a sent request to take over"},
    {"heardToStand", "a received request to take over"},
    {"said"},
    {"expected"},
    {"whyAsked"},
    {"invariantBroken"},
    {"propertyViolated"},
});
static_assert(kindsInWords.size() == std::variant_size_v<trace::AnyKind::Kinds>,
              "each kind of fact needs a row");

}  // namespace

std::string_view factInWords(std::size_t place) {
  const std::string_view name = trace::kindName(place);
  const auto* const row = std::ranges::find(kindsInWords, name, &KindInWords::kind);
  return row == kindsInWords.end() ? name : row->words;
}

}  // namespace raft::cli
