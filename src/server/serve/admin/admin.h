// What the verbs of `admin` share.
#pragma once
#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "serve/admin/resp_client.h"

namespace raft::serve {

struct AdminContext {
  RespClient& server;
  std::vector<std::string> operands;  // after the verb; their number is checked
  bool json;

  // Sends the command, and returns the reply. An error reply becomes an Error, and UNKNOWN its code
  // ChangeInProgress.
  Result<RespReply> call(const RespClient::Words& command) const;
  // These print the outcome, as JSON if that is wanted, and return the exit code.
  int succeed(const std::string& sentence, const nlohmann::ordered_json& object) const;
  int fail(const Error& error) const;
};

// The verb `backup`. Returns the exit code.
int backupVerb(const AdminContext& admin);

}  // namespace raft::serve
