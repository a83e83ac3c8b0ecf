// Checks the options that the network and the node leave unchecked.
#pragma once
#include <string>
#include <vector>

#include "node/result.h"
#include "runtime/address.h"
#include "runtime/options.h"

namespace raft::runtime {

inline Result<> checkAddresses(const std::string& option, const std::vector<std::string>& addresses,
                               const node::OptionNames& names) {
  for (const std::string& text : addresses) {
    const Result<Address> address = parseMemberAddress(text, names);
    if (!address) return inOption(names, option, address.error());
  }
  return {};
}

inline Result<> checkOptions(const Options& options) {
  if (options.data.empty()) {
    return notDone(Error::Code::BadOption, "The option `data` is empty. Name a directory.");
  }
  const node::OptionNames& names = options.names;
  Result<> checked = checkAddresses(names.cluster, options.cluster, names);
  if (checked) checked = checkAddresses(names.join, options.join, names);
  return checked ? checkAddresses(names.bootstrap, options.bootstrap, names) : checked;
}

inline node::Settings settingsOf(const Options& options) {
  return {.address = options.address,
          .cluster = options.cluster,
          .join = options.join,
          .electionTimeout = options.electionTimeout,
          .snapshotAfterBytes = options.snapshotAfterBytes,
          .names = options.names,
          .maxVersion = options.maxVersion,
          .metadata = options.metadata,
          .bootstrap = options.bootstrap,
          .fingerprint = options.fingerprint,
          .leaseReads = options.leaseReads,
          .priority = options.priority,
          .standby = options.standby};
}

}  // namespace raft::runtime
