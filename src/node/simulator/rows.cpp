// The list that each seeded run draws from. A new setting, fault or step is a row here.
#include "node/simulator/faults.h"
#include "node/simulator/operator.h"
#include "node/simulator/row_settings.h"
#include "node/simulator/swarm.h"

namespace raft::node::simulator {

// Settings and sequences take effect in this order.
// clang-format off
const Row Rows::list[] = {
  //                          Faults    Slow    Leases
  //                              Operator  Stores    Server
  // Settings.
  {"password",                 { 33,   0,  25,  25,  25,  25}, setting::password},
  {"bootstrap",                { 33,   0,   0,  25,  15,  25}, setting::bootstrap},
  {"leases",                   { 25,  25,  25,  25, 100,  25}, setting::leases},
  {"history",                  { 25,  25,  25,  25,  25,  50}, setting::history},
  {"quick commands",           { 50,  25,  25,  25,  25,   0}, setting::quick},
  {"watchers",                 { 25,  25,  25,  25,  25,   0}, setting::watchers},
  {"small budgets",            { 75,  15,   0,  25,  15,   0}, setting::budgets},
  {"tiny log window",          { 10,  25,  25,  25,  25,  25}, setting::logWindow},
  {"sector sizes",             {100,  50,  50,  50,  50,  50}, setting::sectors},
  {"versions",                 { 67,   0,   0,   0,   0,   0}},
  // State machines.
  {"no digest",                { 20,  20,  20,  20,  20,   0}, setting::noDigest},
  {"stores on disk",           { 33,  25,  20, 100,  25,   0}, setting::stores},
  {"no hasData",               { 15,  15,   0,  20,  15,   0}, setting::noHasData},
  {"seeded stores",            {  0,   0,   0,  15,  10,   0}, setting::seededStores},
  {"founders with data",       { 60,   0,   0,  60,   0,   0}},
  {"changing layouts",         { 75,   0,   0,   0,   0,   0}},
  // Processes.
  {"no fault",                 {  0,   0,   0,  25,  50,   8}},
  {"long faults",              {  0,   0,   0,   0,   0,  25}},
  {"crash",                    { 50,   0,   0,   0,   0,  70}, &Nemesis::crashOne},
  {"several crashes",          { 50,   0,   0,  15,   0,  40}, &Nemesis::crashSeveral},
  {"crash in a job",           { 50,   0,   0,  15,   0,  40}, &Nemesis::crashInJob},
  {"power cut of all in jobs", { 50,   0,   0,  15,   0,  15}, &Nemesis::crashAllInJobs},
  {"kill and later power cut", { 50,   0,   0,  15,   0,  15}, &Nemesis::crashTwice},
  {"kill in a store",          { 25,   0,   0,  40,   0,   0}, &Nemesis::killInStore},
  {"pause",                    { 50,   0,   0,  15,  15,  50}, &Nemesis::pause},
  {"suspension",               { 25,   0,   0,  15,  50,  20}, &Nemesis::suspend},
  {"long apply",               { 50,   0,   0,   0,   0,   0}, &Faults::applyLong},
  {"corrupted state",          { 50,   0,   0,   0,   0,   0}, &Faults::corruptOne},
  {"clock jump",               { 50,   0,   0,  15,  15,   0}, &Nemesis::jumpClock},
  {"crash after setTime",      { 67,   0,   0,   0,   0,   0}},
  // Networks.
  {"isolation",                { 50,   0,   0,  15,  15,  50}, &Nemesis::isolate},
  {"disconnection",            { 15,   0,   0,  15,  15,  50}, &Nemesis::disconnect},
  {"one-way cut",              {  0,   0,   0,   0,   0,  40}, &Nemesis::cutOneWay},
  {"partition",                { 50,   0,   0,  15,  15,  40}, &Nemesis::partition},
  {"broken connections",       { 50,   0,   0,  15,  15,  15}, &Nemesis::breakConnections},
  {"garbled bytes",            { 50,   0,   0,  15,  15,  15}, &Nemesis::garbleBytes},
  {"false hint of a crash",    { 50,   0,   0,  15,  15,  15}, &Nemesis::feignCrash},
  {"slow links",               { 50,   0,   0,   0,   0,   0}, &Faults::slowLinks},
  {"fetch",                    { 50,   0,   0,   0,   0,   0}, &Faults::causeFetch},
  {"broken fetch",             { 50,   0,   0,   0,   0,   0}},
  // Disks.
  {"failed write or sync",     { 50,   0,   0,  15,   0,  20}, &Nemesis::failDisk},
  {"failed read",              { 50,   0,   0,  15,   0,  15}, &Nemesis::failRead},
  {"failed change of a name",  { 30,   0,   0,  15,   0,  15}, &Nemesis::failNameChange},
  {"snapshot that stays",      { 50,   0,   0,  15,   0,  15}, &Nemesis::failRemoval},
  {"full disk",                { 50,   0,   0,  15,   0,  15}, &Nemesis::fillDisk},
  {"slow disk",                { 50,   0,   0,  15,  15,  15}, &Nemesis::slowDisk},
  {"stalled worker",           { 50,   0,   0,  15,  15,  50}, &Nemesis::stallWorker},
  {"flipped bit",              { 50,   0,   0,   0,   0,   0}, &Nemesis::flipStoredBit},
  {"failed sync of a store",   {  0,   0,   0,  80,   0,   0}},
  {"sick minority",            { 33,   0,   0,   0,   0,   0}},
  {"lost disk",                { 50,   0,   0,   0,   0,   0}, &Faults::wipeDisk},
  {"wipe in a bootstrap",      { 33,   0,   0,   0,   0,   0}},
  // Hosts and clients.
  {"impossible calls",         { 50,   0,   0,   0,   0,   0}, &Faults::askTheImpossible},
  {"flood",                    { 50,   0,   0,   0,   0,   0}, &Faults::flood},
  {"signs of life",            { 50,   0,   0,   0,   0,   0}, &Faults::sendSignsOfLife},
  {"early expiry",             { 50,   0,   0,   0,   0,   0}, &Faults::expireCalls},
  {"alarm of the host",        { 50,   0,   0,   0,   0,   0}, &Faults::raiseAlarm},
  {"cache workload",           {  0,   0,   0,   0,   0,  17}},
  {"object workload",          {  0,   0,   0,   0,   0,  50}},
  {"queue workload",           {  0,   0,   0,   0,   0,  50}},
  {"message workload",         {  0,   0,   0,   0,   0,  50}},
  {"bulk workload",            {  0,   0,   0,   0,   0,  50}},
  {"user workload",            {  0,   0,   0,   0,   0,  50}},
  // A careful operator.
  {"clean stop",               { 50,   0,   0,   0,   0,  60}, &Faults::stopOne},
  {"transfer",                 { 50,   0,   0,   0,   0,  50}, &Faults::transfer},
  {"snapshot",                 { 50,   0,   0,   0,   0,  50}, &Faults::requestSnapshot},
  {"move of all",              { 50,   0,   0,   0,   0,   0}, &Faults::moveAll},
  {"new member",               { 50,   0,   0,   0,   0,   0}, &Faults::addMember},
  {"removal",                  { 50,   0,   0,   0,   0,   0}, &Faults::removeMember},
  {"vanishing spares",         { 50,   0,   0,   0,   0,   0}, &Faults::addVanishingSpares},
  {"upgrade",                  { 50,   0,   0,   0,   0,   0}, &Faults::upgradeOne},
  {"upgrade of all",           { 50,   0,   0,   0,   0,   0}, &Faults::upgradeAll},
  {"rollback",                 { 50,   0,   0,   0,   0,   0}, &Faults::rollBackOne},
  // A careless operator.
  {"stop",                     {  0, 100,   0,   0,   0,   0}, &Operator::stopForLong},
  {"copy",                     {  0, 100,   0,   0,   0,   0}, &Operator::copy},
  {"copy put back",            {  0, 100,   0,   0,   0,   0}, &Operator::putBack},
  {"unsynced copies",          {  0,  30,   0,   0,   0,   0}},
  {"start",                    {  0,  60,   0,   0,   0,   0}, &Operator::start},
  {"odd starts",               {  0,  60,   0,   0,   0,   0}},
  {"start elsewhere",          {  0,  60,   0,   0,   0,   0}, &Operator::startElsewhere},
  {"wipe",                     {  0,  60,   0,   0,   0,   0}, &Operator::wipe},
  {"deleted file",             {  0,  60,   0,   0,   0,   0}, &Operator::deleteFile},
  {"move",                     {  0,  60,   0,   0,   0,   0}, &Operator::move},
  {"other list",               {  0,  60,   0,   0,   0,   0}, &Operator::changeList},
  {"other password",           {  0,  60,   0,   0,   0,   0}, &Operator::changePassword},
  {"any removal",              {  0,  60,   0,   0,   0,   0}, &Operator::remove},
  {"recovery",                 {  0,  60,   0,   0,   0,   0}, &Operator::recover},
  {"restore of all but one",   {  0,   6,   0,   0,   0,   0}, &Operator::restoreAllButOne},
  {"reverted volume",          {  0,  13,   0,   0,   0,   0}, &Operator::revertOneVolume},
  {"cloned majority",          {  0,   6,   0,   0,   0,   0}, &Operator::cloneMajority},
  {"lost site",                {  0,   6,   0,   0,   0,   0}, &Operator::loseSite},
  // The node fails these: the tests OpenFault.* show how.
  {"kill in a sync",           {  0,   0,   0,   0,   0,   0}, &Nemesis::killInSync},
  {"no save while empty",      {  0,   0,   0,   0,   0,   0}, setting::noEmptySave},
  {"save with a stamp",        {  0,   0,   0,   0,   0,   0}, setting::stampedSave},
  {"drill",                    {  0,   0,   0,   0,   0,   0}, &Operator::drill},
  {"failed open or listing",   {  0,   0,   0,   0,   0,   0}, &Nemesis::failLookup},
  {"boot with a clock ahead",  {  0,   0,   0,   0,   0,   0}, &Nemesis::bootWithClockAhead},
};
// clang-format on

std::span<const Row> Rows::all() { return list; }

}  // namespace raft::node::simulator
