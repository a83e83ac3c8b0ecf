"""Famous mistakes, planted one at a time: what finds each?

usage: mutants.py [NAME...] [--seeds N] [--write]     build and judge each, all if none is named
       mutants.py --check                             whether each patch still applies
       mutants.py --build NAME                        build it, and print where its program is

A mutant is a file of tests/mutants/: lines `What:`, `Seen:`, `Fails:` and `Faults:`, then a patch
of the real sources; some have a story in its stories/ that shows it. The directed
tests of raft/ and kv/, the shipped scenarios and three hunts search for it. Each hunt has one kind
of judges (`raftlab hunt --judge`). If no property can find the mistake, a line `Unseen:` says why.

The mutants of its checkers/ plant a mistake in a checker, the simulator or the hunter. These
cannot judge themselves, so one directed test does: the patch names it in a line `Test:`, in place
of `Seen:`, `Fails:` and `Faults:`.

The mutants of its timing/ break no property, but elections take longer. A line `Curve:` names
the test of tests/curves_test.py that fails.

Results are kept in build/mutants/known.json until a source changes, so a measurement that was
broken off goes on where it was. `--seeds N` ends each hunt after N worlds. `--write` writes the
results into docs/generated/mutants.md, which keeps those of all other mutants. Exit code 1:
nothing found a mutant, or a patch does not apply.
"""
import argparse
import difflib
import hashlib
import json
import os
import pathlib
import re
import resource
import shutil
import subprocess
import sys
import tempfile

import mutants_page

ROOT = pathlib.Path(__file__).resolve().parent.parent
PATCHES = ROOT / "tests" / "mutants"
WORK = ROOT / "build" / "mutants"  # a copy of the sources, and what is built of it
TREE = WORK / "tree"
BUILD = WORK / "build"
KNOWN = WORK / "known.json"  # results, by what they depend on: a run that is broken off goes on
HEADER = ("What", "Seen", "Fails", "Faults")
HEADER_OF_CHECKERS = ("What", "Test")
HEADER_OF_TIMING = ("What", "Seen", "Curve")
CURVES = ROOT / "tests" / "curves_test.py"
TESTS = ("raft_test", "kv_test")
SCENARIO_SEEDS = "1..20"
PATIENCE = 300  # seconds, for a test or a scenario that a mistake keeps from ending
# The judges of the hunts, and after how many worlds each hunt ends.
HUNTS = {"properties": 100_000, "invariants": 10_000, "specification": 10_000}
PORTION = 20_000  # worlds, after which the result so far is kept
MEMORY = 4 << 30  # bytes that a program may use: a mistake may let it send without end
ENDLESS = "messages without end"


class Mutant:
    def __init__(self, path):
        self.path = path
        self.name = path.stem
        self.where = path.relative_to(PATCHES)
        self.of_checker = path.parent.name == "checkers"
        self.of_timing = path.parent.name == "timing"
        self.keys = (HEADER_OF_CHECKERS if self.of_checker else
                     HEADER_OF_TIMING if self.of_timing else HEADER)
        text = path.read_text(encoding="utf-8")
        self.header = {key: " ".join(found[1].split()) for key in self.keys
                       if (found := re.search(rf"^{key}:(.*)$", text, re.M))}
        self.unseen = re.search(r"^Unseen:(.*(?:\n .*)*)$", text, re.M)
        self.files = re.findall(r"^\+\+\+ b/(\S+)", text, re.M)

    def apply(self, folder, *flags):
        """Returns what git says against it, or nothing."""
        # Not as a part of the checkout that the folder lies in.
        environment = dict(os.environ, GIT_CEILING_DIRECTORIES=str(folder.parent))
        done = subprocess.run(["git", "apply", *flags, str(self.path)], cwd=folder,
                              env=environment, capture_output=True, text=True)
        return done.stderr.strip()


def all_mutants():
    return [Mutant(path) for folder in (PATCHES, PATCHES / "checkers", PATCHES / "timing")
            for path in sorted(folder.glob("*.patch"))]


def exists(test):
    """Whether there is a test of this name, which is that of ctest: floor/Suite.Name."""
    floor, _, name = test.partition("/")
    begin = re.compile(rf"^TEST(_F)?\({re.sub('[.]', ', ', name, count=1)}\)", re.M)
    return any(begin.search(file.read_text(encoding="utf-8"))
               for file in ROOT.glob(f"src/*/{floor}/*_test.cpp"))


