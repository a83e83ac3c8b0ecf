// Conditions in a file: sentences, and mappings such as {leader: A, terms: 1}.
#include <algorithm>

#include "scenario/language/form.h"
#include "scenario/language/vocabulary.h"

namespace raft::scenario {
namespace {

// What a value of a mapping means. Nothing after a mistake.
using Meaning = std::optional<Condition::What>;

// Whether the file has all commands of this list. Otherwise the condition could never hold.
bool areHeardOf(Reading& in, const Value& list, const std::vector<EntryPattern>& entries) {
  const Commands& commands = in.cast.commands;
  const std::size_t before = in.mistakes.size();
  for (std::size_t i = 0; i < entries.size(); ++i) {
    const std::string command = entries[i].command.value_or("");
    if (!entries[i].command || commands.has(command)) continue;
    in.wrong(list.items[i].at, "{}{}", unheardOf(command),
             suggestion(command, commands.all(), "a command of this file"));
  }
  return in.mistakes.size() == before;
}

// Entries that are commands. A command that is a number needs quotes, because it would be a term.
std::optional<std::vector<EntryPattern>> commandPatterns(Reading& in, const Value& value) {
  std::optional<std::vector<EntryPattern>> out = in.entries(value);
  for (std::size_t i = 0; out && i < out->size(); ++i) {
    const Value& item = value.items[i];
    EntryPattern& entry = (*out)[i];
    entry.index.reset();  // the index of a command does not matter here
    if (!entry.command && !entry.noop && item.quoted) entry = {.command = item.text};
    if (entry.command) continue;
    in.wrong(item.at,
             entry.noop ? "no-ops are left out here: expected commands, such as [SetX=10]"
                        : "a term alone is not a command: expected one, such as SetX=10 (one that "
                          "is a number needs quotes: \"{}\")",
             item.text);
    return std::nullopt;
  }
  return out && areHeardOf(in, value, *out) ? out : std::nullopt;
}

// The rows of tables, for the servers of a key.
using Row = Meaning (*)(Reading&, const Value&, const Who&);

Meaning role(Reading& in, const Value& value, const Who& who) {
  static const std::vector<std::string> roles = {"follower", "candidate", "leader"};
  const std::optional<std::string> said = in.scalar(value, "a role: " + orList(roles));
  if (!said) return {};
  for (const auto& [one, many, role] : vocabulary::roles) {
    if (*said == one || *said == many) return HasRole{who, role};
  }
  in.wrong(value.at, "there is no role '{}'{}", *said, suggestion(*said, roles, orList(roles)));
  return {};
}

Meaning term(Reading& in, const Value& value, const Who& who) {
  const std::optional<std::uint64_t> term = in.count(value, "a term's number");
  return term ? Meaning(InTerm{who, Term(*term)}) : Meaning();
}

Meaning vote(Reading& in, const Value& value, const Who& who) {
  const std::optional<std::string> word = in.scalar(value, "a server, or nobody");
  if (!word) return {};
  if (*word == "nobody" || *word == "none") return VotedFor{who};
  const auto candidate = in.noted(value, parseTarget(*word, in.serversAnd({"leader", "nobody"})));
  if (!candidate) return {};
  if (!meansSeveral(*candidate)) return VotedFor{who, candidate};
  in.expected(value, "a name, leader or nobody", "a vote goes to one server: ");
  return {};
}

Meaning log(Reading& in, const Value& value, const Who& who) {
  const std::optional<std::vector<EntryPattern>> log = in.log(value);
  return log && areHeardOf(in, value, *log) ? Meaning(EntriesAre{who, Stage::InLog, *log})
                                            : Meaning();
}

template <Stage stage>
Meaning reached(Reading& in, const Value& value, const Who& who) {
  if (value.isSequence()) {
    const std::optional<std::vector<EntryPattern>> commands = commandPatterns(in, value);
    return commands ? Meaning(EntriesAre{who, stage, *commands}) : Meaning();
  }
  const std::optional<std::uint64_t> index =
      in.count(value, "an index or a list of commands, such as 1 or [SetX=10]");
  return index ? Meaning(ReachedIndex{who, stage, Index(*index)}) : Meaning();
}

// Servers in one state.
Meaning leader(Reading& in, const Value& value) {
  using enum Target::Kind;
  const std::string& text = value.text;
  if (text == "none" || text == "nobody") return LeaderExists{LeaderExists::Count::None};
  if (text == "one") return LeaderExists{LeaderExists::Count::One};
  if (!in.scalar(value, "a server, 'B or C', one or none")) return {};
  const std::optional<Who> who =
      in.who(value, text.contains(' ') ? in.cast : in.serversAnd({"one", "none"}));
  if (!who) return {};
  // There is one leader, so it is never all of several servers.
  const Target::Kind kind = who->targets[0].kind;
  if (!plural(*who) && kind != Others && kind != AFollower && kind != ACandidate) {
    return LeaderIs{*who};
  }
  in.wrong(value.at,
           "'{}' cannot be the leader, for only one server leads: expected a server, 'B or C', one "
           "or none",
           text);
  return {};
}

template <StateWord state>
Meaning areIn(Reading& in, const Value& value) {
  const std::optional<Who> who = in.who(value, in.cast);
  return who && in.noOthers(value, who->targets) ? Meaning(HasState{*who, state}) : Meaning();
}

// The sentence that denies a row of a mapping. Empty if the language has none.
std::string denial(Condition::What what, const ServerNames& names) {
  using Each = Who::Each;
  const auto isAll = [](const Who& who) { return who.targets == everybody.targets; };
  const bool isState = what.is<HasState>();
  bool negated = true;
  if (auto* c = what.as<LeaderExists>()) {
    if (c->count != LeaderExists::Count::None) return {};  // "not one"
    c->count = LeaderExists::Count::Some;
    negated = false;
  } else if (const auto* c = what.as<LeaderIs>()) {
    what = HasRole{{isAll(c->who) ? c->who.each : Each::All, c->who.targets}};
  } else if (const auto* c = what.as<ReachedIndex>()) {
    if (c->index == Index(0)) return {};
    what = HasThing{isAll(c->who) ? Who{.each = Each::Any} : c->who, c->stage, {.index = c->index}};
  }
  what.visit([&](auto& c) {
    if constexpr (requires { c.who.each; } && !requires { c.thing; } && !requires { c.key; }) {
      if (!isAll(c.who)) return;
      const bool notAll = isState && c.who.each == Each::All;
      c.who.each = notAll || c.who.each == Each::None ? Each::Any : Each::None;
      negated = notAll;
    }
  });
  return valueOf({{.at = {}, .text = {}, .what = std::move(what), .negated = negated}}, names).text;
}

// Reports "not A", which a mapping cannot say. Returns whether it did.
bool isDenial(Reading& in, const Value& value, const std::function<Meaning(const Value&)>& read) {
  if (!value.isScalar() || value.quoted || !value.text.starts_with("not ")) return false;
  Value is = value;
  is.text = trimmed(value.text.substr(4));
  if (const Meaning said = read(is)) {
    const std::string sentence = denial(*said, in.cast.servers);
    in.wrong(value.at, "'{}' cannot stand in a mapping: expected a sentence{}", value.text,
             sentence.empty() ? "" : filled(", as in [{}, {…}]", sentence));
  }
  return true;
}

// The same for "the same".
bool isComparison(Reading& in, std::string_view key, const Value& row, const Value& value) {
  const auto compares = [&](const Value& each) {
    constexpr std::string_view texts[] = {"the same", "same", "not the same", "equal", "identical"};
    return each.isScalar() && !each.quoted && std::ranges::count(in.cast.servers, each.text) == 0 &&
           std::ranges::any_of(texts, [&](auto text) { return each.text.starts_with(text); });
  };
  if (!compares(value)) return false;
  const auto other = std::ranges::find_if(
      row.items, [&](const Value& each) { return each.isScalar() && !compares(each); });
  std::string expected = "one value for all servers";
  if (key == "log") {
    expected = filled("a list of entries, or a sentence as in [the logs {}agree, {…}]",
                      value.text.starts_with("not") ? "do not " : "");
  } else if (other != row.items.end()) {
    expected += filled(", `{}: {}`", key, other->text);
  }
  in.wrong(value.at, "'{}' cannot stand in a mapping: expected {}", value.text, expected);
  return true;
}

// A value for all running servers, or a mapping from servers to values.
void forWhom(Reading& in, const Value& value,
             const std::function<void(const Value&, const Who&)>& read) {
  if (!value.isMapping()) return read(value, everybody);
  if (value.keys.empty()) in.expected(value, "a value, or a mapping from servers to values");
  for (std::size_t i = 0; i < value.keys.size(); ++i) {
    const Key& key = value.keys[i];
    Parsed<Who> who = parseWho(key.text, in.cast);
    if (who.value && isOthers(who.value->targets)) who = in.othersIn(value);
    if (!who.value) in.wrong(key.at, who.wrong);
    read(value.items[i], who.value.value_or(everybody));
  }
}

class ConditionReader {
 public:
  ConditionReader(Reading& in, Moment moment) : in_(in), moment_(moment) {}

