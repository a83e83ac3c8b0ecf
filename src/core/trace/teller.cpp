#include "trace/teller.h"

#include <algorithm>
#include <span>

#include "trace/sentence.h"
#include "trace/words.h"

namespace raft::trace {

namespace {

// In the order of the story; clauses of one part share a sentence, but each of Lead has its own.
enum class Part : std::uint8_t { Disk, Role, Log, Commit, Lead };

Part partOf(const Fact& fact) {
  if (fact.is<WriteFailure>()) return Part::Disk;
  const auto* change = fact.as<MembershipChange>();
  if ((change && change->change.outcome == Change::Outcome::Begun) ||
      fact.is<MessageDelivered, TermAdopted, BecameFollower, LeaderHeard, VoteGranted,
              VoteRefused>()) {
    return Part::Role;
  }
  if (fact.is<CommitAdvanced, Applied, CommitHeldBack, FateTold>()) return Part::Commit;
  return fact.is<SteppedDown, TransferBegun, TransferGivenUp, ToldToStand, MembershipChange,
                 CaughtUp, ConfigurationUsed, SnapshotSent, ReadTaken, ReadRoundBegan,
                 ReadsConfirmed, ReadsLost>()
             ? Part::Lead
             : Part::Log;
}

struct Clause {
  std::string text;  // "appends 1^1"
  std::string end;   // of its sentence: ": both logs hold 3^1 before it (§5.3)"
  Part part;
  std::string_view before = {};  // its sentence: "But "
};

// The clause that a fact adds to the sentence of its step, if it differs from the fact's own
// sentence, and what ends the sentence if this clause is its first. A condition such as termAdopted
// is true if the step has such a fact.
constexpr Row clauses[] = {
    // A message that changes the server's term, vote or leader.
    is<MessageDelivered>(
        "{answersVote?receive[s] $from's $message"
        "|leaderHeard?receive[s] {message=heartbeat?[a heartbeat|heartbeats]|$message} from $from"
        "{termAdopted?| in term $currentTerm}}"),
    is<TermAdopted>("{relates?{becameFollower?|advance[s] to term $currentTerm}"
                    "|learn[s] from $from of the newer term $currentTerm}",
                    "{relates?| ($rule)}"),
    is<BecameFollower>("{was=leader?step[s] down|return[s] to follower}"
                       "{newerTerm?{relates? in term $currentTerm}}"),
    is<LeaderHeard>("accept[s] $leader as [its|their] leader",
                    " ($rule){lacks?. From the answer, $leader learns which entries $who lack[s]}"),
    is<VoteGranted>("vote[s] for $candidate{again? again}", ": $reason"),

    is<EntriesAppended>("append[s] {proposalAccepted?$them as $entries|$entries{from? from $from}}",
                        "{proposalAccepted? ($rule)|membershipChange?|: $reason}"),
    is<AppendRefused>("{leaderHeard?refuse[s] the message|$deed}", ": $reason"),
    is<AppendAccepted>("{them?acknowledge[s] $them"
                       "{waitsForDisk? once [its disk has|their disks have] $them}}"),
    is<EntriesSent>("{again?|sendsThem?send[s] $them to $to|$deed}",
                    "{sendsThem?|isAlone?: $reason}"),
    is<MatchIndexRaised>("$deed"),
    is<ConfigurationUsed>("$deed"),
    is<Started>("$deed", "{again?: $reason| (§5.2)}"),
    is<MessageIgnored>("{why=late?|why=beforeJoining?|why=leadershipOver?|why=electionOver?{"
                       "message=vote?$deed}|$deed}",
                       ": $reason"),
    // Of many chunks, the story tells the first, and the follower's result.
    is<SnapshotSent>(
        "{again?|offset?|done?$deed"
        "|start[s] to send its snapshot up to $lastIncludedIndex^$lastIncludedTerm to $to}",
        "{done?: $reason}"),

    is<CommitAdvanced>(
        "{snapshotInstalled?"
        "|byCounting?commit[s] {applied?and appl[ies|y] $applied|all up to index $after}"
        "|applied?learn[s]{teller? from $teller} that $applied {one?is|are} committed and "
        "appl[ies|y] {one?it|them}"
        "|learn[s]{teller? from $teller} that all is committed up to index $after}",
        "{byCounting?: $reason}"),
    is<Applied>("{commitAdvanced?|$deed}"),
    is<FateTold>("{outcome=committed?{applied?|$deed}|$deed}", ": $reason"),
};

constexpr std::size_t mostClauses = 3;  // in a sentence: more verbs are hard to read

Texts kindsIn(const std::vector<Fact>& group) {
  Texts kinds;
  for (const Fact& fact : group) kinds.emplace_back(kindName(fact), "yes");
  return kinds;
}

// One answer of a Teller.
struct Telling {
  const Teller& its;
  const ServerSet& who;
  const ServerSet& whom;
  const std::vector<Fact>& group = *its.group;
  const Fact& first = group.front();
  const Phrase phrase = Phrase(*its.names, who.size() > 1);
  const Texts kinds = kindsIn(group);

