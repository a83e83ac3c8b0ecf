# The tests that are scripts. Those in the folders of tests/run.py are found, at the end of this
# file. Any other is a line (RaftlabTests.cmake):
#
#   raftlab_script_test(NAME <name> [SLOW] [THREADS] [WAITS] COMMAND <command> [<argument>...])
#
# Exit code 0: passed, 77: skipped (the last line it prints says why), all else: failed.

# Debian's own, since the modules that tests need (jsonschema, yaml) are installed for it. A system
# without Debian's has another.
find_program(RAFTLAB_PYTHON NAMES python3 PATHS /usr/bin NO_DEFAULT_PATH)
find_program(RAFTLAB_PYTHON NAMES python3 REQUIRED)

# What an installation has, and what the commands of the pages use. The programs link all libraries.
set(product "")
foreach(program IN ITEMS raftlab raftlab-server)
  if(TARGET ${program})
    list(APPEND product $<TARGET_FILE:${program}>)
  endif()
endforeach()
if(TARGET lab AND RAFTLAB_BUILD_LAB)
  list(APPEND product "${PROJECT_BINARY_DIR}/share/raftlab/lab/core.wasm"
       "${PROJECT_BINARY_DIR}/share/raftlab/lab/page.js")
endif()
set(bank "")
if(TARGET raftlab_runtime)
  set(bank $<TARGET_FILE:bank>)
endif()

raftlab_script_test(NAME house/tidy COMMAND ${RAFTLAB_PYTHON} tools/tidy.py)
raftlab_script_test(NAME house/paper_map COMMAND ${RAFTLAB_PYTHON} tools/paper_map.py --check)
raftlab_script_test(NAME house/mutants_apply COMMAND ${RAFTLAB_PYTHON} tools/mutants.py --check)
raftlab_script_test(NAME house/runtime_mutants_apply
                    COMMAND ${RAFTLAB_PYTHON} tools/runtime_mutants.py --check)
raftlab_script_test(NAME house/server_mutants_apply
                    COMMAND ${RAFTLAB_PYTHON} tools/server_mutants.py --check)
raftlab_script_test(NAME house/bench_tables COMMAND ${RAFTLAB_PYTHON} bench/tables_test.py)
raftlab_script_test(NAME house/readme SLOW NEEDS ${product} ${bank}
                    COMMAND ${RAFTLAB_PYTHON} tests/readme_test.py)
raftlab_script_test(
  NAME house/pages SLOW NEEDS ${product}
  COMMAND ${RAFTLAB_PYTHON} tests/readme_test.py docs/tutorial.md docs/questions.md
          docs/measure.md docs/reference/measure.md tests/measure_examples.md docs/demo.md
          CONTRIBUTING.md)
raftlab_script_test(NAME house/readme_refuses SLOW NEEDS ${product}
                    COMMAND ${RAFTLAB_PYTHON} tests/readme_test.py --self-test)
set(lint tests/house/with_linters.sh ${RAFTLAB_PYTHON} tools/lint.py
         "${PROJECT_BINARY_DIR}/include")
# `./dev test --all` lints first, so this finds cached passes. Without the linters, it is the skip.
raftlab_script_test(NAME house/lint SLOW COMMAND ${lint} --no-analyzer)
raftlab_script_test(NAME house/lint_with_the_analyzer THOROUGH COMMAND ${lint})
if(TEST house/lint)
  set_tests_properties(house/lint PROPERTIES TIMEOUT 3600)
  # It keeps all processors busy for minutes: beside it, other tests would run out of time.
  set_tests_properties(house/lint_with_the_analyzer PROPERTIES RUN_SERIAL ON TIMEOUT 7200)
endif()
raftlab_script_test(NAME house/shell COMMAND tests/house/shell_test.sh)
raftlab_script_test(
  NAME house/install SLOW NEEDS ${product}
  COMMAND tests/house/install_test.sh "${PROJECT_BINARY_DIR}" "${CMAKE_CXX_COMPILER}")
