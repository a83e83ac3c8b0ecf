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
  raftlab serve                             a cluster of one, for clients at port 7001
  raftlab serve --data one --peer 127.0.0.1:8001 --bootstrap 127.0.0.1:8001,127.0.0.1:8002
  raftlab serve --data new --listen 127.0.0.1:7003 --join 127.0.0.1:8001
  raftlab serve --settings member.conf      lines such as: max-memory = 4GiB

The same command restarts a member. Each flag is also a variable, such as RAFTLAB_MAX_MEMORY, and a
key of the settings file. A flag overrides a variable, and a variable overrides the file. A kB is
1000 bytes, and a KiB 1024. Changed certificates and passwords are reloaded.
More: docs/server/configuration.md.
Exit codes: 0 stopped by a signal or removed from the cluster, 1 failed, 2 a bad flag, file, folder
or port, or a release that is too old for its cluster, 75 try again: the disk is full, or the
machine does not have its name or address yet, 130 ended by a second signal.)";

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
    return notDone(text::quoted(format) + " is no format of the log: expected text or json");
  };
  return {"log-format", "FORMAT", "text, or json for an object on each line (default: text)", set};
}

// Sentinel's events have it as a word, and some clients as the host of a URL.
Flag sentinelNameFlag(std::string& out) {
  const auto set = [&out](const std::string& name) -> Result<> {
    out = name;
    const auto fits = [](unsigned char c) {
      return std::isalnum(c) != 0 || c == '.' || c == '-' || c == '_';
    };
    if (std::ranges::all_of(name, fits)) return {};
    return notDone(text::quoted(name) + " is no name: expected letters, digits, '.', '-' and '_'");
  };
  return {"sentinel-name", "NAME", "The master's name for Sentinel clients (default: " + out + ")",
          set};
}

// It also keeps the path, for a reload.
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
                           "Clients must send the password in this file, or one of its two"),
          passwordFileFlag("admin-password-file", all.adminPassword,
                           "Backups and changes of the members need the password in this file"),
          timeFlag("idle-timeout", all.idleTimeout, {Duration(), hours(8760)},
                   "Close a client that is idle for so long; 0 is never"),
          timeFlag("slowlog-log-slower-than", all.slowLogThreshold, {Duration(), hours(1)},
                   "SLOWLOG keeps the requests that take so long")};
}

std::vector<Flag> tlsFlagsOf(ServeFlags& out) {
  ServerSettings& all = out.settings;
  Options& member = all.member;
  return {
      pathFlag("tls-certificate", "FILE", all.tls.certificate, "TLS for clients: the certificate"),
      pathFlag("tls-key", "FILE", all.tls.key, "Its private key"),
      pathFlag("tls-ca", "FILE", all.tls.ca, "Clients must show a certificate of this authority"),
      listenFlag("peer-listen", member.listen, "Where to listen for members (default: at --peer)"),
      pathFlag("peer-certificate", "FILE", out.peerTls.certificate,
               "TLS between members: this one's certificate"),
      pathFlag("peer-key", "FILE", out.peerTls.key, "Its private key"),
      pathFlag("peer-ca", "FILE", out.peerTls.ca, "The authority of all members' certificates")};
}

std::vector<Flag> placeFlagsOf(ServeFlags& out) {
  ServerSettings& all = out.settings;
  Options& member = all.member;
  return {
      pathFlag("data", "DIR", member.data, "This member's folder"),
      listenFlag("listen", all.listen, "Where clients connect"),
      memberFlag("advertise", all.advertised.clients,
                 "The address that clients are told for this member (default: --listen)"),
      sentinelNameFlag(all.sentinelName),
      listenFlag("sentinel-listen", all.sentinelListen, "A further port that is only a Sentinel"),
      memberFlag("peer", member.address,
                 "Where members reach it (default: 127.0.0.1, client port + 1000)"),
      membersFlag("bootstrap", member.bootstrap,
                  "The --peer of all intended members, the same at each and for every start"),
      membersFlag("cluster", member.cluster, "The --peer of all founders (default: only this one)"),
      membersFlag("join", member.join, "Join the running cluster of these members"),
      switchFlag("wait-for-add", out.waitsForAdd,
                 "Join the cluster in which `admin add` names this one"),
      pathFlag("restore", "FILE", all.restore, "Found a new cluster of one from this backup")};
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
      listenFlag("http", all.http, "Where to show metrics, probes and a page"),
      hostsFlag("http-hosts", all.httpHosts, "Further host names under which the page answers"),
      logFormatFlag(out.logsJson),
      switchFlag("log-replication", out.logsReplication,
                 "Log the way of each write, if they are rare"),
      switchFlag("insecure", all.insecure,
                 "Go beyond loopback without a password, or without TLS for members"),
      switchFlag("no-scripts", out.noScripts, "Refuse Lua scripts"),
      countFlag("max-clients", all.maxClients, {1, 1'000'000}, "The most connections of clients"),
      sizeFlag("max-request", limits.requestBytes, {kib, maxRequestBytes},
               "The largest command, transaction or value"),
      sizeFlag("max-reply", limits.replyBytes, {kib, gib},
               "The largest reply, and the most unread ones"),
      sizeFlag("max-memory", limits.memoryBytes, {0, tib}, "The most data; 0 is no limit"),
      countFlag("script-instructions", limits.scriptInstructions, {1, 1'000'000'000'000},
                "The most instructions of one script"),
      sizeFlag("script-memory", limits.scriptBytes, {kib, gib}, "The most memory of one script"),
      timeFlag("timeout", member.timeout, {milliseconds(1), hours(1)},
               "How long a command waits for a leader and a majority"),
      timeFlag("election-timeout", member.electionTimeout, {minElectionTimeout, maxElectionTimeout},
               "An election follows a silence of 1 to 2 times this"),
      sizeFlag("snapshot-after", member.snapshotAfterBytes, {kib, tib},
               "Take a snapshot after this much log"),
      countFlag("max-version", out.maxVersion, {1, 1'000'000},
                "Let the cluster's version rise no higher")};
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
  settings.member.metadata = toMetadata(settings.advertised);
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
    return notDone("--wait-for-add goes with neither --cluster nor --join");
  }
  if (!settings.restore.empty() && (namesMembers || waitsForAdd)) {
    return notDone(
        "--restore founds a cluster of one, so it goes with none of --cluster, --join and "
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
    return notDone("--http is " + settings.http + ", as --listen or --peer: it needs its own port");
  }
  if (Result<> valid = resolveFirstStart(settings, flags.waitsForAdd); !valid)
    return std::unexpected(valid.error());
  resolveAdvertised(settings);
  member.insecure = settings.insecure;
  member.password = settings.password.line(0);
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
  writeLog(
      {"stop", stoppingEvent, "This member stops after a signal. A second one ends it at once."});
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
          .summary = "Run one member of a store for Redis clients",
          .footer = serveFooter,
          .flags = flagsOf(*flags),
          .hasSettings = true,
          .run = run};
}

}  // namespace raft::serve
