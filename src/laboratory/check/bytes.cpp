#include "check/bytes.h"

#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <new>
#include <utility>

#include <fcntl.h>
#include <unistd.h>
#include <zlib.h>

namespace raft::check {

struct Bytes::Source {
  int file = -1;
  bool ended = false;
  bool compressed = false;
  bool hasMore = false;  // the stream has not unpacked all of the chunk
  z_stream stream = {};  // between two parts of compressed data, its total_in is 0
  std::array<char, 65536> chunk = {};

  ~Source() {
    if (compressed) inflateEnd(&stream);
    if (file > STDIN_FILENO) close(file);
  }
};

Bytes::Bytes(const std::string& path, bool (*interrupted)())
    : interrupted_(interrupted), source_(std::make_unique<Source>()) {
  std::error_code error;
  if (path == "-") {
    source_->file = STDIN_FILENO;
  } else if (std::filesystem::is_directory(path, error)) {
    wrong_ = "is a folder: expected a file";
  } else if (source_->file = open(path.c_str(), O_RDONLY | O_CLOEXEC); source_->file < 0) {
    const bool missing = errno == ENOENT || errno == ENOTDIR;
    wrong_ = missing ? "there is no such file" : std::string("cannot be read: ") + strerror(errno);
  }
  source_->ended = !wrong_.empty();
}

Bytes::Bytes() = default;
Bytes::Bytes(Bytes&&) noexcept = default;
Bytes::~Bytes() = default;

Bytes Bytes::of(std::string_view text) {
  Bytes out;
  out.ready_ = text;
  return out;
}

int Bytes::take() {
  const int byte = peek();
  if (byte == end) return end;
  if (line_.empty() && position_.column == 1) lineBefore_.clear();
  ++at_;
  ++taken_;
  if (byte == '\n' || (byte == '\r' && peek() != '\n')) {
    lineBefore_ = std::exchange(line_, {});
    ++position_.line;
    position_.column = 1;
  } else {
    if (line_.size() < 400) line_ += static_cast<char>(byte);
    ++position_.column;
  }
  return byte;
}

// Reads until the byte at this distance is there. Returns false if there is none.
bool Bytes::fill(std::size_t ahead) {
  if (at_ > (std::size_t{1} << 16)) {
    ready_.erase(0, at_);
    at_ = 0;
  }
  while (at_ + ahead >= ready_.size()) {
    if (!source_ || source_->ended) return false;
    if (taken_ > allowed_) {
      wrong_ = beyond_;
      source_->ended = true;
    } else if (source_->hasMore) {
      inflateMore();
    } else {
      readMore();
    }
  }
  return true;
}

void Bytes::readMore() {
  // Ctrl-C interrupts waiting for input.
  ssize_t count = -1;
  do {
    count = interrupted() ? 0 : read(source_->file, source_->chunk.data(), source_->chunk.size());
  } while (count < 0 && errno == EINTR);
  if (count < 0) wrong_ = std::string("cannot be read: ") + std::strerror(errno);
  if (count <= 0) {
    source_->ended = true;
    if (source_->compressed && source_->stream.total_in != 0 && wrong_.empty() && !interrupted()) {
      wrong_ = "is cut off: its gzip data has no end; expected a whole file: copy it again";
    }
    return;
  }
  const std::string_view more(source_->chunk.data(), static_cast<std::size_t>(count));
  const bool isFirst = !source_->compressed && taken_ == 0 && ready_.empty();
  if (isFirst && more.starts_with("\x1f\x8b")) {
    if (inflateInit2(&source_->stream, 15 + 16) != Z_OK) throw std::bad_alloc();
    source_->compressed = true;
  }
  if (!source_->compressed) {
    ready_ += more;
    return;
  }
  source_->stream.next_in = reinterpret_cast<Bytef*>(source_->chunk.data());
  source_->stream.avail_in = static_cast<uInt>(count);
  source_->hasMore = true;
}

// Unpacks only a little, because a chunk may grow a thousandfold.
void Bytes::inflateMore() {
  z_stream& stream = source_->stream;
  if (stream.total_in == 0) {
    // Another part may follow, or zeros, as on tapes.
    while (stream.avail_in > 0 && *stream.next_in == 0) ++stream.next_in, --stream.avail_in;
    source_->hasMore = stream.avail_in != 0;
    if (!source_->hasMore) return;
  }
  std::array<char, 65536> out;
  stream.next_out = reinterpret_cast<Bytef*>(out.data());
  stream.avail_out = static_cast<uInt>(out.size());
  const int code = inflate(&stream, Z_NO_FLUSH);
  ready_.append(out.data(), out.size() - stream.avail_out);
  if (code == Z_MEM_ERROR) throw std::bad_alloc();
  if (code == Z_STREAM_END) {
    inflateReset(&stream);
  } else if (code != Z_OK && code != Z_BUF_ERROR) {
    wrong_ = "is damaged: its gzip data is not valid; expected a whole file: copy it again";
    source_->ended = true;
  } else {
    source_->hasMore = stream.avail_in != 0 || stream.avail_out == 0;
  }
}

}  // namespace raft::check
