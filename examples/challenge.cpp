// The challenge in code: five simulated servers go through a command, a crash and a restart.
#include <chrono>
#include <iostream>
#include <string>

#include <raftlab/sim/world.h>
#include <raftlab/trace/narrator.h>
#include <raftlab/trace/story.h>

int main() {
  std::string text;
  const raft::trace::Names names({"A", "B", "C", "D", "E"});
  raft::trace::Story story({.names = names, .servers = 5}, text);
  raft::trace::Narrator narrator(story, names);
  raft::sim::World world({.servers = 5, .seed = 1});
  const auto runASecond = [&] { world.runUntil(world.now() + std::chrono::seconds(1), narrator); };

  runASecond();  // they elect a leader
  const auto first = world.leader();
  if (!first) return 1;
  world.give(*first, raft::Propose{.commands = {raft::Command("SetX=10")}}, narrator);
  runASecond();  // it replicates and commits the command
  world.crash(*first, narrator);
  runASecond();  // the others elect a new leader
  world.restart(*first, narrator);
  runASecond();  // the old one follows it, and catches up

  story.finish();
  std::cout << text;
}
