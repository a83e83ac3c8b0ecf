// The functions of text/text.h, also as history::quoted().
#pragma once
#include "text/text.h"

namespace raft::history {

using namespace text;

}  // namespace raft::history
