// For libFuzzer: no bytes from a stranger or a peer crash a node, or its next start.
#include <algorithm>
#include <deque>
#include <map>

#include <fuzzer/FuzzedDataProvider.h>

#include "machine/replicated.h"
#include "node/members/roster.h"
#include "node/node.h"
#include "node/wire/frame.h"
#include "raft/wire.h"
#include "wal/memory_folder_test_support.h"

namespace raft::node {

namespace {

struct LastCommand {
  std::string last;
  std::string apply(std::string_view command) { return last = command; }
  std::string save() const { return last; }
  void load(std::string_view bytes) { last = bytes; }
  std::uint64_t digest() const { return last.size(); }
};

// As a snapshot of machine::ReplicatedState begins.
struct SavedState {
  std::uint64_t time = 0;
  ServerId lastId = 0;
  std::vector<MemberRecord> members = {};
  std::vector<machine::ReplicatedState::BatchId> sessions = {};
};

struct QuietHost final : Host {
  Time time;
  std::map<LinkId, ServerId> links;  // the open ones, each with the member that the fuzzer plays
  std::deque<std::function<void()>> jobs;

  Time now() override { return time; }
  Duration wallTime() override { return time.sinceOrigin(); }
  void dial(LinkId link, const std::string&) override { links[link] = 2; }
  void send(LinkId, std::string) override {}
  void close(LinkId link) override { links.erase(link); }
  void run(Worker, std::function<void()> work, std::function<void()> then) override {
    jobs.push_back(std::move(work));
    jobs.push_back(std::move(then));
  }
  void report(const Event&) override {}
};

// Makes values of any type from the fuzzer's bytes. Most are near those that a member would send.
struct Drawer {
  FuzzedDataProvider& input;
  Term term;
  ServerId from;
  std::deque<std::string> kept = {};  // what the views refer to

  std::uint64_t number() {
    const auto byte = input.ConsumeIntegral<std::uint8_t>();
    return byte == UINT8_MAX ? input.ConsumeIntegral<std::uint64_t>() : byte % 8;
  }
  bool rarely() { return input.ConsumeIntegral<std::uint8_t>() >= 0xf0; }
  template <class T>
  T any() {
    T value = {};
    fill(value);
    return value;
  }
  std::string_view orRaw(std::string bytes) {
    return kept.emplace_back(rarely() ? input.ConsumeRandomLengthString() : std::move(bytes));
  }

  template <class T>
    requires std::is_integral_v<T>
  void fill(T& value) {
    value = static_cast<T>(number());
  }
  template <class T>
    requires std::is_enum_v<T>
  void fill(T& value) {
    value = static_cast<T>(number() % enumeratorCount<T>);
  }
  template <class Tag, class Rep>
  void fill(Number<Tag, Rep>& value) {
    fill(value.value);
  }
  void fill(Term& value) { value = rarely() ? Term(number()) : term + number(); }
  void fill(ServerId& id) { id = from.value ^ static_cast<std::uint32_t>(number()); }
  void fill(std::string& address) { address = orRaw({static_cast<char>('a' + number() % 8)}); }
  void fill(std::string_view& bytes) { bytes = orRaw(""); }
  void fill(Command& bytes) { bytes = orRaw(""); }
  void fill(ServerSet& servers) {
    while (input.ConsumeBool()) servers.insert(1 + number() % ServerSet::maxServers);
  }
  template <class T>
  void fill(std::vector<T>& values) {
    while (input.ConsumeBool()) values.push_back(any<T>());
  }
  template <class T>
  void fill(std::optional<T>& value) {
    if (input.ConsumeBool()) value = any<T>();
  }
  template <class... Kinds>
  void fill(std::variant<Kinds...>& one) {
    auto left = input.ConsumeIntegralInRange<int>(0, sizeof...(Kinds) - 1);
    ((left-- == 0 ? void(one = any<Kinds>()) : void()), ...);
  }
  template <PlainStruct T>
  void fill(T& value) {
    eachFieldIn(UINT8_MAX, value, [&](auto& field) { fill(field); });
  }

  std::string_view request() { return orRaw(wire::bytesOf(any<machine::Payload>())); }
  void fill(Entries& entries) {
    Log log;
    while (input.ConsumeBool()) {
      const auto type = any<EntryType>();
      Entry entry{.term = any<Term>(), .type = type};
      if (type == EntryType::Configuration) entry.command = encode(any<Configuration>());
      if (type == EntryType::Command) {
        entry.command = orRaw(wire::bytesOf(machine::StampedPayload{number(), 0, request()}));
      }
      log.append(std::move(entry));
    }
    entries = log.from(1);
  }
  Rpc rpcOf(Message message) {
    std::string bytes;
    encode(Envelope{from, 1, std::move(message)}, bytes, codecVersion);
    return {orRaw(std::move(bytes))};
  }
  void fill(Rpc& rpc) { rpc = rpcOf(any<Message>()); }
  void fill(ProposeRequest& forward) { forward = {any<Term>(), request()}; }
  void fill(BlockResponse& block) {
    const std::string state = wire::bytesOf(any<SavedState>());
    const std::string length = {static_cast<char>(state.size()), 0, 0, 0};
    block = {number(), number(), number(), orRaw(length + state)};
  }
};

std::string framed(std::string_view body) {
  std::string frame;
  const std::uint64_t begin = beginFrame(frame);
  frame += body;
  endFrame(frame, begin);
  return frame;
}

std::string frameOf(const Packet& packet) { return framed(wire::bytesOf(packet)); }

// One member, whose peers the fuzzer plays.
class FuzzedMember {
 public:
  explicit FuzzedMember(FuzzedDataProvider& input) : input_(input) {
    settings_.cluster = {"a", "b", "c"};
    settings_.cluster.resize(input.PickValueInArray({3, 1, 0}));  // 0: it waits to be admitted
  }

