#include <algorithm>
#include <map>
#include <tuple>

#include "scenario/language/form.h"

namespace raft::scenario {
namespace {

using Host = sim::HostSettings;

// The place of a setting in a part of a host.
auto in(auto Host::* part, auto member) {
  return [=](auto& host) -> auto& { return host.*part.*member; };
}
// The same for the two ends of a range.
auto in(auto Host::* part, auto least, auto most) {
  return [=](auto& host) { return std::tie(host.*part.*least, host.*part.*most); };
}

template <class Place, class T>
ServerSetting row(std::string_view key, Place place, const Form<T>& form,
                  std::string_view within = {}) {
  return {.field = {key, place, form},
          .within = within,
          .expected = form.expected,
          .reset = [=](Host& host) {
            const Host usual;
            std::invoke(place, host) = std::invoke(place, usual);
          }};
}

using Ends = std::tuple<Duration, Duration>;
Form<Ends> ends(const Form<DurationRange>& form) {
  return {"a time or a range of times",
          [=](Reading& in, const Value& value) {
            const auto [least, most] = form.read(in, value);
            return Ends(least, most);
          },
          [=](const Ends& is, const ServerNames& names) {
            return form.print({std::get<0>(is), std::get<1>(is)}, names);
          }};
}

Form<std::uint64_t> count(std::string_view what, std::uint64_t least = 1,
                          std::uint64_t most = UINT64_MAX) {
  return number(what).but([=](std::uint64_t is, const Value& value) {
    if (is < least) return filled("expected a number above 0, not '{}'", value.text);
    return is <= most ? "" : filled("'{}' is too high: expected at most {}", value.text, most);
  });
}

Form<std::uint32_t> driftBound() {
  Form<std::uint32_t> out = percentage().but([](std::uint32_t is, const Value& value) {
    const char* const sentence = "expected less than 100 %, or no lease would last, not '{}'";
    return is < 1'000'000 ? "" : filled(sentence, value.text);
  });
  out.expected = "a percentage, such as 1 %";
  return out;
}

std::vector<ServerSetting> allSettings() {
  using S = Settings;
  using E = SettingsExtensions;
  using P = sim::MachinePace;
  using D = sim::Disk;
  const Form<Ends> range = ends(durationRange());
  const Form<std::uint64_t> bytes = count("how many bytes");
  return {
      row("election timeout", in(&Host::raft, &S::electionTimeoutMin, &S::electionTimeoutMax),
          ends(positive(durationRange()))),
      row("first election timeout", &Host::firstTimeout, positive(duration())),
      row("heartbeat interval", ofRaft(&S::heartbeatInterval), positive(duration())),
      row("no-op", ofRaft(&E::noopAtElection), onOrOff()),
      row("pre-vote", ofRaft(&E::preVote), onOrOff()),
      row("leader stickiness", ofRaft(&E::leaderStickiness), onOrOff()),
      row("check quorum", ofRaft(&E::checkQuorum), onOrOff()),
      row("leases", ofRaft(&E::leases), onOrOff()),
      row("clock drift bound", ofRaft(&E::clockDriftBound), driftBound()),
      row("priority", ofRaft(&E::priority), count("a priority (a whole number)", 0, 1'000'000)),
      row("can lead", ofRaft(&E::canLead), onOrOff()),
      row("messages in flight", ofRaft(&E::maxMessagesInFlight),
          count("how many messages may be in flight to a peer", 1, 1'000'000), "replication"),
      row("bytes in flight", ofRaft(&E::maxBytesInFlight), bytes, "replication"),
      row("entries per message", ofRaft(&E::maxEntriesPerMessage), count("how many entries"),
          "replication"),
      row("bytes per message", ofRaft(&E::maxBytesPerMessage), bytes, "replication"),
      row("uncommitted bytes", ofRaft(&E::maxUncommittedBytes), bytes, "replication"),
      row("conflict hints", ofRaft(&E::conflictHints), onOrOff(), "replication"),
      row("fates", ofRaft(&E::tellFates), onOrOff(), "replication"),
      row("backlog bytes", ofRaft(&E::maxBacklogBytes), count("how many bytes", 0), "replication"),
      row("snapshot after", ofRaft(&E::compactAfter),
          count("after how many applied entries a snapshot is taken")),
      row("snapshot chunk", ofRaft(&E::snapshotChunkBytes),
          count("how many bytes of a snapshot a message carries", 1, 1 << 30)),
      row("entries kept", &Host::entriesKept, count("how many entries a server keeps", 0)),
      row("rounds", ofRaft(&E::catchUpRounds),
          count("how many rounds a new server has to catch up", 1, UINT32_MAX), "catch-up"),
      row("patience", ofRaft(&E::catchUpPatience), positive(duration()), "catch-up"),
      row("apply", in(&Host::pace, &P::applyMin, &P::applyMax), range, "state machine"),
      row("snapshot", in(&Host::pace, &P::saveMin, &P::saveMax), range, "state machine"),
      row("install", in(&Host::pace, &P::installMin, &P::installMax), range, "state machine"),
      row("disk latency", in(&Host::disk, &D::latencyMin, &D::latencyMax), range),
      row("disk writes", in(&Host::disk, &D::queues),
          either("queue or overlap", "queue", "overlap")),
      row("write timeout", ofRaft(&E::writeTimeout), positive(duration())),
      row("clock drift", in(&Host::clock, &sim::Clock::driftPerMillion),
          textual("how a clock drifts, such as 5 % fast", parseDrift, driftText)),
  };
}

// Values that differ from the default, by server, or one value if all are equal.
Value printSetting(const ServerSetting& setting, const std::vector<Host>& hosts,
                   const ServerNames& names) {
  std::vector<std::string> texts;  // empty: the default
  std::map<std::string, std::ptrdiff_t> counts;
  for (const Host& each : hosts) {
    texts.push_back(setting.field.print(each, names).text);
    ++counts[texts.back()];
  }
  if (counts.size() == 1) return texts[0].empty() ? Value() : scalar(texts[0]);
  // Servers with the default need no name. If there are none, `others` stands for the most common
  // value.
  const auto most = std::ranges::max_element(counts, {}, &decltype(counts)::value_type::second);
  const std::string others = !counts.contains("") && most->second > 1 ? most->first : "";
  Value out{.kind = Value::Kind::Mapping};
  for (std::size_t i = 0; i < texts.size(); ++i) {
    if (!texts[i].empty() && texts[i] != others) addMember(out, names[i], scalar(texts[i]));
  }
  if (!others.empty()) addMember(out, "others", scalar(others));
  return out;
}

Field<Scenario> fieldOf(const ServerSetting& setting) {
  return {setting.field.key,
          [&](Reading& in, const Value& value, Scenario& out) {
            const auto& read = setting.field.read;
            if (value.isMapping()) {
              return in.serverMembers(value, [&](const Value& one, ServerId id) {
                read(in, one, out.world.hosts[id.value - 1]);
              });
            }
            if (!value.isScalar()) {
              return in.expected(value, setting.expected + ", or a mapping from servers to such");
            }
            for (Host& each : out.world.hosts) read(in, value, each);
          },
          [&](const Scenario& scenario, const ServerNames& names) {
            return printSetting(setting, scenario.world.hosts, names);
          }};
}

}  // namespace

const std::vector<ServerSetting>& serverSettings() {
  static const std::vector<ServerSetting> all = allSettings();
  return all;
}

std::vector<Field<Scenario>> settingFields() {
  std::vector<Field<Scenario>> out;
  for (const ServerSetting& each : serverSettings()) {
    if (each.within.empty()) {
      out.push_back(fieldOf(each));
    } else if (out.back().key != each.within) {
      std::vector<Field<Scenario>> within;
      for (const ServerSetting& one : serverSettings()) {
        if (one.within == each.within) within.push_back(fieldOf(one));
      }
      out.push_back({each.within,
                     [=, of = each.within](Reading& in, const Value& value, Scenario& to) {
                       readFields(in, value, of, within, to);
                     },
                     [=](const Scenario& scenario, const ServerNames& names) {
                       const Value all = printed(scenario, within, names);
                       return all.keys.empty() ? Value() : all;
                     }});
    }
  }
  return out;
}

}  // namespace raft::scenario
