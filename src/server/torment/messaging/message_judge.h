// What publishers sent and subscribers received, and whether all saw one order without a gap.
//
// The rules use only the order of calls and replies, so a slow machine only weakens them.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "torment/messaging/call.h"

namespace raft::torment {

struct Message {
  std::string channel = {};
  std::string text = {};  // no other message has it
  bool operator==(const Message&) const = default;
};

// A PUBLISH, or a transaction or a script with several.
struct Publication {
  Call call = {};
  std::vector<Message> messages = {};
};

struct Receipt {
  Message message = {};
  Duration time = {};
};

// One connection of a subscriber.
struct Subscription {
  Call call = {};                          // which ends with the confirmation
  std::vector<std::string> channels = {};  // that it names, or that its pattern matches
  std::vector<Receipt> receipts = {};
};

struct MessageHistory {
  std::vector<Publication> publications = {};
  std::vector<Subscription> subscriptions = {};
};

// Returns the sentences about a mistake, if there is one.
std::optional<std::string> judgeMessages(const MessageHistory& history);
// A line for each publication, and for each subscription and its receipts.
std::string linesOf(const MessageHistory& history);

}  // namespace raft::torment
