#include "node/links/last_addresses.h"

#include <algorithm>
#include <format>
#include <ranges>
#include <tuple>
#include <utility>

#include "node/directory/file_kinds.h"
#include "node/limits.h"
#include "wal/format.h"

namespace raft::node {

namespace {

bool hasHostName(std::string_view address) {
  return !address.starts_with('[') && address.find_first_not_of("0123456789.:") != address.npos;
}

std::string withIp(const std::string& address, const std::string& ip) {
  return std::format("{}:{}", ip.contains(':') ? std::format("[{}]", ip) : ip,
                     address.substr(address.rfind(':') + 1));
}

}  // namespace

LastAddresses::LastAddresses(Host& host, wal::Folder& folder, const Roster& roster)
    : host_(host), folder_(folder), roster_(roster) {
  const std::string text =
      wal::readFile(folder, fileName(FileKind::Addresses), maxHelloBytes).value_or("");
  for (const auto part : std::views::split(text, '\n')) {
    const std::string line(part.begin(), part.end());
    const std::size_t blank = line.find(' ');
    if (blank == std::string::npos) continue;
    const std::string numeric = line.substr(blank + 1);
    if (isPrintableAddress(numeric) && !hasHostName(numeric))
      numerics_[line.substr(0, blank)].push_back(numeric);
  }
}

void LastAddresses::note(const std::string& address, LinkId link) {
  const std::string ip = hasHostName(address) ? host_.ipOf(link) : "";
  if (ip.empty()) return;
  tick();
  if (!std::exchange(isConfirmed_, true) && !hasSeen(address, ip)) numerics_.clear();
  const std::string numeric = withIp(address, ip);
  if (numericOf(address) == numeric) return;
  std::erase_if(numerics_, [&](const auto& each) {
    return each.second.back() == numeric || memberAt(roster_.members, each.first) == nullptr;
  });
  std::vector<std::string>& seen = numerics_[address];
  if (seen.size() >= maxIpsPerMember) seen.erase(seen.begin());
  seen.push_back(numeric);
  isSaved_ = false;
  save();
}

void LastAddresses::tick() {
  if (isConfirmed_) return;
  for (const std::string& address : std::views::keys(numerics_)) {
    for (const std::string& ip : host_.lastLookupOf(address))
      isConfirmed_ = isConfirmed_ || hasSeen(address, ip);
  }
}

bool LastAddresses::hasSeen(const std::string& address, const std::string& ip) const {
  const auto found = numerics_.find(address);
  return found != numerics_.end() && std::ranges::count(found->second, withIp(address, ip)) != 0;
}

std::string LastAddresses::numericOf(const std::string& address) const {
  const auto found = numerics_.find(address);
  return found == numerics_.end() || !isConfirmed_ ? "" : found->second.back();
}

void LastAddresses::save() {
  if (isSaving_ || isSaved_) return;
  isSaving_ = isSaved_ = true;
  std::string text;
  for (const auto& [address, seen] : numerics_) {
    for (const std::string& numeric : seen) text += std::format("{} {}\n", address, numeric);
  }
  const auto work = [this, text] {
    const auto file = wal::NewFile::create(folder_, fileName(FileKind::Addresses));
    if (file && (*file)->file().write(0, text))
      std::ignore = (*file)->publish(fileName(FileKind::Addresses));
  };
  host_.run(Worker::Transfer, work, [this] {
    isSaving_ = false;
    save();
  });
}

}  // namespace raft::node
