#include "explore/fingerprint.h"

#include <functional>
#include <set>

#include <gmock/gmock.h>

#include "explore/model.h"

namespace raft::explore::fingerprint_test {

// Changes one field after another, at any depth, and calls `changed` after each. It shares no code
// with the fingerprint.
struct Changer {
  std::function<void()> changed;

  template <class T>
  void set(T& value, std::type_identity_t<T> other) {
    value = std::move(other);
    changed();
  }
  void operator()(Server& server) {
    (*this)(static_cast<Figure2&>(server));
    (*this)(static_cast<Extensions&>(server));
  }
  void operator()(bool& flag) { set(flag, !flag); }
  void operator()(EntryType& type) { set(type, EntryType::Noop); }
  void operator()(Time& time) { set(time, time + Duration(1)); }
  void operator()(Duration& time) { set(time, time + Duration(1)); }
  void operator()(Command& command) { set(command, Command("x")); }
  void operator()(ServerSet& servers) { set(servers, servers | ServerSet{200}); }
  void operator()(Entries& entries) { set(entries, {Entry{1}}); }
  void operator()(Log& log) {
    set(log, Log(1, 0, {}));
    set(log, Log(1, 1, {}));
    for (const Entry& entry : {Entry{1}, Entry{2}, Entry::noop(2), Entry{2, Command("x")}}) {
      set(log, Log{entry});
    }
  }
  template <class... Each>
  void operator()(std::variant<Each...>& variant) {
    ((*this)(variant.template emplace<Each>()), ...);
  }
  template <class T>
  void operator()(T& value) {
    if constexpr (PlainStruct<T>) {
      withFields(value, [&](auto&... fields) { ((*this)(fields), ...); });
    } else if constexpr (requires { value.emplace_back(); }) {
      value.emplace_back();
      changed();
      (*this)(value.back());
    } else if constexpr (requires { *value; }) {
      set(value, std::remove_reference_t<decltype(*value)>{});
      if (value) (*this)(*value);
    } else {
      set(value, value + 1);
    }
  }
};

// Returns the number of changes.
template <class T>
std::size_t expectEachFieldCounts(T value) {
  std::set<std::uint64_t> seen = {fingerprintOf(value)};
  Changer{[&] {
    EXPECT_TRUE(seen.insert(fingerprintOf(value)).second) << "change " << seen.size();
  }}(value);
  return seen.size() - 1;
}

TEST(Fingerprint, EachFieldOfAHostAMessageAndAHistoryCounts) {
  EXPECT_GT(expectEachFieldCounts(startHost(1, {})), 200U);
  EXPECT_GT(expectEachFieldCounts(History()), 10U);
}

TEST(Fingerprint, KindsWithEqualFieldsDiffer) {
  EXPECT_NE(fingerprintOf(Message(RequestVote::Response{1})),
            fingerprintOf(Message(PreVote::Response{1})));
}

TEST(Fingerprint, EachPartOfAStateCounts) {
  Model model({}, {}, {});
  State state = model.initial();
  State timedOut;
  model.eachSuccessor(state, [&](const Model::Successor& next) { timedOut = next.state; });
  std::set<std::uint64_t> seen = {model.fingerprint(state)};
  Changer change{[&] { EXPECT_TRUE(seen.insert(model.fingerprint(state)).second); }};
  change.set(state.cluster.hosts, timedOut.cluster.hosts);
  change(state.cluster.history);
  change(state.cluster.used);
  change.set(state.network, {timedOut.network[0]});
  change.set(state.network, {timedOut.network[0], timedOut.network[0]});
  change.set(state.network, timedOut.network);
}

}  // namespace raft::explore::fingerprint_test
