# The lab: a page that runs scenarios itself (lab/). The target `lab` makes its parts, and the
# program puts them together: `raftlab lab`. Nothing else needs them, or the packages below.
#
#   core.wasm  the core, compiled by clang 22 for WebAssembly, as one source a floor; a lesson can
#              switch off the rule that tests/mutants/commit-of-earlier-term.patch leaves out
#   page.js    the script of the page, with CodeMirror from npm
#   worker.js  that of its worker, which calls the core, and reads YAML with the package `yaml`
#   start.js   begins with LICENSE and NOTICE, and unpacks both scripts
#   hashes     of start.js and page.js
#
# Included by CMakeLists.txt, this file adds the target. Run by the build as a script, it bundles
# the scripts, or writes the source with the switch.

if(CMAKE_SCRIPT_MODE_FILE AND PATCH)
  file(READ "${PATCH}" patch)
  file(READ "${RULES}" rules)
  # "-  if (log.term(n) != currentTerm) return …;"
  string(REGEX MATCHALL "\n[-+]  [^\n]+" lines "${patch}")
  string(SUBSTRING "${lines}" 2 -1 line)
  string(REPLACE "${line}\n" "" without "${rules}")
  string(LENGTH "${line}\n${without}" expected)
  string(LENGTH "${rules}" length)
  if(NOT length EQUAL expected)
    message(FATAL_ERROR "${PATCH} must leave out one line of ${RULES}, and does not fit it any "
                        "more. Correct the patch: the lab has a switch for this line.")
  endif()
  string(REPLACE "${line}\n" "  extern bool countsOldEntries; if (!countsOldEntries)${line}\n" rules
                 "${rules}")
  # Assertions name the source, not this copy.
  file(WRITE "${WRITTEN}" "#line 1 \"src/core/raft/rules.cpp\"\n${rules}")
  return()
endif()

if(CMAKE_SCRIPT_MODE_FILE)
  cmake_policy(VERSION 4.4)
  include("${CMAKE_CURRENT_LIST_DIR}/RaftlabBundle.cmake")
  set(ENV{NODE_PATH} "/usr/share/nodejs:${CODEMIRROR}")  # where Debian's packages are, and npm's
  set(ui "${SOURCES}/laboratory/page/ui")
  bundled(worker "${SOURCES}/laboratory/lab/ui/worker.ts")
  bundled(page "${ui}/lab.ts")
  bundled(start "${ui}/start.ts")
  # This script alone stands in the page as readable text.
  file(READ "${SOURCES}/../LICENSE" license)
  file(READ "${SOURCES}/../NOTICE" notices)
  string(PREPEND start "/*\nRaftlab: ${license}\n${notices}*/\n")
  hash_source(page_hash "${page}")
  hash_source(start_hash "${start}")
  file(WRITE "${WRITTEN}/page.js" "${page}")
  file(WRITE "${WRITTEN}/worker.js" "${worker}")
  file(WRITE "${WRITTEN}/start.js" "${start}")
  file(WRITE "${WRITTEN}/hashes" "${start_hash} ${page_hash}")
  return()
endif()

set(folder "${PROJECT_BINARY_DIR}/share/raftlab/lab")
set(objects "${PROJECT_BINARY_DIR}/lab")
# Debian 12's wasi-libc knows this target only by its deprecated name.
set(clang ${CMAKE_CXX_COMPILER_LAUNCHER} clang++-22 --target=wasm32-wasi -Wno-deprecated -Oz -flto
          -fno-exceptions -fno-rtti -mbulk-memory -mnontrapping-fptoint)

# Of the system's own headers this one alone.
find_path(json_headers nlohmann/json.hpp)
file(MAKE_DIRECTORY "${objects}/include")
file(CREATE_LINK "${json_headers}/nlohmann" "${objects}/include/nlohmann" SYMBOLIC)

# What needs more than the standard library and nlohmann-json stays out.
set(left_out _test _test_support /main scenario/yaml page/diagram page/html
             page/space_time)
list(JOIN left_out "|" left_out)

# A copy of this source has the switch.
set(rules "${PROJECT_SOURCE_DIR}/src/core/raft/rules.cpp")
set(patch "${PROJECT_SOURCE_DIR}/tests/mutants/commit-of-earlier-term.patch")
add_custom_command(
  OUTPUT "${objects}/rules.cpp"
  COMMAND "${CMAKE_COMMAND}" "-DPATCH=${patch}" "-DRULES=${rules}"
          "-DWRITTEN=${objects}/rules.cpp" -P "${CMAKE_CURRENT_LIST_FILE}"
  DEPENDS "${CMAKE_CURRENT_LIST_FILE}" "${patch}" "${rules}"
  COMMENT "Adding the lab's switch to src/core/raft/rules.cpp"
  VERBATIM)

