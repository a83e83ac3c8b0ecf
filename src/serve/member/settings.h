// The settings of `raftlab-server serve`.
#pragma once
#include <cstdint>
#include <string>

#include "redis/limits.h"
#include "runtime/options.h"
#include "serve/advertised.h"

namespace raft::serve {

struct ServerSettings {
  Options member = {};                    // `address` is the flag --peer
  std::string listen = "127.0.0.1:7001";  // for clients
  std::string password = {};              // empty: none
  std::string passwordFile = {};          // from which it came
  bool insecure = false;                  // clients beyond loopback need no password
  // PEM files for clients' connections. Without a certificate there is no TLS. With `ca`, a client
  // must show a certificate of that authority.
  Tls tls = {};
  bool scripts = true;
  std::uint64_t maxClients = 10'000;
  redis::Limits limits = {};
  std::string http = {};     // for metrics, probes and the page; empty: none
  std::string restore = {};  // a backup, from which to found a cluster in an empty folder
  AdvertisedAddresses advertised = {};
  std::string sentinelName = "raftlab";
};

}  // namespace raft::serve
