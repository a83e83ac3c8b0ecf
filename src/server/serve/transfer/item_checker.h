// Reads values from a server, and compares them with items. It throws a Failure at a difference,
// unless the key or the field has expired by the server's time.
//
// It asks for the elements that it expects, and for their number. Unlike a scan, that bounds the
// size of each reply.
#pragma once
#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "redis/keyspace/dataset.h"
#include "redis/keyspace/stream_groups.h"
#include "serve/transfer/pipeline.h"
#include "serve/transfer/server_clock.h"

namespace raft::serve::transfer {

class ItemChecker {
 public:
  // `advice` ends the message about a difference.
  ItemChecker(Remote& remote, Pipeline& pipeline, ServerClock& clock, std::string advice);

  // The Failure may come from a later call.
  void check(redis::DatabaseIndex database, redis::ItemPointer item);
  void finish();

 private:
  using Matches = std::function<bool(const RespReply&)>;
  struct Subject {
    redis::DatabaseIndex database = 0;
    redis::ItemPointer item = {};
  };
  struct Difference {
    Subject subject = {};
    redis::Millis excusedFrom = 0;
  };

  void askAbout(Subject subject);
  void askAboutDeadline();
  void askAboutString(std::string_view value);
  void askAboutList(const redis::Elements& list);
  void askAboutSet(const redis::Elements& set);
  void askAboutSortedSet(const redis::Elements& set);
  void askAboutHash(const redis::Elements& hash);
  void askAboutField(std::string_view name, std::string_view value, redis::Millis deadline);
  void askAboutStream(const redis::Elements& stream);
  void askAboutGroups(const redis::Elements& stream);
  void askAboutPending(const redis::Elements& stream, const redis::streams::Group& group);

  // Cuts the positions into pages, each of which fits a command and a reply.
  void forEachPage(const redis::Elements& elements, redis::streams::Positions positions,
                   const std::function<void(redis::streams::Positions)>& visit) const;
  // The reply must have these strings and numbers, however its arrays nest.
  void expect(const Words& command, Words leaves, redis::Millis excusedFrom = redis::never);
  void expectThat(const Words& command, Matches matches, std::uint64_t replyBytes,
                  redis::Millis excusedFrom = redis::never);
  void takeError(const Difference& difference, const RespReply& reply);
  void noteDifference(const Difference& difference);
  void judgeDifferences();

  Remote& remote_;
  Pipeline& pipeline_;
  ServerClock& clock_;
  std::string advice_;
  bool hasExpireTime_;
  std::uint64_t pageBytes_ = checkedPageBytes;
  Subject subject_ = {};
  std::string key_ = {};
  Difference difference_ = {};       // the one that is excused last; none if it has no item
  std::vector<Subject> again_ = {};  // a reply for each was too large
};

}  // namespace raft::serve::transfer
