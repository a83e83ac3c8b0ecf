// The subcommand `serve`: one member, until a signal or the member itself ends it.
#include <algorithm>
#include <cctype>
#include <iterator>
#include <memory>

#include <poll.h>
#include <sys/resource.h>

#include "node/words.h"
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
#include "serve/member/replication_logger.h"
#include "serve/member/server.h"
#include "text/text.h"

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

Give at most one of --bootstrap, --cluster, --join and --wait-for-add. With --cluster, a majority
of the list can start. Only the first start uses --restore. The election timeout is randomized, and
grows for slow disks, networks and commands. A member without a leader disconnects its clients
within --timeout. CONFIG SET maxmemory overrides --max-memory. A member lowers --max-clients to fit
the hard limit on open files. It rounds --idle-timeout up to seconds, and exempts subscribers and
clients that are blocked or await a reply. More: docs/server/configuration.md.
Exit codes: 0 stopped by a signal or removed from the cluster, 1 failed, 2 a bad flag, file,
directory or port, or a release too old for its cluster, 75 temporary failure: the disk is full, or
the host name or address is not available yet, 130 ended by a second signal.)";

// What the flags set. resolveSettings() makes Settings of it.
struct ServeFlags {
  ServerSettings settings = {.member = {.data = "raftlab-data"}};
  Tls peerTls = {};
  bool noScripts = false;
  bool waitsForAdd = false;
  bool logsJson = false;
  bool logsReplication = false;
  std::uint64_t maxVersion = redis::Store::machineVersion;
};

Flag logFormatFlag(bool& isJson) {
  const auto set = [&isJson](const std::string& format) -> Result<> {
    isJson = format == "json";
    if (isJson || format == "text") return {};
    return notDone(text::quoted(format) + " is not a log format: expected text or json");
  };
  return {"log-format", "FORMAT",
          "Log format: text, or json for one object per line (default: text)", set};
}

// Sentinel's events have it as a word, and some clients as the host of a URL.
Flag sentinelNameFlag(std::string& out) {
  const auto set = [&out](const std::string& name) -> Result<> {
    out = name;
    const auto fits = [](unsigned char c) {
      return std::isalnum(c) != 0 || c == '.' || c == '-' || c == '_';
    };
    if (std::ranges::all_of(name, fits)) return {};
    return notDone(text::quoted(name) +
                   " is not a valid name: expected letters, digits, '.', '-' and '_'");
  };
  return {"sentinel-name", "NAME", "Master name for Sentinel clients (default: " + out + ")", set};
}

// The flag also keeps the path, for a reload.
Flag passwordFileFlag(std::string name, PasswordFile& out, std::string help) {
  const auto set = [&out](const std::string& path) -> Result<> {
    const Result<std::vector<std::string>> lines = readPasswords(path);
    if (!lines) return std::unexpected(lines.error());
    out = {path, *lines};
    return {};
  };
  return {std::move(name), "FILE", std::move(help), set};
}

std::vector<Flag> clientFlagsOf(ServerSettings& all) {
  using std::chrono::hours;
  return {passwordFileFlag("password-file", all.password,
                           "Require the password in this file (two lines during rotation)"),
          passwordFileFlag("admin-password-file", all.adminPassword,
                           "Require this file's password for backups and membership changes"),
          timeFlag("idle-timeout", all.idleTimeout, {Duration(), hours(8760)},
                   "Close connections idle for this long; 0 means never"),
          timeFlag("slowlog-log-slower-than", all.slowLogThreshold, {Duration(), hours(1)},
                   "Latency threshold for SLOWLOG")};
}

std::vector<Flag> tlsFlagsOf(ServeFlags& out) {
  ServerSettings& all = out.settings;
  Options& member = all.member;
  return {pathFlag("tls-certificate", "FILE", all.tls.certificate,
                   "Server certificate for client TLS, in PEM"),
          pathFlag("tls-key", "FILE", all.tls.key, "Private key of --tls-certificate"),
          pathFlag("tls-ca", "FILE", all.tls.ca, "Require client certificates from this CA (mTLS)"),
          listenFlag("peer-listen", member.listen, "Listen address for peers (default: --peer)"),
          pathFlag("peer-certificate", "FILE", out.peerTls.certificate,
                   "This member's certificate for mTLS between peers"),
          pathFlag("peer-key", "FILE", out.peerTls.key, "Private key of --peer-certificate"),
          pathFlag("peer-ca", "FILE", out.peerTls.ca, "CA that verifies peer certificates")};
}

std::vector<Flag> placeFlagsOf(ServeFlags& out) {
  ServerSettings& all = out.settings;
  Options& member = all.member;
  return {pathFlag("data", "DIR", member.data, "Data directory"),
          listenFlag("listen", all.listen, "Listen address for clients"),
          memberFlag("advertise", all.advertised.clients,
                     "Address advertised to clients (default: --listen)"),
          sentinelNameFlag(all.sentinelName),
          listenFlag("sentinel-listen", all.sentinelListen,
                     "Listen address for Sentinel commands only"),
          switchFlag("sentinel-no-password", all.sentinelNoPassword,
                     "Allow discovery and events on --sentinel-listen without a password"),
          memberFlag("peer", member.address,
                     "Advertised peer address (default: 127.0.0.1, client port + 1000)"),
          membersFlag("bootstrap", member.bootstrap,
                      "Bootstrap or join: all peer addresses, the same on every member"),
          membersFlag("cluster", member.cluster,
                      "Peer addresses of the initial members (default: only this one)"),
          membersFlag("join", member.join, "Join a running cluster through these peer addresses"),
          switchFlag("wait-for-add", out.waitsForAdd,
                     "Wait until `admin add` adds this member to a cluster"),
          pathFlag("restore", "FILE", all.restore,
                   "Create the cluster from this backup, alone or with --bootstrap")};
}

