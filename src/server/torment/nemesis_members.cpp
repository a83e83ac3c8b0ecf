// The faults that change who the members are. Each is completed, even after the fault phase.
#include <algorithm>
#include <filesystem>
#include <format>
#include <fstream>
#include <iterator>

#include <fcntl.h>
#include <unistd.h>

#include "posix/descriptor.h"
#include "torment/nemesis.h"
#include "torment/system_error.h"

namespace raft::torment {
namespace {

using namespace std::chrono_literals;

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
  const posix::Descriptor file(::open(path.c_str(), O_WRONLY | O_SYNC | O_CLOEXEC));
  if (!file || ::pwrite(file.get(), &flipped, 1, static_cast<off_t>(offset)) != 1) {
    return systemError("change " + path.string());
  }
  return std::format("offset {} of {}", offset, path.filename().string());
}

}  // namespace

std::size_t Nemesis::anyMemberBut(std::size_t server, Random& random) const {
  Servers members = testbed_.members();
  std::erase(members, server);
  return members[random.below(members.size())];
}

std::size_t Nemesis::vacantServer() const {
  const Servers members = testbed_.members();
  std::size_t vacant = 0;
  while (std::ranges::count(members, vacant) != 0) ++vacant;
  return vacant;
}

std::vector<std::string> Nemesis::flagsToJoin() const {
  std::string addresses;
  for (const std::size_t each : testbed_.members()) {
    addresses += (addresses.empty() ? "" : ",") + testbed_.peerAddress(each);
  }
  return {"--join", addresses};
}

bool Nemesis::transfer(ActiveFault& active) {
  const std::optional<std::size_t> leader = findLeader(testbed_);
  const std::size_t next = leader ? anyMemberBut(*leader, active.random) : active.victims[0];
  announce(active, std::format("leadership is transferred to {}", letterOf(next)));
  const serve::RespClient::Words command = {"RAFT", "TRANSFER", numbers_[next]};
  return callServer(testbed_, active.victims[0], command).has_value() && leader.has_value();
}

// Clients use the standby meanwhile, as any member. Returns its ID.
std::string Nemesis::serveAsStandby(std::size_t server) {
  std::optional<std::string> number;
  run_.await("the standby " + letterOf(server) + " answers a read", [&] {
    return callServer(testbed_, server, {"GET", "none"}) && (number = numberOf(testbed_, server));
  });
  run_.sleep(1s);
  return number.value_or("0");
}

bool Nemesis::addMember(std::size_t server, Random& random) {
  const std::uint64_t way = random.below(3);
  const bool isAdded = way == 0;
  const bool isStandby = way == 1;
  const bool isPreferred = random.below(2) == 0;
  std::vector<std::string> flags =
      isAdded ? std::vector<std::string>{"--wait-for-add"} : flagsToJoin();
  if (isStandby) flags.emplace_back("--standby");
  if (isPreferred) flags.insert(flags.end(), {"--priority", "1"});
  testbed_.install(server, std::move(flags));
  const auto order = [&](const std::string& verb, const std::string& whom) {
    run_.await(std::format("RAFT {} of {} succeeds", verb, letterOf(server)), [&] {
      return callServer(testbed_, anyMemberBut(server, random), {"RAFT", verb, whom}).has_value();
    });
  };
  if (isAdded) order("ADD", testbed_.peerAddress(server));
  if (isStandby) order("PROMOTE", serveAsStandby(server));
  const std::optional<MemberNumbers> numbers = awaitAgreedVoters(testbed_, run_);
  if (!numbers) return false;
  numbers_ = *numbers;
  run_.log(std::format("{:10} {} votes as member {}{}, after {}", "", letterOf(server),
                       numbers_[server], isPreferred ? " with a priority" : "",
                       isAdded     ? "RAFT ADD"
                       : isStandby ? "a time as a standby"
                                   : "--join"));
  return true;
}

