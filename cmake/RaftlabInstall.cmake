# find_package(raftlab) for others: raftlab::raft, raftlab::kv, raftlab::linear, raftlab::trace,
# raftlab::explain, raftlab::spec, raftlab::sim, raftlab::properties; and, with COMPONENTS hunt,
# raftlab::hunt and raftlab::cli, for a hunter with rules of one's own (docs/hunting.md); with
# COMPONENTS runtime, raftlab::runtime. Each library is a component of the same name.

include(CMakePackageConfigHelpers)

get_property(installed_floors GLOBAL PROPERTY RAFTLAB_INSTALLED_FLOORS)
if(NOT installed_floors)
  return()
endif()

set(package_dir ${CMAKE_INSTALL_LIBDIR}/cmake/raftlab)
install(EXPORT raftlab-linear NAMESPACE raftlab:: FILE raftlab-linear-targets.cmake
        DESTINATION ${package_dir} COMPONENT linear)
install(EXPORT raftlab NAMESPACE raftlab:: FILE raftlab-targets.cmake DESTINATION ${package_dir})
if(RAFTLAB_BUILD_PROGRAM)
  install(EXPORT raftlab-hunt NAMESPACE raftlab:: FILE raftlab-hunt-targets.cmake
          DESTINATION ${package_dir})
endif()
if(TARGET raftlab_node)
  install(EXPORT raftlab-runtime NAMESPACE raftlab:: FILE raftlab-runtime-targets.cmake
          DESTINATION ${package_dir})
endif()
if(TARGET raftlab_sqlite)
  install(EXPORT raftlab-sqlite NAMESPACE raftlab:: FILE raftlab-sqlite-targets.cmake
          DESTINATION ${package_dir})
endif()
if(RAFTLAB_BUILD_RUNTIME AND PROJECT_IS_TOP_LEVEL)
  install(CODE "
    if(NOT EXISTS \"${PROJECT_BINARY_DIR}/libraftlab_runtime.a\")
      message(WARNING \"The runtime is not built, so this installation or package has no \"
              \"raftlab::runtime. To include it, run ./dev runtime, then repeat this command.\")
    endif()")
endif()
configure_package_config_file(cmake/raftlab-config.cmake.in raftlab-config.cmake
                              INSTALL_DESTINATION ${package_dir})
# A program that asks for one release works with every later one (docs/upgrading.md).
write_basic_package_version_file(raftlab-config-version.cmake COMPATIBILITY AnyNewerVersion)
install(FILES "${PROJECT_BINARY_DIR}/raftlab-config.cmake"
              "${PROJECT_BINARY_DIR}/raftlab-config-version.cmake" DESTINATION ${package_dir}
        COMPONENT linear)
install(FILES LICENSE NOTICE DESTINATION ${CMAKE_INSTALL_DOCDIR} COMPONENT linear)
# The rest is of use without the server, which `./raftlab` builds only when it is asked for.
if(TARGET raftlab-server)
  install(TARGETS raftlab-server RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR} OPTIONAL)
  # systemd looks in lib/ on every system. debian.cmake moves the settings to /etc.
  install(FILES cmake/systemd/raftlab.service cmake/systemd/raftlab-backup.service
                cmake/systemd/raftlab-backup.timer DESTINATION lib/systemd/system)
  install(FILES cmake/systemd/raftlab.conf DESTINATION ${CMAKE_INSTALL_DATADIR}/raftlab)
endif()
if(RAFTLAB_BUILD_SERVER AND PROJECT_IS_TOP_LEVEL)
  install(CODE "
    if(NOT EXISTS \"${PROJECT_BINARY_DIR}/raftlab-server\")
      message(WARNING \"The server is not built, so this installation or package has no \"
              \"raftlab-server. To include it, run ./dev server, then repeat this command.\")
    endif()")
endif()
if(NOT RAFTLAB_BUILD_PROGRAM)
  return()
endif()
install(TARGETS raftlab RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR})

# The man page and the completions are the program's own words, which it writes itself.
set(help "${PROJECT_BINARY_DIR}/help")
set(in_each_form "")
foreach(form IN ITEMS man bash zsh fish)
  list(APPEND in_each_form COMMAND raftlab help --${form} > "${help}/raftlab.${form}")
endforeach()
file(MAKE_DIRECTORY "${help}")
add_custom_command(TARGET raftlab POST_BUILD ${in_each_form} VERBATIM)

install(FILES "${help}/raftlab.man" DESTINATION ${CMAKE_INSTALL_MANDIR}/man1 RENAME raftlab.1)
if(TARGET raftlab-server)
  # That page describes its subcommands, too.
  file(WRITE "${help}/raftlab-server.1" ".so man1/raftlab.1\n")
  install(FILES "${help}/raftlab-server.1" DESTINATION ${CMAKE_INSTALL_MANDIR}/man1)
endif()
install(FILES "${help}/raftlab.bash"
        DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions RENAME raftlab)
install(FILES "${help}/raftlab.zsh"
        DESTINATION ${CMAKE_INSTALL_DATADIR}/zsh/site-functions RENAME _raftlab)
install(FILES "${help}/raftlab.fish"
        DESTINATION ${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d)
install(DIRECTORY scenarios grading solution DESTINATION ${CMAKE_INSTALL_DATADIR}/raftlab
        PATTERN __pycache__ EXCLUDE PATTERN .mypy_cache EXCLUDE PATTERN gradescope EXCLUDE
        REGEX "/(solution/(raft|tests|failure.*|grader/(adapter|module))|cpp/reference)$" EXCLUDE)
install(PROGRAMS grading/gradescope/setup.sh grading/gradescope/run_autograder
        DESTINATION ${CMAKE_INSTALL_DATADIR}/raftlab/grading/gradescope)
# As in the sources, so that links from page to page lead somewhere.
install(FILES README.md ARCHITECTURE.md CHANGELOG.md CONTRIBUTING.md
        DESTINATION ${CMAKE_INSTALL_DOCDIR})
install(DIRECTORY docs examples DESTINATION ${CMAKE_INSTALL_DOCDIR})

if(PROJECT_IS_TOP_LEVEL)
  include(RaftlabPackage)
endif()
