// What reasons say about the order of terms.
#include <regex>
#include <set>

#include <gtest/gtest.h>

#include "raft/random.h"
#include "trace/cluster_test_support.h"
#include "trace/narrator.h"

namespace raft::trace::terms_test {
namespace {

// Checks each claim against the term of the server that makes it.
struct Claims : FactSink {
  void told(const Fact& fact) override {
    static const std::regex claim(R"((old |newer )?term (\d+)( is older| has begun)?)");
    const std::string& text = fact.reason;
    if (!text.contains("old") && !text.contains("newer") && !text.contains("begun")) return;
    for (std::sregex_iterator it(text.begin(), text.end(), claim), end; it != end; ++it) {
      const std::string kind = it->str(1) + it->str(3);
      const Term named = std::stoull(it->str(2));
      seen.insert(kind);
      const bool isOlder = kind == "old " || kind == " is older";
      EXPECT_TRUE(kind.empty() || (isOlder ? named < fact.term : named == fact.term)) << text;
    }
  }
  std::set<std::string> seen;
};

TEST(Reasons, ClaimNoFalseOrderOfTerms) {
  Claims claims;
  for (std::uint64_t seed = 1; seed <= 6; ++seed) {
    Random random{.seed = seed};
    Narrator narrator(claims, Names({"A", "B", "C"}));
    Settings settings;
    settings.beyond.preVote = seed % 3 != 0;
    TestCluster cluster(narrator, std::vector<Persistent>(3), settings);
    for (int fault = 0; fault < 40; ++fault) {
      const std::size_t one = random.next() % 3;
      const ServerId id = cluster.servers[one].id;
      cluster.latency[one][random.next() % 3] =
          std::chrono::milliseconds(random.next() % 3 == 0 ? 400 : 2);
      if (!cluster.running.contains(id)) {
        cluster.restart(id);
      } else if (cluster.of(id).is<Leader>()) {
        cluster.crash(id);
      }
      cluster.runUntil(cluster.now + std::chrono::milliseconds(random.next() % 500));
    }
  }
  EXPECT_EQ(claims.seen, (std::set<std::string>{"", " has begun", " is older", "newer ", "old "}));
}

}  // namespace
}  // namespace raft::trace::terms_test
