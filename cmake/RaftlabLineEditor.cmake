# libedit, for the prompt of `raftlab play`. The programs link it, and no installed library does.

find_path(LIBEDIT_INCLUDE_DIR editline/readline.h)
find_library(LIBEDIT_LIBRARY edit)
if(NOT LIBEDIT_INCLUDE_DIR OR NOT LIBEDIT_LIBRARY)
  message(FATAL_ERROR "raftlab needs libedit, which was not found. Install it (Debian: "
                      "apt-get install libedit-dev) or turn RAFTLAB_BUILD_PROGRAM off.")
endif()
foreach(program IN ITEMS raftlab raftlab-small)
  target_include_directories(${program} SYSTEM PRIVATE "${LIBEDIT_INCLUDE_DIR}")
  target_link_libraries(${program} PRIVATE "${LIBEDIT_LIBRARY}")
endforeach()
