#include "cli/game/move.h"

#include <algorithm>
#include <iterator>
#include <sstream>

#include <fmt/ranges.h>

#include "cli/game/servers.h"
#include "cli/game/writes.h"
#include "cli/quantities.h"
#include "raft/quorum.h"
#include "scenario/language/event_question.h"
#include "text/text.h"

namespace raft::cli::game {
namespace move {
namespace {

using scenario::isAmong;
using scenario::lowered;
using scenario::Parsed;
using scenario::Wrong;
using Steps = std::vector<std::string>;

// `why` and `undo` play the whole game again, perhaps without optimisation.
constexpr Duration longestWait = std::chrono::minutes(1);

// The text with `|` in place of each of these, in any case.
std::string withBars(std::string text, std::initializer_list<std::string_view> separators) {
  for (const std::string_view each : separators) {
    for (std::size_t at = 0; (at = lowered(text).find(each)) != std::string::npos;)
      text.replace(at, each.size(), "|");
  }
  return text;
}

// "{A B} {C}", "A B / C", "A from B", "A-B", "A B and C D", "AB CD".
std::string withBarsBetweenGroups(const std::string& typed) {
  if (typed.contains('|')) return typed;
  const bool hasOnlyCapitals = typed.find_first_not_of("ABCDEFGHI ") == std::string::npos;
  if (hasOnlyCapitals && typed.size() > 1 && typed[1] != ' ') return withBars(typed, {" "});
  const std::size_t joiner = typed.find(" and ");
  const bool joinsGroups = joiner == 3 && typed[1] == ' ' && !typed.contains(',');
  return withBars(joinsGroups ? withBars(typed, {" and "}) : typed,
                  {" from ", "<->", "->", "-", "/", " vs ", "} {", "}{", "}, {", "} and {", "] [",
                   "], [", ") (", ")(", "), ("});
}

struct Translator {
  const scenario::Run& run;
  const sim::World& world = run.world();
  const ServerSet all = allServers(world);
  const ServerSet running = runningServers(world);
  const ServerSet up = those(all, [this](ServerId id) { return world.isUp(id); });

  std::string listOf(const ServerSet& servers) const {
    Steps names;
    for (const ServerId id : servers) names.push_back(run.names().of(id));
    return fmt::format("[{}]", fmt::join(names, ", "));
  }
  void add(const char* key, const ServerSet& servers, Steps& steps) const {
    if (!servers.empty()) steps.push_back(fmt::format("{}: {}", key, listOf(servers)));
  }
  Parsed<Steps> onServers(const char* key, const std::string& typed, const ServerSet& able) const {
    const Parsed<ServerSet> servers = parseServers(typed, able, run);
    if (!servers.value) return Wrong("{}", servers.wrong);
    return {Steps{fmt::format("{}: {}", key, listOf(*servers.value))}};
  }

  // Servers.

  // `reboots`: a running server crashes first. Roles mean those that are away, if there are any.
  Parsed<Steps> start(const std::string& typed, bool reboots) const {
    const ServerSet able = reboots && running == all ? all : all - running;
    if (namesNoServer(typed) && running == all) return Wrong("no server is stopped or paused");
    const Parsed<ServerSet> servers = parseServers(namesNoServer(typed) ? "all" : typed, able, run);
    if (!servers.value) return Wrong("{}", servers.wrong);
    if (const ServerSet runs = *servers.value & running; !runs.empty() && !reboots)
      return Wrong("{} is neither stopped nor paused", run.names().of(*runs.begin()));
    const ServerSet paused = (*servers.value & up) - running;
    Steps steps;
    if (reboots) add("crash", *servers.value & running, steps);
    add("restart", *servers.value - paused, steps);
    add("resume", paused, steps);
    return {steps};
  }
  Parsed<Steps> timeOut(const std::string& typed) const {
    const ServerSet able =
        those(running, [&](ServerId id) { return !world.server(id).isLeader(); });
    return onServers("time out", namesNoServer(typed) ? "follower" : typed, able);
  }

  // The network.

