"""Histories that leave something open: `raftlab check` passes one only if every reading does."""
import itertools
import json
import random
import subprocess
import unittest
from typing import Any

from support.programs import program

PROGRAM = str(program("raftlab"))
OK, NOT, BAD, UNKNOWN = 0, 1, 2, 3
Record = dict[str, Any]


def op(function: str, **more: Any) -> Record:
    return {"op": function, **more}


def in_turn(*operations: Record) -> list[Record]:
    """Whole operations, one after another."""
    return [{"call": 10 * i, "return": 10 * i + 5, **each} for i, each in enumerate(operations)]


def pair(function: str, value: Any, process: Any = 0, **response: Any) -> list[Record]:
    call = {"process": process, "type": "invoke", "f": function, "value": value}
    return [call, {**call, "type": "ok", **response}]


def read(value: Any, process: Any = 0, **response: Any) -> list[Record]:
    call, answer = pair("read", None, process, **response)
    return [call, {**answer, "value": value}]


def timed(events: list[Record], *times: Any, name: str = "time") -> list[Record]:
    return [event if time is None else {**event, name: time} for event, time in zip(events, times)]


def check(history: list[Record] | str, *flags: str) -> tuple[int, str]:
    text = history if isinstance(history, str) else "\n".join(map(json.dumps, history))
    done = subprocess.run([PROGRAM, "check", "-", *flags], input=text, text=True, timeout=120,
                          capture_output=True, check=False)
    return done.returncode, " ".join((done.stdout + done.stderr).split())


PUT = op("put", value=1)
WRITE = pair("write", 1)


class Case(unittest.TestCase):
    def gives(self, code: int, history: list[Record] | str, *flags: str) -> None:
        found, words = check(history, *flags)
        self.assertEqual(found, code, f"{history}\n{words}")

    def refuses(self, line: int, says: str, history: list[Record] | str, *flags: str) -> None:
        found, words = check(history, *flags)
        self.assertEqual(found, BAD, f"{history}\n{words}")
        self.assertRegex(words, rf"^standard input:{line}:\d+: .*expected")
        self.assertIn(says, words)
        self.assertNotIn("linearizable", words)


