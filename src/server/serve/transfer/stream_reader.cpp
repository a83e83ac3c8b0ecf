// Reads a stream. XINFO STREAM FULL gives all of a small one in one step. For a large one, XRANGE
// and XPENDING go on where its lists end.
#include <algorithm>
#include <charconv>
#include <deque>
#include <optional>
#include <vector>

#include "redis/keyspace/stream_groups.h"
#include "serve/transfer/value_reader.h"

namespace raft::serve::transfer {
namespace {

namespace streams = redis::streams;

// Returns null if the array of names and values lacks the field, or its value is null. Redis 6 has
// no counters of entries, and 7.0 has no `active-time`.
const RespReply* findField(const RespReply& map, std::string_view name) {
  for (std::size_t i = 0; i + 1 < map.elements.size(); i += 2) {
    const RespReply& value = map.elements[i + 1];
    if (map.elements[i].text == name && value.kind != RespReply::Kind::Null) return &value;
  }
  return nullptr;
}

const RespReply& fieldOf(const RespReply& map, std::string_view name) {
  const RespReply* value = findField(map, name);
  if (value == nullptr) throwUnexpectedReply();
  return *value;
}

std::int64_t integerOr(const RespReply& map, std::string_view name, std::int64_t otherwise) {
  const RespReply* value = findField(map, name);
  return value != nullptr ? integerIn(*value) : otherwise;
}

std::uint64_t halfOfId(std::string_view digits) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(digits.begin(), digits.end(), number);
  if (error != std::errc() || end != digits.end()) throwUnexpectedReply();
  return number;
}

streams::Id idIn(const RespReply& reply) {
  const std::string_view id = reply.text;
  const std::size_t dash = id.find('-');
  if (dash == std::string_view::npos) throwUnexpectedReply();
  return {halfOfId(id.substr(0, dash)), halfOfId(id.substr(dash + 1))};
}

class StreamReader final : public ValueReader {
 public:
  StreamReader(const std::string& key, ReadOptions options)
      : ValueReader(key), pageSize_(options.pageSize), clock_(*options.clock) {
    command_ = {"XINFO", "STREAM", key, "FULL", "COUNT", std::to_string(pageSize_)};
  }

  void take(const RespReply& reply) override {
    ++pages_;
    const Words asked = std::exchange(command_, {});
    if (asked[0] == "XINFO") takeInfo(reply);
    if (asked[0] == "XRANGE") takeEntries(reply);
    if (asked[0] == "XPENDING") takePending(asked[2], reply, clock_.estimate());
    if (queued_.empty()) return;
    command_ = std::move(queued_.front());
    queued_.pop_front();
  }

  std::uint64_t bytes() const override { return stream_.bytes(); }

  redis::ItemPointer finish() override {
    metadata_.nextNumber = streams::metadataOf(stream_).nextNumber;
    streams::putMetadata(stream_, metadata_);
    if (!streams::isWellFormed(stream_)) throw UnfitKey("it is an inconsistent stream");
    return redis::Item::make(key_, redis::ValueType::Stream, std::move(stream_));
  }

 private:
  void takeInfo(const RespReply& info) {
    metadata_.lastId = idIn(fieldOf(info, "last-generated-id"));
    metadata_.entriesAdded = integerOr(info, "entries-added", integerIn(fieldOf(info, "length")));
    if (const RespReply* id = findField(info, "max-deleted-entry-id")) {
      metadata_.maxDeletedId = idIn(*id);
    }
    takeEntries(fieldOf(info, "entries"));
    for (const RespReply& group : fieldOf(info, "groups").elements) takeGroup(group);
  }

  // The id with which the next page begins, or nothing after the last page.
  std::optional<streams::Id> idAfter(const RespReply& page) const {
    if (page.elements.size() < pageSize_) return std::nullopt;
    return idIn(elementAt(page.elements.back(), 0)).next();
  }

  void takeEntries(const RespReply& page) {
    std::vector<std::string_view> words;
    for (const RespReply& entry : page.elements) {
      words.clear();
      for (const RespReply& word : elementAt(entry, 1).elements) words.emplace_back(word.text);
      streams::appendEntry(stream_, {idIn(elementAt(entry, 0)), streams::packFields(words)});
    }
    if (const std::optional<streams::Id> next = idAfter(page)) {
      queued_.push_back({"XRANGE", key_, next->text(), metadata_.lastId.text(), "COUNT",
                         std::to_string(pageSize_)});
    }
  }

  streams::Group groupNamed(const std::string& name) const {
    const std::optional<streams::Group> group = streams::findGroup(stream_, name);
    if (!group) throwUnexpectedReply();
    return *group;
  }

  void takeGroup(const RespReply& info) {
    const std::string& name = fieldOf(info, "name").text;
    streams::addGroup(stream_,
                      {.name = name,
                       .lastDeliveredId = idIn(fieldOf(info, "last-delivered-id")),
                       .entriesRead = integerOr(info, "entries-read", streams::unknownCount)});
    const streams::Group group = groupNamed(name);
    for (const RespReply& each : fieldOf(info, "consumers").elements) {
      const redis::Millis seen = integerIn(fieldOf(each, "seen-time"));
      streams::Consumer consumer =
          streams::openConsumer(stream_, group, fieldOf(each, "name").text, seen);
      consumer.activeTime = integerOr(each, "active-time", seen);
      streams::putConsumer(stream_, group, consumer);
    }
    takePending(name, fieldOf(info, "pending"), std::nullopt);
  }

  // XINFO gives the time of a delivery. XPENDING gives how long before `now` it was.
  void takePending(const std::string& name, const RespReply& page,
                   std::optional<redis::Millis> now) {
    const streams::Group group = groupNamed(name);
    for (const RespReply& each : page.elements) {
      const std::int64_t time = integerIn(elementAt(each, 2));
      const std::uint64_t count = integerIn(elementAt(each, 3));
      streams::putPending(
          stream_, group,
          {.id = idIn(elementAt(each, 0)),
           .consumer = numberOfConsumer(group, elementAt(each, 1).text),
           .deliveryTime = now ? *now - std::clamp<std::int64_t>(time, 0, *now) : time,
           .deliveryCount = count});
    }
    if (const std::optional<streams::Id> next = idAfter(page)) {
      queued_.push_back({"XPENDING", key_, name, next->text(), "+", std::to_string(pageSize_)});
    }
  }

  // The consumer may have joined after XINFO.
  std::uint64_t numberOfConsumer(const streams::Group& group, const std::string& name) {
    if (const auto known = streams::findConsumer(stream_, group, name)) return known->number;
    const streams::Consumer added = streams::openConsumer(stream_, group, name, clock_.estimate());
    streams::putConsumer(stream_, group, added);
    return added.number;
  }

  std::uint64_t pageSize_;
  const ServerClock& clock_;
  streams::Metadata metadata_ = {};  // as Redis has it
  redis::Elements stream_ = {};
  std::deque<Words> queued_ = {};  // the commands after the next
};

}  // namespace

std::unique_ptr<ValueReader> makeStreamReader(const std::string& key, ReadOptions options) {
  return std::make_unique<StreamReader>(key, options);
}

}  // namespace raft::serve::transfer
