# A program as a user of Raftlab 0.5.0 wrote it. It passes with exit code 0.
cmake_minimum_required(VERSION 3.25)
project(released LANGUAGES CXX)
enable_testing()

find_package(raftlab 0.5 REQUIRED COMPONENTS runtime)
add_executable(replica replica.cpp)
target_link_libraries(replica PRIVATE raftlab::runtime)

# One certificate is the authority and that of each member.
execute_process(
  COMMAND openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=member
          -addext subjectAltName=IP:127.0.0.1 -keyout key.pem -out certificate.pem
  WORKING_DIRECTORY "${PROJECT_BINARY_DIR}" COMMAND_ERROR_IS_FATAL ANY)
add_test(NAME replica COMMAND replica)
