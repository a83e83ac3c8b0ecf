// The checker decides whether the history is wrong. The diagnosis only explains it. Each write has
// a value of its own, such as [7], so a value that is read tells which writes have made it.
#include "autograder/judge/service.h"

#include <algorithm>
#include <format>
#include <ranges>

#include "autograder/clerks.h"
#include "autograder/judge/rules.h"
#include "autograder/words.h"
#include "linear/objects.h"

namespace raft::autograder {
namespace {

// `place` tells calls apart that end in one step.
linear::Operation operationOf(const ClerkCall& call, std::uint32_t place, std::uint32_t places,
                              linear::Values& values) {
  using enum linear::Function;
  linear::Operation out = {.process = place,
                           .function = call.reads()              ? Read
                                       : call.method == "Append" ? Append
                                                                 : Write,
                           .call = static_cast<std::uint32_t>(call.begin * (places + 1))};
  if (call.end && (call.isConfirmed() || call.isRefused())) {
    out.outcome = call.isRefused() ? linear::Outcome::Mismatch : linear::Outcome::Ok;
    out.response = static_cast<std::uint32_t>(*call.end * (places + 1)) + place + 1;
  }
  (call.reads() ? out.result : out.argument) = values.string(call.value);
  if (call.version)
    (call.reads() ? out.version : out.expected) = values.atom(std::to_string(*call.version));
  return out;
}

bool areLinearizable(const std::vector<ClerkCall>& calls, Parts::Clerks clerks) {
  linear::Values values;
  linear::Part part;
  const auto places = static_cast<std::uint32_t>(calls.size());
  for (std::uint32_t place = 0; place < places; ++place) {
    const ClerkCall& call = calls[place];
    if (call.end || !call.reads()) part.push_back(operationOf(call, place, places, values));
  }
  using enum linear::ObjectKind;
  linear::ObjectTraits traits =
      linear::traitsOf(clerks == Parts::Clerks::Versions ? Versioned : KeyValue, part, values);
  traits.initial = values.string("");
  const auto model = linear::modelOf(traits, part, values);
  return linear::linearize(linear::intervalsOf(part), *model).verdict !=
         linear::Verdict::NotLinearizable;
}

// What the server did whose message ended a call.
struct Answerer {
  ServerId server = 0;    // 0: the call has ended without a message
  bool isAtOnce = false;  // it answered in the step in which it got the request
  bool isDeposed = false;
  bool hasLoadedSnapshot = false;
};

bool storesSnapshot(const Step& step) {
  return std::ranges::any_of(step.effectiveLines(), [](const Line& line) {
    const auto* store = std::get_if<StoreLine>(&line);
    return store && store->set.contains("snapshot");
  });
}

const Message* messageTo(const Record& record, const Step& step) {
  return step.cause == Step::Cause::Message ? &record.messages[step.message] : nullptr;
}

// Only a snapshot that it has loaded after the event `since` counts.
Answerer answererOf(const Record& record, const ClerkCall& call, std::size_t since = 0) {
  const Message* answer =
      messageTo(record, std::get<Step>(record.events[call.end.value_or(call.begin)].what));
  if (!answer) return {};
  const Step& answering = record.stepOf(*answer);
  const Message* cause = messageTo(record, answering);
  Answerer out = {.server = answer->from,
                  .isAtOnce = cause && cause->from == clerksNodeOf(record),
                  .isDeposed = answering.after.role != RoleName::Leader};
  bool hasSnapshot = false;
  for (std::size_t i = 0; i <= answer->step; ++i) {
    const auto* step = std::get_if<Step>(&record.events[i].what);
    if (!step) continue;
    out.isDeposed |=
        step->after.role == RoleName::Leader && step->after.term > answering.after.term;
    if (step->server != out.server || i < since) continue;
    const Message* message = messageTo(record, *step);
    const bool installs =
        message && record.lineOf(*message).isNamedSnapshot && storesSnapshot(*step);
    out.hasLoadedSnapshot |= installs || (hasSnapshot && step->cause == Step::Cause::Restart);
    hasSnapshot |= storesSnapshot(*step);
  }
  return out;
}

bool shows(const ClerkCall& read, const ClerkCall& write) {
  return read.reads() && read.end && !write.reads() && read.value.contains(write.value);
}

// ErrMaybe fits any history, so it could hide any write that is lost.
bool doubtsWithoutCause(const Record& record, const ClerkCall& call) {
  if (call.error != "ErrMaybe") return false;
  std::size_t requests = 0;
  for (std::size_t i = 0; i <= call.end.value_or(call.begin); ++i) {
    const auto* step = std::get_if<Step>(&record.events[i].what);
    if (!step) return false;  // a fault
    if (i >= call.begin && step->server == clerksNodeOf(record)) requests += step->sent.size();
  }
  const Answerer answerer = answererOf(record, call);
  return requests <= 1 && (!answerer.isDeposed || answerer.isAtOnce);
}

// Why the history of a key is not linearizable once `last` has returned.
class Diagnosis {
 public:
  Diagnosis(const Record& record, const std::vector<ClerkCall>& calls, const ClerkCall& last,
            Time time)
      : record_(record), calls_(calls), last_(last), time_(time) {}