  Parsed<std::vector<ServerSet>> groupsIn(const std::string& typed) const {
    std::vector<ServerSet> groups;
    ServerSet left = all;
    std::istringstream in(typed + " ");
    for (std::string part; std::getline(in, part, '|');) {
      const Parsed<ServerSet> group = parseServers(part, left, run);
      if (!group.value) return Wrong("{}", group.wrong);
      if (const ServerSet twice = *group.value - left; !twice.empty()) {
        return Wrong("{} is in two groups: expected each server once, as in: partition A | B C",
                     run.names().of(*twice.begin()));
      }
      left = left - groups.emplace_back(*group.value);
    }
    return {groups};
  }
  // The servers that no group has form one more.
  std::string partitionInto(std::vector<ServerSet> groups) const {
    ServerSet left = all;
    for (const ServerSet& group : groups) left = left - group;
    groups.push_back(left);
    Steps lists;
    for (const ServerSet& group : groups) {
      if (!group.empty()) lists.push_back(listOf(group));
    }
    return lists.size() == 1 ? "heal: all" : fmt::format("partition: [{}]", fmt::join(lists, ", "));
  }
  // The groups of the partition in force, with `servers` as a group of their own.
  std::vector<ServerSet> groupsWith(const ServerSet& servers) const {
    std::vector<ServerSet> groups = {servers};
    for (const ServerId id : all - servers) {
      const ServerSet its = world.network().groupOf(id) - servers;
      if (*its.begin() == id) groups.push_back(its);
    }
    return groups;
  }
  Steps linksBetween(const ServerSet& from, const ServerSet& to, const char* arrow) const {
    Steps links;
    for (const ServerId one : from) {
      for (const ServerId other : to)
        links.push_back(fmt::format("{} {} {}", run.names().of(one), arrow, run.names().of(other)));
    }
    return links;
  }
  Parsed<Steps> separate(Verb verb, const std::string& typed) const {
    if (typed.size() == 3 && typed[1] == '/' && text::parseCount(typed.substr(0, 1)))
      return Wrong("expected the servers of each group, such as: partition A B | C");
    auto [groups, wrong] = groupsIn(withBarsBetweenGroups(typed));
    if (!groups) return Wrong("{}", wrong);
    const ServerSet first = groups->front();
    if (verb == Verb::Cut && groups->size() == 1 && first.size() == 2)
      return cut({*first.begin()}, first - ServerSet{*first.begin()}, "<->");
    if (first == all)
      return Wrong("that leaves no server on the other side: expected groups such as A | B C");
    if (groups->size() == 1 && verb != Verb::Partition)
      return {Steps{partitionInto(groupsWith(first))}};
    if (groups->size() != 2) return {Steps{partitionInto(*groups)}};
    if (typed.contains("->") && !typed.contains("<->")) return cut(first, groups->back(), "->");
    // "A from B" says nothing about C.
    const bool namesLinks = verb == Verb::Cut || lowered(typed).contains(" from ");
    if (namesLinks && (first | groups->back()) != all) return cut(first, groups->back(), "<->");
    return {Steps{partitionInto(*groups)}};
  }
  Parsed<Steps> cut(const ServerSet& from, const ServerSet& to, const char* arrow) const {
    return {Steps{fmt::format("cut: [{}]", fmt::join(linksBetween(from, to, arrow), ", "))}};
  }
  // The cut links between these servers, in either direction.
  Steps cutLinks(const ServerSet& some, const ServerSet& others) const {
    Steps links;
    for (const ServerId from : all) {
      const ServerSet meant = (some.contains(from) ? others : ServerSet()) |
                              (others.contains(from) ? some : ServerSet());
      const auto isCut = [&](ServerId to) {
        return to != from && !world.network().link(from, to).up;
      };
      std::ranges::move(linksBetween({from}, those(meant, isCut), "->"), std::back_inserter(links));
    }
    return links;
  }
  // Servers that are apart meet again. If they are together, they meet the others.
  Parsed<Steps> mend(const std::string& typed) const {
    std::string words = withBars(typed, {"<->", "->", "-"});
    std::ranges::replace(words, '|', ' ');
    const Parsed<ServerSet> named = parseServers(namesNoServer(words) ? "all" : words, all, run);
    if (!named.value) return Wrong("{}", named.wrong);
    const ServerSet servers = *named.value;
    if (servers == all) return {Steps{"heal: all"}};
    ServerSet group;
    for (const ServerId id : servers) group = group | world.network().groupOf(id);
    const bool areApart = group != world.network().groupOf(*servers.begin());
    Steps links = cutLinks(servers, servers);
    Steps steps;
    if (links.empty() && !areApart) {
      links = cutLinks(servers, all);
      const std::vector<ServerSet> groups = groupsWith(group);
      if (group != all) {
        steps.push_back(partitionInto(
            groupsWith(group | *std::ranges::max_element(groups.begin() + 1, groups.end(), {},
                                                         &ServerSet::size))));
      }
    }
    if (areApart) steps.push_back(partitionInto(groupsWith(group)));
    if (!links.empty())
      steps.insert(steps.begin(), fmt::format("mend: [{}]", fmt::join(links, ", ")));
    if (steps.empty()) return Wrong("all links of {} work already", run.names().of(servers));
    return {steps};
  }

