"""The reference with clients, whose leader reads by a lease. Only `Sticky` is correct.

usage: leases.py CLASS
"""

import sys

import mistakes

sys.path.insert(0, str(mistakes.KIT))
import raftlab  # noqa: E402
import reference_parts  # noqa: E402


class Sticky(reference_parts.Raft):
    lease = 140  # from the sending of a request that a majority has answered
    promise = 150  # a server ignores candidates for so long after it has heard a leader
    renewed_by = "AppendEntries"

    def on_start(self, stored):
        super().on_start(stored)
        self.heard = self.now  # it may have made a promise just before a crash
        self.granted = {}
        self.stamp = None

    def send(self, to, message):
        if message["type"] == self.renewed_by:
            message = {**message, "stamp": [self.current_term, self.now]}
        elif message["type"] == self.renewed_by + "Response":
            message = {**message, "stamp": self.stamp}
        super().send(to, message)

    def on_message(self, sender, message):
        kind, self.stamp = message["type"], message.get("stamp")
        if kind == "RequestVote" and self.now < self.heard + self.promise:
            return
        super().on_message(sender, message)
        if self.stamp and self.stamp[0] == self.current_term:
            if kind == self.renewed_by:
                self.heard = self.now
            else:
                self.granted[sender] = self.stamp

    def on_read(self, request):
        grants = sum(term == self.current_term and self.now < sent + self.lease
                     for term, sent in self.granted.values())
        if (self.role == "leader" and self.is_majority(1 + grants)
                and self.term_at(self.commit_index) == self.current_term):
            self.answer(request, self.values.get(request["key"]))
        else:
            super().on_read(request)


class VotesAtAnyTime(Sticky):
    promise = 0


class ShortLease(VotesAtAnyTime):
    lease = 50


class RenewedByReads(VotesAtAnyTime):
    lease, renewed_by = 100, "DoILead"


class ShortPromise(Sticky):
    promise = 75


class RestartEndsPromise(Sticky):
    def on_start(self, stored):
        super().on_start(stored)
        self.heard = -self.promise


if __name__ == "__main__":
    raftlab.run(globals()[sys.argv[1]], messages="paper")
