"""`raftlab play` heeds each word of a line, or refuses the line with the nearest line of `help`."""
import random
import re
import subprocess

from support.cli import PROGRAM, Cli

# The forms of the moves, by the state that they need. A leads, and no form or role means D or E.
FORMS = {
    "SetX=1": """
        SetY=2, x = 2, set x to 2, put x 2, SetX 2, append x 2, cas x 1 2, delete x, SetY=2 to B,
        send SetY=2 to leader, send hello, send hello to B, Client sends command "SetX=10" to A,
        stop B, stop the leader, stop a follower, stop two followers, stop followers, stop all,
        stop one of the followers, stop both B and C, stop leader A, take B down, B fails,
        B goes down, Node A suddenly stops responding, stop B for 20ms, restart B, pause B,
        pause B for 20ms, timeout B, timeout all, B times out, start an election, make B leader,
        split vote, partition A B, partition A | B C, split {A} {B C}, isolate B, cut B off,
        isolate A from B, isolate B for 20ms, cut A B, cut A-B, cut A -> B, cut B C for 20ms,
        cut the link between A and B, drop 50%, lose 50 % of all messages, network loss 50%,
        drop 50% of messages to B, drop 50% from A to B, network: {loss: 20 %}, network: 20ms,
        message: {A -> B: is lost}, disk B stalls, disk B stalls for 1s, wipe B, transfer to B,
        disk B fails its next write, suspect A, snapshot B, wait, wait 20ms, wait for 1 second,
        wait a bit, wait for a leader, send heartbeats, tick 100, status, status B, leader, logs,
        show the log of B, get X, get X from B, GetX, X?, show X, undo, undo last move,
        undo all, reset, new game, history, help, help stop, save copy.yaml, load state.yaml,
        stop B and SetY=2, stop B then pause C""",
    "stop B D; pause C E": "start B, start all, start, resume C, bring B back, B recovers",
    "partition A | B | C | D | E": "heal, heal all, fix the network, end partition, reconnect B",
    "cut A B | D E; cut A B": "mend A B, mend A-B, mend A -> B, restore link A B",
}


