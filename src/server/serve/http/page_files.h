// The files of serve/ui. cmake/RaftlabServer.cmake makes a source of them.
#pragma once
#include <span>
#include <string_view>

namespace raft::serve {

struct PageScript {
  std::string_view path;  // such as "/page.js"
  std::string_view text;
};

extern const std::string_view pageHtml;
extern const std::string_view pageStyle;  // the lab's frame.css and logs.css, then the page's own
extern const std::span<const PageScript> pageScripts;

}  // namespace raft::serve
