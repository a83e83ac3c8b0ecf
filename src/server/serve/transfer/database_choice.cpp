#include "serve/transfer/database_choice.h"

#include <algorithm>
#include <format>
#include <ranges>

#include "text/text.h"

namespace raft::serve::transfer {
namespace {

Result<> addToChoice(std::string_view word, DatabaseChoice& choice) {
  const std::size_t colon = word.find(':');
  const auto from = text::parseCount(word.substr(0, colon));
  const auto to = colon == std::string_view::npos ? from : text::parseCount(word.substr(colon + 1));
  if (!from || !to || std::max(*from, *to) >= redis::databaseCount) {
    return notDone(
        std::format("{} names no database: expected numbers from 0 to {}, such as 1 or 1:9",
                    text::quoted(word), redis::databaseCount - 1));
  }
  const auto target = static_cast<redis::DatabaseIndex>(*to);
  if (std::ranges::count(choice | std::views::values, target) == 0 &&
      choice.emplace(static_cast<redis::DatabaseIndex>(*from), target).second)
    return {};
  return notDone(text::quoted(word) +
                 " repeats a database: expected each source and each target once");
}

}  // namespace

Flag databasesFlag(DatabaseChoice& out) {
  const auto set = [&out](const std::string& given) -> Result<> {
    for (const auto part : std::views::split(given, ',')) {
      const std::string_view word = text::trimmed(std::string_view(part.begin(), part.end()));
      if (Result<> added = addToChoice(word, out); !added) return added;
    }
    return {};
  };
  return {"databases", "N[:TO],...", "Write only these databases; 1:9 writes 1 as database 9", set};
}

}  // namespace raft::serve::transfer
