// The reasons for a server's facts: clauses with the section of the paper or thesis.
#include <algorithm>

#include "raft/quorum.h"
#include "trace/step_facts.h"
#include "trace/words.h"

namespace raft::trace {

namespace {

// The values that reasons name beside the fields of the fact, of the received message, of the
// server's settings and of Moment.
struct ForReason {
  const Circumstances& at;
  bool many;  // it is said of several servers
  const Step& step = at.step;
  const Server& its = step.after;
  const Leader* leader = its.as<Leader>();
  const Configuration& configuration = at.configuration;
  const Phrase say = Phrase(at.names, many);

  // The received message. Requires that there is one.
  const Envelope& envelope() const { return std::get<Envelope>(step.input); }
  std::string place(Index index) const {
    if (index < its.log.baseIndex()) return placeIn(its.log, index);
    return entryText(index, at.names.shown(its.log.term(index)));
  }

  Texts share(const ServerSet& servers) const {
    return {{"share", shareText(servers, configuration)}};
  }
  Texts operator()(const Said&) const {
    const Follower* follower = its.as<Follower>();
    return {{"isBound",
             yes(follower && step.time + step.clockAhead < follower->beyond.withholdVotesUntil)}};
  }
  Texts operator()(const BecameCandidate& f) const { return share(f.preVotes); }
  Texts operator()(const VoteCounted& f) const { return share(f.votes); }
  Texts operator()(const PreVoteCounted& f) const { return share(f.granters); }
  Texts operator()(const BecameLeader& f) const { return share(f.votes); }
  Texts operator()(const CommitAdvanced& f) const {
    Texts texts = share(f.holders);
    texts.push_back({"one", yes(f.before + 1 == f.after)});
    // Only a Raft without the rule of §5.4.2 counts the copies of an old entry.
    const bool isInLog = its.log.baseIndex() < f.after && f.after <= its.log.lastIndex();
    texts.push_back({"isOld", yes(isInLog && its.log.term(f.after) != its.currentTerm)});
    return texts;
  }
  Texts operator()(const SteppedDown& f) const {
    Texts texts = share(f.heard);
    ServerSet others = f.heard;
    others.erase(its.id);
    if (!others.empty()) texts.push_back({"others", say.gap(others)});
    if (f.why == StepDownCause::DiskStalls) {
      const Server::Writing& oldest = its.writing.front();
      texts.push_back({"write", say.gap(oldest.id)});
      texts.push_back({"waited", text(step.time + step.clockAhead - oldest.asked)});
    }
    return texts;
  }

  Texts operator()(const VoteGranted& f) const { return logAllows(f.candidate); }
  Texts operator()(const PreVoteGranted& f) const { return logAllows(f.candidate); }
  Texts operator()(const VoteRefused& f) const { return refusal(f.candidate); }
  // A pre-vote is for a term that has yet to begin, so the current one is refused, too.
  Texts operator()(const PreVoteRefused& f) const {
    Texts texts = refusal(f.candidate);
    const Term asked = std::get<PreVote::Request>(envelope().message).term;
    texts.push_back({"isCurrent", yes(asked == at.term)});
    return texts;
  }
  // Why the voter's log lets it vote for the candidate.
  Texts logAllows(ServerId candidate) const {
    const std::string own = place(its.log.lastIndex());
    const std::string last = lastOfCandidate();
    if (own != last) {
      return {{"logs", moreUpToDate(at.names.of(candidate), last, "the voter", own)}};
    }
    return {{"logs", say("%'s log is at least as up-to-date; both %", candidate,
                         last == "0^0" ? "are empty" : "end in " + own)}};
  }
  Texts refusal(ServerId candidate) const {
    return {
        {"logs", moreUpToDate(at.names.of(its.id), place(its.log.lastIndex()),
                              at.names.of(candidate), lastOfCandidate())},
        {"vote", its.votedFor == its.id ? say("[itself|themselves]") : at.names.of(its.votedFor)},
        {"heard", hearsLeader()}};
  }
  std::string lastOfCandidate() const {
    const auto* vote = std::get_if<RequestVote::Request>(&envelope().message);
    if (vote) return entryText(vote->lastLogIndex, at.names.shown(vote->lastLogTerm));
    const auto& preVote = std::get<PreVote::Request>(envelope().message);
    return entryText(preVote.lastLogIndex, at.names.shown(preVote.lastLogTerm));
  }
  // Why it withholds its vote.
  std::string hearsLeader() const {
    if (leader) return say("% leads term % itself", its.id, at.term);
    const Duration timeout = its.settings.electionTimeoutMin;
    const std::string subject = many ? "they have" : say("% has", its.id);
    if (its.leader()) {
      return say("% heard from leader % within the last %", subject, its.leader(), timeout);
    }
    if (!at.suspects.empty()) {
      return say("% a hint that % {is|are} down, but a leader may still hold a lease", subject,
                 at.suspects);
    }
    return say("% started within the last % and may have heard from a leader before", subject,
               timeout);
  }

