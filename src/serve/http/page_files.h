// The files of src/serve/ui. cmake/RaftlabServer.cmake makes a source of them.
#pragma once
#include <string_view>

namespace raft::serve {

extern const std::string_view pageHtml;
extern const std::string_view pageScript;
extern const std::string_view pageStyle;  // page/ui/frame.css, then page.css

}  // namespace raft::serve
