#include "cli/game/links.h"

#include <algorithm>
#include <format>
#include <iterator>
#include <sstream>

#include "cli/game/servers.h"
#include "cli/game/words.h"
#include "raft/quorum.h"
#include "scenario/language/event_question.h"
#include "text/text.h"

namespace raft::cli::game {
namespace links {
namespace {

using scenario::lowered;
using scenario::Parsed;
using scenario::Wrong;

constexpr std::string_view fillers =
    "link links connection network partition between into of to on at";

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

bool isOneWay(const std::string& typed) { return typed.contains("->") && !typed.contains("<->"); }

// In "2 links", "into 2" or "at 2", the number is no server.
bool hasCount(const std::string& typed) {
  const std::vector<std::string> words = wordsIn(typed);
  const auto counts = [&](const std::string& one, const std::string& next) {
    return (text::parseCount(one) && hasWord(next, "link links connection partition of")) ||
           (hasWord(one, "into at") && text::parseCount(next) && !typed.contains('|'));
  };
  return std::ranges::adjacent_find(words, counts) != words.end();
}

struct Translator {
  const scenario::Run& run;
  const sim::World& world = run.world();
  const ServerSet all = allServers(world);

  Parsed<std::vector<ServerSet>> groupsIn(const std::string& typed, bool isList) const {
    std::vector<ServerSet> groups;
    ServerSet left = all;
    std::istringstream in(typed + " ");
    for (std::string part; std::getline(in, part, '|');) {
      const Parsed<ServerSet> group = parseServers(part, left, run, isList);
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
      if (!group.empty()) lists.push_back(listOf(group, run));
    }
    return std::format("partition: [{}]", text::joined(lists, ", "));
  }
  std::vector<ServerSet> groupsOf(const sim::Network& network) const {
    std::vector<ServerSet> groups;
    for (const ServerId id : all) {
      if (*network.groupOf(id).begin() == id) groups.push_back(network.groupOf(id));
    }
    return groups;
  }
  // Splits the groups in force, and joins none.
  std::vector<ServerSet> splitFurther(const std::vector<ServerSet>& sides) const {
    std::vector<ServerSet> groups;
    for (ServerSet left : groupsOf(world.network())) {
      for (const ServerSet& side : sides) left = left - groups.emplace_back(left & side);
      groups.push_back(left);
    }
    return groups;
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
        links.push_back(std::format("{} {} {}", run.names().of(one), arrow, run.names().of(other)));
    }
    return links;
  }
  Steps linksWhere(auto holds) const {
    Steps links;
    for (const ServerId from : all) {
      const ServerSet ends = those(all, [&](ServerId to) { return to != from && holds(from, to); });
      std::ranges::move(linksBetween({from}, ends, "->"), std::back_inserter(links));
    }
    return links;
  }

  Parsed<Steps> cut(const ServerSet& from, const ServerSet& to, const char* arrow) const {
    return {Steps{std::format("cut: [{}]", text::joined(linksBetween(from, to, arrow), ", "))}};
  }
  Parsed<Steps> separate(Verb verb, const std::string& typed) const {
    const std::string sides = withBarsBetweenGroups(typed);
    if (typed.contains(verb == Verb::Partition ? "->" : "-") && std::ranges::count(sides, '|') > 1)
      return Wrong("expected one link in each action, as in: cut A B; cut B C");
    auto [groups, wrong] = groupsIn(sides, verb != Verb::Isolate);
    if (!groups) return Wrong("{}", wrong);
    const ServerSet first = groups->front();
    if (verb == Verb::Cut && groups->size() == 1 && first.size() == 2)
      return cut({*first.begin()}, first - ServerSet{*first.begin()}, "<->");
    if (first == all)
      return Wrong("that leaves no server on the other side: expected groups such as A | B C");
    if (groups->size() == 1 && verb != Verb::Partition)
      return {Steps{partitionInto(groupsWith(first))}};
    if (isOneWay(typed)) return cut(first, groups->back(), "->");
    // "A from B" says nothing about C.
    const bool namesLinks = verb == Verb::Cut || hasWord(typed, "from");
    if (namesLinks && groups->size() == 2 && (first | groups->back()) != all)
      return cut(first, groups->back(), "<->");
    return {Steps{partitionInto(verb == Verb::Partition ? *groups : splitFurther(*groups))}};
  }

