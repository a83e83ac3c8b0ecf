#include "scenario/language/print.h"

#include <algorithm>

#include "raft/fields.h"
#include "scenario/language/form.h"
#include "scenario/language/vocabulary.h"

namespace raft::scenario {
namespace {

constexpr std::size_t widest = 72;  // columns of a value on one line

bool isControl(char c) { return static_cast<unsigned char>(c) < ' ' || c == 0x7f; }

// Whether the text needs no quotes in YAML. Between brackets, more characters have a meaning.
bool isPlain(std::string_view text, bool inBrackets) {
  constexpr std::string_view beginnings = "-?:,[]{}#&*!|>'\"%@` ";
  return !text.empty() && text != "~" && text != "null" && !beginnings.contains(text[0]) &&
         !text.ends_with(' ') && !text.ends_with(':') && !text.contains(": ") &&
         !text.contains(" #") && std::ranges::none_of(text, isControl) &&
         !(inBrackets && text.find_first_of(",?[]{}") != text.npos);
}

std::string wordOf(std::string_view text, bool inBrackets) {
  return isPlain(text, inBrackets) ? std::string(text) : text::inQuotes(text);
}

std::string flow(const Value& value, bool inBrackets) {
  std::string out;
  const auto add = [&](const std::string& part) { out += (out.empty() ? "" : ", ") + part; };
  switch (value.kind) {
    case Value::Kind::Nothing: return "";
    case Value::Kind::Scalar:
      return value.quoted ? text::inQuotes(value.text) : wordOf(value.text, inBrackets);
    case Value::Kind::Sequence:
      for (const Value& item : value.items) add(flow(item, true));
      return "[" + out + "]";
    case Value::Kind::Mapping:
      for (std::size_t i = 0; i < value.keys.size(); ++i) {
        add(wordOf(value.keys[i].text, true) + ": " + flow(value.items[i], true));
      }
      return "{" + out + "}";
  }
  return out;
}

// Whether a word needs quotes between brackets, but not on a line of its own.
bool wantsItsOwnLine(const Value& value) {
  const auto wants = [](std::string_view text) {
    return isPlain(text, false) && !isPlain(text, true);
  };
  return (value.isScalar() && !value.quoted && wants(value.text)) ||
         std::ranges::any_of(value.keys, wants, &Key::text) ||
         std::ranges::any_of(value.items, wantsItsOwnLine);
}

// Whether the text can be a block of several lines after `|`.
bool isBlock(std::string_view text) {
  const std::size_t first = text.find_first_not_of('\n');
  if (text.find('\n') == text.npos || text.ends_with("\n\n") || first == text.npos) return false;
  if (text[first] == ' ' || text.find(" \n") != text.npos || text.ends_with(' ')) return false;
  return std::ranges::none_of(text, [](char c) { return c != '\n' && isControl(c); });
}

void writeBlock(std::string& out, std::string_view text, std::size_t indent) {
  out += text.ends_with('\n') ? " |\n" : " |-\n";
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    if (end != 0) out.append(indent, ' ').append(text.substr(0, end));
    out += "\n";
    text.remove_prefix(std::min(end + 1, text.size()));
  }
}

// Writes a mapping's members, whose first line is indented already. `top`: it is the whole file.
void writeMembers(std::string& out, const Value& mapping, std::size_t indent, bool top = false) {
  for (std::size_t i = 0; i < mapping.keys.size(); ++i) {
    const Value& value = mapping.items[i];
    const bool isSteps = top && mapping.keys[i].text == "steps";
    if (i != 0) out.append(indent, ' ');
    out += wordOf(mapping.keys[i].text, false) + ":";
    const std::string line = value.isNothing() ? "" : " " + flow(value, false);
    const bool fits = indent + line.size() <= widest && !wantsItsOwnLine(value);
    if (value.isScalar() && !value.quoted && isBlock(value.text)) {
      writeBlock(out, value.text, indent + 2);
    } else if (value.isScalar() || value.items.empty() || (fits && !isSteps)) {
      out += line + "\n";
    } else if (value.isMapping()) {
      out.append("\n").append(indent + 2, ' ');
      writeMembers(out, value, indent + 2);
    } else {
      out += "\n";
      for (const Value& item : value.items) {
        out.append(indent + 2, ' ').append("- ");
        const std::string text = flow(item, false);
        const bool itemFits = indent + 2 + text.size() <= widest && !wantsItsOwnLine(item);
        if (item.isMapping() && (isSteps || !itemFits)) {
          writeMembers(out, item, indent + 4);
        } else {
          out += text + "\n";
        }
      }
    }
  }
}

}  // namespace

