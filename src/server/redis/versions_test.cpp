// What the store and a session do under each version. recorded_log_test.cpp pins the released ones.
#include "redis/versions.h"

#include <stdexcept>

#include <gmock/gmock.h>

#include "redis/lua/eval_test_support.h"
#include "redis/lua/self_check.h"
#include "redis/session_test_support.h"

namespace raft::redis::versions_test {
namespace {

using eval_support::Words;
using testing::ElementsAre;
using testing::EndsWith;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

class StoreVersions : public eval_support::ScriptTest {
 protected:
  StoreVersions() { context.version = 1; }
};

TEST_F(StoreVersions, ALaterCommandIsUnknown) {
  const Words setbit = {"SETBIT", "k", "7", "1"};
  const std::string unknown =
      "-ERR unknown command 'SETBIT', with args beginning with: 'k' '7' '1' ";
  EXPECT_THAT(send({setbit, {"INCR", "n"}}), ElementsAre(unknown, ":1"));
  EXPECT_EQ(say({"RAFT", "snapshot"}), "-ERR unknown subcommand 'snapshot'. Try RAFT HELP.");
  EXPECT_THAT(say({"RAFT", "HELP"}), Not(HasSubstr("SNAPSHOT")));
  EXPECT_EQ(eval("return redis.pcall('setbit', 'k')"),
            "-ERR Unknown Redis command called from script");
  // An unknown command needs no memory, so it does not abort the transaction.
  header = {.limits = {.memoryBytes = 1}, .isTransaction = true};
  EXPECT_THAT(send({setbit}), ElementsAre("+OK", unknown));

  header = {};
  context.version = 2;
  EXPECT_EQ(say(setbit), ":0");
  EXPECT_THAT(say({"RAFT", "HELP"}), HasSubstr("SNAPSHOT"));
  EXPECT_EQ(eval("return redis.call('bitcount', 'k')"), ":1");
}

TEST_F(StoreVersions, HelpKeepsItsWordsUpToVersion4) {
  context.version = 4;
  EXPECT_THAT(say({"RAFT", "HELP"}), HasSubstr("Takes the member with that number out."));
  context.version = 5;
  EXPECT_THAT(say({"RAFT", "HELP"}), HasSubstr("Removes the member with this ID"));
}

TEST_F(StoreVersions, AReadGoesByTheVersionInForce) {
  std::string request = beginRequest({});
  appendCommand(request, Words{"GETBIT", "k", "0"});
  EXPECT_THAT(store.read(request, 0, 0, 1).value_or(""), HasSubstr("unknown command"));
  EXPECT_THAT(store.read(request, 0, 0, 2).value_or(""), EndsWith(":0\r\n"));
}

TEST_F(StoreVersions, ARequestOfALaterFormatStopsTheMember) {
  EXPECT_THAT([&] { store.apply(context, '\10' + beginRequest({}).substr(1)); },
              testing::ThrowsMessage<std::runtime_error>(
                  HasSubstr("has format 8, which needs a later release")));
}

TEST(CommandTable, HasNoRowOfALaterVersionThanTheStoreNames) {
  for (const CommandGroup& group : commandGroups()) {
    for (const CommandSpec& row : group.commands) {
      EXPECT_LE(row.since.value, Store::machineVersion) << row.name;
      EXPECT_EQ(groupOf(row), group.name) << row.name;
    }
  }
}

TEST(LuaCheck, Passes) { EXPECT_EQ(checkLua().value_or(""), ""); }

// With another fingerprint, a release could not join the members of the one before it.
TEST(LuaCheck, HasOneFingerprintOnX86) {
  constexpr std::uint64_t ofX86 = 8673328736634620695U;
#ifdef __x86_64__
  EXPECT_EQ(luaFingerprint(), ofX86);
#else
  EXPECT_NE(luaFingerprint(), ofX86);
#endif
}

// The store's errors for these differ in words and length. The work before the error does not.
constexpr std::array<std::string_view, 3> wrongOptions = {
    "x", "y", "an option that makes the error more than twice as long"};

// Runs the same log once for each wording, and tells whether all runs end alike.
template <class Run>
bool isAlikeForEachWording(MachineVersion version, const Run& run) {
  const auto first = run(version, wrongOptions[0]);
  return run(version, wrongOptions[1]) == first && run(version, wrongOptions[2]) == first;
}

// Applies one entry with so many equal requests. Returns the first byte of each reply.
std::string answersTo(const RequestHeader& header, const std::vector<Words>& commands, int requests,
                      MachineVersion version) {
  std::string request = beginRequest(header);
  for (const Words& words : commands) appendCommand(request, words);
  Store store;
  std::string shape;
  for (int i = 0; i < requests; ++i) {
    const std::string answer = store.apply({.index = 1, .version = version}, request);
    for (std::string_view rest = answer; !rest.empty();) shape += takeReply(rest).front();
    shape += ' ';
  }
  return shape;
}

TEST(ErrorWords, DecideNeitherWhereAPipelineIsCutNorWhichReplyPassesTheLimit) {
  for (const bool isTransaction : {false, true}) {
    const auto run = [&](MachineVersion version, std::string_view option) {
      std::vector<Words> commands;
      for (int i = 0; i < 200; ++i) {
        commands.push_back({"EXPIRE", "k", "1", option});
        commands.push_back({"INCR", "n"});
      }
      return answersTo({.limits = {.replyBytes = 12'000}, .isTransaction = isTransaction}, commands,
                       1, version);
    };
    EXPECT_FALSE(isAlikeForEachWording(1, run));
    EXPECT_TRUE(isAlikeForEachWording(2, run));
  }
}

TEST(ErrorWords, DoNotDecideWhichRequestsFitIntoAnEntry) {
  const auto run = [](MachineVersion version, std::string_view option) {
    // Each SCAN is charged for the long key. Three requests leave little of the entry's budget.
    const std::string key(1'664'000, 'k');
    std::vector<Words> commands(300, {"EXPIRE", "k", "1", option});
    commands.push_back({"SET", key, ""});
    commands.push_back({"SCAN", "0", "TYPE", "list"});
    return answersTo({.isTransaction = true}, commands, 4, version);
  };
  EXPECT_FALSE(isAlikeForEachWording(1, run));
  EXPECT_TRUE(isAlikeForEachWording(2, run));
}

// Runs a script in which `fail()` gets the error. Returns its price, the counted size of its reply,
// and the address of a table that it has made after its errors.
std::string costOf(const std::string& ending, MachineVersion version, std::string_view option) {
  const std::string script =
      "local which = redis.call('strlen', 'which') "
      "local function fail(call) return call('expire', 'k', '1', ARGV[which]) end "
      "for i = 1, 600 do "
      "  if i % 100 == 0 then fail(redis.pcall) pcall(fail, redis.call) end "
      "  local text = 'a new string ' .. i "
      "end "
      "redis.call('set', 'address', tostring({})) " +
      ending;
  Dataset data;
  data.open(0).advance(1, 1);
  const auto which = std::ranges::find(wrongOptions, option) - wrongOptions.begin();
  data.open(0).set("which", std::string(static_cast<std::size_t>(which) + 1, '.'));
  const Words words = {"EVAL", script, "0", wrongOptions[0], wrongOptions[1], wrongOptions[2]};
  RequestState request = {.version = version};
  std::string out;
  Reply reply(out, Protocol::Resp2, 10'000, errorSizeIn(version));
  execute(*resolve(words, version).value(), WriteCall{words, reply, data, request});
  EXPECT_THAT(out, HasSubstr("-ERR Unsupported option " + std::string(option)));
  return std::to_string(request.scriptInstructions) + ' ' + std::to_string(reply.countedBytes()) +
         ' ' + std::string(data.open(0).find("address")->value());
}

TEST(ErrorWords, ChangeNeitherThePriceNorTheMemoryOfAScript) {
  for (const char* ending :
       {"fail(redis.call)", "return fail(redis.pcall)", "return {1, fail(redis.pcall)}"}) {
    const auto run = std::bind_front(costOf, ending);
    EXPECT_FALSE(isAlikeForEachWording(1, run)) << ending;
    EXPECT_TRUE(isAlikeForEachWording(2, run)) << ending;
  }
}

TEST_F(StoreVersions, AnErrorAtAFixedPriceIsAStringLikeAnyOther) {
  context.version = 2;
  EXPECT_EQ(eval("local a, b = redis.pcall('nope').err, redis.pcall('nope').err "
                 "return a == b and ({[a] = 1})[a:sub(1, 3) .. a:sub(4)]"),
            ":1");
  header.limits.replyBytes = 2000;
  refuses("return {err = ('x'):rep(3000)}", "larger than --max-reply");
  refuses("error(('x'):rep(3000))", "larger than --max-reply");
}

class SessionVersions : public testing::Test {
 protected:
  SessionVersions() { member.version = 1; }
  std::string talk(std::string_view bytes) { return member.talk(session, bytes); }

  InProcessServer member;
  RespSession session{member.service, 1, "127.0.0.1:1"};
  const std::string refusal =
      "-ERR 'setbit' needs version 2 of the store, which is not in force yet. Member 3 is "
      "behind.\r\n";
};

TEST_F(SessionVersions, RefuseACommandUntilItIsInForce) {
  EXPECT_EQ(talk("incr n\r\nsetbit k 7 1\r\nsetbit k 7 1\r\nincr n\r\n"),
            ":1\r\n" + refusal + refusal + ":2\r\n");
  EXPECT_THAT(talk("multi\r\nincr n\r\nsetbit k 7 1\r\nexec\r\n"),
              HasSubstr(refusal + "-EXECABORT"));
  EXPECT_EQ(talk("command info setbit\r\n"), "*1\r\n$-1\r\n");
  EXPECT_THAT(talk("command list\r\n"), Not(HasSubstr("bitcount")));
  member.version = 2;
  EXPECT_EQ(talk("setbit k 7 1\r\nget n\r\n"), ":0\r\n$1\r\n2\r\n");
  EXPECT_THAT(talk("command list\r\n"), HasSubstr("bitcount"));
}

TEST_F(SessionVersions, CatchUpWithTheLogBeforeTheyRefuse) {
  std::string out;
  session.receive("setbit k 7 1\r\n");
  const PendingRequest request = session.processInput(out).value_or(PendingRequest());
  member.version = 2;
  session.complete(member.answer(request), out);
  EXPECT_EQ(out + talk(""), ":0\r\n");
}

TEST_F(SessionVersions, RunNothingIfTheyCannotCatchUp) {
  std::string out;
  session.receive("multi\r\nincr n\r\nsetbit k 7 1\r\n");
  EXPECT_TRUE(session.processInput(out));
  session.fail(true, "Why.", out);
  EXPECT_THAT(out, EndsWith("-CLUSTERDOWN Why.\r\n"));
  EXPECT_THAT(talk("exec\r\n"), StartsWith("-EXECABORT"));
}

TEST_F(SessionVersions, PassALaterAdminCommandToTheServer) {
  EXPECT_THAT(talk("raft help\r\n"), HasSubstr("SNAPSHOT"));
  std::string out;
  session.receive("RAFT SNAPSHOT\r\n");
  EXPECT_THAT(session.processInput(out).value_or(PendingRequest()).adminCommand,
              ElementsAre("RAFT", "snapshot"));
}

}  // namespace
}  // namespace raft::redis::versions_test
