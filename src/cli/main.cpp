#include "cli/app.h"
#include "cli/game/line_editor.h"

int main(int argc, char** argv) {
  raft::cli::game::lineEditor = raft::cli::game::editLine;
  return raft::cli::runProgram(argc, argv);
}
