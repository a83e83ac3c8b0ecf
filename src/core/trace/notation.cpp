#include "trace/notation.h"

#include <algorithm>

namespace raft::trace {

std::string Names::of(ServerId server) const {
  if (server.value >= 1 && server.value <= names_.size()) return names_[server.value - 1];
  return "s" + text(server.value);
}

std::string Names::of(std::optional<ServerId> server) const {
  return server ? of(*server) : "nobody";
}

std::string Names::of(const ServerSet& servers) const {
  std::vector<std::string> parts;
  for (ServerId server : servers) parts.push_back(of(server));
  return parts.empty() ? "nobody" : text::andList(parts);
}

std::string text(std::uint64_t number) { return std::to_string(number); }

std::string decimal(std::uint64_t value, std::uint64_t one) {
  std::string out = text(value / one);
  if (value % one == 0) return out;
  std::string digits = text(one + value % one).substr(1);
  while (digits.back() == '0') digits.pop_back();
  return out + "." + digits;
}

std::string text(Time time) { return text(time.sinceOrigin()); }

std::string text(Duration time) {
  const bool negative = time.count() < 0;
  const auto micros = static_cast<std::uint64_t>(time.count());
  return (negative ? "-" : "") + decimal(negative ? 0 - micros : micros, 1000) + " ms";
}

std::string percent(std::uint64_t perMillion) { return decimal(perMillion, 10'000) + " %"; }

std::string entryText(Index index, Term term) { return text(index.value) + "^" + text(term.value); }

std::string placeIn(const Log& log, Index index) {
  if (index < log.baseIndex()) return text(index.value);
  return entryText(index, log.term(index));
}

std::string entriesText(Index first, const Entries& entries, std::uint32_t most) {
  if (entries.empty()) return "nothing";
  const std::uint64_t last = entries.size() - 1;
  std::string out = entryText(first, entries[0].term);
  if (last >= most) return out + " to " + entryText(first + last, entries[last].term);
  for (std::uint64_t i = 1; i <= last; ++i) out += " " + entryText(first + i, entries[i].term);
  return out;
}

std::string entriesInFull(Index first, const Entries& entries, std::uint32_t most) {
  if (entries.empty()) return "nothing";
  std::vector<std::string> parts;
  const std::uint64_t shown = entries.size() <= most ? entries.size() : most;
  for (std::uint64_t i = 0; i < shown; ++i) {
    parts.push_back(entryText(first + i, entries[i].term) + " (" + entryMeaning(entries[i]) + ")");
  }
  if (shown < entries.size()) parts.push_back(text(entries.size() - shown) + " more");
  return text::andList(parts);
}

std::string logText(const Log& log, std::uint32_t most) {
  const std::uint64_t last = log.lastIndex().value;
  if (last == 0) return "empty";
  std::string out;
  const std::uint64_t base = log.baseIndex().value;
  if (base > 0) out = "[" + entryText(base, log.baseTerm()) + "]";
  const std::uint64_t first = last - base > most ? last - most + 1 : base + 1;
  if (first > base + 1) out += out.empty() ? "…" : " …";
  for (std::uint64_t i = first; i <= last; ++i) {
    if (!out.empty()) out += ' ';
    out += entryText(i, log.term(i));
  }
  return out;
}

std::string withoutControls(std::string_view text) {
  std::string out = text::printable(text);
  std::ranges::replace(out, '\n', ' ');
  return out;
}

std::string commandText(const Command& command, std::uint32_t most) {
  std::string_view bytes = command.bytes();
  if (bytes.empty()) return "empty command";
  std::string out;
  for (std::uint32_t shown = 0; !bytes.empty(); ++shown) {
    if (shown == most) return out + "…";
    out += text::takePrintable(bytes);
  }
  return out;
}

std::string entryMeaning(const Entry& entry) {
  if (entry.type == EntryType::Configuration) return "configuration";
  return entry.type == EntryType::Noop ? "no-op" : commandText(entry.command);
}

// This is a format of a page's data, too: page/ui/data/cluster.ts reads it.
std::string configurationText(const Configuration& configuration, const Names& names) {
  const auto set = [&](const ServerSet& servers) {
    std::string out;
    for (ServerId server : servers) out += (out.empty() ? "" : " ") + names.of(server);
    return "{" + out + "}";
  };
  std::string out = set(configuration.voters);
  if (configuration.isJoint()) out += " and " + set(configuration.nextVoters);
  if (!configuration.learners.empty()) out += " learning " + set(configuration.learners);
  return out;
}

std::string shareText(const ServerSet& servers, const Configuration& configuration) {
  const auto of = [&](const ServerSet& voters) {
    return text((servers & voters).size()) + " of " + text(voters.size());
  };
  if (!configuration.isJoint()) return of(configuration.voters);
  return of(configuration.voters) + " old and " + of(configuration.nextVoters) + " new voters";
}

std::string moreUpToDate(const std::string& one, const std::string& last, const std::string& other,
                         const std::string& otherLast) {
  return one + "'s log is more up-to-date, ending in " + last +
         (otherLast == "0^0" ? "; " + other + "'s is empty" : ", " + other + "'s in " + otherLast);
}

}  // namespace raft::trace
