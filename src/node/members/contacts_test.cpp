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
  contacts.onMemberAt("a:1", 2);
  ASSERT_NE(contacts.alarm(), "");
  roster.cluster = 0;
  contacts.onMemberAt("b:1", 3);
  EXPECT_EQ(contacts.alarm(), "");
  roster.cluster = 3;
  contacts.onAnswer("a:1", true);
  EXPECT_NE(contacts.alarm(), "");
}

}  // namespace
}  // namespace raft::node::contacts_test
