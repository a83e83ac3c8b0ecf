"""The Python module and the JavaScript skeleton of `raftlab grade`, over pipes, without a grader.
"""

import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import textwrap
import unittest

from support.marks import mark
from support.process import terminal

MARK = mark(needs=())
GRADING = pathlib.Path(__file__).resolve().parents[2] / "grading"
ENVIRONMENT = {**os.environ, "PYTHONPATH": str(GRADING / "python"), "PYTHONUNBUFFERED": "1",
               "PYTHONDONTWRITEBYTECODE": "1"}
NODE = shutil.which("node")


def init(**changes):
    return {"type": "init", "now": 0, "node": "n1", "nodes": ["n1", "n2", "n3"], "seed": 7,
            "election": [150, 300], "heartbeat": 50, "stored": {}, "directory": "", **changes}


def time(now):
    return {"type": "time", "now": now}


def message(now, body):
    return {"type": "message", "now": now, "from": "n2", "body": body}


def command(now, number, text):
    return {"type": "command", "now": now, "id": number, "command": text}


class Talk:
    """What a program answers to some lines of the grader."""

    def __init__(self, program, lines):
        done = subprocess.run(program, input="".join(json.dumps(line) + "\n" for line in lines),
                              env=ENVIRONMENT, text=True, capture_output=True, timeout=120,
                              check=False)
        self.code, self.story = done.returncode, done.stderr
        self.lines = [json.loads(line) for line in done.stdout.split("\n") if line.startswith('{"')]

    def all(self, kind, key):
        return [line[key] for line in self.lines if line["type"] == kind]


def python(methods, *lines, base="Node", before="", options=""):
    source = (f"import asyncio, json, random, raftlab\n{before}\nclass N(raftlab.{base}):\n"
              f"{textwrap.indent(textwrap.dedent(methods), '  ')}\nraftlab.run(N, {options})")
    return Talk([sys.executable, "-c", source], lines)


class Both:
    """What holds in both languages. A method's name picks the program."""

    def test_timers_run_once_in_order_and_replace_each_other(self):
        talk = self.talk("timers", init(), time(3), time(10), time(11), time(12))
        self.assertEqual(talk.all("send", "body"), [["b", 3], ["c", 10], ["a", 10], ["zero", 11]])
        self.assertEqual(talk.all("done", "wake")[:3], [2.5, 8, 10])
        self.assertGreater(talk.all("done", "wake")[-1], 3_600_000)

    def test_values_are_copied_at_the_call_and_a_client_gets_one_reply(self):
        talk = self.talk("calls", init(), {"type": "news", "now": 1}, command(5, 41, "x=1"))
        self.assertEqual(talk.lines[-5:-1], [
            {"type": "store", "set": {"log": [1], "vote": None}},
            {"type": "send", "to": "n3", "body": [1]},
            {"type": "applied", "index": 1, "command": "x=1"}, {"type": "reply", "id": 41}])

    def test_another_init_resets_everything_and_seeds_the_numbers(self):
        talk = self.talk("reuse", init(), command(1, 1, "x"), init(), init(seed=8))
        first, again, other = talk.all("send", "body")
        self.assertEqual(first, again)
        self.assertNotEqual(first, other)
        self.assertGreater(talk.all("done", "wake")[2], 3_600_000)
        self.assertEqual(talk.all("ready", "reusable"), [True] * 3)

    def test_what_is_printed_is_never_a_line_of_the_protocol(self):
        talk = self.talk("prints", init())
        self.assertEqual([line["type"] for line in talk.lines], ["ready", "done"])
        self.assertEqual(talk.story, '{"type":"reply","id":1}\nhalf')

    def test_an_exception_ends_the_program(self):
        talk = self.talk("throws", init(), time(1))
        self.assertEqual((talk.code, talk.lines), (1, []))
        self.assertIn("broken", talk.story)

    def test_in_a_terminal_the_skeleton_says_how_to_start_it(self):
        with terminal() as (_, inner):
            done = subprocess.run(self.SKELETON, stdin=inner, env=ENVIRONMENT, text=True,
                                  capture_output=True, timeout=120, check=False)
        self.assertEqual(done.returncode, 1)
        self.assertRegex(done.stderr, r"raftlab grade -- \w+ .*my_raft")


