#include "raft/fields.h"

#include <string>

#include <gtest/gtest.h>

#include "raft/server.h"

namespace raft::fields_test {

namespace {

template <class T>
std::string namesOf() {
  std::string all;
  for (std::string_view name : fieldNames<T>) all.append(name) += ' ';
  return all;
}

TEST(Fields, AreThoseOfTheDefinitionInItsOrder) {
  EXPECT_EQ(namesOf<RequestVote::Request>(),
            "term candidateId lastLogIndex lastLogTerm leadershipTransfer ");
  EXPECT_EQ(namesOf<AppendEntries::Request>(),
            "term leaderId prevLogIndex prevLogTerm entries leaderCommit round ");
  EXPECT_EQ(namesOf<Write>(), "id currentTerm votedFor from entries snapshot ");
  EXPECT_EQ(namesOf<Envelope>(), "from to message ");
  EXPECT_EQ(namesOf<Read>(), "");
  EXPECT_EQ(fieldNames<Figure2>.size(), fieldCount<Figure2>);
  EXPECT_EQ(fieldNames<Figure2>.front(), "id");
  EXPECT_EQ(fieldNames<Leader>.back(), "beyond");
}

TEST(Fields, AreVisitedWithTheirNames) {
  ConflictHint hint{.term = 3, .first = 5, .last = 7};
  std::string seen;
  eachField(std::as_const(hint), [&](std::string_view name, const auto& field) {
    seen.append(name) += "=" + std::to_string(field.value) + " ";
  });
  EXPECT_EQ(seen, "term=3 first=5 last=7 ");

  withFields(hint, [](Term& term, Index& first, Index& last) { term = 1, first = 2, last = 3; });
  EXPECT_EQ(hint, (ConflictHint{.term = 1, .first = 2, .last = 3}));
}

TEST(Fields, EnumeratorsAndTypesHaveNamesToo) {
  static_assert(enumeratorCount<Transferred> == 6);
  static_assert(nameOf(Transferred::Begun) == "begun");
  EXPECT_EQ(nameOf(Transferred::NotAVoter), "notAVoter");
  EXPECT_EQ(nameOf(Fate::Outcome::Unknown), "unknown");
  EXPECT_EQ(typeName<TooMuchUncommitted>, "tooMuchUncommitted");
}

}  // namespace

}  // namespace raft::fields_test
