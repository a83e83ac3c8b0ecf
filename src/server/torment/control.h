// What an operator does with the members: asks them, changes them, and compares their data.
#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "serve/admin/resp_client.h"
#include "torment/testbed.h"

namespace raft::torment {

// One command on a connection of its own. Returns nothing after any error.
std::optional<serve::RespReply> callServer(const Testbed& testbed, std::size_t server,
                                           const serve::RespClient::Words& command,
                                           Duration timeout = std::chrono::seconds(2));

using Commands = std::vector<serve::RespClient::Words>;
// Sends them at once, on a connection of their own. Returns the last reply, which may be an error.
std::optional<serve::RespReply> askServer(const Testbed& testbed, std::size_t server,
                                          const Commands& commands, Duration timeout);

// The fields of a reply to INFO, by their names.
std::map<std::string, std::string> fieldsOfInfo(const std::string& reply);

// Whether each member takes a write, and all name one leader in one term.
bool isClusterWhole(const Testbed& testbed);
// Whether each member accepts data, and reports no problem, such as a full disk.
bool haveAllRoom(const Testbed& testbed);
// Nothing if it does not answer, or no cluster has admitted it.
std::optional<std::string> numberOf(const Testbed& testbed, std::size_t server);

// The member that says it leads, in the highest term.
std::optional<std::size_t> findLeader(const Testbed& testbed);

// Each member's number, by its server.
using MemberNumbers = std::map<std::size_t, std::string>;
// Waits until each member says that exactly these members vote. Then the cluster survives the loss
// of any one. Like the next function, it returns nothing if the run is aborted.
std::optional<MemberNumbers> awaitAgreedVoters(const Testbed& testbed, RunState& run);

// Waits until each member takes a write, and reads all its data. A difference is a failure.
std::optional<std::map<std::string, std::string>> awaitEqualContents(const Testbed& testbed,
                                                                     RunState& run);

}  // namespace raft::torment
