#include "wal/survey.h"

#include <algorithm>
#include <utility>

#include "wal/format.h"
#include "wal/record_body.h"
#include "wal/segment.h"
#include "wal/snapshot_file.h"

namespace raft::wal {

namespace {

using FileKind = SurveyedFile::Kind;

FileKind kindOfFile(const std::string& name) {
  if (name == memberFileName) return FileKind::Member;
  if (name == reserveFileName) return FileKind::Reserve;
  if (numberInName(segmentPrefix, name)) return FileKind::Segment;
  if (numberInName(snapshotPrefix, name)) return FileKind::Snapshot;
  return name.ends_with(unfinishedSuffix) ? FileKind::Unfinished : FileKind::Other;
}

SurveyedFile describeFile(Folder& folder, const std::string& name) {
  SurveyedFile file{.name = name, .kind = kindOfFile(name)};
  file.isNeeded = file.kind == FileKind::Member;
  if (file.kind == FileKind::Other) return file;
  file.bytes = sizeOfFile(folder, name).value_or(0);
  return file;
}

class Surveyor {
 public:
  Surveyor(Folder& folder, Survey& survey, std::optional<std::uint64_t> identity)
      : folder_(folder), survey_(survey), identity_(identity) {}

  // A start reads the headers of all segments, and the records from the newest checkpoint on.
  void surveyLog() {
    std::vector<std::pair<SurveyedFile*, SegmentHeader>> segments;
    std::uint64_t checkpoint = 0;
    for (SurveyedFile& file : survey_.files) {
      if (file.kind != FileKind::Segment) continue;
      const SegmentHeader header = segments.emplace_back(&file, headerOf(file)).second;
      if (file.hasCheckpoint) checkpoint = std::max(checkpoint, header.number);
    }
    for (auto& [file, header] : segments) {
      file->isNeeded = header.number >= checkpoint;
      surveySegment(*file, header);
    }
  }

  // Requires surveyLog(), which finds the snapshot that the log names.
  void surveySnapshots() {
    for (SurveyedFile& file : survey_.files) {
      if (file.kind != FileKind::Snapshot) continue;
      file.last = numberInName(snapshotPrefix, file.name).value_or(0);
      file.isNeeded = file.last == snapshot_.value_or(file.last);
      const auto reader = openSnapshot(folder_, file.last);
      const auto errors = reader ? damagedBlocks(**reader) : std::vector{reader.error()};
      for (const Error& error : errors) note(error, file.isNeeded);
    }
    if (!snapshot_ || *snapshot_ == Index{0}) return;
    const std::string name = numberedName(snapshotPrefix, snapshot_->value);
    if (!has(name)) noteMissing(name, "the log begins after it");
  }

 private:
  bool has(const std::string& name) const {
    return std::ranges::count(survey_.files, name, &SurveyedFile::name) != 0;
  }

  void note(const Error& error, bool isNeeded) {
    Damage found = Damage::of(folder_, error);
    found.isHarmless = !isNeeded;
    survey_.add(std::move(found));
  }

  void noteMissing(const std::string& name, const std::string& why) {
    note(missingFile(folder_.pathOf(name), why).error(), true);
  }

  // If the header is damaged, returns a substitute with which the records can still be found.
  SegmentHeader headerOf(SurveyedFile& file) {
    if (!identity_) identity_ = identityOfSegment(folder_, file.name);
    const SegmentHeader expected{identity_.value_or(0),
                                 numberInName(segmentPrefix, file.name).value_or(0)};
    const auto header = readSegmentHeader(folder_, expected.identity, expected.number);
    if (!header) note(header.error(), true);
    file.hasCheckpoint = header && header->checkpointEnd != 0;
    return header.value_or(expected);
  }

