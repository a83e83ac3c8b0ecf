#include "linear/values.h"

#include <algorithm>
#include <charconv>

#include "text/text.h"

namespace raft::linear {

Values::Values() { atom("nil"); }

ValueId Values::numberOf(Kind kind, std::string_view text, std::span<const ValueId> items) {
  std::uint64_t hash = static_cast<std::uint64_t>(kind) + 1;
  for (const char byte : text) hash = (hash ^ static_cast<unsigned char>(byte)) * 0x100000001b3;
  for (const ValueId item : items) hash = mixBits(hash ^ item) + 1;
  hash = mixBits(hash);
  const std::uint32_t known = index_.find(hash, [&](ValueId value) {
    return stored_[value].kind == kind &&
           (kind >= Kind::List ? std::ranges::equal(this->items(value), items)
                               : this->text(value) == text);
  });
  if (known != noState) return known;
  const ValueId value = size();
  index_.add(hash, value);
  if (kind >= Kind::List) {
    stored_.push_back({items_.size(), static_cast<std::uint32_t>(items.size()), kind});
    items_.insert(items_.end(), items.begin(), items.end());
  } else {
    stored_.push_back({bytes_.size(), static_cast<std::uint32_t>(text.size()), kind});
    bytes_ += text;
  }
  return value;
}

std::string_view Values::text(ValueId value) const {
  const Stored& stored = stored_[value];
  return std::string_view(bytes_).substr(stored.begin, stored.size);
}

std::span<const ValueId> Values::items(ValueId listOrSet) const {
  const Stored& stored = stored_[listOrSet];
  return std::span(items_).subspan(stored.begin, stored.size);
}

std::optional<std::uint64_t> Values::countOf(ValueId value) const {
  const std::optional<std::int64_t> whole = wholeOf(value);
  return whole >= 0 ? std::optional(static_cast<std::uint64_t>(*whole)) : std::nullopt;
}

std::optional<std::int64_t> Values::wholeOf(ValueId value) const {
  if (!is(value, Kind::Atom)) return std::nullopt;
  const std::string_view digits = text(value);
  std::int64_t whole = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), whole);
  const std::size_t most = digits.starts_with("-") ? 19 : 18;
  const bool all = error == std::errc() && end == digits.data() + digits.size();
  return all && digits.size() <= most ? std::optional(whole) : std::nullopt;
}

std::string Values::tell(ValueId value, std::uint32_t most) const {
  if (value == untold) return "?";
  if (isString(value)) {
    std::string_view rest = text(value);
    for (std::uint32_t shown = 0; !rest.empty() && shown < most; ++shown) text::takeCharacter(rest);
    std::string out = text::inQuotes(text(value).substr(0, text(value).size() - rest.size()));
    return rest.empty() ? out : out.insert(out.size() - 1, "…");
  }
  if (!isList(value) && !isSet(value)) {
    const std::string_view written = text(value);
    return written.size() <= most ? std::string(written)
                                  : std::string(written.substr(0, most)) + "…";
  }
  const std::string all = tell(items(value), most);
  return isSet(value) ? "#{" + all + "}" : "[" + all + "]";
}

std::string Values::tell(std::span<const ValueId> values, std::uint32_t most) const {
  std::string out;
  for (const ValueId value : values) {
    if (!out.empty()) out += " ";
    if (out.size() >= most) return out + "…";
    out += tell(value, most);
  }
  return out;
}

}  // namespace raft::linear
