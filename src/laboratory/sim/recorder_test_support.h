// Writes down what a world tells, for tests to look up. Everything is copied: not for long runs.
#pragma once
#include <string>
#include <tuple>
#include <vector>

#include "sim/world.h"

namespace raft::sim {

struct Recorder : Observer {
  struct Stepped {
    Time time;
    Input input;
    Effects effects;
    Server after;
    bool operator==(const Stepped&) const = default;
  };
  struct Carried {
    Time time;
    Envelope message;
    bool operator==(const Carried&) const = default;
  };
  struct Missing {
    Time time;
    Envelope message;
    Lost why;
    bool operator==(const Missing&) const = default;
  };
  struct ClientFact {
    Time time;
    trace::ClientDeed fact;
    bool operator==(const ClientFact&) const = default;
  };
  struct Life {
    Time time;
    ServerId server;
    std::string what;
    bool operator==(const Life&) const = default;
  };
  struct Change {
    Time time;
    ServerId server;  // 0: the network
    trace::WorldChange what;
    bool operator==(const Change&) const = default;
  };
  struct Reply {
    Time time;
    ServerId server;
    trace::Replied replied;
    bool operator==(const Reply&) const = default;
  };

  std::vector<Stepped> steps;
  std::vector<Carried> sent_;
  std::vector<Carried> duplicates;
  std::vector<Missing> missing;
  std::vector<ClientFact> clientFacts;
  std::vector<Life> lives;
  std::vector<Reply> replies;
  std::vector<Change> changes;
  std::vector<std::string> broken;

  void clear() { *this = Recorder(); }
  bool operator==(const Recorder& o) const {
    return steps == o.steps && sent_ == o.sent_ && duplicates == o.duplicates &&
           missing == o.missing && clientFacts == o.clientFacts && lives == o.lives &&
           replies == o.replies && changes == o.changes && broken == o.broken;
  }

  void started(Time t, const Server& s, bool again) override {
    lives.push_back({t, s.id, again ? "restarted" : "started"});
  }
  void stepped(const trace::Step& s) override {
    steps.push_back({s.time, s.input, s.effects, s.after});
  }
  void sent(Time t, const Envelope& e) override { sent_.push_back({t, e}); }
  void duplicated(Time t, const Envelope& e) override { duplicates.push_back({t, e}); }
  void lost(Time t, const Envelope& e, Lost why) override { missing.push_back({t, e, why}); }
  void crashed(Time t, const Server& s, bool) override { lives.push_back({t, s.id, "crashed"}); }
  void changed(Time t, ServerId s, const trace::WorldChange& c) override {
    changes.push_back({t, s, c});
  }
  void client(Time t, const trace::ClientDeed& d) override { clientFacts.push_back({t, d}); }
  void replied(Time t, ServerId s, const trace::Replied& r) override {
    replies.push_back({t, s, r});
  }
  void invariantBroken(Time, const Server&, const char* sentence) override {
    broken.push_back(sentence);
  }

  // The times at which `input` reached `server`.
  template <class In>
  std::vector<Time> timesOf(ServerId server) const {
    std::vector<Time> times;
    for (const Stepped& step : steps) {
      if (step.after.id == server && std::holds_alternative<In>(step.input)) {
        times.push_back(step.time);
      }
    }
    return times;
  }
  template <class Which>
  std::vector<Which> factsOf() const {
    std::vector<Which> found;
    for (const ClientFact& each : clientFacts) {
      if (const Which* fact = std::get_if<Which>(&each.fact)) found.push_back(*fact);
    }
    return found;
  }
};

// Passes everything on, and keeps a server's answer to a command.
struct Answer final : trace::Observers<Answer> {
  Observer& other;
  Proposed proposed = NotLeader{};

  explicit Answer(Observer& observer) : other(observer) {}
  static void each(const Answer& answer, auto visit) { visit(answer.other); }
  void stepped(const trace::Step& step) override {
    if (step.effects.proposed) proposed = *step.effects.proposed;
    other.stepped(step);
  }
};

// Gives a command to `server`, and returns its answer.
inline Proposed propose(World& world, ServerId server, Command command, Observer& observer) {
  Answer answer(observer);
  world.give(server, Propose{.commands = {std::move(command)}}, answer);
  return answer.proposed;
}

}  // namespace raft::sim
