# Compiles the glossary and the FAQ into the library, so that `why` answers from them wherever it
# runs (src/laboratory/scenario/language/manual.h).

set(RAFTLAB_MANUAL_SOURCE "${PROJECT_BINARY_DIR}/manual_pages.cpp")
foreach(page IN ITEMS glossary questions)
  file(READ "${PROJECT_SOURCE_DIR}/docs/${page}.md" ${page})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "docs/${page}.md")
endforeach()
file(CONFIGURE OUTPUT "${RAFTLAB_MANUAL_SOURCE}" @ONLY CONTENT [[
#include "scenario/language/manual.h"

std::string_view raft::scenario::glossaryPage() { return R"page(@glossary@)page"; }
std::string_view raft::scenario::faqPage() { return R"page(@questions@)page"; }
]])
target_sources(raftlab_scenario PRIVATE "${RAFTLAB_MANUAL_SOURCE}")
