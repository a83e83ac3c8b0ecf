#include "serve/member/backup_streams.h"

#include <atomic>
#include <condition_variable>
#include <mutex>
#include <optional>
#include <stdexcept>
#include <utility>

#include "node/words.h"
#include "redis/protocol/words.h"
#include "runtime/callback_sink.h"
#include "runtime/threads.h"
#include "serve/limits.h"
#include "serve/member/client.h"

namespace raft::serve {
namespace {

using runtime::CallbackSink;

AdminOperation::Write backupError(const std::string& sentence) {
  return [sentence](redis::Reply& reply) { reply.error("ERR " + sentence); };
}

}  // namespace

struct BackupStreams::FrozenStore {
  std::optional<redis::Store::Frozen> state = {};
  wal::BackupHeader header = {.blockBytes = backupBlockBytes};
  const machine::Machine* machine = nullptr;  // for the loop
};

// Only the loop uses it.
struct BackupStreams::Receipt {
  void settle() {
    if (!sent || isHeld) return;
    onSent(*sent);
    sent.reset();
  }

  OnSent onSent;
  std::optional<wal::BackupHeader> sent = {};
  bool isHeld = false;
};

class BackupStreams::Stream {
 public:
  // The thread replies to `first` when it knows the size.
  Stream(FrozenStore frozen, const AdminOperation& first, Post post, OnSent onSent)
      : post_(std::move(post)),
        receipt_(std::make_shared<Receipt>(Receipt{std::move(onSent)})),
        frozen_(std::move(frozen)),
        pending_(first) {
    thread_ = runtime::startThread("raft backup", nullptr, [this] { run(); });
  }
  Stream(const Stream&) = delete;
  ~Stream() {
    cancel();
    thread_.join();
  }

  void next(const AdminOperation& operation) {
    std::unique_lock lock(mutex_);
    if (const AdminOperation::Write last = finalReply_) {
      lock.unlock();
      return operation.finish(last);
    }
    pending_.emplace(operation);
    changed_.notify_one();
  }

  void setHeld(bool isHeld) {
    receipt_->isHeld = isHeld;
    receipt_->settle();
  }

  void cancel() {
    const std::lock_guard lock(mutex_);
    isCancelled_ = true;
    changed_.notify_one();
  }

  // Whether the thread has freed the frozen store.
  bool hasEnded() const { return hasEnded_; }

 private:
  void run() {
    AdminOperation::Write finalReply = [](redis::Reply& reply) { reply.null(); };
    bool isCorrupt = false;
    try {
      isCorrupt = frozen_.state && !send(*frozen_.state);
      if (isCorrupt) finalReply = backupError(node::corruptState().message);
    } catch (const std::exception& exception) {
      finalReply =
          backupError(std::string("The backup has ended early: ") + exception.what() + ".");
    }
    frozen_.state.reset();  // here, since it may take long
    const std::lock_guard lock(mutex_);
    hasEnded_ = true;
    finalReply_ = finalReply;
    if (pending_) replyToPending(finalReply);
    if (isCorrupt) post_([machine = frozen_.machine] { machine->isCorrupt = true; });
  }

  // A first pass counts the bytes, since the header has their number.
  // Returns false if the state is corrupt.
  bool send(const redis::Store::Frozen& state) {
    wal::BackupHeader& header = frozen_.header;
    CallbackSink counter([&](std::string_view bytes) {
      if (isCancelled_) throw std::runtime_error("it was abandoned");
      header.size += bytes.size();
    });
    counter.version = header.version;
    state.save(counter);
    if (counter.isCorrupt) return false;
    const auto size = static_cast<std::int64_t>(header.fileBytes());
    replyToNextRequest([size](redis::Reply& reply) { reply.integer(size); });
    if (!sendPieces(state, header)) return false;
    post_([receipt = receipt_, header] {
      receipt->sent = header;
      receipt->settle();
    });
    return true;
  }

