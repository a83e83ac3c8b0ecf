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
    std::exchange(done, nullptr)(notDone("This kind of member saves no snapshot on request."));
}

void Member::backup(const std::string&, Callback<> done, TimeLimit) {
  if (done) std::exchange(done, nullptr)(notDone("This kind of member writes no backup."));
}

void Member::setTime(Callback<> done, TimeLimit) {
  if (done) std::exchange(done, nullptr)(notDone("This kind of member sets no time."));
}

void Member::reloadTls(Callback<> done, TimeLimit) {
  if (done) std::exchange(done, nullptr)(notDone("This kind of member reads no files again."));
}

}  // namespace raft::runtime
