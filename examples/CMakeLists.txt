# The examples include Raftlab as others do.
set_property(DIRECTORY PROPERTY INCLUDE_DIRECTORIES "")

# `./dev example` builds one of these, also without the tests. Learners edit the source, and an
# unused variable must not stop them.
function(raftlab_challenge_example program)
  add_executable(${program} challenge.cpp)
  target_link_libraries(${program} PRIVATE ${ARGN})
  raftlab_test_code(${program} -O0)
  set_target_properties(${program} PROPERTIES COMPILE_WARNING_AS_ERROR OFF)
endfunction()
raftlab_challenge_example(challenge_example raftlab::sim)
if(TARGET raftlab_small_sim)
  raftlab_challenge_example(challenge_example_small raftlab_small_sim)
  set_target_properties(challenge_example_small PROPERTIES EXCLUDE_FROM_ALL ON)
endif()

# The bank of docs/runtime.md. `./dev runtime` builds it, also without the tests.
if(TARGET raftlab_runtime)
  foreach(program IN ITEMS bank bank2)
    add_executable(${program} ${program}.cpp)
    target_link_libraries(${program} PRIVATE raftlab::runtime)
    raftlab_warnings(${program})
    raftlab_cold(${program} -O1 -O0)
  endforeach()
  add_dependencies(bank bank2)  # whoever follows the page needs both versions
  if(TARGET raftlab_sqlite)
    add_executable(database database.cpp)
    target_link_libraries(database PRIVATE raftlab::sqlite)
    raftlab_warnings(database)
    raftlab_cold(database -O1 -O0)
    add_dependencies(bank database)
  endif()
endif()
if(NOT RAFTLAB_BUILD_TESTS)
  return()
endif()

if(TARGET bank)
  add_executable(bank_test bank_test.cpp)
  target_link_libraries(bank_test PRIVATE raftlab::runtime GTest::gtest_main)
  raftlab_test_code(bank_test -O0)
  raftlab_script_test(NAME examples/bank COMMAND $<TARGET_FILE:bank_test>)
endif()

# Complete hosts, for those who embed Raftlab: what docs/embedding.md explains.
find_package(Threads REQUIRED)
add_executable(replicated_kv replicated_kv.cpp)
target_link_libraries(replicated_kv PRIVATE raftlab::kv Threads::Threads)
raftlab_test_code(replicated_kv -O0)
raftlab_script_test(NAME examples/replicated_kv THREADS
                    COMMAND ${RAFTLAB_PYTHON} tests/embedding_test.py
                            $<TARGET_FILE:replicated_kv> $<TARGET_FILE:smallest_host>)
add_executable(smallest_host smallest_host.cpp)
target_link_libraries(smallest_host PRIVATE raftlab::raft)
raftlab_test_code(smallest_host -O0)
add_executable(hosts_test file_test.cpp host_test.cpp careless_hosts_test.cpp)
target_link_libraries(hosts_test PRIVATE raftlab::kv GTest::gtest_main Threads::Threads)
raftlab_test_code(hosts_test -O0)
gtest_add_tests(
  TARGET hosts_test
  SOURCES file_test.cpp host_test.cpp careless_hosts_test.cpp
  TEST_PREFIX "examples/"
  EXTRA_ARGS --gtest_brief=1
  WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}"
  TEST_LIST found)
set_tests_properties(${found} PROPERTIES REQUIRED_FILES $<TARGET_FILE:hosts_test>)
if(TARGET raftlab_cli)
  add_executable(own_rules own_rules.cpp)
  target_link_libraries(own_rules PRIVATE raftlab::cli)
  raftlab_test_code(own_rules -O0)
  raftlab_script_test(NAME examples/own_rules THREADS
                      COMMAND ${RAFTLAB_PYTHON} tests/own_rules_test.py
                              $<TARGET_FILE:own_rules>)
  add_executable(bank_hunt bank_hunt.cpp)
  target_link_libraries(bank_hunt PRIVATE raftlab::cli)
  raftlab_test_code(bank_hunt -O0)
  raftlab_script_test(NAME examples/bank_hunt COMMAND $<TARGET_FILE:bank_hunt> hunt --seeds 1..30)
endif()
