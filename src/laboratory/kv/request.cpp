#include "kv/request.h"

#include <algorithm>
#include <charconv>
#include <type_traits>

#include "raft/fields.h"

namespace raft::kv {

namespace {

bool isLetterOrDigit(char c) {
  return ('a' <= c && c <= 'z') || ('A' <= c && c <= 'Z') || ('0' <= c && c <= '9');
}

// Whether a character needs no quotes. Bytes above 0x7f need none, so that UTF-8 stays readable.
bool isBare(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return byte > 0x20 && byte != 0x7f && c != '"' && c != '\\';
}

// Reading from the left. Each of these functions removes what it reads from `from`.

char take(std::string_view& from) {
  const char first = from.front();
  from.remove_prefix(1);
  return first;
}

bool takeIf(char sign, std::string_view& from) {
  const bool follows = from.starts_with(sign);
  if (follows) take(from);
  return follows;
}

// Reads the character after a backslash.
std::optional<char> takeEscaped(std::string_view& from) {
  if (from.empty()) return std::nullopt;
  const char kind = take(from);
  if (kind == '"' || kind == '\\') return kind;
  if (kind == 'n') return '\n';
  if (kind == 't') return '\t';
  if (kind != 'x' || from.size() < 2) return std::nullopt;
  unsigned char byte = 0;
  const char* const end = from.data() + 2;
  if (std::from_chars(from.data(), end, byte, 16).ptr != end) return std::nullopt;
  from.remove_prefix(2);
  return static_cast<char>(byte);
}

// Reads the text up to the closing quote.
std::optional<Command> takeQuoted(std::string_view& from) {
  std::string out;
  while (!from.empty()) {
    const char c = take(from);
    if (c == '"') return std::string_view(out);
    const std::optional<char> meant = c == '\\' ? takeEscaped(from) : c;
    if (!meant) return std::nullopt;
    out += *meant;
  }
  return std::nullopt;
}

// Reads blanks and a word, in quotes or not. Returns nothing if no complete word follows.
std::optional<Command> takeWord(std::string_view& from) {
  while (takeIf(' ', from)) continue;
  std::optional<Command> out;
  if (takeIf('"', from)) {
    out = takeQuoted(from);
  } else if (!from.empty() && isBare(from.front())) {
    out = std::string_view(from.begin(), std::ranges::find_if_not(from, isBare));
    from.remove_prefix(out->bytes().size());
  }
  return from.empty() || from.front() == ' ' ? out : std::nullopt;
}

// Reads a number above 0. Returns 0 if there is none, or if text() would not write it so.
std::uint64_t takeNumber(std::string_view& from) {
  const bool padded = from.starts_with('0');
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(from.data(), from.data() + from.size(), number);
  from.remove_prefix(static_cast<std::uint64_t>(end - from.data()));
  return padded || error != std::errc() ? 0 : number;
}

// Reads the words after the verb: one for each field of the operation, and no more.
template <class Made>
Operation withWords(std::string_view rest, const char* expected) {
  const auto read = [&](Command& field) {
    std::optional<Command> next = takeWord(rest);
    if (next) field = std::move(*next);
    return next.has_value();
  };
  Made made;
  const bool all = withFields(made, [&](auto&... fields) { return (read(fields) && ...); });
  if (all && rest.empty()) return made;
  return Malformed{expected};
}

Operation parseOperation(std::string_view text) {
  const std::string_view verb = text.substr(0, text.find(' '));
  const std::string_view rest = text.substr(verb.size());
  if (verb == "get") return withWords<Get>(rest, "get KEY");
  if (verb == "put") return withWords<Put>(rest, "put KEY VALUE");
  if (verb == "append") return withWords<Append>(rest, "append KEY VALUE");
  if (verb == "cas") return withWords<CompareAndSet>(rest, "cas KEY EXPECTED VALUE");
  if (verb == "delete") return withWords<Delete>(rest, "delete KEY");
  // SetX=10
  const auto equals = text.find('=');
  if (!text.starts_with("Set") || equals == text.npos || equals == 3) return Other{};
  const std::string_view key = text.substr(3, equals - 3);
  if (!std::ranges::all_of(key, isLetterOrDigit)) return Other{};
  return Put{key, text.substr(equals + 1)};
}

// Reads the text after the @.
Request parseInSession(std::string_view text) {
  const std::uint64_t session = takeNumber(text);
  if (session != 0 && text == " close") return {.operation = Close{}, .session = session};
  const std::uint64_t sequence = takeIf('#', text) ? takeNumber(text) : 0;
  const std::uint64_t firstUnanswered = takeIf('<', text) ? takeNumber(text) : sequence;
  const bool possible = session != 0 && 0 < firstUnanswered && firstUnanswered <= sequence;
  if (!possible || !takeIf(' ', text)) {
    return {.operation = Malformed{"@SESSION#REQUEST and an operation, such as @7#3 put x 1"}};
  }
  return {.operation = parseOperation(text),
          .session = session,
          .sequence = sequence,
          .firstUnanswered = firstUnanswered};
}

void addWord(std::string_view bytes, std::string& out) {
  if (!bytes.empty() && std::ranges::all_of(bytes, isBare)) {
    out += bytes;
    return;
  }
  constexpr const char* digits = "0123456789abcdef";
  out += '"';
  for (const char c : bytes) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte < 0x20 || byte == 0x7f) {
      out += {'\\', 'x', digits[byte >> 4], digits[byte & 15]};
    } else {
      if (c == '"' || c == '\\') out += '\\';
      out += c;
    }
  }
  out += '"';
}

