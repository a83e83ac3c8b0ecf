#include "explore/goal.h"

#include "scenario/answers/evaluate.h"
#include "scenario/language/parse.h"

namespace raft::explore {
namespace {

// Conditions are about a world. With this, a world starts with the given servers.
class GivenServers final : public sim::Foreign {
 public:
  explicit GivenServers(const Servers& servers) : servers_(servers) {}
  void start(Time, Server& mirror, Effects&) override { mirror = *servers_[mirror.id.value - 1]; }
  void step(Time, Server&, const Input&, Effects&) override {}
  void stop(Time, ServerId, std::optional<std::uint64_t>) override {}
  Time deadline(ServerId) const override { return Time::max(); }

 private:
  const Servers& servers_;
};

bool isAboutServers(const scenario::Condition::What& what) {
  using namespace scenario;
  return what.is<LeaderExists>() || what.is<HasRole>() || what.is<InTerm>() ||
         what.is<InSameTerm>() || what.is<VotedFor>() || what.is<Follows>() ||
         what.is<HasThing>() || what.is<MajorityHas>() || what.is<LogsAgree>();
}

// With so many commands.
scenario::Cast castWith(std::uint32_t commands) {
  scenario::Cast cast{.servers = scenario::usualNames(clusterSize)};
  for (std::uint32_t i = 1; i <= commands; ++i) cast.commands.add(commandText(i));
  return cast;
}

// In a scenario, these would be a list.
bool areSeveral(std::string_view text, const scenario::Cast& cast) {
  constexpr std::string_view joint = " and ";
  const std::size_t at = text.rfind(joint);
  return text.starts_with('[') ||
         (at != text.npos && scenario::parseCondition(text.substr(0, at), cast).value &&
          scenario::parseCondition(text.substr(at + joint.size()), cast).value);
}

}  // namespace

scenario::Parsed<scenario::Condition> parseGoal(std::string_view text, const Bounds& bounds) {
  scenario::Cast withAnyCommand = castWith(0);
  withAnyCommand.commands.admitAll();
  scenario::Parsed<scenario::Condition> parsed = scenario::parseCondition(text, withAnyCommand);
  if (!parsed.value && areSeveral(text, withAnyCommand)) {
    return scenario::Wrong(
        "'{}' are several conditions: expected one, such as 'A and B are leaders'", text);
  }
  if (!parsed.value) return parsed;
  if (!isAboutServers(parsed.value->what)) {
    return scenario::Wrong(
        "'{}' is not about the servers' present roles, terms, votes or logs: expected such as "
        "'B is leader in term 2' or 'entry 2 is committed'",
        text);
  }
  if (scenario::parseCondition(text, castWith(bounds.commands)).value) return parsed;
  return scenario::Wrong(
      "'{}' names a command that no run has: the commands are {}, {} and so on, and --commands is "
      "{}",
      text, commandText(1), commandText(2), bounds.commands);
}

bool holds(const scenario::Condition& goal, const Servers& servers) {
  GivenServers given(servers);
  sim::World world({.servers = clusterSize, .foreign = &given});
  world.runUntil(Time(0), given);
  return scenario::holds(goal, {world, scenario::Happenings(false), {}, {}, {}, {}});
}

}  // namespace raft::explore
