// JSON, as the server writes it. Only sources include this, since the library is slow to compile.
#pragma once
#include <string>

#include <nlohmann/json.hpp>

namespace raft::serve {

// Keeps the fields in the order in which they were added.
using Json = nlohmann::ordered_json;

// One line. Bytes that are not UTF-8 become U+FFFD.
inline std::string toUtf8Json(const Json& json) {
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

// Writes JSON in ASCII, with \u escapes.
inline std::string toAsciiJson(const Json& json) {
  return json.dump(-1, ' ', true, Json::error_handler_t::replace);
}

}  // namespace raft::serve
