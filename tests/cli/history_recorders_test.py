"""Histories as test harnesses and Jepsen record them, and as editors save them: `raftlab check`
gives the right verdict, or says what it does not understand.
"""
import gzip
import json
import pathlib
import subprocess
import unittest
from typing import Any

from support.programs import program

PROGRAM = str(program("raftlab"))
OK, NOT, BAD, UNKNOWN = 0, 1, 2, 3
Record = dict[str, Any]


def lines(*records: Record) -> str:
    return "".join(json.dumps(record) + "\n" for record in records)


def whole(time: int, op: str, **more: Any) -> Record:
    return {"client_id": time, "op": op, "key": "k", "call": time, "return": time + 5, **more}


def porcupine(time: int, given: Record, output: Any, **more: Any) -> Record:
    return {"ClientId": 0, "Input": given, "Call": time, "Output": output, "Return": time + 5,
            **more}


class Case(unittest.TestCase):
    def gives(self, code: int, text: str | bytes, *arguments: str, says: str = "",
              before: tuple[str, ...] = ()) -> str:
        done = subprocess.run([*before, PROGRAM, "check", "-", *arguments], capture_output=True,
                              input=text.encode() if isinstance(text, str) else text, timeout=120,
                              check=False)
        words = " ".join((done.stdout + done.stderr).decode().split())
        self.assertEqual(done.returncode, code, f"{text[:2000]!r}\n{words}")
        self.assertIn(says, words)
        return words


class Outcomes(Case):
    def second_write(self, outcome: Record, *read: str) -> str:
        """Writes "a", then "b" with this outcome, and then reads."""
        return lines(whole(10, "put", value="a"), whole(20, "put", value="b", **outcome),
                     *[whole(30 + 10 * i, "get", output=seen) for i, seen in enumerate(read)])

    def test_a_failed_write_is_never_seen(self) -> None:
        failures: list[Record] = [
            {"status": "fail", "error": "timeout"}, {"Outcome": "FAILED"}, {"ok": False},
            {"success": False, "err": "not the leader"}, {"error": "rejected"}, {"result": "fail"},
            {"output": {"Rejected": True, "Unknown": False}}, {"type": "fail"}, {"output": False},
            {"status": "aborted", "return": None}, {"committed": 0}]
        for outcome in failures:
            self.gives(NOT, self.second_write(outcome, "b"))
            self.gives(OK, self.second_write(outcome, "a"))

    def test_a_write_with_an_unknown_outcome_may_be_seen_late(self) -> None:
        unknown: list[Record] = [
            {"status": "unknown", "return": 0}, {"unknown": True, "ok": False},
            {"err": "EOF", "status": "unknown"},
            {"ok": False, "error": "context deadline exceeded"}, {"output": {"Err": "ErrMaybe"}},
            {"timed_out": True}, {"completed": False}, {"return": -1}, {"return": 2**63 - 1},
            {"return": 2**63 - 1, "ok": False}]
        for outcome in unknown:
            self.gives(OK, self.second_write(outcome, "a", "b"))
            self.gives(NOT, self.second_write(outcome, "b", "a"))

    def test_a_write_that_succeeded_must_be_seen(self) -> None:
        successes: list[Record] = [
            {"status": "OK"}, {"ok": True, "error": ""}, {"Err": None, "unknown": False},
            {"status": 200}, {"output": {"Err": "OK"}}, {"commit_index": 7, "timeout": 500}]
        for outcome in successes:
            self.gives(NOT, self.second_write(outcome, "a"))

    def test_what_may_be_an_outcome_is_understood_or_refused(self) -> None:
        unclear: list[tuple[Record, str]] = [
            ({"status": "meh"}, "the string 'meh' found as 'status': expected an outcome"),
            ({"status": 2}, "expected an outcome"), ({"result": "nope"}, "expected an outcome"),
            ({"ok": "perhaps"}, "expected true or false"),
            ({"status": "ok", "error": "disk full"}, "expected one outcome"),
            ({"fate": "timeout"}, "'fate' may tell how this operation ended"),
            ({"grpc_code": 14}, "'grpc_code' may tell"), ({"was_aborted": True}, "may tell"),
            ({"Metadata": {"status": "x"}}, "'Metadata' may tell")]
        for outcome, says in unclear:
            self.gives(BAD, self.second_write(outcome, "b"), says=says)
        self.gives(BAD, lines(whole(1, "put", value=1, ok=False), whole(9, "get", ok=False)),
                   says="all reads and writes failed, so it may mean something else")

    def test_a_doubt_is_told_beside_a_violation_even_in_quiet(self) -> None:
        self.gives(NOT, self.second_write({"ok": False}, "b"), "-q",
                   says="Line 2: 'ok' does not say whether the operation failed")

    def test_unread_fields_are_named(self) -> None:
        self.gives(OK, self.second_write({"node": 2}, "b"), "--json", says="does not read 'node'.")

    def test_a_read_tells_nothing_unless_it_was_answered(self) -> None:
        write = whole(1, "put", value="a")
        unanswered: list[Record] = [{"return": 2**63 - 1}, {"return": 2**64 - 1}, {"return": -1},
                                    {"return": 9.223372036854776e18}, {"status": "timeout"}]
        for outcome in unanswered:
            self.gives(OK, lines(write, whole(9, "get", output="", **outcome)))
        absent: list[Record] = [{"found": False}, {"error": "key not found"},
                                {"output": {"Value": "", "Exists": False}}]
        for outcome in absent:
            self.gives(NOT, lines(write, whole(9, "get", **outcome)), says="get→nil")

    def test_a_comparison_names_what_it_expects(self) -> None:
        for swapped, code in ((True, OK), (False, NOT)):
            self.gives(code, lines(whole(1, "put", value=1),
                                   whole(9, "CAS", old=1, new=2, output={"swapped": swapped}),
                                   whole(19, "get", value=2, result="ok")))

    def test_an_event_does_not_contradict_its_type(self) -> None:
        call = {"process": 0, "type": "invoke", "f": "write", "value": 1}
        self.gives(BAD, lines(call, {**call, "type": "ok", "success": False}), says="one outcome")
        self.gives(OK, lines(call, {**call, "type": "ok", "state": "leader", "stale": True}))


