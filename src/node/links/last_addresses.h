// The IP address at which each member with a host name was last seen. Members meet there while
// names are stale or do not resolve.
//
// Its file is a mere hint, since the handshake tells who answers. So it may be lost or outdated.
// Each line has a member's address, a blank, and the same with the IP address for the name.
#pragma once
#include <map>
#include <string>

#include "node/host.h"
#include "node/members/roster.h"
#include "wal/folder.h"

namespace raft::node {

class LastAddresses {
 public:
  // Reads the file.
  LastAddresses(Host& host, wal::Folder& folder, const Roster& roster);

  // The member with that address is at the other end of this connection.
  void note(const std::string& address, LinkId link);
  // These two return an empty string if there is none.
  std::string numericOf(const std::string& address) const;
  std::string addressOf(const std::string& numeric) const;

 private:
  void save();

  Host& host_;
  wal::Folder& folder_;
  const Roster& roster_;
  std::map<std::string, std::string> numerics_ = {};  // by address
  bool isSaving_ = false;
  bool isSaved_ = true;
};

}  // namespace raft::node
