// The store's side of redelivery (redelivery.h): three commands that only members send. The first
// word of each is empty, so no session or script can resolve it. They belong to version 2.
//
//   "" park RECEIPT POP...   runs the blocking pop, and keeps a copy of what it takes
//   "" release RECEIPT       forgets that copy
//   "" redeliver RECEIPT     puts the elements back, and forgets the copy
//
// The last two reply 1, or 0 if there is no copy, or with the error of putting the elements back.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "redis/commands/command.h"

namespace raft::redis::parking {

enum class Verdict : std::uint8_t { Release, Redeliver };

// These append a command to a request.
void appendPark(std::string& request, const Receipt& receipt, Args pop);
void appendVerdict(std::string& request, const Receipt& receipt, Verdict verdict);

// The command that puts the elements of a parked pop back. Its second word is the key.
struct Undo {
  DatabaseIndex database = 0;
  std::vector<std::string_view> words = {};
};
// The words point into the bytes. Only a forged snapshot has an undo that is invalid.
std::optional<Undo> parseUndo(std::string_view bytes);

// From version 7 on, a parked pop shares the fate of its database. dropPops() takes one, or all.
void swapPops(const WriteCall& call, DatabaseIndex one, DatabaseIndex other);
void dropPops(const WriteCall& call, std::optional<DatabaseIndex> only);

inline bool isOwnCommand(Args args, MachineVersion version) {
  return args[0].empty() && version.value >= 2;
}
// Runs a command that isOwnCommand().
void execute(const WriteCall& call);

}  // namespace raft::redis::parking
