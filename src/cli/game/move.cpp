#include "cli/game/move.h"

#include <algorithm>
#include <map>
#include <sstream>

#include <fmt/ranges.h>

#include "cli/quantities.h"
#include "scenario/language/parse.h"
#include "text/text.h"

namespace raft::cli::game {
namespace {

using scenario::Parsed;
using scenario::Wrong;
using Words = std::vector<std::string>;

// `why` and `undo` play the whole game again, perhaps without optimisation.
constexpr Duration longestWait = std::chrono::minutes(1);

std::string lowerCase(std::string word) {
  for (char& c : word) c = 'A' <= c && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return word;
}

// A name, a number from 1, or a role.
Parsed<std::string> parseServer(const std::string& typed, const Words& servers) {
  const std::string word = lowerCase(typed);
  for (std::size_t i = 0; i < servers.size(); ++i) {
    if (word == lowerCase(servers[i]) || word == std::to_string(i + 1)) return {servers[i]};
  }
  if (word == "follower") return {"a follower"};
  const Words roles = {"leader", "follower", "followers", "candidates", "others", "all"};
  if (std::ranges::count(roles, word) != 0) return {word};
  const std::string expected = fmt::format("{}, leader, follower or all", fmt::join(servers, ", "));
  return Wrong("there is no server {}{}", text::quoted(typed),
               text::suggestion(word, roles, expected));
}

Parsed<std::string> parseServers(std::string typed, const Words& servers) {
  std::ranges::replace(typed, ',', ' ');
  Words found;
  std::istringstream in(typed);
  for (std::string word, previous; in >> word; previous = word) {
    const std::string lower = lowerCase(word);
    if (lower == "and" || lower == "the" || lower == "server") continue;
    if (previous == "a" && word == "follower") found.pop_back();  // an article, not server A
    Parsed<std::string> server = parseServer(word, servers);
    if (!server.value) return server;
    found.push_back(*server.value);
  }
  if (found.empty()) return Wrong("a server is missing: expected one such as A, or leader");
  return {fmt::format("[{}]", fmt::join(found, ", "))};
}

Parsed<std::string> parsePartition(const std::string& typed, const Words& servers) {
  Words groups;
  std::istringstream in(typed.contains('|') ? typed + " " : typed + "|others");
  for (std::string part; std::getline(in, part, '|');) {
    Parsed<std::string> group = parseServers(part, servers);
    if (!group.value) return group;
    groups.push_back(*group.value);
  }
  // The scenario language would advise a bridge, which a game does not have.
  for (const std::string& name : servers) {
    if (std::ranges::count_if(groups, [&](const auto& each) { return each.contains(name); }) > 1) {
      return Wrong("{} is in two groups: expected each server once, as in: partition A | B C",
                   name);
    }
  }
  return {fmt::format("partition: [{}]", fmt::join(groups, ", "))};
}

// "SetX=10" or "SetX=10 to A". In free text, "to" may also be a word of the command.
Parsed<std::string> parseProposal(const std::string& typed, const Words& servers, bool isFree) {
  if (typed.empty()) return Wrong("`send` needs a command, such as: send hello");
  if (const std::size_t to = typed.rfind(" to "); to != std::string::npos) {
    Parsed<std::string> server =
        parseServer(std::string(text::trimmed(std::string_view(typed).substr(to + 4))), servers);
    if (server.value) {
      return {fmt::format("propose: {{command: {}, to: {}}}", text::inQuotes(typed.substr(0, to)),
                          *server.value)};
    }
    if (!isFree) return server;
  }
  return {"propose: " + text::inQuotes(typed)};
}

Parsed<std::string> parseAction(const std::string& typed, const Words& servers) {
  const auto [verb, rest] = splitVerb(typed);
  const std::map<std::string, std::string> keys = {{"stop", "crash"},      {"crash", "crash"},
                                                   {"kill", "crash"},      {"start", "restart"},
                                                   {"restart", "restart"}, {"timeout", "time out"}};
  if (keys.contains(verb)) {
    Parsed<std::string> targets = parseServers(rest, servers);
    if (targets.value) targets.value->insert(0, keys.at(verb) + ": ");
    return targets;
  }
  if (verb == "partition") return parsePartition(rest, servers);
  if (verb == "send") return parseProposal(rest, servers, /*isFree=*/true);
  if (verb == "heal" && (rest.empty() || rest == "all")) return {"heal: all"};
  if (verb.contains('=')) {
    const std::string wrong = scenario::unreadable(typed);
    if (!wrong.empty()) return Wrong("{}", wrong);
    return parseProposal(typed, servers, /*isFree=*/false);
  }
  if (verb.starts_with("set")) return Wrong("expected a command without blanks, such as SetX=10");
  const Words verbs = {"send", "stop",   "start", "restart", "partition", "heal", "timeout",
                       "wait", "status", "why",   "undo",    "save",      "help", "quit"};
  if (std::ranges::count(verbs, verb) != 0) return Wrong("expected `{}` alone on its line", verb);
  return Wrong("there is no action {}{}", text::quoted(verb),
               text::suggestion(verb, verbs, "one such as SetX=10, stop leader or help"));
}

}  // namespace

std::pair<std::string, std::string> splitVerb(std::string_view line) {
  line = text::trimmed(line);
  const std::string verb(line.substr(0, line.find_first_of(" \t")));
  return {lowerCase(verb), std::string(text::trimmed(line.substr(verb.size())))};
}

Parsed<Move> parseMove(std::string_view line, const Words& servers) {
  if (!text::isUtf8(line)) return Wrong("the line has invalid bytes: expected UTF-8");
  Move move;
  std::istringstream in{std::string(line)};
  for (std::string part; std::getline(in, part, ';');) {
    const auto [verb, rest] = splitVerb(part);
    if (verb.empty()) continue;
    if (move.wait) return Wrong("expected `wait` at the end of its line");
    if (verb == "wait") {
      const Parsed<Duration> time = parseTime(rest.empty() ? "500ms" : rest);
      if (!time.value) return Wrong("{}", time.wrong);
      if (*time.value > longestWait) return Wrong("'{}' is too long: expected 1min at most", rest);
      move.wait = time.value;
      continue;
    }
    const Parsed<std::string> action = parseAction(std::string(text::trimmed(part)), servers);
    if (!action.value) return Wrong("{}", action.wrong);
    move.actions.push_back(*action.value);
  }
  return {move};
}

}  // namespace raft::cli::game
