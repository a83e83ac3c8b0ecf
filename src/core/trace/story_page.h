// The page of a story: time, lanes and wrapped text. Internal to the story.
#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "trace/notation.h"

namespace raft::trace {

// The content of a server's lane.
struct Lane {
  enum class Shown : std::uint8_t { Unborn, Follower, Candidate, Leader, Down };
  Shown shown = Shown::Unborn;
  bool paused = false;
  Term term;
};

struct StoryOptions;

class Page {
 public:
  enum class Tone : std::uint8_t { Plain, Quiet, Alarm };

  explicit Page(const StoryOptions& options);  // which must outlive it

  // The meaning of the signs, and the servers' names above their lanes.
  void legend(std::string& out) const;
  // One event. The lanes of `acting` servers show role and term; the others continue.
  void row(std::string& out, std::string_view time, const std::vector<Lane>& lanes,
           const ServerSet& acting, std::string_view text, Tone tone) const;

 private:
  std::string lane(const Lane& lane, bool acting) const;
  std::string coloured(std::string_view code, const std::string& text) const;
  std::string plain(std::string_view utf8) const;

  const StoryOptions& options_;
  std::uint32_t width_;
  bool hasLanes_;
  std::uint32_t laneWidth_;
  std::uint32_t textColumn_;
};

}  // namespace raft::trace