def check():
    """Prints a complaint a line; returns how many there are."""
    complaints = []
    for mutant in all_mutants():
        where = mutant.path.relative_to(ROOT)
        for key in mutant.keys:
            if key not in mutant.header:
                complaints.append(f"{where}: it has no line `{key}:`")
        if "Test" in mutant.header and not exists(mutant.header["Test"]):
            complaints.append(f"{where}: there is no test {mutant.header['Test']}; expected "
                              "floor/Suite.Name")
        curve = mutant.header.get("Curve", "")
        if f"def test_{curve}(" not in CURVES.read_text(encoding="utf-8") and curve:
            complaints.append(f"{where}: there is no test {curve} in tests/{CURVES.name}")
        outside = [name for name in mutant.files if not name.startswith("src/")]
        if outside or not mutant.files:
            complaints.append(f"{where}: it changes {outside or 'nothing'}; "
                              "expected sources of src/")
        gone = [name for name in mutant.files if not (ROOT / name).is_file()]
        if gone:
            complaints.append(f"{where}: it changes {', '.join(gone)}, which is gone; plant the "
                              "mistake where that code stands now")
            continue
        # Beside the sources, whose own repository must not matter.
        with tempfile.TemporaryDirectory() as folder:
            for name in mutant.files:
                copy = pathlib.Path(folder) / "tree" / name
                copy.parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(ROOT / name, copy)
            wrong = mutant.apply(pathlib.Path(folder) / "tree", "--check") if mutant.files else ""
        if wrong:
            complaints.append(f"{where}: it does not apply any more; the "
                              f"sources have changed where it does: mend it\n  {wrong}")
    print("\n".join(complaints + [f"mutants: {len(all_mutants())}, {len(complaints)} complaints"]))
    return len(complaints)


def run(*command, **options):
    return subprocess.run([str(word) for word in command], **options)


def within_memory():
    resource.setrlimit(resource.RLIMIT_AS, (MEMORY, MEMORY))


def copy_sources(tree):
    """The sources as they are, in `tree`; files that did not change keep their time."""
    tree.mkdir(parents=True, exist_ok=True)
    copied = ("CMakeLists.txt", "cmake", "src")
    for name in (each.name for each in ROOT.iterdir()):
        # What no patch changes is looked at where it is.
        if name not in copied and name not in ("build", ".git") and not (tree / name).exists():
            (tree / name).symlink_to(ROOT / name)
    for name in copied:
        source, copy = ROOT / name, tree / name
        files = [source] if source.is_file() else [f for f in source.rglob("*") if f.is_file()]
        wanted = set()
        for file in files:
            to = tree / file.relative_to(ROOT)
            wanted.add(to)
            to.parent.mkdir(parents=True, exist_ok=True)
            if not to.exists() or to.read_bytes() != file.read_bytes():
                shutil.copyfile(file, to)
        for file in copy.rglob("*") if copy.is_dir() else ():
            if file.is_file() and file not in wanted:
                file.unlink()


def prepare(with_tests):
    copy_sources(TREE)
    done = run("cmake", "-S", TREE, "-B", BUILD, "-G", "Ninja", "-DCMAKE_BUILD_TYPE=Release",
               "-DCMAKE_CXX_FLAGS=-w", "-DCMAKE_CXX_FLAGS_RELEASE=-O2", "-DRAFTLAB_APART=raft;kv",
               f"-DRAFTLAB_BUILD_TESTS={'ON' if with_tests else 'OFF'}",
               f"-DCMAKE_CXX_COMPILER_LAUNCHER={shutil.which('ccache') or ''}",
               stdout=subprocess.DEVNULL)
    if done.returncode != 0:
        sys.exit(f"mutants: {TREE} cannot be configured, see above")


def build(mutant, *targets):
    """Where the programs with the mistake in them are, or what the compiler says."""
    prepare(with_tests=targets != ("raftlab",))
    wrong = mutant.apply(TREE) if mutant else ""
    if wrong:
        return None, wrong
    done = run("cmake", "--build", BUILD, "--target", *targets, capture_output=True, text=True)
    return (None, done.stdout) if done.returncode != 0 else (BUILD, "")


def output_of(*command):
    """What it prints, as far as it comes."""
    try:
        return run(*command, capture_output=True, text=True, timeout=PATIENCE,
                   preexec_fn=within_memory).stdout
    except subprocess.TimeoutExpired as late:
        return (late.stdout or b"").decode()