  Texts operator()(const PreVotesRequested&) const {
    const Follower* follower = its.as<Follower>();
    return {{"forLeader", yes(follower && follower->beyond.canvass &&
                              follower->beyond.canvass->leadershipTransfer)}};
  }

  Texts operator()(const ProposalRefused&) const {
    std::uint64_t bytes = 0;
    for (const Command& each : std::get<Propose>(step.input).commands) bytes += each.bytes().size();
    return {{"more", text(bytes)}};
  }
  Texts operator()(const EntriesAppended& f) const {
    Texts texts = {{"one", yes(f.entries.size() == 1)}};
    if (f.source == Source::Change) texts = changeTo(f.entries[0]);
    if (f.source == Source::Leader) texts.push_back({"before", place(f.first - 1)});
    return texts;
  }
  // A leader changes from `configuration` to that of the entry.
  Texts changeTo(const Entry& entry) const {
    const Configuration next = decode(entry.command).value_or(Configuration{});
    ServerSet newcomers;
    if (leader && leader->beyond.catchUp && !next.isJoint()) {
      for (const auto& each : leader->beyond.catchUp->newcomers) newcomers.insert(each.id);
    }
    const ServerSet& voters = next.isJoint() ? next.nextVoters : next.voters;
    const ServerSet differ = (configuration.voters - voters) | (voters - configuration.voters);
    return {{"newcomers", say.gap(newcomers)},
            {"areLearners", yes((newcomers - configuration.learners).empty())},
            {"differ", say.gap(differ)},
            {"single", yes(differ.size() == 1)}};
  }

  // The limit that kept the message from having more entries, if the leader has more.
  Texts operator()(const EntriesSent& f) const {
    if (f.last >= its.log.lastIndex() || f.first <= its.log.baseIndex()) return {};
    const SettingsExtensions& limits = its.settings.beyond;
    if (f.last.value - f.first.value + 1 == limits.maxEntriesPerMessage) {
      return {{"bound", "entries"}};
    }
    std::uint64_t bytes = 0;
    for (const Entry& entry : its.log.between(f.first, f.last + 1)) {
      bytes += entry.command.bytes().size();
    }
    if (limits.maxBytesPerMessage != 0 && bytes > limits.maxBytesPerMessage) {
      return {{"bound", "bytes"}};
    }
    if (limits.maxBytesInFlight == 0) return {};  // these came later
    return {{"bound", "window"}};
  }
  Texts operator()(const AppendRefused&) const {
    return {{"oldTerm", say.gap(termOf(envelope().message))}};
  }
  Texts operator()(const NextIndexLowered&) const {
    const auto& m = std::get<AppendEntries::Response>(envelope().message);
    std::string hint;
    if (its.settings.beyond.conflictHints && m.hint.given()) {
      hint = m.hint.last == Index{0}
                 ? ", and nothing in its log can match"
                 : say("; its log can match up to %, and its term % begins at index %",
                       entryText(m.hint.last, m.hint.term), m.hint.term, m.hint.first);
    }
    return {{"lacking", place(std::min(m.prevLogIndex, its.log.lastIndex()))}, {"hint", hint}};
  }
  Texts operator()(const Applied& f) const { return {{"one", yes(f.entries.size() == 1)}}; }
  Texts operator()(const FateTold& f) const {
    return {{"one", yes(f.first == f.last)},
            {"committed", place(its.commitIndex)},
            {"isCovered", yes(f.last <= its.log.baseIndex())}};
  }

