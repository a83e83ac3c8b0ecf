# One floor of the tower: src/<part>/<name>/ becomes the static library raftlab::<name>, and
#
#   *_test.cpp            go to the GoogleTest program <name>_test;
#   *_test_support.cpp    go to a library that the tests of this floor and of those above it link;
#   simulator/*.cpp       do so, too;
#   *_fuzz.cpp            are fuzzers, which are built apart;
#   main.cpp              becomes the floor's PROGRAM;
#   *_main.cpp            are further programs, which are built apart;
#   everything else       is the library.
#
# Files are found by name: a new file needs no line here, and a floor without sources is skipped. A
# floor may have rooms, which are folders of its own.
#
# The sources of a library are compiled several as one (a unity build): what they include is read
# once, and calls between them are inlined, as Figure 2's are on the way of every message. So two
# sources of a floor must not define the same name in their anonymous namespaces. Link-time
# optimisation would inline as well, but an installed library would then be of use to this one
# compiler alone. The floors in the list RAFTLAB_APART are compiled file by file instead: a changed
# source is then built quickly, and runs more slowly (tools/mutants.py).

# The CMake target of each package that a floor may ask for, and what Debian calls it.
set(RAFTLAB_PACKAGE_yaml-cpp yaml-cpp::yaml-cpp libyaml-cpp-dev)
set(RAFTLAB_PACKAGE_nlohmann_json nlohmann_json::nlohmann_json nlohmann-json3-dev)
set(RAFTLAB_PACKAGE_CLI11 CLI11::CLI11 libcli11-dev)
set(RAFTLAB_PACKAGE_ZLIB ZLIB::ZLIB zlib1g-dev)
# The code of these packages is compiled into our libraries. It gets another namespace there, so
# that the linker does not mix it with a program's own release of them.
set(RAFTLAB_NAMESPACE_nlohmann_json nlohmann)
set(RAFTLAB_NAMESPACE_CLI11 CLI)

# raftlab_folder_of(<variable> <floor>): its folder, in whichever part of src/ has it.
function(raftlab_folder_of variable floor)
  find_path(folder_of_floor ${floor}/ PATHS ${RAFTLAB_PARTS} REQUIRED NO_CACHE NO_DEFAULT_PATH
                                      NO_CMAKE_FIND_ROOT_PATH)
  cmake_path(APPEND folder_of_floor ${floor})
  set(${variable} "${folder_of_floor}" PARENT_SCOPE)
endfunction()

# raftlab_archive_beside(<variable> <library>): the static library beside it, if there is one.
function(raftlab_archive_beside variable library)
  string(REGEX REPLACE "\\.so[.0-9]*$" ".a" archive "${library}")
  if(NOT EXISTS "${archive}")
    set(archive "")
  endif()
  set(${variable} "${archive}" PARENT_SCOPE)
endfunction()

# raftlab_link_package(<target> <package>): find the package or say what to install, and link it.
function(raftlab_link_package target package)
  list(GET RAFTLAB_PACKAGE_${package} 0 package_target)
  list(GET RAFTLAB_PACKAGE_${package} 1 debian_name)
  find_package(${package} QUIET)
  if(NOT ${package}_FOUND)
    message(FATAL_ERROR "${target} needs ${package}, which was not found. Install it (Debian: "
                        "apt-get install ${debian_name}) or turn RAFTLAB_BUILD_PROGRAM off.")
  endif()
  if(NOT TARGET ${package_target})
    set(package_target ${package})  # as yaml-cpp 0.7 names it
  endif()
  # SYSTEM, so that our warnings are not asked of headers that are not ours.
  get_target_property(directories ${package_target} INTERFACE_INCLUDE_DIRECTORIES)
  if(directories)
    target_include_directories(${target} SYSTEM PUBLIC "$<BUILD_INTERFACE:${directories}>")
  endif()
  set(namespace ${RAFTLAB_NAMESPACE_${package}})
  get_target_property(type ${package_target} TYPE)
  if(namespace AND PROJECT_IS_TOP_LEVEL AND type STREQUAL INTERFACE_LIBRARY)
    target_compile_definitions(
      ${target} PUBLIC "$<BUILD_INTERFACE:${namespace}=raftlab_${namespace}>")
  endif()
  # Each release of Debian has another shared library of yaml-cpp. Our programs contain it, so that
  # a package which was made on one release installs on the next.
  if(package STREQUAL yaml-cpp AND PROJECT_IS_TOP_LEVEL)
    get_target_property(library ${package_target} LOCATION)
    raftlab_archive_beside(archive "${library}")
    if(archive)
      set(package_target "$<BUILD_INTERFACE:${archive}>" "$<INSTALL_INTERFACE:${package_target}>")
    endif()
  endif()
  target_link_libraries(${target} PUBLIC ${package_target})
