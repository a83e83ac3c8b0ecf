// The kinds of facts in plain words, for a hunt that says what it has met.
#pragma once
#include <cstddef>
#include <string_view>

namespace raft::cli {

// The kind at this place of trace::AnyKind, to follow "never met": "a refused vote". Empty for the
// kinds that are no behaviour of a cluster: the remarks of a scenario, and findings.
std::string_view factInWords(std::size_t place);

}  // namespace raft::cli
