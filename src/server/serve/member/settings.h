// The settings of `raftlab-server serve`.
#pragma once
#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "redis/limits.h"
#include "runtime/options.h"
#include "serve/advertised.h"
#include "serve/limits.h"

namespace raft::serve {

struct PasswordFile {
  std::string path = {};                // empty: none
  std::vector<std::string> lines = {};  // one password, or two during a change

  // Empty if there is no such line.
  std::string line(std::size_t index) const { return index < lines.size() ? lines[index] : ""; }
};

// Limits that no flag sets. The simulator makes them small.
struct Budgets {
  std::uint64_t minTotalBufferBytes = serve::minTotalBufferBytes;
  std::uint64_t freeBufferBytes = serve::freeBufferBytes;
  std::uint64_t maxOpenWriteBytes = serve::maxOpenWriteBytes;
};

struct ServerSettings {
  Options member = {};                    // `address` is the flag --peer
  std::string listen = "127.0.0.1:7001";  // for clients
  PasswordFile password = {};
  PasswordFile adminPassword = {};
  bool insecure = false;  // clients beyond loopback need no password
  bool scripts = true;
  bool clusterEnabled = false;  // the member answers as a node of a Redis Cluster
  // PEM files for clients' connections. Without a certificate there is no TLS. With `ca`, a client
  // must show a certificate of that authority.
  Tls tls = {};
  std::uint64_t maxClients = 10'000;
  Duration history = {};      // 0: none
  Duration idleTimeout = {};  // 0: none
  Duration slowLogThreshold = std::chrono::milliseconds(100);
  redis::Limits limits = {};
  std::string http = {};     // for metrics, probes and the page; empty: none
  std::string restore = {};  // a backup, from which to found a cluster in an empty folder
  bool restoreAwaitsBootstrap = false;  // until all of --bootstrap are known to be empty
  AdvertisedAddresses advertised = {};
  std::string sentinelName = "raftlab";
  std::string sentinelListen = {};          // a port that is only a Sentinel; empty: none
  bool sentinelNoPassword = false;          // for discovery and events at that port
  std::vector<std::string> httpHosts = {};  // further names under which the page answers
  Budgets budgets = {};

  std::chrono::seconds idleSeconds() const {
    return std::chrono::ceil<std::chrono::seconds>(idleTimeout);
  }
};

}  // namespace raft::serve
