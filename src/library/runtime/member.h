// A running member with a state machine of any type. Replica<M> wraps it and states the contracts.
#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "machine/machine.h"
#include "machine/request_id.h"
#include "node/result.h"
#include "node/status.h"
#include "runtime/options.h"

namespace raft {

// Receives the result of a call.
template <class T = void>
using Callback = std::function<void(Result<T>)>;

namespace runtime {

// The type-erased member behind a Replica. The event loop keeps it alive until it has stopped.
class Member {
 public:
  using MakeMachine = std::function<std::unique_ptr<machine::Machine>()>;
  using Reader = std::function<void(const machine::Machine&)>;

  static Result<std::shared_ptr<Member>> open(const Options& options, const MakeMachine& make);
  static Result<> restore(const Options& options, const std::string& path, const MakeMachine& make);
  static Result<> recover(const RecoverOptions& options, const std::string& folder,
                          const MakeMachine& make);
  virtual ~Member() = default;

  virtual void propose(std::string command, Callback<std::string> done, TimeLimit timeout) = 0;
  virtual void proposeOnce(RequestId id, std::string command, Callback<std::string> done,
                           TimeLimit timeout) = 0;
  // `done` gets a success if `reader` has run and returned.
  virtual void read(Reader reader, Callback<> done, TimeLimit timeout) = 0;
  virtual void readLocal(Reader reader, const ReadBounds& bounds, Callback<> done,
                         TimeLimit timeout) = 0;
  // As read(), but also at a member that serves no client because of another cluster.
  virtual void readForBackup(Reader reader, Callback<> done, TimeLimit timeout) = 0;
  virtual void add(std::string address, Callback<ServerId> done, TimeLimit timeout) = 0;
  virtual void remove(ServerId id, Callback<> done, TimeLimit timeout) = 0;
  virtual void promote(ServerId id, Callback<> done, TimeLimit timeout) = 0;
  virtual void transfer(std::optional<ServerId> to, Callback<ServerId> done, TimeLimit timeout) = 0;
  virtual Status status() const = 0;
  virtual void stop() = 0;
  // Whether the calling thread is one of this member's, which must not wait for it.
  virtual bool ownsThisThread() const = 0;

  virtual void snapshot(Callback<Index> done, TimeLimit timeout) = 0;
  virtual void backup(const std::string& path, Callback<> done, TimeLimit timeout) = 0;
  virtual void setTime(Callback<> done, TimeLimit timeout) = 0;
  virtual void reloadTls(Callback<> done, TimeLimit timeout) = 0;
  // Drops the last call that this thread has made, unless the loop has taken it. Returns true if it
  // did: that call never happens, and its callback never runs.
  virtual bool withdrawLastCall() = 0;
  // Replaces Options::password for later connections. Call it only on the loop's thread.
  virtual void setPassword(const std::string& password) = 0;
  // Ends the pending proposals and reads, except those with more time than Options::timeout. Call
  // it only on the event loop, after the start.
  virtual void expireCalls() = 0;
};

}  // namespace runtime
}  // namespace raft
