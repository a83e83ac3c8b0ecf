// The actions of steps: what a scenario does to the servers, and what it says of them.
#include <algorithm>

#include "scenario/language/form.h"
#include "scenario/language/phrase.h"

template class raft::OneOf<raft::scenario::AnyAction>;

namespace raft::scenario {
namespace {

using ActionField = Field<Action::What>;

template <class A>
ActionField action(std::string_view key, const Form<A>& form) {
  return {key,
          [=](Reading& in, const Value& value, Action::What& out) { out = form.read(in, value); },
          [=](const Action::What& what, const ServerNames& names) {
            const A* is = what.as<A>();
            return is ? form.print(*is, names) : Value();
          }};
}

// An action with one part, and perhaps a kind that depends on its key.
template <class A, class T, class Kind = bool>
ActionField action(std::string_view key, T A::* part, const Form<T>& form, Kind A::* kind = nullptr,
                   std::type_identity_t<Kind> is = Kind()) {
  return action<A>(key, {form.expected,
                         [=](Reading& in, const Value& value) {
                           A out{};
                           if (kind) out.*kind = is;
                           out.*part = form.read(in, value);
                           return out;
                         },
                         [=](const A& a, const ServerNames& names) {
                           return !kind || a.*kind == is ? form.print(a.*part, names) : Value();
                         }});
}

// One server. `why` begins the message about several.
Form<Target> oneServer(std::string_view why) {
  return {"a server",
          [=](Reading& in, const Value& value) {
            const auto some = in.targets(value, in.serversAnd({"leader", "a follower"}));
            if (some.size() == 1 && !meansSeveral(some[0])) return some[0];
            if (!some.empty()) in.expected(value, "a name, leader or a follower", why);
            return Target();
          },
          [](const Target& one, const ServerNames& names) { return scalar(textOf(one, names)); }};
}

Form<TransferLeadership> transfer() {
  const auto misfit = [](const TransferLeadership& is, const Value& value) -> std::string {
    using enum Target::Kind;
    const bool known = is.to.kind == Server || is.to.kind == Named || is.to.kind == Leader;
    if (!known || is.to != is.from) return {};
    return filled(
        "a leader transfers leadership to another server: expected a name or a follower, not {}",
        shown(value.isMapping() ? *value.find("to") : value));
  };
  Form<TransferLeadership> out = mappingOf<TransferLeadership>(
      "a transfer",
      {{"to", &TransferLeadership::to, oneServer("leadership goes to one server: "),
        "`to`: the server that takes over"},
       {"from", &TransferLeadership::from, oneServer("one server transfers leadership: ")}});
  out.print = [print = out.print](const TransferLeadership& is, const ServerNames& names) {
    Value value = print(is, names);
    std::ranges::reverse(value.keys);  // from A to B
    std::ranges::reverse(value.items);
    return value;
  };
  return out.but(misfit);
}

// `members: [A, B, C]` lists all members. `members: {add: D, remove: A}` keeps the others.
Form<ChangeMembers> membershipChange() {
  const Form<ChangeMembers> change = mappingOf<ChangeMembers>(
      "a membership change", {{"add", &ChangeMembers::add, servers()},
                              {"learner", &ChangeMembers::learners, servers()},
                              {"remove", &ChangeMembers::remove, servers()}});
  return {change.expected,
          [=](Reading& in, const Value& value) {
            return value.isMapping() ? change.read(in, value)
                                     : ChangeMembers{.all = servers().read(in, value)};
          },
          [=](const ChangeMembers& is, const ServerNames& names) {
            return is.all.empty() ? change.print(is, names) : servers().print(is.all, names);
          }};
}

Parsed<std::uint64_t> parseWhole(std::string_view text) {
  Tokens in(text);
  const std::optional<std::uint64_t> whole = parseCount(in.take());
  in.acceptAny({"entry", "entries"});
  if (whole && in.atEnd()) return {whole};
  return Wrong("expected how many entries are whole, such as 1 entry, not '{}'", text);
}

// `crash: A`, or a crash during a write: `crash: {servers: A, torn after: 1 entry}`.
Form<ServerAction> crash() {
  const Form<std::uint64_t> whole =
      textual("how many entries are whole, such as 1 entry", parseWhole,
              [](std::uint64_t is) { return trace::counted(is, "entry", "entries"); });
  Form<ServerAction> out =
      mappingOf<ServerAction>("a crash", {{"servers", &ServerAction::targets, servers(),
                                           "`servers`, such as {servers: A, torn after: 1 entry}"},
                                          {"torn after", &ServerAction::whole, whole}});
  out.print = [print = out.print](const ServerAction& is, const ServerNames& names) {
    return is.verb == ServerAction::Verb::Crash ? print(is, names) : Value();
  };
  return out;
}

// `suspect: A` gives the hint to all others, `suspect: {servers: A, by: B}` to some.
Form<Suspect> suspicion() {
  return mappingOf<Suspect>("a suspicion", {{"servers", &Suspect::servers, servers(),
                                             "`servers`, such as {servers: A, by: B}"},
                                            {"by", &Suspect::by, servers()}});
}

Form<std::vector<ChangeDisks::One>> diskFaults() {
  Form<std::vector<Target>> whose = servers();
  whose.print = [](const std::vector<Target>& all, const ServerNames& names) {
    return scalar(textOf(all, names));
  };
  return tableOf(
      "servers to disk faults, such as {A: stalls}", &ChangeDisks::One::targets, whose,
      &ChangeDisks::One::action,
      textual("a disk fault", parseDisk, [](const DiskAction& is) { return textOf(is); }));
}

Form<std::vector<ArrangeMessages::One>> messageOutcomes() {
  const auto outcome = textual("a message outcome", parseCarriage,
                               [](const sim::Carriage& is) { return textOf(is); });
  return tableOf("links to the outcome of the next message, such as {A -> B: is lost}",
                 &ArrangeMessages::One::arrow, link(When::InTheRun), &ArrangeMessages::One::next,
                 oneOrMore(outcome));
}

Form<std::vector<ChangeFlights::One>> messageFates() {
  return tableOf("links to a change of one message, such as {A -> B: message 3 is lost}",
                 &ChangeFlights::One::arrow, link(When::InTheRun), &ChangeFlights::One::fate,
                 textual("a change of a message", parseMessageFate,
                         [](const MessageFate& is) { return textOf(is); }));
}

Form<Heal> heal() {
  const Form<std::vector<Arrow>> links = oneOrMore(link(When::InTheRun));
  return {"all, or links",
          [=](Reading& in, const Value& value) {
            if (value.isNothing() || value.text == "all" || value.text == "true") return Heal();
            if (value.isSequence() || value.text.contains("->")) return Heal{links.read(in, value)};
            in.wrong(value.at, "expected `heal: all`, or links such as `heal: A <-> B`, not {}",
                     shown(value));
            return Heal();
          },
          [=](const Heal& heal, const ServerNames& names) {
            return heal.links.empty() ? scalar("all") : links.print(heal.links, names);
          }};
}

Form<NameServers> name() {
  return {"one name and its servers",
          [](Reading& in, const Value& value) {
            if (!value.isMapping() || value.keys.size() != 1) {
              in.expected(value, "one name and its servers, such as {old: leader}");
              return NameServers();
            }
            const auto& [text, at] = value.keys[0];
            const std::vector<Target> whom = servers().read(in, value.items[0]);
            if (in.checkName(at, text) && !whom.empty()) in.giveName(at, text);
            return NameServers{text, whom};
          },
          [](const NameServers& is, const ServerNames& names) {
            Value out{.kind = Value::Kind::Mapping};
            addMember(out, is.name, servers().print(is.targets, names));
            return out;
          }};
}

std::vector<ActionField> allActions() {
  const auto verb = [](std::string_view key, ServerAction::Verb is) {
    return action(key, &ServerAction::targets, servers(), &ServerAction::verb, is);
  };
  using enum ServerAction::Verb;
  const Form<Propose> proposal = mappingOf<Propose>(
      "a proposal", {{"command", &Propose::commands, commands(), "a `command`"},
                     {"to", &Propose::to, oneServer("a command goes to one server: ")}});
  const Form<ReadKey> read = mappingOf<ReadKey>(
      "a read", {{"key", &ReadKey::key, quotable("a key, such as x", "a key, such as x", wrongKey),
                  "a `key`"},
                 {"from", &ReadKey::from, oneServer("a read goes to one server: ")},
                 {"local", &ReadKey::local, onOrOff()}});
  const auto remark = textual(
      "a text", [](auto text) { return Parsed<std::string>{std::string(trimmed(text))}; },
      std::identity());
  return {
      action("propose", proposal),
      action("read", read),
      action("members", membershipChange()),
      action("crash", crash()),
      verb("restart", Restart),
      verb("pause", Pause),
      verb("resume", Resume),
      verb("snapshot", Snapshot),
      verb("time out", TimeOut),
      action("suspect", suspicion()),
      action("transfer", transfer()),
      action("partition", partition()),
      action("cut", &Cut::arrows, oneOrMore(link(When::InTheRun)), &Cut::up, false),
      action("mend", &Cut::arrows, oneOrMore(link(When::InTheRun)), &Cut::up, true),
      action("heal", heal()),
      action("network", &ChangeNetwork::patch, network(When::InTheRun)),
      action("message", &ArrangeMessages::links, messageOutcomes()),
      action("in flight", &ChangeFlights::links, messageFates()),
      action("disk", &ChangeDisks::disks, diskFaults()),
      action("seed", &DrawAnew::seed, number("a seed (a whole number)")),
      action("note", &Note::text, remark),
      action("name", name()),
      action("expect", &Expect::conditions, conditions(Moment::One)),
      action("why", &AskWhy::conditions, conditions(Moment::Asked)),
      action("always", &Watch::conditions, conditions(Moment::Any), &Watch::never, false),
      action("never", &Watch::conditions, forbiddenConditions(), &Watch::never, true),
  };
}

}  // namespace

const std::vector<ActionField>& actionFields() {
  static const std::vector<ActionField> all = allActions();
  return all;
}

}  // namespace raft::scenario
