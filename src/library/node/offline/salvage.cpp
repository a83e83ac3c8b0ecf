#include "node/offline/salvage.h"

#include <algorithm>
#include <functional>
#include <set>
#include <utility>

#include "wal/segment.h"
#include "wal/snapshot_file.h"
#include "wal/survey.h"

namespace raft::node {

namespace {

class FilteredFolder final : public wal::Folder {
 public:
  explicit FilteredFolder(wal::Folder& folder) : folder_(folder) {}

  wal::Result<std::vector<std::string>> list() override {
    auto names = folder_.list();
    if (names)
      std::erase_if(*names, [&](const std::string& name) { return hidden.contains(name); });
    return names;
  }
  wal::Result<std::unique_ptr<wal::File>> openToRead(const std::string& name) override {
    return folder_.openToRead(name);
  }
  wal::Result<std::unique_ptr<wal::File>> create(const std::string& name) override {
    return folder_.create(name);
  }
  wal::Result<> rename(const std::string& from, const std::string& to) override {
    return folder_.rename(from, to);
  }
  wal::Result<> remove(const std::string& name) override { return folder_.remove(name); }
  wal::Result<> sync() override { return folder_.sync(); }
  std::string pathOf(const std::string& name) const override { return folder_.pathOf(name); }

  std::set<std::string> hidden;

 private:
  wal::Folder& folder_;
};

}  // namespace

// Hides the segment that an error names, or else all, until the rest can be read.
wal::Result<SalvagedLog> salvageLog(wal::Folder& folder, const Roster& roster) {
  auto view = std::make_unique<FilteredFolder>(folder);
  std::optional<wal::Error> damage;
  for (Roster owner = roster;; owner.starts = 0) {  // before a first start, a log may be missing
    wal::Result<wal::Log> log = readLog(*view, owner, Settings().segmentBytes,
                                        wal::ShortSegments::Accept, wal::OnDamage::Stop);
    if (log) {
      if (!damage) damage = log->stoppedAt();
      return SalvagedLog{std::move(view), std::move(*log), std::move(damage)};
    }
    auto names = view->list();
    if (!names) return std::unexpected(names.error());
    std::erase_if(*names,
                  [](const auto& name) { return !wal::numberInName(wal::segmentPrefix, name); });
    if (!log.error().isDamage() || (damage && names->empty())) return std::unexpected(log.error());
    if (!damage) damage = log.error();
    const std::string named = wal::Damage::of(folder, log.error()).file;
    if (std::ranges::count(*names, named) != 0) *names = {named};
    view->hidden.insert(names->begin(), names->end());
  }
}

wal::Result<> skipToNewestSnapshot(wal::Folder& folder, Log& log) {
  const auto names = folder.list();
  if (!names) return std::unexpected(names.error());
  std::set<Index, std::greater<>> snapshots = {Index{0}};
  for (const std::string& name : *names)
    snapshots.insert(wal::numberInName(wal::snapshotPrefix, name).value_or(0));
  for (const Index index : snapshots) {
    if (index <= log.baseIndex()) break;
    if (index < log.lastIndex() && snapshots.contains(log.baseIndex())) break;
    const wal::Result<> whole = wal::verifySnapshot(folder, index);
    if (!whole && !whole.error().isDamage()) return std::unexpected(whole.error());
    if (whole) log.restore(index, std::max(log.term(std::min(index, log.lastIndex())), Term{1}));
  }
  return {};
}

}  // namespace raft::node