class Values(Case):
    def test_a_read_without_its_value_hides_nothing(self) -> None:
        silent = [{"process": 0, "type": kind, "f": "read"} for kind in ("invoke", "ok")]
        for flags in ((), ("-q",), ("--json",)):
            self.refuses(4, "omitempty", WRITE + silent, *flags)
        self.refuses(2, "omitempty", in_turn(PUT, op("get", seen=2)))
        self.refuses(2, "omitempty", in_turn(op("put", value=0),
                                             {"Input": {"Op": "get", "Value": 0}, "Output": {}}))
        self.refuses(2, "omitempty", "0 :invoke :read nil\n0 :ok :read")
        self.refuses(1, "omitempty", in_turn(op("dequeue")), "--model", "fifo-queue")
        self.refuses(1, "what they read", in_turn(op("txn", value=[["r", "x", None]])),
                     "--model", "multi-register")
        self.gives(OK, in_turn(op("txn", value=[["w", "x", 1]])), "--model", "multi-register")
        self.gives(OK, in_turn(op("get", found=False), PUT))
        self.gives(NOT, WRITE + silent + read(2))

    def test_a_read_of_a_missing_key_may_omit_its_value(self) -> None:
        seen = op("get", output=1)
        self.gives(OK, in_turn(op("get"), PUT, seen))
        self.gives(OK, in_turn(op("read"), op("add", value=1), op("read", output=1)),
                   "--model", "counter")
        self.refuses(3, "omitempty", in_turn(PUT, seen, op("get")))
        self.refuses(1, "omitempty", in_turn(op("get"), op("put", value=0), PUT, seen))
        self.refuses(1, "omitempty", in_turn(op("get", found=True), PUT, seen))
        self.refuses(1, "omitempty", in_turn(op("get", seen=7), PUT))

    def test_a_key_that_is_found_has_a_value(self) -> None:
        for empty in (None, ""):
            found = op("get", output=empty, found=True)
            self.refuses(1, "finds the key", in_turn(found))
            self.gives(OK, in_turn(op("put", value=empty), found))

    def test_a_result_that_go_left_unset_says_nothing(self) -> None:
        self.gives(OK, [WRITE[0], {**WRITE[1], "value": 0}] + read(1))
        self.gives(OK, in_turn(PUT, op("cas", old=1, new=2, output=0, swapped=True)))
        self.refuses(2, "does not judge", in_turn(PUT, op("cas", old=1, new=2, output=0)))

    def test_an_append_may_return_the_old_value(self) -> None:
        first = op("put", value="a")
        self.gives(OK, in_turn(first, op("append", value="b", output="a")))
        self.refuses(2, "depends", in_turn(first, op("append", value="b", output="x")))

    def test_a_write_without_its_value_passes_if_nobody_can_have_seen_it(self) -> None:
        self.refuses(2, "omitempty", in_turn(PUT, op("put"), op("get", output=None)))
        self.gives(OK, in_turn(op("put"), PUT, op("get", output=1)))
        self.refuses(1, "omitempty", in_turn(op("add")), "--model", "set")
        self.gives(OK, [{"process": 0, "type": "invoke", "f": "write"}, WRITE[1]] + read(1))

    def test_a_response_says_no_more_than_the_model_judges(self) -> None:
        call = WRITE[0]
        self.refuses(2, "previous value", [call, {**call, "type": "ok", "value": 2}] + read(1))
        for answer in (None, 1, "OK", True):
            self.gives(OK, [call, {**call, "type": "ok", "value": answer}] + read(1))
        self.gives(OK, in_turn(op("put", value="a", output=17)))  # such as a revision
        self.refuses(1, "previous value", in_turn(op("put", value=1, output=17)))
        self.refuses(1, "previous value", in_turn(op("put", value=1, output="NOT_STORED")))
        self.refuses(1, "does not judge", in_turn(op("add", value=2, output=7)),
                     "--model", "counter")
        self.refuses(1, "the set changed", in_turn(op("add", value=2, output=False)),
                     "--model", "set")
        self.refuses(1, "does not judge", in_turn(op("append", value="a", output=[1, "b"])))
        self.refuses(1, "other values",
                     in_turn(op("txn", value=[["w", 1, 1]], output=[["w", 1, 2]])),
                     "--model", "multi-register")
        first = op("put", value="a")
        self.gives(OK, in_turn(first, op("append", value="b", output="ab")))
        self.refuses(2, "does not judge", in_turn(first, op("append", value="b", output="xb")))

    def test_no_second_value_is_skipped(self) -> None:
        self.gives(NOT, read(None, result=7))
        self.refuses(4, "'result' differs", WRITE + read(1, result=7))
        self.gives(OK, WRITE + read(1, result="ok"))
        self.refuses(1, "'value' and 'val' differ", in_turn(op("put", value=1, val=2)))
        self.refuses(1, "has a value", in_turn(op("get", output=7, found=False)))
        self.refuses(1, "would not compare", in_turn(op("put", value=1, expected=5)))
        self.gives(OK, in_turn(op("put", value=1, expected=0, to="n2", **{"from": "n1"})))
        self.refuses(2, "twice", in_turn(op("add", value=1), op("read", output=[1, 1])),
                     "--model", "set")

    def test_no_objects_are_split_or_merged(self) -> None:
        self.refuses(2, "has no key", in_turn(op("put", key="x", value=1), op("get", output=None)))
        self.refuses(2, "may be one",
                     in_turn(op("put", key=1, value=1), op("get", key="1", output=None)))
        first = op("put", key="x", table="a", value=1)
        self.refuses(2, "another object", in_turn(first, op("get", key="x", table="b", output=1)))
        self.gives(OK, in_turn(first, op("get", key="y", table="b", output=None)))
        unanswered = pair("read", ["a", None], type="info")
        self.refuses(3, "[key value]", unanswered + WRITE)


