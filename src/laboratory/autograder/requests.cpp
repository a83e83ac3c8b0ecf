#include "autograder/requests.h"

#include <algorithm>

namespace raft::autograder {

void Requests::add(std::uint64_t id, const std::string& command) {
  ids_.try_emplace(command, id);
  std::set<std::uint32_t>& idle = idleClients_[std::string(keyOf(command))];
  if (idle.empty()) idle.insert(++clientCount_);
  clients_.push_back(idle.extract(idle.begin()).value());
}

void Requests::track(const Record& record, const Step& step) {
  std::uint64_t& newest = newestApplied_[step.server.value - 1];
  if (record.getsUnannouncedSnapshot(step)) newest = newest_;
  for (const Line& line : step.answer.lines) {
    if (const auto* applied = std::get_if<AppliedLine>(&line)) {
      const std::uint64_t id = idOf(applied->command);
      if (id == 0) continue;
      applied_[applied->index] = id;
      newest = std::max(newest, id);
      if (id > newest_) firstToApply_ = step.server;
      newest_ = std::max(newest_, id);
    } else if (const auto* restored = std::get_if<RestoredLine>(&line)) {
      for (const auto& [index, id] : applied_) {
        if (index <= restored->index) newest = std::max(newest, id);
      }
    } else if (const auto* reply = std::get_if<ReplyLine>(&line)) {
      const bool isCommand = record.isCommand(reply->id);
      if (!isCommand && !record.isRead(reply->id)) continue;
      if (++replies_[reply->id] != 1 || !isCommand) continue;
      const std::string key(keyOf(record.commands[reply->id - 1]));
      idleClients_[key].insert(clients_[reply->id - 1]);
    }
  }
}

std::uint64_t Requests::idOf(std::string_view command) const {
  const auto found = ids_.find(command);
  return found == ids_.end() ? 0 : found->second;
}

std::string Requests::clientOf(std::uint64_t id) const {
  return "c" + std::to_string(clients_[id - 1]);
}

std::uint64_t Requests::repliesTo(std::uint64_t id) const {
  const auto found = replies_.find(id);
  return found == replies_.end() ? 0 : found->second;
}

bool Requests::isApplied(std::uint64_t id) const {
  return std::ranges::any_of(applied_, [&](const auto& each) { return each.second == id; });
}

}  // namespace raft::autograder
