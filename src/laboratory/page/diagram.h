// A part of a run for other tools: a sequence diagram for a README (Mermaid), a log for ShiViz, or
// a space-time diagram (SVG).
#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "trace/fact.h"
#include "trace/notation.h"
#include "trace/story.h"

namespace raft::page {

// Mermaid draws no longer diagram, unless a page raises its setting `maxTextSize`.
inline constexpr std::size_t mostMermaidLength = 50'000;
// The length of a diagram as Mermaid counts it: in the code units of UTF-16.
std::size_t mermaidLength(std::string_view diagram);

// Collects the facts of this part, and the story's sentences about them.
class Stretch : public trace::FactSink {
 public:
  // From `begin` to `end`, both included.
  Stretch(trace::Names names, std::uint32_t servers, Time begin, Time end);
  Stretch(const Stretch&) = delete;
  Stretch& operator=(const Stretch&) = delete;

  void told(const trace::Fact& fact) override;
  // Call it when the run is over.
  void finish() { story_.finish(); }

  // Contains the messages that the story mentions, without repeated heartbeats.
  std::string mermaid() const;
  // All events with their vector clocks, below the two lines that ShiViz expects in a file.
  std::string shiviz() const;
  // Time runs to the right. Bands: thick while a server leads, dashed while it is candidate.
  std::string svg() const;

 private:
  friend class SpaceTime;
  struct Arrow {  // a message
    Envelope envelope;
    Time sent;
    Time ended;
    bool lost;
    bool told;  // the story mentions the step in which it arrives
  };
  std::vector<Arrow> arrows() const;

  trace::Names names_;
  std::uint32_t servers_;
  Time begin_;
  Time end_;
  std::vector<trace::Fact> facts_;                // up to `end`
  std::map<std::uint64_t, trace::Told> told_;     // by the first of its steps
  std::map<std::uint64_t, std::uint64_t> tells_;  // the steps that a sentence describes
  std::string page_;
  trace::Story story_;
};

}  // namespace raft::page
