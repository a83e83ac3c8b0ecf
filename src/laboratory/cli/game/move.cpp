#include "cli/game/move.h"

#include <algorithm>
#include <format>

#include "cli/game/links.h"
#include "cli/game/servers.h"
#include "cli/game/words.h"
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

// `why` and `undo` play the whole game again, perhaps without optimisation.
constexpr Duration longestWait = std::chrono::minutes(1);

struct Translator {
  const scenario::Run& run;
  const sim::World& world = run.world();
  const ServerSet all = allServers(world);
  const ServerSet running = runningServers(world);
  const ServerSet up = those(all, [this](ServerId id) { return world.isUp(id); });

  void add(const char* key, const ServerSet& servers, Steps& steps) const {
    if (!servers.empty()) steps.push_back(std::format("{}: {}", key, listOf(servers, run)));
  }
  Parsed<Steps> onServers(const char* key, const std::string& typed, const ServerSet& able) const {
    const Parsed<ServerSet> servers = parseServers(typed, able, run);
    if (!servers.value) return Wrong("{}", servers.wrong);
    return {Steps{std::format("{}: {}", key, listOf(*servers.value, run))}};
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
    const std::string plain = typed.starts_with("a new") ? typed.substr(2) : typed;
    const std::string names = afterWords(withoutWords(plain, "the an new"), "on at of");
    return onServers("time out", namesNoServer(names) ? "follower" : names, able);
  }

  // "to B", or "A to B".
  Parsed<Steps> transfer(const std::string& typed) const {
    const auto [from, to] =
        hasWord(typed, "to") ? splitAt(typed, "to") : std::pair(std::string(), typed);
    const auto [heir, wrong] = parseServers(to, all, run);
    if (!heir) return Wrong("{}", wrong);
    if (heir->size() > 1) return Wrong("a leader hands over to one server");
    if (!namesNoServer(from) &&
        parseServers(from, all, run).value != parseServers("leader", all, run).value)
      return Wrong("{} is not the leader", text::quoted(from));
    return {Steps{"transfer: " + run.names().of(*heir)}};
  }
  // "disk A stalls", "wipe A", "transfer to B", or a step as a scenario has it.
  Parsed<Steps> otherStep(const std::string& typed) const {
    const auto [key, rest] = splitWord(typed);
    if (key.ends_with(':')) return {Steps{key + " " + rest}};
    if (isAmong("suspect snapshot", key))
      return onServers(key.c_str(), afterWords(rest, "on at of"), all);
    if (key == "transfer") return transfer(afterWords(rest, "the leadership from"));
    if (!isAmong("disk wipe", key)) return loseMessages(typed, run);
    const auto [server, fault] = splitWord(rest);
    const Parsed<ServerSet> servers = parseServers(key == "disk" ? server : rest, all, run);
    if (!servers.value) return Wrong("{}", servers.wrong);
    Steps steps;
    for (const ServerId id : *servers.value) {
      steps.push_back(std::format("disk: {{{}: {}}}", run.names().of(id),
                                  text::inQuotes(key == "wipe" ? "is lost" : fault)));
    }
    return {steps};
  }

  // Commands.

  // "SetX=10" or "SetX=10 to A". In free text, "to" may also be a word of the command.
  Parsed<Steps> propose(std::string typed, bool mayBeFree,
                        const scenario::Commands& earlier) const {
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
      const bool isName = afterWords(typed.substr(at + word.size()), "node server").size() == 1;
      if (!server.value && !isWrite() && !(isName && word == " to ")) continue;
      if (!server.value) return Wrong("{}", server.wrong);
      if (server.value->size() > 1) return Wrong("a client sends a command to one server");
      target = run.names().of(*server.value);
      typed.resize(at);
      break;
    }
    const Parsed<std::string> command =
        isWrite() ? parseWrite(typed, earlier) : Parsed<std::string>{unquoted(typed)};
    if (!command.value) return Wrong("{}", command.wrong);
    const std::string quoted = text::inQuotes(*command.value);
    return {Steps{target.empty()
                      ? "propose: " + quoted
                      : std::format("propose: {{command: {}, to: {}}}", quoted, target)}};
  }
};

}  // namespace
}  // namespace move

scenario::Parsed<Steps> stepsOf(const Clause& clause, const scenario::Run& run,
                                const scenario::Commands& commands) {
  const move::Translator to{run};
  const auto& [verb, rest, isLater, isTemporary] = clause;
  switch (verb) {
    case Verb::Write:
    case Verb::Send: return to.propose(rest, verb == Verb::Send, commands);
    case Verb::Stop: return to.onServers("crash", rest, to.up);
    case Verb::Start:
    case Verb::Restart: return to.start(rest, verb == Verb::Restart);
    case Verb::Pause: return to.onServers("pause", rest, to.running);
    case Verb::TimeOut: return to.timeOut(rest);
    case Verb::Mend: return mend(rest, run);
    case Verb::Step: return to.otherStep(rest);
    default: return separate(verb, rest, run);
  }
}

Steps stepsBackTo(const sim::World& before, const scenario::Run& run) {
  const move::Translator to{run};
  const ServerSet wereUp = those(to.all, [&](ServerId id) { return before.isUp(id); });
  Steps steps = repairTo(before.network(), run);
  to.add("restart", wereUp - to.up, steps);
  to.add("resume", (runningServers(before) & to.up) - to.running, steps);
  return steps;
}

scenario::Parsed<Duration> parseWait(const std::string& typed) {
  using namespace move;
  auto [first, time] = splitWord(typed);
  if (first != "for") time = typed;
  if (std::ranges::count(wordsIn(time), "A") != 0) return notUnderstood(typed);
  time = lowered(time);
  if (isAmong("election leader heartbeat heartbeats commit bit while",
              afterWords(time, "until till to there is we have a an the new next little some few")))
    time.clear();
  if (isAmong("a one", splitWord(time).first)) time = "1 " + splitWord(time).second;
  constexpr std::uint64_t tooManySeconds = 61;
  if (text::parseCount(time) >= tooManySeconds) time += "ms";
  const std::size_t unit = std::min(time.size(), time.find_first_not_of("0123456789. "));
  const auto [name, extra] = splitWord(time.substr(unit));
  if (!time.empty() && (unit == 0 || !extra.empty()))
    return notUnderstood(unit == 0 ? typed : extra);
  using Unit = std::pair<std::string_view, std::string_view>;
  for (const auto& [names, sign] :
       {Unit{"sec secs second seconds", "s"},
        {"milli millis millisec millisecs millisecond milliseconds msec msecs", "ms"},
        {"mins minute minutes", "min"}}) {
    if (hasWord(name, names)) time.replace(unit, time.npos, sign);
  }
  Parsed<Duration> read = parseTime(time.empty() ? "500ms" : time);
  if (read.value > longestWait) return Wrong("'{}' is too long: expected 1min at most", time);
  return read;
}

}  // namespace raft::cli::game
