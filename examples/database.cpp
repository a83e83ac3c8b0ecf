// A replicated SQLite database (docs/database.md). It answers each line of its input.
#include "database.h"

#include <algorithm>
#include <cstdlib>
#include <iostream>
#include <thread>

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

// Under version 1, a command must name the rules of the members that are not upgraded yet.
std::string change(Replica& replica, const ReleaseNote& note, const std::string& sql) {
  for (int tries = 0; replica.status().version < 2; ++tries) {
    if (const auto met = replica.read([](const Database&) {}); !met) return shown(met);
    const auto isOld = [](const auto& each) {
      return each.knownVersion == raft::MachineVersion{1};
    };
    const bool isNew =
        note.release().empty() && std::ranges::none_of(replica.status().members, isOld);
    const std::string label = ReleaseNote::label(isNew ? "0.15.0" : note.release());
    if (note.rulesOf(label)) return shown(replica.propose(label + sql));
    if (tries == 100) return "not done: start all members with this program, or " + note.advice();
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
  return shown(replica.propose(sql));
}

std::string answer(Replica& replica, const ReleaseNote& note, const std::string& line) {
  const std::chrono::hours patience(1);
  if (line == ".snapshot") return shown(replica.snapshot(patience));
  if (line.starts_with(".backup ")) return shown(replica.backup(line.substr(8), patience));
  if (sqlite3_strnicmp(line.c_str(), "SELECT", 6) != 0) return change(replica, note, line);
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
  const ReleaseNote note(options.data + "/state.db");
  note.writeIfInherited(options.data);
  raft::Result<> ready;
  if (mode == "restore") ready = Replica::restore(options, argv[4], make);
  if (mode == "recover") ready = Replica::recover(options.data, make);
  auto replica = ready ? Replica::open(options, make) : std::unexpected(ready.error());
  if (!replica) {
    std::cerr << "database: " << replica.error().message << '\n';
    return 1;
  }
  // A new member then gets the store, and not the commands of an earlier release.
  if (!note.release().empty()) options.log("Snapshot: " + answer(*replica, note, ".snapshot"));
  for (std::string line; std::getline(std::cin, line);)
    std::cout << answer(*replica, note, line) + "\n";
} catch (const std::exception& error) {
  std::cerr << "database: " << error.what() << '\n';
  return 1;
}