class Names(Case):
    def test_are_read_in_any_case_and_told(self) -> None:
        text = lines({"Worker": 1, "KIND": "Set", "Key": "k", "Val": 1, "start_ns": 1, "end_ns": 2},
                     {"Worker": 2, "KIND": "GET", "Key": "k", "Val": 7, "start_ns": 3, "end_ns": 4})
        self.gives(NOT, text, says="'KIND' as the function")
        self.gives(OK, text.replace("7", "1"), says="'end_ns' as the time of the return")
        self.gives(NOT, text.replace("start_ns", "invoke").replace("end_ns", "response"))
        self.gives(BAD, text.replace("end_ns", "until"), says="no operation has a time of return")
        self.gives(BAD, text.replace("start_ns", "since"), says='this operation has no "call"')

    def test_times_may_be_dates(self) -> None:
        write = {"op": "put", "value": 1, "start": "2026-05-01T10:00:00Z",
                 "end": "2026-05-01T12:00:01.000000002+02:00"}
        for fraction, code in (("000000002", OK), ("000000003", NOT)):
            self.gives(code, lines(write, {"op": "get", "output": None, "end": "2027-01-01T00:00Z",
                                           "start": f"2026-05-01T10:00:01.{fraction}Z"}))

    def test_of_porcupines_events(self) -> None:
        def event(returns: bool, number: int, **value: Any) -> Record:
            return {"ClientId": 0, "Kind": returns, "Value": value, "Id": number}
        put, get = event(False, 0, Op="put", Key="k", Value="a"), event(False, 1, Op="get", Key="k")
        got = event(True, 1, Value="")
        self.gives(OK, json.dumps([put, get, event(True, 0), got]))
        self.gives(NOT, json.dumps([put, event(True, 0), get, got]))
        self.gives(OK, json.dumps([put, event(True, 0, Unknown=True), get, got]))

    def test_of_the_mit_course(self) -> None:
        def step(time: int, op: int, value: str, output: str = "") -> Record:
            return porcupine(time, {"Op": op, "Key": "k", "Value": value}, {"Value": output})
        written = [step(0, 1, "a"), step(10, 2, "b")]
        self.gives(OK, lines(*written, step(20, 0, "", "ab")), "-q", says="as in MIT 6.5840")
        self.gives(NOT, lines(*written, step(20, 0, "", "a")))
        for other in (step(0, 0, "a"), step(0, 1, "", "a"), step(0, 2, ""), step(0, 3, "a")):
            self.gives(BAD, lines(other), says="MIT 6.5840")

    def test_of_the_mit_course_with_versions(self) -> None:
        def put(time: int, value: str, version: int, error: str) -> Record:
            return porcupine(time, {"Op": 1, "Key": "k", "Value": value, "Version": version},
                             {"Value": "", "Version": 0, "Err": error})

        def get(time: int, value: str, version: int, error: str = "OK") -> Record:
            return porcupine(time, {"Op": 0, "Key": "k", "Value": "", "Version": 0},
                             {"Value": value, "Version": version, "Err": error})
        first = [get(0, "", 0, "ErrNoKey"), put(10, "a", 0, "OK")]
        for code, *more in ((OK, put(20, "b", 0, "ErrVersion"), get(30, "a", 1)),
                            (OK, put(20, "b", 1, "ErrMaybe"), get(30, "b", 2)),
                            (NOT, put(20, "b", 0, "ErrMaybe"), get(30, "b", 2)),
                            (NOT, put(20, "b", 0, "OK"), get(30, "b", 2)),
                            (NOT, put(20, "b", 1, "ErrVersion"), get(30, "a", 1)),
                            (NOT, put(20, "b", 1, "OK"), get(30, "b", 1))):
            self.gives(code, lines(*first, *more), says="versioned register")
        self.gives(BAD, lines(*first), "--model", "kv", says="the writes require versions")

    def test_what_no_model_has_is_refused(self) -> None:
        self.gives(BAD, lines(porcupine(1, {"Type": "range", "Range": {"Start": "k"}}, {})),
                   says="a request of etcd's robustness tests")
        self.gives(BAD, lines(porcupine(1, {"Op": "get"}, {"Seen": 1})),
                   says="a read returns this map, and no operation writes a map")
        self.gives(BAD, json.dumps({"one": [whole(1, "put", value=1)], "two": [whole(9, "get")]}),
                   says="expected all operations of a history in one list")

    def test_a_map_may_be_the_value(self) -> None:
        for read, code in (({"status": "fail"}, OK), ({"status": "ok"}, NOT)):
            self.gives(code, lines(whole(1, "put", value={"status": "fail"}),
                                   whole(9, "get", output=read)))


