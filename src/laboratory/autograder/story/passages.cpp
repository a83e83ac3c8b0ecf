#include "autograder/story/passages.h"

#include <algorithm>
#include <format>
#include <map>
#include <span>

#include "autograder/clerks.h"
#include "autograder/story/changes.h"
#include "autograder/words.h"
#include "text/text.h"

namespace raft::autograder::story {

namespace {

constexpr std::uint32_t bodyColumns = 90;        // in the sentence of a step
constexpr std::uint32_t wholeBodyColumns = 200;  // in an action, and in the step with the finding
constexpr std::size_t maxListed = 3;             // commands, keys or kinds of messages

std::string shortList(std::vector<std::string> words) {
  if (words.size() > maxListed + 1) {
    const std::size_t more = words.size() - maxListed;
    words.erase(words.begin() + maxListed - 1, words.end() - 1);
    words.insert(words.end() - 1, std::format("{} more", more));
  }
  return text::andList(words);
}

// Distinguishes the lengths of lists, except of those that shortList() shortens.
std::string listPattern(const std::vector<std::string>& items) {
  return patternOf(std::min(items.size(), maxListed + 2));
}

// The step that broke the rule. A liveness rule is broken by no step.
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
      std::visit([&](const auto& what) { describe(what); }, record_.events[event_].what);
    }
    return std::move(out_);
  }

 private:
  Time now() const { return wholeMilliseconds(record_.events[event_].time); }

  void add(ServerId server, Action action, bool routine = false) {
    const std::string sentence = (server == 0 ? "" : nameOf(server) + " ") + action.words + ".";
    const ActionKind kind = action.kind;
    out_.passages.push_back({event_, now(), server, {std::move(action)}, kind, sentence, routine});
  }

  void describe(const Crash& crash) {
    const Step* last = std::exchange(lastSteps_[crash.server], nullptr);
    const bool isInside = last && last->linesBeforeCrash;
    add(crash.server, {ActionKind::Crashed,
                       isInside ? "crashes inside a step: " + crashPointText(*last) : "crashes"});
  }
  void describe(const Stop& stop) { add(stop.server, {ActionKind::Stopped, "is stopped"}); }
  void describe(const Resume& resume) { add(resume.server, {ActionKind::Resumed, "resumes"}); }

  void describe(const MessageLost& lost) {
    if (!hasLeft(lost.message)) return;
    const std::string_view why = lost.why == trace::Lost::LinkDown       ? ": the link is cut"
                                 : lost.why == trace::Lost::ReceiverDown ? ": the receiver is down"
                                                                         : "";
    const std::string words = std::format("The network loses {}{}", routeOf(lost.message), why);
    // A cut link or a crash is shown once, and not with each message that it loses.
    const Message& message = record_.messages[lost.message];
    const std::string pattern = patternOf(out_.labels[lost.message].name, message.from, message.to,
                                          static_cast<int>(lost.why));
    add(0, {ActionKind::Lost, words, lost.message, pattern},
        !why.empty() || out_.quiet[lost.message]);
  }
  // This is routine: the story mentions the copy when it arrives.
  void describe(const MessageCopied& copied) {
    if (!hasLeft(copied.message)) return;
    add(0, {ActionKind::Copied, "The network copies " + routeOf(copied.message), copied.message},
        true);
  }

  void describe(const NetworkChange& change) {
    if (const auto* partition = std::get_if<trace::Partitioned>(&change)) {
      return add(0, {ActionKind::Network, partitionText(*partition)});
    }
    const auto* link = std::get_if<trace::LinkChanged>(&change);
    if (!link) return add(0, {ActionKind::Network, "The network heals: all links work"});
    links_.push_back(*link);
    if (event_ + 1 < record_.events.size()) {
      const Event& next = record_.events[event_ + 1];
      const auto* more = std::get_if<NetworkChange>(&next.what);
      const bool isLink = more && std::holds_alternative<trace::LinkChanged>(*more);
      if (isLink && wholeMilliseconds(next.time) == now()) return;
    }
    add(0, {ActionKind::Network, linksText(std::exchange(links_, {}), record_.servers)});
  }

  void describe(const Step& step) {
    lastSteps_[step.server] = &step;
    Passage passage{event_, now(), step.server, {causeOf(step, wholeBodyColumns)}};
    std::vector<Action>& actions = passage.actions;
    const bool starts = step.cause == Step::Cause::Start || step.cause == Step::Cause::Restart;
    if (step.answer.done && !step.linesBeforeCrash && !starts) {
      const bool isMessage = step.cause == Step::Cause::Message;
      addChanges(step, isMessage ? record_.messages[step.message].from : 0, actions);
    }
    addLines(step, actions);
    const bool changes = std::ranges::min(actions, {}, &Action::kind).kind < ActionKind::Sent;
    const bool isNews = addSends(step, changes, actions);
    const bool isIdle = actions.size() == 1 && step.cause == Step::Cause::Time;
    const bool isWhole = step.answer.done && !step.linesBeforeCrash;
    if (isIdle && isWhole && step.answer.printed.empty()) return;
    const bool isCulprit = event_ == culprit_ && !(isIdle && isWhole);
    if (isCulprit) out_.culprit = out_.passages.size();
    passage.kind = std::ranges::min(actions, {}, &Action::kind).kind;
    passage.routine = !changes && !isNews && !starts && isWhole && !isCulprit;
    passage.sentence = sentenceOf(step, actions, isCulprit);
    if (step.cause == Step::Cause::Message) {
      arrived_[step.message] = true;
      if (changes || isCulprit) out_.quiet[step.message] = false;
    }
    if (step.cause == Step::Cause::Command) offered_ = std::max(offered_, step.message);
    for (const std::string& line : step.answer.printed) {
      const std::string shown = excerpt(line, wholeBodyColumns);
      actions.push_back({ActionKind::Printed, "prints: " + shown, {}, withoutDigits(shown)});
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
    return std::format("{} from {} to {}", out_.labels[id].name, nameOf(message.from),
                       nameOf(message.to));
  }

  std::string contentOf(std::uint64_t id, std::uint32_t columns) const {
    return story::contentOf(record_.lineOf(record_.messages[id]), out_.labels[id], columns);
  }

  std::string messagePattern(std::uint64_t id) const {
    return contentPatternOf(record_.lineOf(record_.messages[id]), out_.labels[id],
                            wholeBodyColumns);
  }

  std::string commandOf(std::uint64_t id) const {
    return record_.isCommand(id) ? excerpt(record_.commands[id - 1], 32)
                                 : std::format("command {}", id);
  }
  std::string callOf(std::uint64_t id) const {
    return record_.isCommand(id) ? excerpt(textOf(clerkCallOf(record_.commands[id - 1])), 48)
                                 : commandOf(id);
  }
  std::string readOf(std::uint64_t id) const {
    return std::format("read {} of {}", id - firstReadId + 1,
                       excerpt(record_.reads[id - firstReadId], 32));
  }

  Action causeOf(const Step& step, std::uint32_t columns) const {
    switch (step.cause) {
      case Step::Cause::Start: return {ActionKind::Started, "starts"};
      case Step::Cause::Restart:
        return {ActionKind::Restarted,
                "restarts" + (step.linesBeforeCrash ? "" : stateText(step.after))};
      case Step::Cause::Time: return {ActionKind::Woken, "is woken"};
      case Step::Cause::Command:
        if (record_.parts.hasClerks())
          return {ActionKind::Command, "begins " + callOf(step.message), {}, callOf(step.message)};
        return {ActionKind::Command,
                std::format("is offered {}{}", commandOf(step.message),
                            step.message <= offered_ ? " again, as a retry" : ""),
                {},
                patternOf(withoutDigits(commandOf(step.message)), step.message <= offered_)};
      case Step::Cause::Read: return {ActionKind::Command, "is asked for " + readOf(step.message)};
      case Step::Cause::Message: break;
    }
    const Message& message = record_.messages[step.message];
    const bool isCopy = arrived_[step.message];
    const bool isLate = now() - message.sent > record_.timeout / 6;
    return {ActionKind::Received,
            std::format("receives {}{} from {}{}{}", isCopy ? "a copy of " : "",
                        out_.labels[step.message].name, nameOf(message.from),
                        contentOf(step.message, columns),
                        isLate ? ", sent at " + timeText(message.sent) : ""),
            step.message, patternOf(isCopy, isLate, message.from, messagePattern(step.message))};
  }

  Action answerOf(const ReplyLine& reply) const {
    if (record_.parts.hasClerks()) {
      const std::string result = reply.value ? " with " + text::quoted(*reply.value) : "";
      return {ActionKind::Replied, "ends " + callOf(reply.id) + result, {}, callOf(reply.id)};
    }
    return {ActionKind::Replied, std::format("answers {} with {}", readOf(reply.id),
                                             excerpt(reply.value.value_or("no value"), 32))};
  }

  // Adds the step's lines except its sends. A store that changes no value is left out.
  void addLines(const Step& step, std::vector<Action>& actions) {
    std::vector<std::string> keys;
    std::vector<std::string> applied;
    std::vector<std::string> confirmed;
    for (const Line& line : step.effectiveLines()) {
      if (const auto* store = std::get_if<StoreLine>(&line)) {
        for (const auto& [key, value] : store->set) {
          if (std::exchange(stored_[{step.server, key}], value) == value) continue;
          keys.push_back("`" + excerpt(key, 24) + "`");
        }
      } else if (const auto* entry = std::get_if<AppliedLine>(&line)) {
        applied.push_back(std::format("{} at index {}", excerpt(entry->command, 32), entry->index));
      } else if (const auto* reply = std::get_if<ReplyLine>(&line)) {
        const bool hasResult = record_.isRead(reply->id) || record_.parts.hasClerks();
        hasResult ? actions.push_back(answerOf(*reply)) : confirmed.push_back(commandOf(reply->id));
      } else if (const auto* restored = std::get_if<RestoredLine>(&line)) {
        actions.push_back({ActionKind::Snapshot,
                           std::format("restores its state up to index {}", restored->index),
                           {},
                           "restores"});
      }
    }
    for (const AppliedText& each : appliedIn(step)) {
      const bool isNoOp = each.command.empty() || each.command == "null";
      if (each.isString || isNoOp || step.linesBeforeCrash) continue;
      applied.push_back(std::format("{} at index {}", excerpt(each.command, 32), each.index));
    }
    std::ranges::sort(keys);
    keys.erase(std::ranges::unique(keys).begin(), keys.end());
    if (!keys.empty())
      actions.push_back({ActionKind::Stored,
                         "stores " + shortList(keys),
                         {},
                         withoutDigits(text::joined(keys, "\n"))});
    if (!applied.empty())
      actions.push_back(
          {ActionKind::Applied, "applies " + shortList(applied), {}, listPattern(applied)});
    if (!confirmed.empty())
      actions.push_back(
          {ActionKind::Replied, "confirms " + shortList(confirmed), {}, listPattern(confirmed)});
  }

  // Returns whether one of the messages says something new.
  bool addSends(const Step& step, bool changes, std::vector<Action>& actions) {
    bool isNews = false;
    for (const std::uint64_t id : sentBy(step)) {
      const SendLine& line = record_.lineOf(record_.messages[id]);
      const Label& label = out_.labels[id];
      bool isUsual = std::exchange(shapes_[{step.server, line.to}], label.shape) == label.shape;
      if (const Rpc* rpc = rpcOf(line)) {
        isUsual = rpc->kind == Rpc::Kind::AppendEntries
                      ? rpc->entries.empty()
                      : rpc->kind == Rpc::Kind::AppendResponse && rpc->accepted;
      }
      out_.quiet[id] = isUsual && !changes;
      isNews = isNews || !isUsual;
      actions.push_back({ActionKind::Sent,
                         std::format("sends {} to {}{}", label.name, nameOf(line.to),
                                     contentOf(id, wholeBodyColumns)),
                         id, patternOf(line.to, messagePattern(id))});
    }
    return isNews;
  }

  // "sends RequestVote to n2 and n3". The content of a single message is added if `inFull`.
  std::string sendsOf(const std::vector<std::uint64_t>& sent, bool inFull) const {
    std::map<std::string_view, ServerSet> receivers;
    for (const std::uint64_t id : sent) {
      receivers[out_.labels[id].name].insert(record_.messages[id].to);
    }
    std::vector<std::string> parts;
    parts.reserve(receivers.size());
    for (const auto& [name, to] : receivers) {
      parts.push_back(std::format("{} to {}", name, namesOf(to)));
    }
    if (inFull && sent.size() == 1) {
      parts[0] += contentOf(sent[0], bodyColumns);
    }
    return "sends " + shortList(parts);
  }

  std::string sentenceOf(const Step& step, std::span<const Action> actions, bool isCulprit) const {
    std::vector<std::string> clauses;
    for (const Action& action : actions.subspan(1)) {
      // Stores explain something only in a run with a crash.
      const bool isDescribed =
          action.kind != ActionKind::Stored || hasCrash_ || actions.size() == 2;
      if (action.kind != ActionKind::Sent && isDescribed) clauses.push_back(action.words);
    }
    const std::vector<std::uint64_t> sent = sentBy(step);
    if (!sent.empty()) clauses.push_back(sendsOf(sent, isCulprit || clauses.empty()));
    if (!step.answer.done) clauses.emplace_back("does not finish this step");
    const std::string name = nameOf(step.server);
    if (step.cause == Step::Cause::Time && !clauses.empty() && !isCulprit && step.answer.done) {
      return std::format("{} {}.", name, text::andList(clauses));
    }
    const std::string cause = isCulprit ? actions[0].words : causeOf(step, bodyColumns).words;
    return clauses.empty() ? std::format("{} {}.", name, cause)
                           : std::format("{} {}. It {}.", name, cause, text::andList(clauses));
  }

  const Record& record_;
  std::optional<std::size_t> culprit_;
  bool hasCrash_;
  std::vector<bool> arrived_;  // by message
  std::size_t event_ = 0;
  std::uint64_t offered_ = 0;              // the highest id of a command so far
  std::vector<trace::LinkChanged> links_;  // this instant's changes, not yet described
  std::map<ServerId, const Step*> lastSteps_;
  std::map<std::pair<ServerId, std::string_view>, std::string_view> stored_;
  std::map<std::pair<ServerId, ServerId>, std::size_t> shapes_;  // each link's last message
  Narration out_;
};

}  // namespace

Narration narrate(const Record& record) { return Narrator(record).all(); }

}  // namespace raft::autograder::story