class Python(Both, unittest.TestCase):
    SKELETON = [sys.executable, str(GRADING / "python" / "my_raft.py")]
    PROGRAMS = {
        "timers": """
            def on_start(self, stored):
                for name, after in ("a", 1), ("a", 9), ("b", 2.5), ("c", 8), ("d", 10):
                    self.set_timer(name, after)
            def on_timer(self, name):
                self.send("n2", [name, self.now])
                if name == "a":
                    self.cancel_timer("d"), self.set_timer("zero", 0)""",
        "calls": """
            def on_command(self, command):
                log = [1]
                self.store({"log": log}, vote=None), self.send(self.peers[1], log), log.append(2)
                self.apply(1, command), self.reply("other")
                self.reply(command), self.reply(command)""",
        "reuse": """
            def on_start(self, stored): self.send("n2", [random.random(), hasattr(self, "x")])
            def on_command(self, command): self.x = self.set_timer("a", 5)""",
        "prints": """def on_start(self, _): print('{"type":"reply","id":1}\\nhalf', end="")""",
        "throws": "def on_start(self, stored): raise ValueError('broken')"}

    def talk(self, name, *lines):
        return python(self.PROGRAMS[name], *lines)

    def test_ready_has_the_options_even_after_half_a_line(self):
        talk = python("pass", init(), before="print('half', end='')",
                      options="election=(1, 2), messages='paper', links='ordered', reusable=False")
        self.assertEqual(talk.lines[0], {"type": "ready", "election": [1, 2], "messages": "paper",
                                         "links": "ordered", "reusable": False})

    def test_a_constructor_can_use_the_attributes(self):
        talk = python("def __init__(self): self.send(self.name, self.peers)", init())
        self.assertEqual(talk.all("send", "body"), [["n2", "n3"]])

    def test_a_plain_node_does_not_import_asyncio(self):
        source = "import raftlab as r, sys; r.run(r.Node); sys.exit('asyncio' in sys.modules)"
        self.assertEqual(Talk([sys.executable, "-c", source], [init()]).code, 0)

    def test_misuse_is_explained(self):
        for method, said in (("def on_start(self, _): self.send(2, {})", "expected one of ['n1'"),
                             ("def on_start(self, _): self.store(a={1})", "cannot hold the set"),
                             ("async def on_start(self, _): pass", "raftlab.AsyncNode")):
            with self.subTest(method):
                talk = python(method, init())
                self.assertEqual(talk.code, 1)
                self.assertIn(said, talk.story)


