// A view of a folder for code that only looks at it.
#pragma once
#include <expected>
#include <memory>
#include <string>
#include <vector>

#include "wal/folder.h"

namespace raft::node {

// Refuses all changes, and skips syncs, which a read-only disk may refuse.
class ReadOnlyFolder : public wal::Folder {
 public:
  explicit ReadOnlyFolder(wal::Folder& folder) : folder_(folder) {}

  wal::Result<std::vector<std::string>> list() override { return folder_.list(); }
  wal::Result<std::unique_ptr<wal::File>> openToRead(const std::string& name) override {
    return folder_.openToRead(name);
  }
  wal::Result<std::unique_ptr<wal::File>> create(const std::string&) override { return refusal(); }
  wal::Result<> rename(const std::string&, const std::string&) override { return refusal(); }
  wal::Result<> remove(const std::string&) override { return refusal(); }
  wal::Result<> sync() override { return {}; }
  std::string pathOf(const std::string& name) const override { return folder_.pathOf(name); }

 protected:
  wal::Folder& viewed() const { return folder_; }

 private:
  static std::unexpected<const char*> refusal() {
    return std::unexpected<const char*>("An inspection changes nothing.");
  }

  wal::Folder& folder_;
};

}  // namespace raft::node
