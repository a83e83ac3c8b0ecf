#include "redis/acl/rules.h"

#include <ranges>
#include <set>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "redis/acl/catalog.h"
#include "redis/commands/absent.h"
#include "redis/commands/command.h"

namespace raft::redis::acl::rules_test {
namespace {

class AclRules : public testing::Test {
 protected:
  using Words = std::vector<std::string_view>;

  static Words split(std::string_view line, char separator = ' ') {
    Words words;
    for (const auto word : std::views::split(line, separator))
      words.emplace_back(word.begin(), word.end());
    return words;
  }
  static std::string join(const std::vector<std::string>& words) {
    std::string line;
    for (const std::string& word : words) line.append(line.empty() ? "" : " ").append(word);
    return line;
  }
  static Rules parse(std::string_view line) { return applyRules({}, split(line)).value(); }
  // Returns the canonical words, or the error.
  static std::string listed(std::string_view line) {
    const auto rules = applyRules({}, split(line));
    if (!rules) return rules.error();
    std::string words = join(canonicalWords(*rules));
    EXPECT_TRUE(parse(words) == *rules) << line;
    return words;
  }
  static std::string numbered(std::string_view sign, std::size_t count) {
    std::string line;
    for (std::size_t i = 0; i < count; ++i) line.append(sign).append(std::to_string(i)).append(" ");
    return line;
  }

  std::string verdict(std::string_view rules, std::string_view call) {
    const Words args = split(call);
    const auto denial =
        check(parse(rules), *resolve(args, latestVersion).value(), args, database, work);
    return denial ? denial->text("u") : "allowed";
  }
  // Commas separate the calls.
  void expect(std::string_view rules, std::string_view calls, const char* ending) {
    for (const std::string_view call : split(calls, ',')) {
      EXPECT_THAT(verdict(rules, call), testing::EndsWith(ending)) << rules << ": " << call;
    }
  }

