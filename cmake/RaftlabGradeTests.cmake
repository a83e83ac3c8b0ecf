# The tests of `raftlab grade` that are scripts (see RaftlabScriptTests.cmake).
if(NOT TARGET raftlab)
  return()
endif()

raftlab_script_test(NAME grade/the_module_speaks_the_protocol
                    COMMAND ${RAFTLAB_PYTHON} tests/grade_module_test.py)
raftlab_script_test(
  NAME grade/a_program_that_misbehaves_gets_one_sentence
  COMMAND ${RAFTLAB_PYTHON} tests/grade_trouble_test.py $<TARGET_FILE:raftlab>)
raftlab_script_test(NAME grade/the_command THREADS
                    COMMAND ${RAFTLAB_PYTHON} tests/grade_test.py $<TARGET_FILE:raftlab>)
raftlab_script_test(NAME grade/the_skeletons_and_the_manual_work THREADS
                    COMMAND ${RAFTLAB_PYTHON} tests/grade_kit_test.py $<TARGET_FILE:raftlab>)

# Rafts of others. Under sanitizers, these would say no more than the tests above.
if(NOT CMAKE_BUILD_TYPE STREQUAL Sanitizers)
  set(peers ${RAFTLAB_PYTHON} tests/grade_peers_test.py $<TARGET_FILE:raftlab>)
  raftlab_script_test(NAME grade/etcd_passes SLOW COMMAND ${peers} Etcd)
  raftlab_script_test(NAME grade/pysyncobj_forgets_its_vote SLOW COMMAND ${peers} PySyncObj)
endif()

# The verdicts on correct and on wrong programs. Under sanitizers, one quick case is enough.
set(verdicts ${RAFTLAB_PYTHON} tests/grade_verdicts_test.py $<TARGET_FILE:raftlab>)
raftlab_script_test(NAME grade/one_pass_and_one_failure COMMAND ${verdicts} Quick)
if(NOT CMAKE_BUILD_TYPE STREQUAL Sanitizers)
  raftlab_script_test(NAME grade/the_reference_passes COMMAND ${verdicts} Reference)
  raftlab_script_test(NAME grade/each_legal_variation_passes SLOW COMMAND ${verdicts} Variations)
  raftlab_script_test(NAME grade/the_challenge_is_told_its_next_rule SLOW
                      COMMAND ${verdicts} Challenge)
  foreach(subject IN ITEMS elections replication storage_and_clients)
    raftlab_script_test(NAME grade/mistakes_in_${subject}_fail SLOW
                        COMMAND ${verdicts} Mistakes.test_${subject})
  endforeach()
endif()

raftlab_script_test(NAME grade/the_lines_are_those_of_the_manual
                    COMMAND ${RAFTLAB_PYTHON} tests/grade_protocol_test.py $<TARGET_FILE:raftlab>)
