#include "serve/member/backup_streams.h"

#include <atomic>
#include <condition_variable>
#include <mutex>
#include <optional>
#include <stdexcept>
#include <utility>

#include "redis/protocol/words.h"
#include "runtime/threads.h"
#include "serve/member/client.h"
#include "wal/backup_file.h"

namespace raft::serve {
namespace {

constexpr std::uint64_t backupBlockBytes = std::uint64_t{1} << 20;
// A frozen store keeps the old value of each key that changes, so both are bounded.
constexpr std::size_t mostBackups = 4;
constexpr std::chrono::seconds backupPatience(60);

class SinkOf final : public SnapshotSink {
 public:
  explicit SinkOf(std::function<void(std::string_view)> take) : take_(std::move(take)) {}
  void write(std::string_view bytes) override { take_(bytes); }

 private:
  std::function<void(std::string_view)> take_;
};

Operation::Write backupError(const std::string& sentence) {
  return [sentence](redis::Reply& reply) { reply.error("ERR " + sentence); };
}

}  // namespace

struct BackupStreams::FrozenStore {
  std::optional<redis::Store::Frozen> state = {};
  wal::BackupHeader header = {.blockBytes = backupBlockBytes};
};

class BackupStreams::Stream {
 public:
  // The thread answers `begun` when it knows the size.
  Stream(FrozenStore frozen, const Operation& begun, Post post)
      : post_(std::move(post)), frozen_(std::move(frozen)), waiting_(begun) {
    thread_ = runtime::startThread("raft backup", nullptr, [this] { run(); });
  }
  Stream(const Stream&) = delete;
  ~Stream() {
    abandon();
    thread_.join();
  }

  void next(const Operation& operation) {
    std::unique_lock lock(mutex_);
    if (const Operation::Write last = ending_) {
      lock.unlock();
      return operation.finish(last);
    }
    waiting_.emplace(operation);
    changed_.notify_one();
  }

  void abandon() {
    const std::lock_guard lock(mutex_);
    isAbandoned_ = true;
    changed_.notify_one();
  }

  // Whether the thread has freed the frozen store.
  bool hasEnded() const { return hasEnded_; }

 private:
  void run() {
    Operation::Write ending = [](redis::Reply& reply) { reply.null(); };
    try {
      if (frozen_.state) send(*frozen_.state);
    } catch (const std::exception& exception) {
      ending = backupError(std::string("The backup has ended early: ") + exception.what() + ".");
    }
    frozen_.state.reset();  // here, since it may take long
    const std::lock_guard lock(mutex_);
    hasEnded_ = true;
    ending_ = ending;
    if (waiting_) answer(ending);
  }

  // A first pass counts the bytes, since the header has their number.
  void send(const redis::Store::Frozen& state) {
    wal::BackupHeader& header = frozen_.header;
    SinkOf counter([&](std::string_view bytes) {
      if (isAbandoned_) throw std::runtime_error("it was abandoned");
      header.size += bytes.size();
    });
    state.save(counter);
    const auto size = static_cast<std::int64_t>(header.fileBytes());
    answerWhenAsked([size](redis::Reply& reply) { reply.integer(size); });
    wal::BackupEncoder encoder(header, [this](std::string bytes) {
      answerWhenAsked([piece = std::move(bytes)](redis::Reply& reply) { reply.bulk(piece); });
    });
    SinkOf sink([&](std::string_view bytes) { encoder.write(bytes); });
    state.save(sink);
  }

  // Only an exception can leave save() early.
  void answerWhenAsked(Operation::Write write) {
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, backupPatience, [this] { return waiting_ || isAbandoned_; });
    if (isAbandoned_ || !waiting_) throw std::runtime_error("nobody has asked for its next piece");
    answer(std::move(write));
  }

  // Requires the lock.
  void answer(Operation::Write write) {
    if (waiting_) post_([finish = waiting_->finish, write = std::move(write)] { finish(write); });
    waiting_.reset();
  }

  const Post post_;
  FrozenStore frozen_;  // the thread's alone
  std::mutex mutex_;
  std::condition_variable changed_;
  std::optional<Operation> waiting_;
  Operation::Write ending_;  // the reply from the thread's end on
  std::atomic<bool> isAbandoned_ = false;
  std::atomic<bool> hasEnded_ = false;
  std::thread thread_;
};

BackupStreams::BackupStreams(Post post) : post_(std::move(post)) {}
BackupStreams::~BackupStreams() = default;

void BackupStreams::operate(const Operation& operation) {
  const std::vector<std::string>& words = operation.words;
  if (words.size() == 2) return begin(operation);
  if (words.size() > 3 || !redis::equalsIgnoreCase(words[2], "next")) {
    return operation.finish([](redis::Reply& reply) { reply.error(redis::syntaxError); });
  }
  const auto found = ofClient_.find(operation.client);
  if (found != ofClient_.end()) return found->second->next(operation);
  operation.finish(backupError("This connection has no backup. Send RAFT BACKUP first."));
}

void BackupStreams::abandon(std::uint64_t client) {
  if (const auto own = ofClient_.extract(client)) own.mapped()->abandon();
}

// The read makes the backup linearizable.
void BackupStreams::begin(const Operation& operation) {
  abandon(operation.client);
  const auto frozen = std::make_shared<FrozenStore>();
  const auto freeze = [frozen](const machine::Machine& machine) {
    const redis::Store& store = storeOf(machine);
    frozen->state = store.freeze();
    frozen->header.keys = store.data().keys.size();
    frozen->header.milliseconds = static_cast<std::uint64_t>(clockNow());
  };
  const auto done = [this, frozen, operation](const Result<>& read) {
    if (!read) return operation.fail(read.error());
    std::erase_if(running_, [](const auto& stream) { return stream->hasEnded(); });
    if (running_.size() >= mostBackups) {
      return operation.finish(backupError("This member sends " + std::to_string(mostBackups) +
                                          " backups already. Try later, or at another member."));
    }
    frozen->header.cluster = operation.member.status().cluster;
    try {
      running_.push_back(std::make_shared<Stream>(std::move(*frozen), operation, post_));
      ofClient_[operation.client] = running_.back();
    } catch (const std::system_error& error) {
      operation.finish(backupError(std::string("The backup has no thread: ") + error.what() + "."));
    }
  };
  operation.member.read(freeze, done, {});
}

}  // namespace raft::serve
