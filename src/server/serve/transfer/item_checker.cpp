#include "serve/transfer/item_checker.h"

#include <algorithm>
#include <array>
#include <format>
#include <memory>
#include <span>

#include "redis/commands/command.h"
#include "redis/commands/doubles.h"
#include "redis/keyspace/hash_fields.h"
#include "redis/keyspace/hashed.h"
#include "redis/keyspace/sorted_set.h"
#include "serve/transfer/elements.h"
#include "serve/transfer/failure.h"

namespace raft::serve::transfer {
namespace {

namespace streams = redis::streams;
using std::to_string;

// Removes the reply's strings and numbers from the front of `leaves`, if they are there.
bool takeLeaves(const RespReply& reply, std::span<const std::string>& leaves) {
  if (reply.kind == RespReply::Kind::Array) {
    return std::ranges::all_of(reply.elements,
                               [&](const RespReply& each) { return takeLeaves(each, leaves); });
  }
  if (reply.kind == RespReply::Kind::Null || leaves.empty() || reply.text != leaves[0])
    return false;
  leaves = leaves.subspan(1);
  return true;
}

// The reply has the members and scores from this rank on. Servers differ in how they print a score.
bool hasRanks(const RespReply& reply, const redis::Elements& set, streams::Positions ranks) {
  if (reply.elements.size() != 2 * ranks.size()) return false;
  auto next = reply.elements.begin();
  bool isEqual = true;
  redis::sorted_set::visit(set, ranks.begin, ranks.end, false, [&](redis::sorted_set::Entry entry) {
    isEqual = next[0].text == entry.member && redis::parseDouble(next[1].text) == entry.score;
    next += 2;
    return isEqual;
  });
  return isEqual;
}

// Takes each row of the reply by these columns.
bool hasColumns(const RespReply& reply, std::span<const std::size_t> columns,
                std::span<const std::string> cells) {
  for (const RespReply& row : reply.elements) {
    for (const std::size_t column : columns) {
      if (!takeLeaves(elementAt(row, column), cells)) return false;
    }
  }
  return cells.empty();
}

}  // namespace

ItemChecker::ItemChecker(Remote& remote, Pipeline& pipeline, ServerClock& clock, std::string advice)
    : remote_(remote),
      pipeline_(pipeline),
      clock_(clock),
      advice_(std::move(advice)),
      hasExpireTime_(remote.knows({"PEXPIRETIME", ""})) {}

void ItemChecker::check(redis::DatabaseIndex database, redis::ItemPointer item) {
  askAbout({database, std::move(item)});
  if (difference_.subject.item || !again_.empty()) finish();
}

// No server tells its limit for a reply, so the pages shrink until they pass.
void ItemChecker::finish() {
  for (pipeline_.flush(); !again_.empty(); pipeline_.flush()) {
    pageBytes_ /= 8;
    for (Subject& subject : std::exchange(again_, {})) askAbout(std::move(subject));
  }
  judgeDifferences();
}

void ItemChecker::judgeDifferences() {
  const auto [subject, excusedFrom] = std::exchange(difference_, {});
  if (!subject.item || excusedFrom <= clock_.now()) return;
  throw ChangedKey(std::format("The {} of {} is missing or has changed. {}",
                               describeKey(subject.database, subject.item->key()),
                               remote_.address(), advice_));
}

void ItemChecker::askAbout(Subject subject) {
  subject_ = std::move(subject);
  const redis::Item& item = *subject_.item;
  key_ = item.key();
  pipeline_.select(subject_.database);
  switch (item.type()) {
    case redis::ValueType::String: askAboutString(item.value()); break;
    case redis::ValueType::List: askAboutList(item.elements()); break;
    case redis::ValueType::Hash: askAboutHash(item.elements()); break;
    case redis::ValueType::Set: askAboutSet(item.elements()); break;
    case redis::ValueType::SortedSet:
      askAboutSortedSet(redis::sorted_set::unfolded(item.elements()));
      break;
    case redis::ValueType::Stream: askAboutStream(item.elements()); break;
  }
  askAboutDeadline();
}

// It comes last, and so also shows that the key has lasted through its check.
void ItemChecker::askAboutDeadline() {
  const redis::Millis deadline = subject_.item->deadline();
  if (deadline == redis::never) return expect({"PTTL", key_}, {"-1"});
  if (hasExpireTime_) return expect({"PEXPIRETIME", key_}, {to_string(deadline)});
  expectThat({"PTTL", key_}, [](const RespReply& reply) { return integerIn(reply) >= 0; }, 0);
}

void ItemChecker::askAboutString(std::string_view value) {
  if (value.size() <= pageBytes_) return expect({"GET", key_}, {std::string(value)});
  expect({"STRLEN", key_}, {to_string(value.size())});
  for (std::uint64_t at = 0; at < value.size(); at += pageBytes_) {
    expect({"GETRANGE", key_, to_string(at), to_string(at + pageBytes_ - 1)},
           {std::string(value.substr(at, pageBytes_))});
  }
}

void ItemChecker::askAboutList(const redis::Elements& list) {
  expect({"LLEN", key_}, {to_string(list.size())});
  forEachPage(list, {0, list.size()}, [&](streams::Positions page) {
    Words values;
    forEachAt(list, page, [&](redis::Element element) { values.emplace_back(element.value); });
    expect({"LRANGE", key_, to_string(page.begin), to_string(page.end - 1)}, std::move(values));
  });
}

// No question can name a member that fills a command. The count vouches for that one.
void ItemChecker::askAboutSet(const redis::Elements& set) {
  expect({"SCARD", key_}, {to_string(set.size())});
  forEachPage(set, {0, set.size()}, [&](streams::Positions page) {
    Words command = {"SMISMEMBER", key_};
    forEachAt(set, page, [&](auto member) { command.emplace_back(redis::hashed::nameOf(member)); });
    if (pipeline_.limits().admit(command)) expect(command, Words(page.size(), "1"));
  });
}

void ItemChecker::askAboutSortedSet(const redis::Elements& set) {
  const std::uint64_t size = redis::sorted_set::sizeOf(set);
  expect({"ZCARD", key_}, {to_string(size)});
  forEachPage(set, {size, 2 * size}, [&](streams::Positions page) {
    const streams::Positions ranks = {page.begin - size, page.end - size};
    const auto matches = [=](const RespReply& reply) { return hasRanks(reply, set, ranks); };
    std::uint64_t bytes = 0;
    forEachAt(set, page, [&](redis::Element element) { bytes += element.key.size(); });
    expectThat({"ZRANGE", key_, to_string(ranks.begin), to_string(ranks.end - 1), "WITHSCORES"},
               matches, bytes);
  });
}

void ItemChecker::askAboutHash(const redis::Elements& hash) {
  const std::uint64_t size = redis::fields::count(hash);
  expect({"HLEN", key_}, {to_string(size)}, redis::fields::firstDeadlineFrom(hash, 0));
  const bool haveDeadlines = redis::fields::haveDeadlines(hash);
  forEachPage(hash, {0, size}, [&](streams::Positions page) {
    Words command = {"HMGET", key_};
    Words values;
    forEachAt(hash, page, [&](redis::Element field) {
      const std::string_view name = redis::hashed::nameOf(field);
      const redis::Millis end =
          haveDeadlines ? redis::fields::deadlineOf(hash, name) : redis::never;
      if (end != redis::never || page.size() == 1) return askAboutField(name, field.value, end);
      command.emplace_back(name);
      values.emplace_back(field.value);
    });
    if (!values.empty()) expect(command, std::move(values));
  });
}

// As in a set, the count vouches for a field that no question can name.
void ItemChecker::askAboutField(std::string_view name, std::string_view value,
                                redis::Millis deadline) {
  const Words get = {"HGET", key_, std::string(name)};
  if (pipeline_.limits().admit(get)) expect(get, {std::string(value)}, deadline);
  if (deadline == redis::never) return;
  const Words expiry = {"HPEXPIRETIME", key_, "FIELDS", "1", std::string(name)};
  if (pipeline_.limits().admit(expiry)) expect(expiry, {to_string(deadline)}, deadline);
}

void ItemChecker::askAboutStream(const redis::Elements& stream) {
  const std::uint64_t length = streams::lengthOf(stream);
  expect({"XLEN", key_}, {to_string(length)});
  forEachPage(stream, {0, length}, [&](streams::Positions page) {
    Words words;
    std::string lastId;
    forEachAt(stream, page, [&](redis::Element element) {
      streams::Entry entry = streams::entryOf(element);
      lastId = words.emplace_back(entry.id.text());
      while (const auto word = streams::takeField(entry.fields)) words.emplace_back(*word);
    });
    const Words command = {"XRANGE", key_, words[0], lastId};
    expect(command, std::move(words));
  });
  forEachGroup(stream, [&](const streams::Group& group) { askAboutPending(stream, group); });
  askAboutGroups(stream);
}

void ItemChecker::askAboutGroups(const redis::Elements& stream) {
  Words cells;
  forEachGroup(stream, [&](const streams::Group& group) {
    cells.emplace_back(group.name);
    cells.push_back(to_string(streams::consumersOf(stream, group).size()));
    cells.push_back(to_string(streams::pendingOf(stream, group).size()));
    cells.push_back(group.lastDeliveredId.text());
  });
  if (cells.empty()) return;
  const auto matches = [cells](const RespReply& reply) {
    return hasColumns(reply, std::to_array<std::size_t>({1, 3, 5, 7}), cells);
  };
  expectThat({"XINFO", "GROUPS", key_}, matches, bytesOfWords(cells));
}

// The third column is the idle time.
void ItemChecker::askAboutPending(const redis::Elements& stream, const streams::Group& group) {
  Words cells;
  std::uint64_t bytes = 0;
  const auto ask = [&] {
    const Words command = {"XPENDING", key_, std::string(group.name),
                           cells[0],   "+",  to_string(cells.size() / 3)};
    const auto matches = [page = std::exchange(cells, {})](const RespReply& reply) {
      return hasColumns(reply, std::to_array<std::size_t>({0, 1, 3}), page);
    };
    expectThat(command, matches, std::exchange(bytes, 0));
  };
  forEachAt(stream, streams::pendingOf(stream, group), [&](redis::Element element) {
    const streams::Pending pending = streams::pendingFrom(stream, group, element);
    const std::string_view owner = streams::ownerOf(stream, group, pending);
    const std::uint64_t rowBytes = owner.size() + (4 * framingPerWordBytes);
    if (!cells.empty() && bytes + rowBytes > pageBytes_) ask();
    cells.insert(cells.end(),
                 {pending.id.text(), std::string(owner), counterText(pending.deliveryCount)});
    bytes += rowBytes;
  });
  if (!cells.empty()) ask();
}

void ItemChecker::forEachPage(const redis::Elements& elements, streams::Positions positions,
                              const std::function<void(streams::Positions)>& visit) const {
  const std::uint64_t limit = pipeline_.limits().commandBytes;
  const std::uint64_t most =
      std::min(pageBytes_, limit - std::min(limit, key_.size() + commandOverheadBytes));
  streams::Positions page = {positions.begin, positions.begin};
  std::uint64_t bytes = 0;
  forEachAt(elements, positions, [&](redis::Element element) {
    const std::uint64_t more = element.key.size() + element.value.size() + framingPerWordBytes;
    if (page.size() > 0 && bytes + more > most) {
      visit(std::exchange(page, {page.end, page.end}));
      bytes = 0;
    }
    ++page.end;
    bytes += more;
  });
  if (page.size() > 0) visit(page);
}

void ItemChecker::expect(const Words& command, Words leaves, redis::Millis excusedFrom) {
  const std::uint64_t bytes = bytesOfWords(leaves) + (framingPerWordBytes * leaves.size());
  auto matches = [leaves = std::move(leaves)](const RespReply& reply) {
    std::span<const std::string> rest = leaves;
    return takeLeaves(reply, rest) && rest.empty();
  };
  expectThat(command, std::move(matches), bytes, excusedFrom);
}

void ItemChecker::expectThat(const Words& command, Matches matches, std::uint64_t replyBytes,
                             redis::Millis excusedFrom) {
  const auto expected = std::make_shared<std::pair<Difference, Matches>>(
      Difference{subject_, std::min(excusedFrom, subject_.item->end())}, std::move(matches));
  auto take = [this, expected](const RespReply& reply) {
    const auto& [difference, isRight] = *expected;
    if (reply.isError()) return takeError(difference, reply);
    if (!isRight(reply)) noteDifference(difference);
  };
  pipeline_.send(command, std::move(take), replyBytes);
}

void ItemChecker::noteDifference(const Difference& difference) {
  if (difference.excusedFrom >= difference_.excusedFrom) difference_ = difference;
}

// Any other ERR may stand for a reply that is too large.
void ItemChecker::takeError(const Difference& difference, const RespReply& reply) {
  const Subject& subject = difference.subject;
  const std::string code = reply.errorCode();
  if (code == "WRONGTYPE" || code == "NOGROUP" || reply.text == redis::noSuchKey) {
    return noteDifference(difference);
  }
  if (code != "ERR" || pageBytes_ <= minCheckedPageBytes) {
    remote_.refuses("to read the " + describeKey(subject.database, subject.item->key()), reply);
  }
  if (again_.empty() || again_.back().item.get() != subject.item.get()) again_.push_back(subject);
}

}  // namespace raft::serve::transfer
