// A state machine that keeps its state in SQLite (docs/runtime.md). A command is SQL.
#pragma once
#include <filesystem>
#include <fstream>
#include <mutex>
#include <vector>

#include <raftlab/machine/mark.h>
#include <raftlab/machine/state_machine.h>

#include "sqlite.h"

class Database {
 public:
  explicit Database(const std::string& path) : path_(path), db_(path) {
    // No commit syncs: Raft's log has what a power cut takes back.
    db_.run("PRAGMA journal_mode=WAL; PRAGMA synchronous=NORMAL");
    db_.run("PRAGMA journal_size_limit=8000000");
    db_.run("CREATE TABLE IF NOT EXISTS raft_mark AS SELECT '' AS bytes");
    db_.check(sqlite3_drop_modules(db_.get(), nullptr));  // virtual tables
    for (const char* name :
         {"random", "randomblob", "changes", "total_changes", "last_insert_rowid", "date", "time",
          "datetime", "julianday", "strftime", "unixepoch", "timediff", "current_date",
          "current_time", "current_timestamp", "sqlite_version", "fts3_tokenizer"}) {
      for (int n : {-1, 1, 2})  // an extension's function of n arguments would win over -1
        db_.check(sqlite3_create_function(db_.get(), name, n, SQLITE_UTF8, {}, refuse, {}, {}));
    }
  }

  std::string apply(std::string_view command) {
    if (!db_.isInTransaction()) db_.run("BEGIN");
    db_.run("SAVEPOINT command");
    auto rows = runForUser(db_, std::string(command));
    if (!db_.run("SELECT 1 FROM temp.sqlite_master").empty())
      rows = std::unexpected("a restart would lose a temporary object");
    if (rows) uncommitted_.emplace_back(command);
    if (db_.isInTransaction()) {
      db_.run(rows ? "RELEASE command" : "ROLLBACK TO command; RELEASE command");
    } else {  // such as INSERT OR ROLLBACK has undone the earlier commands, too
      db_.run("BEGIN");
      for (const std::string& each : uncommitted_) db_.run(each);
    }
    return rows ? *rows : "error: " + rows.error();
  }
  std::string query(const std::string& sql) const {
    const auto rows = runForUser(freeze().view, sql);
    return rows ? *rows : "error: " + rows.error();
  }

  raft::Mark storedMark() const { return raft::Mark::fromBytes(db_.run(selectMark)); }
  void commit(const raft::Mark& mark) {
    db_.run("UPDATE raft_mark SET bytes = '" + mark.bytes() + "'");
    if (db_.isInTransaction()) db_.run("COMMIT");
    uncommitted_.clear();
  }

  // A read transaction on a connection of its own. No later commit or load() changes what it sees.
  struct Frozen {
    void save(raft::SnapshotSink& sink) const {
      static std::mutex mutex;  // a snapshot and a backup may both want the file
      const std::lock_guard lock(mutex);
      std::filesystem::remove(copy);
      Sqlite(copy).copyFrom(view);
      std::ifstream file(copy, std::ios::binary);
      std::filesystem::remove(copy);
      for (std::string piece(pieceBytes, 0); file.read(piece.data(), pieceBytes).gcount() > 0;)
        sink.write({piece.data(), static_cast<std::size_t>(file.gcount())});
      if (file.bad() || !file.eof()) throw std::runtime_error("cannot read " + copy);
    }
    Sqlite view;
    std::string copy;
  };
  Frozen freeze() const {
    Frozen frozen{Sqlite(path_), path_ + ".saving"};
    frozen.view.run(std::string("PRAGMA query_only=ON; BEGIN;") + selectMark);
    return frozen;
  }
  void save(raft::SnapshotSink& sink) const { freeze().save(sink); }

  void load(raft::SnapshotSource& source) {
    const std::string copy = path_ + ".loading";
    std::ofstream file(copy, std::ios::binary);
    while (source.left() > 0) file << source.read(pieceBytes);
    file.close();
    if (!file) throw std::runtime_error("cannot write " + copy);
    Sqlite(copy).run(selectMark);  // refuses the bytes of another class
    db_.copyFrom(Sqlite(copy));
    std::filesystem::remove(copy);
  }

 private:
  static constexpr int pieceBytes = 1 << 16;
  static constexpr const char* selectMark = "SELECT bytes FROM raft_mark";

  static std::expected<std::string, std::string> runForUser(const Sqlite& db,
                                                            const std::string& sql) {
    sqlite3_set_authorizer(db.get(), authorize, nullptr);
    auto rows = db.attempt(sql);
    sqlite3_set_authorizer(db.get(), nullptr, nullptr);
    return rows;
  }
  // The transaction, the connection and the mark are not the user's.
  static int authorize(void*, int action, const char* a, const char* b, const char*, const char*) {
    for (int each :
         {SQLITE_TRANSACTION, SQLITE_SAVEPOINT, SQLITE_PRAGMA, SQLITE_ATTACH, SQLITE_ANALYZE})
      if (action == each) return SQLITE_DENY;
    // An exhausted AUTOINCREMENT gives SQLITE_FULL, which would stop all members for good.
    for (const char* table : {"raft_mark", "sqlite_sequence"})
      for (const char* name : {a, b})
        if (name != nullptr && sqlite3_stricmp(name, table) == 0) return SQLITE_DENY;
    return SQLITE_OK;
  }
  static void refuse(sqlite3_context* call, int, sqlite3_value**) {
    sqlite3_result_error(call, "a function may differ between members; pass its value", -1);
  }

  std::string path_;
  Sqlite db_;
  std::vector<std::string> uncommitted_;
};
