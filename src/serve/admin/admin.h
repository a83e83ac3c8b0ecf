// What the verbs of `admin` share.
#pragma once
#include <string>
#include <vector>

#include "serve/admin/resp_client.h"

namespace raft::serve {

struct Admin {
  RespClient& server;
  std::vector<std::string> operands;  // after the verb; their number is checked
  bool json;

  // The server's reply. Its errors are Errors, too, with a sentence for the operator.
  Result<RespReply> ask(const RespClient::Words& command) const;
  // These print the outcome, as JSON if that is wanted, and return the exit code.
  int succeed(const std::string& sentence, const std::string& jsonObject) const;
  int fail(const Error& error) const;
};

// The verb `backup`. Returns the exit code.
int saveBackup(const Admin& admin);

}  // namespace raft::serve
