// The subcommand `serve`: one member, until a signal or the member itself ends it.
#include <algorithm>
#include <format>
#include <memory>

#include <poll.h>
#include <sys/resource.h>

#include "redis/lua/self_check.h"
#include "redis/store.h"
#include "runtime/address.h"
#include "serve/cluster/ports.h"
#include "serve/flags/settings_file.h"
#include "serve/flags/subcommand.h"
#include "serve/limits.h"
#include "serve/member/credentials.h"
#include "serve/member/election_logger.h"
#include "serve/member/log.h"
#include "serve/member/memory_bound.h"
#include "serve/member/reloader.h"
#include "serve/member/remembered_flags.h"
#include "serve/member/replication_logger.h"
#include "serve/member/serve_flags.h"
#include "serve/member/server.h"
#include "serve/member/supervisor.h"

namespace raft::serve {
namespace {

constexpr const char* serveFooter = R"(
Examples:
  raftlab serve                             a single-member cluster on client port 7001
  raftlab serve --data one --peer 127.0.0.1:8001 --bootstrap 127.0.0.1:8001,127.0.0.1:8002
  raftlab serve --data new --listen 127.0.0.1:7003 --join 127.0.0.1:8001
  raftlab serve --settings member.conf      lines such as: max-memory = 4GiB

The same command restarts a member. Each flag is also an environment variable, such as
RAFTLAB_MAX_MEMORY, and a key of the configuration file. Flags override the environment, which
overrides the file. A kB is 1000 bytes, a KiB 1024. Changed certificates and passwords are reloaded.
A start without --history or --max-memory keeps the last history, and a limit above the default.
Only --history 0 deletes a history.

Give at most one of --bootstrap, --cluster, --join and --wait-for-add. With --cluster, a majority
of the list can start. Only the first start uses --restore. The election timeout is randomized, and
grows for slow disks, networks and commands. A member without a leader disconnects its clients
within --timeout. CONFIG SET maxmemory overrides --max-memory. A member lowers --max-clients to fit
the hard limit on open files. It rounds --idle-timeout up to seconds, and exempts subscribers and
clients that are blocked or await a reply. More: docs/server/configuration.md.
Exit codes: 0 stopped by a signal or removed from the cluster, 1 failed, 2 a bad flag, file,
directory or port, or a release too old for its cluster, 75 temporary failure: the disk is full, or
the host name or address is not available yet, 130 ended by a second signal.)";

bool hasAnyFile(const Tls& tls) {
  return !tls.certificate.empty() || !tls.key.empty() || !tls.ca.empty();
}

// Nobody can dial a wildcard, so the host of `known` takes its place.
std::string withoutWildcard(const std::string& address, const std::string& known) {
  if (address.empty() || !runtime::parseAddress(address)->isWildcard) return address;
  return known.substr(0, known.rfind(':')) + address.substr(address.rfind(':'));
}

void resolveAdvertised(ServerSettings& settings) {
  auto& [clients, http, sentinel] = settings.advertised;
  if (clients.empty()) clients = withoutWildcard(settings.listen, settings.member.address);
  http = withoutWildcard(settings.http, clients);
  sentinel = withoutWildcard(settings.sentinelListen, clients);
  // Clients may know the host of --listen only by the name in --advertise.
  if (const std::size_t colon = settings.listen.rfind(':');
      sentinel.starts_with(settings.listen.substr(0, colon + 1))) {
    sentinel.replace(0, colon, clients.substr(0, clients.rfind(':')));
  }
  settings.member.metadata = toMetadata(settings.advertised, memoryCeiling(settings));
}

// Checks the flags that say what a member does with an empty data directory.
Result<> resolveFirstStart(ServerSettings& settings, bool waitsForAdd) {
  Options& member = settings.member;
  const bool namesMembers = !member.cluster.empty() || !member.join.empty();
  if (!member.bootstrap.empty()) {
    settings.restoreAwaitsBootstrap = !settings.restore.empty();
    if (!namesMembers && !waitsForAdd) return {};
    return notDone(
        "--bootstrap takes the place of --cluster, --join and --wait-for-add: leave those out");
  }
  if (waitsForAdd && namesMembers) {
    return notDone("--wait-for-add cannot be combined with --cluster or --join");
  }
  if (!settings.restore.empty() && (namesMembers || waitsForAdd)) {
    return notDone(
        "--restore creates a cluster of one, so it cannot be combined with --cluster, --join or "
        "--wait-for-add. Restore at one member, and start the others with --join and its --peer");
  }
  if (!settings.restore.empty() && member.standby)
    return notDone("--restore makes this member a voter: leave out --standby");
  if (!namesMembers && !waitsForAdd) member.cluster = {member.address};
  return {};
}

// Checks the flags that belong together, and fills in the defaults that depend on other flags.
Result<ServerSettings> resolveSettings(const ServeFlags& flags) {
  ServerSettings settings = flags.settings;
  const Tls& tls = settings.tls;
  if (hasAnyFile(tls) && (tls.certificate.empty() || tls.key.empty())) {
    return notDone("TLS for clients needs both --tls-certificate and --tls-key");
  }
  if (settings.sentinelNoPassword && settings.sentinelListen.empty()) {
    return notDone(
        "--sentinel-no-password applies only to the Sentinel port: add --sentinel-listen");
  }
  const Result<> differ = checkPasswordsDiffer(settings.password, settings.adminPassword);
  if (!differ) return std::unexpected(differ.error());
  Options& member = settings.member;
  if (const Tls& peer = flags.peerTls; hasAnyFile(peer)) {
    if (peer.certificate.empty() || peer.key.empty() || peer.ca.empty()) {
      return notDone(
          "TLS between members needs all of --peer-certificate, --peer-key and --peer-ca");
    }
    member.tls = peer;
  }
  if (member.address.empty()) {
    member.address = loopbackAt(peerPortFor(runtime::parseAddress(settings.listen)->port));
  }
  if (member.address == settings.listen) {
    return notDone("--listen and --peer are both " + settings.listen + ": each needs its own port");
  }
  const auto isHttp = [&](const std::string& other) { return other == settings.http; };
  if (isHttp(settings.listen) || isHttp(member.address)) {
    return notDone("--http is " + settings.http +
                   ", the same as --listen or --peer: it needs its own port");
  }
  if (Result<> valid = resolveFirstStart(settings, flags.waitsForAdd); !valid)
    return std::unexpected(valid.error());
  resolveAdvertised(settings);
  member.priority = flags.priorityOf(member.address);
  member.insecure = settings.insecure;
  member.password = passwordOfPeers(settings.password, settings.adminPassword);
  if (flags.maxVersion < redis::Store::machineVersion)
    member.maxVersion = MachineVersion{static_cast<std::uint32_t>(flags.maxVersion)};
  member.fingerprint = redis::luaFingerprint();
  member.listener = makeElectionLogger();
  if (flags.logsReplication) member.listener = makeReplicationLogger(member.listener);
  settings.scripts = !flags.noScripts;
  return settings;
}

// Raises the limit of open files. Returns how many clients fit below it, at most `wanted`.
std::uint64_t raiseFileLimit(std::uint64_t wanted) {
  rlimit files = {};
  if (::getrlimit(RLIMIT_NOFILE, &files) != 0 || files.rlim_cur >= wanted + reservedDescriptors)
    return wanted;
  const rlimit raised = {std::min<rlim_t>(wanted + reservedDescriptors, files.rlim_max),
                         files.rlim_max};
  if (::setrlimit(RLIMIT_NOFILE, &raised) == 0) files = raised;
  const std::uint64_t fit =
      files.rlim_cur - std::min<rlim_t>(reservedDescriptors, files.rlim_cur / 2);
  if (fit >= wanted) return wanted;
  writeLog({"other", "maxClientsLowered",
            std::format("--max-clients is {}, not {}: this process may open only {} files. Raise "
                        "that limit (ulimit -n).",
                        fit, wanted, files.rlim_cur)});
  return fit;
}

// A member must stop at a script of its log that it cannot run, so none may get there.
bool checkRoomForScripts() {
  rlimit space = {};
  const bool isLimited = ::getrlimit(RLIMIT_AS, &space) == 0 && space.rlim_cur < scriptAddressBytes;
  if (!isLimited && redis::luaFingerprint() != 0) return true;
  writeLog({"other", "scriptsUnavailable",
            std::format("This member refuses scripts: they need {} GiB of address space. A script "
                        "that another member accepts would stop it. Raise that limit (ulimit -v), "
                        "or give all members --no-scripts.",
                        scriptAddressBytes >> 30)});
  return false;
}

int refuseToServe(const Error& error, bool logsJson) {
  const bool mayPass = error.code == Error::Code::DiskFull || error.isAddressUnavailable;
  const int exitCode = mayPass ? exitTryAgain : exitBadInput;
  if (!logsJson) {
    printError(error.message);
    return exitCode;
  }
  writeLog({.kind = "stop",
            .event = "startRefused",
            .message = error.message,
            .isDiskFull = error.code == Error::Code::DiskFull});
  return exitCode;
}

// For a member that has stopped by itself. It has logged the reason already.
int exitCodeOf(const Status& stopped) {
  // Another start would stop again, and the unit for systemd does not restart after this code.
  using enum Error::Code;
  if (const auto code = stopped.problemCode;
      code == NeedsUpgrade || code == Stale || code == Duplicate)
    return exitBadInput;
  if (stopped.problemCode == Error::Code::Replaced) return exitFailure;
  const auto isSelf = [&](const MemberStatus& each) { return each.id == stopped.id; };
  const bool isRemoved = stopped.id != ServerId{0} && std::ranges::none_of(stopped.members, isSelf);
  return isRemoved ? exitSuccess : exitFailure;
}

int serveUntilStopped(ServerSettings settings, bool logsJson) {
  catchStopSignals();
  catchReloadSignal();
  settings.maxClients = raiseFileLimit(settings.maxClients);
  settings.scripts = settings.scripts && checkRoomForScripts();
  if (const auto low = checkCgroupMemory(settings)) writeLog({"other", "cgroupMemoryLow", *low});
  Options& member = settings.member;
  member.names = flagNames();
  member.onEvent = logNodeEvent;
  Reloader reloader(settings);
  Result<std::unique_ptr<StoreServer>> server = StoreServer::open(settings);
  if (!server) return refuseToServe(server.error(), logsJson);
  rememberFlags(settings);
  if (!settings.http.empty()) {
    writeLog({"start", "listeningHttp", "Listening for HTTP at " + settings.http + "."});
  }
  writeLog({"start", listeningEvent,
            std::format("Listening for clients at {}. The data is in {}.", settings.listen,
                        member.data)});
  tellSupervisorOfStart();  // without a quorum, which may need the start of the next member
  constexpr int pollMilliseconds = 100;
  while (!isStopRequested()) {
    if (const Status status = (*server)->status(); status.isStopped) {
      if (status.problemCode != Error::Code::RestoreDue) return exitCodeOf(status);
      server->reset();
      settings.restoreAwaitsBootstrap = false;
      server = StoreServer::open(settings);
      if (!server) return refuseToServe(server.error(), logsJson);
    }
    if (takeReloadRequest()) reloader.reload(**server);
    reloader.poll(**server);
    ::poll(nullptr, 0, pollMilliseconds);
  }
  writeLog({"stop", stoppingEvent, "This member stops after a signal. Repeat it to exit at once."});
  return exitSuccess;
}

void logUnknownPeers(const ServeFlags& flags, const Options& member) {
  const std::vector<std::string>& listed =
      member.bootstrap.empty() ? member.cluster : member.bootstrap;
  for (const auto& [peer, priority] : flags.priorities) {
    if (peer.empty() || peer == member.address || listed.empty() ||
        std::ranges::count(listed, peer) != 0)
      continue;
    writeLog({"other", "priorityUnmatched",
              "--priority names " + peer +
                  ", which the list of members lacks. It counts only for a member with exactly "
                  "that --peer."});
  }
}

}  // namespace

Subcommand serveSubcommand() {
  const auto flags = std::make_shared<ServeFlags>();
  const auto run = [flags] {
    if (flags->logsJson) logAsJson();
    if (const Result<> recalled = recallFlags(*flags); !recalled)
      return refuseToServe(recalled.error(), flags->logsJson);
    const Result<ServerSettings> settings = resolveSettings(*flags);
    if (!settings) return refuseToServe(settings.error(), flags->logsJson);
    if (const auto problem = redis::checkLua()) {
      return refuseToServe(notDone(*problem).error(), flags->logsJson);
    }
    logUnknownPeers(*flags, settings->member);
    return serveUntilStopped(*settings, flags->logsJson);
  };
  return {.name = "serve",
          .summary = "Run one member of the Redis-compatible store",
          .footer = serveFooter,
          .flags = flagsOf(*flags),
          .hasSettings = true,
          .run = run};
}

}  // namespace raft::serve
