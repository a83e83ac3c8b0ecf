#include "redis/acl/command_names.h"

#include <algorithm>
#include <format>
#include <ranges>
#include <set>

#include "redis/acl/catalog.h"
#include "redis/commands/absent.h"

namespace raft::redis::acl {
namespace {

// Of Redis 8 and Valkey 9, beyond the command table and commands/absent.h.
constexpr std::string_view laterCommandNames =
    "acl|delrole acl|digest acl|getrole acl|roles acl|setrole arcount ardel ardelrange arget "
    "argetrange argrep arinfo arinsert arlastitems arlen armget armset arnext arop arring arscan "
    "arseek arset backup backup|abort backup|cleanup backup|help backup|list backup|seal "
    "backup|start backup|status bitconvert bitrangeintarray bitroarop bless bless|clear bless|get "
    "bless|scan bless|set blmovem bzmove client|capa client|import-source clusterscan "
    "cluster|cancelslotmigrations cluster|flushslot cluster|getslotmigrations cluster|migrateslots "
    "cluster|migration cluster|slot-stats cluster|syncslots commandlog commandlog|get "
    "commandlog|help commandlog|len commandlog|reset config|info himport himport|discard "
    "himport|discardall himport|prepare himport|set hotkeys hotkeys|get hotkeys|help hotkeys|reset "
    "hotkeys|start hotkeys|stop increx lmovem phdel phget phgetall phmget phmset phpathcount "
    "phpathdel phpathexists phpathscan phprefixes phscan phset saddex script|show sdiffcard "
    "sexpire sexpireat sexpiretime sflush spersist spexpire spexpireat spexpiretime spttl sttl "
    "sunioncard trimslots xidmprecord xnack zmove zmovemember";

bool isKnownAnywhere(std::string_view name) {
  static const auto names = [] {
    std::set<std::string_view> all;
    for (const CatalogEntry& entry : catalog()) all.insert(entry.name);
    for (const AbsentCommand& absent : absentCommands()) all.insert(absent.name);
    for (const auto each : std::views::split(laterCommandNames, ' ')) all.emplace(each);
    return all;
  }();
  return names.contains(name);
}

// A module's commands are `MODULE.NAME`. `config.set` and `flush.all` are rather mistyped.
bool mayBeOfModule(std::string_view name) {
  const std::string_view command = name.substr(0, name.find('|'));
  const std::size_t dot = command.find('.');
  std::string withoutDots(command);
  std::erase(withoutDots, '.');
  return dot != std::string_view::npos && dot != 0 && !command.ends_with('.') &&
         !isKnownAnywhere(command.substr(0, dot)) && !isKnownAnywhere(withoutDots);
}

}  // namespace

std::optional<std::string> findMistypedDenial(Args rules) {
  for (const std::string_view rule : rules) {
    if (!rule.starts_with('-') || rule.starts_with("-@")) continue;
    const std::string name = lowerCase(rule.substr(1));
    if (isKnownAnywhere(name) || mayBeOfModule(name)) continue;
    return std::format(
        "ERR Error in ACL SETUSER modifier '{}': Unknown command or category name in ACL. This "
        "rule would deny nothing: correct its spelling, or leave it out",
        rule);
  }
  return std::nullopt;
}

}  // namespace raft::redis::acl
