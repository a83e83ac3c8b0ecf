#include "runtime/certificates.h"

#include <array>
#include <ctime>

#include <openssl/ssl.h>

#include "runtime/limits.h"

namespace raft::runtime {
namespace {

using std::chrono::sys_seconds;

// In seconds, since a certificate may last until the year 9999.
sys_seconds secondsOf(const ASN1_TIME* time) {
  std::tm parts = {};
  return sys_seconds(
      std::chrono::seconds(ASN1_TIME_to_tm(time, &parts) == 1 ? ::timegm(&parts) : 0));
}

sys_seconds secondsOf(Duration now) {
  return sys_seconds(std::chrono::floor<std::chrono::seconds>(now));
}

std::string dateText(sys_seconds time) {
  const std::time_t seconds = time.time_since_epoch().count();
  std::tm parts = {};
  if (::gmtime_r(&seconds, &parts) == nullptr) return "an invalid time";
  std::array<char, 64> text = {};
  return {text.data(), std::strftime(text.data(), text.size(), "%Y-%m-%d %H:%M:%S UTC", &parts)};
}

Validity validityOf(const X509* certificate, const std::string& path) {
  std::array<char, 256> subject = {};
  X509_NAME_oneline(X509_get_subject_name(certificate), subject.data(),
                    static_cast<int>(subject.size()));
  return {"The certificate '" + std::string(subject.data()) + "' in '" + path + "'",
          secondsOf(X509_get0_notBefore(certificate)), secondsOf(X509_get0_notAfter(certificate))};
}

}  // namespace

Validities validitiesOf(SSL_CTX* context, const Tls& files) {
  if (context == nullptr) return {};
  Validities all = {validityOf(SSL_CTX_get0_certificate(context), files.certificate)};
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(context, static_cast<void*>(&chain));
  for (int i = 0; i < sk_X509_num(chain); ++i) {
    all.push_back(validityOf(sk_X509_value(chain, i), files.certificate));
  }
  if (files.ca.empty()) return all;
  const auto* trusted = X509_STORE_get0_objects(SSL_CTX_get_cert_store(context));
  for (int i = 0; i < sk_X509_OBJECT_num(trusted); ++i) {
    const X509* authority = X509_OBJECT_get0_X509(sk_X509_OBJECT_value(trusted, i));
    if (authority != nullptr) all.push_back(validityOf(authority, files.ca));
  }
  return all;
}

std::string whichIsInvalid(const Validities& all, Duration now) {
  for (const Validity& one : all) {
    if (secondsOf(now) > one.until) {
      return one.name + " expired at " + dateText(one.until) +
             ", so new connections that need it fail. Replace it, and reload the certificates.";
    }
    if (secondsOf(now) < one.from) {
      return one.name + " is not valid before " + dateText(one.from) +
             ", so new connections that need it fail. Correct the clock, or replace it and reload "
             "the certificates.";
    }
  }
  return {};
}

std::string whichEndsSoon(const Validities& all, Duration now) {
  const Validity* first = nullptr;
  for (const Validity& one : all) {
    if (one.until >= secondsOf(now) && (first == nullptr || one.until < first->until)) first = &one;
  }
  if (first == nullptr || first->until - secondsOf(now) > certificateNotice) return {};
  return first->name + " expires at " + dateText(first->until) +
         ". Replace it before then, and reload the certificates.";
}

}  // namespace raft::runtime