class Comparisons(Case):
    MISMATCHES: list[Record] = [
        {"swapped": False}, {"output": {"swapped": False}}, {"ok": True, "swapped": False},
        {"status": "mismatch"}, {"error": "mismatch"}, {"output": False},
        {"status": "ok", "success": False}]

    def test_a_mismatch_is_judged(self) -> None:
        for outcome in self.MISMATCHES:
            self.gives(NOT, in_turn(PUT, op("cas", old=1, new=2, **outcome)))
            self.gives(OK, in_turn(PUT, op("cas", old=3, new=2, **outcome)))

    def test_a_mismatch_in_an_event_is_judged(self) -> None:
        outcomes: list[Record] = [
            {"swapped": False}, {"swapped": 0}, {"value": False}, {"result": False},
            {"output": {"swapped": False}}, {"type": "return", "value": False},
            {"type": "fail", "error": "mismatch"}]
        for outcome, (old, code) in itertools.product(outcomes, ((1, NOT), (3, OK))):
            call = pair("cas", [old, 2])[0]
            self.gives(code, WRITE + [call, {**call, "type": "ok", **outcome}] + read(1))

    def test_a_failure_that_may_be_a_mismatch_passes_only_as_both(self) -> None:
        outcomes: list[Record] = [{"ok": False}, {"status": "fail", "swapped": False},
                                  {"error": "compare failed: the value is 7"}]
        for outcome in outcomes:
            self.refuses(2, "depends", in_turn(PUT, op("cas", old=1, new=2, **outcome)))
            self.gives(OK, in_turn(PUT, op("cas", old=3, new=2, **outcome)))
        self.gives(NOT, in_turn(PUT, op("cas", old=1, new=2, ok=False)), "--failed-cas", "compared")
        self.gives(OK, in_turn(PUT, op("cas", old=1, new=2, status="fail")))
        self.gives(OK, WRITE + pair("cas", [1, 2], type="fail"))

    def test_a_failed_event_may_tell_a_mismatch(self) -> None:
        outcomes: list[Record] = [
            {"error": "value mismatch"}, {"error": ["precondition-failed", "it is 7"]},
            {"status": "mismatch"}, {"result": "mismatch"}, {"status": 412}, {"value": False}]
        for outcome, old in itertools.product(outcomes, (1, 3)):
            call = pair("cas", [old, 2])[0]
            code, words = check(WRITE + [call, {**call, "type": "fail", **outcome}])
            self.assertIn(code, (NOT, BAD) if old == 1 else (OK,), words)

    def test_a_success_may_have_changed_nothing(self) -> None:
        self.refuses(4, "nothing changed", WRITE + pair("cas", [1, 2], updated=False))
        self.refuses(2, "nothing changed",
                     in_turn(PUT, op("cas", old=1, new=2, status="ok", updated=False)))
        self.refuses(2, "nothing changed", in_turn(PUT, op("delete", status="ok", deleted=False)))
        self.refuses(4, "found no key",
                     in_turn(PUT, op("delete", found=True), PUT, op("delete", found=False)))
        self.refuses(2, "found no key", in_turn(PUT, op("delete", found=False)))
        absent = op("get", found=False)
        self.refuses(2, "found no key", in_turn(PUT, op("delete", found=False), absent))
        self.gives(OK, in_turn(PUT, op("delete"), op("delete", found=False), absent))

    def test_a_mismatch_may_show_the_value_that_it_found(self) -> None:
        def shows(value: int) -> list[Record]:
            return in_turn(PUT, op("cas", old=3, new=2, swapped=False, output=value))
        self.refuses(2, "the value that it found", shows(7))
        for value in (0, 1, 2):
            self.gives(OK, shows(value))

    def test_an_omitted_found_may_be_false(self) -> None:
        zero = op("get", output=0)
        self.refuses(3, "omitempty", in_turn(op("put", value=0), {**zero, "found": True}, zero))
        self.gives(OK, in_turn(op("get", output=""), PUT, op("get", output=1, found=True)))

    def test_an_omitted_flag_may_be_false(self) -> None:
        first = op("cas", old=1, new=2, swapped=True)
        for old in (2, 3):
            self.refuses(3, "omitempty", in_turn(PUT, first, op("cas", old=old, new=4)))
        self.gives(NOT, in_turn(PUT, first, op("cas", old=2, new=4), op("get", output=9)))

    def test_a_missing_key_is_judged(self) -> None:
        for change in (op("delete"), op("cas", old=3, new=2)):
            self.gives(NOT, in_turn(PUT, {**change, "status": "not found"}))
            self.gives(OK, in_turn({**change, "status": "not found"}, PUT))
        self.refuses(2, "found no key", in_turn(PUT, op("delete", output=False)))
        self.gives(OK, in_turn(op("delete", output=0), PUT, op("delete", output=1)))


