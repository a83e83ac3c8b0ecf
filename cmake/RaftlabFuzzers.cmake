# In the preset `fuzz`, each *_fuzz.cpp becomes a program of its name.

add_custom_target(fuzzers)
add_library(raftlab_memory_folder OBJECT src/library/wal/memory_folder_test_support.cpp)
target_link_libraries(raftlab_memory_folder PRIVATE raftlab_wal)
file(GLOB_RECURSE fuzzers CONFIGURE_DEPENDS RELATIVE "${PROJECT_SOURCE_DIR}"
     "${PROJECT_SOURCE_DIR}/src/*_fuzz.cpp")
foreach(source IN LISTS fuzzers)
  string(REGEX MATCH "^src/[^/]+/([^/]+)/(.*/)?([^/]+)\\.cpp$" ignored "${source}")
  set(floor ${CMAKE_MATCH_1})
  set(fuzzer ${CMAKE_MATCH_3})
  add_executable(${fuzzer} "${source}")
  target_link_libraries(${fuzzer} PRIVATE raftlab_${floor} raftlab_memory_folder)
  target_link_options(${fuzzer} PRIVATE -fsanitize=fuzzer)
  raftlab_warnings(${fuzzer})
  add_dependencies(fuzzers ${fuzzer})
endforeach()
