// A simulated cluster as a value: servers, their disks, the network between them, clients, time.
//
// You can copy and compare it, step it event by event, or run it until a time or a condition. One
// seed gives one run. Each purpose has its own stream of random numbers, so that removing a fault
// does not change the others. Pass an observer to see the events.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "raft/server.h"
#include "sim/client.h"
#include "sim/event_queue.h"
#include "sim/foreign.h"
#include "sim/host.h"
#include "sim/network.h"
#include "trace/observer.h"

namespace raft::sim {

using trace::Observer;

// A server and its machine.
struct HostSettings {
  Settings raft = {};  // timeouts and heartbeat intervals must be above 0
  Disk disk = {};
  Clock clock = {};       // starts at 0
  MachinePace pace = {};  // of the state machine
  // The number of latest entries that it keeps after a snapshot for the setting compactAfter.
  // Absent: that many. A follower that lacks only these receives entries, not the snapshot.
  std::optional<std::uint64_t> entriesKept = {};
  Persistent durable = {};  // the content of the disk at the start
  // Of its first election; absent: random. Give each server an element of its own: servers that
  // share one ask for votes at once.
  std::optional<Duration> firstTimeout = {};
};

struct WorldSettings {
  std::uint32_t servers = 3;  // 1 to ServerSet::maxServers
  // The first members of the cluster; absent: all. The others have an empty configuration.
  std::optional<ServerSet> members = {};
  std::uint64_t seed = 1;
  // By server. If it is shorter, the last element (or the default) holds for the rest.
  std::vector<HostSettings> hosts = {};
  Link link = {};  // of every link; change single ones with setLink
  std::vector<ClientSettings> clients = {};
  AnyStateMachine machine = {};  // of each server, before the first entry
  Foreign* foreign = nullptr;    // takes the steps instead of our core; must outlive the world
};

class World {
 public:
  explicit World(const WorldSettings& settings);  // the first run or action calls started()

  Time now() const { return now_; }
  std::uint64_t events() const { return events_; }  // so far
  std::uint32_t size() const {                      // servers; their ids are 1 … size()
    return static_cast<std::uint32_t>(hosts_.size());
  }
  const Server& server(ServerId id) const { return host(id).server; }  // crashed: as it was
  bool isUp(ServerId id) const { return host(id).state != Host::State::Crashed; }  // maybe paused
  bool isPaused(ServerId id) const { return host(id).state == Host::State::Paused; }
  // The durable state from which it would restart.
  const Persistent& disk(ServerId id) const { return host(id).disk; }
  const Disk& diskSpeed(ServerId id) const { return host(id).speed; }
  const DiskFaults& diskFaults(ServerId id) const { return host(id).faults; }
  bool isWriting(ServerId id) const { return !host(id).writing.empty(); }  // or has failed to
  // Its own clock.
  Time clock(ServerId id) const { return clockOf(host(id)); }
  // Its deadline, converted from its own clock.
  Time deadline(ServerId id) const { return deadlineOf(host(id)); }
  // For a crashed server, the first state.
  const AnyStateMachine& machine(ServerId id) const { return host(id).machine; }
  const Network& network() const { return network_; }
  const std::vector<Client>& clients() const { return clients_; }
  // The result of the latest read, or ReadAsked while it waits. Absent: there was no read.
  const std::optional<trace::ReadDeed>& lastRead() const { return lastRead_; }

  // The messages on the links, and those that wait at a paused server.
  std::vector<Flight> flights() const;
  // Of the message that an observer hears of now: sent, copied, delivered or lost.
  const Ticket& ticket() const { return ticket_; }

  // The running leader with the highest term.
  std::optional<ServerId> leader() const;

