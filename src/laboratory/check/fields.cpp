#include "check/fields.h"

#include <algorithm>
#include <ranges>
#include <unordered_map>
#include <utility>

namespace raft::check {
namespace {

// The names of each role, the most certain one first.
constexpr std::pair<Role, std::string_view> usualNames[] = {
    {Role::Process, "process clientid client processid proc worker workerid thread threadid"},
    {Role::Type, "type"},
    {Role::OpId, "opid"},
    {Role::Id, "id"},
    {Role::Function, "f op operation optype opkind function func method kind action"},
    {Role::Key, "key k"},
    {Role::Scope,
     "register reg object obj keyname keyid path bucket table namespace db database queue topic"},
    {Role::Value, "value val newvalue new inputvalue inputval arg to"},
    {Role::Expected, "expected expectedvalue expectedval expect old oldvalue comparevalue from"},
    {Role::Version, "version"},
    {Role::Input, "input request command cmd args"},
    {Role::Output, "output outputvalue outputval result response reply"},
    {Role::Found, "found exists present"},
    {Role::Status, "status outcome state code statuscode httpstatus"},
    {Role::Error, "error err errormessage errormsg errmsg exception"},
    {Role::Succeeded, "ok success succeeded successful acked acknowledged"},
    {Role::Applied, "applied committed"},
    {Role::Swapped, "swapped matched casok casapplied cassuccess"},
    {Role::Failed, "failed fail"},
    {Role::Rejected, "rejected aborted"},
    {Role::Unknown, "unknown indeterminate ambiguous uncertain maybe pending timedout timeout"},
    {Role::Returned, "returned completed complete finished done"},
};
// The names of times may have an ending: "call_ns", "StartTime".
constexpr std::pair<Role, std::string_view> timeNames[] = {
    {Role::Call, "call invoke invoked invocation start started begin"},
    {Role::Return, "return ret returned response complete completed end ended finish finished"},
    {Role::Time, "time timestamp ts"},
};
constexpr std::string_view timeEndings[] = {"", "ns", "us", "ms", "time", "timens", "ts", "at"};

struct Meaning {
  Role role = Role::Other;
  std::uint32_t rank = 0;
};

Meaning meaningOfName(const std::string& name) {
  static const auto meanings = [] {
    std::unordered_map<std::string, Meaning> out;
    const auto add = [&](Role role, std::string_view names, std::string_view ending) {
      for (const auto each : std::views::split(names, ' ')) {
        out.try_emplace(std::string(each.begin(), each.end()).append(ending),
                        Meaning{role, static_cast<std::uint32_t>(out.size())});
      }
    };
    for (const auto& [role, names] : usualNames) add(role, names, "");
    for (const std::string_view ending : timeEndings) {
      for (const auto& [role, names] : timeNames) add(role, names, ending);
    }
    add(Role::Time, "t at when", "");
    return out;
  }();
  const auto found = meanings.find(name);
  return found == meanings.end() ? Meaning{} : found->second;
}

// Some names have several uses, and the value tells which.
Meaning meaningOfField(const std::string& name, const Form& value) {
  constexpr std::uint32_t last = 0xffffffff;
  const Meaning usual = meaningOfName(name);
  const bool isNumber = value.kind == Form::Kind::Number;
  if ((name == "kind" || name == "event") && eventTypeOf(value)) return {Role::Type, last};
  if (usual.role == Role::Input && name != "input" && value.kind != Form::Kind::Map) {
    return {isWord(value) && name != "args" ? Role::Function : Role::Other, last};
  }
  if (usual.role == Role::Returned && (isNumber || value.text.contains(':')))
    return {Role::Return, last};
  if (isNumber && (name == "timeout" || (usual.role == Role::Applied && !truthOf(value))))
    return {};
  return usual;
}

}  // namespace

Fields::Fields(const Form& map) {
  all.reserve(map.items.size() / 2);
  std::vector<std::pair<std::string, Position>> known;
  for (std::size_t i = 0; i + 1 < map.items.size(); i += 2) {
    const Form& name = map.items[i];
    std::string plain = plainName(name.text);
    const auto [role, rank] = meaningOfField(plain, map.items[i + 1]);
    all.push_back({role, rank, &name, &map.items[i + 1]});
    if (role == Role::Other) continue;
    for (const auto& [earlier, at] : known) {
      if (earlier != plain) continue;
      unreadable(name.at, "{} appears again, after {}:{}: expected it once", name.called(), at.line,
                 at.column);
    }
    known.emplace_back(std::move(plain), name.at);
  }
  // Beside the time of an invocation, a number called "response" is a time too.
  const Field* const call = find(Role::Call);
  if (!call || has(Role::Return) || !plainName(call->name->text).starts_with("invo")) return;
  for (Field& field : all) {
    const bool isNumber = field.value->kind == Form::Kind::Number;
    if (isNumber && plainName(field.name->text) == "response") field.role = Role::Return;
  }
}

Field* Fields::find(Role role) {
  Field* best = nullptr;
  for (Field& field : all) {
    if (field.role == role && (!best || field.rank < best->rank)) best = &field;
  }
  return best;
}

const Form* Fields::read(Role role) {
  Field* const field = find(role);
  if (!field) return nullptr;
  field->isRead = true;
  return field->value;
}

std::string plainName(std::string_view name) {
  std::string out;
  for (const char byte : name) {
    if (byte == '_' || byte == '-' || byte == ':' || byte == ' ' || byte == '?') continue;
    out += byte >= 'A' && byte <= 'Z' ? static_cast<char>(byte - 'A' + 'a') : byte;
  }
  return out;
}

bool isWord(const Form& form) {
  using Kind = Form::Kind;
  return form.kind == Kind::Keyword || form.kind == Kind::String || form.kind == Kind::Symbol;
}

bool isZero(const Form* form) {
  if (!form) return true;
  if (form->kind == Form::Kind::Number) return canonicalNumber(form->text) == "0";
  if (form->kind == Form::Kind::Boolean) return form->text == "false";
  return form->text.empty() && form->items.empty();
}

bool isNemesis(const Form& process) {
  return process.kind == Form::Kind::Keyword || process.text == "nemesis" ||
         process.text.starts_with(":");
}

std::optional<bool> truthOf(const Form& form) {
  if (form.text == "1" || form.text == "0") return form.text == "1";
  const std::string word = plainName(form.text);
  if (word == "true" || word == "false") return word == "true";
  return std::nullopt;
}

std::optional<EventType> eventTypeOf(const Form& form) {
  // Porcupine's EventKind is a Boolean.
  if (form.kind == Form::Kind::Boolean) {
    return form.text == "true" ? EventType::Return : EventType::Call;
  }
  if (!isWord(form)) return std::nullopt;
  const std::string word = plainName(form.text);
  if (word == "invoke" || word == "call") return EventType::Call;
  if (word == "ok") return EventType::Ok;
  if (word == "fail") return EventType::Fail;
  if (word == "info") return EventType::Info;
  if (word == "return" || word == "response") return EventType::Return;
  return std::nullopt;
}

}  // namespace raft::check
