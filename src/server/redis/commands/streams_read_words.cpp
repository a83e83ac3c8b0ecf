// Parses the words of XREAD and XREADGROUP.
#include "redis/commands/streams_read.h"

namespace raft::redis::streams {
namespace {

// The number of words of the first option, with its name. It is 0 if they begin with no whole one.
std::size_t sizeOfOption(Args words) {
  if (words.empty()) return 0;
  std::size_t size = 0;
  if (equalsIgnoreCase(words[0], "noack")) size = 1;
  if (equalsIgnoreCase(words[0], "block") || equalsIgnoreCase(words[0], "count")) size = 2;
  if (equalsIgnoreCase(words[0], "group")) size = 3;
  return size <= words.size() ? size : 0;
}

Parsed<Millis> parseBlock(std::string_view word) {
  // Redis refuses what would overflow when it adds the time.
  constexpr Millis maxTimeout = 9'223'370'000'000'000'000;
  const std::optional<std::int64_t> timeout = parseInteger(word);
  if (!timeout) return std::unexpected("ERR timeout is not an integer or out of range");
  if (*timeout < 0) return std::unexpected("ERR timeout is negative");
  if (*timeout >= maxTimeout) return std::unexpected("ERR timeout is out of range");
  return *timeout;
}

Parsed<void> applyOption(Args option, bool isGroupCommand, ReadWords& words) {
  if (equalsIgnoreCase(option[0], "block")) {
    const Parsed<Millis> timeout = parseBlock(option[1]);
    if (!timeout) return std::unexpected(timeout.error());
    words.timeout = *timeout;
  } else if (equalsIgnoreCase(option[0], "count")) {
    const std::optional<std::int64_t> count = parseInteger(option[1]);
    if (!count) return std::unexpected(notAnInteger);
    words.count = *count > 0 ? static_cast<std::uint64_t>(*count) : UINT64_MAX;
  } else if (equalsIgnoreCase(option[0], "group")) {
    if (!isGroupCommand) {
      return std::unexpected(
          "ERR The GROUP option is only supported by XREADGROUP. You called XREAD instead.");
    }
    words.isGroup = true;
    words.group = option[1];
    words.consumer = option[2];
  } else if (isGroupCommand) {
    words.isNoAck = true;
  } else {
    return std::unexpected(
        "ERR The NOACK option is only supported by XREADGROUP. You called XREAD instead.");
  }
  return {};
}

bool beginsWithStreams(Args words) {
  return words.size() > 1 && equalsIgnoreCase(words[0], "streams");
}

}  // namespace

Parsed<ReadWords> parseRead(Args args) {
  const bool isGroupCommand = equalsIgnoreCase(args[0], "xreadgroup");
  ReadWords words;
  Args rest = args.subspan(1);
  for (; sizeOfOption(rest) > 0; rest = rest.subspan(sizeOfOption(rest))) {
    const Parsed<void> applied = applyOption(rest, isGroupCommand, words);
    if (!applied) return std::unexpected(applied.error());
  }
  if (!beginsWithStreams(rest)) return std::unexpected(syntaxError);
  if (rest.size() % 2 == 0) {
    return std::unexpected(isGroupCommand ? "ERR Unbalanced 'xreadgroup' list of streams: for each "
                                            "stream key an ID or '>' must be specified."
                                          : "ERR Unbalanced 'xread' list of streams: for each "
                                            "stream key an ID or '$' must be specified.");
  }
  if (isGroupCommand && !words.isGroup) {
    return std::unexpected("ERR Missing GROUP option for XREADGROUP");
  }
  words.keys = rest.subspan(1, rest.size() / 2);
  words.ids = rest.last(rest.size() / 2);
  if (words.keys.size() * (words.group.size() + words.consumer.size()) > maxGroupReadNameBytes) {
    return std::unexpected(namesTooLong);
  }
  return words;
}

Args keysOfRead(Args args) {
  Args rest = args.subspan(1);
  while (sizeOfOption(rest) > 0) rest = rest.subspan(sizeOfOption(rest));
  if (!beginsWithStreams(rest) || rest.size() % 2 == 0) return {};
  return rest.subspan(1, rest.size() / 2);
}

std::string_view errorInScript(const CommandSpec& command, Args args) {
  if (command.operands != Operands::StreamRead) return {};
  for (Args rest = args.subspan(1); sizeOfOption(rest) > 0;) {
    if (equalsIgnoreCase(rest[0], "block")) {
      return command.has(CommandSpec::ReadOnly)
                 ? "ERR xread command is not allowed with BLOCK option from scripts"
                 : "ERR xreadgroup command is not allowed with BLOCK option from scripts";
    }
    rest = rest.subspan(sizeOfOption(rest));
  }
  return {};
}

}  // namespace raft::redis::streams
