// Conditions as sentences.
#include <algorithm>

#include "scenario/language/phrase.h"
#include "scenario/language/vocabulary.h"

namespace raft::scenario {
namespace {

class ConditionPhrase : public Phrase {
 public:
  using Phrase::Phrase;

  ParsedSentence condition() {
    What what = wholePhrase();
    for (const auto kind : {&ConditionPhrase::aboutMajority, &ConditionPhrase::progressOfCommand,
                            &ConditionPhrase::aboutClient, &ConditionPhrase::aboutRead,
                            &ConditionPhrase::aboutRequest, &ConditionPhrase::aboutValue,
                            &ConditionPhrase::aboutServers}) {
      if (!what && wrong_.empty()) what = (this->*kind)();
    }
    if (!atEnd()) fail("expected nothing after '{}', not {}", before(), next());
    if (wrong_.empty()) wrong_ = misfit_;
    if (!wrong_.empty()) return {{{}, wrong_}, lacksACommandAlone_};
    return {{Condition{
        .at = {}, .text = std::string(text()), .what = std::move(*what), .negated = negated_}}};
  }

 private:
  using What = std::optional<Condition::What>;  // nothing: it is another kind of sentence

  What wholePhrase() {  // "there is a leader"
    for (const vocabulary::WholePhrase& phrase : vocabulary::wholePhrases()) {
      if (std::ranges::none_of(phrase.words, [&](auto words) { return accept(words); })) continue;
      negated_ = phrase.negated;
      return phrase.what;
    }
    if (!accept("the logs of")) return std::nullopt;
    const std::string named = next();
    Who whose = servers();
    const Target& first = whose.targets[0];
    if (whose.targets.size() == 1 && !meansSeveral(first) && first.kind != Target::Kind::Named) {
      return fail("expected two servers or more after 'the logs of', not {}", named);
    }
    negated_ = acceptAny({"do not agree", "are not the same"});
    if (negated_ || acceptAny({"agree", "are the same"})) return LogsAgree{std::move(whose)};
    return fail("expected 'agree' or 'do not agree' after the servers, not {}", next());
  }

  What aboutMajority() {  // "a majority has SetX=10"
    const bool none = accept("no majority");
    if (!none && !acceptAny({"a majority", "the majority"})) return std::nullopt;
    negated_ = none || acceptAny({"does not have", "do not have", "has no", "has not"});
    if ((negated_ && !none) || acceptAny({"has", "have"})) {
      return MajorityHas{entryOrCommand(takeRest())};
    }
    return fail("expected 'has' and an entry or a command after 'a majority', not {}", next());
  }

  What progressOfCommand() {  // "SetX=10 is committed on A"
    const std::size_t start = position();
    for (; !atEnd(); take()) {
      const std::size_t skip = peek(1) == "not" ? 2 : 1;
      const std::string_view stage = peek(skip);
      if (peek() != "is" && peek() != "are") continue;
      if (stage != "committed" && stage != "applied") continue;
      const std::string_view what = before();
      const EntryPattern thing = entryOrCommand(what);
      negated_ = skip == 2;
      for (std::size_t i = 0; i <= skip; ++i) take();
      std::uint32_t times = 0;  // "SetX=10 is applied once"
      if (stage == "applied") times = accept("once") ? 1 : accept("twice") ? 2 : 0;
      if (times != 0 && !thing.command) {
        return fail(
            "expected a command before 'is applied', such as SetX=10, not '{}': each server "
            "applies an entry once",
            what);
      }
      Who where{.each = Who::Each::Any};
      if (accept("everywhere")) {
        where = everybody;
      } else if (acceptAny({"on", "by", "at"})) {
        where = servers();
      } else {
        acceptAny({"somewhere", "anywhere"});
      }
      if (times != 0) return CarriedOut{where, thing, times};
      return HasThing{where, stage == "committed" ? Stage::Committed : Stage::Applied, thing};
    }
    backTo(start);
    return std::nullopt;
  }

  What aboutClient() {  // "client 1 is done"
    if (!accept("client")) return std::nullopt;
    const std::string_view name = take();
    const std::uint64_t number = parseCount(name).value_or(0);
    if (cast_.clients == 0) return fail("there is no client '{}': this cluster has none", name);
    if (number == 0 || number > cast_.clients) {
      return fail("there is no client '{}'; expected a number from 1 to {}", name, cast_.clients);
    }
    negated_ = accept("is not done");
    if (negated_ || accept("is done")) return ClientIsDone{static_cast<std::uint32_t>(number)};
    return fail("expected 'is done' or 'is not done' after the client, not {}", next());
  }

