#include "machine/client_table.h"

#include <algorithm>
#include <utility>

#include "raft/random.h"

namespace raft::machine {

ClientTable::Verdict ClientTable::admit(const RequestId& id, std::string_view command,
                                        std::uint64_t time) {
  const std::uint64_t hash = hashOf(command);
  if (const auto known = numbers_.find(id.client); known != numbers_.end()) {
    const Row& last = rows_.at(known->second);
    if (id.sequence < last.id.sequence) return Verdict::Superseded;
    if (id.sequence == last.id.sequence) {
      if (hash != last.commandHash) return Verdict::OtherCommand;
      return last.reply ? Verdict::Repeated : Verdict::ReplyLost;
    }
    remove(known->second);
  } else if (rows_.size() >= maxClients) {
    const auto& [number, oldest] = *rows_.begin();
    if (std::cmp_less(time - oldest.time, minClientLife.count())) return Verdict::NoRoom;
    remove(number);
  }
  add({id, hash, time});
  return Verdict::New;
}

const std::optional<std::string>& ClientTable::replyOf(const std::string& client) const {
  return rows_.at(numbers_.at(client)).reply;
}

// A reply that exceeds the limit alone displaces no other.
void ClientTable::setReply(const std::string& client, std::string reply) {
  const std::uint64_t number = numbers_.at(client);
  Row& row = rows_.at(number);
  if (row.reply || reply.size() > maxKeptReplyBytes) return;
  replyBytes_ += reply.size();
  row.reply = std::move(reply);
  firstWithReply_ = std::min(firstWithReply_, number);
  while (replyBytes_ > maxKeptReplyBytes) {
    auto& [first, oldest] = *rows_.lower_bound(firstWithReply_);
    dropReply(oldest);
    firstWithReply_ = first + 1;
  }
}

void ClientTable::restoreReply(Row row) {
  const auto known = numbers_.find(row.id.client);
  if (known == numbers_.end() || !row.reply) return;
  const Row& last = rows_.at(known->second);
  if (last.id.sequence == row.id.sequence && last.commandHash == row.commandHash)
    setReply(row.id.client, std::move(*row.reply));
}

void ClientTable::setTimeBack(std::uint64_t amount) {
  for (auto& [number, row] : rows_) row.time -= std::min(row.time, amount);
}

// A vector would hold too few.
void ClientTable::save(std::string& out) const {
  wire::Writer writer{out, UINT8_MAX};
  writer.put(rows_.size());
  for (const auto& [number, row] : rows_) writer.put(row);
}

void ClientTable::load(wire::Reader& reader) {
  clear();
  for (std::uint64_t left = reader.number(maxClients); left > 0 && !reader.problem; --left) {
    Row row;
    reader.take(row);
    if (numbers_.contains(row.id.client)) return reader.refuse("A client has two rows.");
    replyBytes_ += row.reply ? row.reply->size() : 0;
    add(std::move(row));
  }
}

void ClientTable::clear() {
  rows_.clear();
  numbers_.clear();
  replyBytes_ = 0;
}

void ClientTable::add(Row row) {
  numbers_.emplace(row.id.client, ++lastNumber_);
  rows_.emplace_hint(rows_.end(), lastNumber_, std::move(row));
}

void ClientTable::remove(std::uint64_t number) {
  auto removed = rows_.extract(number);
  dropReply(removed.mapped());
  numbers_.erase(removed.mapped().id.client);
}

void ClientTable::dropReply(Row& row) {
  if (row.reply) replyBytes_ -= row.reply->size();
  row.reply.reset();
}

}  // namespace raft::machine
