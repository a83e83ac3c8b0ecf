#include "node/state/store_guard.h"

#include <algorithm>

#include "node/settings.h"
#include "node/state/store_files.h"
#include "node/words.h"
#include "raft/random.h"
#include "wal/backup_file.h"
#include "wal/format.h"

namespace raft::node {

namespace {

constexpr std::string_view storeCopyPrefix = "store-copy-";

// The hash does not depend on where the pieces end. It is a stored format.
struct StreamHash final : SnapshotSink {
  void write(std::string_view bytes) override {
    for (const char byte : bytes) hash = hashWith(hash + 1, static_cast<std::uint8_t>(byte)) >> 1;
    size += bytes.size();
  }
  std::uint64_t hash = 0;
  std::uint64_t size = 0;
};

struct StoreCopySink final : SnapshotSink {
  StoreCopySink(wal::File& file, const wal::BackupHeader& header)
      : expected(header.size), encoder(header, [this, &file](const std::string& piece) {
          if (result) result = file.write(offset, piece);
          offset += piece.size();
        }) {}
  void write(std::string_view bytes) override {
    size += bytes.size();
    if (size <= expected) encoder.write(bytes);
  }
  wal::Result<> result = {};
  std::uint64_t offset = 0;
  std::uint64_t size = 0;
  std::uint64_t expected;
  wal::BackupEncoder encoder;
};

wal::Result<> trySave(const machine::Machine& machine, SnapshotSink& sink) {
  const std::string why = machine::failureOf([&] { machine::saveAlone(machine, sink); });
  if (!why.empty()) return std::unexpected(why);
  if (sink.isCorrupt) return std::unexpected(corruptState());
  return {};
}

// A backup begins with its size, so the machine saves twice. Equal data is kept once.
wal::Result<> keepStoreCopy(wal::Folder& folder, const machine::Machine& machine) {
  StreamHash data;
  if (wal::Result<> saved = trySave(machine, data); !saved || data.size == 0) return saved;
  const std::string name = wal::numberedName(storeCopyPrefix, data.hash);
  if (folder.openToRead(name)) return folder.sync();
  if (storeCopiesIn(folder).size() >= maxStoreCopies) {
    return std::unexpected(words("The directory has ", maxStoreCopies, " files ", storeCopyPrefix,
                                 "* already, which must be moved away first."));
  }
  const auto file = wal::NewFile::create(folder, "store-copy");
  if (!file) return std::unexpected(file.error());
  StoreCopySink sink(
      (*file)->file(),
      {.blockBytes = Settings().blockBytes, .size = data.size, .version = data.version.value});
  if (wal::Result<> saved = trySave(machine, sink); !saved) return saved;
  if (!sink.result) return sink.result;
  if (sink.size != data.size) return std::unexpected("Two calls of save() give different sizes.");
  return (*file)->publish(name);
}

}  // namespace

wal::Result<> guardStore(wal::Folder& folder, const machine::Machine& machine,
                         const Overwrite& overwrite) {
  if (!machine.keepsState()) return {};
  // A foreign mark may have come with a load, from the member that saved the snapshot.
  const std::optional<bool> hasData =
      machine.storedMark() == Mark() ? machine.hasData() : std::nullopt;
  if (hasData == false || overwrite.isKnown()) return {};
  const auto refusal = [&](std::string_view why) {
    return std::unexpected(wal::Error(
        wal::Error::Code::Refused,
        words(folder.pathOf(""), ": the state machine's store ", why, " Its data is untouched.")));
  };
  if (hasData == true && !overwrite.isCopyEnough) {
    return refusal(
        "has data of its own, which would be overwritten. To make that the first state of a new "
        "cluster, start with a new data directory. Otherwise move the store away.");
  }
  const wal::Result<> kept = keepStoreCopy(folder, machine);
  if (kept) return {};
  auto refused = refusal(words("may have data that the cluster lacks, and no copy can be kept. ",
                               kept.error().message, " Correct that, or move the store away.",
                               machine.hasData().has_value()
                                   ? ""
                                   : " An empty store needs no copy if its class has hasData()."));
  // A caller can tell by the code that the disk has failed, which may pass.
  if (!kept.error().path.empty()) refused.error().code = kept.error().code;
  return refused;
}

wal::Result<> keepOwedCopy(wal::Folder& folder, const machine::Machine& machine) {
  if (!machine.keepsState() || !hasRecord(folder, uncopiedRecord)) return {};
  const auto isEmpty = [&] { return machine.hasData() == false && !hashOfStore(machine); };
  const wal::Result<> kept = guardStore(folder, machine, {isEmpty, true});
  return kept ? setRecord(folder, uncopiedRecord, false) : kept;
}

bool isStoreCopy(const std::string& name) {
  return wal::numberInName(storeCopyPrefix, name).has_value();
}

std::vector<std::string> storeCopiesIn(wal::Folder& folder) {
  std::vector<std::string> paths;
  for (const std::string& name : folder.list().value_or(std::vector<std::string>())) {
    if (isStoreCopy(name)) paths.push_back(folder.pathOf(name));
  }
  return paths;
}

std::optional<std::uint64_t> hashOfStore(const machine::Machine& machine) {
  StreamHash data;
  return trySave(machine, data) ? std::optional(data.hash) : std::nullopt;
}

bool isFirstStore(wal::Folder& folder, const machine::Machine& machine) {
  if (!machine.keepsState()) return false;
  const std::optional<std::uint64_t> first = firstStoreIn(folder);
  return first && first == hashOfStore(machine);
}

wal::Result<> checkSeed(wal::Folder& folder, const machine::Machine& machine) {
  if (!machine.keepsState() || !hasRecord(folder, seededRecord) || !firstStoreIn(folder) ||
      isFirstStore(folder, machine))
    return {};
  return std::unexpected(wal::Error(
      wal::Error::Code::Refused,
      words(folder.pathOf(""), ": the state machine's store is not the one that this member ",
            "began with. Put that back, or replace the member. Its data is untouched.")));
}

bool savesExactly(const machine::Machine::Frozen& save, wal::BlockReader& reader) {
  StreamHash saved;
  if (!machine::failureOf([&] { save(saved); }).empty() || saved.size != reader.size())
    return false;
  StreamHash stored;
  for (std::uint64_t i = 0; i < reader.blocks(); ++i) stored.write(reader.block(i).value_or(""));
  return saved.hash == stored.hash;
}

}  // namespace raft::node
