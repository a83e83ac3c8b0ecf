// Whether this member belongs where its options point, and the votes of new members.
#include "node/limits.h"
#include "node/running_node.h"

namespace raft::node {

void RunningNode::watchContacts() {
  const Contacts& contacts = links_.contacts();
  awaitsContacts_ = contacts.mustWait();
  std::string sentence = contacts.alarm();
  const bool hasServed = whyNotServing_.text.empty();
  whyNotServing_ = {Error::Code::OtherCluster, contacts.mustNotServe() ? sentence : ""};
  if (hasServed && !whyNotServing_.text.empty()) {
    calls_.proposals.expire(Time::max(), whyNotServing_);
    calls_.reads.expire(Time::max(), whyNotServing_);
  }
  if (sentence.empty() && links_.isRejected() && !mustYieldId()) {
    sentence = words(links_.rejectionReason(), ". One of the two belongs to a second cluster, ",
                     "founded with an empty folder. Stop the members of that one.");
  }
  alarms_.set(Error::Code::OtherCluster, std::move(sentence));
  watchOwnAddress();
}

// The alarm lasts through a silence, so that it is logged once.
void RunningNode::watchOwnAddress() {
  const std::optional<ServerId> holder =
      server_.id == ServerId{0} ? links_.holderOfOwnAddress() : ServerId{0};
  if (!holder) return;
  if (*holder == ServerId{0}) return alarms_.set(Error::Code::AddressTaken, {});
  alarms_.set(
      Error::Code::AddressTaken,
      words("This member cannot join: member ", *holder, " has its address, ", settings_.address,
            ", with another data folder. If that folder is lost, ", "remove member ", *holder,
            " at another member; this one then joins by itself (", settings_.names.manual,
            ", \"Replace a member\")."));
}

// For add(), which repeats it until the learner votes.
void RunningNode::requestPromotion(ServerId learner) {
  if (!server_.isLeader()) return forwarder_.requestPromotion(learner);
  if (const auto change = requestedPromotion(view(), learner)) step(*change);
}

}  // namespace raft::node
