#include "grade/story/passages.h"

#include <algorithm>
#include <map>
#include <span>

#include <fmt/format.h>

#include "grade/words.h"
#include "text/text.h"

namespace raft::grade::story {

namespace {

constexpr std::uint32_t bodyColumns = 90;        // in the sentence of a step
constexpr std::uint32_t wholeBodyColumns = 200;  // in an act, and in the step with the finding
constexpr std::size_t mostListed = 3;            // commands, keys or kinds of messages

std::string someOf(std::vector<std::string> words) {
  if (words.size() > mostListed + 1) {
    const std::size_t more = words.size() - mostListed;
    words.erase(words.begin() + mostListed - 1, words.end() - 1);
    words.insert(words.end() - 1, fmt::format("{} more", more));
  }
  return text::andList(words);
}

// A key that is told for the first time is a change only if a fresh server would differ in it.
void addRoleAndVote(const Step& step, std::vector<Act>& acts) {
  const State& before = step.before;
  const State& after = step.after;
  const bool newTerm = after.term && *after.term != before.term.value_or(0);
  const std::string inTerm = after.term ? fmt::format(" in term {}", *after.term) : "";
  const bool newRole = after.role && *after.role != before.role.value_or(RoleName::Follower);
  const bool stands = after.role == RoleName::Candidate && (newRole || newTerm);
  if (stands) {
    acts.push_back({Kind::BecameCandidate, "becomes a candidate" + inTerm});
  } else if (after.role == RoleName::Leader && (newRole || newTerm)) {
    acts.push_back({Kind::BecameLeader, (newRole ? "becomes leader" : "stays leader") + inTerm});
  } else if (newRole) {
    acts.push_back({Kind::BecameFollower, "becomes a follower" + inTerm});
  } else if (newTerm) {
    const bool back = *after.term < before.term.value_or(0);
    acts.push_back(
        {Kind::TermChanged, fmt::format("moves {}to term {}", back ? "back " : "", *after.term)});
  }
  if (!after.votedFor) return;
  const ServerId vote = *after.votedFor;
  const bool newVote = vote != before.votedFor.value_or(0);
  if (vote == 0) {
    if (newVote && !newTerm) acts.push_back({Kind::Voted, "clears its vote"});
  } else if (vote == step.server && stands) {
    return;  // every candidate does
  } else if (newVote || newTerm) {
    // With an unchanged vote in a new term, the state does not show whether it voted again.
    acts.push_back({Kind::Voted, (newVote ? "votes for " : "still has a vote for ") +
                                     (vote == step.server ? "itself" : nameOf(vote)) +
                                     (newTerm || newRole ? "" : inTerm)});
  }
}

void addLogAndCommit(const Step& step, std::vector<Act>& acts) {
  const State& before = step.before;
  const State& after = step.after;
  const std::size_t common = commonEntries(before, after);
  if (before.log && after.log && common < before.log->size()) {
    acts.push_back({Kind::Truncated, "deletes " + entriesAfter(*before.log, common)});
  }
  if (after.log && common < after.log->size()) {
    acts.push_back({Kind::Appended, "appends " + entriesAfter(*after.log, common)});
  }
  const std::uint64_t was = before.committed.value_or(0);
  const std::uint64_t now = after.committed.value_or(was);
  if (now == was) return;
  acts.push_back(
      {Kind::Committed, now < was       ? fmt::format("lowers its commit from {} to {}", was, now)
                        : now - was > 1 ? fmt::format("commits entries {} to {}", was + 1, now)
                                        : fmt::format("commits entry {}", now)});
}

// The step with which the finding came. A rule about time is broken by no step.
std::optional<std::size_t> culpritOf(const Record& record) {
  if (!record.finding) return std::nullopt;
  for (std::size_t i = record.events.size(); i-- > 0;) {
    const Event& event = record.events[i];
    const Step* step = std::get_if<Step>(&event.what);
    if (!step) continue;
    const bool isThen = wholeMilliseconds(event.time) == wholeMilliseconds(record.finding->time);
    return isThen || !step->answer.done ? std::optional(i) : std::nullopt;
  }
  return std::nullopt;
}

class Narrator {
 public:
  explicit Narrator(const Record& record)
      : record_(record),
        culprit_(culpritOf(record)),
        hasCrash_(std::ranges::any_of(
            record.events,
            [](const Event& event) { return std::holds_alternative<Crash>(event.what); })),
        arrived_(record.messages.size()) {}