raftlab_script_test(NAME house/fetch_content THOROUGH
                    COMMAND tests/house/fetch_content_test.sh "${CMAKE_CXX_COMPILER}")

# The lower floors build without exceptions, as the browser needs them, and the benchmarks build at
# all, under both compilers. (clang builds the lower floors so for the lab, and the server for the
# tests under sanitizers.)
raftlab_script_test(NAME house/compiles_g++_lower THOROUGH
                    COMMAND tests/house/compile_test.sh g++ lower)
raftlab_script_test(NAME house/compiles_g++_bench SLOW
                    COMMAND tests/house/compile_test.sh g++ bench)
raftlab_script_test(NAME house/compiles_clang++-22_bench THOROUGH
                    COMMAND tests/house/compile_test.sh clang++-22 bench)

raftlab_script_test(
  NAME house/compiles_headers_alone THOROUGH
  COMMAND tests/house/compile_test.sh "${CMAKE_CXX_COMPILER}" headers
          "${PROJECT_BINARY_DIR}/include")

# The small solution needs no part of Raftlab. tests/autograder/solution_test.py follows its README.
add_executable(solution_tests solution/tests.cpp)
target_compile_features(solution_tests PRIVATE cxx_std_23)
raftlab_test_code(solution_tests -O0)
raftlab_script_test(NAME solution/tests COMMAND $<TARGET_FILE:solution_tests>)

