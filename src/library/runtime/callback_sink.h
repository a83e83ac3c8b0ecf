// A SnapshotSink that passes its bytes to a function.
#pragma once
#include <functional>
#include <string_view>
#include <utility>

#include "machine/state_machine.h"

namespace raft::runtime {

class CallbackSink final : public SnapshotSink {
 public:
  explicit CallbackSink(std::function<void(std::string_view)> callback)
      : callback_(std::move(callback)) {}
  void write(std::string_view bytes) override { callback_(bytes); }

 private:
  std::function<void(std::string_view)> callback_;
};

}  // namespace raft::runtime
