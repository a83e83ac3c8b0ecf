// Reflection for plain structs: the number of their fields, their names, and a visit of each.
//
// Comparisons, JSON, printing and the wire codec use it, so that none can miss or misspell a field.
// A plain struct is an aggregate without a base, such as each message, effect, fact and role. Use:
//
//     eachField(request, [&](std::string_view name, const auto& field) { … });
//     static_assert(fieldNames<ConflictHint>[0] == "term");
//     nameOf(Transferred::NotAVoter) == "notAVoter"
//
// C++23 has no reflection. Instead, structured bindings find the members. Their names come from
// __PRETTY_FUNCTION__ of a function whose template argument is the member's address.
#pragma once
#include <array>
#include <cstdint>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>

namespace raft {

template <class T>
concept PlainStruct = std::is_class_v<T> && std::is_aggregate_v<T>;

namespace fields_detail {

struct Anything {
  template <class T>
  operator T() const;
};

// A struct has as many fields as initialisers fit between its braces.
template <class T, class... Initialisers>
consteval std::uint32_t count() {
  if constexpr (requires { T{Initialisers{}..., Anything{}}; }) {
    return count<T, Initialisers..., Anything>();
  } else {
    return sizeof...(Initialisers);
  }
}

}  // namespace fields_detail

template <PlainStruct T>
inline constexpr std::uint32_t fieldCount = fields_detail::count<T>();

// Returns visit(field, field …), with all fields of `value` in the order of their declaration.
template <class T, class Visit>
  requires PlainStruct<std::remove_const_t<T>>
constexpr decltype(auto) withFields(T& value, Visit&& visit) {
  constexpr std::uint32_t count = fieldCount<std::remove_const_t<T>>;
  static_assert(count <= 24, "for structs of more fields, add lines below");
  // clang-format off
#define RAFT_FIELDS(number, ...) \
  else if constexpr (count == number) { auto& [__VA_ARGS__] = value; return visit(__VA_ARGS__); }
  if constexpr (count == 0) { return visit(); }
  RAFT_FIELDS(1, a)
  RAFT_FIELDS(2, a, b)
  RAFT_FIELDS(3, a, b, c)
  RAFT_FIELDS(4, a, b, c, d)
  RAFT_FIELDS(5, a, b, c, d, e)
  RAFT_FIELDS(6, a, b, c, d, e, f)
  RAFT_FIELDS(7, a, b, c, d, e, f, g)
  RAFT_FIELDS(8, a, b, c, d, e, f, g, h)
  RAFT_FIELDS(9, a, b, c, d, e, f, g, h, i)
  RAFT_FIELDS(10, a, b, c, d, e, f, g, h, i, j)
  RAFT_FIELDS(11, a, b, c, d, e, f, g, h, i, j, k)
  RAFT_FIELDS(12, a, b, c, d, e, f, g, h, i, j, k, l)
  RAFT_FIELDS(13, a, b, c, d, e, f, g, h, i, j, k, l, m)
  RAFT_FIELDS(14, a, b, c, d, e, f, g, h, i, j, k, l, m, n)
  RAFT_FIELDS(15, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o)
  RAFT_FIELDS(16, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p)
  RAFT_FIELDS(17, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q)
  RAFT_FIELDS(18, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r)
  RAFT_FIELDS(19, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s)
  RAFT_FIELDS(20, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t)
  RAFT_FIELDS(21, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u)
  RAFT_FIELDS(22, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u, v)
  RAFT_FIELDS(23, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u, v, w)
  RAFT_FIELDS(24, a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u, v, w, x)
#undef RAFT_FIELDS
  // clang-format on
}

namespace fields_detail {

// The last identifier in __PRETTY_FUNCTION__: the name of a field, an enumerator or a type. For a
// value without an enumerator it is a number.
consteval std::string_view lastWord(std::string_view signature) {
  const auto isPart = [](char c) {
    return ('a' <= c && c <= 'z') || ('A' <= c && c <= 'Z') || ('0' <= c && c <= '9') || c == '_';
  };
  std::uint64_t end = signature.size();
  while (!isPart(signature[end - 1])) --end;
  std::uint64_t begin = end;
  while (isPart(signature[begin - 1])) --begin;
  return signature.substr(begin, end - begin);
}
template <auto argument>
consteval auto wordFor() {
  return lastWord(__PRETTY_FUNCTION__);
}
template <class Argument>
consteval auto wordForType() {
  return lastWord(__PRETTY_FUNCTION__);
}

// `word` with a small first letter, in memory of its own.
template <std::uint64_t size>
consteval std::array<char, size> small(std::string_view word) {
  std::array<char, size> letters{};
  for (std::uint64_t i = 0; i < size; ++i) letters[i] = word[i];
  if ('A' <= letters[0] && letters[0] <= 'Z') letters[0] += 'a' - 'A';
  return letters;
}
template <auto value>
inline constexpr auto smallWord = small<wordFor<value>().size()>(wordFor<value>());
template <class T>
inline constexpr auto smallTypeWord = small<wordForType<T>().size()>(wordForType<T>());

template <class Enum, std::uint32_t value = 0>
consteval std::uint32_t countEnumerators() {
  constexpr char first = wordFor<static_cast<Enum>(value)>()[0];
  if constexpr ('0' <= first && first <= '9') {
    return value;
  } else {
    return countEnumerators<Enum, value + 1>();
  }
}

#ifdef __clang__
#pragma clang diagnostic push
#pragma clang diagnostic ignored "-Wundefined-var-template"
#endif
// It is never defined: only the addresses of its members are used.
template <class T>
extern const T nowhere;

template <class T>
inline constexpr auto addresses = withFields(
    nowhere<T>, [](const auto&... fields) { return std::tuple<decltype(&fields)...>(&fields...); });
#ifdef __clang__
#pragma clang diagnostic pop
#endif

template <class T>
consteval auto names() {
  return []<std::uint64_t... place>(std::integer_sequence<std::uint64_t, place...>) {
    return std::array<std::string_view, sizeof...(place)>{
        wordFor<std::get<place>(addresses<T>)>()...};
  }(std::make_integer_sequence<std::uint64_t, fieldCount<T>>());
}

}  // namespace fields_detail

// The names of the fields, in the order of their declaration.
template <PlainStruct T>
inline constexpr auto fieldNames = fields_detail::names<T>();

// Calls visit(name, field) for each field of `value`, in the order of their declaration.
template <class T, class Visit>
  requires PlainStruct<std::remove_const_t<T>>
constexpr void eachField(T& value, Visit&& visit) {
  withFields(value, [&](auto&... fields) {
    const std::string_view* name = fieldNames<std::remove_const_t<T>>.data();
    (visit(*name++, fields), ...);
  });
}

// For enumerations whose values are 0, 1, 2 … without gaps.
template <class Enum>
  requires std::is_enum_v<Enum>
inline constexpr std::uint32_t enumeratorCount = fields_detail::countEnumerators<Enum>();

// The name of an enumerator, with a small first letter. Requires that there is one.
template <class Enum>
  requires std::is_enum_v<Enum>
constexpr std::string_view nameOf(Enum value) {
  constexpr auto names = []<std::uint64_t... i>(std::integer_sequence<std::uint64_t, i...>) {
    using fields_detail::smallWord;
    return std::array{std::string_view(smallWord<static_cast<Enum>(i)>.data(),
                                       smallWord<static_cast<Enum>(i)>.size())...};
  }(std::make_integer_sequence<std::uint64_t, enumeratorCount<Enum>>());
  return names[static_cast<std::uint64_t>(value)];
}

// The name of a type without its namespaces, with a small first letter.
template <class T>
inline constexpr std::string_view typeName = {fields_detail::smallTypeWord<T>.data(),
                                              fields_detail::smallTypeWord<T>.size()};

// Plain structs are equal if all their fields are.
template <PlainStruct T>
constexpr bool operator==(const T& one, const T& other) {
  static_assert(fieldCount<T> != 0 || std::is_empty_v<T>, "fields that begin as nothing");
  return withFields(one, [&](const auto&... its) {
    return withFields(other, [&](const auto&... others) { return ((its == others) && ...); });
  });
}

}  // namespace raft
