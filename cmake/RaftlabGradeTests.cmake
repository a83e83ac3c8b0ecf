# The tests of `raftlab grade` that are scripts (see RaftlabScriptTests.cmake).
if(NOT TARGET raftlab)
  return()
endif()
