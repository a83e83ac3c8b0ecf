#include "node/members/succession.h"

#include <algorithm>
#include <format>
#include <memory>
#include <tuple>
#include <utility>

#include "machine/replicated.h"
#include "raft/quorum.h"
#include "raft/random.h"
#include "raft/wire.h"
#include "wal/format.h"

namespace raft::node {

namespace {

// Probes tell the identities of removed members to strangers, so those prove nothing.
bool hasSecretIdentity(const std::vector<MemberRecord>& members, std::uint64_t identity) {
  return identity != 0 && std::ranges::any_of(members, [&](const MemberRecord& each) {
           return each.identity == identity && !isRemoved(each);
         });
}

std::string retirementText(std::uint64_t cluster, std::uint64_t identity) {
  return std::format("raftlab retires {} {}", cluster, identity);
}

// It then stands for all members of its cluster.
bool isOfBackup(const Predecessor& each) { return each.survivor == ServerId{0}; }

// Whoever gives Settings::cluster the same addresses gets that id again.
bool hasReusableId(std::uint64_t cluster, const std::vector<MemberRecord>& members) {
  std::vector<std::string> founders;
  for (std::uint32_t id = 1; id <= ServerSet::maxServers && machine::find(members, id) != nullptr;
       ++id) {
    founders.push_back(machine::find(members, id)->address);
    if (hashOfAddresses(founders) == cluster) return true;
  }
  return false;
}

Predecessors retiredBy(std::uint64_t cluster, Predecessors all) {
  std::erase_if(all.members, [&](const Predecessor& each) {
    return (each.successor != cluster && each.successor != cluster + 1) ||
           !isPrintableAddress(each.address);
  });
  return all;
}

}  // namespace

wal::Result<Predecessors> readPredecessors(const Directory& directory, std::uint64_t cluster) {
  if (!isRecoveredCluster(cluster) || !directory.has(FileKind::Predecessors)) return {};
  auto bytes = wal::readFile(directory.folder(), fileName(FileKind::Predecessors));
  if (!bytes && bytes.error().code != wal::Error::Code::Damaged)
    return std::unexpected(bytes.error());
  if (!bytes || !wal::hasChecksum(*bytes, 0)) return {};
  bytes->resize(bytes->size() - wal::wordBytes);
  return retiredBy(cluster, wire::valueOf<Predecessors>(*bytes).value_or(Predecessors()));
}

wal::Result<> writePredecessors(wal::Folder& folder, const Predecessors& predecessors) {
  if (predecessors.members.empty()) return folder.remove(fileName(FileKind::Predecessors));
  std::string bytes;
  wire::Writer{bytes, UINT8_MAX}.put(predecessors);
  const auto created = wal::NewFile::create(folder, fileName(FileKind::Predecessors));
  if (!created) return std::unexpected(created.error());
  const wal::Result<> written = (*created)->file().write(0, wal::withChecksum(bytes, 0));
  return written ? (*created)->publish(fileName(FileKind::Predecessors)) : written;
}

Succession::Succession(Host& host, const Directory& directory, const Roster& roster,
                       Predecessors predecessors, bool hasVoted)
    : host_(host),
      folder_(directory.folder()),
      roster_(roster),
      predecessors_(std::move(predecessors)) {
  for (const std::string& name : directory.namesOf(FileKind::CopiedTo)) copies_.insert(name);
  if (!predecessors_.members.empty() && roster.members.size() == 1 && !hasVoted)
    stage_ = Stage::Asking;
}

// One caller is enough. The old members of a lost site must get no time to form a quorum.
bool Succession::awaitsCallers() const {
  return named_.empty() && !isCopy() && std::ranges::any_of(predecessors_.members, isOfBackup);
}

std::vector<std::string> Succession::onCall(const Hello& hello) {
  const auto isCallers = [&](const Predecessor& each) {
    return isOfBackup(each) && each.cluster == hello.cluster;
  };
  if (!awaitsAnswers() || std::ranges::none_of(predecessors_.members, isCallers)) return {};
  std::vector<std::string> unasked;
  const auto note = [&](const MemberRecord& each) {
    if (isRemoved(each) || each.id == ServerId{0} || !isPrintableAddress(each.address)) return;
    const bool isNew = named_.size() < ServerSet::maxServers && named_.insert(each.address).second;
    if (isNew && each.address != roster_.self.address) unasked.push_back(each.address);
  };
  note(hello.from);
  std::ranges::for_each(hello.members, note);
  return unasked;
}

bool Succession::spares(std::uint64_t cluster) const {
  return std::ranges::any_of(predecessors_.members, [&](const Predecessor& each) {
    return each.cluster == cluster && isSpared(each);
  });
}

void Succession::onAnswer(const std::string& address, const QuorumNotice& notice) {
  if (!awaitsAnswers() || spares(notice.cluster)) return;
  for (Predecessor& each : predecessors_.members) {
    if (each.cluster == notice.cluster) ++each.successor;
  }
  if (!spares(notice.cluster)) return;
  needsSave_ = true;
  host_.report(event::PeerRefused{address,
                                  "the old cluster still has a quorum there. So this member counts "
                                  "as a copy, and does not retire it"});
}

void Succession::endLook() {
  stage_ = isCopy() ? Stage::Recording : Stage::Settled;
  needsSave_ |= isCopy();
}

std::set<std::string> Succession::addressesToProbe() const {
  std::set<std::string> addresses;
  for (const Predecessor& each : predecessors_.members) {
    if (!isSpared(each) && !isOfBackup(each)) addresses.insert(each.address);
  }
  addresses.erase(roster_.self.address);
  return addresses;
}

// A cluster's list never changes.
bool Succession::learn(const Predecessors& predecessors) {
  if (!predecessors_.members.empty()) return false;
  predecessors_ = retiredBy(roster_.cluster, predecessors);
  needsSave_ = !predecessors_.members.empty();
  tick();
  return !predecessors_.members.empty();
}

void Succession::tick() {
  if (!std::exchange(needsSave_, false)) return;
  const auto saved = std::make_shared<wal::Result<>>();
  const auto work = [this, saved, list = predecessors_] {
    *saved = writePredecessors(folder_, list);
  };
  host_.run(Worker::Transfer, work, [this, saved, endsLook = stage_ == Stage::Recording] {
    needsSave_ |= !*saved;
    if (*saved && endsLook) stage_ = Stage::Settled;
  });
}

std::vector<RetireNotice> Succession::noticesFor(const Hello& hello,
                                                 const std::string& dialled) const {
  if (isLooking() || spares(hello.cluster)) return {};
  const auto old = std::ranges::find_if(predecessors_.members, [&](const Predecessor& each) {
    if (hello.cluster == 0) return each.address == dialled && !isOfBackup(each) && !isSpared(each);
    if (each.cluster != hello.cluster) return false;
    if (!isOfBackup(each))
      return each.address == dialled || hasSecretIdentity(hello.members, each.identity);
    return !hasReusableId(hello.cluster, hello.members) ||
           memberAt(hello.members, roster_.self.address) != nullptr;
  });
  if (old == predecessors_.members.end()) return {};
  const std::uint64_t identity = isOfBackup(*old) ? hello.from.identity : old->identity;
  // A notice needs a valid id there, of a member that does not run.
  const ServerId survivor = isOfBackup(*old) ? ServerId{ServerSet::maxServers} : old->survivor;
  std::vector<RetireNotice> notices;
  const std::string text = retirementText(old->cluster, identity);
  std::vector<std::string> proofs = host_.signWithEach(text);
  proofs.append_range(host_.signAsClient(text));  // the old cluster may know no admin password
  notices.reserve(proofs.size());
  for (const std::string& proof : proofs)
    notices.push_back(
        {old->cluster, identity, roster_.self.address, proof, old->successor, survivor});
  return notices;
}

bool Succession::namesOwnCluster(const RetireNotice& notice) const {
  if (notice.cluster != roster_.cluster || roster_.self.id == ServerId{0}) return false;
  if (notice.identity != 0) return hasSecretIdentity(roster_.members, notice.identity);
  return host_.hasPassword() && !hasReusableId(roster_.cluster, roster_.members);
}

// After a failure, the next notice writes the file again.
bool Succession::isFromCopy(const RetireNotice& notice, const ServerSet& running) {
  const std::string name =
      std::format("{}{}", fileName(FileKind::CopiedTo), notice.successorCluster);
  if (!running.contains(notice.survivor) && !copies_.contains(name)) return false;
  copies_.insert(name);
  const auto work = [this, name] { std::ignore = setMarker(folder_, name); };
  host_.run(Worker::Transfer, work, [] {});
  return true;
}

// It compares hashes, so that its time does not tell how much of the proof is right.
bool Succession::provesPassword(const RetireNotice& notice) const {
  return std::ranges::any_of(
      host_.signWithEach(retirementText(notice.cluster, notice.identity)),
      [&](const std::string& proof) { return hashOf(proof) == hashOf(notice.proof); });
}

}  // namespace raft::node
