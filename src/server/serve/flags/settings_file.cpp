#include "serve/flags/settings_file.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <format>
#include <memory>
#include <ranges>
#include <system_error>
#include <utility>

#include <unistd.h>

#include "serve/flags/subcommand.h"
#include "serve/limits.h"
#include "text/text.h"

namespace raft::serve {
namespace {

constexpr std::string_view variablePrefix = "RAFTLAB_";

std::vector<std::string> namesOfFlags(const std::vector<Flag>& flags) {
  return flags | std::views::transform(&Flag::name) | std::ranges::to<std::vector<std::string>>();
}

std::string variableOf(std::string name) {
  for (char& c : name) c = c == '-' ? '_' : static_cast<char>(std::toupper(c));
  return std::format("{}{}", variablePrefix, name);
}

// "MAX_CLIENTS" is "max-clients".
std::string flagNameOf(std::string_view spelling) {
  std::string name = text::lowered(spelling);
  std::ranges::replace(name, '_', '-');
  return name;
}

// Text that was copied from a web page has no-break spaces. Those in quotes stay.
std::string withPlainBlanks(std::string_view line) {
  const std::string_view noBreak = text::nameOfOddBlank(U'\u00a0');
  std::string out;
  while (!line.empty() && !line.starts_with('"') && !line.starts_with('\'')) {
    const auto [bytes, code] = text::takeCharacter(line);
    out += text::nameOfOddBlank(code) == noBreak ? " " : bytes;
  }
  return out.append(line);
}

// Parses what follows the equals sign. A comment begins with a # after a blank.
Result<std::string> valueInLine(std::string_view rest) {
  const std::string_view value = text::trimmed(rest);
  if (!value.starts_with('"') && !value.starts_with('\'')) {
    return std::string(text::trimmed(rest.substr(0, std::min(rest.find(" #"), rest.find("\t#")))));
  }
  const std::size_t end = value.find(value[0], 1);
  if (end == std::string_view::npos) return notDone("the closing quote is missing");
  const std::string_view after = text::trimmed(value.substr(end + 1));
  if (after.empty() || after.starts_with('#')) return std::string(value.substr(1, end - 1));
  return notDone(text::quoted(after) + " follows the closing quote: expected one value");
}

// Adds the setting of a line that is no comment.
Result<> addSettingsLine(std::string_view line, const std::string& origin,
                         const std::vector<std::string>& keys, FlagValues& values) {
  const std::size_t equals = line.find('=');
  if (equals == std::string_view::npos) {
    return notDone(text::quoted(line) + " has no '=': expected a line such as max-clients = 100");
  }
  const std::string_view spelling = text::trimmed(line.substr(0, equals));
  const std::string key = flagNameOf(spelling);
  if (!std::ranges::contains(keys, key)) {
    return notDone("unknown key " + text::quoted(spelling) +
                   text::suggestion(key, keys, "one of: " + text::orList(keys)));
  }
  const Result<std::string> value = valueInLine(line.substr(equals + 1));
  if (!value) return notDone(key + ": " + value.error().message);
  if (const auto byte = text::firstForeignByte(*value)) return notDone(key + ": " + byte->sentence);
  if (values.try_emplace(key, FlagValue{*value, origin + ": " + key}).second) return {};
  return notDone(key + " is given more than once");
}

Result<std::string> readShortFile(const std::string& path) {
  const auto close = [](std::FILE* open) { return std::fclose(open); };
  const std::unique_ptr<std::FILE, decltype(close)> file(std::fopen(path.c_str(), "re"));
  std::string bytes(maxSettingsFileBytes + 1, '\0');
  if (file) bytes.resize(std::fread(bytes.data(), 1, bytes.size(), file.get()));
  if (!file || std::ferror(file.get()) != 0) {
    const std::string cause = std::generic_category().message(errno);
    return notDone("cannot read '" + path + "': " + cause);
  }
  if (bytes.size() <= maxSettingsFileBytes) return bytes;
  return notDone(
      std::format("'{}' is too long: expected at most {} KiB", path, maxSettingsFileBytes >> 10));
}

// Other programs have such variables, too, so the name must be a flag's with a slip, without its
// end, or with a word for a place.
std::optional<std::string> flagMeantBy(const std::string& name,
                                       const std::vector<std::string>& flags) {
  for (const std::string& flag : flags) {
    const auto isWith = [&](const char* place) { return name == flag + place; };
    if ((flag.starts_with(name) && name.size() >= std::string_view("tls-cert").size()) ||
        std::ranges::any_of(std::array{"-file", "-dir", "-path"}, isWith))
      return flag;
  }
  std::optional<std::string> near = text::nearest(name, flags);
  return near && std::abs(std::ssize(*near) - std::ssize(name)) <= 2 ? near : std::nullopt;
}

}  // namespace

MisspeltVariables addEnvironment(const std::vector<Flag>& flags, FlagValues& values) {
  MisspeltVariables misspelt;
  const std::vector<std::string> names = namesOfFlags(flags);
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view assignment = *entry;
    const std::string variable(assignment.substr(0, assignment.find('=')));
    if (!variable.starts_with(variablePrefix) || assignment.size() <= variable.size() + 1) continue;
    const std::string name = flagNameOf(variable.substr(variablePrefix.size()));
    if (std::ranges::contains(names, name) && variable == variableOf(name)) {
      values.try_emplace(name,
                         FlagValue{std::string(assignment.substr(variable.size() + 1)), variable});
    } else if (const std::optional<std::string> flag = flagMeantBy(name, names)) {
      misspelt.emplace(variable, *flag);
    }
  }
  return misspelt;
}

