#include "serve/cluster/plan.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <format>
#include <system_error>
#include <utility>

#include <arpa/inet.h>
#include <sys/socket.h>
#include <unistd.h>

#include "posix/descriptor.h"
#include "runtime/options.h"
#include "serve/cluster/ports.h"
#include "serve/flags/settings_file.h"
#include "serve/limits.h"
#include "text/text.h"

namespace raft::serve {
namespace {

static_assert(maxLocalMembers <= httpPortDistance);

// A settings file with the keys `servers`, `port` and, if it was given, `peer-port`.
constexpr const char* planFile = "cluster.conf";

class LoopbackSocket {
 public:
  explicit LoopbackSocket(std::uint64_t port) {
    address_.sin_family = AF_INET;
    address_.sin_port = htons(static_cast<std::uint16_t>(port));
    address_.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  }

  // Returns 0, or the error.
  int bind() {
    const int yes = 1;
    ::setsockopt(socket_.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
    return ::bind(socket_.get(), address(), sizeof address_) == 0 ? 0 : errno;
  }

  // After bind().
  std::uint64_t port() {
    socklen_t size = sizeof address_;
    ::getsockname(socket_.get(), reinterpret_cast<sockaddr*>(&address_), &size);
    return ntohs(address_.sin_port);
  }

  // Returns what arrives until the other side closes, or is silent for a second.
  std::string ask(std::string_view request) {
    const timeval timeout = {.tv_sec = 1, .tv_usec = 0};
    ::setsockopt(socket_.get(), SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
    ::setsockopt(socket_.get(), SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
    if (::connect(socket_.get(), address(), sizeof address_) != 0) return {};
    ::send(socket_.get(), request.data(), request.size(), MSG_NOSIGNAL);
    std::string reply(std::size_t{64} << 10, '\0');
    reply.resize(
        std::max<ssize_t>(::recv(socket_.get(), reply.data(), reply.size(), MSG_WAITALL), 0));
    return reply;
  }

 private:
  const sockaddr* address() const { return reinterpret_cast<const sockaddr*>(&address_); }

  const posix::Descriptor socket_{::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};
  sockaddr_in address_ = {};
};

// The flag that `make` returns, for a value that stays empty unless the flag is given.
template <class T>
Flag optionalFlag(Flag (*make)(std::string, T&, Bounds<T>, const std::string&), std::string name,
                  std::optional<T>& out, T preferred, Bounds<T> bounds, const std::string& help) {
  const auto value = std::make_shared<T>(preferred);
  Flag flag = make(std::move(name), *value, bounds, help);
  flag.set = [&out, value, set = flag.set](const std::string& given) {
    Result<> result = set(given);
    out = *value;
    return result;
  };
  return flag;
}

std::string memberFolder(const std::string& data, std::uint64_t number) {
  return std::filesystem::path(data) / std::format("member-{}", number);
}

// The servers and the ports of the last start, if there was one.
Result<ClusterOptions> previousOptions(const std::string& data) {
  const std::filesystem::path folder = data;
  ClusterOptions last;
  std::error_code ignored;  // opening the folder reports it
  if (std::filesystem::is_regular_file(folder / "member", ignored)) {
    return notDone("'" + data +
                   "' is the data directory of one member. Start that with `raftlab serve`, " +
                   "or name another directory with --data.");
  }
  const std::string path = folder / planFile;
  if (std::filesystem::exists(path, ignored)) {
    const std::vector<Flag> flags = clusterFlags(last);
    FlagValues values;
    Result<> result = addSettingsFile({path, "--data"}, flags, values);
    if (result) result = setFlags(flags, values);
    if (!result) return std::unexpected(result.error());
  }
  if (!last.servers && std::filesystem::exists(memberFolder(data, 1), ignored)) {
    return notDone("'" + data + "' has members, but '" + path + "' does not say how many. Write " +
                   "a line such as `servers = 3` there, or name another directory with --data.");
  }
  return last;
}

// The options with their defaults.
struct ClusterLayout {
  std::uint64_t servers = 0;
  std::uint64_t port = 0;
  std::optional<std::uint64_t> peerPort = {};

  std::uint64_t peerPortOf(std::uint64_t clientPort) const {
    return peerPort ? *peerPort + (clientPort - port) : peerPortFor(clientPort);
  }
};

Result<> checkPortRanges(const ClusterLayout& layout) {
  const auto& [servers, port, peerPort] = layout;
  const auto range = [more = servers - 1](std::uint64_t first) {
    return std::format("the ports {} to {}", first, first + more);
  };
  for (const auto& [flag, first] :
       {std::pair("--port", port), {"--peer-port", peerPort.value_or(1)}}) {
    if (first + servers - 1 <= highestPort) continue;
    return notDone(std::format("{}: {} members need {}, and the highest port is {}.", flag, servers,
                               range(first), highestPort));
  }
  if (!peerPort) return {};
  for (const auto& [use, first] :
       {std::pair("clients", port), {"pages", port + httpPortDistance}}) {
    if (*peerPort >= first + servers || first >= *peerPort + servers) continue;
    return notDone(
        std::format("--peer-port: members would reach each other at {}, but {} are for {}. Choose "
                    "another --peer-port or --port.",
                    range(*peerPort), range(first), use));
  }
  return {};
}

Result<> checkPortsAreFree(const ClusterLayout& layout) {
  for (std::uint64_t port = layout.port; port < layout.port + layout.servers; ++port) {
    for (const std::uint64_t each : {port, layout.peerPortOf(port)}) {
      const int error = LoopbackSocket(each).bind();
      if (error == 0) continue;
      const std::string use =
          each == port ? "" : std::format(", where members reach the one of port {}", port);
      const char* const advice =
          error == EADDRINUSE ? "Stop the program that has it, which may be this cluster, or choose"
                              : "Choose";
      return notDone(std::format("Cannot listen at port {}{}: {}. {} other ports with {}", each,
                                 use, std::generic_category().message(error), advice,
                                 each == port ? "--port." : "--peer-port."));
    }
  }
  return {};
}

wal::Result<> writePlan(runtime::PosixFolder& folder, const ClusterLayout& layout) {
  std::string plan = std::format("servers = {}\nport = {}\n", layout.servers, layout.port);
  if (layout.peerPort) plan += std::format("peer-port = {}\n", *layout.peerPort);
  const std::string temporary = std::format("{}.new", planFile);
  const auto file = folder.create(temporary);
  if (!file) return std::unexpected(file.error());
  wal::Result<> result = (*file)->write(0, plan);
  if (result) result = (*file)->sync();
  if (result) result = folder.rename(temporary, planFile);
  return result ? folder.sync() : result;
}

std::vector<PlannedMember> planMembers(const ClusterOptions& options, const ClusterLayout& layout) {
  std::map<std::string, std::uint64_t> ports;  // founders are numbered in the order of addresses
  for (std::uint64_t port = layout.port; port < layout.port + layout.servers; ++port) {
    ports[loopbackAt(layout.peerPortOf(port))] = port;
  }
  std::string all;
  for (const auto& [peer, port] : ports) all += (all.empty() ? "" : ",") + peer;
  std::vector<PlannedMember> members;
  members.reserve(layout.servers);
  for (const auto& [peer, port] : ports) {
    std::vector<std::string> flags = {
        "--data",           memberFolder(options.data, members.size() + 1),
        "--listen",         loopbackAt(port),
        "--peer",           peer,
        "--cluster",        all,
        "--log-replication"};
    if (const std::optional<Duration> timeout = options.electionTimeout) {
      flags.insert(flags.end(), {"--election-timeout", std::format("{}us", timeout->count())});
    }
    if (options.leaseReads) flags.emplace_back("--lease-reads");
    if (options.clusterEnabled) flags.emplace_back("--cluster-enabled");
    members.push_back({port, std::move(flags)});
  }
  return members;
}

}  // namespace

std::vector<Flag> clusterFlags(ClusterOptions& out) {
  return {
      optionalFlag(countFlag, "servers", out.servers, defaultServers, {1, maxLocalMembers},
                   "Number of members"),
      optionalFlag(countFlag, "port", out.port, defaultFirstPort, {1, highestPort},
                   "Client port of the first member"),
      optionalFlag(countFlag, "peer-port", out.peerPort, peerPortFor(defaultFirstPort),
                   {1, highestPort}, "Peer port of the first member"),
      optionalFlag(timeFlag, "election-timeout", out.electionTimeout, Options().electionTimeout,
                   {minElectionTimeout, maxElectionTimeout}, "Minimum election timeout"),
      switchFlag("lease-reads", out.leaseReads, "Start the members with --lease-reads"),
      switchFlag("cluster-enabled", out.clusterEnabled, "Start the members with --cluster-enabled"),
      pathFlag("data", "DIR", out.data, "Directory for all members' data")};
}

Result<ClusterPlan> planCluster(const ClusterOptions& options) {
  const Result<ClusterOptions> last = previousOptions(options.data);
  if (!last) return std::unexpected(last.error());
  const std::uint64_t servers = options.servers.value_or(last->servers.value_or(defaultServers));
  const std::uint64_t port = options.port.value_or(last->port.value_or(defaultFirstPort));
  if (const std::uint64_t before = last->servers.value_or(servers); before != servers) {
    return notDone(
        std::format("--servers: '{}' has a cluster of {}, not {}. Leave out --servers to start "
                    "that one, or name another directory with --data.",
                    options.data, before, servers));
  }
  const ClusterLayout layout = {servers, port,
                                options.peerPort ? options.peerPort : last->peerPort};
  Result<> usable = checkPortRanges(layout);
  if (usable) usable = checkPortsAreFree(layout);
  if (!usable) return std::unexpected(usable.error());
  auto folder = runtime::PosixFolder::open(options.data);
  if (!folder && folder.error().code == Error::Code::FolderInUse) {
    return notDone("'" + options.data +
                   "' is in use by a running cluster. Stop that one, or name " +
                   "another directory with --data.");
  }
  if (!folder) return std::unexpected(folder.error());
  if (auto written = writePlan(**folder, layout); !written) return notDone(written.error().message);
  return ClusterPlan{planMembers(options, layout), last->servers.has_value(), std::move(*folder)};
}

std::uint64_t freeHttpPortFor(std::uint64_t port) {
  const std::uint64_t preferred = port + httpPortDistance;
  if (preferred <= highestPort && LoopbackSocket(preferred).bind() == 0) return preferred;
  LoopbackSocket any(0);
  any.bind();  // if it fails, the member refuses the port 0
  return any.port();
}

std::string fetchRaftInfo(std::uint64_t port) {
  return LoopbackSocket(port).ask("INFO raft\r\nQUIT\r\n");
}

}  // namespace raft::serve
