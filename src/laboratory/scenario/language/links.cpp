// Links: their latencies and other settings, and partitions.
//
// A latency may have a distribution, such as `exponential 5 ms` or `{p50: 2 ms, p99: 40 ms}`. It
// becomes a table of quantiles, so that the simulator needs integers alone.
#include <algorithm>
#include <tuple>

#include "scenario/language/form.h"

namespace raft::scenario {
namespace {

using trace::Quantile;
using Quantiles = std::vector<Quantile>;

constexpr std::uint32_t hundredPercent = 1'000'000;

// The exponential distribution: so many of a million values are at most so many hundredths of the
// mean. Straight lines between them change the mean by less than 0.2 %.
struct Share {
  std::uint32_t perMillion;
  std::uint32_t hundredths;
};
constexpr Share exponential[] = {
    {0, 0},         {95163, 10},    {181269, 20},   {259182, 30},   {329680, 40},   {393469, 50},
    {451188, 60},   {503415, 70},   {550671, 80},   {593430, 90},   {632121, 100},  {667129, 110},
    {698806, 120},  {727468, 130},  {753403, 140},  {776870, 150},  {798103, 160},  {817316, 170},
    {834701, 180},  {850431, 190},  {864665, 200},  {894601, 225},  {917915, 250},  {936072, 275},
    {950213, 300},  {961226, 325},  {969803, 350},  {976482, 375},  {981684, 400},  {985736, 425},
    {988891, 450},  {991348, 475},  {993262, 500},  {995913, 550},  {997521, 600},  {998497, 650},
    {999088, 700},  {999447, 750},  {999665, 800},  {999797, 850},  {999877, 900},  {999925, 950},
    {999955, 1000}, {999972, 1050}, {999983, 1100}, {999990, 1150}, {999994, 1200}, {999996, 1250},
    {999998, 1300}, {999999, 1350}, {1000000, 1600}};
constexpr std::uint32_t upToTheMean = 632121;

Quantiles exponentialWith(Duration mean) {
  Quantiles out;
  for (const auto& [perMillion, hundredths] : exponential) {
    out.push_back({perMillion, mean / 100 * hundredths + mean % 100 * hundredths / 100});
  }
  return out;
}

// "p99.9" in parts of a million. `min` and `max` are the ends.
std::optional<std::uint32_t> shareIn(std::string_view key) {
  if (key == "min") return 0;
  if (key == "max") return hundredPercent;
  if (!key.starts_with('p') && !key.starts_with('P')) return std::nullopt;
  const std::optional<std::uint32_t> share = parsePercent(filled("{} %", key.substr(1))).value;
  return share == hundredPercent ? std::nullopt : share;
}

std::string keyFor(std::uint32_t perMillion) {
  if (perMillion == 0) return "min";
  if (perMillion == hundredPercent) return "max";
  const std::string share = percent(perMillion);
  return "p" + share.substr(0, share.find(' '));
}

// {min: 1 ms, p50: 2 ms, p99: 40 ms, max: 200 ms}. Without `min`, it begins at 0; without `max`, it
// ends with the last one.
Quantiles readQuantiles(Reading& in, const Value& value) {
  Quantiles out;
  for (std::size_t i = 0; i < value.keys.size(); ++i) {
    const Key& key = value.keys[i];
    const std::optional<std::uint32_t> share = shareIn(key.text);
    if (!share) {
      in.wrong(
          key.at,
          "a latency has no key '{}': expected quantiles, such as {p50: 2 ms, p99: 40 ms}, and "
          "`min` or `max`",
          key.text);
      return {};
    }
    const std::optional<Duration> latency = duration().readIfRight(in, value.items[i]);
    if (!latency) return {};
    const auto next = std::ranges::lower_bound(out, *share, {}, &Quantile::perMillion);
    const bool isAboveNext = next != out.end() && *latency > next->latency;
    if (isAboveNext || (next != out.begin() && *latency < next[-1].latency)) {
      const Quantile& other = isAboveNext ? *next : next[-1];
      in.wrong(value.items[i].at, "{} is {}, but {} is {}: expected latencies that rise", key.text,
               *latency, keyFor(other.perMillion), other.latency);
      return {};
    }
    out.insert(next, {*share, *latency});
  }
  if (out.empty()) return out;
  if (out.front().perMillion != 0) out.insert(out.begin(), {0, Duration(0)});
  if (out.back().perMillion != hundredPercent) out.push_back({hundredPercent, out.back().latency});
  return out;
}

void readRange(Reading& in, const Value& value, LinkPatch& out) {
  const auto [least, most] = durationRange().read(in, value);
  std::tie(out.latencyMin, out.latencyMax) = std::tie(least, most);
}

// "exponential 5 ms", "uniform 1..5 ms"
void readWord(Reading& in, const Value& value, LinkPatch& out) {
  const std::size_t end = value.text.find_first_of(digits);
  const std::string word(trimmed(value.text.substr(0, end)));
  const std::vector<std::string> known = {"constant", "uniform", "exponential"};
  if (std::ranges::count(known, word) == 0) {
    const std::string meant = nearest(word, known).value_or("");
    return in.wrong(
        value.at,
        "'{}' is not a latency: expected a time, a range, `exponential 5 ms` or {p50: 2 "
        "ms, p99: 40 ms}{}",
        value.text,
        meant.empty() ? ""
                      : filled("; did you mean '{}'?", meant + value.text.substr(word.size())));
  }
  if (end == value.text.npos) {
    return in.wrong(value.at, "'{}' has no time: expected `{} {}`", word, word,
                    word == "uniform" ? "1..5 ms" : "5 ms");
  }
  Value time = value;
  time.text = value.text.substr(end);
  if (word == "uniform") return readRange(in, time, out);
  const Duration is = duration().read(in, time);
  out.latencyMin = out.latencyMax = is;
  if (word == "exponential" && is != Duration(0)) out.quantiles = exponentialWith(is);
}

void readLatency(Reading& in, const Value& value, NetworkPatch& to) {
  LinkPatch& out = to.all;
  if (value.isMapping() && !value.keys.empty()) {
    if (Quantiles all = readQuantiles(in, value); !all.empty()) out.quantiles = std::move(all);
  } else if (value.text.find_first_of(letters) == 0) {
    readWord(in, value, out);
  } else {
    readRange(in, value, out);
  }
  if (!out.quantiles) return;
  out.latencyMin = out.quantiles->front().latency;
  out.latencyMax = out.quantiles->back().latency;
}

Value printLatency(const NetworkPatch& is, const ServerNames&) {
  const LinkPatch& link = is.all;
  if (!link.latencyMin) return {};
  if (!link.quantiles) return scalar(rangeText({*link.latencyMin, *link.latencyMax}));
  const auto mean = std::ranges::find(*link.quantiles, upToTheMean, &Quantile::perMillion);
  if (mean != link.quantiles->end() && exponentialWith(mean->latency) == *link.quantiles) {
    return scalar("exponential " + durationText(mean->latency));
  }
  Value out{.kind = Value::Kind::Mapping};
  Duration before = Duration(0);  // the ends that the reader adds need no key
  for (const auto& [perMillion, latency] : *link.quantiles) {
    const bool isEnd = perMillion == 0 || perMillion == hundredPercent;
    if (!isEnd || latency != before) {
      addMember(out, keyFor(perMillion), scalar(durationText(latency)));
    }
    before = latency;
  }
  return out;
}

// Settings of all links or of one: {latency: 2 ms, loss: 10 %}, or the latency alone.
Form<NetworkPatch> patch(std::string_view of, const std::vector<Field<NetworkPatch>>& more) {
  const auto loss = [](auto& is) -> auto& { return is.all.lossPerMillion; };
  const auto duplicates = [](auto& is) -> auto& { return is.all.duplicatePerMillion; };
  const auto bandwidth = [](auto& is) -> auto& { return is.all.bitsPerSecond; };
  std::vector<Field<NetworkPatch>> fields = {
      {"latency", readLatency, printLatency},
      {"loss", loss, percentage()},
      {"duplicates", duplicates, percentage()},
      {"bandwidth", bandwidth,
       textual("a bandwidth, such as 10 Mbit/s", parseBandwidth,
               [](std::uint64_t is) { return is == 0 ? "unlimited" : trace::bandwidthText(is); })}};
  fields.insert(fields.end(), more.begin(), more.end());
  return {std::string(of),
          [=](Reading& in, const Value& value) {
            NetworkPatch out;
            if (!value.isScalar()) {
              readFields(in, value, of, fields, out);
            } else if (value.text.find_first_of("%/") == value.text.npos) {
              readLatency(in, value, out);
            } else {
              in.wrong(value.at,
                       "'{}' is more than a latency: expected a mapping, such as {latency: 2 ms, "
                       "loss: 10 %}",
                       value.text);
            }
            return out;
          },
          [=](const NetworkPatch& is, const ServerNames& names) {
            const Value out = printed(is, fields, names);
            const bool alone =
                out.keys.size() == 1 && out.keys[0].text == "latency" && out.items[0].isScalar();
            return alone ? out.items[0] : out;
          }};
}

using Groups = std::vector<std::vector<Target>>;

Form<Groups> groups() {
  return {"groups of servers",
          [](Reading& in, const Value& value) {
            Groups out;
            if (!value.isSequence() || value.items.empty()) {
              in.expected(value, "groups of servers, such as [[A, B], [C, D, E]]");
            }
            for (const Value& group : value.isSequence() ? value.items : std::vector<Value>()) {
              if (group.isSequence()) {
                out.push_back(in.targets(group));
              } else {
                in.expected(group, filled("a group of servers in brackets, [{}]",
                                          group.isScalar() ? group.text : "A, B"));
              }
            }
            return out;
          },
          [](const Groups& all, const ServerNames& names) {
            return listOf(all, [&](const std::vector<Target>& group) {
              return listOf(group, [&](const Target& one) { return scalar(textOf(one, names)); });
            });
          }};
}

// A server in two groups is a mistake, unless it is declared as a bridge.
void checkGroups(Reading& in, const Value& value, const Partition& partition) {
  ServerSet named = in.known(partition.bridge, {}).value_or(ServerSet());
  for (const std::vector<Target>& group : partition.groups) {
    if (!isOthers(group)) named = named | in.known(group, {}).value_or(ServerSet());
  }
  std::vector<Target> seen;
  for (std::size_t g = 0; g < partition.groups.size(); ++g) {
    const Value& list = value.items[g];
    if (isOthers(partition.groups[g]) && named.size() == in.scenario.world.servers) {
      in.wrong(list.at, "there are no others: all are in the groups beside");
    }
    for (std::size_t i = 0; i < partition.groups[g].size(); ++i) {
      const Target& target = partition.groups[g][i];
      const Value& item = i < list.items.size() ? list.items[i] : list;
      const bool drawn = target.kind == Target::Kind::AFollower;  // another one each time
      if (std::ranges::count(partition.bridge, target) != 0) {
        in.wrong(item.at, "a bridge is in all groups: leave {} out of this one", shown(item));
      } else if (!drawn && std::ranges::count(seen, target) != 0) {
        in.wrong(item.at,
                 "the partition names {} twice; if it is to see both sides: partition: {groups: "
                 "[[A], [B]], bridge: {}}",
                 shown(item), item.text);
      }
      seen.push_back(target);
    }
  }
}

Parsed<Arrow> parseLink(const Reading& in, std::string_view text, When when) {
  const bool before = when == When::BeforeTheRun;
  Parsed<Arrow> out = parseArrow(text, before ? in.serversAnd({"all", "others"}) : in.cast);
  if (!out.value) return out;
  const std::optional<Reading::Ends> ends = in.ends(*out.value);
  if (!ends && before) {
    return Wrong("'{}' is not known before the run: expected servers by name", text);
  }
  if (ends && (ends->from.empty() || ends->to.empty())) {
    return Wrong("'{}' is not a link: there are no others", text);
  }
  if (!ends || (ends->from | ends->to).size() > 1) return out;
  return Wrong("'{}' is not a link: a server reaches itself without the network", text);
}

}  // namespace

void LinkPatch::applyTo(trace::Link& link) const {
  if (latencyMin) link.quantiles = quantiles;
  link.latencyMin = latencyMin.value_or(link.latencyMin);
  link.latencyMax = latencyMax.value_or(link.latencyMax);
  link.lossPerMillion = lossPerMillion.value_or(link.lossPerMillion);
  link.duplicatePerMillion = duplicatePerMillion.value_or(link.duplicatePerMillion);
  if (bitsPerSecond) link.bitsPerSecond = bitsPerSecond;
  if (bitsPerSecond == 0) link.bitsPerSecond.reset();
}

Form<Arrow> link(When when) {
  return {"a link, such as A -> B",
          [=](Reading& in, const Value& value) {
            const auto text = in.scalar(value, "a link, such as A -> B");
            return text ? in.noted(value, parseLink(in, *text, when)).value_or(Arrow()) : Arrow();
          },
          [](const Arrow& is, const ServerNames& names) { return scalar(textOf(is, names)); }};
}

Form<NetworkPatch> network(When when) {
  static const Form<NetworkPatch> single = patch("a link", {});  // its copies would take long
  const Form<LinkPatch> one{
      single.expected, [](Reading& in, const Value& value) { return single.read(in, value).all; },
      [](const LinkPatch& is, const ServerNames& names) {
        return single.print({.all = is}, names);
      }};
  return patch("a network", {{"links", &NetworkPatch::links,
                              tableOf("links, such as A -> B: 2 ms", &ArrowPatch::arrow, link(when),
                                      &ArrowPatch::patch, one)}});
}

Form<Partition> partition() {
  Form<Partition> out = mappingOf<Partition>(
      "a partition", {{"groups", &Partition::groups, groups(), "`groups`, such as [[A, B], [C]]"},
                      {"bridge", &Partition::bridge, servers()}});
  out.read = [form = out](Reading& in, const Value& value) {
    const std::optional<Partition> is = form.readIfRight(in, value);
    if (is) checkGroups(in, value.isMapping() ? *value.find("groups") : value, *is);
    return is.value_or(Partition());
  };
  return out;
}

}  // namespace raft::scenario
