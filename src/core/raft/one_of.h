// A value of one of many kinds, like std::variant, but quick to compile.
//
// Each source that copies, compares or visits a std::variant compiles code for all its kinds. With
// a hundred of them, that takes most of the source's time. Here one source compiles most of it. So
// declare `extern template class OneOf<…>` in the header that names the kinds, and instantiate the
// template in one source.
#pragma once
#include <algorithm>
#include <array>
#include <cstddef>
#include <cstring>
#include <memory>
#include <new>
#include <type_traits>
#include <utility>
#include <variant>

namespace raft {

// The place of Kind among the alternatives of a variant, or their number if it is not one.
template <class Kind, class Variant>
inline constexpr std::size_t placeOf = 0;
template <class Kind, class... Kinds>
inline constexpr std::size_t placeOf<Kind, std::variant<Kinds...>> = [] {
  std::size_t place = 0;
  static_cast<void>(((!std::is_same_v<Kind, Kinds> && ++place != 0) && ...));
  return place;
}();

// Enough bytes for any of these kinds.
template <class Variant>
struct RoomFor;
template <class... Kinds>
struct RoomFor<std::variant<Kinds...>> {
  alignas(Kinds...) std::byte bytes[std::max({sizeof(Kinds)...})];
};

namespace one_of_detail {

// `Void` is const if the value is.
template <class Void, class Kind>
using Its = std::conditional_t<std::is_const_v<Void>, const Kind, Kind>;

template <class Result, class Void, class Kind, class Visitor>
Result visitAs(Void* value, Visitor& visitor) {
  return visitor(*static_cast<Its<Void, Kind>*>(value));
}

// For each kind, the function that calls the visitor with a value of it.
template <class Void, class Visitor, class First, class... Kinds>
constexpr auto visitsOf(const std::variant<First, Kinds...>*) {
  using Result = std::invoke_result_t<Visitor&, Its<Void, First>&>;
  return std::array{&visitAs<Result, Void, First, Visitor>,
                    &visitAs<Result, Void, Kinds, Visitor>...};
}
template <class Void, class Visitor, class Any>
inline constexpr auto visits =
    visitsOf<Void, Visitor>(static_cast<const typename Any::Kinds*>(nullptr));

}  // namespace one_of_detail

// `Any::Kinds` is a std::variant of the kinds. It is only a list: no value of it exists. The names
// of functions contain `Any`, which is short, and not the list.
template <class Any>
class OneOf {
 public:
  using Kinds = typename Any::Kinds;
  static constexpr std::size_t count = std::variant_size_v<Kinds>;

  OneOf();  // of the first kind
  template <class Kind>
    requires(placeOf<Kind, typename Any::Kinds> < count)
  OneOf(Kind kind) : place_(placeOf<Kind, Kinds>) {
    std::construct_at(reinterpret_cast<Kind*>(room_.bytes), std::move(kind));
  }
  OneOf(const OneOf&);
  OneOf(OneOf&&) noexcept;
  OneOf& operator=(const OneOf&);
  OneOf& operator=(OneOf&&) noexcept;
  ~OneOf();
  bool operator==(const OneOf&) const;

  // The place of its kind in the list.
  std::size_t place() const { return place_; }
  // Whether it is of one of these kinds.
  template <class... Some>
  bool is() const {
    return ((place_ == placeOf<Some, Kinds>) || ...);
  }
  // The value, or null if it is of another kind.
  template <class Kind>
  const Kind* as() const {
    static_assert(placeOf<Kind, Kinds> < count);
    return is<Kind>() ? std::launder(reinterpret_cast<const Kind*>(room_.bytes)) : nullptr;
  }
  template <class Kind>
  Kind* as() {
    return const_cast<Kind*>(std::as_const(*this).template as<Kind>());
  }
  // Calls visitor(value), as std::visit does.
  template <class Visitor>
  decltype(auto) visit(Visitor&& visitor) const {
    return one_of_detail::visits<const void, std::remove_reference_t<Visitor>, Any>[place_](
        room_.bytes, visitor);
  }
  template <class Visitor>
  decltype(auto) visit(Visitor&& visitor) {
    return one_of_detail::visits<void, std::remove_reference_t<Visitor>, Any>[place_](room_.bytes,
                                                                                      visitor);
  }

 private:
  RoomFor<Kinds> room_;
  unsigned char place_ = 0;
};

namespace one_of_detail {

// Null where copying the bytes is enough, or nothing is to be done.
struct Operations {
  void (*copy)(void* to, const void* from) = nullptr;
  void (*move)(void* to, void* from) = nullptr;
  void (*destroy)(void* kind) = nullptr;
  bool (*equal)(const void* one, const void* other) = nullptr;
};

template <class Kind>
constexpr Operations operationsOn() {
  Operations its;
  if constexpr (!std::is_trivially_copyable_v<Kind>) {
    its.copy = [](void* to, const void* from) {
      std::construct_at(static_cast<Kind*>(to), *static_cast<const Kind*>(from));
    };
    its.move = [](void* to, void* from) {
      std::construct_at(static_cast<Kind*>(to), std::move(*static_cast<Kind*>(from)));
    };
    its.destroy = [](void* kind) { std::destroy_at(static_cast<Kind*>(kind)); };
  }
  if constexpr (!std::is_empty_v<Kind>) {
    its.equal = [](const void* one, const void* other) {
      return *static_cast<const Kind*>(one) == *static_cast<const Kind*>(other);
    };
  }
  return its;
}

template <class... Kinds>
constexpr auto operationsOf(const std::variant<Kinds...>*) {
  return std::array{operationsOn<Kinds>()...};
}
template <class Any>
inline constexpr auto operations =
    operationsOf(static_cast<const typename OneOf<Any>::Kinds*>(nullptr));

}  // namespace one_of_detail

template <class Any>
OneOf<Any>::OneOf() : OneOf(std::variant_alternative_t<0, Kinds>()) {}

template <class Any>
OneOf<Any>::OneOf(const OneOf& other) : place_(other.place_) {
  const auto copy = one_of_detail::operations<Any>[place_].copy;
  copy ? copy(room_.bytes, other.room_.bytes)
       : void(std::memcpy(room_.bytes, other.room_.bytes, sizeof room_.bytes));
}

template <class Any>
OneOf<Any>::OneOf(OneOf&& other) noexcept : place_(other.place_) {
  const auto move = one_of_detail::operations<Any>[place_].move;
  move ? move(room_.bytes, other.room_.bytes)
       : void(std::memcpy(room_.bytes, other.room_.bytes, sizeof room_.bytes));
}

template <class Any>
OneOf<Any>::~OneOf() {
  if (const auto destroy = one_of_detail::operations<Any>[place_].destroy) destroy(room_.bytes);
}

template <class Any>
OneOf<Any>& OneOf<Any>::operator=(const OneOf& other) {
  return *this = OneOf(other);
}

template <class Any>
OneOf<Any>& OneOf<Any>::operator=(OneOf&& other) noexcept {
  if (this == &other) return *this;
  std::destroy_at(this);
  return *std::construct_at(this, std::move(other));
}

template <class Any>
bool OneOf<Any>::operator==(const OneOf& other) const {
  if (place_ != other.place_) return false;
  const auto equal = one_of_detail::operations<Any>[place_].equal;
  return !equal || equal(room_.bytes, other.room_.bytes);
}

}  // namespace raft
