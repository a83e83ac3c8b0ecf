#!/usr/bin/env python3
"""Histories as all kinds of tools write them: what `raftlab check` makes of each.

Usage: history_kinds_test.py <path of raftlab> [unittest arguments]
"""
import json
import pathlib
import subprocess
import sys
import unittest

PROGRAM = str(pathlib.Path(sys.argv.pop(1)).resolve())
OK, NOT, BAD = 0, 1, 2


def check(text, *arguments):
    done = subprocess.run([PROGRAM, "check", "-", *arguments], input=text, capture_output=True,
                          text=True, timeout=60, check=False)
    done.words = " ".join((done.stdout + done.stderr).split())
    return done


def events(*steps):
    """Jepsen's maps: (process, type, function, value as EDN), where `call` is invoke and ok."""
    lines = []
    for process, kind, function, value in steps:
        for each in ("invoke", "ok") if kind == "call" else (kind,):
            asked = "nil" if each == "invoke" and function in ("read", "dequeue") else value
            lines.append(f"{{:process {process} :type :{each} :f :{function} :value {asked}}}")
    return "\n".join(lines) + "\n"


class Kinds(unittest.TestCase):
    def gives(self, code, text, *arguments, says=()):
        done = check(text, *arguments)
        self.assertEqual(done.returncode, code, f"{text}\n{done.stdout}{done.stderr}")
        for words in says:
            self.assertIn(words, done.words)


class Numbers(Kinds):
    def test_are_equal_by_value(self):
        for written, read in (("250", "2.5e2"), ("7", "7.0"), ("0.25", "1/4"), ("0xff", "255"),
                              ("-0.0", "0"), ("3.10", "3.1M"), ("0.3", "0.29999999999999999")):
            self.gives(OK, events((0, "call", "write", written), (1, "call", "read", read)))

    def test_of_other_values_differ(self):
        for written, read in (("0.3", "0.30000000000000004"), ("255", '"255"'), ("017", "17"),
                              ("9007199254740993", "9007199254740992")):
            self.gives(NOT, events((0, "call", "write", written), (1, "call", "read", read)))

    def test_of_json_are_those_of_edn(self):
        line = '{"process": %d, "type": "%s", "f": "%s", "value": %s}\n'
        for value, code in (("40.0", OK), ("4E1", OK), ("40.5", NOT), ('"40"', NOT)):
            self.gives(code, line % (3, "invoke", "write", "40") + line % (3, "ok", "write", "40") +
                       line % (4, "invoke", "read", "null") + line % (4, "ok", "read", value))


class Keys(Kinds):
    PAIRS = ("{:process 0 :type :invoke :f :write :value [:a 1]}\n"
             "{:process 0 :type :ok :f :write :value [:a 1]}\n"
             "{:process 1 :type :invoke :f :read :value [:b nil]}\n"
             "{:process 1 :type :ok :f :read :value [:b %s]}\n")

    def test_in_the_values_are_noticed(self):
        said = "The values are [key value], so each key is judged by itself."
        self.gives(OK, self.PAIRS % "nil", says=[said])
        self.gives(NOT, self.PAIRS % "1", says=[said, "Key :b: no order has room for", "read→1"])

    def test_are_not_seen_where_there_are_none(self):
        self.gives(OK, events((0, "call", "write", "[5 6]"), (1, "call", "read", "[5 6]")),
                   says=["register: 2 operations of 2 processes"])

    def test_that_only_some_values_have_are_told(self):
        text = self.PAIRS % "nil" + events((2, "call", "write", "8"))
        self.gives(NOT, text, says=["Line 5: line 3 calls read with [:b nil], as if that were [key "
                                    "value], but this call does not"])