  What aboutRead() {  // "the read returned 10"
    using Outcome = ReadReturned::Outcome;
    if (!accept("the read")) return std::nullopt;
    if (accept("is answered")) return ReadReturned{.outcome = Outcome::Answered};
    if (accept("is not answered")) return ReadReturned{.outcome = Outcome::Unanswered};
    negated_ = accept("did not return");
    if ((!negated_ && !accept("returned")) || atEnd()) {
      return fail(
          "expected 'returned' or 'did not return' and a value, 'is answered' or 'is not answered' "
          "after 'the read', not {}",
          next());
    }
    return ReadReturned{.value = valueIn(takeRest())};
  }
  static std::optional<std::string> valueIn(std::string_view text) {
    return text == "nothing" ? std::nullopt : std::optional(std::string(text));
  }

  What aboutRequest() {  // "the transfer is refused", "the membership change is not aborted"
    const auto* kind = word(vocabulary::requestKinds);
    if (!kind) return std::nullopt;
    const std::string_view subject = vocabulary::rowFor(vocabulary::requestKinds, kind->means).one;
    std::vector<std::string> words;  // without older synonyms
    for (const auto& each : vocabulary::requests) {
      const bool isFirst = &each == &vocabulary::rowFor(vocabulary::requests, each.means);
      if (isFirst) words.emplace_back(each.one);
    }
    if (!accept("is")) {
      return fail("expected 'is' after '{}', then {}, not {}", subject, orList(words), next());
    }
    negated_ = accept("not");
    if (atEnd()) return fail("expected {} after '{} is'", orList(words), subject);
    const std::string_view said = takeRest();
    for (const auto& each : vocabulary::requests) {
      if (said == each.one) return RequestIs{kind->means, each.means};
    }
    return fail("{} is never '{}'{}", subject, said, suggestion(said, words, orList(words)));
  }

  What aboutValue() {  // "x is 10 on A"
    if (peek() == "there" || peek(1) != "is") return std::nullopt;
    const std::size_t start = position();
    const std::string key(take());
    take();
    const bool denied = acceptAny({"not yet", "no longer", "not"});
    const std::string_view said = rest();
    const auto everywhere = [&] { return peek() == "everywhere" && peek(1).empty(); };
    while (!atEnd() && peek() != "on" && !everywhere()) take();
    const std::string_view value = trimmed(said.substr(0, said.size() - rest().size()));
    if (atEnd() || value.empty()) {  // it says of whom it speaks, or it is about servers
      backTo(start);
      return std::nullopt;
    }
    if (!cast_.commands.hasKey(key) && !cast_.commands.keyInOtherCase(key)) {
      return fail(unheardOfKey(key));
    }
    negated_ = denied;
    const Who where = take() == "on" ? servers() : everybody;
    return ValueIs{where, key, valueIn(value)};
  }

  What aboutServers() {
    const std::string_view first = peek();
    if (atEnd()) return fail("a condition is missing here: expected {}", examples);
    const bool isNoName =
        first == "there" || first == "entry" || first == "no" || parseCount(first);
    Who whom = servers();
    if (atEnd()) {
      const bool isNone = wrong_.empty() || isNoName || !text().contains(' ');
      if (isNone) wrong_ = filled("'{}' is not {}", text(), examples);
      return std::nullopt;
    }
    if (acceptAny({"is", "are"})) return being(std::move(whom));
    if (acceptAny({"has", "have"})) return having(std::move(whom));
    negated_ = acceptAny({"does not", "do not"});
    if (negated_ && accept("have")) return having(std::move(whom));
    if ((!negated_ && accept("follows")) || accept("follow")) {
      return Follows{std::move(whom), targetOrNobody("one server is followed")};
    }
    return happening(std::move(whom));
  }
  static constexpr const char* examples =
      "a condition, such as 'A is leader', 'entry 1 is committed' or 'B votes for A'";

  What being(Who who) {
    negated_ = accept("not");
    if (accept("in term")) return InTerm{std::move(who), term()};
    if (accept("in the same term")) {
      const bool isNamed = who.each == Who::Each::All && who.targets[0].kind == Target::Kind::Named;
      if (plural(who) || isNamed) return InSameTerm{std::move(who)};
      return fail("'{}' compares servers: expected several, such as 'A and B' or 'all'", text());
    }
    if (const auto* state = word(vocabulary::states)) return HasState{std::move(who), state->means};
    const std::size_t before = position();
    const bool no = accept("no");  // "A is no member"
    if (!no) acceptAny({"a", "the"});
    if (const auto* standing = word(vocabulary::standings)) {
      negated_ = negated_ || no;
      return Standing{std::move(who), standing->means};
    }
    if (no) return fail("expected 'voter', 'learner' or 'member' after 'no', not {}", next());
    backTo(before);
    HasRole out{std::move(who), role()};
    if (acceptAny({"in term", "of term"})) out.term = term();
    return out;
  }

