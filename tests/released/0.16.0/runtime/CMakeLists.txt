# Programs as a user of Raftlab 0.16.0 wrote them. A test passes with exit code 0.
cmake_minimum_required(VERSION 3.25)
project(released LANGUAGES CXX)
enable_testing()

find_package(raftlab 0.16 REQUIRED COMPONENTS runtime)
file(ARCHIVE_EXTRACT INPUT "${PROJECT_SOURCE_DIR}/stores.tar.gz")
foreach(program IN ITEMS replica stores)
  add_executable(${program} ${program}.cpp)
  target_link_libraries(${program} PRIVATE raftlab::runtime)
  add_test(NAME ${program} COMMAND ${program})
endforeach()
