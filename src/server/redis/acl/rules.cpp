// Reads and writes the words of rules.
#include "redis/acl/rules.h"

#include <algorithm>
#include <array>
#include <ranges>
#include <stdexcept>
#include <utility>

#include <openssl/crypto.h>
#include <openssl/sha.h>

#include "raft/fields.h"
#include "redis/acl/catalog.h"

namespace raft::redis::acl {
namespace {

using RuleResult = std::expected<void, std::string_view>;

static_assert(maxRuleWords == 1024 && maxPasswords == 16 && maxPasswordBytes == 1024 &&
                  maxPatterns == 64 && maxPatternBytes == 256 && databaseCount == 16 &&
                  maxCommandRules == 512,
              "The texts of errors name these values.");
constexpr std::string_view badRuleSyntax = "Syntax error";
constexpr std::string_view unknownRuleName = "Unknown command or category name in ACL";
constexpr std::string_view tooManyRules = "ERR ACL SETUSER takes at most 1024 rules: split it";
constexpr std::string_view keyAfterStar =
    "Adding a pattern after the * pattern (or the 'allkeys' flag) is not valid and does not have "
    "any effect. Try 'resetkeys' to start with an empty list of patterns";
constexpr std::string_view channelAfterStar =
    "Adding a pattern after the * pattern (or the 'allchannels' flag) is not valid and does not "
    "have any effect. Try 'resetchannels' to start with an empty list of channels";
constexpr std::string_view hashDigits = "0123456789abcdef";

bool beginsWithOneOf(std::string_view word, std::string_view signs) {
  return !word.empty() && signs.contains(word[0]);
}
bool isPasswordRule(std::string_view word) { return beginsWithOneOf(word, "><#!"); }
bool addsPassword(std::string_view word) { return beginsWithOneOf(word, ">#"); }
bool isDatabaseRule(std::string_view word) { return equalsIgnoreCase(word.substr(0, 3), "db="); }

std::expected<std::string, std::string_view> hashInRule(std::string_view word) {
  const std::string_view rest = word.substr(1);
  if (beginsWithOneOf(word, "><")) {
    if (rest.size() > maxPasswordBytes) return std::unexpected("A password has at most 1024 bytes");
    return hashOfPassword(rest);
  }
  if (rest.size() != 64 || rest.find_first_not_of(hashDigits) != std::string_view::npos) {
    return std::unexpected(
        "The password hash must be exactly 64 characters and contain only lowercase hexadecimal "
        "characters");
  }
  return std::string(rest);
}

RuleResult applyPasswordRule(Rules& rules, std::string_view word) {
  const auto hash = hashInRule(word);
  if (!hash) return std::unexpected(hash.error());
  std::vector<std::string>& hashes = rules.passwordHashes;
  if (!addsPassword(word)) {
    if (std::erase(hashes, *hash) != 0) return {};
    return std::unexpected("The password you are trying to remove from the user does not exist");
  }
  if (std::ranges::count(hashes, *hash) == 0) hashes.push_back(*hash);
  if (hashes.size() > maxPasswords) return std::unexpected("A user has at most 16 passwords");
  rules.takesAnyPassword = false;
  return {};
}

Access bothOf(Access one, Access other) {
  return static_cast<Access>(std::to_underlying(one) | std::to_underlying(other));
}

bool grantsEverything(const std::vector<Pattern>& patterns) {
  return patterns.size() == 1 && patterns[0].text == "*" && patterns[0].access == Access::ReadWrite;
}

RuleResult addPattern(std::vector<Pattern>& patterns, std::string_view text, Access access,
                      std::string_view errorAfterStar) {
  if (grantsEverything(patterns) && (text != "*" || access != Access::ReadWrite)) {
    return std::unexpected(errorAfterStar);
  }
  if (text.size() > maxPatternBytes) return std::unexpected("A pattern has at most 256 bytes");
  if (text.contains('\0') || text.find_first_of(" \t\n\v\f\r") != std::string_view::npos) {
    return std::unexpected(badRuleSyntax);
  }
  auto pattern = std::ranges::find(patterns, text, &Pattern::text);
  if (pattern == patterns.end()) {
    const bool isPrefix = text.ends_with('*') && text.find_first_of("*?[\\") == text.size() - 1;
    pattern = patterns.insert(pattern, Pattern{std::string(text), access, isPrefix});
  }
  pattern->access = bothOf(pattern->access, access);
  if (text == "*" && pattern->access == Access::ReadWrite) patterns = {*pattern};
  if (patterns.size() <= maxPatterns) return {};
  return std::unexpected("A user has at most 64 patterns for keys, and as many for channels");
}

RuleResult applyKeyRule(Rules& rules, std::string_view word) {
  const std::size_t tilde = word.find('~');
  if (tilde == std::string_view::npos || tilde == 1) return std::unexpected(badRuleSyntax);
  Access access = tilde == 0 ? Access::ReadWrite : Access::None;
  for (std::size_t i = 1; i < tilde; ++i) {
    const char letter = lowerCase(word[i]);
    if (letter != 'r' && letter != 'w') return std::unexpected(badRuleSyntax);
    access = bothOf(access, letter == 'r' ? Access::Read : Access::Write);
  }
  return addPattern(rules.keys, word.substr(tilde + 1), access, keyAfterStar);
}

RuleResult applyDatabaseRule(Rules& rules, std::string_view list) {
  if (list.empty()) return std::unexpected(badRuleSyntax);
  rules.databases.reset();
  for (const auto part : std::views::split(list, ',')) {
    const std::optional<std::int64_t> index = parseInteger({part.begin(), part.end()});
    if (!index) return std::unexpected(badRuleSyntax);
    if (*index < 0 || std::cmp_greater_equal(*index, databaseCount)) {
      return std::unexpected("A database has a number from 0 to 15");
    }
    rules.databases.set(static_cast<std::size_t>(*index));
  }
  return {};
}

// The name of a category begins with `@`. A rule also holds for the commands of later versions.
CommandSet commandsNamed(std::string_view name) {
  if (name == "@all") return CommandSet().set();
  const std::uint32_t category = name.starts_with('@') ? categoryBit(name.substr(1)) : 0;
  CommandSet named;
  for (const CatalogEntry& entry : catalog())
    named[entry.index] = (entry.categories & category) != 0 || isWithinCommand(entry.name, name);
  return named;
}

bool mayNameCommand(std::string_view name) {
  return !name.empty() && name.size() <= maxUnknownNameBytes && !name.starts_with('|') &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_.-|") ==
             std::string_view::npos;
}

RuleResult checkCommandRule(std::string_view rule, MachineVersion version) {
  const std::string_view name = rule.substr(1);
  if (name == "@all" || (name.starts_with('@') && categoryBit(name.substr(1)) != 0)) return {};
  if (countNamesWithin(name, version) != 0) return {};
  // By one fixed version, so that no later command makes a stored rule invalid.
  if (countNamesWithin(name.substr(0, name.find('|')), firstVersionWithUsers) == 1)
    return std::unexpected("Rules for a first argument are not supported. For SELECT, use 'db='");
  if (version >= firstVersionWithAnyName && rule[0] == '-' && mayNameCommand(name)) return {};
  return std::unexpected(unknownRuleName);
}

// Takes a valid rule in lower case.
RuleResult applyCommandRule(Rules& rules, const std::string& rule) {
  const std::string_view name = std::string_view(rule).substr(1);
  const CommandSet named = commandsNamed(name);
  const bool allows = rule[0] == '+';
  rules.commands = allows ? rules.commands | named : rules.commands & ~named;
  if (name == "@all") {
    rules.beginsWithAllCommands = allows;
    rules.commandRules.clear();
    return {};
  }
  // The new rule overrides these, so the list stays short.
  std::erase_if(rules.commandRules,
                [&](std::string_view earlier) { return isWithinCommand(earlier.substr(1), name); });
  rules.commandRules.push_back(rule);
  if (rules.commandRules.size() <= maxCommandRules) return {};
  return std::unexpected("A user has at most 512 rules for commands");
}

RuleResult applyKeyword(Rules& rules, std::string_view word) {
  if (word == "allkeys") return applyKeyRule(rules, "~*");
  if (word == "allchannels") return addPattern(rules.channels, "*", Access::ReadWrite, {});
  if (word == "allcommands") return applyCommandRule(rules, "+@all");
  if (word == "nocommands") return applyCommandRule(rules, "-@all");
  // These concern RESTORE and selectors, which the server lacks.
  if (word == "sanitize-payload" || word == "skip-sanitize-payload" || word == "clearselectors") {
    return {};
  }
  if (word == "on" || word == "off") {
    rules.isEnabled = word == "on";
  } else if (word == "nopass" || word == "resetpass") {
    rules.takesAnyPassword = word == "nopass";
    rules.passwordHashes.clear();
  } else if (word == "resetkeys") {
    rules.keys.clear();
  } else if (word == "resetchannels") {
    rules.channels.clear();
  } else if (word == "alldbs") {
    rules.databases.set();
  } else if (word == "resetdbs") {
    rules.databases.reset();
  } else if (word == "reset") {
    rules = {};
  } else if (!word.empty()) {
    return std::unexpected(badRuleSyntax);
  }
  return {};
}

// After an error, the rules may be half changed.
RuleResult applyRule(Rules& rules, std::string_view word, MachineVersion version) {
  if (isPasswordRule(word)) return applyPasswordRule(rules, word);
  if (isDatabaseRule(word)) return applyDatabaseRule(rules, word.substr(3));
  if (beginsWithOneOf(word, "+-")) {
    const std::string rule = lowerCase(word);
    const RuleResult checked = checkCommandRule(rule, version);
    return checked ? applyCommandRule(rules, rule) : checked;
  }
  if (beginsWithOneOf(word, "~%")) return applyKeyRule(rules, word);
  if (word.starts_with('&')) {
    return addPattern(rules.channels, word.substr(1), Access::ReadWrite, channelAfterStar);
  }
  if (word.starts_with('(')) {
    return std::unexpected("Selectors are not supported. Create a user for each");
  }
  return applyKeyword(rules, lowerCase(word));
}

// A word with a space may be several rules, and a password among them.
std::string ruleError(Args words, std::size_t index, std::string_view cause) {
  const std::string_view word = words[index].substr(0, maxQuotedBytes);
  const bool isQuoted =
      (beginsWithOneOf(word, "+-~%&") || isDatabaseRule(word)) &&
      std::ranges::all_of(word, [](char c) { return c > ' ' && c <= '~' && c != '>' && c != '<'; });
  std::string text = "ERR Error in ACL SETUSER modifier ";
  if (isQuoted) return text.append("'").append(word).append("': ").append(cause);
  return text.append("number ").append(std::to_string(index + 1)).append(": ").append(cause);
}

using RuleWords = std::vector<std::string>;

RuleWords patternWords(const std::vector<Pattern>& patterns, char sign) {
  RuleWords words;
  words.reserve(patterns.size());
  for (const Pattern& pattern : patterns) {
    constexpr std::array prefixes = {"", "%R", "%W", ""};
    static_assert(std::size(prefixes) == enumeratorCount<Access>);
    words.push_back(std::string(prefixes.at(std::to_underlying(pattern.access))) + sign +
                    pattern.text);
  }
  return words;
}

RuleWords commandWords(const Rules& rules) {
  RuleWords words = rules.commandRules;
  words.emplace(words.begin(), rules.beginsWithAllCommands ? "+@all" : "-@all");
  return words;
}

// It is empty without a database.
std::string databaseWord(const DatabaseSet& databases) {
  if (databases.all()) return "alldbs";
  std::string word;
  for (std::size_t i = 0; i < databaseCount; ++i) {
    if (databases[i]) word.append(word.empty() ? "db=" : ",").append(std::to_string(i));
  }
  return word;
}

std::string joinRules(const RuleWords& words) {
  std::string text;
  for (const std::string& word : words) text.append(text.empty() ? "" : " ").append(word);
  return text;
}

}  // namespace

std::expected<Rules, std::string> applyRules(Rules rules, Args words, MachineVersion version) {
  if (words.size() > maxRuleWords) return std::unexpected(std::string(tooManyRules));
  for (std::size_t i = 0; i < words.size(); ++i) {
    const RuleResult result = applyRule(rules, words[i], version);
    if (!result) return std::unexpected(ruleError(words, i, result.error()));
  }
  return rules;
}

std::expected<std::vector<std::string>, std::string> hashPasswords(Args words,
                                                                   MachineVersion version) {
  if (words.size() > maxRuleWords) return std::unexpected(std::string(tooManyRules));
  RuleWords hashed;
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (isPasswordRule(words[i])) {
      const auto hash = hashInRule(words[i]);
      if (!hash) return std::unexpected(ruleError(words, i, hash.error()));
      hashed.push_back((addsPassword(words[i]) ? '#' : '!') + *hash);
    } else {
      Rules scratch;
      const RuleResult result = applyRule(scratch, words[i], version);
      if (!result) return std::unexpected(ruleError(words, i, result.error()));
      hashed.emplace_back(words[i]);
    }
  }
  return hashed;
}

