#include "trace/sentence.h"

#include "trace/opening.h"
#include "trace/words.h"

namespace raft::trace {

namespace {

// The values that sentences name beside a fact's fields.
struct Beside {
  const Phrase& say;
  const Names& names = say.names();

  template <class Kind>
  Texts operator()(const Kind& f) const {
    if constexpr (requires { f.first + 1 == f.last; }) {
      return range(f.first.value, f.last.value);
    } else if constexpr (requires { f.client; }) {
      return {{"task", f.request == 0 ? "request for a session" : say("command %", f.request)}};
    } else if constexpr (requires { f.entries.begin(); }) {
      return {{"entries", entriesInFull(f.first, f.entries)}};
    } else {
      return {};
    }
  }
  Texts range(std::uint64_t first, std::uint64_t last) const {
    const std::uint64_t count = last - first + 1;
    const auto named = [&](const char* one, const char* many) {
      if (count == 1) return one + (" " + text(first));
      return many + (" " + text(first)) + (count == 2 ? " and " : " to ") + text(last);
    };
    return {{"count", text(count)},
            {"entries", named("entry", "entries")},
            {"indexes", named("index", "indexes")},
            {"reads", named("read", "reads")}};
  }
  Texts operator()(const CommitAdvanced& f) const {
    return range(f.before.value + 1, f.after.value);
  }
  Texts operator()(const HeartbeatsSent& f) const { return {{"count", text(f.to.size())}}; }
  Texts operator()(const SnapshotSent& f) const {
    return {{"isWhole", yes(f.done && f.offset == 0)}, {"end", text(f.offset + f.bytes)}};
  }
  Texts operator()(const WriteAsked& f) const {
    std::string parts;
    const auto add = [&](const std::string& next) { parts += (parts.empty() ? "" : ", ") + next; };
    if (f.termChanged || f.again) add("its term");
    if (f.voteChanged || f.again) add("its vote");
    if (f.snapshot != Index{0}) add(say("its snapshot up to index %", f.snapshot));
    if (f.from != Index{0}) {
      add(f.entries == 0 ? say("the end of its log before index %", f.from)
                         : say("% entr{y|ies} from index %", f.entries, f.from));
    }
    return {{"parts", parts}};
  }
  Texts operator()(const ConfigurationUsed& f) const {
    return {{"isJoint", yes(f.after.isJoint())}};
  }
  Texts operator()(const MembershipChange& f) const { return {{"wish", wishText(f.wish, names)}}; }
  Texts operator()(const LinkChanged& f) const {
    constexpr std::uint32_t half = 500'000'000;  // of a billion messages
    const Link& now = f.after;
    std::string quality = "latency " + text(now.latencyMin);
    if (now.latencyMax != now.latencyMin) quality += " to " + text(now.latencyMax);
    if (now.quantiles) quality += " (half up to " + text(latencyAt(*now.quantiles, half)) + ")";
    if (now.lossPerMillion != 0) quality += ", " + percent(now.lossPerMillion) + " lost";
    if (now.duplicatePerMillion != 0) {
      quality += ", " + percent(now.duplicatePerMillion) + " duplicated";
    }
    if (now.bitsPerSecond) quality += ", " + bandwidthText(*now.bitsPerSecond);
    return {{"isCut", yes(f.before.up && !now.up)},
            {"isMended", yes(!f.before.up && now.up)},
            {"quality", quality}};
  }
  Texts operator()(const ClockDrifts& f) const {
    const std::int64_t drift = f.perMillion;
    return {{"isFast", yes(drift > 0)},
            {"drift", percent(static_cast<std::uint64_t>(drift > 0 ? drift : -drift))}};
  }
  Texts operator()(const Replied& f) const {
    return {{"entry", entryText(f.index, f.entry.term) + " (" + entryMeaning(f.entry) + ")"},
            {"reply", f.reply.bytes().empty() ? "an empty reply" : commandText(f.reply, 80)}};
  }
  // "As expected, this never holds: B is leader": the text says "at no time: B is leader".
  Texts operator()(const Expected& f) const {
    constexpr std::pair<std::string_view, const char*> watches[] = {{neverMark, "never"},
                                                                    {alwaysMark, "always"}};
    for (const auto& [said, watch] : watches) {
      if (!f.text.starts_with(said)) continue;
      return {{"watch", watch}, {"text", f.text.substr(said.size())}};
    }
    return {{"watch", ""}};
  }
  Texts operator()(const Said& f) const { return {{"text", withoutControls(f.text)}}; }
};

}  // namespace

std::string inWords(std::string_view pattern, const Fact& fact, const Phrase& say,
                    std::vector<Phrase::Fields> fields) {
  const Texts beside = fact.what.visit(Beside{say});
  const Moment moment{.server = fact.server, .currentTerm = fact.term};
  fields.insert(fields.end(), {beside, fieldsOf(fact.what), moment});
  return say.of(pattern, fields);
}

std::string predicate(const Fact& fact, const Names& names, bool many) {
  return inWords(wordsFor(fact.what).deed, fact, Phrase(names, many));
}

std::string withSubject(const std::string& subject, const std::string& predicate) {
  return subject + (predicate.starts_with('\'') ? "" : " ") + predicate;
}

std::string deed(const Fact& fact, const Names& names) {
  const std::string what = predicate(fact, names);
  return fact.server == ServerId{0} ? what : withSubject(names.of(fact.server), what);
}

std::string sentence(const Fact& fact, const Names& names) {
  const std::string what = deed(fact, names);
  if (fact.reason.empty()) return what;
  // If the expectation holds, the reason may be whole sentences.
  const auto* expected = fact.as<Expected>();
  return what + (expected && expected->holds ? ". " : ": ") + fact.reason;
}

}  // namespace raft::trace
