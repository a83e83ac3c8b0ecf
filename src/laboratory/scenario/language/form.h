// The parts of a scenario's file. Each is described once, for reading and for printing: a Form
// describes a value, and a Field a key of a mapping with its value.
//
// After a mistake, reading continues with an arbitrary value to find the other mistakes. No
// scenario with a mistake leaves the reader.
#pragma once
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "scenario/language/print.h"
#include "scenario/language/reading.h"

namespace raft::scenario {

template <class T>
struct Form {
  std::string expected;  // for messages: "on or off"
  std::function<T(Reading&, const Value&)> read;
  std::function<Value(const T&, const ServerNames&)> print;

  // The value, or nothing if it has a mistake.
  std::optional<T> readIfRight(Reading& in, const Value& value) const {
    const std::size_t before = in.mistakes.size();
    T out = read(in, value);
    return in.mistakes.size() == before ? std::optional(std::move(out)) : std::nullopt;
  }
  // The same form with one more check: `misfit` returns the mistake in a value, or an empty text.
  template <class Misfit>
  Form but(Misfit misfit) const {
    Form out = *this;
    out.read = [form = *this, misfit](Reading& in, const Value& value) {
      const std::optional<T> is = form.readIfRight(in, value);
      const std::string wrong = is ? misfit(*is, value) : "";
      if (!wrong.empty()) in.wrong(value.at, wrong);
      return is.value_or(T());
    };
    return out;
  }
};

template <class Whole>
struct Field {
  std::string_view key;
  std::function<void(Reading&, const Value&, Whole&)> read;
  std::function<Value(const Whole&, const ServerNames&)> print;  // Nothing for a default value
  std::string_view needs = {};  // the message if the key is missing, for example "a `command`"