std::string hashOfPassword(std::string_view password) {
  std::array<unsigned char, SHA256_DIGEST_LENGTH> hash = {};
  if (SHA256(reinterpret_cast<const unsigned char*>(password.data()), password.size(),
             hash.data()) == nullptr) {
    throw std::runtime_error("OpenSSL refuses SHA-256, which users need: check its configuration");
  }
  std::string hex;
  for (const unsigned char byte : hash) hex.append({hashDigits[byte / 16], hashDigits[byte % 16]});
  return hex;
}

bool acceptsHash(const Rules& rules, std::string_view hash) {
  const auto matches = std::ranges::count_if(rules.passwordHashes, [&](const std::string& known) {
    return known.size() == hash.size() &&
           CRYPTO_memcmp(known.data(), hash.data(), hash.size()) == 0;
  });
  return rules.isEnabled && (rules.takesAnyPassword || matches > 0);
}

std::vector<std::string> canonicalWords(const Rules& rules) {
  RuleWords words = {rules.isEnabled ? "on" : "off"};
  const auto add = [&](const RuleWords& more) {
    words.insert(words.end(), more.begin(), more.end());
  };
  if (rules.takesAnyPassword) words.emplace_back("nopass");
  for (const std::string& hash : rules.passwordHashes) words.push_back('#' + hash);
  add(patternWords(rules.keys, '~'));
  if (!grantsEverything(rules.channels)) words.emplace_back("resetchannels");
  add(patternWords(rules.channels, '&'));
  // Redis does not know `alldbs`, and takes the words without it.
  if (!rules.databases.all()) {
    words.push_back(rules.databases.none() ? "resetdbs" : databaseWord(rules.databases));
  }
  add(commandWords(rules));
  return words;
}

Description describe(const Rules& rules) {
  Description description = {.flags = {rules.isEnabled ? "on" : "off"},
                             .commands = joinRules(commandWords(rules)),
                             .keys = joinRules(patternWords(rules.keys, '~')),
                             .channels = joinRules(patternWords(rules.channels, '&')),
                             .databases = databaseWord(rules.databases)};
  if (rules.takesAnyPassword) description.flags.emplace_back("nopass");
  return description;
}

}  // namespace raft::redis::acl
