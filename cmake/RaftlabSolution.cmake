# The program raftlab contains solution/, so that an installation plays it without a compiler.
# Learners edit those sources, so they get no warnings here.

add_library(raftlab_solution OBJECT solution/main.cpp)
target_compile_features(raftlab_solution PRIVATE cxx_std_23)
target_compile_definitions(raftlab_solution PRIVATE main=mainOfSolution)
target_compile_options(raftlab_solution PRIVATE -w)
# The linker keeps the first copy of a template, and these stand before those of the libraries.
raftlab_cold(raftlab_solution -O2 -O0)
target_link_libraries(raftlab PRIVATE raftlab_solution)
