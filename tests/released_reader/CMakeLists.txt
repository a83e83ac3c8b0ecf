# Reads the bytes that a release stored. tests/compatibility/installed_test.py builds it for each
# release, and names that release's folder in RELEASE.
cmake_minimum_required(VERSION 3.25)
project(released_reader LANGUAGES CXX)
enable_testing()

find_package(raftlab REQUIRED)
find_path(DOCUMENTS examples/file.h PATHS ${CMAKE_PREFIX_PATH} PATH_SUFFIXES share/doc/raftlab
          NO_DEFAULT_PATH REQUIRED)
add_executable(reader reader.cpp)
target_include_directories(reader PRIVATE "${DOCUMENTS}")
target_compile_definitions(reader PRIVATE RELEASED_VALUES="${RELEASE}/stored/values.h")
target_link_libraries(reader PRIVATE raftlab::kv)
add_test(NAME reader COMMAND reader "${RELEASE}/stored")
