#include "serve/admin/target.h"

#include <initializer_list>

#include "runtime/address.h"
#include "serve/flags/settings_file.h"
#include "serve/flags/subcommand.h"

namespace raft::serve {
namespace {

constexpr const char* defaultServer = "127.0.0.1:7001";

// Gives the flag the value of the first of these keys that the file has.
Result<> setFromKeys(const Flag& flag, const FlagValues& file,
                     std::initializer_list<const char*> keys) {
  for (const char* key : keys) {
    if (file.contains(key)) return setFlags({flag}, {{flag.name, file.at(key)}});
  }
  return {};
}

// Takes the address that the member tells its clients.
Result<> takeServerAddress(const FlagValues& file, std::string& address) {
  Result<> set = setFromKeys(listenFlag("server", address, ""), file, {"advertise", "listen"});
  if (!set || address.empty() || !runtime::parseAddress(address)->isWildcard) return set;
  std::string peer = defaultServer;
  set = setFromKeys(memberFlag("peer", peer, ""), file, {"peer"});
  address = peer.substr(0, peer.rfind(':')) + address.substr(address.rfind(':'));
  return set;
}

// The settings do not say who has signed the member's certificate, so this takes the likeliest.
Result<> takeTlsFiles(const FlagValues& file, Tls& tls) {
  const auto take = [&](std::string& path, std::initializer_list<const char*> keys) -> Result<> {
    if (!path.empty()) return {};
    return setFromKeys(pathFlag("tls", "FILE", path, ""), file, keys);
  };
  if (!file.contains("tls-certificate")) return {};
  Result<> set = take(tls.ca, {"tls-ca", "peer-ca", "tls-certificate"});
  if (!set || !file.contains("tls-ca")) return set;
  set = take(tls.certificate, {"tls-certificate"});
  return set ? take(tls.key, {"tls-key"}) : set;
}

// Opens no file that a flag replaces, since the user may lack the permission.
Result<> takeServeSettings(TargetFlags& flags) {
  FlagValues file;
  Result<> set = addSettingsFile({flags.settingsFile, "--settings"}, serveSubcommand().flags, file);
  if (set && flags.address.empty()) set = takeServerAddress(file, flags.address);
  if (set && flags.password.empty() && flags.adminPassword.empty()) {
    set = setFromKeys(passwordFlag(flags.password, ""), file,
                      {"admin-password-file", "password-file"});
  }
  return set ? takeTlsFiles(file, flags.tls) : set;
}

}  // namespace

std::vector<Flag> targetFlags(TargetFlags& out) {
  Flag adminPassword = passwordFlag(out.adminPassword, "Use the admin password in this file");
  adminPassword.name = "admin-password-file";
  return {memberFlag("server", out.address,
                     std::string("Client address of any member (default: ") + defaultServer + ")"),
          passwordFlag(out.password, "Authenticate with the password in this file"),
          adminPassword,
          pathFlag("tls-ca", "FILE", out.tls.ca, "Use TLS, and verify the server with this CA"),
          pathFlag("tls-certificate", "FILE", out.tls.certificate, "Client certificate for mTLS"),
          pathFlag("tls-key", "FILE", out.tls.key, "Private key of --tls-certificate"),
          pathFlag("settings", "FILE", out.settingsFile,
                   "Read defaults for these flags from a configuration file of `serve`")};
}

Result<RespClientOptions> resolveTarget(TargetFlags flags) {
  if (!flags.settingsFile.empty()) {
    if (const Result<> read = takeServeSettings(flags); !read) return std::unexpected(read.error());
  }
  const Tls& tls = flags.tls;
  if (tls.certificate.empty() != tls.key.empty() || (tls.ca.empty() && !tls.key.empty())) {
    return notDone("a certificate needs all of --tls-certificate, --tls-key and --tls-ca");
  }
  RespClientOptions target = {
      .address = flags.address.empty() ? defaultServer : flags.address,
      .password = flags.adminPassword.empty() ? flags.password : flags.adminPassword};
  if (!tls.ca.empty()) target.tls = tls;
  return target;
}

}  // namespace raft::serve