def test(folder):
    """The first directed test that fails, crashes or does not end."""
    for name in TESTS:
        told = output_of(folder / name, "--gtest_fail_fast", "--gtest_color=no")
        failed = re.findall(r"^\[  FAILED  \] (\S+)", told, re.M)
        ended = re.search(r"^\[==========\] .* ran\.", told, re.M)
        begun = re.findall(r"^\[ RUN      \] (\S+)", told, re.M)
        if failed or not ended:
            return failed[0] if failed else (begun or [name])[-1]
    return None


def play(program):
    """The shipped scenarios that fail."""
    told = output_of(program, "run", ROOT / "scenarios", "--seeds", SCENARIO_SEEDS)
    failed = re.findall(r"^(\S+): \d+ of \d+ seeds failed", told, re.M)
    if not re.search(r"^\d+ scenarios, seeds ", told, re.M):
        failed.append("one that does not end")
    return [name.removeprefix(f"{ROOT}/scenarios/").removesuffix(".yaml") for name in failed]


def story(mutant, program):
    """How many deeds the written story has, if there is one; -1: it does not show the mistake."""
    path = PATCHES / "stories" / f"{mutant.name}.yaml"
    if not path.exists():
        return None
    import yaml  # Debian: python3-yaml

    shown = run(program, "run", path, capture_output=True).returncode == 1
    deeds = 0
    for step in yaml.safe_load(path.read_text(encoding="utf-8")).get("steps", []):
        for key, value in step.items():
            what = value["command"] if key == "propose" and isinstance(value, dict) else value
            if key not in ("at", "when", "after", "every", "within"):
                deeds += len(what) if key == "propose" and isinstance(what, list) else 1
    return deeds if shown else -1


def processor_time():
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


def hunt(program, judges, result, last):
    """Goes on with a hunt up to the seed `last`: {found, worlds, seconds, steps}."""
    with tempfile.TemporaryDirectory() as folder:
        began = processor_time()
        seeds = f"{result['worlds'] + 1}..{last}"
        result["worlds"] = last
        try:
            done = run(program, "hunt", "--first", "--judge", judges, "--out", folder, "--seeds",
                       seeds, capture_output=True, text=True, timeout=10 * PATIENCE,
                       preexec_fn=within_memory)
        except subprocess.TimeoutExpired:
            result["found"] = f"the hunt did not end in {10 * PATIENCE} s"
            return
        finally:
            result["seconds"] += processor_time() - began
        if done.returncode not in (0, 1):
            result["found"] = ENDLESS if "out of memory" in done.stderr else (
                f"the hunt ended with {done.returncode}: {done.stderr[-300:]}")
            return
        finds = json.loads(next(pathlib.Path(folder).glob("seeds-*.json")).read_text())["finds"]
        if finds:
            shrunk = re.findall(r"shrunk from \S+ \S+ to (\d+)", done.stdout)
            result.update(found=finds[0]["kind"], worlds=finds[0]["seed"],
                          steps=int(shrunk[0]) if shrunk else None)


def sources():
    """A digest of all that a result depends on."""
    digest = hashlib.sha256()
    others = [CURVES, *CURVES.parent.glob("*.csv")]
    for file in sorted([*(ROOT / "src").rglob("*"), *(ROOT / "scenarios").rglob("*"), *others]):
        if file.is_file():
            digest.update(str(file.relative_to(ROOT)).encode() + b"\0" + file.read_bytes())
    return digest.hexdigest()


def search(mutant, folder, result, seeds):
    """Fills in what is not known yet of what finds the mutant; yields after each part."""
    program = folder / "raftlab"
    if "test" not in result:
        result["test"] = test(folder)
        yield
    if "scenarios" not in result:
        result["scenarios"] = play(program)
        result["story"] = story(mutant, program)
        yield
    for judges in HUNTS:
        while not is_over(result, judges, seeds):
            so_far = result.setdefault(
                judges, {"found": None, "worlds": 0, "seconds": 0, "steps": None})
            hunt(program, judges, so_far, min(so_far["worlds"] + PORTION, HUNTS[judges], seeds))
            yield


def is_over(result, judges, seeds):
    so_far = result.get(judges)
    return so_far and (so_far["found"] or so_far["worlds"] >= min(seeds, HUNTS[judges]))


def judge_checker(mutant, folder, result):
    """Whether its directed test fails, crashes or does not end."""
    floor, _, name = mutant.header["Test"].partition("/")
    try:
        done = run(folder / f"{floor}_test", f"--gtest_filter={name}", capture_output=True,
                   timeout=PATIENCE)
        result["test"] = done.returncode != 0
    except subprocess.TimeoutExpired:
        result["test"] = True
    yield


