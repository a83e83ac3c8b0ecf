"""A correct Raft with the choices that the paper leaves open. variations.py explains each option.

It shares no code with the reference. Indexes count from 1 here, and are shifted on their way out.
"""

INDEX_KEYS = ("lastLogIndex", "prevLogIndex", "leaderCommit", "matchIndex", "refused", "hint")
MOST_IN_A_BURST = 4  # requests to one follower


class Peer:
    """What a leader knows of a follower."""

    def __init__(self, next_index, now):
        self.next = next_index
        self.match = 0
        self.probing = True  # no request has succeeded since the last refusal
        self.heard = now


class Server:
    def __init__(self, options, host, name, nodes):
        self.options, self.host, self.name = options, host, name
        self.others = [node for node in nodes if node != name]
        self.majority = len(nodes) // 2 + 1
        stored = host.stored
        self.term, self.vote = stored.get("ballot", (0, None))
        self.log = [stored[f"entry {at}"] for at in range(stored.get("length", 0))]
        self.durable = len(self.log)  # so many entries are on the disk as they are in the log
        self.committed = stored.get("applied", 0)
        self.applied = 0 if options.restart == "replay at once" else self.committed
        self.role = "follower"
        self.leader = None
        self.leader_heard = None
        self.votes = []
        self.peers = {}
        self.requests = []
        self.clients = {}
        self.await_leader()
        self.apply()

    def state(self):
        role = self.role
        if role == "pre-candidate":
            role = self.options.pre_vote_role
        return {"role": role, "term": self.term, "votedFor": self.vote,
                "log": [entry["term"] for entry in self.log], "committed": self.committed}

    # Disk and network

    def store_ballot(self):
        self.host.store({"ballot": [self.term, self.vote]})

    def store_log(self):
        if self.durable < len(self.log):
            new = {f"entry {at}": self.log[at] for at in range(self.durable, len(self.log))}
            self.host.store({**new, "length": len(self.log)})
            self.durable = len(self.log)

    def shifted(self, message, sign):
        # The indexes of level 3 begin at 1, whatever the indexes of `applied` are.
        shift = 0 if self.options.declares_paper else sign * (self.options.first_index - 1)
        if not shift:
            return message
        return {key: it + shift if key in INDEX_KEYS else it for key, it in message.items()}

    def send(self, to, kind, **keys):
        self.host.send(to, self.shifted({"type": kind, "term": self.term, **keys}, 1))

    def receive(self, sender, message):
        message = self.shifted(message, -1)
        kind = message["type"]
        if kind == "Forward":
            if self.role == "leader":
                self.propose(message["command"])
        elif kind == "PreVote" or (kind == "RequestVote" and message.get("preVote")):
            self.on_pre_vote(sender, message)
        elif kind == "PreVoteResponse" or message.get("preVote"):
            self.on_pre_vote_response(sender, message)
        elif kind != "RequestVote" or not (self.options.sticky and self.hears_leader()):
            self.see_term(message["term"])
            {"RequestVote": self.on_vote, "RequestVoteResponse": self.on_vote_response,
             "AppendEntries": self.on_append,
             "AppendEntriesResponse": self.on_append_response}[kind](sender, message)

    def on_timer(self, name):
        if name == "election":
            self.campaign(pre=bool(self.options.pre_vote))
        elif name == "heartbeat":
            self.beat()
        elif name == "disk":
            self.store_log()
            self.count_copies()

    # Terms and elections

    def term_at(self, index):
        return self.log[index - 1]["term"] if index else 0

    def await_leader(self):
        self.host.set_timer("election", self.host.draw_timeout())

    def hears_leader(self):
        if self.role == "leader":
            return True
        return self.leader is not None and self.host.now - self.leader_heard < self.host.election[0]

    def see_term(self, term):
        if term > self.term:
            self.term, self.vote = term, None
            self.store_ballot()
            self.step_down()

    def step_down(self):
        if self.role == "leader":
            self.store_log()
            self.host.timers.clear()
            self.await_leader()
        self.role, self.leader = "follower", None

    def campaign(self, pre):
        self.role, self.leader = "pre-candidate" if pre else "candidate", None
        self.votes = [self.name]
        self.await_leader()
        if not pre:
            self.term, self.vote = self.term + 1, self.name
            self.store_ballot()
        kind, mark = self.pre_vote_form("") if pre else ("RequestVote", {})
        for other in self.others:
            self.send(other, kind, term=self.term + pre, candidateId=self.name,
                      lastLogIndex=len(self.log), lastLogTerm=self.term_at(len(self.log)), **mark)

    def pre_vote_form(self, suffix):
        if self.options.pre_vote == "own type":
            return "PreVote" + suffix, {}
        return "RequestVote" + suffix, {"preVote": True}

    def is_up_to_date(self, request):
        last_term = self.term_at(len(self.log))
        if request["lastLogTerm"] != last_term:
            return request["lastLogTerm"] > last_term
        return request["lastLogIndex"] >= len(self.log)

    def on_pre_vote(self, sender, request):
        """A pre-vote changes nothing here. A yes bears the term that was asked about."""
        yes = (request["term"] > self.term and self.is_up_to_date(request)
               and not self.hears_leader())
        kind, mark = self.pre_vote_form("Response")
        self.send(sender, kind, term=request["term"] if yes else self.term, voteGranted=yes, **mark)

    def on_pre_vote_response(self, sender, response):
        if not response["voteGranted"]:
            self.see_term(response["term"])
        elif self.role == "pre-candidate" and response["term"] == self.term + 1:
            if self.wins_with(sender):
                self.campaign(pre=False)

    def on_vote(self, sender, request):
        yes = (request["term"] == self.term and self.vote in (None, sender)
               and self.is_up_to_date(request))
        if yes:
            self.vote = sender
            self.store_ballot()
            self.await_leader()
        if yes or not self.options.silent:
            self.send(sender, "RequestVoteResponse", voteGranted=yes)

    def on_vote_response(self, sender, response):
        if self.role == "candidate" and response["term"] == self.term and response["voteGranted"]:
            if self.wins_with(sender):
                self.lead()

    def wins_with(self, voter):
        # A candidate asks once in a term, so an ordered link brings each vote at most once.
        if self.options.ordered or voter not in self.votes:
            self.votes.append(voter)
        return len(self.votes) >= self.majority

    # The leader

    def lead(self):
        self.role, self.leader = "leader", self.name
        del self.host.timers["election"]
        self.peers = {other: Peer(len(self.log) + 1, self.host.now) for other in self.others}
        self.requests = []
        if self.options.no_op:
            self.log.append({"term": self.term, "command": None})
            self.store_log()
        self.beat()

    def offer(self, number, command):
        self.clients[command] = number
        if self.options.forwards and self.leader:  # a leader sends it to itself
            self.send(self.leader, "Forward", command=command)
        elif self.role == "leader":
            self.propose(command)

    def propose(self, command):
        self.log.append({"term": self.term, "command": command})
        if self.options.leader_stores == "first":
            self.store_log()
        for other in self.others:
            self.replicate(other)
        if self.options.leader_stores == "after sending":
            self.store_log()
        elif self.options.leader_stores == "later" and "disk" not in self.host.timers:
            self.host.set_timer("disk", self.host.heartbeat / 2)

    def beat(self):
        since = self.host.now - self.host.election[1]
        heard = 1 + sum(peer.heard >= since for peer in self.peers.values())
        if self.options.check_quorum and heard < self.majority:
            self.step_down()
            return
        self.host.set_timer("heartbeat", self.host.heartbeat)
        for other, peer in self.peers.items():
            if self.options.silent and self.host.now - peer.heard > 2 * self.host.heartbeat:
                peer.next = peer.match + 1  # silence may be a refusal
            self.send_request(other)
        if self.options.commits_late:  # the followers learn of it one heartbeat later still
            self.commit()

    def replicate(self, other):
        """Sends what a follower lacks, without waiting for the next heartbeat."""
        peer = self.peers[other]
        if self.options.only_with_heartbeats:
            return
        for _ in range(MOST_IN_A_BURST if self.options.pipelines and not peer.probing else 1):
            if peer.next <= len(self.log):
                self.send_request(other)

    def send_request(self, other):
        peer = self.peers[other]
        previous = peer.next - 1
        entries = self.log[previous:previous + (self.options.batch or len(self.log))]
        number = {}
        if self.options.responses == "request number":
            number = {"request": [self.term, len(self.requests)]}
            self.requests.append((previous, previous + len(entries)))
        self.send(other, "AppendEntries", leaderId=self.name, prevLogIndex=previous,
                  prevLogTerm=self.term_at(previous), entries=entries,
                  leaderCommit=self.committed, **number)
        if self.options.pipelines and not peer.probing:
            peer.next += len(entries)

    def on_append_response(self, sender, response):
        if self.role != "leader" or response["term"] != self.term:
            return
        if "request" in response:
            term, number = response["request"]
            if term != self.term:
                return
            refused, match = self.requests[number]
        else:
            refused, match = response.get("refused"), response.get("matchIndex")
        peer = self.peers[sender]
        peer.heard = self.host.now
        if response["success"]:
            is_news = match > peer.match
            peer.match = max(peer.match, match)
            peer.next, peer.probing = max(peer.next, match + 1), False
            if is_news:
                self.count_copies()
                self.replicate(sender)
        elif peer.match < refused < peer.next:
            peer.next = max(peer.match + 1, response.get("hint", refused))
            peer.probing = True
            self.replicate(sender)

    def count_copies(self):
        if not self.options.commits_late:
            self.commit()

    def commit(self):
        copies = sorted([self.durable, *(peer.match for peer in self.peers.values())])
        if self.term_at(copies[-self.majority]) == self.term:
            self.committed = max(self.committed, copies[-self.majority])
        if self.options.commits_what_all_have:
            self.committed = max(self.committed, copies[0])
        self.apply()

    # The follower

    def on_append(self, sender, request):
        if request["term"] < self.term:
            self.refuse(sender, request)
            return
        self.role, self.leader, self.leader_heard = "follower", sender, self.host.now
        self.await_leader()
        if self.options.votes_for_leader and self.vote != sender:
            self.vote = sender  # the term has its leader, so no other candidate can win it
            self.store_ballot()
        at = request["prevLogIndex"]
        if at > len(self.log) or self.term_at(at) != request["prevLogTerm"]:
            self.refuse(sender, request)
            return
        for entry in request["entries"]:
            if at == len(self.log) or self.log[at]["term"] != entry["term"]:
                self.log[at:] = [entry]
                self.durable = min(self.durable, at)
            at += 1
        self.store_log()
        self.committed = max(self.committed, min(request["leaderCommit"], at))
        self.apply()
        self.respond(sender, request, True, {"matchIndex": at})

    def refuse(self, sender, request):
        if self.options.silent:
            return
        keys = {"refused": request["prevLogIndex"]}
        if self.options.responses == "hints":
            keys["hint"] = self.hint(request["prevLogIndex"])
            keys["matchIndex"] = len(self.log)  # means nothing in a refusal
        self.respond(sender, request, False, keys)

    def hint(self, index):
        """Returns the end of a short log, or the first index of the term in conflict (§5.3)."""
        if index > len(self.log):
            return len(self.log) + 1
        while index > 1 and self.term_at(index - 1) == self.term_at(index):
            index -= 1
        return index

    def respond(self, sender, request, success, keys):
        if "request" in request:
            keys = {"request": request["request"]}
        self.send(sender, "AppendEntriesResponse", success=success, **keys)

    # The state machine

    def apply(self):
        if self.applied == self.committed:
            return
        if self.options.restart == "store, then tell":
            self.store_applied()
        for at in range(self.applied, self.committed):
            command, index = self.log[at]["command"], at + self.options.first_index
            if command is not None:
                self.host.write("applied", index=index, command=command)
            elif self.options.no_op != "hidden":
                text = "no-op" if self.options.no_op == "applied as text" else None
                self.host.write("applied", index=index, command=text)
            if self.options.replies and command in self.clients:
                self.host.write("reply", id=self.clients.pop(command))
        self.applied = self.committed
        if self.options.restart in ("tell, then store", "replay at once"):
            self.store_applied()

    def store_applied(self):
        self.store_log()  # a leader may commit by the copies of its followers alone
        self.host.store({"applied": self.committed})
