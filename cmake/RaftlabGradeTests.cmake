# The tests of `raftlab grade` that are scripts (see RaftlabScriptTests.cmake).
if(NOT TARGET raftlab)
  return()
endif()

raftlab_script_test(NAME grade/the_module_speaks_the_protocol
                    COMMAND ${RAFTLAB_PYTHON} tests/grader/module_test.py)
raftlab_script_test(
  NAME grade/a_program_that_misbehaves_gets_one_sentence SLOW
  COMMAND ${RAFTLAB_PYTHON} tests/grader/trouble_test.py $<TARGET_FILE:raftlab>)
raftlab_script_test(NAME grade/the_command THREADS
                    COMMAND ${RAFTLAB_PYTHON} tests/grader/command_test.py $<TARGET_FILE:raftlab>)
raftlab_script_test(NAME grade/the_lines_are_those_of_the_manual
                    COMMAND ${RAFTLAB_PYTHON} tests/grader/protocol_test.py $<TARGET_FILE:raftlab>)
set(verdicts ${RAFTLAB_PYTHON} tests/grader/verdicts_test.py $<TARGET_FILE:raftlab>)
raftlab_script_test(NAME grade/one_pass_and_one_failure COMMAND ${verdicts} Quick)

# These take long, and CI keeps another mistake for each of their rules.
set(thorough_cases "^Mistakes\\.(7|10|15|16|23|25|26|31|32b|34b)_")
string(APPEND thorough_cases "|^Cpp\\.prints_")  # a third build of the module

# raftlab_grade_cases(<script> [THREADS]): a slow test for each test that the script lists, such as
# grade/Mistakes.7_fails_by_its_rule_and_replays. So none can be forgotten here.
function(raftlab_grade_cases script)
  execute_process(COMMAND env PYTHONPATH=tests ${RAFTLAB_PYTHON} -B ${script} raftlab --list
                  WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}" OUTPUT_VARIABLE listed
                  COMMAND_ERROR_IS_FATAL ANY)
  string(REGEX MATCHALL "[^\n]+" cases "${listed}")
  if(NOT cases)
    message(FATAL_ERROR "${script} --list names no test.")
  endif()
  list(FILTER cases EXCLUDE REGEX "^Quick\\.")  # it is registered above
  foreach(case IN LISTS cases)
    string(REPLACE ".test_" "." name ${case})
    set(tier SLOW)
    if(name MATCHES "${thorough_cases}")
      set(tier THOROUGH)
    endif()
    raftlab_script_test(NAME grade/${name} ${tier} ${ARGN}
                        COMMAND ${RAFTLAB_PYTHON} ${script} $<TARGET_FILE:raftlab> ${case})
  endforeach()
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${script})
endfunction()
# The lists of programs are in these.
foreach(programs IN ITEMS variations mistakes challenge)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS tests/grader/programs/${programs}.py)
endforeach()

raftlab_grade_cases(tests/grader/kit_test.py THREADS)
# Under sanitizers, these would say no more than the tests above.
if(NOT CMAKE_BUILD_TYPE STREQUAL Sanitizers)
  raftlab_grade_cases(tests/grader/verdicts_test.py)
  raftlab_grade_cases(tests/grader/course_test.py)
  raftlab_grade_cases(tests/grader/peers_test.py)
  raftlab_grade_cases(tests/grader/languages_test.py)
  raftlab_script_test(NAME grade/the_advice_is_true SLOW
                      COMMAND ${RAFTLAB_PYTHON} tests/grader/advice_test.py $<TARGET_FILE:raftlab>)
endif()
