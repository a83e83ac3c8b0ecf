// Troubles that need an operator, although the member goes on.
#pragma once
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "node/host.h"
#include "node/status.h"

namespace raft::node {

class Alarms {
 public:
  explicit Alarms(Host& host) : host_(host) {}

  // Raises the alarm with that code, or updates its sentence. An empty sentence clears it. Only the
  // beginning and the end of an alarm are reported, so it may be set in every tick.
  void set(Error::Code code, std::string sentence) {
    const auto raised = std::ranges::find(alarms_, code, &Alarm::code);
    if (raised != alarms_.end() && !sentence.empty()) {
      raised->message = std::move(sentence);
    } else if (raised != alarms_.end()) {
      alarms_.erase(raised);
      host_.report(event::AlarmCleared{code});
    } else if (!sentence.empty()) {
      alarms_.push_back({code, sentence});
      host_.report(event::AlarmRaised{code, std::move(sentence)});
    }
  }

  // The oldest is first.
  const std::vector<Alarm>& all() const { return alarms_; }

 private:
  Host& host_;
  std::vector<Alarm> alarms_ = {};
};

}  // namespace raft::node
