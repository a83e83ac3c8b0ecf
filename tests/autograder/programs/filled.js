// A whole Raft for the JavaScript skeleton. tests/autograder/kit_test.py appends this file to
// grading/javascript/my_raft.js, where it fills in the four hooks.
READY.messages = "paper";
const blankStart = MyRaft.prototype.onStart;

Object.assign(MyRaft.prototype, {
  onStart(stored) {
    blankStart.call(this, stored);
    Object.assign(this, stored);
    this.waiting = new Map(); // the ids of requests, by the index and term of their entries
    this.resetTimer();
  },

  save() {
    this.io.store({ currentTerm: this.currentTerm, votedFor: this.votedFor, log: this.log });
  },

  resetTimer() {
    const [min, max] = this.io.electionTimeout;
    this.io.setTimer("election", min + Math.random() * (max - min));
  },

  termAt(index) {
    return index === 0 ? 0 : this.log[index - 1]?.term;
  },

  send(to, type, fields) {
    this.io.send(to, { type, term: this.currentTerm, ...fields });
  },

  onTimer(name) {
    if (name === "heartbeat") return this.broadcast();
    this.resetTimer();
    if (this.role === "leader") return;
    this.role = "candidate";
    this.currentTerm += 1;
    this.votedFor = this.io.name;
    this.voters = new Set([this.io.name]);
    this.save();
    const last = { lastLogIndex: this.log.length, lastLogTerm: this.termAt(this.log.length) };
    for (const peer of this.io.peers) {
      this.send(peer, "RequestVote", { candidateId: this.io.name, ...last });
    }
  },

  broadcast() {
    if (this.role !== "leader") return;
    for (const peer of this.io.peers) this.replicate(peer);
    this.io.setTimer("heartbeat", this.io.heartbeatInterval);
  },

  replicate(peer) {
    const prevLogIndex = this.nextIndex[peer] - 1;
    this.send(peer, "AppendEntries", {
      leaderId: this.io.name,
      prevLogIndex,
      prevLogTerm: this.termAt(prevLogIndex),
      entries: this.log.slice(prevLogIndex),
      leaderCommit: this.commitIndex,
    });
  },

  onMessage(sender, message) {
    if (message.term > this.currentTerm) {
      Object.assign(this, { currentTerm: message.term, votedFor: null, role: "follower" });
      this.save();
    }
    this[`on${message.type}`](sender, message, message.term === this.currentTerm);
  },

  onRequestVote(sender, { lastLogIndex, lastLogTerm }, current) {
    const lead = lastLogTerm - this.termAt(this.log.length) || lastLogIndex - this.log.length;
    const voteGranted = current && (this.votedFor ?? sender) === sender && lead >= 0;
    if (voteGranted) {
      this.votedFor = sender;
      this.save();
      this.resetTimer();
    }
    this.send(sender, "RequestVoteResponse", { voteGranted });
  },

  onRequestVoteResponse(sender, { voteGranted }, current) {
    if (!current || this.role !== "candidate" || !voteGranted) return;
    if (2 * this.voters.add(sender).size <= this.io.nodes.length) return;
    this.role = "leader";
    this.nextIndex = Object.fromEntries(this.io.peers.map((peer) => [peer, this.log.length + 1]));
    this.matchIndex = Object.fromEntries(this.io.peers.map((peer) => [peer, 0]));
    this.broadcast();
  },

  onAppendEntries(sender, { prevLogIndex, prevLogTerm, entries, leaderCommit }, current) {
    if (current) {
      this.role = "follower";
      this.resetTimer();
    }
    if (!current || this.termAt(prevLogIndex) !== prevLogTerm) {
      return this.send(sender, "AppendEntriesResponse", { success: false, refused: prevLogIndex });
    }
    let index = prevLogIndex;
    for (const entry of entries) {
      if (this.termAt(++index) !== entry.term) this.log.splice(index - 1, Infinity, entry);
    }
    if (entries.length > 0) this.save();
    this.commit(Math.min(leaderCommit, index));
    this.send(sender, "AppendEntriesResponse", { success: true, matchIndex: index });
  },

  onAppendEntriesResponse(sender, { success, matchIndex, refused }, current) {
    if (!current || this.role !== "leader") return;
    if (success) {
      this.matchIndex[sender] = Math.max(this.matchIndex[sender], matchIndex);
      this.nextIndex[sender] = this.matchIndex[sender] + 1;
      const copies = [this.log.length, ...Object.values(this.matchIndex)].sort((a, b) => b - a);
      const index = copies[Math.floor(copies.length / 2)];
      if (this.termAt(index) === this.currentTerm) this.commit(index);
    } else if (refused > 0 && refused === this.nextIndex[sender] - 1) {
      this.nextIndex[sender] = refused;
      this.replicate(sender);
    }
  },

  commit(index) {
    while (this.commitIndex < index) {
      const { term, command } = this.log[this.commitIndex++];
      this.io.apply(this.commitIndex, command);
      const id = this.waiting.get(`${this.commitIndex} ${term}`);
      if (id !== undefined) this.io.reply(id);
    }
  },

  onCommand(command, request) {
    if (this.role !== "leader") return;
    this.log.push({ term: this.currentTerm, command });
    this.waiting.set(`${this.log.length} ${this.currentTerm}`, request.id);
    this.save();
    this.broadcast();
  },
});