class Results(Case):
    def test_a_delete_may_say_that_its_key_existed(self) -> None:
        results: list[Record] = [{"output": True}, {"output": 1}, {"found": True},
                                 {"deleted": True}, {"output": {"deleted": True}}]
        for result in results:
            delete = op("delete", **result)
            self.refuses(1, "key existed", in_turn(delete))
            self.refuses(2, "key existed", pair("delete", None, **result))
            self.gives(OK, in_turn(PUT, delete))
            self.gives(OK, WRITE + pair("delete", None, **result))
        self.gives(OK, in_turn(op("delete", status="ok")))

    def test_a_mismatch_may_say_whether_its_key_exists(self) -> None:
        missing = op("cas", old=3, new=2, swapped=False, found=False)
        seen = op("get", output=1, found=True)
        self.refuses(2, "key exists", in_turn(PUT, missing, seen))
        self.refuses(4, "key exists",
                     WRITE + pair("cas", [3, 2], type="fail", error="mismatch", found=False))
        self.refuses(1, "key exists", in_turn({**missing, "found": True}))
        self.gives(OK, in_turn(missing, PUT, {**missing, "found": True}))
        unset = op("cas", old=1, new=2, swapped=True, found=False)
        self.refuses(2, "key exists", in_turn(PUT, missing, seen, unset))
        self.gives(OK, in_turn(op("cas", old=None, new=1, swapped=True, found=False), seen))

    def test_a_zero_may_be_a_mismatch(self) -> None:
        for (old, new), output in itertools.product(((0, 1), (1, 0), (1, 2)), (0, {"value": 0})):
            self.refuses(2, "does not judge",
                         in_turn(op("put", value=old), op("cas", old=old, new=new, output=output)))
        self.refuses(4, "does not judge", WRITE + pair("cas", [1, 2], result=0))
        self.gives(OK, in_turn(PUT, op("cas", old=1, new=2, output={"value": 0, "ok": True})))
        self.gives(OK, in_turn(PUT, op("cas", old=1, new=0, output=0),
                               op("cas", old=0, new=2, output=2)))

    def test_a_put_may_return_the_previous_value(self) -> None:
        def puts(*results: Any) -> list[Record]:
            return in_turn(*(op("put", value=new, output=old) for new, old in zip("abc", results)))
        for missing in (None, ""):
            self.gives(OK, puts(missing, "a", "b"))
            self.refuses(1, "previous value", puts(missing, "a", missing))
        self.refuses(1, "previous value", puts(None, "a", "a"))
        for results, code in (((0, 2, 1), OK), ((0, 2, 2), BAD), ((0, 0, 1), BAD), ((0, 0, 0), OK)):
            self.gives(code, in_turn(*(op("put", value=new, output=old)
                                       for new, old in zip((2, 1, 3), results))))
        call, answer = pair("write", 2)
        self.gives(OK, [WRITE[0], {**WRITE[1], "value": None}, call, {**answer, "value": 1}])

    def test_an_add_may_say_that_the_set_had_its_item(self) -> None:
        def adds(*results: Any) -> list[Record]:
            return in_turn(*(op("add", value="a", output=result) for result in results))
        for yes, no in ((1, 0), (True, False)):
            self.gives(OK, adds(yes, no), "--model", "set")
            self.gives(OK, adds(yes, yes), "--model", "set")
            self.refuses(1, "the set changed", adds(no), "--model", "set")
            self.refuses(1, "the set changed", adds(yes, no, yes), "--model", "set")

    def test_results_pass_just_if_some_order_has_them(self) -> None:
        def fits(order: tuple[Record, ...], is_set: bool) -> bool:
            there = False
            for i, each in enumerate(order):
                adds = each["op"] in ("add", "put", "append")
                result = adds != there if is_set else there
                if each.get("output", result) != result or any(
                        later.get("return", 99) < each["call"] for later in order[i:]):
                    return False
                there = adds
            return True

        draw = random.Random(1)
        for adding, removing in 60 * [("put", "delete"), ("append", "delete"), ("add", "remove")]:
            is_set = adding == "add"
            # The first one shows that the set's results are no acknowledgements.
            history = [op(removing, value="a", output=False, call=0, **{"return": 0})]
            for _ in range(5):
                each = op(draw.choice((adding, removing)), value="a", call=draw.randrange(1, 9))
                if draw.random() < 0.8:
                    each["return"] = each["call"] + draw.randrange(5)
                    if is_set or each["op"] == removing:
                        each["output"] = not is_set or draw.random() < 0.6
                history.append(each)
            holds = any(fits(order, is_set) for order in itertools.permutations(history[1:]))
            self.gives(OK if holds else BAD, history, "--model", "set" if is_set else "kv")


