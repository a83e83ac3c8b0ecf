// Uses each function, option and field that the runtime's headers have gained since 0.5.0, with
// members on loopback. It keeps their folders in ./data.
#include <algorithm>
#include <atomic>
#include <filesystem>
#include <set>
#include <variant>
#include <vector>

#include <raftlab/node/event.h>
#include <raftlab/runtime/replica.h>

#include "machines.h"
#include "support.h"

namespace {

using namespace std::chrono_literals;
using raft::Index;
using raft::ServerId;
using Code = raft::Error::Code;
using Texts = raft::Replica<Text2>;
namespace node = raft::node;
namespace event = raft::node::event;

static_assert(node::maxMetadataBytes >= 1024 && node::defaultBlockBytes > 0);
static_assert(raft::runtime::timeoutGrace > 0s);

void errors() {
  using enum Code;
  const std::set ofCalls = {Other,        Timeout,     NoLeader,         Overloaded,
                            TooLarge,     ReplyLost,   ChangeInProgress, ChangeRefused,
                            NoSuchMember, Unreachable, WouldDeadlock,    Stopped};
  const std::set ofMembers = {CannotWrite, Diverged, Removed, Replaced, Exception};
  const std::set ofOpen = {BadOption,    BadAddress,      BadTls,         Insecure,
                           CannotListen, FolderInUse,     FolderUnusable, DiskFull,
                           Damaged,      SnapshotRefused, Unfinished,     NeedsUpgrade};
  EXPECT(ofCalls.size() == 12 && ofMembers.size() == 5 && ofOpen.size() == 12);

  const raft::Error error{raft::Error::Kind::Unknown, "why", CannotListen, true};
  EXPECT(error.code == CannotListen && error.isAddressUnavailable);
  EXPECT(raft::notDone(Timeout, "why").error().code == Timeout);
  EXPECT(raft::unknown(Timeout, "why").error().kind == error.kind);
}

void alarms() {
  const auto isNamed = [known = node::alarmCodes()](Code code, std::string_view name) {
    return node::alarmNameOf(code) == name && std::ranges::count(known, code) == 1;
  };
  using enum Code;
  EXPECT(isNamed(WrongClock, "wrongClock") && isNamed(TimeAhead, "timeAhead"));
  EXPECT(isNamed(CertificateInvalid, "certificateInvalid"));
  EXPECT(isNamed(CertificateExpiring, "certificateExpiring"));
  EXPECT(isNamed(DiskStalled, "diskStalled") && isNamed(SnapshotFails, "snapshotFails"));
  EXPECT(isNamed(DiskNearlyFull, "diskNearlyFull") && isNamed(DiskFull, "diskFull"));
  EXPECT(isNamed(NoRoom, "noRoom") && isNamed(OtherCluster, "otherCluster"));
  EXPECT(isNamed(AddressTaken, "addressTaken"));
}

void expectEvent(const node::Event& one, std::string_view name, std::string_view kind) {
  EXPECT(node::nameOf(one) == name && node::kindOf(one) == kind && !node::sentenceOf(one).empty());
}

// Users name fields in their order, or leave out the names. So the order is part of the promise.
void eventsOfTheCluster() {
  using namespace event;
  expectEvent(Started{.id = 1, .address = "a:1"}, "started", "start");
  expectEvent(Stopped{.code = Code::Removed, .cause = "c"}, "stopped", "stop");
  expectEvent(AwaitingAdmission{}, "awaitingAdmission", "membership");
  expectEvent(ConfigurationCommitted{.voters = {1}, .learners = {2}}, "configurationCommitted",
              "membership");
  expectEvent(LeaderElected{.leader = 1, .term = 2}, "leaderElected", "election");
  expectEvent(ConnectionLost{.member = 1, .cause = "c"}, "connectionLost", "connection");
  expectEvent(ConnectionRestored{.member = 1}, "connectionRestored", "connection");
  expectEvent(DialFailed{.address = "a:1", .cause = "c"}, "dialFailed", "connection");
  expectEvent(StrangerDisconnected{.cause = "c"}, "strangerDisconnected", "connection");
  expectEvent(PeerRefused{.address = "a:1", .cause = "c"}, "peerRefused", "connection");
  expectEvent(AcceptFailed{.cause = "c"}, "acceptFailed", "connection");
  expectEvent(AlarmRaised{.code = Code::NoRoom, .cause = "c"}, "alarmRaised", "alarm");
  expectEvent(AlarmCleared{.code = Code::NoRoom}, "alarmCleared", "alarm");
  EXPECT(node::Event(TimeSet{1}) == node::Event(TimeSet{1}));
}

void eventsOfTheState() {
  using namespace event;
  expectEvent(SnapshotSaved{.index = 1, .bytes = 2}, "snapshotSaved", "snapshot");
  expectEvent(SnapshotFetchStarted{.index = 1, .from = 2}, "snapshotFetchStarted", "snapshot");
  expectEvent(SnapshotLoaded{.index = 1}, "snapshotLoaded", "snapshot");
  using enum DiskFailed::Operation;
  for (const auto operation : {WriteLog, SaveSnapshot, StoreSnapshot, RemoveSnapshot}) {
    expectEvent(DiskFailed{.operation = operation, .cause = "c", .isDiskFull = true}, "diskFailed",
                "disk");
  }
  expectEvent(LogWritableAgain{}, "logWritableAgain", "disk");
  using enum StateDiverged::Verdict;
  for (const auto verdict : {NoMajority, OthersWrong, SelfWrong}) {
    const StateDiverged diverged{.member = 2,
                                 .index = 1,
                                 .members = {2},
                                 .verdict = verdict,
                                 .isOfReplies = false,
                                 .manual = "m"};
    expectEvent(diverged, "stateDiverged", "state");
  }
  expectEvent(StatesAgree{}, "statesAgree", "state");
  expectEvent(EntrySkipped{.index = 1}, "entrySkipped", "state");
  expectEvent(VersionRaised{.version = 2, .index = 1}, "versionRaised", "state");
  expectEvent(TimeSet{.index = 1}, "timeSet", "state");
}

node::OptionNames ownNames() {
  return {.prefix = "the flag ",
          .address = "--me",
          .listen = "--listen",
          .cluster = "--cluster",
          .join = "--join",
          .insecure = "--insecure",
          .tls = "--tls",
          .tlsFilePrefix = "--tls-",
          .founders = "--cluster",
          .ownAddress = "--me",
          .waitForAdd = "with --wait",
          .manual = "manual.md",
          .maxVersion = "--max-version",
          .recover = "recover",
          .restore = "--restore",
          .withoutRestore = "without --restore",
          .setTime = "set-time"};
}

void plainValues() {
  const node::Settings settings{.commandsPerEntry = 5,
                                .names = ownNames(),
                                .maxVersion = 1,
                                .snapshotAfterApplying = 1s,
                                .reserveBytes = 2,
                                .metadata = "m"};
  EXPECT(settings.reserveBytes == 2);
  const raft::MemberDetails details{
      .metadata = "m", .commitIndex = 1, .lastIndex = 2, .newestTerms = {1, 1}};
  const raft::MemberStatus member{.lag = 0,
                                  .knownVersion = 2,
                                  .allowedVersion = 1,
                                  .hasDiverged = false,
                                  .details = std::make_shared<const raft::MemberDetails>(details)};
  const node::NoQuorum count{.answering = 1, .voters = 3, .hasLearners = false};
  const raft::Status status{.members = {member},
                            .cluster = 9,
                            .problemCode = Code::NoLeader,
                            .noQuorum = count,
                            .version = 1,
                            .knownVersion = 2,
                            .alarms = {raft::Alarm{.code = Code::NoRoom, .message = "m"}}};
  EXPECT(!node::sentenceOf(present(status.noQuorum)).empty());
}

raft::Options alone(const std::string& name) {
  const std::string address = freeAddress();
  return {.data = "data/" + name, .address = address, .cluster = {address}, .timeout = patience};
}

std::string textOf(const Text2& state) { return state.text; }

struct Ends final : raft::StepListener {
  void started(raft::Time, const raft::Server&) override {}
  void stepped(raft::Time, const raft::Input&, const raft::Effects&, const raft::Server&) override {
  }
  void stopped(raft::Time, const event::Stopped& why) override {
    asked = why.code == Code::Stopped;
  }
  std::atomic<bool> asked = false;
};

// Leaves a folder of version 1.
void heldVersion(const raft::Options& plain) {
  std::atomic<int> starts = 0;
  std::atomic<int> changes = 0;
  const auto ends = std::make_shared<Ends>();
  Texts replica = value(Texts::open(
      {.data = plain.data,
       .address = plain.address,
       .cluster = plain.cluster,
       .timeout = patience,
       .listener = ends,
       .onEvent =
           [&](const node::Event& one) { starts += std::holds_alternative<event::Started>(one); },
       .names = ownNames(),
       .maxVersion = 1,
       .onLeadership =
           [&](raft::Leadership now) {
             EXPECT(now.leads == (++changes % 2 == 1) && now.term.value > 0);
           },
       .password = "a secret",
       .metadata = "mine"}));
  EXPECT(value(replica.propose("a")) == "a" && starts == 1);
  EXPECT(eventually([&] { return replica.status().members.at(0).details != nullptr; }));
  const raft::Status status = replica.status();
  EXPECT(status.version.value == 1 && status.knownVersion.value == 2);
  EXPECT(status.members.at(0).details->metadata == "mine");
  EXPECT(!node::whyNotRaised(status, 2).empty() && node::whyNotRaised(status, 1).empty());
  const auto second = Texts::open({.data = plain.data, .address = freeAddress()});
  EXPECT(!second && second.error().code == Code::FolderInUse);
  replica.stop();
  EXPECT(changes == 2 && ends->asked && replica.propose("b").error().code == Code::Stopped);
}

template <class T>
struct Owning {
  void operator()(raft::Result<T> got) const { (*inner)(std::move(got)); }
  std::unique_ptr<raft::Callback<T>> inner;
};
static_assert(raft::OwningCallback<Owning<void>> && raft::OwningCallback<Owning<Index>, Index>);

// The result that `begin` gives to a callback which cannot be copied.
template <class T = void>
raft::Result<T> owned(const auto& begin) {
  return called<T>([&](const raft::Callback<T>& inner) {
    Owning<T> done{std::make_unique<raft::Callback<T>>(inner)};
    begin(std::move(done));
  });
}

void owningCallbacks(Texts& one) {
  using std::string;
  EXPECT(owned<string>([&](auto done) { one.propose("c", std::move(done), patience); }));
  EXPECT(value(owned<string>([&](auto done) { one.read(textOf, std::move(done)); })) == "ab;c;");
  EXPECT(!owned<ServerId>([&](auto done) { one.add("no address", std::move(done)); }));
  EXPECT(!owned([&](auto done) { one.remove(1, std::move(done)); }));
  EXPECT(!owned<ServerId>([&](auto done) { one.transfer(std::move(done)); }));
  EXPECT(!owned<ServerId>([&](auto done) { one.transfer(9, std::move(done)); }));
  EXPECT(owned<Index>([&](auto done) { one.snapshot(std::move(done)); }));
  EXPECT(owned([&](auto done) { one.reloadTls(std::move(done)); }));
  EXPECT(owned([&](auto done) { one.backup("data/backup", std::move(done)); }));
}

// Leaves a folder of version 2, and its backup.
void raisedVersion(const raft::Options& options) {
  Texts replica = value(Texts::open(options));
  EXPECT(eventually([&] { return replica.status().version.value == 2; }));
  EXPECT(value(replica.propose("b")) == "ab;");
  EXPECT(value(replica.snapshot()).value > 0 && replica.snapshot(patience));
  EXPECT(replica.setTime() && replica.setTime(patience));
  EXPECT(replica.reloadTls() && replica.reloadTls(patience));
  EXPECT(replica.backup("data/backup") && replica.backup("data/backup", patience));
  EXPECT(called<Index>([&](const auto& done) { replica.snapshot(done, patience); }));
  EXPECT(called([&](const auto& done) { replica.setTime(done, patience); }));
  EXPECT(called([&](const auto& done) { replica.reloadTls(done, patience); }));
  EXPECT(called([&](const auto& done) { replica.backup("data/backup", done, patience); }));
  owningCallbacks(replica);
}

void expectWhole(const raft::Options& options) {
  EXPECT(value(value(Texts::open(options)).read(textOf)) == "ab;c;");
}

void rescues(const raft::Options& survivor) {
  const auto make = [] { return Text2(); };
  const raft::Options first = alone("first");
  const raft::Options second = alone("second");
  EXPECT(Texts::restore(first, "data/backup") && Texts::restore(second, "data/backup", make));
  EXPECT(Texts::recover(survivor.data) && Texts::recover(second.data, make));
  for (const raft::Options& each : {first, second, survivor}) expectWhole(each);
}

void untypedMember() {
  using raft::runtime::Member;
  const Member::MakeMachine make = [] {
    return std::make_unique<raft::machine::MachineOf<Text2>>();
  };
  const raft::Options options = alone("member");
  EXPECT(Member::restore(options, "data/backup", make) && Member::recover(options.data, make));
  const std::shared_ptr<Member> member = value(Member::open(options, make));
  EXPECT(!member->withdrawLastCall());
  const Member::Reader onTheLoop = [&](const raft::machine::Machine&) {
    member->setPassword("new");
  };
  EXPECT(called([&](const auto& done) { member->readForBackup(onTheLoop, done, {}); }));
  EXPECT(called<Index>([&](const auto& done) { member->snapshot(done, {}); }));
  EXPECT(called([&](const auto& done) { member->backup("data/another", done, {}); }));
  EXPECT(called([&](const auto& done) { member->setTime(done, {}); }));
  EXPECT(called([&](const auto& done) { member->reloadTls(done, {}); }));
  member->stop();
}

}  // namespace

int main() try {
  errors();
  alarms();
  eventsOfTheCluster();
  eventsOfTheState();
  plainValues();

  std::filesystem::remove_all("data");
  std::filesystem::create_directory("data");
  const raft::Options options = alone("rising");
  heldVersion(options);
  raisedVersion(options);
  rescues(options);
  untypedMember();
} catch (...) {
  EXPECT(!"nothing throws");
}
