#include "serve/member/reloader.h"

#include <fstream>
#include <sstream>
#include <utility>

#include <sys/stat.h>

#include "serve/flags/settings_file.h"
#include "serve/limits.h"
#include "serve/member/credentials.h"
#include "serve/member/log.h"

namespace raft::serve {

bool Reloader::WatchedFile::refresh() {
  struct stat status = {};
  const bool exists = ::stat(path.c_str(), &status) == 0;
  isPipe = exists && S_ISFIFO(status.st_mode);
  std::ostringstream read;
  if (std::cmp_greater(status.st_size, maxWatchedFileBytes)) {
    read << status.st_ino << ' ' << status.st_ctim.tv_sec << ' ' << status.st_ctim.tv_nsec << '\n';
  } else if (exists && S_ISREG(status.st_mode)) {
    read << std::ifstream(path).rdbuf();
  }
  const bool isInPlace = std::exchange(inode, status.st_ino) == status.st_ino;
  if (!isInPlace) mayBeCut = false;
  if (read.view() == bytes) return false;
  bytes = read.str();
  mayBeCut = isPassword && isInPlace && !bytes.empty() && !bytes.ends_with('\n');
  return true;
}

Reloader::Reloader(ServerSettings& settings) : settings_(settings) {
  for (const PasswordFile& file : {settings.password, settings.adminPassword}) {
    if (file.path.empty()) continue;
    files_.push_back({.path = file.path, .isPassword = true});
    // The file may have changed since its flag was read.
    if (files_.back().refresh() && readPasswords(file.path).value_or(file.lines) != file.lines)
      isDue_ = true;
  }
  for (const Tls& tls : {settings.tls, settings.member.tls.value_or(Tls())}) {
    for (const std::string& path : {tls.ca, tls.certificate, tls.key}) {
      if (!path.empty()) files_.emplace_back(WatchedFile{.path = path}).refresh();
    }
  }
}

void Reloader::reload(StoreServer& server) {
  refreshFiles();
  for (WatchedFile& file : files_) file.mayBeCut = false;
  lastFailure_.clear();
  install(server, readCredentials(settings_));
}

void Reloader::poll(StoreServer& server) {
  const auto now = std::chrono::steady_clock::now();
  if (now < nextPoll_) return;
  nextPoll_ = now + std::chrono::seconds(1);
  if (refreshFiles() || !isDue_) return;
  const Result<ClientCredentials> fresh = readIfComplete();
  // A writer may have begun meanwhile.
  if (!refreshFiles()) install(server, fresh);
}

bool Reloader::refreshFiles() {
  bool hasChanged = false;
  for (WatchedFile& file : files_) hasChanged = file.refresh() || hasChanged;
  isDue_ = isDue_ || hasChanged;
  return hasChanged;
}

Result<ClientCredentials> Reloader::readIfComplete() const {
  for (const WatchedFile& file : files_) {
    if (file.mayBeCut) {
      return notDone("'" + file.path + "' does not end with a newline, so it may be half " +
                     "written. Add the newline, or send SIGHUP.");
    }
    if (file.isPipe && !file.isPassword) {
      return notDone("'" + file.path + "' is a pipe, which can be read only once. Restart the " +
                     "member.");
    }
  }
  return readCredentials(settings_);
}

void Reloader::install(StoreServer& server, const Result<ClientCredentials>& fresh) {
  const Result<> installed = fresh ? server.reload(*fresh) : std::unexpected(fresh.error());
  isDue_ = !installed;
  if (!installed) {
    const std::string& why = installed.error().message;
    if (std::exchange(lastFailure_, why) == why) return;
    return writeLog({"other", "reloadFailed",
                     "This member keeps the certificates and the password that it had. " + why});
  }
  lastFailure_.clear();
  // The server opens again for a restore.
  settings_.password = fresh->password;
  settings_.adminPassword = fresh->adminPassword;
  settings_.member.password = passwordOfPeers(fresh->password, fresh->adminPassword);
  writeLog({"other", "reloaded",
            "This member has reloaded its certificates and passwords, if it has any."});
}

}  // namespace raft::serve
