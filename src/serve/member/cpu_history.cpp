#include "serve/member/cpu_history.h"

#include <cfenv>

#include "node/words.h"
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

std::string cpuFilePrefix(std::string_view cpu) { return node::words("cpu-", cpu, "-"); }

std::string cpuFileName(std::string_view cpu, Index after) {
  return wal::numberedName(cpuFilePrefix(cpu), after.value);
}

// SCRIPT LOAD counts, since Lua's compiler computes constant expressions.
bool usesLua(std::string_view bytes) {
  auto request = redis::RequestReader::open(bytes).value_or(redis::RequestReader());
  for (redis::Args args = request.next(); !args.empty(); args = request.next()) {
    if (redis::equalsIgnoreCase(args[0].substr(0, 4), "eval")) return true;
    if (redis::equalsIgnoreCase(args[0], "script")) return true;
  }
  return false;
}

}  // namespace

CpuHistory::CpuHistory(wal::Folder& folder) : path_(folder.pathOf("")) {
  cpuAfter_[Index{0}] = x86Cpu;
  for (const std::string& name : folder.list().value_or(std::vector<std::string>())) {
    for (const std::string_view cpu : {x86Cpu, armCpu, otherCpu}) {
      if (const auto index = wal::numberInName(cpuFilePrefix(cpu), name)) cpuAfter_[*index] = cpu;
    }
  }
}

bool CpuHistory::hasMoved() const { return cpuAfter_.rbegin()->second != thisCpu; }

wal::Result<> CpuHistory::adopt(wal::Folder& folder, Index snapshot) const {
  for (const auto& [index, cpu] : cpuAfter_) {
    if (index < snapshot) continue;
    if (wal::Result<> removed = folder.remove(cpuFileName(cpu, index)); !removed) return removed;
  }
  const auto file = folder.create(cpuFileName(thisCpu, snapshot));
  if (!file) return std::unexpected(file.error());
  return folder.sync();
}

// ARM64 differs from x86-64 only where it rounds, makes a NaN, or casts a number to an integer that
// cannot hold it. It raises a flag for each. x86-64 raises none for some of these casts.
std::string CpuHistory::watch(Index index, std::string_view request,
                              const std::function<std::string()>& apply) {
  const std::string_view cpu = std::prev(cpuAfter_.lower_bound(index))->second;
  if (cpu == thisCpu || refusal_ || !usesLua(request)) return apply();
  std::feclearexcept(FE_ALL_EXCEPT);
  std::string answer = apply();
  const bool isExact = std::fetestexcept(FE_INEXACT | FE_INVALID) == 0;
  if (isExact && cpu == x86Cpu && thisCpu == armCpu) return answer;
  std::string why = node::words(
      path_, ": entry ", index, " has a script that ran on ", cpu,
      ", and may give other results on ", thisCpu, ". Nothing was changed. Run this command on ",
      cpu, ". To move the data, stop the member there with SIGTERM, or restore a backup.");
  if (cpu == x86Cpu && cpuAfter_.size() == 1) {
    why += node::words(" Releases up to 0.15.0 record no CPU: if the script ran on ", thisCpu,
                       ", create the empty file ", cpuFileName(thisCpu, 0), " in the directory.");
  }
  refusal_ = std::move(why);
  return answer;
}

}  // namespace raft::serve