  void surveySegment(SurveyedFile& file, SegmentHeader header) {
    const std::optional<Announcement> before = std::exchange(announced_, std::nullopt);
    const bool continues = !file.hasCheckpoint && before && before->number == header.number;
    const std::uint64_t chain = continues ? before->chain : 0;
    auto reader = SegmentReader::open(folder_, header, chain);
    if (!reader) {
      note(reader.error(), file.isNeeded);
      header.fileBytes = 0;  // what is left of a cut file may have more damage
      reader = SegmentReader::open(folder_, header, chain);
      if (!reader) return;
    }
    if (!continues && !file.hasCheckpoint) reader->forgetChain();
    if (!readRecords(file, *reader)) return;
    announced_ = {header.number + 1, reader->chain()};
    const std::string next = numberedName(segmentPrefix, header.number + 1);
    if (has(next) || !file.isNeeded) return;
    noteMissing(next, reader->path() + " announces it");
  }

  // Returns whether the log continues in the next segment.
  bool readRecords(SurveyedFile& file, SegmentReader& reader) {
    while (true) {
      const auto next = reader.next();
      if (!next) {
        note(next.error(), file.isNeeded);
        if (reader.skipDamage()) continue;
        return false;
      }
      const std::optional<SegmentReader::Record>& record = *next;
      if (!record) {
        if (reader.hasTornTail()) file.tornAt = reader.offset();
        return false;
      }
      if (reader.hasRepaired()) file.repairedAt = record->offset;
      if (record->isEnd) return true;
      noteWrites(file, *record);
    }
  }

  // Notes which entries and which snapshot the record writes.
  void noteWrites(SurveyedFile& file, const SegmentReader::Record& record) {
    const bool beginsLog = file.hasCheckpoint && record.offset == SegmentHeader::bytes;
    const auto writes = decodeBody(record.body);
    if (!writes) return;
    if (file.isNeeded && beginsLog) snapshot_ = 0;
    for (const Write& write : *writes) {
      if (file.isNeeded && write.snapshot) snapshot_ = write.snapshot->lastIncludedIndex;
      if (write.from == Index{0} || write.entries.empty()) continue;
      file.first = file.first == Index{0} ? write.from : std::min(file.first, write.from);
      file.last = write.from + write.entries.size() - 1;
    }
  }

  // What an End record says about the next segment.
  struct Announcement {
    std::uint64_t number;
    std::uint64_t chain;
  };

  Folder& folder_;
  Survey& survey_;
  std::optional<std::uint64_t> identity_;
  std::optional<Announcement> announced_;  // by the segment before
  std::optional<Index> snapshot_;          // that the log names; nothing if damage hides it
};

}  // namespace

Damage Damage::of(const Folder& folder, const Error& error) {
  const bool isOfFolder = error.path == folder.pathOf("");
  return {.file = isOfFolder ? "" : error.path.substr(error.path.rfind('/') + 1),
          .offset = error.offset,
          .sentence = error.message,
          .code = error.code};
}

void Survey::add(Damage found) {
  const auto isTheSame = [&](const Damage& known) {
    return known.offset == found.offset && known.file == found.file;
  };
  const auto known = std::ranges::find_if(damage, isTheSame);
  if (known == damage.end()) return damage.push_back(std::move(found));
  known->isHarmless = known->isHarmless && found.isHarmless;
}

Result<Survey> survey(Folder& folder, std::optional<std::uint64_t> identity) {
  auto names = folder.list();
  if (!names) return std::unexpected(names.error());
  std::ranges::sort(*names);
  Survey found;
  for (const std::string& name : *names) found.files.push_back(describeFile(folder, name));
  Surveyor surveyor(folder, found, identity);
  surveyor.surveyLog();
  surveyor.surveySnapshots();
  return found;
}

Result<> verifySnapshot(Folder& folder, Index index) {
  const auto reader = openSnapshot(folder, index);
  if (!reader) return std::unexpected(reader.error());
  const std::vector<Error> errors = damagedBlocks(**reader);
  if (!errors.empty()) return std::unexpected(errors.front());
  return {};
}

std::vector<Error> damagedBlocks(BlockReader& reader) {
  std::vector<Error> errors;
  for (std::uint64_t number = 0; number < reader.blocks(); ++number) {
    if (const auto block = reader.block(number); !block) errors.push_back(block.error());
  }
  return errors;
}

}  // namespace raft::wal
