// A member with a session of `default`, and one of a named user.
#pragma once
#include <gmock/gmock.h>

#include "redis/keyspace/keyspace_test_support.h"
#include "redis/waiting/waiters_test_support.h"

namespace raft::redis::acl::users_support {

using testing::AllOf;
using testing::ElementsAre;
using testing::EndsWith;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::StartsWith;

constexpr std::string_view ok = "+OK\r\n";
constexpr std::string_view noKey = "-NOPERM No permissions to access a key\r\n";

class NamedUsers : public testing::Test, protected waiters_support::FakeMember {
 protected:
  NamedUsers() {
    observer.onKeyChanged = std::bind_front(&Waiters::onKeyChanged, &waiters);
    observer.onPublish = std::bind_front(&pubsub::Broker::publish, &server.service.broker);
    observer.onUsersChanged = std::bind_front(&ServerContext::onUsersChanged, &server.service);
    observer.onCallsDenied = std::bind_front(&ServerContext::onCallsDenied, &server.service);
    observer.onAudit = [this](const AuditRecord& record) {
      audit.emplace_back(record.user)
          .append(" ")
          .append(record.address)
          .append(" ")
          .append(record.action);
    };
    server.store = Store(&observer);
    EXPECT_EQ(byAdmin("ACL SETUSER ann on >secret ~a* &a* +@all db=0,1"), ok);
    EXPECT_EQ(byAnn("AUTH ann secret"), ok);
    audit.clear();
  }

  std::string byAdmin(const std::string& lines) { return server.talk(admin, lines + "\n"); }
  std::string byAnn(const std::string& lines) { return server.talk(ann, lines + "\n"); }
  // Returns the request for these lines, which stays pending.
  PendingRequest begin(RespSession& session, const std::string& lines) {
    session.receive(lines + "\n");
    return session.processInput(out).value_or(PendingRequest());
  }
  // Answers that request, and returns all replies since begin().
  std::string end(RespSession& session, const PendingRequest& request) {
    session.complete(server.answer(request), out);
    return std::exchange(out, {}) + server.talk(session, {});
  }
  std::string messages() { return ann.subscriber.outbox.take(out, 1000); }

  Observer observer;
  RespSession admin{server.service, 101, "h:1"};
  RespSession ann{server.service, 102, "h:2"};
  std::vector<std::string> audit;
  std::string out;
};

}  // namespace raft::redis::acl::users_support
