// The load of bench/server.py. Redis, etcd and raftlab-server get the same client, so that none of
// them shares the machine with a heavier one. It connects to 127.0.0.1 alone.
//
// Each client sends DEPTH requests, waits for all replies and sends again, as `redis-benchmark -P`
// does. `set` and `get` choose among KEYS keys for SECONDS, and print their figures as JSON. `fill`
// writes each key once. `repeat` is like `set`, but a request is the given commands (see Commands
// in server_protocols.h), and `fill` may name them, too. Any reply but a success ends it with exit
// code 1.
#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <iostream>
#include <memory>
#include <random>
#include <system_error>

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "bench/server_protocols.h"

namespace server_load {
namespace {

constexpr std::size_t grpcConnections = 8;
constexpr int patienceMilliseconds = 20'000;

double secondsNow() {
  return std::chrono::duration<double>(std::chrono::steady_clock::now().time_since_epoch()).count();
}

template <class Number>
Number checked(Number result, const char* call) {
  if (result < 0) throw std::system_error(errno, std::generic_category(), call);
  return result;
}

struct Work {
  std::string protocol;
  std::uint16_t port = 0;
  std::string operation;
  std::size_t clients = 0;
  std::size_t depth = 0;
  std::size_t keys = 0;
  double seconds = 0;
  std::vector<Exchange> exchanges;  // in place of SET or GET
  std::string login;                // the first command of each connection, or empty
};

// Removes `as USER PASSWORD` from the words, and returns its AUTH.
std::string takeLogin(std::vector<std::string>& words) {
  if (words.size() < 5 || words[2] != "as") return {};
  std::string login = "AUTH " + words[3] + " " + words[4] + "\r\n";
  words.erase(words.begin() + 2, words.begin() + 5);
  return login;
}

Work workOf(std::vector<std::string> words) {
  const std::string login = takeLogin(words);
  const bool isResp = !words.empty() && (words[0] == "resp" || words[0] == "resp+wait");
  const bool hasCommands = isResp && words.size() > 7 && words.size() % 2 == 1 &&
                           (words[2] == "repeat" || words[2] == "fill");
  if (!hasCommands && (words.size() != 7 || (!isResp && words[0] != "grpc") ||
                       (words[2] != "set" && words[2] != "get" && words[2] != "fill"))) {
    throw std::runtime_error(
        "usage: server_load resp|resp+wait|grpc PORT set|get|fill CLIENTS DEPTH KEYS SECONDS\n"
        "       server_load resp|resp+wait PORT repeat|fill CLIENTS DEPTH KEYS SECONDS\n"
        "                   COMMAND REPLY [COMMAND REPLY]...\n"
        "With resp, `as USER PASSWORD` may follow PORT.");
  }
  std::vector<Exchange> exchanges;
  for (std::size_t at = 7; at < words.size(); at += 2) {
    exchanges.push_back({.command = words[at], .reply = words[at + 1]});
  }
  const auto count = [](const std::string& word) { return std::max(std::stoul(word), 1UL); };
  return {.protocol = words[0],
          .port = static_cast<std::uint16_t>(count(words[1])),
          .operation = words[2],
          .clients = count(words[3]),
          .depth = count(words[4]),
          .keys = count(words[5]),
          .seconds = std::stod(words[6]),
          .exchanges = exchanges,
          .login = login};
}

// The end of the process closes its socket.
class Connection {
 public:
  Connection(const Work& work, int poller, std::size_t index)
      : socket_(checked(socket(AF_INET, SOCK_STREAM, 0), "socket")),
        poller_(poller),
        index_(index) {
    const sockaddr_in address = {.sin_family = AF_INET,
                                 .sin_port = htons(work.port),
                                 .sin_addr = {htonl(INADDR_LOOPBACK)},
                                 .sin_zero = {}};
    checked(connect(socket_, reinterpret_cast<const sockaddr*>(&address), sizeof address),
            "connect");
    const int yes = 1;
    checked(setsockopt(socket_, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes), "setsockopt");
    if (!work.login.empty()) logIn(work.login);
    watch(EPOLL_CTL_ADD);
    const bool writes = work.operation != "get";
    if (work.protocol == "grpc") {
      protocol_ = std::make_unique<Grpc>(writes);
    } else if (!work.exchanges.empty()) {
      protocol_ = std::make_unique<Commands>(work.exchanges, work.protocol == "resp+wait", index);
    } else {
      protocol_ = std::make_unique<Resp>(writes, work.protocol == "resp+wait");
    }
  }

  Protocol& protocol() { return *protocol_; }

  // Calls `answered(client)` for each reply that has arrived.
  void receive(std::vector<char>& buffer, const auto& answered) {
    const ssize_t count = recv(socket_, buffer.data(), buffer.size(), MSG_DONTWAIT);
    if (count < 0 && errno == EAGAIN) return;
    if (checked(count, "recv") == 0) throw std::runtime_error("The server has hung up.");
    input_.append(buffer.data(), static_cast<std::size_t>(count));
    std::string_view rest = input_;
    for (Protocol::Taken taken; (taken = protocol_->take(rest)).bytes > 0;) {
      rest.remove_prefix(taken.bytes);
      if (taken.client) answered(*taken.client);
    }
    input_.erase(0, input_.size() - rest.size());
  }