STALE = ["0\t:invoke\t:write\t1", "0\t:ok\t:write\t1", "1\t:invoke\t:read\tnil", "1\t:ok\t:read\t2"]
MAPS = ["{{:process {} :type {} :f {} :value {}}}".format(*line.split()) for line in STALE]
OBJECTS = [json.dumps({"process": int(process), "type": kind[1:], "f": f[1:],
                       "value": None if value == "nil" else int(value)})
           for process, kind, f, value in map(str.split, STALE)]
LOGGER = "2026-05-01 10:00:00,000{GMT}\tINFO\t[jepsen worker 0] jepsen.%s: "
LOG = [LOGGER % "print" + line for line in STALE]


class Jepsen(Case):
    def test_logs_of_today(self) -> None:
        setup = (LOGGER % "db" + "Setting up\n") * 2000
        for logger in ("print", "util"):
            text = "\n".join(LOG).replace("print", logger)
            self.gives(NOT, text, says="2 operations")
            self.gives(NOT, setup + text, says="2 operations")
        self.gives(BAD, "\n".join(LOG[:3] + [LOGGER % "mine" + STALE[3]]),
                   says="4:1: this line contains an operation")
        self.gives(BAD, "\n".join(LOG)[:-8], says="this line is not an operation")

    def test_a_map_that_begins_with_its_type_is_not_columns(self) -> None:
        self.gives(NOT, "{:type :invoke :f :read :process 0}\n{:type :ok :process 0 :value 1}")

    def test_errors_of_several_lines(self) -> None:
        error = "5\t:invoke\t:write\t3\n5\t:info\t:write\t3\tat jepsen.util$retry\n\n  (and more\n"
        self.gives(NOT, error + "\n".join(STALE), says="3 operations")
        self.gives(BAD, error + "0 :invok :write 1\n", says="5:1: this line is not an operation")

    def test_values_are_equal_by_value(self) -> None:
        uuid = '#uuid "0a1b2c3d-0000-4000-8000-00000000000%s"'
        noon = '#inst "2026-05-01T12:00:00.50Z"'
        for written, read, code in (
                (r"\b", r"\u0062", OK), (r"\space", r"\o40", OK), (r"\,", r"\u002C", OK),
                (r"\é", r"\u00e9", OK), (r"\b", '"b"', NOT), (r"\u", r"\o", NOT),
                (uuid % "f", uuid % "F", OK), (uuid % "f", uuid % "e", NOT),
                (noon, '#inst "2026-05-02T01:30:00.5+13:30"', OK),
                (noon, '#inst "2026-05-01T12:00:00.05Z"', NOT),
                ('#inst "2026"', '#inst "2026-01-01T00:00:00.000-00:00"', OK)):
            self.gives(code, f"0 :invoke :write {written}\n0 :ok :write {written}\n"
                             f"1 :invoke :read nil\n1 :ok :read {read}\n")


