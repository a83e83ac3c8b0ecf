# The page that shows a run: esbuild makes one script and one style of the files in page/ui/,
# and they become a source of raftlab_page.
#
# Included by CMakeLists.txt, this file adds that source. Run by the build as a script, it writes
# it.

if(NOT CMAKE_SCRIPT_MODE_FILE)
  find_program(ESBUILD esbuild)
  if(NOT ESBUILD)
    message(FATAL_ERROR "raftlab_page needs esbuild, which was not found. Install it (Debian: "
                        "apt-get install esbuild) or turn RAFTLAB_BUILD_PROGRAM off.")
  endif()
  set(folder "${PROJECT_SOURCE_DIR}/src/laboratory/page/ui")
  set(written "${PROJECT_BINARY_DIR}/page_ui.cpp")
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS "${folder}/*.ts" "${folder}/*.css")
  add_custom_command(
    OUTPUT "${written}"
    COMMAND "${CMAKE_COMMAND}" "-DESBUILD=${ESBUILD}" "-DFOLDER=${folder}" "-DWRITTEN=${written}"
            -P "${CMAKE_CURRENT_LIST_FILE}"
    DEPENDS "${CMAKE_CURRENT_LIST_FILE}" "${CMAKE_CURRENT_LIST_DIR}/RaftlabBundle.cmake" ${sources}
    COMMENT "Bundling the page"
    VERBATIM)
  add_library(raftlab_page_ui OBJECT "${written}")
  target_sources(raftlab_page PRIVATE $<TARGET_OBJECTS:raftlab_page_ui>)
  return()
endif()

cmake_policy(VERSION 4.4)

include("${CMAKE_CURRENT_LIST_DIR}/RaftlabBundle.cmake")

# Styles in the order of their names, whatever their folder; `frame.css` has what the others
# build on.
file(GLOB_RECURSE styles "${FOLDER}/*.css")
list(SORT styles COMPARE FILE_BASENAME)
list(REMOVE_ITEM styles "${FOLDER}/drawing/frame.css")
set(imports "@import \"${FOLDER}/drawing/frame.css\";\n")
foreach(style IN LISTS styles)
  string(APPEND imports "@import \"${style}\";\n")
endforeach()
file(WRITE "${WRITTEN}.css" "${imports}")

bundled(script "${FOLDER}/main.ts")
bundled(style "${WRITTEN}.css")
hash_source(script_hash "${script}")
hash_source(style_hash "${style}")
string(CONCAT source
       "// Written by cmake/RaftlabPage.cmake.\n"
       "#include \"page/ui.h\"\n"
       "const std::string_view raft::page::script = R\"page~(${script})page~\";\n"
       "const std::string_view raft::page::style = R\"page~(${style})page~\";\n"
       "const std::string_view raft::page::scriptHash = \"${script_hash}\";\n"
       "const std::string_view raft::page::styleHash = \"${style_hash}\";\n")
file(WRITE "${WRITTEN}" "${source}")