class Layouts(unittest.TestCase):
    BEFORE = ("import enum, types; Role = enum.Enum('Role', 'LEADER PRE_CANDIDATE')\n"
              "Entry = types.SimpleNamespace\nclass Candidate: pass")

    def read(self, first, later=""):
        methods = (f"def on_start(self, _): vars(self).update({first})\n"
                   f"def on_message(self, *_): vars(self).update({later})")
        return python(methods, init(), message(1, None), before=self.BEFORE)

    def test_the_usual_layouts_are_understood(self):
        one_of_two = {"log": [1, 2], "committed": 1}
        for first, later, state in (
                ("state=Role.LEADER, currentTerm=3, votedFor='n2'", "",
                 {"role": "leader", "term": 3, "votedFor": "n2"}),
                ("role='Follower', state={}, term=0, voted_for=''", "",
                 {"role": "follower", "term": 0, "votedFor": None}),
                ("role=Candidate()", "", {"role": "candidate"}),
                ("role=Role.PRE_CANDIDATE", "", {"role": "follower"}),
                ("role=2, log=print, commit_index=0", "", {}),
                ("log=[], commit_index=0", "log=[(1, 'a'), ['b', 2]], commit_index=1", one_of_two),
                ("log=[], commitIndex=-1", "log=[{'term': 1}, Entry(term=2)], commitIndex=0",
                 one_of_two),
                ("log=[None], commit_index=0", "log=[None, (1, 'a'), (2, 'b')], commit_index=1",
                 one_of_two),
                ("log=[(0, 0, None)], commit_index=-1",
                 "log=[Entry(term=-1), (1, 'a'), (2, 'b')], commit_index=1", one_of_two)):
            with self.subTest(first):
                self.assertEqual(self.read(first, later).all("done", "state")[1], state)

    def test_it_stops_rather_than_guess(self):
        for first, later in (("log=[]", "log=[(2, 1, 'a')]"), ("log=[]", "log=['a']"),
                             ("log=[]", "log=[None, None]"), ("voted_for=None", "voted_for=2"),
                             ("role='leader'", "role='stopped'"), ("term=-1", ""),
                             ("log=[(1, None)]", ""), ("log=[None], commit_index=1", ""),
                             ("log=[], commit_index=None", ""), ("log=[]", "snapshot_index=4")):
            with self.subTest(first=first, later=later):
                talk = self.read(first, later)
                self.assertEqual(talk.code, 1)
                self.assertIn("your own report() method", talk.story)

    def test_a_restarted_server_may_have_entries(self):
        talk = python("def on_start(self, stored): self.log = stored['log']",
                      init(stored={"log": [[4, "a"]]}))
        self.assertEqual(talk.all("done", "state"), [{"log": [4]}])

    def test_report_replaces_the_attributes(self):
        talk = python("log = ['a']\ndef report(self): return {'term': 9}", init())
        self.assertEqual(talk.all("done", "state"), [{"term": 9}])


class Asyncio(unittest.TestCase):
    def talk(self, methods, *lines):
        return python(methods, *lines, base="AsyncNode")

    def test_sleep_timeouts_queues_and_callbacks_follow_the_grader(self):
        talk = self.talk("""
            async def on_start(self, stored):
                self.inbox = asyncio.Queue()
                asyncio.get_running_loop().call_later(0.0305, lambda: self.send("n2", self.now))
                await asyncio.gather(asyncio.sleep(0.1), asyncio.sleep(0.2))
                self.send("n2", await asyncio.to_thread(str, self.now))
                while True:
                    try:
                        self.send("n2", await asyncio.wait_for(self.inbox.get(), 3600))
                    except asyncio.TimeoutError:
                        return self.send("n2", "late")
            def on_message(self, sender, message): self.inbox.put_nowait(message)""",
                         init(), time(31), time(100), time(200), message(207, "m"), time(3_600_207))
        self.assertEqual(talk.all("send", "body"), [31, "200", "m", "late"])
        self.assertEqual(talk.all("done", "wake")[:5], [31, 100, 200, 3_600_200, 3_600_207])

    def test_the_tiny_rest_of_a_sleep_ends_the_step(self):
        talk = self.talk("""
            async def on_start(self, stored):
                now = asyncio.get_running_loop().time
                deadline = now() + 0.2
                while now() < deadline:
                    await asyncio.sleep(deadline - now())
                self.send("n2", self.now)""", init(now=100), time(300), time(301))
        self.assertEqual(talk.all("send", "body"), [301])

    def test_a_call_takes_one_response_and_none_from_before_a_crash(self):
        methods = """
            async def on_start(self, stored): self.store(await self.call("n2", {"ask": 1}))
            async def on_request(self, sender, request): return request if request else None"""
        request = self.talk(methods, init()).all("send", "body")[0]
        served = self.talk(methods, init(), message(1, request), message(2, {"_call": "silent"}))
        _, response = served.all("send", "body")
        twice = self.talk(methods, init(), message(1, response), message(2, response))
        self.assertEqual(twice.all("store", "set"), [{"ask": 1}])
        late = self.talk(methods, init(), init(seed=8), message(1, response))
        self.assertEqual((late.code, late.all("store", "set")), (0, []))

    def test_no_exception_vanishes(self):
        for start in ("await self.fail()", "self.kept = asyncio.create_task(self.fail())",
                      "asyncio.gather(self.fail())",
                      "asyncio.get_running_loop().call_soon(lambda: 1 / 0)"):
            with self.subTest(start):
                talk = self.talk(f"async def fail(self): 1 / 0\n"
                                 f"async def on_start(self, _): {start}", init())
                self.assertEqual((talk.code, talk.lines), (1, []))
                self.assertIn("ZeroDivisionError", talk.story)

    def test_an_abandoned_timeout_is_told_but_ends_nothing(self):
        talk = self.talk("""
            async def on_start(self, stored):
                asyncio.create_task(asyncio.wait_for(self.call("n2", {}), 0.01))""",
                         init(), time(10))
        self.assertEqual(talk.code, 0)
        self.assertIn("TimeoutError that nobody has awaited", talk.story)

    def test_a_task_that_never_waits_is_named(self):
        talk = self.talk("async def on_start(self, _):\n  while True: await asyncio.sleep(0)",
                         init())
        self.assertIn("Await more than sleep(0)", talk.story)

    def test_no_task_outlives_its_node(self):
        for handler in ("finally: print('old'), self.send('n2', 'old')", "except: print('old')"):
            with self.subTest(handler):
                talk = self.talk(f"""
                    async def on_start(self, stored):
                        __import__("gc").collect()
                        asyncio.create_task(self.forever()), await self.forever()
                    async def forever(self):
                        while self.name == "n1":
                            try: await asyncio.sleep(0.01)
                            {handler}""", init(), init(node="n2"), time(10), init())
                self.assertEqual((talk.code, talk.story, talk.all("send", "body")), (0, "", []))
                self.assertGreater(talk.all("done", "wake")[1], 3_600_000)


