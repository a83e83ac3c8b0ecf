// A replicated SQLite database (docs/database.md). It answers each line of its input.
#include <format>
#include <iostream>

#include <raftlab/sqlite/database.h>

using raft::sqlite::Database;

std::string shown(const raft::Error& error) {
  if (error.code == raft::Error::Code::BadSql) return "error: " + error.message;
  return (error.kind == raft::Error::Kind::Unknown ? "unknown: " : "not done: ") + error.message;
}

std::string shown(const raft::sqlite::Rows& rows) {
  std::string text;
  for (const auto& row : rows) {
    for (const raft::sqlite::Value& value : row) {
      text += &value == row.data() ? " " : "|";
      if (const auto* words = std::get_if<std::string>(&value)) text += *words;
      if (const auto* number = std::get_if<std::int64_t>(&value)) text += std::to_string(*number);
      if (const auto* real = std::get_if<double>(&value)) text += std::format("{}", *real);
      if (std::holds_alternative<raft::sqlite::Blob>(value)) text += raft::sqlite::literal(value);
    }
  }
  return text.erase(0, 1);
}

using Answer = std::expected<std::string, raft::Error>;  // empty for a success without rows

Answer answer(Database& database, const std::string& line) {
  const std::chrono::hours patience(1);
  const auto nothing = [](auto...) { return std::string(); };
  if (line == ".snapshot") return database.replica().snapshot(patience).transform(nothing);
  if (line.starts_with(".backup "))
    return database.replica().backup(line.substr(8), patience).transform(nothing);
  if (sqlite3_strnicmp(line.c_str(), "SELECT", 6) != 0) return database.execute(line);
  return database.query(line).transform([](const auto& rows) { return shown(rows); });
}

int main(int argc, char** argv) try {
  const std::string mode = argc > 3 ? argv[3] : "";
  const bool hasPeers = argc > 4 && (mode == "cluster" || mode == "join" || mode == "bootstrap");
  if (!hasPeers && argc != (mode == "restore" ? 5 : mode == "recover" ? 4 : 3)) {
    std::cerr << "usage: database DIR ADDRESS "
                 "[bootstrap|cluster|join ADDRESS... | restore FILE | recover]\n";
    return 2;
  }
  raft::Options options{.data = argv[1], .address = argv[2]};
  if (mode == "bootstrap") options.bootstrap.assign(argv + 4, argv + argc);
  if (mode == "cluster") options.cluster.assign(argv + 4, argv + argc);
  if (mode == "join") options.join.assign(argv + 4, argv + argc);
  options.log = [](const std::string& sentence) { std::cerr << "log: " + sentence + "\n"; };
  raft::Result<> ready;
  if (mode == "restore") ready = Database::restore(options, argv[4]);
  if (mode == "recover") ready = Database::recover(options.data);
  auto database = ready ? Database::open(options) : std::unexpected(ready.error());
  if (!database) {
    std::cerr << "database: " << database.error().message << '\n';
    return 1;
  }
  for (std::string line; std::getline(std::cin, line);) {
    const Answer text = answer(*database, line);
    std::cout << (!text ? shown(text.error()) : text->empty() ? "done" : *text) + "\n";
  }
} catch (const std::exception& error) {
  std::cerr << "database: " << error.what() << '\n';
  return 1;
}