Value scalar(std::string text) { return {.kind = Value::Kind::Scalar, .text = std::move(text)}; }

void addMember(Value& mapping, std::string key, Value value) {
  mapping.keys.push_back({.text = std::move(key)});
  mapping.items.push_back(std::move(value));
}

std::string textOf(const std::vector<Target>& targets, const ServerNames& names) {
  std::vector<std::string> words;
  for (const Target& each : targets) words.push_back(textOf(each, names));
  return andList(words);
}

namespace {

// Whether rowFor() finds each meaning, from the `first` on.
consteval bool namesAll(const auto& rows, std::uint32_t first = 0) {
  using Meaning = decltype(rows[0].means);
  for (std::uint32_t each = first; each < enumeratorCount<Meaning>; ++each) {
    const auto means = [&](const auto& row) { return row.means == static_cast<Meaning>(each); };
    if (std::ranges::none_of(rows, means)) return false;
  }
  return true;
}
static_assert(namesAll(vocabulary::targets, std::to_underlying(Target::Kind::Leader)));
static_assert(namesAll(vocabulary::roles) && namesAll(vocabulary::states));
static_assert(namesAll(vocabulary::standings) && namesAll(vocabulary::events));
static_assert(namesAll(vocabulary::requestKinds));
static_assert(namesAll(vocabulary::requests));

}  // namespace

std::string textOf(const Target& target, const ServerNames& names) {
  if (target.kind == Target::Kind::Server) return names[target.server.value - 1];
  if (target.kind == Target::Kind::Named) return target.name;
  return std::string(vocabulary::rowFor(vocabulary::targets, target.kind).one);
}

std::string textOf(const Arrow& arrow, const ServerNames& names) {
  return textOf(arrow.from, names) + (arrow.bothWays ? " <-> " : " -> ") + textOf(arrow.to, names);
}

std::pair<std::string, Value> valueOf(const Action& action, const ServerNames& names) {
  for (const Field<Action::What>& each : actionFields()) {
    if (Value value = each.print(action.what, names); !value.isNothing()) {
      return {std::string(each.key), std::move(value)};
    }
  }
  return {};
}

std::string textOf(const Action& action, const ServerNames& names) {
  const auto [key, value] = valueOf(action, names);
  return key + ": " + inOneLine(value);
}

std::string yamlText(const Value& mapping) {
  std::string out;
  writeMembers(out, mapping, 0, true);
  return out;
}

std::string inOneLine(const Value& value) { return flow(value, false); }

namespace {

using vocabulary::rowFor;

// "no-op", "SetX=10", or nothing for a term alone.
std::string meaningOf(const EntryPattern& entry) {
  return entry.noop ? "no-op" : entry.command.value_or("");
}

// "3", "1 SetX=10", "2 no-op": an entry in a list.
std::string inList(const EntryPattern& entry) {
  const std::string meaning = meaningOf(entry);
  if (!entry.term) return meaning;
  return filled("{}{}{}", *entry.term, meaning.empty() ? "" : " ", meaning);
}

// "entry 3 of term 2", "SetX=10", "3^2 (SetX=10)": an entry in a sentence.
std::string inSentence(const EntryPattern& entry) {
  const auto& [index, term, command, noop] = entry;
  const std::string meaning = meaningOf(entry);
  if (!index) return meaning;
  if (!meaning.empty()) return filled("{}^{} ({})", *index, *term, meaning);
  return filled("entry {}{}", *index, term ? filled(" of term {}", *term) : "");
}

const char* textOf(Stage stage) {
  if (stage == Stage::InLog) return "log";
  return stage == Stage::Committed ? "committed" : "applied";
}

// The sentence for a condition, or an empty text.
class Sentences {
 public:
  Sentences(const ServerNames& names, bool negated)
      : names_(names), negated_(negated), isNot_(negated ? " is not " : " is ") {}

  // "A, B and C", "B or C", "nobody".
  std::string text(const Who& who) const {
    if (who.each == Who::Each::None) return "nobody";
    if (who.each == Who::Each::Any && who.targets == everybody.targets) return "somebody";
    std::vector<std::string> words;
    for (const Target& each : who.targets) words.push_back(text(each));
    return who.each == Who::Each::Any ? orList(words) : andList(words);
  }

