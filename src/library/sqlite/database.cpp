#include "sqlite/database.h"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <format>
#include <limits>
#include <thread>

namespace raft::sqlite {

namespace {

// Its row begins the reply, so no row of the user can pass for an error.
constexpr std::string_view firstStatement = "SELECT 1;";
constexpr std::string_view errorPrefix = "error: ";

std::string fileIn(const std::string& folder) { return folder + "/state.db"; }

std::function<Store()> makerFor(const std::string& folder) {
  return [path = fileIn(folder)] { return Store(path); };
}

template <class Work>
auto caught(const Work& work) -> decltype(work()) {
  try {
    return work();
  } catch (const std::exception& failure) {
    return notDone(Error::Code::Exception, failure.what());
  }
}

Result<> noteRelease(const std::string& folder) {
  return caught([&] {
    ReleaseNote(fileIn(folder)).writeIfInherited(folder);
    return Result<>();
  });
}

auto refusalOfNul() {
  return notDone(Error::Code::BadSql,
                 "the SQL has a NUL character; pass such text through literal()");
}

struct Literal {
  std::string operator()(std::nullptr_t) const { return "NULL"; }
  // Without the parentheses, a minus before a negative number would begin a comment.
  std::string operator()(std::int64_t number) const { return std::format("({})", number); }
  std::string operator()(double number) const {
    if (std::isnan(number)) return "NULL";  // as SQLite stores it
    if (std::isinf(number)) return number < 0 ? "(-9e999)" : "(9e999)";
    // SQLite may round a decimal fraction wrongly, but scales an integer by powers of two exactly.
    constexpr int digits = std::numeric_limits<double>::digits;
    int exponent = 0;
    const auto mantissa =
        static_cast<std::int64_t>(std::ldexp(std::frexp(number, &exponent), digits));
    std::string sql = std::format("(({})*1.0", mantissa);
    exponent -= digits;
    for (int left = std::abs(exponent); left > 0; left -= digits)
      sql +=
          std::format("{}{}", exponent < 0 ? '/' : '*', std::uint64_t{1} << std::min(left, digits));
    return sql + ")";
  }
  // SQL ends at a NUL, and limits the depth of an expression.
  std::string operator()(const std::string& text) const {
    if (text.contains('\0')) {
      std::size_t cut = text.find('\0', text.size() / 2);
      if (cut == std::string::npos) cut = text.rfind('\0');
      return std::format("({}||char(0)||{})", (*this)(text.substr(0, cut)),
                         (*this)(text.substr(cut + 1)));
    }
    std::string sql = "'";
    for (const char each : text) sql.append(each == '\'' ? 2 : 1, each);
    return sql + "'";
  }
  std::string operator()(const Blob& bytes) const {
    std::string sql = "x'";
    for (const std::byte each : bytes)
      std::format_to(std::back_inserter(sql), "{:02x}", std::to_integer<int>(each));
    return sql + "'";
  }
};

}  // namespace

std::string literal(const Value& value) { return std::visit(Literal(), value); }

Result<Database> Database::open(const Options& options) {
  if (Result<> noted = noteRelease(options.data); !noted) return std::unexpected(noted.error());
  Result<Replica<Store>> replica = Replica<Store>::open(options, makerFor(options.data));
  if (!replica) return std::unexpected(replica.error());
  ReleaseNote note(fileIn(options.data));
  // A new member then gets the store, and not the commands of an earlier release.
  if (!note.release().empty()) {
    const Result<Index> saved = replica->snapshot(std::chrono::hours(1));
    if (!saved && options.log) options.log(saved.error().message);
  }
  return Database(std::move(*replica), std::move(note));
}

Result<> Database::restore(const Options& options, const std::string& path) {
  return Replica<Store>::restore(options, path, makerFor(options.data));
}

Result<> Database::recover(const std::string& folder, const RecoverOptions& options) {
  if (Result<> noted = noteRelease(folder); !noted) return noted;
  return Replica<Store>::recover(options, folder, makerFor(folder));
}

Result<std::string> Database::execute(const std::string& sql, TimeLimit timeout) {
  return propose(nullptr, sql, timeout);
}

Result<std::string> Database::execute(const RequestId& id, const std::string& sql,
                                      TimeLimit timeout) {
  return propose(&id, sql, timeout);
}

// Under version 1, a command must name the rules of the members that are not upgraded yet.
Result<std::string> Database::labelOfRules(TimeLimit timeout) const {
  constexpr int maxTries = 100;
  const auto isOld = [](const MemberStatus& it) { return it.knownVersion == MachineVersion{1}; };
  for (int tries = 0; replica_.status().version < 2; ++tries) {
    if (Result<> met = replica_.read([](const Store&) {}, timeout); !met)
      return std::unexpected(met.error());
    const bool isNew =
        note_.release().empty() && std::ranges::none_of(replica_.status().members, isOld);
    std::string label = ReleaseNote::label(isNew ? "0.15.0" : note_.release());
    if (note_.rulesOf(label)) return label;
    if (tries == maxTries)
      return notDone(Error::Code::NeedsUpgrade,
                     "start all members with this program, or " + note_.advice());
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
  return {};
}

// A retry must be the same bytes, also after the version has risen. So one with an ID always has
// the label, which later versions take for a comment.
Result<std::string> Database::propose(const RequestId* id, const std::string& sql,
                                      TimeLimit timeout) {
  if (sql.contains('\0')) return refusalOfNul();
  Result<std::string> label = labelOfRules(timeout);
  if (!label) return label;
  if (id != nullptr) label = ReleaseNote::label("0.15.0");
  std::string command = std::format("{}{}{}", *label, firstStatement, sql);
  Result<std::string> reply = id != nullptr ? replica_.propose(*id, std::move(command), timeout)
                                            : replica_.propose(std::move(command), timeout);
  if (!reply) return reply;
  if (reply->starts_with(errorPrefix))
    return notDone(Error::Code::BadSql, reply->substr(errorPrefix.size()));
  return reply->erase(0, std::string_view("1 ").size());
}

Result<Rows> Database::query(const std::string& sql, const std::vector<Value>& parameters,
                             TimeLimit timeout) const {
  if (sql.contains('\0')) return refusalOfNul();
  const auto view = replica_.view(timeout);
  if (!view) return std::unexpected(view.error());
  return caught([&]() -> Result<Rows> {
    std::expected<Rows, std::string> rows = (*view)->select(sql, parameters);
    if (!rows) return notDone(Error::Code::BadSql, std::move(rows.error()));
    return std::move(*rows);
  });
}

}  // namespace raft::sqlite
