#include "sqlite/connection.h"

#include <format>
#include <utility>

namespace raft::sqlite {

namespace {

using Statement = std::unique_ptr<sqlite3_stmt, int (*)(sqlite3_stmt*)>;

struct Binder {
  int operator()(std::nullptr_t) const { return sqlite3_bind_null(statement, place); }
  int operator()(std::int64_t it) const { return sqlite3_bind_int64(statement, place, it); }
  int operator()(double it) const { return sqlite3_bind_double(statement, place, it); }
  int operator()(const std::string& it) const {
    return sqlite3_bind_text64(statement, place, it.data(), it.size(), SQLITE_STATIC, SQLITE_UTF8);
  }
  int operator()(const Blob& it) const {  // a null pointer would bind NULL
    return it.empty() ? sqlite3_bind_zeroblob(statement, place, 0)
                      : sqlite3_bind_blob64(statement, place, it.data(), it.size(), SQLITE_STATIC);
  }
  sqlite3_stmt* statement;
  int place;
};

Value valueAt(sqlite3_stmt* row, int column) {
  switch (sqlite3_column_type(row, column)) {
    case SQLITE_INTEGER: return std::int64_t{sqlite3_column_int64(row, column)};
    case SQLITE_FLOAT: return sqlite3_column_double(row, column);
    case SQLITE_TEXT: {
      const unsigned char* text = sqlite3_column_text(row, column);
      return std::string(text, text + sqlite3_column_bytes(row, column));
    }
    case SQLITE_BLOB: {
      const auto* bytes = static_cast<const std::byte*>(sqlite3_column_blob(row, column));
      return Blob(bytes, bytes + sqlite3_column_bytes(row, column));
    }
    default: return nullptr;
  }
}

int readRows(sqlite3_stmt* statement, std::span<const Value> parameters, Rows& rows) {
  for (int place = 0; const Value& each : parameters) {
    if (const int code = std::visit(Binder{statement, ++place}, each); code != SQLITE_OK)
      return code;
  }
  int code = SQLITE_OK;
  while ((code = sqlite3_step(statement)) == SQLITE_ROW) {
    std::vector<Value>& row = rows.emplace_back();
    for (int i = 0; i < sqlite3_column_count(statement); ++i) row.push_back(valueAt(statement, i));
  }
  return code == SQLITE_DONE ? SQLITE_OK : code;
}

}  // namespace

std::expected<Rows, std::string> Sqlite::select(const std::string& sql,
                                                std::span<const Value> parameters) const {
  const char* rest = sql.c_str();
  int code = SQLITE_OK;
  const auto prepareNext = [&] {
    sqlite3_stmt* next = nullptr;
    if (code == SQLITE_OK) code = sqlite3_prepare_v2(get(), rest, -1, &next, &rest);
    return Statement(next, sqlite3_finalize);
  };
  const Statement statement = prepareNext();
  if (prepareNext() ||
      (code == SQLITE_OK && (!statement || sqlite3_stmt_readonly(statement.get()) == 0)))
    return std::unexpected("a query is one statement that only reads");
  const int wanted = sqlite3_bind_parameter_count(statement.get());
  if (code == SQLITE_OK && std::cmp_not_equal(wanted, parameters.size()))
    return std::unexpected(
        std::format("the query has {} parameters, and {} are given", wanted, parameters.size()));
  Rows rows;
  if (code == SQLITE_OK) code = readRows(statement.get(), parameters, rows);
  if (isMistake(code)) return std::unexpected(sqlite3_errmsg(get()));
  check(code);
  return rows;
}

}  // namespace raft::sqlite
