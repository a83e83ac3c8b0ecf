// The files of TLS of a running member: reading them again, and the alarms about their dates.
#pragma once
#include <algorithm>
#include <iterator>
#include <memory>
#include <optional>
#include <string>

#include "node/node.h"
#include "runtime/certificates.h"
#include "runtime/limits.h"
#include "runtime/loop_service.h"
#include "runtime/network.h"
#include "runtime/system.h"
#include "runtime/tls.h"

namespace raft::runtime {

class Credentials {
 public:
  // The context is null without TLS.
  using Loaded = std::shared_ptr<Result<TlsContext>>;

  explicit Credentials(const Options& options)
      : files_(options.tls), address_(options.address), prefix_(options.names.tlsFilePrefix) {}

  // Reads and checks the files. Any thread may call it; only the loop calls the others.
  Loaded load() const {
    Result<TlsContext> context = TlsContext(nullptr, SSL_CTX_free);
    if (const Result<Address> own = parseAddress(address_); files_ && own) {
      context = loadTls(*files_, *own, prefix_);
    }
    return std::make_shared<Result<TlsContext>>(std::move(context));
  }

  Result<> install(Result<TlsContext>& loaded, Network& network) {
    if (!loaded) return std::unexpected(loaded.error());
    if (*loaded) network.replaceTls(std::move(*loaded));
    own_.reset();
    return {};
  }

  // Sets the alarms, if a check is due. `service` may be null.
  void check(node::Node& node, const Network& network, const LoopService* service, Time now) {
    if (own_ && now < checkAt_) return;
    checkAt_ = now + certificateCheckInterval;
    if (!own_) own_ = validitiesOf(network.tls(), files_.value_or(Tls()));
    Validities all = *own_;
    if (service != nullptr) std::ranges::copy(service->certificates, std::back_inserter(all));
    const Duration wallTime = sinceEpochOf<std::chrono::system_clock>();
    node.setAlarm(Error::Code::CertificateInvalid, whichIsInvalid(all, wallTime));
    node.setAlarm(Error::Code::CertificateExpiring, whichEndsSoon(all, wallTime));
  }

 private:
  const std::optional<Tls> files_;
  const std::string address_;
  const std::string prefix_;
  std::optional<Validities> own_;  // nothing until the next check
  Time checkAt_ = {};
};

}  // namespace raft::runtime
