// What has become of the commands and reads of a run. Tests and demands steer by it.
#pragma once
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "autograder/record.h"

namespace raft::autograder {

class Requests {
 public:
  explicit Requests(std::uint32_t servers) : newestApplied_(servers) {}

  // Gives a new command to a client that waits for no reply. So each client has one command at a
  // time, as §8 assumes. A client keeps to one key, so commands for others leave its session alone.
  void add(std::uint64_t id, const std::string& command);
  void track(const Record& record, const Step& step);
  void forgetApplied(ServerId crashed) { newestApplied_[crashed.value - 1] = 0; }

  // The id with which this string was first offered; 0: never.
  std::uint64_t idOf(std::string_view command) const;
  // "c1". Requires the id of a command.
  std::string clientOf(std::uint64_t id) const;
  std::uint64_t repliesTo(std::uint64_t id) const;
  bool isApplied(std::uint64_t id) const;
  // The highest id of a command that the server has applied or restored since its start; 0: none.
  std::uint64_t newestApplied(ServerId server) const { return newestApplied_[server.value - 1]; }
  // The server that was the first to apply the newest command; 0: none.
  ServerId firstToApply() const { return firstToApply_; }

 private:
  std::map<std::string, std::uint64_t, std::less<>> ids_;
  std::vector<std::uint32_t> clients_;  // each command's client
  std::uint32_t clientCount_ = 0;
  std::map<std::string, std::set<std::uint32_t>> idleClients_;  // by their key
  std::map<std::uint64_t, std::uint64_t> replies_;              // their number, by id
  std::map<std::int64_t, std::uint64_t> applied_;               // ids, by index
  std::vector<std::uint64_t> newestApplied_;                    // by server
  std::uint64_t newest_ = 0;
  ServerId firstToApply_ = 0;
};

}  // namespace raft::autograder
