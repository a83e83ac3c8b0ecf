# Programs that open the releases' files through the installed library (../library_test.py).
cmake_minimum_required(VERSION 4.4)
project(readers LANGUAGES CXX)
enable_testing()

find_package(raftlab REQUIRED COMPONENTS kv runtime)
set(released "${ROOT}/tests/released")

add_executable(bytes bytes.cpp)
target_include_directories(bytes PRIVATE "${ROOT}")
target_link_libraries(bytes PRIVATE raftlab::kv)
add_test(NAME bytes COMMAND bytes "${released}")

file(ARCHIVE_EXTRACT INPUT "${released}/0.16.0/runtime/stores.tar.gz")
add_executable(stores stores.cpp)
target_link_libraries(stores PRIVATE raftlab::runtime)
add_test(NAME stores COMMAND stores)
