# The program raftlab-small, with which ./raftlab serves demo, play, run, list, show and why until
# the whole program is built. It is not installed. To be there soon, it is not optimised, and its
# floors are compiled as a few units.

# raftlab_small_unit(<name> [FLOORS <floor>...] [CLI <source of cli/>...] [FILES <path>...])
function(raftlab_small_unit name)
  cmake_parse_arguments(PARSE_ARGV 1 unit "" "" "FLOORS;CLI;FILES")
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
  target_sources(raftlab-small PRIVATE "${written}")
endfunction()

add_executable(raftlab-small EXCLUDE_FROM_ALL $<TARGET_OBJECTS:raftlab_page_ui>)
# Ninja begins in the order of the names, and the longest should be first.
raftlab_small_unit(1 FLOORS scenario)
raftlab_small_unit(2 FLOORS raft kv text linear spec sim check)
raftlab_small_unit(3 FLOORS trace CLI small_main command_line flags quantities)
raftlab_small_unit(
  4 FLOORS explain page FILES history/bytes.cpp
  CLI catalogue challenge demo endings load play run tell terminal why write_file
      game/game game/move game/prompt)

target_compile_features(raftlab-small PRIVATE cxx_std_23)
target_compile_options(
  raftlab-small PRIVATE -O0 -w -U_GLIBCXX_ASSERTIONS "-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=")
target_compile_definitions(raftlab-small
                           PRIVATE $<TARGET_PROPERTY:raftlab_cli,COMPILE_DEFINITIONS>)
foreach(package IN ITEMS yaml-cpp fmt nlohmann_json CLI11 ZLIB)
  raftlab_link_package(raftlab-small ${package})
endforeach()
