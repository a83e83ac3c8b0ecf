// A run of a program for people: its last events, its transcript, and its page.
#pragma once
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "autograder/record.h"

namespace raft::autograder {

struct StoryLine {
  Time time;
  std::string sentence;  // one line. It may contain any bytes of the program: escape them.
};

// At most `count` events that lead to the finding, or to the end, in order. Leaves out heartbeats
// and other steps that change nothing. Lines of debug output count as events.
std::vector<StoryLine> lastEvents(const Record& record, std::size_t count);

// Every line of both sides, with its time and its server, and the faults between them.
std::string transcriptOf(const Record& record);

// The run as one HTML file (page/html.h). `scenario` is the text that repeats it, or empty.
std::string pageOf(const Record& record, std::string_view title, std::string_view scenario);

}  // namespace raft::autograder