@unittest.skipUnless(NODE, "node is not installed")
class JavaScript(Both, unittest.TestCase):
    SKELETON = [NODE, str(GRADING / "javascript" / "my_raft.js")]
    PROGRAMS = {
        "timers": """
            onStart() {
              for (const timer of [["a", 1], ["a", 9], ["b", 2.5], ["c", 8], ["d", 10]])
                this.io.setTimer(...timer);
            },
            onTimer(name) {
              this.io.send("n2", [name, this.io.now]);
              if (name === "a") this.io.cancelTimer("d"), this.io.setTimer("zero", 0);
            }""",
        "calls": """
            onCommand(command) {
              const io = this.io, log = [1];
              io.store({ log, vote: undefined }), io.send(io.peers[1], log), log.push(2);
              io.apply(1, command), io.reply("other"), io.reply(command), io.reply(command);
            }""",
        "reuse": """
            onStart() { this.io.send("n2", [Math.random(), "x" in this]); },
            onCommand() { this.x = this.io.setTimer("a", 5); }""",
        "prints": """onStart() {
            console.log('{"type":"reply","id":1}'), process.stdout.write("half"); }""",
        "throws": "onStart() { throw new Error('broken'); }"}

    def talk(self, name, *lines, kind="commonjs"):
        with tempfile.TemporaryDirectory() as folder:
            pathlib.Path(folder, "package.json").write_text(json.dumps({"type": kind}))
            program = pathlib.Path(folder, "my_raft.js")
            program.write_text(pathlib.Path(self.SKELETON[1]).read_text("utf-8") + (
                f"Object.assign(MyRaft.prototype, {{ report() {{}}, {self.PROGRAMS[name]} }});"),
                "utf-8")
            return Talk([NODE, str(program)], lines)

    def test_it_runs_as_a_module_too(self):
        self.assertEqual(len(self.talk("reuse", init(), kind="module").all("send", "body")), 1)
