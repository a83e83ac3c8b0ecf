// Opens data directories with each marker of a store. `stores write` has made them with 0.16.0.
#include <atomic>
#include <cstdlib>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "support.h"

namespace {

// Stands for a database that has lost all commits in a power cut, and has only its first text.
struct Store {
  explicit Store(std::string first) : text(std::move(first)) {}
  std::string apply(std::string_view command) { return text += command; }
  std::string save() const {
    if (text == "unreadable") throw std::runtime_error("the store cannot be read");
    return text;
  }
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

bool endsInSync = false;

struct Synced : Seeded {
  using Seeded::Seeded;
  void sync(const raft::Mark& last) const {
    EXPECT(last == mark);
    if (endsInSync) std::_Exit(0);
  }
};

raft::Options optionsFor(const std::string& name) {
  return {.data = "data/" + name, .address = freeAddress()};
}

template <class M>
raft::Result<raft::Replica<M>> openWith(const std::string& text, const raft::Options& options) {
  return raft::Replica<M>::open(options, [text] { return M(text); });
}

std::string textOf(auto& replica) {
  return value(replica.read([](const Store& state) { return state.text; }, patience));
}

std::pair<raft::Options, raft::Options> seededPair() {
  std::pair both(optionsFor("seeded-1"), optionsFor("seeded-2"));
  both.first.bootstrap = both.second.bootstrap = {both.first.address, both.second.address};
  return both;
}

// The process ends while all members run.
void writeAll() {
  const auto [one, other] = seededPair();
  auto first = value(openWith<Seeded>("seed", one));
  auto second = value(openWith<Seeded>("seed", other));
  value(first.propose("a", patience));
  EXPECT(textOf(second) == "seeda");
  auto waiting = value(openWith<Store>("unreadable", optionsFor("uncopied")));
  raft::Options alone = optionsFor("syncing");
  alone.cluster = {alone.address};
  endsInSync = true;
  auto syncing = value(openWith<Synced>("", alone));
  value(syncing.propose("b", patience));
  value(syncing.snapshot(patience));
}

void openSeeded() {
  const auto [one, other] = seededPair();
  EXPECT(!openWith<Seeded>("", one));
  auto first = value(openWith<Seeded>("seed", one));
  auto second = value(openWith<Seeded>("seed", other));
  EXPECT(textOf(first) == "seeda" && textOf(second) == "seeda");
}

void openTheOthers() {
  const raft::Options alone = optionsFor("syncing");
  auto syncing = value(openWith<Synced>("", alone));
  EXPECT(textOf(syncing) == "b");
  value(syncing.snapshot(patience));

  std::atomic<bool> isCopied = false;
  raft::Options joining = optionsFor("uncopied");
  joining.join = {alone.address};
  joining.onEvent = [&](const raft::node::Event& event) {
    const auto* copied = std::get_if<raft::node::event::StoreCopied>(&event);
    if (copied != nullptr && !copied->path.empty()) isCopied = true;
  };
  auto joiner = value(openWith<Store>("own", joining));
  EXPECT(textOf(joiner) == "b");
  EXPECT(eventually([&] { return isCopied.load(); }));
}

}  // namespace

int main(int argc, char** /*argv*/) {
  if (argc > 1) writeAll();
  openSeeded();
  openTheOthers();
}