// The member stays until its removal is committed: the change itself may need its vote.
bool Nemesis::removeMember(std::size_t server, Random& random) {
  testbed_.allowExit(server, true);
  const serve::RespClient::Words command = {"RAFT", "REMOVE", numbers_[server]};
  const bool isRemoved = run_.await("RAFT REMOVE of " + letterOf(server) + " succeeds", [&] {
    return callServer(testbed_, anyMemberBut(server, random), command).has_value();
  });
  if (!isRemoved) return false;
  run_.log(std::format("{:10} {} is removed", "", letterOf(server)));
  // The removed member may still be sending.
  run_.sleep(random.between(Duration(0), std::chrono::seconds(1)));
  testbed_.retire(server);
  return awaitAgreedVoters(testbed_, run_).has_value();
}

bool Nemesis::changeMembers(ActiveFault& active) {
  const std::size_t vacant = vacantServer();
  announce(active, std::format("{} is added, and then {} is removed", letterOf(vacant),
                               active.victimNames));
  if (!addMember(vacant, active.random)) return false;
  run_.sleep(active.fault.length);
  return removeMember(active.victims[0], active.random);
}

bool Nemesis::flipBit(ActiveFault& active) {
  const std::size_t server = active.victims[0];
  testbed_.hold({server});
  testbed_.awaitEnd(testbed_.kill({server}));
  std::unique_lock lock = testbed_.lockDisks();
  const Result<std::string> where = flipBitIn(testbed_.data(server), active.random);
  lock.unlock();
  if (!where) return checkSetup(std::unexpected(where.error()));
  announce(active, std::format("{} is killed, and a bit flips at {}", active.victimNames, *where));
  testbed_.allowExit(server, true);
  run_.sleep(active.fault.length);
  testbed_.release({server});

  run_.await(letterOf(server) + " refuses its data directory or answers a read", [&] {
    return testbed_.exitOf(server) || callServer(testbed_, server, {"GET", "none"});
  });
  testbed_.allowExit(server, false);
  const std::optional<std::string> refusal = testbed_.exitOf(server);
  if (run_.isAborted()) return true;
  run_.log(
      std::format("{:10} {} {}", "", letterOf(server),
                  refusal ? "refuses to run, and is replaced" : "runs despite the flipped bit"));
  if (refusal && removeMember(server, active.random)) addMember(server, active.random);
  return true;
}

// The member is stopped before its removal, as the manual says. After that it could join by itself.
bool Nemesis::wipe(ActiveFault& active) {
  const std::size_t server = active.victims[0];
  announce(active, std::format("{} returns with an empty data directory, {}", active.victimNames,
                               forHowLong(active.fault)));
  testbed_.hold({server});
  testbed_.awaitEnd(testbed_.kill({server}));
  testbed_.wipe(server);
  testbed_.allowExit(server, true);
  const Testbed::LogCounts before = testbed_.logCounts(server);
  testbed_.release({server});

  bool serves = false;
  const Duration end = run_.now() + active.fault.length;
  while (!serves && !testbed_.exitOf(server) && run_.now() < end && run_.sleep(50ms)) {
    serves = callServer(testbed_, server, {"GET", "none"}, 500ms).has_value();
  }
  const bool hasStopped = testbed_.exitOf(server).has_value();
  testbed_.retire(server);
  const Testbed::LogCounts after = testbed_.logCounts(server);
  if (serves || after.votes > before.votes) {
    run_.fail(std::format("{} has lost its data directory as member {}, and {} all the same.",
                          letterOf(server), numbers_[server], serves ? "answers a read" : "votes"));
  }
  if (run_.isAborted()) return true;
  run_.log(std::format("{:10} {} {}, and is replaced", "", letterOf(server),
                       hasStopped ? "refuses to run" : "serves nobody"));
  if (removeMember(server, active.random)) addMember(server, active.random);
  return after.lines > before.lines;
}

bool Nemesis::loseSpare(ActiveFault& active) {
  const std::size_t server = vacantServer();
  announce(active, std::format("{} joins, and vanishes as soon as it has an ID", letterOf(server)));
  testbed_.install(server, flagsToJoin());
  std::optional<std::string> number;
  run_.await(letterOf(server) + " is admitted",
             [&] { return (number = numberOf(testbed_, server)).has_value(); });
  if (!number) return false;
  numbers_[server] = *number;
  testbed_.retire(server);
  run_.sleep(active.fault.length);
  return removeMember(server, active.random);
}

}  // namespace raft::torment
