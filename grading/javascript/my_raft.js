// My Raft. Test it with: raftlab grade -- node my_raft.js
// The sections (§) and Figure 2 are those of https://raft.github.io/raft.pdf.
"use strict";

// One server. Each start, also the one after a crash, makes a new object. Keep all state in `this`.
//
// `io` has name ("n1"), nodes, peers, now, electionTimeout ([min, max]), heartbeatInterval and
// directory. Times are milliseconds of virtual time: do not use Date, setTimeout or promises.
// Call io.send(to, message), io.setTimer(name, afterMs), io.cancelTimer(name), io.store({…}),
// io.apply(index, command) and io.reply(request.id). Math.random and console.log work as usual.
class MyRaft {
  constructor(io) {
    this.io = io;
  }

  onStart(stored) {
    // After a crash, `stored` has what you gave to this.io.store({ key: value }).
    void stored; // `void` marks a parameter that is not used yet
    this.role = "follower"; // or "candidate" or "leader"
    this.currentTerm = 0;
    this.votedFor = null;
    this.log = []; // entries such as { term: 1, command: "x=7" }
    this.commitIndex = 0; // how many entries are committed
    // Begin here: set a timer (§5.2):
    //   const [min, max] = this.io.electionTimeout;
    //   this.io.setTimer("election", min + Math.random() * (max - min));
  }

  onTimer(name) {
    void name;
    // A timer runs out once. Setting it again replaces it.
    // A follower or candidate begins an election: this.io.send(peer, { type: "RequestVote", … }).
    // A leader sends heartbeats, every this.io.heartbeatInterval (§5.2).
  }

  onMessage(sender, message) {
    void [sender, message];
    // `message` is what `sender` gave to send(). Look at its term first (§5.1).
    // Then answer the request, or count the response (Figure 2).
  }

  onCommand(command, request) {
    void [command, request];
    // A leader appends the command to its log and sends it to the others (§5.3).
    // Once a majority has the entry, call this.io.apply(index, command).
    // `request` has an id and a client. Two requests may have the same command.
  }

  // What the grader learns after each step. `log` has no dummy, and `committed` counts entries.
  report() {
    return {
      role: this.role,
      term: this.currentTerm,
      votedFor: this.votedFor ?? null,
      log: this.log.map((entry) => entry.term),
      committed: this.commitIndex,
    };
  }
}

// The rest speaks the protocol of the grader (docs/grading-protocol.md in Raftlab).

// For the optional parts, add `snapshots: true` and call io.restored(index, state), or add
// `clients: true` and a hook onRead(id, key).
const READY = { type: "ready", reusable: true };
const NEVER = 86_400_000; // a day; without a `wake`, an idle server is woken every 10 ms

// Turns the lines of the grader into calls of one MyRaft, from its start to its crash.
class Io {
  #lines = [];
  #timers = new Map();
  #waiting = []; // the requests without a reply, the oldest first
  #raft;

  constructor(init) {
    this.name = init.node;
    this.nodes = init.nodes;
    this.peers = init.nodes.filter((name) => name !== init.node);
    this.now = init.now;
    this.electionTimeout = init.election;
    this.heartbeatInterval = init.heartbeat;
    this.directory = init.directory;
    Math.random = seededRandom(init.seed);
    this.#write(READY);
    this.#raft = new MyRaft(this);
  }

  // Sends a copy of `message`, which is anything that JSON can hold. It may get lost.
  send(to, message) {
    this.#write({ type: "send", to, body: message });
  }

  // Calls onTimer(name) once, after that time. Replaces the timer of that name.
  setTimer(name, afterMs) {
    if (!Number.isFinite(afterMs)) {
      throw new TypeError(`setTimer("${name}") got ${afterMs}: expected milliseconds`);
    }
    this.#timers.set(name, this.now + afterMs);
  }

  cancelTimer(name) {
    this.#timers.delete(name);
  }

  // Keeps copies of the values for onStart(), all or none. Other keys stay as they are.
  store(values) {
    // JSON leaves out a key whose value is undefined, and its old value would come back.
    const pairs = Object.entries(values).map(([key, value]) => [key, value ?? null]);
    this.#write({ type: "store", set: Object.fromEntries(pairs) });
  }

  // Applies the committed command at that index of the log.
  apply(index, command) {
    this.#write({ type: "applied", index, command: command ?? null });
  }

  // Promises that the command of a request is committed, or answers a read with its value or null.
  // A command in place of the id means the oldest request for it that has no reply.
  reply(id, value) {
    const at = this.#waiting.findIndex((each) => each.id === id || each.command === id);
    if (at >= 0) id = this.#waiting.splice(at, 1)[0].id;
    if (typeof id !== "number") return;
    this.#write({ type: "reply", id, value: arguments.length > 1 ? value ?? null : undefined });
  }

  // Tells that the state machine has the state of a snapshot, such as { x: "7" }, up to that index.
  restored(index, state) {
    this.#write({ type: "restored", index, state });
  }

  // Handles one line of the grader, and returns all lines of the answer.
  step(line) {
    this.now = line.now;
    // A timer that is set in this step waits for the next, so every step ends.
    const due = [...this.#timers].filter(([, at]) => at <= this.now).sort((a, b) => a[1] - b[1]);
    if (line.type === "init") this.#raft.onStart(line.stored);
    if (line.type === "message") this.#raft.onMessage(line.from, line.body);
    if (line.type === "command") {
      this.#waiting.push(line);
      this.#raft.onCommand(line.command, { id: line.id, client: line.client });
    }
    if (line.type === "read") this.#raft.onRead(line.id, line.key);
    for (const [name, at] of due) {
      if (this.#timers.get(name) !== at) continue;
      this.#timers.delete(name);
      this.#raft.onTimer(name);
    }
    const wake = Math.min(this.now + NEVER, ...this.#timers.values());
    this.#write({ type: "done", wake, state: this.#raft.report() });
    return this.#lines.splice(0).join("\n") + "\n";
  }

  #write(line) {
    this.#lines.push(JSON.stringify(line));
  }
}

// One seed gives the same numbers: a counter whose bits are mixed by multiplications.
function seededRandom(seed) {
  let counter = seed;
  return () => {
    counter = (counter + 0x9e3779b9) | 0;
    let bits = Math.imul(counter ^ (counter >>> 16), 0x85ebca6b);
    bits = Math.imul(bits ^ (bits >>> 13), 0xc2b2ae35);
    return ((bits ^ (bits >>> 16)) >>> 0) / 2 ** 32;
  };
}

// import() works in a CommonJS file and in a module alike.
import("node:readline").then(({ createInterface }) => {
  if (process.stdin.isTTY) {
    console.error(`The grader starts this program: raftlab grade -- node ${process.argv[1]}`);
    process.exit(1);
  }
  // Only the protocol keeps the real standard output, so console.log cannot disturb it.
  const answer = process.stdout.write.bind(process.stdout);
  process.stdout.write = process.stderr.write.bind(process.stderr);
  let io;
  createInterface({ input: process.stdin }).on("line", (text) => {
    const line = JSON.parse(text);
    if (line.type === "init") io = new Io(line);
    answer(io.step(line));
  });
});
