// Gives SQL the time and the randomness of a command's Context.
#pragma once
#include <algorithm>
#include <chrono>
#include <ctime>
#include <string>

#include "machine/state_machine.h"
#include "raft/random.h"
#include "sqlite/connection.h"

namespace raft::sqlite {

// Sets the time and the random numbers of SQL on this thread, while the object exists.
class SqlContext {
 public:
  explicit SqlContext(const Context& context) : time_(context.time), random_{context.seed} {
    current = this;
  }
  SqlContext(const SqlContext&) = delete;
  ~SqlContext() { current = nullptr; }
  // Whether SQL has asked for the time or a random number.
  static bool isUsed() { return current->isUsed_; }

  // Such a connection must run SQL with these functions only within a context.
  static Sqlite open(const std::string& path) {
    static sqlite3_vfs vfs = *sqlite3_vfs_find(nullptr);  // SQLite asks it for the time
    static const int registered = [] {
      vfs.zName = "raft";
      vfs.xCurrentTimeInt64 = now;
      sqlite3_test_control(SQLITE_TESTCTRL_LOCALTIME_FAULT, 2, localTime);
      return sqlite3_vfs_register(&vfs, 0);
    }();
    Sqlite db(path, registered == SQLITE_OK ? vfs.zName : "missing");
    db.define("random", 0, random);
    db.define("randomblob", 1, randomBlob);
    for (const char* name : {"changes", "total_changes", "sqlite_version", "fts3_tokenizer"}) {
      for (int arguments : {0, 1, 2}) db.define(name, arguments, refuse);
    }
    return db;
  }

 private:
  static SqlContext& use() {
    current->isUsed_ = true;
    return *current;
  }
  static int now(sqlite3_vfs*, sqlite3_int64* julianMilliseconds) {
    constexpr sqlite3_int64 at1970 = 210'866'760'000'000;
    *julianMilliseconds = at1970 + (use().time_ / std::chrono::milliseconds(1));
    return SQLITE_OK;
  }
  // Members may be in different time zones. SQLite has no other hook than this one, which serves
  // all connections of the process.
  static int localTime(const void* time, void* parts) {
    const auto convert = current != nullptr ? ::gmtime_r : ::localtime_r;
    return convert(static_cast<const std::time_t*>(time), static_cast<std::tm*>(parts)) == nullptr
               ? 1
               : 0;
  }
  static void random(sqlite3_context* call, int, sqlite3_value**) {
    sqlite3_result_int64(call, static_cast<sqlite3_int64>(use().random_.next()));
  }
  static void randomBlob(sqlite3_context* call, int, sqlite3_value** arguments) {
    const sqlite3_int64 size = std::max<sqlite3_int64>(1, sqlite3_value_int64(arguments[0]));
    if (size > 1 << 24) return sqlite3_result_error_toobig(call);
    std::string bytes(static_cast<std::size_t>(size), 0);
    for (char& byte : bytes) byte = static_cast<char>(use().random_.next());
    sqlite3_result_blob64(call, bytes.data(), bytes.size(), SQLITE_TRANSIENT);
  }
  static void refuse(sqlite3_context* call, int, sqlite3_value**) {
    sqlite3_result_error(call, "a function may differ between members; pass its value", -1);
  }

  static inline thread_local SqlContext* current = nullptr;
  Duration time_;
  Random random_;
  bool isUsed_ = false;
};

}  // namespace raft::sqlite