  Narration all() && {
    for (const Message& message : record_.messages) {
      out_.labels.push_back(labelOf(record_.lineOf(message)));
    }
    out_.quiet.resize(record_.messages.size());
    for (event_ = 0; event_ < record_.events.size(); ++event_) {
      std::visit([&](const auto& what) { tell(what); }, record_.events[event_].what);
    }
    return std::move(out_);
  }

 private:
  Time now() const { return wholeMilliseconds(record_.events[event_].time); }

  void add(ServerId server, Act act, bool routine = false) {
    std::string sentence = server == 0 ? act.words : nameOf(server) + " " + act.words;
    if (!sentence.ends_with('.')) sentence += '.';
    const Kind kind = act.kind;
    out_.passages.push_back({event_, now(), server, {std::move(act)}, kind, sentence, routine});
  }

  void tell(const Crash& crash) {
    const Step* last = std::exchange(lastSteps_[crash.server], nullptr);
    const bool isInside = last && last->counted;
    add(crash.server,
        {Kind::Crashed, isInside ? "crashes inside a step: " + cutOf(*last) : "crashes"});
  }
  void tell(const Stop& stop) { add(stop.server, {Kind::Stopped, "is stopped"}); }
  void tell(const Resume& resume) { add(resume.server, {Kind::Resumed, "resumes"}); }

  void tell(const MessageLost& lost) {
    if (!hasLeft(lost.message)) return;
    const std::string_view why = lost.why == trace::Lost::LinkDown       ? ": the link is cut"
                                 : lost.why == trace::Lost::ReceiverDown ? ": the receiver is down"
                                                                         : "";
    const std::string words = fmt::format("The network loses {}{}", routeOf(lost.message), why);
    // A cut or a crash is told once, and not with each message that it costs.
    add(0, {Kind::Lost, words, lost.message}, !why.empty() || out_.quiet[lost.message]);
  }
  // The arrival of the copy says that it is one.
  void tell(const MessageCopied& copied) {
    if (!hasLeft(copied.message)) return;
    add(0, {Kind::Copied, "The network copies " + routeOf(copied.message), copied.message}, true);
  }

  void tell(const NetworkChange& change) {
    if (const auto* partition = std::get_if<trace::Partitioned>(&change)) {
      return add(0, {Kind::Network, partitionSentence(*partition)});
    }
    const auto* link = std::get_if<trace::LinkChanged>(&change);
    if (!link) return add(0, {Kind::Network, "The network heals: all links work."});
    links_.push_back(*link);
    if (event_ + 1 < record_.events.size()) {
      const Event& next = record_.events[event_ + 1];
      const auto* more = std::get_if<NetworkChange>(&next.what);
      const bool isLink = more && std::holds_alternative<trace::LinkChanged>(*more);
      if (isLink && wholeMilliseconds(next.time) == now()) return;
    }
    add(0, {Kind::Network, linksSentence(std::exchange(links_, {}), record_.servers)});
  }

