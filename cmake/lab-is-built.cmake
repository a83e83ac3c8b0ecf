# Run by `cmake --install` and by cpack: warns if `lab`, the folder of the lab's parts, lacks one.
# The rest is of use without the lab, whose tools are large, so it is installed all the same.

if(NOT EXISTS "${lab}/core.wasm" OR NOT EXISTS "${lab}/page.js")
  message(WARNING
    "The lab is not built, so `raftlab lab` will not work in this installation or package. To "
    "include it, run ./dev lab in the checkout (or build the target `lab`), then repeat this "
    "command.")
endif()
