// The program for the second version of the bank (docs/versions.md). It continues with a folder of
// bank.cpp. It answers each line of its input, and stops at the end.
#include "bank2.h"

#include <iostream>

#include <raftlab/runtime/replica.h>

std::string shown(const raft::Result<std::string>& result) {
  if (result) return *result;
  const bool isUnknown = result.error().kind == raft::Error::Kind::Unknown;
  return (isUnknown ? "unknown: " : "not done: ") + result.error().message;
}

std::string version(const raft::Status& status) {
  const std::string inForce = "version " + std::to_string(status.version.value);
  const std::string why = raft::node::whyNotRaised(status, status.knownVersion);
  return why.empty() ? inForce : inForce + ". " + why;
}

std::string answer(raft::Replica<Bank2>& bank, const std::string& line) {
  if (line.starts_with("deposit ") || line.starts_with("move ")) return shown(bank.propose(line));
  if (line == "balances") return shown(bank.read([](const Bank2& it) { return it.bank.save(); }));
  if (line == "version") return version(bank.status());
  return "expected: deposit AMOUNT TO, move AMOUNT FROM TO, balances or version";
}

int main(int argc, char** argv) {
  const bool holds = argc == 4 && std::string_view(argv[3]) == "hold";
  if (argc != 3 && !holds) {
    std::cerr << "usage: bank2 DIR ADDRESS [hold]\n";
    return 2;
  }
  raft::Options options{.data = argv[1], .address = argv[2]};
  if (holds) options.maxVersion = 1;
  options.log = [](const std::string& sentence) { std::cerr << "log: " + sentence + "\n"; };
  auto bank = raft::Replica<Bank2>::open(options);
  if (!bank) {
    std::cerr << "bank2: " << bank.error().message << '\n';
    return 1;
  }
  for (std::string line; std::getline(std::cin, line);) std::cout << answer(*bank, line) + "\n";
}
