// What tests/runtime/database_test.py cannot arrange from outside.
#include "database.h"

#include <cstdlib>

#include <gtest/gtest.h>

namespace {

struct Bytes final : raft::SnapshotSink, raft::SnapshotSource {
  void write(std::string_view bytes) override { all += bytes; }
  std::string_view read(std::uint64_t size) override {
    const std::string_view part = std::string_view(all).substr(at, size);
    at += part.size();
    return part;
  }
  std::uint64_t left() const override { return all.size() - at; }
  std::string all;
  std::uint64_t at = 0;
};

class Sql : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_NE(mkdtemp(folder.data()), nullptr);
    ASSERT_EQ(reopen().apply("CREATE TABLE t(n UNIQUE); INSERT INTO t VALUES(1)"), "");
    db->commit({1, 1, 1});
  }
  void TearDown() override { std::filesystem::remove_all(folder); }
  Database& reopen() {
    db.reset();
    return *(db = std::make_unique<Database>(folder + "/db"));
  }

  std::string folder = testing::TempDir() + "raftlab-XXXXXX";
  std::unique_ptr<Database> db;
};

TEST_F(Sql, ABadCommandNeitherCommitsNorUndoesItsBatch) {
  db->apply("INSERT INTO t VALUES(2)");
  for (const std::string bad :
       {"COMMIT", "ROLLBACK", "RELEASE command", "INSERT OR ROLLBACK INTO t VALUES(1)", "nonsense",
        "PRAGMA query_only=ON", "ATTACH '' AS other", "VACUUM", "DROP TABLE raft_mark",
        "SELECT * FROM raft_mark", "CREATE TEMP TABLE u(n)", "SELECT random()", "SELECT date()",
        "SELECT * FROM dbstat", "SELECT * FROM pragma_database_list",
        "SELECT fts3_tokenizer('simple')", "CREATE TABLE u(n INTEGER PRIMARY KEY AUTOINCREMENT)",
        "CREATE TABLE u(n DEFAULT CURRENT_TIME); INSERT INTO u DEFAULT VALUES"}) {
    EXPECT_TRUE(db->apply("INSERT INTO t VALUES(3);" + bad).starts_with("error: ")) << bad;
    EXPECT_EQ(db->apply("SELECT n FROM t"), "1 2") << bad;
  }
  EXPECT_EQ(reopen().query("SELECT n FROM t"), "1");
  EXPECT_ANY_THROW(db->query("SELECT 1; DELETE FROM t"));
}

TEST_F(Sql, AFrozenViewOutlivesItsObjectAndALoad) {
  Bytes first, second, none;
  db->save(first);
  db->apply("INSERT INTO t VALUES(2)");
  db->commit({2, 1, 1});
  const Database::Frozen frozen = db->freeze();
  reopen().load(first);
  EXPECT_EQ(db->query("SELECT n FROM t"), "1");
  frozen.save(second);
  reopen().load(second);
  EXPECT_ANY_THROW(reopen().load(none));
  EXPECT_EQ(db->query("SELECT n FROM t"), "1 2");
  EXPECT_EQ(db->storedMark().bytes(), "2-1-1");
}

TEST_F(Sql, ADamagedFileThrowsAndGivesNoReply) {
  db.reset();
  std::fstream(folder + "/db").seekp(-4096, std::ios::end) << std::string(4096, 'x');
  reopen();
  EXPECT_ANY_THROW(db->apply("INSERT INTO t VALUES(2)"));
}

}  // namespace