# The first ./dev test plays the scenarios with the demo's program. Among the standard tests,
# scenario/Shipped does so with more seeds.
if(TARGET raftlab-small)
  file(GLOB folders CONFIGURE_DEPENDS RELATIVE "${PROJECT_SOURCE_DIR}/scenarios" scenarios/*/*.yaml)
  list(TRANSFORM folders REPLACE "/.*" "")
  list(REMOVE_DUPLICATES folders)
  foreach(folder IN LISTS folders)
    raftlab_script_test(NAME shipped/${folder} SLOW
                        COMMAND $<TARGET_FILE:raftlab-small> run --quiet scenarios/${folder})
  endforeach()
endif()

# One seed gives one run, to the byte, whoever compiles it. In CI, lab/core compares clang's
# program with that of g++.
if(TARGET raftlab_sim)
  add_executable(digests tests/determinism/main.cpp)
  target_link_libraries(digests PRIVATE raftlab_sim_test_support)
  raftlab_warnings(digests)
  foreach(compiler IN ITEMS g++ clang++-22)
    raftlab_script_test(
      NAME determinism/${compiler}_gives_the_same_runs THOROUGH
      COMMAND ${RAFTLAB_PYTHON} tests/determinism/determinism_test.py $<TARGET_FILE:digests>
              ${compiler})
  endforeach()
endif()

if(TARGET node_test)
  # clang has compiled the one under sanitizers.
  raftlab_script_test(
    NAME determinism/node SLOW
    COMMAND ${RAFTLAB_PYTHON} tests/determinism/node_test.py $<TARGET_FILE:node_test>
            "${PROJECT_BINARY_DIR}/../sanitizers/node_test")
endif()

raftlab_script_test(NAME scenario/schema_fits_what_ships
                    COMMAND ${RAFTLAB_PYTHON} tests/scenario_schema.py)

set(writers_of_facts $<TARGET_FILE:trace_test>)
if(TARGET raftlab)
  list(APPEND writers_of_facts $<TARGET_FILE:raftlab>)
endif()
raftlab_script_test(NAME trace/json_fits_its_schema
                    COMMAND ${RAFTLAB_PYTHON} src/core/trace/json_schema_test.py
                            ${writers_of_facts})
if(TARGET raftlab)
  raftlab_script_test(
    NAME determinism/the_program_says_one_thing THOROUGH
    COMMAND ${RAFTLAB_PYTHON} tests/determinism/program_test.py $<TARGET_FILE:raftlab>)
  raftlab_script_test(NAME scenario/tells_the_same_facts
                      COMMAND ${RAFTLAB_PYTHON} tests/facts_test.py $<TARGET_FILE:raftlab>)
  raftlab_script_test(NAME cli/does_what_people_ask_of_it THREADS
                      COMMAND ${RAFTLAB_PYTHON} tests/cli_test.py $<TARGET_FILE:raftlab>)
  raftlab_script_test(NAME cli/finds_and_reads_files
                      COMMAND ${RAFTLAB_PYTHON} tests/cli_files_test.py $<TARGET_FILE:raftlab>)
  raftlab_script_test(NAME cli/writes_pages_and_diagrams
                      COMMAND ${RAFTLAB_PYTHON} tests/pictures_test.py $<TARGET_FILE:raftlab>)
  raftlab_script_test(NAME cli/checks_histories THREADS
                      COMMAND ${RAFTLAB_PYTHON} tests/check_test.py $<TARGET_FILE:raftlab>)
  raftlab_script_test(NAME cli/reads_histories_of_all_kinds
                      COMMAND ${RAFTLAB_PYTHON} tests/history_kinds_test.py $<TARGET_FILE:raftlab>)
  raftlab_script_test(NAME cli/measures THREADS
                      COMMAND ${RAFTLAB_PYTHON} tests/measure_test.py $<TARGET_FILE:raftlab>)
  raftlab_script_test(NAME cli/measures_the_curves_of_the_paper THOROUGH
                      COMMAND ${RAFTLAB_PYTHON} tests/curves_test.py $<TARGET_FILE:raftlab>)
  raftlab_script_test(NAME cli/hunts_at_scale SLOW
                      COMMAND ${RAFTLAB_PYTHON} tests/scale_test.py $<TARGET_FILE:raftlab>)

  # What others install: Debian's package of this build, looked at, and used on a bare Debian.
  raftlab_script_test(
    NAME house/package SLOW NEEDS ${product}
    COMMAND ${RAFTLAB_PYTHON} tests/package_test.py "${PROJECT_BINARY_DIR}" "${CMAKE_CXX_COMPILER}")
  raftlab_script_test(NAME house/package_on_a_bare_debian THOROUGH NEEDS ${product}
                      COMMAND tests/house/bare_debian_test.sh "${PROJECT_BINARY_DIR}")
  raftlab_script_test(NAME house/package_on_a_bare_debian_13 THOROUGH NEEDS ${product}
                      COMMAND tests/house/bare_debian_test.sh "${PROJECT_BINARY_DIR}" trixie)
  raftlab_script_test(NAME house/archive_on_a_bare_debian THOROUGH NEEDS ${product}
                      COMMAND tests/house/bare_archive_test.sh "${PROJECT_BINARY_DIR}")
  raftlab_script_test(NAME house/archive_on_a_bare_debian_13 THOROUGH NEEDS ${product}
                      COMMAND tests/house/bare_archive_test.sh "${PROJECT_BINARY_DIR}" trixie)
endif()

# The lab: the core as WebAssembly, and its page in a browser.
if(TARGET raftlab)
  file(GLOB subjects CONFIGURE_DEPENDS tests/lab/*.test.mjs)
  set(long_in_lab course dead-ends inevitability keys lesson long measures moment open play random
                  site steady stories too-late work)
  foreach(subject IN LISTS subjects)
    get_filename_component(name "${subject}" NAME_WE)
    set(tier SLOW)
    if(name IN_LIST long_in_lab)
      set(tier THOROUGH)
    endif()
    raftlab_script_test(NAME lab/${name} ${tier} NEEDS ${product}
                        COMMAND ${RAFTLAB_PYTHON} tests/lab/run.py ${PROJECT_BINARY_DIR}
                                $<TARGET_FILE:raftlab> ${subject})
  endforeach()
  raftlab_script_test(NAME lab/document SLOW NEEDS ${product}
                      COMMAND ${RAFTLAB_PYTHON} tests/lab/run.py ${PROJECT_BINARY_DIR}
                              $<TARGET_FILE:raftlab> docs/lab.md docs/reference/lab.md)
endif()

# For tests/runtime/growth_test.py, whose figures of memory mean nothing under sanitizers.
if(TARGET raftlab_runtime AND NOT CMAKE_BUILD_TYPE STREQUAL Sanitizers
   AND NOT RAFTLAB_THREADED_TESTS)
  add_executable(gated_member tests/runtime/gated_member.cpp)
  target_link_libraries(gated_member PRIVATE raftlab::runtime)
  raftlab_test_code(gated_member -O0)
endif()

# The page in a browser. Each file of tests/page/ is a test; npm's packages go into the build.
if(TARGET raftlab_page AND TARGET raftlab)
  add_executable(page_states tests/page/states.cpp)
  target_link_libraries(page_states PRIVATE raftlab_page_test_support)
  raftlab_test_code(page_states -O0)
  file(GLOB subjects CONFIGURE_DEPENDS tests/page/*.test.mjs)
  foreach(subject IN LISTS subjects)
    get_filename_component(name "${subject}" NAME_WE)
    raftlab_script_test(NAME page/${name} SLOW
                        COMMAND ${RAFTLAB_PYTHON} tests/page/run.py ${PROJECT_BINARY_DIR}/page_tests
                                $<TARGET_FILE:raftlab> $<TARGET_FILE:page_states> ${subject})
  endforeach()
  if(NOT CMAKE_BUILD_TYPE STREQUAL Sanitizers)
    raftlab_script_test(NAME page/manual SLOW
                        COMMAND ${RAFTLAB_PYTHON} tests/page/run.py ${PROJECT_BINARY_DIR}/page_tests
                                unused unused tests/page/manual.mjs)
  endif()
endif()

# Takes the words of a line of `tests/run.py --list` (tests/support/marks.py).
function(raftlab_found_test name)
  cmake_parse_arguments(PARSE_ARGV 1 found NO_SANITIZERS TIMEOUT "PROGRAMS;RUN")
  if(found_NO_SANITIZERS AND CMAKE_BUILD_TYPE STREQUAL Sanitizers)
    return()
  endif()
  set(needs "")
  set(places "")
  foreach(program IN LISTS found_PROGRAMS)
    if(program STREQUAL installation)
      set(needs ${product})
    elseif(TARGET ${program})
      list(APPEND places --program "${program}=$<TARGET_FILE:${program}>")
    else()
      return()
    endif()
  endforeach()
  raftlab_script_test(
    NAME ${name} ${found_UNPARSED_ARGUMENTS} NEEDS ${needs}
    COMMAND ${RAFTLAB_PYTHON} tests/run.py --build "${PROJECT_BINARY_DIR}" ${places} ${found_RUN})
  if(found_TIMEOUT AND TEST ${name})
    # The longest tests begin first.
    set_tests_properties(${name} PROPERTIES TIMEOUT ${found_TIMEOUT} COST ${found_TIMEOUT})
  endif()
endfunction()

function(raftlab_find_tests)
  # A file that is new or changed may have other tests, so the next build asks again.
  file(GLOB_RECURSE scripts CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/tests/*.py")
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${scripts})
  execute_process(COMMAND ${RAFTLAB_PYTHON} -B tests/run.py --list
                  WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}" OUTPUT_VARIABLE listed
                  COMMAND_ERROR_IS_FATAL ANY)
  string(REGEX MATCHALL "[^\n]+" lines "${listed}")
  foreach(line IN LISTS lines)
    string(REPLACE " " ";" words "${line}")
    raftlab_found_test(${words})
  endforeach()
endfunction()
# Last, when the programs of examples/ are known, too.
cmake_language(DEFER CALL raftlab_find_tests)
