// The dates of certificates, and reading the files of TLS again.
#include "runtime/certificates.h"

#include <filesystem>
#include <fstream>

#include <gmock/gmock.h>

#include "runtime/certificates_test_support.h"
#include "runtime/cluster_test_support.h"
#include "runtime/system.h"
#include "runtime/tls.h"

namespace raft::runtime::certificates_test {
namespace {

using std::chrono::days;
using testing::HasSubstr;

void overwrite(const Tls& files, const Tls& with) {
  for (const auto file : {&Tls::ca, &Tls::certificate, &Tls::key}) {
    if (files.*file == with.*file) continue;
    std::filesystem::copy_file(with.*file, files.*file,
                               std::filesystem::copy_options::overwrite_existing);
  }
}

TEST(Certificates, TheOwnTheIntermediateAndTheAuthoritysHaveAlarms) {
  const Scratch scratch;
  Authority authority(scratch / "ca");
  const Tls files = authority.issue("IP:127.0.0.1", days(100));
  std::ofstream(files.certificate, std::ios::app)
      << std::ifstream(authority.issue("DNS:between", days(50)).certificate).rdbuf();
  const Result<TlsContext> context = loadTlsForClients(files);
  ASSERT_TRUE(context);
  const Validities all = validitiesOf(context->get(), files);
  ASSERT_EQ(all.size(), 3);
  const Duration now = sinceEpochOf<std::chrono::system_clock>();
  EXPECT_EQ(whichIsInvalid(all, now) + whichEndsSoon(all, now + days(19)), "");
  EXPECT_THAT(whichEndsSoon(all, now + days(21)), HasSubstr(files.certificate + "' expires at 2"));
  EXPECT_THAT(whichIsInvalid(all, now + days(51)), HasSubstr("expired at"));
  EXPECT_THAT(whichIsInvalid(all, now - days(1)), HasSubstr("is not valid before"));
  EXPECT_THAT(whichEndsSoon(all, now + days(360)), HasSubstr("'/CN=ca' in '" + files.ca));
}

TEST(Certificates, OneThatHasExpiredIsAProblem) {
  Cluster cluster(1);
  Authority authority(cluster.scratch / "ca");
  const Tls files = authority.issue("IP:127.0.0.1");
  std::ofstream(files.ca, std::ios::app)
      << std::ifstream(authority.issue("IP:127.0.0.1", -std::chrono::minutes(1)).certificate)
             .rdbuf();
  cluster.options[0].tls = files;
  Replica<Journal>& member = cluster.start(0);
  EXPECT_TRUE(
      eventually([&] { return member.status().problemCode == Error::Code::CertificateInvalid; }));
}

TEST(Certificates, AReloadClearsTheAlarmAndServesNewConnections) {
  Cluster cluster(1);
  const Tls files = Authority(cluster.scratch / "old").issue("IP:127.0.0.1", days(10));
  cluster.options[0].tls = files;
  Replica<Journal>& member = cluster.start(0);
  ASSERT_TRUE(eventually([&] { return !member.status().alarms.empty(); }));
  EXPECT_EQ(member.status().alarms.at(0).code, Error::Code::CertificateExpiring);

  Authority next(cluster.scratch / "next");
  overwrite(files, next.issue("IP:127.0.0.2"));
  EXPECT_THAT(shown(member.reloadTls()), HasSubstr("would refuse the certificate"));
  EXPECT_EQ(member.status().alarms.size(), 1);

  overwrite(files, next.issue("IP:127.0.0.1"));
  EXPECT_EQ(shown(member.reloadTls()), "ok");
  EXPECT_TRUE(eventually([&] { return member.status().alarms.empty(); }));
  cluster.options[1].tls = next.issue("IP:127.0.0.1");
  cluster.start(1);
  EXPECT_EQ(shown(member.add(cluster.options[1].address)), "ok");
}

}  // namespace
}  // namespace raft::runtime::certificates_test