  // Events: an arrival, a timeout, a finished write or a client's turn, each with the server's step
  // that follows. Writes that are durable at once belong to the event that asked for them. Events
  // at equal times happen in the order in which they were caused.
  std::optional<Time> nextEvent() const;
  void step(Observer&);            // the next event. Requires one.
  void runUntil(Time, Observer&);  // all events at or before it; now() is then that time
  void skipTo(Time);  // requires that no event is earlier; those at that time are still to come
  // Runs until holds(*this) is true after an event. Returns false if the time is over before.
  template <class Condition>
  bool runUntil(Time limit, Observer& observer, Condition holds) {
    for (std::optional<Time> next = nextEvent(); next && *next <= limit; next = nextEvent()) {
      step(observer);
      if (holds(static_cast<const World&>(*this))) return true;
    }
    runUntil(limit, observer);
    return false;
  }

  // Actions, at now(). They must be possible (assertions): for example, only a server that is down
  // can restart.

  // The server keeps only its durable state. Messages that it has already sent stay in flight. With
  // `whole`, that many entries of unfinished writes are on the disk, and the next one is torn. With
  // `losesDisk`, loseDisk() must follow.
  void crash(ServerId, Observer&, std::optional<std::uint64_t> whole = {}, bool losesDisk = false);
  // The server stays down if a durable entry on its disk has a wrong checksum.
  void restart(ServerId, Observer&);
  // Messages, finished writes and timeouts wait for a paused server. When it resumes, it handles
  // them in this order.
  void pause(ServerId, Observer&);
  void resume(ServerId, Observer&);
  // Ends the server's election timeout early. Requires that it runs and does not lead.
  void timeOut(ServerId, Observer&);
  // Gives the server the hint that these are down (Timeout::down), if it runs and mayTakeHints().
  void hint(ServerId, const ServerSet& down, Observer&);
  // False if it lacks the setting `leases` while another server has it: it would break a lease.
  bool mayTakeHints(ServerId) const;
  // The disk finishes no writes until the given time or until it is repaired. Or writes fail. In
  // both cases, the durable state stays.
  void stallDisk(ServerId, std::optional<Time> until, Observer&);
  void failWrites(ServerId, const trace::WritesFail&, Observer&);
  void mendDisk(ServerId, Observer&);
  // Flips one bit of a durable entry. Requires that the disk has it.
  void flipBit(ServerId, Index, Observer&);
  // Replaces the disk by an empty one. Requires a server that is down. If it restarts, it has the
  // same id and no memory, which breaks a rule of Raft (thesis §3.8).
  void loseDisk(ServerId, Observer&);
  // Gives a request to `server`: Propose, TransferLeadership or ChangeConfiguration. The effects of
  // its step have the answer. A server that is down or paused does not get the request.
  void give(ServerId server, const Input& request, Observer&);
  // Takes a snapshot of the server's state machine. Requires that it runs. With
  // the setting compactAfter, hosts also do so by themselves. If the state machine needs time, the
  // server gets the snapshot later.
  void takeSnapshot(ServerId, Observer&);
  // Reads a key without a log entry, once the server has confirmed that it leads. With `local`, it
  // answers at once, perhaps with an old value.
  void read(ServerId server, const Command& key, bool local, Observer&);

  // Replaces an earlier partition. Single links that were cut stay cut. See Network.
  void partition(std::vector<ServerSet> groups, Observer&);
  void setLink(ServerId from, ServerId to, const Link&, Observer&);  // one direction
  void heal(Observer&);
  // Makes one direction work, whether it was cut or a partition has separated its ends.
  void heal(ServerId from, ServerId to, Observer&);
  // Sets the outcome of the next message on this link (Network::arrange).
  void arrange(ServerId from, ServerId to, const Carriage& carriage) {
    network_.arrange(from, to, carriage);
  }
  // These change one of flights(). After a delay of 0, it has arrived when the call returns.
  void drop(const Flight&, Observer&);
  void delay(const Flight&, Duration fromNow, Observer&);
  void duplicate(const Flight&, Duration fromNow, Observer&);

  // Draws all random numbers from now on with this seed. Timeouts and messages that are under way
  // keep theirs.
  void reseed(std::uint64_t seed);

