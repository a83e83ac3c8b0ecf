#include "serve/member/serve_flags.h"

#include <algorithm>
#include <cctype>
#include <iterator>
#include <sstream>

#include "serve/flags/settings_file.h"
#include "serve/limits.h"
#include "serve/member/credentials.h"
#include "text/text.h"

namespace raft::serve {
namespace {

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

// The list lets all members share one configuration.
Flag priorityFlag(std::map<std::string, std::uint64_t>& out) {
  const auto set = [&out](std::string given) -> Result<> {
    std::ranges::replace(given, ',', ' ');
    std::istringstream list(given);
    for (std::string each; list >> each;) {
      std::string address;
      if (const std::size_t sign = each.find('='); sign != std::string::npos) {
        if (Result<> read = memberFlag({}, address, {}).set(each.substr(0, sign)); !read)
          return read;
        each.erase(0, sign + 1);
      }
      if (each.contains(':'))
        return notDone(text::quoted(each) + " has no priority: expected PEER=N, without spaces");
      if (out.contains(address))
        return notDone(
            "a member has two priorities: expected one number, or a list such as "
            "db1:8001=2,db2:8001=1");
      if (Result<> read = countFlag({}, out[address], {0, 1'000'000}, {}).set(each); !read)
        return read;
    }
    return {};
  };
  return {"priority", "N",
          "The healthy voter with the highest leads; or PEER=N,... for all (default: 0)", set};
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

Flag notingUse(bool& isGiven, Flag flag) {
  flag.set = [&isGiven, set = std::move(flag.set)](const std::string& value) {
    isGiven = true;
    return set(value);
  };
  return flag;
}

Flag maxMemoryFlag(ServeFlags& out) {
  return notingUse(
      out.hasMaxMemory,
      sizeFlag("max-memory", out.settings.limits.memoryBytes, {0, redis::maxMemoryBytes},
               "Maximum size of all keys and values; 0 means no limit"));
}

Flag historyFlag(ServeFlags& out) {
  return notingUse(
      out.hasHistory,
      timeFlag("history", out.settings.history, {Duration(), maxHistory},
               "Keep the log and snapshots this long for `rewind`, while the disk has room"));
}

std::vector<Flag> clientFlagsOf(ServerSettings& all) {
  using std::chrono::hours;
  return {passwordFileFlag("password-file", all.password,
                           "Require the password in this file (two lines during rotation)"),
          passwordFileFlag("admin-password-file", all.adminPassword,
                           "Require this file's password for administration, and from new members"),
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
  return {
      pathFlag("data", "DIR", member.data, "Data directory"),
      listenFlag("listen", all.listen, "Listen address for clients"),
      memberFlag("advertise", all.advertised.clients,
                 "Address advertised to clients (default: --listen)"),
      sentinelNameFlag(all.sentinelName),
      listenFlag("sentinel-listen", all.sentinelListen,
                 "Listen address for Sentinel commands only"),
      switchFlag("sentinel-no-password", all.sentinelNoPassword,
                 "Allow discovery and events on --sentinel-listen without a password"),
      switchFlag("cluster-enabled", all.clusterEnabled,
                 "Answer cluster clients as a Redis Cluster of one shard"),
      memberFlag("peer", member.address,
                 "Advertised peer address (default: 127.0.0.1, client port + 1000)"),
      membersFlag("bootstrap", member.bootstrap,
                  "Bootstrap or join: all peer addresses, the same on every member"),
      membersFlag("cluster", member.cluster,
                  "Peer addresses of the initial members (default: only this one)"),
      membersFlag("join", member.join, "Join a running cluster through these peer addresses"),
      switchFlag("wait-for-add", out.waitsForAdd,
                 "Wait until `admin add` adds this member to a cluster"),
      switchFlag("standby", member.standby, "Join as a member that has all data, but never votes"),
      priorityFlag(out.priorities),
      pathFlag("restore", "FILE", all.restore,
               "Create the cluster from this backup, alone or with --bootstrap")};
}

}  // namespace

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
      maxMemoryFlag(out),
      countFlag("script-instructions", limits.scriptInstructions, {1, 1'000'000'000'000},
                "Instruction limit per script, or per transaction"),
      sizeFlag("script-memory", limits.scriptBytes, {kib, gib},
               "Total allocation per script, up to 1GiB"),
      timeFlag("timeout", member.timeout, {milliseconds(1), hours(1)},
               "How long a command waits for a leader and a quorum"),
      timeFlag("election-timeout", member.electionTimeout, {minElectionTimeout, maxElectionTimeout},
               "Minimum election timeout"),
      switchFlag("lease-reads", member.leaseReads,
                 "Save a round trip per read, but delay failover. A read can be stale if a clock "
                 "slows or stops, as in a paused VM"),
      sizeFlag("snapshot-after", member.snapshotAfterBytes, {kib, tib},
               "Log size that triggers a snapshot, or the last snapshot's size if larger"),
      historyFlag(out),
      countFlag("max-version", out.maxVersion, {1, 1'000'000},
                "Cap the store version, to allow a rollback; never lowers it")};
  std::ranges::move(placeFlagsOf(out), std::inserter(flags, flags.begin()));
  std::ranges::move(clientFlagsOf(all), std::back_inserter(flags));
  std::ranges::move(tlsFlagsOf(out), std::back_inserter(flags));
  return flags;
}

}  // namespace raft::serve