  std::vector<Condition> all(const Value& value) && {
    // A list may stand in a list, where the advice on "A is up and B is down" puts it.
    in_.eachItem(value, "a condition", [&](const Value& some) {
      in_.eachItem(some, "a condition", [&](const Value& one) { read(one); });
    });
    return std::move(out_);
  }

 private:
  void add(const Value& at, const Meaning& said) {
    if (!said) return;
    Condition& condition = out_.emplace_back(Condition{.at = at.at, .text = {}, .what = *said});
    condition.text = textOf(condition, in_.cast.servers);
  }

  void read(const Value& value) {
    if (value.isMapping()) return mapping(value);
    const auto phrase = in_.scalar(value, "a condition, such as 'A is leader' or {leader: A}");
    if (!phrase) return;
    Parsed<Condition> said =
        (moment_ == Moment::Asked ? parseKnownQuestion : parseCondition)(*phrase, in_.cast);
    const std::string time = said.value ? "" : timeInCondition(*phrase, in_.cast);
    if (!time.empty()) said.wrong = time;
    std::optional<Condition> condition = in_.noted(value, said);
    if (!condition) return;
    condition->at = value.at;
    if (condition->what.is<Happens>()) checkEvent(*condition);
    const auto* valueIs = condition->what.as<ValueIs>();
    if (!valueIs || isKey(value.at, valueIs->key)) out_.push_back(std::move(*condition));
  }