endfunction()

function(raftlab_warnings target)
  target_compile_options(${target} PRIVATE -Wall -Wextra -Wpedantic)
  # GCC takes a guarded read of a std::optional for a read of an empty one.
  target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
endfunction()

# Lets a program run on systems whose libstdc++ is older than the compiler's.
function(raftlab_own_runtime target)
  include(CheckLinkerFlag)
  check_linker_flag(CXX -static-libstdc++ RAFTLAB_HAS_STATIC_LIBSTDCXX)
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND RAFTLAB_HAS_STATIC_LIBSTDCXX)
    target_link_options(${target} PRIVATE -static-libstdc++ -static-libgcc)
  endif()
endfunction()

# Compiles a target with `release` in place of -O3, and under sanitizers with `sanitizers` in place
# of -O1: faster to build, slower to run. An empty level changes nothing.
function(raftlab_cold target release sanitizers)
  target_compile_options(
    ${target} PRIVATE $<$<CONFIG:Release>:${release}> $<$<CONFIG:Sanitizers>:${sanitizers}>)
endfunction()

# Lets a library count for gcov how often each of its lines runs (./dev coverage). The tests stay as
# they are in a release, and raftlab_link_first() gives them the library's inline functions.
function(raftlab_count_lines library)
  list(JOIN RAFTLAB_COUNTED "|" floors)
  # A function that GCC inlines early has no counter of its own. These floors start no thread.
  target_compile_options(${library} PRIVATE --coverage -O1 -fno-early-inlining
                         -fprofile-update=single "-fprofile-filter-files=src/[a-z]+/(${floors})/")
  target_link_options(${library} INTERFACE --coverage)
endfunction()

