// Replays the logs that released servers wrote (tests/record_store_log.py). Today's store must give
// the replies that their clients got, and reach the state that they saved.
#include <array>
#include <set>
#include <string>
#include <vector>

#include <gtest/gtest.h>
#include <zlib.h>

#include "machine/replicated.h"
#include "raft/wire.h"
#include "redis/acl/logout.h"
#include "redis/keyspace/keyspace_test_support.h"
#include "redis/request.h"
#include "redis/store.h"
#include "redis/waiting/parking.h"

namespace raft::redis::recorded_log_test {
namespace {

std::string unzipped(const std::string& path) {
  gzFile file = gzopen(path.c_str(), "rb");
  EXPECT_NE(file, nullptr) << path;
  std::string bytes;
  std::array<char, 65536> buffer = {};
  for (int size = 0; (size = gzread(file, buffer.data(), buffer.size())) > 0;) {
    bytes.append(buffer.data(), static_cast<std::size_t>(size));
  }
  EXPECT_EQ(gzclose(file), Z_OK) << path;
  return bytes;
}

// What the replay has seen, and the replies as a session passes them on.
struct Seen {
  struct Call {
    std::string command;  // the first words, for the message of a failure
    std::string reply;
  };
  std::vector<Call> calls = {};
  std::uint64_t cutPipelines = 0;
  std::uint64_t crowdedOut = 0;  // requests beyond the budget of their entry
  std::uint64_t onFullDisks = 0;
  std::uint64_t deniedPops = 0;  // parked ones, whose user has lost the right
  std::uint64_t withUserAndAddress = 0;
  std::set<std::string> succeeded = {};  // the names of commands, under the last version
  MachineVersion version = 1;
  // A hash of the published messages, and of the replies to a member's own commands.
  std::uint64_t toMember = 0;

  void noteToMember(std::string_view bytes) { toMember = xxh3(bytes, toMember); }
};

void noteSuccesses(const RequestReader& request, std::string_view answer, Seen& seen) {
  if (request.header().isTransaction) takeReply(answer);
  for (std::size_t i = 0; i < request.size() && !answer.empty(); ++i) {
    const Args args = request.command(i);
    const bool hasFailed = isErrorReply(takeReply(answer));
    std::string_view name = parking::isOwnCommand(args, seen.version) ? args[1] : "";
    if (const ResolvedCommand command = resolve(args, seen.version)) name = (*command)->name;
    // SCRIPT KILL always fails, so a failure counts for it.
    if (!hasFailed || name == "script|kill") seen.succeeded.emplace(name);
  }
}

// A session counts the subscribers itself, and a recording has none.
std::string_view forClient(Args args, std::string_view reply, MachineVersion version) {
  if (equalsIgnoreCase(args[0], "watch") && isStatusReply(reply)) return "+OK\r\n";
  const bool publishes =
      equalsIgnoreCase(args[0], "publish") || equalsIgnoreCase(args[0], "spublish");
  return publishes && version.value >= 3 && reply == ":1\r\n" ? ":0\r\n" : reply;
}

void notePipeline(RequestReader& request, std::string_view answer, Seen& seen) {
  for (Args args = request.next(); !args.empty(); args = request.next()) {
    if (answer.empty()) return void(++seen.cutPipelines);
    const std::string_view reply = takeReply(answer);
    if (parking::isOwnCommand(args, seen.version) || acl::isLogout(args, seen.version)) {
      seen.noteToMember(reply);
      seen.deniedPops += reply.starts_with("-NOPERM") ? 1 : 0;
      continue;
    }
    Seen::Call& call =
        seen.calls.emplace_back("", std::string(forClient(args, reply, seen.version)));
    for (const std::string_view word : args.first(std::min<std::size_t>(args.size(), 6))) {
      call.command.append(word.substr(0, 200)).append(" ");
    }
  }
}

std::string replyToExec(RequestReader& request, std::string_view answer, MachineVersion version) {
  const std::string_view first = takeReply(answer);
  if (!isStatusReply(first)) return std::string(first);
  std::string replies;
  std::uint64_t count = 0;
  for (; !answer.empty(); ++count) {
    replies += forClient(request.next(), takeReply(answer), version);
  }
  return '*' + std::to_string(count) + "\r\n" + replies;
}

// A store that notes its answers.
struct ObservedStore : Store {
  std::string apply(const Context& context, std::string_view bytes) {
    std::string answer = Store::apply(context, bytes);
    RequestReader request = RequestReader::open(bytes).value_or(RequestReader());
    if (seen->version != context.version) seen->succeeded.clear();
    seen->version = context.version;
    noteSuccesses(request, answer, *seen);
    seen->onFullDisks += request.header().isDiskFull ? 1 : 0;
    if (request.header().user != acl::defaultUserId && !request.header().address.empty()) {
      ++seen->withUserAndAddress;
    }
    if (answer.empty()) {
      seen->crowdedOut += request.next().empty() ? 0 : 1;
    } else if (request.header().isTransaction) {
      seen->calls.push_back({"EXEC", replyToExec(request, answer, context.version)});
    } else {
      notePipeline(request, answer, *seen);
    }
    return answer;
  }

