// Hands each packet of a peer to the part of the node that it is for.
#include <algorithm>
#include <utility>

#include "node/limits.h"
#include "node/running/running_node.h"
#include "raft/wire.h"

namespace raft::node {

namespace {

// Only the leader itself may raise the version, or name a time.
bool mayBeForwarded(std::string_view payload) {
  if (payload.size() > maxPayloadBytes) return false;
  const std::optional<machine::Payload> read = wire::valueOf<machine::Payload>(payload);
  return read && !std::holds_alternative<machine::RaiseVersion>(*read) &&
         !std::holds_alternative<machine::SetTime>(*read) &&
         !std::holds_alternative<machine::AdvanceTime>(*read);
}

}  // namespace

void RunningNode::received(LinkId link, std::string_view bytes) {
  if (!isActive()) return;
  elections_.liveness.update();
  links_.receive(link, bytes, [this](LinkId on, ServerId from, const Packet& packet) {
    return handlePacket(on, from, packet);
  });
  if (const std::optional<ServerId> peer = links_.largeFrameFrom(link)) {
    elections_.liveness.onLargeFrame(*peer);
    storage_.transfers.onLargeFrame(link);
  }
}

// Takes what a peer tells of its clock, disk, lease and status, and ignores other packets.
template <class Kind>
void RunningNode::handleReport([[maybe_unused]] LinkId link, [[maybe_unused]] ServerId from,
                               const Kind& it) {
  if constexpr (std::same_as<Kind, SyncReport>) {
    elections_.timing.onReport(from, it);
  } else if constexpr (std::same_as<Kind, ClockReport>) {
    if (const auto roundTrip = clock_.onReport(from, it))
      elections_.timing.onRoundTrip(from, *roundTrip);
  } else if constexpr (std::same_as<Kind, DiskReport> || std::same_as<Kind, RoomReport>) {
    storage_.space.onReport(from, it);
  } else if constexpr (std::same_as<Kind, StatusReport> || std::same_as<Kind, ProblemReport>) {
    reporter_.onPeerReport(link, from, it);
    if constexpr (std::same_as<Kind, StatusReport>)
      elections_.handover.onApplied(from, it.own.lastApplied);
  } else if constexpr (requires { elections_.handover.receive(link, from, it); }) {
    elections_.handover.receive(link, from, it);
  } else if constexpr (requires { age_.receive(link, from, it); }) {
    age_.receive(link, from, it);
  } else if constexpr (requires { elections_.lease.receive(from, it); }) {
    elections_.lease.receive(from, it);
  } else if constexpr (std::same_as<Kind, HealthReport>) {
    health_.onReport(link, from, it);
  }
}

bool RunningNode::handlePacket(LinkId link, ServerId from, const Packet& packet) {
  if (!isActive()) return true;
  if (server_.id == ServerId{0}) saveRosterIfChanged();  // an earlier packet may have admitted it
  const auto handle = [&]<class Kind>(const Kind& it) {
    guard_.receive(from, it);
    handleReport(link, from, it);
    if constexpr (std::same_as<Kind, Rpc>) {
      return handleRpc(link, from, it);
    } else if constexpr (std::same_as<Kind, CommitNotice>) {
      onCommitNotice(from, it);
    } else if constexpr (std::same_as<Kind, NoticeRequest>) {
      announcer_.onClientsAt(from);
    } else if constexpr (std::same_as<Kind, ProposeRequest>) {
      announcer_.onClientsAt(from);
      return mayBeForwarded(it.payload) &&
             (!inbox_.leads(it.term) || inbox_.enqueue(from, it.payload));
    } else if constexpr (std::same_as<Kind, ReadIndexRequest>) {
      announcer_.onClientsAt(from);
      if (inbox_.leads(it.term)) inbox_.requestReadIndex(from, link, it.requestId);
    } else if constexpr (std::same_as<Kind, TransferRequest>) {
      if (inbox_.leads(it.term)) inbox_.transferLeadership(it.to, Handover::Initiator::Operator);
    } else if constexpr (std::same_as<Kind, SetTimeRequest>) {
      if (inbox_.leads(it.term)) inbox_.setTime(it.requestId);
    } else if constexpr (std::same_as<Kind, PromoteRequest>) {
      if (inbox_.leads(it.term)) requestPromotion(it.learner);
    } else if constexpr (std::same_as<Kind, SnapshotRequest>) {
      if (inbox_.leads(it.term)) storage_.onSnapshotRequest(from, it.index);
    } else if constexpr (std::same_as<Kind, ReadIndexResponse>) {
      calls_.reads.onResponse(it.requestId, std::max(it.index, guard_.history.lowestReadIndex()));
    } else if constexpr (std::same_as<Kind, BlockRequest>) {
      if (storage_.serveBlock(link, it, detector_.hasDiverged())) detector_.onSnapshotSent();
    } else if constexpr (std::same_as<Kind, BlockResponse>) {
      storage_.transfers.receive(link, it);
    } else if constexpr (std::same_as<Kind, Digest> || std::same_as<Kind, ReplyHash> ||
                         std::same_as<Kind, UnconfirmedDigest>) {
      detector_.receive(from, it);
    } else if constexpr (std::same_as<Kind, MemberDetails>) {
      return reporter_.onPeerDetails(from, it);
    }
    return true;
  };
  return std::visit(handle, packet);
}

bool RunningNode::handleRpc(LinkId link, ServerId from, const Rpc& rpc) {
  Decoded<Envelope> envelope = decodeEnvelope(rpc.envelope);
  if (!envelope || envelope->from != from) return false;
  if (!guard_.admits(*envelope) || !elections_.mayReceive(*envelope)) return true;
  if (const auto* install = std::get_if<InstallSnapshot::Request>(&envelope->message)) {
    if (install->offset != 0 || !install->done || !install->data.bytes().empty()) return false;
    if (storage_.mustFetch(*install)) {
      if (storage_.transfers.awaitsSave())
        elections_.liveness.onLargeFrame(from);  // as a block would
      storage_.transfers.fetch(link, *envelope);
      return true;
    }
  }
  if (const auto* response = std::get_if<AppendEntries::Response>(&envelope->message))
    links_.onAppendResponse(from, *response);
  elections_.deliver(std::move(*envelope));
  guard_.closeIfContradicted(effects_);
  return true;
}

// The leader has no use for the answer.
void RunningNode::onCommitNotice(ServerId from, const CommitNotice& notice) {
  if (server_.id == ServerId{0}) return;
  const Input heartbeat = Envelope{from, server_.id, notice.asHeartbeatOf(from)};
  server_.step(host_.now(), heartbeat, effects_);
  host_.stepped(heartbeat, effects_, server_);
  effects_.send.clear();
  dispatchEffects();
  guard_.closeIfContradicted(effects_);
}

}  // namespace raft::node
