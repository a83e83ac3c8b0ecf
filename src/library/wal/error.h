// The failure of an operation on a file or a folder.
#pragma once
#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace raft::wal {

// Programs decide by the fields. Only people read the message.
struct Error {
  enum class Code : std::uint8_t {
    Other,
    PermissionDenied,
    DiskFull,
    Damaged,       // the folder was read, and its contents are wrong or incomplete
    Refused,       // the contents are whole, and their reader does not accept them
    TooNew,        // the contents are whole, and only a later program can read them
    CorruptState,  // the contents were wrong in memory, so the file was not written
    Unreadable,    // the disk or its file system reports a fault, such as EIO
  };

  // Implicit, so that an error about no particular file is std::unexpected("A sentence.").
  Error(std::string sentence) : message(std::move(sentence)) {}
  Error(Code cause, std::string sentence) : message(std::move(sentence)), code(cause) {}
  Error(const char* sentence) : message(sentence) {}

  // Returns the same error with one more sentence, such as advice.
  Error followedBy(std::string_view sentence) const {
    Error longer = *this;
    longer.message.append(" ").append(sentence);
    return longer;
  }

  // Whether stored bytes are lost. Another error, such as a lack of descriptors, shows no loss.
  bool isDamage() const { return code == Code::Damaged || code == Code::Unreadable; }

  std::string message;    // names the file and the cause
  std::string path = {};  // that file's path, as Folder::pathOf() gives it, or empty
  std::optional<std::uint64_t> offset = {};  // in that file
  Code code = Code::Other;
};

template <class T = void>
struct [[nodiscard]] Result : std::expected<T, Error> {
  using std::expected<T, Error>::expected;
};

// Returns an error about the file at `path`.
inline std::unexpected<Error> fileError(std::string path, std::optional<std::uint64_t> offset,
                                        std::string message,
                                        Error::Code code = Error::Code::Other) {
  Error error(std::move(message));
  error.path = std::move(path);
  error.offset = offset;
  error.code = code;
  return std::unexpected(std::move(error));
}

}  // namespace raft::wal
