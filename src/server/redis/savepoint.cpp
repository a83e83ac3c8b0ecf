#include "redis/savepoint.h"

namespace raft::redis {

Savepoint::Savepoint(Dataset& data, RequestState& request)
    : data_(data),
      request_(request),
      undo_(data.beginUndo(undoesByPatches(request.version))),
      random_(request.random),
      database_(request.database),
      observer_(request.observer),
      user_(request.user),
      auditCount_(request.audit.count) {
  request_.heldMessageBytes = 0;
  if (observer_ == nullptr) return;
  holder_.onKeyChanged = [this](std::string_view key) {
    if (!distinctKeys_.contains(key)) changedKeys_.emplace_back(*distinctKeys_.emplace(key).first);
  };
  holder_.onAllKeysChanged = [this] { haveAllKeysChanged_ = true; };
  holder_.onPublish = [this](std::string_view channel, std::string_view message) {
    messages_.push_back({std::string(channel), std::string(message), false});
  };
  holder_.onShardPublish = [this](std::string_view channel, std::string_view message) {
    messages_.push_back({std::string(channel), std::string(message), true});
  };
  holder_.onExpired = [this] { ++expiredKeys_; };
  holder_.onUsersChanged = [this](const acl::Users&) { haveUsersChanged_ = true; };
  holder_.changes = observer_->changes;
  if (holder_.wantsChanges()) earlierChanges_ = holder_.changes->changes.size();
  request_.observer = &holder_;
  data_.setObserver(&holder_);
}

void Savepoint::keep() {
  end();
  if (observer_ == nullptr) return;
  for (const std::string_view key : changedKeys_) observer_->onKeyChanged(key);
  for (std::uint64_t i = 0; i < expiredKeys_; ++i) observer_->onExpired();
  if (haveAllKeysChanged_) observer_->onAllKeysChanged();
  if (haveUsersChanged_) observer_->onUsersChanged(data_.users);
  for (const auto& [channel, text, isSharded] : messages_) {
    (isSharded ? observer_->onShardPublish : observer_->onPublish)(channel, text);
  }
}

void Savepoint::rollBack() {
  data_.undo(undo_);
  if (holder_.wantsChanges()) holder_.changes->changes.resize(earlierChanges_);
  request_.random = random_;
  request_.database = database_;
  request_.user = user_;
  request_.audit.undo(auditCount_);
  end();
}

void Savepoint::end() {
  for (Keyspace& keys : data_.databasesInUse()) request_.work += keys.endUndoLog();
  request_.observer = observer_;
  data_.setObserver(observer_);
}

}  // namespace raft::redis
