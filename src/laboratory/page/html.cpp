#include "page/html.h"

#include <cstdint>
#include <format>

#include <zlib.h>

#include "page/ui.h"
#include "raft/assert.h"
#include "text/text.h"

namespace raft::page {

namespace {

// The data of a run is large, and a higher level would take most of the time for its page.
constexpr int levelOfRuns = 3;

// As gzip makes it, without a name and a time: equal text gives equal bytes.
std::string zipped(std::string_view text, int level) {
  z_stream stream{};
  constexpr int asGzip = 15 + 16;
  int code = deflateInit2(&stream, level, Z_DEFLATED, asGzip, 9, Z_DEFAULT_STRATEGY);
  RAFT_ASSERT(code == Z_OK, "zlib has the memory that it needs");
  std::string out;
  char buffer[1 << 16];
  // zlib counts what it is given in 32 bits.
  constexpr std::size_t most = 1 << 30;
  std::string_view rest = text;
  do {
    const std::string_view part = rest.substr(0, most);
    rest.remove_prefix(part.size());
    // It reads only; its type says otherwise for old compilers.
    stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(part.data()));
    stream.avail_in = static_cast<uInt>(part.size());
    do {
      stream.next_out = reinterpret_cast<Bytef*>(buffer);
      stream.avail_out = sizeof buffer;
      code = deflate(&stream, rest.empty() ? Z_FINISH : Z_NO_FLUSH);
      out.append(buffer, sizeof buffer - stream.avail_out);
    } while (stream.avail_out == 0);
  } while (code != Z_STREAM_END);
  deflateEnd(&stream);
  return out;
}

std::string base64(std::string_view bytes) {
  constexpr std::string_view digits =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  std::string out;
  out.reserve((bytes.size() + 2) / 3 * 4);
  for (std::size_t i = 0; i < bytes.size(); i += 3) {
    std::uint32_t three = 0;
    for (std::size_t k = i; k < i + 3; ++k) {
      three = three << 8 | (k < bytes.size() ? static_cast<unsigned char>(bytes[k]) : 0u);
    }
    for (std::uint32_t shift : {18, 12, 6, 0}) out += digits[three >> shift & 63];
  }
  for (std::size_t missing = (3 - bytes.size() % 3) % 3; missing > 0; --missing) {
    out[out.size() - missing] = '=';
  }
  return out;
}

// An element that no browser runs or shows, with the data as base64 of gzip, for ui/data/packed.ts.
std::string dataElement(std::string_view id, std::string_view data,
                        int level = Z_BEST_COMPRESSION) {
  return std::format("<script type=\"text/plain\" id=\"{}\">{}</script>\n", id,
                     base64(zipped(data, level)));
}

// Stands before the data, so that the browser shows it at once, until the page replaces it. It is
// SVG because the lab's style is still packed, and the policy allows no other.
constexpr std::string_view loading =
    "<p id=\"loading\" role=\"status\"><svg width=\"100%\" height=\"320\" role=\"none\">"
    "<text x=\"50%\" y=\"75%\" text-anchor=\"middle\" font-family=\"system-ui, sans-serif\" "
    "font-size=\"18\" fill=\"currentColor\">Raftlab is loading…</text></svg></p>\n";

struct Parts {
  std::string_view title;
  std::string_view script;
  std::string_view allowed;  // scripts and workers, as the policy names them
  std::string_view style;    // an element, or nothing
  std::string data;
};

std::string htmlOf(const Parts& parts) {
  const std::string policy = std::format(
      "default-src 'none'; script-src {}; style-src {}; img-src data: blob:", parts.allowed,
      styleHash);
  return std::format(R"(<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width,initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta http-equiv="Content-Security-Policy" content="{}">
<title>{}</title>
<link rel="icon" href="data:,">
{}</head>
<body>
<noscript>This page shows a run of Raft. It needs JavaScript.</noscript>
{}{}<script>{}</script>
</body>
</html>
)",
                     policy, asMarkup(parts.title), parts.style, loading, parts.data, parts.script);
}

}  // namespace

std::string asMarkup(std::string_view text) {
  std::string out;
  for (const char c : text) {
    switch (c) {
      case '<': out += "&lt;"; break;
      case '&': out += "&amp;"; break;
      case '"': out += "&quot;"; break;
      default: out += c;
    }
  }
  return out;
}

std::string htmlOf(std::string_view title, const std::vector<std::string>& runs) {
  const std::string data = "{\"runs\":[" + text::joined(runs, ",") + "]}";
  return htmlOf({title, script, scriptHash, std::format("<style>{}</style>\n", style),
                 dataElement("runs", data, levelOfRuns)});
}

std::string htmlOf(std::string_view title, std::string_view scenarios, const Lab& lab) {
  return htmlOf({title, lab.start, lab.hashes + " 'wasm-unsafe-eval'; worker-src blob:", "",
                 dataElement("scenarios", scenarios) + dataElement("style", style) +
                     dataElement("page", lab.page) + dataElement("worker", lab.worker) +
                     dataElement("core", lab.core)});
}

}  // namespace raft::page