  // The last byte waits for the verdict, so that a corrupt state never makes a whole file.
  bool sendPieces(const redis::Store::Frozen& state, const wal::BackupHeader& header) {
    wal::BackupEncoder encoder(header, [this](std::string bytes) {
      replyToNextRequest([piece = std::move(bytes)](redis::Reply& reply) { reply.bulk(piece); });
    });
    std::string last;
    CallbackSink sink([&](std::string_view bytes) {
      if (bytes.empty()) return;
      encoder.write(last);
      encoder.write(bytes.substr(0, bytes.size() - 1));
      last = bytes.back();
    });
    sink.version = header.version;
    state.save(sink);
    if (!sink.isCorrupt) encoder.write(last);
    return !sink.isCorrupt;
  }

  // Throws to cancel, since only an exception can end save() early.
  void replyToNextRequest(AdminOperation::Write write) {
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, backupIdleTimeout, [this] { return pending_ || isCancelled_; });
    if (isCancelled_ || !pending_) throw std::runtime_error("nobody has asked for its next chunk");
    replyToPending(std::move(write));
  }

  // Requires the lock.
  void replyToPending(AdminOperation::Write write) {
    if (pending_) post_([finish = pending_->finish, write = std::move(write)] { finish(write); });
    pending_.reset();
  }

  const Post post_;
  const std::shared_ptr<Receipt> receipt_;
  FrozenStore frozen_;  // only the thread uses it
  std::mutex mutex_;
  std::condition_variable changed_;
  std::optional<AdminOperation> pending_;
  AdminOperation::Write finalReply_;  // the reply to each request after the thread has ended
  std::atomic<bool> isCancelled_ = false;
  std::atomic<bool> hasEnded_ = false;
  runtime::Thread thread_;
};

BackupStreams::BackupStreams(Post post, OnSent onSent)
    : post_(std::move(post)), onSent_(std::move(onSent)) {}
BackupStreams::~BackupStreams() = default;

void BackupStreams::execute(const AdminOperation& operation) {
  const std::vector<std::string>& words = operation.words;
  if (words.size() == 2) return begin(operation);
  const auto is = [&](std::string_view verb) { return redis::equalsIgnoreCase(words[2], verb); };
  if (words.size() > 3 || !(is("next") || is("hold") || is("saved"))) {
    return operation.finish([](redis::Reply& reply) { reply.error(redis::syntaxError); });
  }
  const auto found = byClient_.find(operation.client);
  if (found == byClient_.end())
    return operation.finish(backupError("This connection has no backup. Send RAFT BACKUP first."));
  if (is("next")) return found->second->next(operation);
  found->second->setHeld(is("hold"));
  operation.finish([](redis::Reply& reply) { reply.ok(); });
}

void BackupStreams::cancel(std::uint64_t client) {
  if (const auto own = byClient_.extract(client)) own.mapped()->cancel();
}

// The read makes the backup linearizable.
void BackupStreams::begin(const AdminOperation& operation) {
  cancel(operation.client);
  const auto frozen = std::make_shared<FrozenStore>();
  const auto freeze = [frozen](const machine::Machine& machine) {
    const redis::Store& store = storeOf(machine);
    frozen->machine = &machine;
    frozen->state = store.freeze();
    frozen->header.keys = store.data().keyCount();
    frozen->header.version = machine.version.value;
    frozen->header.milliseconds = static_cast<std::uint64_t>(wallClockMillis());
  };
  const auto done = [this, frozen, operation](const Result<>& read) {
    if (!read) return operation.fail(read.error());
    std::erase_if(running_, [](const auto& stream) { return stream->hasEnded(); });
    if (running_.size() >= maxBackups) {
      return operation.finish(backupError("This member sends " + std::to_string(maxBackups) +
                                          " backups already. Try later, or at another member."));
    }
    frozen->header.cluster = operation.member.status().cluster;
    try {
      running_.push_back(std::make_shared<Stream>(std::move(*frozen), operation, post_, onSent_));
      byClient_[operation.client] = running_.back();
    } catch (const std::system_error& error) {
      operation.finish(
          backupError(std::string("Cannot start a thread for the backup: ") + error.what() + "."));
    }
  };
  operation.member.readForBackup(freeze, done, {});
}

}  // namespace raft::serve
