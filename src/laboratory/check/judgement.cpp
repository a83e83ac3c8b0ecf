#include "check/judgement.h"

#include <algorithm>
#include <format>
#include <map>

#include "text/text.h"

namespace raft::check {
namespace {

using linear::Operation;
using linear::OperationId;
using linear::Verdict;

// A doubt may explain a violation. Any other verdict holds in all readings.
std::vector<std::string> warningsOf(const Judgement& judgement) {
  std::vector<std::string> warnings = judgement.history.warnings;
  if (judgement.violated.empty()) return warnings;
  for (const Doubt& doubt : judgement.history.doubts.all) warnings.push_back(doubt.warning());
  return warnings;
}

const char* verdictText(linear::Verdict verdict) {
  switch (verdict) {
    case linear::Verdict::Linearizable: return "linearizable";
    case linear::Verdict::NotLinearizable: return "not linearizable";
    case linear::Verdict::Unknown: break;
  }
  return "unknown";
}

// JSON is written as text: a tree of a long history takes much memory, and even more to free it.
std::string operationJson(const History& history, const Operation& operation) {
  const Told& told = history.toldOf(operation);
  return std::format(
      R"({{"process":{},"operation":{},"call":{}{}}})",
      text::inQuotes(history.processes[operation.process]),
      text::inQuotes(history.labelOf(operation, 1000)), told.callLine,
      told.responseLine == 0 ? "" : std::format(R"(,"response":{})", told.responseLine));
}

void appendKeyJson(std::string& out, const Judgement& judgement, std::uint32_t i) {
  const History& history = judgement.history;
  const linear::Part& part = judgement.parts[i];
  const linear::Linearization& found = judgement.found[i];
  out += '{';
  if (history.keyed)
    out += R"("key":)" + text::inQuotes(history.values.tell(part[0].key, 1000)) + ",";
  out += R"("verdict":)" + text::inQuotes(verdictText(found.verdict));
  const bool explained = judgement.culprit && judgement.culprit->part == i;
  const linear::Explanation* const why = explained ? &judgement.culprit->why : nullptr;
  if (why) out += R"(,"culprit":)" + operationJson(history, part[why->culprit]);
  out += R"(,"order":[)";
  for (const OperationId id : why ? why->order : found.order) {
    if (out.back() != '[') out += ',';
    out += operationJson(history, part[id]);
  }
  out += "]}";
}

// The text for people.
class Teller {
 public:
  Teller(const Judgement& judgement, const std::string& name, const TellingOptions& options)
      : judgement_(judgement), path_(text::printable(name)), options_(options) {}

  std::string text() const {
    if (options_.verdictAlone) return verdict();
    if (!culprit_) return verdict() + picture({});
    const linear::Part& part = judgement_.parts[culprit_->part];
    const auto name = [&](OperationId i) { return nameOf(part[i]); };
    const linear::Reason why = linear::reasonOf(culprit_->why, *culprit_->model, name);
    return verdict() + explanation(why) + picture(why.witnesses);
  }

 private:
  std::string verdict() const {
    const std::uint32_t unknown = judgement_.unknown();
    std::string out;
    if (!judgement_.violated.empty()) {
      out = style_.bad(shown("✗ ") + path_ + ": not linearizable");
    } else if (unknown != 0) {
      out = style_.bold("? " + path_ + ": unknown: " + whyUnknown());
    } else {
      out = style_.good(shown("✓ ") + path_ + ": linearizable");
    }
    const std::string subject = this->subject();
    const bool fits = text::columns(path_ + subject) + 24 <= options_.page.width;
    out += options_.verdictAlone || fits ? " (" + subject + ")\n" : "\n  " + subject + "\n";
    for (const std::string& warning : warningsOf(judgement_)) out += paragraph(warning);
    if (options_.verdictAlone) return out;
    if (unknown != 0) out += paragraph(howFar(unknown));
    for (const std::string& note : history_.notes) out += paragraph(note);
    return out;
  }

  std::string howFar(std::uint32_t unknown) const {
    std::uint64_t configurations = 0;
    std::uint32_t placed = 0;
    for (const linear::Linearization& found : judgement_.found) {
      configurations += found.configurations;
      if (found.verdict == Verdict::Unknown) placed = std::max(placed, found.responsesPlaced);
    }
    const std::uint64_t parts = judgement_.parts.size();
    return std::format(
        "{}{} configurations were looked at; the earliest {} fit in an order.{}",
        parts > 1 ? std::format("Of the {} keys, {} could not be judged. ", parts, unknown) : "",
        configurations, text::counted(placed, "response"),
        judgement_.interrupted
            ? ""
            : " Allow more, or record fewer clients at once: that is easier to judge.");
  }

  std::string subject() const {
    const std::size_t processes = history_.processes.size();
    return std::format(
        "{}: {} of {} process{}{}", history_.model->text,
        text::counted(history_.operations.size(), "operation"), processes,
        processes == 1 ? "" : "es",
        history_.keyed ? " on " + text::counted(judgement_.parts.size(), "key") : "");
  }

  std::string whyUnknown() const {
    if (judgement_.interrupted) return "interrupted";
    if (judgement_.outOfMemory) return "the system has no more memory";
    return std::ranges::count(judgement_.found, linear::GaveUp::OutOfMemory,
                              &linear::Linearization::gaveUp) != 0
               ? "the memory that --memory allows was used up"
               : "the time that --timeout allows ran out";
  }

