// A scenario's file, as parsed by a YAML parser in JavaScript.
#pragma once
#include <string>

#include "lab/arguments.h"
#include "scenario/yaml.h"

namespace raft::lab {

struct File {
  std::string path = {};  // its name
  std::string text = {};
  scenario::YamlTree tree = {};
};

// Requires the name, the text, and the events of lab/ui/events.ts.
File fileOf(Arguments file);

}  // namespace raft::lab
