// The values of the core and of the key-value store: settings, messages, logs, sets and requests.
#include <chrono>
#include <concepts>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include <raftlab/kv/machine.h>
#include <raftlab/raft/codec.h>
#include <raftlab/raft/fields.h>
#include <raftlab/raft/server.h>
#include <raftlab/version.h>

#include "expect.h"

struct Point {
  int x;
  int y;
};

namespace {

using namespace std::chrono_literals;
namespace kv = raft::kv;
using Status = kv::Reply::Status;

void version() {
  const std::string numbers = std::to_string(RAFTLAB_VERSION_MAJOR) + "." +
                              std::to_string(RAFTLAB_VERSION_MINOR) + "." +
                              std::to_string(RAFTLAB_VERSION_PATCH);
  EXPECT(std::string_view(RAFTLAB_VERSION).starts_with(numbers));
  static_assert(raft::codecVersion >= 2);
}

// A member that is inserted before the last one changes the meaning of a positional initialiser.
void settings() {
  constexpr raft::Settings named{.electionTimeoutMin = 200ms,
                                 .electionTimeoutMax = 400ms,
                                 .heartbeatInterval = 20ms,
                                 .beyond = {.noopAtElection = false,
                                            .writeTimeout = 250ms,
                                            .leases = true,
                                            .clockDriftBound = 500,
                                            .snapshotChunkBytes = 1024,
                                            .compactAfter = 200,
                                            .preVote = false,
                                            .leaderStickiness = true,
                                            .checkQuorum = true,
                                            .priority = 2,
                                            .canLead = true,
                                            .maxMessagesInFlight = 8,
                                            .maxBytesInFlight = 9000,
                                            .maxEntriesPerMessage = 10,
                                            .maxBytesPerMessage = 3000,
                                            .conflictHints = true,
                                            .maxUncommittedBytes = 7000,
                                            .tellFates = true,
                                            .catchUpRounds = 4,
                                            .catchUpPatience = 3s}};
  constexpr raft::SettingsExtensions beyond{false, 250ms, true, 500,  1024, 200,  false,
                                            true,  true,  2,    true, 8,    9000, 10,
                                            3000,  true,  7000, true, 4,    3s};
  EXPECT(named == raft::Settings{200ms, 400ms, 20ms, beyond});
  EXPECT(raft::problem(named) == nullptr && raft::problem(raft::Settings{}) == nullptr);
  EXPECT(raft::problem(raft::Settings{300ms, 150ms}) != nullptr);
}

void messages() {
  const raft::RequestVote::Request ask{5, 1, 7, 4, true};
  EXPECT(ask.candidateId == 1U && ask.lastLogTerm == 4U && ask.leadershipTransfer);
  EXPECT(raft::RequestVote::Response{5, true, 4}.requestTerm == 4U);
  EXPECT(raft::PreVote::Request{6, 1, 7, 4, true}.leadershipTransfer);
  EXPECT(raft::PreVote::Response{5, true, 6}.requestTerm == 6U);
  EXPECT(raft::AppendEntries::Request{5, 1, 7, 4, {{5, "a"}}, 6, 9}.round == 9U);
  const raft::AppendEntries::Response refusal{5, false, 7, 0, 9, 2, true, false, {3, 4, 6}};
  EXPECT(refusal.round == 9U && refusal.hint.given() && refusal.hint.last == 6U);
  EXPECT(raft::InstallSnapshot::Request{5, 1, 7, 4, {}, 16, "data", true, 9}.round == 9U);
  EXPECT(raft::InstallSnapshot::Response{5, 7, 16, 20, 7, 9}.round == 9U);
  EXPECT(raft::TimeoutNow::Request{5, 1, true}.askFirst);
  const raft::Envelope envelope{1, 2, ask};
  EXPECT(envelope.to == 2U && raft::termOf(envelope.message) == 5U);
  raft::Term seen;
  raft::visitMessage(envelope.message, [&](const auto& rpc) { seen = rpc.term; });
  EXPECT(seen == 5U);
}

template <class T>
std::string bytesOf(const T& value) {
  std::string bytes;
  raft::encode(value, bytes);
  return bytes;
}

void codec() {
  const raft::Snapshot snapshot{7, 4, {{1, 2}, {2, 3}, {4}}, "state"};
  const raft::Write write{1, 5, 2, 8, {{5, "a", raft::EntryType::Command}}, snapshot};
  const raft::Envelope envelope{1, 2, raft::TimeoutNow::Request{5, 1}};
  EXPECT(raft::decodeSnapshot(bytesOf(snapshot)).value() == snapshot);
  EXPECT(raft::decodeWrite(bytesOf(write)).value() == write);
  EXPECT(raft::decodeEnvelope(bytesOf(envelope)).value() == envelope);
  const char* const problem = raft::decodeEnvelope("").error();
  EXPECT(problem != nullptr);
  raft::Persistent disk{3, std::nullopt, raft::Log{}, raft::Snapshot{}};
  raft::perform(write, disk);
  EXPECT(disk.currentTerm == 5U && disk.votedFor == raft::ServerId{2});
  EXPECT(disk.snapshot.exists() && disk.log.lastIndex() == 8U && write.snapshot->data == "state");
}

void logs() {
  raft::Log log{raft::Entry::noop(1), {.term = 1, .command = "a"}};
  log.append(raft::Entry{2, raft::Command::joined({"b", "c"})});
  log.append(raft::Entries{{2, "d"}, {3, "e"}});
  EXPECT(log.lastIndex() == 5U && log.lastTerm() == 3U && log.term(3) == 2U);
  EXPECT(log[1].type == raft::EntryType::Noop && log[3].command.bytes() == "bc");
  EXPECT(log.matches(3, 2) && log.from(4).size() == 2 && log.between(2, 3)[0].command == "a");
  const raft::Log whole = log;
  log.truncateFrom(5);
  EXPECT(raft::firstDifference(whole, log) == 5U);
  log.compactTo(2);
  EXPECT(log.baseIndex() == 2U && log.baseTerm() == 1U);
  EXPECT(log.restore(3, 2) && log.from(4) == raft::Log(3, 2, {{2, "d"}}).from(4));
}

void sets() {
  raft::ServerSet set = raft::ServerSet::firstServers(3);
  set.insert(256);
  set.erase(2);
  EXPECT(set.size() == 3 && set.last() == 256U && !set.empty() && !raft::ServerSet::canHold(0));
  EXPECT(((set & raft::ServerSet{1, 2}) | raft::ServerSet{4}) == raft::ServerSet{1, 4});
  EXPECT(set - raft::ServerSet{256} == raft::those(set, [](auto id) { return id < 9U; }));
  static_assert(raft::ServerSet::maxServers >= 256);
  const raft::Configuration joint{.voters = {1, 2}, .nextVoters = {2, 3}, .learners = {4}};
  EXPECT(joint.isJoint() && joint.isVoter(3) && joint.contains(4) && joint.isPossible());
  EXPECT(joint.allVoters().size() == 3 && joint.members().size() == 4 && joint.mayBegin());
  EXPECT(raft::decode(raft::encode(joint)) == joint);
}

void timeAndChance() {
  const raft::Time time = raft::Time(1000) + 2ms;
  EXPECT(time.count() == 3000 && time.sinceOrigin() == 3ms && time < raft::Time::max());
  EXPECT(time - raft::Time(1ms) == 2ms);
  raft::Random random = raft::Random::stream(1, 2, 3);
  raft::Random same{.seed = random.seed, .counter = 0};
  EXPECT(random.next() == same.next() && random.below(10) < 10 && !random.chance(0));
  EXPECT(random.between(5ms, 5ms) == 5ms);
  // Hosts have copied the example's file, whose checksums are these hashes.
  EXPECT(raft::hashWith(raft::hashOf(16), raft::hashOf("record")) == 0x547f3077007124c3);
}

void fields() {
  static_assert(raft::fieldCount<Point> == 2 && raft::fieldNames<Point>[1] == "y");
  static_assert(raft::typeName<Point> == "point" && raft::enumeratorCount<raft::EntryType> >= 3);
  const Point point{3, 4};
  std::string text;
  raft::eachField(point, [&](std::string_view name, int value) {
    text += std::string(name) + std::to_string(value);
  });
  EXPECT(text == "x3y4" && raft::withFields(point, [](int x, int y) { return x + y; }) == 7);
  EXPECT(raft::nameOf(raft::Transferred::AlreadyTransferring) == "alreadyTransferring");
  EXPECT(raft::nameOf(raft::Fate::Outcome::Lost) == "lost");
  EXPECT(raft::Fate::Outcome::Unknown != raft::Fate::Outcome::Committed);
  using enum raft::Change::Outcome;
  for (const raft::Change::Outcome each : {Contradictory, InFlight, HandingOver, TooEarly, NoVoter,
                                           AlreadySo, TooSlow, Lost, Unknown}) {
    EXPECT(each != Begun && each != Complete);
  }
}

void requests() {
  const kv::Request request = kv::parse("@7#5<3 cas x 1 \"a b\"");
  EXPECT(request == kv::Request{kv::CompareAndSet{"x", "1", "a b"}, 7, 5, 3});
  EXPECT(request.session == 7 && request.sequence == 5 && request.firstUnanswered == 3);
  EXPECT(kv::parse(kv::text(request)) == request && kv::word("a b") == "\"a b\"");
  EXPECT(std::get<kv::Put>(kv::parse("SetX=10").operation).value == "10");
  EXPECT(std::get<kv::Get>(kv::parse("get x").operation).key == "x");
  EXPECT(std::get<kv::Append>(kv::parse("append x \"\\x41\"").operation).value == "A");
  EXPECT(std::get<kv::Delete>(kv::parse("delete x").operation).key == "x");
  EXPECT(std::holds_alternative<kv::Register>(kv::parse("register").operation));
  EXPECT(std::holds_alternative<kv::Close>(kv::parse("@7 close").operation));
  EXPECT(std::holds_alternative<kv::Other>(kv::parse("hello").operation));
  EXPECT(std::get<kv::Malformed>(kv::parse("put x").operation).expected != nullptr);
  const kv::Reply reply{.status = Status::Value, .value = "10"};
  EXPECT(kv::text(reply) == "10" && kv::parseReply("10") == reply && !reply.refused());
}

kv::Outcome apply(kv::Machine& machine, const char* command) {
  return machine.apply(machine.lastApplied() + 1, {.term = 1, .command = command});
}

void store() {
  kv::Machine machine;
  EXPECT(apply(machine, "put x 1").reply.status == Status::Ok);
  EXPECT(apply(machine, "append x 2").reply == kv::Reply{Status::Value, "12"});
  EXPECT(apply(machine, "cas x 1 3").reply == kv::Reply{Status::Different, "12"});
  EXPECT(apply(machine, "delete y").reply.status == Status::NotThere);
  EXPECT(apply(machine, "put x").reply.status == Status::Malformed);
  EXPECT(apply(machine, "hello").reply.status == Status::Nothing);
  EXPECT(*machine.find("x") == "12" && !machine.find("y") && machine.values().size() == 1);
  const std::optional<kv::Machine> loaded = kv::Machine::load(machine.save());
  EXPECT(loaded && loaded->save() == machine.save() && loaded->digest() == machine.digest());
  static_assert(std::equality_comparable<kv::Machine>);
  const char* wrong = nullptr;
  EXPECT(!kv::Machine::load("no snapshot", &wrong) && wrong != nullptr);
}

void sessions() {
  kv::Machine machine(kv::Limits{.sessions = 1, .outstanding = 2});
  EXPECT(machine.sessions().limits() == kv::Limits{1, 2});
  EXPECT(apply(machine, "register").reply == kv::Reply{Status::Registered, "1"});
  const kv::Outcome first = apply(machine, "@1#1 append x a");
  EXPECT(first.kind == kv::Outcome::Kind::Applied && first.session == 1 && first.sequence == 1);
  EXPECT(apply(machine, "@1#1 append x a").kind == raft::OutcomeKind::Repeated);
  EXPECT(apply(machine, "@1#2 get x").reply.value == "a");
  EXPECT(apply(machine, "@1#1 append x a").reply.status == Status::Discarded);
  EXPECT(apply(machine, "@1#9<2 get x").reply.status == Status::TooMany);
  EXPECT(apply(machine, "register").expired == 1U && machine.sessions().all().size() == 1);
  const kv::Outcome late = apply(machine, "@1#3 get x");
  EXPECT(late.reply.status == Status::NoSession && late.reply.refused());
}

}  // namespace

int main() try {
  version();
  settings();
  messages();
  codec();
  logs();
  sets();
  timeAndChance();
  fields();
  requests();
  store();
  sessions();
} catch (...) {
  EXPECT(!"nothing throws");
}
