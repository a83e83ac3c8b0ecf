#include "serve/member/write_gate.h"

#include <algorithm>
#include <utility>

#include "raft/fields.h"
#include "redis/commands/rejection.h"
#include "redis/request.h"
#include "serve/limits.h"

namespace raft::serve {

void WriteGate::add(Write write) {
  waiting_.push_back({std::move(write), !whyNoRoom_.empty()});
  admit();
}

// A callback may add the next write.
void WriteGate::admit() {
  if (std::exchange(isAdmitting_, true)) return;
  while (!waiting_.empty()) {
    const std::uint64_t bytes = waiting_.front().write.request.size() + writeOverheadBytes;
    const std::uint64_t room = roomFor(waiting_.front().write.priority);
    if (openBytes_ != 0 && bytes <= room && openBytes_ + bytes > std::min(room, maxOpenBytes_))
      break;
    if (awaitsAlarm(waiting_.front()) || (bytes > room && awaitsRoom(waiting_.front()))) break;
    Waiting next = std::move(waiting_.front());
    waiting_.pop_front();
    if (!whyNoRoom_.empty() && !next.wereDisksFull) {
      next.write.done(std::string());  // nothing has run, so the session judges its commands anew
    } else if (bytes > room && !takeLastResort(next.write)) {
      refuse(next.write);
    } else {
      propose(std::move(next.write), bytes);
    }
  }
  isAdmitting_ = false;
}

// The first member whose disk filled may have used all its room before the alarm. Only a flush can
// free the disks then, so a few may take the room that is kept for elections.
bool WriteGate::takeLastResort(const Write& write) {
  const bool isFlush =
      write.priority == redis::WritePriority::Flush && write.request.size() <= maxLastResortBytes;
  if (!isFlush || lastResorts_ == maxLastResorts) return false;
  ++lastResorts_;
  return true;
}

void WriteGate::tick() {
  if (whyNoRoom_.empty()) lastResorts_ = 0;
  ticksOfAlarm_ = whyNoRoom_.empty() ? 0 : ticksOfAlarm_ + 1;
  const Status status = member_.status();
  const auto own = std::ranges::find(status.members, status.id, &MemberStatus::id);
  if (const auto& report = own == status.members.end() ? std::nullopt : own->report) {
    const std::uint64_t disk = report->diskBytes + report->freeBytes;
    maxOpenBytes_ = std::min(budgetBytes_, disk == 0 ? UINT64_MAX : disk / openWritesDiskDivisor);
  }
  const bool isFull = std::ranges::count(status.alarms, Error::Code::DiskFull, &Alarm::code) != 0;
  ticksOfFullDisk_ = isFull && whyNoRoom_.empty() ? ticksOfFullDisk_ + 1 : 0;
  if (!waiting_.empty()) ++waiting_.front().ticks;
  admit();
}

// The members notice full disks only at their next measurements, and a large write may be too much
// for their reserves. If only this disk has been full for a while, no alarm is to come.
bool WriteGate::awaitsAlarm(const Waiting& first) const {
  const std::uint64_t bytes = first.write.request.size();
  return bytes > maxWriteBytesOnFullDisks && whyNoRoom_.empty() &&
         std::max(first.ticks, ticksOfFullDisk_) * tickInterval < maxAlarmDelay &&
         freeDiskBytes() < openBytes_ + (2 * bytes);
}

// When the alarm begins, the room is counted without the writes that the members still sync.
bool WriteGate::awaitsRoom(const Waiting& first) const {
  return first.wereDisksFull && first.write.request.size() <= maxWriteBytesOnFullDisks &&
         ticksOfAlarm_ * tickInterval < maxAlarmDelay;
}

// All members admit writes at once, so each has a share.
std::uint64_t WriteGate::roomFor(redis::WritePriority priority) const {
  if (whyNoRoom_.empty()) return UINT64_MAX;
  const Status status = member_.status();
  static_assert(keptRoomBytes.size() == enumeratorCount<redis::WritePriority>);
  const std::uint64_t kept = std::min(status.logRoom, keptRoomBytes[std::to_underlying(priority)]);
  return std::min((status.logRoom - kept) / (status.members.size() + 1), maxWriteBytesOnFullDisks);
}

void WriteGate::propose(Write write, std::uint64_t bytes) {
  openBytes_ += bytes;
  auto done = [this, bytes, tell = std::move(write.done)](Result<std::string> answer) {
    openBytes_ -= bytes;
    const Error::Code code = answer ? Error::Code::Other : answer.error().code;
    if (!answer && code != Error::Code::ReplyLost) failWaiting(code);
    tell(std::move(answer));
    admit();
  };
  member_.propose(std::move(write.request), std::move(done), {});
}

void WriteGate::refuse(const Write& write) const {
  const redis::Rejection rejection = {
      .code = redis::RejectionCode::NoRoom,
      .reason = "Their reserved space is too small for a request of " +
                std::to_string(write.request.size()) + " bytes. " + whyNoRoom_};
  std::string answer;
  const std::size_t place = redis::beginReply(answer);
  redis::Reply(answer, redis::Protocol::Resp2)
      .error(write.isTransaction ? execAbortText(rejection) : errorText(rejection));
  redis::endReply(answer, place);
  write.done(std::move(answer));
}

// Otherwise each would wait for the timeouts of all before it.
void WriteGate::failWaiting(Error::Code code) {
  if (waiting_.empty()) return;
  const std::string why = "The command was not applied: the writes before it have failed. ";
  for (const Waiting& each : std::exchange(waiting_, {})) {
    each.write.done(notDone(code, why + member_.status().problem));
  }
}

}  // namespace raft::serve
