#include "node/state/store_copy.h"

#include <algorithm>
#include <format>

#include "node/settings.h"
#include "node/words.h"
#include "raft/random.h"
#include "wal/backup_file.h"
#include "wal/format.h"

namespace raft::node {

namespace {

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
wal::Result<> keepStoreCopy(wal::Folder& folder, const machine::Machine& machine,
                            std::uint64_t most) {
  StreamHash data;
  if (wal::Result<> saved = trySave(machine, data); !saved || data.size == 0) return saved;
  const std::string name = wal::numberedName(fileName(FileKind::StoreCopy), data.hash);
  const wal::Result<Directory> directory = Directory::list(folder);
  if (!directory) return std::unexpected(directory.error());
  const std::vector<std::string> copies = directory->namesOf(FileKind::StoreCopy);
  if (std::ranges::count(copies, name) != 0) return folder.sync();
  if (copies.size() >= most) {
    return std::unexpected(
        std::format("The directory has {} files {}* already, which must be moved away first.",
                    copies.size(), fileName(FileKind::StoreCopy)));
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

wal::Result<> copyOrWarn(wal::Folder& folder, const machine::Machine& machine, bool mayBeEmpty,
                         const OnUncopied& onUncopied) {
  if (machine.storedMark() == Mark() && machine.hasData() == false) return {};
  const wal::Result<> kept = keepStoreCopy(folder, machine, maxStoreCopies / (mayBeEmpty ? 2 : 1));
  if (kept) return {};
  const wal::Error& error = kept.error();
  const bool isOfDisk = !error.path.empty();
  if (mayBeEmpty && (!isOfDisk || error.code == wal::Error::Code::DiskFull)) {
    onUncopied(error.message);
    return {};
  }
  // A caller can tell by the code that the disk has failed, which may pass.
  return std::unexpected(wal::Error(
      isOfDisk ? error.code : wal::Error::Code::Refused,
      std::format("{}: the state machine's store may have data that the cluster lacks, and no copy "
                  "can be kept. {} Correct that, or move the store away. Its data is untouched.",
                  folder.pathOf(""), error.message)));
}

}  // namespace

wal::Result<> copyStore(wal::Folder& folder, const machine::Machine& machine,
                        const OnUncopied& onUncopied) {
  const bool mayBeEmpty = machine.storedMark() == Mark() && !machine.hasData().has_value();
  return copyOrWarn(folder, machine, mayBeEmpty, onUncopied);
}

// By now the mark is this member's, and says nothing about what the store began with.
wal::Result<> keepOwedCopy(wal::Folder& folder, const machine::Machine& machine,
                           const OnUncopied& onUncopied) {
  if (!machine.keepsState()) return {};
  wal::Result<Directory> directory = Directory::list(folder);
  if (!directory) return std::unexpected(directory.error());
  if (!directory->has(FileKind::StoreUncopied)) return {};
  wal::Result<> kept;
  if (machine.hasData() != false || hashOfStore(machine))
    kept = copyOrWarn(folder, machine, !machine.hasData().has_value(), onUncopied);
  return kept ? directory->setMarker(FileKind::StoreUncopied, false) : kept;
}

std::optional<std::uint64_t> hashOfStore(const machine::Machine& machine) {
  StreamHash data;
  return trySave(machine, data) ? std::optional(data.hash) : std::nullopt;
}

wal::Result<bool> savesExactly(const machine::Machine::Frozen& save, wal::BlockReader& reader) {
  StreamHash saved;
  if (!machine::failureOf([&] { save(saved); }).empty() || saved.size != reader.size())
    return false;
  StreamHash stored;
  for (std::uint64_t i = 0; i < reader.blocks(); ++i) {
    const wal::Result<std::string> block = reader.block(i);
    if (!block) return std::unexpected(block.error());
    stored.write(*block);
  }
  return saved.hash == stored.hash;
}

}  // namespace raft::node
