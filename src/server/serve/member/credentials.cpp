#include "serve/member/credentials.h"

#include <algorithm>
#include <filesystem>

#include "runtime/certificates.h"
#include "runtime/system.h"
#include "runtime/tls.h"
#include "serve/flags/settings_file.h"

namespace raft::serve {

namespace {

Result<PasswordFile> readPasswordsAgain(const PasswordFile& file, const std::string& flag) {
  std::error_code ignored;
  // A pipe can be read only once.
  if (file.path.empty() || std::filesystem::is_other(file.path, ignored)) return file;
  const auto lines = readPasswords(file.path);
  if (!lines) return notDone(flag + ": " + lines.error().message + ".");
  return PasswordFile{file.path, *lines};
}

}  // namespace

Result<std::unique_ptr<asio::ssl::context>> tlsForClients(const Tls& files) {
  if (files.certificate.empty()) return nullptr;
  Result<runtime::TlsContext> loaded = runtime::loadTlsForClients(files, "--tls-");
  if (loaded) return std::make_unique<asio::ssl::context>(loaded->release());
  return std::unexpected(loaded.error());
}

Result<ClientCredentials> readCredentials(const ServerSettings& settings) {
  const auto password = readPasswordsAgain(settings.password, "--password-file");
  if (!password) return std::unexpected(password.error());
  const auto admin = readPasswordsAgain(settings.adminPassword, "--admin-password-file");
  if (!admin) return std::unexpected(admin.error());
  const Result<> differ = checkPasswordsDiffer(*password, *admin);
  if (!differ) return notDone(differ.error().message + ".");
  auto tls = tlsForClients(settings.tls);
  if (!tls) return std::unexpected(tls.error());
  const std::string invalid =
      runtime::whichIsInvalid(runtime::validitiesOf(*tls ? (*tls)->native_handle() : nullptr,
                                                    {.certificate = settings.tls.certificate}),
                              runtime::sinceEpochOf<std::chrono::system_clock>());
  if (!invalid.empty()) return notDone(invalid);
  return ClientCredentials{*password, *admin, std::move(*tls)};
}

Result<> checkPasswordsDiffer(const PasswordFile& password, const PasswordFile& adminPassword) {
  if (std::ranges::find_first_of(password.lines, adminPassword.lines) == password.lines.end()) {
    return {};
  }
  return notDone(
      "--admin-password-file has a password of --password-file, so each client would be an admin: "
      "choose a different admin password");
}

std::string passwordOfPeers(const PasswordFile& password, const PasswordFile& adminPassword) {
  return (adminPassword.lines.empty() ? password : adminPassword).line(0);
}

void setPasswords(redis::ServerContext& service, const PasswordFile& password,
                  const PasswordFile& adminPassword) {
  service.password = password.line(0);
  service.secondPassword = password.line(1);
  service.adminPasswords = adminPassword.lines;
}

void tellPasswords(const redis::ServerContext& service, node::ServiceSettings& settings) {
  if (service.adminPasswords.empty()) {
    settings.secondPassword = [&service] { return service.secondPassword; };
    return;
  }
  settings.secondPassword = [&lines = service.adminPasswords] {
    return lines.size() > 1 ? lines[1] : "";
  };
  settings.clientPasswords = [&service] {
    if (service.secondPassword.empty()) return std::vector{service.password};
    return std::vector{service.password, service.secondPassword};
  };
}

}  // namespace raft::serve
