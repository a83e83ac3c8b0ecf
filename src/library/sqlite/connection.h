// A connection to SQLite. It knows nothing of replication.
#pragma once
#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <filesystem>
#include <fstream>
#include <functional>
#include <memory>
#include <span>
#include <stdexcept>
#include <string>
#include <variant>
#include <vector>

#include <sqlite3.h>

namespace raft::sqlite {

using Blob = std::vector<std::byte>;
// NULL, INTEGER, REAL, TEXT or BLOB.
using Value = std::variant<std::nullptr_t, std::int64_t, double, std::string, Blob>;
using Rows = std::vector<std::vector<Value>>;

class Sqlite {
 public:
  explicit Sqlite(const std::string& path, const char* vfs = nullptr) : path_(path) {
    sqlite3* opened = nullptr;
    const int code =
        sqlite3_open_v2(path.c_str(), &opened, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE, vfs);
    db_.reset(opened);
    check(code);
    sqlite3_busy_timeout(get(), 600'000);  // a connection that closes may be writing a checkpoint
  }
  sqlite3* get() const { return db_.get(); }
  bool isInTransaction() const { return sqlite3_get_autocommit(get()) == 0; }
  // Whether a foreign key is violated that only a COMMIT would check.
  bool hasDeferredViolation() const {
    int has = 0, ignored = 0;
    check(sqlite3_db_status(get(), SQLITE_DBSTATUS_DEFERRED_FKS, &has, &ignored, 0));
    return has != 0;
  }
  // SQLite goes on writing to a deleted file, and a new connection would not see that data.
  void requireFiles() const {
    int hasMoved = 0;
    check(sqlite3_file_control(get(), "main", SQLITE_FCNTL_HAS_MOVED, &hasMoved));
    const std::string file = sqlite3_db_filename(get(), "main");
    if (hasMoved == 0 && std::filesystem::exists(file + "-wal")) return;
    throw std::runtime_error(path_ + " or its -wal file has been deleted or replaced");
  }
  void define(const char* name, int arguments,
              void (*function)(sqlite3_context*, int, sqlite3_value**)) const {
    check(sqlite3_create_function(get(), name, arguments, SQLITE_UTF8, {}, function, {}, {}));
  }

  // Gives the rows as "1|a 2|b", or a mistake in the SQL. A failure of disk or memory throws.
  // `afterEach` follows each statement, and returns a code of SQLite. `beforeEach` comes between
  // its compilation and its first step.
  std::expected<std::string, std::string> attempt(
      const std::string& sql, const std::function<int()>& afterEach = {},
      const std::function<void()>& beforeEach = {}) const {
    std::string rows;
    int code = SQLITE_OK;
    errno = 0;
    for (const char* rest = sql.c_str(); code == SQLITE_OK && *rest != 0;) {
      code = runNext(rest, rows, beforeEach);
      if (code == SQLITE_OK && afterEach) code = afterEach();
    }
    if (isMistake(code)) return std::unexpected(sqlite3_errmsg(get()));
    if (code == SQLITE_FULL && errno == 0) return std::unexpected("AUTOINCREMENT has no id left");
    check(code);
    return rows.erase(0, 1);
  }
  // Runs one statement that only reads. Mistakes and failures are as for attempt().
  std::expected<Rows, std::string> select(const std::string& sql,
                                          std::span<const Value> parameters) const;
  std::string run(const std::string& sql) const {
    const auto rows = attempt(sql);
    if (!rows) throw std::runtime_error(path_ + ": " + rows.error());
    return *rows;
  }
  // Replaces this database in one transaction.
  void copyFrom(const Sqlite& other) const {
    sqlite3_backup* copy = sqlite3_backup_init(get(), "main", other.get(), "main");
    const int code = copy != nullptr ? sqlite3_backup_step(copy, -1) : SQLITE_ERROR;
    sqlite3_backup_finish(copy);
    if (code != SQLITE_DONE) check(code);
    if (!std::filesystem::exists(noteOf(get()))) return;
    check(checkpoint(get()));  // the -wal file may have a hole before these pages
    std::filesystem::remove(noteOf(get()));
  }
  // SQLite drops the errors of its own checkpoints, and the kernel reports a failed sync only once.
  // So this connection makes the checkpoints. Such a failure in a COMMIT throws. One at the close
  // leaves a note, with which syncFiles() throws until copyFrom() has written all pages anew.
  void takeOverCheckpoints() {
    sqlite3_wal_hook(get(), afterCommit, nullptr);
    db_.get_deleter() = closeWithCheckpoint;
  }
  // For each other connection to that file.
  void skipCheckpointAtClose() const { check(skipLastCheckpoint(get())); }
  // A checkpoint would not sync the commits that a reader keeps it from copying.
  void syncFiles() const {
    if (std::filesystem::exists(noteOf(get())))
      throw std::runtime_error(path_ + ": a sync failed when it was closed; restart to rewrite it");
    for (int which : {SQLITE_FCNTL_FILE_POINTER, SQLITE_FCNTL_JOURNAL_POINTER}) {
      sqlite3_file* file = nullptr;
      check(sqlite3_file_control(get(), "main", which, static_cast<void*>(&file)));
      const bool isOpen = file != nullptr && file->pMethods != nullptr;
      check(isOpen ? file->pMethods->xSync(file, SQLITE_SYNC_FULL) : SQLITE_MISUSE);
    }
  }
  void check(int code) const {
    if (code != SQLITE_OK) throw std::runtime_error(path_ + ": " + sqlite3_errstr(code));
  }

 private:
  static constexpr int pagesPerCheckpoint = 1000;  // as by default

  static bool isMistake(int code) {
    return code == SQLITE_ERROR || code == SQLITE_CONSTRAINT || code == SQLITE_MISMATCH ||
           code == SQLITE_TOOBIG || code == SQLITE_AUTH;
  }
  static std::string noteOf(sqlite3* db) {
    return std::string(sqlite3_db_filename(db, "main")) + ".sync-failed";
  }
  static int skipLastCheckpoint(sqlite3* db) {
    return sqlite3_db_config(db, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, nullptr);
  }
  // Returns an extended code, and SQLITE_BUSY if a reader has kept pages from being copied.
  static int checkpoint(sqlite3* db) {
    int pages = 0, copied = 0;
    const int code =
        sqlite3_wal_checkpoint_v2(db, "main", SQLITE_CHECKPOINT_PASSIVE, &pages, &copied);
    if (code != SQLITE_OK) return sqlite3_extended_errcode(db);
    return copied == pages ? SQLITE_OK : SQLITE_BUSY;
  }
  // After any other failure, the next checkpoint copies the same pages.
  static int afterCommit(void*, sqlite3* db, const char*, int pages) {
    const bool hasFailed = pages >= pagesPerCheckpoint && checkpoint(db) == SQLITE_IOERR_FSYNC;
    return hasFailed ? SQLITE_IOERR : SQLITE_OK;
  }
  static int closeWithCheckpoint(sqlite3* db) {
    if (sqlite3_get_autocommit(db) == 0) sqlite3_exec(db, "ROLLBACK", nullptr, nullptr, nullptr);
    // A failing disk may have no room for the note, so no sync begins before that is prepared.
    const std::string note = noteOf(db), prepared = note + ".tmp";
    const int code = std::ofstream(prepared) ? checkpoint(db) : SQLITE_FULL;
    std::error_code ignored;
    if (code == SQLITE_IOERR_FSYNC) std::filesystem::rename(prepared, note, ignored);
    std::filesystem::remove(prepared, ignored);
    if (code != SQLITE_OK) skipLastCheckpoint(db);
    return sqlite3_close(db);
  }

  int runNext(const char*& sql, std::string& rows, const std::function<void()>& before) const {
    sqlite3_stmt* statement = nullptr;
    const int code = sqlite3_prepare_v2(get(), sql, -1, &statement, &sql);
    if (statement == nullptr) return code;
    std::unique_ptr<sqlite3_stmt, int (*)(sqlite3_stmt*)> owner(statement, sqlite3_finalize);
    if (before) before();
    while (sqlite3_step(statement) == SQLITE_ROW) {
      for (int i = 0; i < sqlite3_column_count(statement); ++i) {
        const auto* text = reinterpret_cast<const char*>(sqlite3_column_text(statement, i));
        rows.append(i ? "|" : " ").append(text ? text : "");
      }
    }
    return sqlite3_finalize(owner.release());
  }

  std::string path_;
  std::unique_ptr<sqlite3, int (*)(sqlite3*)> db_{nullptr, sqlite3_close};
};

}  // namespace raft::sqlite
