// A member for growth_test.py, which answers each line of its input with a line. The files `save`,
// `load` and `apply` in its working directory are gates that hold up its state machine.
#include <chrono>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <stdexcept>
#include <thread>
#include <vector>

#include <raftlab/runtime/replica.h>

namespace {

using namespace std::chrono_literals;

constexpr std::uint64_t mib = std::uint64_t{1} << 20;
constexpr std::uint64_t commandBytes = mib / 16;
constexpr std::uint64_t commandsInFlight = 64;

void pass(const std::string& gate) {
  if (std::filesystem::exists(gate)) std::ofstream(gate + ".reached").flush();
  while (std::filesystem::exists(gate)) std::this_thread::sleep_for(10ms);
}

std::string commandAt(std::uint64_t number) {
  std::string command = std::to_string(number);
  command.resize(commandBytes, static_cast<char>('a' + (number % 26)));
  return command;
}

// Counts commands, and throws unless each is the next one. Only its snapshots are large.
struct Sequence {
  std::uint64_t paddingMib = 0;
  std::uint64_t count = 0;

  std::string apply(std::string_view command) {
    // This gate only slows the event loop, since a blocked one would receive no entries.
    if (std::filesystem::exists("apply")) std::this_thread::sleep_for(3ms);
    if (command != commandAt(count++)) throw std::runtime_error("This command is not the next.");
    return {};
  }
  Sequence freeze() const { return *this; }
  void save(raft::SnapshotSink& sink) const {
    pass("save");
    const std::string block = commandAt(count);
    for (std::uint64_t at = 0; at <= paddingMib * mib; at += commandBytes) sink.write(block);
  }
  void load(raft::SnapshotSource& source) {
    pass("load");
    while (source.left() > 0) count = std::stoull(std::string(source.read(commandBytes)));
  }
};

template <class T>
T checked(raft::Result<T> result) {
  if (!result) throw std::runtime_error(result.error().message);
  return std::move(*result);
}

std::uint64_t countOf(const raft::Replica<Sequence>& replica) {
  return checked(replica.read([](const Sequence& state) { return state.count; }));
}

std::uint64_t proposeUpTo(raft::Replica<Sequence>& replica, std::uint64_t end) {
  for (std::uint64_t next = countOf(replica); next < end; ++next) {
    if ((end - next) % commandsInFlight == 1) {
      checked(replica.propose(commandAt(next)));
    } else {
      replica.propose(commandAt(next), [](const raft::Result<std::string>&) {});
    }
  }
  return countOf(replica);
}

std::uint64_t answer(raft::Replica<Sequence>& replica, const std::string& line) {
  if (line == "count") return countOf(replica);
  if (line == "snapshot") return checked(replica.snapshot()) > 0 ? 1 : 0;
  if (line == "voters") {
    std::uint64_t voters = 0;
    for (const raft::MemberStatus& each : replica.status().members) voters += each.isVoter ? 1 : 0;
    return voters;
  }
  return proposeUpTo(replica, std::stoull(line));
}

}  // namespace

// The arguments: its address, the founder's, snapshotAfterBytes in MiB, a snapshot's size in MiB.
int main(int count, char** arguments) try {
  std::ignore = std::signal(SIGXFSZ, SIG_IGN);  // the write fails instead
  const std::vector<std::string> words(arguments + 1, arguments + count);
  raft::Options options;
  options.data = "data";
  options.address = words.at(0);
  (words.at(0) == words.at(1) ? options.cluster : options.join).push_back(words.at(1));
  options.snapshotAfterBytes = std::stoull(words.at(2)) * mib;
  options.timeout = 120s;
  const Sequence empty = {.paddingMib = std::stoull(words.at(3))};
  auto replica = checked(raft::Replica<Sequence>::open(options, [empty] { return empty; }));
  for (std::string line; std::getline(std::cin, line);) {
    std::cout << answer(replica, line) << '\n' << std::flush;
  }
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
