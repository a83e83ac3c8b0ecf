// Runs a user's SQL, for database.h. Whatever would fail a later COMMIT, corrupt an index or differ
// between members is an error of that SQL.
#pragma once
#include <array>
#include <cstdint>
#include <utility>

#include "sql_context.h"

class UserSql {
 public:
  using Rows = std::expected<std::string, std::string>;

  // For a new connection.
  static void restrict(const Sqlite& db) {
    std::array<const char*, 3> keptVirtualTables = {"json_each", "json_tree", nullptr};
    db.check(sqlite3_drop_modules(db.get(), keptVirtualTables.data()));
    // In a schema, "email" must name a column, and not pass for a string.
    db.check(sqlite3_db_config(db.get(), SQLITE_DBCONFIG_DQS_DDL, 0, nullptr));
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

  explicit UserSql(const Sqlite& db) : db_(db) {
    sqlite3_set_authorizer(db_.get(), authorize, this);
    sqlite3_update_hook(db_.get(), onRow, this);
    sqlite3_db_config(db_.get(), SQLITE_DBCONFIG_ENABLE_FKEY, 1, nullptr);
  }
  UserSql(const UserSql&) = delete;
  ~UserSql() {
    sqlite3_set_authorizer(db_.get(), nullptr, nullptr);
    sqlite3_update_hook(db_.get(), nullptr, nullptr);
    sqlite3_db_config(db_.get(), SQLITE_DBCONFIG_ENABLE_FKEY, 0, nullptr);  // none binds the mark
  }

  Rows run(const std::string& sql) {
    return db_.attempt(sql, [this] { return reindex(); });
  }
  // After an error, the caller must roll back.
  Rows execute(const raft::Context& context, const std::string& sql) {
    const SqlContext current(context);
    sqlite3_set_last_insert_rowid(db_.get(), 0);
    Rows rows = run(sql);
    if (hasLargestRowid_) return std::unexpected("the largest rowid is reserved");
    if (db_.hasDeferredViolation()) return std::unexpected("FOREIGN KEY constraint failed");
    if (!db_.run("SELECT 1 FROM temp.sqlite_master").empty())
      return std::unexpected("a restart would lose a temporary object");
    return rows;
  }

 private:
  // The transaction, the connection and the mark are not the user's.
  static int authorize(void* self, int action, const char* a, const char* b, const char*,
                       const char*) {
    const auto is = [](const char* name, const char* other) {
      return name != nullptr && sqlite3_stricmp(name, other) == 0;
    };
    if (action == SQLITE_PRAGMA && is(a, "quick_check")) return SQLITE_OK;  // ALTER TABLE uses it
    for (int each :
         {SQLITE_TRANSACTION, SQLITE_SAVEPOINT, SQLITE_PRAGMA, SQLITE_ATTACH, SQLITE_ANALYZE})
      if (action == each) return SQLITE_DENY;
    if (action == SQLITE_ALTER_TABLE) static_cast<UserSql*>(self)->alteredTable_ = b;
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
    const std::unique_ptr<char, void (*)(void*)> sql(
        sqlite3_mprintf(R"(REINDEX main."%w")", table.c_str()), sqlite3_free);
    return sql ? sqlite3_exec(db_.get(), sql.get(), nullptr, nullptr, nullptr) : SQLITE_NOMEM;
  }

  const Sqlite& db_;
  std::string alteredTable_;
  bool hasLargestRowid_ = false;
};