// In the order of Operation.
constexpr std::string_view verbs[] = {"",    "",       "get",      "put",  "append",
                                      "cas", "delete", "register", "close"};

std::string textOf(const Operation& operation) {
  std::string out(verbs[operation.index()]);
  const auto add = [&](const Command& field) { addWord(field.bytes(), out += ' '); };
  const auto addWords = [&]<class Made>(const Made& made) {
    if constexpr (!std::is_same_v<Made, Malformed>) {
      withFields(made, [&](const auto&... fields) { (add(fields), ...); });
    }
  };
  std::visit(addWords, operation);
  return out;
}

// The text of a reply: some words, and perhaps its value.
struct Form {
  std::string_view words;
  enum : std::uint8_t { Alone, WithWord, WithText } value = Alone;
};
constexpr Form forms[] = {
    // in the order of Reply::Status
    {""},
    {"ok"},
    {"", Form::WithWord},
    {"nothing"},
    {"it is ", Form::WithWord},
    {"malformed: expected ", Form::WithText},
    {"session ", Form::WithText},
    {"refused: there is no such session"},
    {"refused: its reply was discarded"},
    {"refused: too many requests without reply"},
};
static_assert(std::size(forms) == enumeratorCount<Reply::Status>);

}  // namespace

Request parse(std::string_view command) {
  if (command.starts_with('@')) return parseInSession(command.substr(1));
  if (command == "register") return {.operation = Register{}};
  return {.operation = parseOperation(command)};
}

std::string text(const Request& request) {
  const std::string operation = textOf(request.operation);
  if (request.session == 0 || operation.empty()) return operation;
  std::string out = "@" + std::to_string(request.session);
  if (request.sequence != 0) out += "#" + std::to_string(request.sequence);
  if (request.firstUnanswered < request.sequence) {
    out += "<" + std::to_string(request.firstUnanswered);
  }
  return out + " " + operation;
}

std::string word(std::string_view bytes) {
  std::string out;
  addWord(bytes, out);
  return out;
}

std::string text(const Reply& reply) {
  const Form& form = forms[static_cast<std::uint8_t>(reply.status)];
  std::string out(form.words);
  if (form.value == Form::WithText) out += reply.value.bytes();
  if (form.value == Form::WithWord) addWord(reply.value.bytes(), out);
  // A value that looks like another reply needs quotes.
  const bool isValue = reply.status == Reply::Status::Value;
  return isValue && (out == "ok" || out == "nothing") ? '"' + out + '"' : out;
}

std::optional<Reply> parseReply(std::string_view text) {
  const auto withWord = [](Reply::Status status, std::string_view rest) -> std::optional<Reply> {
    std::optional<Command> value = takeWord(rest);
    if (!value || !rest.empty()) return std::nullopt;
    return Reply{status, std::move(*value)};
  };
  for (const Form& form : forms) {
    const auto status = static_cast<Reply::Status>(&form - forms);
    if (status == Reply::Status::Value || !text.starts_with(form.words)) continue;
    const std::string_view rest = text.substr(form.words.size());
    if (form.value == Form::WithText) return Reply{status, rest};
    if (form.value == Form::WithWord) return withWord(status, rest);
    if (rest.empty()) return Reply{status};
  }
  return withWord(Reply::Status::Value, text);
}

}  // namespace raft::kv