  auto operator()(const auto&) const { return std::string(); }  // of vocabulary::wholePhrases()
  auto operator()(const LeaderIs& c) const { return text(c.who) + " is the leader"; }
  // Entries of a log as in the story. One of any term is only its command.
  auto operator()(const EntriesAre& c) const {
    const bool isLog = c.stage == Stage::InLog;
    std::string all;
    Index index = 0;
    for (const EntryPattern& each : c.entries) {
      ++index;
      const std::string meaning = meaningOf(each);
      const std::string place = each.term ? trace::entryText(index, *each.term) : "";
      all += all.empty() ? "" : ", ";
      if (!isLog || place.empty()) {
        all += meaning + (each.term ? filled(" of term {}", *each.term) : "");
      } else {
        all += place + (meaning.empty() ? "" : " (" + meaning + ")");
      }
    }
    if (isLog) return filled("the log of {} is {}", text(c.who), all.empty() ? "empty" : all);
    return filled("{}{} {}", has(c.who), textOf(c.stage), all.empty() ? "no command" : all);
  }
  auto operator()(const ReachedIndex& c) const {
    const std::string what = c.index == Index(0) ? "nothing" : filled("up to entry {}", c.index);
    return filled("{}{} {}", has(c.who), textOf(c.stage), what);
  }
  auto operator()(const HasRole& c) const {
    const auto& role = rowFor(vocabulary::roles, c.role);
    return filled("{}{}{}", is(c.who), plural(c.who) ? role.many : role.one,
                  c.term ? filled(" in term {}", *c.term) : "");
  }
  auto operator()(const HasState& c) const {
    return is(c.who) + std::string(rowFor(vocabulary::states, c.state).one);
  }
  auto operator()(const Standing& c) const {
    const auto& word = rowFor(vocabulary::standings, c.word);
    if (plural(c.who)) return is(c.who) + std::string(word.many);
    return filled("{} is {} {}", text(c.who), negated_ ? "no" : "a", word.one);
  }
  auto operator()(const RequestIs& c) const {
    return filled("{}{}{}", rowFor(vocabulary::requestKinds, c.kind).one, isNot_,
                  rowFor(vocabulary::requests, c.state).one);
  }
  auto operator()(const InTerm& c) const { return filled("{}in term {}", is(c.who), c.term); }
  auto operator()(const VotedFor& c) const {
    return has(c.who) + (negated_ ? "not voted for " : "voted for ") + text(c.candidate);
  }
  auto operator()(const Follows& c) const {
    return does(c.who, "follows", "follow") + " " + text(c.leader);
  }
  auto operator()(const HasThing& c) const {
    if (c.stage == Stage::InLog) return has(c.who) + (negated_ ? "no " : "") + inSentence(c.thing);
    return inSentence(c.thing) + isNot_ + textOf(c.stage) + where(c.who);
  }
  auto operator()(const CarriedOut& c) const {
    const char* const times = c.times == 1 ? "applied once" : "applied twice";
    return inSentence(c.thing) + isNot_ + times + where(c.who);
  }
  auto operator()(const LogsAgree& c) const {
    return filled("the logs of {} {}agree", text(c.who), negated_ ? "do not " : "");
  }
  auto operator()(const MajorityHas& c) const {
    return filled("{} majority has {}", negated_ ? "no" : "a", inSentence(c.thing));
  }
  std::string operator()(const Occurred& c) const { return c.question; }
  auto operator()(const InSameTerm& c) const { return is(c.who) + "in the same term"; }
  auto operator()(const HasSnapshot& c) const {
    return has(c.who) + (negated_ ? "no snapshot" : "a snapshot") +
           (c.lastIncluded ? filled(" up to entry {}", *c.lastIncluded) : "");
  }
  auto operator()(const ValueIs& c) const {
    return c.key + isNot_ + c.value.value_or("nothing") + where(c.who);
  }
  auto operator()(const ClientIsDone& c) const {
    return filled("client {}{}done", c.client, isNot_);
  }
  auto operator()(const ReadReturned& c) const {
    using Outcome = ReadReturned::Outcome;
    if (c.outcome == Outcome::Answered) return std::string("the read is answered");
    if (c.outcome == Outcome::Unanswered) return std::string("the read is not answered");
    return filled("the read {} {}", negated_ ? "did not return" : "returned",
                  c.value.value_or("nothing"));
  }
  auto operator()(const Happens& c) const {
    using vocabulary::Object;
    const auto& event = rowFor(vocabulary::events, c.verb);
    std::string out = does(c.who, event.one, event.many);
    std::string_view way = event.object == Object::Server ? " " : " to ";
    if (event.object == Object::Role) out.append(" ").append(rowFor(vocabulary::roles, c.role).one);
    if (event.object == Object::Snapshot) out += " a snapshot";
    if (event.object == Object::Entry) out += " " + (c.thing ? inSentence(*c.thing) : "anything");
    if (event.object == Object::Message) {
      const bool isName = c.message[0] < 'a' || c.message == "entries";
      out += filled(" {}{}", isName ? "" : c.message[0] == 'a' ? "an " : "a ", c.message);
      if (c.verb == Happens::Verb::Receives) way = " from ";
    }
    return c.other ? filled("{}{}{}", out, way, text(*c.other)) : out;
  }

