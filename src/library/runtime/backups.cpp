#include "runtime/backups.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <format>
#include <system_error>
#include <utility>

#include "node/words.h"
#include "runtime/backup_path.h"
#include "runtime/callback_sink.h"
#include "runtime/limits.h"
#include "runtime/system.h"
#include "wal/backup_file.h"
#include "wal/format.h"

namespace raft::runtime {
namespace {

using Frozen = machine::Machine::Frozen;

std::unexpected<Error> noBackup(Error::Code code, const std::string& why) {
  return notDone(code, "No backup was saved. " + why);
}

std::unexpected<Error> noBackup(const wal::Error& error) {
  return noBackup(node::codeOf(error), error.message);
}

Frozen freezeOrCopy(machine::Machine& machine) {
  if (Frozen frozen = machine.freeze()) return frozen;
  std::string copy;
  CallbackSink sink([&](std::string_view bytes) { copy += bytes; });
  machine.save(sink);
  if (machine.comparesSaves() && !sink.isCorrupt && copy.size() <= machine::maxTriedBytes)
    machine.tryLoad(copy);
  return [copy = std::move(copy), isCorrupt = sink.isCorrupt](SnapshotSink& to) {
    to.write(copy);
    to.isCorrupt = isCorrupt;
  };
}

wal::Result<> verifyBackupFile(wal::Folder& folder, const std::string& name) {
  const wal::Result<wal::BackupFile> backup = wal::openBackup(folder, name);
  if (!backup) return std::unexpected(backup.error());
  for (std::uint64_t number = 0; number < backup->blocks->blocks(); ++number) {
    const wal::Result<std::string> block = backup->blocks->block(number);
    if (!block) return std::unexpected(block.error());
  }
  return {};
}

}  // namespace

class Backups::Job {
 public:
  Job(std::string path, const wal::BackupHeader& header, Frozen state, Time deadline,
      node::Callback<> done)
      : path_(std::move(path)),
        header_(header),
        state_(std::move(state)),
        deadline_(deadline),
        done_(std::move(done)) {}

  // On the worker. Only this function runs there.
  void run() {
    try {
      if (!isDecided_) result_ = writeFile();
    } catch (...) {
      result_ = noBackup(Error::Code::Exception, exceptionSentence("The state machine's save()"));
    }
    state_ = nullptr;  // here, since it may take long
  }

  Time deadline() const { return done_ ? deadline_ : Time::max(); }

  // Ends the call, unless the worker has begun to rename the file. Returns whether it did.
  bool abandon(Error::Code code, const std::string& why) {
    if (isDecided_.exchange(true)) return false;
    end(noBackup(code, why));
    return true;
  }

  void expire() {
    const std::string why = "Its deadline passed while " + path_ + " was being written.";
    if (abandon(Error::Code::Timeout, why + " Give a large state a longer timeout.")) return;
    end(unknown(Error::Code::Timeout, "The backup may still be saved. " + why));
  }

  // Call these after run().
  bool isCorrupt() const { return !result_ && result_.error().code == Error::Code::CorruptState; }
  void finish() { end(result_); }

 private:
  void end(const Result<>& result) {
    if (done_) std::exchange(done_, nullptr)(result);
  }

  Result<> writeFile() {
    const wal::Result<BackupPath> place = BackupPath::toWrite(path_);
    if (!place) return noBackup(place.error());
    const std::string stem = unfinishedBackupStem();
    const auto file = wal::NewFile::create(*place->folder, stem);
    if (!file) return noBackup(file.error());
    if (Result<> encoded = encodeTo((*file)->file()); !encoded || isDecided_) return encoded;
    wal::Result<> whole = (*file)->file().sync();
    if (whole) whole = verifyBackupFile(*place->folder, stem + std::string(wal::unfinishedSuffix));
    if (!whole) return noBackup(whole.error());
    if (isDecided_.exchange(true)) return {};
    const wal::Result<> published = (*file)->publish(place->name);
    if (published) return {};
    return unknown(node::codeOf(published.error()),
                   "The file has the old backup or the new one. " + published.error().message);
  }

