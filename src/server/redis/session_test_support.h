// A session whose requests go straight to a store.
#pragma once
#include <initializer_list>
#include <string>
#include <string_view>

#include "redis/session.h"
#include "redis/store.h"

namespace raft::redis {

// A command as clients send it.
inline std::string inResp(std::initializer_list<std::string_view> words) {
  std::string bytes;
  Reply reply(bytes, Protocol::Resp2);
  reply.array(words.size());
  for (const std::string_view word : words) reply.bulk(word);
  return bytes;
}

struct InProcessServer {
  ServerContext service = {
      .configuration = {{"save", ""}, {"appendonly", "yes"}},
      .info = [] { return std::vector<InfoSection>{{"Raft", {{"a", "b\r\nc"}}}}; },
      .majority = [] { return 2; },
      .closed = [](std::uint64_t) {},
      .whyNotInForce =
          [this](MachineVersion wanted) { return wanted <= version ? "" : "Member 3 is behind."; },
      .data = [this] { return &store.data(); },
      .version = [this] { return version; }};
  MachineVersion version = latestVersion;  // in force
  Store store = {};
  Millis clock = 1'000'000;
  std::uint64_t entries = 0;
  std::uint64_t reads = 0;

  std::string answer(const PendingRequest& request) {
    if (request.isReadOnly) {
      ++reads;
      if (auto answer = store.read(request.bytes, clock, entries, version)) return *answer;
    }
    ++entries;
    return store.apply({entries, std::chrono::milliseconds(clock), entries, version},
                       request.bytes);
  }

  // Returns all replies that these bytes lead to.
  std::string talk(RespSession& session, std::string_view bytes) {
    std::string out;
    session.receive(bytes);
    while (session.canProcessInput()) {
      if (const auto request = session.processInput(out)) session.complete(answer(*request), out);
    }
    return out;
  }
};

}  // namespace raft::redis
