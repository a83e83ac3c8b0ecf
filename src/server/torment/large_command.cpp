#include "torment/large_command.h"

#include <algorithm>
#include <array>
#include <format>
#include <set>

#include "raft/fields.h"
#include "text/text.h"

namespace raft::torment {
namespace {

using namespace std::chrono_literals;

// By shape: bytes, keys and calls.
constexpr auto fullSizes = std::to_array<std::uint64_t>({8'000'000, 240'000, 10'000});
constexpr std::uint64_t keysPerDeletion = 10'000;
constexpr std::size_t listsPerTransaction = 20;
constexpr Duration largeReplyTimeout = 10s;

constexpr const char* countingScript = R"(
local count, sum = 0, 0
for i = 1, tonumber(ARGV[1]) do
  for j = 1, 20 do sum = sum + j end
  count = redis.call('INCR', KEYS[1])
end
return count)";

}  // namespace

LargeCommand::LargeCommand(const Testbed& testbed, RunState& run, std::uint64_t number,
                           std::size_t server)
    : testbed_(testbed),
      run_(run),
      shape_(static_cast<Shape>(number % fullSizes.size())),
      quarters_(std::min<std::uint64_t>(1 + number / fullSizes.size(), 4)),
      prefix_(std::format("big{}:", number)),
      server_(server) {}

// Many keys cost far more than the rest, at each restart too. So they begin smaller still.
std::uint64_t LargeCommand::size() const {
  static_assert(std::size(fullSizes) == enumeratorCount<Shape>);
  const std::uint64_t part = fullSizes.at(static_cast<std::size_t>(shape_)) / 4 * quarters_;
  return shape_ == Shape::Keys ? part / 4 * quarters_ : part;
}

std::string LargeCommand::description() const {
  if (shape_ == Shape::Value) return std::format("a SET of {} MB", size() / 1'000'000);
  if (shape_ == Shape::Script) return "a script with " + text::counted(size(), "call");
  return "an MSET of " + text::counted(size(), "key") + ", and KEYS";
}

bool LargeCommand::perform() {
  if (shape_ == Shape::Value) return setValue();
  return shape_ == Shape::Keys ? setKeys() : runScript();
}

// No two parts of the value are equal, so one in a wrong place shows.
bool LargeCommand::setValue() {
  std::string value;
  while (value.size() < size()) value.append(keyAt(value.size())).append(1000, '.');
  value.resize(size());
  write({"SET", keyAt(1), value}, "OK");
  return holds(value);
}

bool LargeCommand::runScript() {
  const std::string calls = std::to_string(size());
  write({"EVAL", countingScript, "1", keyAt(1), calls}, calls);
  return holds(calls);
}

// The pattern visits all keys, and fits one in a hundred.
bool LargeCommand::setKeys() {
  serve::RespClient::Words command = {"MSET"};
  for (std::uint64_t place = 1; place <= size(); ++place) {
    command.push_back(keyAt(place));
    command.emplace_back("v");
  }
  write(command, "OK");
  const serve::RespClient::Words list = {"KEYS", prefix_ + "*00"};
  const std::optional<serve::RespReply> alone = read({list});
  if (!alone || !listsKeys(*alone)) return false;

  Commands transaction(listsPerTransaction + 2, list);
  transaction.front() = {"MULTI"};
  transaction.back() = {"EXEC"};
  const std::optional<serve::RespReply> lists = ask(transaction);
  if (!lists) return true;
  expect(lists->elements.size() == listsPerTransaction, "EXEC lacks replies");
  for (const serve::RespReply& each : lists->elements) listsKeys(each);
  return true;
}

// Over a slow link it outlasts the member's timeout. A later write there then ends after it.
void LargeCommand::write(const serve::RespClient::Words& command, const std::string& expected) {
  if (const std::optional<serve::RespReply> reply = ask({command})) {
    isStored_ = expect(reply->text == expected, "the reply is " + text::quoted(reply->text));
  } else {
    read({{"DEL", "none"}});
  }
}

// Retries for up to largeReplyTimeout.
std::optional<serve::RespReply> LargeCommand::read(const Commands& commands) {
  const Duration end = run_.now() + largeReplyTimeout;
  std::optional<serve::RespReply> reply = ask(commands);
  while (!reply && run_.now() < end && run_.sleep(100ms)) reply = ask(commands);
  return reply;
}

// Nothing if the cluster is not available, or a transaction's many searches pass the limit of work.
std::optional<serve::RespReply> LargeCommand::ask(const Commands& commands) {
  moveOnIfDown();
  const Duration calledAt = run_.now();
  std::optional<serve::RespReply> reply = askServer(testbed_, server_, commands, largeReplyTimeout);
  if (!reply || !reply->isError()) return reply;
  if (reply->errorCode() == "EXECABORT" && reply->text.contains("copying and searching"))
    return std::nullopt;
  const bool hasNoRoom = reply->errorCode() == "OOM" && run_.mayLackRoom(calledAt);
  expect(hasNoRoom || reply->errorCode() == "CLUSTERDOWN" || reply->errorCode() == "UNKNOWN",
         "the reply to " + commands.back().front() + " is " + text::quoted(reply->text));
  return std::nullopt;
}

// This and the next: a write without a reply may be missing, but never in part.
bool LargeCommand::holds(const std::string& value) {
  const std::optional<serve::RespReply> reply = read({{"GET", keyAt(1)}});
  if (!reply) return false;
  if (reply->kind == serve::RespReply::Kind::Null) {
    expect(!isStored_, "its key is missing");
    return false;
  }
  return expect(reply->text == value, "its key has another value");
}

bool LargeCommand::listsKeys(const serve::RespReply& reply) {
  if (reply.elements.empty() && !isStored_) return false;
  std::set<std::string> missing;
  for (std::uint64_t place = 100; place <= size(); place += 100) missing.insert(keyAt(place));
  const std::size_t wanted = missing.size();
  for (const serve::RespReply& key : reply.elements) missing.erase(key.text);
  isStored_ = true;
  return expect(missing.empty() && reply.elements.size() == wanted,
                std::format("KEYS lists {} in place of {}, and lacks {}", reply.elements.size(),
                            wanted, missing.size()));
}

bool LargeCommand::expect(bool isRight, const std::string& otherwise) {
  if (!isRight)
    run_.fail(std::format("After {} at {}, {}.", description(), letterOf(server_), otherwise));
  return isRight;
}

void LargeCommand::moveOnIfDown() {
  for (std::size_t i = 0; i < testbed_.size() && !testbed_.isListening(server_); ++i) {
    server_ = (server_ + 1) % testbed_.size();
  }
}

// A member waits for a log of its last snapshot's size before it saves the next. So a large
// one must not stay the last.
void LargeCommand::cleanUp() {
  const std::uint64_t keys = shape_ == Shape::Keys ? size() : 1;
  for (std::uint64_t first = 1; first <= keys; first += keysPerDeletion) {
    serve::RespClient::Words command = {"DEL"};
    for (std::uint64_t place = first; place < first + keysPerDeletion && place <= keys; ++place) {
      command.push_back(keyAt(place));
    }
    const auto remove = [&] {
      if (ask({command})) return true;
      server_ = (server_ + 1) % testbed_.size();
      return false;
    };
    if (!run_.await("the keys of " + description() + " are deleted", remove)) return;
  }
  for (const std::size_t member : testbed_.members()) {
    if (run_.isOver()) return;
    if (callServer(testbed_, member, {"GET", "none"}))
      callServer(testbed_, member, {"RAFT", "SNAPSHOT"});
  }
}

}  // namespace raft::torment