class Reads(Kinds):
    def test_without_a_value_are_refused(self):
        silent = "{:process 1 :type :invoke :f :read}\n{:process 1 :type :ok :f :read}\n"
        written = events((0, "call", "write", "5"))
        self.gives(BAD, written + silent, says=[":4:1:", "this read succeeds without a value"])
        self.gives(BAD, written + 2 * silent, says=[":4:1:", "this line and 1 more like it"])

    def test_of_a_missing_key_tell_nil_or_an_empty_string(self):
        for told, said in (('""', "may read as an empty string here"), ("nil", "linearizable")):
            self.gives(OK, events((0, "call", "get", told), (0, "call", "put", '"x"')), says=[said])
        self.gives(NOT, events((0, "call", "put", '"x"'), (0, "call", "get", '""')))

    def test_may_begin_with_a_value(self):
        text = events((0, "call", "read", "12"), (0, "call", "cas", "[12 13]"),
                      (1, "call", "read", "13"))
        self.gives(NOT, text, says=["If 12 was there from the beginning, say --initial."])
        self.gives(OK, text, "--initial", "12")
        self.gives(OK, text, "--initial", "12.0")
        self.gives(NOT, text, "--initial", '"12"')
        self.gives(BAD, text, "--initial", "[12", says=["--initial: '[12' is not a value"])
        self.gives(BAD, events((0, "call", "append", "1")), "--initial", "1",
                   says=["--model log begins empty: leave out --initial"])

    def test_of_what_strings_were_appended_to_tell_a_store(self):
        text = events((0, "call", "append", '"a"'), (0, "call", "append", '"b"'))
        self.gives(OK, text + events((1, "call", "read", '"ab"')), says=["key-value store: 3"])
        self.gives(OK, text + events((1, "call", "read", '["a" "b"]')), says=["log: 3"])
        self.gives(BAD, text + events((1, "call", "read", '"ab"')), "--model", "log",
                   says=['read is answered with "ab": expected a list of all entries'])

    def test_of_a_store_name_their_key(self):
        text = '{:process 0 :type :invoke :f :put :key "x" :value 1}\n' \
               '{:process 1 :type :invoke :f :get :value "x"}\n'
        self.gives(BAD, text, says=['get is called with "x": expected the key as "key"'])


class Formats(Kinds):
    def test_of_columns(self):
        text = "7\t:invoke\t:write\t2\n:nemesis\t:info\t:kill\t[\"n1\" oops\n7\t:ok\t:write\t2\n" \
               "8 :invoke :read nil\n8 :ok :read %s\n"
        self.gives(OK, text % 2)
        self.gives(NOT, text % 3)
        self.gives(BAD, text % 2 + "and so on\n", says=["6:1: this line is not an operation"])

    def test_of_logs(self):
        text = ("INFO  jepsen.core - Running the test\n"
                "INFO [2026-01-02 03:04:05,678] jepsen worker 1 - jepsen.util 1\t:invoke\t:write\t4"
                "\n"
                "WARN  another.logger - 17 :things :happen\n"
                "INFO  jepsen.util - 1\t:info\t:write\t4\t:timeout\n"
                "INFO  jepsen.util - 2\t:invoke\t:read\tnil\n"
                "INFO  jepsen.util - 2\t:ok\t:read\t%s\n")
        self.gives(OK, text % 4, says=["2 operations of 2 processes"])
        self.gives(NOT, text % 5)

    def test_of_whole_operations(self):
        text = ('{"client_id": 3, "op": "put", "key": "k", "value": "1", "call": 0.5, "return":2}\n'
                '{"client_id": "b", "op": "get", "key": "k", "output": %s, "call": %s, '
                '"return": 9}\n')
        self.gives(OK, text % ("null", "1"))
        self.gives(OK, text % ("null", "2"))  # they may just have met
        self.gives(NOT, text % ("null", "2.000000001"))
        self.gives(BAD, text % ("null", "10"), says=["returns at 9, before its call"])
        porcupine = '{"ClientId": 1, "Input": {"op": "write", "value": 3}, "Call": 5, "Return": 6}'
        self.gives(OK, porcupine, says=["register: 1 operation"])

    def test_of_whole_operations_with_maps_as_input_and_output(self):
        text = '{"ClientId": 1, "Input": {"op": "put", "key": "x", "value": "1"}, "Output": {}, ' \
               '"Call": 1, "Return": 2}\n{"ClientId": 2, "Input": {"op": "get", "key": "x"}, ' \
               '"Output": {"value": "%s"}, "Call": 3, "Return": 4}\n'
        self.gives(OK, text % 1)
        self.gives(NOT, text % 2, says=["process 2's get→\"2\" (line 2)",
                                        "the operations that responded before it can be ordered"])

    def test_of_whole_operations_with_times_near_zero(self):
        text = '{"client_id": 0, "op": "write", "value": 1, "call": 1e-07, "return": %s}\n' \
               '{"client_id": 1, "op": "read", "output": null, "call": %s, "return": 1}\n'
        self.gives(OK, text % ("0.00010204315185546875", "1.5e-6"))
        self.gives(NOT, text % ("1.4e-06", "0.0000015"))
        self.gives(BAD, text % ("-1e-30", "1"), says=["expected a time, as a number from 0 on"])

    def test_of_whole_operations_and_of_events_are_not_mixed(self):
        whole = '{"client_id": 0, "op": "write", "value": 1, "call": 1, "return": 2}\n'
        event = '{"process": 1, "type": "invoke", "f": "read"}\n'
        for text in (whole + event, event + whole):
            self.gives(BAD, text, says=["2:1: this", "expected one kind in a file"])

    def test_of_edn_behind_a_comment_or_with_strings_as_keys(self):
        call = "{:process 0\n :type :invoke :f :write :value 1}\n{:process 0 :type :ok}\n"
        self.gives(OK, ";; mine: 0 :invoke :read nil\n\n" + call, says=["1 operation of 1 process"])
        for text in ('{"process" 0 "type" "invoke" "f" "write" "value" 1}',
                     '{"type" :invoke "process" 0 "f" :write "value" 1}',
                     '{"type" : "invoke", "process" : 0, "f" : "write", "value" : 1}'):
            self.gives(OK, text + "\n" + text.replace("invoke", "ok"),
                       says=["1 operation of 1 process"])

    def test_of_histories_within_a_map(self):
        for around in ('{:name "t" :results {:valid? true} :history [%s]}', "{:ops (%s)}"):
            self.gives(NOT, around % events((0, "call", "read", "1")))
        inside = [{"process": 0, "type": "invoke", "f": "read"},
                  {"process": 0, "type": "ok", "f": "read", "value": None}]
        self.gives(OK, json.dumps({"seed": 4, "events": inside}, indent=1))
        self.gives(BAD, 2 * json.dumps({"events": inside}), says=["expected one history a file"])

    def test_of_lines_that_are_no_operations(self):
        call = '{"process": 0, "type": "invoke", "f": "write", "value": 1}\n'
        self.gives(OK, '{"phase": "setup"}\n' + call +
                   '{"process": ":nemesis", "type": "info", "f": "split"}\n{"type": "info"}\n' +
                   call.replace("invoke", "ok"), says=["1 operation of 1 process"])
        self.gives(BAD, call.replace("process", "caller"), says=['this operation has no "process"'])

    def test_of_several_calls_of_one_process(self):
        line = '{"process": 5, "type": "%s", "f": "put", "key": "k", "value": %d, "op_id": %d}\n'
        text = "".join(line % each for each in (("invoke", 1, 70), ("invoke", 2, 71),
                                                ("ok", 2, 71), ("ok", 1, 70)))
        self.gives(OK, text, says=["process 5 ├", "process 5 (2) ├"])
        self.gives(BAD, text.replace("op_id", "number"), says=["or an op_id that tells its calls"])


