#include "wal/format.h"

#include <algorithm>
#include <charconv>
#include <tuple>
#include <utility>

#include <xxhash.h>

#include "raft/types.h"

namespace raft::wal {

std::string numberedName(std::string_view prefix, std::uint64_t number) {
  constexpr std::uint64_t minDigits = 10;
  std::string digits = std::to_string(number);
  if (digits.size() < minDigits) digits.insert(0, minDigits - digits.size(), '0');
  return std::string(prefix) + digits;
}

std::optional<std::uint64_t> numberInName(std::string_view prefix, std::string_view name) {
  if (!name.starts_with(prefix)) return {};
  std::uint64_t number = 0;
  std::from_chars(name.data() + prefix.size(), name.data() + name.size(), number);
  if (number > farthest || numberedName(prefix, number) != name) return {};
  return number;
}

Result<std::vector<std::uint64_t>> numbersIn(Folder& folder, std::string_view prefix) {
  const auto names = folder.list();
  if (!names) return std::unexpected(names.error());
  std::vector<std::uint64_t> numbers;
  for (const std::string& name : *names) {
    if (const auto number = numberInName(prefix, name)) numbers.push_back(*number);
  }
  std::ranges::sort(numbers);
  return numbers;
}

Result<> removeNumbersBelow(Folder& folder, std::string_view prefix, std::uint64_t number) {
  const auto names = folder.list();
  if (!names) return std::unexpected(names.error());
  for (const std::string& name : *names) {
    if (numberInName(prefix, name).value_or(number) >= number) continue;
    if (Result<> removed = folder.remove(name); !removed) return removed;
  }
  return {};
}

std::string encodeWords(std::initializer_list<std::uint64_t> words) {
  std::string bytes;
  for (const std::uint64_t word : words) appendLittleEndian(bytes, word);
  return bytes;
}

std::uint64_t checksum(std::string_view bytes, std::uint64_t seed) {
  return XXH3_64bits_withSeed(bytes.data(), bytes.size(), seed);
}

std::string withChecksum(std::string bytes, std::uint64_t seed) {
  appendLittleEndian(bytes, checksum(bytes, seed));
  return bytes;
}

bool hasChecksum(std::string_view bytes, std::uint64_t seed) {
  if (bytes.size() < wordBytes) return false;
  const std::uint64_t size = bytes.size() - wordBytes;
  return checksum(bytes.substr(0, size), seed) == loadLittleEndian(bytes.substr(size));
}

// No version changes this, so a program can tell a later version from a flipped bit.
//
//    0   8   the magic number
//    8   8   the format version
//   16   8   the checksum of these
std::string encodePreamble(std::string_view magic, std::uint64_t version) {
  return withChecksum(encodeWords({loadLittleEndian(magic), version}), 0);
}

Result<std::uint64_t> readPreamble(std::string_view file, std::string_view magic,
                                   const std::string& path, std::uint64_t latest) {
  const auto words = checkedWords<2>(file, 0, 0);
  if (!words) return damage(path, 0, "its first bytes are missing or have a wrong checksum");
  const auto [found, version] = *words;
  if (found != loadLittleEndian(magic)) return damage(path, 0, "it is a file of another kind");
  if (formatVersion <= version && version <= latest) return version;
  return fileError(path, wordBytes,
                   path + " has format version " + std::to_string(version) + " at offset " +
                       std::to_string(wordBytes) + ", and this program reads " +
                       (latest == formatVersion ? "version " : "up to version ") +
                       std::to_string(latest) + ". Use the release that wrote it.",
                   version > latest ? Error::Code::TooNew : Error::Code::Other);
}

Result<> checkPreamble(std::string_view file, std::string_view magic, const std::string& path) {
  const Result<std::uint64_t> version = readPreamble(file, magic, path, formatVersion);
  if (!version) return std::unexpected(version.error());
  return {};
}

std::unexpected<Error> damage(const std::string& path, std::uint64_t offset,
                              const std::string& what) {
  return fileError(path, offset,
                   path + " is damaged at offset " + std::to_string(offset) + ": " + what + ".",
                   Error::Code::Damaged);
}

std::unexpected<Error> missingFile(const std::string& path, const std::string& why) {
  return fileError(path, {}, path + " is missing: " + why + ".", Error::Code::Damaged);
}

std::optional<std::uint64_t> sizeOfFile(Folder& folder, const std::string& name) {
  const auto file = folder.openToRead(name);
  if (!file) return std::nullopt;
  const Result<std::uint64_t> size = (*file)->size();
  return size ? std::optional(*size) : std::nullopt;
}

Result<std::string> readFile(Folder& folder, const std::string& name, std::uint64_t maxBytes) {
  const auto file = folder.openToRead(name);
  if (!file) return std::unexpected(file.error());
  const auto size = (*file)->size();
  if (!size) return std::unexpected(size.error());
  return (*file)->read(0, std::min(*size, maxBytes));
}

Result<std::unique_ptr<NewFile>> NewFile::create(Folder& folder, const std::string& stem) {
  std::string name = stem + std::string(unfinishedSuffix);
  auto file = folder.create(name);
  if (!file) return std::unexpected(file.error());
  return std::make_unique<NewFile>(folder, std::move(name), std::move(*file));
}

NewFile::NewFile(Folder& folder, std::string temporaryName, std::unique_ptr<File> file)
    : folder_(folder), temporaryName_(std::move(temporaryName)), file_(std::move(file)) {}

NewFile::~NewFile() {
  // Nobody reads a file that is left over, and the next start removes or replaces it.
  if (!temporaryName_.empty()) std::ignore = folder_.remove(temporaryName_);
}

Result<> NewFile::publish(const std::string& name) {
  if (Result<> synced = file_->sync(); !synced) return synced;
  if (Result<> renamed = folder_.rename(temporaryName_, name); !renamed) return renamed;
  temporaryName_.clear();
  return folder_.sync();
}

}  // namespace raft::wal
