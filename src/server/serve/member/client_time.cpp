// The times of a client's connection: that of its requests, and that of its silence.
#include <utility>

#include "redis/commands/sentinel.h"
#include "serve/member/client.h"

namespace raft::serve {

// A blocking command may make several requests, and waits between them.
void ClientConnection::countRequest() {
  const auto since = std::exchange(submittedAt_, std::nullopt);
  if (!since) return;
  const auto time = std::chrono::ceil<Duration>(shared_.now() - *since);
  ++shared_.requests.count;
  shared_.requests.time += time;
  requestTime_ += time;
}

bool ClientConnection::isGuest() const {
  return connection_->hasOpened() && redis::isGuest(session_);
}

void ClientConnection::checkForIdleness(std::chrono::seconds timeout) {
  const bool isExcused = session_.isWaiting() || session_.canProcessInput() ||
                         pressure_ == Pressure::InputHeld || session_.subscriber.count() != 0 ||
                         unsentBytes() != 0;
  if (isExcused || isDropped() || (!hasLoggedIn_ && !isGuest())) return;
  if (++idleSeconds_ > timeout.count()) drop({});
}

}  // namespace raft::serve
