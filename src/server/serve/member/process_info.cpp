#include "serve/member/process_info.h"

#include <format>
#include <string_view>

#include <sys/resource.h>
#include <unistd.h>

#include "serve/http/metrics.h"

namespace raft::serve {

namespace {

std::string bytesAsInRedis(std::uint64_t bytes) {
  constexpr std::string_view units = "BKMGTPE";
  auto amount = static_cast<double>(bytes);
  std::size_t unit = 0;
  while (amount >= 1024) {
    amount /= 1024;
    ++unit;
  }
  return std::format("{:.{}f}{}", amount, unit == 0 ? 0 : 2, units[unit]);
}

std::string cpuSeconds(const timeval& time) {
  return std::format("{}.{:06}", time.tv_sec, time.tv_usec);
}

}  // namespace

void addBytes(redis::Fields& fields, const std::string& name, std::uint64_t bytes) {
  fields.emplace_back(name, std::to_string(bytes));
  fields.emplace_back(name + "_human", bytesAsInRedis(bytes));
}

redis::Fields processMemoryFields() {
  const auto pageBytes = static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
  redis::Fields fields;
  if (const auto bytes = residentBytes()) addBytes(fields, "used_memory_rss", *bytes);
  if (const auto pages = ::sysconf(_SC_PHYS_PAGES); pages > 0) {
    addBytes(fields, "total_system_memory", static_cast<std::uint64_t>(pages) * pageBytes);
  }
  return fields;
}

redis::Fields cpuFields() {
  rusage usage = {};
  if (::getrusage(RUSAGE_SELF, &usage) != 0) return {};
  return {{"used_cpu_sys", cpuSeconds(usage.ru_stime)},
          {"used_cpu_user", cpuSeconds(usage.ru_utime)}};
}

}  // namespace raft::serve
