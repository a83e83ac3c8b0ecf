#include "lab/file.h"

#include "raft/assert.h"
#include "raft/fields.h"

namespace raft::lab {
namespace {

using Event = scenario::YamlTree::Event;

// The next event: what, line, column, text, tag, and whether it has an anchor.
Event eventOf(Arguments& its) {
  const std::string_view what = its.text();
  Event out{};
  while (nameOf(out.kind) != what) {  // lab/ui/events.ts sends the names of the kinds
    out.kind = Event::Kind(std::uint8_t(out.kind) + 1);
    RAFT_ASSERT(std::uint8_t(out.kind) < enumeratorCount<Event::Kind>, "the event is known");
  }
  out.at.line = static_cast<std::uint32_t>(its.number());
  out.at.column = static_cast<std::uint32_t>(its.number());
  out.text = its.text();
  out.tag = its.text();
  out.isAnchored = its.text() == "true";
  return out;
}

}  // namespace

File fileOf(Arguments file) {
  File out{.path = std::string(file.text()), .text = std::string(file.text())};
  while (file.hasNext()) out.tree.take(eventOf(file));
  return out;
}

}  // namespace raft::lab