# raftlab_floor(<name> [INSTALL] [COMPONENT <component>] [EXPORT <set>] [PROGRAM <name>]
#               [COLD] [SPLIT <room>...]
#               [HOT <source>...] [LINKS <floor below>...]
#               [TEST_LINKS <floor>...] [PACKAGES <package>...] [REQUIRES <module>...])
#
# INSTALL: the library is installed, with those of its headers that installed_headers.txt names.
# COMPONENT: a part that can be installed by itself, for it needs no floor outside.
# EXPORT: find_package(raftlab) loads this set of floors only if it is asked for one of them, and an
# installation leaves them out if they are not built.
# TEST_LINKS: only its tests link these. REQUIRES: more modules for its file of pkg-config.
# COLD: no benchmark depends on its speed. SPLIT: these rooms are compiled as one and the rest as
# another, so that two processors have work. HOT: the same for these sources, so that what is called
# rarely is not inlined into what is called always; COLD then holds for the rest alone. So a new
# file moves no other into another unit. A floor below that has no source yet is not linked.
function(raftlab_floor name)
  cmake_parse_arguments(PARSE_ARGV 1 floor "INSTALL;COLD" "COMPONENT;EXPORT;PROGRAM"
                        "HOT;SPLIT;LINKS;TEST_LINKS;PACKAGES;REQUIRES")
  raftlab_folder_of(folder ${name})
  file(GLOB sources CONFIGURE_DEPENDS "${folder}/*.cpp" "${folder}/*/*.cpp")
  file(GLOB headers CONFIGURE_DEPENDS "${folder}/*.h" "${folder}/*/*.h")
  set(tests ${sources})
  list(FILTER tests INCLUDE REGEX "_test\\.cpp$")
  set(support ${sources})
  list(FILTER support INCLUDE REGEX "(_test_support|/simulator/[^/]+)\\.cpp$")
  list(FILTER support EXCLUDE REGEX "_test\\.cpp$")
  set(main ${sources})
  list(FILTER main INCLUDE REGEX "/main\\.cpp$")
  list(FILTER sources EXCLUDE REGEX "(_test|_test_support|_fuzz|[/_]main|/simulator/[^/]+)\\.cpp$")
  if(NOT sources AND NOT headers)
    return()
  endif()

  set(library raftlab_${name})
  add_library(${library} STATIC ${sources} ${headers})
  # A floor of headers alone is still a library, so that whoever links it need not know.
  set_target_properties(${library} PROPERTIES LINKER_LANGUAGE CXX EXPORT_NAME ${name})
  add_library(raftlab::${name} ALIAS ${library})
  target_compile_features(${library} PUBLIC cxx_std_23)
  target_include_directories(
    ${library} INTERFACE "$<BUILD_INTERFACE:${PROJECT_BINARY_DIR}/include>"
                         "$<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>")
  raftlab_warnings(${library})
  # Assertions name their source as src/core/raft/log.cpp, wherever the sources stand.
  target_compile_options(${library} PRIVATE "-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=")
  set(as_one ON)
  if(name IN_LIST RAFTLAB_APART)
    set(as_one OFF)
  endif()
  set_target_properties(${library} PROPERTIES UNITY_BUILD ${as_one} UNITY_BUILD_MODE GROUP)
  if(sources)
    set_source_files_properties(${sources} PROPERTIES UNITY_GROUP rest)
  endif()
  foreach(room IN LISTS floor_SPLIT)
    file(GLOB of_room "${folder}/${room}/*.cpp")
    set_source_files_properties(${of_room} PROPERTIES UNITY_GROUP split)
  endforeach()
  if(floor_HOT)
    list(TRANSFORM floor_HOT PREPEND "${folder}/")
    set_source_files_properties(${floor_HOT} PROPERTIES UNITY_GROUP hot)
  endif()
  if(floor_COLD AND floor_HOT)
    # On the unit: a source with options of its own would be compiled alone.
    set_source_files_properties(
      "${PROJECT_BINARY_DIR}/CMakeFiles/${library}.dir/Unity/unity_rest_cxx.cxx"
      PROPERTIES COMPILE_OPTIONS $<$<CONFIG:Release>:-O1>)
  elseif(floor_COLD)
    raftlab_cold(${library} -O1 -O0)
  endif()
  if(name IN_LIST RAFTLAB_COUNTED)
    raftlab_count_lines(${library})
  endif()
  foreach(below IN LISTS floor_LINKS)
    if(TARGET raftlab_${below})
      target_link_libraries(${library} PUBLIC raftlab_${below})
    endif()
  endforeach()
  foreach(package IN LISTS floor_PACKAGES)
    raftlab_link_package(${library} ${package})
  endforeach()
  if(floor_PACKAGES)
    # Only the upper floors know the version and the folder of the installation.
    target_compile_definitions(
      ${library}
      PRIVATE RAFTLAB_VERSION="${PROJECT_VERSION}"
              RAFTLAB_INSTALLED_SCENARIOS_DIR="${CMAKE_INSTALL_FULL_DATADIR}/raftlab/scenarios")
  else()
    # Others link the lower floors into shared libraries, too. Nobody replaces one of our functions
    # at run time, so the compiler may still inline them.
    set_target_properties(${library} PROPERTIES POSITION_INDEPENDENT_CODE ON)
    target_compile_options(${library} PRIVATE -fno-semantic-interposition)
  endif()

  if(main)
    # Where the program looks for what ships: an installed one has such a folder, too. So no program
    # and no library contains the place of the sources.
    file(MAKE_DIRECTORY "${PROJECT_BINARY_DIR}/share/raftlab")
    foreach(shipped IN ITEMS scenarios grading solution)
      file(CREATE_LINK "${PROJECT_SOURCE_DIR}/${shipped}"
           "${PROJECT_BINARY_DIR}/share/raftlab/${shipped}" SYMBOLIC)
    endforeach()
    add_executable(${floor_PROGRAM} ${main})
    target_link_libraries(${floor_PROGRAM} PRIVATE ${library})
    raftlab_warnings(${floor_PROGRAM})
  endif()
  if(floor_INSTALL)
    set_property(GLOBAL APPEND PROPERTY RAFTLAB_INSTALLED_FLOORS ${name})
    # What needs packages is a set of its own: who wants the lower floors alone need not have them.
    set(export raftlab)
    if(floor_PACKAGES)
      set(export raftlab-hunt)
    endif()
    set(optional "")
    if(floor_EXPORT)
      set(optional OPTIONAL)
      set(export raftlab-${floor_EXPORT})
    endif()
    set(component Unspecified)
    if(floor_COMPONENT)
      set(export raftlab-${floor_COMPONENT})
      set(component ${floor_COMPONENT})
    endif()
    install(TARGETS ${library} EXPORT ${export} ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR}
                                                        COMPONENT ${component} ${optional})
    raftlab_publish_headers(${name} ${component})
    raftlab_publish_pkgconfig(${name} ${component} LINKS ${floor_LINKS}
                              PACKAGES ${floor_PACKAGES} ${floor_REQUIRES})
  endif()
  if(RAFTLAB_BUILD_TESTS)
    raftlab_floor_tests(${name} LINKS ${floor_LINKS} ${floor_TEST_LINKS} SUPPORT ${support}
                        TESTS ${tests})
  endif()
endfunction()