def judge_timing(mutant, folder, result):
    """Whether its curve leaves its band, and how far."""
    done = run(sys.executable, CURVES, folder / "raftlab", f"Curves.test_{mutant.header['Curve']}",
               capture_output=True, text=True)
    apart = re.findall(r"the shares differ by ([\d.]+) %, expected less than ([\d.]+)", done.stderr)
    if done.returncode != 0 and not apart:
        sys.exit(f"mutants: the curve of {mutant.name} could not be measured:\n{done.stderr}")
    result["test"] = bool(apart)
    result["apart"] = max(apart, key=lambda each: float(each[0]), default=None)
    yield


def judge(mutant, seeds, digest):
    """The result of a mutant: as it is known, or after a build. None: it cannot be built."""
    known = json.loads(KNOWN.read_text()) if KNOWN.exists() else {}
    told = PATCHES / "stories" / f"{mutant.name}.yaml"
    told = told.read_bytes() if told.exists() else b""
    key = hashlib.sha256(digest.encode() + mutant.path.read_bytes() + told).hexdigest()
    result = known.setdefault(key, {})
    if "test" in result and (mutant.of_checker or mutant.of_timing or
                             all(is_over(result, judges, seeds) for judges in HUNTS)):
        return {**result, "note": f"\nskipped: {mutant.name}: an earlier run gave that result"}
    floor = mutant.header["Test"].partition("/")[0] if mutant.of_checker else None
    folder, wrong = build(mutant, *([f"{floor}_test"] if floor else
                                    ["raftlab"] if mutant.of_timing else ["raftlab", *TESTS]))
    if not folder:
        print(f"{mutant.name}: cannot be built:\n{wrong}", flush=True)
        return None
    for _ in (judge_checker(mutant, folder, result) if floor else
              judge_timing(mutant, folder, result) if mutant.of_timing else
              search(mutant, folder, result, seeds)):
        KNOWN.write_text(json.dumps(known, indent=1))
    return result


def told(mutant, result):
    """What is printed of a result."""
    if mutant.of_checker:
        return f"{mutant.name}: {mutant.header['Test']} {'fails' if result['test'] else 'PASSES'}"
    if mutant.of_timing:
        how = f"fails: {mutants_page.difference(result)}" if result["test"] else "PASSES"
        return f"{mutant.name}: {mutant.header['Curve']} {how}"
    hunts = "".join(f"\n  {judges:14} {mutants_page.cell(result[judges])}" for judges in HUNTS)
    return (f"{mutant.name}\n  {'test':14} {result['test'] or 'none'}"
            f"\n  {'scenarios':14} {len(result['scenarios'])}{hunts}")


def found(result):
    return result and (result["test"] or result.get("scenarios") or
                       any(result[judges]["found"] for judges in HUNTS if judges in result))


def main():
    parser = argparse.ArgumentParser(usage=__doc__.split("\n\n")[1].replace("usage: ", ""))
    parser.add_argument("names", nargs="*")
    parser.add_argument("--seeds", type=int, default=max(HUNTS.values()))
    parser.add_argument("--write", action="store_true")
    parser.add_argument("--check", action="store_true")
    parser.add_argument("--build", action="store_true")
    arguments = parser.parse_args()
    if arguments.check:
        sys.exit(1 if check() else 0)
    known = {mutant.name: mutant for mutant in all_mutants()}
    for name in arguments.names:
        if name not in known:
            near = difflib.get_close_matches(name, known, 1)
            sys.exit(f"mutants: there is no mutant '{name}' in tests/mutants/; " +
                     (f"did you mean '{near[0]}'?" if near else "see docs/generated/mutants.md"))
    chosen = [known[name] for name in arguments.names] or list(known.values())
    if arguments.build:
        folder, wrong = build(chosen[0], "raftlab")
        if not folder:
            sys.exit(f"mutants: {chosen[0].name} cannot be built:\n{wrong}")
        print(folder / "raftlab")
        return
    results = []
    digest = sources()
    for mutant in chosen:
        result = judge(mutant, arguments.seeds, digest)
        results.append((mutant, result))
        if result:
            print(told(mutant, result) + result.pop("note", ""), flush=True)
    if arguments.write:
        measured = {mutant.name: result for mutant, result in results if result}
        unknown = mutants_page.write(ROOT, list(known.values()), measured, SCENARIO_SEEDS)
        if unknown:
            sys.exit("mutants: docs/generated/mutants.md stays as it is, for it lacks results of "
                     f"{', '.join(unknown)}: measure these, too")
    sys.exit(0 if all(found(result) for _, result in results) else 1)


if __name__ == "__main__":
    main()
