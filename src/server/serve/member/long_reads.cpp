#include "serve/member/long_reads.h"

#include <memory>
#include <new>
#include <utility>

#include "serve/member/client.h"

namespace raft::serve {

struct LongReads::Job {
  std::optional<redis::Store> store = {};
  redis::Millis clock = 0;
  std::uint64_t seed = 0;
  MachineVersion version = 1;
  Result<Answer> answer = {};

  // Runs on the thread, which also frees the copy.
  void run(std::string_view request) {
    try {
      if (store) answer = store->read(request, clock, seed, version);
    } catch (const std::bad_alloc&) {
      answer = notDone(Error::Code::Exception, "This member has no memory for the reply.");
    }
    store.reset();
  }
};

LongReads::LongReads(Host& host, runtime::Member& member,
                     std::function<redis::Millis()> clusterTime, Random& random)
    : host_(host), member_(member), clusterTime_(std::move(clusterTime)), random_(random) {}

void LongReads::add(Read read) {
  reads_.push_back(std::move(read));
  beginNext();
}

// A stopped member runs each callback at once. That must not recurse, since many reads may wait.
void LongReads::beginNext() {
  if (std::exchange(isBeginning_, true)) return;
  while (!reads_.empty() && !std::exchange(isRunning_, true)) {
    reads_.front().isWanted() ? begin() : finish(notDone("The client has left."));
  }
  isBeginning_ = false;
}

// The member's read makes it linearizable: it takes effect at the moment of the copy.
void LongReads::begin() {
  const auto job = std::make_shared<Job>();
  const auto copy = [this, job](const machine::Machine& machine) {
    *job = {storeOf(machine), clusterTime_(), random_.next(), machine.version};
  };
  const auto copied = [this, job](const Result<>& result) {
    if (!result) return finish(std::unexpected(result.error()));
    const auto work = [job, request = std::string_view(reads_.front().request)] {
      job->run(request);
    };
    host_.run(work, [this, job] { finish(std::move(job->answer)); });
  };
  member_.read(copy, copied, {});
}

void LongReads::finish(Result<Answer> answer) {
  Read read = std::move(reads_.front());
  reads_.pop_front();
  isRunning_ = false;
  read.done(std::move(answer), std::move(read.request));
  beginNext();
}

}  // namespace raft::serve
