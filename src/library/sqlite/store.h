// A state machine that keeps its state in SQLite (docs/database.md). A command is SQL.
// Programs use it through database.h.
#pragma once
#include <filesystem>
#include <fstream>
#include <mutex>
#include <span>
#include <tuple>
#include <utility>
#include <vector>

#include "machine/mark.h"
#include "machine/state_machine.h"
#include "sqlite/user_sql.h"

namespace raft::sqlite {

class Store {
 public:
  static constexpr std::uint32_t machineVersion = 2;
  static constexpr bool savesVary = true;  // the file has this member's mark, and free pages

  explicit Store(const std::string& path) : path_(path), note_(path), db_(open(path)) {
    note_.append("");
    for (const char* ending : {".saving", ".loading"}) std::filesystem::remove(path + ending);
  }

  std::string apply(const Context& context, std::string_view command) {
    db_.requireFiles();
    const std::string sql(command);
    const SqlRules rules = context.version < 2 ? oldRules(context, sql) : SqlRules::Version2;
    const UserSql::Reply rows = begin(context, sql, rules).rows;
    if (rows) {
      uncommitted_.emplace_back(context, sql, rules);
      db_.run("RELEASE command");
    } else {
      undo();
    }
    return rows ? *rows : "error: " + rows.error();
  }

  bool hasData() const {
    if (storedMark() == Mark()) UserSql::requireReplicable(db_);
    return !db_.run("SELECT 1 FROM sqlite_master WHERE name != 'raft_mark'").empty();
  }
  Mark storedMark() const { return Mark::fromBytes(db_.run(selectMark)); }
  void commit(const Mark& mark) {
    db_.run("UPDATE raft_mark SET bytes = '" + mark.bytes() + "'");
    if (db_.isInTransaction()) db_.run("COMMIT");
    uncommitted_.clear();
  }
  void sync(const Mark&) {
    db_.syncFiles();
    db_.requireFiles();
  }

  // A read transaction on a connection of its own. No later commit or load() changes what it sees.
  struct Frozen {
    // Returns a mistake in the SQL. A failure of disk or memory throws.
    std::expected<Rows, std::string> select(const std::string& sql,
                                            std::span<const Value> parameters) const {
      const UserSql guard(view);
      return view.select(sql, parameters);
    }
    void save(SnapshotSink& sink) const {
      static std::mutex mutex;  // a snapshot and a backup may both want the file
      const std::lock_guard lock(mutex);
      const ScratchFile scratch{copy};
      requireRoom(std::stoull(view.run("PRAGMA page_count")) *
                  std::stoull(view.run("PRAGMA page_size")));
      Sqlite(copy).copyFrom(view);
      std::ifstream file(copy, std::ios::binary);
      for (std::string piece(pieceBytes, 0); file.read(piece.data(), pieceBytes).gcount() > 0;) {
        requireRoom(pieceBytes);  // the sink may write to this disk
        sink.write({piece.data(), static_cast<std::size_t>(file.gcount())});
      }
      if (file.bad() || !file.eof()) throw std::runtime_error("cannot read " + copy);
    }
    // A save may fail, but a commit must not find the disk full.
    void requireRoom(std::uint64_t bytes) const {
      const std::filesystem::path directory = std::filesystem::absolute(copy).parent_path();
      if (std::filesystem::space(directory).available >= bytes + spareBytes) return;
      throw std::runtime_error(directory.string() + " has no room for a copy of the database");
    }
    Sqlite view;
    std::string copy;
  };
  Frozen freeze() const {
    db_.requireFiles();
    Frozen frozen{Sqlite(path_), path_ + ".saving"};
    frozen.view.skipCheckpointAtClose();
    frozen.view.run(std::string("PRAGMA query_only=ON; BEGIN;") + selectMark);
    db_.requireFiles();  // so the view has opened the same files
    return frozen;
  }
  void save(SnapshotSink& sink) const { freeze().save(sink); }

  void load(SnapshotSource& source) {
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
  static constexpr int pieceBytes = 1 << 16;
  static constexpr std::uint64_t spareBytes = 32 << 20;
  static constexpr const char* selectMark = "SELECT bytes FROM raft_mark";

  struct ScratchFile {
    ~ScratchFile() { static_cast<void>(std::remove(path.c_str())); }
    std::string path;
  };

  struct Outcome {
    UserSql::Reply rows;
    std::vector<unsigned> changes;
    bool isInDoubt = false;
  };
  // Runs a command in a savepoint, which the caller must release or undo().
  Outcome begin(const Context& context, const std::string& sql, SqlRules rules) {
    if (!db_.isInTransaction()) db_.run("BEGIN");
    db_.run("SAVEPOINT command");
    UserSql user(db_, rules);
    return {user.execute(context, sql), user.changes(), user.isInDoubt()};
  }
  void undo() {
    if (db_.isInTransaction()) {
      db_.run("ROLLBACK TO command; RELEASE command");
    } else {  // such as INSERT OR ROLLBACK has undone the earlier commands, too
      db_.run("BEGIN");
      for (const auto& [context, sql, rules] : uncommitted_)
        UserSql(db_, rules).execute(context, sql).value();
    }
  }
  // A command of an unknown release runs only if both releases agree on it.
  SqlRules oldRules(const Context& context, const std::string& sql) {
    const std::optional<SqlRules> known = note_.rulesOf(sql);
    if (known == SqlRules::Release15) return SqlRules::Release15;
    const Outcome of14 = begin(context, sql, SqlRules::Release14);
    undo();
    const bool isInDoubt = of14.rows && of14.isInDoubt;
    if (known && !isInDoubt) return *known;
    if (known) throw std::runtime_error("only 0.14.0 can run this command; replace this member");
    const Outcome of15 = begin(context, sql, SqlRules::Release15);
    undo();
    const bool isSame = of14.rows == of15.rows && of14.changes == of15.changes && !isInDoubt;
    if (isSame || (!of14.rows && !of15.rows)) return SqlRules::Release15;
    throw std::runtime_error("releases differ on this command; " + note_.advice() +
                             ", and restart");
  }

  static Sqlite open(const std::string& path) {
    Sqlite db = SqlContext::open(path);
    db.takeOverCheckpoints();
    // No commit syncs: Raft's log has what a power cut takes back.
    db.run("PRAGMA journal_mode=WAL; PRAGMA synchronous=NORMAL");
    db.run("PRAGMA journal_size_limit=8000000");
    db.run("CREATE TABLE IF NOT EXISTS raft_mark AS SELECT '' AS bytes");
    UserSql::restrict(db);
    return db;
  }

  std::string path_;
  ReleaseNote note_;
  Sqlite db_;
  std::vector<std::tuple<Context, std::string, SqlRules>> uncommitted_;
};

}  // namespace raft::sqlite
