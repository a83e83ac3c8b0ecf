cmake_minimum_required(VERSION 4.4)
project(raftlab VERSION 0.17.0 LANGUAGES CXX
        DESCRIPTION "Raft that can be watched, broken, checked and built on")

option(RAFTLAB_BUILD_PROGRAM
       "Build the program raftlab (needs CLI11, yaml-cpp, nlohmann-json, zlib, libedit)"
       ${PROJECT_IS_TOP_LEVEL})
set(RAFTLAB_BUILD_RUNTIME AUTO CACHE STRING
    "Build raftlab::runtime (needs Asio, xxHash, OpenSSL): ON, OFF, or AUTO for if these are there")
set(server OFF)
if(RAFTLAB_BUILD_PROGRAM)
  set(server AUTO)
endif()
set(RAFTLAB_BUILD_SERVER ${server} CACHE STRING
    "Build raftlab-server (needs the runtime, CLI11, Lua 5.1): ON, OFF, or AUTO")
option(RAFTLAB_BUILD_TESTS "Build the tests (needs GoogleTest)" OFF)
option(RAFTLAB_BUILD_BENCH "Build the benchmarks (needs Google Benchmark)" OFF)
option(RAFTLAB_BUILD_LAB "Build the lab with everything else (needs clang 22 and npm)" OFF)
option(RAFTLAB_INSTALL "Build all libraries and install them with a project that adds this one" OFF)

# A project that adds this one builds only the libraries that it links, and installs none.
if(NOT (PROJECT_IS_TOP_LEVEL OR RAFTLAB_INSTALL OR RAFTLAB_BUILD_PROGRAM OR RAFTLAB_BUILD_TESTS OR
        RAFTLAB_BUILD_BENCH))
  set_property(DIRECTORY PROPERTY EXCLUDE_FROM_ALL ON)
endif()

if(PROJECT_IS_TOP_LEVEL AND NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES)
  set(CMAKE_BUILD_TYPE Release CACHE STRING "Debug, Release, RelWithDebInfo or MinSizeRel" FORCE)
endif()
set(CMAKE_CXX_EXTENSIONS OFF)
# No source uses modules, and a scan for them rules out unity builds and compiler caches.
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
# Warnings are errors with the system and the compilers of CI. Others may warn of more, which must
# not stop a user.
cmake_host_system_information(RESULT system QUERY DISTRIB_ID DISTRIB_VERSION_ID)
if(PROJECT_IS_TOP_LEVEL AND NOT DEFINED CMAKE_COMPILE_WARNING_AS_ERROR AND
   system STREQUAL "debian;12" AND
   "${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}" MATCHES "^(GNU 16|Clang 22)\\.")
  set(CMAKE_COMPILE_WARNING_AS_ERROR ON)
endif()

# A compiler cache restores a precompiled header at another time than clang noted in it.
add_compile_options("$<$<CXX_COMPILER_ID:Clang>:SHELL:-Xclang -fno-pch-timestamp>")
# Without this, a compiler cache serves no object with debug information in another checkout.
add_compile_options("$<$<CONFIG:Sanitizers>:-fdebug-prefix-map=${PROJECT_SOURCE_DIR}=/raftlab>")
# Elsewhere a compiler fuses a * b + c into one rounding, so a seed could give another run.
# GCC also notes there that GCC 10 changed how some types are passed.
if(NOT CMAKE_SYSTEM_PROCESSOR MATCHES "^(x86_64|amd64|AMD64)$")
  add_compile_options(-ffp-contract=off -Wno-psabi)
endif()

list(APPEND CMAKE_MODULE_PATH "${PROJECT_SOURCE_DIR}/cmake")
include(GNUInstallDirs)
include(RaftlabFloor)
include(RaftlabTests)

if(PROJECT_IS_TOP_LEVEL)
  # Before anything is installed. CMake's list of files may be root's, from an earlier installation:
  # its folder's owner may remove it, but not write to it.
  install(SCRIPT cmake/may-install.cmake
          CODE "file(REMOVE \"${PROJECT_BINARY_DIR}/install_manifest.txt\")")
endif()

