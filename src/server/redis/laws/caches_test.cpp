// A client's cache is right after any mix of commands, expiry and eviction, in each mode of CLIENT
// TRACKING, also if that client writes. The cache here holds the whole key that a command has read.
// Likewise, EXEC runs nothing once a watched key has changed.
#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <utility>

#include <gmock/gmock.h>

#include "raft/effort_test_support.h"
#include "redis/laws/member_test_support.h"
#include "redis/seeds_test_support.h"

namespace raft::redis::laws::caches_test {
namespace {

constexpr auto modes = std::to_array<std::string_view>({"", "OPTIN", "OPTOUT", "BCAST"});

Texts keysOf(const Texts& words) {
  const std::vector<std::string_view> args(words.begin(), words.end());
  const auto row = resolve(args, latestVersion);
  const auto keys = row ? keysAmong(args, **row) : std::nullopt;
  return keys ? Texts(keys->begin(), keys->end()) : Texts();
}

// A script's keys are those of its calls.
void addKeys(const Drawn& command, CommandSpec::Flag flag, Texts& keys) {
  if (!command.row->runsScript()) {
    if (command.row->has(flag)) keys.append_range(keysOf(command.words));
    return;
  }
  for (const Drawn& call : command.calls) addKeys(call, flag, keys);
}

class CachingClient {
 public:
  // `meanwhile` runs before and after the store answers a request.
  CachingClient(Member& member, std::uint64_t id, Random& random, std::function<void()> meanwhile)
      : member_(member),
        meanwhile_(std::move(meanwhile)),
        mode_(modes.at(random.below(modes.size()))),
        isNoLoop_(random.below(3) == 0),
        isRedirected_(random.below(3) == 0),
        isAnn_(random.below(3) == 0),
        database_(DatabaseIndex(random.below(2))),
        listener_(member, id + 1, {login(), {"SUBSCRIBE", "__redis__:invalidate"}}),
        client_(member, id, greeting(id + 1)) {
    client_.answer = [this, id](const PendingRequest& request) {
      meanwhile_();
      before_ = contentsOf(member_.data());
      std::string answer = member_.answer(request, id);
      meanwhile_();
      return answer;
    };
    client_.onValue = [this](const std::string& value) {
      isPush(value) ? invalidate(value) : onReply_(value);
    };
  }

  void call(const std::vector<Drawn>& commands, bool isTransaction, bool opts) {
    std::vector<Texts> words = isTransaction ? inTransaction(wordsOf(commands)) : wordsOf(commands);
    const bool chooses = opts && mode_.starts_with("OPT");
    if (chooses)
      words.insert(words.begin(), {"CLIENT", "CACHING", mode_ == "OPTIN" ? "YES" : "NO"});
    std::ptrdiff_t index = chooses ? -2 : -1;  // of the command that has the latest reply
    onReply_ = [&](const std::string& reply) {
      if (++index < (isTransaction ? std::ssize(commands) + 1 : 0)) return;
      if ((mode_ == "OPTIN") != (chooses && (isTransaction || index == 0))) return;
      const Texts results = isTransaction && reply[0] == '*' ? elementsOf(reply) : Texts{reply};
      for (std::size_t i = 0; i < results.size(); ++i)
        keep(commands.at(isTransaction ? i : index), results[i]);
    };
    client_.send(words);
    onReply_ = [](const std::string&) {};
    if (isNoLoop_) forgetOwnWrites(commands);
  }

  // Returns how many keys it has compared.
  std::uint64_t check() {
    client_.take();
    for (const std::string& message : listener_.take()) invalidate(message);
    if (client_.isCutOff() || listener_.isCutOff()) {
      cache_.clear();
      client_.session.reset();
      listener_.reconnect();
      client_.reconnect();
    }
    for (const auto& [key, content] : cache_)
      EXPECT_EQ(content, contentOf(member_.data(), database_, key)) << key << " in " << mode_;
    return cache_.size();
  }

 private:
  Texts login() const { return isAnn_ ? Client::ann : Client::admin; }

  std::vector<Texts> greeting(std::uint64_t listener) const {
    Texts tracking = {"CLIENT", "TRACKING", "ON"};
    if (!mode_.empty()) tracking.emplace_back(mode_);
    if (mode_ == "BCAST") tracking.append_range(Texts{"PREFIX", "a:", "PREFIX", "b:"});
    if (isNoLoop_) tracking.emplace_back("NOLOOP");
    if (isRedirected_) tracking.append_range(Texts{"REDIRECT", std::to_string(listener)});
    return {login(), {"HELLO", "3"}, {"SELECT", std::to_string(database_)}, tracking};
  }

  // It keeps the key as it was before the request ran. If that has changed meanwhile, the reply may
  // have either value, and an invalidation must follow. A script's call may be refused unseen.
  void keep(const Drawn& command, const std::string& reply) {
    const bool isScript = command.row->runsScript();
    if (isErrorReply(reply) || command.isGarbled || (isScript && reply.contains("\n-"))) return;
    Texts keys;
    addKeys(command, CommandSpec::ReadOnly, keys);
    for (const std::string& key : keys) {
      const auto found = before_.find({database_, key});
      if (key.starts_with("a:") || key.starts_with("b:"))
        cache_[key] = found == before_.end() ? "" : found->second;
    }
  }

