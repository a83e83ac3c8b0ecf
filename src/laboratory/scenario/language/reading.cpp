#include <algorithm>

#include "scenario/language/form.h"

namespace raft::scenario {
namespace {

struct KnownMapping {
  std::string_view of;     // as for Reading::members()
  std::string_view where;  // for a person with a key in the wrong place
  std::string_view keys;
};
constexpr KnownMapping mappings[] = {
    {"a condition", "under `expect`",
     "leader roles terms votes log committed applied values up down paused happens"},
    {"a network", "under `network`", "latency loss duplicates bandwidth links"},
    {"a latency", "under `latency`", "min p50 p90 p95 p99 p99.9 max"},
    {"a client", "to a client, under `clients`", "interval timeout requests session commands keys"},
    {"a server's start", "to a server, under `start`", "term votedFor"},
    {"a measurement", "to a measurement, under `measure`", "from"},
    {"a task", "under `task`", "text goal allowed hint closing opens shows"},
    {"a partition", "under `partition`", "groups bridge"},
    {"a membership change", "to a step, under `members`", "add learner remove"},
};

// The first place that has the key is the most likely one.
std::string whereItBelongs(std::string_view key, std::string_view of) {
  if (of != "a scenario" && std::ranges::contains(fileKeys(), key)) return "at the top of the file";
  if (of != "a step" && std::ranges::contains(stepKeys(), key)) return "to a step, under `steps`";
  for (const ServerSetting& each : serverSettings()) {
    if (each.field.key == key && each.within != of) return filled("under `{}`", each.within);
  }
  for (const KnownMapping& each : mappings) {
    if (each.of != of && isAmong(each.keys, key)) return std::string(each.where);
  }
  return {};
}

// The right spelling of an unknown key, or its right place.
std::string adviceOn(const Reading& in, const Key& key, const Value& value, std::string_view of,
                     const std::vector<std::string>& words) {
  // In YAML, "until 1 s" and "until:1 s" are keys without a value.
  for (const std::string& word : words) {
    if (!value.isNothing() || !key.text.starts_with(word)) continue;
    const std::string_view rest = std::string_view(key.text).substr(word.size());
    if (!rest.starts_with(' ') && !rest.starts_with(':')) continue;
    return filled("; expected a colon and a space after '{}': `{}: {}`", word, word,
                  trimmed(rest.substr(1)));
  }
  if (key.text.starts_with('-')) return "; expected a space after the '-' that begins an item";
  if (of == "a step" && (key.text == "every time" || key.text == "whenever")) {
    return "; did you mean 'each time'?";
  }
  if (of == "a step" && key.text == "timeout") return "; did you mean 'time out'?";
  const bool isServer = std::ranges::contains(in.scenario.names, key.text);
  if (isServer && std::ranges::count(serverSettings(), of, &ServerSetting::within) != 0) {
    return filled("; expected servers under each key, such as `{}: {{}: …}`", words[0], key.text);
  }
  const std::string where = whereItBelongs(key.text, of);
  return where.empty() ? suggestion(key.text, words, "one of: " + orList(words))
                       : "; it belongs " + where;
}

}  // namespace

std::string shown(const Value& value) {
  if (value.isNothing()) return "nothing";
  if (value.isScalar()) return quoted(value.text);
  const char* const kind = value.isSequence() ? "list" : "mapping";
  return filled("{} {}", value.items.empty() ? "an empty" : "a", kind);
}

std::optional<std::string> Reading::scalar(const Value& value, std::string_view what) {
  if (value.isScalar()) return value.text;
  expected(value, what);
  return std::nullopt;
}

std::optional<std::uint64_t> Reading::count(const Value& value, std::string_view what) {
  const std::optional<std::uint64_t> number = parseCount(value.text);
  if (number) return number;
  const std::string plain = plainNumber(value.text).value_or("");
  const bool isMeant = plain != value.text && parseCount(plain);
  wrong(value.at, "expected {}, not {}{}", what, shown(value),
        isMeant ? "; did you mean " + plain + "?" : "");
  return std::nullopt;
}

std::vector<Target> Reading::targets(const Value& value, const Cast& known) {
  const std::string_view several = "a server or several, such as A, leader or [A, B]";
  std::vector<Target> out;
  const std::size_t before = mistakes.size();
  if (value.isSequence() && value.items.empty()) expected(value, several);
  for (const Value& item : value.isSequence() ? value.items : std::vector{value}) {
    const std::optional<std::string> text = scalar(item, value.isSequence() ? "a server" : several);
    const auto some = text ? noted(item, parseTargets(*text, known)) : std::nullopt;
    if (some) out.insert(out.end(), some->begin(), some->end());
  }
  return mistakes.size() == before ? out : std::vector<Target>();
}

std::optional<Who> Reading::who(const Value& value, const Cast& known) {
  if (value.isSequence()) {
    const std::vector<Target> all = targets(value, known);
    return all.empty() ? std::nullopt : std::optional(Who{.targets = all});
  }
  const std::optional<std::string> text = scalar(value, "servers, such as A or 'B or C'");
  return text ? noted(value, parseWho(*text, known)) : std::nullopt;
}

std::optional<std::vector<EntryPattern>> Reading::entries(const Value& value) {
  if (!value.isSequence()) {
    expected(value, "a list of entries, such as [1, 1, 2], [1 SetX=10] or []");
    return std::nullopt;
  }
  const std::size_t before = mistakes.size();
  std::vector<EntryPattern> out;
  for (const Value& item : value.items) {
    const std::optional<std::string> text = scalar(item, "an entry, such as 1 or 1 SetX=10");
    if (text) out.push_back(noted(item, parseEntry(*text)).value_or(EntryPattern()));
  }
  return mistakes.size() == before ? std::optional(out) : std::nullopt;
}

std::optional<std::vector<EntryPattern>> Reading::log(const Value& value) {
  std::optional<std::vector<EntryPattern>> out = entries(value);
  for (std::size_t i = 0; out && i < out->size(); ++i) {
    const std::optional<Index> index = std::exchange((*out)[i].index, std::nullopt);
    if (index.value_or(i + 1) == Index(i + 1)) continue;
    wrong(value.items[i].at, "'{}' is in place {} of this log: expected an entry of that index",
          value.items[i].text, i + 1);
    return std::nullopt;
  }
  return out;
}

bool Reading::hasMembers(const Value& mapping, std::string_view of,
                         const std::vector<std::string>& words) {
  if (!mapping.isMapping()) {
    expected(mapping, filled("{} (a mapping with the keys {})", of, andList(words)));
  } else if (mapping.keys.empty()) {
    expected(mapping, filled("{} with at least one of the keys {}", of, orList(words)));
  }
  for (std::size_t i = 0; i < mapping.keys.size(); ++i) {
    const Key& key = mapping.keys[i];
    if (std::ranges::contains(words, key.text)) continue;
    wrong(key.at, "{} has no key '{}'{}", of, key.text,
          adviceOn(*this, key, mapping.items[i], of, words));
  }
  return !mapping.keys.empty();
}

void Reading::members(const Value& mapping, std::string_view of, const std::vector<Member>& known) {
  std::vector<std::string> words;
  for (const Member& member : known) words.emplace_back(member.key);
  if (!hasMembers(mapping, of, words)) return;
  for (std::size_t i = 0; i < mapping.keys.size(); ++i) {
    const auto member = std::ranges::find(known, mapping.keys[i].text, &Member::key);
    if (member == known.end() || mapping.find(member->key) != &mapping.items[i]) continue;
    member->read(mapping.items[i]);
  }
}

bool Reading::isTable(const Value& value, std::string_view what) {
  if (value.isMapping() && !value.keys.empty()) return true;
  expected(value, filled("a mapping from {}", what));
  return false;
}

void Reading::eachItem(const Value& value, std::string_view what, const ReadValue& read) {
  if (!value.isSequence()) return read(value);
  if (value.items.empty()) expected(value, what);
  for (const Value& item : value.items) read(item);
}

void Reading::serverMembers(const Value& mapping, const ReadForServer& read) {
  if (!isTable(mapping, "servers")) return;
  std::vector<Parsed<std::vector<Target>>> keys;
  ServerSet named;  // first, because `others` may be anywhere
  for (const Key& key : mapping.keys) {
    const auto& [whom, why] =
        keys.emplace_back(parseTargets(key.text, serversAnd({"all", "others"})));
    if (whom && !isOthers(*whom)) named = named | known(*whom, {}).value_or(ServerSet());
  }
  ServerSet seen;
  for (std::size_t i = 0; i < mapping.keys.size(); ++i) {
    const Key& key = mapping.keys[i];
    const auto& [whom, why] = keys[i];
    if (!whom) wrong(key.at, why);
    if (!whom || mapping.find(key.text) != &mapping.items[i]) continue;
    const std::optional<ServerSet> servers = known(*whom, named);
    if (!servers) {
      wrong(key.at, "'{}' is not known before the run: expected servers by name", key.text);
      continue;
    }
    if (servers->empty()) wrong(key.at, "there are no others: all are named beside");
    for (ServerId id : *servers) {
      if (seen.contains(id)) {
        wrong(key.at, "server '{}' appears a second time", cast.servers[id.value - 1]);
      }
      seen.insert(id);
      read(mapping.items[i], id);
    }
  }
}

bool Reading::noOthers(const Value& value, const std::vector<Target>& targets) {
  const bool has = isOthers(targets);
  if (has) wrong(value.at, "'others' is ambiguous here: expected servers, followers or all");
  return !has;
}

Cast Reading::serversAnd(std::vector<std::string> words) const {
  return {.servers = cast.servers, .named = cast.named, .roles = std::move(words)};
}

std::optional<ServerSet> Reading::known(const std::vector<Target>& targets,
                                        const ServerSet& beside) const {
  const ServerSet all = ServerSet::firstServers(scenario.world.servers);
  ServerSet out;
  for (const Target& target : targets) {
    switch (target.kind) {
      case Target::Kind::Server: out.insert(target.server); break;
      case Target::Kind::All: out = all; break;
      case Target::Kind::Others: out = out | (all - beside); break;
      default: return std::nullopt;
    }
  }
  return out;
}

Parsed<Who> Reading::othersIn(const Value& table) const {
  ServerSet rest = ServerSet::firstServers(scenario.world.servers);
  for (const Key& key : table.keys) {
    const std::optional<Who> who = parseWho(key.text, cast).value;
    if (!who || isOthers(who->targets)) continue;
    const std::optional<ServerSet> named = known(who->targets, {});
    if (!named) {
      return Wrong("'others' beside '{}' is not known before the run: expected servers by name",
                   key.text);
    }
    rest = rest - *named;
  }
  if (rest.empty()) return Wrong("there are no others: all are named beside");
  Who out;
  for (ServerId id : rest) out.targets.push_back(serverAlone(id));
  return {out};
}

// `others` are all servers that are not at the other end.
std::optional<Reading::Ends> Reading::ends(const Arrow& arrow) const {
  const bool open = isOthers(arrow.from);
  const std::optional<ServerSet> first = known(open ? arrow.to : arrow.from, {});
  if (!first) return std::nullopt;
  const std::optional<ServerSet> second = known(open ? arrow.from : arrow.to, *first);
  if (!second) return std::nullopt;
  return open ? Ends{*second, *first} : Ends{*first, *second};
}

bool Reading::checkName(Position at, const std::string& name) {
  std::string mistake = wrongName(name);
  if (mistake.empty() && std::ranges::contains(cast.servers, name))
    mistake = filled("there is a server '{}' already", name);
  if (!mistake.empty()) wrong(at, mistake);
  return mistake.empty();
}

void Reading::giveName(Position at, const std::string& name) {
  given.push_back({name, at});
  if (!std::ranges::contains(cast.named, name)) cast.named.push_back(name);
}

}  // namespace raft::scenario
