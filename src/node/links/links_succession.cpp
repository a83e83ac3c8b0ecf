// Carries the packets by which a recovered cluster retires the old one (members/succession.h).
#include "node/links/links.h"
#include "node/words.h"

namespace raft::node {

// A member reads nothing after the Hello of another cluster. So the notice precedes the answer to a
// dialler, and takes a connection of its own to a member that was dialled.
void Links::retireSenderOf(const Hello& hello, Link& link) {
  const std::optional<RetireNotice> notice = succession_.noticeFor(hello, link.dialledAddress);
  if (!notice) return;
  if (link.dialledAddress.empty()) return append(link, *notice);
  open(link.dialledAddress, Handshake::Role::Prober);
  Link& courier = links_.at(lastId_);
  courier.handshake.refuse();
  courier.out.clear();
  append(courier, *notice);
}

bool Links::mustObey(const RetireNotice& notice, Link& link) {
  if (!isPrintableAddress(notice.successor) || !ServerSet::canHold(notice.survivor)) return false;
  const auto refuse = [&](const std::string& why) {
    reportOnce(event::PeerRefused{notice.successor,
                                  words("it would retire this cluster, but ", why,
                                        ". If it has replaced this cluster, stop this member")});
    return false;
  };
  if (!link.handshake.isPeer()) {
    if (link.dialledAddress.empty()) link.handshake.refuse();  // a stranger gets one guess
    if (!succession_.namesOwnCluster(notice)) return false;
    if (!succession_.provesPassword(notice)) return refuse("has another password");
  }
  if (!succession_.isFromCopy(notice, answering() | ServerSet{roster_.self.id})) return true;
  return refuse(words("was recovered from a copy of member ", notice.survivor));
}

}  // namespace raft::node
