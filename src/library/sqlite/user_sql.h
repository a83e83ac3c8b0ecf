// Runs a user's SQL. Whatever would fail a later COMMIT, corrupt an index or differ
// between members is an error of that SQL.
#pragma once
#include <array>
#include <cstdint>
#include <utility>
#include <vector>

#include "sqlite/sql_context.h"
#include "sqlite/sql_rules.h"

namespace raft::sqlite {

class UserSql {
 public:
  using Reply = std::expected<std::string, std::string>;

  // For a new connection.
  static void restrict(const Sqlite& db) {
    std::array<const char*, 3> keptVirtualTables = {"json_each", "json_tree", nullptr};
    db.check(sqlite3_drop_modules(db.get(), keptVirtualTables.data()));
    db.run(
        "ATTACH ':memory:' AS raft; CREATE TABLE raft.raft_mark"  // for resetViolations()
        "(id INTEGER PRIMARY KEY, parent REFERENCES raft_mark DEFERRABLE INITIALLY DEFERRED)");
  }
  // For a file that another program has written.
  static void requireReplicable(const Sqlite& db) {
    const std::string tables = " FROM sqlite_master WHERE type = 'table' AND ";
    std::string found = db.run("SELECT name" + tables + "rootpage = 0");
    if (!found.empty()) throw std::runtime_error("drop these virtual tables first: " + found);
    found = db.run(db.run(
        R"(SELECT printf('SELECT %Q FROM "%w" WHERE _rowid_ = 9223372036854775807;', name, name))" +
        tables + "sql NOT LIKE '%WITHOUT%ROWID%'"));
    if (!found.empty()) throw std::runtime_error("remove the largest rowid first from: " + found);
  }

  explicit UserSql(const Sqlite& db, SqlRules rules = SqlRules::Version2) : db_(db), rules_(rules) {
    sqlite3_set_authorizer(db_.get(), authorize, this);
    sqlite3_update_hook(db_.get(), onRow, this);
    enforceKeys(!isOf14());
    // In a schema, "email" must name a column, and not pass for a string.
    sqlite3_db_config(db_.get(), SQLITE_DBCONFIG_DQS_DDL, isOf14() ? 1 : 0, nullptr);
  }
  UserSql(const UserSql&) = delete;
  ~UserSql() {
    sqlite3_set_authorizer(db_.get(), nullptr, nullptr);
    sqlite3_update_hook(db_.get(), nullptr, nullptr);
    enforceKeys(false);  // none binds the mark
  }

  Reply run(const std::string& sql) {
    return db_.attempt(sql, [this] { return afterStatement(); }, [this] { beforeStatement(); });
  }
  // After an error, the caller must roll back.
  Reply execute(const Context& context, const std::string& sql) {
    SqlContext current(context);
    sqlite3_set_last_insert_rowid(db_.get(), 0);
    Reply rows = run(sql);
    if (isOf14() && SqlContext::isUsed())
      return std::unexpected("a function may differ between members; pass its value");
    if (hasLargestRowid_ && !isOf14()) return std::unexpected("the largest rowid is reserved");
    if (db_.hasDeferredViolation() || (rows && hasNewOrphans()))
      return std::unexpected("FOREIGN KEY constraint failed");
    if (!db_.run("SELECT 1 FROM temp.sqlite_master").empty())
      return std::unexpected("a restart would lose a temporary object");
    if (rows && !isOf14()) resetViolations();
    return rows;
  }
  // How many rows had changed after each statement, also through foreign keys.
  const std::vector<unsigned>& changes() const { return changes_; }
  // Whether the SQL names a function that fails under its rules, but only if a row reaches it.
  bool isInDoubt() const { return isInDoubt_; }

 private:
  static bool is(const char* name, const char* other) {
    return name != nullptr && sqlite3_stricmp(name, other) == 0;
  }
  static std::string withName(const char* format, const std::string& name) {
    const std::unique_ptr<char, void (*)(void*)> sql(sqlite3_mprintf(format, name.c_str()),
                                                     sqlite3_free);
    if (!sql) throw std::bad_alloc();
    return sql.get();
  }
  bool isOf14() const { return rules_ == SqlRules::Release14; }
  unsigned totalChanges() const { return static_cast<unsigned>(sqlite3_total_changes(db_.get())); }
  void enforceKeys(bool isOn) const {
    sqlite3_db_config(db_.get(), SQLITE_DBCONFIG_ENABLE_FKEY, isOn ? 1 : 0, nullptr);
  }
  Reply runTrusted(const std::string& sql) {
    isTrusted_ = true;
    Reply rows = db_.attempt(sql);
    isTrusted_ = false;
    return rows;
  }

