#include "redis/acl/logout.h"

#include <array>

#include "redis/acl/permission.h"

namespace raft::redis::acl {

void appendLogout(std::string& request, std::string_view user, std::uint64_t sparedClient) {
  const std::string client = std::to_string(sparedClient);
  appendCommand(request, std::array<std::string_view, 4>{"", "logout", user, client});
}

void logOut(const WriteCall& call) {
  RequestState& request = call.request;
  if (!permits(request, *findCommand("client|kill", request.version), call.args, call.reply))
    return;
  if (!request.spend(workPerUserChange, call.reply)) return;
  const std::string_view name = call.args[2];
  const bool isOwnUser = request.user != nullptr && request.user->name == name;
  Users& users = call.data.users;
  if (users.logOut(name, parseInteger(call.args[3]).value_or(0))) {
    if (isOwnUser) request.user = users.find(name).get();
    request.audit.add("CLIENT KILL USER " + std::string(name));
    if (request.observer != nullptr) request.observer->onUsersChanged(users);
  }
  call.reply.ok();
}

}  // namespace raft::redis::acl
