#include "serve/member/credentials.h"

#include <filesystem>

#include "runtime/certificates.h"
#include "runtime/system.h"
#include "runtime/tls.h"
#include "serve/flags/settings_file.h"
#include "serve/member/log.h"

namespace raft::serve {

Result<std::unique_ptr<asio::ssl::context>> tlsForClients(const Tls& files) {
  if (files.certificate.empty()) return nullptr;
  Result<runtime::TlsContext> loaded = runtime::loadTlsForClients(files, "--tls-");
  if (loaded) return std::make_unique<asio::ssl::context>(loaded->release());
  return std::unexpected(loaded.error());
}

Result<ClientCredentials> readCredentials(const ServerSettings& settings) {
  Result<std::string> password = settings.password;
  std::error_code ignored;
  // A pipe can be read only once.
  if (!settings.passwordFile.empty() &&
      !std::filesystem::is_other(settings.passwordFile, ignored)) {
    password = readPassword(settings.passwordFile);
  }
  if (!password) return notDone("--password-file: " + password.error().message + ".");
  auto tls = tlsForClients(settings.tls);
  if (!tls) return std::unexpected(tls.error());
  const std::string invalid =
      runtime::whichIsInvalid(runtime::validitiesOf(*tls ? (*tls)->native_handle() : nullptr,
                                                    {.certificate = settings.tls.certificate}),
                              runtime::sinceEpochOf<std::chrono::system_clock>());
  if (!invalid.empty()) return notDone(invalid);
  return ClientCredentials{std::move(*password), std::move(*tls)};
}

void logFailedReload(const Error& error) {
  writeLog({"other", "reloadFailed",
            "This member keeps the certificates and the password that it had. " + error.message});
}

}  // namespace raft::serve
