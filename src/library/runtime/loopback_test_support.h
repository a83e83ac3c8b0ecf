// What the tests of the runtime need of this machine: ports on loopback, and folders.
#pragma once
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <stdexcept>
#include <string>
#include <thread>

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

namespace raft::runtime {

// Long enough for a busy machine. A test that passes never waits that long.
constexpr std::chrono::seconds patience(60);

inline bool eventually(const std::function<bool()>& condition) {
  const auto end = std::chrono::steady_clock::now() + patience;
  while (!condition()) {
    if (std::chrono::steady_clock::now() > end) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
  return true;
}

// A plain TCP socket on 127.0.0.1.
class TestSocket {
 public:
  TestSocket() = default;
  TestSocket(const TestSocket&) = delete;
  ~TestSocket() { ::close(descriptor_); }

  int descriptor() const { return descriptor_; }

  // Takes a free port and returns it. While the socket lives, the system gives the port to no other
  // test, but a member can listen there.
  std::string reserve() const {
    const int on = 1;
    sockaddr_in address = loopback(0);
    socklen_t size = sizeof address;
    EXPECT_EQ(::setsockopt(descriptor_, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on), 0);
    EXPECT_EQ(::bind(descriptor_, reinterpret_cast<sockaddr*>(&address), size), 0);
    EXPECT_EQ(::getsockname(descriptor_, reinterpret_cast<sockaddr*>(&address), &size), 0);
    return std::to_string(ntohs(address.sin_port));
  }
  // The system then accepts connections, and nobody reads them.
  bool listen() const { return ::listen(descriptor_, 16) == 0; }
  bool connect(const std::string& address) const {
    sockaddr_in to = loopback(std::stoi(address.substr(address.rfind(':') + 1)));
    return ::connect(descriptor_, reinterpret_cast<sockaddr*>(&to), sizeof to) == 0;
  }
  void send(const std::string& bytes) const {
    ::send(descriptor_, bytes.data(), bytes.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
  }
  // Whether the other side has closed. It drops what has arrived.
  bool isClosed() const {
    char byte = 0;
    ssize_t size = 1;
    while (size > 0) size = ::recv(descriptor_, &byte, 1, MSG_DONTWAIT);
    return size == 0 || errno != EAGAIN;
  }

 private:
  static sockaddr_in loopback(int port) {
    sockaddr_in address = {};
    address.sin_family = AF_INET;
    address.sin_port = htons(port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    return address;
  }

  int descriptor_ = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
};

inline bool hasIpv6() {
  const int descriptor = ::socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (descriptor < 0) return false;
  sockaddr_in6 address = {};
  address.sin6_family = AF_INET6;
  address.sin6_addr = in6addr_loopback;
  const int error = ::bind(descriptor, reinterpret_cast<sockaddr*>(&address), sizeof address);
  ::close(descriptor);
  return error == 0;
}

// A new folder, which is removed at the end.
class Scratch {
 public:
  Scratch() {
    if (::mkdtemp(path_.data()) == nullptr) throw std::runtime_error("Cannot make " + path_);
  }
  Scratch(const Scratch&) = delete;
  ~Scratch() {
    std::error_code ignored;
    std::filesystem::remove_all(path_, ignored);
  }
  std::string operator/(const std::string& name) const { return path_ + "/" + name; }

 private:
  std::string path_ = std::filesystem::temp_directory_path() / "raftlab-runtime-XXXXXX";
};

}  // namespace raft::runtime
