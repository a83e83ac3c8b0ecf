// Opens the data directories of 0.16.0/runtime/stores.tar.gz, which have the markers of a store.
#include <chrono>
#include <exception>
#include <iostream>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

#include <arpa/inet.h>
#include <netinet/in.h>
#include <raftlab/runtime/replica.h>
#include <sys/socket.h>

namespace {

constexpr std::chrono::seconds patience(90);  // only a run that fails waits so long

void require(bool holds, const std::string& complaint) {
  if (!holds) throw std::runtime_error(complaint);
}

template <class T>
T value(raft::Result<T> result) {
  if (!result) throw std::runtime_error(result.error().message);
  return std::move(result).value();
}

// The socket stays bound, so Linux gives its port to nobody else, and a member may listen there.
std::string freeAddress() {
  const int holder = ::socket(AF_INET, SOCK_STREAM, 0);
  const int on = 1;
  sockaddr_in address = {};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof address;
  require(holder >= 0 && ::setsockopt(holder, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) == 0 &&
              ::bind(holder, reinterpret_cast<sockaddr*>(&address), size) == 0 &&
              ::getsockname(holder, reinterpret_cast<sockaddr*>(&address), &size) == 0,
          "no port is free");
  return "127.0.0.1:" + std::to_string(ntohs(address.sin_port));
}

// Stands for a database that has lost all commits in a power cut, and has only its first text.
struct Store {
  static constexpr bool savesVary = true;  // so the runtime does not open it again after a load

  explicit Store(std::string first) : text(std::move(first)) {}
  std::string apply(std::string_view command) { return text += command; }
  std::string save() const { return text; }
  void load(raft::SnapshotSource& source) { text = source.read(source.left()); }
  const raft::Mark& storedMark() const { return mark; }
  void commit(const raft::Mark& next) { mark = next; }
  void sync(const raft::Mark& last) const { require(last == mark, "a sync has another mark"); }
  bool hasData() const { return !text.empty(); }

  std::string text;
  raft::Mark mark = {};
};

raft::Options optionsFor(const std::string& name) {
  return {.data = "data/" + name, .address = freeAddress()};
}

raft::Result<raft::Replica<Store>> openWith(const std::string& text, const raft::Options& options) {
  return raft::Replica<Store>::open(options, [text] { return Store(text); });
}

void requireText(auto& replica, const std::string& expected) {
  const auto text = value(replica.read([](const Store& state) { return state.text; }, patience));
  require(text == expected, "a store has '" + text + "', not '" + expected + "'");
}

void openSeeded() {
  raft::Options one = optionsFor("seeded-1");
  raft::Options other = optionsFor("seeded-2");
  one.bootstrap = other.bootstrap = {one.address, other.address};
  require(!openWith("", one), "a seeded directory accepts an empty store");
  auto first = value(openWith("seed", one));
  auto second = value(openWith("seed", other));
  requireText(first, "seeda");
  requireText(second, "seeda");
}

// The member was about to join with a store of its own.
void openUncopied(const std::string& leader) {
  raft::Options joining = optionsFor("uncopied");
  joining.join = {leader};
  require(!openWith("own", joining), "a member overwrites a store with other data");
  auto joiner = value(openWith("", joining));
  requireText(joiner, "b");
}

}  // namespace

int main() try {
  openSeeded();
  const raft::Options alone = optionsFor("syncing");
  auto syncing = value(openWith("", alone));
  requireText(syncing, "b");
  value(syncing.snapshot(patience));
  openUncopied(alone.address);
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
