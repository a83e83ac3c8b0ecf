// Uses each public function, option and field of the runtime's headers, with members on loopback.
// It keeps their folders in ./data, and needs ./certificate.pem and ./key.pem.
#include <algorithm>
#include <atomic>
#include <filesystem>
#include <type_traits>
#include <vector>

#include <raftlab/machine/machine.h>
#include <raftlab/node/result.h>
#include <raftlab/node/settings.h>
#include <raftlab/node/status.h>
#include <raftlab/raft/server.h>
#include <raftlab/runtime/member.h>
#include <raftlab/runtime/options.h>
#include <raftlab/runtime/replica.h>

#include "machines.h"
#include "support.h"

namespace {

using namespace std::chrono_literals;
using raft::Index;
using raft::ServerId;
using Texts = raft::Replica<Text>;
using Sums = raft::Replica<Sum>;

static_assert(std::is_same_v<Texts::ValueOf<const std::string& (*)(const Text&)>, std::string>);
static_assert(raft::node::maxCommandBytes >= 16 << 20 && raft::node::maxAddressBytes >= 270);
static_assert(raft::node::maxWaitingBytes >= raft::node::maxCommandBytes);

struct Counts final : raft::StepListener {
  void started(raft::Time, const raft::Server&) override { ++starts; }
  void stepped(raft::Time, const raft::Input&, const raft::Effects&, const raft::Server&) override {
    ++steps;
  }
  void synced(raft::Duration) override { ++syncs; }
  std::atomic<int> starts = 0, steps = 0, syncs = 0;
};

struct NoSynced final : raft::StepListener {
  void started(raft::Time, const raft::Server&) override {}
  void stepped(raft::Time, const raft::Input&, const raft::Effects&, const raft::Server&) override {
  }
};
static_assert(!std::is_abstract_v<NoSynced>);

// Users name fields in their order, or leave out the names. So the order is part of the promise.
void plainValues() {
  const raft::MemberReport report{raft::RoleName::Leader, 2, 3, 4, 5, "p"};
  EXPECT(report.term == raft::Term(2) && report.diskBytes == 4 && report.freeBytes == 5);
  const raft::MemberStatus member{1, "a:1", true, false, 6, false, report, 7};
  EXPECT(member.isVoter && member.matchIndex == Index(6) && member.lag == 7U);
  const raft::Status status{1, raft::RoleName::Leader, 2, ServerId(1), 5, 4, 3, {member}, true, "p",
                            9};
  EXPECT(status.commitIndex == Index(5) && status.snapshotIndex == Index(3) && status.cluster == 9);
  const raft::Context context{1, 2s, 3};
  EXPECT(context.index == Index(1) && context.time == 2s && context.seed == 3);
  const raft::node::Settings settings{.address = "a:1",
                                      .cluster = {},
                                      .join = {},
                                      .electionTimeout = 1s,
                                      .snapshotAfterBytes = 2,
                                      .segmentBytes = 3,
                                      .blockBytes = 4,
                                      .commandsPerEntry = 5};
  EXPECT(settings.commandsPerEntry == 5);

  const raft::Error error{raft::Error::Kind::Unknown, "why"};
  const raft::Result<int> open = raft::unknown("why");
  EXPECT(!open && open.error().kind == error.kind && open.error().message == error.message);
  EXPECT(isNotDone(raft::Result<>(raft::notDone("why"))));
  EXPECT(raft::TimeLimit().valueOr(1s) == 1s && raft::TimeLimit(2.5s).valueOr(1s) == 2500ms);
  EXPECT(raft::TimeLimit(-1s).valueOr(1s) == 0s && raft::Options().timeout == 5s);
}

raft::Options alone(const std::string& name) {
  const std::string address = freeAddress();
  return {.data = "data/" + name, .address = address, .cluster = {address}, .timeout = patience};
}

std::string textOf(const Text& state) { return state.text; }

void callsOfOneMember() {
  std::atomic<int> sentences = 0;
  raft::Options options = alone("calls");
  options.log = [&](const std::string&) { ++sentences; };
  Texts replica = value(Texts::open(options));
  EXPECT(value(replica.propose("a")) == "a" && value(replica.propose("b", patience)) == "ab");
  EXPECT(value(called<std::string>([&](const auto& done) { replica.propose("c", done); })) ==
         "abc");
  EXPECT(called<std::string>([&](const auto& done) { replica.propose("d", done, patience); }));
  EXPECT(isNotDone(replica.propose(std::string(raft::node::maxCommandBytes + 1, 'x'))));

  const Texts& reader = replica;
  EXPECT(value(reader.read(textOf)) == "abcd" &&
         value(reader.read(&Text::text, patience)) == "abcd");
  EXPECT(value(called<std::string>([&](const auto& done) { reader.read(textOf, done); })) ==
         "abcd");
  EXPECT(called([&](const auto& done) { reader.read([](const Text&) {}, done, patience); }));
  EXPECT(isNotDone(reader.read([](const Text&) { throw std::runtime_error("no"); })));
  // On the loop, a call that would wait is refused.
  EXPECT(value(reader.read([&](const Text&) { return isNotDone(replica.propose("e")); })));

  EXPECT(isNotDone(Texts::open(options)));
  replica.stop();
  EXPECT(replica.status().isStopped && isNotDone(replica.propose("f")) && sentences > 0);
  replica = value(Texts::open(options));
  Texts moved(std::move(replica));
  EXPECT(value(moved.read(textOf)) == "abcd");

  EXPECT(!moved.propose("throw"));
  EXPECT(eventually([&] { return moved.status().isStopped; }));
  EXPECT(moved.status().problem.contains("the machine has thrown"));
}

struct Bytes final : raft::SnapshotSink, raft::SnapshotSource {
  void write(std::string_view bytes) override { all += bytes; }
  std::string_view read(std::uint64_t size) override {
    const std::string_view part = std::string_view(all).substr(at, size);
    at += part.size();
    return part;
  }
  std::uint64_t left() const override { return all.size() - at; }
  std::string all;
  std::uint64_t at = 0;
};

void withoutTemplates() {
  raft::machine::MachineOf<Sum> sum([] { return Sum(1); });
  raft::machine::Machine& machine = sum;
  const raft::machine::Machine::Frozen frozen = machine.freeze();
  EXPECT(machine.apply({}, "ab") == "3" && machine.digest() == 3U);
  Bytes before, after;
  frozen(before);
  machine.save(after);
  EXPECT(after.all == "sum3" && machine.load(before) && sum.state().sum == 1);

  using raft::runtime::Member;
  using Machine = raft::machine::MachineOf<Text>;
  const Member::MakeMachine make = [] { return std::make_unique<Machine>(); };
  const std::shared_ptr<Member> member = value(Member::open(alone("member"), make));
  EXPECT(value(called<std::string>([&](const auto& done) { member->propose("a", done, {}); })) ==
         "a");
  const Member::Reader reader = [&](const raft::machine::Machine& each) {
    EXPECT(member->ownsThisThread() && static_cast<const Machine&>(each).state().text == "a");
  };
  EXPECT(called([&](const auto& done) { member->read(reader, done, {}); }) &&
         !member->ownsThisThread());
  member->stop();
  EXPECT(member->status().isStopped);
  EXPECT(
      isNotDone(called<ServerId>([&](const auto& done) { member->add(freeAddress(), done, {}); })));
  EXPECT(isNotDone(called([&](const auto& done) { member->remove(2, done, {}); })));
  EXPECT(isNotDone(called<ServerId>([&](const auto& done) { member->transfer({}, done, {}); })));
}

Sums openSums(const std::string& address, const std::vector<std::string>& cluster,
              const std::vector<std::string>& join, const std::shared_ptr<Counts>& counts = {}) {
  const raft::Options options{
      .data = "data/" + address,
      .address = address,
      .cluster = cluster,
      .join = join,
      .listen = address,
      .tls = raft::Tls{.ca = "certificate.pem", .certificate = "certificate.pem", .key = "key.pem"},
      .insecure = false,
      .timeout = patience,
      .electionTimeout = 500ms,
      .snapshotAfterBytes = 1000,
      .log = {},
      .listener = counts};
  return value(Sums::open(options, [] { return Sum(7); }));
}

std::uint64_t sumAt(const Sums& replica) { return value(replica.read(&Sum::sum)); }

bool isHealthy(const raft::MemberStatus& member, const raft::Status& leader) {
  if (!member.isVoter || !member.isConnected || !member.answers || !member.report) return false;
  const raft::MemberReport& report = *member.report;
  return member.id != ServerId(0) && member.address.starts_with("127.0.0.1:") &&
         member.matchIndex == leader.commitIndex && member.lag == 0U &&
         (report.role == raft::RoleName::Leader) == (member.id == leader.id) &&
         report.term == leader.term && report.lastApplied == leader.lastApplied &&
         report.diskBytes > 0 && report.freeBytes > 0 && report.problem.empty();
}

bool leadsThree(const Sums& replica) {
  const raft::Status status = replica.status();
  return status.role == raft::RoleName::Leader && status.leader == status.id &&
         status.snapshotIndex > Index(0) && !status.isStopped && status.problem.empty() &&
         status.cluster != 0 && status.members.size() == 3 &&
         std::ranges::all_of(status.members, [&](auto& each) { return isHealthy(each, status); });
}

// On a busy machine, another member may win the election. So each is repeated until it succeeds.
void transfers(Sums& replica, ServerId to) {
  EXPECT(eventually([&] { return replica.transfer().has_value(); }));
  EXPECT(eventually([&] { return replica.transfer(10s).has_value(); }));
  EXPECT(eventually(
      [&] { return called<ServerId>([&](const auto& done) { replica.transfer(done); }); }));
  EXPECT(eventually([&] { return replica.transfer(to, 10s).value_or(0) == to; }));
  const auto withCallback = [&](const auto& done) { replica.transfer(to, done, 10s); };
  EXPECT(eventually([&] { return called<ServerId>(withCallback).value_or(0) == to; }));
  EXPECT(isNotDone(replica.transfer(ServerId(99))));
}

void changesOfMembers(Sums& replica, const std::string& address, std::uint64_t sum) {
  const std::string second = freeAddress(), third = freeAddress();
  const Sums joins = openSums(freeAddress(), {}, {address});
  EXPECT(eventually([&] { return joins.read(&Sum::sum, 1s).value_or(0) == sum; }));
  const auto votes = [](const raft::MemberStatus& each) { return each.isVoter; };
  EXPECT(eventually([&] { return std::ranges::count_if(replica.status().members, votes) == 4; }));

  const Sums added = openSums(second, {}, {});
  EXPECT(added.status().id == ServerId(0));
  const ServerId id = value(replica.add(second, patience));
  EXPECT(sumAt(added) == sum && added.status().id == id);
  EXPECT(replica.remove(id, patience));
  EXPECT(eventually([&] { return added.status().isStopped; }));

  const Sums last = openSums(third, {}, {});
  const ServerId next =
      value(called<ServerId>([&](const auto& done) { replica.add(third, done); }));
  EXPECT(next != id && sumAt(last) == sum);
  EXPECT(called([&](const auto& done) { replica.remove(next, done); }));
}

void clusterOfThree() {
  const std::vector<std::string> all = {freeAddress(), freeAddress(), freeAddress()};
  const auto counts = std::make_shared<Counts>();
  Sums first = openSums(all[0], all, {}, counts);
  EXPECT(isNotDone(first.read(&Sum::sum, 10ms)));  // it has no majority
  Sums second = openSums(all[1], all, {});
  const Sums third = openSums(all[2], all, {});

  EXPECT(value(first.propose("abc")) == "10");
  const raft::Context early = value(first.read(&Sum::last));
  EXPECT(value(first.propose("d")) == "11");
  const raft::Context late = value(first.read(&Sum::last));
  EXPECT(late.index > early.index && late.time >= early.time && late.seed != early.seed);
  EXPECT(value(second.propose(std::string(2000, 'x'))) == "2011" && sumAt(third) == 2011);
  EXPECT(eventually([&] { return leadsThree(first) || leadsThree(second) || leadsThree(third); }));
  EXPECT(counts->starts > 0 && counts->steps > 0 && counts->syncs > 0);

  second.stop();
  second = openSums(all[1], all, {});
  EXPECT(sumAt(second) == 2011);
  transfers(first, third.status().id);
  changesOfMembers(first, all[0], 2011);
}

}  // namespace

int main() {
  std::filesystem::remove_all("data");
  plainValues();
  callsOfOneMember();
  withoutTemplates();
  clusterOfThree();
}