  template <class Read, class Print>
  Field(std::string_view name, Read how, Print back) : key(name), read(how), print(back) {}
  // `place` is a member, or a function that returns a reference to one.
  template <class Place, class Written>
  Field(std::string_view name, Place place, const Form<Written>& form, std::string_view needed = {})
      : key(name),
        read([=](Reading& in, const Value& value, Whole& out) {
          auto&& to = std::invoke(place, out);
          if constexpr (std::is_same_v<std::remove_cvref_t<decltype(to)>, Written>) {
            to = form.read(in, value);  // keeps what is right beside a mistake
          } else if (const auto is = form.readIfRight(in, value)) {
            to = *is;
          }
        }),
        print([=](const Whole& whole, const ServerNames& names) {
          const auto& is = std::invoke(place, whole);
          const Whole usual{};
          if (is == std::invoke(place, usual) && needed.empty()) return Value();
          if constexpr (requires { *is; }) {
            return form.print(*is, names);
          } else {
            return form.print(static_cast<Written>(is), names);
          }
        }),
        needs(needed) {}
};

template <class Whole>
Value printed(const Whole& whole, const std::vector<Field<Whole>>& fields,
              const ServerNames& names) {
  Value out{.kind = Value::Kind::Mapping};
  for (const Field<Whole>& each : fields) {
    Value value = each.print(whole, names);
    if (!value.isNothing()) addMember(out, std::string(each.key), std::move(value));
  }
  return out;
}

// Reads a mapping with these keys. `of` is the name of what it describes, such as "a link".
template <class Whole>
void readFields(Reading& in, const Value& value, std::string_view of,
                const std::vector<Field<Whole>>& fields, Whole& out) {
  std::vector<Member> members;
  for (const Field<Whole>& each : fields) {
    members.push_back({each.key, [&](const Value& v) { each.read(in, v, out); }});
  }
  in.members(value, of, members);
  for (const Field<Whole>& each : fields) {
    if (each.needs.empty() || !value.isMapping() || value.find(each.key)) continue;
    return in.wrong(value.at, "{} needs {}", of, each.needs);
  }
}

// If only the first key is required, its value may also stand alone, without the mapping.
template <class Whole>
Form<Whole> mappingOf(std::string_view of, std::vector<Field<Whole>> fields) {
  const bool hasShortForm = !fields[0].needs.empty() && fields[1].needs.empty();
  return {std::string(of),
          [=](Reading& in, const Value& value) {
            Whole out;
            if (hasShortForm && !value.isMapping()) {
              fields[0].read(in, value, out);
            } else {
              readFields(in, value, of, fields, out);
            }
            return out;
          },
          [=](const Whole& whole, const ServerNames& names) {
            Value out = printed(whole, fields, names);
            return hasShortForm && out.keys.size() == 1 ? Value(out.items[0]) : out;
          }};
}

// A value written as text, with functions that read and write it.
template <class Parse, class Text>
auto textual(std::string_view expected, Parse parse, Text text) {
  using T = typename decltype(parse(std::string_view()).value)::value_type;
  return Form<T>{std::string(expected),
                 [=](Reading& in, const Value& value) {
                   const std::optional<std::string> said = in.scalar(value, expected);
                   return said ? in.noted(value, parse(*said)).value_or(T()) : T();
                 },
                 [=](const T& is, const ServerNames&) { return scalar(text(is)); }};
}

// A single value, or a list of several.
template <class T>
Form<std::vector<T>> oneOrMore(const Form<T>& form) {
  return {form.expected,
          [=](Reading& in, const Value& value) {
            std::vector<T> out;
            in.eachItem(value, form.expected,
                        [&](const Value& one) { out.push_back(form.read(in, one)); });
            return out;
          },
          [=](const std::vector<T>& all, const ServerNames& names) {
            return oneOrList(all, [&](const T& each) { return form.print(each, names); });
          }};
}

// A mapping from keys to values of these forms: {A -> B: is lost}. `expected` ends with an example.
template <class Row, class Key, class T>
Form<std::vector<Row>> tableOf(std::string_view expected, Key Row::* key, const Form<Key>& keys,
                               T Row::* behind, const Form<T>& values) {
  return {std::string(expected),
          [=](Reading& in, const Value& value) {
            std::vector<Row> out(in.isTable(value, expected) ? value.keys.size() : 0);
            for (std::size_t i = 0; i < out.size(); ++i) {
              const auto& [text, at] = value.keys[i];
              out[i].*key = keys.read(in, {.kind = Value::Kind::Scalar, .at = at, .text = text});
              out[i].*behind = values.read(in, value.items[i]);
            }
            return out;
          },
          [=](const std::vector<Row>& rows, const ServerNames& names) {
            Value out{.kind = Value::Kind::Mapping};
            for (const Row& row : rows) {
              addMember(out, keys.print(row.*key, names).text, values.print(row.*behind, names));
            }
            return out;
          }};
}

// Forms for several parts of a file (forms.cpp).
Form<std::string> words(std::string_view expected);
// A text that is right if `mistakeIn` returns nothing, or else in quotes.
Form<std::string> quotable(std::string_view expected, std::string_view what,
                           std::string (*mistakeIn)(std::string_view));
// One of two words. `yes` and `no` begin with them, and their synonyms follow.
Form<bool> either(std::string_view expected, std::string_view yes, std::string_view no);
Form<bool> onOrOff();
Form<std::uint64_t> number(std::string_view expected);
// From 1 to `most`. `instead` is the expectation in messages about other numbers.
Form<std::uint64_t> numberUpTo(std::uint64_t most, std::string_view expected,
                               std::string_view instead);
Form<Duration> duration();
Form<DurationRange> durationRange();
Form<Time> moment();
// A form for times without 0.
template <class T>
Form<T> positive(const Form<T>& form) {
  return form.but([](const T&, const Value& value) {
    const bool is = parseRange(value.text).value->least > Duration(0);
    return is ? "" : filled("expected a time above 0, not '{}'", value.text);
  });
}
Form<std::uint32_t> percentage();
Form<std::vector<Target>> servers();  // for actions
Form<std::vector<std::string>> commands();
Form<std::vector<ClientSettings>> clients();
Form<std::vector<Measure>> measures();

// At which moments conditions are tested (read_conditions.cpp).
enum class Moment : std::uint8_t { Any, One, End, Asked };  // Asked: any, and may be a question
Form<std::vector<Condition>> conditions(Moment moment);

// A lesson's task, and the conditions of `never`, which may be meant as one (task.cpp).
Form<Task> task();
Form<std::vector<Condition>> forbiddenConditions();

// Settings of links (links.cpp).
enum class When : std::uint8_t { BeforeTheRun, InTheRun };
Form<NetworkPatch> network(When when);
Form<Arrow> link(When when);
Form<Partition> partition();

// The keys of a step for actions and texts (actions.cpp). Each prints Nothing for other actions.
const std::vector<Field<Action::What>>& actionFields();

Field<Scenario> steps();  // steps.cpp

// `key: value` for all servers, or `key: {A: value, others: value}`.
struct ServerSetting {
  Field<sim::HostSettings> field;
  std::string_view within;  // the mapping around it, such as "replication", or empty
  std::string expected;     // the possible values, for messages: "on or off"
  std::function<void(sim::HostSettings&)> reset;  // to the default
};

// In the order of a printed file, in which they are also read.
const std::vector<ServerSetting>& serverSettings();
// The keys for settings at the top of a file.
std::vector<Field<Scenario>> settingFields();

// Changes the number of servers. New ones have the default settings.
inline void setServers(sim::WorldSettings& world, std::uint32_t servers) {
  world.servers = servers;
  world.hosts.resize(servers);
}
// The place of a setting in a sim::HostSettings, such as ofRaft(&Settings::heartbeatInterval).
template <class T>
auto ofRaft(T Settings::* setting) {
  return [=](auto& host) -> auto& { return host.raft.*setting; };
}
template <class T>
auto ofRaft(T SettingsExtensions::* setting) {
  return [=](auto& host) -> auto& { return host.raft.beyond.*setting; };
}

}  // namespace raft::scenario
