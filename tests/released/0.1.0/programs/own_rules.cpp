// A hunter with rules of the user's: a counter, and a limit that it must not pass.
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <raftlab/cli/app.h>
#include <raftlab/sim/world.h>

#include "expect.h"

namespace {

struct Counter {
  std::uint64_t count = 0;
  std::string apply(std::string_view) { return std::to_string(++count); }
  std::string save() const { return std::to_string(count); }
  void load(std::string_view bytes) { count = std::stoull(std::string(bytes)); }
};

// Only the functions that all rules need.
class Counting : public raft::sim::Rules {
 public:
  raft::sim::AnyStateMachine machine() const override { return Counter{}; }
  std::string command(raft::Random& chance) const override {
    return "count " + std::to_string(chance.below(10));
  }
};

// Each run that applies a command violates this property.
class NeverCounting : public Counting {
 public:
  std::optional<raft::sim::Broken> broken(const raft::sim::World& world) const override {
    for (std::uint32_t id = 1; id <= world.size(); ++id) {
      if (world.machine(id).as<Counter>()->count == 0) continue;
      return raft::sim::Broken{"{s1} has counted", {id}};
    }
    return std::nullopt;
  }
  const char* property() const override { return "NeverCounts"; }
};

int run(std::vector<std::string> words, const raft::sim::Rules* rules) {
  std::vector<char*> argv(words.size() + 1);
  for (std::size_t i = 0; i < words.size(); ++i) argv[i] = words[i].data();
  const int argc = static_cast<int>(words.size());
  return rules ? raft::cli::runProgram(argc, argv.data(), rules)
               : raft::cli::runProgram(argc, argv.data());
}

}  // namespace

int main() try {
  const Counting sound;
  const NeverCounting strict;
  std::filesystem::remove_all("found");
  EXPECT(run({"own", "--version"}, nullptr) == 0);
  EXPECT(run({"own", "hunt", "--seeds", "1..3"}, &sound) == 0);
  EXPECT(run({"own", "hunt", "--seeds", "1..50", "--first", "--out", "found"}, &strict) == 1);
  EXPECT(run({"own", "report", "found"}, &strict) == 1);
  EXPECT(run({"own", "run", "found", "--quiet"}, &strict) == 1);
} catch (...) {
  EXPECT(!"nothing throws");
}
