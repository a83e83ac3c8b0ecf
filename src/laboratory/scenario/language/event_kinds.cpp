#include "scenario/language/event_kinds.h"

#include <array>

namespace raft::scenario {
namespace event_kinds {
namespace {

using namespace trace;
using enum Voice;
using trace::Fact;

template <class... Kinds>
bool is(const Fact& fact) {
  return fact.is<Kinds...>();
}
// Whether the fact is a `Kind` whose `field` has this value.
template <class Kind, auto field, auto value>
bool with(const Fact& fact) {
  return fact.is<Kind>() && fact.as<Kind>()->*field == value;
}
template <bool (*... fits)(const Fact&)>
bool any(const Fact& fact) {
  return (fits(fact) || ...);
}
template <class Rpc>
bool isLost(const Fact& fact) {
  const auto* lost = fact.as<MessageLost>();
  return lost && std::holds_alternative<Rpc>(lost->envelope.message);
}
template <Change::Outcome... outcomes>
bool changeIs(const Fact& fact) {
  const auto* its = fact.as<MembershipChange>();
  return its && ((its->change.outcome == outcomes) || ...);
}
bool changeIsRefused(const Fact& fact) {
  using enum Change::Outcome;
  return fact.is<MembershipChange>() && !changeIs<Begun, Complete, TooSlow, Lost, Unknown>(fact);
}
bool addsMember(const Fact& fact) {
  const auto* used = fact.as<ConfigurationUsed>();
  return used && !(used->after.members() - used->before.members()).empty();
}
bool removesMember(const Fact& fact) {
  const auto* used = fact.as<ConfigurationUsed>();
  return used && !(used->before.members() - used->after.members()).empty();
}
bool addsVoter(const Fact& fact) {
  const auto* used = fact.as<ConfigurationUsed>();
  return used && !(used->after.voters - used->before.voters).empty();
}
bool stepsDown(const Fact& fact) {
  const auto* down = fact.as<SteppedDown>();
  return fact.is<BecameFollower>() || (down && down->was != RoleName::Follower);
}
bool cutsLinks(const Fact& fact) {
  const auto* link = fact.as<LinkChanged>();
  return fact.is<Partitioned>() || (link && !link->after.up);
}
bool altersLink(const Fact& fact) {
  const auto* link = fact.as<LinkChanged>();
  return link && link->before.up && link->after.up;
}
bool mendsLinks(const Fact& fact) {
  return fact.is<Healed>() || (fact.is<LinkChanged>() && !cutsLinks(fact) && !altersLink(fact));
}
bool losesEntries(const Fact& fact) {
  const auto* crash = fact.as<Crashed>();
  return fact.is<DiskLost>() || (crash && crash->durableIndex < crash->lastIndex);
}
bool replacesLog(const Fact& fact) {
  const auto* installed = fact.as<SnapshotInstalled>();
  return installed && installed->lastIndex != Index{0};
}
bool asksAgain(const Fact& fact) {
  return fact.is<ClientAsked>() && fact.as<ClientAsked>()->attempt > 1;
}

constexpr auto electionFails = with<ElectionTimedOut, &ElectionTimedOut::role, RoleName::Candidate>;
constexpr auto countsRefusal = with<VoteCounted, &VoteCounted::granted, false>;
constexpr auto isFromClient = with<EntriesAppended, &EntriesAppended::source, Source::Client>;
constexpr auto leaderCrashes = with<Crashed, &Crashed::role, RoleName::Leader>;
constexpr auto leaderStepsDown = with<SteppedDown, &SteppedDown::was, RoleName::Leader>;
constexpr auto startsNoElection = with<SteppedDown, &SteppedDown::was, RoleName::Follower>;
constexpr auto hearsHeartbeat = with<AppendAccepted, &AppendAccepted::entries, std::uint64_t{0}>;
constexpr auto counts = with<CommitAdvanced, &CommitAdvanced::byCounting, true>;
constexpr auto restarts = with<Started, &Started::again, true>;
constexpr auto creates =
    any<isFromClient, with<EntriesAppended, &EntriesAppended::source, Source::Election>,
        with<EntriesAppended, &EntriesAppended::source, Source::Change>>;
constexpr auto deletes = any<is<EntriesTruncated, TornTailDropped>, replacesLog>;
constexpr auto knowsLost = with<FateTold, &FateTold::outcome, Fate::Outcome::Lost>;
constexpr auto repeats = with<Replied, &Replied::kind, Replied::Kind::Repeated>;
constexpr auto declines = with<Replied, &Replied::kind, Replied::Kind::Refused>;
constexpr auto changeAborted =
    changeIs<Change::Outcome::TooSlow, Change::Outcome::Lost, Change::Outcome::Unknown>;

// If several kinds fit a question equally well, the first one words "it has not happened".
constexpr auto kinds = std::to_array<EventKind>({
    // Elections.
    {"time-out", is<ElectionTimedOut>, Does, "timed out", Matter::Role},
    {"stand|election|term", is<BecameCandidate>, Does, "started an election", Matter::Role},
    {"term|know term", is<TermAdopted>, Does, "advanced its term"},
    {"not time-out|not stand|not election|not term", hearsHeartbeat, Does},
    {"reset|reset time-out", hearsHeartbeat, Does,
     "restarted its election timeout for a heartbeat"},
    {"not stand|not election|not term", any<is<PreVotesRequested>, startsNoElection>, Does},
    {"not stand named|not time-out named",
     any<is<Crashed, Paused>, with<SteppedDown, &SteppedDown::why, StepDownCause::Removed>>, Does},
    {"ask|ask again|ask vote|send vote|send ask vote", is<VotesRequested>, DoesTo,
     "asked{other? $other} for a vote", Matter::Role},
    {"vote|accept vote|accept ask vote|send vote|win choose object", is<VoteGranted>, DoesTo,
     "granted a vote{other? to $other}", Matter::Vote},
    {"refuse|refuse vote|refuse ask vote|refuse stand|not vote|not accept vote|not accept ask vote",
     is<VoteRefused>, DoesTo, "refused to vote{other? for $other}", Matter::Vote},
    {"vote intransitive", is<BecameCandidate>, Does},
    {"not vote", isLost<RequestVote::Request>, Suffers},
    {"receive vote|receive refuse", is<VoteCounted>, DoesTo,
     "received a vote or a refusal{other? from $other}", Matter::Leader},
    {"win|leader|overwrite object", is<BecameLeader>, Does, "become leader", Matter::Leader},
    {"not win|not win fail|not leader", any<electionFails, startsNoElection>, Does,
     "timed out as a candidate", Matter::Leader},
    {"not win|not win fail|not leader|not receive vote", is<VoteRefused, PreVoteRefused>, Suffers},
    {"not win named|not win fail named|not leader named|not receive vote",
     isLost<RequestVote::Request>, Does},
    {"not win|not win fail|not leader|not receive vote|lose", countsRefusal, Does, "",
     Matter::Leader},
    {"not win named|not leader named", is<VoteGranted>, Does},
    {"not leader", any<leaderCrashes, leaderStepsDown>, Does},
    {"step-down|follower|step-down follower|stop leader", stepsDown, Does, "stepped down",
     Matter::Role},
    {"step-down|stop leader", leaderCrashes, Does},
    {"follower|step-down follower", is<Started>, Does},
    {"follow|accept leader", is<LeaderHeard>, DoesTo, "accepted {other?$other as|a} leader",
     Matter::Role},

    // Pre-votes and transfers.
    {"ask pre-vote|send pre-vote|pre-vote", is<PreVotesRequested>, DoesTo,
     "asked{other? $other} for a pre-vote", Matter::Role},
    {"pre-vote|accept pre-vote|tell pre-vote", is<PreVoteGranted>, DoesTo,
     "granted a pre-vote{other? to $other}"},
    {"refuse|refuse pre-vote|refuse ask pre-vote|not pre-vote|not accept pre-vote|not tell vote",
     is<PreVoteRefused>, DoesTo, "refused a pre-vote{other? to $other}"},
    {"receive pre-vote|know pre-vote|not know pre-vote", is<PreVoteCounted>, DoesTo,
     "received a pre-vote or a refusal{other? from $other}"},
    {"transfer|transfer accept entry", is<TransferBegun>, DoesTo,
     "begun to transfer leadership{other? to $other}", Matter::Transfer},
    {"refuse transfer|not transfer", is<TransferRefused>, DoesTo,
     "refused to transfer leadership{other? to $other}", Matter::Transfer},
    {"abort transfer|abort transfer accept entry"
     "|time-out transfer|not transfer|not transfer complete",
     is<TransferGivenUp>, DoesTo, "aborted a transfer{other? to $other}", Matter::Transfer},
    {"tell stand|ask stand|send transfer|ask pre-vote", is<ToldToStand>, DoesTo,
     "told {other?$other|another} to start an election", Matter::Transfer},
    {"receive transfer|receive ask stand|receive pre-vote", is<HeardToStand>, DoesTo,
     "been told{other? by $other} to start an election", Matter::Transfer},

    // The log.
    {"append|entry|happen entry", creates, Does, "appended $thing", Matter::Log},
    {"append named|entry named|accept|accept entry|receive entry|catch-up", is<EntriesAppended>,
     Does, "appended $thing", Matter::Log},
    {"accept entry", is<ProposalAccepted>, Does},
    {"delete|delete entry|lose entry|not commit|not apply|happen entry", deletes, Does,
     "deleted $thing", Matter::Deletion},
    {"refuse|refuse entry|not accept entry|not append|not commit|lose entry|happen entry",
     is<ProposalRefused>, Does, "refused $thing from a client", Matter::Deletion},
    {"delete|delete entry", is<SnapshotTaken>, Does},
    {"overwrite|overwrite entry", deletes, TakesPart, "had $thing overwritten", Matter::Deletion},
    {"lose entry|delete entry|happen entry", losesEntries, Does},
    {"send heartbeat|heartbeat|send", is<HeartbeatsSent>, DoesTo,
     "sent a heartbeat{other? to $other}", Matter::Role},
    {"send|send entry|send message|message", is<EntriesSent>, DoesTo,
     "sent $thing{other? to $other}", Matter::Role},
    {"send again|send again entry", with<EntriesSent, &EntriesSent::again, true>, DoesTo,
     "sent $thing again{other? to $other}"},
    {"not send|not send entry", is<EntriesHeld>, DoesTo, "held back $thing{other? from $other}"},
    {"not send entry", isLost<AppendEntries::Request>, DoesTo},
    {"not send|not send heartbeat|not heartbeat|not answer|not answer heartbeat",
     is<Crashed, Paused>, Does},
    {"not send heartbeat|not heartbeat", stepsDown, Does},
    {"pipeline|pipeline send", is<PipeliningBegun>, DoesTo, "begun to pipeline{other? to $other}"},
    {"acknowledge|accept|accept message|accept heartbeat|answer|answer heartbeat",
     is<AppendAccepted>, DoesTo, "acknowledged a message{other? of $other}", Matter::Log},
    {"refuse|refuse entry|refuse message|refuse heartbeat|refuse append|not accept|not accept entry"
     "|not accept message|not accept heartbeat|not append|not acknowledge|not entry",
     is<AppendRefused>, DoesTo, "refused AppendEntries{other? of $other}", Matter::Log},
    {"not message fail|not heartbeat fail", is<AppendRefused>, Suffers},
    {"not append|not entry|not acknowledge|not answer|not follow|not step-down|not catch-up",
     isLost<AppendEntries::Request>, Suffers},
    {"match-index", is<MatchIndexRaised>, DoesTo, "raised a matchIndex{other? for $other}"},
    {"next-index", is<NextIndexLowered>, TakesPart, "taken part in lowering a nextIndex"},
    {"commit|happen entry", counts, Does, "committed $thing", Matter::Commit},
    {"commit named|know commit", is<CommitAdvanced>, Does},
    {"not commit", is<CommitHeldBack>, Does},
    {"apply", is<Applied>, Does, "applied $thing", Matter::Apply},
    {"not apply|not apply again|apply again|answer entry", repeats, Does},
    {"refuse|refuse entry|not apply|client refuse|client refuse entry", declines, Does},
    {"session|answer entry|not apply session", is<Replied>, Does, "answered $thing"},
    {"outcome|not outcome|know commit|not know outcome", is<FateTold>, Does,
     "told the outcome of $thing"},
    {"lose entry named", knowsLost, Does},

    // The disk.
    {"write|write disk", is<WriteAsked>, Does, "written to its disk"},
    {"durable|write durable|write disk|write complete", is<WriteDurable>, Does,
     "completed a write"},
    {"not write|not write fail|not disk fail|not disk write fail", is<WriteFailure>, Does,
     "had a write fail"},
    {"stall|not write|not write disk|not write disk stall", is<DiskStalled>, Does,
     "had a stalled disk"},
    {"disk|not disk fail|not disk write fail", is<WritesFail, DiskStalled>, Does,
     "had a faulty disk"},
    {"heal disk|restart disk", is<DiskWorks>, Does, "had its disk repaired"},
    {"torn", is<TailTorn>, Does, "had a torn entry"},
    {"delete torn|delete torn entry", is<TornTailDropped>, Does, "deleted a torn entry"},
    {"flip", is<BitFlipped>, Does, "had a flipped bit"},
    {"lose disk|not disk fail", is<DiskLost>, Does, "lost its disk"},

    // Reads.
    {"answer|answer read|read", is<ReadAnswered>, Does, "answered a read", Matter::Read},
    {"accept read", is<ReadTaken>, Does, "accepted a read", Matter::Read},
    {"refuse|refuse read|not accept read", is<ReadRefused>, Does, "refused a read", Matter::Read},
    {"not answer read|not read|not read fail|not client ask read|refuse read", is<ReadUnanswered>,
     Does, "left a read unanswered", Matter::Read},
    {"lose read|not answer read|not read", is<ReadsLost>, Does, "lost a read", Matter::Read},
    {"send heartbeat read", is<ReadRoundBegan>, Does, "sent heartbeats for a read"},
    {"acknowledge read|answer read", is<ReadsConfirmed>, Does, "confirmed a read", Matter::Read},
    {"client ask read", is<ReadAsked>, TakesPart, "been asked for a read"},
    {"lease", is<LeaseExtended>, Does, "had a lease"},

    // Snapshots.
    {"snapshot|snapshot delete entry", is<SnapshotTaken>, Does, "taken a snapshot",
     Matter::Snapshot},
    {"ask snapshot", is<SnapshotWanted>, Does, "asked for a snapshot", Matter::Snapshot},
    {"refuse snapshot", is<SnapshotRefused>, Does, "refused to take a snapshot"},
    {"send snapshot", is<SnapshotSent>, DoesTo, "sent a snapshot{other? to $other}",
     Matter::Snapshot},
    {"need snapshot", is<SnapshotSent>, Suffers, "been sent a snapshot", Matter::Log},
    {"install|install snapshot|install snapshot delete entry"
     "|receive snapshot|accept snapshot|catch-up",
     is<SnapshotInstalled>, Does, "installed a snapshot", Matter::Snapshot},
    {"not need snapshot|not install snapshot|ignore snapshot|refuse snapshot",
     is<SnapshotNotNeeded>, Does, "declined a snapshot"},
    {"chunk|chunk snapshot|not chunk", is<ChunkReceived>, Does, "received a chunk of a snapshot"},
    {"acknowledge chunk|know chunk snapshot", is<ChunkAcknowledged>, TakesPart,
     "had a chunk acknowledged"},

    // Membership.
    {"configuration", is<ConfigurationUsed>, Does, "used another configuration", Matter::Members},
    {"configuration start|start join|start leave|start promote|start join promote",
     changeIs<Change::Outcome::Begun>, TakesPart, "begun a membership change", Matter::Members},
    {"configuration complete", changeIs<Change::Outcome::Complete>, Does,
     "completed a membership change", Matter::Members},
    {"refuse|refuse configuration|refuse join|refuse leave|refuse promote", changeIsRefused, Does,
     "refused a membership change", Matter::Members},
    {"abort|abort configuration", changeAborted, Does, "aborted a membership change",
     Matter::Members},
    {"not configuration|not configuration complete|not join|not leave|not promote",
     any<changeIsRefused, changeAborted>, TakesPart},
    {"join", addsMember, Suffers, "been added", Matter::Members},
    {"promote", addsVoter, Suffers, "been made a voter", Matter::Members},
    {"leave", removesMember, Suffers, "been removed", Matter::Members},
    {"not receive", removesMember, Suffers},
    {"catch-up", is<CaughtUp>, Suffers, "been found to have caught up", Matter::Log},

    // Messages.
    {"ignore|ignore vote|ignore answer|ignore acknowledge|ignore ask|ignore ask vote|ignore refuse"
     "|ignore pre-vote|ignore snapshot|ignore transfer",
     is<MessageIgnored>, DoesTo, "ignored {message?that|a} message{other? of $other}"},
    {"lose message|lose heartbeat|lose vote|lose ask|lose ask vote|lose answer|lose acknowledge"
     "|lose pre-vote|lose snapshot",
     is<MessageLost>, TakesPart, "had {message?that|a} message lost{other? with $other}"},
    {"not reach|not reach vote|not reach ask vote|not reach acknowledge|not reach snapshot"
     "|not message fail|not heartbeat fail",
     is<MessageLost>, DoesTo, "had {message?that|a} message lost{other? on its way to $other}"},
    {"not receive|not receive vote|not receive ask vote|not receive entry|not receive answer"
     "|not receive acknowledge|not receive snapshot",
     is<MessageLost>, Suffers, "missed {message?that|a} message{other? of $other}", Matter::Log},
    {"receive|receive ask vote|receive answer|receive acknowledge", is<MessageDelivered>, DoesTo,
     "received {message?that|a} message{other? from $other}"},
    {"duplicate|duplicate vote|duplicate ask vote|duplicate acknowledge|receive again",
     is<MessageDuplicated>, TakesPart, "had a message duplicated"},

    // Clients.
    {"client|client send|client send entry|client ask", is<ClientAsked>, TakesPart,
     "had a request of a client"},
    {"client|client send|client send entry|client ask", any<isFromClient, is<ProposalRefused>>,
     TakesPart},
    {"client again|client send again|client send again entry|client ask again", asksAgain,
     TakesPart, "had a repeated request of a client"},
    {"client answer|client receive answer", is<ClientAnswered>, TakesPart, "answered a client"},
    {"redirect|redirect client|redirect client ask|redirect client ask session|client refuse"
     "|client refuse entry",
     is<ClientRedirected>, TakesPart, "redirected a client"},
    {"client refuse|client refuse entry", is<ClientPutOff>, TakesPart},
    {"client refuse|client refuse entry", is<ProposalRefused>, Does,
     "refused $thing from a client"},
    {"client tell|client tell lose|client tell outcome", is<ClientTold>, TakesPart,
     "told a client of an outcome"},
    {"client time-out|client abort|not client answer|not client receive answer", is<ClientTimedOut>,
     TakesPart, "left a client without an answer"},

    // Faults and findings.
    {"crash|stop|not fail|not fail leader|happen", is<Crashed>, Does, "crashed", Matter::Role},
    {"restart", restarts, Does, "restarted"},
    {"start|start follower|start follower entry", is<Started>, Does, "started"},
    {"not start|not restart|refuse start", is<StartRefused>, Does, "refused to start"},
    {"pause|stop|not fail|not fail leader|happen", is<Paused>, Does, "been paused"},
    {"resume|restart", is<Resumed>, Does, "been resumed"},
    {"partition|not fail|not fail leader", cutsLinks, TakesPart, "been cut off"},
    {"link", altersLink, TakesPart, "had a link changed"},
    {"heal|heal partition|restart", mendsLinks, TakesPart, "been connected again"},
    {"clock", is<ClockDrifts>, Does, "had a clock that drifts"},
    {"violate", is<InvariantBroken, PropertyViolated>, TakesPart, "violated a property"},
    {"happen", any<stepsDown, restarts, is<BecameCandidate, BecameLeader>>, Does},
});

}  // namespace
}  // namespace event_kinds

std::span<const EventKind> eventKinds() { return event_kinds::kinds; }

ServerSet subjectOf(const Occurred& asked, Voice voice) {
  const bool isPatient = asked.passive && voice != Voice::DoesTo && !asked.patient.empty();
  return isPatient ? asked.patient : asked.agent;
}

ServerSet objectOf(const Occurred& asked, Voice voice) {
  if (voice == Voice::Does) return {};
  return (asked.agent | asked.patient) - subjectOf(asked, voice);
}

Occurred deletionOf(const EntryPattern& thing) {
  Occurred out{.thing = thing};
  for (std::uint16_t place = 0; place < eventKinds().size(); ++place) {
    const auto fits = eventKinds()[place].fits;
    if (fits == event_kinds::deletes || fits == event_kinds::losesEntries)
      out.kinds.push_back(place);
  }
  return out;
}

std::optional<Occurred> eventOf(const Condition& condition) {
  return condition.what.visit([]<class Kind>(const Kind& c) -> std::optional<Occurred> {
    if constexpr (std::is_same_v<Kind, Occurred>) return c;
    if constexpr (requires { c.thing.command; }) return deletionOf(c.thing);
    return std::nullopt;
  });
}

}  // namespace raft::scenario