class Outcomes(Case):
    def test_an_unknown_outcome_may_have_a_result(self) -> None:
        says = "but an unknown outcome"
        self.refuses(4, says, WRITE + read(7, type="info"))
        self.refuses(4, says, WRITE + read(None, type="info", result=7))
        self.refuses(4, says, WRITE + pair("cas", [3, 2], type="info", swapped=True))
        self.refuses(2, says, in_turn(PUT, op("get", output=7, status="unknown")))
        for value in (None, 0, 1, "timed-out"):
            self.gives(OK, WRITE + read(value, type="info"))
        self.gives(OK, WRITE + pair("write", 2, type="info") + read(1, 1))

    def test_a_history_needs_a_definite_outcome(self) -> None:
        for history in (WRITE[:1], pair("write", 1, type="info"), pair("write", 1, type="fail"),
                        in_turn({**PUT, "status": "timeout"}), [{**PUT, "call": 1}]):
            for flags in ((), ("-q",), ("--json",)):
                self.refuses(1, "nothing is checked", history, *flags)
        self.gives(OK, in_turn(op("cas", old=1, new=2, swapped=False)))

    def test_an_unclear_outcome_passes_unless_it_decides(self) -> None:
        outcomes: list[Record] = [{"error": "not the leader"}, {"status": "error"},
                                  {"valid": False}]
        for outcome in outcomes:
            second = op("put", value=2, **outcome)
            self.refuses(2, '"status"', in_turn(PUT, second, op("get", output=2)))
            self.gives(OK, in_turn(PUT, second, PUT, op("get", output=1)))
            self.gives(NOT, in_turn(PUT, second, op("get", output=3)))
        self.gives(OK, in_turn(op("put", value=2, valid=True, status="ok"), op("get", output=2)))
        self.refuses(2, "is empty",
                     in_turn(PUT, op("put", value=2, status=""), op("get", output=1)))
        self.refuses(2, "of the type ok", pair("write", 1, error="disk full") + read(1))

    def test_a_failed_read_may_have_seen_something(self) -> None:
        outcomes: list[Record] = [{"ok": False}, {"error": "key 'x' does not exist"}]
        for outcome in outcomes:
            self.refuses(2, "depends", in_turn(PUT, op("get", **outcome)))
            self.gives(OK, in_turn(op("get", **outcome), PUT))
        self.refuses(2, "depends", in_turn(PUT, op("get", output=7, error="no error")))
        self.gives(OK, in_turn(PUT, op("get", error="EOF")))
        self.refuses(4, "depends", WRITE + read(None, type="fail", error="not-found"))

    def test_a_missing_key_has_many_names(self) -> None:
        for error in ("redis: nil", "KeyError: 'x'", "404"):
            self.refuses(2, "depends", in_turn(PUT, op("get", error=error)))
        outcomes: list[Record] = [{"error": "key does not exist"}, {"status": "not found"},
                                  {"error": ["key-does-not-exist", "x"]}, {"found": False}]
        for outcome in outcomes:
            self.refuses(4, "depends", WRITE + read(None, type="fail", **outcome))
            self.gives(OK, read(None, type="fail", **outcome) + WRITE)

    def test_a_missing_leader_is_no_missing_key(self) -> None:
        self.gives(OK, in_turn(PUT, op("get", status="fail", error="leader not found")))
        self.gives(OK, WRITE + pair("cas", [1, 2], type="fail", error="term mismatch"))

    def test_an_ok_event_may_have_the_status_of_an_error(self) -> None:
        for status in (500, "error"):
            self.refuses(2, "of the type ok", pair("write", 1, status=status) + read(1))
        self.gives(OK, read(None, status=404) + pair("write", 1, status=200) + read(1))

    def test_a_retry_is_no_outcome(self) -> None:
        self.gives(OK, in_turn({**PUT, "retried": False}, op("get", output=1)))

    def test_a_result_needs_a_time_of_return(self) -> None:
        never = {"return": None}
        self.refuses(2, "no time of return", in_turn(PUT, op("get", output=7, **never)))
        self.gives(OK, in_turn(PUT, op("get", output=1, **never)))
        self.refuses(1, "no time of return",
                     in_turn({**PUT, "status": "ok", **never}, op("get", output=None)))

    def test_a_reading_that_cannot_be_searched_is_unknown(self) -> None:
        # The search tries all sums of even numbers for an odd one.
        adds = [op("add", value=2**i, call=1, **{"return": 9}) for i in range(1, 50)]
        odd = op("read", output=7, error="EOF", call=1, **{"return": 9})
        self.gives(UNKNOWN, [*adds, odd], "--model", "counter", "--memory", "1MB")


