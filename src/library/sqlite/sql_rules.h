// Which rules a command runs under.
//
// Releases 0.14.0 and 0.15.0 both call their rules version 1, so a log does not tell them apart.
// A note beside the database names the release. It is empty if neither has used the directory.
#pragma once
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>

namespace raft::sqlite {

enum class SqlRules : std::uint8_t {
  Release14,  // no foreign keys, time, randomness or AUTOINCREMENT
  Release15,  // DROP TABLE deletes child rows
  Version2,
};

struct ReleaseNote {
  explicit ReleaseNote(const std::string& database) : path(database + ".release") {}

  // Call it before the runtime opens the directory, which leaves the same traces as 0.15.0: a file
  // `lock`, and snapshots that are too small to hold a database.
  void writeIfInherited(const std::filesystem::path& directory) const {
    if (std::filesystem::exists(path) || !exists(directory / "member")) return;
    bool isOf15 = exists(directory / "lock");
    for (const auto& file : std::filesystem::directory_iterator(directory)) {
      if (file.path().filename().string().starts_with("snapshot-") && !file.path().has_extension())
        isOf15 = isOf15 || file.file_size() < 1024;
    }
    append(isOf15 ? "0.15.0\n" : "unknown\n");
  }
  void append(std::string_view text) const {
    if (!(std::ofstream(path, std::ios::app) << text << std::flush))
      throw std::runtime_error("cannot write " + path);
  }
  std::string release() const {
    std::string word;
    std::ifstream(path) >> word;
    return word;
  }
  // A comment with which a command of version 1 names its own rules.
  static std::string label(const std::string& release) { return "/*raftlab " + release + "*/"; }

  // For a command of version 1. Nothing if its release is unknown.
  std::optional<SqlRules> rulesOf(std::string_view command) const {
    for (const std::string& text : {std::string(command), label(release())}) {
      if (text.starts_with(label("0.14.0"))) return SqlRules::Release14;
      if (text.starts_with(label("0.15.0"))) return SqlRules::Release15;
    }
    return std::nullopt;
  }
  std::string advice() const {
    return "write the release that the cluster ran before, 0.14.0 or 0.15.0, into " + path;
  }

  std::string path;
};

}  // namespace raft::sqlite
