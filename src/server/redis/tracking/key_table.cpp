#include "redis/tracking/key_table.h"

#include <algorithm>

namespace raft::redis::tracking {
namespace {

std::uint64_t bytesOfKey(std::string_view key) { return trackedKeyOverheadBytes + key.size(); }

}  // namespace

KeyTable::KeyNumber KeyTable::numberOf(std::string_view key) {
  const auto next = byName_.lower_bound(key);
  if (next != byName_.end() && next->first == key) return next->second;
  if (unused_.empty()) {
    unused_.push_back(static_cast<KeyNumber>(keys_.size()));
    keys_.emplace_back();
  }
  const KeyNumber number = unused_.back();
  unused_.pop_back();
  byName_.emplace_hint(next, keys_[number].name = key, number);
  keyBytes_ += bytesOfKey(key);
  return number;
}

// Null if that read no longer counts.
const KeyTable::Holder* KeyTable::holderOf(ClientId client, const Reader& reader,
                                           std::uint32_t read) const {
  const std::vector<Holder>& holders = keys_[reader.reads[read]].holders;
  const auto found = std::ranges::lower_bound(holders, client, {}, &Holder::client);
  const bool counts = found != holders.end() && found->client == client && found->read == read;
  return counts ? &*found : nullptr;
}

void KeyTable::compact(ClientId client, Reader& reader) {
  Reader kept = {.keys = reader.keys, .bytes = reader.bytes};
  for (std::uint32_t read = reader.oldest; read < reader.reads.size(); ++read) {
    Holder* holder = holderOf(client, reader, read);
    if (holder == nullptr) continue;
    holder->read = static_cast<std::uint32_t>(kept.reads.size());
    kept.reads.push_back(reader.reads[read]);
    if (!holder->isInFlight) kept.settled = holder->read + 1;
  }
  reader = std::move(kept);
}

void KeyTable::addInFlight(ClientId client, std::string_view key) {
  Reader& reader = readers_[client];
  if (reader.reads.size() > 2 * reader.keys) compact(client, reader);
  const KeyNumber number = numberOf(key);
  std::vector<Holder>& holders = keys_[number].holders;
  auto holder = std::ranges::lower_bound(holders, client, {}, &Holder::client);
  if (holder == holders.end() || holder->client != client) {
    holder = holders.insert(holder, {client});
    ++useCount_;
    ++reader.keys;
    reader.bytes += bytesOfKey(key);
  }
  holder->read = static_cast<std::uint32_t>(reader.reads.size());
  holder->isInFlight = true;
  reader.reads.push_back(number);
}

bool KeyTable::hasInFlight(ClientId client) const {
  if (!has(client)) return false;
  const Reader& reader = readers_.at(client);
  for (std::uint32_t read = reader.settled; read < reader.reads.size(); ++read) {
    if (holderOf(client, reader, read) != nullptr) return true;
  }
  return false;
}

void KeyTable::settle(ClientId client, bool areCached) {
  if (!areCached || !has(client)) return forget(client);
  for (Reader& reader = readers_[client]; reader.settled < reader.reads.size(); ++reader.settled) {
    if (Holder* holder = holderOf(client, reader, reader.settled))
      *holder = {client, holder->read, true, false};
  }
}

// The caller removes the holder.
void KeyTable::countOut(const Key& key, ClientId client) {
  const auto reader = readers_.find(client);
  --useCount_;
  reader->second.bytes -= bytesOfKey(key.name);
  if (--reader->second.keys == 0) readers_.erase(reader);
}

void KeyTable::dropIfUnused(KeyNumber number) {
  Key& key = keys_[number];
  if (key.holders.size() < key.holders.capacity() / 4) key.holders.shrink_to_fit();
  if (!key.holders.empty()) return;
  keyBytes_ -= bytesOfKey(key.name);
  byName_.erase(key.name);
  std::exchange(key, {});  // an assignment would keep the name's memory
  unused_.push_back(number);
  if (byName_.empty()) *this = {};
}

void KeyTable::takeIf(std::string_view key, const std::function<bool(const Use&)>& takes) {
  const auto found = byName_.find(key);
  if (found == byName_.end()) return;
  Key& known = keys_[found->second];
  std::erase_if(known.holders, [&](const Holder& holder) {
    if (!takes({holder.client, key, holder.isCached, holder.isInFlight})) return false;
    countOut(known, holder.client);
    return true;
  });
  dropIfUnused(found->second);
}

// Requires has(client).
void KeyTable::takeOldest(ClientId client, const std::function<void(const Use&)>& take) {
  Reader& reader = readers_.at(client);
  const Holder* holder = nullptr;
  while ((holder = holderOf(client, reader, reader.oldest)) == nullptr) ++reader.oldest;
  const KeyNumber number = reader.reads[reader.oldest];
  Key& key = keys_[number];
  take({client, key.name, holder->isCached, holder->isInFlight});
  key.holders.erase(key.holders.begin() + (holder - key.holders.data()));
  countOut(key, client);
  dropIfUnused(number);
}

void KeyTable::shrinkTo(std::uint64_t most, const std::function<void(const Use&)>& take) {
  while (bytes() > most) {
    const ClientId largest = std::ranges::max_element(readers_, {}, [](const auto& it) {
                               return it.second.bytes;
                             })->first;
    while (bytes() > most && has(largest)) takeOldest(largest, take);
  }
}

void KeyTable::forget(ClientId client) {
  while (has(client)) takeOldest(client, [](const Use&) {});
}

}  // namespace raft::redis::tracking
