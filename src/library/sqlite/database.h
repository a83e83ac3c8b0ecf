// A replicated SQLite database. docs/database.md is its manual.
#pragma once
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "runtime/replica.h"
#include "sqlite/store.h"

namespace raft::sqlite {

// Returns the value as SQL, for execute(). No text can end that literal.
std::string literal(const Value& value);

// One member, with its copy of the database in the file `state.db` of Options::data. It is
// thread-safe. A mistake in the SQL fails a call as NotDone, with the code BadSql.
class Database {
 public:
  // As those of a Replica.
  static Result<Database> open(const Options& options);
  static Result<> restore(const Options& options, const std::string& path);
  static Result<> recover(const std::string& folder, const RecoverOptions& options = {});

  // Replicates the statements as one transaction. Returns their rows as text, such as "1|a 2|b".
  Result<std::string> execute(const std::string& sql, TimeLimit timeout = {});
  // The same, but all calls with this ID run the statements once.
  Result<std::string> execute(const RequestId& id, const std::string& sql, TimeLimit timeout = {});
  // Runs one statement as a linearizable read, on the caller's thread. The event loop only opens
  // its connection.
  Result<Rows> query(const std::string& sql, const std::vector<Value>& parameters = {},
                     TimeLimit timeout = {}) const;

  // For the status, backups and changes of members.
  Replica<Store>& replica() { return replica_; }

 private:
  Database(Replica<Store> replica, ReleaseNote note)
      : replica_(std::move(replica)), note_(std::move(note)) {}
  Result<std::string> labelOfRules(TimeLimit timeout) const;
  Result<std::string> propose(const RequestId* id, const std::string& sql, TimeLimit timeout);

  Replica<Store> replica_;
  ReleaseNote note_;
};

}  // namespace raft::sqlite
