// Replicas in one process, and state machines for them.
#pragma once
#include <array>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>

#include "runtime/loopback_test_support.h"
#include "runtime/replica.h"

namespace raft::runtime {

// Appends each command to a text, and replies with the text's length. It cannot be copied.
struct Journal {
  std::string apply(std::string_view command) {
    if (command == "throw") throw std::runtime_error("no such command");
    return std::to_string(text->append(command).size());
  }
  std::string save() const { return *text; }
  void load(std::string_view bytes) { *text = bytes; }

  std::unique_ptr<std::string> text = std::make_unique<std::string>();
};

// A Journal with streams and freeze(). Its save throws if the text begins with "!".
struct StreamedJournal : Journal {
  struct Frozen {
    void save(SnapshotSink& sink) const {
      if (text.starts_with('!')) throw std::runtime_error("cannot save");
      for (std::size_t at = 0; at < text.size(); at += 1000) sink.write(text.substr(at, 1000));
    }
    std::string text;
  };
  Frozen freeze() const { return {*text}; }
  void save(SnapshotSink& sink) const { freeze().save(sink); }
  void load(SnapshotSource& source) {
    while (source.left() > 0) *text += source.read(777);
  }
};

// Options for the founders of a cluster, and for further members. Each starts on request.
template <class M = Journal>
class Cluster {
 public:
  static constexpr std::size_t most = 5;

  explicit Cluster(std::size_t founders, const std::string& host = "127.0.0.1")
      : founders_(founders) {
    for (std::size_t i = 0; i < most; ++i) {
      options[i] = {.data = scratch / std::to_string(i),
                    .address = host + ":" + ports_[i].reserve(),
                    .timeout = patience,
                    .electionTimeout = std::chrono::milliseconds(100)};
    }
    for (std::size_t i = 0; i < founders; ++i) {
      for (std::size_t j = 0; j < founders; ++j) options[i].cluster.push_back(options[j].address);
    }
  }

  Replica<M>& start(std::size_t i) {
    replicas_[i].reset();
    auto opened = Replica<M>::open(options[i]);
    if (!opened) throw std::runtime_error(opened.error().message);
    replicas_[i] = std::make_unique<Replica<M>>(std::move(*opened));
    return *replicas_[i];
  }
  Cluster& startFounders() {
    for (std::size_t i = 0; i < founders_; ++i) start(i);
    return *this;
  }
  Replica<M>& operator[](std::size_t i) { return *replicas_[i]; }

  // Waits until one of the members leads.
  std::size_t leader() {
    std::size_t i = 0;
    const bool isFound = eventually([&] {
      i = (i + 1) % most;
      return replicas_[i] && replicas_[i]->status().role == RoleName::Leader;
    });
    if (!isFound) throw std::runtime_error("No member leads.");
    return i;
  }

  // The text at that member, or why it cannot be read.
  std::string textAt(std::size_t i) {
    const Result text = replicas_[i]->read([](const M& state) { return *state.text; });
    return text ? *text : text.error().message;
  }

  const Scratch scratch;
  std::array<Options, most> options;

 private:
  std::size_t founders_;
  std::array<TestSocket, most> ports_;
  std::array<std::unique_ptr<Replica<M>>, most> replicas_;
};

// A result as text, for a comparison that shows the error.
template <class T>
std::string shown(const Result<T>& result) {
  if (!result) {
    const bool isUnknown = result.error().kind == Error::Kind::Unknown;
    return (isUnknown ? "Unknown: " : "NotDone: ") + result.error().message;
  }
  if constexpr (std::is_same_v<T, std::string>) return *result;
  return "ok";
}

}  // namespace raft::runtime
