#include "kv/machine.h"

#include <utility>

#include "raft/assert.h"

namespace raft::kv {

namespace {

using Status = Reply::Status;
using Values = Tree<Command, Command>;

// The reply to each operation, and its effect on the values.

template <class Any>
Reply on(const Any&, const Values&) {  // an operation on sessions, or any other text
  return {};
}

Reply on(const Malformed& malformed, const Values&) {
  return {Status::Malformed, malformed.expected};
}

Reply on(const Get& get, const Values& values) {
  const Command* value = values.find(get.key);
  return value ? Reply{Status::Value, *value} : Reply{Status::NotThere};
}

Reply on(const Put& put, Values& values) {
  values.set(put.key, put.value);
  return {Status::Ok};
}

Reply on(const Append& append, Values& values) {
  const Command* before = values.find(append.key);
  std::string value(before ? before->bytes() : std::string_view());
  value += append.value.bytes();
  const Command after{std::string_view(value)};
  values.set(append.key, after);
  return {Status::Value, after};
}

Reply on(const CompareAndSet& cas, Values& values) {
  const Command* value = values.find(cas.key);
  if (!value) return {Status::NotThere};
  if (*value != cas.expected) return {Status::Different, *value};
  values.set(cas.key, cas.value);
  return {Status::Ok};
}

Reply on(const Delete& erase, Values& values) {
  if (!values.find(erase.key)) return {Status::NotThere};
  values.erase(erase.key);
  return {Status::Ok};
}

// A machine as bytes: a header line, numbers of eight bytes with the lowest first, texts as length
// and bytes, and a checksum of all that precedes it.

constexpr std::string_view header = "raftlab kv 1\n";  // change the number with the layout
constexpr std::uint64_t numberSize = 8;

struct StateWriter {
  std::string out{header};

  void number(std::uint64_t number) {
    char digits[numberSize];
    for (std::uint64_t i = 0; i < numberSize; ++i) digits[i] = static_cast<char>(number >> 8 * i);
    out.append(digits, numberSize);
  }
  void bytes(std::string_view bytes) {
    number(bytes.size());
    out += bytes;
  }
  void session(std::uint64_t id, const Session& session) {
    number(id);
    number(session.lastUsed.value);
    number(session.firstUnanswered);
    number(session.kept.size());
    for (const Session::Kept& each : session.kept) {
      number(each.sequence);
      number(static_cast<std::uint64_t>(each.reply.status));
      bytes(each.reply.value.bytes());
    }
  }
};

// Reads values from the left. After the first missing one, all are absent.
struct Reader {
  std::string_view in;
  bool good = true;

