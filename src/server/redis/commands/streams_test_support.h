// Commands on a dataset, at exact times.
#pragma once
#include <string>

#include <gtest/gtest.h>

#include "redis/commands/command.h"
#include "redis/keyspace/keyspace_test_support.h"

namespace raft::redis::streams_test {

// Returns the replies to commands between semicolons. It has a space for each line's end, and
// leaves out the sizes of strings.
inline std::string runOn(Dataset& data, RequestState& request, std::string_view commands,
                         Protocol protocol = Protocol::Resp2) {
  std::string text;
  for (const std::string_view command : keyspace_support::partsOf(commands, ';')) {
    const std::vector<std::string_view> args = keyspace_support::partsOf(command);
    std::string out;
    Reply reply(out, protocol, request.limits.replyBytes);
    execute(*resolve(args, latestVersion).value(), WriteCall{args, reply, data, request});
    if (reply.isTruncated()) out = "truncated";
    std::erase(out, '\r');
    for (const std::string_view line : keyspace_support::partsOf(out, '\n')) {
      if (!line.starts_with('$') || line == "$-1") text.append(line) += ' ';
    }
  }
  return text.substr(0, text.size() - 1);
}

class Streams : public testing::Test {
 protected:
  Streams() { keys().advance(1000, 1); }

  Keyspace& keys() { return data.open(0); }
  std::string say(std::string_view commands, Protocol protocol = Protocol::Resp2) {
    request = {.version = latestVersion, .limits = limits, .work = workSoFar};
    return runOn(data, request, commands, protocol);
  }
  void wait(Millis time) { keys().advance(keys().now() + time, 1); }
  // Adds the entries 1-0, 2-0 and so on to the stream s.
  void fill(int count) {
    for (int i = 1; i <= count; ++i) say("XADD s " + std::to_string(i) + " f v");
  }

  Dataset data;
  Limits limits;
  std::uint64_t workSoFar = 0;
  RequestState request;
};

}  // namespace raft::redis::streams_test