class Models(Kinds):
    def judged(self, model, right, wrong):
        self.gives(OK, events(*right), "--model", model)
        self.gives(NOT, events(*wrong), "--model", model)
        return events(*right)

    def test_of_counters_and_sets(self):
        right = [(0, "call", "add", "5"), (1, "call", "add", "-2"), (0, "call", "read", "3")]
        self.judged("counter", right, right + [(1, "call", "read", "5")])
        right = [(0, "call", "add", "5"), (1, "call", "add", "7"), (0, "call", "read", "#{7 5}")]
        text = self.judged("set", right, right + [(1, "call", "read", "[5]")])
        self.gives(BAD, text, says=["'add' is not a function of a register, a key-value store or a "
                                    "log: --model counter or --model set judges it"])

    def test_of_mutexes(self):
        held = [(0, "call", "acquire", "nil"), (0, "call", "release", "nil")]
        self.judged("mutex", 2 * held, held + 2 * held[:1])

    def test_of_queues(self):
        put = [(0, "call", "enqueue", "1"), (0, "call", "enqueue", "2")]
        inOrder = [(1, "call", "dequeue", "1"), (1, "call", "dequeue", "2")]
        self.judged("fifo-queue", put + inOrder, put + inOrder[::-1])
        text = self.judged("unordered-queue", put + inOrder[::-1], put + 2 * inOrder[:1])
        silent = "{:process 1 :type :invoke :f :dequeue}\n{:process 1 :type :ok :f :dequeue}\n"
        self.gives(BAD, text + silent, "--model", "unordered-queue",
                   says=[":10:1:", "this dequeue succeeds without a value"])
        self.gives(BAD, "{:process 0 :type :invoke :f :enqueue}", "--model", "fifo-queue",
                   says=["enqueue is called without a value: expected one, since nil answers"])

    def test_of_registers_with_versions(self):
        right = [(0, "call", "write", "[1 :x]"), (0, "call", "read", "[1 :x]")]
        text = self.judged("versioned-register", right, right + [(0, "call", "read", "[2 :x]")])
        self.gives(BAD, text + events((0, "call", "write", '["2" :x]')), "--model",
                   "versioned-register", says=["with a whole number as the version"])
        self.gives(BAD, events((0, "invoke", "cas", "[1 2]")), "--model", "versioned-register",
                   says=["cas is called with [1 2]: expected [nil [old new]]"])
        # Where calls leave the version open, it is noticed.
        asked = ":invoke :f :write :value ["
        text = events(*right).replace(asked + "1", asked + "nil")
        self.gives(OK, text, says=["versioned register: 2 operations"])

    def test_of_transactions(self):
        right = [(0, "call", "txn", "[[:w :x 1] [:append :y 2]]"),
                 (1, "call", "txn", "[[:r :x 1] [:r :y [2]]]")]
        text = self.judged("multi-register", right,
                           right + [(1, "call", "txn", "[[:r :x 1] [:r :y nil]]")])
        self.gives(BAD, text, says=["--model multi-register judges it"])
        asked = "{:process 0 :type :invoke :f :txn :value [[:w :x 1] [:r :x nil]]}\n" \
                "{:process 0 :type :ok :f :txn :value %s}\n"
        for answer, code in (("[[:w :x nil] [:r :x 1]]", OK), ("[[:w :x 1] [:r :x 2]]", NOT),
                             ("[[:w :x 1] [:r :y 1]]", BAD), ("[[:r :x 1] [:r :x 1]]", BAD)):
            self.gives(code, asked % answer, "--model", "multi-register")
        for steps in ("7", "[[:r :x]]", "[[#{:r} :x nil]]", "[[:swap :x 1]]"):
            self.gives(BAD, events((0, "call", "txn", steps)), "--model", "multi-register",
                       says=["this is not a transaction: expected a list of steps"])

    def test_that_nobody_has_are_told_once(self):
        text = events(*[(i, "call", "transfer", "9") for i in range(5)])
        done = check(text)
        self.assertEqual(done.returncode, BAD)
        self.assertEqual(done.stderr.count("no model has a function 'transfer'"), 1)
        self.assertEqual(len(done.stderr.splitlines()), 3)


