#include "page/witness_test_support.h"

#include <fstream>
#include <iterator>

#include "page/recording.h"
#include "raft/assert.h"
#include "scenario/run/run.h"
#include "scenario/yaml.h"

namespace raft::page {

namespace {

// Tells a recording what it is told, and looks at the servers itself.
class Witness : public trace::FactSink {
 public:
  Witness(const scenario::Run& run, const std::function<bool(std::size_t)>& wanted)
      : run_(run), wanted_(wanted), recording_(run) {}

  void told(const trace::Fact& fact) override {
    // These two empty or fill a state machine first, and are told afterwards. Everything else that
    // a state machine does belongs to the fact before.
    if (!fact.is<trace::Crashed>() && !fact.is<trace::Started>()) noteMachines();
    recording_.told(fact);
    const std::size_t place = recording_.facts() - 1;
    if (wanted_(place)) states_[place] = servers();
  }
  void advanced() {
    noteMachines();
    recording_.advanced();
  }
  Witnessed finish() {
    Witnessed out = {.text = recording_.finish("a path", "a text"), .facts = recording_.facts()};
    out.states = std::move(states_);
    return out;
  }

 private:
  void noteMachines() {
    const std::size_t count = recording_.facts();
    if (count == 0 || !states_.contains(count - 1)) return;
    Json& servers = states_[count - 1];
    for (ServerId id = 1; id.value <= run_.world().size(); id = id + 1) {
      servers[id.value - 1]["machine"] = machineOf(id);
    }
  }
  Json machineOf(ServerId id) const {
    Json out = Json::object();
    const kv::Machine& store = *scenario::storeOf(run_.world(), id);
    store.values().each([&](const Command& key, const Command& value) {
      out[trace::commandText(key, 200)] = trace::commandText(value, 200);
    });
    return out;
  }
  Json servers() const {
    Json out = Json::array();
    for (ServerId id = 1; id.value <= run_.world().size(); id = id + 1) {
      Json state = stateOf(run_.world(), id, run_.names());
      const Log& log = run_.world().server(id).log;
      state["log"] = Json::object();
      for (Index i = log.baseIndex() + 1; i <= log.lastIndex(); ++i) {
        state["log"][trace::text(i.value)] = entryOf(log[i], run_.names());
      }
      state["machine"] = machineOf(id);
      out.push_back(std::move(state));
    }
    return out;
  }

  const scenario::Run& run_;
  const std::function<bool(std::size_t)>& wanted_;
  Recording recording_;
  std::map<std::size_t, Json> states_ = {};
};

}  // namespace

Witnessed witness(const scenario::Scenario& scenario, std::optional<std::uint64_t> seed,
                  const std::function<bool(std::size_t)>& wanted) {
  scenario::Run run(scenario, {.seed = seed});
  Witness witness(run, wanted);
  trace::Narrator narrator(witness, run.names());
  while (!run.done()) {
    run.advance(&narrator);
    witness.advanced();
  }
  return witness.finish();
}

scenario::Scenario scenarioIn(const std::filesystem::path& file) {
  std::ifstream in(file, std::ios::binary);
  return scenarioOf({std::istreambuf_iterator<char>(in), std::istreambuf_iterator<char>()});
}

scenario::Scenario scenarioOf(const std::string& text) {
  scenario::Read read = scenario::readYaml(text);
  RAFT_ASSERT(read.scenario.has_value(), "the scenario of a test has no mistake");
  return std::move(*read.scenario);
}

}  // namespace raft::page
