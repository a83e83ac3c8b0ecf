// What a member concludes from the answers at the addresses of its settings.
#include "node/members/contacts.h"

#include <gmock/gmock.h>

#include "node/host_test_support.h"
#include "wal/memory_folder_test_support.h"

namespace raft::node::contacts_test {
namespace {

// Its founder has lost power twice before the cluster was durable.
TEST(Contacts, ANewcomerThatGivesUpItsClusterForgetsTheOthersToo) {
  Settings settings;
  settings.join = {"a:1", "b:1"};
  Roster roster;
  roster.cluster = 1;
  IdleHost host;
  wal::MemoryFolder folder;
  const Succession succession(host, Directory::list(folder).value(), roster, {}, false);
  Contacts contacts(settings, roster, succession);
  contacts.onAnswer("a:1", true);
  contacts.onMemberAt("a:1", {.cluster = 2});
  ASSERT_NE(contacts.alarm(), "");
  roster.cluster = 0;
  contacts.onMemberAt("b:1", {.cluster = 3});
  EXPECT_EQ(contacts.alarm(), "");
  roster.cluster = 3;
  contacts.onAnswer("a:1", true);
  EXPECT_NE(contacts.alarm(), "");
}

TEST(Contacts, ANewFounderInvitesNobodyToTheOldClusterOfItsAddress) {
  Settings settings;
  settings.join = {"a:1"};
  const Roster roster;
  IdleHost host;
  wal::MemoryFolder folder;
  const Succession succession(host, Directory::list(folder).value(), roster, {}, false);
  Contacts contacts(settings, roster, succession);
  const MemberRecord founder{.id = 1, .identity = 11};
  const MemberRecord oldFounder{.id = 1, .identity = 12};
  const MemberRecord removed{.id = 1, .identity = 12, .state = MemberRecord::State::Removed};
  const MemberRecord second{.id = 2, .identity = 13};
  contacts.onMemberAt("a:1", {.cluster = 7, .from = founder, .members = {founder}});
  EXPECT_TRUE(contacts.invites({.cluster = 7, .from = second, .members = {founder, second}}));
  EXPECT_FALSE(contacts.invites({.cluster = 7, .from = second, .members = {oldFounder, second}}));
  EXPECT_FALSE(contacts.invites({.cluster = 7, .from = second, .members = {removed, second}}));
  EXPECT_FALSE(contacts.invites({.cluster = 8, .from = second, .members = {founder, second}}));
  contacts.onMemberAt("a:1", {.cluster = 7, .from = second, .members = {removed, second}});
  EXPECT_TRUE(contacts.invites({.cluster = 7, .from = founder, .members = {founder, second}}));
  contacts.onMemberAt("a:1", {.cluster = 7, .from = removed, .members = {removed}});
  EXPECT_FALSE(contacts.invites({.cluster = 7, .from = second, .members = {founder, second}}));
}

}  // namespace
}  // namespace raft::node::contacts_test
