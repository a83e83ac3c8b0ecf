#include "cli/game/game.h"

#include <format>
#include <tuple>

#include "cli/game/advice.h"
#include "cli/game/move.h"
#include "cli/game/outcome.h"
#include "cli/game/writes.h"
#include "cli/tell.h"
#include "scenario/language/print.h"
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

// The lines below `steps:`, with plain line ends and without comments.
std::vector<std::string> stepLines(std::string_view saved) {
  std::vector<std::string> lines;
  bool isInSteps = false;
  while (!saved.empty()) {
    const std::string_view line = saved.substr(0, saved.find_first_of("\r\n"));
    saved.remove_prefix(std::min(saved.size(), line.size() + 1));
    if (text::trimmed(line).empty() || text::trimmed(line).starts_with('#')) continue;
    if (isInSteps && line.starts_with(' ')) {
      lines.push_back(std::string(line) + "\n");
    } else {
      isInSteps = line.starts_with("steps:");
    }
  }
  return lines;
}

}  // namespace

// A run and its story. The members refer to each other, so it stays in its place.
struct Game::Playback {
  Playback(const std::string& yaml, const Options& options)
      : played(readValid(yaml)),
        commands(commandsOf(played)),
        run(played),
        story({.names = run.names(),
               .servers = run.world().size(),
               .width = options.width,
               .colour = options.colour,
               .ascii = options.ascii,
               .details = options.details},
              page),
        shortened(story),
        scorer(options.details ? static_cast<trace::FactSink&>(story) : shortened),
        narrator(scorer, run.names()) {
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
  scenario::Commands commands;  // of its steps
  scenario::Run run;
  std::string page;
  trace::Story story;
  WithoutAsides shortened;
  Scorer scorer;
  trace::Narrator narrator;
};

Game::Game(const Options& options) : options_(options) {
  Script first{options.servers, options.run.seed.value_or(1), 0, longestSettling};
  first.until = settledAt(Playback(yamlOf(first, ""), options_).run.world());
  history_.push_back(first);
  playback_ = std::make_unique<Playback>(yaml(), options_);
  playback_->playUntil(now());
}

Game::~Game() = default;

// Only the new steps are read, since parsing all would take most of the time of a long game.
std::string Game::make(std::span<const Clause> actions) {
  if (run().done()) return "the run has ended: expected undo";
  scenario::Scenario& played = playback_->played;
  const std::size_t earlier = played.steps.size();
  Script next = history_.back();
  std::string wrong = tryOut(actions, next);
  // As strictly as `raftlab run`.
  if (wrong.empty())
    wrong = firstContradiction(played, earlier).value_or(scenario::Mistake()).message;
  if (!wrong.empty()) {
    played.steps.resize(earlier);
    playback_->commands = commandsOf(played);
    steps_.resize(history_.back().stepBytes);
    return wrong;
  }
  played.until = next.until;
  playback_->playUntil(next.until);
  history_.push_back(std::move(next));
  return {};
}

// Adds the steps of a move, which a copy of the run tries. Its reasons speak of the cluster, not of
// lines in a file.
std::string Game::tryOut(std::span<const Clause> actions, Script& next) {
  scenario::Run trial = run();
  for (const Clause& action : actions) {
    if (action.verb == Verb::Wait) break;
    if (action.isTemporary) next.beforeFault = std::make_shared<const sim::World>(trial.world());
    const auto [steps, wrong] = action.verb == Verb::EndFault
                                    ? scenario::Parsed<Steps>{stepsBackTo(*next.beforeFault, trial)}
                                    : stepsOf(action, trial, playback_->commands);
    if (!steps) return withHelp(wrong, action);
    if (const std::string unread = addSteps(*steps, next); !unread.empty())
      return withHelp(unread, action);
    performSteps(trial, nullptr);
    const scenario::Result result = trial.result();
    if (!result.failures.empty()) return result.failures.front().instead;
  }
  if (actions.back().verb != Verb::Wait) {
    next.until = std::max(now(), settledAt(trial.world()));
    return {};
  }
  const auto [time, wrong] = parseWait(actions.back().rest);
  if (!time) return withHelp(wrong, actions.back());
  next.until = now() + *time;
  return {};
}

std::string Game::addSteps(const std::vector<std::string>& steps, Script& next) {
  std::string lines;
  for (const std::string& step : steps)
    lines += std::format("  - at: {}\n    {}\n", scenario::durationText(now()), step);
  const scenario::Read read =
      scenario::readYaml(yamlOf(next, lines), scenario::Contradictions::AreLeftToTheRun);
  if (!read.scenario) return read.mistakes.front().message;
  playback_->played.steps.append_range(read.scenario->steps);
  const scenario::Commands added = commandsOf(*read.scenario);
  for (const std::string& command : added.all()) playback_->commands.add(command);
  next.stepBytes = steps_.append(lines).size();
  return {};
}

std::string Game::load(const std::string& saved) {
  const scenario::Read read = scenario::readYaml(saved);
  if (!read.scenario) {
    const auto& first = read.mistakes.front();
    return std::format("line {}: {}", first.at.line, first.message);
  }
  const scenario::Scenario& given = *read.scenario;
  std::vector<Script> moves;
  Script script{given.world.servers, given.world.seed};
  std::size_t steps = 0;
  std::string text;
  for (const std::string& line : stepLines(saved)) {
    if (line.starts_with("  - at:") && steps < given.steps.size()) {
      script.until = given.steps[steps++].time.value_or(Time(0));
      if (moves.empty() || moves.back().until != script.until) moves.push_back(script);
    }
    script.stepBytes = text.append(line).size();
  }
  script.until = given.until.value_or(Time(0));
  moves.push_back(script);
  std::optional<scenario::Scenario> same = scenario::readYaml(yamlOf(script, text)).scenario;
  if (same) std::tie(same->title, same->about) = std::tie(given.title, given.about);
  constexpr Duration longestGame = std::chrono::hours(1);
  if (!same || textOf(*same) != textOf(given) || steps != given.steps.size() ||
      script.servers > 9 || script.until > Time(0) + longestGame)
    return "is no game of at most an hour as `save` writes it; `raftlab run` plays any scenario";
  scenario::Run trial(given);
  performSteps(trial, nullptr);
  if (const scenario::Result result = trial.result(); !result.failures.empty())
    return std::format("line {}: {}", result.failures[0].at.line, result.failures[0].instead);
  history_ = std::move(moves);
  steps_ = std::move(text);
  replay();
  return {};
}

std::uint64_t Game::undo(std::uint64_t moves) {
  const std::uint64_t count = std::min<std::uint64_t>(moves, history_.size() - 1);
  history_.resize(history_.size() - count);
  steps_.resize(history_.back().stepBytes);
  if (count > 0) replay();
  return count;
}

void Game::replay() {
  playback_ = std::make_unique<Playback>(yaml(), options_);
  playback_->playUntil(now());
  takeStory();
  takeOutcome();
}

std::string Game::takeStory() { return std::exchange(playback_->page, {}); }

std::string Game::takeOutcome() { return playback_->scorer.takeOutcome(run()); }

scenario::Explanation Game::why(const scenario::Condition& asked) const {
  scenario::Run again(playback_->played, {.followed = &asked});
  again.finish();
  return again.why(asked);
}

const scenario::Run& Game::run() const { return playback_->run; }

// As in the demo, the first command has index 1, and messages that leave together arrive together.
std::string Game::yamlOf(const Script& script, std::string_view steps) {
  return std::format("{}servers: {}\nseed: {}\nno-op: off\nnetwork: 2 ms\n{}{}until: {}\n",
                     titleLine, script.servers, script.seed, steps.empty() ? "" : "steps:\n", steps,
                     scenario::durationText(script.until));
}

}  // namespace raft::cli::game
