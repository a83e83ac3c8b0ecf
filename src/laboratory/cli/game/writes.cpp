#include "cli/game/writes.h"

#include <algorithm>

#include "cli/game/line.h"
#include "kv/request.h"
#include "scenario/language/event_question.h"
#include "text/text.h"

namespace raft::cli::game {
namespace writes {
namespace {

using scenario::isAmong;
using scenario::Parsed;
using scenario::Wrong;

bool isKey(const std::string& key) {
  return !key.empty() && !key.ends_with('-') &&
         key.find_first_of(" \t\"'`+*/%!<>()[]{},=") == std::string::npos;
}

Wrong unreadableWrite(const std::string& typed) {
  return {"{} is no write: expected a key and a value, such as SetX=10 or SetX=\"two words\"",
          text::quoted(typed)};
}

std::string putOf(const std::string& key, const std::string& value) {
  const std::string shortest = "Set" + key + "=" + value;
  const kv::Request put = {.operation = kv::Put{std::string_view(key), std::string_view(value)}};
  return kv::parse(shortest).operation == put.operation
             ? shortest
             : "put " + kv::word(key) + " " + kv::word(value);
}

// `typed` is a key and a value, with "=", "to" or a blank between them.
Parsed<std::string> parsePut(const std::string& typed, bool mayHaveSet,
                             const scenario::Commands& earlier) {
  const std::size_t end = typed.contains('=') ? typed.find('=') : typed.find_first_of(" \t");
  if (end == std::string::npos) return unreadableWrite(typed);
  std::string key = unquoted(typed.substr(0, end));
  std::string value(text::trimmed(std::string_view(typed).substr(end + 1)));
  if (key.ends_with(':')) key = unquoted(key.substr(0, key.size() - 1));  // x := 1
  if (!typed.contains('=') && splitWord(value).first == "to") value = splitWord(value).second;
  const bool isOwnForm =
      mayHaveSet && key.starts_with("Set") && key.size() > 3 && typed[end] == '=';
  if (mayHaveSet && key.size() > 3 && scenario::lowered(key).starts_with("set") &&
      !isAmong("setting settings setup", key)) {
    key.erase(0, key[3] == '_' || key[3] == '-' ? 4 : 3);
  } else if (mayHaveSet && key.size() > 3 && 'A' <= key[3] && key[3] <= 'Z') {
    if (const std::string typo = scenario::unreadable(key + "=" + value); !typo.empty())
      return Wrong("{}", typo);
  }
  const bool isOneWord = !value.empty() && value.find_first_of(" \t") == std::string::npos;
  // Words after a number are hardly a part of it: "SetX=10 please".
  const bool isText = isOwnForm && !text::parseCount(splitWord(value).first);
  const bool isPlain = !value.contains('=') && !value.contains('"') && (isOneWord || isText);
  if (!isKey(key) || (!isPlain && unquoted(value) == value)) return unreadableWrite(typed);
  return {putOf(isOwnForm ? key : keyAmong(key, earlier), unquoted(value))};
}

}  // namespace
}  // namespace writes

scenario::Commands commandsOf(const scenario::Scenario& game) {
  const scenario::Cast cast = castOf(game);  // this cast admits any command
  scenario::Commands commands;
  for (const std::string& each : cast.commands.all()) commands.add(each);
  return commands;
}

std::string keyAmong(const std::string& typed, const scenario::Commands& earlier) {
  if (earlier.hasKey(typed)) return typed;
  const bool isLetter = typed.size() == 1 && 'a' <= typed[0] && typed[0] <= 'z';
  return earlier.keyInOtherCase(typed).value_or(
      isLetter ? std::string(1, static_cast<char>(typed[0] - 'a' + 'A')) : typed);
}

scenario::Parsed<std::string> parseWrite(const std::string& typed,
                                         const scenario::Commands& earlier) {
  using namespace writes;
  const std::string text = unquoted(typed);
  const auto [verb, rest] = splitWord(text);
  if (verb == "set" && !rest.starts_with('=')) return parsePut(unquoted(rest), false, earlier);
  if (isAmong("put write store", verb) || (verb == "append" && splitWord(rest).first.contains('=')))
    return parsePut(unquoted(rest), rest.contains('='), earlier);
  if (!isAmong("append cas delete del unset", verb)) return parsePut(text, true, earlier);
  const std::string typedKey = rest.substr(0, rest.find(' '));
  const std::string key = keyAmong(typedKey, earlier);
  const bool deletes = !isAmong("append cas", verb);
  const std::string command =
      (deletes ? "delete" : verb) + " " + key + rest.substr(typedKey.size());
  const kv::Operation operation = kv::parse(command).operation;
  if (const auto* malformed = std::get_if<kv::Malformed>(&operation))
    return Wrong("{} is no write: expected {}", text::quoted(text), malformed->expected);
  if (deletes && !earlier.hasKey(key))
    return Wrong("no command has written the key {}", text::quoted(key));
  return {command};
}

}  // namespace raft::cli::game
