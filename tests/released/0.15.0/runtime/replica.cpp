// Uses what the installed headers have gained since 0.14.0.
#include <atomic>
#include <filesystem>
#include <string>
#include <string_view>
#include <system_error>
#include <variant>

#include <raftlab/machine/near_misses.h>
#include <raftlab/raft/server.h>
#include <raftlab/runtime/check_machine.h>
#include <raftlab/sim/network.h>

#include "support.h"

namespace {

namespace event = raft::node::event;
using Code = raft::Error::Code;

// Appends each command to a text, and replies with the command's index and the text.
struct Text {
  std::string text = {};

  std::string apply(const raft::Context& context, std::string_view command) {
    text += command;
    return std::to_string(context.index.value) + " " + text;
  }
  std::string save() const { return text; }
  void load(std::string_view bytes) { text = bytes; }
};

struct Forgetful : Text {
  void load(std::string_view /*bytes*/) { text.clear(); }
};

struct NearMiss : Text {
  void freeze(int /*degrees*/) {}
};

// Stands for a database, which outlives its member.
struct Disk {
  std::string text = {};
  raft::Mark mark = {};
  std::atomic<int> syncs = 0;
};

struct Kept : Text {
  explicit Kept(Disk& its) : Text{its.text}, disk(&its) {}
  const raft::Mark& storedMark() const { return disk->mark; }
  void commit(const raft::Mark& mark) {
    disk->text = text;
    disk->mark = mark;
  }
  void sync(const raft::Mark& mark) {
    EXPECT(mark == disk->mark);
    ++disk->syncs;
  }
  bool hasData() const { return !text.empty(); }

  Disk* disk;
};

static_assert(raft::KeepsState<Kept> && raft::Syncs<Kept> && raft::TellsOfData<Kept>);
static_assert(!raft::Syncs<Text> && !raft::TellsOfData<Text>);

raft::Options founder(const std::string& folder) {
  std::filesystem::remove_all(folder);
  raft::Options options{.data = folder, .address = freeAddress()};
  options.cluster = {options.address};
  return options;
}

std::string textOf(auto& replica) {
  return value(replica.read([](const Text& state) { return state.text; }, patience));
}

void checkedMachines() {
  const raft::NextCommand next = [](raft::Random& random) {
    return std::to_string(random.below(10));
  };
  value(raft::checkMachine<Text>([](const std::string&) { return Text(); }, next, 1));
  EXPECT(!raft::checkMachine<Forgetful>([] { return Forgetful(); }, next, 1));
}

void existingData() {
  Disk disk{.text = "a"};
  const raft::Options options = founder("first");
  auto first = value(raft::Replica<Kept>::open(options, [&] { return Kept(disk); }));
  value(first.propose("b", patience));
  value(first.snapshot(patience));
  EXPECT(disk.syncs > 0 && first.status().replacements == 0);
  EXPECT(first.status().electionTimeout >= options.electionTimeout);

  raft::Options joining = founder("second");
  joining.cluster.clear();
  joining.join = {options.address};
  Disk full{.text = "other"};
  EXPECT(!raft::Replica<Kept>::open(joining, [&] { return Kept(full); }) && full.text == "other");
  Disk empty;
  auto second = value(raft::Replica<Kept>::open(joining, [&] { return Kept(empty); }));
  EXPECT(textOf(second) == "ab");
  EXPECT(eventually([&] {
    const auto members = first.status().members;
    return members.size() == 2 && members[1].roundTrip && members[1].problemCode == Code::Other;
  }));
}

// The recovery takes a copy, since a clean stop may put the last entry into a snapshot.
void partialRecovery() {
  using Replica = raft::Replica<Text>;
  const raft::Options copy = founder("copy");
  raft::Index last = 0;
  {
    auto replica = value(Replica::open(founder("original")));
    value(replica.propose("a", patience));
    last = std::stoull(value(replica.propose("b", patience)));
    std::filesystem::create_directory(copy.data);
    for (const auto& file : std::filesystem::directory_iterator("original")) {
      std::error_code isGone;  // a temporary file may vanish
      std::filesystem::copy(file, copy.data, isGone);
    }
  }
  value(Replica::recover(copy.data, [] { return Text(); }, last));
  auto recovered = value(Replica::open(copy));
  EXPECT(textOf(recovered) == "a");
}

void ignoredFunction() {
  std::atomic<bool> isReported = false;
  raft::Options options = founder("near-miss");
  options.onEvent = [&](const raft::node::Event& each) {
    if (const auto* ignored = std::get_if<event::FunctionIgnored>(&each))
      isReported = ignored->expected.contains("freeze");
  };
  const auto replica = value(raft::Replica<NearMiss>::open(options));
  EXPECT(eventually([&] { return isReported.load(); }));

  const raft::machine::MachineOf<NearMiss> machine;
  EXPECT(machine.nearMisses().size() == 1 && raft::machine::nearMissesIn<Kept>().empty());
  EXPECT(!machine.syncs() && !machine.hasData().has_value() && !machine.hasViews());
}

void names() {
  using raft::node::alarmNameOf;
  using raft::node::nameOf;
  EXPECT(nameOf(event::MemberReplaced{.former = 1, .member = 4, .address = "a:1"}) ==
         "memberReplaced");
  EXPECT(nameOf(event::FunctionIgnored{}) == "functionIgnored");
  EXPECT(alarmNameOf(Code::MixedHistories) == "mixedHistories");
  EXPECT(alarmNameOf(Code::DiskSlow) == "diskSlow");
  EXPECT(alarmNameOf(Code::FetchFails) == "fetchFails");
  EXPECT(alarmNameOf(Code::CommitStalled) == "commitStalled");
  EXPECT(!raft::node::OptionNames().stopBefore.empty());
}

void coreAndSimulator() {
  EXPECT(!raft::Server::start(1, {}, {}, 1, {}).contradictsCommit(1, 1));
  EXPECT(raft::sim::Network(3, {}, 1).groupOf(1).contains(3));
}

}  // namespace

int main() try {
  checkedMachines();
  existingData();
  partialRecovery();
  ignoredFunction();
  names();
  coreAndSimulator();
} catch (...) {
  EXPECT(!"nothing throws");
}
