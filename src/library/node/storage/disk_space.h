// Keeps the reserve on this member's disk, and finds out whether a majority's disks have room.
//
// A disk is full if the reserve is not whole, or if the next snapshot and one large command might
// not fit. Its member goes on with the reserve, and saves a snapshot soon after each change: that
// frees the disk once the state is smaller.
#pragma once
#include <cstdint>
#include <map>
#include <optional>

#include "node/alarms.h"
#include "node/links/links.h"
#include "node/state/applier.h"
#include "node/storage/log_queue.h"
#include "wal/reserve.h"

namespace raft::node {

class DiskSpace {
 public:
  // `logFolder` is the view through which `log` writes.
  DiskSpace(Host& host, const Settings& settings, wal::Folder& folder,
            wal::ReservedFolder& logFolder, const Server& server, Links& links, Applier& applier,
            const LogQueue& log, Alarms& alarms)
      : host_(host),
        settings_(settings),
        folder_(folder),
        logFolder_(logFolder),
        server_(server),
        links_(links),
        applier_(applier),
        log_(log),
        alarms_(alarms) {}

  // Tells the others at once when the disk is full. Clients may fill one between two ticks.
  void turn();
  void tick();
  // The room of members whose logs fail or hang is of no use.
  void setFailing(const ServerSet& members) { failing_ = members; }
  void onReport(ServerId from, const DiskReport& report);
  void onReport(ServerId from, const RoomReport& report) { peerRooms_[from] = report.logRoom; }
  // Call it for each entry that the log gets.
  void onEntry(const Entry& entry);
  // For Status::logRoom.
  std::uint64_t logRoom() const;
  // The members whose disks are full, this one included.
  ServerSet fullMembers() const;

  // Whether the disk can afford files that a start would not need.
  bool hasSpareRoom() const { return !isFull_ && !lacksSpareRoom_; }
  bool hasRoomForRetired() const { return roomForRetired() > sizes_.retired; }
  // UINT64_MAX unless the member needs some of the history's room.
  std::uint64_t roomForHistory() const;
  // A save or a fetch has met a full disk.
  void onSnapshotLacksRoom();

  // The size of the files that a start would read, at the last measurement.
  std::uint64_t dataBytes() const { return sizes_.snapshot + sizes_.log; }

 private:
  struct Sizes {
    Index snapshotIndex = 0;
    std::uint64_t snapshot = 0;
    std::uint64_t log = 0;
    std::uint64_t retired = 0;  // with the history's snapshots
    std::uint64_t cushion = 0;  // the reserve is this, and room for a copy of the log
    std::uint64_t reserve = 0;
    bool isReserveWhole = true;
  };

  void measure();
  std::optional<Sizes> measureAndReserve(Index snapshot, std::uint64_t diskBytes) const;
  void onMeasured(const Sizes& sizes);
  void judgeOwnDisk();
  void setAlarms(std::uint64_t room, std::uint64_t measured, const DiskUsage& usage);
  void judgeCluster();
  void saveEarly();
  std::uint64_t ownRoom() const;
  std::uint64_t roomForRetired() const;
  std::uint64_t spareForHistory() const;
  std::uint64_t negligibleBytes() const { return sizes_.cushion / smallHistoryDivisor; }
  bool usesReserve() const { return host_.now() < fullUntil_ || !sizes_.isReserveWhole; }
  bool hasGrown() const {
    return neededBytes() + sizes_.retired > bytesBeforeShortage_ + negligibleBytes();
  }
  std::uint64_t measuredNeed() const { return (2 * dataBytes()) + sizes_.cushion; }
  std::uint64_t neededBytes() const { return measuredNeed() + (2 * unreservedBytes_); }

  Host& host_;
  const Settings& settings_;
  wal::Folder& folder_;
  wal::ReservedFolder& logFolder_;
  const Server& server_;
  Links& links_;
  Applier& applier_;
  const LogQueue& log_;
  Alarms& alarms_;
  Sizes sizes_ = {};
  Time measureAt_ = {};                        // Time::max() while it measures
  bool isMeasuringAgain_ = false;              // the last measurement was late
  std::uint64_t unreservedBytes_ = 0;          // entries for which the reserve has not grown yet
  std::uint64_t bytesUntilFull_ = UINT64_MAX;  // counts down as entries are written
  std::uint64_t spareBytes_ = UINT64_MAX;      // beyond what the member needs
  std::uint64_t bytesBeforeShortage_ = 0;      // the need and the history, when both last had room
  std::uint64_t roomAfterFailure_ = 0;
  Time snapshotLacksRoomUntil_ = {};
  Time hadRoomAt_ = host_.now();
  Time saveNotBefore_ = {};
  Time fullUntil_ = {};  // at least, since the log has met a full disk
  bool renewsAllowance_ = false;
  bool isFull_ = false;
  bool lacksSpareRoom_ = false;  // if each entry since the last measurement still takes room
  bool isNearlyFull_ = false;    // by the measured sizes alone
  bool hasFewInodes_ = false;
  ServerSet failing_ = {};
  std::map<ServerId, Time> fullPeers_ = {};  // when each peer's report expires
  // Each entry since the last measurement or report is subtracted from these.
  std::uint64_t room_ = 0;
  std::map<ServerId, std::uint64_t> peerRooms_ = {};
};

}  // namespace raft::node