class Words(Cli):
    def answers(self, *lines, servers=3, seed=1):
        """What follows each typed line, refusals included."""
        told = subprocess.run(
            [PROGRAM, "play", f"--servers={servers}", f"--seed={seed}", "--width=1000"],
            input="\n".join(lines), stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
            encoding="utf-8", cwd=self.folder, timeout=300, check=False).stdout
        found = [move.partition("\n")[2] for move in re.split(r"(?m)^> ", told)[1:]]
        self.assertEqual(len(found), len(lines), told[-500:])
        return found

    def effects(self, state, lines):
        """The answer to each line in this state, followed by the game's steps."""
        tries = [typed for line in lines for typed in ("load state.yaml", line, "history")]
        told = self.answers(f"transfer to A then {state}; save state.yaml", *tries,
                            servers=5, seed=7)
        self.assertNotIn("Not done", told[0])
        return {line: told[3 * i + 2] + told[3 * i + 3] for i, line in enumerate(lines)}

    def test_no_added_name_number_or_not_is_ignored(self):
        chance = random.Random(1)
        for state, forms in FORMS.items():
            for form in re.split(r",\s+", forms.strip()):
                words = form.split()
                lines = [" ".join([*words[:at], added, *words[at:]])
                         for at in range(len(words) + 1)
                         for added in (chance.choice("DE"), "5", "not",
                                       str(chance.randrange(6, 400)))]
                with self.subTest(form):
                    effect = self.effects(state, [form, *lines])
                    self.assertNotIn("Not done", effect[form])
                    self.assertEqual([line for line in lines if effect[line] == effect[form]], [])
                    for line in lines:
                        if "not" in line.split():  # only a command's text may have it
                            self.assertRegex(effect[line], "Not done|propose: .*not", line)

    def test_a_refusal_names_the_words_and_the_nearest_line_of_help(self):
        refusals = {
            "stop A in 20ms": ("'in 20ms'", "stop A"), "timeout A 20ms": ("'20ms'", "timeout B"),
            "SetX=1 at 20ms": ("'20ms'", "SetX=10"), "show timers": ("'timers'", "status"),
            "do not pause A": ("no action", "pause A"), "delay A 20ms": ("no action", "network:"),
            "kill the link between A and B": ("'link", "cut A B"), "quit A": ("'A'", "help, quit"),
            "stop leader A": ("is C, not A", "stop A"), "restart A 2 times": ("'times'", "start A"),
            "drop 50% of votes": ("'votes'", "drop"), "wipe A 50%": ("'50%'", "disk A"),
            "network 20ms": ("20ms", "network:"), "network: 20ms to A": ("", "network:"),
            "heal": ("drop 0%", "heal"), "heal partition": ("no partition", "heal"),
            "wait 3 heartbeats": ("heartbeats", "wait"), "quit not": ("'not'", "help, quit")}
        *told, after = self.answers(*refusals, "history")
        self.assertNotIn("steps", after)
        for (reason, line), said in zip(refusals.values(), told):
            self.assertRegex(said, f"^Not done: .*{reason}.*\nFrom help: {line}")
            self.assertNotIn("no server", said)

    def test_a_line_means_its_plain_form(self):
        for typed, plain in {
                'Client sends command "SetX=10" to A': "SetX=10 to A",
                "Client sends command “SetX=10” to Node C (Leader).": "SetX=10 to C",
                "Node A suddenly stops responding.": "stop A", "stop both A and B": "stop A B",
                "stop one of the followers": "stop A", "cut A leader": "cut A C",
                "cut A to B": "cut A -> B", "transfer leadership to B": "transfer to B",
                "show commitIndex": "status", "show currentTerm": "status",
                "show votedFor": "status", "help get X": "help get", "help network": "help latency",
                "SetX=1; what is the index of X?": "SetX=1; what is the index of SetX=1?",
                "drop 50% of messages to A":
                "network: {links: {B -> A: {loss: 50%}, C -> A: {loss: 50%}}}"}.items():
            with self.subTest(typed):
                self.assertEqual(self.answers(typed, "history"), self.answers(plain, "history"))

    def test_a_move_leaves_other_faults_alone(self):
        for moves, left in {
                "isolate A then cut B C for 1s": "with the partition A | B and C:",
                "isolate A then isolate B for 1s": "with the partition A | B and C:",
                "isolate A then cut B from A C": "with the partition A | B | C:",
                "cut B C then isolate A for 1s": "with cuts at B <-> C:",
                "cut B C; isolate A then mend A": "with cuts at B <-> C:",
                "cut A B; cut A C; isolate A for 1s": "with cuts at A <-> B and A <-> C:",
                "cut A B then mend A -> B": "with cuts at B -> A:",
                "cut A B; cut B C for 1s; stop Z": "with cuts at A <-> B:",
                "partition A | B C then mend A B": "with cuts at A <-> C:",
                "partition A | B C then mend A-B": "with cuts at A <-> C:",
                "cut A B; isolate C then heal partition": "with cuts at A <-> B:",
                "cut A B; isolate C then end partition": "with cuts at A <-> B:",
                "isolate A; isolate B then heal A": "with cuts at B <-> C:",
                "stop A then stop all for 1s": "A       stopped",
                "pause A then pause follower for 1s": "A       paused"}.items():
            with self.subTest(moves):
                self.assertIn(left, self.answers(moves, "status")[1])

    def test_get_says_why_an_acknowledged_value_is_missing(self):
        told = self.answers("SetX=10", "stop all then start A", "get X", "start all", "get X",
                            "send hello", "get X", "wipe all then start all", "get X")
        self.assertRegex(told[2], "no value on A.*SetX=10 is committed.*leader.*there is none")
        self.assertRegex(told[4], "SetX=10 is committed.*entry of its own term.*send hello")
        self.assertEqual(told[6], "X is 10 on A, B and C.\n")
        self.assertIn("no disk has it", told[8])
