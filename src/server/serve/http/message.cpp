#include "serve/http/message.h"

#include <charconv>
#include <format>
#include <utility>

#include "redis/protocol/words.h"
#include "serve/limits.h"

namespace raft::serve {
namespace {

// The page may load its own script, style and data, and nothing else.
constexpr const char* contentPolicy =
    "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:; "
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
    "require-trusted-types-for 'script'";

HttpRequest badRequest() { return {.refusal = HttpReply{HTTP_STATUS_BAD_REQUEST}}; }

// Replaces each %XX by its byte.
std::string percentDecoded(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const std::string_view digits = text.substr(1, 2);
    unsigned char byte = 0;
    const bool isEscape =
        text.front() == '%' && digits.size() == 2 &&
        std::from_chars(digits.begin(), digits.end(), byte, 16).ptr == digits.end();
    out += isEscape ? static_cast<char>(byte) : text.front();
    text.remove_prefix(isEscape ? 3 : 1);
  }
  return out;
}

}  // namespace

std::optional<HttpRequest> HttpRequestParser::feed(std::string_view bytes) {
  if (bytes.empty()) return std::nullopt;  // the library would take it for the end of the input
  http_parser_settings callbacks = {};
  callbacks.on_url = [](http_parser* parser, const char* piece, std::size_t size) {
    static_cast<HttpRequestParser*>(parser->data)->url_.append(piece, size);
    return 0;
  };
  callbacks.on_header_field = [](http_parser* parser, const char* piece, std::size_t size) {
    auto& self = *static_cast<HttpRequestParser*>(parser->data);
    if (std::exchange(self.isInValue_, false)) self.field_.clear();
    self.field_.append(piece, size);
    return 0;
  };
  callbacks.on_header_value = [](http_parser* parser, const char* piece, std::size_t size) {
    auto& self = *static_cast<HttpRequestParser*>(parser->data);
    self.isInValue_ = true;
    if (redis::equalsIgnoreCase(self.field_, "host")) self.host_.append(piece, size);
    return 0;
  };
  callbacks.on_headers_complete = [](http_parser* parser) {
    static_cast<HttpRequestParser*>(parser->data)->isComplete_ = true;
    http_parser_pause(parser, 1);
    return 0;
  };
  parser_.data = this;
  bytes = bytes.substr(0, maxHttpHeadBytes - parsedBytes_);
  parsedBytes_ += http_parser_execute(&parser_, &callbacks, bytes.data(), bytes.size());
  if (isComplete_) return completedRequest();
  if (parser_.http_errno != HPE_OK || parsedBytes_ == maxHttpHeadBytes) return badRequest();
  return std::nullopt;
}

HttpRequest HttpRequestParser::completedRequest() const {
  if (parser_.http_major != 1) return badRequest();
  if (parser_.method != HTTP_GET && parser_.method != HTTP_HEAD) {
    return {.refusal = HttpReply{HTTP_STATUS_METHOD_NOT_ALLOWED,
                                 "This port is read-only: use GET or HEAD.\n", "text/plain"}};
  }
  http_parser_url parts = {};
  if (http_parser_parse_url(url_.data(), url_.size(), 0, &parts) != 0) return badRequest();
  const bool hasPath = (parts.field_set & (1U << UF_PATH)) != 0;
  const auto& path = parts.field_data[UF_PATH];
  return {hasPath ? percentDecoded(url_.substr(path.off, path.len)) : "/",
          parser_.method == HTTP_HEAD, host_};
}

std::string httpResponse(const HttpRequest& request, const HttpReply& reply) {
  return std::format(
      "HTTP/1.1 {} {}\r\n"
      "{}"
      "Cache-Control: no-store\r\n"
      "Connection: close\r\n"
      "Content-Length: {}\r\n"
      "Content-Security-Policy: {}\r\n"
      "Content-Type: {}\r\n"
      "X-Content-Type-Options: nosniff\r\n"
      "\r\n{}",
      reply.status, http_status_str(static_cast<http_status>(reply.status)),
      reply.status == HTTP_STATUS_METHOD_NOT_ALLOWED ? "Allow: GET, HEAD\r\n" : "",
      reply.body.size(), contentPolicy, reply.type, request.isHead ? "" : reply.body);
}

}  // namespace raft::serve