 private:
  std::string text(const Target& target) const {
    return target.kind == Target::Kind::Leader ? "the leader" : textOf(target, names_);
  }
  std::string text(const std::optional<Target>& target) const {
    return target ? text(*target) : "nobody";
  }
  std::string is(const Who& who) const {
    return text(who) + (plural(who) ? " are " : " is ") + (negated_ ? "not " : "");
  }
  std::string has(const Who& who) const { return text(who) + (plural(who) ? " have " : " has "); }
  std::string does(const Who& who, std::string_view one, std::string_view many) const {
    const bool several = plural(who);
    const char* const denied = !negated_ ? "" : several ? "do not " : "does not ";
    return filled("{} {}{}", text(who), denied, several || negated_ ? many : one);
  }
  std::string where(const Who& who) const {
    if (who.targets.empty()) return "";
    return who == everybody ? " everywhere" : " on " + text(who);
  }

  const ServerNames& names_;
  const bool negated_;
  const std::string isNot_;
};

// Whether the sentence has the right meaning. A value may look like a part of a sentence.
bool isReadAs(const std::string& sentence, const ValueIs& condition, const ServerNames& names) {
  Cast cast{.servers = names};
  for (const Target& each : condition.who.targets) cast.named.push_back(each.name);
  cast.commands.admitAll();
  const std::optional<Condition> read = parseCondition(sentence, cast).value;
  return read && read->what == Condition::What(condition);
}

Value entriesValue(const std::vector<EntryPattern>& entries) {
  return listOf(entries, [](const EntryPattern& each) {
    Value out = scalar(inList(each));
    // Without quotes, a command that is a number would be a term.
    out.quoted = !each.term && each.command && parseCount(*each.command);
    return out;
  });
}

Value member(std::string key, Value value) {
  Value out{.kind = Value::Kind::Mapping};
  addMember(out, std::move(key), std::move(value));
  return out;
}

Value conditionValue(const Condition& condition, const ServerNames& names) {
  const Sentences words(names, false);
  // A row of a table, for all servers or for some.
  const auto row = [&](const char* key, const Who& who, Value value) {
    return member(key, who == everybody ? value : member(words.text(who), value));
  };
  if (const auto* c = condition.what.as<LeaderIs>()) {
    return member("leader", scalar(words.text(c->who)));
  }
  if (const auto* c = condition.what.as<EntriesAre>()) {
    return row(textOf(c->stage), c->who, entriesValue(c->entries));
  }
  if (const auto* c = condition.what.as<ReachedIndex>()) {
    return row(textOf(c->stage), c->who, scalar(std::to_string(c->index.value)));
  }
  const std::string sentence = textOf(condition, names);
  const auto* is = condition.what.as<ValueIs>();
  if (is && !condition.negated && !isReadAs(sentence, *is, names)) {
    Value value = scalar(is->value.value_or("nothing"));
    value.quoted = is->value == "nothing" || value.text.starts_with("not ");
    return row("values", is->who, member(is->key, std::move(value)));
  }
  // A denied event is a condition of one moment only under `happens`.
  return isDeniedEvent(condition) ? member("happens", scalar(sentence)) : scalar(sentence);
}

}  // namespace

std::string textOf(const Condition& condition, const ServerNames& names) {
  for (const vocabulary::WholePhrase& phrase : vocabulary::wholePhrases()) {
    if (phrase.negated == condition.negated && phrase.what == condition.what) {
      return std::string(phrase.words[0]);
    }
  }
  return condition.what.visit(Sentences(names, condition.negated));
}

Value valueOf(const std::vector<Condition>& conditions, const ServerNames& names) {
  return oneOrList(conditions, [&](const auto& each) { return conditionValue(each, names); });
}

}  // namespace raft::scenario