  std::string explanation(const linear::Reason& reason) const {
    const Operation& culprit = judgement_.parts[culprit_->part][culprit_->why.culprit];
    std::string text = std::format(
        "{} has room for {}. Without it, the operations that responded before it can be ordered.",
        history_.keyed ? std::format("Key {}: no order", history_.values.tell(culprit.key))
                       : "No order",
        nameOf(culprit));
    if (!reason.sentence.empty()) text += " " + reason.sentence;
    const std::vector<linear::StateId>& possible = culprit_->why.possible;
    const bool mayBeFirst = std::ranges::contains(possible, culprit_->model->initial());
    if (reason.unwritten != linear::untold && mayBeFirst && !history_.initialGiven) {
      text += std::format(" If {} was there from the beginning, say --initial.",
                          history_.values.tell(reason.unwritten));
    }
    if (!culprit_->why.exact) {
      text += " It may be an earlier operation's fault: there was no time or memory to tell.";
    }
    const std::size_t violated = judgement_.violated.size();
    if (violated == 1) return paragraph(text);
    std::vector<std::string> others;
    for (const std::uint32_t i : judgement_.violated) {
      if (i == culprit_->part || others.size() == 5) continue;
      others.push_back(history_.values.tell(judgement_.parts[i][0].key));
    }
    const std::size_t left = violated - 1 - others.size();
    if (left > 0) others.push_back(text::counted(left, "other"));
    return paragraph(text) +
           paragraph(std::format("{} not linearizable either: {}.",
                                 violated == 2 ? "One more key is" : "More keys are",
                                 text::andList(others)));
  }

  std::string picture(const std::vector<OperationId>& witnesses) const {
    // A short history is shown even if it is linearizable.
    const bool isShown =
        culprit_ || (judgement_.parts.size() == 1 && judgement_.parts[0].size() <= 24 &&
                     judgement_.found[0].verdict == Verdict::Linearizable);
    if (!isShown) return "";
    Scene scene{.order = judgement_.found[0].order, .witnesses = witnesses};
    if (culprit_) {
      scene.culprit = culprit_->why.culprit;
      scene.order = culprit_->why.order;
      std::erase(scene.order, scene.culprit);
    }
    std::map<std::string, std::uint32_t> busyUntil;  // the latest response in each lane
    for (const Operation& operation : judgement_.parts[culprit_ ? culprit_->part : 0]) {
      const std::string& process = history_.processes[operation.process];
      const bool number = process.find_first_not_of("0123456789") == process.npos;
      const std::string name = number ? "process " + process : text::printable(process);
      // A process with concurrent calls has several lanes.
      std::string lane = name;
      for (int i = 2; busyUntil.contains(lane) && busyUntil[lane] > operation.call; ++i) {
        lane = std::format("{} ({})", name, i);
      }
      // After an operation without a response, its process continues in the same lane.
      busyUntil[lane] = operation.response == linear::never ? 0 : operation.response;
      const std::string label = text::printable(shown(history_.labelOf(operation, 20)));
      scene.bars.push_back({lane, label, operation.call, operation.response});
    }
    const Picture drawn = pictureOf(scene, options_.page);
    if (drawn.lanes.empty()) return "";
    return "\n" + drawn.lanes + "\n" + legend(drawn);
  }

  std::string legend(const Picture& drawn) const {
    const bool plain = options_.page.ascii;
    std::string out = plain ? "* takes effect" : "● takes effect";
    if (culprit_) out += plain ? "   X has no place" : "   ✗ has no place";
    if (drawn.open) out += plain ? "   ... no response" : "   ┄┄ no response";
    if (drawn.left != 0) {
      const std::string left = "(" + text::counted(drawn.left, "operation") + " more not shown)";
      const bool fits = text::columns(out + left) + 5 <= options_.page.width;
      out += (fits ? "   " : "\n  ") + left;
    }
    return "  " + style_.faint(out) + "\n";
  }

  std::string nameOf(const Operation& operation) const {
    const auto& [function, call, response] = history_.toldOf(operation);
    const std::string lines = response == 0      ? std::format("line {}, no response", call)
                              : response == call ? std::format("line {}", call)
                                                 : std::format("lines {} and {}", call, response);
    return std::format("process {}'s {} ({})", history_.processes[operation.process],
                       history_.labelOf(operation, 40), lines);
  }

  std::string shown(std::string text) const {
    return options_.page.ascii ? text::inAscii(text) : text;
  }
  std::string paragraph(const std::string& text) const {
    return text::wrapped(text::printable(shown(text)), options_.page.width, 2);
  }

  const Judgement& judgement_;
  const linear::Culprit* const culprit_ = judgement_.culprit ? &*judgement_.culprit : nullptr;
  const History& history_ = judgement_.history;
  const std::string path_;
  const TellingOptions& options_;
  const text::Style& style_ = options_.page.style;
};

}  // namespace

std::string textOf(const Judgement& judgement, const std::string& name,
                   const TellingOptions& options) {
  return Teller(judgement, name, options).text();
}

std::string jsonOf(const Judgement& judgement, const std::string& name) {
  const History& history = judgement.history;
  const Verdict verdict = !judgement.violated.empty() ? Verdict::NotLinearizable
                          : judgement.unknown() != 0  ? Verdict::Unknown
                                                      : Verdict::Linearizable;
  std::vector<std::string> notes;
  const std::vector<std::string> warnings = warningsOf(judgement);
  for (const auto* each : {&warnings, &history.notes}) {
    for (const std::string& note : *each) notes.push_back(text::inQuotes(note));
  }
  std::string out = std::format(
      R"({{"file":{},"verdict":"{}","model":"{}","operations":{},"processes":{},"notes":[{}],)",
      text::inQuotes(name), verdictText(verdict), history.model->text, history.operations.size(),
      history.processes.size(), text::joined(notes, ","));
  out += R"("keys":[)";
  for (std::uint32_t i = 0; i < judgement.parts.size(); ++i) {
    if (i > 0) out += ',';
    appendKeyJson(out, judgement, i);
  }
  out += "]}\n";
  return out;
}

}  // namespace raft::check
