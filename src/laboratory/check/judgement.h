// Whether a history is linearizable, as sentences with a picture or as JSON.
#pragma once
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "check/history.h"
#include "linear/objects.h"
#include "text/text.h"

namespace raft::check {

// A history as a picture: a lane for each process, a bar for each operation from its call to its
// response, a mark where it takes effect.

struct Bar {
  std::string lane;
  std::string label;  // "write 1"
  std::uint32_t call;
  std::uint32_t response = linear::never;
};

struct Scene {
  std::vector<Bar> bars = {};                 // in the order of their calls
  std::vector<std::uint32_t> order = {};      // the bars that take effect
  std::uint32_t culprit = linear::never;      // the bar without a place in the order
  std::vector<std::uint32_t> witnesses = {};  // bars that show the reason
};

struct Picture {
  std::string lanes = {};  // empty: there is no room
  std::uint32_t left = 0;  // bars left out
  bool open = false;       // some bar in it has no response
};

struct PictureOptions {
  std::uint32_t width = 80;
  bool ascii = false;
  text::Style style = {};
};

// Draws the whole scene, if there is room. Otherwise draws the culprit, its witnesses, and as many
// as possible of the operations that took effect just before it.
Picture pictureOf(const Scene& scene, const PictureOptions& options);

struct JudgeOptions {
  std::optional<std::chrono::microseconds> timeout = {};
  std::uint64_t memory = 2'000'000'000;          // bytes, including the history
  bool firstAlone = false;                       // stop at the first violation, unexplained
  bool (*interrupted)() = [] { return false; };  // called regularly, by several threads
  // Called each second, by any thread, with the progress: "3 of 10 keys begun, 5 s".
  std::function<void(const std::string&)> onWait = {};
};

struct Judgement {
  explicit Judgement(const History& of) : history(of) {}

  const History& history;
  std::vector<linear::Part> parts = {};           // one for each key
  std::vector<linear::Linearization> found = {};  // of each part
  std::vector<std::uint32_t> violated = {};       // parts that are not linearizable
  std::optional<linear::Culprit> culprit = {};    // of one of them
  std::optional<Mistake> refusal = {};  // there is no verdict, because it depends on a doubt
  bool interrupted = false;
  bool outOfMemory = false;  // the system refused memory to a search

  std::uint32_t unknown() const;  // parts
};

// Checks each key separately, on all cores. Keeps a reference to the history. A key whose search
// gets no more memory from the system is unknown. Also searches the other readings of the history's
// doubts.
Judgement judge(const History& history, const JudgeOptions& options);

struct TellingOptions {
  bool verdictAlone = false;
  PictureOptions page = {};
};

// The verdict, the reason and the picture. `name` is that of the file.
std::string textOf(const Judgement& judgement, const std::string& name,
                   const TellingOptions& options);
// One line.
std::string jsonOf(const Judgement& judgement, const std::string& name);

}  // namespace raft::check
