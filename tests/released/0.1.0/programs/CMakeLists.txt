# Programs as a user of Raftlab 0.1.0 wrote them. Each test passes with exit code 0.
cmake_minimum_required(VERSION 3.25)
project(released LANGUAGES CXX)
enable_testing()

find_package(raftlab 0.1 REQUIRED COMPONENTS linear)
add_executable(linear linear.cpp)
target_link_libraries(linear PRIVATE raftlab::linear raftlab::text)
add_test(NAME linear COMMAND linear)

find_package(raftlab 0.1 REQUIRED)
add_executable(core core.cpp)
target_link_libraries(core PRIVATE raftlab::raft)
add_test(NAME core COMMAND core)

add_executable(values values.cpp)
target_link_libraries(values PRIVATE raftlab::kv)
add_test(NAME values COMMAND values)

add_executable(simulation simulation.cpp)
target_link_libraries(simulation PRIVATE raftlab::sim raftlab::check raftlab::explain raftlab::spec
                                         raftlab::trace)
add_test(NAME simulation COMMAND simulation)

find_package(raftlab 0.1.0 REQUIRED COMPONENTS hunt)
add_executable(own_rules own_rules.cpp)
target_link_libraries(own_rules PRIVATE raftlab::cli raftlab::hunt)
add_test(NAME own_rules COMMAND own_rules)
