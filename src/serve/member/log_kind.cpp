#include "serve/member/log_kind.h"

#include <array>
#include <utility>

#include "serve/member/log.h"

namespace raft::serve {

std::string_view kindOfSentence(std::string_view sentence) {
  using Row = std::pair<std::string_view, std::string_view>;
  constexpr auto kinds = std::to_array<Row>({
      {memberSentence, "start"},
      {httpSentence, "start"},
      {listeningSentence, "start"},
      {stoppingSentence, "stop"},
      {"This member has stopped", "stop"},
      {"Voters: ", "membership"},
      {"This member waits to be admitted", "membership"},
      {"Saved a snapshot", "snapshot"},
      {"Fetches the snapshot", "snapshot"},
      {"Loaded the leader's snapshot", "snapshot"},
      {"This member cannot write", "disk"},
      {"This member can write", "disk"},
      {"This member cannot save", "disk"},
      {"This member cannot store", "disk"},
      {"An old snapshot stays", "disk"},
      {"The connection to member ", "connection"},
      {"No member answers at ", "connection"},
      {"A connection from a stranger", "connection"},
      {"This member does not talk to ", "connection"},
      {"This member cannot accept ", "connection"},
  });
  for (const auto& [beginning, kind] : kinds) {
    if (sentence.starts_with(beginning)) return kind;
  }
  return "other";
}

}  // namespace raft::serve
