// Forms for single values, lists of servers and commands, clients and measurements.
#include <algorithm>

#include "scenario/language/form.h"

namespace raft::scenario {

Form<std::string> words(std::string_view expected) {
  return textual(
      expected, [](std::string_view text) { return Parsed<std::string>{std::string(text)}; },
      std::identity());
}

Form<std::string> quotable(std::string_view expected, std::string_view what,
                           std::string (*mistakeIn)(std::string_view)) {
  Form<std::string> out = words(expected).but([=](const std::string& is, const Value& value) {
    if (is.empty()) return filled("expected {}, not an empty one", what);
    return value.quoted ? "" : mistakeIn(is);
  });
  out.print = [=](const std::string& is, const ServerNames&) {
    Value value = scalar(is);
    value.quoted = !mistakeIn(is).empty();
    return value;
  };
  return out;
}

Form<bool> either(std::string_view expected, std::string_view yes, std::string_view no) {
  const auto parse = [=](std::string_view text) -> Parsed<bool> {
    if (isAmong(yes, text) || isAmong(no, text)) return {isAmong(yes, text)};
    return Wrong("expected {}, not '{}'", expected, text);
  };
  return textual(expected, parse, [=](bool is) {
    const std::string_view all = is ? yes : no;
    return std::string(all.substr(0, all.find(' ')));
  });
}

Form<bool> onOrOff() { return either("on or off", "on yes true", "off no false"); }

Form<std::uint64_t> number(std::string_view expected) {
  return {std::string(expected),
          [=](Reading& in, const Value& value) { return in.count(value, expected).value_or(0); },
          [](std::uint64_t is, const ServerNames&) { return scalar(std::to_string(is)); }};
}

Form<std::uint64_t> numberUpTo(std::uint64_t most, std::string_view expected,
                               std::string_view instead) {
  return number(expected).but([=](std::uint64_t is, const Value& value) {
    return 0 < is && is <= most ? "" : filled("expected {}, not '{}'", instead, value.text);
  });
}

Form<Duration> duration() {
  return textual("a time, such as 10 ms", parseDuration,
                 [](Duration is) { return durationText(is); });
}

Form<Time> moment() {
  const auto parse = [](std::string_view text) -> Parsed<Time> {
    const auto [time, wrong] = parseDuration(text);
    return {time, wrong};
  };
  return textual("a time, such as 10 ms", parse, [](Time is) { return durationText(is); });
}

Form<DurationRange> durationRange() {
  return textual("a time or a range of times, such as 10 ms or 150..300 ms", parseRange, rangeText);
}

Form<std::uint32_t> percentage() {
  return textual("a percentage, such as 10 %", parsePercent, percent);
}

Form<std::vector<Target>> servers() {
  return {"a server or several",
          [](Reading& in, const Value& value) {
            const std::vector<Target> whom = in.targets(value);
            return in.noOthers(value, whom) ? whom : std::vector<Target>();
          },
          [](const std::vector<Target>& all, const ServerNames& names) {
            return oneOrList(all, [&](const Target& each) { return scalar(textOf(each, names)); });
          }};
}

Form<std::vector<std::string>> commands() {
  Form<std::string> command = quotable("a command, such as SetX=10", "a command", unreadable);
  // The state machine answers a malformed command, and a scenario may want to show that.
  command.read = [strict = command.read](Reading& in, const Value& value) {
    if (value.quoted || !isMalformed(value.text)) return strict(in, value);
    in.scenario.warnings.push_back({value.at, unreadable(value.text)});
    Value inQuotes = value;
    inQuotes.quoted = true;
    return strict(in, inQuotes);
  };
  command.expected = "at least one command, such as SetX=10";
  return oneOrMore(command);
}

namespace {

const std::vector<Field<ClientSettings>>& clientFields() {
  using C = ClientSettings;
  static const Form<std::uint64_t> requests =
      number("how many requests it makes").but([](std::uint64_t is, const Value&) {
        return is > 0 ? ""
                      : "expected 1 request or more (without `requests` a client makes them "
                        "without end)";
      });
  static const std::vector<Field<C>> all = {
      {"start", &C::start, moment()},
      {"interval", &C::interval, positive(duration())},
      {"timeout", &C::timeout, positive(duration())},
      {"session", &C::session, onOrOff()},
      {"commands",
       [](Reading& in, const Value& value, C& client) {
         for (const std::string& each : commands().read(in, value)) {
           client.commands.emplace_back(std::string_view(each));
         }
       },
       [](const C& client, const ServerNames& names) {
         std::vector<std::string> texts;
         for (const Command& each : client.commands) texts.emplace_back(each.bytes());
         return texts.empty() ? Value() : commands().print(texts, names);
       }},
      {"keys", &C::keys, numberUpTo(1000, "on how many keys it operates", "1 to 1000 keys")},
      {"requests",
       [](Reading& in, const Value& value, C& client) {
         client.requests = requests.read(in, value);
       },
       [](const C& client, const ServerNames&) {
         const bool isUsual = client.requests == client.commands.size();
         return isUsual ? Value() : scalar(std::to_string(client.requests));
       }},
  };
  return all;
}

// Without `requests`, a client sends each of its commands once.
ClientSettings readClient(Reading& in, const Value& value) {
  ClientSettings out;
  if (value.isMapping() && value.keys.empty()) return out;  // with the default settings
  readFields(in, value, "a client", clientFields(), out);
  const Value* keys = value.find("keys");
  if (keys && value.find("commands")) {
    in.wrong(keys->at, "a client has 'commands', or makes up operations on 'keys', not both");
  }
  if (!value.find("requests")) out.requests = out.commands.size();
  return out;
}

}  // namespace

Form<std::vector<ClientSettings>> clients() {
  return {"a client",
          [](Reading& in, const Value& value) {
            std::vector<ClientSettings> out;
            if (!value.isScalar()) {
              in.eachItem(value, "a client",
                          [&](const Value& one) { out.push_back(readClient(in, one)); });
              return out;
            }
            const std::uint64_t count = in.count(value, "how many clients there are").value_or(0);
            if (count <= 1000) return std::vector<ClientSettings>(count);
            in.wrong(value.at, "'{}' clients are too many: expected at most 1000", value.text);
            return out;
          },
          [](const std::vector<ClientSettings>& all, const ServerNames& names) {
            const bool alike = std::ranges::count(all, ClientSettings()) == std::ssize(all);
            if (alike) return scalar(std::to_string(all.size()));
            return listOf(all,
                          [&](const auto& each) { return printed(each, clientFields(), names); });
          }};
}

namespace {

// A key that chooses one of these by its name. `cannot` says what other words lack.
Field<Measure> choice(std::string_view key, const std::vector<Measure::What>& known,
                      std::string_view cannot) {
  const auto read = [=](Reading& in, const Value& value, Measure& out) {
    std::vector<std::string> words;
    for (const Measure::What each : known) words.emplace_back(nameOf(each));
    const std::optional<std::string> text = in.scalar(value, orList(words));
    if (!text) return;
    const auto found = std::ranges::find(words, *text);
    if (found == words.end()) {
      return in.wrong(value.at, "'{}' {}: expected {}", *text, cannot, orList(words));
    }
    if (out.what != Measure::What::Duration) {
      return in.wrong(value.at, "`count` and `of` exclude each other: expected two measurements");
    }
    out.what = known[found - words.begin()];
  };
  const auto print = [=](const Measure& is, const ServerNames&) {
    const bool has = std::ranges::count(known, is.what) != 0;
    return has ? scalar(std::string(nameOf(is.what))) : Value();
  };
  return {key, read, print};
}

const Form<Measure>& measurement() {
  using enum Measure::What;
  static const Form<Measure> form = mappingOf<Measure>(
      "a measurement", {choice("count", {Messages, Bytes, Elections, Terms}, "cannot be counted"),
                        choice("of", {Requests}, "have no latency"),
                        {"from", &Measure::from, conditions(Moment::One)},
                        {"until", &Measure::until, conditions(Moment::One)},
                        {"for", &Measure::held, positive(duration())},
                        {"within", &Measure::within, positive(duration())}});
  return form;
}

// Reports what a measurement lacks.
void checkMeasure(Reading& in, const Key& name, const Value& value, const Measure& measure) {
  if (measure.what == Measure::What::Requests && in.cast.clients == 0) {
    in.wrong(value.find("of")->at, "no client makes requests: expected such as `clients: 3`");
  }
  const Value* held = value.find("for");
  if (held) checkHeld(in, held->at, measure.until, measure.held);
  if (held && !value.find("until")) {
    in.wrong(held->at, "`for` says how long `until` must hold: expected both");
  }
  if (value.keys.empty() || value.find("count") || value.find("of")) return;
  for (const auto& [key, does] : {std::pair("from", "begins"), std::pair("until", "ends")}) {
    if (value.find(key)) continue;
    in.wrong(name.at, "'{}' has no `{}`: expected the condition with which it {}", name.text, key,
             does);
  }
}

std::vector<Measure> readMeasures(Reading& in, const Value& value) {
  const char* const expected =
      "expected a name with what it measures, such as `downtime: {from: leader crashes, until: "
      "there is a leader}`, not {}";
  if (!value.isMapping() || value.keys.empty()) {
    in.wrong(value.at, expected, shown(value));
  }
  std::vector<Measure> out;
  for (std::size_t i = 0; i < value.keys.size(); ++i) {
    const Key& name = value.keys[i];
    const Value& one = value.items[i];
    if (!one.isMapping()) {
      in.wrong(name.at, expected, quoted(name.text) + " with " + shown(one));
    } else if (value.find(name.text) == &one) {
      Measure& measure = out.emplace_back(measurement().read(in, one));
      measure.at = name.at;
      measure.name = name.text;
      checkMeasure(in, name, one, measure);
    }
  }
  return out;
}

Value printMeasures(const std::vector<Measure>& all, const ServerNames& names) {
  Value out{.kind = Value::Kind::Mapping};
  for (const Measure& each : all) addMember(out, each.name, measurement().print(each, names));
  return out;
}

}  // namespace

std::string_view unitOf(Measure::What what) {
  const bool isTime = what == Measure::What::Duration || what == Measure::What::Requests;
  return isTime ? "ms" : nameOf(what);
}

Form<std::vector<Measure>> measures() { return {"what to measure", readMeasures, printMeasures}; }

}  // namespace raft::scenario
