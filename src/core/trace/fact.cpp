#include "trace/fact.h"

#include <array>

#include "raft/fields.h"

namespace raft {

template class OneOf<trace::AnyKind>;

namespace trace {

std::string_view kindName(std::size_t place) {
  static constexpr auto names = []<class... Kinds>(std::type_identity<std::variant<Kinds...>>) {
    // raft::WriteFailed is an input.
    return std::array{std::is_same_v<Kinds, WriteFailure> ? "writeFailed" : typeName<Kinds>...};
  }(std::type_identity<AnyKind::Kinds>());
  return names[place];
}

}  // namespace trace
}  // namespace raft
