// HTTP/1 requests and responses as bytes. Only GET and HEAD are served.
#pragma once
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include <http_parser.h>

namespace raft::serve {

struct HttpReply {
  int status = HTTP_STATUS_OK;
  std::string body = {};
  std::string type = "text/plain; charset=utf-8";
};

struct HttpRequest {
  std::string path = {};  // decoded, without the query
  bool isHead = false;
  std::string host = {};  // the value of that header; empty without one
  // The reply to a request that is malformed, is too long, or has another method.
  std::optional<HttpReply> refusal = {};
};

// Parses the head of one request as its bytes arrive. It keeps only Host, and reads no body.
class HttpRequestParser {
 public:
  HttpRequestParser() { http_parser_init(&parser_, HTTP_REQUEST); }

  // Returns the request as soon as it is complete or refused. Do not call it after that.
  std::optional<HttpRequest> feed(std::string_view bytes);

 private:
  HttpRequest completedRequest() const;

  http_parser parser_ = {};
  std::string url_;
  std::string host_;
  std::string field_;  // the name of the header that is being read
  bool isInValue_ = false;
  std::size_t parsedBytes_ = 0;
  bool isComplete_ = false;
};

// The response says that the connection closes.
std::string httpResponse(const HttpRequest& request, const HttpReply& reply);

}  // namespace raft::serve
