# The floors of the program raftlab-server (docs/server/README.md). None is an installed library.

if(NOT RAFTLAB_BUILD_SERVER)
  return()
endif()

find_path(RAFTLAB_LUA_INCLUDE_DIR lua.hpp PATH_SUFFIXES lua5.1 lua-5.1 lua51
          DOC "The folder with lua.hpp, of Lua 5.1")
# Not the build as C++: its errors are exceptions, which are slow, and its pcall swallows ours.
find_library(RAFTLAB_LUA_C_LIBRARY lua5.1 DOC "Lua 5.1, compiled as C")
find_library(RAFTLAB_LUA_CJSON_LIBRARY lua5.1-cjson DOC "Lua CJSON, for Lua 5.1")
find_library(RAFTLAB_LUA_BITOP_LIBRARY lua5.1-bitop DOC "Lua BitOp, for Lua 5.1")
find_path(RAFTLAB_HTTP_PARSER_INCLUDE_DIR http_parser.h DOC "The folder with http_parser.h")
find_library(RAFTLAB_HTTP_PARSER_LIBRARY http_parser DOC "http-parser 2.9")
find_package(CLI11 QUIET)
find_package(nlohmann_json QUIET)
raftlab_archive_beside(lua_archive "${RAFTLAB_LUA_C_LIBRARY}")
set(found lua_archive RAFTLAB_LUA_INCLUDE_DIR RAFTLAB_LUA_CJSON_LIBRARY
          RAFTLAB_LUA_BITOP_LIBRARY CLI11_FOUND RAFTLAB_ASIO_INCLUDE_DIR
          RAFTLAB_XXHASH_INCLUDE_DIR OpenSSL_FOUND nlohmann_json_FOUND
          RAFTLAB_HTTP_PARSER_INCLUDE_DIR RAFTLAB_HTTP_PARSER_LIBRARY)
set(packages liblua5.1-0-dev liblua5.1-0-dev lua-cjson-dev lua-bitop-dev libcli11-dev
             libasio-dev libxxhash-dev libssl-dev nlohmann-json3-dev
             libhttp-parser-dev libhttp-parser-dev)
set(lacks "")
foreach(sign package IN ZIP_LISTS found packages)
  if(NOT ${sign})
    list(APPEND lacks ${package})
  endif()
endforeach()

if(lacks OR NOT RAFTLAB_BUILD_RUNTIME)
  list(REMOVE_DUPLICATES lacks)
  list(JOIN lacks " " lacks)
  string(CONCAT sentence "raftlab-server needs more packages. Install what is missing (Debian: "
                "apt-get install ${lacks}), and run CMake again.")
  if(NOT RAFTLAB_BUILD_RUNTIME)
    set(sentence "raftlab-server needs the runtime. Set RAFTLAB_BUILD_RUNTIME=ON.")
  endif()
  if(NOT RAFTLAB_BUILD_SERVER STREQUAL AUTO)
    message(FATAL_ERROR "${sentence}")
  endif()
  if(PROJECT_IS_TOP_LEVEL)
    message(STATUS "The server is left out. ${sentence}")
  endif()
  return()
endif()

raftlab_floor(redis SPLIT commands LINKS machine raft TEST_LINKS text)
file(GLOB member CONFIGURE_DEPENDS RELATIVE "${PROJECT_SOURCE_DIR}/src/server/serve"
     "${PROJECT_SOURCE_DIR}/src/server/serve/member/*.cpp")
raftlab_floor(serve COLD HOT ${member} LINKS redis runtime node wal machine trace text raft posix
              PACKAGES nlohmann_json)
if(TARGET raftlab_serve_test_support)
  # The tests of transfer/ draw commands, and keep their files in memory.
  target_link_libraries(raftlab_serve_test_support INTERFACE raftlab_redis_test_support
                                                             raftlab_wal_test_support)
endif()
raftlab_floor(torment COLD LINKS serve runtime node linear text raft posix PACKAGES nlohmann_json)
if(RAFTLAB_BUILD_TESTS)
  raftlab_floor(simulator LINKS torment serve redis runtime node wal machine linear text raft posix
                TEST_LINKS properties trace)
endif()