  Finding finding() const {
    return refusedButDone()
        .or_else([&] { return appliedTwice(); })
        .or_else([&] { return lacksWrite(); })
        .value_or(fitsNoOrder());
  }

 private:
  Finding say(const Rule& rule, const std::string& rest, Advice advice) const {
    std::string result = last_.reads() ? text::quoted(last_.value) : last_.error;
    if (last_.reads() && last_.version) result += std::format(" with version {}", *last_.version);
    const ServerId server = answererOf(record_, last_).server;
    ServerSet involved = {clerksNodeOf(record_)};
    if (server != 0) involved.insert(server);
    return findingOf(rule, time_, involved,
                     std::format("{} returned {}{}", textOf(last_), result, rest),
                     std::move(advice));
  }

  Finding forAnotherEntry(const std::string& rest, const ClerkCall& call) const {
    return say(
        rule::reply,
        std::format(
            "{} {} had lost its leadership when it answered {}: a reply for another's entry.", rest,
            answererOf(record_, call).server, textOf(call)),
        "A new leader may put another entry at the index that Start has returned. Before you "
        "reply, check that the applied entry is this request's, by an id that no other server "
        "and no restart repeats.");
  }

  std::optional<Finding> refusedButDone() const {
    for (const ClerkCall& write : calls_) {
      const auto showsIt = [&](const ClerkCall& read) { return shows(read, write); };
      if (!write.isRefused() || std::ranges::none_of(calls_, showsIt)) continue;
      return say(rule::once,
                 &write == &last_
                     ? ", but a Get has seen its value."
                     : std::format(", although {} had returned {}.", textOf(write), write.error),
                 maybeAdvice);
    }
    return {};
  }

  Finding twice(const ClerkCall& write) const {
    const std::string rest = std::format(", so {} was applied twice.", textOf(write));
    const Answerer answerer = answererOf(record_, last_, write.begin);
    if (!answerer.hasLoadedSnapshot) {
      return say(rule::once, rest,
                 "A clerk retries when a reply is lost, so a request may be in the log twice. Each "
                 "server keeps a table with each clerk's latest request, and checks it when it "
                 "applies an entry.");
    }
    return say(
        rule::once, std::format("{} {} had loaded a snapshot in between.", rest, answerer.server),
        "A snapshot without the table of clients forgets which requests are applied. Save that "
        "table in each snapshot, and restore it with the values.");
  }

  std::optional<Finding> appliedTwice() const {
    for (const ClerkCall& write : calls_) {
      if (shows(last_, write) && last_.value.find(write.value) != last_.value.rfind(write.value))
        return twice(write);
    }
    return {};
  }

  // The event by which it had certainly taken effect.
  std::size_t doneAt(const ClerkCall& write) const {
    std::size_t done = write.end.value_or(SIZE_MAX);
    for (const ClerkCall& read : calls_) {
      if (shows(read, write)) done = std::min(done, read.end.value_or(done));
    }
    return done;
  }

