// One object records a history. Each trial repeats it with one kind of disturbance, so the first
// trial that fails tells which rule is broken.
#include "runtime/check_machine.h"

#include <array>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <format>
#include <optional>
#include <stdexcept>
#include <thread>
#include <utility>
#include <vector>

#include "machine/replicated.h"
#include "runtime/callback_sink.h"

namespace raft::runtime::machine_check {
namespace {

constexpr std::uint64_t entries = 200;
constexpr std::uint64_t maxCommandsPerEntry = 3;
constexpr std::uint64_t maxEntriesPerBatch = 8;
constexpr std::uint64_t reopenings = 15;
constexpr std::array<std::uint64_t, 4> savePoints = {0, 10, 70, 140};
constexpr std::array<std::uint64_t, 4> interruptionPoints = {30, 60, 90, 120};
constexpr std::uint64_t entriesBesideView = 30;
constexpr Duration firstTime = std::chrono::seconds(1'700'000'000);
constexpr Duration clockTick = std::chrono::milliseconds(1100);  // time() counts seconds

struct Step {
  Context context;
  std::string command;
  std::string reply = {};
};
struct RecordedEntry {
  std::vector<Step> steps = {};
  std::optional<std::uint64_t> digest = {};
};
using History = std::vector<RecordedEntry>;

// The class goes through all its versions.
History drawHistory(const NextCommand& next, Random random, MachineVersion known) {
  History history(entries);
  Duration time = firstTime;
  for (std::uint64_t i = 0; i < entries; ++i) {
    time += random.between(Duration(), std::chrono::seconds(2));
    const MachineVersion version(static_cast<std::uint32_t>(1 + (i * known.value / entries)));
    for (std::uint64_t left = 1 + random.below(maxCommandsPerEntry); left > 0; --left)
      history[i].steps.push_back({{i + 1, time, random.next(), version}, next(random)});
  }
  return history;
}

struct Interruption : std::exception {};

class SavedBytes final : public SnapshotSource {
 public:
  explicit SavedBytes(const machine::Machine::Frozen& save) {
    CallbackSink sink([&](std::string_view piece) { bytes_ += piece; });
    save(sink);
    if (sink.isCorrupt) throw std::runtime_error("save() calls the state corrupt");
    version = sink.version;
  }
  std::string_view read(std::uint64_t size) override {
    if (breaksHalfway && size > left() - (bytes_.size() / 2)) throw Interruption();
    const std::string_view piece = std::string_view(bytes_).substr(offset_, size);
    offset_ += piece.size();
    return piece;
  }
  std::uint64_t left() const override { return bytes_.size() - offset_; }

  bool breaksHalfway = false;

 private:
  std::string bytes_;
  std::uint64_t offset_ = 0;
};

class TemporaryDirectory {
 public:
  TemporaryDirectory() {
    if (::mkdtemp(path_.data()) == nullptr) throw std::runtime_error("cannot create " + path_);
  }
  TemporaryDirectory(const TemporaryDirectory&) = delete;
  ~TemporaryDirectory() {
    std::error_code ignored;
    std::filesystem::remove_all(path_, ignored);
  }
  const std::string& path() const { return path_; }

 private:
  std::string path_ = std::filesystem::temp_directory_path() / "raftlab-XXXXXX";
};

// An object and its files. A difference from the history throws.
class Subject {
 public:
  // Each member has its own marks, which a save may include.
  explicit Subject(const MakeMachineIn& make, std::uint64_t member = 1)
      : make_(make), member_(member), machine_(make(directory_.path())) {}

  machine::Machine& machine() { return *machine_; }
  std::uint64_t applied() const { return applied_; }

  void record(History& history) {
    for (RecordedEntry& entry : history) {
      for (Step& step : entry.steps) step.reply = apply(step);
      ++applied_;
      commit();
      entry.digest = machine_->digest();
    }
  }
  void applyUpTo(const History& history, std::uint64_t last) {
    for (; applied_ < std::min(last, entries); ++applied_) {
      for (const Step& step : history[applied_].steps) {
        const std::string reply = apply(step);
        if (reply == step.reply) continue;
        throw std::runtime_error(std::format("at entry {}, {} gets the reply {} instead of {}",
                                             applied_ + 1, machine::quote(step.command),
                                             machine::quote(reply), machine::quote(step.reply)));
      }
    }
  }
  void commitAndCompare(const History& history) {
    commit();
    if (applied_ != 0 && machine_->digest() != history[applied_ - 1].digest)
      throw std::runtime_error(std::format("after entry {}, digest() differs", applied_));
  }
  // With a commit after each entry, as in the recording.
  void followUpTo(const History& history, std::uint64_t last) {
    while (applied_ < last) {
      applyUpTo(history, applied_ + 1);
      commitAndCompare(history);
    }
  }
  void sync() {
    if (!machine_->keepsState()) return;
    machine_->sync(markAt(committed_));
    synced_ = committed_;
  }
  // The store may be back at any commit since its last sync.
  void reopen() {
    makeAnew();
    const Mark mark = machine_->storedMark();
    applied_ = mark.index.value;
    if (mark != markAt(applied_) || applied_ > committed_ || applied_ < synced_) {
      throw std::runtime_error(
          std::format("after a commit at entry {}{}, storedMark() gives {}", committed_,
                      synced_ == 0 ? "" : std::format(" and a sync at {}", synced_),
                      machine::quote(mark.bytes())));
    }
    committed_ = applied_;
  }
  SavedBytes save() const {
    return SavedBytes([this](SnapshotSink& sink) { machine_->save(sink); });
  }
  void load(SavedBytes saved, std::uint64_t last) {
    if (!machine_->load(saved)) throw std::runtime_error("load() refuses the bytes of save()");
    machine_->checkLoad();
    applied_ = last;
  }
  // Drops the object before the commit of a load. Returns the entry that the store then names.
  std::uint64_t interruptLoad(SavedBytes saved) {
    try {
      machine_->load(saved);
    } catch (const std::exception&) {
      if (!saved.breaksHalfway) throw;
    }
    makeAnew();
    return machine_->storedMark().index.value;
  }
  // Whether the state behaves like that after the entry.
  bool continuesFrom(const History& history, std::uint64_t last) {
    applied_ = last;
    try {
      followUpTo(history, entries);
      return true;
    } catch (const std::exception&) {
      return false;
    }
  }
  bool hasDataWithoutMark() {
    machine_->commit(Mark());
    machine_->sync(Mark());
    makeAnew();
    return machine_->hasData();
  }

 private:
  Mark markAt(std::uint64_t index) const { return index == 0 ? Mark() : Mark{index, 1, member_}; }

  void makeAnew() {
    const MachineVersion version = machine_->version;
    machine_.reset();
    machine_ = make_(directory_.path());
    machine_->version = version;
  }
  std::string apply(const Step& step) {
    machine_->version = step.context.version;
    return machine_->apply(step.context, step.command);
  }
  void commit() {
    machine_->commit(markAt(applied_));
    committed_ = applied_;
  }

  const MakeMachineIn& make_;
  const std::uint64_t member_;
  TemporaryDirectory directory_;
  std::unique_ptr<machine::Machine> machine_;
  std::uint64_t applied_ = 0;
  std::uint64_t committed_ = 0;
  std::uint64_t synced_ = 0;
};

class Trials {
 public:
  Trials(const MakeMachineIn& make, const NextCommand& next, std::uint64_t seed)
      : make_(make), next_(next), random_{seed} {}

  void checkNewStore() {
    Subject subject(make_);
    known_ = subject.machine().knownVersion();
    if (subject.machine().storedMark() != Mark()) throw std::runtime_error("it has a mark");
    if (subject.machine().hasData()) throw std::runtime_error("hasData() is true");
  }
  void record() {
    history_ = drawHistory(next_, {random_.next()}, known_);
    Subject(make_).record(history_);
    recordedAt_ = std::chrono::steady_clock::now();
  }
  void repeat() { Subject(make_).followUpTo(history_, entries); }
  void repeatLater() {
    std::this_thread::sleep_until(recordedAt_ + clockTick);
    repeat();
  }
  void batch() {
    for (Subject subject(make_); subject.applied() < entries; subject.commitAndCompare(history_))
      applyBatch(subject);
  }
  void reopenAfterCommits() { reopen(false); }
  void reopenBeforeCommits() { reopen(true); }
  void loadIntoNew() { load(false); }
  void loadOverOld() { load(true); }
  void interruptLoads() {
    Subject source(make_);
    if (!source.machine().keepsState()) return;
    source.followUpTo(history_, savePoints.back());
    // Later commands may overwrite what one load has lost.
    for (const std::uint64_t old : interruptionPoints) interruptLoadAt(old, source);
  }
  void interruptLoadAt(std::uint64_t old, Subject& source) {
    SavedBytes saved = source.save();
    const auto leaves = [&](bool isNew) {
      Subject target(make_);
      target.followUpTo(history_, old);
      target.sync();  // or the load might find an empty store
      target.reopen();
      const std::uint64_t kept = target.applied();
      const std::uint64_t marked = target.interruptLoad(saved);
      if (isNew) return target.continuesFrom(history_, source.applied());
      return marked == kept && target.continuesFrom(history_, kept);
    };
    for (const bool isHalfway : {false, true}) {
      saved.breaksHalfway = isHalfway;
      if (leaves(false) || leaves(true)) continue;
      throw std::runtime_error(
          std::format("a load that ends {} leaves neither the old state nor the new one",
                      isHalfway ? "halfway" : "before commit()"));
    }
  }
  // Commands may delete all data again, and a class may look only in its constructor.
  void findData() {
    Subject subject(make_);
    if (!subject.machine().keepsState()) return;
    const std::uint64_t emptyBytes = subject.save().left();
    bool hasGrown = false;
    while (subject.applied() < entries) {
      applyBatch(subject);
      subject.machine().commit(Mark());
      if (subject.machine().hasData()) return;
      hasGrown |= subject.save().left() > emptyBytes;
    }
    if (hasGrown && !subject.hasDataWithoutMark())
      throw std::runtime_error("it stays false while save() gives more bytes than at first");
  }
  void saveViews() {
    Subject source(make_);
    for (const std::uint64_t point : savePoints) {
      source.followUpTo(history_, point);
      const std::uint64_t frozenAt = source.applied();
      const machine::Machine::Frozen view = source.machine().freeze();
      if (!view) return;
      source.followUpTo(history_, frozenAt + entriesBesideView);
      Subject target(make_);
      continueFrom(SavedBytes(view), frozenAt, target);
    }
  }

  void loadBesideView() {
    Subject source(make_);
    Subject target(make_);
    source.followUpTo(history_, savePoints.back());
    target.followUpTo(history_, entriesBesideView);
    const machine::Machine::Frozen view = target.machine().freeze();
    if (!view) return;
    continueFrom(source.save(), source.applied(), target, false);
    Subject third(make_);
    continueFrom(SavedBytes(view), entriesBesideView, third);
  }

 private:
  void applyBatch(Subject& subject) {
    subject.applyUpTo(history_, subject.applied() + 1 + random_.below(maxEntriesPerBatch));
  }
  void reopen(bool isBeforeCommit) {
    Subject subject(make_);
    for (std::uint64_t i = 0; i < reopenings; ++i) {
      applyBatch(subject);
      subject.commitAndCompare(history_);
      if (random_.below(2) == 0) subject.sync();
      if (isBeforeCommit) applyBatch(subject);
      subject.reopen();
    }
    subject.followUpTo(history_, entries);
  }
  void load(bool isOverOld) {
    Subject source(make_);
    for (const std::uint64_t point : savePoints) {
      source.followUpTo(history_, point);
      Subject target(make_, 2);
      if (isOverOld) {
        History other = drawHistory(next_, {random_.next()}, known_);
        target.record(other);
        target.sync();
      }
      continueFrom(source.save(), point, target);
    }
  }
  void continueFrom(SavedBytes saved, std::uint64_t last, Subject& target, bool reopens = true) {
    target.load(std::move(saved), last);
    target.commitAndCompare(history_);
    if (target.machine().keepsState() && reopens) {
      target.sync();
      target.reopen();
    }
    target.followUpTo(history_, entries);
  }

  const MakeMachineIn& make_;
  const NextCommand& next_;
  Random random_;
  MachineVersion known_ = 1;
  History history_;
  std::chrono::steady_clock::time_point recordedAt_;
};

struct Rule {
  void (Trials::*trial)();
  const char* sentence;
};

constexpr auto rules = std::to_array<Rule>({
    {&Trials::checkNewStore, "A new store has no mark and no data"},
    {&Trials::record, "No command throws"},
    {&Trials::repeat, "apply() is deterministic: it takes time and randomness from its Context"},
    {&Trials::repeatLater, "apply() reads no clock: it takes the time from its Context"},
    {&Trials::batch, "A command sees all earlier ones, wherever commit() falls"},
    {&Trials::reopenAfterCommits,
     "A new object has exactly the commands up to its mark: commit() stores both in one "
     "transaction"},
    {&Trials::reopenBeforeCommits, "Changes without a commit() vanish with the object"},
    {&Trials::loadIntoNew, "save() and load() carry all of the state"},
    {&Trials::loadOverOld, "load() replaces all that the store had"},
    {&Trials::interruptLoads, "load() is atomic, or a part of the next commit()"},
    {&Trials::findData, "hasData() is true for a store that has data and no mark"},
    {&Trials::saveViews, "The view from freeze() does not see later commands"},
    {&Trials::loadBesideView,
     "A load() leaves the view from freeze() intact, and needs no new object then"},
});

}  // namespace
}  // namespace raft::runtime::machine_check

raft::Result<> raft::runtime::checkMachine(const MakeMachineIn& make, const NextCommand& next,
                                           std::uint64_t seed) {
  machine_check::Trials trials(make, next, seed);
  for (const machine_check::Rule& rule : machine_check::rules) {
    try {
      (trials.*rule.trial)();
    } catch (const std::exception& exception) {
      return notDone(
          std::format("Broken rule: {}. With seed {}, {}.", rule.sentence, seed, exception.what()));
    }
  }
  return {};
}
