#include "raft/raft_test_support.h"

#include <algorithm>
#include <ostream>
#include <string>
#include <string_view>
#include <vector>

#include "raft/account_test_support.h"

namespace raft {

Log logOf(std::initializer_list<std::uint64_t> terms) { return Log(entriesFrom(1, terms)); }

Log logAfter(Index lastIncludedIndex, Term lastIncludedTerm,
             std::initializer_list<std::uint64_t> terms) {
  return {lastIncludedIndex, lastIncludedTerm, entriesFrom(lastIncludedIndex + 1, terms)};
}

Entries entriesFrom(Index first, std::initializer_list<std::uint64_t> terms) {
  Log log;
  for (Index before = 1; before < first; ++before) log.append(Entry{});
  for (std::uint64_t term : terms) log.append(entryAt(log.lastIndex() + 1, term));
  return log.from(first);
}

Effects stepChecked(Server& server, Time now, const Input& input) {
  EXPECT_GE(now + server.clock.setBack, server.clock.latest)
      << "the test sets the clock back, which moves all deadlines; if it means to, call "
         "stepAtAnyTime()";
  return stepAtAnyTime(server, now, input);
}

Effects stepAtAnyTime(Server& server, Time now, const Input& input) {
  Server twin = server;
  Server untouched = server;
  untouched.log.takeChange();  // what the test has appended itself
  const Vitals before = Vitals::of(server);
  Effects effects = server.step(now, input);
  if (const char* broken = brokenInvariant(before, server, effects)) {
    ADD_FAILURE() << "broken: " << broken << "\n  before  " << testing::PrintToString(untouched)
                  << "\n  after   " << testing::PrintToString(server) << "\n  effects "
                  << testing::PrintToString(effects);
  }
  Effects again{.send = {Send{.envelope = {9, 9, RequestVote::Response{}}}}};
  again.listening = true;
  twin.step(now, input, again);  // into a buffer that was used before
  EXPECT_EQ(unaccounted(untouched, input, again, twin), "");
  again.listening = false;
  again.facts.clear();
  EXPECT_EQ(twin, server) << "a copy became another server";
  EXPECT_EQ(again, effects) << "a copy asked for other effects";
  return effects;
}

Server followerOf(ServerId id, Term term, const Log& log, const Configuration& configuration) {
  return {{{.id = id,
            .configuration = configuration,
            .settings = plain,
            .currentTerm = term,
            .log = log,
            .role = Follower{.electionDeadline = ms(100)}},
           {.durableIndex = log.lastIndex(), .baseConfiguration = configuration}}};
}

Server leaderOf(ServerId id, Term term, const Log& log, const Configuration& configuration) {
  Server server = followerOf(id, term, log, configuration);
  server.votedFor = id;
  Leader leader{.heartbeatDeadline = ms(20)};
  leader.progress.assign(configuration.members().last().value, {.nextIndex = log.lastIndex() + 1});
  leader.of(id).matchIndex = log.lastIndex();
  server.role = leader;
  return server;
}

Server settledLeader(const Settings& settings) {
  return {{{.id = 1,
            .configuration = three,
            .settings = settings,
            .currentTerm = 2,
            .votedFor = 1,
            .log = logOf({1}),
            .role = Leader{.progress = {{.nextIndex = 2, .matchIndex = 1},
                                        {.nextIndex = 2, .matchIndex = 1},
                                        {.nextIndex = 2, .matchIndex = 1}},
                           .heartbeatDeadline = ms(20)}},
           {.lastWrite = 5, .durableIndex = 1}}};
}

std::vector<Envelope> TestCluster::step(ServerId id, const Input& input) {
  std::vector<Envelope> sent;
  applied.resize(servers.size());
  const auto take = [&](const Input& in) {
    const Server before = of(id);
    Effects effects = stepChecked(of(id), now, in);
    for (const Send& send : effects.send) sent.push_back(send.envelope);
    auto& given = applied[id.value - 1];
    given.insert(given.end(), effects.apply.entries.begin(), effects.apply.entries.end());
    if (watch) watch(before, of(id), effects);
    return effects;
  };
  Effects effects = take(input);
  while (effects.write) effects = take(Written{effects.write->id});  // a no-op may follow a vote
  return sent;
}

void TestCluster::deliver(std::vector<Envelope> messages) {
  for (std::size_t i = 0; i < messages.size(); ++i) {
    ASSERT_LT(i, 10'000u) << "no end";
    const Envelope envelope = wire ? wire(messages[i]) : messages[i];
    if (!reached.contains(envelope.from) || !reached.contains(envelope.to)) continue;
    delivered.push_back(envelope);
    const std::vector<Envelope> sent = step(envelope.to, envelope);
    messages.insert(messages.end(), sent.begin(), sent.end());
  }
}

void TestCluster::timeOut(ServerId id) {
  now = std::max(now, of(id).deadline());
  run(id, Timeout{});
}

void TestCluster::stand(ServerId id) {
  EXPECT_FALSE(of(id).is<Leader>());
  now = std::max(now, of(id).deadline()) + ms(1000);
  run(id, Timeout{});
}

void runWithFailures(std::uint64_t seed, int events,
                     const std::function<void(TestCluster&)>& prepare,
                     const std::function<void(TestCluster&)>& check) {
  Random random{.seed = seed};
  const ServerSet five = ServerSet::firstServers(5);
  TestCluster cluster;
  for (ServerId id : five) cluster.servers.push_back(followerOf(id, 0, {}, five));
  prepare(cluster);
  for (int event = 0; event < events && !testing::Test::HasFailure(); ++event) {
    ServerId id = random.below(5) + 1;
    const bool stands = random.chance(100'000);
    for (int i = 0; i < 5 && !stands && !cluster.of(id).is<Leader>(); ++i) {
      id = id.value % 5 + 1;  // a leader, if there is one; there may be several
    }
    cluster.reached = {id};
    for (ServerId peer : five) {
      if (random.chance(600'000)) cluster.reached.insert(peer);
    }
    Server& server = cluster.of(id);
    if (random.chance(30'000)) {
      server = Server::start(id, five, server.settings, random.next(), cluster.now,
                             {server.currentTerm, server.votedFor, server.log});
    } else if (!server.is<Leader>()) {
      cluster.stand(id);
    } else if (random.chance(600'000)) {
      cluster.run(id, Propose{{Command(std::string_view(std::to_string(random.next())))}});
    } else {
      cluster.timeOut(id);
    }
    check(cluster);
  }
}

}  // namespace raft
