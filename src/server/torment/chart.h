// A run as one HTML page: throughput and latency over time, the faults, and the verdict.
#pragma once
#include <chrono>
#include <string>
#include <vector>

namespace raft::torment {

// Times count from the start of the run. All text is plain: the page escapes it.
struct Chart {
  using Time = std::chrono::microseconds;

  struct Operation {  // only answered operations
    Time end = {};
    Time latency = {};
  };
  struct Fault {
    Time begin = {};
    Time end = {};          // equals `begin` for an instant fault
    std::string kind = {};  // a word or two, such as "power cut": each kind has a row of marks
    std::string what = {};  // a sentence, for the list
  };
  struct Outage {  // a time without service
    Time begin = {};
    Time end = {};
  };

  std::string command = {};  // repeats the run: "raftlab torment --time 5min --seed 7"
  bool hasPassed = false;
  std::string verdict = {};             // the reason for the verdict; line breaks are kept
  std::vector<std::string> notes = {};  // sentences below it: the totals, what was left out
  Time length = {};
  std::vector<Operation> operations = {};  // in any order
  std::vector<Fault> faults = {};          // by their beginning
  std::vector<Outage> outages = {};        // by their beginning
  bool isConclusive = true;  // otherwise it has neither passed nor failed, as after Ctrl-C
};

// The page needs no other file and no script. Its size does not depend on the operations.
std::string htmlOf(const Chart& chart);

}  // namespace raft::torment
