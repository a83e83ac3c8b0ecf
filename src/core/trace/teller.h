// Tells the facts of one step in sentences. Internal to the story.
//
// One sentence can name several servers that do the same, or several to which a server does the
// same. The caller chooses these servers.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "trace/fact.h"
#include "trace/phrase.h"

namespace raft::trace {

template <class W>
const W* find(const std::vector<Fact>& group) {
  for (const Fact& fact : group) {
    if (const W* what = fact.as<W>()) return what;
  }
  return nullptr;
}

// Whether the server had changed something that was not yet on its disk. The reason of its restart
// (Started) then does not fit, because that says that everything was.
inline bool isUnsaved(const Crashed& crash) {
  return crash.writing || crash.durableIndex < crash.lastIndex;
}

struct LogEnd {  // the last entry of a log
  Index index = 0;
  Term term = 0;
  bool operator==(const LogEnd&) const = default;
};

struct Teller {
  const std::vector<Fact>* group;  // the facts of one step or action, in order, not empty
  const Names* names;
  std::uint32_t servers;  // in the cluster
  bool waitsForDisk;      // an acknowledgement or a request for votes leaves later
  // The end of the server's log at its latest crash, if a write was unfinished then.
  std::optional<LogEnd> unsaved = {};
  // The end of the server's log, if that has entries of an old term after all those of its leader.
  std::optional<LogEnd> surplus = {};

  // Whole sentences, or an empty text if the story does not need them. `who` are the acting
  // servers; the text is also empty if one sentence cannot name all of them. `whom` is listed(), or
  // more.
  std::string tell(const ServerSet& who, const ServerSet& whom) const;
  // The object of the sentence, if the sentence could name several servers there.
  ServerSet listed() const;
};

// One sentence for directions of links that are all cut, or that all work again.
std::string linksText(const std::vector<LinkChanged>& links, const Names& names);

using Notions = std::uint32_t;  // a bit for each notion that has been explained

// An explanation of each new notion in the group: "(A term is …)". Adds them to `known`.
std::vector<std::string> explanationsOf(const std::vector<Fact>& group, Notions& known);

}  // namespace raft::trace
