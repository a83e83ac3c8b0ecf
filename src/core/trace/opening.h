// What a story for learners leaves out: the checks of a scenario's author, and an opening that its
// readers know. Internal to the story.
#pragma once
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "trace/fact.h"
#include "trace/notation.h"
#include "trace/story_page.h"
#include "trace/teller.h"

namespace raft::trace {

// The beginning of a remark that gives servers a name for later steps.
inline constexpr std::string_view namingRemark = "The scenario calls ";
// The beginnings of the Expected of a watch. Like namingRemark, they belong to the format of the
// JSON facts (docs/trace.schema.json), whose readers go by them, and never change.
inline constexpr std::string_view neverMark = "at no time: ";
inline constexpr std::string_view alwaysMark = "at all times: ";

// Whether the fact is an expectation that holds, or such a remark.
bool isCheck(const Fact& fact);

// The first events of a run, while they are undisturbed elections and replication and need no new
// explanation. Roles and logs are all that these change, so one line can stand for them.
class Opening {
 public:
  // Returns whether the facts of this step still belong to the opening. If so, notes their effects.
  bool add(const std::vector<Fact>& group, Notions explained);
  // "By now, A leads term 1. All logs are empty." Returns an empty text if nothing was added.
  [[nodiscard]] std::string summary(const std::vector<Lane>& lanes, const Names& names) const;

 private:
  struct End {  // a log's end
    Index index = 0;
    std::string entry;
  };

  [[nodiscard]] std::string logs(const Names& names) const;

  std::map<ServerId, End> ends_;
  Index committed_ = 0;
};

}  // namespace raft::trace
