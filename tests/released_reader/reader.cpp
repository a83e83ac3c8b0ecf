// Reads the bytes that a release stored, and compares them with the values that they hold.
//
// usage: reader FOLDER      the folder stored/ of a release, which also has values.h
//
// Unlike the folder, this file may change: it uses today's codec and today's example.
#include <exception>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <iterator>
#include <optional>
#include <stdexcept>
#include <string>

#include <raftlab/kv/machine.h>
#include <raftlab/raft/codec.h>

#include "examples/file.h"

// The build names a release. The linter reads this file without a build.
#ifdef RELEASED_VALUES
#include RELEASED_VALUES
#else
#include "tests/released/0.1.0/stored/values.h"
#endif

namespace {

using Path = std::filesystem::path;

void require(bool holds, const Path& file, const std::string& complaint) {
  if (!holds) throw std::runtime_error(file.string() + ": " + complaint);
}

std::string bytesOf(const Path& file) {
  std::ifstream in(file, std::ios::binary);
  require(in.is_open(), file, "cannot be opened");
  return {std::istreambuf_iterator<char>(in), {}};
}

template <class T>
void decodeAll(const Path& folder, const released::Files<T>& files,
               raft::Decoded<T> (*decode)(std::string_view)) {
  for (const auto& [name, value] : files) {
    const raft::Decoded<T> decoded = decode(bytesOf(folder / name));
    require(decoded.has_value(), folder / name, decoded ? "" : decoded.error());
    require(*decoded == value, folder / name, "decodes to another value");
  }
}

// A server of that release must understand today's servers, too.
void encodeMessages(const Path& folder) {
  for (const auto& [name, envelope] : released::messages()) {
    std::string bytes;
    raft::encode(envelope, bytes, released::codecVersion);
    require(bytes == bytesOf(folder / name), folder / name, "its value encodes to other bytes");
  }
}

void decodeConfigurations(const Path& folder) {
  for (const auto& [name, configuration] : released::configurations()) {
    const raft::Command command(bytesOf(folder / name));
    require(raft::decode(command) == configuration, folder / name, "decodes to another value");
  }
}

void loadMachine(const Path& file) {
  const char* wrong = "does not load";
  const std::optional<raft::kv::Machine> machine = raft::kv::Machine::load(bytesOf(file), &wrong);
  require(machine && released::isStoredMachine(*machine), file,
          machine ? "loads as another machine" : wrong);
}

// Opening a log writes it again, so this opens a copy. The second opening reads what the first
// wrote.
void openLog(const Path& file) {
  const std::string copy = "copy-of-log";
  std::ofstream(copy, std::ios::binary) << bytesOf(file);
  const raft::Persistent stored = released::disk();
  for (int opening = 0; opening < 2; ++opening) {
    raft::Persistent found = File(copy).read();
    found.log.takeChange();  // which is no part of the stored state
    require(found == stored, file, "opens with another state");
  }
}

}  // namespace

int main(int argc, char** argv) try {
  if (argc != 2) throw std::runtime_error("usage: reader FOLDER");
  const Path folder = argv[1];
  decodeAll(folder, released::messages(), raft::decodeEnvelope);
  decodeAll(folder, released::writes(), raft::decodeWrite);
  decodeAll(folder, released::snapshots(), raft::decodeSnapshot);
  encodeMessages(folder);
  decodeConfigurations(folder);
  loadMachine(folder / "kv-snapshot.bin");
  openLog(folder / "log.bin");
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
