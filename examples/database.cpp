// A replicated SQLite database (docs/runtime.md). It answers each line of its input.
#include "database.h"

#include <cstdlib>
#include <iostream>

#include <raftlab/runtime/replica.h>

using Replica = raft::Replica<Database>;

std::string shown(const auto& result) {
  if (!result) {
    const bool isUnknown = result.error().kind == raft::Error::Kind::Unknown;
    return (isUnknown ? "unknown: " : "not done: ") + result.error().message;
  }
  if constexpr (requires { result->size(); }) return result->empty() ? "done" : *result;
  return "done";
}

std::string answer(Replica& replica, const std::string& line) {
  const std::chrono::hours patience(1);
  if (line == ".snapshot") return shown(replica.snapshot(patience));
  if (line.starts_with(".backup ")) return shown(replica.backup(line.substr(8), patience));
  if (sqlite3_strnicmp(line.c_str(), "SELECT", 6) != 0) return shown(replica.propose(line));
  return shown(replica.read([&](const Database& state) { return state.query(line); }));
}

int main(int argc, char** argv) try {
  const std::string mode = argc > 3 ? argv[3] : "";
  const bool hasPeers = argc > 4 && (mode == "cluster" || mode == "join" || mode == "bootstrap");
  if (!hasPeers && argc != (mode == "restore" ? 5 : mode == "recover" ? 4 : 3)) {
    std::cerr << "usage: database DIR ADDRESS "
                 "[bootstrap|cluster|join ADDRESS... | restore FILE | recover]\n";
    return 2;
  }
  // SQL's 'localtime' must be the same at all members.
  ::setenv("TZ", "UTC", 1);  // NOLINT(concurrency-mt-unsafe): no other thread runs yet
  raft::Options options{.data = argv[1], .address = argv[2]};
  if (mode == "bootstrap") options.bootstrap.assign(argv + 4, argv + argc);
  if (mode == "cluster") options.cluster.assign(argv + 4, argv + argc);
  if (mode == "join") options.join.assign(argv + 4, argv + argc);
  options.log = [](const std::string& sentence) { std::cerr << "log: " + sentence + "\n"; };
  const auto make = [&] { return Database(options.data + "/state.db"); };
  raft::Result<> ready;
  if (mode == "restore") ready = Replica::restore(options, argv[4], make);
  if (mode == "recover") ready = Replica::recover(options.data, make);
  auto replica = ready ? Replica::open(options, make) : std::unexpected(ready.error());
  if (!replica) {
    std::cerr << "database: " << replica.error().message << '\n';
    return 1;
  }
  for (std::string line; std::getline(std::cin, line);) std::cout << answer(*replica, line) + "\n";
} catch (const std::exception& error) {
  std::cerr << "database: " << error.what() << '\n';
  return 1;
}