  // DROP TABLE leaves child rows alone, since a copy may be about to take their parent's name.
  void beforeStatement() {
    if (droppedTable_.empty() || rules_ != SqlRules::Version2) return;
    const char* children =
        "SELECT 1 FROM sqlite_master, pragma_foreign_key_list(name) "
        "WHERE [table] = %Q COLLATE NOCASE";
    if (runTrusted(withName(children, droppedTable_)) == "") return;
    if (!orphansBefore_) orphansBefore_ = countOrphans();
    enforceKeys(false);  // SQLite then compiles the statement again
  }
  int afterStatement() {
    changes_.push_back(totalChanges() - changesBefore_);
    droppedTable_.clear();
    enforceKeys(!isOf14());
    return isOf14() ? SQLITE_OK : reindex();
  }
  // Counts rows whose parent table exists, but lacks their key. Nothing if a key has no index.
  std::optional<std::int64_t> countOrphans() {
    const Reply count = runTrusted(
        "SELECT count(*) FROM pragma_foreign_key_check "
        "WHERE parent COLLATE NOCASE IN (SELECT name FROM sqlite_master)");
    if (!count) return std::nullopt;
    return std::stoll(*count);
  }
  bool hasNewOrphans() { return orphansBefore_ && countOrphans() > orphansBefore_; }
  // SQLite counts deferred violations per transaction, and members end theirs at different
  // commands. A parent for old orphans can make the count negative, which would hide the violation
  // of a later command. Orphans of our own raise it to 1, and their deletion stops at 0.
  void resetViolations() {
    while (!db_.hasDeferredViolation())
      runTrusted("INSERT INTO raft.raft_mark(parent) VALUES(0)").value();
    runTrusted("DELETE FROM raft.raft_mark").value();
  }

  bool isAllowedIn14(int action, const char* a, const char* b) {
    for (const char* name : {"date", "time", "datetime", "julianday", "strftime", "unixepoch",
                             "timediff", "last_insert_rowid"})
      if (action == SQLITE_FUNCTION && is(b, name)) isInDoubt_ = true;
    if (action == SQLITE_READ && (is(a, "json_each") || is(a, "json_tree"))) return false;
    return action != SQLITE_PRAGMA && !is(a, "sqlite_sequence") && !is(b, "sqlite_sequence");
  }
  // The transaction, the connection and the mark are not the user's.
  static int authorize(void* object, int action, const char* a, const char* b, const char* schema,
                       const char*) {
    UserSql& self = *static_cast<UserSql*>(object);
    if (self.isTrusted_) return SQLITE_OK;
    if (action == SQLITE_ALTER_TABLE) schema = a;  // DROP COLUMN passes its column there
    if (is(schema, "raft") || (self.isOf14() && !self.isAllowedIn14(action, a, b)))
      return SQLITE_DENY;
    if (action == SQLITE_PRAGMA && is(a, "quick_check")) return SQLITE_OK;  // ALTER TABLE uses it
    for (int each : {SQLITE_TRANSACTION, SQLITE_SAVEPOINT, SQLITE_PRAGMA, SQLITE_ATTACH,
                     SQLITE_DETACH, SQLITE_ANALYZE})
      if (action == each) return SQLITE_DENY;
    if (action == SQLITE_ALTER_TABLE) self.alteredTable_ = b;
    if (action == SQLITE_DROP_TABLE) self.droppedTable_ = a;
    return is(a, "raft_mark") || is(b, "raft_mark") ? SQLITE_DENY : SQLITE_OK;
  }
  // After the largest rowid, SQLite picks random ones.
  static void onRow(void* self, int action, const char*, const char*, sqlite3_int64 rowid) {
    if (action == SQLITE_DELETE || rowid != INT64_MAX) return;
    static_cast<UserSql*>(self)->hasLargestRowid_ = true;
  }
  // A new name of a column can change what an index means.
  int reindex() {
    if (alteredTable_.empty()) return SQLITE_OK;
    const std::string table = std::exchange(alteredTable_, {});
    if (sqlite3_table_column_metadata(db_.get(), "main", table.c_str(), {}, {}, {}, {}, {}, {}) !=
        0)
      return SQLITE_OK;  // the table has been renamed
    return sqlite3_exec(db_.get(), withName(R"(REINDEX main."%w")", table).c_str(), {}, {}, {});
  }

  const Sqlite& db_;
  SqlRules rules_;
  unsigned changesBefore_ = totalChanges();
  std::vector<unsigned> changes_;
  std::optional<std::int64_t> orphansBefore_;
  std::string alteredTable_;
  std::string droppedTable_;
  bool isTrusted_ = false;
  bool isInDoubt_ = false;
  bool hasLargestRowid_ = false;
};

}  // namespace raft::sqlite
