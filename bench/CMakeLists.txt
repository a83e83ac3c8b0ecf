# What is measured (docs/performance.md). `./dev bench` builds and runs all of it; by hand:
#
#   cmake --preset bench && cmake --build --preset bench && bench/run build/bench

add_library(raftlab_bench STATIC allocations.cpp direct_cluster.cpp)
target_link_libraries(raftlab_bench PUBLIC raftlab::raft)
target_include_directories(raftlab_bench PUBLIC "${PROJECT_SOURCE_DIR}")
raftlab_warnings(raftlab_bench)

# raftlab_bench_program(<name> <source>... LINKS <library>...)
function(raftlab_bench_program name)
  cmake_parse_arguments(PARSE_ARGV 1 program "" "" "LINKS")
  add_executable(${name} ${program_UNPARSED_ARGUMENTS})
  target_link_libraries(${name} PRIVATE raftlab_bench ${program_LINKS})
  raftlab_warnings(${name})
endfunction()

raftlab_bench_program(core_work core_work.cpp)
raftlab_bench_program(sim_work sim_work.cpp simulated_cluster.cpp
                      LINKS raftlab::sim raftlab::properties raftlab::kv)

find_package(benchmark QUIET)
if(NOT benchmark_FOUND)
  message(FATAL_ERROR "The benchmarks need Google Benchmark, which was not found. Install it "
                      "(Debian: apt-get install libbenchmark-dev) or turn RAFTLAB_BUILD_BENCH off.")
endif()
raftlab_bench_program(core_bench core_bench.cpp LINKS benchmark::benchmark)
raftlab_bench_program(sim_bench sim_bench.cpp simulated_cluster.cpp
                      LINKS raftlab::sim raftlab::properties raftlab::kv benchmark::benchmark)

raftlab_bench_program(linearizability_bench linearizability_bench.cpp histories.cpp
                      LINKS raftlab::linear benchmark::benchmark)
# Google Benchmark's macros use __COUNTER__.
foreach(target IN ITEMS core_bench sim_bench linearizability_bench)
  target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:Clang>:-Wno-c2y-extensions>)
endforeach()
raftlab_bench_program(linearizability_work linearizability_work.cpp histories.cpp
                      LINKS raftlab::linear)

if(TARGET raftlab::hunt)
  raftlab_bench_program(steering steering.cpp LINKS raftlab::hunt)
endif()

if(TARGET raftlab_runtime)
  # Without raftlab_bench, whose count of allocations is for one thread.
  add_executable(runtime_member runtime_member.cpp)
  target_include_directories(runtime_member PRIVATE "${PROJECT_SOURCE_DIR}")
  target_link_libraries(runtime_member PRIVATE raftlab::runtime)
  raftlab_warnings(runtime_member)
endif()

add_executable(server_load server_load.cpp)
target_include_directories(server_load PRIVATE "${PROJECT_SOURCE_DIR}")
target_compile_features(server_load PRIVATE cxx_std_23)
raftlab_warnings(server_load)

# The same work done by others, where they are installed.
find_path(LIBRAFT_INCLUDE_DIR raft/fixture.h)
find_library(LIBRAFT_LIBRARY raft)
if(LIBRAFT_INCLUDE_DIR AND LIBRAFT_LIBRARY)
  raftlab_bench_program(libraft_work peers/libraft_work.cpp peers/libraft_cluster.cpp
                        LINKS "${LIBRAFT_LIBRARY}")
  raftlab_bench_program(fixture_work peers/fixture_work.cpp peers/fixture_cluster.cpp
                        LINKS "${LIBRAFT_LIBRARY}")
else()
  message(STATUS "bench: without libraft (Debian: libraft-dev), so without ratios to it")
endif()
