#include "scenario/run/machine_mistakes.h"

#include <string>

#include "trace/notation.h"

namespace raft::scenario {
namespace {

// A command may contain {i} or {all}, which properties::tell() would take for places of its own.
std::string withoutPlaces(std::string text) {
  for (auto at = text.find('{'); at != text.npos; at = text.find('{', at + 1)) {
    const auto end = text.find_first_of("{}", at + 1);
    if (end == text.npos) break;
    const properties::Violation probe{.property = {}, .sentence = text.substr(at, end - at + 1)};
    if (properties::tell(probe) != probe.sentence) text.replace(at, 1, "\\x7b");
  }
  return text;
}

std::optional<properties::Violation> firstMistakeIn(const sim::World& world, bool isException,
                                                    const std::string& ending) {
  for (std::uint32_t id = 1; id <= world.size(); ++id) {
    const sim::AnyStateMachine::Mistake* mistake = world.machine(id).mistake();
    if (!mistake || mistake->isException != isException) continue;
    return properties::Violation{
        .property = properties::Property::Own,
        .time = world.now(),
        .servers = {id},
        .sentence = "on {s1}, " + withoutPlaces(mistake->sentence + ending),
        .own = mistake->kind};
  }
  return std::nullopt;
}

}  // namespace

std::optional<properties::Violation> machineMistakeIn(const sim::World& world) {
  return firstMistakeIn(world, false, {});
}

std::optional<properties::Violation> machineExceptionIn(const sim::World& world,
                                                        std::string_view text) {
  return firstMistakeIn(world, true, ": " + trace::withoutControls(text));
}

}  // namespace raft::scenario
