// A state machine that keeps its state in SQLite (docs/runtime.md). A command is SQL.
#pragma once
#include <filesystem>
#include <fstream>
#include <mutex>
#include <utility>
#include <vector>

#include <raftlab/machine/mark.h>
#include <raftlab/machine/state_machine.h>

#include "sql_context.h"

class Database {
 public:
  explicit Database(const std::string& path) : path_(path), db_(open(path)) {
    for (const char* ending : {".saving", ".loading"}) std::filesystem::remove(path + ending);
  }

  std::string apply(const raft::Context& context, std::string_view command) {
    if (!db_.isInTransaction()) db_.run("BEGIN");
    db_.run("SAVEPOINT command");
    const Rows rows = execute(context, std::string(command));
    if (rows) uncommitted_.emplace_back(context, command);
    if (db_.isInTransaction()) {
      db_.run(rows ? "RELEASE command" : "ROLLBACK TO command; RELEASE command");
    } else {  // such as INSERT OR ROLLBACK has undone the earlier commands, too
      db_.run("BEGIN");
      for (const auto& [itsContext, sql] : uncommitted_) execute(itsContext, sql).value();
    }
    return rows ? *rows : "error: " + rows.error();
  }
  std::string query(const std::string& sql) const {
    const Rows rows = runForUser(freeze().view, sql);
    return rows ? *rows : "error: " + rows.error();
  }

  bool hasData() const {
    return !db_.run("SELECT 1 FROM sqlite_master WHERE name != 'raft_mark'").empty();
  }
  raft::Mark storedMark() const { return raft::Mark::fromBytes(db_.run(selectMark)); }
  void commit(const raft::Mark& mark) {
    db_.run("UPDATE raft_mark SET bytes = '" + mark.bytes() + "'");
    if (db_.isInTransaction()) db_.run("COMMIT");
    uncommitted_.clear();
  }
  void sync(const raft::Mark&) { db_.syncWriteAheadLog(); }

  // A read transaction on a connection of its own. No later commit or load() changes what it sees.
  struct Frozen {
    void save(raft::SnapshotSink& sink) const {
      static std::mutex mutex;  // a snapshot and a backup may both want the file
      const std::lock_guard lock(mutex);
      const ScratchFile scratch{copy};
      Sqlite(copy).copyFrom(view);
      std::ifstream file(copy, std::ios::binary);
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
    const ScratchFile scratch{path_ + ".loading"};
    std::ofstream file(scratch.path, std::ios::binary);
    while (source.left() > 0) file << source.read(pieceBytes);
    file.close();
    if (!file) throw std::runtime_error("cannot write " + scratch.path);
    const Sqlite copy(scratch.path);
    copy.run(selectMark);  // refuses the bytes of another class
    if (copy.run("PRAGMA page_size") != db_.run("PRAGMA page_size"))
      db_.run("PRAGMA journal_mode=DELETE; PRAGMA synchronous=FULL");  // a WAL fixes that size
    db_.copyFrom(copy);
    db_ = open(path_);  // the encoding of text may have changed, too
  }

 private:
  using Rows = std::expected<std::string, std::string>;
  static constexpr int pieceBytes = 1 << 16;
  static constexpr const char* selectMark = "SELECT bytes FROM raft_mark";

  struct ScratchFile {
    ~ScratchFile() { std::remove(path.c_str()); }
    std::string path;
  };

  static Sqlite open(const std::string& path) {
    Sqlite db = SqlContext::open(path);
    // No commit syncs: Raft's log has what a power cut takes back.
    db.run("PRAGMA journal_mode=WAL; PRAGMA synchronous=NORMAL");
    db.run("PRAGMA journal_size_limit=8000000; PRAGMA foreign_keys=ON");
    db.run("CREATE TABLE IF NOT EXISTS raft_mark AS SELECT '' AS bytes");
    db.check(sqlite3_drop_modules(db.get(), nullptr));  // virtual tables
    // An index on the string "email" would become corrupt when a column gets that name.
    db.check(sqlite3_db_config(db.get(), SQLITE_DBCONFIG_DQS_DDL, 0, nullptr));
    return db;
  }

  // Whatever would fail the batch's COMMIT, or differ between members, is an error of the command.
  Rows execute(const raft::Context& context, const std::string& sql) {
    const SqlContext world(context);
    sqlite3_set_last_insert_rowid(db_.get(), 0);
    // After the largest rowid, SQLite picks random ones, or reports a full disk.
    bool hasLargestRowid = false;
    const auto watch = [](void* found, int action, const char*, const char*, sqlite3_int64 rowid) {
      if (action != SQLITE_DELETE && rowid == INT64_MAX) *static_cast<bool*>(found) = true;
    };
    sqlite3_update_hook(db_.get(), watch, &hasLargestRowid);
    Rows rows;
    try {
      rows = runForUser(db_, sql);
    } catch (const std::runtime_error&) {
      if (!hasLargestRowid) throw;
    }
    sqlite3_update_hook(db_.get(), nullptr, nullptr);
    if (hasLargestRowid) return std::unexpected("the largest rowid is reserved");
    if (db_.hasDeferredViolation()) return std::unexpected("FOREIGN KEY constraint failed");
    if (!db_.run("SELECT 1 FROM temp.sqlite_master").empty())
      return std::unexpected("a restart would lose a temporary object");
    return rows;
  }
  static Rows runForUser(const Sqlite& db, const std::string& sql) {
    sqlite3_set_authorizer(db.get(), authorize, nullptr);
    const auto end = [](sqlite3* it) { sqlite3_set_authorizer(it, nullptr, nullptr); };
    const std::unique_ptr<sqlite3, decltype(end)> authorized(db.get());
    return db.attempt(sql);
  }
  // The transaction, the connection, the mark and AUTOINCREMENT's counters are not the user's.
  static int authorize(void*, int action, const char* a, const char* b, const char*, const char*) {
    for (int each :
         {SQLITE_TRANSACTION, SQLITE_SAVEPOINT, SQLITE_PRAGMA, SQLITE_ATTACH, SQLITE_ANALYZE})
      if (action == each) return SQLITE_DENY;
    const auto is = [](const char* name, const char* other) {
      return name != nullptr && sqlite3_stricmp(name, other) == 0;
    };
    const bool setsCounter = action == SQLITE_INSERT || (action == SQLITE_UPDATE && is(b, "seq"));
    if (is(a, "sqlite_sequence") && setsCounter) return SQLITE_DENY;
    return is(a, "raft_mark") || is(b, "raft_mark") ? SQLITE_DENY : SQLITE_OK;
  }

  std::string path_;
  Sqlite db_;
  std::vector<std::pair<raft::Context, std::string>> uncommitted_;
};
