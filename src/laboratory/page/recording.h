// A run as data, for a page that shows any moment of it: all facts, the first state of the servers,
// and the changes that each fact made.
//
// The data is JSON, described by ui/data/run.ts. Facts are those of docs/trace.schema.json, and a
// position is a place in their list. Changes are merge patches (RFC 7396): to show a position, the
// page applies the patches up to it.
#pragma once
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include "page/run_data.h"
#include "page/server_state.h"
#include "scenario/run/run.h"
#include "trace/fact.h"
#include "trace/story.h"

namespace raft::page {

// Pass it all facts of a run from the start, and call advanced() after each Run::advance().
class Recording : public trace::FactSink {
 public:
  // `run` must outlive it. `checks` is that of trace::StoryOptions: it leaves out no fact.
  explicit Recording(const scenario::Run& run, bool checks = true);
  Recording(const Recording&) = delete;
  Recording& operator=(const Recording&) = delete;

  void told(const trace::Fact& fact) override;
  void advanced();
  // Returns the new facts since the last call, in the form of a run. The lists of all parts, one
  // after another, are those of the whole run, so a page can show a run that continues. `text` is
  // the scenario's file, and `path` its name.
  std::string part(std::string_view path, std::string_view text);
  // Returns the last part when the run is over, or the whole run if part() was never called. Only
  // this part contains the messages that are still in flight.
  std::string finish(std::string_view path, std::string_view text);

  std::size_t facts() const { return count_; }

 private:
  struct Known {  // the state of a server on the page
    Json state = Json::object();
    Counters counters = {};
    Log log = {};
    Time deadline = {};
    std::size_t fact = 0;  // its latest
    Index applied = 0;     // by the state machine on the page
    kv::Tree<Command, Command> values = {};
  };
  using MessageId = std::tuple<ServerId, ServerId, std::uint64_t>;  // its link and its number

  void noteState(ServerId server, std::size_t place);
  Json logPatch(const Log& before, const Log& now) const;
  void noteMachines();
  void noteMachine(ServerId id, Known& known);
  void noteNetwork(std::size_t place);
  void noteMessage(const trace::Fact& fact, std::size_t place);
  void noteAnswers();
  template <class Text>
  std::size_t textOf(const Text& text);

  const scenario::Run& run_;
  trace::Names names_;
  bool checks_;
  std::string page_;  // the text of the story
  trace::Story story_;
  std::vector<Known> servers_;  // [0]: the network

  std::size_t count_ = 0;
  RunData data_;                               // since the last part
  std::uint64_t digest_ = 0xcbf29ce484222325;  // of the facts of all parts
  Index committed_ = 0;
  std::map<MessageId, std::size_t> flying_;  // each with the place where it was sent
  std::size_t countAtEvent_ = 0;             // after the latest event
  std::size_t delays_ = 0;
  std::size_t stepsDone_ = 0;
  Json answered_ = nullptr;     // the latest answer
  std::size_t answeredAt_ = 0;  // the number of changes then
  // Of the texts of all parts: questions and answers.
  std::map<std::variant<std::string, explain::Answer>, std::size_t> places_;
};

}  // namespace raft::page
