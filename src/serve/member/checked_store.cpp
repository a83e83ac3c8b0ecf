#include "serve/member/checked_store.h"

#include "redis/request.h"

namespace raft::serve {
namespace {

// Notes whether the bytes begin like the snapshot of a store, of any version.
class WatchedSource final : public SnapshotSource {
 public:
  explicit WatchedSource(SnapshotSource& source) : source_(source) {}

  std::string_view read(std::uint64_t size) override {
    const std::string_view bytes = source_.read(size);
    if (!isOfAStore_) isOfAStore_ = bytes.starts_with("RLSTORE");
    return bytes;
  }
  std::uint64_t left() const override { return source_.left(); }
  bool isOfAStore() const { return isOfAStore_.value_or(false); }

 private:
  SnapshotSource& source_;
  std::optional<bool> isOfAStore_;
};

}  // namespace

std::string CheckedStore::apply(const Context& context, std::string_view command) {
  isForeign_ = isForeign_ || !redis::RequestReader::open(command);
  return isForeign_ ? std::string() : store_.apply(context, command);
}

bool CheckedStore::load(SnapshotSource& source) {
  if (!loads_) return true;
  WatchedSource watched(source);
  const bool isLoaded = store_.load(watched);
  isForeign_ = !watched.isOfAStore();
  return isLoaded || isForeign_;
}

}  // namespace raft::serve