  void forgetOwnWrites(const std::vector<Drawn>& commands) {
    Texts keys;
    for (const Drawn& command : commands) addKeys(command, CommandSpec::Write, keys);
    for (const std::string& key : keys) cache_.erase(key);
  }

  void invalidate(const std::string& message) {
    const std::string keys = elementsOf(message).back();
    if (keys == "_\r\n" || keys == "$-1\r\n") return cache_.clear();
    for (const std::string& bulk : elementsOf(keys)) {
      const std::size_t begin = bulk.find('\n') + 1;
      cache_.erase(bulk.substr(begin, bulk.size() - begin - 2));
    }
  }

  Member& member_;
  std::function<void()> meanwhile_;
  const std::string_view mode_;
  const bool isNoLoop_;
  const bool isRedirected_;
  const bool isAnn_;
  const DatabaseIndex database_;
  std::map<std::string, std::string> cache_ = {};
  Contents before_ = {};  // the latest request
  std::function<void(const std::string&)> onReply_ = [](const std::string&) {};
  Client listener_;
  Client client_;
};

// It watches one key until that has changed, and then another.
class WatchingClient {
 public:
  WatchingClient(Member& member, std::uint64_t id) : member_(member), client_(member, id) {}

  void check(Random& random) {
    // A time that is set back moves each deadline along, which is no change.
    if (client_.isCutOff() || member_.now.setBack != 0) {
      client_.reconnect();
    } else if (!content_.empty()) {
      const std::string content = contentOf(member_.data(), 0, key_);
      if (content == content_) return;
      EXPECT_NE(client_.send(inTransaction({})).back(), "*0\r\n")
          << "WATCH misses that " << key_ << " went from " << content_ << " to " << content;
    }
    const Contents all = contentsOf(member_.data());
    if (!all.empty()) key_ = std::next(all.begin(), int(random.below(all.size())))->first.second;
    const bool isWatched = client_.send({{"WATCH", key_}}) == Texts{"+OK\r\n"};
    content_ = isWatched ? contentOf(member_.data(), 0, key_) : "";
    if (content_.starts_with("stream")) content_.clear();  // as in Redis, WATCH ignores its groups
    if (content_.empty()) client_.reconnect();
  }

 private:
  Member& member_;
  Client client_;
  std::string key_ = {};
  std::string content_ = {};  // empty while it watches nothing
};

void run(std::uint64_t seed, std::uint64_t& compared) {
  Random random = {.seed = seed};
  Moment now;
  const auto staysPut = [](const CommandSpec& row) {
    return runsInStore(row) && !row.is(CommandKind::Select) && !row.is(CommandKind::Watch);
  };
  Generator ofCaches(seed, now.clock, {.admits = staysPut, .scriptsArePlain = true});
  Generator ofWriter(seed, now.clock, {.admits = runsInStore});
  Member member(now, "~a:* %R~b:* &* +@all db=0,1");
  Client writer(member, 9);
  if (seed % 3 == 0) writer.send({{"CONFIG", "SET", "maxmemory-policy", "allkeys-lru"}});
  const auto write = [&] {
    if (writer.isCutOff()) writer.reconnect();
    const std::vector<Texts> words = wordsOf(ofWriter.draw(1, 3));
    writer.send(random.below(4) == 0 ? inTransaction(words) : words);
  };
  const auto meanwhile = [&] { random.below(8) == 0 ? write() : void(); };
  std::array caches = {CachingClient(member, 1, random, meanwhile),
                       CachingClient(member, 3, random, meanwhile)};
  std::array watchers = {WatchingClient(member, 5), WatchingClient(member, 6)};
  for (int step = 0; step < 200 && !testing::Test::HasFailure(); ++step) {
    now.advanceHarshly(random);
    member.enter(now);
    const std::vector<Drawn> commands = ofCaches.draw(1, 5);
    if (random.below(3) == 0) write();
    CachingClient& actor = caches.at(random.below(2));
    actor.check();
    actor.call(commands, random.below(4) == 0, random.below(2) == 0);
    member.tidy();
    for (CachingClient& each : caches) compared += each.check();
    for (WatchingClient& each : watchers) each.check(random);
    if (testing::Test::HasFailure()) ADD_FAILURE() << shown(wordsOf(commands));
  }
}

TEST(Seeded, NoCacheKeepsAKeyThatHasChanged) {
  std::uint64_t compared = 0;
  seeds_support::forEachSeed(2 + scaled(100), [&](std::uint64_t seed) { run(seed, compared); });
  if (HasFailure() || !seeds_support::areSeedsUsual()) return;
  EXPECT_GT(compared, scaled(20'000));
}

}  // namespace
}  // namespace raft::redis::laws::caches_test