  std::optional<Finding> lacksWrite() const {
    if (!last_.reads()) return {};
    const auto base = std::ranges::find_if(
        calls_, [&](const ClerkCall& each) { return each.method == "Put" && shows(last_, each); });
    for (const ClerkCall& write : std::views::reverse(calls_)) {
      const bool isDue = !write.reads() && write.isConfirmed() && write.end < last_.begin;
      if (!isDue || shows(last_, write)) continue;
      if (base != calls_.end() && doneAt(*base) > write.begin) continue;
      const bool isRepeated = base != calls_.end() && !base->version && base->end > write.begin;
      return isRepeated ? twice(*base) : whyLacking(write);
    }
    return {};
  }

  Finding whyLacking(const ClerkCall& write) const {
    const std::string rest = std::format(", although {} had returned before.", textOf(write));
    const Answerer reader = answererOf(record_, last_, write.begin);
    const Answerer writer = answererOf(record_, write);
    if (reader.isAtOnce) {
      return say(
          rule::freshRead,
          std::format("{} {} answered without asking the others: a stale read.", rest,
                      reader.server),
          "A server that believes it leads may be deposed, or not yet have applied all entries. "
          "Put each Get into the log, and answer when it is applied.");
    }
    if (reader.isDeposed) return forAnotherEntry(rest, last_);
    if (writer.isDeposed && !writer.isAtOnce) return forAnotherEntry(rest, write);
    if (reader.hasLoadedSnapshot) {
      return say(rule::snapshot,
                 std::format("{} {} had been given a snapshot in between.", rest, reader.server),
                 "Restore all values from the stored snapshot at a start, and from each that Raft "
                 "sends on applyCh.");
    }
    if (writer.isAtOnce) {
      return say(rule::reply,
                 std::format("{} {} had confirmed that write without waiting for a commit.", rest,
                             writer.server),
                 "Reply only when the entry arrives on applyCh, unless this very request is "
                 "applied already.");
    }
    return say(rule::reply, rest + " That write is lost.",
               "Only a retry may be skipped: each clerk needs an id of its own, and each of its "
               "requests a new number. A Get returns the value from when its entry is applied.");
  }

  Finding fitsNoOrder() const {
    const std::string rest = ", which fits no order of the clerks' calls.";
    const Answerer answerer = answererOf(record_, last_);
    if (answerer.isDeposed && !answerer.isAtOnce) return forAnotherEntry(rest, last_);
    if (answerer.hasLoadedSnapshot) {
      return say(rule::snapshot,
                 std::format("{} {} had been given a snapshot.", rest, answerer.server),
                 "A snapshot has all that the applied entries have changed. Restore it at a start, "
                 "and whenever Raft sends one on applyCh.");
    }
    if (last_.isRefused()) return say(rule::once, rest, maybeAdvice);
    return say(
        rule::freshRead, rest,
        "All servers apply each committed entry once, and in order. A reply has the result of "
        "its own entry.");
  }

  static constexpr const char* maybeAdvice =
      "A Put fails only if the key has another version. After a retry, the first try may have made "
      "that version, so the clerk returns ErrMaybe: also if that try ended with ErrWrongLeader.";

  const Record& record_;
  const std::vector<ClerkCall>& calls_;
  const ClerkCall& last_;
  Time time_;
};

}  // namespace

std::optional<Finding> judgeClerks(const Record& record, std::size_t event) {
  const auto* step = std::get_if<Step>(&record.events[event].what);
  const auto isReply = [](const Line& line) { return std::holds_alternative<ReplyLine>(line); };
  if (!step || std::ranges::none_of(step->effectiveLines(), isReply)) return {};
  const std::vector<ClerkCall> all = clerkCallsIn(record, event + 1);
  for (const ClerkCall& ended : all) {
    if (ended.end != event) continue;
    std::vector<ClerkCall> calls = all;
    std::erase_if(calls, [&](const ClerkCall& each) { return each.key != ended.key; });
    if (doubtsWithoutCause(record, ended)) {
      return findingOf(
          rule::answers, record.events[event].time, {clerksNodeOf(record)},
          textOf(ended) + " returned ErrMaybe without a retry, although nothing had failed.",
          "ErrMaybe is for a retry that gets ErrVersion. A first try has its own result.");
    }
    if (areLinearizable(calls, record.parts.clerks)) continue;
    const auto last = std::ranges::find(calls, ended.begin, &ClerkCall::begin);
    return Diagnosis(record, calls, *last, record.events[event].time).finding();
  }
  return {};
}

}  // namespace raft::autograder
