// Ports and waiting. Only a run that fails waits long.
#pragma once
#include <chrono>
#include <cstdlib>
#include <string>
#include <thread>
#include <utility>

#include <arpa/inet.h>
#include <netinet/in.h>
#include <raftlab/runtime/replica.h>
#include <sys/socket.h>

#include "expect.h"

constexpr std::chrono::seconds patience(90);

// The socket stays bound, so Linux gives its port to nobody else, and a member may listen there.
inline std::string freeAddress() {
  const int holder = ::socket(AF_INET, SOCK_STREAM, 0);
  if (holder < 0) std::abort();
  const int on = 1;
  EXPECT(::setsockopt(holder, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) == 0);
  sockaddr_in address = {};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof address;
  EXPECT(::bind(holder, reinterpret_cast<sockaddr*>(&address), size) == 0);
  EXPECT(::getsockname(holder, reinterpret_cast<sockaddr*>(&address), &size) == 0);
  return "127.0.0.1:" + std::to_string(ntohs(address.sin_port));
}

// Whether the condition comes true.
bool eventually(const auto& condition) {
  const auto end = std::chrono::steady_clock::now() + patience;
  while (!condition()) {
    if (std::chrono::steady_clock::now() > end) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
  return true;
}

// The value of a call that must succeed.
template <class T>
T value(raft::Result<T> result) {
  if (!result) expect(false, result.error().message.c_str(), __FILE__, __LINE__);
  return std::move(result).value();
}
