// Settings from the environment and from files.
//
// CLI11 can read both, but it lets a file override the environment, and its errors name no line.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "serve/flags/flag.h"

namespace raft::serve {

struct FlagValue {
  std::string text;
  std::string origin;  // "--data", "RAFTLAB_DATA" or "my.conf:3: data"
};
// By the name of the flag. Each function here keeps the values that are there already.
using FlagValues = std::map<std::string, FlagValue>;

// The flag that each of these variables seems to mean.
using MisspeltVariables = std::map<std::string, std::string>;

// An empty variable counts as unset.
MisspeltVariables addEnvironment(const std::vector<Flag>& flags, FlagValues& values);
// Fails if such a flag has no value, since the member would start without its password, say.
Result<> checkSpelling(const MisspeltVariables& misspelt, const FlagValues& values);
// The file has lines `key = value`, and comments after #. A value may stand in quotes. An error
// names the line.
Result<> addSettingsFile(const FlagValue& path, const std::vector<Flag>& flags, FlagValues& values);
// Sets each flag that has a value. An error begins with the origin of the value.
Result<> setFlags(const std::vector<Flag>& flags, const FlagValues& values);

// The lines of a short text file, without a byte order mark and line ends.
Result<std::vector<std::string>> readTextLines(const std::string& path);
// Returns the file's password, or its two. An error never contains one.
Result<std::vector<std::string>> readPasswords(const std::string& path);
// --password-file, which reads the first into `out`.
Flag passwordFlag(std::string& out, std::string help);

}  // namespace raft::serve