  std::uint64_t number() {
    if (in.size() < numberSize) good = false;
    if (!good) return 0;
    std::uint64_t number = 0;
    for (std::uint64_t i = 0; i < numberSize; ++i) {
      number |= std::uint64_t{static_cast<unsigned char>(in[i])} << 8 * i;
    }
    in.remove_prefix(numberSize);
    return number;
  }
  std::string_view bytes() {
    const std::uint64_t size = number();
    if (size > in.size()) good = false;
    if (!good) return {};
    const std::string_view bytes = in.substr(0, size);
    in.remove_prefix(size);
    return bytes;
  }
  Session session() {
    Session session{.lastUsed = number(), .firstUnanswered = number()};
    for (std::uint64_t count = number(); good && count > 0; --count) {
      Session::Kept kept{.sequence = number(), .reply = {}};
      const std::uint64_t status = number();
      kept.reply = {static_cast<Reply::Status>(status), bytes()};
      good = good && status <= static_cast<std::uint64_t>(Reply::Status::TooMany);
      session.kept.push_back(std::move(kept));
    }
    return session;
  }
  std::uint32_t limit() {
    const std::uint64_t limit = number();
    good = good && 0 < limit && limit <= UINT32_MAX;
    return good ? static_cast<std::uint32_t>(limit) : 1;
  }
};

}  // namespace

Machine::Machine(const Limits& limits) : sessions_(limits) {
  RAFT_ASSERT(limits.sessions > 0 && limits.outstanding > 0, "there is room for a session");
}

// 5. Apply command in log order
// 7. Reply OK with state machine output
Outcome Machine::apply(Index index, const Entry& entry) {
  RAFT_ASSERT(index == lastApplied_ + 1, "entries are applied in order, each once");
  lastApplied_ = index;
  return entry.type == EntryType::Command ? applyCommand(index, entry.command) : Outcome();
}

// Not inlined, so that a no-op does not pay for its large frame.
[[gnu::noinline]] Outcome Machine::applyCommand(Index index, const Command& command) {
  const Request request = parse(command.bytes());
  const auto carryOut = [&] {
    return std::visit([&](const auto& each) { return on(each, values_); }, request.operation);
  };
  Outcome out{
      .kind = Outcome::Kind::Applied, .session = request.session, .sequence = request.sequence};
  if (std::holds_alternative<Register>(request.operation)) {
    out.expired = sessions_.open(index);
    out.session = index.value;
    out.reply = {Status::Registered, std::string_view(std::to_string(index.value))};
  } else if (std::holds_alternative<Close>(request.operation)) {
    const bool open = sessions_.all().find(request.session);
    out.reply = {.status = open ? Status::Ok : Status::NoSession};
    sessions_.close(request.session);
  } else if (request.session == 0) {
    out.reply = carryOut();
    if (std::holds_alternative<Other>(request.operation)) out.kind = Outcome::Kind::Nothing;
  } else {
    const auto [reply, isRepeated] = sessions_.answer(index, request, carryOut);
    out.reply = reply;
    if (isRepeated) out.kind = Outcome::Kind::Repeated;
  }
  if (out.reply.refused()) out.kind = Outcome::Kind::Refused;
  return out;
}

std::string Machine::save() const {
  StateWriter to;
  to.number(lastApplied_.value);
  to.number(sessions_.limits().sessions);
  to.number(sessions_.limits().outstanding);
  to.number(values_.size());
  values_.each([&](const Command& key, const Command& value) {
    to.bytes(key.bytes());
    to.bytes(value.bytes());
  });
  to.number(sessions_.all().size());
  sessions_.all().each([&](std::uint64_t id, const Session& each) { to.session(id, each); });
  to.number(hashOf(std::string_view(to.out)));
  return std::move(to.out);
}

std::optional<Machine> Machine::load(std::string_view bytes, const char** wrong) {
  const auto refuse = [&](const char* sentence) -> std::optional<Machine> {
    if (wrong) *wrong = sentence;
    return std::nullopt;
  };
  if (!bytes.starts_with(header)) return refuse("it does not begin as a snapshot of ours");
  if (bytes.size() < header.size() + numberSize) return refuse("it ends too early");
  Reader sum{bytes.substr(bytes.size() - numberSize)};
  bytes.remove_suffix(numberSize);
  if (sum.number() != hashOf(bytes)) return refuse("its checksum is not that of its bytes");

  Reader from{bytes.substr(header.size())};
  const Index lastApplied = from.number();
  Machine out({.sessions = from.limit(), .outstanding = from.limit()});
  out.lastApplied_ = lastApplied;
  Command last;
  const std::uint64_t keys = from.number();
  for (std::uint64_t i = 0; from.good && i < keys; ++i) {
    const Command key = from.bytes();
    if (i > 0 && !precedes(last, key)) return refuse("its keys are not in order");
    out.values_.set(key, from.bytes());
    last = key;
  }
  std::uint64_t lastId = 0;
  for (std::uint64_t count = from.number(); from.good && count > 0; --count) {
    const std::uint64_t id = from.number();
    Session session = from.session();
    if (!from.good) break;
    if (id <= lastId) return refuse("its sessions are not in order");
    if (!out.sessions_.restore(id, std::move(session), lastApplied)) {
      return refuse("it holds a session that cannot be");
    }
    lastId = id;
  }
  if (!from.good) return refuse("it ends too early, or a number in it is out of bounds");
  if (!from.in.empty()) return refuse("something follows its end");
  return out;
}

}  // namespace raft::kv
