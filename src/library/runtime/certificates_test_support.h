// A certificate authority for the tests of TLS.
#pragma once
#include <chrono>
#include <memory>
#include <string>
#include <utility>

#include <gtest/gtest.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include "runtime/options.h"

namespace raft::runtime {

class Authority {
 public:
  // `path` is the prefix of the authority's files.
  explicit Authority(std::string path) : path_(std::move(path)) {
    certificate_ = sign(key_, path_.substr(path_.rfind('/') + 1), NID_basic_constraints, "CA:TRUE",
                        std::chrono::days(365));
    PEM_write_bio_X509(fileAt(path_ + ".pem").get(), certificate_.get());
  }

  // `names` is such as "IP:127.0.0.1,DNS:localhost".
  Tls issue(const std::string& names, std::chrono::seconds life = std::chrono::days(365)) {
    const std::string stem = path_ + "-" + std::to_string(++serial_);
    const Tls files = {.ca = path_ + ".pem", .certificate = stem + ".pem", .key = stem + ".key"};
    const Key key = newKey();
    const Certificate certificate = sign(key, "member", NID_subject_alt_name, names, life);
    PEM_write_bio_X509(fileAt(files.certificate).get(), certificate.get());
    PEM_write_bio_PrivateKey(fileAt(files.key).get(), key.get(), nullptr, nullptr, 0, nullptr,
                             nullptr);
    return files;
  }

 private:
  using Key = std::shared_ptr<EVP_PKEY>;
  using Certificate = std::shared_ptr<X509>;

  static Key newKey() { return {EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519"), EVP_PKEY_free}; }
  static std::shared_ptr<BIO> fileAt(const std::string& path) {
    return {BIO_new_file(path.c_str(), "w"), BIO_free};
  }

  Certificate sign(const Key& key, const std::string& name, int kind, const std::string& value,
                   std::chrono::seconds life) {
    Certificate made(X509_new(), X509_free);
    X509_set_version(made.get(), X509_VERSION_3);
    ASN1_INTEGER_set(X509_get_serialNumber(made.get()), serial_);
    X509_gmtime_adj(X509_getm_notBefore(made.get()), -3600);
    X509_gmtime_adj(X509_getm_notAfter(made.get()), life.count());
    X509_NAME_add_entry_by_txt(X509_get_subject_name(made.get()), "CN", MBSTRING_ASC,
                               reinterpret_cast<const unsigned char*>(name.c_str()), -1, -1, 0);
    const Certificate& issuer = certificate_ ? certificate_ : made;
    X509_set_issuer_name(made.get(), X509_get_subject_name(issuer.get()));
    X509_set_pubkey(made.get(), key.get());
    X509_EXTENSION* extension = X509V3_EXT_conf_nid(nullptr, nullptr, kind, value.c_str());
    X509_add_ext(made.get(), extension, -1);
    X509_EXTENSION_free(extension);
    EXPECT_GT(X509_sign(made.get(), key_.get(), nullptr), 0);
    return made;
  }

  std::string path_;
  int serial_ = 1;
  Key key_ = newKey();
  Certificate certificate_;
};

}  // namespace raft::runtime
