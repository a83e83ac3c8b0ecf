// The faults that change who the members are. Each runs to its end, also after the trial's time.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>

#include <fcntl.h>
#include <fmt/core.h>
#include <unistd.h>

#include "torment/nemesis.h"
#include "torment/owned_descriptor.h"

namespace raft::torment {
namespace {

// Flips a bit of a file in the folder, but not in the zeros that a log writes ahead. Returns where.
Result<std::string> flipBitIn(const std::filesystem::path& folder, Random& random) {
  std::vector<std::filesystem::path> files;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(folder, error)) {
    if (entry.file_size(error) > 0) files.push_back(entry.path());
  }
  if (files.empty()) return notDone("There is no file in " + folder.string() + ".");
  std::ranges::sort(files);
  const std::filesystem::path& path = files[random.below(files.size())];
  std::ifstream input(path, std::ios::binary);
  const std::string bytes(std::istreambuf_iterator<char>(input), {});
  const std::size_t offset =
      random.below(std::max<std::size_t>(bytes.find_last_not_of('\0') + 1, 1));
  const auto flipped = static_cast<char>(bytes[offset] ^ (1 << random.below(8)));
  const OwnedDescriptor file(::open(path.c_str(), O_WRONLY | O_SYNC | O_CLOEXEC));
  if (!file || ::pwrite(file.get(), &flipped, 1, static_cast<off_t>(offset)) != 1) {
    return systemCannot("change " + path.string());
  }
  return fmt::format("offset {} of {}", offset, path.filename().string());
}

}  // namespace

std::size_t Nemesis::anyMemberBut(std::size_t server, Random& random) const {
  Servers members = testbed_.members();
  std::erase(members, server);
  return members[random.below(members.size())];
}

bool Nemesis::transfer(Strike& strike) {
  const std::optional<std::size_t> leader = findLeader(testbed_);
  const std::size_t next = leader ? anyMemberBut(*leader, strike.random) : strike.victims[0];
  announce(strike, fmt::format("{} is to lead", letterOf(next)));
  const serve::RespClient::Words command = {"RAFT", "TRANSFER", numbers_[next]};
  return askServer(testbed_, strike.victims[0], command).has_value() && leader.has_value();
}

bool Nemesis::addMember(std::size_t server, Random& random) {
  const Servers members = testbed_.members();
  const bool joins = random.below(2) == 0;
  if (joins) {
    std::string addresses;
    for (const std::size_t each : members) {
      addresses += (addresses.empty() ? "" : ",") + testbed_.peerAddress(each);
    }
    testbed_.install(server, {"--join", addresses});
  } else {
    testbed_.install(server, {"--wait-for-add"});
    const serve::RespClient::Words command = {"RAFT", "ADD", testbed_.peerAddress(server)};
    trial_.await("RAFT ADD of " + letterOf(server) + " succeeds", [&] {
      return askServer(testbed_, anyMemberBut(server, random), command).has_value();
    });
  }
  const std::optional<MemberNumbers> numbers = awaitAgreedVoters(testbed_, trial_);
  if (!numbers) return false;
  numbers_ = *numbers;
  trial_.say(fmt::format("{:10} {} votes as member {}, after {}", "", letterOf(server),
                         numbers_[server], joins ? "--join" : "RAFT ADD"));
  return true;
}

// The member stays until the cluster has done without it: the change itself may need its vote.
bool Nemesis::removeMember(std::size_t server, Random& random) {
  testbed_.allowExit(server, true);
  const serve::RespClient::Words command = {"RAFT", "REMOVE", numbers_[server]};
  const bool isRemoved = trial_.await("RAFT REMOVE of " + letterOf(server) + " succeeds", [&] {
    return askServer(testbed_, anyMemberBut(server, random), command).has_value();
  });
  if (!isRemoved) return false;
  trial_.say(fmt::format("{:10} {} is removed", "", letterOf(server)));
  trial_.sleep(random.between(Duration(0), std::chrono::seconds(1)));  // it may still be talking
  testbed_.retire(server);
  return awaitAgreedVoters(testbed_, trial_).has_value();
}

bool Nemesis::changeMembers(Strike& strike) {
  const Servers members = testbed_.members();
  std::size_t vacant = 0;
  while (std::ranges::count(members, vacant) != 0) ++vacant;
  announce(strike, fmt::format("{} comes, and then {} goes", letterOf(vacant), strike.who));
  if (!addMember(vacant, strike.random)) return false;
  trial_.sleep(strike.fault.length);
  return removeMember(strike.victims[0], strike.random);
}

bool Nemesis::flipBit(Strike& strike) {
  const std::size_t server = strike.victims[0];
  testbed_.hold({server});
  testbed_.awaitEnd(testbed_.kill({server}));
  std::unique_lock lock = testbed_.lockDisks();
  const Result<std::string> where = flipBitIn(testbed_.data(server), strike.random);
  lock.unlock();
  if (!where) return succeeds(std::unexpected(where.error()));
  announce(strike, fmt::format("{} is killed, and a bit flips at {}", strike.who, *where));
  testbed_.allowExit(server, true);
  trial_.sleep(strike.fault.length);
  testbed_.release({server});

  trial_.await(letterOf(server) + " refuses its folder or answers a read", [&] {
    return testbed_.exitOf(server) || askServer(testbed_, server, {"GET", "none"});
  });
  testbed_.allowExit(server, false);
  const std::optional<std::string> refusal = testbed_.exitOf(server);
  if (trial_.isCutShort()) return true;
  trial_.say(fmt::format("{:10} {} {}", "", letterOf(server),
                         refusal ? "refuses to run, and is replaced" : "runs in spite of the bit"));
  if (refusal && removeMember(server, strike.random)) addMember(server, strike.random);
  return true;
}

}  // namespace raft::torment
