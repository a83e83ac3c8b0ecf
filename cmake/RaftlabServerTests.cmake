# A member's page in a browser. The other tests of raftlab-server are found in tests/server/.
if(TARGET raftlab-server)
  set(browser ${RAFTLAB_PYTHON} tests/page/run.py ${PROJECT_BINARY_DIR}/page_tests
              $<TARGET_FILE:raftlab-server> unused)
  # Under sanitizers, these would say no more than server/http.
  if(NOT CMAKE_BUILD_TYPE STREQUAL Sanitizers)
    raftlab_script_test(NAME server/page SLOW COMMAND ${browser} tests/page/member.mjs)
    raftlab_script_test(
      NAME server/page_states SLOW COMMAND ${browser} tests/page/member-states.mjs)
  endif()
endif()