  // Whether a command names the key. Warns if one differs only in case.
  bool isKey(Position at, const std::string& key) {
    if (in_.cast.commands.hasKey(key)) return true;
    const std::optional<std::string> meant = in_.cast.commands.keyInOtherCase(key);
    const std::string sentence = unheardOfKey(key);
    if (!meant) in_.wrong(at, sentence);
    if (meant)
      in_.scenario.warnings.push_back({at, filled("{}; did you mean '{}'?", sentence, *meant)});
    return meant.has_value();
  }

  // An event is a condition of one moment. At the end of a run, or denied, it would have no
  // meaning.
  void checkEvent(const Condition& event) {
    const bool denied = isDeniedEvent(event);
    const std::string never =
        filled("expected `never: {}`", textOf(affirmed(event), in_.cast.servers));
    if (moment_ == Moment::End) {
      in_.wrong(event.at, "'{}' is checked only at the last moment of the run: {}", event.text,
                denied ? never : filled("expected a step with `when: {}`", event.text));
    } else if (moment_ == Moment::One && denied) {
      in_.wrong(event.at,
                "'{}' applies to one moment only: {}, or {happens: {}} if that moment is meant",
                event.text, never, event.text);
    }
  }

  // {leader: A, terms: 1}
  void mapping(const Value& value) {
    const auto those = [&](std::string_view key, Meaning (*say)(Reading&, const Value&)) {
      return Member{key, [=, this](const Value& v) {
                      const auto read = [&](const Value& one) { return say(in_, one); };
                      if (!isDenial(in_, v, read)) add(v, read(v));
                    }};
    };
    const auto each = [&](std::string_view key, Row row) {
      return Member{key, [=, this](const Value& v) {
                      forWhom(in_, v, [&](const Value& one, const Who& who) {
                        const auto read = [&](const Value& is) { return row(in_, is, who); };
                        if (isComparison(in_, key, v, one) || isDenial(in_, one, read)) return;
                        add(one, read(one));
                      });
                    }};
    };
    in_.members(value, "a condition",
                {those("leader", leader),
                 each("roles", role),
                 each("terms", term),
                 each("votes", vote),
                 each("log", log),
                 each("committed", reached<Stage::Committed>),
                 each("applied", reached<Stage::Applied>),
                 {"values", [&](const Value& v) { values(v); }},
                 those("up", areIn<StateWord::Up>),
                 those("down", areIn<StateWord::Down>),
                 those("paused", areIn<StateWord::Paused>),
                 {"happens", [&](const Value& v) { events(v); }}});
  }

  // `happens` means one moment.
  void events(const Value& value) {
    ConditionReader events(in_, moment_ == Moment::One ? Moment::Any : moment_);
    in_.eachItem(value, "an event, such as 'B votes for A'",
                 [&](const Value& one) { events.read(one); });
    for (const Condition& each : events.out_) {
      if (!each.what.is<Happens>()) {
        in_.wrong(each.at, "'{}' is a state: expected an event, such as 'B votes for A'",
                  each.text);
      }
      out_.push_back(each);
    }
  }

  // {x: 10, y: nothing} for all running servers, or a mapping from servers to such values.
  void values(const Value& value) {
    const auto table = [&](const Value& one, const Who& who) {
      if (one.keys.empty()) return in_.expected(one, "keys and their values, such as {x: 10}");
      for (std::size_t i = 0; i < one.keys.size(); ++i) {
        const std::string& key = one.keys[i].text;
        const Value& item = one.items[i];
        const std::optional<std::string> is = in_.scalar(item, "a value, or the word 'nothing'");
        if (!is || !isKey(one.keys[i].at, key)) continue;
        const auto read = [&](const Value& v) {
          const bool there = v.text != "nothing" || v.quoted;
          return ValueIs{who, key, there ? std::optional(v.text) : std::nullopt};
        };
        const bool isWritten =  // "put x not here"
            std::ranges::any_of(in_.cast.commands.all(),
                                [&](const std::string& each) { return each.ends_with(*is); });
        if (isWritten || !isDenial(in_, item, read)) add(item, read(item));
      }
    };
    if (value.items.empty()) return in_.expected(value, "keys and their values, such as {x: 10}");
    if (value.isMapping() && value.items.front().isMapping()) return forWhom(in_, value, table);
    table(value, everybody);
  }

  Reading& in_;
  const Moment moment_;
  std::vector<Condition> out_ = {};
};

}  // namespace

Form<std::vector<Condition>> conditions(Moment moment) {
  return {"a condition",
          [=](Reading& in, const Value& value) { return ConditionReader(in, moment).all(value); },
          [](const std::vector<Condition>& all, const ServerNames& names) {
            return valueOf(all, names);
          }};
}

}  // namespace raft::scenario
