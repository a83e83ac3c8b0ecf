# The commit that `raftlab --version` names.
#
# Included by CMakeLists.txt, this file adds a tiny source to raftlab_cli. Run by the build as a
# script, it writes that source. The depfile lists all that the answer depends on: git's record of
# HEAD, the sources and their folders. So the script runs only after a change to one of them, and a
# new commit compiles that source again and no other.

# Sources that differ from the commit are changes; a page of docs/ that differs is not.
set(sources src cmake CMakeLists.txt)

if(NOT CMAKE_SCRIPT_MODE_FILE)
  set(written "${PROJECT_BINARY_DIR}/commit.cpp")
  find_package(Git QUIET)
  add_custom_command(
    OUTPUT "${written}"
    COMMAND "${CMAKE_COMMAND}" "-DGIT=${GIT_EXECUTABLE}" "-DROOT=${PROJECT_SOURCE_DIR}"
            "-DWRITTEN=${written}" -P "${CMAKE_CURRENT_LIST_FILE}"
    DEPENDS "${CMAKE_CURRENT_LIST_FILE}"
    DEPFILE "${written}.d"
    COMMENT "Looking up the commit"
    VERBATIM)
  # In a target of its own: the sources of a target that runs a command wait for all that it links.
  add_library(raftlab_commit OBJECT "${written}")
  target_sources(raftlab_cli PRIVATE $<TARGET_OBJECTS:raftlab_commit>)
  return()
endif()

cmake_policy(VERSION 4.4)

# git(<variable> <argument>...): the output of git, or nothing if it fails or is not there.
function(git variable)
  set(output "")
  if(GIT)
    execute_process(
      COMMAND "${GIT}" --no-optional-locks -c core.quotePath=off ${ARGN}
      WORKING_DIRECTORY "${ROOT}"
      OUTPUT_VARIABLE output OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET
      RESULT_VARIABLE result)
    if(result)
      set(output "")
    endif()
  endif()
  set(${variable} "${output}" PARENT_SCOPE)
endfunction()

# `git archive`, and so a tarball from a forge, puts the commit here (.gitattributes).
set(commit "$Format:%h$")
set(date "$Format:%cs$")
if(commit MATCHES "Format")
  set(commit "")
  set(date "")
endif()

# Sources that lie in the repository of another project have no commit of their own.
git(top rev-parse --show-toplevel)
file(REAL_PATH "${ROOT}" root)
set(records "")
set(files "")
if(top STREQUAL root)
  git(commit rev-parse --short HEAD)
  git(date log -1 --format=%cs)
  git(changes status --porcelain -- ${sources})
  if(commit AND changes)
    string(APPEND commit " with changes")
  endif()
  git(records rev-parse --git-path HEAD --git-path logs/HEAD)
  git(files ls-files --cached --others --exclude-standard -- ${sources})
  string(REPLACE "\n" ";" records "${records}")
  string(REPLACE "\n" ";" files "${files}")
endif()

# A folder changes when a file in it is made or deleted.
set(inputs ${records} ${files})
foreach(file IN LISTS files)
  cmake_path(GET file PARENT_PATH folder)
  list(APPEND inputs "${folder}")
endforeach()
list(REMOVE_DUPLICATES inputs)
list(REMOVE_ITEM inputs "")
set(rule "${WRITTEN}:")
foreach(input IN LISTS inputs)
  cmake_path(ABSOLUTE_PATH input BASE_DIRECTORY "${ROOT}" NORMALIZE)
  # A file that is missing would count as changed at each build.
  if(EXISTS "${input}")
    string(APPEND rule " \\\n${input}")
  endif()
endforeach()
string(REPLACE " " "\\ " rule "${rule}")
string(REPLACE "\\ \\\n" " \\\n  " rule "${rule}")
file(WRITE "${WRITTEN}.d" "${rule}\n")

file(CONFIGURE OUTPUT "${WRITTEN}" @ONLY CONTENT
"// Written by cmake/RaftlabCommit.cmake.
#include \"cli/commit.h\"
const char* const raft::cli::commit = \"@commit@\";
const char* const raft::cli::commitDate = \"@date@\";
")
