// Opens the data directories of 0.16.0/runtime/stores.tar.gz, which have the markers of a store.
#include <atomic>
#include <chrono>
#include <exception>
#include <iostream>
#include <stdexcept>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <variant>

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
  explicit Store(std::string first) : text(std::move(first)) {}
  std::string apply(std::string_view command) { return text += command; }
  std::string save() const { return text; }
  void load(std::string_view bytes) { text = bytes; }
  const raft::Mark& storedMark() const { return mark; }
  void commit(const raft::Mark& next) { mark = next; }

  std::string text;
  raft::Mark mark = {};
};

struct Seeded : Store {
  using Store::Store;
  bool hasData() const { return !text.empty(); }
};

struct Synced : Seeded {
  using Seeded::Seeded;
  void sync(const raft::Mark& last) const { require(last == mark, "a sync has another mark"); }
};

raft::Options optionsFor(const std::string& name) {
  return {.data = "data/" + name, .address = freeAddress()};
}

template <class M>
raft::Result<raft::Replica<M>> openWith(const std::string& text, const raft::Options& options) {
  return raft::Replica<M>::open(options, [text] { return M(text); });
}

void requireText(auto& replica, const std::string& expected) {
  const auto text = value(replica.read([](const Store& state) { return state.text; }, patience));
  require(text == expected, "a store has '" + text + "', not '" + expected + "'");
}

void openSeeded() {
  raft::Options one = optionsFor("seeded-1");
  raft::Options other = optionsFor("seeded-2");
  one.bootstrap = other.bootstrap = {one.address, other.address};
  require(!openWith<Seeded>("", one), "a seeded directory accepts an empty store");
  auto first = value(openWith<Seeded>("seed", one));
  auto second = value(openWith<Seeded>("seed", other));
  requireText(first, "seeda");
  requireText(second, "seeda");
}

// The member has not yet saved a copy of its own store, and does so when it joins.
void openUncopied(const std::string& leader) {
  std::atomic<bool> isCopied = false;
  raft::Options joining = optionsFor("uncopied");
  joining.join = {leader};
  joining.onEvent = [&](const raft::node::Event& event) {
    const auto* copied = std::get_if<raft::node::event::StoreCopied>(&event);
    if (copied != nullptr && !copied->path.empty()) isCopied = true;
  };
  auto joiner = value(openWith<Store>("own", joining));
  requireText(joiner, "b");
  for (const auto end = std::chrono::steady_clock::now() + patience; !isCopied;) {
    require(std::chrono::steady_clock::now() < end, "the store is not copied");
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
}

}  // namespace

int main() try {
  openSeeded();
  const raft::Options alone = optionsFor("syncing");
  auto syncing = value(openWith<Synced>("", alone));
  requireText(syncing, "b");
  value(syncing.snapshot(patience));
  openUncopied(alone.address);
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