class Verdicts(Kinds):
    def test_of_many_comparisons_at_once_are_counted_out(self):
        # Nothing leads from 0 to the others; then 1 is taken once more than it is given.
        for values in ([(i % 5, i * 2 % 5) for i in range(1, 60)],
                       [(i % 5, (i + 1) % 5) for i in range(60)] + [(1, 3)]):
            steps = [(i + 1, "invoke", "cas", f"[{a} {b}]") for i, (a, b) in enumerate(values)]
            answers = [(i, "ok", f, value) for i, _, f, value in steps]
            text = events((0, "call", "write", "0"), *steps, *answers)
            self.gives(NOT, text, "--timeout", "10s", "-q")

    def test_as_json_have_the_order(self):
        text = events((0, "call", "write", "1"), (1, "call", "read", "1"))
        told = json.loads(check(text, "--json").stdout)
        self.assertEqual((told["verdict"], told["model"]), ("linearizable", "register"))
        self.assertEqual([each["operation"] for each in told["keys"][0]["order"]],
                         ["write 1", "read→1"])
        done = check(text + events((0, "call", "read", "2")), "--json")
        told = json.loads(done.stdout)
        self.assertEqual((done.returncode, told["verdict"]), (NOT, "not linearizable"))
        self.assertEqual(told["keys"][0]["culprit"], {"process": "0", "operation": "read→2",
                                                      "call": 5, "response": 6})

    def test_in_quiet_end_with_the_first_key_without_an_order(self):
        easy = '{:process "a" :type :invoke :f :read :key 0}\n' \
               '{:process "a" :type :ok :f :read :key 0 :value 7}\n'
        # The other key would take for ever: which of these sums is odd?
        hard = [(i, "invoke", "add", str(2 ** i)) for i in range(1, 50)]
        text = easy + events(*hard, (99, "call", "read", "7"), *[(i, "ok", f, v)
                                                                 for i, _, f, v in hard])
        self.gives(NOT, text, "--model", "counter", "-q", "--timeout", "50s")


if __name__ == "__main__":
    unittest.main()
