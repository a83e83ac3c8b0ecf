#include "trace/phrase.h"

#include <array>

#include "raft/assert.h"

namespace raft::trace {

namespace {

// For each character, whether it can be a sign of a pattern. Most cannot.
constexpr auto mayBeSign = [] {
  std::array<bool, 256> all{};
  for (const char sign : {'%', '$', '[', ']', '{', '}', '|', '?', '<', '>'}) {
    all[static_cast<unsigned char>(sign)] = true;
  }
  return all;
}();

// Takes the beginning of `text` up to the first such sign outside of brackets.
template <class IsEnd>
std::string_view taken(std::string_view& text, IsEnd isEnd) {
  std::size_t end = 0;
  for (std::uint32_t depth = 0; end < text.size(); ++end) {
    const char sign = text[end];
    if (!mayBeSign[static_cast<unsigned char>(sign)]) continue;
    if (depth == 0 && isEnd(sign)) break;
    if (sign == '[' || sign == '{') ++depth;
    if (sign == ']' || sign == '}') --depth;
  }
  const std::string_view out = text.substr(0, end);
  text.remove_prefix(end);
  return out;
}

// Takes a name of letters from the beginning of `text`.
std::string_view nameIn(std::string_view& text) {
  const auto isLetter = [](char c) { return ('a' <= c && c <= 'z') || ('A' <= c && c <= 'Z'); };
  const auto end = std::ranges::find_if_not(text, isLetter);
  const std::string_view name(text.begin(), end);
  text.remove_prefix(name.size());
  return name;
}

}  // namespace

std::optional<Gap> Phrase::find(const Texts& all, std::string_view name) const {
  const auto found = std::ranges::find(all, name, &Texts::value_type::first);
  if (found == all.end()) return std::nullopt;
  return found->second;
}

std::optional<Gap> Phrase::field(std::string_view name, const Source& source) const {
  std::optional<Gap> found;
  for (auto each = source.fields->begin(); !found && each != source.fields->end(); ++each) {
    found = each->find_(each->all_, name, *this);
  }
  return found;
}

// The first alternative between two brackets whose condition is true. Of two without conditions,
// `many` chooses the second.
std::string_view Phrase::chosen(std::string_view alternatives, bool many,
                                const Source& source) const {
  for (bool first = true; !alternatives.empty(); first = false) {
    std::string_view one = taken(alternatives, [](char c) { return c == '|'; });
    alternatives.remove_prefix(std::min<std::size_t>(1, alternatives.size()));
    std::string_view rest = one;
    const std::string_view name = nameIn(rest);
    const std::string_view wanted =
        rest.starts_with('=') ? taken(rest, [](char c) { return c == '?'; }) : "";
    if (!rest.starts_with('?')) return first && many ? alternatives : one;
    const Gap its = field(name, source).value_or(Gap());
    if (wanted.empty() ? its.holds : its.text == wanted.substr(1)) return rest.substr(1);
  }
  return {};
}

Phrase::Cited Phrase::citing(std::string_view pattern, const std::vector<Fields>& fields) const {
  Cited out;
  out.text = fill(pattern, {.fields = &fields}, &out.sections);
  return out;
}

std::string Phrase::fill(std::string_view pattern, Source source) const {
  return fill(pattern, source, nullptr);
}

std::string Phrase::fill(std::string_view pattern, Source source, std::string* sections) const {
  std::string out;
  const auto isSign = [&](char c) {
    return c == '%' || c == '$' || c == '[' || c == '{' || (c == '<' && sections != nullptr);
  };
  const auto append = [&](const auto& again, std::string_view rest, bool many) -> void {
    while (true) {
      out += taken(rest, isSign);
      if (rest.empty()) return;
      const char sign = rest.front();
      rest.remove_prefix(1);
      if (sign == '%') {
        many = source.next->many;
        out += (source.next++)->text;
      } else if (sign == '$') {
        const std::optional<Gap> gap = field(nameIn(rest), source);
        RAFT_ASSERT(gap, "a sentence names fields that exist");
        many = gap->many;
        out += gap->text;
      } else if (sign == '<') {
        *sections = fill(taken(rest, [](char c) { return c == '>'; }), source);
        rest.remove_prefix(1);
        if (!sections->empty()) out += "(" + *sections + ")";
      } else {
        const std::string_view alternatives =
            taken(rest, [](char c) { return c == ']' || c == '}'; });
        rest.remove_prefix(1);
        again(again, chosen(alternatives, sign == '[' ? many_ : many, source), many);
      }
    }
  };
  append(append, pattern, source.many);
  return out;
}

}  // namespace raft::trace
