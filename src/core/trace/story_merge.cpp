// Merges lines that say nearly the same, at one instant or one after another.
#include <algorithm>

#include "trace/phrase.h"
#include "trace/story.h"

namespace raft::trace {

namespace {

constexpr std::size_t linesRemembered = 4;  // several servers may repeat themselves in turns
const ServerSet several = {1, 2};           // any two

bool sameLanes(const std::vector<Lane>& a, const std::vector<Lane>& b) {
  return std::ranges::equal(a, b, [](const Lane& one, const Lane& other) {
    return one.shown == other.shown && one.paused == other.paused && one.term == other.term;
  });
}

// The sentence without its reason: "C refuses A's AppendEntries".
std::string withoutReason(const std::string& sentence) {
  const std::size_t end = std::min(sentence.find(": "), sentence.size());
  return sentence.substr(0, sentence[end - 1] == '.' ? end - 1 : end);
}

void addSteps(std::vector<std::uint64_t>& to, const std::vector<std::uint64_t>& more) {
  to.insert(to.end(), more.begin(), more.end());
}

}  // namespace

void Story::hold(Line line) {
  const bool merged = mergeListed(line) || mergeVotes(line) || mergeSubjects(line);
  if (!merged) held_.push_back(std::move(line));
}

// Merges sentences of one instant that differ only in a server that they name.
bool Story::mergeListed(const Line& line) {
  if (!line.teller || line.teller->listed().empty()) return false;
  const std::string ofSeveral = line.teller->tell(line.subjects, several);
  for (auto at = held_.rbegin(); at != held_.rend(); ++at) {
    if (at->teller && !at->teller->listed().empty() && at->subjects == line.subjects &&
        at->teller->tell(at->subjects, several) == ofSeveral) {
      at->others = at->others | line.others;
      at->text = at->teller->tell(at->subjects, at->others);
      addSteps(at->steps, line.steps);
      return true;
    }
    if (options_.details) break;  // with details, the order of messages matters
  }
  return false;
}

// Merges votes that arrive at one instant. The last one has the result.
bool Story::mergeVotes(Line& line) {
  if (line.sort == Line::Sort::Other) return false;
  for (auto at = held_.rbegin(); at != held_.rend(); ++at) {
    if (at->subjects != line.subjects) continue;
    if (at->sort == Line::Sort::Votes && line.sort != Line::Sort::LateVote) {
      addSteps(line.steps, at->steps);
      held_.erase(std::next(at).base());
      return false;
    }
    if (at->sort == Line::Sort::Elected && line.sort == Line::Sort::LateVote) {
      at->text.resize(at->text.size() - lateVotes(at->others).size());
      at->others = at->others | line.others;
      at->text += lateVotes(at->others);
      addSteps(at->steps, line.steps);
      return true;
    }
  }
  return false;
}

std::string Story::lateVotes(const ServerSet& voters) const {
  if (voters.empty()) return {};
  return (voters.size() == 1 ? " The vote of " : " The votes of ") +
         Phrase(options_.names)("% {arrives|arrive} at the same moment.", voters);
}

// Merges the lines of several servers that do the same at one instant.
bool Story::mergeSubjects(Line& line) {
  if (held_.empty() || !line.teller || line.subjects.empty()) return false;
  Line& last = held_.back();
  if (!last.teller || last.subjects.empty() || last.others.size() > 1) return false;
  const std::string ofSeveral = line.teller->tell(several, line.teller->listed());
  if (ofSeveral.empty() || last.teller->tell(several, last.teller->listed()) != ofSeveral) {
    return false;
  }
  // No server appears twice in a sentence. The story leaves out repetitions, except for findings.
  addSteps(last.steps, line.steps);
  if (last.subjects.contains(*line.subjects.begin())) return line.tone == Page::Tone::Plain;
  last.subjects = last.subjects | line.subjects;
  last.lanes = std::move(line.lanes);
  for (std::string& each : line.explanations) last.explanations.push_back(std::move(each));
  last.text = last.teller->tell(last.subjects, last.teller->listed());
  return true;
}

// Whether the line repeats one of the latest, without a change of any server's state. If so, it is
// held back.
bool Story::repeatsLine(const Line& line) {
  if (options_.details || line.subjects.empty() || line.tone != Page::Tone::Plain) return false;
  const auto same = [&](const Line& other) {
    return other.subjects == line.subjects && other.text == line.text &&
           sameLanes(other.lanes, line.lanes);
  };
  const bool known = line.explanations.empty() && std::ranges::any_of(latest_, same) &&
                     sameLanes(lastLanes_, line.lanes);
  if (!known) {
    if (latest_.size() == linesRemembered) latest_.erase(latest_.begin());
    latest_.push_back(line);
    return false;
  }
  const auto before = std::ranges::find_if(repeated_, same, &Repeated::line);
  const std::uint64_t count = before == repeated_.end() ? 0 : before->count;
  if (count != 0) repeated_.erase(before);
  repeated_.push_back({line, count + 1});
  return true;
}

// In the order of their latest repetition.
void Story::tellRepeated() {
  for (Repeated& each : std::exchange(repeated_, {})) {
    if (each.count == 1) {
      write(each.line);
      continue;
    }
    const std::string times =
        " (" + text(each.count) + " more times, the last at " + text(each.line.time) + ").";
    page_.row(out_, "⋮", each.line.lanes, each.line.subjects, withoutReason(each.line.text) + times,
              Page::Tone::Plain);
  }
}

}  // namespace raft::trace
