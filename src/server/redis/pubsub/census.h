// What a member knows of the other members' subscriptions and named clients, so that an application
// sees one Redis.
//
// Each member reports its changes through the log, by a command that only members send. It belongs
// to version 3:
//
//   "" census MEMBER SCOPE [KEY VALUE]...
//
// A key is a letter for its kind, and a name. Its value is the number of subscribers, or the line
// of CLIENT LIST; an empty one removes the key. A further kind names the members that the reporter
// has lost. SCOPE is `changes`, or `all` to forget the member's earlier keys, or `ask` to get those
// of all others as well. No snapshot has any of this, so a member that loads one asks. A cluster
// without subscribers and names writes no other report.
//
// From version 7 on, the store keeps the numbers of subscribers, too (subscriber_counts.h). The
// leader then reports for a member that it has lost, with the SCOPE `gone` and no keys.
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "redis/commands/command.h"
#include "redis/pubsub/broker.h"

namespace raft::redis::pubsub {

class Census {
 public:
  // What this member knows of its cluster.
  struct View {
    std::uint32_t self = 0;
    // Whether each is connected. Its clients count unless both this member and the leader have lost
    // it, since messages reach them through the leader.
    std::map<std::uint32_t, bool> others = {};
    std::optional<std::uint32_t> leader = {};  // if it is one of the others
    bool areDisksFull = false;                 // reports would use up the reserves, so they wait
    bool leads = false;
    bool isStored = false;                 // the store keeps the numbers of subscribers
    std::set<std::uint32_t> inStore = {};  // the members of which it has any
  };

  // The server sets it, and setView() clears it. Until then, other members may exist.
  bool awaitsView = false;
  // The server sets it. It asks for takeRequest(), later.
  std::function<void()> onChange = [] {};
  // The server sets it, too. It ends holdUntilReported() for a client, which may have left.
  std::function<void(std::uint64_t client)> onReported = [](std::uint64_t) {};

  // These two note this member's own. 0 subscribers, or an empty line, remove one.
  void setSubscribers(Kind kind, std::string_view name, std::uint64_t count);
  void setClient(std::uint64_t id, std::string line);
  // The client gets no byte until the changes so far are in the log, or their report has failed. So
  // every member counts a subscription that is confirmed, and none whose end is.
  void holdUntilReported(std::uint64_t client);
  bool holds(std::uint64_t client) const {
    return heldForNext_.contains(client) || heldForLast_.contains(client);
  }

  // Call it before takeRequest(), and whenever a member may have fallen silent.
  void setView(View view);
  // Returns a report to propose. It is empty if none is due, or the last one has no answer yet.
  std::string takeRequest();
  void onAnswer(bool isApplied);
  // Takes the words of each report that the store applies, also of this member's.
  void onReport(Args words);
  void onSnapshotLoaded();

  // These three concern the other members.
  std::uint64_t subscribersOf(Kind kind, std::string_view name) const;
  // The subscribers of the patterns that match the channel. At least 1 beyond maxStepsPerMatch.
  std::uint64_t subscribersByPatterns(std::string_view channel) const;
  // By id. Valid until the next change.
  std::map<std::uint64_t, std::string_view> clientLines() const;
  // The names that have subscribers at any member, also at this one. Valid until the next change.
  std::set<std::string_view> names(Kind kind) const;

 private:
  using Table = std::map<std::string, std::string, std::less<>>;

  void set(std::string key, std::string value);
  bool hasReaders() const { return awaitsView || !view_.others.empty() || view_.isStored; }
  bool hasNews();
  std::string takeReportOfGone();
  std::string send(const std::vector<std::string>& words);
  void release(const std::set<std::uint64_t>& clients) const;
  bool counts(std::uint32_t member) const;
  std::vector<const Table*> tablesOfOthers() const;

  View view_ = {};
  Table own_ = {};
  std::map<std::uint32_t, Table> reported_ = {};
  std::set<std::string> changed_ = {};        // keys of `own_` that are to be reported
  std::set<std::uint64_t> heldForNext_ = {};  // clients, by the report that they await
  std::set<std::uint64_t> heldForLast_ = {};
  bool owesAll_ = true;
  bool asks_ = false;
  bool isWaiting_ = false;
};

inline bool isCensusCommand(Args args, MachineVersion version) {
  return version.value >= 3 && args.size() >= 4 && args[0].empty() && args[1] == "census";
}

}  // namespace raft::redis::pubsub