class Times(Case):
    def test_joined_logs_do_not_pass_by_their_lines(self) -> None:
        logs = read(None, 1) + WRITE
        for name in ("time", "ts", "time_ns", "at", "wall_time", "@timestamp", "t_ns"):
            self.refuses(3, "sorted by time", timed(logs, 30, 40, 10, 20, name=name))
        self.refuses(3, "sorted by time", timed(logs, 0.3, 0.4, 0.1, 0.2))
        self.refuses(3, "sorted by time", timed(logs, *(f"2030-01-01T10:00:0{i}Z" for i in "3412")))
        self.refuses(3, "sorted by time",
                     timed(logs, *({"secs": 1, "nanos": i} for i in (3, 4, 1, 2))))
        self.refuses(3, "sorted by time", timed(logs, *(f"10:00:0{i}.5" for i in "3412")))
        self.gives(OK, timed(logs, *(f"10:00:0{i}.5" for i in "1234")))
        self.refuses(3, "have no time", timed(logs, 30, 40, None, 20))

    def test_durations_compare_by_value(self) -> None:
        logs = read(None, 1) + WRITE
        for times in (("900µs", "950us", "1.2ms", "1.3 ms"), ("8s", "9s", "1m2.5s", "1h"),
                      ("9:59:58", "9:59:59.5", "10:00:00", "10:00:01")):
            self.gives(OK, timed(logs, *times))
            self.refuses(3, "sorted by time", timed(logs, *times[2:], *times[:2]))

    def test_other_notations_pass_only_as_rising_dates(self) -> None:
        logs = read(None, 1) + WRITE
        self.refuses(2, "may be before", timed(logs, "Feb 1", "Feb 2", "Jan 1", "Jan 2"))
        self.gives(OK, timed(logs, *(f"2030/01/01 10:00:0{i} UTC" for i in "1234")))
        self.refuses(3, "may be before", timed(logs, *(f"2030/01/01 10:00:0{i}" for i in "3412")))

    def test_the_index_of_jepsen_is_an_order(self) -> None:
        logs = read(None, 1) + WRITE
        self.refuses(3, "sorted by index", timed(logs, 2, 3, 0, 1, name="index"))
        self.refuses(3, "sorted by time", timed(timed(logs, 2, 3, 0, 1, name="index"), 3, 4, 1, 2))
        for indices in ((0, 1, 2, 3), (0, 2, 1, 3), (1, 1, 0, 0), (None, 9, None, 4), (0, 9, 0, 4)):
            self.gives(OK, timed(logs, *indices, name="index"))

    def test_calls_or_responses_alone_may_have_times(self) -> None:
        logs = read(None, 1) + WRITE
        self.refuses(3, "have no time", timed(logs, 30, None, 10, None))
        self.refuses(3, "have no time", timed(logs, None, 40, None, 20))
        self.gives(OK, timed(logs, 10, None, 30, None))
        self.gives(OK, timed(logs, None, 40, None, 20, name="elapsed_ms"))

    def test_the_log_of_jepsen_has_times(self) -> None:
        def log(*seconds: int) -> str:
            lines = ("1 :invoke :read nil", "1 :ok :read nil", "0 :invoke :write 1",
                     "0 :ok :write 1")
            return "".join(f"INFO [2030-01-01 10:00:0{second},250] jepsen.util - {line}\n"
                           for second, line in zip(seconds, lines))
        self.refuses(3, "sorted by time", log(3, 4, 1, 2))
        self.gives(OK, log(1, 2, 3, 4))

    def test_joined_logs_do_not_fail_by_their_lines(self) -> None:
        self.refuses(3, "sorted by time", timed(read(1, 1) + WRITE, 30, 40, 10, 20))

    def test_a_verdict_of_both_orders_stands(self) -> None:
        self.gives(OK, timed(WRITE + read(1, 1), 10, 31, 30, 40))
        self.gives(NOT, timed(WRITE + read(2, 1), 30, 40, 10, 20))

    def test_each_key_has_its_own_order(self) -> None:
        events = [{**event, "key": key} for key in "ab" for event in WRITE + read(1)]
        self.gives(OK, timed(events, 5, 6, 7, 8, 1, 2, 3, 4))

    def test_times_have_one_unit(self) -> None:
        self.refuses(1, "one unit", [op("put", value=1, start_ms=1, end_ns=2_000_000)])

    def test_the_verdict_is_that_of_the_lines_and_of_the_times(self) -> None:
        draw = random.Random(1)
        codes = set()
        for _ in range(60):
            events: list[Record] = []
            for process in range(3):
                steps = draw.choice((read(draw.choice((None, 1, 1)), process),
                                     pair("write", 1, process)))
                events += timed(steps, *sorted(draw.sample(range(process, 30, 3), 2)))
            by_time = sorted(events, key=lambda event: event["time"])
            verdicts = {check([{**event, "time": 0} for event in order])[0]
                        for order in (events, by_time)}
            code = verdicts.pop() if len(verdicts) == 1 else BAD
            self.gives(code, events)
            codes.add(code)
        self.assertEqual(codes, {OK, NOT, BAD})