  void flush() {
    std::string& output = protocol_->output;
    if (output.empty()) return;
    const ssize_t count = send(socket_, output.data(), output.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
    if (count >= 0 || errno != EAGAIN) {
      output.erase(0, static_cast<std::size_t>(checked(count, "send")));
    }
    if (awaitsRoom_ == !output.empty()) return;
    awaitsRoom_ = !output.empty();
    watch(EPOLL_CTL_MOD);
  }

 private:
  void logIn(const std::string& command) const {
    checked(send(socket_, command.data(), command.size(), MSG_NOSIGNAL), "send");
    std::string reply(5, ' ');
    checked(recv(socket_, reply.data(), reply.size(), MSG_WAITALL), "recv");
    if (reply != "+OK\r\n") throw std::runtime_error("The server refuses the login.");
  }

  void watch(int operation) const {
    epoll_event event = {.events = EPOLLIN | (awaitsRoom_ ? EPOLLOUT : 0U),
                         .data = {.u64 = index_}};
    checked(epoll_ctl(poller_, operation, socket_, &event), "epoll_ctl");
  }

  int socket_;
  int poller_;
  std::size_t index_;
  bool awaitsRoom_ = false;
  std::string input_;
  std::unique_ptr<Protocol> protocol_;
};

class Load {
 public:
  explicit Load(const Work& work) : work_(work), clients_(work.clients) {
    const std::size_t count =
        work.protocol == "grpc" ? std::min(work.clients, grpcConnections) : work.clients;
    for (std::size_t index = 0; index < count; ++index) {
      connections_.emplace_back(work, poller_, index);
    }
    for (std::size_t client = 0; client < work.clients; ++client) ask(client);
    for (Connection& connection : connections_) connection.flush();
  }

  void fill() {
    const double end = secondsNow() + work_.seconds;
    while (busy_ > 0) {
      if (secondsNow() > end) throw std::runtime_error("The keys were not all written in time.");
      turn();
    }
  }

  void measure() {
    runFor(work_.seconds / 5);  // to warm up
    const double seconds = runFor(work_.seconds * 4 / 5);
    std::vector<double> times = latencies_;
    isOver_ = true;
    while (busy_ > 0) turn();  // or the next load would pay for these requests
    std::ranges::sort(times);
    std::cout << "{\"rate\": " << static_cast<double>(times.size() * work_.depth) / seconds
              << ", \"median\": " << times[times.size() / 2]
              << ", \"p99\": " << times[times.size() * 99 / 100] << ", \"requests\": " << requests_
              << "}\n";
  }

 private:
  struct Client {
    double askedAt = 0;
    std::size_t awaited = 0;
  };

  // Returns the time that it took. At least one client gets its replies.
  double runFor(double seconds) {
    const double begin = secondsNow();
    latencies_.clear();
    while (latencies_.empty() || secondsNow() < begin + seconds) turn();
    return secondsNow() - begin;
  }

  void ask(std::size_t client) {
    const bool fills = work_.operation == "fill";
    keys_.clear();
    while (keys_.size() < work_.depth && !isOver_) {
      const std::size_t key = fills ? requests_ : random_() % work_.keys;
      keys_.push_back("key:" + std::to_string(10'000'000 + key));
      ++requests_;
      isOver_ = fills && requests_ == work_.keys;
    }
    if (keys_.empty()) return;
    Protocol& protocol = connections_[client % connections_.size()].protocol();
    clients_[client] = {.askedAt = secondsNow(), .awaited = protocol.ask(client, keys_)};
    ++busy_;
  }

  void answered(std::size_t client) {
    if (--clients_[client].awaited > 0) return;
    latencies_.push_back(secondsNow() - clients_[client].askedAt);
    --busy_;
    ask(client);
  }

  void turn() {
    std::array<epoll_event, 256> events;
    const int count = checked(
        epoll_wait(poller_, events.data(), static_cast<int>(events.size()), patienceMilliseconds),
        "epoll_wait");
    if (count == 0) throw std::runtime_error("The server does not reply.");
    for (std::size_t index = 0; index < static_cast<std::size_t>(count); ++index) {
      Connection& connection = connections_[events[index].data.u64];
      connection.receive(buffer_, [this](std::size_t client) { answered(client); });
      connection.flush();
    }
  }

  Work work_;
  int poller_ = checked(epoll_create1(0), "epoll_create1");
  std::vector<Client> clients_;
  std::vector<Connection> connections_;
  std::vector<std::string> keys_;
  std::vector<double> latencies_;  // from a client's requests to the last of their replies
  std::vector<char> buffer_ = std::vector<char>(65'536);
  std::minstd_rand random_;
  std::size_t requests_ = 0;
  std::size_t busy_ = 0;  // clients that await replies
  bool isOver_ = false;
};

}  // namespace
}  // namespace server_load

int main(int count, char** words) {
  try {
    const server_load::Work work = server_load::workOf({words + 1, words + count});
    server_load::Load load(work);
    work.operation == "fill" ? load.fill() : load.measure();
    return 0;
  } catch (const std::exception& error) {
    std::cerr << error.what() << '\n';
    return 1;
  }
}