  static void setUp(const ServerSet& senders, const ServerSet& receivers, bool isUp,
                    sim::Network& network) {
    for (const ServerId from : senders) {
      for (const ServerId to : receivers - ServerSet{from}) {
        sim::Link link = network.link(from, to);
        link.up = isUp;
        network.setLink(from, to, link);
      }
    }
  }
  // Restores only the links between the two sides. Their groups merge, so the other links between
  // these groups become cuts.
  void join(const ServerSet& some, const ServerSet& others, sim::Network& network) const {
    const std::vector<ServerSet> before = groupsOf(network);
    merge(some | others, network);
    for (const ServerSet& group : before)
      setUp(group, network.groupOf(*group.begin()) - group, false, network);
    setUp(some, others, true, network);
    setUp(others, some, true, network);
  }
  void merge(const ServerSet& servers, sim::Network& network) const {
    std::vector<ServerSet> groups(1);
    for (const ServerSet& group : groupsOf(network)) {
      ServerSet& its = (group & servers).empty() ? groups.emplace_back() : groups.front();
      its = its | group;
    }
    network.partition(groups);
  }
  // Restores all links of the servers, and merges their groups with the largest other one.
  // On a tie, the servers reach all groups, which stay apart from each other.
  void joinOthers(const ServerSet& servers, sim::Network& network) const {
    setUp(servers, all, true, network);
    setUp(all, servers, true, network);
    ServerSet largest;
    for (const ServerSet& group : groupsOf(network)) {
      if ((group & servers).empty() && group.size() > largest.size()) largest = group;
    }
    const auto isRival = [&](const ServerSet& group) {
      return (group & (servers | largest)).empty() && group.size() == largest.size();
    };
    if (std::ranges::any_of(groupsOf(network), isRival)) return join(servers, all, network);
    merge(servers | largest, network);
  }
  // "A-B, B -> C".
  Parsed<Steps> mendLinks(const std::string& typed) const {
    sim::Network wanted = world.network();
    const bool hasSeveral = std::ranges::count(typed, '-') > 1;
    std::istringstream in(hasSeveral ? withBars(typed, {",", " and "}) : typed);
    for (std::string link; std::getline(in, link, '|');) {
      const auto [ends, wrong] = groupsIn(withBars(link, {"<->", "->", "-"}), true);
      if (!ends) return Wrong("{}", wrong);
      if (ends->size() != 2) return notUnderstood(link);
      const ServerSet both = ends->front() | ends->back();
      setUp(ends->front(), ends->back(), true, wanted);
      if (isOneWay(link) && !(both - wanted.groupOf(*both.begin())).empty())
        return Wrong("a partition ends in both directions: expected the servers without an arrow");
      if (!isOneWay(link)) join(ends->front(), ends->back(), wanted);
    }
    const Steps steps = repairTo(wanted);
    if (steps.empty()) return Wrong("{} is not cut", text::quoted(typed));
    return {steps};
  }
  Parsed<Steps> healAll() const {
    if (linksWhere([&](ServerId a, ServerId b) { return !world.network().isUp(a, b); }).empty())
      return Wrong("no link is cut; a loss of messages ends with `drop 0%`");
    return {Steps{"heal: all"}};
  }
  Parsed<Steps> endPartition() const {
    sim::Network wanted = world.network();
    if (groupsOf(wanted).size() == 1) return Wrong("there is no partition");
    merge(all, wanted);
    return {repairTo(wanted)};
  }
  // Servers that are apart meet again. If they are together, they may meet the others.
  Parsed<Steps> mendServers(std::string typed, bool namesLink) const {
    std::ranges::replace(typed, '|', ' ');
    constexpr std::string_view others = "all everyone everybody cluster others rest";
    const auto [names, after] = splitAt(typed, others);
    if (namesNoServer(withoutWords(typed, others))) return healAll();
    const bool meetsOthers = hasWord(typed, others) && namesNoServer(withoutWords(after, others));
    const auto [servers, wrong] = parseServers(meetsOthers ? names : typed, all, run, true);
    if (!servers) return Wrong("{}", wrong);
    if (*servers == all) return healAll();
    sim::Network wanted = world.network();
    join(*servers, *servers, wanted);
    const bool areTogether = repairTo(wanted).empty();
    const bool isWhole = groupsOf(wanted).size() == 1;
    if (areTogether && !meetsOthers && servers->size() == 2 && (namesLink || isWhole))
      return Wrong("the link between {} works already", run.names().of(*servers));
    if (areTogether || meetsOthers) joinOthers(*servers, wanted);
    const Steps steps = repairTo(wanted);
    if (steps.empty()) return Wrong("all links of {} work already", run.names().of(*servers));
    return {steps};
  }

