#include "serve/member/cpu_history.h"

#include <cfenv>
#include <format>

#include "redis/commands/command.h"
#include "redis/refused_scripts.h"
#include "redis/request.h"
#include "wal/format.h"

namespace raft::serve {
namespace {

// These names are stored data.
constexpr std::string_view x86Cpu = "x86_64";
constexpr std::string_view armCpu = "aarch64";
constexpr std::string_view otherCpu = "other";
#ifdef __x86_64__
constexpr std::string_view thisCpu = x86Cpu;
#elif defined(__aarch64__)
constexpr std::string_view thisCpu = armCpu;
#else
constexpr std::string_view thisCpu = otherCpu;
#endif

std::string cpuFilePrefix(std::string_view cpu) {
  return std::format("{}{}-", node::fileName(node::FileKind::Cpu), cpu);
}

std::string cpuFileName(std::string_view cpu, Index after) {
  return wal::numberedName(cpuFilePrefix(cpu), after.value);
}

// ARM64 differs from x86-64 where Lua makes a NaN, casts a number to an integer that cannot hold
// it, or rounds in `%` or in libm. Other arithmetic, also that of commands, rounds alike.
int flagsToWatchIn(std::string_view script) {
  const bool mayRound = script.contains('%') || script.contains('^') || script.contains("math");
  return mayRound ? FE_INVALID | FE_INEXACT : FE_INVALID;
}

// The floating-point flags that show a possible difference. It is 0 for a request without scripts.
int flagsToWatch(std::string_view bytes, const redis::ScriptCache& scripts) {
  int flags = 0;
  auto request = redis::RequestReader::open(bytes).value_or(redis::RequestReader());
  for (redis::Args args = request.next(); !args.empty(); args = request.next()) {
    const redis::CommandKind kind = redis::kindOf(args);
    // SCRIPT LOAD counts, since it computes constant expressions.
    if (const auto text = redis::scriptTextOf(kind, args)) flags |= flagsToWatchIn(*text);
    if (kind != redis::CommandKind::ScriptBySha || args[1].size() != 40) continue;
    if (const auto text = scripts.find(redis::lowerCase(args[1]))) flags |= flagsToWatchIn(*text);
  }
  return flags;
}

}  // namespace

wal::Result<CpuHistory> CpuHistory::read(wal::Folder& folder) {
  const auto directory = node::Directory::list(folder);
  if (!directory) return std::unexpected(directory.error());
  return CpuHistory(*directory);
}

CpuHistory::CpuHistory(const node::Directory& directory) : path_(directory.folder().pathOf("")) {
  cpuAfter_[Index{0}] = x86Cpu;
  for (const std::string& name : directory.namesOf(node::FileKind::Cpu)) {
    for (const std::string_view cpu : {x86Cpu, armCpu, otherCpu}) {
      if (const auto index = wal::numberInName(cpuFilePrefix(cpu), name)) cpuAfter_[*index] = cpu;
    }
  }
}

bool CpuHistory::hasMoved() const { return cpuAfter_.rbegin()->second != thisCpu; }

wal::Result<> CpuHistory::adopt(wal::Folder& folder, Index snapshot) const {
  for (const auto& [index, cpu] : cpuAfter_) {
    if (index < snapshot) continue;
    if (wal::Result<> removed = node::setMarker(folder, cpuFileName(cpu, index), false); !removed)
      return removed;
  }
  return node::setMarker(folder, cpuFileName(thisCpu, snapshot));
}

std::string CpuHistory::watch(Index index, std::string_view request,
                              const redis::ScriptCache& scripts,
                              const std::function<std::string()>& apply) {
  const std::string_view cpu = std::prev(cpuAfter_.lower_bound(index))->second;
  const int flags = cpu == thisCpu || refusal_ ? 0 : flagsToWatch(request, scripts);
  if (flags == 0) return apply();
  std::feclearexcept(FE_ALL_EXCEPT);
  std::string answer = apply();
  // In the other direction, the flags prove nothing: x86-64 raises none for some casts.
  if (std::fetestexcept(flags) == 0 && cpu == x86Cpu && thisCpu == armCpu) return answer;
  std::string why = std::format(
      "{}: entry {} has a script that may give other results on {} than on {}. Nothing was "
      "changed. ",
      path_, index, thisCpu, cpu);
  if (cpu == x86Cpu && cpuAfter_.size() == 1) {
    why += std::format(
        "The directory records no CPU. If the script ran on {}, create the empty file {} in it. ",
        thisCpu, cpuFileName(thisCpu, 0));
  }
  refusal_ = std::format(
      "{}If the script ran on {}, use that architecture. To move the data, start the member there "
      "and stop it with SIGTERM, or restore a backup.",
      why, cpu);
  return answer;
}

}  // namespace raft::serve
