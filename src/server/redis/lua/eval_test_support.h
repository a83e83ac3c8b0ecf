// Runs scripts on a store, for tests.
#pragma once
#include <algorithm>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "redis/lua/lua.h"
#include "redis/request.h"
#include "redis/store.h"

namespace raft::redis::eval_support {

using Words = std::vector<std::string_view>;

class ScriptTest : public testing::Test {
 protected:
  // The replies to one request, each with a space for the end of a line.
  std::vector<std::string> send(const std::vector<Words>& commands) {
    std::string request = beginRequest(header);
    for (const Words& words : commands) appendCommand(request, words);
    ++context.index;
    const std::string answer = store.apply(context, request);
    EXPECT_TRUE(lua::isFresh(context.version));
    std::vector<std::string> replies;
    for (std::string_view rest = answer; !rest.empty();) {
      std::string& reply = replies.emplace_back(takeReply(rest));
      std::erase(reply, '\r');
      std::ranges::replace(reply, '\n', ' ');
      reply.pop_back();
    }
    return replies;
  }
  std::string say(const Words& words) { return send({words}).at(0); }
  std::string eval(std::string_view script) { return say({"EVAL", script, "0"}); }

  // Expects an error that contains this part.
  void refuses(std::string_view script, std::string_view part) {
    const std::string reply = eval(script);
    EXPECT_TRUE(reply.starts_with('-') && reply.contains(part))
        << script.substr(0, 200) << "\n  got: " << reply.substr(0, 200) << "\n  not: " << part;
  }

  Store store;
  RequestHeader header;
  Context context = {.time = std::chrono::seconds(1000), .seed = 7, .version = latestVersion};
};

}  // namespace raft::redis::eval_support
