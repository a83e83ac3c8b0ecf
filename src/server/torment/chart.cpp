#include "torment/chart.h"

#include <algorithm>
#include <format>

#include "text/text.h"
#include "torment/chart_picture.h"

namespace raft::torment {
namespace {

// The colours are those of the lab (page/ui/drawing/frame.css). The two latencies also differ in
// width.
constexpr std::string_view chartPageHead = R"(<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<style>
:root {
  color-scheme: light dark;
  --page: #F4F5F7; --panel: #FFFFFF; --line: #E1E5EA; --edge: #7B8694;
  --ink: #14181F; --ink2: #525C69; --alarm: #B93A00; --alarm-line: #D55E00;
  --good: #00703A; --blue: #005BB0; --pink: #B01E78;
}
@media (prefers-color-scheme: dark) {
  :root {
    --page: #0D1014; --panel: #151A20; --line: #262E38; --edge: #8390A0;
    --ink: #EDF1F5; --ink2: #AEB9C6; --alarm: #FF9460; --alarm-line: #FF7A3D;
    --good: #4FD68C; --blue: #6FB1FF; --pink: #FF94CF;
  }
}
* { box-sizing: border-box; margin: 0 }
body { background: var(--page); color: var(--ink); font: 14px/1.5 system-ui, sans-serif;
  font-feature-settings: "tnum"; overflow-wrap: break-word }
main { max-width: 1100px; margin: auto; padding: 16px }
h1 { font-size: 26px } h2 { font-size: 18px; margin-bottom: 4px }
code { font-family: ui-monospace, "DejaVu Sans Mono", monospace; color: var(--ink2) }
section, figure { margin-top: 16px; padding: 16px; background: var(--panel);
  border: 1px solid var(--line); border-radius: 8px }
section p { white-space: pre-wrap }
ul { margin-top: 8px; padding-left: 20px } ul, figcaption { color: var(--ink2) }
.passed h2 { color: var(--good) } .failed h2 { color: var(--alarm) }
table { width: 100%; border-collapse: collapse }
th, td { padding: 2px 16px 2px 0; text-align: left; vertical-align: top }
td { border-top: 1px solid var(--line) } td:last-child { width: 100%; overflow-wrap: anywhere }
tr > :nth-child(-n+2) { text-align: right } tr > :not(:last-child) { white-space: nowrap }
@media (max-width: 600px) { tr > :nth-child(3):not(:last-child) { display: none } }
.wide { overflow-x: auto } svg { display: block; min-width: 760px }
text { font-size: 12px; fill: var(--ink2) }
text.title { font-size: 14px; font-weight: 600; fill: var(--ink) }
path { fill: none; stroke-linejoin: round; pointer-events: none }
.grid { stroke: var(--line) } .frame { stroke: var(--edge) }
.rate, .median { stroke: var(--blue); stroke-width: 1.8 } .high { stroke: var(--pink) }
.fault { fill: var(--ink2) } .outage, .shade { fill: var(--alarm-line) } .shade { opacity: .16 }
</style>
)";

struct ChartOutcome {
  std::string_view word, sign, style;
};

ChartOutcome chartOutcomeOf(const Chart& chart) {
  if (!chart.isConclusive) return {"No verdict", "", "open"};
  if (chart.hasPassed) return {"Passed", "✓ ", "passed"};
  return {"Failed", "✗ ", "failed"};
}

std::string verdictSection(const Chart& chart) {
  std::string notes;
  for (const std::string& note : chart.notes) notes += "<li>" + chartText(note) + "</li>\n";
  const ChartOutcome outcome = chartOutcomeOf(chart);
  return std::format("<section class=\"{}\">\n<h2>{}{}</h2>\n<p>{}</p>\n{}</section>\n",
                     outcome.style, outcome.sign, outcome.word, chartText(chart.verdict),
                     notes.empty() ? "" : "<ul>\n" + notes + "</ul>\n");
}

std::string tableSection(const std::string& title, const std::vector<std::string>& columns,
                         const std::string& rows) {
  std::string out = "<section>\n<h2>" + title + "</h2>\n";
  if (rows.empty()) return out + "</section>\n";
  out += "<table>\n<tr>";
  for (const std::string& column : columns) out += "<th scope=\"col\">" + column + "</th>";
  return out + "</tr>\n" + rows + "</table>\n</section>\n";
}

std::string faultSection(const Chart& chart) {
  std::string rows;
  for (const Chart::Fault& fault : chart.faults) {
    rows += std::format("<tr><td>{}</td><td>{}</td><td>{}</td><td>{}</td></tr>\n",
                        chartMoment(fault.begin),
                        fault.end > fault.begin ? chartDuration(fault.end - fault.begin) : "",
                        chartText(fault.kind), chartText(fault.what));
  }
  return tableSection(text::counted(chart.faults.size(), "fault"),
                      {"at", "for", "kind", "what happened"}, rows);
}

// "kill and pause": the kinds of the faults that were in force during it, or just before.
std::string faultsAround(const Chart& chart, const Chart::Outage& outage) {
  constexpr std::chrono::milliseconds margin(200);
  std::vector<std::string> kinds;
  for (const Chart::Fault& fault : chart.faults) {
    const bool isNear = fault.begin <= outage.end && fault.end + margin >= outage.begin;
    if (isNear && std::ranges::count(kinds, fault.kind) == 0) kinds.push_back(fault.kind);
  }
  return kinds.empty() ? "none" : text::andList(kinds);
}

std::string outageSection(const Chart& chart) {
  constexpr std::size_t maxRows = 10;
  std::vector<Chart::Outage> longest = chart.outages;
  std::ranges::sort(longest, std::greater(), [](const auto& it) { return it.end - it.begin; });
  std::string title = text::counted(longest.size(), "time") + " without service";
  if (longest.size() > maxRows) title += std::format(": the {} longest", maxRows);
  longest.resize(std::min(longest.size(), maxRows));
  std::string rows;
  for (const Chart::Outage& outage : longest) {
    rows += std::format("<tr><td>{}</td><td>{}</td><td>{}</td></tr>\n", chartMoment(outage.begin),
                        chartDuration(outage.end - outage.begin),
                        chartText(faultsAround(chart, outage)));
  }
  return tableSection(title, {"at", "for", "faults at that time"}, rows);
}

}  // namespace

std::string htmlOf(const Chart& chart) {
  return std::format(
      "{0}<title>{1}: {2}</title>\n</head>\n<body>\n<main>\n<h1>A cluster under faults</h1>\n"
      "<p><code>{2}</code></p>\n{3}{4}{5}{6}</main>\n</body>\n</html>\n",
      chartPageHead, chartOutcomeOf(chart).word, chartText(chart.command), verdictSection(chart),
      figureOf(chart), outageSection(chart), faultSection(chart));
}

}  // namespace raft::torment
