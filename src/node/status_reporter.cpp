#include "node/status_reporter.h"

#include <algorithm>

#include "node/forwarder.h"
#include "node/limits.h"
#include "raft/quorum.h"

namespace raft::node {

std::string sentenceOf(const NoQuorum& count) {
  return words(count.answering, " of ", count.voters, count.hasLearners ? " voters" : " members",
               count.answering == 1 ? " answers" : " answer", "; a majority is ",
               majority(count.voters), ", §5.2.");
}

Status StatusReporter::status() const {
  Reason why = problem();
  Status status{.id = server_.id,
                .role = roleOf(server_),
                .term = server_.currentTerm,
                .leader = server_.leader(),
                .commitIndex = server_.commitIndex,
                .lastApplied = applier_.lastApplied(),
                .snapshotIndex = server_.snapshot.lastIncludedIndex,
                .problem = std::move(why.text),
                .cluster = roster_.cluster,
                .problemCode = why.code};
  const ServerSet answering = links_.answering();
  if (why.code == Error::Code::NoLeader) status.noQuorum = noQuorum(answering);
  status.members.reserve(roster_.members.size());
  const Leader* leader = server_.as<Leader>();
  for (const MemberRecord& member : roster_.members) {
    if (member.state == MemberRecord::State::Removed) continue;
    const bool isTracked = leader && server_.configuration.contains(member.id);
    const bool isOwn = member.id == server_.id;
    const bool answers = isOwn || answering.contains(member.id);
    status.members.push_back({.id = member.id,
                              .address = member.address,
                              .isVoter = server_.configuration.isVoter(member.id),
                              .isConnected = isOwn || links_.to(member.id) != 0,
                              .matchIndex = isTracked ? leader->of(member.id).matchIndex : 0,
                              .answers = answers,
                              .lag = lagOf(member.id)});
    if (answers) status.members.back().report = isOwn ? ownReport() : reports_.of(member.id);
  }
  std::ranges::sort(status.members,
                    [](const auto& one, const auto& other) { return one.id < other.id; });
  return status;
}

Reason StatusReporter::problem() const {
  if (stopped_) return *stopped_;
  if (!log_.problem().empty()) return whyNotWriting();
  if (const auto& diverged = detector_.divergence()) {
    return {Error::Code::Diverged, sentenceOf(*diverged)};
  }
  return routeToLeader(server_, links_).exists() ? Reason() : whyNoLeader();
}

Reason StatusReporter::whyNotWriting() const {
  const event::DiskFailed failed{event::DiskFailed::Operation::WriteLog, log_.problem()};
  return {Error::Code::CannotWrite, sentenceOf(failed)};
}

MemberReport StatusReporter::ownReport() const {
  const DiskUsage disk = host_.diskUsage();
  return {roleOf(server_), server_.currentTerm, applier_.lastApplied(),
          disk.bytes,      disk.freeBytes,      problem().text};
}

std::optional<std::uint64_t> StatusReporter::lagOf(ServerId member) const {
  const Leader* leader = server_.as<Leader>();
  if (!leader) return reports_.lagOf(member, server_.leader().value_or(0));
  if (member == server_.id) return 0;
  const Index match = server_.configuration.contains(member) ? leader->of(member).matchIndex : 0;
  return server_.commitIndex.value - std::min(match, server_.commitIndex).value;
}

void StatusReporter::tick(Time now) {
  if (now < nextReportAt_) return;
  nextReportAt_ = host_.now() + settings_.electionTimeout / reportsPerTimeout;
  StatusReport report{.own = ownReport()};
  for (const MemberRecord& member : roster_.members) {
    if (!server_.isLeader() || member.state == MemberRecord::State::Removed) continue;
    report.lags.push_back({member.id, lagOf(member.id).value_or(0)});
  }
  links_.broadcast(report);
  reports_.keepOnly(links_.peersWithReports());
}

std::optional<NoQuorum> StatusReporter::noQuorum(const ServerSet& answering) const {
  const ServerSet voters = server_.configuration.voters;
  if (voters.empty()) return std::nullopt;
  const std::uint32_t reached = (voters & (answering | ServerSet{server_.id})).size();
  if (reached >= majority(voters.size())) return std::nullopt;
  return NoQuorum{reached, voters.size(), !server_.configuration.learners.empty()};
}

Reason StatusReporter::whyNoLeader() const {
  if (server_.id == ServerId{0}) {
    return {Error::Code::NoLeader,
            "No cluster has admitted this member yet. That needs a leader, and an address that no "
            "other member has."};
  }
  if (!links_.rejectionReason().empty() && links_.connected().empty()) {
    return {Error::Code::Replaced, words("This member has no leader: ", links_.rejectionReason(),
                                         ". ", howToReplace(settings_.names))};
  }
  const std::optional<NoQuorum> count = noQuorum(links_.answering());
  return {Error::Code::NoLeader,
          count ? "There is no leader: " + sentenceOf(*count) : "No leader is known yet."};
}

Reason StatusReporter::whyStopped() const {
  return {Error::Code::Stopped,
          sentenceOf(event::Stopped{.cause = stopped_ ? stopped_->text : ""})};
}

void StatusReporter::onStopped(const Reason& why) {
  stopped_ = why;
  host_.report(event::Stopped{why.code, why.text});
}

bool StatusReporter::awaitsSuccessor() const {
  return reportedLeader_.second == server_.id && server_.id != ServerId{0} &&
         server_.currentTerm != reportedLeader_.first;
}

Reason StatusReporter::whyLate() const {
  if (!log_.problem().empty()) return whyNotWriting();
  if (!routeToLeader(server_, links_).exists()) return whyNoLeader();
  if (applier_.isMachineAvailable()) return {Error::Code::Timeout, "Its deadline has passed."};
  return {Error::Code::Timeout,
          "Its deadline passed while this member saved or loaded a snapshot."};
}

void StatusReporter::reportChanges() {
  const std::optional<ServerId> leader = server_.leader();
  if (leader && reportedLeader_ != std::pair(server_.currentTerm, *leader)) {
    reportedLeader_ = {server_.currentTerm, *leader};
    if (!host_.wantsFacts()) host_.report(event::LeaderElected{*leader, server_.currentTerm});
  }
  const Configuration& now = server_.configuration;
  if (now == reportedConfiguration_ || server_.configurationIndex > server_.commitIndex) return;
  reportedConfiguration_ = now;
  host_.report(event::ConfigurationCommitted{now.allVoters(), now.learners});
}

}  // namespace raft::node
