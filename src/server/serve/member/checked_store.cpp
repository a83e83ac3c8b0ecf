#include "serve/member/checked_store.h"

#include "redis/request.h"

namespace raft::serve {
namespace {

constexpr std::string_view anyStoreMagic = "RLSTORE";

// Notes whether the bytes begin like the snapshot of a store, of any version.
class MagicCheckingSource final : public SnapshotSource {
 public:
  explicit MagicCheckingSource(SnapshotSource& source) : source_(source) {
    version = source.version;
  }

  std::string_view read(std::uint64_t size) override {
    const std::string_view bytes = source_.read(size);
    if (!hasStoreMagic_) hasStoreMagic_ = bytes.starts_with(anyStoreMagic);
    return bytes;
  }
  std::uint64_t left() const override { return source_.left(); }
  bool hasStoreMagic() const { return hasStoreMagic_.value_or(false); }

 private:
  SnapshotSource& source_;
  std::optional<bool> hasStoreMagic_;
};

}  // namespace

std::string CheckedStore::apply(const Context& context, std::string_view command) {
  isForeign_ = isForeign_ || !redis::RequestReader::open(command);
  if (isForeign_) return {};
  const auto run = [&] { return store_.apply(context, command); };
  if (cpus_ == nullptr) return run();
  return cpus_->watch(context.index, command, store_.state().data().scripts, run);
}

bool CheckedStore::load(SnapshotSource& source) {
  version = source.version;
  if (!loads_) return true;
  MagicCheckingSource checked(source);
  const bool isLoaded = store_.load(checked);
  source.isCorrupt = checked.isCorrupt;
  isForeign_ = !checked.hasStoreMagic();
  return isLoaded || isForeign_;
}

void CheckedStore::save(SnapshotSink& sink) const {
  sink.version = version;
  store_.state().save(sink);
}

CheckedStore::Frozen CheckedStore::freeze() {
  store_.version = version;
  return store_.freeze();
}

void CheckedStore::onTimeSet(Duration from, Duration to) {
  store_.version = version;
  store_.onTimeSet(from, to);
}

std::string ProgramProbe::apply(const Context&, std::string_view command) {
  hasData_ = true;
  isOwn_ = isOwn_ || redis::RequestReader::open(command);
  return {};
}

bool ProgramProbe::load(SnapshotSource& source) {
  hasData_ = true;
  isOwn_ = source.read(anyStoreMagic.size()) == anyStoreMagic;
  return true;
}

}  // namespace raft::serve
