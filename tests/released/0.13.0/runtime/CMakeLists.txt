# Programs as a user of Raftlab 0.13.0 wrote them. Each test passes with exit code 0.
cmake_minimum_required(VERSION 3.25)
project(released LANGUAGES CXX)
enable_testing()

find_package(raftlab 0.13 REQUIRED COMPONENTS runtime)
add_executable(replica replica.cpp)
target_link_libraries(replica PRIVATE raftlab::runtime)
add_test(NAME replica COMMAND replica)

# The library of `raftlab explore` has no installed header, so a program can only link it.
find_package(raftlab 0.13 REQUIRED COMPONENTS explore)
add_executable(simulation simulation.cpp)
target_link_libraries(simulation PRIVATE raftlab::sim raftlab::trace raftlab::explore)
add_test(NAME simulation COMMAND simulation)
