#include "cli/game/servers.h"

#include <algorithm>
#include <iterator>
#include <sstream>

#include <fmt/ranges.h>

#include "raft/quorum.h"
#include "scenario/language/event_question.h"
#include "text/text.h"

namespace raft::cli::game {
namespace servers {
namespace {

using scenario::isAmong;
using scenario::Parsed;
using scenario::Wrong;

constexpr std::string_view fillers =
    "and the server node servers nodes current new an of on at to between link links connection "
    "network partition into it again now comes goes is times with";

std::vector<std::string> wordsOf(std::string typed) {
  std::ranges::replace_if(
      typed, [](char c) { return std::string_view(",&+[]{}()\"'.!:").contains(c); }, ' ');
  std::istringstream in(scenario::lowered(typed));
  return {std::istream_iterator<std::string>(in), {}};
}

// "b", "2", "nodeb", "s2", or several letters in order: "abc". Empty for any other word.
ServerSet named(std::string word, const ServerSet& all) {
  for (const std::string_view prefix : {"server", "node", "s", "n"}) {
    if (word.starts_with(prefix) && word.size() == prefix.size() + 1) word.erase(0, prefix.size());
  }
  const bool isRun = std::ranges::adjacent_find(word, std::greater_equal()) == word.end();
  ServerSet found;
  for (const char c : word) {
    const ServerId id = static_cast<std::uint32_t>(c >= 'a'           ? c - 'a' + 1
                                                   : word.size() == 1 ? c - '0'
                                                                      : 0);
    if (!isRun || !ServerSet::canHold(id) || !all.contains(id)) return {};
    found.insert(id);
  }
  return found;
}

// 0 if the word is no count.
std::uint64_t countIn(const std::string& word, const std::string& next) {
  if (!isAmong("follower followers nodes servers", next) && word != "one") return 0;
  if (isAmong("a one another random any", word)) return 1;
  return word == "two" ? 2 : word == "three" ? 3 : text::parseCount(word).value_or(0);
}

ServerSet firstOf(const ServerSet& servers, std::uint64_t count) {
  ServerSet out;
  for (const ServerId id : servers) {
    if (out.size() < count) out.insert(id);
  }
  return out.size() == count ? out : ServerSet();
}

// A stopped server keeps the role that it had, so that "start leader" undoes "stop leader".
ServerSet leaderAmong(const ServerSet& able, bool isOld, const sim::World& world) {
  const std::optional<ServerId> present = world.leader();
  std::optional<ServerId> found;
  for (const ServerId id : isOld ? allServers(world) : able) {
    const Server& server = world.server(id);
    if (!server.isLeader() || (isOld && id == present)) continue;
    if (!found || server.currentTerm > world.server(*found).currentTerm) found = id;
  }
  if (!found && !isOld) found = present;
  return found ? ServerSet{*found} : ServerSet();
}

// Nothing if the word is no role.
std::optional<ServerSet> withRole(const std::string& word, const ServerSet& able,
                                  const sim::World& world) {
  const auto are = [&]<class Role>() {
    return those(able, [&](ServerId id) { return world.server(id).is<Role>(); });
  };
  if (isAmong("all everyone everything everybody others rest cluster both", word)) return able;
  if (word == "followers") return are.operator()<Follower>();
  if (word == "follower") return firstOf(are.operator()<Follower>(), 1);
  if (word == "leaders") return are.operator()<Leader>();
  if (isAmong("candidate candidates", word)) return are.operator()<Candidate>();
  return std::nullopt;
}

// "All followers" are not all servers, and "a leader" or "leader C" is one server.
bool onlyDescribes(const std::string& word, const std::string& next, const ServerSet& able,
                   const sim::World& world) {
  if (isAmong("all both", word)) return isAmong("followers candidates leaders", next);
  if (word == "a") return isAmong("leader candidate", next);
  const ServerSet name = named(next, allServers(world));
  return !name.empty() &&
         (word == "follower" || (word == "leader" && name == leaderAmong(able, false, world)));
}

}  // namespace
}  // namespace servers

ServerSet allServers(const sim::World& world) { return ServerSet::firstServers(world.size()); }

ServerSet runningServers(const sim::World& world) {
  return those(allServers(world),
               [&](ServerId id) { return world.isUp(id) && !world.isPaused(id); });
}

bool namesNoServer(const std::string& typed) {
  const auto isFiller = [](const std::string& word) {
    return scenario::isAmong(servers::fillers, word);
  };
  return std::ranges::all_of(servers::wordsOf(typed), isFiller);
}

scenario::Parsed<ServerSet> parseServers(const std::string& typed, const ServerSet& able,
                                         const scenario::Run& run) {
  using namespace servers;
  const sim::World& world = run.world();
  const std::vector<std::string> words = wordsOf(typed);
  ServerSet found;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string& word = words[i];
    const std::string next = i + 1 < words.size() ? words[i + 1] : "";
    if (isAmong(fillers, word) || onlyDescribes(word, next, able, world)) continue;
    std::optional<ServerSet> meant = withRole(word, able - found, world);
    if (const std::uint64_t count = countIn(word, next)) {
      meant = firstOf(withRole("followers", able - found, world).value_or(ServerSet()), count);
      i += next.starts_with("follower") ? 1 : 0;
    } else if (word == "leader" || (isAmong("old former previous", word) && next == "leader")) {
      meant = leaderAmong(able, word != "leader", world);
      i += word != "leader" ? 1 : 0;
    } else if (const ServerSet its = named(word, allServers(world)); !meant && !its.empty()) {
      meant = its;
    }
    if (!meant) {
      const std::string names = fmt::format("{}", fmt::join(run.scenario().names, ", "));
      return Wrong("there is no server {}{}", text::quoted(word),
                   text::suggestion(word, {"leader", "follower", "followers", "all"},
                                    names + ", leader, follower or all"));
    }
    if (meant->empty()) {
      return words[i] == "leader"
                 ? Wrong("there is no {}leader", word == "leader" ? "" : "old ")
                 : Wrong("no server fits {} now", text::quoted(text::trimmed(typed)));
    }
    found = found | *meant;
  }
  if (found.empty()) return Wrong("a server is missing: expected one such as A, or leader");
  return {found};
}

}  // namespace raft::cli::game
