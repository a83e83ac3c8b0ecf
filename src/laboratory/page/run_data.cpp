#include "page/run_data.h"

#include "text/text.h"

namespace raft::page {
namespace {

const char* markName(RunData::Mark mark) {
  switch (mark) {
    case RunData::Mark::Election: return "election";
    case RunData::Mark::Leader: return "leader";
    case RunData::Mark::Commit: return "commit";
    case RunData::Mark::Cut: return "cut";
    case RunData::Mark::Heal: return "heal";
    case RunData::Mark::Crash: return "crash";
    case RunData::Mark::Restart: return "restart";
    case RunData::Mark::Violation: break;
  }
  return "violation";
}

Json itemJson(std::pair<Duration, Duration> range) {
  return {range.first.count(), range.second.count()};
}

Json itemJson(std::pair<std::size_t, RunData::Mark> mark) {
  return {mark.first, markName(mark.second)};
}

Json itemJson(RunData::Note note) { return {note.place, note.rank}; }

// Adds a member to an object that is open. These lists are long, so they get no tree of values.
template <class Item>
void appendList(std::string& json, std::string_view name, const std::vector<Item>& items);

void appendItem(std::string& json, const std::string& words) {
  text::appendJsonString(json, words);
}

void appendItem(std::string& json, std::uint64_t number) { json += std::to_string(number); }

void appendItem(std::string& json, const RunData::Sentence& sentence) {
  appendItem(json.append(R"({"text":)"), sentence.text);
  appendList(json, "steps", sentence.steps);
  if (!sentence.explanations.empty()) appendList(json, "explanations", sentence.explanations);
  if (!sentence.printed.empty()) appendList(json, "printed", sentence.printed);
  json.append(sentence.alarm ? R"(,"alarm":true})" : "}");
}

void appendItem(std::string& json, const RunData::Change& change) {
  json.append("[").append(std::to_string(change.place)).append(",");
  json.append(std::to_string(change.server.value)).append(",").append(change.patch).append("]");
}

void appendItem(std::string& json, const RunData::Flight& flight) {
  json.append("[").append(std::to_string(flight.sent)).append(",");
  json.append(flight.end ? std::to_string(*flight.end) : "null");
  json.append(!flight.end ? R"(,"underWay")" : flight.isLost ? R"(,"lost")" : R"(,"arrives")");
  if (flight.due) json.append(",").append(std::to_string(flight.due->count()));
  json.append("]");
}

template <class Item>
void appendList(std::string& json, std::string_view name, const std::vector<Item>& items) {
  json.append(",\"").append(name).append("\":[");
  for (const Item& item : items) {
    if (&item != items.data()) json += ',';
    appendItem(json, item);
  }
  json += ']';
}

template <class Item>
Json listJson(std::vector<Item> items) {
  Json list = Json::array();
  for (Item& item : items) list.push_back(itemJson(std::move(item)));
  return list;
}

Json foreignJson(const RunData::Foreign& foreign) {
  Json out = {{"told", foreign.told}};
  if (foreign.indexes) out["indexes"] = *foreign.indexes;
  return out;
}

}  // namespace

RunData::Change::Change(std::size_t atPlace, ServerId ofServer, const Json& ofPatch)
    : place(atPlace), server(ofServer), patch(compactJson(ofPatch)) {}

std::string compactJson(const Json& value) {
  return value.dump(-1, ' ', false, Json::error_handler_t::replace);
}

std::string runJson(RunData run) {
  Json out = {{"title", run.title},
              {"about", run.about},
              {"path", run.path},
              {"seed", std::to_string(run.seed)},  // JavaScript's numbers have 53 bits
              {"end", run.end.count()},
              {"digest", run.digest},
              {"servers", run.servers},
              {"electionTimeouts", listJson(std::move(run.electionTimeouts))},
              {"scenario", run.scenario},
              {"properties", std::move(run.properties)},
              {"marks", listJson(std::move(run.marks))},
              {"notes", listJson(std::move(run.notes))},
              {"delays", std::move(run.delays)},
              {"events", std::move(run.events)},
              {"steps", std::move(run.steps)},
              {"impossible", std::move(run.impossible)},
              {"failures", std::move(run.failures)},
              {"earlier", std::move(run.earlier)},
              {"texts", std::move(run.texts)},
              {"answers", std::move(run.answers)}};
  if (!run.task.is_null()) out["task"] = std::move(run.task);
  if (run.foreign) out["foreign"] = foreignJson(*run.foreign);
  std::string json = compactJson(out);
  json.pop_back();  // the closing brace
  json.reserve(json.size() + (2 * run.facts.size()));
  appendList(json, "deeds", run.deeds);
  appendList(json, "sentences", run.sentences);
  appendList(json, "changes", run.changes);
  appendList(json, "flights", run.flights);
  json.append(",\"facts\":[").append(run.facts).append("]}");
  return json;
}

}  // namespace raft::page
