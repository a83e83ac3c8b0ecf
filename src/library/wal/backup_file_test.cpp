#include "wal/backup_file.h"

#include <string>

#include <gtest/gtest.h>

#include "wal/memory_folder_test_support.h"

namespace raft::wal::backup_file_test {

TEST(Backup, IsRecognizedDespiteOneWrongByteOrACut) {
  std::string backup;
  BackupEncoder({.blockBytes = 4, .size = 1}, [&](const std::string& piece) {
    backup += piece;
  }).write("x");
  MemoryFolder folder;
  const auto isRecognized = [&](const std::string& bytes) {
    folder.put("file", bytes);
    return isBackup(folder, "file").value();
  };
  EXPECT_TRUE(isRecognized(backup));
  EXPECT_TRUE(isRecognized("?" + backup.substr(1)));
  EXPECT_FALSE(isRecognized("??" + backup.substr(2)));
  EXPECT_TRUE(isRecognized(backup.substr(0, 3)));
  EXPECT_FALSE(isRecognized("?" + backup.substr(1, 2)));
  EXPECT_FALSE(isRecognized(""));
  EXPECT_FALSE(isBackup(folder, "missing").has_value());
}

}  // namespace raft::wal::backup_file_test