  // Worlds with the same past are equal, and equal worlds have the same future.
  bool operator==(const World&) const = default;

 private:
  // Memory that steps reuse. It is not a part of the value.
  struct Scratch {
    Effects effects = {};
    std::vector<std::pair<Index, Command>> awaited = {};  // replies for which clients wait
    std::string bytes = {};                               // of a message
    Input proposal = Propose{.commands = {Command()}};    // of a client
    Scratch() = default;
    Scratch(const Scratch&) : Scratch() {}
    Scratch& operator=(const Scratch&) { return *this; }
    bool operator==(const Scratch&) const { return true; }
  };
  // The owners of alarms: servers' timers, then disks, then state machines, then clients.
  std::uint32_t timerOf(const Host& host) const { return host.server.id.value - 1; }
  std::uint32_t diskOf(const Host& host) const { return size() + timerOf(host); }
  std::uint32_t machineOf(const Host& host) const { return 2 * size() + timerOf(host); }
  std::uint32_t alarmOf(const Client& client) const { return 3 * size() + client.id - 1; }

  const Host& host(ServerId id) const;
  Host& hostFor(ServerId id, Observer&);  // of an action; first tells of the start, if it is new
  Time clockOf(const Host& host) const { return host.clock.read(now_); }
  Time deadlineOf(const Host& host) const {
    return foreign_ ? foreign_->deadline(host.server.id) : host.clock.when(host.server.deadline());
  }
  Moment at(Time time) { return {.time = time, .sequence = ++sequence_}; }
  void tellStart(Observer&);
  void drawFrom(std::uint64_t seed);

  // world.cpp: events and the steps that they lead to.
  void arrive(const MessageQueue::Event&, Observer&);
  void receive(Input& message, std::uint32_t life, Observer&);
  void ring(std::uint32_t owner, Observer&);
  void timeOut(Host&, Observer&);
  void finishWrites(Host&, Observer&);
  void tellWritten(Host&, Observer&);
  void tellWorks(Host&, bool faulty, Observer&);
  void stepServer(Host&, const Input&, Observer&);
  void startForeign(Host&, Observer&);
  void handInSnapshot(Host&, const Compact& snapshot, Observer&);
  void perform(Host&, Observer&);
  void transmit(Envelope&&, Observer&);
  void sendCopy(const Envelope&, Moment arrival, Observer&);
  void withdraw(const Flight&);
  void queue(const Envelope&, Carriage&);
  void armTimer(Host&, Time earliest);
  void armDisk(Host&);
  void turnOff(const Host&);

  // state_machine.cpp
  void apply(Host&, const Apply&, Observer&);
  void giveWork(Host&);
  void finishWork(Host&, Observer&);
  void armMachine(const Host&);
  void endReads(Host&, ReadId last, Observer&, auto endOf);
  void answerReads(Host&, ReadId readable, ReadId lost, Observer&);
  void forgetReads(Host&, Observer&);
  void endRead(const trace::ReadDeed&, Observer&);

  // clients.cpp
  void takeTurn(Client&, Observer&);
  void ask(Client&, Observer&);
  bool isRedirected(Client&, const Proposed& refusal, Observer&);
  void answer(const Host&, const Apply&, Observer&);
  void tell(const Host&, const Fate&, Observer&);
  void answered(Client&, Index, const Command& reply, Observer&);
  void wait(Client&, Client::State, Duration);

  std::uint64_t seed_ = 0;
  Time now_ = Time(0);
  std::uint64_t sequence_ = 0;  // events caused so far
  std::uint64_t events_ = 0;
  bool startTold_ = false;
  std::vector<Host> hosts_;
  std::vector<Client> clients_;
  std::uint64_t reads_ = 0;  // asked so far
  std::optional<trace::ReadDeed> lastRead_ = {};
  Network network_;
  MessageQueue messages_;
  Ticket ticket_ = {};
  Alarms alarms_;
  Scratch scratch_;
  Foreign* foreign_ = nullptr;
};

}  // namespace raft::sim
