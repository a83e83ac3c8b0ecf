// The one source with the library's header. It is compiled apart, with the library's definitions.
//
// The library sees no socket. Its own server gives each connection a thread for as long as bytes
// trickle in, takes any number of headers, shares its port, and fails on descriptors above 1023.
#include "serve/http/message.h"

#include <httplib.h>

namespace raft::serve {
namespace {

// The page may load its own script, style and data, and nothing else.
constexpr const char* contentPolicy =
    "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:; "
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
    "require-trusted-types-for 'script'";

// Answers one request in memory.
class Exchange : private httplib::Server {
 public:
  Exchange(std::string_view head, const HttpReply& reply) {
    set_default_headers({{"Cache-Control", "no-store"},
                         {"Content-Security-Policy", contentPolicy},
                         {"X-Content-Type-Options", "nosniff"}});
    set_pre_routing_handler([&](const httplib::Request& request, httplib::Response& out) {
      answer(request, reply, out);
      return HandlerResponse::Handled;
    });
    httplib::detail::BufferStream stream;  // the response follows the request in it
    stream.write(head.data(), head.size());
    process(stream);
    response = stream.get_buffer().substr(head.size());
  }

  std::optional<std::string> path;
  std::string response;

 private:
  void answer(const httplib::Request& request, const HttpReply& reply, httplib::Response& out) {
    if (request.method != "GET" && request.method != "HEAD") {
      out.status = 405;
      out.set_header("Allow", "GET, HEAD");
      return out.set_content("This port only shows things: use GET or HEAD.\n", "text/plain");
    }
    path = request.path;
    out.status = reply.status;
    out.set_content(reply.body, reply.type);
  }

  // With many ranges, or with Brotli, a short request would cause much work.
  static void simplify(httplib::Request& request) {
    request.ranges.clear();
    request.headers.erase("Accept-Encoding");
  }

  // Later versions of the library also take the two addresses.
  template <class Self = Exchange>
  void process(httplib::Stream& stream) {
    Self& self = *this;
    bool isClosed = false;
    if constexpr (requires { self.process_request(stream, true, isClosed, simplify); }) {
      self.process_request(stream, true, isClosed, simplify);
    } else {
      self.process_request(stream, "", 0, "", 0, true, isClosed, simplify);
    }
  }
};

}  // namespace

std::optional<std::string> requestedPath(std::string_view head) { return Exchange(head, {}).path; }

std::string httpResponse(std::string_view head, const HttpReply& reply) {
  return Exchange(head, reply).response;
}

}  // namespace raft::serve
