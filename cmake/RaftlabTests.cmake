# How tests are registered. `./dev test --standard` runs those without a label, `--all` also those
# with the label `slow`, and `--thorough` also those with the label `thorough`.
#
# With RAFTLAB_THREADED_TESTS, as in the preset `threads`, only tests that start threads exist: the
# GoogleTests of each source that has the word "thread", and the script tests marked THREADS.

# Under sanitizers, CI runs the GoogleTests of what reads a network or a data folder, has threads or
# manages memory. The others are `thorough` there, so CI compiles the laboratory only once.
set(RAFTLAB_SANITIZED_IN_CI
    "^[a-z]+/(posix|kv|machine|wal|node|runtime|sqlite|redis|serve|torment|simulator)/"
    "^core/raft/(assert|codec|command|configuration|log|log_compaction|one_of|server_set)_test")
set(RAFTLAB_PROGRAMS_NOT_SANITIZED_IN_CI "raftlab|raftlab-small|own_rules|bank_hunt")
if(RAFTLAB_THREADED_TESTS)  # CI has no time to compile the server a third time
  set(RAFTLAB_SANITIZED_IN_CI "^library/")
  string(APPEND RAFTLAB_PROGRAMS_NOT_SANITIZED_IN_CI "|raftlab-server")
endif()
list(JOIN RAFTLAB_SANITIZED_IN_CI "|" RAFTLAB_SANITIZED_IN_CI)

# The tests of these floors use no support of those below, such as the node's simulator.
set(RAFTLAB_WITHOUT_SUPPORT runtime sqlite redis serve torment)

# A test that computes takes so many of ctest's slots, and one that waits takes one
# (tools/checks.sh).
set(RAFTLAB_SLOTS_OF_A_CORE 3)

# Compiles a target of the tests, at this level in a release. __FILE__ is a path from the root, so a
# compiler cache serves the same object in any checkout.
function(raftlab_test_code target level)
  raftlab_warnings(${target})
  raftlab_cold(${target} ${level} -O0)
  target_compile_options(${target} PRIVATE "-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=")
endfunction()

