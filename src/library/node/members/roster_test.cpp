#include "node/members/roster.h"

#include <cstdint>
#include <format>

#include <gmock/gmock.h>

#include "node/members/admission.h"
#include "node/members/stored.h"
#include "wal/member_file.h"
#include "wal/memory_folder_test_support.h"

namespace raft::node::roster_test {
namespace {

// Member 1 of so many, of which member 2 is removed.
Roster withRemovedMember(std::uint32_t members) {
  Roster roster{.cluster = 1};
  for (std::uint32_t id = 1; id <= members; ++id)
    roster.members.push_back({.id = id, .identity = id, .address = std::format("host{}:1", id)});
  roster.self = roster.members[0];
  roster.members[1].state = MemberRecord::State::Removed;
  return roster;
}

TEST(Roster, GivesARemovedIdToAnotherDirectoryOnlyIfAllIdsAreTaken) {
  const Hello hello = helloOf({.cluster = 1, .self = {.id = 2, .identity = 99, .address = "b:1"}});
  Roster full = withRemovedMember(ServerSet::maxServers);
  EXPECT_EQ(admit({full, hello}).kind, Admission::Kind::Peer);
  EXPECT_TRUE(mergeHello(full, hello));
  EXPECT_TRUE(isPresentMember(full, hello.from));

  Roster roomy = withRemovedMember(ServerSet::maxServers - 1);
  EXPECT_NE(admit({roomy, hello}).kind, Admission::Kind::Peer);
  EXPECT_FALSE(mergeHello(roomy, hello));
  EXPECT_TRUE(isRemoved(roomy.members[1]));
}

TEST(Roster, IsDamagedIfAnIntactFileHasOtherContents) {
  wal::MemoryFolder folder;
  ASSERT_TRUE(wal::writeMemberFile(folder, "no roster"));
  const auto file = readRosterFile(folder);
  ASSERT_FALSE(file);
  EXPECT_EQ(file.error().code, wal::Error::Code::Damaged);
  EXPECT_THAT(file.error().message, testing::HasSubstr(folder.pathOf("")));
}

}  // namespace
}  // namespace raft::node::roster_test
