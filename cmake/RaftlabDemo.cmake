# The program raftlab-demo, with which the first `./raftlab demo` need not wait for the grader, the
# hunter and the rest of the command line. It is not installed. The program raftlab reuses all its
# libraries, so only the few sources below are compiled twice.

set(sources cli/demo_main.cpp cli/demo.cpp cli/challenge.cpp cli/tell.cpp cli/play.cpp cli/load.cpp
            cli/terminal.cpp cli/endings.cpp history/bytes.cpp)
list(TRANSFORM sources PREPEND src/)
add_executable(raftlab-demo ${sources})
set_target_properties(raftlab-demo PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 0)
if(NOT RAFTLAB_BUILD_TESTS)
  set_target_properties(raftlab-demo PROPERTIES EXCLUDE_FROM_ALL ON)
endif()
raftlab_warnings(raftlab-demo)
raftlab_cold(raftlab-demo -O0 -O0)
target_compile_definitions(raftlab-demo PRIVATE $<TARGET_PROPERTY:raftlab_cli,COMPILE_DEFINITIONS>)

# The target raftlab_scenario would bring all of history/ with it, so this links its file.
set_target_properties(raftlab_scenario PROPERTIES OPTIMIZE_DEPENDENCIES ON)
add_dependencies(raftlab-demo raftlab_scenario)
target_link_libraries(raftlab-demo PRIVATE $<TARGET_FILE:raftlab_scenario> raftlab_sim raftlab_check
                                           raftlab_linear raftlab_explain raftlab_kv)
foreach(package IN ITEMS yaml-cpp fmt ZLIB)
  raftlab_link_package(raftlab-demo ${package})
endforeach()
