// What the files of a data folder have in common: names, numbers, checksums and the first bytes.
#pragma once
#include <array>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "raft/little_endian.h"
#include "wal/folder.h"
#include "wal/limits.h"

namespace raft::wal {

constexpr const char* memberFileName = "member";
constexpr const char* reserveFileName = "reserve";  // nobody reads its bytes
constexpr const char* lockFileName = "lock";        // empty; see runtime/posix_folder.h
constexpr std::string_view segmentPrefix = "log-";
// A segment that a checkpoint has replaced. A follower, or the history, may need its entries.
constexpr std::string_view retiredPrefix = "retired-";
constexpr std::string_view snapshotPrefix = "snapshot-";
// Ends the name of a file that is still being written.
constexpr std::string_view unfinishedSuffix = ".tmp";

// Returns the prefix, then the number with at least ten digits.
std::string numberedName(std::string_view prefix, std::uint64_t number);
// Returns the number, below 2^63, from which numberedName() makes this name.
std::optional<std::uint64_t> numberInName(std::string_view prefix, std::string_view name);
// Returns the numbers of the files whose name has this prefix, in ascending order.
Result<std::vector<std::uint64_t>> numbersIn(Folder& folder, std::string_view prefix);
// Removes the files whose name has this prefix and a lower number.
Result<> removeNumbersBelow(Folder& folder, std::string_view prefix, std::uint64_t number);

// Returns the numbers one after the other, each in wordBytes.
std::string encodeWords(std::initializer_list<std::uint64_t> words);

// XXH3, 64 bits. A seed that depends on the position makes misplaced bytes fail the check.
std::uint64_t checksum(std::string_view bytes, std::uint64_t seed);
// Returns the bytes, then their checksum as a word.
std::string withChecksum(std::string bytes, std::uint64_t seed);
// Whether the last word is the checksum of the bytes before it.
bool hasChecksum(std::string_view bytes, std::uint64_t seed);

// Reads `count` words and their checksum at `offset`. Returns nothing if they are cut or damaged.
template <std::uint64_t count>
std::optional<std::array<std::uint64_t, count>> checkedWords(std::string_view bytes,
                                                             std::uint64_t offset,
                                                             std::uint64_t seed) {
  constexpr std::uint64_t size = (count + 1) * wordBytes;
  if (offset + size > bytes.size() || !hasChecksum(bytes.substr(offset, size), seed)) return {};
  std::array<std::uint64_t, count> words = {};
  for (std::uint64_t i = 0; i < count; ++i) {
    words[i] = loadLittleEndian(bytes.substr(offset + i * wordBytes));
  }
  return words;
}

// Each file begins with a preamble. `magic` has wordBytes, and tells the kind of file.
constexpr std::uint64_t formatVersion = 1;
constexpr std::uint64_t preambleBytes = 3 * wordBytes;
std::string encodePreamble(std::string_view magic, std::uint64_t version = formatVersion);
// Refuses a file that begins in another way. Returns its format version, from 1 to `latest`.
Result<std::uint64_t> readPreamble(std::string_view file, std::string_view magic,
                                   const std::string& path, std::uint64_t latest);
// Like readPreamble(), for a kind of file that has one format.
Result<> checkPreamble(std::string_view file, std::string_view magic, const std::string& path);

// Returns the error for a damaged file. `what` says what is wrong at that offset.
std::unexpected<Error> damage(const std::string& path, std::uint64_t offset,
                              const std::string& what);
// Returns the error for a missing file. `why` says which other file needs it.
std::unexpected<Error> missingFile(const std::string& path, const std::string& why);

// Nothing if the file cannot be opened.
std::optional<std::uint64_t> sizeOfFile(Folder& folder, const std::string& name);
// Returns the first `maxBytes` of a file, or all if it has fewer.
Result<std::string> readFile(Folder& folder, const std::string& name,
                             std::uint64_t maxBytes = UINT64_MAX);

// A file that has a temporary name until it is whole. Without publish(), the destructor removes it.
class NewFile {
 public:
  // The temporary name is the stem with the unfinishedSuffix.
  static Result<std::unique_ptr<NewFile>> create(Folder& folder, const std::string& stem);
  NewFile(Folder& folder, std::string temporaryName, std::unique_ptr<File> file);
  NewFile(const NewFile&) = delete;
  NewFile& operator=(const NewFile&) = delete;
  ~NewFile();

  File& file() { return *file_; }
  // Makes the bytes durable, and then the name. After a failure, the name refers to its old file or
  // to the complete new one.
  Result<> publish(const std::string& name);

 private:
  Folder& folder_;
  std::string temporaryName_;  // empty: it has been renamed
  std::unique_ptr<File> file_;
};

}  // namespace raft::wal
