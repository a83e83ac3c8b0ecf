// The IP address at which each member with a host name was last seen. Members meet there while
// names are stale or do not resolve.
//
// A file keeps them across a restart. It is a mere hint, since the handshake tells who answers, so
// it may be lost or outdated. Each line has a member's address, a blank, and the same with an IP
// address for the name. Later lines are newer.
//
// A copy of the folder may run in another network, where the same names mean other machines. It
// must not reach the original's cluster. So the file counts only once a name leads to one of its IP
// addresses, or a member is met at one.
#pragma once
#include <map>
#include <string>
#include <vector>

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
  // Compares the file with the host's latest lookups.
  void tick();
  // Empty if there is none.
  std::string numericOf(const std::string& address) const;

 private:
  bool hasSeen(const std::string& address, const std::string& ip) const;
  void save();

  Host& host_;
  wal::Folder& folder_;
  const Roster& roster_;
  std::map<std::string, std::vector<std::string>> numerics_ = {};  // by address; the latest last
  bool isConfirmed_ = false;
  bool isSaving_ = false;
  bool isSaved_ = true;
};

}  // namespace raft::node