set(linked "")
foreach(floor IN ITEMS raft kv text linear trace explain spec sim properties scenario measure
                       page lab)
  file(GLOB sources CONFIGURE_DEPENDS "src/*/${floor}/*.cpp" "src/*/${floor}/*/*.cpp")
  list(FILTER sources EXCLUDE REGEX "(${left_out})\\.cpp$")
  set(generated "")
  if(floor STREQUAL raft)
    set(generated "${objects}/rules.cpp")
    string(REPLACE "${rules}" "${generated}" sources "${sources}")
  elseif(floor STREQUAL scenario)
    list(APPEND sources "${RAFTLAB_MANUAL_SOURCE}")
  elseif(floor STREQUAL measure)
    set(sources "${PROJECT_SOURCE_DIR}/src/laboratory/measure/distribution.cpp"
                "${PROJECT_SOURCE_DIR}/src/laboratory/measure/measured_run.cpp")
  endif()
  list(TRANSFORM sources REPLACE "(.+)" "#include \"\\1\"\n")
  string(CONCAT text ${sources})
  file(CONFIGURE OUTPUT "${objects}/${floor}.cpp" CONTENT "${text}" @ONLY)
  add_custom_command(
    OUTPUT "${objects}/${floor}.o"
    COMMAND
      ${clang} -std=c++23 "-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=" -I
      "${PROJECT_SOURCE_DIR}/src/core" -I "${PROJECT_SOURCE_DIR}/src/laboratory"
      -isystem "${objects}/include" -MD -MF "${objects}/${floor}.d" -c
      "${objects}/${floor}.cpp" -o "${objects}/${floor}.o"
    DEPENDS "${objects}/${floor}.cpp" ${generated}
    DEPFILE "${objects}/${floor}.d"
    COMMENT "Compiling lab/${floor}.o"
    VERBATIM)
  list(APPEND linked "${objects}/${floor}.o")
endforeach()
list(REMOVE_ITEM clang ${CMAKE_CXX_COMPILER_LAUNCHER})
add_custom_command(
  OUTPUT "${folder}/core.wasm"
  COMMAND "${CMAKE_COMMAND}" -E make_directory "${folder}"
  # The usual stack of 64 KiB is too small for the deepest YAML that the terminal reads.
  COMMAND ${clang} -mexec-model=reactor -Wl,--strip-all,-z,stack-size=1048576 ${linked} -o
          "${objects}/core.wasm"
  COMMAND wasm-opt -Os "${objects}/core.wasm" -o "${folder}/core.wasm"
  DEPENDS ${linked}
  COMMENT "Linking lab/core.wasm"
  VERBATIM)

# The editor's packages.
set(codemirror "${objects}/codemirror")
set(packages "${codemirror}/node_modules")
set(locked "${PROJECT_SOURCE_DIR}/src/laboratory/lab/codemirror")
file(MAKE_DIRECTORY "${codemirror}")
add_custom_command(
  OUTPUT "${packages}"
  COMMAND "${CMAKE_COMMAND}" -E copy "${locked}/package.json" "${locked}/package-lock.json"
          "${locked}/.npmrc" "${codemirror}"
  COMMAND npm ci --ignore-scripts --no-audit --no-fund
  COMMAND "${CMAKE_COMMAND}" -E touch "${packages}"
  DEPENDS "${locked}/package-lock.json"
  WORKING_DIRECTORY "${codemirror}"
  COMMENT "Installing CodeMirror from npm"
  VERBATIM)

file(GLOB_RECURSE scripts CONFIGURE_DEPENDS src/laboratory/page/ui/*.ts src/laboratory/lab/ui/*.ts)
add_custom_command(
  OUTPUT "${folder}/page.js" "${folder}/worker.js" "${folder}/start.js" "${folder}/hashes"
  COMMAND "${CMAKE_COMMAND}" "-DESBUILD=${ESBUILD}" "-DSOURCES=${PROJECT_SOURCE_DIR}/src"
          "-DWRITTEN=${folder}" "-DCODEMIRROR=${packages}" -P "${CMAKE_CURRENT_LIST_FILE}"
  DEPENDS "${CMAKE_CURRENT_LIST_FILE}" "${CMAKE_CURRENT_LIST_DIR}/RaftlabBundle.cmake" ${scripts}
          "${packages}" "${PROJECT_SOURCE_DIR}/LICENSE" "${PROJECT_SOURCE_DIR}/NOTICE"
  COMMENT "Bundling the lab"
  VERBATIM)
add_custom_target(lab DEPENDS "${folder}/core.wasm" "${folder}/page.js")

# Only if it was built.
install(CODE "set(lab [[${folder}]])")
install(SCRIPT "${CMAKE_CURRENT_LIST_DIR}/lab-is-built.cmake")
install(DIRECTORY "${folder}" DESTINATION ${CMAKE_INSTALL_DATADIR}/raftlab OPTIONAL)
