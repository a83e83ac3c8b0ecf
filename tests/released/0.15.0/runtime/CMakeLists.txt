# A program as a user of Raftlab 0.15.0 wrote it. The test passes with exit code 0.
cmake_minimum_required(VERSION 3.25)
project(released LANGUAGES CXX)
enable_testing()

find_package(raftlab 0.15 REQUIRED COMPONENTS runtime)
add_executable(replica replica.cpp)
target_link_libraries(replica PRIVATE raftlab::runtime raftlab::sim)
add_test(NAME replica COMMAND replica)
