# What ./raftlab and ./dev test need, for a user without root (docs/installing.md).
name: raftlab
channels:
  - conda-forge
  - nodefaults
dependencies:
  - gxx >=16
  - binutils
  - cmake >=4.4
  - ninja
  - cli11
  - yaml-cpp
  - nlohmann_json
  - zlib
  - libedit
  - esbuild
  # For ./dev test.
  - gtest
  - gmock
  - python >=3.9
