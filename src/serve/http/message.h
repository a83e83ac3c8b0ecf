// Requests and responses of HTTP as bytes, through cpp-httplib. Only GET and HEAD are served.
#pragma once
#include <optional>
#include <string>
#include <string_view>

namespace raft::serve {

struct HttpReply {
  int status = 200;
  std::string body = {};
  std::string type = "text/plain; charset=utf-8";
};

// `head` is a request up to its empty line. Nothing if it is malformed, or has another method.
std::optional<std::string> requestedPath(std::string_view head);

// The response with that reply, or the refusal of a request that has no requestedPath(). It says
// that the connection closes.
std::string httpResponse(std::string_view head, const HttpReply& reply);

}  // namespace raft::serve