  void tell(const Step& step) {
    lastSteps_[step.server] = &step;
    Passage passage{event_, now(), step.server, {causeOf(step, wholeBodyColumns)}};
    std::vector<Act>& acts = passage.acts;
    const bool starts = step.cause == Step::Cause::Start || step.cause == Step::Cause::Restart;
    if (step.answer.done && !step.counted && !starts) {
      addRoleAndVote(step, acts);
      addLogAndCommit(step, acts);
    }
    addLines(step, acts);
    const bool changes = std::ranges::min(acts, {}, &Act::kind).kind < Kind::Sent;
    const bool isNews = addSends(step, changes, acts);
    const bool isIdle = acts.size() == 1 && step.cause == Step::Cause::Time;
    const bool isWhole = step.answer.done && !step.counted;
    if (isIdle && isWhole && step.answer.printed.empty()) return;
    const bool isCulprit = event_ == culprit_ && !(isIdle && isWhole);
    if (isCulprit) out_.culprit = out_.passages.size();
    passage.kind = std::ranges::min(acts, {}, &Act::kind).kind;
    passage.routine = !changes && !isNews && !starts && isWhole && !isCulprit;
    passage.sentence = sentenceOf(step, acts, isCulprit);
    if (step.cause == Step::Cause::Message) {
      arrived_[step.message] = true;
      if (changes || isCulprit) out_.quiet[step.message] = false;
    }
    for (const std::string& line : step.answer.printed) {
      acts.push_back({Kind::Printed, "prints: " + excerpt(line, wholeBodyColumns)});
    }
    out_.passages.push_back(std::move(passage));
  }

  bool hasLeft(std::uint64_t id) const { return record_.hasLeft(record_.messages[id]); }
  std::vector<std::uint64_t> sentBy(const Step& step) const {
    std::vector<std::uint64_t> sent = step.sent;
    std::erase_if(sent, [&](std::uint64_t id) { return !hasLeft(id); });
    return sent;
  }

  std::string routeOf(std::uint64_t id) const {
    const Message& message = record_.messages[id];
    return fmt::format("{} from {} to {}", out_.labels[id].name, nameOf(message.from),
                       nameOf(message.to));
  }

  std::string contentOf(std::uint64_t id, std::uint32_t columns) const {
    return story::contentOf(record_.lineOf(record_.messages[id]), out_.labels[id], columns);
  }

  std::string commandOf(std::uint64_t id) const {
    const bool isKnown = id >= 1 && id <= record_.commands.size();
    return isKnown ? record_.commands[id - 1] : fmt::format("command {}", id);
  }

  Act causeOf(const Step& step, std::uint32_t columns) const {
    switch (step.cause) {
      case Step::Cause::Start: return {Kind::Started, "starts"};
      case Step::Cause::Restart:
        return {Kind::Restarted, "restarts" + (step.counted ? "" : standingOf(step.after))};
      case Step::Cause::Time: return {Kind::Woken, "is woken"};
      case Step::Cause::Command: return {Kind::Command, "is offered " + commandOf(step.message)};
      case Step::Cause::Message: break;
    }
    const Message& message = record_.messages[step.message];
    const bool isCopy = arrived_[step.message];
    const bool isLate = now() - message.sent > record_.timeout / 6;
    return {Kind::Received,
            fmt::format("receives {}{} from {}{}{}", isCopy ? "a copy of " : "",
                        out_.labels[step.message].name, nameOf(message.from),
                        contentOf(step.message, columns),
                        isLate ? ", sent at " + timeText(message.sent) : ""),
            step.message};
  }

  // All but its sends. A store that changes no value is left out.
  void addLines(const Step& step, std::vector<Act>& acts) {
    std::vector<std::string> keys;
    std::vector<std::string> applied;
    std::vector<std::string> confirmed;
    for (const Line& line : step.countedLines()) {
      if (const auto* store = std::get_if<StoreLine>(&line)) {
        for (const auto& [key, value] : store->set) {
          if (std::exchange(stored_[{step.server, key}], value) == value) continue;
          keys.push_back("`" + excerpt(key, 24) + "`");
        }
      } else if (const auto* entry = std::get_if<AppliedLine>(&line)) {
        applied.push_back(fmt::format("{} at index {}", excerpt(entry->command, 32), entry->index));
      } else if (const auto* reply = std::get_if<ReplyLine>(&line)) {
        confirmed.push_back(commandOf(reply->id));
      }
    }
    std::ranges::sort(keys);
    keys.erase(std::ranges::unique(keys).begin(), keys.end());
    if (!keys.empty()) acts.push_back({Kind::Stored, "stores " + someOf(keys)});
    if (!applied.empty()) acts.push_back({Kind::Applied, "applies " + someOf(applied)});
    if (!confirmed.empty()) acts.push_back({Kind::Replied, "confirms " + someOf(confirmed)});
  }

