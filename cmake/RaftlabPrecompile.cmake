# What nearly every source of the upper floors includes, compiled once.
#
# The lower floors would gain a second each, and GCC 12 then warns falsely of std::string (GCC bug
# 105651). history/ cannot share this header, for it is optimised under sanitizers.

file(CONFIGURE OUTPUT upper_headers.cpp CONTENT "")
add_library(raftlab_upper_headers OBJECT "${PROJECT_BINARY_DIR}/upper_headers.cpp")
target_compile_features(raftlab_upper_headers PRIVATE cxx_std_23)
target_compile_options(raftlab_upper_headers PRIVATE "-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=")
raftlab_warnings(raftlab_upper_headers)
raftlab_cold(raftlab_upper_headers -O1 -O0)
raftlab_link_package(raftlab_upper_headers fmt)
raftlab_link_package(raftlab_upper_headers nlohmann_json)
target_precompile_headers(
  raftlab_upper_headers PRIVATE <fmt/format.h> <nlohmann/json.hpp> <scenario/run/run.h>)
foreach(floor IN ITEMS scenario hunt measure page cli)
  target_precompile_headers(raftlab_${floor} REUSE_FROM raftlab_upper_headers)
endforeach()
