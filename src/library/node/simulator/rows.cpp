// The list that each seeded run draws from. A new setting, fault or step is a row here.
#include "node/simulator/faults.h"
#include "node/simulator/operator.h"
#include "node/simulator/row_settings.h"
#include "node/simulator/swarm.h"

namespace raft::node::simulator {

namespace {
constexpr std::string_view onDisk = "stores on disk";
}

// Settings and sequences take effect in this order.
// clang-format off
const Row Rows::settings_[] = {
  //                          Faults    Slow    Leases    Calm
  //                              Operator  Stores    Server
  // Options.
  {"other size",               { 50,  35,  25,  60,  25,  35,  35}},
  {"password",                 { 33,  75,  25,  25,  25,  25,  25}, setting::password},
  {"bootstrap",                { 33, 100,  20,  25,  15,  25,  25}, setting::bootstrap},
  {"leases",                   { 25,  25,  25,  25, 100,  25,  35}, setting::leases},
  {"history",                  { 25,  25,  25,  25,  25,  50,  60}, setting::history},
  {"quick commands",           { 50,  25,  25,  25,  25, 100,  25}, setting::quick},
  {"watchers",                 { 25,  25,  25,  25,  25, 100,  25}, setting::watchers},
  {"small budgets",            { 75,  15,   0,  25,  15,  15,  25}, setting::budgets},
  {"tiny log window",          { 10,  25,  25,  25,  25,  25,  25}, setting::logWindow},
  {"reserve",                  { 75, 100,  50,  40,  25,  40,  75}, setting::reserve},
  {"small entries",            { 80,  25,  25,  25,  25,  75,  25}, setting::smallEntries},
  {"timed snapshots",          { 80,  25,  25,  25,  25,  25,  25}, setting::timedSnapshots},
  {"unequal timeouts",         { 10,  10,   0,  15, 100,  10,  10}, setting::timeouts},
  {"priorities",               { 30,  25,  15,  25,  25,  25,  30}, setting::priorities},
  // Machines. The slow run has wider ranges.
  {"sector sizes",             {100,  50,  50,  50,  50,  50,  50}, setting::sectors},
  {"other latency",            {100,  25, 100,  25,  15, 100,  25}, setting::latency},
  {"unequal workers",          {100,  25,   0,  25,  15,  25,  25}, setting::workers},
  {"slow syncs",               { 10,  10, 100,  15,  75,  10,  15}, setting::slowSyncs},
  // The simulator's state machines.
  {"versions",                 { 67,  25,  25,  25,  25,   0,  25}, setting::versions},
  {"changing layouts",         { 75,  25,  25,  25,  15,   0,  15}, setting::layouts},
  {"local reads",              { 35,  30,  25,  35,  25,   0,  25}},
  {"plain class",              { 20,  20,  20,  20,  20,   0,  20}, setting::plainClass},
  {"stores on disk",           { 40,  30,  30, 100,  25,   0,  30}, setting::stores},
  {"loads without a mark",     { 40,  30,  30,  50,  30,   0,  50}, setting::unmarkedLoads, onDisk},
  {"founder with data",        {100,   0,   0, 100,   0,   0, 100},
   setting::founderWithData, onDisk},
  {"save with a stamp",        { 20,  20,  20,  20,  20,   0,  20}, setting::stampedSave},
  {"empty state",              { 20,  20,  20,  20,  20,   0,  20}, setting::emptyState},
  {"exact saves",              { 70,  70,   0,   0,  70,   0,  70}, setting::exactSaves},
  {"retries",                  { 40,   0,   0,  60,   0,   0,   0}},
  // The server's limits and clients.
  {"few clients",              {  0,   0,   0,   0,   0,  25,   0}},
  {"idle timeout",             {  0,   0,   0,   0,   0,  25,   0}},
  {"few open writes",          {  0,   0,   0,   0,   0,  50,   0}},
  {"small buffers",            {  0,   0,   0,   0,   0,  67,   0}},
  {"rare commands",            {  0,   0,   0,   0,   0,  67,   0}},
  {"cache workload",           {  0,   0,   0,   0,   0,  17,   0}},
  {"object workload",          {  0,   0,   0,   0,   0,  50,   0}},
  {"queue workload",           {  0,   0,   0,   0,   0,  50,   0}},
  {"message workload",         {  0,   0,   0,   0,   0,  50,   0}},
  {"stream workload",          {  0,   0,   0,   0,   0,  25,   0}},
  {"bulk workload",            {  0,   0,   0,   0,   0,  50,   0}},
  {"tracking workload",        {  0,   0,   0,   0,   0,  40,   0}},
  {"field workload",           {  0,   0,   0,   0,   0,  20,   0}},
  {"table workload",           {  0,   0,   0,   0,   0,  25,   0}},
  {"pipeline workload",        {  0,   0,   0,   0,   0,  40,   0}},
  {"user workload",            {  0,   0,   0,   0,   0,  50,   0}},
};

const Row Rows::faults_[] = {
  //                          Faults    Slow    Leases    Calm
  //                              Operator  Stores    Server
  // Processes.
  {"no random fault",          {  3,   0,   0,  25,  50,   8,   0}},
  {"long fault",               { 10,   0,   0,   0,   0,  25,  75}},
  {"crash",                    { 50,  10, 100,  15,   0,  70,  30}, &Nemesis::crashOne},
  {"several crashes",          { 50,  10,   0,  15,   0,  40,   0}, &Nemesis::crashSeveral},
  {"crash in a job",           { 50,  15,   0,  15,   0,  40,  25}, &Nemesis::crashInJob},
  {"crash in a start",         { 60,   0,   0,   0,   0,  25,   0}},
  {"power cut of all in jobs", { 50,  10,   0,  15,   0,  15,   0}, &Nemesis::crashAllInJobs},
  {"torn write",               { 50,  10,   0,  40,   0,  15,   0}, &Nemesis::tearWrite},
  {"kill and later power cut", { 50,  10,   0,  15,   0,  15,  20}, &Nemesis::crashTwice},
  {"pause",                    { 50,   0,   0,  15,  15,  50,  30}, &Nemesis::pause},
  {"suspension",               { 25,   0,   0,  15,  50,  20,  20}, &Nemesis::suspend},
  {"long turns",               { 50,   0,   0,   0,   0,  15,   0}, &Faults::lengthenTurns},
  {"clock jump",               { 50,  15,   0,  15,  15,  20,  25}, &Nemesis::jumpClock},
  {"boot with a clock ahead",  { 15,   0,   0,  15,   0,  40,   0}, &Nemesis::bootWithClockAhead},
  {"crash after setTime",      { 25,   0,   0,   0,   0,   8,   0}},
  // Networks.
  {"isolation",                { 50,   0,   0,  15,  15,  50,  30}, &Nemesis::isolate},
  {"disconnection",            { 15,   0,   0,  15,  15,  50,  30}, &Nemesis::disconnect},
  {"one-way cut",              { 20,   0,   0,  15,  15,  40,   0}, &Nemesis::cutOneWay},
  {"partition",                { 50,   0,   0,  15,  15,  40,   0}, &Nemesis::partition},
  {"cut-off leader",           { 20,   0,   0,  15,  15,  20,   0}, &Nemesis::cutOffLeader},
  {"late transfer",            { 20,   0,   0,  15,  15,  15,   0}, &Nemesis::delayTransfer},
  {"broken connections",       { 50,  15,   0,  15,  15,  15,   0}, &Nemesis::breakConnections},
  {"garbled bytes",            { 50,  10,   0,  15,  15,  15,  20}, &Nemesis::garbleBytes},
  {"false hint of a crash",    { 50,   0,   0,  15,  15,  15,   0}, &Nemesis::feignCrash},
  {"slow links",               { 50,   0,   0,   0,   0,  15,   0}, &Faults::slowLinks},
  {"fetch",                    { 50,   0,  75,   0,   0,  25,   0}, &Faults::causeFetch},
  // Disks.
  {"failed write or sync",     { 50,   0,   0,  15,   0,  20,  30}, &Nemesis::failDisk},
  {"failed read",              { 50,   0,   0,  15,   0,  15,  30}, &Nemesis::failRead},
  {"failed open or listing",   { 40,   0,   0,  25,   0,  20,  30}, &Nemesis::failLookup},
  {"failed change of a name",  { 30,   0,   0,  15,   0,  15,  30}, &Nemesis::failNameChange},
  {"snapshot that stays",      { 50,  60,   0,  15,   0,  15,   0}, &Nemesis::failRemoval},
  {"full disk",                { 50,   0,   0,  15,   0,  15,  50}, &Nemesis::fillDisk},
  {"small disk",               { 25,   0,   0,  10,   0,  15,  50}, &Nemesis::shrinkDisk},
  {"no inodes",                { 20,   0,   0,  10,   0,  15,  25}, &Nemesis::useUpInodes},
  {"slow disk",                { 50,   0,   0,  15,  15,  15,  30}, &Nemesis::slowDisk},
  {"stalled worker",           { 50,   0,   0,  15,  15,  50,  50}, &Nemesis::stallWorker},
  {"flipped bit",              { 50,   0,   0,   0,   0,  15,  25}, &Nemesis::flipStoredBit},
  {"lost disk",                { 50,   0,   0,   0,   0,  20,   0}, &Faults::wipeDisk},
  // Hosts.
  {"impossible calls",         { 50,   0,   0,   0,   0,  15,   0}, &Faults::askTheImpossible},
  {"flood",                    { 50,   0,   0,   0,   0,  15,   0}, &Faults::flood},
  {"signs of life",            { 50,   0,   0,   0,   0,  15,   0}, &Faults::sendSignsOfLife},
  {"alarm of the host",        { 50,   0,   0,   0,   0,  15,   0}, &Faults::raiseAlarm},
  // A careful operator.
  {"clean stop",               { 50,   0,   0,   0,   0,  60,  60}, &Faults::stopOne},
  {"transfer",                 { 50,   0,   0,   0,   0,  50,  50}, &Faults::transfer},
  {"snapshot",                 { 50,   0,   0,   0,   0,  50,   0}, &Faults::requestSnapshot},
  {"copy to a new disk",       { 50,   0,   0,   0,   0,  25,   0}},
  {"new address",              { 50,   0,   0,   0,   0,  25,   0}},
  {"move of all",              { 50,   0,   0,   0,   0,  15,   0}, &Faults::moveAll},
  {"new member",               { 50,   0,   0,   0,   0,  30,   0}, &Faults::addMember},
  {"long learner",             { 50,   0,   0,   0,   0,  25,  35}, &Faults::addLearner},
  {"standby",                  { 50,   0,   0,   0,   0,  40, 100}, &Faults::addStandby},
  {"promotion",                { 40,   0,   0,   0,   0,  50,   0}, {}, "standby"},
  {"removal",                  { 50,   0,   0,   0,   0,  30,   0}, &Faults::removeMember},
  {"vanishing spares",         { 50,   0,   0,   0,   0,  15,   0}, &Faults::addVanishingSpares},
  // These need the simulator's state machines.
  {"early expiry",             { 50,   0,   0,   0,   0,   0,   0}, &Faults::expireCalls},
  {"kill in a store",          { 60,  40,   0,  40,   0,   0,  75}, &Nemesis::killInStore, onDisk},
  {"kill in a sync",           { 40, 100,   0,  40,   0,   0,   0}, &Nemesis::killInSync, onDisk},
  {"failed sync of a store",   { 50,   0,   0,  80,   0,   0,  75},
   &Nemesis::failStoreSync, onDisk},
  {"failed sync in a commit",  { 30,   0,   0,  40,   0,   0,   0},
   &Nemesis::failStoreCommit, onDisk},
  {"foreign store",            {  0,   0,   0,  80,   0,   0,   0}},
  {"long apply",               { 50,   0,   0,   0,   0,   0,   0}, &Faults::applyLong},
  {"corrupted state",          { 50,   0,   0,   0,   0,   0,   0}, &Faults::corruptOne},
  {"upgrade",                  { 50,   0,   0,   0,   0,   0,   0},
   &Faults::upgradeOne, "versions"},
  {"upgrade of all",           { 50,   0,   0,   0,   0,   0,   0},
   &Faults::upgradeAll, "versions"},
  {"rollback",                 { 50,   0,   0,   0,   0,   0,   0},
   &Faults::rollBackOne, "versions"},
  // These come before the first call, or alone after the other faults.
  {"wipe in a bootstrap",      { 33,   0,   0,   0,   0,   0,   0}, {}, "bootstrap"},
  {"rollback in a bootstrap",  { 90,   0,   0,   0,   0,   0,   0}, {}, "bootstrap"},
  {"broken fetch",             { 50,   0,   0,   0,   0,   0,   0}},
  {"stalled commit",           { 15,   0,   0,   0,   0,   0,   0}},
  {"sick minority",            { 33,   0,   0,   0,   0,   0,   0}},
  {"new IP addresses",         {  0,   0,  60,   0,   0,   0,   0}},
  {"outage without names",     {  0,   0,  60,   0,   0,   0,   0}},
  // A careless operator.
  {"clone",                    { 90,   0,   0,   0,   0,   0,   0}},
  {"clone for staging",        { 75,   0,   0,   0,   0,   0,   0}, {}, "password"},
  {"stale copy",               { 90,   0,   0,   0,   0,   0,   0}},
  {"stop",                     {  0, 100,   0,   0,   0,   0,   0}, &Operator::stopForLong},
  {"copy",                     {  0, 100,   0,   0,   0,   0,   0}, &Operator::copy},
  {"copy put back",            {  0, 100,   0,   0,   0,   0,   0}, &Operator::putBack},
  {"unsynced copies",          {  0,  30,   0,   0,   0,   0,   0}},
  {"start",                    {  0,  60,   0,   0,   0,   0,   0}, &Operator::start},
  {"odd starts",               {  0,  60,   0,   0,   0,   0,   0}},
  {"start elsewhere",          {  0,  60,   0,   0,   0,   0,   0}, &Operator::startElsewhere},
  {"wipe",                     {  0,  60,   0,   0,   0,   0,   0}, &Operator::wipe},
  {"deleted file",             {  0,  60,   0,   0,   0,   0,   0}, &Operator::deleteFile},
  {"move",                     {  0,  60,   0,   0,   0,   0,   0}, &Operator::move},
  {"other list",               {  0,  60,   0,   0,   0,   0,   0}, &Operator::changeList},
  {"other password",           {  0,  60,   0,   0,   0,   0,   0}, &Operator::changePassword},
  {"any removal",              {  0,  60,   0,   0,   0,   0,   0}, &Operator::remove},
  {"recovery",                 {  0,  60,   0,   0,   0,   0,   0}, &Operator::recover},
  {"rehearsed recovery",       {  0,   8,   0,   0,   0,   0,   0}, &Operator::rehearse},
  {"restore of all but one",   {  0,   6,   0,   0,   0,   0,   0}, &Operator::restoreAllButOne},
  {"undone addition",          {  0,   6,   0,   0,   0,   0,   0}, &Operator::undoAddition},
  {"reverted volume",          {  0,  13,   0,   0,   0,   0,   0}, &Operator::revertOneVolume},
  {"cloned majority",          {  0,  20,   0,   0,   0,   0,   0}, &Operator::cloneMajority},
  {"lost site",                {  0,   6,   0,   0,   0,   0,   0}, &Operator::loseSite},
  {"restored site",            {  0,   6,   0,   0,   0,   0,   0}, &Operator::restoreSite},
  {"reverted only voter",      {  0,  12,   0,   0,   0,   0,   0}},
  {"drill",                    {  0,  12,   0,   0,   0,   0,   0}, &Operator::drill},
};
// clang-format on

std::span<const Row> Rows::settings() { return settings_; }
std::span<const Row> Rows::faults() { return faults_; }

}  // namespace raft::node::simulator
