// The keys of one SCAN share a pipeline: each round sends the next command for each of them. A key
// that turns out to be large, or that changes its type, is read again afterwards, alone.
#include "serve/transfer/database_reader.h"

#include <algorithm>
#include <format>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "serve/transfer/failure.h"
#include "serve/transfer/limits.h"
#include "serve/transfer/value_reader.h"

namespace raft::serve::transfer {
namespace {

class DatabaseReader {
 public:
  DatabaseReader(Remote& remote, const ServerClock& clock, const RemoteInfo::Database& database,
                 Progress& progress, const KeyHandlers& handlers)
      : remote_(remote),
        clock_(clock),
        database_(database),
        progress_(progress),
        handlers_(handlers),
        hasExpireTime_(remote.knows({"PEXPIRETIME", ""})) {}

  void readAll() {
    std::string cursor = "0";
    do {
      const RespReply page = remote_.call({"SCAN", cursor, "COUNT", std::to_string(keysPerScan)});
      cursor = elementAt(page, 0).text;
      Words keys;
      for (const RespReply& key : elementAt(page, 1).elements) keys.push_back(key.text);
      readTogether(keys, elementsPerPipelinedPage, maxPipelinedValueBytes);
      progress_.advance(keys.size() - retries_.size());
      for (const Retry& retry : std::exchange(retries_, {})) {
        readAlone(retry.key);
        progress_.advance(1);
      }
    } while (cursor != "0");
  }

 private:
  struct Reading {
    std::string key;
    redis::Millis deadline;
    std::unique_ptr<ValueReader> value;
  };
  struct Retry {
    std::string key;
    std::string error;  // the reply that has ended the attempt, if any
  };

  void readAlone(const std::string& key) {
    std::uint64_t pageSize = elementsPerPage;
    for (int attempt = 1;; ++attempt, pageSize /= pageDivisorPerAttempt) {
      readTogether({key}, pageSize, UINT64_MAX);
      const std::vector<Retry> again = std::exchange(retries_, {});
      if (again.empty()) return;
      if (attempt == maxReadAttempts) {
        return handlers_.leaveOut(key, "the server answers \"" + again[0].error + "\"");
      }
    }
  }

  // Adds the keys that it cannot finish to retries_, such as those with more than `maxBytes`.
  void readTogether(const Words& keys, std::uint64_t pageSize, std::uint64_t maxBytes) {
    for (std::vector<Reading> readings = begin(keys, pageSize); !readings.empty();) {
      for (const Reading& reading : readings) {
        const Words& command = reading.value->command();
        command.empty() ? askForDeadline(reading.key) : remote_.send(command);
      }
      for (Reading& reading : readings) {
        if (!goesOn(reading, remote_.receive(), maxBytes)) reading.value.reset();
      }
      std::erase_if(readings, [](const Reading& reading) { return !reading.value; });
      progress_.advance(0);
    }
  }

  std::vector<Reading> begin(const Words& keys, std::uint64_t pageSize) {
    for (const std::string& key : keys) {
      remote_.send({"TYPE", key});
      askForDeadline(key);
    }
    std::vector<Reading> readings;
    for (const std::string& key : keys) {
      const RespReply type = remote_.receive();
      const RespReply expiry = remote_.receive();
      if (isRetried(key, type) || isRetried(key, expiry)) continue;
      const std::optional<redis::Millis> deadline = deadlineIn(expiry);
      if (type.text == "none" || !deadline) continue;
      try {
        const ReadOptions options = {pageSize, database_.hasExpiringFields, &clock_};
        readings.push_back({key, *deadline, ValueReader::of(type.text, key, options)});
      } catch (const UnfitKey& unfit) {
        handlers_.leaveOut(key, unfit.what());
      }
    }
    return readings;
  }

  // Takes the next reply for a key, and returns whether it needs another one.
  bool goesOn(Reading& reading, const RespReply& reply, std::uint64_t maxBytes) {
    if (isRetried(reading.key, reply)) return false;
    ValueReader& value = *reading.value;
    try {
      if (value.command().empty()) {
        if (const auto deadline = deadlineIn(reply)) finish(value, *deadline);
        return false;
      }
      value.take(reply);
      // A key that vanishes between two pages looks like one that ends there. So a last round asks
      // for the deadline again.
      if (value.command().empty() && !value.hasPages()) {
        finish(value, reading.deadline);
        return false;
      }
    } catch (const UnfitKey& unfit) {
      handlers_.leaveOut(reading.key, unfit.what());
      return false;
    }
    if (value.bytes() <= maxBytes) return true;
    retries_.push_back({reading.key, {}});
    return false;
  }

  void finish(ValueReader& value, redis::Millis deadline) {
    redis::ItemPointer item = value.finish();
    if (!item) return;
    redis::Item::setMetadata(item, deadline, 1);
    handlers_.take(std::move(item));
  }

  // An error that concerns one key leads to another attempt: the key may have changed its type, or
  // have lost a group. Any other, such as LOADING or BUSY, ends the import.
  bool isRetried(const std::string& key, const RespReply& reply) {
    if (!reply.isError()) return false;
    const std::string code = reply.errorCode();
    if (code != "WRONGTYPE" && code != "ERR" && code != "NOGROUP" && code != "NOPERM") {
      throw Failure(std::format("{} answers: \"{}\".", remote_.address(), reply.text));
    }
    retries_.push_back({key, reply.text.substr(0, maxShownKeyBytes)});
    return true;
  }

  void askForDeadline(const std::string& key) {
    remote_.send({hasExpireTime_ ? "PEXPIRETIME" : "PTTL", key});
  }

  // Returns nothing if the key is missing.
  std::optional<redis::Millis> deadlineIn(const RespReply& reply) const {
    const std::int64_t time = integerIn(reply);
    if (time == -1) return redis::never;
    if (time < 0) return std::nullopt;
    const redis::Millis base = hasExpireTime_ ? 0 : clock_.estimate();
    return base + std::min(time, redis::never - base);
  }

  Remote& remote_;
  const ServerClock& clock_;
  const RemoteInfo::Database& database_;
  Progress& progress_;
  const KeyHandlers& handlers_;
  bool hasExpireTime_;  // Redis 6 lacks it
  std::vector<Retry> retries_ = {};
};

}  // namespace

void readDatabase(Remote& remote, const ServerClock& clock, const RemoteInfo::Database& database,
                  Progress& progress, const KeyHandlers& handlers) {
  DatabaseReader(remote, clock, database, progress, handlers).readAll();
}

}  // namespace raft::serve::transfer
