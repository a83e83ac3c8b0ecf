// Which tests a program gets, with how many servers, and to which parts they belong.
#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "autograder/cases/cases.h"
#include "autograder/grade.h"

namespace raft::autograder {

std::string partOf(Stage stage);
// The part of MIT's labs: "A" to "D", or one of the key-value lab. Empty if it has none.
std::string labPartOf(const TestCase& test);

// Why the program cannot take the test, as a sentence. Empty if it can.
std::string whyNotAnnounced(const TestCase& test, const Parts& parts, bool isLab);
// In the order in which they run. `parts` are those that the program has announced.
std::vector<const TestCase*> chosenTests(const Options& options, const Parts& parts);
// Its result before it has run.
TestResult emptyResultOf(const TestCase& test, const Options& options);

struct RunChoice {
  std::uint64_t seed = 0;
  std::uint32_t servers = 0;
};
std::uint64_t runsOf(const TestCase& test, const Options& options);
// Requires a number below runsOf().
RunChoice runOf(const TestCase& test, const Options& options, std::uint64_t number);

}  // namespace raft::autograder
