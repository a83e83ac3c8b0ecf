// A snapshot, a restart or another member gives the same state and the same later replies. These
// runs draw every row of the table, and so they also tell which have never succeeded.
#include <algorithm>
#include <deque>
#include <format>
#include <set>

#include <gmock/gmock.h>

#include "raft/effort_test_support.h"
#include "redis/keyspace/keyspace_test_support.h"
#include "redis/laws/member_test_support.h"
#include "redis/seeds_test_support.h"

namespace raft::redis::laws::replicas_test {
namespace {

using keyspace_support::savedBytes;

// Applies what a member applies, but often comes from a snapshot, or restarts.
class Follower {
 public:
  explicit Follower(Member& leader) : leader_(leader) {
    takeSnapshot();
    restart();
    leader.onEntry = [this](const Entry& entry, std::string_view answer) {
      EXPECT_EQ(own_.apply(log_.emplace_back(entry)), answer);
    };
    leader.onRead = [this](std::string_view request, const auto& answer) {
      const Moment& now = leader_.now;
      EXPECT_EQ(own_.store.read(request, now.clock, now.seed, now.version), answer);
    };
  }

  void compare(Random& random) {
    EXPECT_EQ(std::exchange(own_.heard, {}), std::exchange(leader_.replica.heard, {}));
    if (random.below(8) == 0) takeSnapshot();
    if (random.below(6) == 0) restart();
    EXPECT_EQ(summaryOf(own_.store), summaryOf(leader_.replica.store));
  }

 private:
  // As at a member, it is saved while later entries are applied.
  void takeSnapshot() {
    frozen_ = leader_.replica.store.freeze();
    log_.clear();
  }

  // A store that loads counts its memory anew.
  void restart() {
    own_.load(savedBytes(frozen_));
    for (const Entry& entry : log_) own_.apply(entry);
    own_.heard.clear();
    EXPECT_EQ(hashOf(savedBytes(own_.store)), hashOf(savedBytes(leader_.replica.store)));
  }

  Member& leader_;
  Replica own_ = {};
  Store::Frozen frozen_ = {};
  std::vector<Entry> log_ = {};  // since that snapshot
};

using Forms = std::set<std::string>;  // "set", and "set KEEPTTL"

void addForms(const CommandSpec& row, const std::vector<std::string_view>& options, Forms& forms) {
  forms.emplace(row.name);
  for (const auto option : options) forms.insert(std::string(row.name) + " " + std::string(option));
}

// SCRIPT KILL has no other reply.
bool isFailure(const std::string& reply) {
  return reply == "+QUEUED\r\n" || (isErrorReply(reply) && !reply.starts_with("-NOTBUSY"));
}

void act(Client& client, Generator& generator, Random& random, Forms& succeeded) {
  const bool isRestricted = client.session->subscriber.isRestricted();
  if (client.isCutOff() || random.below(isRestricted ? 3 : 60) == 0) client.reconnect();
  const std::vector<Drawn> commands = generator.draw(1, random.below(4) == 0 ? 8 : 1);
  const std::vector<Texts> words = wordsOf(commands);
  const bool isAlone = commands.size() == 1;
  const Texts replies =
      client.send(!isAlone && random.below(2) == 0 ? inTransaction(words) : words);
  if (testing::Test::HasFailure()) ADD_FAILURE() << shown(words);
  if (isAlone && !commands[0].isGarbled && !replies.empty() &&
      std::ranges::none_of(replies, isFailure)) {
    addForms(*commands[0].row, commands[0].options, succeeded);
  }
}

std::vector<Texts> drawGreeting(const Texts& login, Random& random) {
  if (random.below(2) == 0) return {login};
  return {login,
          {"HELLO", "3"},
          {"CLIENT", "TRACKING", "ON", random.below(2) == 0 ? "OPTIN" : "OPTOUT"}};
}

void run(std::uint64_t seed, Forms& succeeded) {
  Random random = {.seed = seed};
  Moment now;
  if (seed % 4 == 0) now.version = std::uint32_t(1 + random.below(latestVersion.value));
  Generator generator(seed, now.clock, {});
  const auto isNeverQueued = [](const CommandSpec& it) { return it.hasTrait(trait::neverQueued); };
  Generator ofEndings(seed, now.clock, {.admits = isNeverQueued});
  Member leader(now);
  Follower follower(leader);
  std::deque<Client> clients;
  for (const auto& login : {Client::admin, Client::admin, Client::ann})
    clients.emplace_back(leader, clients.size() + 1, drawGreeting(login, random));
  for (int step = 0; step < 400 && !testing::Test::HasFailure(); ++step) {
    now.advanceHarshly(random);
    if (now.version < latestVersion && random.below(150) == 0) now.version = now.version + 1;
    leader.enter(now);
    if (random.below(10) == 0) leader.tidy();
    Client& client = clients[random.below(4) == 0 ? 1 + random.below(2) : 0];
    const bool mayEnd = client.session->transaction && random.below(2) == 0;
    act(client, mayEnd ? ofEndings : generator, random, succeeded);
    follower.compare(random);
  }
}

TEST(Seeded, EachReplicaGoesOnAlikeAndEachRowAndOptionSucceeds) {
  Forms succeeded;
  seeds_support::forEachSeed(scaled(200), [&](std::uint64_t seed) { run(seed, succeeded); });
  if (HasFailure() || !seeds_support::areSeedsUsual() || scaled(100) < 100) return;
  Forms missing;
  for (const CommandSpec* row : allRows()) addForms(*row, Syntax(row->syntax).options(), missing);
  // A new row changes all draws, so another's rare option may need some more seeds.
  for (std::uint64_t seed = scaled(200) + 1; !HasFailure(); ++seed) {
    std::erase_if(missing, [&](const std::string& form) { return succeeded.contains(form); });
    if (missing.empty() || seed > scaled(600)) break;
    SCOPED_TRACE(std::format("Repeat it with RAFTLAB_SEEDS={0}..{0}", seed));
    run(seed, succeeded);
  }
  EXPECT_THAT(missing, testing::IsEmpty())
      << "These never succeed. Check their rows' `syntax`: see laws/syntax_test_support.h.";
}

// Otherwise a command whose operands are all optional would be drawn only without them. QUIT
// ignores any.
TEST(Syntax, IsInEachRowThatTakesOperands) {
  for (const CommandSpec* row : allRows()) {
    const std::string prefix = std::string(row->name) + '|';
    const auto isSubcommand = [&](const CommandSpec* it) { return it->name.starts_with(prefix); };
    if (row->arity == (row->name.contains('|') ? 2 : 1) || row->name == "quit" ||
        std::ranges::any_of(allRows(), isSubcommand))
      continue;
    EXPECT_NE(row->syntax, "") << row->name << " needs one: see laws/syntax_test_support.h.";
  }
}

}  // namespace
}  // namespace raft::redis::laws::replicas_test
