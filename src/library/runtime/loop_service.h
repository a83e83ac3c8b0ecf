// A service with its own sockets on a member's event loop, so that its calls to the member cross no
// thread. The Redis server is one. The installed runtime does not offer this.
#pragma once
#include "node/service_settings.h"
#include "runtime/asio_fwd.h"
#include "runtime/certificates.h"
#include "runtime/heap_trimmer.h"
#include "runtime/member.h"

namespace raft::runtime {

// The problem of a member that has not finished its start.
constexpr const char* loadingSentence = "This member is loading its data.";

// A service must outlive the member's stop().
class LoopService {
 public:
  // Returns the member's machine, which may be stale, or null while a worker uses it. Call it only
  // on the loop.
  using GetMachine = std::function<const machine::Machine*()>;
  // Returns about the time that a command would get now. Call it only on the loop.
  using GetTime = std::function<Duration()>;

  // A service has its process to itself, so it may change the settings of malloc.
  LoopService() { useOneArena(); }
  virtual ~LoopService() = default;
  // Runs within Member::open(), before the folder is touched. The service may later call the member
  // from its handlers.
  virtual Result<> attach(asio::io_context& loop, Member& member, GetMachine getMachine,
                          GetTime getTime) = 0;
  // Runs next, and may take long. From here until the member has loaded its data, the service's
  // handlers may run on another thread. GetMachine then returns null, and calls wait.
  virtual Result<> prepareFolder() const = 0;
  // Adds the settings that raft::Options lacks.
  virtual void adjust(node::ServiceSettings& settings) = 0;
  // Runs when Member::status() has another leader, or none.
  virtual void onLeaderChanged() = 0;
  // Runs in each turn after Member::stop(). The member takes calls until it returns true.
  virtual bool prepareStop() = 0;
  // Runs once after attach(), when all calls have ended or the start has failed. The service must
  // release everything that uses the loop. No handler runs afterwards.
  virtual void detach() = 0;

  // Those of its own ports, for the member's alarms. After attach(), only the loop uses them.
  Validities certificates;
  // Set it on the loop, and the member returns the free memory to the system.
  bool hasFreedMemory = false;
};

// As Member::open().
Result<std::shared_ptr<Member>> openWithService(const Options& options,
                                                const Member::MakeMachine& make,
                                                LoopService* service);

}  // namespace raft::runtime
