// What a program's own subclass of Member answers to the calls that it does not know.
#include <utility>

#include "runtime/loop_service.h"
#include "runtime/member.h"

namespace raft::runtime {

Result<std::shared_ptr<Member>> Member::open(const Options& options, const MakeMachine& make) {
  return openWithService(options, make, nullptr);
}

void Member::snapshot(Callback<Index> done, TimeLimit) {
  if (done)
    std::exchange(done,
                  nullptr)(notDone("This kind of member does not support snapshots on request."));
}

void Member::backup(const std::string&, Callback<> done, TimeLimit) {
  if (done) std::exchange(done, nullptr)(notDone("This kind of member does not support backups."));
}

void Member::setTime(Callback<> done, TimeLimit) {
  if (done)
    std::exchange(done, nullptr)(notDone("This kind of member does not support setting the time."));
}

void Member::reloadTls(Callback<> done, TimeLimit) {
  if (done)
    std::exchange(done,
                  nullptr)(notDone("This kind of member does not support reloading its files."));
}

void Member::promote(ServerId, Callback<> done, TimeLimit) {
  if (done) std::exchange(done, nullptr)(notDone("This kind of member does not support standbys."));
}

}  // namespace raft::runtime
