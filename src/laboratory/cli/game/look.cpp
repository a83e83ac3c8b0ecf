#include "cli/game/look.h"

#include <algorithm>

#include "cli/game/servers.h"
#include "cli/game/words.h"
#include "cli/game/writes.h"
#include "text/text.h"

namespace raft::cli::game {
namespace look {
namespace {

// What the status shows.
constexpr std::string_view topics =
    "status state states info ls list dump cluster network partition partitions links servers "
    "nodes "
    "role roles term terms vote votes commit index indexes log logs entries values keys data store "
    "machine machines commitindex currentterm votedfor";
constexpr std::string_view fillers =
    "the me is value key current full whole all of for and now please";
constexpr std::string_view prepositions = "on at from in";

// `typed` may be empty, for all. A role that nobody has now is a question that all rows answer.
scenario::Parsed<ServerSet> serversIn(const std::string& typed, const scenario::Run& run) {
  const ServerSet all = allServers(run.world());
  const std::string names = withoutWords(typed, "each every everywhere please");
  scenario::Parsed<ServerSet> servers = parseServers(names, all, run);
  if (!servers.value && namesNoServer(withoutWords(names, "leader leaders followers candidates")))
    return {all};
  return servers;
}

std::string plain(std::string typed) {
  std::ranges::replace(typed, ',', ' ');
  if (const std::size_t at = typed.find("'s "); at != typed.npos) typed.erase(at, 2);
  return typed.substr(0, typed.find_last_not_of("?!") + 1);
}

}  // namespace
}  // namespace look

scenario::Parsed<Look> parseLook(const Clause& clause, const scenario::Run& run) {
  using namespace look;
  const scenario::Commands commands = commandsOf(run.scenario());
  const ServerSet all = allServers(run.world());
  if (clause.verb != Verb::Status && commands.hasKey(clause.rest))
    return {Look{{clause.rest}, all}};
  const auto [what, where] = splitAt(plain(clause.rest), prepositions);
  std::vector<std::string> keys;
  std::string names;
  std::string topic;
  for (const std::string& word : wordsIn(what)) {
    const std::string key = keyAmong(unquoted(word), commands);
    const bool isTopic = hasWord(word, topics);
    const bool mayBeKey = topic.empty() ? clause.verb != Verb::Status : hasWord(topic, "values");
    const bool isNumber = text::parseCount(word).has_value();
    const bool isNewKey = !isTopic && !isNumber && !hasWord(word, fillers) &&
                          !serversIn(word, run).value &&
                          (key.size() == 1 || (clause.verb == Verb::Get && word == what));
    if (mayBeKey && (commands.hasKey(key) || isNewKey)) {
      keys.push_back(key);
    } else if (isTopic) {
      topic = word;
    } else if (isNumber && names.empty() && !hasWord(topic, "status state log")) {
      return notUnderstood(word);  // "term 2" does not mean server B
    } else if (!hasWord(word, fillers) || hasWord(word, "and")) {
      names += word + " ";
    }
  }
  if (!keys.empty() && !withoutWords(topic, "values keys").empty()) return notUnderstood(topic);
  const auto [servers, wrong] = serversIn(names + where, run);
  if (!servers) return scenario::Wrong("{}", wrong);
  return {Look{keys, *servers}};
}

}  // namespace raft::cli::game