  void run() {
    start();
    for (const ServerId peer : {2, 3}) connect(peer);
    node_->turn();
    RAFT_ASSERT(std::ranges::count(node_->status().members, true, &MemberStatus::isConnected) == 3,
                "the fuzzer gets past the handshake");
    while (node_ && input_.remaining_bytes() > 0) {
      act();
      node_->turn();
      if (!input_.ConsumeBool()) runJobs();
    }
    start();
  }

 private:
  void start() {
    node_.reset();
    host_.jobs.clear();
    machine_.emplace();
    Result<std::unique_ptr<Node>> opened = Node::open(settings_, 1, host_, folder_, *machine_);
    if (!opened) return;
    node_ = std::move(*opened);
    node_->turn();
  }

  void connect(ServerId peer) {
    const LinkId link = node_->accepted();
    host_.links[link] = peer;
    const bool waits = settings_.cluster.empty();
    Hello hello = {.cluster = waits ? 1 : initialRoster(settings_, 1)->cluster,
                   .from = {peer, peer.value, {static_cast<char>('a' + peer.value - 1)}}};
    // A member draws its identity in this way.
    if (waits) hello.members = {{1, Random::stream(1, 0, 0).next() | 1, "a"}};
    node_->received(link, frameOf(hello) + frameOf(ProcessReport{}) + frameOf(FirstLogEnd{}));
  }

  void act() {
    const Time deadline = host_.time + 5 * settings_.electionTimeout;
    const auto ignore = [](const auto&) {};
    switch (input_.ConsumeIntegral<std::uint8_t>() % 16) {
      case 1: host_.time += settings_.electionTimeout / 6; return;
      case 2: host_.time += 2 * settings_.electionTimeout; return;
      case 3: return connect(input_.ConsumeIntegralInRange<std::uint32_t>(2, 4));
      case 4: host_.links[node_->accepted()] = 2; return;
      case 5: return node_->propose("command", deadline, ignore);
      case 6: return node_->read(deadline, ignore);
      case 7: return node_->add("d", deadline, ignore);
      case 8: return sendSnapshot();
      default: return receive();
    }
  }

  // A packet, or any bytes in a frame, or any bytes. They may arrive in two parts.
  void receive() {
    if (host_.links.empty()) return;
    const auto place = input_.ConsumeIntegralInRange<std::uint64_t>(0, host_.links.size() - 1);
    const auto [link, peer] = *std::next(host_.links.begin(), static_cast<std::int64_t>(place));
    Drawer drawer{input_, node_->status().term, peer};
    const Packet packet = input_.ConsumeBool() ? drawer.any<Packet>() : drawer.any<Rpc>();
    const std::string_view bytes = drawer.orRaw(framed(drawer.orRaw(wire::bytesOf(packet))));
    const std::uint64_t cut = std::min<std::uint64_t>(5 * drawer.number(), bytes.size());
    if (cut > 0) node_->received(link, bytes.substr(0, cut));
    if (host_.links.contains(link)) node_->received(link, bytes.substr(cut));
  }

  // Chance alone hardly finds a request and a block that fit together.
  void sendSnapshot() {
    if (host_.links.empty()) return;
    const auto [link, peer] = *host_.links.begin();
    Drawer drawer{input_, node_->status().term + 1, peer};
    InstallSnapshot::Request install{drawer.term, peer, 1 + drawer.number(), drawer.any<Term>()};
    install.configuration =
        drawer.rarely() ? drawer.any<Configuration>() : Configuration{ServerSet::firstServers(3)};
    install.done = true;
    const BlockResponse block{install.lastIncludedIndex, 0, 1 + drawer.number(),
                              drawer.any<BlockResponse>().bytes};
    node_->received(link, frameOf(drawer.rpcOf(install)) + frameOf(block));
  }

  void runJobs() {
    while (!host_.jobs.empty()) {
      const std::function<void()> job = std::move(host_.jobs.front());
      host_.jobs.pop_front();
      job();
    }
    node_->turn();
  }

  FuzzedDataProvider& input_;
  Settings settings_ = {
      .address = "a", .snapshotAfterBytes = 200, .segmentBytes = 4096, .blockBytes = 32};
  wal::MemoryFolder folder_;
  std::optional<machine::MachineOf<LastCommand>> machine_;
  QuietHost host_;
  std::unique_ptr<Node> node_;
};

}  // namespace

}  // namespace raft::node

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  FuzzedDataProvider input(data, size);
  raft::node::FuzzedMember(input).run();
  return 0;
}