  Steps repairTo(const sim::Network& wanted) const {
    const sim::Network& now = world.network();
    const Steps cuts = linksWhere([&](ServerId a, ServerId b) { return !wanted.link(a, b).up; });
    const Steps mended = linksWhere(
        [&](ServerId a, ServerId b) { return wanted.link(a, b).up && !now.link(a, b).up; });
    const Steps rejoined = linksWhere(
        [&](ServerId a, ServerId b) { return wanted.isUp(a, b) && !now.groupOf(a).contains(b); });
    Steps steps;
    if (!mended.empty()) steps.push_back(std::format("mend: [{}]", text::joined(mended, ", ")));
    const std::vector<ServerSet> groups = groupsOf(wanted);
    if (groups == groupsOf(now)) return steps;
    if (groups.size() == 1 && cuts.empty()) return {"heal: all"};
    // A run refuses a single group that brings no link back.
    if (groups.size() == 1 && rejoined.empty())
      return {"heal: all", std::format("cut: [{}]", text::joined(cuts, ", "))};
    steps.push_back(partitionInto(groups));
    const Steps added = linksWhere(
        [&](ServerId a, ServerId b) { return !wanted.link(a, b).up && now.link(a, b).up; });
    if (!added.empty()) steps.push_back(std::format("cut: [{}]", text::joined(added, ", ")));
    return steps;
  }

  // "from A", "to B", or both.
  Parsed<Steps> lossOn(const std::string& typed, const std::string& loss) const {
    const auto [before, to] = splitAt(typed, "to");
    const auto [unknown, from] = splitAt(before, "from");
    if (!unknown.empty()) return notUnderstood(unknown);
    const Parsed<ServerSet> senders = parseServers(before.empty() ? "all" : from, all, run);
    const Parsed<ServerSet> receivers = parseServers(hasWord(typed, "to") ? to : "all", all, run);
    if (!senders.value || !receivers.value)
      return Wrong("{}", senders.value ? receivers.wrong : senders.wrong);
    if (!from.empty() && !to.empty() && !hasWord(typed, "all") &&
        !(*senders.value & *receivers.value).empty())
      return Wrong("a server sends no message to itself: expected different servers");
    Steps links =
        linksWhere([&a = *senders.value, &b = *receivers.value](ServerId one, ServerId other) {
          return a.contains(one) && b.contains(other);
        });
    for (std::string& link : links) link += ": " + loss;
    return {Steps{std::format("network: {{links: {{{}}}}}", text::joined(links, ", "))}};
  }
};

}  // namespace
}  // namespace links

scenario::Parsed<Steps> separate(Verb verb, const std::string& typed, const scenario::Run& run) {
  using namespace links;
  if (hasCount(typed) ||
      (typed.size() == 3 && typed[1] == '/' && text::parseCount(typed.substr(0, 1))))
    return Wrong("expected the servers of each group, such as: partition A B | C");
  if (lowered(typed).starts_with("all links"))
    return Wrong("expected one link, or for all links of a server: isolate A");
  // "Between A and B" and "A to B" name two sides.
  const auto [before, after] = splitAt(typed, hasWord(typed, "between") ? "and" : "to");
  const std::string one = withoutWords(before, fillers);
  const std::string all = withoutWords(typed, fillers);
  const bool hasSides = !after.empty() && !namesNoServer(one) && !typed.contains('|');
  const char* joiner = verb == Verb::Cut && !hasWord(typed, "between") ? " -> " : " from ";
  return Translator{run}.separate(
      verb, hasSides ? afterWords(one, "from") + joiner + withoutWords(after, fillers) : all);
}

scenario::Parsed<Steps> mend(const std::string& typed, const scenario::Run& run) {
  using namespace links;
  if (hasCount(typed)) return notUnderstood(typed);
  const std::string names = withoutWords(typed, fillers);
  const Translator to{run};
  if (hasWord(typed, "partition") && namesNoServer(names)) return to.endPartition();
  return names.contains('-') ? to.mendLinks(names)
                             : to.mendServers(names, hasWord(typed, "link between"));
}

scenario::Parsed<Steps> loseMessages(const std::string& typed, const scenario::Run& run) {
  using namespace links;
  const std::string losing = "drop drops dropped lose loses loss lost";
  const std::string known = losing +
                            " network message messages packet packets traffic rate of the "
                            "all is are at with on in links random randomly everywhere now please";
  std::string text = typed;
  std::ranges::replace_if(text, [](char c) { return std::string_view("{}=:").contains(c); }, ' ');
  const std::size_t percent = text.find('%');
  if (!hasWord(text, losing)) return notUnderstood(typed);
  if (percent == text.npos) return Wrong("expected a percentage of the messages");
  const std::string share = afterWords(text.substr(0, percent), known + " to about around roughly");
  if (share.find_first_not_of("0123456789.") != share.npos) return notUnderstood(share + "%");
  const std::string loss = "{loss: " + share + "%}";
  const std::string ends = afterWords(text.substr(percent + 1), known);
  if (ends.empty() || ends == ".") return {Steps{"network: " + loss}};
  return Translator{run}.lossOn(ends, loss);
}

Steps repairTo(const sim::Network& wanted, const scenario::Run& run) {
  return links::Translator{run}.repairTo(wanted);
}

}  // namespace raft::cli::game
