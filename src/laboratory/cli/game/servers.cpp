#include "cli/game/servers.h"

#include <algorithm>
#include <format>
#include <ranges>

#include "cli/game/words.h"
#include "raft/quorum.h"
#include "scenario/language/event_question.h"
#include "text/text.h"

namespace raft::cli::game {
namespace servers {
namespace {

using scenario::isAmong;
using scenario::Parsed;
using scenario::Wrong;

constexpr std::string_view fillers = "and with the an server node servers nodes current again now";

// In lower case, except for the name A, which is no article. A comma becomes "and".
std::vector<std::string> wordsOf(const std::string& typed) {
  std::string spaced;
  for (const char c : typed) {
    if (std::string_view(",&+").contains(c)) {
      spaced += " and ";
    } else {
      spaced += std::string_view("[]{}()\"':").contains(c) ? ' ' : c;
    }
  }
  std::vector<std::string> words = wordsIn(spaced);
  for (std::string& word : words) {
    word.erase(word.find_last_not_of(".!") + 1);
    if (word != "A") word = scenario::lowered(word);
  }
  std::erase(words, "");
  std::erase(words, "the");
  return words;
}

// "b", "2", "nodeb", "s2", or several letters in order: "abc". Empty for any other word.
ServerSet named(std::string word, const ServerSet& all) {
  word = scenario::lowered(word);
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
  if (word == "a") return isAmong("follower candidate leader", next) ? 1 : 0;
  if (!isAmong("follower followers candidate candidates leaders nodes servers of", next) &&
      word != "one")
    return 0;
  if (isAmong("one another random any", word)) return 1;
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
  if (isAmong("all everyone everything everybody others rest cluster", word)) return able;
  if (word == "followers") return are.operator()<Follower>();
  if (word == "follower") return firstOf(are.operator()<Follower>(), 1);
  if (word == "leaders") return are.operator()<Leader>();
  if (isAmong("candidate candidates", word)) return are.operator()<Candidate>();
  return std::nullopt;
}

// Takes the words from left to right, one phrase at a time.
class Reader {
 public:
  Reader(const std::string& typed, const ServerSet& able, const scenario::Run& run, bool isList)
      : typed_(text::trimmed(typed)), able_(able), run_(run), isList_(isList) {}

  Parsed<ServerSet> read() {
    const bool isPair = take("both");
    if (isPair) take("of");
    while (at_ < words_.size()) {
      if (take(fillers)) continue;
      const auto [meant, wrong] = takePhrase();
      if (!meant) return Wrong("{}", wrong);
      if (meant->empty()) return noneFits();
      if (const ServerSet twice = *meant & found_; !twice.empty())
        return Wrong("{} names {} twice", text::quoted(typed_), run_.names().of(twice));
      found_ = found_ | *meant;
    }
    if (isPair && found_.empty()) found_ = able_;
    if (isPair && found_.size() != 2) return Wrong("'both' needs two servers, such as A and B");
    if (found_.empty()) return Wrong("a server is missing: expected one such as A, or leader");
    return {found_};
  }

 private:
  std::string peek(std::size_t ahead = 0) const {
    return at_ + ahead < words_.size() ? words_[at_ + ahead] : "";
  }
  bool take(std::string_view words) {
    const bool isNext = isAmong(words, peek());
    at_ += isNext ? 1 : 0;
    return isNext;
  }
  ServerSet takeName() {
    const std::size_t skipped = isAmong("node server", peek()) ? 1 : 0;
    const ServerSet name = named(peek(skipped), all_);
    if (!name.empty()) at_ += skipped + 1;
    return name;
  }
  ServerSet having(const std::string& role) const {
    const std::string plural = role.ends_with('s') ? role : role + "s";
    return withRole(plural, all_, run_.world()).value_or(ServerSet());
  }
  Wrong noneFits() const { return {"no server fits {} now", text::quoted(typed_)}; }
  Parsed<ServerSet> ifItIs(const ServerSet& name, const std::string& role) const {
    if ((name - having(role)).empty()) return {name};
    return Wrong("{} is no {} now", run_.names().of(name - having(role)),
                 role.substr(0, role.find_last_not_of('s') + 1));
  }