Result<> checkSpelling(const MisspeltVariables& misspelt, const FlagValues& values) {
  for (const auto& [variable, flag] : misspelt) {
    if (values.contains(flag)) continue;
    return notDone(std::format("{} is not a setting; did you mean {}{}? Set that, or unset this.",
                               variable, variableOf(flag),
                               flag.ends_with("-file") ? ", the name of a file" : ""));
  }
  return {};
}

Result<> addSettingsFile(const FlagValue& path, const std::vector<Flag>& flags,
                         FlagValues& values) {
  const Result<std::vector<std::string>> lines = readTextLines(path.text);
  if (!lines) return notDone(path.origin + ": " + lines.error().message);
  const std::vector<std::string> keys = namesOfFlags(flags);
  FlagValues inFile;
  for (std::size_t i = 0; i < lines->size(); ++i) {
    const std::string line(text::trimmed(withPlainBlanks((*lines)[i])));
    if (line.empty() || line.starts_with('#')) continue;
    const std::string origin = std::format("{}:{}", path.text, i + 1);
    const Result<> added = addSettingsLine(line, origin, keys, inFile);
    if (!added) return notDone(origin + ": " + added.error().message);
  }
  values.merge(inFile);
  return {};
}

Result<> setFlags(const std::vector<Flag>& flags, const FlagValues& values) {
  for (const Flag& flag : flags) {
    const auto given = values.find(flag.name);
    if (given == values.end()) continue;
    const auto& [value, origin] = given->second;
    if (value.empty()) return notDone(origin + " needs a value");
    const Result<> set = flag.set(value);
    if (!set) return notDone(origin + ": " + set.error().message);
  }
  return {};
}

Result<std::vector<std::string>> readTextLines(const std::string& path) {
  const Result<std::string> bytes = readShortFile(path);
  if (!bytes) return std::unexpected(bytes.error());
  // Zeros come from UTF-16. A comment may have any other byte.
  if (const auto byte = text::firstForeignByte(*bytes); byte && bytes->contains('\0')) {
    return notDone(std::format("'{}', line {}: {}", path, byte->line, byte->sentence));
  }
  return std::ranges::to<std::vector<std::string>>(text::linesOfFile(*bytes));
}

Result<std::vector<std::string>> readPasswords(const std::string& path) {
  Result<std::vector<std::string>> lines = readTextLines(path);
  if (!lines) return std::unexpected(lines.error());
  std::erase_if(*lines, [](const std::string& line) { return text::trimmed(line).empty(); });
  const auto wrong = [&](const char* what) { return notDone("'" + path + "' " + what); };
  if (lines->empty()) return wrong("is empty: expected a password on one line");
  if (lines->size() > 2) {
    return wrong(
        "has more than two lines: expected a password on one line, or two during a rotation");
  }
  for (const std::string& password : *lines) {
    if (text::trimmed(password) != password) {
      return wrong("has whitespace before or after the password: remove it");
    }
    if (!text::isUtf8(password)) return wrong("is not in UTF-8: save it as UTF-8");
  }
  return lines;
}

Flag passwordFlag(std::string& out, std::string help) {
  const auto set = [&out](const std::string& path) -> Result<> {
    const Result<std::vector<std::string>> passwords = readPasswords(path);
    if (!passwords) return std::unexpected(passwords.error());
    out = passwords->front();
    return {};
  };
  return {"password-file", "FILE", std::move(help), set};
}

}  // namespace raft::serve
