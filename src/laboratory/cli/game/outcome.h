// The line that ends each move: what has become of the commands, and who leads.
#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "scenario/run/run.h"

namespace raft::cli::game {

// Watches the facts of a game on their way to `story`.
class Scorer final : public trace::FactSink {
 public:
  explicit Scorer(trace::FactSink& story) : story_(story) {}

  void told(const trace::Fact& fact) override;
  // The outcome of what has happened since the last call.
  std::string takeOutcome(const scenario::Run& run);

 private:
  // A command that a leader has appended for a client.
  struct Proposal {
    ServerId server;
    Index index;
    Entry entry;
    bool isAwaited = true;  // the proposing server has not crashed since
    bool isAcknowledged = false;
    std::string fate = {};  // the fate last reported
  };

  std::string fateOf(const Proposal& proposal, const explain::View& view) const;
  std::vector<std::string> takeFates(const explain::View& view);
  std::string leadership(const explain::View& view, std::optional<ServerId> leader) const;

  trace::FactSink& story_;
  std::vector<Proposal> proposals_ = {};
  ServerSet refusing_ = {};
  std::map<Term, ServerSet> outvoted_ = {};  // the candidates that lost a vote to another, by term
  bool hasElected_ = false;
};

}  // namespace raft::cli::game
