// Any bytes at the HTTP port. However they are split, the request must be the same, and the parser
// must decide within its limit.
#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "raft/assert.h"
#include "serve/http/message.h"
#include "serve/limits.h"

namespace raft::serve {
namespace {

struct Outcome {
  std::string path;
  std::string host;
  std::string response;
  bool operator==(const Outcome&) const = default;
};

Outcome outcomeOf(const HttpRequest& request) {
  RAFT_ASSERT(request.path.size() + request.host.size() < maxHttpHeadBytes,
              "The request is larger than the limit.");
  RAFT_ASSERT(request.refusal || !request.path.empty(), "An accepted request has no path.");
  return {request.path, request.host,
          httpResponse(request, request.refusal.value_or(HttpReply{.body = "ok"}))};
}

// Returns nothing if the parser waits for more.
std::optional<Outcome> parse(std::string_view bytes, std::size_t piece) {
  HttpRequestParser parser;
  for (std::size_t at = 0; at < bytes.size(); at += piece) {
    if (const auto request = parser.feed(bytes.substr(at, piece))) return outcomeOf(*request);
    RAFT_ASSERT(std::min(at + piece, bytes.size()) < maxHttpHeadBytes,
                "The parser waits beyond its limit.");
  }
  return std::nullopt;
}

// The library http-parser reports no coverage, so the fuzzer would not find a valid request alone.
// The shape selects the part of one that the bytes replace.
std::string requestWith(const std::string& bytes, std::uint8_t shape) {
  const std::string line = "GET / HTTP/1.1\r\n";
  switch (shape % 6) {
    case 0: return "HEAD /" + bytes + " HTTP/1.1\r\n\r\n";
    case 1: return "GET http://" + bytes + " HTTP/1.0\r\n\r\n";
    case 2: return line + "Host:" + bytes + "\r\n\r\n";
    case 3: return line + "A:" + bytes + "\r\nHost: a\r\n\r\n";
    case 4: return line + "Host: " + std::string(maxHttpHeadBytes - 32, 'a') + bytes + "\r\n\r\n";
    default: return bytes;
  }
}

}  // namespace
}  // namespace raft::serve

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using raft::serve::parse;
  if (size < 2) return 0;
  const std::string bytes = raft::serve::requestWith({data + 2, data + size}, data[0]);
  RAFT_ASSERT(parse(bytes, bytes.size()) == parse(bytes, 1 + data[1]),
              "The request depends on the split.");
  return 0;
}
