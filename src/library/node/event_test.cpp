#include "node/event.h"

#include <set>
#include <string_view>

#include <gmock/gmock.h>

namespace raft::node::event_test {

TEST(Events, HaveANameAKindAndASentence) {
  const Event failed = event::AcceptFailed{"Too many open files"};
  EXPECT_EQ(nameOf(failed), "acceptFailed");
  EXPECT_EQ(kindOf(failed), "connection");
  EXPECT_THAT(sentenceOf(failed), testing::HasSubstr("connections: Too many open files."));
}

TEST(Events, GiveEachAlarmANameOfItsOwn) {
  std::set<std::string_view> names = {alarmNameOf(Error::Code::Timeout)};  // which is no alarm
  for (const Error::Code code : alarmCodes())
    EXPECT_TRUE(names.insert(alarmNameOf(code)).second) << alarmNameOf(code);
  EXPECT_TRUE(names.contains("diskFull"));
}

}  // namespace raft::node::event_test
