# The floors of the runtime, up to raftlab::runtime (docs/runtime.md).
#
# Asio and xxHash are headers that are compiled in. So a program that uses an installed runtime
# needs OpenSSL's libraries alone.

if(NOT RAFTLAB_BUILD_RUNTIME)
  return()
endif()

find_path(RAFTLAB_ASIO_INCLUDE_DIR asio.hpp DOC "The folder with asio.hpp, of standalone Asio")
find_path(RAFTLAB_XXHASH_INCLUDE_DIR xxhash.h DOC "The folder with xxhash.h")
find_package(OpenSSL QUIET)
set(lacks "")
if(NOT RAFTLAB_ASIO_INCLUDE_DIR)
  list(APPEND lacks libasio-dev)
endif()
if(NOT RAFTLAB_XXHASH_INCLUDE_DIR)
  list(APPEND lacks libxxhash-dev)
endif()
if(NOT TARGET OpenSSL::SSL)
  list(APPEND lacks libssl-dev)
endif()

if(lacks)
  list(JOIN lacks " " lacks)
  string(CONCAT sentence "raftlab::runtime needs standalone Asio, xxHash and OpenSSL. Install what "
                "is missing (Debian: apt-get install ${lacks}), and run CMake again.")
  if(NOT RAFTLAB_BUILD_RUNTIME STREQUAL AUTO)
    message(FATAL_ERROR "${sentence}")
  endif()
  if(PROJECT_IS_TOP_LEVEL)
    message(STATUS "The runtime is left out. ${sentence}")
  endif()
  # Only a program that links the runtime fails, and it says why.
  add_custom_target(raftlab_runtime_lacks_packages COMMAND "${CMAKE_COMMAND}" -E echo "${sentence}"
                    COMMAND "${CMAKE_COMMAND}" -E false VERBATIM)
  add_library(raftlab_no_runtime INTERFACE)
  add_dependencies(raftlab_no_runtime raftlab_runtime_lacks_packages)
  add_library(raftlab::runtime ALIAS raftlab_no_runtime)
  return()
endif()

find_package(Threads REQUIRED)
raftlab_floor(machine INSTALL EXPORT runtime LINKS raft)
raftlab_floor(wal INSTALL EXPORT runtime LINKS raft)
raftlab_floor(node INSTALL EXPORT runtime LINKS machine wal raft
              TEST_LINKS properties linear trace text)
raftlab_floor(runtime INSTALL EXPORT runtime LINKS node machine wal raft REQUIRES openssl)

find_package(SQLite3 3.38 QUIET)
if(SQLite3_FOUND)
  raftlab_floor(sqlite INSTALL EXPORT sqlite LINKS runtime node machine raft REQUIRES sqlite3)
  target_link_libraries(raftlab_sqlite PUBLIC SQLite3::SQLite3)
endif()

foreach(floor IN ITEMS wal node runtime)
  foreach(target IN ITEMS raftlab_${floor} raftlab_${floor}_test_support_code ${floor}_test)
    if(TARGET ${target})
      target_include_directories(
        ${target} SYSTEM PRIVATE "${RAFTLAB_XXHASH_INCLUDE_DIR}" "${RAFTLAB_ASIO_INCLUDE_DIR}")
      target_compile_definitions(${target} PRIVATE XXH_INLINE_ALL=)
    endif()
  endforeach()
endforeach()
if(TARGET raftlab_runtime)
  target_link_libraries(raftlab_runtime PRIVATE OpenSSL::SSL PUBLIC Threads::Threads)
endif()
if(TARGET runtime_test)
  # See src/library/runtime/system_calls_test.cpp.
  foreach(call IN ITEMS fsync fdatasync mkdir renameat unlinkat pread pwrite fstatvfs)
    target_link_options(runtime_test PRIVATE LINKER:--wrap=${call})
  endforeach()
endif()
