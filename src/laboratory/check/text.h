// The functions of text/text.h, also as check::quoted().
#pragma once
#include "text/text.h"

namespace raft::check {

using namespace text;

}  // namespace raft::check
