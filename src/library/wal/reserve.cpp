#include "wal/reserve.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "wal/limits.h"

namespace raft::wal {

class ReservedFolder::WrittenFile final : public File {
 public:
  WrittenFile(ReservedFolder& view, std::unique_ptr<File> file)
      : view_(view), file_(std::move(file)) {}
  WrittenFile(const WrittenFile&) = delete;
  WrittenFile& operator=(const WrittenFile&) = delete;
  ~WrittenFile() override {
    file_.reset();  // a removed file keeps its room while it is open
    if (taken_ == 0 || view_.use_ == Use::Log) return;
    std::ignore = view_.folder_.resizeReserve([&](std::uint64_t size) { return size + taken_; });
  }

  Result<> write(std::uint64_t offset, std::string_view bytes) override {
    while (true) {
      Result<> written = file_->write(offset, bytes);
      if (written) return written;
      std::uint64_t taken = view_.makeRoom(written.error(), bytes.size(), wasSynced_);
      if (taken == 0) taken = borrowFromLog(written.error(), offset + bytes.size());
      if (taken == 0) return written;
      taken_ += taken;
    }
  }
  bool allocate(std::uint64_t from, std::uint64_t to) override { return file_->allocate(from, to); }
  Result<std::string> read(std::uint64_t offset, std::uint64_t size) override {
    return file_->read(offset, size);
  }
  Result<std::uint64_t> size() override { return file_->size(); }
  // A failed sync is never repeated: it may have dropped the bytes.
  Result<> sync() override {
    wasSynced_ = true;
    return file_->sync();
  }

 private:
  // An earlier snapshot may have left only the log's share. A tiny one must fit even then, since
  // nothing else can free the disk.
  std::uint64_t borrowFromLog(const Error& error, std::uint64_t fileBytes) {
    const bool isTiny = view_.use_ == Use::Snapshots && fileBytes <= view_.stepBytes_;
    if (error.code != Error::Code::DiskFull || !isTiny || taken_ >= view_.stepBytes_) return 0;
    std::uint64_t taken = 0;
    const auto resized = view_.folder_.resizeReserve([&](std::uint64_t size) {
      taken = std::min(view_.stepBytes_ - taken_, size);
      return size - taken;
    });
    return resized ? taken : 0;
  }

  ReservedFolder& view_;
  std::unique_ptr<File> file_;
  std::uint64_t taken_ = 0;
  // A segment gets its checkpoint before its first sync, and its records after that.
  bool wasSynced_ = false;
};

bool ReservedFolder::takeWasFull() { return std::exchange(wasFull_, false); }

Result<std::unique_ptr<File>> ReservedFolder::create(const std::string& name) {
  Result<std::unique_ptr<File>> file = folder_.create(name);
  // The steps grow, since no amount helps if the disk lacks inodes.
  for (std::uint64_t bytes = 0; !file && makeRoom(file.error(), bytes) != 0;
       bytes += bytes + stepBytes_)
    file = folder_.create(name);
  if (!file) return file;
  return std::make_unique<WrittenFile>(*this, std::move(*file));
}

Result<> ReservedFolder::rename(const std::string& from, const std::string& to) {
  Result<> renamed = folder_.rename(from, to);
  while (!renamed && makeRoom(renamed.error(), 0) != 0) renamed = folder_.rename(from, to);
  return renamed;
}

// Returns how much it has taken from the reserve.
std::uint64_t ReservedFolder::makeRoom(const Error& error, std::uint64_t bytes, bool isRecord) {
  if (error.code != Error::Code::DiskFull || stepBytes_ == 0) return 0;
  const std::uint64_t wanted = bytes + stepBytes_;
  if (use_ == Use::Log) {
    wasFull_ = true;
    if (isRecord && allowance_ == 0) return 0;
    if (isRecord) allowance_ -= std::min(allowance_, wanted);
  }
  // Records leave a step for a tiny snapshot, and one for the checkpoint after it.
  const std::uint64_t keptByLog = isRecord ? 2 : 0;
  const std::uint64_t kept = (use_ == Use::Log ? keptByLog : reserveStepsForLog) * stepBytes_;
  std::uint64_t taken = 0;
  const Result<std::uint64_t> resized = folder_.resizeReserve([&](std::uint64_t size) {
    taken = std::min(wanted, size - std::min(size, kept));
    return size - taken;
  });
  return resized ? taken : 0;
}

}  // namespace raft::wal