  // A first pass counts the bytes, since the header has their number.
  Result<> encodeTo(wal::File& file) {
    CallbackSink counter([&](std::string_view bytes) { header_.size += bytes.size(); });
    state_(counter);
    if (isDecided_) return {};
    wal::Result<> written;
    std::uint64_t offset = 0;
    wal::BackupEncoder encoder(header_, [&](const std::string& piece) {
      if (written) written = file.write(offset, piece);
      offset += piece.size();
    });
    std::uint64_t size = 0;
    CallbackSink sink([&](std::string_view bytes) {
      size += bytes.size();
      if (written && size <= header_.size && !isDecided_) encoder.write(bytes);
    });
    state_(sink);
    if (counter.isCorrupt || sink.isCorrupt) return noBackup(node::corruptState());
    if (!written) return noBackup(written.error());
    if (size == header_.size) return {};
    return noBackup(
        Error::Code::Other,
        std::format(
            "The object that freeze() returns has saved {} bytes, and then {}. It must not change.",
            header_.size, size));
  }

  const std::string path_;
  wal::BackupHeader header_;
  Frozen state_;
  Result<> result_ = {};
  const Time deadline_;
  node::Callback<> done_;  // null once it has run
  // The first to set it decides: the worker renames the file, or the loop abandons the backup.
  std::atomic<bool> isDecided_ = false;
};

Backups::Backups(const void* owner, std::function<void()> wake)
    : owner_(owner), wake_(std::move(wake)) {}

void Backups::begin(machine::Machine& machine, std::uint64_t cluster, const std::string& path,
                    Time deadline, const node::Callback<>& done) {
  if (jobs_.size() >= maxBackups) {
    return done(
        noBackup(Error::Code::Overloaded,
                 std::format("This member writes {} backups already. Try later.", maxBackups)));
  }
  const auto now =
      std::chrono::floor<std::chrono::milliseconds>(sinceEpochOf<std::chrono::system_clock>());
  const wal::BackupHeader header = {.cluster = cluster,
                                    .milliseconds = static_cast<std::uint64_t>(now.count()),
                                    .blockBytes = backupBlockBytes,
                                    .version = machine.version.value};
  std::shared_ptr<Job> job;
  try {
    job = std::make_shared<Job>(path, header, freezeOrCopy(machine), deadline, done);
  } catch (...) {
    const std::string why = exceptionSentence("The state machine's freeze(), save() or load()");
    return done(noBackup(Error::Code::Exception, why));
  }
  if (const Result<> started = startWorker(); !started) return done(started);
  jobs_.push_back(job);
  const auto then = [this, job, &machine] {
    if (job->isCorrupt()) machine.isCorrupt = true;
    std::erase(jobs_, job);
    job->finish();
  };
  worker_->run(0, std::bind_front(&Job::run, job), then);
}

Result<> Backups::startWorker() {
  if (worker_) return {};
  try {
    auto worker = std::make_unique<Workers>(wake_);
    worker->start(owner_, {"raft backup"});
    worker_ = std::move(worker);
    return {};
  } catch (const std::system_error& error) {
    return noBackup(Error::Code::Overloaded, std::format("{}.", error.what()));
  }
}

void Backups::turn() {
  if (jobs_.empty()) return;
  worker_->finish();
  const Time now = sinceEpochOf<std::chrono::steady_clock>();
  for (const std::shared_ptr<Job>& job : jobs_) {
    if (job->deadline() <= now) job->expire();
  }
}

Time Backups::deadline() const {
  Time first = Time::max();
  for (const std::shared_ptr<Job>& job : jobs_) first = std::min(first, job->deadline());
  return first;
}

void Backups::stop() {
  for (const std::shared_ptr<Job>& job : jobs_) {
    job->abandon(Error::Code::Stopped, node::sentenceOf(node::event::Stopped{}));
  }
  worker_.reset();
  for (const std::shared_ptr<Job>& job : std::exchange(jobs_, {})) job->finish();
}

}  // namespace raft::runtime