add_executable(raftlab-server src/server/server_cli/main.cpp)
# The linker keeps the first copy of a template, and serve/ is optimised more.
target_link_libraries(raftlab-server PRIVATE raftlab_serve raftlab_torment)
raftlab_link_package(raftlab-server CLI11)
raftlab_warnings(raftlab-server)
raftlab_own_runtime(raftlab-server)
raftlab_cold(raftlab-server -O1 "")

# Tests of these floors include their internal headers, so the packages are public.
target_include_directories(
  raftlab_redis SYSTEM PUBLIC "${RAFTLAB_LUA_INCLUDE_DIR}" "${RAFTLAB_XXHASH_INCLUDE_DIR}")
foreach(target IN ITEMS raftlab_redis raftlab_serve raftlab-server)
  if(TARGET ${target})
    target_compile_definitions(
      ${target} PRIVATE RAFTLAB_VERSION="${PROJECT_VERSION}" XXH_INLINE_ALL=)
  endif()
endforeach()
# Lua is linked statically, so that no update of the system changes what a stored script does.
# The variables may name the shared libraries, beside which the archives stand.
foreach(part IN ITEMS CJSON BITOP C)
  set(library "${RAFTLAB_LUA_${part}_LIBRARY}")
  raftlab_archive_beside(archive "${library}")
  if(archive)
    set(library "${archive}")
  else()
    message(WARNING "${library} has no archive beside it, so raftlab-server loads it, and may "
                    "refuse to start after an update of it. Set RAFTLAB_LUA_${part}_LIBRARY to an "
                    "archive.")
  endif()
  target_link_libraries(raftlab_redis PUBLIC "${library}")
endforeach()
# See src/server/redis/lua/string_hash.h. This is why Lua itself must be an archive.
target_link_options(raftlab_redis PUBLIC LINKER:--wrap=luaS_newlstr)
target_link_libraries(raftlab_redis PUBLIC m OpenSSL::Crypto)
if(TARGET redis_test)
  find_package(ZLIB REQUIRED) # for the recorded logs
  target_link_libraries(redis_test PRIVATE ZLIB::ZLIB)
endif()
target_include_directories(
  raftlab_serve SYSTEM PUBLIC "${RAFTLAB_ASIO_INCLUDE_DIR}" "${RAFTLAB_HTTP_PARSER_INCLUDE_DIR}")
target_link_libraries(raftlab_serve PUBLIC OpenSSL::SSL "${RAFTLAB_HTTP_PARSER_LIBRARY}")

# The page of --http becomes a source. It needs no bundler, and takes its colours from the lab.
block()
  set(ui "${PROJECT_SOURCE_DIR}/src/server/serve/ui")
  set(lab "${PROJECT_SOURCE_DIR}/src/laboratory/page/ui")
  file(GLOB own CONFIGURE_DEPENDS "${ui}/*.css" "${ui}/*.js")
  set(style "")
  set(scripts "")
  foreach(file IN ITEMS "${ui}/page.html" "${lab}/drawing/frame.css" "${lab}/servers/logs.css"
                        ${own})
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${file}")
    file(READ "${file}" text)
    cmake_path(GET file FILENAME name)
    if(name MATCHES "[.]js$")
      string(APPEND scripts "{\"/${name}\", R\"page~(${text})page~\"},\n")
    elseif(name MATCHES "[.]css$")
      string(APPEND style "${text}")
    else()
      set(html "${text}")
    endif()
  endforeach()
  set(written "${PROJECT_BINARY_DIR}/serve_page_files.cpp")
  file(CONFIGURE OUTPUT "${written}" @ONLY CONTENT [[
// Written by cmake/RaftlabServer.cmake.
#include "serve/http/page_files.h"
static constexpr raft::serve::PageScript scripts[] = {@scripts@};
const std::span<const raft::serve::PageScript> raft::serve::pageScripts = scripts;
const std::string_view raft::serve::pageHtml = R"page~(@html@)page~";
const std::string_view raft::serve::pageStyle = R"page~(@style@)page~";
]])
  add_library(raftlab_serve_page OBJECT "${written}")
  target_compile_features(raftlab_serve_page PRIVATE cxx_std_23)
  target_sources(raftlab_serve PRIVATE $<TARGET_OBJECTS:raftlab_serve_page>)
endblock()