  Seen* seen = nullptr;
};

void applyAll(std::string_view entries, machine::Machine& store) {
  machine::ReplicatedState state(store);
  std::vector<std::string> answers;
  for (wire::Reader reader{.rest = entries}; !reader.rest.empty();) {
    const Index index = reader.number();
    std::string_view entry;
    reader.take(entry);
    ASSERT_EQ(reader.problem, nullptr);
    std::ignore = state.apply(index, entry, answers);
  }
}

void expectReplies(std::string_view replies, const Seen& seen) {
  wire::Reader reader{.rest = replies};
  for (std::size_t i = 0; i < seen.calls.size(); ++i) {
    const auto& [command, reply] = seen.calls[i];
    std::string_view recorded;
    reader.take(recorded);
    ASSERT_TRUE(reply == recorded)
        << "Reply " << i << ", to " << command << "\n  is:  " << reply.substr(0, 2000)
        << "\n  was: " << recorded.substr(0, 2000)
        << "\nA released version never changes. Make the change in a new one (redis/versions.h).";
  }
  EXPECT_TRUE(reader.rest.empty()) << "The clients got more replies.";
}

// `digest` is what the release's Store::digest() returns for the recorded snapshot.
Seen expectAsRecorded(MachineVersion version, std::uint64_t digest) {
  const std::string folder =
      RAFTLAB_SOURCE_DIR "/tests/released/store-log-" + std::to_string(version.value);
  Seen seen;
  const auto note = [&](std::string_view channel, std::string_view message) {
    seen.noteToMember(channel);
    seen.noteToMember(message);
  };
  const Observer observer = {.onPublish = note, .onShardPublish = note};
  machine::MachineOf<ObservedStore> store([&] { return ObservedStore{Store(&observer), &seen}; });
  applyAll(unzipped(folder + "/entries.gz"), store);
  EXPECT_EQ(store.version, version);
  expectReplies(unzipped(folder + "/replies.gz"), seen);
  const std::string snapshot = unzipped(folder + "/snapshot.gz");
  EXPECT_TRUE(keyspace_support::savedBytes(store) == snapshot);
  EXPECT_EQ(store.digest(), digest);
  Store loaded;
  EXPECT_TRUE(keyspace_support::loadBytes(loaded, snapshot));
  EXPECT_EQ(loaded.digest(), digest);
  EXPECT_GT(seen.calls.size(), 3000U);
  EXPECT_GT(seen.cutPipelines, 50U);
  EXPECT_GT(seen.crowdedOut, 0U);
  return seen;
}

void expectEveryCommand(const Seen& seen) {
  std::vector<std::string> names = {"park", "release", "redeliver"};
  for (const CommandGroup& group : commandGroups()) {
    for (const CommandSpec& row : group.commands) {
      const bool reachesStore =
          std::holds_alternative<CommandSpec::StatelessHandler>(row.handler) ||
          std::holds_alternative<CommandSpec::ReadHandler>(row.handler) ||
          std::holds_alternative<CommandSpec::WriteHandler>(row.handler);
      if (reachesStore && row.since <= seen.version) names.emplace_back(row.name);
    }
  }
  for (const std::string& name : names) {
    EXPECT_TRUE(seen.succeeded.contains(name))
        << name << " never succeeds in the log. A new command needs a new version.";
  }
}

TEST(RecordedLog, OfVersion1GivesTheRepliesAndTheStateOfItsRelease) {
  expectAsRecorded(1, 0xa70735544e4333e);
}

TEST(RecordedLog, OfVersion2GivesTheRepliesTheMessagesAndTheStateOfItsRelease) {
  const Seen seen = expectAsRecorded(2, 0x52f19d3cf2518892);
  EXPECT_EQ(seen.toMember, 0xe378f76bc2273829U)
      << "A message, a notification or a parked pop differs.";
  expectEveryCommand(seen);
}

TEST(RecordedLog, OfVersion3GivesTheRepliesTheMessagesAndTheStateOfItsRelease) {
  const Seen seen = expectAsRecorded(3, 0xfd49eee092767855);
  EXPECT_EQ(seen.toMember, 0x8b9ee4641b501e78U)
      << "A message, a notification or a parked pop differs.";
  expectEveryCommand(seen);
  EXPECT_GT(seen.onFullDisks, 0U);
}

TEST(RecordedLog, OfVersion4GivesTheRepliesTheMessagesAndTheStateOfItsRelease) {
  const Seen seen = expectAsRecorded(4, 0x73a440432ba02e7d);
  EXPECT_EQ(seen.toMember, 0xb9f4b4ae0572aa22U)
      << "A message, a notification or a parked pop differs.";
  expectEveryCommand(seen);
  EXPECT_GT(seen.onFullDisks, 0U);
}

TEST(RecordedLog, OfVersion5GivesTheRepliesTheMessagesAndTheStateOfItsRelease) {
  const Seen seen = expectAsRecorded(5, 0x71f9a0adb6b3a8d6);
  EXPECT_EQ(seen.toMember, 0x86f5177ccf8e0fcU)
      << "A message, a notification or a parked pop differs.";
  expectEveryCommand(seen);
  EXPECT_GT(seen.onFullDisks, 0U);
  EXPECT_EQ(seen.deniedPops, 5U);
  EXPECT_GT(seen.withUserAndAddress, 0U);
}

TEST(RecordedLog, OfVersion6GivesTheRepliesTheMessagesAndTheStateOfItsRelease) {
  const Seen seen = expectAsRecorded(6, 0x4a7a6adb35a68bc9);
  EXPECT_EQ(seen.toMember, 0xd11eb185f58b067bU)
      << "A message, a notification or a parked pop differs.";
  expectEveryCommand(seen);
  EXPECT_GT(seen.onFullDisks, 0U);
  EXPECT_EQ(seen.deniedPops, 5U);
}

}  // namespace
}  // namespace raft::redis::recorded_log_test