  template <class W>
  bool has() const {
    return find<W>(group) != nullptr;
  }
  // Fills the pattern with the fields of the first fact of each kind.
  template <class... Kinds>
  std::string say(std::string_view pattern, const Texts& more = {}) const {
    const Texts own = {{"who", phrase.gap(who)},
                       {"whom", phrase.gap(whom)},
                       {"one", yes(whom.size() == 1)},
                       {"waitsForDisk", yes(its.waitsForDisk)},
                       {"currentTerm", phrase.gap(first.term)}};
    std::vector<Phrase::Fields> fields = {own, more};
    [[maybe_unused]] const auto add = [&](const auto* what) {
      if (what) fields.emplace_back(*what);
    };
    (add(find<Kinds>(group)), ...);
    fields.emplace_back(kinds);
    return phrase.of(pattern, fields);
  }
  const std::string& reason(const Fact& fact) const {
    return who.size() > 1 && !fact.pluralReason.empty() ? fact.pluralReason : fact.reason;
  }
  template <class W>
  std::string reasonOf() const {
    return reason(*std::ranges::find_if(group, [](const Fact& fact) { return fact.is<W>(); }));
  }

  std::string all() const;
  std::string election() const;
  std::string votes() const;
  std::string restart() const;
  Clause surplus() const;
  std::string clausesOf() const;
  Texts context() const;
  std::optional<Clause> clauseOf(const Fact& fact, const Texts& others) const;
};

std::string Telling::all() const {
  const auto* expected = find<Expected>(group);
  if (std::ranges::any_of(group, isFinding)) return clausesOf();
  if (expected && expected->holds) return who.size() > 1 ? "" : sentence(first, *its.names) + ".";
  if (has<ElectionTimedOut>() || has<HeardToStand>() ||
      (has<PreVoteCounted>() && has<BecameCandidate>())) {
    return election();
  }
  if (has<VoteRefused>() && !has<TermAdopted>()) {
    return say<VoteRefused>("$who refuse[s] to vote for $whom: $why.",
                            {{"why", reasonOf<VoteRefused>()}});
  }
  if (has<BecameLeader>() || has<VoteCounted>()) return votes();
  if (has<Started>() && its.unsaved) return restart();
  if (!has<MessageLost>()) return clausesOf();
  return say<MessageLost>(
      "[$who's $message does not reach $whom"
      "{why=linkDown?: the {one?link is|links are} down"
      "|why=receiverDown?, which {one?is|are} down"
      "|: the network loses {one?it|them}}.]");
}

// A server starts an election, or asks first whether it could win: because its timeout elapses, its
// leader tells it to, or a majority would vote for it.
std::string Telling::election() const {
  const bool asks = has<PreVotesRequested>() || has<VotesRequested>();
  const auto* timeout = find<ElectionTimedOut>(group);
  if (who.size() > 1 && !(asks && timeout && timeout->canLead)) return {};
  const auto* told = find<HeardToStand>(group);
  const auto* counted = find<PreVoteCounted>(group);
  return say<ElectionTimedOut, PreVoteCounted, PreVotesRequested, VotesRequested>(
      "{heardToStand?$who $deed (thesis §3.10). {stands?$who|But $who has no vote.}"
      "|preVoteCounted?$granters would vote for $who: "
      "{joint?a majority of the old voters and of the new|$have of $of, a majority} (thesis §9.6). "
      "$who"
      "|role=candidate?[Candidate $who has no majority after its election timeout"
      "{waited? ($waited)}. It|The candidates $who have no majority after their election timeouts. "
      "Each]"
      "|[$who's election timeout{waited? ($waited)} elapses{stands?. {canLead?|$who is set not to "
      "lead, but has entries that the candidates lack, so it stands in. }$who|, but it "
      "{canLead?has no "
      "vote|is set not to lead} and stays a follower.}|The election timeouts of $who elapse. Each]}"
      "{preVotesRequested? asks [$from whether {it|they}|all others whether they] would vote "
      "for it in term $standing (thesis §9.6)."
      "|becameCandidate? {role=candidate?starts an election|becomes a candidate} in term "
      "$currentTerm, votes for itself{votesRequested?{waitsForDisk? and, once that is on its disk, "
      "asks| and asks} [$from for {its vote|their votes}|all others for their votes]| and needs no "
      "other vote} (§5.2).}",
      {{"stands", yes(has<PreVotesRequested>() || has<BecameCandidate>())},
       {"deed", told ? predicate({.time = {}, .what = *told}, *its.names) : ""},
       {"have", text(counted ? counted->granters.size() : 0)}});
}

// A candidate receives votes or refusals, and may become leader.
std::string Telling::votes() const {
  const auto* leader = find<BecameLeader>(group);
  const auto* noop = find<EntriesAppended>(group);
  const ServerSet& all = leader ? leader->votes : find<VoteCounted>(group)->votes;
  const ServerSet others = all - ServerSet{first.server};
  return say<BecameLeader, VoteCounted, EntriesSent, HeartbeatsSent>(
      "[$who {granted=no?receives {one?a refusal|refusals} from $whom: $why"
      "|has {others?the {single?vote|votes} of $others{own? and its own}|its own vote}: "
      "{becameLeader?{joint?a majority of the old voters and of the new (thesis §4.3)"
      "|$have of $of, a majority (§5.2)}. It becomes leader of term $currentTerm"
      "{noop?{entriesSent?, | and }appends $noop{entriesSent? and sends it to $to}"
      "|heartbeatsSent? and sends heartbeats to $to}|$why}}.]",
      {{"others", phrase.gap(others)},
       {"single", yes(others.size() == 1)},
       {"own", yes(all.contains(first.server))},
       {"have", text(all.size())},
       {"noop", noop ? entriesInFull(noop->first, noop->entries) : ""},
       {"why", leader ? "" : reasonOf<VoteCounted>()}});
}

// A server restarts after a crash with an unfinished write.
std::string Telling::restart() const {
  const Started& started = *find<Started>(group);
  const LogEnd before = its.unsaved.value_or(LogEnd());
  return say<>(
      "$who $deed: {isLost?[its log|their logs] ended in $before before the crash, but that entry "
      "was not yet on disk|the crash interrupted a write, and only what was on disk remains} "
      "(thesis §3.8).",
      {{"deed", predicate(first, *its.names, who.size() > 1)},
       {"isLost", yes(before != LogEnd{started.lastIndex, started.lastTerm})},
       {"before", entryText(before.index, before.term)}});
}

// A follower keeps entries for which its leader has no others yet.
Clause Telling::surplus() const {
  const Index from = find<AppendAccepted>(group)->matchIndex + 1;
  const LogEnd last = its.surplus.value_or(LogEnd());
  const Texts texts = {{"isOne", yes(from == last.index)},
                       {"from", phrase.gap(from)},
                       {"last", entryText(last.index, last.term)}};
  return {say<AppendAccepted>("keep[s] {isOne?$last|[its|their] entries from index $from on}, "
                              "which leader $leader lacks",
                              texts),
          say<AppendAccepted>(": only a conflict deletes an entry, so {isOne?it stays|these stay} "
                              "until $leader's next entry replaces {isOne?it|them} (§5.3)",
                              texts),
          Part::Lead};
}

// The values of the step's other facts that clauses name.
Texts Telling::context() const {
  const auto* appended = find<EntriesAppended>(group);
  const auto* applied = find<Applied>(group);
  const bool answersVote = has<VoteGranted>() || has<VoteRefused>();
  const char* them = appended && appended->entries.size() > 1 ? "them" : "it";
  const auto* delivered = find<MessageDelivered>(group);
  const bool names = delivered && !appended && !has<LeaderHeard>();  // others name it already
  const auto* request =
      delivered ? std::get_if<AppendEntries::Request>(&delivered->envelope.message) : nullptr;
  const auto* accepted = find<AppendAccepted>(group);
  return {{"answersVote", yes(answersVote)},
          {"relates", yes(answersVote || has<LeaderHeard>())},
          {"them", appended ? them : ""},
          {"lacks", yes(request && request->entries.empty() && accepted &&
                        accepted->matchIndex < request->leaderCommit)},
          {"isAlone", yes(group.size() == 1)},
          {"waitsForDisk", yes(its.waitsForDisk)},
          {"applied", applied ? entriesInFull(applied->first, applied->entries) : ""},
          {"one", yes(applied && applied->entries.size() == 1)},
          {"teller", names ? its.names->of(delivered->envelope.from) : ""}};
}

// The clause for one fact. Nothing if readers do not need it, or if another fact includes it.
std::optional<Clause> Telling::clauseOf(const Fact& fact, const Texts& others) const {
  // Readers do not need these.
  if (fact.is<MessageSent, MessageDuplicated, WriteAsked, WriteDurable, HeartbeatsSent,
              LeaseExtended, ChunkReceived, ChunkAcknowledged, SnapshotWanted, ProposalAccepted,
              PipeliningBegun>()) {
    return {};
  }
  const auto* words = std::ranges::find(clauses, fact.what.place(), &Row::place);
  const bool isPlain = words == std::end(clauses) || words->deed.contains("$deed");
  const std::string deed = isPlain ? predicate(fact, *its.names, who.size() > 1) : "";
  if (words == std::end(clauses)) {
    return Clause{deed, fact.reason.empty() ? "" : ": " + reason(fact), partOf(fact)};
  }
  const auto* appended = find<EntriesAppended>(group);
  const auto* sent = fact.as<EntriesSent>();
  const bool sendsThem = sent && appended && appended->first == sent->first &&
                         appended->first + appended->entries.size() == sent->last + 1;
  const Texts own = {{"deed", deed},
                     {"reason", reason(fact)},
                     {"rule", fact.rule},
                     {"sendsThem", yes(sendsThem)},
                     {"who", phrase.gap(who)}};
  std::string text = inWords(words->deed, fact, phrase, {own, others, kinds});
  if (text.empty()) return {};
  const bool opposes = fact.is<AppendRefused>() && has<LeaderHeard>();
  return Clause{std::move(text), inWords(words->reason, fact, phrase, {own, others, kinds}),
                partOf(fact), opposes ? "But " : ""};
}

std::string Telling::clausesOf() const {
  const bool many = who.size() > 1;
  std::vector<Clause> all;
  const Texts others = context();
  for (const Fact& fact : group) {
    if (std::optional<Clause> next = clauseOf(fact, others)) all.push_back(std::move(*next));
  }
  if (its.surplus) all.push_back(surplus());
  std::string out;
  if (const auto* proposal = find<ProposalAccepted>(group)) {
    if (many) return {};
    out = say<ProposalAccepted>("A client sends leader $who {isOne?a command|commands}. ",
                                {{"isOne", yes(proposal->first == proposal->last)}});
    if (its.servers > 1 && !has<EntriesSent>() && !has<EntriesHeld>()) {
      all.push_back({"will send it when its last messages are answered", "", Part::Log});
    }
  }
  std::ranges::stable_sort(all, {}, &Clause::part);
  for (std::span<const Clause> rest = all; !rest.empty();) {
    std::vector<std::string> verbs;
    std::string end;
    const Part part = rest[0].part;
    const std::string_view before = rest[0].before;
    const bool isFirst = rest.size() == all.size();
    do {
      verbs.push_back(rest[0].text);
      if (end.empty()) end = rest[0].end;
      rest = rest.subspan(1);
    } while (!rest.empty() && rest[0].part == part && part != Part::Lead &&
             verbs.size() < mostClauses);
    const std::string they = before.empty() ? "They" : "they";
    const std::string subject = many && !isFirst ? they : its.names->of(who);
    out += std::string(isFirst ? "" : " ").append(before) +
           (who.empty() ? text::andList(verbs) : withSubject(subject, text::andList(verbs))) + end +
           ".";
  }
  return all.empty() ? "" : out;
}

}  // namespace

std::string Teller::tell(const ServerSet& who, const ServerSet& whom) const {
  return Telling{*this, who, whom}.all();
}

std::string linksText(const std::vector<LinkChanged>& links, const Names& names) {
  std::vector<std::string> named;
  for (auto at = links.begin(); at != links.end(); ++at) {
    const auto back = std::ranges::find_if(
        links, [&](const LinkChanged& each) { return each.from == at->to && each.to == at->from; });
    if (back < at) continue;
    const bool isBoth = back != links.end();
    named.push_back((isBoth ? "between " : "from ") + names.of(at->from) +
                    (isBoth ? " and " : " to ") + names.of(at->to));
  }
  const bool isUp = links.front().after.up;
  if (named.size() == 1) return "The link " + named[0] + (isUp ? " works again." : " is cut.");
  return "The links " + text::andList(named) + (isUp ? " work again." : " are cut.");
}

ServerSet Teller::listed() const {
  const auto* refused = find<VoteRefused>(*group);
  const auto* counted = find<VoteCounted>(*group);
  const auto* lost = find<MessageLost>(*group);
  if (refused && !find<TermAdopted>(*group)) return {refused->candidate};
  if (counted && !counted->granted) return {counted->voter};
  return lost ? ServerSet{lost->envelope.to} : ServerSet{};
}

}  // namespace raft::trace
