"""`raftlab play`: the challenge at a prompt, and the scenario that a game leaves."""
import os
import pty
import random
import re
import select
import signal
import subprocess

from support.cli import PROGRAM, Cli, run
from support.marks import mark
from support.programs import program


def play(*lines, servers=3, seed=1, flags=()):
    return subprocess.run(
        [PROGRAM, "play", f"--servers={servers}", f"--seed={seed}", "--width=1000", *flags],
        input="\n".join(lines), capture_output=True, text=True, timeout=120, check=False)


def tables(text):
    """Each status, as rows of name, role, term, vote, commit index and log."""
    return [[row.split(maxsplit=5) for row in rows.splitlines()]
            for rows in re.findall(r"commit index  log\n((?:  .*\n)+)", text)]


def events(story):
    """Each line of a story: its time, its lanes and its sentence."""
    time, found = "", []
    for own, rest in re.findall(r"(?m)^( *[\d.]+ ms| {11})  (\W.*)", story):
        time = own.strip() or time
        found.append((time, rest))
    return found


def without_undone(game):
    first, *moves = re.split(r"(?m)^> ", game)
    kept = []
    for typed, _, answer in (move.partition("\n") for move in moves):
        if answer:  # a refusal goes to standard error
            kept = kept[:-1] if typed == "undo" else [*kept, answer]
    return first + "".join(kept)


def random_move(chance, names):
    one, other = chance.sample(names, 2)
    return chance.choice([
        f"SetX={chance.randrange(99)}", f'send a: "b" #é to {one}', f"SetY=1; stop {one}",
        "stop leader", "stop a follower", f"start {one}", "start all", f"partition {one} | {other}",
        "partition leader follower", "heal", f"timeout {one} {other}; wait 3ms", "wait 70ms",
        "undo", "stpo A"])


class Play(Cli):
    def test_the_challenge_with_three_to_five_servers(self):
        for servers in (3, 4, 5):
            with self.subTest(servers):
                done = play("SetX=10", "wait 1s", "status", "stop leader; timeout all", "status",
                            "start all", "partition leader; SetX=11", "status", "SetX=12", "heal",
                            "status", "why is SetX=12 committed?", servers=servers)
                self.assertEqual((done.returncode, done.stderr), (0, ""))
                stable, split, parted, healed = tables(done.stdout)
                self.assertEqual([(row[2], row[4]) for row in stable], [("1", "1")] * servers)
                self.assertIn("keeps sending heartbeats", done.stdout)
                self.assertEqual({row[1] for row in split}, {"stopped", "leader", "follower"})
                self.assertNotIn("leader of term 2", done.stdout)
                self.assertEqual([row[4] for row in parted if row[1] == "leader"], ["1", "1"])
                self.assertEqual([(row[4], re.findall(r"SetX=(\d+)", row[5])) for row in healed],
                                 [("2", ["10", "12"])] * servers)
                self.assertIn("majority", done.stdout.split("> why")[1])

    def test_random_games_replay_from_their_files(self):
        path = self.folder / "game.yaml"
        for seed in range(9):
            with self.subTest(seed):
                chance, servers = random.Random(seed), 3 + seed % 3
                moves = [random_move(chance, "ABCDE"[:servers]) for _ in range(24)]
                game = play(*moves, f"save {path}", servers=servers, seed=seed, flags=["--details"])
                replay = run("run", path, "--details", "--width", 1000)
                self.assertEqual((replay.returncode, replay.stderr), (0, ""))
                self.assertGreater(path.read_text("utf-8").count("- at:"), 2)
                self.assertGreater(len(events(replay.stdout)), 30)
                self.assertEqual(events(without_undone(game.stdout)), events(replay.stdout))

    def test_a_refused_line_gets_advice_and_changes_nothing(self):
        advice = {"stpo A": "did you mean 'stop'?", "stop laeder": "did you mean 'leader'?",
                  "SteX=1": "did you mean 'SetX=1'?", "stop D": "expected A, B, C",
                  "wait 3": "unit", "partition A B | B": "B is in two groups",
                  "stop": "a server is missing", "SetX=1; start A": "A is", "wait 2min": "too long",
                  "timeout leader": "no election timeout", "stop all; SetX=1": "no leader",
                  "undo": "no move", "status A": "alone", "why": "expected a question",
                  f"save {self.file('mine', 'text')}": "is no saved game"}
        done = play(*advice, "SetZ=1", "status")
        self.assertEqual((done.returncode, len(done.stderr.splitlines())), (2, len(advice)))
        for expected, said in zip(advice.values(), done.stderr.splitlines()):
            self.assertIn(expected, said)
        self.assertEqual(done.stdout.split("> SetZ")[1],
                         play("SetZ=1", "status").stdout.split("> SetZ")[1])
        self.assertEqual((self.folder / "mine").read_text(), "text")

    def test_loose_spelling_means_the_same(self):
        loose = play("\ufeffSetX=1 to  leader\r", "stop server 2;; SetX=2\r", "status", "who leads")
        self.assertEqual((loose.returncode, loose.stderr), (0, ""))
        self.assertEqual(tables(loose.stdout),
                         tables(play("SetX=1", "stop B; SetX=2", "status").stdout))

    def test_undo_returns_to_the_state_before(self):
        before, after, undone = tables(play("SetX=1", "status", "stop 2", "status", "undo").stdout)
        self.assertEqual(after[1][:2], ["B", "stopped"])
        self.assertEqual(undone, before)

    def test_a_terminal_has_line_editing_and_history(self):
        ours, its = pty.openpty()
        for end in (ours, its):
            self.addCleanup(os.close, end)
        game = self.enterContext(subprocess.Popen(
            [PROGRAM, "play"], stdin=its, stdout=its, stderr=its,
            env={**os.environ, "TERM": "xterm", "HOME": str(self.folder)}))
        self.addCleanup(game.send_signal, signal.SIGKILL)
        # Ctrl-A goes to the beginning of the line, and Ctrl-P to the line before.
        for keys, expected in ((b"", b"Your turn"), (b"etX=1\x01S\n", b"SetX=1"),
                               (b"\x107\n", b"SetX=17")):
            os.write(ours, keys)
            shown = b""
            while not shown.endswith(b"\n> "):
                self.assertTrue(select.select([ours], [], [], 60)[0], shown)
                shown += os.read(ours, 4096)
            self.assertIn(expected, shown.split(b"\n", 1)[1])
        os.write(ours, b"quit\n")
        self.assertEqual(game.wait(60), 0)

    def test_flags_that_belong_elsewhere(self):
        self.refused(run("demo", "--servers", 4), "raftlab play --servers 4")
        self.refused(run("play", "--servers", 0), "--servers")
        for command in ("hunt", "explore", "run"):
            self.refused(run(command, "--mutant", "vote-twice"), "needs a checkout",
                         f"./raftlab {command} --mutant NAME")


@mark(needs=("challenge_example",))
class Example(Cli):
    def test_it_tells_a_command_a_crash_and_a_restart(self):
        told = subprocess.check_output([program("challenge_example")], text=True, timeout=60)
        self.assertRegex(" ".join(line[34:] for line in told.splitlines()),
                         r"leader of term 1.*SetX=10.*commit.*([A-E]) crashes.*leader of term 2"
                         r".*\1 restarts.*\1 learns that [^.]*SetX=10[^.]* committed")
