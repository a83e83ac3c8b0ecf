# `cpack -G DEB`, in the folder of a build: a package for Debian of all that is installed.

set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_CONTACT "Raftlab contributors <maintainers@raftlab.invalid>")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "simulator, bug hunter and library for the Raft protocol")
set(CPACK_DEBIAN_PACKAGE_DESCRIPTION
"Raftlab is a complete implementation of the Raft consensus protocol that can
be watched, broken and checked. It plays scenarios in a simulated cluster and
explains each step, searches random runs for violations, and checks whether
the history of a system's clients is linearizable.
.
The package contains the program, the scenarios, the lab for a browser, a
linearizable store for Redis clients, and the C++ libraries with their CMake
package. It has units for systemd, and neither enables nor starts them.")
set(CPACK_STRIP_FILES ON)
# A package must not depend on the umask of its maker.
set(CPACK_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS
    OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)

set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_RELEASE 1)
set(CPACK_DEBIAN_PACKAGE_SECTION devel)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
if(TARGET raftlab-server)
  set(CPACK_DEBIAN_PACKAGE_DEPENDS ca-certificates) # for rediss:// without --tls-ca
  set(control "${PROJECT_SOURCE_DIR}/cmake/systemd")
  configure_file("${control}/postinst" "${PROJECT_BINARY_DIR}/postrm" COPYONLY)
  set(CPACK_DEBIAN_PACKAGE_CONTROL_EXTRA
      "${control}/conffiles" "${control}/postinst" "${PROJECT_BINARY_DIR}/postrm")
endif()
# What find_package(raftlab) needs is the compiler's alone; its component `hunt` needs these,
# and `runtime` needs OpenSSL. `raftlab lab` opens a browser with xdg-utils. redis-tools has
# a client for the server.
set(CPACK_DEBIAN_PACKAGE_SUGGESTS "xdg-utils, redis-tools, g++, cmake, libssl-dev")
foreach(package IN ITEMS yaml-cpp nlohmann_json CLI11 ZLIB)
  list(GET RAFTLAB_PACKAGE_${package} 1 debian_name)
  string(APPEND CPACK_DEBIAN_PACKAGE_SUGGESTS ", ${debian_name}")
endforeach()
set(CPACK_PRE_BUILD_SCRIPTS "${PROJECT_SOURCE_DIR}/cmake/debian.cmake")
include(CPack)