  std::size_t database = 0;
  std::uint64_t work = 0;
};

TEST_F(AclRules, TheCanonicalWordsLeaveOutWhatIsOverridden) {
  EXPECT_EQ(listed("on >p ~a &b db=1 +get reset sanitize-payload"), "off resetchannels -@all");
  EXPECT_EQ(listed("ON >p nopass ~a allkeys &a allchannels db=1 alldbs -get allcommands"),
            "on nopass ~* &* +@all");
  EXPECT_EQ(listed("%R~a %w~a %W~b &c &c db=1 db=3,2"),
            "off ~a %W~b resetchannels &c db=2,3 -@all");
  EXPECT_EQ(listed("%R~* ~a %W~* resetdbs"), "off ~* resetchannels resetdbs -@all");
  EXPECT_EQ(listed("+@read +config|get -GET -config +@read -debug +@geo"),
            "off resetchannels -@all -get -config +@read -debug +@geo");
}

TEST_F(AclRules, TheDescriptionHasEachPart) {
  const Description parts = describe(parse("on nopass ~a %R~b &c db=4 +get"));
  EXPECT_EQ(parts.flags, split("on nopass"));
  EXPECT_EQ(join({parts.keys, parts.channels, parts.databases, parts.commands}),
            "~a %R~b &c db=4 -@all +get");
}

TEST_F(AclRules, AnErrorNamesTheRule) {
  for (const std::string_view rule :
       split("+gett -@reed + +config|x +select|0 %~a %X~a %R db= db=1, db=16 db=-1")) {
    EXPECT_THAT(listed(rule),
                testing::StartsWith("ERR Error in ACL SETUSER modifier '" + std::string(rule)));
  }
  EXPECT_THAT(listed("~* ~a"), testing::HasSubstr("Try 'resetkeys'"));
  EXPECT_THAT(listed("&* &a"), testing::HasSubstr("Try 'resetchannels'"));
  EXPECT_THAT(listed("(+get ~a)"), testing::HasSubstr("Selectors"));
}

TEST_F(AclRules, FromVersion6ARuleMayDenyAnyCommand) {
  for (const std::string_view rule : split("-hexpire -json.set -client|new -new|one")) {
    EXPECT_FALSE(applyRules({}, split(rule), 5)) << rule;
    EXPECT_THAT(listed(rule), testing::EndsWith(std::string(rule)));
  }
  for (const std::string_view rule : split("+json.set - -@new -select|0 -a>b"))
    EXPECT_FALSE(applyRules({}, split(rule))) << rule;
  EXPECT_THAT(listed(numbered("-c", maxCommandRules)), testing::StartsWith("off"));
  EXPECT_THAT(listed(numbered("-c", maxCommandRules + 1)), testing::HasSubstr("at most"));
}

TEST_F(AclRules, NeitherAnErrorNorTheHashedWordsHoldAPassword) {
  for (const std::string_view rule :
       split("secret,<secret,#secret,!secret,~a >secret,(>secret)", ',')) {
    const Words words = {">secret2", rule};
    const auto rules = applyRules({}, words);
    ASSERT_FALSE(rules) << rule;
    EXPECT_THAT(rules.error(), testing::HasSubstr("modifier number 2: "));
    const auto hashed = hashPasswords(words);
    EXPECT_FALSE((rules.error() + (hashed ? join(*hashed) : hashed.error())).contains("secret"));
  }
}

TEST_F(AclRules, ALoginNeedsOnAndAPassword) {
  EXPECT_EQ(join(hashPasswords(split("<abc")).value()),
            "!ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
  for (const std::string_view rules : split("on >a >b,on >b >a,on >b nopass", ',')) {
    EXPECT_TRUE(acceptsHash(parse(rules), hashOfPassword("a"))) << rules;
  }
  for (const std::string_view rules :
       split("on,>a,nopass,on nopass >b,on >a >a <a,on nopass resetpass", ',')) {
    EXPECT_FALSE(acceptsHash(parse(rules), hashOfPassword("a"))) << rules;
  }
}

TEST_F(AclRules, TheLargestUserSurvivesItsStoredForm) {
  std::string line =
      numbered(">", maxPasswords) + numbered("~", maxPatterns) + numbered("&", maxPatterns);
  std::set<std::string_view> names;  // a container comes before its subcommands
  for (const CatalogEntry& entry : catalog()) EXPECT_TRUE(names.insert(entry.name).second);
  for (const std::string_view name : names) line.append("+").append(name).append(" ");
  for (const std::string_view name : categoryNames) line.append("-@").append(name).append(" ");
  EXPECT_THAT(listed(line), testing::StartsWith("off #"));
  for (const std::string& tooMuch :
       {line + ">x", line + "~x", line + "&x", std::string(maxPatternBytes + 2, '~'),
        std::string(maxPasswordBytes + 2, '>'), std::string(maxRuleWords, ' ')}) {
    EXPECT_THAT(listed(tooMuch), testing::HasSubstr("at most"));
  }
}

TEST_F(AclRules, TheLastRuleForACommandCounts) {
  expect("~* -get +@read +client -client|list", "get a,client id,CLIENT help,auth a,reset",
         "allowed");
  expect("~* +@read -get +set +client -client|list", "get a,setnx a b,client list", "command");
  EXPECT_EQ(verdict("+config|get", "config help"),
            "NOPERM User u has no permissions to run the 'config|help' command");
}

TEST_F(AclRules, EachKeyNeedsItsAccessFromOnePattern) {
  const char* rules = "+@all %R~r* %W~*w ~b";
  expect(rules,
         "get r,set w get,set b 1 get,strlen w,copy r w,mset w x b x,blpop b 0,zunionstore w 2 r "
         "b,eval s 1 b x,bitfield r get u1 0,xread streams r 0",
         "allowed");
  expect(rules,
         "get w,set w 1 get,incr rw,strlen x,rename r w,zunionstore w 2 r w,eval s 1 r,bitfield r "
         "get u1 0 set u1 0 1,xreadgroup group streams b streams x >,delex r,delifeq r 1",
         "a key");
}

TEST_F(AclRules, ASubscribedPatternMustEqualOneOfTheUsers) {
  expect("+@all &a*", "publish ab x,subscribe a ab,psubscribe a*,unsubscribe x", "allowed");
  expect("+@all &a*", "spublish x a,ssubscribe a x,psubscribe ab*", "a channel");
  EXPECT_TRUE(maySubscribe(parse("&a*"), "ab*", false));
  EXPECT_FALSE(maySubscribe(parse("&a*"), "ab*", true));
}

TEST_F(AclRules, ACommandNeedsEachDatabaseThatItNames) {
  const char* rules = "+@all ~* &* db=1,2";
  expect(rules, "ping,select 1,swapdb 1 2,multi,publish a b,psubscribe *", "allowed");
  expect(rules, "watch a,move a 1,copy a b db 1", "database");
  database = 1;
  expect(rules, "flushdb,move a 2,copy 0 3 db 2,subscribe __keyevent@1__:del", "allowed");
  expect(rules,
         "flushall,select 0,swapdb 1 0,swapdb 0 1,move a 0,copy a b db 2 replace db 0,subscribe "
         "__keyevent@0__:del,publish __keyspace@15__:a del",
         "database");
  std::uint64_t steps = maxMatchSteps;
  EXPECT_EQ(mayDeliver(parse(rules), "__keyspace@1__:a", "set", steps), true);
  EXPECT_EQ(mayDeliver(parse(rules), "__keyspace@12__:a", "set", steps), false);
  EXPECT_FALSE(maySubscribe(parse(rules), "__keyevent@0__:*", true));
}

TEST_F(AclRules, EachCommandHasCategoriesAndReachesNoDataWithoutADatabase) {
  const Rules rules = parse("+@all ~* &* resetdbs");
  const Words args(8, "0");
  std::set<std::string_view> passing;
  for (const CommandGroup& group : commandGroups()) {
    for (const CommandSpec& row : group.commands) {
      EXPECT_FALSE(categoriesOf(row).empty()) << row.name << " has no `needs`.";
      EXPECT_EQ(row.has(CommandSpec::Write),
                (row.needs.categories.bits & categoryBit("write")) != 0)
          << row.name;
      const bool getsData = std::holds_alternative<CommandSpec::ReadHandler>(row.handler) ||
                            std::holds_alternative<CommandSpec::WriteHandler>(row.handler);
      if (getsData && !check(rules, row, args, 0, work))
        passing.insert(row.name.substr(0, row.name.find('|')));
    }
  }
  EXPECT_THAT(passing, testing::IsSubsetOf(split("acl config publish script spublish time")));
}

TEST_F(AclRules, MatchingIsBoundedWork) {
  expect("+@all ~a* ~b?", "mget a bc", "allowed");
  EXPECT_EQ(work, 40U);
  const std::string slow = "+@all ~*[" + std::string(200, 'b') + "] ~a*";
  const std::string call = "get " + std::string(100, 'a');
  expect(slow, call, "allowed");
  work = maxWork;
  EXPECT_THAT(verdict(slow, call), testing::HasSubstr("too many steps"));
  EXPECT_EQ(work, maxWork + (maxCheapMatchSteps * workPerMatchStep));
  expect(slow, "get a", "allowed");
}

// With another catalog or other key positions, a member would replay its log to another state.
TEST_F(AclRules, TheCatalogOfVersion5NeverChanges) {
  std::set<std::string> lines;
  for (const CatalogEntry& entry : catalog()) {
    if (entry.since.value > 5) continue;
    const CommandSpec* row = findCommand(entry.name, 5);
    const CommandSpec spec = row != nullptr ? *row : CommandSpec{};
    std::string line(entry.name);
    for (const int number :
         {static_cast<int>(entry.categories), static_cast<int>(spec.needs.firstKey),
          static_cast<int>(spec.needs.otherKeys), static_cast<int>(spec.operands), spec.keys.first,
          spec.keys.last, spec.keys.step, spec.keys.countAt,
          spec.flags & (CommandSpec::NoAuth | CommandSpec::MovableKeys),
          spec.traits & (trait::onlyForAdmin | trait::inScriptsAtRedis)}) {
      line.append(" ").append(std::to_string(number));
    }
    lines.insert(line);
  }
  for (const auto& [name, isNamed, since] : absentCommands())
    lines.insert(std::string(name) + (isNamed ? "+" : "-") + std::to_string(since.value));
  EXPECT_EQ(xxh3(join({lines.begin(), lines.end()}), 0), 12563777349246028569U);
  EXPECT_EQ(commandsInCategory("HyperLogLog"), split("pfadd pfcount pfmerge"));
  EXPECT_FALSE(commandsInCategory("all"));
}

}  // namespace
}  // namespace raft::redis::acl::rules_test
