# The program raftlab-small, with which ./raftlab serves demo, play, run, list, show and why until
# the whole program is built. It is not installed. To be there soon, it is not optimised, and its
# floors are compiled as a few units.

# raftlab_small_unit(<name> [TARGET <target>] [FLOORS <floor>...] [CLI <source of cli/>...]
#                    [FILES <path>...])
function(raftlab_small_unit name)
  cmake_parse_arguments(PARSE_ARGV 1 unit "" "TARGET" "FLOORS;CLI;FILES")
  if(NOT unit_TARGET)
    set(unit_TARGET raftlab-small)
  endif()
  list(TRANSFORM unit_CLI REPLACE ".+" "cli/\\0.cpp" OUTPUT_VARIABLE sources)
  foreach(floor IN LISTS unit_FLOORS)
    get_target_property(own raftlab_${floor} SOURCES)
    list(FILTER own INCLUDE REGEX "\\.cpp$")
    list(APPEND sources ${own})
  endforeach()
  list(APPEND sources ${unit_FILES})
  list(TRANSFORM sources REPLACE ".+" "#include \"\\0\"\n")
  list(JOIN sources "" text)
  set(written "${PROJECT_BINARY_DIR}/small_${name}.cpp")
  file(CONFIGURE OUTPUT "${written}" CONTENT "@text@" @ONLY)
  target_sources(${unit_TARGET} PRIVATE "${written}")
endfunction()

# The simulator is a target of its own, since examples/challenge.cpp links it, too.
add_library(raftlab_small_sim OBJECT EXCLUDE_FROM_ALL)
target_include_directories(raftlab_small_sim INTERFACE "${PROJECT_BINARY_DIR}/include")
add_executable(raftlab-small EXCLUDE_FROM_ALL $<TARGET_OBJECTS:raftlab_page_ui>
                                              $<TARGET_OBJECTS:raftlab_small_sim>)
# Ninja begins in the order of the names, and the longest should be first.
raftlab_small_unit(1 FLOORS scenario)
raftlab_small_unit(2 TARGET raftlab_small_sim FLOORS raft kv text linear spec sim properties trace)
raftlab_small_unit(3 CLI small_main command_line flags quantities)
raftlab_small_unit(
  4 FLOORS explain page FILES check/bytes.cpp
  CLI catalogue challenge demo endings load play run tell terminal why write_file
      game/advice game/board game/game game/input game/line game/links game/look game/move
      game/outcome game/prompt game/servers game/words game/writes)

foreach(target IN ITEMS raftlab_small_sim raftlab-small)
  target_compile_features(${target} PUBLIC cxx_std_23)
  target_compile_options(
    ${target} PRIVATE -O0 -w -U_GLIBCXX_ASSERTIONS "-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=")
endforeach()
target_compile_definitions(raftlab-small
                           PRIVATE $<TARGET_PROPERTY:raftlab_cli,COMPILE_DEFINITIONS>)
foreach(package IN ITEMS yaml-cpp nlohmann_json CLI11 ZLIB)
  raftlab_link_package(raftlab-small ${package})
endforeach()
