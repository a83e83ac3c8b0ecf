// Uses what the installed headers have gained since 0.15.0.
#define RAFTLAB_WARN_UNUSED_RESULT
#include <filesystem>
#include <future>
#include <string>
#include <string_view>

#include "support.h"

namespace {

struct Text {
  std::string text = {};

  std::string apply(std::string_view command) { return text += command; }
  std::string save() const { return text; }
  void load(std::string_view bytes) { text = bytes; }
};

template <bool isOk>
struct WithStatus : Text {
  struct Status {
    bool ok = isOk;
  };
  Status load(std::string_view bytes) {
    text = bytes;
    return {};
  }
};

struct WithCount : Text {
  std::size_t load(std::string_view bytes) { return (text = bytes).size(); }
};

raft::Options founder(const std::string& folder) {
  std::filesystem::remove_all(folder);
  raft::Options options{.data = folder, .address = freeAddress(), .leaseReads = true};
  options.cluster = {options.address};
  return options;
}

std::string textOf(auto& replica) {
  return value(replica.read([](const Text& state) { return state.text; }, patience));
}

template <class M>
bool loadsItsSnapshot() {
  const raft::Options options = founder("loaded");
  {
    auto replica = value(raft::Replica<M>::open(options));
    value(replica.propose("abc", patience));
    value(replica.snapshot(patience));
  }
  auto again = raft::Replica<M>::open(options);
  return again && textOf(*again) == "abc";
}

void checkStatus(raft::Replica<Text>& leader) {
  EXPECT(eventually([&] {
    const auto members = leader.status().members;
    return members.size() == 2 && members[1].isUsable &&
           members[1].health == raft::MemberHealth::Healthy;
  }));
  EXPECT(eventually([&] {
    return textOf(leader) == "a" &&
           leader.status().readsByLease + leader.status().readsByQuorum > 0;
  }));
  EXPECT(leader.status().failureTolerance == 0);
  using enum raft::MemberHealth;
  for (const auto health : {Silent, CannotWrite, DiskStalled, Diverged, DiskFull, FilesLost})
    EXPECT(!raft::node::sentenceOf(2, health).empty());
}

void retiringRecovery() {
  const raft::Options survivor = founder("survivor");
  raft::Options lost = founder("lost");
  lost.cluster.clear();
  lost.join = {survivor.address};
  {
    auto first = value(raft::Replica<Text>::open(survivor));
    value(first.propose("a", patience));
    std::promise<bool> set;
    std::future<bool> isSet = set.get_future();
    first.setTime([set = std::move(set)](
                      const raft::Result<>& done) mutable { set.set_value(done.has_value()); },
                  patience);
    EXPECT(isSet.get());
    auto second = value(raft::Replica<Text>::open(lost));
    EXPECT(textOf(second) == "a");
    checkStatus(first);
  }
  const raft::RecoverOptions options{
      .stopBefore = 0, .retireOldCluster = true, .onWarning = [](const std::string&) {}};
  EXPECT(!raft::Replica<Text>::recover(options, "missing", [] { return Text(); }));
  value(raft::Replica<Text>::recover(options, survivor.data));
  auto successor = value(raft::Replica<Text>::open(survivor));
  EXPECT(textOf(successor) == "a");
  auto old = value(raft::Replica<Text>::open(lost));
  EXPECT(eventually([&] { return old.status().problemCode == raft::Error::Code::Stale; }));
}

static_assert(raft::Error::Code::CommitStalled != raft::Error::Code::FetchFails);

}  // namespace

int main() {
  EXPECT(loadsItsSnapshot<WithStatus<true>>() && !loadsItsSnapshot<WithStatus<false>>());
  EXPECT(loadsItsSnapshot<WithCount>());
  retiringRecovery();
}
