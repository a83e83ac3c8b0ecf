"""`raftlab play`: the challenge at a prompt, and the scenario that a game leaves."""
import fcntl
import os
import pty
import random
import re
import select
import signal
import subprocess
import termios

from support.cli import PROGRAM, Cli, run
from support.marks import mark
from support.programs import program


def play(*lines, servers=3, seed=1, flags=(), width=1000, locale="C.UTF-8"):
    return subprocess.run(
        [PROGRAM, "play", f"--servers={servers}", f"--seed={seed}", f"--width={width}", *flags],
        input="\n".join(lines), capture_output=True, text=True, timeout=120, check=False,
        env={**os.environ, "LC_ALL": locale})


def tables(text):
    """Each status, as rows of name, role, term, vote, commit index, values and log."""
    found = []
    for rows, logs in re.findall(r"index  values\n((?:  \w  .*\n)+)((?:  .*\n)+)", text):
        log_of = dict(re.findall(r"(?m)^  (\w)  +(.*)", logs))
        found.append([[*row.split(maxsplit=5), log_of.get(row[2], "empty")]
                      for row in rows.splitlines()])
    return found


def answers(game):
    """What follows each typed line."""
    return [move.partition("\n")[2] for move in re.split(r"(?m)^> ", game.stdout)[1:]]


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
        "undo", "stpo A", f"pause {one}", f"isolate {one}", f"cut {one} {other}", f"mend {one}"])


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
                self.assertEqual([(row[4], re.findall(r"SetX=(\d+)", row[6])) for row in healed],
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
                  "undo": "no move", "undo x": "alone", "SetX=10 please": "is no write",
                  "request vote": "no action", "split 2/1": "each group", "x += 1": "is no write",
                  "set x 1 y 2": "is no write", "x==1": "is no write", "delete q": "no command",
                  "x" * 5000: "too long", "stop 3 followers": "no server fits",
                  f"save {self.file('mine', 'text')}": "is no saved game"}
        done = play(*advice, "SetZ=1", "status")
        refusals = done.stderr.split("Not done: ")[1:]
        self.assertEqual((done.returncode, len(refusals)), (2, len(advice)))
        for expected, said in zip(advice.values(), refusals):
            self.assertIn(expected, said)
        self.assertEqual(done.stdout.split("> SetZ")[1],
                         play("SetZ=1", "status").stdout.split("> SetZ")[1])
        self.assertEqual((self.folder / "mine").read_text(), "text")

    def test_loose_spelling_means_the_same(self):
        loose = play("\ufeffSetX=1 to  leader\r", "stop server 2;; SetX=2\r", "status", "who leads")
        self.assertEqual((loose.returncode, loose.stderr), (0, ""))
        self.assertEqual(tables(loose.stdout),
                         tables(play("SetX=1", "stop B; SetX=2", "status").stdout))

    def test_what_looks_like_a_write_takes_effect(self):
        writes = {"x=1": "X=1", '"SetX=10"': "X=10", "SetX=1, SetY=2": "X=1 Y=2", "put x 3": "X=3",
                  "set X to 4": "X=4", "send 'x = 5' to leader": "X=5", "setx=6 sety=7": "X=6 Y=7",
                  "Set name=\"a, b\"": 'name="a, b"', "x:=8 and delete y": "X=8", "SetX 9": "X=9",
                  "append x 1 # a comment": "X=01", "my_key=1": "my_key=1",
                  "client sends SetX=10": "X=10", "send x 11": "X=11", "setup=1": "setup=1"}
        for typed, values in writes.items():
            with self.subTest(typed):
                done = play("SetX=0; SetY=0", typed, "status")
                self.assertEqual((done.returncode, done.stderr), (0, ""))
                self.assertIn(values, tables(done.stdout)[0][0][5])
        self.assertEqual(answers(play("x=1", "isolate A; x=2", "stop B", "get x"))[-1],
                         "X is 2 on C, but is 1 on A. B is stopped.\n")
        self.assertEqual(answers(play("x=1 y=2", "get the value of X, Y"))[-1],
                         "X is 1 on A, B and C.\nY is 2 on A, B and C.\n")

    def test_each_spelling_of_a_fault_means_its_plain_form(self):
        spellings = {
            "stop A": ("stop Node A", "fail node a", "Node A fails", "take A down", "kill s1."),
            "stop A B": ("stop two followers", "stop 2 nodes", "stop all followers"),
            "stop C; start C": ("restart leader", "stop leader, recover the leader"),
            "pause C; resume C": ("freeze leader and resume",),
            "partition A | B C": ("isolate A", "cut A off", "split {A} {B, C}", "partition a / bc",
                                  "partition A from B and C", "disconnect A"),
            "partition A B | C": ("split AB C",),
            "partition A | B | C": ("isolate A; isolate B",),
            "cut A B": ("cut A-B", "cut the link between A and B", "isolate A from B"),
            "isolate A then heal": ("isolate A then reconnect A", "isolate A then fix it"),
            "SetX=1; stop A": ("SetX=1 and A fails",),
            "stop C": ("stop a leader", "stop leader C", "stop A then stop B; undo 2; stop C"),
            "pause C; wait 1s; resume C": ("pause leader for 1s",),
            "stop leader; timeout all": ("split vote",),
            "wait 2s": ("sleep for 2 seconds", "tick 2000")}
        for plain, others in spellings.items():
            expected = answers(play(plain, "status"))[-1]
            for typed in others:
                with self.subTest(typed):
                    done = play(typed, "status")
                    self.assertEqual((done.stderr, answers(done)[-1]), ("", expected))

    def test_each_move_ends_with_its_outcome(self):
        outcomes = {
            "SetX=1": "The client has its acknowledgement: SetX=1 is committed.",
            "SetX=9 to A": "A has refused the command: only the leader takes any.",
            "isolate leader; SetX=2": "SetX=2 is on 1 of 3 servers, and not committed. B now leads",
            "SetX=3": "SetX=2 is lost. The client has its acknowledgement: SetX=3 is committed.",
            "heal": "B still leads term 2, with 3 of 3 servers.",
            "stop leader; timeout all": "The vote was split.",
            "start all": "with 3 of 3 servers.",
            "SetX=4; stop leader": "SetX=4 is on 3 of 3 servers, and not committed.",
            "SetX=5": "SetX=4 is committed, but the client has no acknowledgement.",
            "stop followers": "with 1 of 3 servers: too few to commit.",
            "stop leader": "There is no leader: no server runs."}
        for expected, told in zip(outcomes.values(), answers(play(*outcomes)), strict=True):
            self.assertIn(expected, told.splitlines()[-1])

    def test_the_status_fits_and_shows_where_long_logs_differ(self):
        moves = [", ".join(f"SetX={i}" for i in range(12)), "isolate leader; SetX=20; SetX=21",
                 "SetX=30"]
        for width in (80, 60):
            shown = answers(play(*moves, "status", "help", "why", "why C", width=width))[3:]
            self.assertLessEqual(max(map(len, "".join(shown).splitlines())), width)
            self.assertIn("partition C | A and B", shown[0].replace("A and B | C", "C | A and B"))
            old, new = (re.search(rf"(?m)^  {name} .*\^.*", shown[0])[0] for name in "CA")
            self.assertEqual(old.index("13^1 (SetX=20)!"), new.index("13^2 (SetX=30)"))
            self.assertIn("14^1 (SetX=21)!", old)

    def test_a_saved_game_resumes_as_people_save_it(self):
        path = self.folder / "game.yaml"
        moves = ("SetX=1", "isolate leader; SetX=2", "pause A")
        whole = answers(play(*moves, f"save {path}", "start all", "status", servers=5, seed=7))
        path.write_text(path.read_text("utf-8").replace("A game", "Zoë's game"), "utf-8")
        path.write_bytes(b"\xef\xbb\xbf# mine\r\n" + path.read_bytes().replace(b"\n", b"\r\n"))

        def resume(*lines):
            return subprocess.run([PROGRAM, "play", path, "--width=1000"], input="\n".join(lines),
                                  capture_output=True, text=True, timeout=120, check=False)

        self.assertEqual(answers(resume("start all", "status"))[-1], whole[-1])
        roles_of_a = [each[0][1] for each in tables(resume("undo").stdout)]
        self.assertEqual(roles_of_a, ["paused", "leader"])
        path.write_text("steps:\n  - when: there is a leader\n    crash: leader\n")
        self.refused(resume(), "raftlab run")

    def test_a_locale_without_utf8_gets_ascii_and_any_line_end_counts(self):
        done = play("SetX=1\rstop A\r\nwhy A\rget X", locale="C")
        self.assertTrue(done.stdout.isascii())
        self.assertEqual((done.returncode, len(answers(done))), (0, 4))

    def test_a_question_may_spell_a_command_as_it_was_typed_or_be_an_offer(self):
        told = answers(play("why is it blue?", "1", "stop followers; x=1", "why is x=1 stuck?"))
        self.assertIn("1. Why is C the leader?", told[0])
        self.assertIn("C becomes leader", told[1])
        self.assertIn("the state of SetX=1:\n  Entry 1^1 is on C, 1 of 3", told[3])

    def test_undo_returns_to_the_state_before(self):
        before, after, undone = tables(play("SetX=1", "status", "stop 2", "status", "undo").stdout)
        self.assertEqual(after[1][:2], ["B", "stopped"])
        self.assertEqual(undone, before)

    def test_a_terminal_has_line_editing_and_history(self):
        ours, its = pty.openpty()
        for end in (ours, its):
            self.addCleanup(os.close, end)
        game = self.enterContext(subprocess.Popen(
            [PROGRAM, "play"], stdin=its, stdout=its, stderr=its, start_new_session=True,
            preexec_fn=lambda: fcntl.ioctl(0, termios.TIOCSCTTY, 0),  # for Ctrl-C
            env={**os.environ, "TERM": "xterm", "HOME": str(self.folder)}))
        self.addCleanup(game.send_signal, signal.SIGKILL)
        # Ctrl-A goes to the beginning of the line, and Ctrl-P to the line before.
        for keys, expected in ((b"", b"Your turn"), (b"etX=1\x01S\n", b"SetX=1"),
                               (b"\x107\n", b"SetX=17"), (b"stop A\x03", b"type quit"),
                               (b"get X\n", b"17 on A, B and C")):
            os.write(ours, keys)
            shown = b""
            while not shown.endswith(b"\n> "):
                # A signal ends only a read that has begun.
                if keys.endswith(b"\x03") and not select.select([ours], [], [], 2)[0]:
                    os.write(ours, b"\x03")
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
