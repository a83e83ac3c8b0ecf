// The fields of a record, by what their names mean. Recorders agree on few names, so each role has
// several, and letter case, '_' and '-' do not count. Internal.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "check/form.h"

namespace raft::check {

enum class Role : std::uint8_t {
  Other,
  Process,
  Type,  // the type of an event
  OpId,
  Id,  // pairs a call and a return
  Time,
  Function,
  Key,
  Scope,  // may name an object, too
  Value,
  Expected,  // by a compare-and-set
  Version,
  Input,
  Output,
  Call,  // the time
  Return,
  Found,
  // The following roles tell the outcome.
  Status,     // a word
  Error,      // any text
  Succeeded,  // true or false, as all below
  Applied,    // says nothing about a read
  Swapped,    // says something only about a compare-and-set
  Failed,
  Rejected,
  Unknown,
  Returned,
};

struct Field {
  Role role;
  std::uint32_t rank;  // if several fields have one role, the lowest rank counts
  const Form* name;
  const Form* value;
  bool isRead = false;
};

// Refers to the map, which must outlive it.
class Fields {
 public:
  Fields() = default;
  // Throws Unreadable if a name with a role appears twice.
  explicit Fields(const Form& map);

  // The field that counts for a role, or null.
  Field* find(Role role);
  bool has(Role role) { return find(role) != nullptr; }
  // Returns the field's value, or null. Marks the field as read.
  const Form* read(Role role);

  std::vector<Field> all = {};
};

// "ClientId" and ":client-id" are "clientid".
std::string plainName(std::string_view name);
// Whether it is a string, a keyword or a symbol.
bool isWord(const Form& form);
// Whether it is missing, or what Go writes for a variable that was never set.
bool isZero(const Form* form);
// Whether the name of a process is not that of a client. Jepsen's nemesis injects faults.
bool isNemesis(const Form& process);
// The meaning of true, false, 1 and 0, also in quotes.
std::optional<bool> truthOf(const Form& form);

// What an event is: the call of an operation, one of Jepsen's three responses, or a return, whose
// other fields tell the outcome.
enum class EventType : std::uint8_t { Call, Ok, Fail, Info, Return };
std::optional<EventType> eventTypeOf(const Form& form);

}  // namespace raft::check
