// Decodes the .bin files of the releases, and compares them with the values that they hold.
//
// usage: bytes tests/released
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
#include "tests/released/0.1.0/stored/values.h"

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

// These responses have the field that version 3 of the codec adds.
released::Files<raft::Envelope> messagesOfVersion3() {
  const raft::AppendEntries::Response appended{
      .term = 300, .success = true, .matchIndex = 70'003, .canLead = false};
  const raft::InstallSnapshot::Response installed{.term = 300, .stored = 65'550, .canLead = false};
  return {{"append-entries-response.bin", {.from = 1, .to = 200, .message = appended}},
          {"install-snapshot-response.bin", {.from = 1, .to = 200, .message = installed}}};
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
  if (argc != 2) throw std::runtime_error("usage: bytes tests/released");
  decodeAll(Path(argv[1]) / "0.17.0/messages", messagesOfVersion3(), raft::decodeEnvelope);
  const Path folder = Path(argv[1]) / "0.1.0/stored";
  decodeAll(folder, released::messages(), raft::decodeEnvelope);
  decodeAll(folder, released::writes(), raft::decodeWrite);
  decodeAll(folder, released::snapshots(), raft::decodeSnapshot);
  decodeConfigurations(folder);
  loadMachine(folder / "kv-snapshot.bin");
  openLog(folder / "log.bin");
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
