#include "node/running/status_reporter.h"

#include <algorithm>
#include <format>
#include <utility>

#include "node/calls/forwarder.h"
#include "node/limits.h"
#include "node/words.h"
#include "raft/drawn_term.h"
#include "raft/quorum.h"

namespace raft::node {

namespace {

// Nothing need be wrong yet.
bool isWarning(const Alarm& alarm) {
  return alarm.code == Error::Code::CertificateExpiring ||
         alarm.code == Error::Code::DiskNearlyFull || alarm.code == Error::Code::DiskSlow ||
         alarm.code == Error::Code::Busy;
}

bool keepsEmptyMemberOut(const Alarm& alarm) {
  using enum Error::Code;
  return alarm.code == AddressTaken || alarm.code == BootstrapWaits || alarm.code == OtherCluster;
}

std::shared_ptr<const MemberDetails> shown(MemberDetails details) {
  for (Term& term : details.newestTerms) term = numberOf(term);
  return std::make_shared<const MemberDetails>(std::move(details));
}

}  // namespace

std::string sentenceOf(const NoQuorum& count) {
  return std::format("{} of {}{}{}; a majority is {}, §5.2.", count.answering, count.voters,
                     count.hasLearners ? " voters" : " members",
                     count.answering == 1 ? " answers" : " answer", majority(count.voters));
}

Status StatusReporter::status() const {
  Reason why = problem();
  Status status{.id = server_.id,
                .role = stopped_ ? RoleName::Follower : roleOf(server_),
                .term = numberOf(server_.currentTerm),
                .leader = stopped_ ? std::nullopt : server_.leader(),
                .commitIndex = server_.commitIndex,
                .lastApplied = applier_.lastApplied(),
                .snapshotIndex = server_.snapshot.lastIncludedIndex,
                .problem = std::move(why.text),
                .cluster = roster_.cluster,
                .problemCode = why.code,
                .version = roster_.version,
                .knownVersion = links_.ownVersions().known,
                .alarms = alarms_.all()};
  const ServerSet answering = links_.answering();
  if (why.code == Error::Code::NoLeader) status.noQuorum = noQuorum(answering);
  status.members.reserve(roster_.members.size());
  for (const MemberRecord& member : roster_.members) {
    if (member.state == MemberRecord::State::Removed) continue;
    status.members.push_back(statusOf(member, answering));
  }
  std::ranges::sort(status.members,
                    [](const auto& one, const auto& other) { return one.id < other.id; });
  return status;
}

MemberStatus StatusReporter::statusOf(const MemberRecord& member,
                                      const ServerSet& answering) const {
  const Leader* leader = server_.as<Leader>();
  const bool isTracked = leader && server_.configuration.contains(member.id);
  const bool isOwn = member.id == server_.id;
  MemberStatus status{.id = member.id,
                      .address = member.address,
                      .isVoter = server_.configuration.isVoter(member.id),
                      .isConnected = isOwn || links_.to(member.id) != 0,
                      .answers = isOwn || answering.contains(member.id),
                      .hasDiverged = detector_.diverged().contains(member.id),
                      .matchIndex = isTracked ? leader->of(member.id).matchIndex : 0,
                      .lag = lagOf(member.id)};
  const Reports::Received* received = reports_.of(member.id);
  if (isOwn) {
    status.report = ownReport();
    status.problemCode = problem().code;
  } else if (received != nullptr) {
    status.report = received->report.own;
    status.problemCode = received->problemCode;
  }
  if (status.report) status.report->term = numberOf(status.report->term);
  if (const auto told = details_.find(member.id); told != details_.end()) {
    status.details = told->second;
  }
  if (const std::optional<VersionReport> versions = links_.versionsOf(member.id)) {
    status.knownVersion = versions->known;
    status.allowedVersion = versions->allowed;
  }
  return status;
}

Reason StatusReporter::problem() const {
  if (stopped_) return *stopped_;
  if (!log_.problem().empty()) return whyNotWriting();
  if (detector_.hasDiverged()) return whyDiverged();
  if (!routeToLeader(server_, links_).exists()) return whyNoLeader(Reader::Operator);
  if (detector_.alarm()) return whyDiverged();
  const auto oldest = std::ranges::find_if_not(alarms_.all(), isWarning);
  return oldest == alarms_.all().end() ? Reason() : Reason{oldest->code, oldest->message};
}

Reason StatusReporter::whyDiverged() const {
  return {Error::Code::Diverged, sentenceOf(detector_.alarm().value_or(event::StateDiverged()))};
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

MemberDetails StatusReporter::ownDetails() const {
  const Log& log = server_.log;
  MemberDetails details{settings_.metadata, server_.commitIndex, log.lastIndex()};
  const std::uint64_t count =
      std::min(maxReportedTerms, log.lastIndex().value - log.baseIndex().value);
  for (std::uint64_t back = count; back > 0; --back) {
    details.newestTerms.push_back(log.term(log.lastIndex().value + 1 - back));
  }
  return details;
}

bool StatusReporter::onPeerDetails(ServerId from, const MemberDetails& details) {
  if (details.metadata.size() > maxMetadataBytes ||
      details.newestTerms.size() > std::min(maxReportedTerms, details.lastIndex.value)) {
    return false;
  }
  details_[from] = shown(details);
  return true;
}

// The commit index may be far too low until an entry of the present term is committed.
std::optional<std::uint64_t> StatusReporter::unappliedAfter(Index lastApplied) const {
  const Index commit = server_.commitIndex;
  if (!server_.leader() || server_.log.term(commit) != server_.currentTerm) return std::nullopt;
  return commit.value - std::min(lastApplied, commit).value;
}

void StatusReporter::onPeerReport(LinkId link, ServerId from, const StatusReport& report) {
  reports_.record(from,
                  {link, report, unappliedAfter(report.own.lastApplied), problemCodes_[from]});
}

void StatusReporter::onPeerReport(LinkId, ServerId from, const ProblemReport& problem) {
  const bool isKnown = problem.code < enumeratorCount<Error::Code>;
  problemCodes_[from] = isKnown ? static_cast<Error::Code>(problem.code) : Error::Code::Other;
}

// Under load, a report is soon stale. So it is compared with the commit index at its arrival. A
// follower's commit index may lag, too, so it also takes the leader's figure.
std::optional<std::uint64_t> StatusReporter::lagOf(ServerId member) const {
  const bool isOwn = member == server_.id;
  const Reports::Received* received = reports_.of(member);
  if (stopped_ || (!isOwn && received == nullptr)) return std::nullopt;
  const std::optional<std::uint64_t> seen =
      isOwn ? unappliedAfter(applier_.lastApplied()) : received->unapplied;
  if (server_.isLeader()) return seen;
  const std::optional<std::uint64_t> told = reports_.lagOf(member, server_.leader().value_or(0));
  return seen && told ? std::max(seen, told) : std::nullopt;
}

void StatusReporter::tick(Time now) {
  if (now < nextReportAt_) return;
  nextReportAt_ = host_.now() + settings_.electionTimeout / reportsPerTimeout;
  StatusReport report{.own = ownReport()};
  for (const MemberRecord& member : roster_.members) {
    if (!server_.isLeader() || member.state == MemberRecord::State::Removed) continue;
    if (const auto lag = lagOf(member.id)) report.lags.push_back({member.id, *lag});
  }
  links_.broadcast(ProblemReport{std::to_underlying(problem().code)});
  links_.broadcast(report);
  const MemberDetails details = ownDetails();
  details_[server_.id] = shown(details);
  links_.broadcast(details);
}

std::optional<NoQuorum> StatusReporter::noQuorum(const ServerSet& answering) const {
  const ServerSet voters = server_.configuration.voters;
  if (voters.empty()) return std::nullopt;
  const std::uint32_t reached = (voters & (answering | ServerSet{server_.id})).size();
  if (reached >= majority(voters.size())) return std::nullopt;
  return NoQuorum{reached, voters.size(), !server_.configuration.learners.empty()};
}

Reason StatusReporter::whyNoLeader(Reader reader) const {
  const auto obstacle = std::ranges::find_if(alarms_.all(), keepsEmptyMemberOut);
  if (obstacle != alarms_.all().end() && server_.log.lastIndex() == Index{0})
    return {obstacle->code, obstacle->message};
  if (server_.id == ServerId{0}) {
    return {Error::Code::NoLeader,
            "No cluster has admitted this member yet. That needs a leader, and an address that no "
            "other member has. Check its list and its password, and the members' alarms."};
  }
  if (links_.isRejected() && links_.connected().empty()) {
    return {Error::Code::Replaced,
            std::format("This member has no leader: {}. {}", links_.rejectionReason(),
                        howToReplace(settings_.names))};
  }
  const auto mixed = std::ranges::find(alarms_.all(), Error::Code::MixedHistories, &Alarm::code);
  if (mixed != alarms_.all().end())
    return {Error::Code::NoLeader, "This member has no leader. " + mixed->message};
  if (links_.isLookingForOldCluster()) {
    return {Error::Code::NoLeader,
            "This member looks for its old cluster before its first election. Wait a few seconds."};
  }
  const std::optional<NoQuorum> count = noQuorum(links_.answering());
  if (!count) return {Error::Code::NoLeader, "No leader is known yet."};
  std::string text = "There is no leader: " + sentenceOf(*count);
  if (reader == Reader::Operator) {
    text += std::format(" Bring the others back, or run {} if their data is lost.",
                        settings_.names.recover);
  }
  return {Error::Code::NoLeader, std::move(text)};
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
  if (!routeToLeader(server_, links_).exists()) return whyNoLeader(Reader::Caller);
  if (applier_.isMachineAvailable()) return {Error::Code::Timeout, "Its deadline has passed."};
  return {Error::Code::Timeout,
          "Its deadline passed while this member saved or loaded a snapshot."};
}

void StatusReporter::reportChanges() {
  const std::optional<ServerId> leader = server_.leader();
  if (leader && reportedLeader_ != std::pair(server_.currentTerm, *leader)) {
    reportedLeader_ = {server_.currentTerm, *leader};
    if (!host_.wantsFacts())
      host_.report(event::LeaderElected{*leader, numberOf(server_.currentTerm)});
  }
  const Configuration& now = server_.configuration;
  if (now == reportedConfiguration_ || server_.configurationIndex > server_.commitIndex) return;
  reportedConfiguration_ = now;
  host_.report(event::ConfigurationCommitted{now.allVoters(), now.learners});
}

}  // namespace raft::node
