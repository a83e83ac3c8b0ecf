#include "cli/app.h"
#include "cli/game/line_editor.h"
#include "cli/solution.h"

int mainOfSolution(int argc, char** argv);  // cmake/RaftlabSolution.cmake

int main(int argc, char** argv) {
  raft::cli::game::lineEditor = raft::cli::game::editLine;
  raft::cli::solutionMain = mainOfSolution;
  return raft::cli::runProgram(argc, argv);
}
