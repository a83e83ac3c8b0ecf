// A replicated bank (docs/runtime.md). It answers each line of its input, and stops at the end.
#include "bank.h"

#include <filesystem>
#include <iostream>

#include <raftlab/runtime/replica.h>

std::string shown(const auto& result) {
  if (!result) {
    const bool isUnknown = result.error().kind == raft::Error::Kind::Unknown;
    return (isUnknown ? "unknown: " : "not done: ") + result.error().message;
  }
  if constexpr (requires { result->value; }) return "member " + std::to_string(result->value);
  if constexpr (requires { result->size(); }) return *result;
  return "done";
}

std::string shown(const raft::Status& status) {
  std::ostringstream out;
  out << "member " << status.id.value << " of";
  for (const raft::MemberStatus& each : status.members) {
    const char* role = each.id == status.leader ? " leads" : each.isVoter ? "" : " learns";
    out << " [" << each.id.value << ' ' << each.address << role << ']';
  }
  return out.str() + ' ' + status.problem;
}

std::string answer(raft::Replica<Bank>& bank, const std::string& line) {
  std::istringstream in(line);
  std::string verb, address;
  std::uint32_t id = 0;
  in >> verb;
  if (verb == "deposit" || verb == "move") return shown(bank.propose(line));
  if (verb == "balances") return shown(bank.read([](const Bank& state) { return state.save(); }));
  if (verb == "status") return shown(bank.status());
  if (verb == "add" && in >> address) return shown(bank.add(address));
  if (verb == "remove" && in >> id) return shown(bank.remove(id));
  if (verb == "transfer") return shown(in >> id ? bank.transfer(id) : bank.transfer());
  return "expected: deposit AMOUNT TO, move AMOUNT FROM TO, balances, status, add ADDRESS, "
         "remove NUMBER or transfer [NUMBER]";
}

int main(int argc, char** argv) {
  const std::string mode = argc > 4 ? argv[3] : "";
  if (argc != 3 && mode != "bootstrap" && mode != "cluster" && mode != "join") {
    std::cerr << "usage: bank DIR ADDRESS [bootstrap|cluster|join ADDRESS...]\n";
    return 2;
  }
  raft::Options options{.data = argv[1], .address = argv[2], .snapshotAfterBytes = 100'000};
  if (mode == "bootstrap") options.bootstrap.assign(argv + 4, argv + argc);
  if (mode == "cluster") options.cluster.assign(argv + 4, argv + argc);
  if (mode == "join") options.join.assign(argv + 4, argv + argc);
  if (std::filesystem::exists("ca.pem")) options.tls = {"ca.pem", "member.pem", "member.key"};
  options.log = [](const std::string& sentence) { std::cerr << "log: " + sentence + "\n"; };
  auto bank = raft::Replica<Bank>::open(options);
  if (!bank) {
    std::cerr << "bank: " << bank.error().message << '\n';
    return 1;
  }
  for (std::string line; std::getline(std::cin, line);) std::cout << answer(*bank, line) + "\n";
}