class Saving(Case):
    def test_any_line_end_and_byte_order_marks(self) -> None:
        for rows in (STALE, LOG, [row + " ; why" for row in MAPS], OBJECTS):
            for between in ("\r", "\r\n", "\n\ufeff"):
                self.gives(NOT, "\ufeff" + between.join(rows) + between, says="(lines 3 and 4)")
        self.gives(BAD, " ".join(STALE), says="another operation follows in this line")

    def test_a_no_break_space_is_named(self) -> None:
        for rows in (STALE, LOG, MAPS, OBJECTS):
            for row in (0, 3):
                for blank in (" ", "\t"):
                    changed = "\u00a0".join(rows[row].rsplit(blank, 1))
                    if changed != rows[row] and (rows, blank) != (LOG, " "):
                        self.gives(BAD, "\n".join([*rows[:row], changed, *rows[row + 1:]]),
                                   says="a no-break space (U+00A0) found here")
        self.gives(OK, lines(whole(1, "put", value="a b")).replace("a b", "a\u00a0b"))


class Limits(Case):
    def test_a_small_file_of_endless_blanks_is_refused(self) -> None:
        packed = gzip.compress(MAPS[0].encode()) + gzip.compress(b" " * 1_000_000) * 5000
        self.gives(BAD, packed, says="no operation of a client comes within 100 MB")

    def test_a_lack_of_memory_is_unknown(self) -> None:
        if any(name in pathlib.Path(PROGRAM).read_bytes() for name in (b"__asan_", b"__tsan_")):
            self.skipTest("a sanitizer takes terabytes of addresses")
        limited = ("bash", "-c", 'ulimit -v 60000; exec "$@"', "bash")
        says = "unknown: the system has no more memory"
        self.gives(UNKNOWN, "{:value [" + "1 " * 2_000_000, before=limited, says=says)
        # On each key, the search tries all sums of even numbers for an odd one.
        adds = [whole(1, "add", key=key, value=2**i) for key in "ab" for i in range(1, 50)]
        reads = [whole(1, "read", key=key, output=7) for key in "ab"]
        self.gives(UNKNOWN, lines(*adds, *reads), "--model", "counter", before=limited, says=says)
