#include "sqlite/database.h"

#include <limits>

#include <gmock/gmock.h>

#include "runtime/cluster_test_support.h"

namespace raft::sqlite::database_test {
namespace {

using runtime::shown;
using testing::HasSubstr;

class Replicated : public testing::Test {
 protected:
  void SetUp() override { ASSERT_EQ(shown(reopen().execute("CREATE TABLE t(v)")), ""); }
  Database& reopen() {
    db.reset();
    return *(db = std::make_unique<Database>(Database::open(cluster.options[0]).value()));
  }

  runtime::Cluster<> cluster{1};
  std::unique_ptr<Database> db;
};

TEST_F(Replicated, EachValueComesBackAsItWas) {
  const Blob bytes = {std::byte{0}, std::byte{255}};
  for (const Value& value :
       std::vector<Value>{nullptr, INT64_MIN, -1, 0.1, -std::numeric_limits<double>::infinity(), "",
                          "'); DROP TABLE t; --", std::string("a\0b", 3), std::string(2000, '\0'),
                          5e-324, -1.7976931348623157e308, 0.0, Blob(), bytes}) {
    ASSERT_EQ(shown(db->execute("DELETE FROM t; INSERT INTO t VALUES(" + literal(value) + ")")),
              "");
    EXPECT_EQ(db->query("SELECT v, ? FROM t", {value}).value(), (Rows{{value, value}}));
  }
}

TEST_F(Replicated, OnlyAMistakeIsAnError) {
  EXPECT_EQ(shown(db->execute("INSERT INTO t VALUES('error: no') RETURNING v")), "error: no");
  EXPECT_EQ(db->execute("DELETE FROM t; nonsense").error().code, Error::Code::BadSql);
  EXPECT_THAT(shown(db->execute(std::string("DELETE FROM t\0 WHERE 0", 22))), HasSubstr("NUL"));
  for (const char* bad : {"", "DELETE FROM t", "SELECT 1; SELECT 2", "SELECT ?",
                          "SELECT * FROM raft_mark", "nonsense"})
    EXPECT_EQ(db->query(bad).error_or(Error()).code, Error::Code::BadSql) << bad;
  EXPECT_EQ(db->query("SELECT count(*) FROM t; -- all").value(), (Rows{{1}}));
}

TEST_F(Replicated, ARetryCountsOnceAlsoAfterARestart) {
  const std::string insert = "INSERT INTO t VALUES(1) RETURNING rowid";
  EXPECT_EQ(shown(db->execute({"me", 1}, insert)), "1");
  EXPECT_EQ(shown(reopen().execute({"me", 1}, insert)), "1");
  EXPECT_EQ(shown(db->execute({"me", 2}, insert)), "2");
}

}  // namespace
}  // namespace raft::sqlite::database_test
