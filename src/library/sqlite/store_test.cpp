// What tests/runtime/database_test.py cannot arrange from outside.
#include "sqlite/store.h"

#include <cstdlib>

#include <gtest/gtest.h>

#include "runtime/check_machine.h"

namespace raft::sqlite::store_test {
namespace {

struct Bytes final : SnapshotSink, SnapshotSource {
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
    ASSERT_EQ(reopen().apply({}, "CREATE TABLE t(n UNIQUE); INSERT INTO t VALUES(1)"), "");
    db->commit({1, 1, 1});
  }
  void TearDown() override { std::filesystem::remove_all(folder); }
  std::string apply(const std::string& sql) { return db->apply(context, sql); }
  std::string query(const std::string& sql) const { return db->freeze().view.run(sql); }
  Store& reopen() {
    db.reset();
    return *(db = std::make_unique<Store>(folder + "/db"));
  }

  std::string folder = testing::TempDir() + "raftlab-XXXXXX";
  std::unique_ptr<Store> db;
  Context context = {.time = std::chrono::seconds(86'461), .seed = 1, .version = 2};
};

// The next sync of the -wal file fails.
class FailingSync : public Sql {
 protected:
  void SetUp() override {
    static sqlite3* last = nullptr;
    const auto note = +[](sqlite3* opened, char**, const void*) { return (last = opened) ? 0 : 1; };
    sqlite3_auto_extension(reinterpret_cast<void (*)()>(note));
    Sql::SetUp();
    sqlite3_reset_auto_extension();
    sqlite3_file* wal = nullptr;
    sqlite3_file_control(last, "main", SQLITE_FCNTL_JOURNAL_POINTER, static_cast<void*>(&wal));
    static const sqlite3_io_methods* real = wal->pMethods;
    static sqlite3_io_methods failing = *real;
    failing.xSync = [](sqlite3_file* file, int) {
      file->pMethods = real;
      return SQLITE_IOERR_FSYNC;
    };
    wal->pMethods = &failing;
  }
};

TEST_F(FailingSync, OfAnAutomaticCheckpointFailsTheCommit) {
  ASSERT_EQ(apply("INSERT INTO t VALUES(zeroblob(5000000))"), "");
  EXPECT_ANY_THROW(db->commit({2, 1, 1}));
}

TEST_F(FailingSync, AtTheCloseFailsEachSyncUntilALoad) {
  for (int i = 0; i < 2; ++i) EXPECT_ANY_THROW(reopen().sync({1, 1, 1}));
  Bytes bytes;
  db->save(bytes);
  reopen().load(bytes);
  db->commit({1, 1, 1});
  EXPECT_NO_THROW(db->sync({1, 1, 1}));
}

TEST_F(Sql, ACloseLeavesTheCommittedRowsInOneFile) {
  apply("INSERT INTO t VALUES(2)");
  db.reset();
  EXPECT_FALSE(std::filesystem::exists(folder + "/db-wal"));
  reopen();
  EXPECT_EQ(query("SELECT n FROM t"), "1");
}

TEST_F(Sql, TheAttachedDatabaseStaysAndReservesNoColumnName) {
  EXPECT_EQ(apply("DETACH raft"), "error: not authorized");
  EXPECT_EQ(apply("CREATE TABLE u(n, raft); ALTER TABLE u DROP COLUMN raft"), "");
}

TEST_F(Sql, ABadCommandNeitherCommitsNorUndoesItsBatch) {
  apply("INSERT INTO t VALUES(2)");
  for (const std::string bad :
       {"COMMIT",
        "ROLLBACK",
        "RELEASE command",
        "INSERT OR ROLLBACK INTO t VALUES(1)",
        "nonsense",
        "PRAGMA query_only=ON",
        "ATTACH '' AS other",
        "VACUUM",
        "CREATE TABLE raft.u(n)",
        "DROP TABLE raft_mark",
        "SELECT * FROM raft_mark",
        "CREATE TEMP TABLE u(n)",
        "SELECT changes()",
        "SELECT * FROM dbstat",
        "SELECT * FROM pragma_database_list",
        "SELECT fts3_tokenizer('simple')",
        "CREATE INDEX i ON t(\"email\")",
        "INSERT INTO t(rowid) VALUES(9223372036854775807)",
        ("CREATE TABLE u(n INTEGER PRIMARY KEY AUTOINCREMENT);"
         "INSERT INTO u VALUES(9223372036854775806), (NULL), (NULL)"),
        ("CREATE TABLE u(n INTEGER PRIMARY KEY AUTOINCREMENT, m UNIQUE);"
         "INSERT OR IGNORE INTO u VALUES(1, 1), (9223372036854775807, 1), (NULL, 2)"),
        "CREATE TABLE u(n REFERENCES t(n)); INSERT INTO u VALUES(9)",
        ("CREATE TABLE u(n REFERENCES t(n) DEFERRABLE INITIALLY DEFERRED); "
         "INSERT INTO u VALUES(9)")}) {
    EXPECT_TRUE(apply("INSERT INTO t VALUES(3);" + bad).starts_with("error: ")) << bad;
    EXPECT_EQ(apply("SELECT n FROM t"), "1 2") << bad;
  }
  reopen();
  EXPECT_EQ(query("SELECT n FROM t"), "1");
}

TEST_F(Sql, AFrozenViewOutlivesItsObjectAndALoad) {
  Bytes first, second, none;
  db->save(first);
  apply("INSERT INTO t VALUES(2)");
  db->commit({2, 1, 1});
  const Store::Frozen frozen = db->freeze();
  reopen().load(first);
  EXPECT_EQ(query("SELECT n FROM t"), "1");
  frozen.save(second);
  reopen().load(second);
  EXPECT_ANY_THROW(reopen().load(none));
  EXPECT_EQ(query("SELECT n FROM t"), "1 2");
  EXPECT_EQ(db->storedMark().bytes(), "2-1-1");
}

TEST_F(Sql, AnOrdinarySchemaWorks) {
  EXPECT_EQ(
      apply("CREATE TABLE u(id INTEGER PRIMARY KEY AUTOINCREMENT, at DEFAULT CURRENT_TIMESTAMP,"
            " n REFERENCES t(n) ON DELETE CASCADE); ALTER TABLE u RENAME TO v"),
      "");
  EXPECT_EQ(apply("INSERT INTO v(n) VALUES(1); SELECT last_insert_rowid(), at FROM v"),
            "1|1970-01-02 00:01:01");
  EXPECT_EQ(apply("DELETE FROM t; SELECT count(*) FROM v; DROP TABLE v"), "0");
}

TEST_F(Sql, NoSchemaFailsACommitOrCorruptsAnIndex) {
  db.reset();
  Sqlite(folder + "/db")
      .run(R"(CREATE INDEX i ON t("email"); CREATE INDEX j ON t(n) WHERE oid > 5)");
  reopen();
  EXPECT_EQ(apply("ALTER TABLE t ADD COLUMN email; ALTER TABLE t ADD oid DEFAULT 9 CHECK(oid > 0);"
                  "DELETE FROM t WHERE n = 1; CREATE TABLE u(n REFERENCES raft_mark(bytes))"),
            "");
  db->commit({2, 1, 1});
  EXPECT_EQ(apply("PRAGMA quick_check; SELECT value FROM json_each('[7]')"), "ok 7");
}

TEST_F(Sql, AFileThatCannotBeReplicatedIsRefused) {
  Sqlite(folder + "/a").run("CREATE TABLE t(n); INSERT INTO t(rowid) VALUES(9223372036854775807)");
  Sqlite(folder + "/b").run("CREATE VIRTUAL TABLE t USING fts5(n)");
  for (const char* name : {"/a", "/b"}) EXPECT_ANY_THROW(Store(folder + name).hasData());
}

TEST_F(Sql, LocalTimeIsUtcInACommandAndNowhereElse) {
  // NOLINTBEGIN(concurrency-mt-unsafe): no other thread runs
  ::setenv("TZ", "EAST-2", 1);
  ::tzset();
  const std::string sql = "SELECT time(0, 'unixepoch', 'localtime')";
  EXPECT_EQ(apply(sql), "00:00:00");
  EXPECT_EQ(Sqlite(":memory:").run(sql), "02:00:00");
  ::unsetenv("TZ");
  // NOLINTEND(concurrency-mt-unsafe)
}

TEST_F(Sql, AViewOutlivesALoadIntoItsObject) {
  Bytes first;
  db->save(first);
  apply("INSERT INTO t VALUES(2)");
  db->commit({2, 1, 1});
  const Store::Frozen frozen = db->freeze();
  db->load(first);
  db->commit({3, 1, 1});
  EXPECT_EQ(query("SELECT n FROM t"), "1");
  EXPECT_EQ(frozen.select("SELECT count(*) FROM t", {}), (Rows{{2}}));
}

TEST_F(Sql, RandomnessFollowsTheSeed) {
  const std::string sql = "SELECT random(), hex(randomblob(8))";
  const std::string first = apply(sql);
  EXPECT_EQ(apply(sql), first);
  ++context.seed;
  EXPECT_NE(apply(sql), first);
}

TEST_F(Sql, AFileWithOtherPagesAndAnotherEncodingHasDataAndCanBeLoaded) {
  Sqlite(folder + "/old")
      .run("PRAGMA page_size=1024; PRAGMA encoding='UTF-16'; CREATE TABLE t AS SELECT 'old' AS n");
  const Store old(folder + "/old");
  EXPECT_TRUE(old.hasData());
  Bytes bytes;
  old.save(bytes);
  reopen().load(bytes);
  db->commit({2, 1, 1});
  db->sync({2, 1, 1});
  EXPECT_EQ(apply("SELECT n FROM t"), "old");
}

TEST_F(Sql, AFailedSaveLeavesNoFile) {
  struct Full final : SnapshotSink {
    void write(std::string_view) override { throw std::runtime_error("full"); }
  } full;
  EXPECT_ANY_THROW(db->save(full));
  EXPECT_FALSE(std::filesystem::exists(folder + "/db.saving"));
}

constexpr const char* child =
    "CREATE TABLE c(n REFERENCES t(n) ON DELETE CASCADE); INSERT INTO c VALUES(1)";

TEST_F(Sql, ARebuiltTableKeepsItsChildRows) {
  apply(child);
  std::string all;
  for (const char* step : {"CREATE TABLE u(n UNIQUE, m);", "INSERT INTO u(n) SELECT n FROM t;",
                           "DROP TABLE t;", "ALTER TABLE u RENAME TO t;"}) {
    EXPECT_EQ(apply(step), "");
    all += step;
  }
  EXPECT_EQ(apply(all + "SELECT count(*) FROM c"), "1");
  EXPECT_EQ(apply(all + "INSERT INTO c VALUES(9)"), "error: FOREIGN KEY constraint failed");
  EXPECT_EQ(apply("DROP TABLE t; CREATE TABLE t(n UNIQUE)"),
            "error: FOREIGN KEY constraint failed");
  EXPECT_EQ(apply(all + "DELETE FROM t; SELECT count(*) FROM c"), "0");
  EXPECT_EQ(apply("INSERT INTO t(n) VALUES(1); INSERT INTO c VALUES(1)"), "");
  context.version = 1;
  EXPECT_EQ(apply(ReleaseNote::label("0.15.0") + all + "SELECT count(*) FROM c"), "0");
}

TEST_F(Sql, AnOldCommandRunsUnderTheRulesOfItsReleaseOrNotAtAll) {
  context.version = 1;
  EXPECT_EQ(apply(child), "");
  db->commit({2, 1, 1});
  const auto under = [&](const char* release, const char* sql) {
    std::ofstream(folder + "/db.release") << release;
    const bool fails = reopen().apply(context, sql).starts_with("error: ");
    apply("INSERT OR ROLLBACK INTO t VALUES(1)");  // runs the command again
    return fails ? "error" : apply("SELECT count(*) FROM c");
  };
  for (const auto& [sql, of14, of15] : std::vector<std::array<const char*, 3>>{
           {"REPLACE INTO t VALUES(1)", "1", "0"},
           {"INSERT INTO c VALUES(9)", "2", "error"},
           {"CREATE INDEX i ON t(\"email\")", "1", "error"},
           {"INSERT INTO t VALUES(random())", "error", "1"},
           {"INSERT INTO t VALUES(date('now'))", "error", "1"},
           {"INSERT INTO t SELECT value FROM json_each('[7]')", "error", "1"},
           {"CREATE TABLE u(n INTEGER PRIMARY KEY AUTOINCREMENT)", "error", "1"}}) {
    EXPECT_EQ(under("0.14.0", sql), of14) << sql;
    EXPECT_EQ(under("0.15.0", sql), of15) << sql;
    EXPECT_ANY_THROW(under("unknown", sql)) << sql;
  }
  EXPECT_ANY_THROW(under("0.14.0", "INSERT INTO t VALUES(date('2000-01-01'))"));
}

TEST_F(Sql, OrphansHideNoViolationOfALaterCommand) {
  Sqlite(folder + "/db")
      .run(
          "CREATE TABLE c(n REFERENCES t(n) DEFERRABLE INITIALLY DEFERRED);"
          "INSERT INTO c VALUES(5), (5), (5)");
  reopen();
  EXPECT_EQ(apply("INSERT INTO c VALUES(5); INSERT INTO t VALUES(5)"), "");
  EXPECT_EQ(apply("INSERT INTO c VALUES(9)"), "error: FOREIGN KEY constraint failed");
  db->commit({2, 1, 1});
  EXPECT_EQ(apply("INSERT INTO c VALUES(9)"), "error: FOREIGN KEY constraint failed");
}

TEST_F(Sql, ADeletedFileGivesNoReplyAndNoSnapshot) {
  for (const char* name : {"/db-wal", "/db"}) {
    reopen();
    ASSERT_TRUE(std::filesystem::remove(folder + name));
    EXPECT_ANY_THROW(db->freeze());
    EXPECT_ANY_THROW(db->sync({1, 1, 1}));
    EXPECT_ANY_THROW(apply("INSERT INTO t VALUES(2)"));
    EXPECT_FALSE(std::filesystem::exists(folder + name));
  }
}

TEST(Store, KeepsAllRules) {
  const auto make = [](const std::string& directory) {
    std::ofstream(directory + "/db.release") << "0.15.0";
    return Store(directory + "/db");
  };
  const auto next = [](Random& random) -> std::string {
    const std::string key = std::to_string(random.below(20));
    switch (random.below(6)) {
      case 0: return "CREATE TABLE t(k PRIMARY KEY, v, at DEFAULT CURRENT_TIMESTAMP)";
      case 1: return "INSERT OR ROLLBACK INTO t(k, v) VALUES(" + key + ", random())";
      case 2: return "REPLACE INTO t(k, v) VALUES(" + key + ", last_insert_rowid())";
      case 3: return "DELETE FROM t WHERE k = " + key;
      default: return "SELECT * FROM t";
    }
  };
  const Result<> checked = checkMachine<Store>(make, next, 1);
  EXPECT_TRUE(checked) << checked.error().message;
}

TEST_F(Sql, ADamagedFileThrowsAndGivesNoReply) {
  db.reset();
  std::fstream(folder + "/db").seekp(-4096, std::ios::end) << std::string(4096, 'x');
  reopen();
  EXPECT_ANY_THROW(apply("INSERT INTO t VALUES(2)"));
}

}  // namespace
}  // namespace raft::sqlite::store_test