if(RAFTLAB_BUILD_TESTS)
  enable_testing()
  find_package(GTest QUIET)
  if(NOT GTest_FOUND)
    message(FATAL_ERROR "The tests need GoogleTest, which was not found. Install it (Debian: "
                        "apt-get install libgtest-dev libgmock-dev), or set "
                        "RAFTLAB_BUILD_TESTS=OFF.")
  endif()
  include(GoogleTest)
  # What nearly every test includes, compiled once for all of them: a fifth of their time.
  add_library(raftlab_test_headers OBJECT "${CMAKE_CURRENT_LIST_DIR}/test_headers.cpp")
  target_link_libraries(raftlab_test_headers PRIVATE GTest::gmock raftlab_raft)
  raftlab_warnings(raftlab_test_headers)
  raftlab_cold(raftlab_test_headers -O0 -O0)
  target_precompile_headers(raftlab_test_headers PRIVATE <gmock/gmock.h> <raft/server.h>)
  # ccache takes headers that differ only in comments for the same, and GCC's #pragma once does not.
  # In its depend mode, ccache compares the files.
  if(PROJECT_IS_TOP_LEVEL AND CMAKE_CXX_COMPILER_LAUNCHER MATCHES "ccache$")
    set(namespace depend)
    if(CMAKE_CXX_COMPILER_ID STREQUAL Clang)
      # Clang's precompiled header names its checkout, so it is of no use in another. The tests are:
      # ccache hashes the file .sum in its place (tools/setup.sh), and sees the text of the headers
      # in the output of the preprocessor. It makes no path after -Xclang relative, so we do.
      string(SHA1 namespace "${PROJECT_BINARY_DIR}")
      set(header CMakeFiles/raftlab_test_headers.dir/cmake_pch.hxx)
      file(WRITE "${PROJECT_BINARY_DIR}/${header}.pch.sum" "the same in each checkout\n")
      list(TRANSFORM CMAKE_CXX_COMPILE_OPTIONS_USE_PCH REPLACE "<PCH_HEADER>" ${header})
    endif()
    set_property(TARGET raftlab_test_headers PROPERTY CXX_COMPILER_LAUNCHER
                 env CCACHE_DEPEND=1 CCACHE_NAMESPACE=${namespace} ${CMAKE_CXX_COMPILER_LAUNCHER})
  endif()
  add_library(raftlab_test_folder OBJECT "${CMAKE_CURRENT_LIST_DIR}/test_folder.cpp")
  target_compile_definitions(raftlab_test_folder PRIVATE RAFTLAB_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
endif()

# raftlab_link_first(<program> <floor>...): the libraries and the support of these floors stand
# before the program's own objects. Of an inline function or a template, the linker keeps the first
# copy. With the tests' copies at -O0, seeded tests would take two or three times as long.
function(raftlab_link_first program floor)
  set(floors ${floor} ${ARGN})
  list(REVERSE floors)  # the lower floors are optimised most
  list(TRANSFORM floors REPLACE ".+" "raftlab_\\0" OUTPUT_VARIABLE libraries)
  set(supports "")
  if(NOT floor IN_LIST RAFTLAB_WITHOUT_SUPPORT)
    list(TRANSFORM libraries APPEND _test_support_code OUTPUT_VARIABLE supports)
  endif()
  set(files "")
  foreach(library IN LISTS libraries supports)
    if(TARGET ${library})
      list(APPEND files $<TARGET_FILE:${library}>)
    endif()
  endforeach()
  if(LINUX)
    target_link_options(
      ${program} PRIVATE LINKER:--whole-archive ${files} LINKER:--no-whole-archive)
  endif()
endfunction()

# raftlab_test_program(<program> <floor> [THOROUGH] LINKS <floor>... SOURCES <source>...)
function(raftlab_test_program program floor)
  cmake_parse_arguments(PARSE_ARGV 2 test THOROUGH "" "LINKS;SOURCES")
  add_executable(${program} ${test_SOURCES})
  raftlab_link_first(${program} ${floor} ${test_LINKS})
  # raftlab_raft, for the headers that were compiled once contain some of it.
  target_link_libraries(
    ${program} PRIVATE raftlab_${floor}_test_support GTest::gtest_main raftlab_raft)
  foreach(source IN LISTS test_SOURCES)
    file(STRINGS "${source}" uses REGEX "RAFTLAB_(SOURCE|SCENARIOS)_DIR" LIMIT_COUNT 1)
    if(uses)
      # For the whole program, since a source with definitions of its own is compiled alone.
      target_compile_definitions(
        ${program} PRIVATE RAFTLAB_SOURCE_DIR="." RAFTLAB_SCENARIOS_DIR="./scenarios")
      target_link_libraries(${program} PRIVATE raftlab_test_folder)
    endif()
  endforeach()
  # Most of a test's compile time goes into headers, so all are compiled as one. That is why
  # each has a namespace of its own name.
  set_target_properties(${program} PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 0)
  if(floor MATCHES "^(linear|spec)$")
    # These tests search in their own code. The precompiled headers fit -O0 alone.
    raftlab_test_code(${program} -Og)
  else()
    raftlab_test_code(${program} -O0)
    target_precompile_headers(${program} REUSE_FROM raftlab_test_headers)
  endif()
  # By the text of the sources, so that the tests are known before they are built.
  gtest_add_tests(
    TARGET ${program}
    SOURCES ${test_SOURCES}
    TEST_PREFIX "${floor}/"
    EXTRA_ARGS --gtest_brief=1
    WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}"
    TEST_LIST found)
  set_tests_properties(${found} PROPERTIES REQUIRED_FILES $<TARGET_FILE:${program}>
                                           PROCESSORS ${RAFTLAB_SLOTS_OF_A_CORE})
  # The long ones begin early, so that none runs alone at the end.
  set(long ${found})
  list(FILTER long INCLUDE REGEX "/(Seeded|Chaos)\\.")
  if(long)
    set_tests_properties(${long} PROPERTIES COST 50)
  endif()
  if(test_THOROUGH)
    set_tests_properties(${found} PROPERTIES LABELS thorough)
  endif()
endfunction()

