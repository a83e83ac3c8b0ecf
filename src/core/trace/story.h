// The story of a run, for people: a lane for each server, the time at the left, one event a line.
//
// One sentence tells the facts of one step, and equal events of several servers at one instant.
// Repeated events, such as heartbeats, appear once, with a count. docs/trace.md has a sample. Use:
//
//   std::string page;
//   Story story({.names = names, .servers = 3}, page);
//   Narrator narrator(story, names);  // an observer of the run
//   …                                 // the run; now and then: print(page), page.clear()
//   story.finish();
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "trace/fact.h"
#include "trace/notation.h"
#include "trace/opening.h"
#include "trace/story_page.h"
#include "trace/teller.h"

namespace raft::trace {

// A sentence of the story, and the steps (Fact::step) in it.
struct Told {
  std::vector<std::uint64_t> steps;
  ServerSet subjects;  // empty: an event of the world or a client
  std::string text;
  std::vector<std::string> explanations;  // of notions that appear for the first time
  bool alarm;                             // a finding, or an expectation that fails
};

struct StoryOptions {
  Names names = {};
  std::uint32_t servers = 3;
  std::uint32_t width = 80;  // columns of the page, at least 60
  bool colour = false;       // ANSI colours, by term
  bool ascii = false;        // ASCII alone, with ? for other characters
  bool details = false;      // every message, write and acknowledgement
  bool explain = true;       // explain each notion at its first use
  Notions explained = 0;     // already explained: explained() of the previous story
  bool legend = true;        // begin with the names and the meaning of the signs
  std::function<void(const Told&)> listener = {};  // also gets each sentence
  bool checks = true;  // tell expectations that hold, and the names that a scenario gives servers
  // For readers of the previous story: leave out the meaning of the signs, and begin with the first
  // event that is new to them, below a line with the state at that moment.
  bool sequel = false;
};

class Story : public FactSink {
 public:
  // Appends whole lines to `out`, which must outlive the story. The caller may empty it between
  // calls.
  Story(StoryOptions options, std::string& out);
  Story(const Story&) = delete;

  // A sentence appears only when no later fact can be merged with it. So `out` is late by an
  // instant, or by more while nothing new happens.
  void told(const Fact& fact) override;
  // Writes the sentences held back. Call it at the end, and before you write anything else between
  // the story's lines. More facts may follow.
  void finish();
  // All notions explained so far, for the options of the next story.
  Notions explained() const { return options_.explained; }

 private:
  struct Line {  // one event, of one server or of several
    Time time;
    std::vector<std::uint64_t> steps;
    ServerSet subjects;
    std::string text;
    std::vector<std::string> explanations = {};
    Page::Tone tone = Page::Tone::Plain;
    enum class Sort : std::uint8_t { Other, Votes, Elected, LateVote } sort = Sort::Other;
    ServerSet others = {};  // the servers with late votes, or those that the teller lists
    std::optional<Teller> teller = {};    // for `text`, valid only in this instant
    std::vector<Lane> lanes;              // after it
    std::vector<LinkChanged> links = {};  // that are all cut, or all work again
  };
  struct Heartbeats {  // of one leader, since the last line
    ServerId leader;
    std::uint64_t rounds = 0;
    Time last = {};
    Duration interval = {};
    ServerSet sentTo = {};
    ServerSet accepted = {};  // those that received some and answered
    ServerSet refused = {};   // those whose log does not match
    ServerSet heard = {};     // those whose answer the leader received
    ServerSet lost = {};      // those with a lost answer
  };

  // Lines that repeat recent ones, held back until something else happens.
  struct Repeated {
    Line line;  // the latest of them
    std::uint64_t count;
  };

  struct KnownLog {  // of one server
    LogEnd end;
    std::optional<LogEnd> unsaved;  // as in Teller
  };

  using Group = std::vector<Fact>;  // the facts of one step or action

  void endInstant();
  void tellGroup(const Group& group);
  void endOpening();
  void begin();
  bool waitsForDisk(const Group& group) const;
  std::optional<LogEnd> newSurplus(const Group& group);
  bool repeats(const Group& group);
  void see(const Fact& fact);
  void seeLog(const Fact& fact);
  void seeHeartbeat(const Fact& fact);
  void seeAnswer(const Fact& fact);
  void details(const Group& group, bool before);
  Line lineOf(const Group& group);
  void write(Line& line);
  void tellQuiet();
  Lane& lane(ServerId server);
  // These merge lines that say nearly the same.
  void hold(Line line);
  bool mergeVotes(Line& line);
  bool mergeListed(const Line& line);
  bool mergeSubjects(Line& line);
  bool mergeLinks(const Line& line);
  std::string lateVotes(const ServerSet& voters) const;
  bool repeatsLine(const Line& line);
  void tellRepeated();

  StoryOptions options_;
  std::string& out_;
  Page page_;
  bool begun_ = false;
  std::optional<Time> lastTime_;  // of the last line
  std::vector<Lane> lastLanes_;
  std::vector<Lane> lanes_;
  std::map<ServerId, KnownLog> logs_;
  // For each server, the last index that it has stored without a known acknowledgement.
  std::map<std::uint32_t, Index> unheard_;
  // Requests for votes and pre-votes: the latest term, and the time of the first.
  struct Asked {
    Term term;
    Time since;
  };
  std::map<std::pair<std::uint32_t, std::string_view>, Asked> asked_;
  std::vector<Group> groups_;      // of the current instant, in order
  std::vector<Line> held_;         // of one instant
  std::vector<Heartbeats> quiet_;  // from before that instant
  std::vector<Line> latest_;       // the latest lines, which may be repeated
  std::vector<Repeated> repeated_;
  std::set<std::tuple<std::uint32_t, std::uint32_t, std::uint64_t, std::string>> once_;
  std::optional<Opening> opening_;  // of a sequel, while it lasts
};

}  // namespace raft::trace