std::vector<Flag> flagsOf(ServeFlags& out) {
  using std::chrono::hours;
  using std::chrono::milliseconds;
  constexpr std::uint64_t kib = 1024;
  constexpr std::uint64_t gib = kib << 20;
  constexpr std::uint64_t tib = kib << 30;
  ServerSettings& all = out.settings;
  Options& member = all.member;
  redis::Limits& limits = all.limits;
  std::vector<Flag> flags = {
      listenFlag("http", all.http, "Listen address for metrics, health probes and the status page"),
      hostsFlag("http-hosts", all.httpHosts,
                "Additional Host headers that the status page accepts"),
      logFormatFlag(out.logsJson),
      switchFlag("log-replication", out.logsReplication,
                 "Log each write's replication while traffic is low, and catch-up"),
      switchFlag("insecure", all.insecure,
                 "Allow non-loopback addresses without authentication or peer TLS"),
      switchFlag("no-scripts", out.noScripts, "Reject Lua scripts from this member's clients"),
      countFlag("max-clients", all.maxClients, {1, 1'000'000},
                "Maximum authenticated connections per member"),
      sizeFlag("max-request", limits.requestBytes, {kib, maxRequestBytes},
               "Maximum size of a command, transaction or value, up to 15MiB"),
      sizeFlag(
          "max-reply", limits.replyBytes, {kib, gib},
          "Maximum reply size and output buffer per client, up to 1GiB; one value always fits"),
      sizeFlag("max-memory", limits.memoryBytes, {0, redis::maxMemoryBytes},
               "Maximum size of all keys and values; 0 means no limit"),
      countFlag("script-instructions", limits.scriptInstructions, {1, 1'000'000'000'000},
                "Instruction limit per script, or per transaction"),
      sizeFlag("script-memory", limits.scriptBytes, {kib, gib},
               "Total allocation per script, up to 1GiB"),
      timeFlag("timeout", member.timeout, {milliseconds(1), hours(1)},
               "How long a command waits for a leader and a quorum"),
      timeFlag("election-timeout", member.electionTimeout, {minElectionTimeout, maxElectionTimeout},
               "Minimum election timeout"),
      switchFlag("lease-reads", member.leaseReads,
                 "Save a round trip per read; trusts the clocks' rates, and delays failover"),
      sizeFlag("snapshot-after", member.snapshotAfterBytes, {kib, tib},
               "Log size that triggers a snapshot, or the last snapshot's size if larger"),
      countFlag("max-version", out.maxVersion, {1, 1'000'000},
                "Cap the store version, to allow a rollback; never lowers it")};
  std::ranges::move(placeFlagsOf(out), std::inserter(flags, flags.begin()));
  std::ranges::move(clientFlagsOf(all), std::back_inserter(flags));
  std::ranges::move(tlsFlagsOf(out), std::back_inserter(flags));
  return flags;
}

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
  member.insecure = settings.insecure;
  member.password = settings.password.line(0);
  if (flags.maxVersion < redis::Store::machineVersion)  // a held member grants no leases
    member.maxVersion = MachineVersion{static_cast<std::uint32_t>(flags.maxVersion)};
  member.setsTimeFromVersion = MachineVersion{2};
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
            node::words("--max-clients is ", fit, ", not ", wanted, ": this process may open only ",
                        files.rlim_cur, " files. Raise that limit (ulimit -n).")});
  return fit;
}

// A member must stop at a script of its log that it cannot run, so none may get there.
bool checkRoomForScripts() {
  rlimit space = {};
  const bool isLimited = ::getrlimit(RLIMIT_AS, &space) == 0 && space.rlim_cur < scriptAddressBytes;
  if (!isLimited && redis::luaFingerprint() != 0) return true;
  writeLog({"other", "scriptsUnavailable",
            node::words("This member refuses scripts: they need ", scriptAddressBytes >> 30,
                        " GiB of address space. A script that another member accepts would stop ",
                        "it. Raise that limit (ulimit -v), or give all members --no-scripts.")});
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
  if (!settings.http.empty()) {
    writeLog({"start", "listeningHttp", "Listening for HTTP at " + settings.http + "."});
  }
  writeLog({"start", listeningEvent,
            node::words("Listening for clients at ", settings.listen, ". The data is in ",
                        member.data, ".")});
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

}  // namespace

Subcommand serveSubcommand() {
  const auto flags = std::make_shared<ServeFlags>();
  const auto run = [flags] {
    const Result<ServerSettings> settings = resolveSettings(*flags);
    if (flags->logsJson) logAsJson();
    if (!settings) return refuseToServe(settings.error(), flags->logsJson);
    if (const auto problem = redis::checkLua()) {
      return refuseToServe(notDone(*problem).error(), flags->logsJson);
    }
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