  Parsed<ServerSet> takePhrase() {
    if (peek() == "a" && isAmong("random leader", peek(1))) ++at_;
    if (const std::uint64_t count = countIn(peek(), peek(1))) return takeCounted(count);
    if (peek(isAmong("old former previous new", peek()) ? 1 : 0) == "leader") return takeLeader();
    if (withRole(peek(), able_, run_.world())) return takeRole();
    const ServerSet name = takeName();
    if (name.empty()) return unknown();
    // "A (Leader)" and "C, the leader" are one server.
    if (peek() == "and" && peek(1) == "leader" && name == leaderAmong(able_, false, run_.world()))
      ++at_;
    const std::string role = peek();
    const bool describes = !isList_ || scenario::lowered(typed_).contains("(" + role + ")") ||
                           (role == "leader" && name == leaderAmong(able_, false, run_.world()));
    if (describes && take("leader follower candidate")) return ifItIs(name, role);
    return {name};
  }
  // "Two followers", "one of the candidates". Mere nodes are followers.
  Parsed<ServerSet> takeCounted(std::uint64_t count) {
    ++at_;
    const bool needsNoun = take("of");
    const std::string noun = peek();
    const bool isRole = take("follower followers candidate candidates leader leaders");
    if (!isRole && !take("node nodes server servers") && needsNoun) return notUnderstood(typed_);
    if (!isList_ && !named(peek(), all_).empty()) return notUnderstood(typed_);
    return {firstOf(having(isRole ? noun : "follower") & (able_ - found_), count)};
  }
  Parsed<ServerSet> takeLeader() {
    const bool isOld = take("old former previous");
    take("new");
    take("leader");
    const ServerSet leader = leaderAmong(able_, isOld, run_.world());
    if (leader.empty()) return Wrong("there is no {}leader", isOld ? "old " : "");
    if (peek() == "and" && named(peek(1), all_) == leader) ++at_;
    take("node server");
    if (isList_ && named(peek(), all_) != leader) return {leader};
    const ServerSet name = takeName();
    if (name.empty() || name == leader) return {leader};
    return Wrong("the {}leader is {}, not {}", isOld ? "old " : "", run_.names().of(leader),
                 run_.names().of(name));
  }
  // "All followers" are not all servers, and "followers A and B" not all followers.
  Parsed<ServerSet> takeRole() {
    std::string role = words_[at_++];
    const bool isAll = role == "all";
    if (isAll) take("of");
    if (isAll && take("followers candidates leaders others")) role = words_[at_ - 1];
    if (!isAll && isAmong("follower followers candidate candidates leaders", role)) {
      if (const ServerSet name = takeName(); !name.empty()) return ifItIs(name, role);
    }
    if (isAmong("others rest", role) && able_ - found_ == all_)
      return Wrong("{} must follow a server, as in: partition A | others", text::quoted(role));
    const bool meansOthers = isAmong("follower others rest", role);
    return {withRole(role, meansOthers ? able_ - found_ : able_, run_.world())};
  }
  // Only a word that looks like a name is an unknown server.
  Wrong unknown() const {
    const std::string word = peek();
    const std::vector<std::string> roles = {"leader", "follower", "followers", "all"};
    const std::vector<std::string> typed = wordsIn(typed_);
    const auto own = std::ranges::find(typed, word, scenario::lowered);
    if (!text::nearest(word, roles) && (word.size() > 1 || word[0] < 'a' || word[0] > 'z'))
      return notUnderstood(
          own == typed.end() ? word : text::joined(std::ranges::subrange(own, typed.end()), " "));
    const std::string names = text::joined(run_.scenario().names, ", ");
    return {"there is no server {}{}", text::quoted(own == typed.end() ? word : *own),
            text::suggestion(word, roles, names + ", leader, follower or all")};
  }

  std::string typed_;
  ServerSet able_;
  const scenario::Run& run_;
  bool isList_;
  ServerSet all_ = allServers(run_.world());
  std::vector<std::string> words_ = wordsOf(typed_);
  std::size_t at_ = 0;
  ServerSet found_ = {};
};

}  // namespace
}  // namespace servers

ServerSet allServers(const sim::World& world) { return ServerSet::firstServers(world.size()); }

ServerSet runningServers(const sim::World& world) {
  return those(allServers(world),
               [&](ServerId id) { return world.isUp(id) && !world.isPaused(id); });
}

bool namesNoServer(const std::string& typed) {
  const auto isFiller = [](const std::string& word) {
    return word == "it" || scenario::isAmong(servers::fillers, word);
  };
  return std::ranges::all_of(servers::wordsOf(typed), isFiller);
}

scenario::Parsed<ServerSet> parseServers(const std::string& typed, const ServerSet& able,
                                         const scenario::Run& run, bool isList) {
  return servers::Reader(typed, able, run, isList).read();
}

std::string listOf(const ServerSet& servers, const scenario::Run& run) {
  std::vector<std::string> names;
  for (const ServerId id : servers) names.push_back(run.names().of(id));
  return std::format("[{}]", text::joined(names, ", "));
}

}  // namespace raft::cli::game
