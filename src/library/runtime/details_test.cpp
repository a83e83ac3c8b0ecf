// What members tell each other of their metadata and their newest entries.
#include <gmock/gmock.h>

#include "runtime/cluster_test_support.h"

namespace raft::runtime::details_test {

MemberDetails detailsOf(ServerId id, const Status& status) {
  const auto found = std::ranges::find(status.members, id, &MemberStatus::id);
  return found != status.members.end() && found->details ? *found->details : MemberDetails();
}

TEST(Details, ReachTheOtherMemberAndOutlastTheirSender) {
  Cluster cluster(2);
  cluster.options[1].metadata = std::string(node::maxMetadataBytes, 'm');
  cluster.startFounders();
  for (int count = 0; count < 40; ++count) ASSERT_TRUE(cluster[1].propose("x"));
  const Status sender = cluster[1].status();
  ASSERT_TRUE(eventually(
      [&] { return detailsOf(sender.id, cluster[0].status()).commitIndex >= sender.commitIndex; }));
  cluster[1].stop();
  const MemberDetails details = detailsOf(sender.id, cluster[0].status());
  EXPECT_EQ(details.metadata, cluster.options[1].metadata);
  EXPECT_GE(details.lastIndex, details.commitIndex);
  ASSERT_EQ(details.newestTerms.size(), 32U);
  EXPECT_TRUE(std::ranges::is_sorted(details.newestTerms));
  EXPECT_GT(details.newestTerms.front(), Term{0});
}

TEST(Details, LongerMetadataIsRefused) {
  Cluster cluster(1);
  cluster.options[0].metadata = std::string(node::maxMetadataBytes + 1, 'm');
  EXPECT_THAT(shown(Replica<Journal>::open(cluster.options[0])),
              testing::HasSubstr("`metadata` has at most 1024 bytes"));
}

}  // namespace raft::runtime::details_test
