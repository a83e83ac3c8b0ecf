#include "redis/commands/absent.h"

#include <array>
#include <ranges>
#include <vector>

namespace raft::redis {
namespace {

// Each has several names.
constexpr auto absentGroups = std::to_array<AbsentCommand>({
    // Those of Redis 7.2.
    {.name = "acl|help dump function|help geoadd geodist geohash geopos georadius georadius_ro "
             "georadiusbymember georadiusbymember_ro geosearch geosearchstore lastsave "
             "latency|help lcs lolwut memory|doctor memory|malloc-stats memory|purge memory|stats "
             "migrate module|help object|freq object|idletime pfdebug pfselftest restore "
             "restore-asking sort sort_ro",
     .isNamedInRules = true,
     .undoesScriptsSince = 4},
    {.name = "acl|dryrun acl|genpass acl|load acl|log acl|save asking bgrewriteaof bgsave "
             "client|caching client|getredir client|pause client|reply client|tracking "
             "client|trackinginfo client|unpause cluster|addslots cluster|addslotsrange "
             "cluster|bumpepoch cluster|count-failure-reports cluster|countkeysinslot "
             "cluster|delslots cluster|delslotsrange cluster|failover cluster|flushslots "
             "cluster|forget cluster|getkeysinslot cluster|links cluster|meet cluster|myshardid "
             "cluster|replicas cluster|replicate cluster|reset cluster|saveconfig "
             "cluster|set-config-epoch cluster|setslot cluster|slaves command|getkeysandflags "
             "config|rewrite debug failover fcall fcall_ro function function|delete function|dump "
             "function|flush function|kill function|list function|load function|restore "
             "function|stats latency latency|doctor latency|graph latency|histogram "
             "latency|history latency|latest latency|reset module module|list module|load "
             "module|loadex module|unload monitor psync replconf replicaof save script|debug "
             "shutdown slaveof sync",
     .isNamedInRules = true},
    // Those of Redis 7.4 and 8.
    {.name = "bf.* cf.* cms.* digest ft.* hexpire hexpireat hexpiretime hgetdel hgetex hpersist "
             "hpexpire hpexpireat hpexpiretime hpttl hsetex httl json.* msetex tdigest.* topk.* "
             "ts.* vadd vcard vdim vemb vgetattr vinfo vismember vlinks vrandmember vrange vrem "
             "vsetattr vsim xackdel xcfgset xdelex",
     .undoesScriptsSince = 5},
});

bool isCalledBy(std::string_view name, Args words) {
  if (name.ends_with('*')) {
    name.remove_suffix(1);
    return equalsIgnoreCase(words[0].substr(0, name.size()), name);
  }
  const std::size_t bar = name.find('|');
  return equalsIgnoreCase(words[0], name.substr(0, bar)) &&
         (bar == std::string_view::npos ||
          (words.size() > 1 && equalsIgnoreCase(words[1], name.substr(bar + 1))));
}

}  // namespace

std::span<const AbsentCommand> absentCommands() {
  static const auto commands = [] {
    std::vector<AbsentCommand> all;
    for (const AbsentCommand& group : absentGroups) {
      for (const auto name : std::views::split(group.name, ' '))
        all.emplace_back(group).name = {name.begin(), name.end()};
    }
    return all;
  }();
  return commands;
}

const AbsentCommand* findAbsentCommand(Args words) {
  for (const AbsentCommand& absent : absentCommands()) {
    if (isCalledBy(absent.name, words)) return &absent;
  }
  return nullptr;
}

}  // namespace raft::redis
