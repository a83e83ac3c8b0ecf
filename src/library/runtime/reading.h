// The parts of a read of a Replica.
#pragma once
#include <array>
#include <cstddef>
#include <functional>
#include <optional>
#include <ranges>
#include <type_traits>
#include <utility>

#include "machine/machine.h"
#include "node/result.h"

namespace raft::runtime {

template <class T>
concept Points = std::is_reference_v<T> ||
                 (std::is_pointer_v<T> && !std::is_function_v<std::remove_pointer_t<T>>) ||
                 (requires { sizeof(T); } && std::is_class_v<T> &&
                  (requires(T it) {
                    *it;
                    ++it;
                  } || std::ranges::enable_borrowed_range<T> ||
                   std::derived_from<T, std::ranges::view_interface<T>>));

// Whether a value is a pointer, an iterator or a view, or a standard container of such. No C++23
// can look into a struct.
template <class T>
constexpr bool borrows = Points<T>;
template <class T>
constexpr bool borrows<const T> = borrows<T>;
template <template <class...> class Holder, class... Parts>
constexpr bool borrows<Holder<Parts...>> = Points<Holder<Parts...>> || (borrows<Parts> || ...);
template <class T, std::size_t size>
constexpr bool borrows<std::array<T, size>> = borrows<T>;
template <class T>
constexpr bool borrows<std::reference_wrapper<T>> = true;

// Shared by the two halves of a read, so that neither function nor value needs a copy.
template <class M, class Function>
struct Reading {
  using Value = std::invoke_result_t<Function&, const machine::MachineOf<M>&>;

  explicit Reading(Function f) : function(std::move(f)) {}
  void run(const machine::Machine& machine) {
    const auto& own = static_cast<const machine::MachineOf<M>&>(machine);
    if constexpr (std::is_void_v<Value>) {
      function(own);
      result.emplace();
    } else {
      result.emplace(std::in_place, function(own));
    }
  }

  Function function;
  std::optional<Result<Value>> result;
};

}  // namespace raft::runtime
