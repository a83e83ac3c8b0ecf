#include "grade/story.h"

#include "page/html.h"
#include "trace/notation.h"

namespace raft::grade {

std::vector<Told> lastEvents(const Record& record, std::size_t count) {
  std::vector<Told> all;
  for (const Event& event : record.events) {
    const Step* step = std::get_if<Step>(&event.what);
    if (!step || step->answer.lines.empty()) continue;
    all.push_back({event.time, "n" + trace::text(step->server.value) + " acts."});
  }
  if (all.size() > count) all.erase(all.begin(), all.end() - static_cast<std::ptrdiff_t>(count));
  return all;
}

std::string transcriptOf(const Record& record) {
  std::string out;
  for (const Event& event : record.events) {
    if (const Step* step = std::get_if<Step>(&event.what)) out += step->asked + step->answer.text;
  }
  return out;
}

std::string pageOf(const Record& record, std::string_view title, std::string_view /*scenario*/) {
  return "<!doctype html>\n<meta charset=\"utf-8\">\n<title>" + page::asMarkup(title) +
         "</title>\n<pre>" + page::asMarkup(transcriptOf(record)) + "</pre>\n";
}

}  // namespace raft::grade
