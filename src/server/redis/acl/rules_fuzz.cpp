// Any rules, a line break, and any command. Accepted rules must survive their stored form, and mean
// the same with hashed passwords.
#include <cstdint>
#include <ranges>

#include "raft/assert.h"
#include "redis/acl/rules.h"
#include "redis/commands/command.h"

namespace raft::redis::acl {
namespace {

using Words = std::vector<std::string_view>;

Words split(std::string_view line) {
  Words words;
  for (const auto word : std::views::split(line, ' ')) words.emplace_back(word.begin(), word.end());
  return words;
}

bool gives(const std::vector<std::string>& words, const Rules& expected) {
  const auto rules = applyRules({}, Words(words.begin(), words.end()));
  return rules && *rules == expected;
}

void checkCommand(Rules rules, Args args) {
  if (args.empty()) return;
  const ResolvedCommand command = resolve(args, latestVersion);
  if (!command) return;
  rules.commands.set();  // so that the check reaches the keys
  std::uint64_t work = 0;
  check(rules, **command, args, 0, work);
  RAFT_ASSERT(work <= maxMatchSteps * workPerMatchStep, "The check passes its limit.");
  const auto widened = applyRules(rules, split("allkeys allchannels alldbs allcommands"));
  RAFT_ASSERT(widened && !check(*widened, **command, args, 0, work), "All rights are too few.");
}

void play(std::string_view input) {
  const std::size_t end = input.find('\n');
  const Words words = split(input.substr(0, end));
  const auto rules = applyRules({}, words);
  const auto hashed = hashPasswords(words);
  if (!rules) {
    RAFT_ASSERT(!rules.error().contains('>'), "An error quotes a password.");
    return;
  }
  RAFT_ASSERT(hashed && gives(*hashed, *rules), "Hashing changes the rules.");
  RAFT_ASSERT(gives(canonicalWords(*rules), *rules), "The stored form changes the rules.");
  if (end != std::string_view::npos) checkCommand(*rules, split(input.substr(end + 1)));
}

}  // namespace
}  // namespace raft::redis::acl

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  raft::redis::acl::play({reinterpret_cast<const char*>(data), size});
  return 0;
}
