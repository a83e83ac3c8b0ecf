#include "cli/game/game.h"

#include <tuple>

#include "cli/tell.h"
#include "scenario/yaml.h"
#include "trace/story.h"

namespace raft::cli::game {
namespace {

constexpr Duration longestSettling = std::chrono::seconds(2);   // enough for several split votes
constexpr Duration lastAnswers = std::chrono::milliseconds(5);  // more than a round trip

// What must stop changing. A term counts only with a leader: a minority holds elections for ever.
auto progressOf(const sim::World& world) {
  std::vector<std::tuple<Term, Index, Term, Index>> out;
  for (const ServerId id : ServerSet::firstServers(world.size())) {
    const Server& server = world.server(id);
    out.emplace_back(server.leader() ? server.currentTerm : Term{0}, server.log.lastIndex(),
                     server.log.lastTerm(), server.commitIndex);
  }
  return out;
}

// Looks ahead in a copy of the world for its last change.
Time settledAt(sim::World world) {
  trace::Observer nobody;
  Time changed = world.now();
  auto progress = progressOf(world);
  world.runUntil(changed + longestSettling, nobody, [&](const sim::World& later) {
    const auto before = std::exchange(progress, progressOf(later));
    if (before != progress) changed = later.now();
    return false;
  });
  const Duration whole = std::chrono::ceil<std::chrono::milliseconds>(changed - Time(0));
  return Time(0) + whole + lastAnswers;
}

scenario::Scenario readValid(const std::string& yaml) {
  scenario::Read read = scenario::readYaml(yaml);
  RAFT_ASSERT(read.scenario.has_value(), "a game has only moves that were read before");
  return std::move(read.scenario).value_or(scenario::Scenario{});
}

void performSteps(scenario::Run& run, trace::Narrator* narrator) {
  while (!run.done() && run.stepsDone() < run.scenario().steps.size()) run.advance(narrator);
}

const char* roleText(const sim::World& world, ServerId id) {
  if (!world.isUp(id)) return "stopped";
  if (world.server(id).isLeader()) return "leader";
  return world.server(id).is<Candidate>() ? "candidate" : "follower";
}

}  // namespace

// A run and its story. The members refer to each other, so it stays in its place.
struct Game::Playback {
  Playback(const std::string& yaml, const Options& options)
      : played(readValid(yaml)),
        run(played, options.run),
        story({.names = run.names(),
               .servers = options.servers,
               .width = options.width,
               .colour = options.colour,
               .ascii = options.ascii,
               .details = options.details},
              page),
        shortened(story),
        narrator(shortened, run.names()) {
    if (options.details) narrator.tellTo(story);
    run.advance(&narrator);  // starts the servers
  }

  // Stops short of concluding the run, which could not go on then.
  void playUntil(Time end) {
    performSteps(run, &narrator);
    while (!run.done() && run.world().nextEvent().value_or(Time::max()) <= end) {
      run.advance(&narrator);
    }
    story.finish();
  }

  scenario::Scenario played;
  scenario::Run run;
  std::string page;
  trace::Story story;
  WithoutAsides shortened;
  trace::Narrator narrator;
};

Game::Game(const Options& options) : options_(options) {
  const Playback start(yamlOf({.until = longestSettling}), options_);
  history_.push_back({.until = settledAt(start.run.world())});
  playback_ = std::make_unique<Playback>(yaml(), options_);
  playback_->playUntil(history_.back().until);
}

Game::~Game() = default;

std::string Game::make(const Move& move) {
  Script next = history_.back();
  for (const std::string& action : move.actions) {
    next.steps += fmt::format("  - at: {}\n    {}\n", scenario::durationText(next.until), action);
  }
  // A copy of the run tries the move. Its reasons speak of the cluster, not of lines in a file.
  const scenario::Read read =
      scenario::readYaml(yamlOf(next), scenario::Contradictions::AreLeftToTheRun);
  if (!read.scenario) return read.mistakes.front().message;
  scenario::Run trial = run();
  trial.goOnWith(*read.scenario);
  performSteps(trial, nullptr);
  const scenario::Result result = trial.result();
  if (!result.failures.empty()) return result.failures.front().instead;

  next.until = move.wait ? next.until + *move.wait : settledAt(trial.world());
  scenario::Read saved = scenario::readYaml(yamlOf(next));  // as strictly as `raftlab run`
  if (!saved.scenario) return saved.mistakes.front().message;
  playback_->played = std::move(*saved.scenario);
  playback_->playUntil(next.until);
  history_.push_back(std::move(next));
  return {};
}

bool Game::undo() {
  if (history_.size() == 1) return false;
  history_.pop_back();
  playback_ = std::make_unique<Playback>(yaml(), options_);
  playback_->playUntil(history_.back().until);
  playback_->page.clear();
  return true;
}

std::string Game::takeStory() { return std::exchange(playback_->page, {}); }

const scenario::Run& Game::run() const { return playback_->run; }

std::string Game::status() const {
  const sim::World& world = run().world();
  std::string out = fmt::format("At {}:\n  server  role       term  voted for  commit index  log\n",
                                scenario::durationText(history_.back().until));
  for (const ServerId id : ServerSet::firstServers(world.size())) {
    const Server& server = world.server(id);
    const Entries entries = server.log.from(1);
    out += fmt::format("  {:<6}  {:<9}  {:<4}  {:<9}  {:<12}  {}\n", run().names().of(id),
                       roleText(world, id), server.currentTerm.value,
                       run().names().of(server.votedFor),
                       world.isUp(id) ? std::to_string(server.commitIndex.value) : "-",
                       entries.empty() ? "empty" : trace::entriesInFull(1, entries, 10));
  }
  return out;
}

// As in the demo, the first command has index 1, and messages that leave together arrive together.
std::string Game::yamlOf(const Script& script) const {
  return fmt::format("{}servers: {}\nseed: {}\nno-op: off\nnetwork: 2 ms\n{}{}until: {}\n",
                     titleLine, options_.servers, options_.run.seed.value_or(1),
                     script.steps.empty() ? "" : "steps:\n", script.steps,
                     scenario::durationText(script.until));
}

}  // namespace raft::cli::game
