// The rules by which a program may fail (docs/grading-protocol.md).
#pragma once
#include <algorithm>
#include <array>
#include <cstdint>
#include <source_location>
#include <string>
#include <string_view>

#include "autograder/record.h"

namespace raft::autograder {

// The parts of Raft, in the order in which an author should be told that they are missing.
enum class Stage : std::uint8_t {
  Challenge,
  LogCheck,
  PreviousEntry,
  Commit,
  Storage,
  Figure8,
  Snapshots,
  Clients,
  Service,  // the key-value lab of MIT 6.5840
  ServiceSnapshots,
  Notes,  // faults that cost only time or traffic, and fail only a strict run
};

struct Rule {
  std::string_view name;
  std::string_view section;
  Stage stage = Stage::Challenge;
  bool appliesToChallenge = false;  // the challenge's tests check the rule, too
  bool isSymptom = false;  // almost any mistake may break it, so it says little of the cause
};

namespace rule {
inline constexpr Rule protocol{"protocol", "", Stage::Challenge, true};
inline constexpr Rule aLeader{"a leader", "§5.2", Stage::Challenge, true};
inline constexpr Rule oneLeader{"one leader", "§5.2", Stage::Challenge, true};
inline constexpr Rule oneVote{"one vote", "§5.2", Stage::Challenge, true};
inline constexpr Rule elected{"elected", "§5.2", Stage::Challenge, true};
inline constexpr Rule termsGrow{"terms grow", "§5.1", Stage::Challenge, true};
inline constexpr Rule upToDate{"up to date", "§5.4.1", Stage::LogCheck};
inline constexpr Rule oldTerm{"old term", "§5.1", Stage::PreviousEntry};
inline constexpr Rule success{"success", "§5.3", Stage::PreviousEntry};
inline constexpr Rule matching{"matching", "§5.3", Stage::PreviousEntry};
inline constexpr Rule keeps{"keeps", "§5.3", Stage::PreviousEntry};
inline constexpr Rule commit{"commit", "§5.3", Stage::Commit};
inline constexpr Rule majority{"majority", "§5.3", Stage::Commit};
inline constexpr Rule progress{"progress", "§5.3", Stage::Commit, true, true};
inline constexpr Rule stored{"stored", "Figure 2", Stage::Storage};
inline constexpr Rule storedFirst{"stored first", "Figure 2", Stage::Storage};
inline constexpr Rule complete{"complete", "§5.4.1", Stage::Storage};
inline constexpr Rule ownTerm{"own term", "§5.4.2", Stage::Figure8};
inline constexpr Rule reply{"reply", "§8", Stage::Clients};
inline constexpr Rule agreement{"agreement", "§5.4.3", Stage::LogCheck, false, true};
inline constexpr Rule order{"order", "§5.3", Stage::LogCheck, false, true};
inline constexpr Rule durable{"durable", "Figure 2", Stage::Storage};
inline constexpr Rule lastCommand{"last command", "§5.3", Stage::Commit, false, true};
// A wrong snapshot breaks many of the rules above a moment later.
inline constexpr Rule snapshot{"snapshot", "§7", Stage::LogCheck};
inline constexpr Rule size{"size", "§7", Stage::Snapshots};
inline constexpr Rule freshRead{"fresh read", "§8", Stage::Clients};
inline constexpr Rule once{"once", "§8", Stage::Clients};
inline constexpr Rule answers{"answers", "§8", Stage::Clients};
inline constexpr Rule timer{"timer", "Figure 2", Stage::Notes};
inline constexpr Rule stepsDown{"steps down", "Figure 2", Stage::Notes};
inline constexpr Rule firstHeartbeat{"first heartbeat", "Figure 2", Stage::Notes};
inline constexpr Rule sameVote{"same vote", "Figure 2", Stage::Notes};
inline constexpr Rule commitGrows{"commit grows", "Figure 2", Stage::Notes};
inline constexpr Rule traffic{"traffic", "§5.3", Stage::Notes};

inline constexpr std::array all = {
    protocol, aLeader,     oneLeader,      oneVote,  elected,     termsGrow, upToDate,
    oldTerm,  success,     matching,       keeps,    commit,      majority,  progress,
    stored,   storedFirst, complete,       ownTerm,  reply,       agreement, order,
    durable,  lastCommand, snapshot,       size,     freshRead,   once,      answers,
    timer,    stepsDown,   firstHeartbeat, sameVote, commitGrows, traffic};

// Returns `rule` for a case that another section explains.
constexpr Rule in(std::string_view section, Rule rule) {
  rule.section = section;
  return rule;
}
// Returns `rule` for a case that the challenge forbids, too.
constexpr Rule evenInChallenge(Rule rule) {
  rule.appliesToChallenge = true;
  return rule;
}
}  // namespace rule

// What to do about one cause of a violation. Each cause has its own advice, so the place where that
// is written identifies the cause, whatever the words are.
struct Advice {
  Advice(const char* words, std::source_location at = std::source_location::current())
      : Advice(std::string(words), at) {}
  Advice(std::string words, std::source_location at = std::source_location::current())
      : text(std::move(words)), place(at) {}

  std::string text;
  std::source_location place;
};

inline std::string causeOf(const Advice& advice) {
  return advice.place.file_name() + std::to_string(advice.place.line());
}

inline Finding findingOf(const Rule& rule, Time time, const ServerSet& servers,
                         std::string sentence, Advice advice) {
  return {.rule = std::string(rule.name),
          .section = std::string(rule.section),
          .sentence = std::move(sentence),
          .advice = std::move(advice.text),
          .time = time,
          .servers = servers,
          .cause = causeOf(advice)};
}

// Whether it ends only a strict run.
inline bool isNote(const Finding& finding) {
  return std::ranges::find(rule::all, finding.rule, &Rule::name)->stage == Stage::Notes;
}

// Adds the note, unless there is one of the same cause. Returns whether it is new.
inline bool addNote(std::vector<Finding>& notes, const Finding& note) {
  if (std::ranges::count(notes, note.cause, &Finding::cause) != 0) return false;
  notes.push_back(note);
  return true;
}

}  // namespace raft::autograder
