// The linearizability checker, with a built-in model and with one of the user's.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <raftlab/linear/client_history.h>
#include <raftlab/linear/linearizability.h>
#include <raftlab/linear/objects.h>

#include "expect.h"

namespace {

using namespace raft::linear;

void store() {
  ClientHistory history(ObjectKind::KeyValue);
  history.responded(history.called(0, Function::Write, "x", "1"));
  history.appended(history.called(1, Function::Append, "x", "2"), std::string_view("12"));
  history.responded(history.calledCompareAndSet(0, "x", "1", "3"), Outcome::Mismatch);
  history.responded(history.called(2, Function::Delete, "x"), Outcome::NotDone);
  history.read(history.called(1, Function::Read, "x"), "12");
  const Judgement good = judge(history);
  EXPECT(good.verdict == Verdict::Linearizable && good.gaveUp == GaveUp::No && good.why.empty());
  const OperationId stale = history.called(1, Function::Read, "x");
  history.read(stale, std::nullopt);
  const Judgement bad = judge(history, Limits{.bytes = 1 << 24, .stop = [] { return false; }});
  EXPECT(bad.verdict == Verdict::NotLinearizable && bad.culprit == stale && !bad.why.empty());
  EXPECT(!bad.order.empty() && bad.keysWithout.size() == 1);
  const Operation& operation = history.operations().at(stale);
  EXPECT(operation.process == 1 && operation.function == Function::Read && operation.result == nil);
  EXPECT(!nameOf(operation, history.values()).empty() && nameOf(Function::Read) != nullptr);
  EXPECT(history.kind() == ObjectKind::KeyValue);
}

void otherObjects() {
  ClientHistory log(ObjectKind::Log);
  log.appended(log.called(0, Function::Append, {}, "a"), std::uint64_t{1});
  log.appended(log.called(0, Function::Append, {}, "b"), std::uint64_t{2});
  EXPECT(judge(log).verdict == Verdict::Linearizable);
  ClientHistory queue(ObjectKind::Queue);
  queue.responded(queue.called(0, Function::Enqueue, {}, "a"));
  queue.responded(queue.called(0, Function::Enqueue, {}, "b"));
  queue.read(queue.called(1, Function::Dequeue), "b");
  EXPECT(judge(queue).verdict == Verdict::NotLinearizable);
  ClientHistory mutex(ObjectKind::Mutex);
  mutex.responded(mutex.called(0, Function::Acquire));
  mutex.responded(mutex.called(0, Function::Release));
  mutex.responded(mutex.called(1, Function::Acquire));
  EXPECT(judge(mutex).verdict == Verdict::Linearizable);
}

// Operation n draws ticket n, so the only order is 0, 1, 2 …
class Tickets : public Model {
 public:
  StateId initial() override { return 0; }
  StateId step(StateId state, OperationId operation, bool /*responded*/) override {
    return state == operation ? state + 1 : noState;
  }
};

// The same with each optional function.
class TunedTickets : public Tickets {
 public:
  bool onlyReads(OperationId) const override { return false; }
  std::string tell(StateId state) const override { return std::to_string(state); }
  std::uint64_t bytes() const override { return 0; }
  bool begins(const std::vector<Known>&) override { return true; }
  bool placed(OperationId, StateId, StateId) override { return true; }
  void takenBack(OperationId, StateId, StateId) override {}
  bool harmless(StateId, OperationId) const override { return false; }
  StateId canonical(StateId state) const override { return state; }
};

void ownModel() {
  Tickets tickets;
  const Linearization found = linearize({{1, 3}, {.call = 0, .response = 2}}, tickets);
  EXPECT(found.verdict == Verdict::Linearizable && found.order == std::vector<OperationId>{0, 1});
  TunedTickets tuned;
  const std::vector<Interval> reversed{{2, 3, never}, {0, 1, never}};
  const Linearization none = linearize(reversed, tuned, Limits{});
  EXPECT(none.verdict == Verdict::NotLinearizable);
  const Explanation why = present(explain(reversed, tuned, none));
  EXPECT(why.culprit == 1 && why.order.empty() && why.exact);
}

}  // namespace

int main() {
  store();
  otherObjects();
  ownModel();
}