  // "disk A stalls", "wipe A", "transfer to B", or a step as a scenario has it.
  Parsed<Steps> otherStep(const std::string& typed) const {
    const auto [key, rest] = splitWord(typed);
    if (key.ends_with(':')) return {Steps{key + " " + rest}};
    if (const std::size_t percent = rest.find('%'); percent != rest.npos) {
      const std::size_t number = std::min(percent, rest.find_first_of("0123456789"));
      if (key != "network" || lowered(rest).contains("loss"))
        return {
            Steps{fmt::format("network: {{loss: {}%}}", rest.substr(number, percent - number))}};
    }
    if (isAmong("suspect snapshot", key)) return onServers(key.c_str(), rest, all);
    if (!isAmong("disk wipe transfer", key))
      return Wrong("expected a step as in a scenario, such as: network: {}", "{loss: 20 %}");
    const auto [server, fault] = splitWord(rest);
    const Parsed<ServerSet> servers = parseServers(key == "disk" ? server : rest, all, run);
    if (!servers.value) return Wrong("{}", servers.wrong);
    Steps steps;
    for (const ServerId id : *servers.value) {
      const std::string name = run.names().of(id);
      steps.push_back(key == "transfer"
                          ? "transfer: " + name
                          : fmt::format("disk: {{{}: {}}}", name,
                                        text::inQuotes(key == "wipe" ? "is lost" : fault)));
    }
    return {steps};
  }

  // Commands.

  // "SetX=10" or "SetX=10 to A". In free text, "to" may also be a word of the command.
  Parsed<Steps> propose(std::string typed, bool mayBeFree) const {
    if (typed.empty()) return Wrong("`send` needs a command, such as: send hello");
    const auto isWrite = [&] {
      const auto clauses = clausesOf(typed).value.value_or(std::vector<Clause>());
      const std::size_t gap = typed.find_first_of(" :");  // "x 10" and "x:10"
      const bool endsInNumber =
          gap != typed.npos && text::parseCount(text::trimmed(typed.substr(gap + 1)));
      return !mayBeFree || typed.contains('=') || endsInNumber ||
             (!clauses.empty() && clauses[0].verb == Verb::Write);
    };
    std::string target;
    for (const std::string_view word : {" to ", " on ", " at ", " via "}) {
      const std::size_t at = lowered(typed).rfind(word);
      if (at == std::string::npos || typed.find('"', at) != std::string::npos) continue;
      const Parsed<ServerSet> server = parseServers(typed.substr(at + word.size()), running, run);
      const bool hasValue = typed.substr(0, at).contains('=');
      if (isWrite() && !hasValue && std::ranges::count(typed.substr(0, at), ' ') < 2)
        continue;  // set x to 1
      if (!server.value && !isWrite()) continue;
      if (!server.value) return Wrong("{}", server.wrong);
      if (server.value->size() > 1) return Wrong("a client sends a command to one server");
      target = run.names().of(*server.value);
      typed.resize(at);
      break;
    }
    const Parsed<std::string> command = isWrite() ? parseWrite(typed, commandsOf(run.scenario()))
                                                  : Parsed<std::string>{unquoted(typed)};
    if (!command.value) return Wrong("{}", command.wrong);
    const std::string quoted = text::inQuotes(*command.value);
    return {Steps{target.empty()
                      ? "propose: " + quoted
                      : fmt::format("propose: {{command: {}, to: {}}}", quoted, target)}};
  }
};

}  // namespace
}  // namespace move

scenario::Parsed<std::vector<std::string>> stepsOf(const Clause& clause, const scenario::Run& run) {
  const move::Translator to{run};
  const auto& [verb, rest, isLater] = clause;
  switch (verb) {
    case Verb::Write:
    case Verb::Send: return to.propose(rest, verb == Verb::Send);
    case Verb::Stop: return to.onServers("crash", rest, to.up);
    case Verb::Start:
    case Verb::Restart: return to.start(rest, verb == Verb::Restart);
    case Verb::Pause: return to.onServers("pause", rest, to.running);
    case Verb::TimeOut: return to.timeOut(rest);
    case Verb::Mend: return to.mend(rest);
    case Verb::Step: return to.otherStep(rest);
    default: return to.separate(verb, rest);
  }
}

scenario::Parsed<Duration> parseWait(const std::string& typed) {
  using namespace move;
  auto [first, time] = splitWord(typed);
  if (first != "for") time = typed;
  time = lowered(time);
  const std::string last = time.substr(time.rfind(' ') + 1);
  if (isAmong("election leader heartbeat heartbeats commit bit while", last)) time.clear();
  if (isAmong("a one", splitWord(time).first)) time = "1 " + splitWord(time).second;
  constexpr std::uint64_t tooManySeconds = 61;
  if (text::parseCount(time) >= tooManySeconds) time += "ms";
  const std::size_t unit = std::min(time.size(), time.find_first_not_of("0123456789. "));
  using Unit = std::pair<std::string_view, std::string_view>;
  for (const auto& [word, sign] :
       {Unit{"sec", "s"}, {"milli", "ms"}, {"msec", "ms"}, {"min", "min"}}) {
    if (time.substr(unit).starts_with(word) && time.find(' ', unit) == time.npos)
      time.replace(unit, time.npos, sign);
  }
  Parsed<Duration> read = parseTime(time.empty() ? "500ms" : time);
  if (read.value > longestWait) return Wrong("'{}' is too long: expected 1min at most", time);
  return read;
}

}  // namespace raft::cli::game
