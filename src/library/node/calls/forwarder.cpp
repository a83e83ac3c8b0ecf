#include "node/calls/forwarder.h"

#include <utility>

#include "raft/wire.h"

namespace raft::node {

Route routeToLeader(const Server& server, const Links& links) {
  const std::optional<ServerId> leader = server.leader();
  if (!leader) return {};
  if (*leader == server.id) return {.term = server.currentTerm};
  const LinkId link = links.to(*leader);
  return link == 0 ? Route{} : Route{server.currentTerm, link};
}

bool Forwarder::updateRoute() {
  const Route before = std::exchange(route_, routeToLeader(server_, links_));
  return std::exchange(wasDropped_, false) || before.term != route_.term ||
         before.link != route_.link;
}

bool Forwarder::submit(const machine::Payload& payload) {
  if (!route_.exists()) return false;
  if (route_.link == 0) {
    wasDropped_ |= !inbox_.enqueueOwn(payload);
  } else {
    links_.send(route_.link, ProposeRequest{route_.term, wire::bytesOf(payload)});
  }
  return true;
}

bool Forwarder::requestTransfer(ServerId to) {
  if (inbox_.leads(route_.term)) inbox_.transferLeadership(to, Handover::Initiator::Operator);
  if (route_.link != 0) links_.send(route_.link, TransferRequest{route_.term, to});
  return route_.exists();
}

bool Forwarder::requestSetTime(std::uint64_t requestId) {
  if (inbox_.leads(route_.term)) inbox_.setTime(requestId);
  if (route_.link != 0) links_.send(route_.link, SetTimeRequest{route_.term, requestId});
  return route_.exists();
}

void Forwarder::requestPromotion(ServerId learner) {
  links_.send(route_.link, PromoteRequest{route_.term, learner});
}

void Forwarder::requestReadIndex(std::uint64_t requestId) {
  if (route_.link == 0) {
    inbox_.requestReadIndex(server_.id, 0, requestId);
  } else {
    links_.send(route_.link, ReadIndexRequest{route_.term, requestId});
  }
}

}  // namespace raft::node
