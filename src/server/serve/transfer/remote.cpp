#include "serve/transfer/remote.h"

#include <algorithm>
#include <charconv>
#include <format>
#include <optional>
#include <utility>

#include "redis/protocol/words.h"
#include "runtime/address.h"
#include "serve/flags/settings_file.h"
#include "serve/transfer/failure.h"
#include "serve/transfer/limits.h"
#include "text/text.h"

namespace raft::serve::transfer {
namespace {

[[noreturn]] void refuseInput(const std::string& sentence) {
  throw Failure(sentence, exitBadInput);
}

// Removes the text up to the first separator, and that too. Returns the text.
std::string_view takeUntil(std::string_view& text, char separator) {
  const std::string_view first = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(text.size(), first.size() + 1));
  return first;
}

std::string percentDecoded(std::string_view text) {
  std::string bytes(text.substr(0, text.find('%')));
  for (text.remove_prefix(bytes.size()); !text.empty(); text.remove_prefix(1)) {
    auto byte = static_cast<unsigned char>(text[0]);
    if (byte == '%') {
      const char* digits = text.data() + 1;
      if (text.size() < 3 || std::from_chars(digits, digits + 2, byte, 16).ptr != digits + 2) {
        refuseInput("the URL has a % without two hexadecimal digits: write % itself as %25");
      }
      text.remove_prefix(2);
    }
    bytes += static_cast<char>(byte);
  }
  return bytes;
}

Endpoint parseUrl(std::string_view text, const std::string& passwordOfFile) {
  Endpoint url = {.hasTls = text.starts_with("rediss://"), .password = passwordOfFile};
  if (!url.hasTls && !text.starts_with("redis://")) {
    refuseInput("the URL must begin with redis:// or, for TLS, with rediss://");
  }
  text.remove_prefix(text.find("//") + 2);
  if (const std::size_t at = text.rfind('@'); at != std::string_view::npos) {
    std::string_view login = text.substr(0, at);
    text.remove_prefix(at + 1);
    // A word without a colon is the password, as for redis-cli, unless a file has that.
    if (login.contains(':') || !url.password.empty()) {
      url.user = percentDecoded(takeUntil(login, ':'));
    }
    if (!login.empty() && !url.password.empty()) {
      refuseInput("the URL has a password, and --password-file names one: leave one out");
    }
    url.password += percentDecoded(login);
  }
  url.address = takeUntil(text, '/');
  if (!text.empty() || url.address.contains('?')) {
    refuseInput(
        "the URL must end after its port: all databases are copied, and keep their numbers");
  }
  if (!url.address.contains(':') || url.address.ends_with(']')) url.address += ":6379";
  if (!runtime::parseAddress(url.address)) {
    refuseInput("the URL has no valid host and port: expected one such as redis://db1:6379");
  }
  return url;
}

std::optional<Tls> tlsFor(const Endpoint& url, Tls files) {
  if (files.certificate.empty() != files.key.empty()) {
    refuseInput("a certificate needs both --tls-certificate and --tls-key");
  }
  if (!url.hasTls) {
    if (files.ca.empty() && files.key.empty()) return std::nullopt;
    refuseInput("the flags for TLS need a URL that begins with rediss://");
  }
  return files;
}

// Reads "keys=2,expires=1,…". Redis and Valkey have different names for the hashes in question.
RemoteInfo::Database parseDatabaseLine(std::string_view pairs) {
  RemoteInfo::Database database;
  while (!pairs.empty()) {
    std::string_view value = takeUntil(pairs, ',');
    const std::string_view name = takeUntil(value, '=');
    if (name == "keys") database.keys = text::parseCount(value).value_or(0);
    if (name == "subexpiry" || name == "keys_with_volatile_items") {
      database.hasExpiringFields = value != "0";
    }
  }
  return database;
}

RemoteInfo parseInfo(std::string_view lines) {
  RemoteInfo info;
  while (!lines.empty()) {
    std::string_view value = takeUntil(lines, '\n');
    if (value.ends_with('\r')) value.remove_suffix(1);
    const std::string_view name = takeUntil(value, ':');
    info.fields[std::string(name)] = value;
    const auto number = name.starts_with("db") ? text::parseCount(name.substr(2)) : std::nullopt;
    if (number) info.databases[*number] = parseDatabaseLine(value);
    if (name.starts_with("cmdstat_") && takeUntil(value, '=') == "calls") {
      info.calls[std::string(name.substr(8))] = text::parseCount(takeUntil(value, ',')).value_or(0);
    }
  }
  std::erase_if(info.databases, [](const auto& each) { return each.second.keys == 0; });
  return info;
}

void checkKindOfServer(const std::string& address, const RemoteInfo& info) {
  // A member of ours has all keys, also in cluster mode.
  if (info.field("cluster_enabled") == "1" && !info.isOfRaftlab()) {
    refuseInput(address + " is a node of a Redis Cluster, and has only a part of its keys. Use a " +
                "single Redis in between (docs/server/migrating.md).");
  }
  if (info.fields.contains("sentinel_masters")) {
    refuseInput(address + " is a Sentinel, which has no keys. Name the Redis itself.");
  }
  if (!info.fields.contains("# Keyspace")) {
    refuseInput(address + " does not list its databases in INFO. If it is a proxy, name the " +
                "Redis behind it.");
  }
}

}  // namespace