include(RaftlabPublish)
# Our sources say #include "raft/log.h", others <raftlab/raft/log.h> (cmake/RaftlabPublish.cmake).
# Ours come first: a project that adds this one may have a folder `raft`, too.
set(RAFTLAB_PARTS core laboratory library server)
list(TRANSFORM RAFTLAB_PARTS PREPEND "${PROJECT_SOURCE_DIR}/src/")
include_directories(BEFORE ${RAFTLAB_PARTS})

# The tower. A floor names all floors below it along the lines of the design, and links those that
# have sources; tools/tidy.py holds the includes to the same lines.
raftlab_floor(raft INSTALL HOT server.cpp rules.cpp append_entries.cpp hooks.cpp durability.cpp)
raftlab_floor(kv INSTALL LINKS raft)
raftlab_floor(text INSTALL COMPONENT linear)
# Headers alone, which no installed header includes: nobody links it, and it is not installed.
raftlab_floor(posix)
raftlab_floor(linear INSTALL COMPONENT linear LINKS text)
raftlab_floor(trace INSTALL LINKS text raft)
# It takes long to compile, and runs as fast so.
raftlab_cold(raftlab_trace -O2 -O0)
raftlab_floor(explain INSTALL COLD LINKS trace raft)
raftlab_floor(spec INSTALL)
raftlab_floor(sim INSTALL LINKS trace raft)
# The simulator takes the runtime's state machines, also where the runtime is not built.
raftlab_publish_headers(machine Unspecified)
raftlab_floor(properties INSTALL LINKS trace spec raft)
include(RaftlabRuntime)
if(RAFTLAB_BUILD_PROGRAM)
  raftlab_floor(check INSTALL LINKS linear PACKAGES nlohmann_json ZLIB)
  # Under sanitizers, tests spend much of their time here.
  raftlab_cold(raftlab_check -O1 -O1)
  raftlab_floor(scenario INSTALL COLD SPLIT language
                LINKS sim properties check linear explain trace kv raft
                PACKAGES yaml-cpp nlohmann_json)
  include(RaftlabManual)
  set(scenarios scenario sim properties check linear explain trace kv raft)
  raftlab_floor(hunt INSTALL COLD LINKS ${scenarios} PACKAGES nlohmann_json)
  raftlab_floor(explore INSTALL LINKS ${scenarios} PACKAGES nlohmann_json)
  raftlab_cold(raftlab_explore -O2 -O1)
  raftlab_floor(measure INSTALL COLD LINKS ${scenarios} PACKAGES nlohmann_json)
  raftlab_floor(page INSTALL COLD LINKS ${scenarios} PACKAGES nlohmann_json ZLIB)
  raftlab_floor(autograder INSTALL COLD SPLIT cases judge story
                LINKS page hunt ${scenarios} PACKAGES nlohmann_json)
  include(RaftlabPage)
  include(RaftlabLab)
  if(RAFTLAB_BUILD_LAB)
    set_target_properties(lab PROPERTIES EXCLUDE_FROM_ALL OFF)
  endif()
  raftlab_floor(cli PROGRAM raftlab INSTALL COLD
                LINKS autograder page hunt explore measure ${scenarios}
                PACKAGES CLI11 nlohmann_json)
  raftlab_own_runtime(raftlab)
  include(RaftlabCommit)
  include(RaftlabSmall)
  include(RaftlabSolution)
  include(RaftlabLineEditor)
endif()
include(RaftlabServer)
if(RAFTLAB_FUZZERS)
  include(RaftlabFuzzers)
endif()

if(RAFTLAB_BUILD_BENCH AND EXISTS "${PROJECT_SOURCE_DIR}/bench/CMakeLists.txt")
  add_subdirectory(bench)
endif()

include(RaftlabInstall)
if(RAFTLAB_BUILD_TESTS)
  include(RaftlabScriptTests)
  include(RaftlabServerTests)
endif()
if(RAFTLAB_BUILD_TESTS OR (PROJECT_IS_TOP_LEVEL AND EXISTS "${PROJECT_SOURCE_DIR}/examples"))
  add_subdirectory(examples)
endif()