  Texts operator()(const ReadTaken&) const {
    return {{"isCurrent", yes(its.log.term(its.commitIndex) == at.term)}};
  }
  Texts operator()(const ReadsConfirmed& f) const {
    if (!f.byLease) return {};
    return {{"until", text(*leader->beyond.reads.leaseFrom + leaseDuration(its.settings))}};
  }
  Texts operator()(const LeaseExtended& f) const {
    return {{"begin", text(f.until - leaseDuration(its.settings))}};
  }
  Texts operator()(const SnapshotSent& f) const {
    return {{"nextIndex", leader ? say.gap(leader->of(f.to).nextIndex) : Gap{}}};
  }
  Texts operator()(const SnapshotInstalled& f) const {
    return {{"isShorter", yes(f.lastIndex < f.lastIncludedIndex)}};
  }

  Texts operator()(const MembershipChange& f) const {
    const ServerSet newcomers = f.wish.voters - configuration.voters;
    const ServerSet& servers = f.change.servers;
    const ServerSet first = servers.empty() ? servers : ServerSet{*servers.begin()};
    const bool votes = !(f.wish.voters & first).empty();
    const bool learns = !(f.wish.learners & first).empty();
    return {{"newcomers", say.gap(newcomers)},
            {"one", votes ? "a voter" : "a learner"},
            {"other", votes && learns ? "a learner" : "removed"}};
  }

  Texts operator()(const MessageIgnored& f) const {
    const auto& [from, to, message] = f.envelope;
    const bool isOld = termOf(message) < at.term;
    const auto* vote = std::get_if<RequestVote::Response>(&message);
    return {{"isHere", yes(to == its.id)},
            {"isOwn", yes(from == its.id)},
            {"isPreVote", yes(std::holds_alternative<PreVote::Response>(message))},
            {"isBehind", yes(vote && vote->requestTerm == at.term && isOld)},
            {"isOld", yes(vote ? vote->requestTerm < at.term : isOld)}};
  }

  template <class Other>
  Texts operator()(const Other&) const {
    return {};
  }
};

}  // namespace

Phrase::Cited reasonFor(const What& what, const Circumstances& at, bool many) {
  const std::string_view words = wordsFor(what).reason;
  if (words.empty()) return {};
  Texts texts = what.visit(ForReason{at, many});
  if (!at.suspects.empty()) {
    texts.push_back({"suspects", Phrase(at.names).gap(at.suspects)});
    texts.push_back({"isCutShort", yes(at.isCutShort)});
  }
  const Server& its = at.step.after;
  const Leader* leader = its.as<Leader>();
  Moment moment{.server = its.id,
                .currentTerm = at.term,
                .nextTerm = at.term + 1,
                .configuration = at.configuration,
                .isJoint = at.configuration.isJoint(),
                .isVoter = at.configuration.isVoter(its.id),
                .leads = leader != nullptr,
                .lastIndex = its.log.lastIndex(),
                .lastTerm = its.log.lastTerm(),
                .commitIndex = its.commitIndex,
                .lastApplied = its.lastApplied,
                .baseIndex = its.log.baseIndex(),
                .ownPriority = its.settings.beyond.priority,
                .standsIn = !its.settings.beyond.canLead};
  if (leader && leader->beyond.transfer) moment.transferee = leader->beyond.transfer->to;
  const Texts none;
  const auto* envelope = std::get_if<Envelope>(&at.step.input);
  return Phrase(at.names, many)
      .citing(words, {texts, fieldsOf(what), at.givenUp ? Phrase::Fields(*at.givenUp) : none,
                      moment, envelope ? Phrase::Fields(*envelope) : none,
                      envelope ? fieldsOf(envelope->message) : none, its.settings});
}

}  // namespace raft::trace