std::vector<Flag> Arguments::flags() {
  return {passwordFlag(password, "Authenticate with the password in this file"),
          pathFlag("tls-ca", "FILE", tls.ca, "Trust this CA instead of the system's CAs"),
          pathFlag("tls-certificate", "FILE", tls.certificate, "Client certificate for mTLS"),
          pathFlag("tls-key", "FILE", tls.key, "Private key of --tls-certificate")};
}

void Arguments::checkOperands(std::size_t placeOfUrl, std::string_view usage) const {
  if (operands.size() == 2 && !operands[1 - placeOfUrl].contains("://")) return;
  refuseInput(std::format("expected two arguments, in this order: {}", usage));
}

std::uint64_t RemoteInfo::keys() const {
  std::uint64_t sum = 0;
  for (const auto& [number, database] : databases) sum += database.keys;
  return sum;
}

std::string RemoteInfo::field(const std::string& name) const {
  const auto found = fields.find(name);
  return found == fields.end() ? "" : found->second;
}

std::uint64_t RemoteInfo::count(const std::string& name) const {
  return text::parseCount(field(name)).value_or(0);
}

std::uint64_t RemoteInfo::callsOf(const std::string& command) const {
  const auto found = calls.find(command);
  return found == calls.end() ? 0 : found->second;
}

Endpoint Endpoint::of(std::string_view url, const Arguments& arguments, Duration patience) {
  Endpoint endpoint = parseUrl(url, arguments.password);
  const RespClientOptions options = {.address = endpoint.address,
                                     .tls = tlsFor(endpoint, arguments.tls),
                                     .maxReplyBytes = maxReplyBytes,
                                     .patienceAfterStop = patience};
  endpoint.open = [options] {
    return require(RespClient::open(options, adminTimeout), exitBadInput);
  };
  return endpoint;
}

Remote::Remote(Endpoint endpoint) : endpoint_(std::move(endpoint)) { connect(); }

void Remote::connect() {
  client_ = endpoint_.open();
  database_ = outstanding_ = 0;
  const Result<RespReply> pong = client_->call({"PING"}, adminTimeout);
  if (!pong) {
    refuseInput(pong.error().message +
                (endpoint_.hasTls ? " The URL must name a running Redis with TLS, which may need "
                                    "--tls-ca, --tls-certificate and --tls-key."
                                  : " The URL must name a running Redis; if that has TLS, write "
                                    "rediss://."));
  }
  needsLogin_ = pong->errorCode() == "NOAUTH";
  if (!endpoint_.user.empty() || !endpoint_.password.empty()) {
    logIn(endpoint_.user, endpoint_.password);
  }
  send({"INFO"});
  const RespReply info = receive();
  if (info.errorCode() == "NOAUTH") {
    refuseInput(address() + " needs a password. Give --password-file.");
  }
  if (info.isError()) refuseInput(address() + " refuses INFO: " + info.text);
  checkKindOfServer(address(), parseInfo(info.text));
}

// The words of the server's error could repeat the password.
void Remote::logIn(const std::string& user, const std::string& password) {
  send(user.empty() ? Words{"AUTH", password} : Words{"AUTH", user, password});
  const RespReply reply = receive();
  if (!reply.isError()) return;
  refuseInput(address() + " refuses the password" + (user.empty() ? "" : " or the user") +
              (reply.errorCode() == "WRONGPASS" ? "." : ". It may need none."));
}

RemoteInfo Remote::info() { return parseInfo(call({"INFO"}).text); }

RemoteInfo Remote::commandStats() {
  send({"INFO", "commandstats"});
  return parseInfo(receive().text);
}

void Remote::send(const Words& command) {
  client_->send(command);
  ++outstanding_;
}

// A reply that fails stays outstanding, so settle() finds the connection broken.
RespReply Remote::receive() {
  RespReply reply = require(client_->receive(replyTimeout));
  --outstanding_;
  return reply;
}

void Remote::refuses(std::string_view what, const RespReply& error) const {
  throw Failure(std::format("{} refuses {}: \"{}\".", address(), what, error.text));
}

// On the same connection, no later command can overtake an earlier one.
void Remote::settle() {
  for (send({"PING"}); outstanding_ > 0; --outstanding_) {
    if (!client_->receive(replyTimeout)) return connect();
  }
}

RespReply Remote::call(const Words& command) {
  send(command);
  RespReply reply = receive();
  if (reply.isError()) refuses(command[0], reply);
  return reply;
}

// A connection begins in database 0, and some hosted servers refuse SELECT.
void Remote::select(std::uint64_t database) {
  if (database == database_) return;
  send({"SELECT", std::to_string(database)});
  const RespReply reply = receive();
  if (reply.isError()) refuses(std::format("database {}", database), reply);
  database_ = database;
}

bool Remote::knows(const Words& command) {
  send(command);
  return receive().errorCode() != "ERR";
}

std::optional<std::string> Remote::setting(const std::string& name) {
  send({"CONFIG", "GET", name});
  RespReply reply = receive();
  if (reply.elements.size() != 2) return std::nullopt;
  return std::move(reply.elements[1].text);
}

void throwUnexpectedReply() { throw Failure("The server has sent an unexpected reply."); }

const RespReply& elementAt(const RespReply& array, std::size_t index) {
  if (index >= array.elements.size()) throwUnexpectedReply();
  return array.elements[index];
}

std::int64_t integerIn(const RespReply& reply) {
  const std::optional<std::int64_t> number = redis::parseInteger(reply.text);
  if (!number) throwUnexpectedReply();
  return *number;
}

}  // namespace raft::serve::transfer
