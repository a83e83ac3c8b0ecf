// Tells a program what its member does, through the functions and the listener of its Options.
#pragma once
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "node/event.h"
#include "node/status.h"
#include "runtime/options.h"

namespace raft::runtime {

// No exception leaves these functions, so none interrupts a step of the node.
class Observers {
 public:
  // If an observer throws, `onException` runs in the catch block.
  Observers(const Options& options, std::function<void()> onException)
      : log_(options.log),
        onEvent_(options.onEvent),
        onLeadership_(options.onLeadership),
        listener_(options.listener),
        onException_(std::move(onException)) {}

  bool hasListener() const { return listener_ != nullptr; }

  void tellListener(const auto& tell) {
    if (listener_) guarded([&] { tell(*listener_); });
  }

  void report(const node::Event& event) {
    if (log_) guarded([&] { log_(node::sentenceOf(event)); });
    if (onEvent_) guarded([&] { onEvent_(event); });
  }

  // Tells how the lead has changed since the last status.
  void reportLeadership(RoleName role, Term term) {
    const bool leads = role == RoleName::Leader;
    if (!onLeadership_ || (leads ? told_.leads && told_.term == term : !told_.leads)) return;
    if (told_.leads) tellLeadership({.leads = false, .term = told_.term});
    if (leads) tellLeadership({.leads = true, .term = term});
  }

 private:
  void tellLeadership(Leadership change) {
    told_ = change;
    guarded([&] { onLeadership_(change); });
  }

  void guarded(const auto& call) {
    try {
      call();
    } catch (...) {
      onException_();
    }
  }

  const std::function<void(const std::string&)> log_;
  const std::function<void(const node::Event&)> onEvent_;
  const std::function<void(Leadership)> onLeadership_;
  const std::shared_ptr<StepListener> listener_;
  const std::function<void()> onException_;
  Leadership told_ = {};
};

}  // namespace raft::runtime
