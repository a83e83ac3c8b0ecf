# What others see of a floor: its headers, and a file for pkg-config.

# raftlab_publish_headers(<floor> <component>): those that installed_headers.txt names.
#
# In the sources, raft/server.h includes "raft/log.h". Copies in the build's include/ say
# <raftlab/raft/log.h>, so that no folder `raft` stands on the include path of others. These copies
# are installed, and add_subdirectory() uses them, too.
function(raftlab_publish_headers floor component)
  set(list "${CMAKE_CURRENT_FUNCTION_LIST_DIR}/installed_headers.txt")
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${list}")
  file(STRINGS "${list}" headers REGEX "^${floor}/")
  get_property(published GLOBAL PROPERTY RAFTLAB_HEADERS)
  list(REMOVE_ITEM headers ${published})
  set_property(GLOBAL APPEND PROPERTY RAFTLAB_HEADERS ${headers})
  raftlab_folder_of(folder ${floor})
  cmake_path(GET folder PARENT_PATH part)
  foreach(header IN LISTS headers)
    set(source "${part}/${header}")
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${source}")
    file(READ "${source}" text)
    string(REGEX REPLACE "#include \"([^\"]+)\"" "#include <raftlab/\\1>" text "${text}")
    string(REPLACE "#pragma once\n" "#pragma once\n#include <raftlab/needs_cxx23.h>\n" text
                   "${text}")
    raftlab_publish("${component}" "${header}" "${text}")
  endforeach()
endfunction()

# raftlab_publish(<component> <header> <text>): write it into the build, if it changed; install it.
function(raftlab_publish component header text)
  set(copy "${PROJECT_BINARY_DIR}/include/raftlab/${header}")
  file(GENERATE OUTPUT "${copy}" CONTENT "${text}")
  cmake_path(GET header PARENT_PATH folder)
  install(FILES "${copy}" DESTINATION "${CMAKE_INSTALL_INCLUDEDIR}/raftlab/${folder}"
          COMPONENT ${component})
endfunction()

# raftlab_publish_pkgconfig(<floor> <component> [LINKS <floor below>...] [PACKAGES <package>...])
#
# `pkg-config --cflags --libs raftlab-<floor>` finds everything relative to the file, so that an
# installation can be moved.
function(raftlab_publish_pkgconfig name component)
  cmake_parse_arguments(PARSE_ARGV 2 floor "" "" "LINKS;PACKAGES")
  set(requires ${floor_PACKAGES})
  list(TRANSFORM requires REPLACE "ZLIB" "zlib")
  list(TRANSFORM floor_LINKS PREPEND "raftlab-")
  list(PREPEND requires ${floor_LINKS})
  list(JOIN requires " " requires)
  set(folder "${CMAKE_INSTALL_FULL_LIBDIR}/pkgconfig")
  set(prefix "${CMAKE_INSTALL_PREFIX}")
  cmake_path(RELATIVE_PATH prefix BASE_DIRECTORY "${folder}")
  file(CONFIGURE OUTPUT "pkgconfig/raftlab-${name}.pc" @ONLY CONTENT
"prefix=\${pcfiledir}/@prefix@
Name: raftlab-@name@
Description: Raftlab, a Raft library: @name@
Version: @PROJECT_VERSION@
Requires: @requires@
Cflags: -I\${prefix}/@CMAKE_INSTALL_INCLUDEDIR@
Libs: -L\${prefix}/@CMAKE_INSTALL_LIBDIR@ -lraftlab_@name@
")
  install(FILES "${PROJECT_BINARY_DIR}/pkgconfig/raftlab-${name}.pc"
          DESTINATION "${CMAKE_INSTALL_LIBDIR}/pkgconfig" COMPONENT ${component})
endfunction()

# <raftlab/version.h>. Each part of the installation has it.
set(text "// The version of Raftlab that these headers are of.
#pragma once
#define RAFTLAB_VERSION_MAJOR ${PROJECT_VERSION_MAJOR}
#define RAFTLAB_VERSION_MINOR ${PROJECT_VERSION_MINOR}
#define RAFTLAB_VERSION_PATCH ${PROJECT_VERSION_PATCH}
#define RAFTLAB_VERSION \"${PROJECT_VERSION}\"
")
raftlab_publish(linear version.h "${text}")

# Each header includes this one first.
raftlab_publish(linear needs_cxx23.h [[
// Ends a compilation with an earlier standard than C++23, before the other headers fill the screen.
#pragma once
#if __cplusplus <= 202002L
#error "Raftlab needs C++23: compile with -std=c++23"
// A compiler continues after #error, but not after a missing file.
#include <stopped, because Raftlab needs C++23>
#endif
]])
