// How the simulator calls a state machine's class, and the mistakes that it notices in doing so.
#include <algorithm>
#include <utility>

#include "raft/assert.h"
#include "sim/state_machine.h"
#include "trace/notation.h"

namespace raft::sim {

namespace {

struct StringSink final : SnapshotSink {
  void write(std::string_view more) override { bytes += more; }
  std::string bytes;
};

struct StringSource final : SnapshotSource {
  std::string_view read(std::uint64_t size) override {
    const std::string_view part = rest.substr(0, std::min(size, left()));
    rest.remove_prefix(part.size());
    return part;
  }
  std::uint64_t left() const override { return rest.size(); }
  std::string_view rest;
};

std::string inQuotes(const Command& bytes) {
  return bytes.bytes().empty() ? "''" : "'" + trace::commandText(bytes, 100) + "'";
}

}  // namespace

// The calls of a class at one place of the log, under one version.
class AnyStateMachine::Calls {
 public:
  Calls(const AnyStateMachine& machine, Index index, const Entry* entry = nullptr)
      : Calls(machine, index, entry, machine.contexts_.versionAfter(index)) {}
  Calls(const AnyStateMachine& machine, Index index, const Entry* entry, MachineVersion version)
      : machine_(machine), index_(index), entry_(entry), version_(version) {}

  Outcome apply(Object& object) const {
    Call call{*this, object, "apply"};
    if (!object.now.has_value()) object.now = *object.start;
    return call.returns(object.type->apply(object.now, machine_.contexts_, index_, *entry_));
  }
  std::string save(const Object& object) const {
    Call call{*this, object, "save"};
    StringSink sink;
    sink.version = version_;
    object.type->save(*object.state(), sink);
    return call.returns(std::move(sink.bytes));
  }
  // Drops the state first.
  bool load(Object& object, std::string_view bytes) const {
    Call call{*this, object, "load"};
    StringSource source;
    source.rest = bytes;
    source.version = version_;
    object.now = *object.start;
    return call.returns(object.type->load(object.now, source));
  }
  std::optional<std::uint64_t> ownDigest(const Object& object) const {
    Call call{*this, object, "digest"};
    return call.returns(object.type->digest(*object.state()));
  }
  std::uint64_t digest(const Object& object) const {
    const std::optional<std::uint64_t> own = ownDigest(object);
    return own ? *own : hashOf(save(object));
  }
  std::optional<Command> find(const Object& object, const Command& key) const {
    Call call{*this, object, "find"};
    return call.returns(object.type->find(*object.state(), key));
  }

  // Applies the entry to the earlier release, too. Returns how that differs, or an empty text.
  std::string differenceFrom(Object& earlier, const Outcome& outcome) const {
    const Object& own = machine_.own_;
    const Command theirReply = apply(earlier).reply;
    if (theirReply != outcome.reply) {
      return "apply() replies " + inQuotes(outcome.reply) + ", and the earlier release " +
             inQuotes(theirReply);
    }
    const std::optional<std::uint64_t> ours = ownDigest(own);
    const std::optional<std::uint64_t> theirs = ownDigest(earlier);
    if (ours && theirs && ours != theirs) return "digest() differs from the earlier release's";
    // Each release loads the other's snapshot, so the two may write different bytes.
    Object back = earlier.fresh();
    if (!load(back, save(own))) return "the earlier release refuses what save() writes";
    if (digest(back) != digest(earlier)) {
      return "the earlier release loads another state from save() than it has itself";
    }
    Object forth = own.fresh();
    if (!load(forth, save(earlier))) return "load() refuses the earlier release's snapshot";
    if (digest(forth) != digest(own)) return "load() misreads the earlier release's snapshot";
    return {};
  }

  // An exception replaces an earlier mistake, because it ends the run.
  void note(std::string kind, const std::string& what, bool isException = false) const {
    if (machine_.mistake_ && !isException) return;
    std::string place = "at entry " + trace::text(index_.value);
    if (entry_ && entry_->type == EntryType::Command) place += ", " + inQuotes(entry_->command);
    if (machine_.contexts_.known().value > 1) {
      place += ", under version " + trace::text(version_.value);
    }
    machine_.mistake_ = std::make_shared<const Mistake>(Mistake{
        .kind = std::move(kind), .sentence = place + ", " + what, .isException = isException});
  }

 private:
  // Notes a call that ends without returning. This folder cannot handle the exception itself.
  struct Call {
    const Calls& calls;
    const Object& object;
    const char* function;
    bool hasReturned = false;

    template <class Result>
    Result returns(Result result) {
      hasReturned = true;
      return result;
    }
    ~Call() {
      if (!hasReturned) calls.noteException(object, function);
    }
  };

  [[gnu::cold]] void noteException(const Object& object, const std::string& function) const {
    const bool isOwn = object.start == machine_.own_.start;
    note("Exception in " + function,
         (isOwn ? "" : "the earlier release's ") + function + "() throws", true);
  }

  const AnyStateMachine& machine_;
  Index index_;
  const Entry* entry_;  // null outside of AnyStateMachine::apply()
  MachineVersion version_;
};

Outcome AnyStateMachine::apply(Index index, const Entry& entry, std::uint64_t* digest) {
  RAFT_ASSERT(index == lastApplied_ + 1, "entries are applied in order, each once");
  const MachineVersion version = contexts_.versionAfter(lastApplied_);
  lastApplied_ = index;
  if (!own_.type) {
    if (digest) *digest = 0;
    return {};
  }
  const Calls calls(*this, index, &entry, version);
  Outcome outcome = calls.apply(own_);
  if (earlierKnows(version) && !mistake_) {
    const std::string difference = calls.differenceFrom(earlier_, outcome);
    if (!difference.empty()) calls.note("SameAsEarlierRelease", difference);
  }
  if (digest) *digest = Calls(*this, index, &entry).digest(own_);
  return outcome;
}

void AnyStateMachine::reset() {
  own_.now.reset();
  earlier_.now.reset();
  lastApplied_ = 0;
}

void AnyStateMachine::restore(const Snapshot& snapshot) {
  reset();
  if (!snapshot.exists()) return;
  const Calls calls(*this, snapshot.lastIncludedIndex);
  if (own_.type && !calls.load(own_, snapshot.data.bytes())) {
    return calls.note("SnapshotsLoad", "load() refuses the snapshot that save() has written");
  }
  if (earlierKnows(contexts_.versionAfter(snapshot.lastIncludedIndex)) &&
      !calls.load(earlier_, snapshot.data.bytes())) {
    calls.note("SameAsEarlierRelease", "the earlier release refuses what save() writes");
  }
  lastApplied_ = snapshot.lastIncludedIndex;
}

std::string AnyStateMachine::save() const {
  return own_.type ? Calls(*this, lastApplied_).save(own_) : std::string();
}

std::uint64_t AnyStateMachine::digest() const {
  return own_.type ? Calls(*this, lastApplied_).digest(own_) : 0;
}

std::optional<Command> AnyStateMachine::find(const Command& key) const {
  return own_.type ? Calls(*this, lastApplied_).find(own_, key) : std::nullopt;
}

}  // namespace raft::sim