class Skipping(Case):
    def test_an_operation_is_no_phase_marker(self) -> None:
        records: list[Record] = [
            op("get", output=7), {"client": 1, "output": 7}, {"Input": {"Op": "get"}, "Output": 7},
            {"event": read(7)[1]}]
        for record in records:
            self.refuses(2, "2:1: this", [*in_turn(PUT), record])
        self.gives(OK, [{"seed": 1, "start": 0}, *in_turn(PUT), {"phase": "read", "worker": 1}])
        self.gives(OK, in_turn({**PUT, "type": "info"}, op("get", output=1)))

    def test_a_client_is_no_nemesis(self) -> None:
        for process in (None, ":reader"):
            self.refuses(3, "is not a client", WRITE + read(7, process))
        self.gives(OK, WRITE + pair("kill", "n1", ":chaos") + pair("write", 2, "nemesis"))

    def test_columns_lose_nothing(self) -> None:
        write = "0 :invoke :write 1\n0 :ok :write 1\n"
        self.refuses(4, "follows the value", write + "0 :invoke :read nil\n0 :ok :read 1 000\n")
        self.refuses(1, "follows the value", "0 :invoke :write a b\n")
        self.refuses(4, "contains an operation",
                     "INFO jepsen.core - Running\n" + write + json.dumps(read(7)[0]))
