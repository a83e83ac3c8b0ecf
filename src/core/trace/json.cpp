#include "trace/json.h"

#include <algorithm>
#include <concepts>
#include <initializer_list>
#include <iterator>
#include <type_traits>

#include "raft/fields.h"
#include "text/text.h"
#include "trace/phrase.h"

namespace raft::trace {

namespace {

bool isAnyOf(std::string_view name, std::initializer_list<std::string_view> names) {
  return std::ranges::find(names, name) != names.end();
}

// Writes an object, field by field. Leaves out absent optionals.
class JsonObject {
 public:
  JsonObject(std::string& out, const Names& names) : out_(out), names_(names) { out_ += '{'; }
  ~JsonObject() { out_ += '}'; }
  JsonObject(const JsonObject&) = delete;
  JsonObject& operator=(const JsonObject&) = delete;

  template <class T>
  void field(std::string_view name, const T& value) {
    if constexpr (requires { value.has_value(); }) {
      if (value) field(name, *value);
    } else if constexpr (std::same_as<T, Command>) {
      if (text::isUtf8(value.bytes())) return field(name, value.bytes());
      field(std::string(name) + "Hex", text::hex(value.bytes()));
    } else {
      if (out_.back() != '{') out_ += ',';
      out_.append("\"").append(name).append("\":");
      append(value);
    }
  }
  template <PlainStruct T>
  void fieldsOf(const T& all) {
    eachField(all, [&](std::string_view name, const auto& value) { field(name, value); });
  }

 private:
  template <class T>
  void append(const T& value) {
    if constexpr (std::same_as<T, bool>) {
      out_ += value ? "true" : "false";
    } else if constexpr (std::same_as<T, ServerId>) {
      append(names_.of(value));
    } else if constexpr (std::same_as<T, Duration> || std::same_as<T, Time>) {
      append(value.count());
    } else if constexpr (std::signed_integral<T>) {
      const auto size = static_cast<std::uint64_t>(value);
      out_ += value < 0 ? "-" + text(0 - size) : text(size);
    } else if constexpr (std::integral<T>) {
      out_ += text(std::uint64_t{value});
    } else if constexpr (isCounter<T>) {
      append(value.value);
    } else if constexpr (std::is_enum_v<T>) {
      append(nameOf(value));
    } else if constexpr (std::convertible_to<const T&, std::string_view>) {
      text::appendJsonString(out_, value);
    } else if constexpr (requires { value.begin(); }) {
      out_ += '[';
      for (const auto& each : value) {
        if (out_.back() != '[') out_ += ',';
        append(each);
      }
      out_ += ']';
    } else {
      JsonObject object(out_, names_);
      object.fieldsOf(value);
    }
  }

  std::string& out_;
  const Names& names_;
};

template <>
void JsonObject::fieldsOf(const Entry& entry) {
  field("term", entry.term);
  if (entry.type == EntryType::Noop) field("noop", true);
  if (entry.type == EntryType::Command) field("command", entry.command);
  if (entry.type == EntryType::Configuration) field("configuration", decode(entry.command));
}

template <>
void JsonObject::fieldsOf(const Configuration& configuration) {
  field("voters", configuration.voters);
  if (configuration.isJoint()) field("nextVoters", configuration.nextVoters);
  field("learners", configuration.learners);
}

// Messages and facts are objects with the fields of their structs, with few exceptions.

template <>
void JsonObject::fieldsOf(const Envelope& envelope) {
  constexpr std::string_view rpcs[] = {
      "RequestVote",     "RequestVoteResponse",     "AppendEntries", "AppendEntriesResponse",
      "InstallSnapshot", "InstallSnapshotResponse", "PreVote",       "PreVoteResponse",
      "TimeoutNow"};
  static_assert(std::size(rpcs) == std::variant_size_v<Message>);
  field("from", envelope.from);
  field("to", envelope.to);
  field("rpc", rpcs[envelope.message.index()]);
  const auto tell = [&]<class T>(std::string_view name, const T& value) {
    const bool rare = isAnyOf(name, {"leadershipTransfer", "round", "writing", "priority",
                                     "couldWin", "hint", "canLead"});
    const bool isUsual = (value == T{}) != (name == "canLead");  // which is true by default
    if (!rare || !isUsual) field(name, value);
  };
  std::visit([&](const auto& rpc) { eachField(rpc, tell); }, envelope.message);
}

struct WhatFields {
  JsonObject& o;
  ServerId whose;  // Fact::server

  template <class Kind>
  void operator()(const Kind& f) {
    eachField(f, [&](std::string_view name, const auto& field) { tell(name, field); });
  }
  void operator()(const MembershipChange& f) {
    operator()(f.change);
    if (f.wish != ChangeConfiguration{}) operator()(f.wish);
  }
  template <class T>
  void tell(std::string_view name, const T& field) {
    if (isAnyOf(name, {"of", "joint", "preVoted", "canLead", "preVotes", "leadershipTransfer",
                       "heard", "leaves", "pipelined", "committed", "took", "awaited", "digest"})) {
      return;  // `reason` has it, or readers do not need it
    }
    const bool rare = isAnyOf(
        name, {"handsOver", "hint", "snapshot", "servers", "reply", "session", "sequence", "down"});
    if (rare && field == T{}) return;
    if (name == "term") name = "entryTerm";  // "term", "server" and "kind" are the fact's own
    if (name == "kind") name = "outcome";
    if (name == "leaderId") name = "leader";
    if (name == "envelope") name = "message";
    if constexpr (std::same_as<T, ServerId>) {
      if (name == "server" && field == whose) return;
      if (name == "server") name = "asked";
    }
    o.field(name, field);
  }
};

}  // namespace

void appendJson(std::string& out, const Fact& fact, const Names& names) {
  JsonObject object(out, names);
  object.field("time", fact.time);
  object.field("step", fact.step);
  if (fact.server != ServerId{0}) {
    object.field("server", fact.server);
    object.field("term", fact.term);
  }
  object.field("kind", kindName(fact));
  fact.what.visit(WhatFields{object, fact.server});
  if (!fact.reason.empty()) object.field("reason", fact.reason);
  if (!fact.rule.empty()) object.field("rule", fact.rule);
}

void JsonLines::told(const Fact& fact) {
  appendJson(out_, fact, names_);
  out_ += '\n';
}

}  // namespace raft::trace
