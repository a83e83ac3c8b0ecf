// ACL LOG and ACL DRYRUN.
#include "redis/acl/users_test_support.h"

namespace raft::redis::acl::denial_log_test {
namespace {

using namespace users_support;

using Denials = NamedUsers;

std::string entryWith(std::string_view reason, std::string_view context, std::string_view object) {
  return inResp({"reason", reason, "context", context, "object", object}).substr(4);
}

TEST_F(Denials, TheLogNamesWhatWasDenied) {
  const auto expectEntry = [&](const char* lines, const std::string& entry) {
    byAdmin("ACL LOG RESET");
    byAnn(lines);
    EXPECT_THAT(byAdmin("ACL LOG"), AllOf(StartsWith("*1\r"), HasSubstr(entry))) << lines;
  };
  expectEntry("GET a\nMGET a b\nSET b 1", entryWith("key", "toplevel", "b"));
  expectEntry("PSUBSCRIBE a* c*", entryWith("channel", "toplevel", "c*"));
  expectEntry("PUBLISH c 1", entryWith("channel", "toplevel", "c"));
  expectEntry("MULTI\nGET b\nEXEC", entryWith("key", "multi", "b"));
  expectEntry("EVAL_RO \"redis.acl_check_cmd('get','c') redis.pcall('get','b')\" 0",
              entryWith("key", "lua", "b"));
  expectEntry("SELECT 2", entryWith("database", "toplevel", "select"));
  expectEntry("ACL DELUSER bob", entryWith("command", "toplevel", "acl|deluser"));
  expectEntry("AUTH bob wrong", entryWith("auth", "toplevel", "AUTH"));
  EXPECT_EQ(byAnn("ACL LOG\nACL LOG RESET"), "*0\r\n+OK\r\n");
  EXPECT_THAT(byAdmin("ACL LOG"), HasSubstr("bob"));
}

TEST_F(Denials, TheLogIsBoundedAndLocal) {
  const PendingRequest request = begin(ann, "EVAL \"redis.call('get','b')\" 0");
  ann.fail(true, "Why.", out);
  server.answer(request);  // as at another member, or in a replay
  EXPECT_EQ(byAdmin("ACL LOG"), "*0\r\n");
  for (int i = 0; i < 200; ++i) byAnn("GET " + std::to_string(i) + std::string(9000, 'x'));
  const std::string log = byAdmin("ACL LOG 1000");
  EXPECT_THAT(log, StartsWith("*128\r"));
  EXPECT_LT(log.size(), 128U * 1000);
}

TEST_F(Denials, ADryRunNamesTheCauseAndRunsNothing) {
  EXPECT_EQ(byAdmin("ACL DRYRUN ann SET a 1\nEXISTS a"), "+OK\r\n:0\r\n");
  EXPECT_THAT(byAdmin("ACL DRYRUN ann MGET a b"), EndsWith("to access the 'b' key\r\n"));
  EXPECT_THAT(byAdmin("ACL DRYRUN ann RAFT BACKUP"), HasSubstr("No rule grants"));
  EXPECT_EQ(byAdmin("ACL DRYRUN bob GET a"), "-ERR User 'bob' not found\r\n");
  EXPECT_EQ(byAdmin("ACL DRYRUN ann GOT a"), "-ERR Command 'GOT' not found\r\n");
  EXPECT_THAT(byAdmin("ACL DRYRUN ann GET"), HasSubstr("wrong number"));
  EXPECT_EQ(byAdmin("ACL LOG"), "*0\r\n");
}

}  // namespace
}  // namespace raft::redis::acl::denial_log_test