  What having(Who who) {
    negated_ = acceptAny({"no", "not"}) || negated_;
    if (accept("voted for"))
      return VotedFor{std::move(who), targetOrNobody("a vote goes to one server")};
    if (accept("voted")) {
      if (!atEnd()) return fail("expected 'for' after 'voted', not {}", next());
      negated_ = !negated_;  // "A has not voted" is "A has voted for nobody"
      return VotedFor{std::move(who)};
    }
    if (peek() == "committed" || peek() == "applied") {
      return fail("expected an entry or a command after 'has', not {}", next());
    }
    const std::size_t start = position();
    acceptAny({"a", "the"});
    if (acceptAny({"snapshot", "snapshots"})) {
      if (!accept("up to")) return HasSnapshot{std::move(who)};
      acceptAny({"entry", "index"});
      const std::uint64_t index = parseCount(peek()).value_or(0);
      if (index == 0) return fail("expected an index after 'up to', 1 or more, not {}", next());
      take();
      return HasSnapshot{std::move(who), Index(index)};
    }
    backTo(start);
    return HasThing{std::move(who), Stage::InLog, entryOrCommand(takeRest())};
  }

  What happening(Who whose) {  // "A times out"
    using vocabulary::Object;
    const auto verb = std::ranges::find_if(vocabulary::events, [&](const auto& each) {
      return (!negated_ && accept(each.one)) || accept(each.many);
    });
    if (verb == std::end(vocabulary::events)) {
      return fail("'{}' is not a verb of conditions", peek());
    }
    Happens out{.who = std::move(whose), .verb = verb->means};
    switch (verb->object) {
      case Object::Nothing: break;
      case Object::Role: out.role = role(); break;
      case Object::Successor:
        if (!accept("to")) break;
        [[fallthrough]];
      case Object::Server: out.other = servers(""); break;
      case Object::Message: {
        acceptAny({"a", "an", "the", "its", "their"});
        const auto* message = word(vocabulary::messages);
        if (!message) {
          std::vector<std::string> kinds;
          for (const auto& each : vocabulary::messages) kinds.emplace_back(each.one);
          return fail("there is no message '{}': expected {}", peek(), orList(kinds));
        }
        out.message = message->means;
        const bool sends = out.verb == Happens::Verb::Sends;
        if (sends ? accept("to") : acceptAny({"from", "of"})) out.other = servers("");
        break;
      }
      case Object::Snapshot:
        acceptAny({"a", "the"});
        if (acceptAny({"snapshot", "snapshots"})) break;
        return fail("expected 'a snapshot' here, not {}", next());
      case Object::Entry:
        if (acceptAny({"anything", "something"})) break;
        if (!atEnd()) out.thing = entryOrCommand(takeRest());
        if (out.thing) break;
        return fail("expected an entry, a command or 'anything' at the end of '{}'", text());
    }
    return out;
  }

  // Notes `others`, which needs a context.
  Who servers(const char* instead = ", or a mapping such as {A: leader, others: follower}") {
    Who out = who();
    if (isOthers(out.targets)) {
      misfit("'others' is ambiguous in '{}': expected servers by name{}", text(), instead);
    }
    return out;
  }

  // `why` begins the message about several.
  std::optional<Target> targetOrNobody(const char* why) {
    if (acceptAny({"nobody", "none", "no one"})) return std::nullopt;
    Target out = target();
    if (meansSeveral(out)) {
      misfit("{}: expected a name, leader or nobody in '{}'", why, text());
    }
    return out;
  }

  RoleName role() {
    acceptAny({"a", "the"});
    if (const auto* role = word(vocabulary::roles)) return role->means;
    const std::string expected =
        "expected leader, follower, candidate, voter, learner, member, up, down, paused, running "
        "or in term 2";
    if (atEnd()) {
      fail("{} after '{}'", expected, text());
    } else {
      fail("'{}' is not a role or state: {}", rest(), expected);
    }
    return {};
  }

  Term term() {
    const std::optional<std::uint64_t> number = parseCount(peek());
    if (!number) fail("expected a term's number, not {}", next());
    take();
    return Term(number.value_or(0));
  }

  EntryPattern entryOrCommand(std::string_view said) {
    if (said.empty()) fail("expected 'entry 1' or a command in '{}'", text());
    const auto [thing, wrong] = parseThing(said);
    if (!thing) fail(wrong);
    if (!thing || !thing->command || cast_.commands.has(*thing->command)) {
      return thing.value_or(EntryPattern());
    }
    lacksACommandAlone_ = unreadable(*thing->command).empty();
    fail(unheardOf(*thing->command));
    return {};
  }

  // Notes a mistake that counts if there is no other.
  template <class... Parts>
  void misfit(std::string_view pattern, const Parts&... parts) {
    if (misfit_.empty()) misfit_ = filled(pattern, parts...);
  }

  std::string misfit_ = {};
  bool negated_ = false;
  bool lacksACommandAlone_ = false;
};

}  // namespace

ParsedSentence parseSentence(std::string_view text, const Cast& cast) {
  return ConditionPhrase(text, cast).condition();
}

}  // namespace raft::scenario
