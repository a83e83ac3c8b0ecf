#include "node/links/last_addresses.h"

#include <algorithm>
#include <ranges>
#include <tuple>

#include "node/limits.h"
#include "node/words.h"
#include "wal/format.h"

namespace raft::node {

namespace {

bool hasHostName(std::string_view address) {
  return !address.starts_with('[') && address.find_first_not_of("0123456789.:") != address.npos;
}

}  // namespace

LastAddresses::LastAddresses(Host& host, wal::Folder& folder, const Roster& roster)
    : host_(host), folder_(folder), roster_(roster) {
  const std::string text =
      wal::readFile(folder, wal::addressesFileName, maxHelloBytes).value_or("");
  for (const auto part : std::views::split(text, '\n')) {
    const std::string line(part.begin(), part.end());
    const std::size_t blank = line.find(' ');
    if (blank == std::string::npos) continue;
    const std::string numeric = line.substr(blank + 1);
    if (isPrintableAddress(numeric) && !hasHostName(numeric))
      numerics_[line.substr(0, blank)] = numeric;
  }
}

void LastAddresses::note(const std::string& address, LinkId link) {
  const std::string ip = hasHostName(address) ? host_.ipOf(link) : "";
  if (ip.empty()) return;
  const std::string numeric = words(ip.contains(':') ? words("[", ip, "]") : ip, ":",
                                    address.substr(address.rfind(':') + 1));
  if (numericOf(address) == numeric) return;
  std::erase_if(numerics_, [&](const auto& each) {
    return each.second == numeric || memberAt(roster_.members, each.first) == nullptr;
  });
  numerics_[address] = numeric;
  isSaved_ = false;
  save();
}

std::string LastAddresses::numericOf(const std::string& address) const {
  const auto found = numerics_.find(address);
  return found == numerics_.end() ? "" : found->second;
}

std::string LastAddresses::addressOf(const std::string& numeric) const {
  const auto found =
      std::ranges::find_if(numerics_, [&](const auto& each) { return each.second == numeric; });
  return found == numerics_.end() ? "" : found->first;
}

void LastAddresses::save() {
  if (isSaving_ || isSaved_) return;
  isSaving_ = isSaved_ = true;
  std::string text;
  for (const auto& [address, numeric] : numerics_) text += words(address, " ", numeric, "\n");
  const auto work = [this, text] {
    const auto file = wal::NewFile::create(folder_, wal::addressesFileName);
    if (file && (*file)->file().write(0, text))
      std::ignore = (*file)->publish(wal::addressesFileName);
  };
  host_.run(Worker::Transfer, work, [this] {
    isSaving_ = false;
    save();
  });
}

}  // namespace raft::node
