#include "trace/story.h"

#include <algorithm>

#include "trace/phrase.h"
#include "trace/sentence.h"

namespace raft::trace {

namespace {

// Changes of the network have server 0, so they have no subject.
ServerSet subjectsOf(ServerId server) {
  return server == ServerId{0} ? ServerSet{} : ServerSet{server};
}

// Whether the server refuses a command because it does not lead, and a sentence about the client
// says the same.
bool isRedirection(const Fact& fact, const std::vector<std::vector<Fact>>& groups) {
  const auto* refused = fact.as<ProposalRefused>();
  return refused && !refused->handsOver &&
         std::ranges::any_of(groups, [&](const std::vector<Fact>& each) {
           const auto* redirected = each.front().as<ClientRedirected>();
           return redirected && redirected->server == fact.server;
         });
}

// The sentence for a vote that the candidate has counted before, or else an empty text. `isNew`
// tells whether it gets these arguments for the first time.
std::string repeatedVote(const std::vector<Fact>& group, const Names& names, auto isNew) {
  const auto fact = std::ranges::find_if(group, &Fact::is<VoteCounted>);
  if (fact == group.end()) return {};
  const VoteCounted& vote = *fact->as<VoteCounted>();
  if (!vote.granted || isNew(vote.voter, "vote")) return {};
  return Phrase(names)("% receives %'s vote again, but counts each server once: %.", fact->server,
                       vote.voter, fact->reason);
}

// The teller leaves out a snapshot that follows unanswered messages. This tells it once for a
// silent follower, and once for one that answers.
std::string lateSnapshot(const std::vector<Fact>& group, const Names& names, auto isNew) {
  const auto fact = std::ranges::find_if(group, &Fact::is<SnapshotSent>);
  if (fact == group.end()) return {};
  const SnapshotSent& sent = *fact->as<SnapshotSent>();
  const bool answers = find<MessageDelivered>(group) != nullptr;
  const std::string what = "snapshot " + text(sent.lastIncludedIndex.value);
  if (sent.offset != 0 || !isNew(sent.to, answers ? what + " in answer" : what)) return {};
  return Phrase(names)(
      "% sends its snapshot up to % to %: % needs entries that % has discarded (§7).", fact->server,
      entryText(sent.lastIncludedIndex, sent.lastIncludedTerm), sent.to, sent.to, fact->server);
}

}  // namespace

Story::Story(StoryOptions options, std::string& out)
    : options_(std::move(options)), out_(out), page_(options_), lanes_(options_.servers) {
  if (options_.sequel) opening_.emplace();
}

void Story::told(const Fact& fact) {
  if (!options_.checks && isCheck(fact)) return;
  const Fact* last = groups_.empty() ? nullptr : &groups_.back().front();
  if (last && last->time != fact.time) {
    endInstant();
    last = nullptr;
  }
  if (!last || last->step != fact.step || last->server != fact.server) groups_.emplace_back();
  groups_.back().push_back(fact);
}

void Story::finish() {
  endInstant();
  endOpening();
  tellRepeated();
  tellQuiet();
}

// Only now is it known which messages have left a server. Heartbeats count from here, because the
// facts of this instant come after the quiet time before it.
void Story::endInstant() {
  for (const Group& group : groups_) tellGroup(group);
  for (Line& line : held_) {
    if (repeatsLine(line)) continue;
    tellRepeated();
    tellQuiet();
    write(line);
  }
  held_.clear();
  for (const Group& group : groups_) {
    for (const Fact& fact : group) seeHeartbeat(fact);
  }
  groups_.clear();
}

Lane& Story::lane(ServerId server) {
  if (server.value > lanes_.size()) lanes_.resize(server.value);
  return lanes_[server.value - 1];
}

// The effects of a fact on the lanes, and what it shows about messages.
void Story::see(const Fact& fact) {
  if (fact.server == ServerId{0}) return;
  Lane& own = lane(fact.server);
  own.term = fact.term;
  if (fact.is<Started, BecameFollower, SteppedDown, PreVotesRequested>()) {
    own.shown = Lane::Shown::Follower;
  }
  if (fact.is<BecameCandidate>()) own.shown = Lane::Shown::Candidate;
  if (fact.is<BecameLeader>()) own.shown = Lane::Shown::Leader;
  if (fact.is<Crashed>()) own.shown = Lane::Shown::Down;
  if (fact.is<Crashed, Paused, Resumed>()) own.paused = fact.is<Paused>();
  seeLog(fact);
  if (fact.is<DiskLost>()) {  // it will pass through its terms again
    std::erase_if(once_, [&](const auto& it) { return std::get<0>(it) == fact.server.value; });
  }

  const auto* accepted = fact.as<AppendAccepted>();
  if (accepted && accepted->entries > 0) unheard_[fact.server.value] = accepted->matchIndex;
  if (const auto* delivered = fact.as<MessageDelivered>()) {
    const auto* answer = std::get_if<AppendEntries::Response>(&delivered->envelope.message);
    if (answer && answer->success) unheard_.erase(delivered->envelope.from.value);
  }
  if (const auto* sent = fact.as<MessageSent>()) {
    const Message& message = sent->envelope.message;
    Asked& asked = asked_[{fact.server.value, messageName(message)}];
    if (asked.term != termOf(message)) asked = {termOf(message), fact.time};
  }
}

// A server that deletes entries appends others in the same step.
void Story::seeLog(const Fact& fact) {
  KnownLog& log = logs_[fact.server];
  if (const auto* started = fact.as<Started>()) log.end = {started->lastIndex, started->lastTerm};
  if (const auto* appended = fact.as<EntriesAppended>()) {
    const std::uint64_t last = appended->entries.size() - 1;
    log.end = {appended->first + last, appended->entries[last].term};
  }
  if (const auto* installed = fact.as<SnapshotInstalled>()) {
    log.end = {installed->lastIncludedIndex, installed->lastIncludedTerm};
  }
  const auto* crashed = fact.as<Crashed>();
  if (crashed || fact.is<DiskLost>()) log.unsaved.reset();
  if (crashed && isUnsaved(*crashed)) log.unsaved = log.end;
}

void Story::seeAnswer(const Fact& fact) {
  const auto* accepted = fact.as<AppendAccepted>();
  const auto* refused = fact.as<AppendRefused>();
  const auto* delivered = fact.as<MessageDelivered>();
  const auto* lost = fact.as<MessageLost>();
  for (Heartbeats& each : quiet_) {
    if (accepted && each.leader == accepted->leader) each.accepted.insert(fact.server);
    if (refused && each.leader == refused->leader) each.refused.insert(fact.server);
    if (!delivered && !lost) continue;
    const Envelope& envelope = delivered ? delivered->envelope : lost->envelope;
    if (!std::holds_alternative<AppendEntries::Response>(envelope.message)) continue;
    if (envelope.to == each.leader) (lost ? each.lost : each.heard).insert(envelope.from);
  }
}

void Story::seeHeartbeat(const Fact& fact) {
  seeAnswer(fact);
  const auto* heartbeats = fact.as<HeartbeatsSent>();
  const auto* entries = fact.as<EntriesSent>();
  if (heartbeats ? heartbeats->first : !entries || !entries->again) return;
  auto at = std::ranges::find(quiet_, fact.server, &Heartbeats::leader);
  if (at == quiet_.end()) at = quiet_.insert(at, {.leader = fact.server});
  if (at->rounds == 0 || at->last != fact.time) {
    ++at->rounds;
    if (at->rounds > 1) at->interval = fact.time - at->last;
  }
  at->last = fact.time;
  at->sentTo = at->sentTo | (heartbeats ? heartbeats->to : entries->to);
}

// Whether readers already know this, because it only continues. Otherwise, it is told now.
bool Story::repeats(const Group& group) {
  const Fact& fact = group.front();
  const auto seen = [&](ServerId to, std::uint64_t term, std::string what) {
    return !once_.emplace(fact.server.value, to.value, term, std::move(what)).second;
  };
  const auto* votes = fact.as<VotesRequested>();
  const auto* preVotes = fact.as<PreVotesRequested>();
  if ((votes && votes->again) || (preVotes && preVotes->again)) {
    const char* what = votes ? "RequestVote" : "PreVote";
    const auto sent = asked_.find({fact.server.value, what});
    // Requests that wait for the disk have not been sent before.
    const bool asked =
        sent != asked_.end() && sent->second.term == fact.term && sent->second.since < fact.time;
    return !asked || seen(0, fact.term.value, what);
  }
  if (const auto* waits = fact.as<SteppedDown>(); waits && waits->was == RoleName::Follower) {
    return seen(0, fact.term.value, "waits for its disk");
  }
  if (fact.is<WriteFailure>() && group.size() == 2) {  // the only effect is another write
    return seen(0, fact.term.value, "a write fails");
  }
  if (isRedirection(fact, groups_)) return true;
  if (const auto* refused = find<AppendRefused>(group);
      refused && refused->why == AppendRefusal::NoMatch) {
    const std::string what = "refuses what follows " + text(refused->prevLogIndex.value);
    return seen(refused->leader, fact.term.value, what) && !find<LeaderHeard>(group);
  }
  const auto* lost = fact.as<MessageLost>();
  if (!lost) return false;
  const Message& message = lost->envelope.message;
  const auto* entries = std::get_if<AppendEntries::Request>(&message);
  const auto* answer = std::get_if<AppendEntries::Response>(&message);
  const auto* vote = std::get_if<RequestVote::Response>(&message);
  const auto unheard = unheard_.find(fact.server.value);
  const bool acknowledges = answer && answer->success && unheard != unheard_.end() &&
                            answer->matchIndex == unheard->second;
  const bool counts = std::holds_alternative<RequestVote::Request>(message) ||
                      std::holds_alternative<PreVote::Request>(message) ||
                      std::holds_alternative<TimeoutNow::Request>(message) ||
                      (vote && vote->voteGranted) || acknowledges ||
                      (entries && !entries->entries.empty());
  return !counts ||
         seen(lost->envelope.to, termOf(message).value, std::string(messageName(message)));
}

// Whether the message of the group leaves later, because the write that it depends on takes time
// (thesis §10.2.1).
bool Story::waitsForDisk(const Group& group) const {
  const auto* accepted = find<AppendAccepted>(group);
  const auto* asked = find<VotesRequested>(group);
  const bool acknowledges = accepted && accepted->entries != 0;
  if (!acknowledges && (!asked || asked->again)) return false;
  const auto leaves = [&](const Fact& fact) {
    const auto* sent = fact.as<MessageSent>();
    if (!sent || sent->envelope.from != group.front().server) return false;
    const Message& message = sent->envelope.message;
    if (!acknowledges) return std::holds_alternative<RequestVote::Request>(message);
    const auto* answer = std::get_if<AppendEntries::Response>(&message);
    return answer && answer->success && answer->matchIndex >= accepted->matchIndex;
  };
  return std::ranges::none_of(groups_,
                              [&](const Group& each) { return std::ranges::any_of(each, leaves); });
}

// Teller::surplus, when the follower has just heard of its leader or first matches its whole log.
std::optional<LogEnd> Story::newSurplus(const Group& group) {
  const auto* accepted = find<AppendAccepted>(group);
  if (!accepted) return std::nullopt;
  const Fact& fact = group.front();
  const LogEnd own = logs_[fact.server].end;
  if (own.index <= accepted->matchIndex || own.term >= fact.term) return std::nullopt;
  const Lane& leader = lane(accepted->leader);
  if (leader.shown != Lane::Shown::Leader || leader.term != fact.term ||
      logs_[accepted->leader].end.index != accepted->matchIndex) {
    return std::nullopt;
  }
  const bool isNew = once_.emplace(fact.server.value, 0, fact.term.value, "surplus").second;
  return isNew || find<LeaderHeard>(group) ? std::optional(own) : std::nullopt;
}

void Story::tellGroup(const Group& group) {
  if (opening_ && !opening_->add(group, options_.explained)) endOpening();
  for (const Fact& fact : group) see(fact);
  if (opening_) return;
  if (options_.details) details(group, true);
  if (options_.details ? !group.front().is<MessageLost>() : !repeats(group)) {
    Line line = lineOf(group);
    if (!line.text.empty()) hold(std::move(line));
  }
  if (options_.details) details(group, false);
}

// One line stands for all that was left out, heartbeats included.
void Story::endOpening() {
  if (!opening_) return;
  const std::string summary = opening_->summary(lanes_, options_.names);
  opening_.reset();
  quiet_.clear();
  if (summary.empty()) return;
  begin();
  page_.row(out_, "⋮", lanes_, ServerSet::firstServers(options_.servers), summary,
            Page::Tone::Plain);
  lastLanes_ = lanes_;
}

Story::Line Story::lineOf(const Group& group) {
  const Fact& front = group.front();
  const ServerSet subjects = subjectsOf(front.server);
  const Teller teller{.group = &group,
                      .names = &options_.names,
                      .servers = options_.servers,
                      .waitsForDisk = waitsForDisk(group),
                      .unsaved = logs_[front.server].unsaved,
                      .surplus = newSurplus(group)};
  Line line{.time = front.time,
            .steps = {front.step},
            .subjects = subjects,
            .text = teller.tell(subjects, teller.listed()),
            .others = teller.listed(),
            .teller = teller,
            .lanes = lanes_};
  const auto isNew = [&](ServerId other, std::string what) {
    return once_.emplace(front.server.value, other.value, front.term.value, std::move(what)).second;
  };
  const std::string vote = repeatedVote(group, options_.names, isNew);
  const std::string snapshot = lateSnapshot(group, options_.names, isNew);
  if (!vote.empty() || line.text.empty()) {
    line.text = vote + snapshot;
    line.teller.reset();
  }
  if (line.text.empty()) return line;
  for (const Fact& fact : group) {
    const auto* counted = fact.as<VoteCounted>();
    if (counted && counted->granted && vote.empty()) line.sort = Line::Sort::Votes;
    if (fact.is<BecameLeader>()) line.sort = Line::Sort::Elected;
    if (const auto* late = fact.as<MessageIgnored>(); late && late->why == Ignored::ElectionOver) {
      line.sort = Line::Sort::LateVote;
      line.others = {late->envelope.from};
    }
    const auto* link = fact.as<LinkChanged>();
    if (link && link->before.up != link->after.up) line.links.push_back(*link);
    const auto* expected = fact.as<Expected>();
    if (isFinding(fact) || (expected && !expected->holds)) line.tone = Page::Tone::Alarm;
  }
  if (options_.explain) line.explanations = explanationsOf(group, options_.explained);
  return line;
}

// Each message and write on a line of its own: the causes of the group's sentence before it, and
// the results after it.
void Story::details(const Group& group, bool before) {
  for (const Fact& fact : group) {
    const bool cause = fact.is<MessageDelivered, WriteDurable>();
    const auto* accepted = fact.as<AppendAccepted>();
    const auto* heartbeats = fact.as<HeartbeatsSent>();
    const bool detail = cause || (accepted && accepted->entries == 0) ||
                        (heartbeats && !heartbeats->first) ||
                        fact.is<MessageSent, MessageDuplicated, MessageLost, WriteAsked,
                                ClientAsked, ChunkReceived>();
    if (!detail || cause != before) continue;
    const std::string why = fact.is<MessageLost>() ? ": " + fact.reason : "";
    hold({.time = fact.time,
          .steps = {fact.step},
          .subjects = subjectsOf(fact.server),
          .text = deed(fact, options_.names) + why + ".",
          .tone = Page::Tone::Quiet,
          .lanes = lanes_});
  }
}

void Story::begin() {
  if (!std::exchange(begun_, true) && options_.legend) page_.legend(out_);
}

void Story::write(Line& line) {
  begin();
  const std::string time = lastTime_ == line.time ? "" : text(line.time);
  lastTime_ = line.time;
  line.lanes.resize(std::max<std::uint64_t>(line.lanes.size(), options_.servers));
  page_.row(out_, time, line.lanes, line.subjects, line.text, line.tone);
  for (const std::string& each : line.explanations) {
    page_.row(out_, "", line.lanes, {}, each, Page::Tone::Quiet);
  }
  lastLanes_ = line.lanes;
  if (options_.listener) {
    options_.listener({.steps = line.steps,
                       .subjects = line.subjects,
                       .text = line.text,
                       .explanations = line.explanations,
                       .alarm = line.tone == Page::Tone::Alarm});
  }
}

// The heartbeats while nothing else happened.
void Story::tellQuiet() {
  for (const Heartbeats& each : std::exchange(quiet_, {})) {
    if (options_.details || each.rounds < 2) continue;
    const Phrase say(options_.names);
    const ServerSet inVain = each.accepted & (each.lost - each.heard);  // the leader cannot know
    const ServerSet refuse = each.refused - each.accepted;
    const Texts sets = {{"follow", say.gap(each.sentTo & (each.accepted - inVain))},
                        {"inVain", say.gap(each.sentTo & inVain)},
                        {"refuse", say.gap(each.sentTo & refuse)},
                        {"silent", say.gap(each.sentTo - each.accepted - each.refused)}};
    const std::string line = say.of(
        "$leader keeps sending heartbeats, one every $interval ($rounds times)"
        "{follow?; $follow {answers|answer}}"
        "{inVain?; $inVain {answers|answer}, but in vain}"
        "{refuse?; $refuse {refuses|refuse} them}"
        "{silent?; $silent {does|do} not answer}.",
        {sets, each});
    const std::vector<Lane>& lanes = lastLanes_.empty() ? lanes_ : lastLanes_;
    page_.row(out_, "⋮", lanes, {}, line, Page::Tone::Quiet);
    if (!options_.explain) continue;
    for (const std::string& why :
         explanationsOf({{.time = each.last, .what = HeartbeatsSent{}}}, options_.explained)) {
      page_.row(out_, "", lanes, {}, why, Page::Tone::Quiet);
    }
  }
}

// Merges lines that say nearly the same, at one instant or one after another.

namespace {

constexpr std::size_t linesRemembered = 4;  // several servers may repeat themselves in turns
const ServerSet several = {1, 2};           // any two

bool sameLanes(const std::vector<Lane>& a, const std::vector<Lane>& b) {
  return std::ranges::equal(a, b, [](const Lane& one, const Lane& other) {
    return one.shown == other.shown && one.paused == other.paused && one.term == other.term;
  });
}

// The sentence without its reason: "C refuses A's AppendEntries".
std::string withoutReason(const std::string& sentence) {
  const std::size_t end = std::min(sentence.find(": "), sentence.size());
  return sentence.substr(0, sentence[end - 1] == '.' ? end - 1 : end);
}

void addSteps(std::vector<std::uint64_t>& to, const std::vector<std::uint64_t>& more) {
  to.insert(to.end(), more.begin(), more.end());
}

}  // namespace

void Story::hold(Line line) {
  const bool merged =
      mergeListed(line) || mergeVotes(line) || mergeSubjects(line) || mergeLinks(line);
  if (!merged) held_.push_back(std::move(line));
}

// Merges sentences of one instant that differ only in a server that they name.
bool Story::mergeListed(const Line& line) {
  if (!line.teller || line.teller->listed().empty()) return false;
  const std::string ofSeveral = line.teller->tell(line.subjects, several);
  for (auto at = held_.rbegin(); at != held_.rend(); ++at) {
    if (at->teller && !at->teller->listed().empty() && at->subjects == line.subjects &&
        at->teller->tell(at->subjects, several) == ofSeveral) {
      at->others = at->others | line.others;
      at->text = at->teller->tell(at->subjects, at->others);
      addSteps(at->steps, line.steps);
      return true;
    }
    if (options_.details) break;  // with details, the order of messages matters
  }
  return false;
}

// Merges votes that arrive at one instant. The last one has the result.
bool Story::mergeVotes(Line& line) {
  if (line.sort == Line::Sort::Other) return false;
  for (auto at = held_.rbegin(); at != held_.rend(); ++at) {
    if (at->subjects != line.subjects) continue;
    if (at->sort == Line::Sort::Votes && line.sort != Line::Sort::LateVote) {
      addSteps(line.steps, at->steps);
      held_.erase(std::next(at).base());
      return false;
    }
    if (at->sort == Line::Sort::Elected && line.sort == Line::Sort::LateVote) {
      at->text.resize(at->text.size() - lateVotes(at->others).size());
      const auto* elected = at->teller ? find<BecameLeader>(*at->teller->group) : nullptr;
      at->others = at->others | (elected ? line.others - elected->votes : line.others);
      at->text += lateVotes(at->others);
      addSteps(at->steps, line.steps);
      return true;
    }
  }
  return false;
}

std::string Story::lateVotes(const ServerSet& voters) const {
  if (voters.empty()) return {};
  return (voters.size() == 1 ? " The vote of " : " The votes of ") +
         Phrase(options_.names)("% {arrives|arrive} at the same moment.", voters);
}

// Merges the lines of several servers that do the same at one instant.
bool Story::mergeSubjects(Line& line) {
  if (held_.empty() || !line.teller || line.subjects.empty()) return false;
  Line& last = held_.back();
  if (!last.teller || last.subjects.empty() || last.others.size() > 1) return false;
  const std::string ofSeveral = line.teller->tell(several, line.teller->listed());
  if (ofSeveral.empty() || last.teller->tell(several, last.teller->listed()) != ofSeveral) {
    return false;
  }
  // No server appears twice in a sentence. The story leaves out repetitions, except for findings.
  addSteps(last.steps, line.steps);
  if (last.subjects.contains(*line.subjects.begin())) return line.tone == Page::Tone::Plain;
  last.subjects = last.subjects | line.subjects;
  last.lanes = std::move(line.lanes);
  for (std::string& each : line.explanations) last.explanations.push_back(std::move(each));
  last.text = last.teller->tell(last.subjects, last.teller->listed());
  return true;
}

bool Story::mergeLinks(const Line& line) {
  if (held_.empty() || held_.back().links.empty() || line.links.empty()) return false;
  Line& last = held_.back();
  if (last.links.front().after.up != line.links.front().after.up) return false;
  addSteps(last.steps, line.steps);
  last.links.append_range(line.links);
  last.text = linksText(last.links, options_.names);
  return true;
}

// Whether the line repeats one of the latest, without a change of any server's state. If so, it is
// held back.
bool Story::repeatsLine(const Line& line) {
  if (options_.details || line.subjects.empty() || line.tone != Page::Tone::Plain) return false;
  const auto same = [&](const Line& other) {
    return other.subjects == line.subjects && other.text == line.text &&
           sameLanes(other.lanes, line.lanes);
  };
  const bool known = line.explanations.empty() && std::ranges::any_of(latest_, same) &&
                     sameLanes(lastLanes_, line.lanes);
  if (!known) {
    if (latest_.size() == linesRemembered) latest_.erase(latest_.begin());
    latest_.push_back(line);
    return false;
  }
  const auto before = std::ranges::find_if(repeated_, same, &Repeated::line);
  const std::uint64_t count = before == repeated_.end() ? 0 : before->count;
  if (count != 0) repeated_.erase(before);
  repeated_.push_back({line, count + 1});
  return true;
}

// In the order of their latest repetition.
void Story::tellRepeated() {
  for (Repeated& each : std::exchange(repeated_, {})) {
    if (each.count == 1) {
      write(each.line);
      continue;
    }
    const std::string times =
        " (" + text(each.count) + " more times, the last at " + text(each.line.time) + ").";
    page_.row(out_, "⋮", each.line.lanes, each.line.subjects, withoutReason(each.line.text) + times,
              Page::Tone::Plain);
  }
}

}  // namespace raft::trace