# raftlab_floor_tests(<floor> LINKS <floor>... SUPPORT <source>... TESTS <source>...)
#
# Called by raftlab_floor(). Each TEST of a floor becomes a test <floor>/<Suite>.<Name> of ctest.
function(raftlab_floor_tests name)
  cmake_parse_arguments(PARSE_ARGV 1 floor "" "" "LINKS;SUPPORT;TESTS")
  # The server's simulator starts no thread, and takes long to compile.
  if(RAFTLAB_THREADED_TESTS AND name STREQUAL simulator)
    return()
  endif()
  # The support of a floor stands on that of the floors below: tests of sim/ may use that of raft/.
  set(support raftlab_${name}_test_support)
  add_library(${support} INTERFACE)
  target_link_libraries(${support} INTERFACE raftlab_${name} GTest::gmock GTest::gtest)
  foreach(below IN LISTS floor_LINKS)
    if(name IN_LIST RAFTLAB_WITHOUT_SUPPORT)
      target_link_libraries(${support} INTERFACE raftlab_${below})
    elseif(TARGET raftlab_${below}_test_support)
      target_link_libraries(${support} INTERFACE raftlab_${below}_test_support)
    endif()
  endforeach()
  if(floor_SUPPORT)
    add_library(${support}_code STATIC ${floor_SUPPORT})
    target_link_libraries(${support}_code PRIVATE ${support})
    # Seeded tests spend their time in these few sources.
    raftlab_test_code(${support}_code -Og)
    if(name MATCHES "^(wal|node|simulator)$")
      raftlab_cold(${support}_code -O1 -O1) # the simulators of disk, node and server
    endif()
    set_target_properties(${support}_code PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 0)
    # Last, since what it links must not contain itself.
    target_link_libraries(${support} INTERFACE ${support}_code)
  endif()
  if(RAFTLAB_THREADED_TESTS)
    foreach(source IN LISTS floor_TESTS)
      file(STRINGS "${source}" threaded REGEX "[Tt]hread" LIMIT_COUNT 1)
      if(NOT threaded)
        list(REMOVE_ITEM floor_TESTS "${source}")
      endif()
    endforeach()
  endif()
  set(thorough "")
  if(CMAKE_BUILD_TYPE STREQUAL Sanitizers)
    foreach(source IN LISTS floor_TESTS)
      file(RELATIVE_PATH path "${PROJECT_SOURCE_DIR}/src" "${source}")
      if(NOT path MATCHES "${RAFTLAB_SANITIZED_IN_CI}")
        list(REMOVE_ITEM floor_TESTS "${source}")
        list(APPEND thorough "${source}")
      endif()
    endforeach()
  endif()
  set(program ${name}_test)
  if(floor_TESTS)
    raftlab_test_program(${program} ${name} LINKS ${floor_LINKS} SOURCES ${floor_TESTS})
    set(program ${name}_thorough_test)
  endif()
  if(thorough)
    raftlab_test_program(${program} ${name} THOROUGH LINKS ${floor_LINKS} SOURCES ${thorough})
  endif()
endfunction()

# raftlab_script_test(NAME <name> [SLOW | THOROUGH] [THREADS] [WAITS] [SERIAL]
#                     [NEEDS <file>...] COMMAND <command> [<argument>...])
#
# A test that is a command, run in the root of the sources. Exit code 0 is passed, 77 is skipped
# (the command says why), all else is failed. `./dev test` builds the programs that the command
# names, and the files of NEEDS.
# SLOW: it opens a browser, compiles or takes long. THOROUGH: it takes too long for what it adds
# to CI. THREADS: its programs start threads, so it also runs under ThreadSanitizer.
# WAITS: it mostly waits, so more tests run beside it. SERIAL: it judges time, so none does.
function(raftlab_script_test)
  cmake_parse_arguments(PARSE_ARGV 0 test "SLOW;THOROUGH;THREADS;WAITS;SERIAL" "NAME"
                        "NEEDS;COMMAND")
  # The tests of the house are about the sources, those of the page about a browser: one build runs
  # them, and sanitizers say no more. The facts of all scenarios are told under sanitizers for
  # determinism/the_program_says_one_thing.
  set(once "^(house|determinism|page|lab|released|shipped)/|^scenario/(tells|schema)_")
  string(APPEND once "|^trace/json_")
  if(NOT RAFTLAB_BUILD_TESTS OR (RAFTLAB_THREADED_TESTS AND NOT test_THREADS) OR
     (CMAKE_BUILD_TYPE STREQUAL Sanitizers AND test_NAME MATCHES "${once}"))
    return()
  endif()
  # Each script of Python runs in the entry point, which reports the cases that it skips.
  list(FIND test_COMMAND "${RAFTLAB_PYTHON}" python)
  if(python GREATER -1 AND NOT "tests/run.py" IN_LIST test_COMMAND)
    math(EXPR script "${python} + 1")
    list(INSERT test_COMMAND ${script} tests/run.py --script)
  endif()
  add_test(NAME ${test_NAME} COMMAND ${test_COMMAND} WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}")
  string(REGEX MATCHALL "\\$<TARGET_FILE:[^>]+>" files "${test_COMMAND}")
  list(APPEND files ${test_NEEDS})
  if(NOT test_WAITS)
    set_tests_properties(${test_NAME} PROPERTIES PROCESSORS ${RAFTLAB_SLOTS_OF_A_CORE})
  endif()
  # COST: they are the longest, so they begin first, and all processors have work to the end.
  set_tests_properties(${test_NAME} PROPERTIES SKIP_RETURN_CODE 77 REQUIRED_FILES "${files}"
                                               COST 100 RUN_SERIAL ${test_SERIAL})

  # See RAFTLAB_SANITIZED_IN_CI.
  set(left_out "^autograder/|<TARGET_FILE:(${RAFTLAB_PROGRAMS_NOT_SANITIZED_IN_CI})>")
  if(test_THOROUGH OR (CMAKE_BUILD_TYPE STREQUAL Sanitizers AND
                       (test_SLOW OR "${test_NAME} ${files}" MATCHES "${left_out}")))
    set_tests_properties(${test_NAME} PROPERTIES LABELS thorough)
  elseif(test_SLOW)
    set_tests_properties(${test_NAME} PROPERTIES LABELS slow)
  endif()
endfunction()