  // Returns whether one of them tells something new.
  bool addSends(const Step& step, bool changes, std::vector<Act>& acts) {
    bool isNews = false;
    for (const std::uint64_t id : sentBy(step)) {
      const SendLine& line = record_.lineOf(record_.messages[id]);
      const Label& label = out_.labels[id];
      bool isUsual = std::exchange(shapes_[{step.server, line.to}], label.shape) == label.shape;
      if (const Rpc* rpc = rpcOf(line)) {
        isUsual = rpc->kind == Rpc::Kind::AppendEntries
                      ? rpc->entries.empty()
                      : rpc->kind == Rpc::Kind::AppendResponse && rpc->yes;
      }
      out_.quiet[id] = isUsual && !changes;
      isNews = isNews || !isUsual;
      acts.push_back({Kind::Sent,
                      fmt::format("sends {} to {}{}", label.name, nameOf(line.to),
                                  contentOf(id, wholeBodyColumns)),
                      id});
    }
    return isNews;
  }

  // "sends RequestVote to n2 and n3". The content of a single message is told if `inFull`.
  std::string sendsOf(const std::vector<std::uint64_t>& sent, bool inFull) const {
    std::map<std::string_view, ServerSet> receivers;
    for (const std::uint64_t id : sent) {
      receivers[out_.labels[id].name].insert(record_.messages[id].to);
    }
    std::vector<std::string> parts;
    parts.reserve(receivers.size());
    for (const auto& [name, to] : receivers) {
      parts.push_back(fmt::format("{} to {}", name, namesOf(to)));
    }
    if (inFull && sent.size() == 1) {
      parts[0] += contentOf(sent[0], bodyColumns);
    }
    return "sends " + someOf(parts);
  }

  std::string sentenceOf(const Step& step, std::span<const Act> acts, bool isCulprit) const {
    std::vector<std::string> deeds;
    for (const Act& act : acts.subspan(1)) {
      // Stores explain something only in a run with a crash.
      const bool isTold = act.kind != Kind::Stored || hasCrash_ || acts.size() == 2;
      if (act.kind != Kind::Sent && isTold) deeds.push_back(act.words);
    }
    const std::vector<std::uint64_t> sent = sentBy(step);
    if (!sent.empty()) deeds.push_back(sendsOf(sent, isCulprit || deeds.empty()));
    if (!step.answer.done) deeds.emplace_back("does not finish this step");
    const std::string name = nameOf(step.server);
    if (step.cause == Step::Cause::Time && !deeds.empty() && !isCulprit && step.answer.done) {
      return fmt::format("{} {}.", name, text::andList(deeds));
    }
    const std::string cause = isCulprit ? acts[0].words : causeOf(step, bodyColumns).words;
    return deeds.empty() ? fmt::format("{} {}.", name, cause)
                         : fmt::format("{} {}. It {}.", name, cause, text::andList(deeds));
  }

  const Record& record_;
  std::optional<std::size_t> culprit_;
  bool hasCrash_;
  std::vector<bool> arrived_;  // of each message
  std::size_t event_ = 0;
  std::vector<trace::LinkChanged> links_;  // of this instant, not yet told
  std::map<ServerId, const Step*> lastSteps_;
  std::map<std::pair<ServerId, std::string_view>, std::string_view> stored_;
  std::map<std::pair<ServerId, ServerId>, std::size_t> shapes_;  // of the last message on a link
  Narration out_;
};

}  // namespace

Narration narrate(const Record& record) { return Narrator(record).all(); }

}  // namespace raft::grade::story
