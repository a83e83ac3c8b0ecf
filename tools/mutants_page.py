"""The page docs/generated/mutants.md: what finds each mutant (mutants.py)."""
import re
import textwrap

HUNTS = ("properties", "invariants", "specification")  # by their judges, as in mutants.py


def cell(result):
    """What a hunt found."""
    where = f"{result['worlds']:,} ({result['seconds']:.1f} s)"
    return f"{result['found']}: {where}" if result["found"] else f"nothing: {where}"


def difference(result):
    """How far a curve leaves its band."""
    return "{} % (allowed: {} %)".format(*result["apart"]) if result["test"] else ""


def judged(mutant, result):
    """Its cells in all tables, in the order of the page: what finds it."""
    if mutant.of_checker:
        return [f"`{mutant.header['Test']}`" if result["test"] else "**none**"]
    if mutant.of_timing:
        return [f"`{mutant.header['Curve']}`" if result["test"] else "**none**",
                difference(result)]
    steps = result["properties"]["steps"]
    story = "" if result["story"] is None else f" ({result['story']})"
    failed = result["scenarios"]
    return [f"`{result['test']}`" if result["test"] else "none",
            f"{len(failed)}: {failed[0]}" if failed else "none",
            *(cell(result[judges]) for judges in HUNTS),
            f"{'' if steps is None else steps}{story}"]


def measured_before(page):
    """The cells that judged() gave each mutant when the page was written."""
    cells = {}
    for name, line in re.findall(r"^\| `([\w-]+)` \| (.*) \|$", page, re.M):
        cells.setdefault(name, []).extend(line.split(" | "))
    return cells


HEAD = """# Mutants

A mutant is the program with one planted mistake. This page is for people who want to know which
mistakes Raftlab's tests and hunts find. Each mistake is a patch of the real sources in
[`tests/mutants/`](../../tests/mutants). `./dev mutants --write` measures them and writes this page.
The runtime has [mutants of its own](../testing.md#the-runtimes-simulator).

Five independent methods search for each mistake of the protocol:

| method | mistakes that it finds, of {count} |
|---|---|
| [directed tests](#tests-and-scenarios) of `raft/` and `kv/` | {} |
| [the scenarios](#tests-and-scenarios) that ship, with seeds {seeds} | {} |
| [a hunt](#hunts) for violated properties | {} |
| [a hunt](#hunts) for violated invariants | {} |
| [a hunt](#hunts) for steps that the specification does not allow | {} |"""


HEAD_OF_MISTAKES = """## The mistakes

The source of a mistake is the rule that it breaks, or a report from a real system or a course.
[The challenge](../tutorial.md#watch-an-election) is the exercise that Raftlab began with."""


HEAD_OF_TESTS = """## Tests and scenarios

The table names the first directed test that fails. It also says how many scenarios fail, and names
one of them."""


HEAD_OF_HUNTS = """## Hunts

Each column shows what `raftlab hunt --first` finds with only this
[judge](../reference/hunting.md#findings-and-judges),
and after how many runs. An assertion of the core ends any hunt. The processor time includes the
shrinking; it depends on the machine, so it is only a guide. A hunt that finds nothing ends after
the runs of `./dev mutants --seeds N`.

*Steps* is the length of the scenario that the hunt for properties shrinks. In brackets is that of
the written one in [`tests/mutants/stories/`](../../tests/mutants/stories)."""


HEAD_OF_UNSEEN = """## Mistakes that no property finds

Hunts by properties alone do not find these mistakes, for these reasons:"""


HEAD_OF_RARE = "These violate none in {runs} runs, and may in more:"


HEAD_OF_CHECKERS = """## Who checks the checkers?

A mistake in a checker, the simulator or the hunter hides mistakes of the protocol, and no hunt
finds it. So each mistake in [`checkers/`](../../tests/mutants/checkers) has a directed test that
fails with it."""


HEAD_OF_TIMING = """## Late elections

With a mistake in [`timing/`](../../tests/mutants/timing), a cluster keeps its promises, but
elections take longer or fail more often. A [measured](../measure.md) curve then differs from that
of the paper, of the thesis or of a small model, and a test of
[`tests/curves_test.py`](../../tests/curves_test.py) fails."""


def items(texts):
    return "\n".join(textwrap.fill(text, 120, initial_indent="- ", subsequent_indent="  ",
                                   break_long_words=False, break_on_hyphens=False)
                     for text in texts)


def described(mutants):
    """What their patches say."""
    return items(f"[{each.name}](../../tests/mutants/{each.where}): {each.header['What']}" +
                 (f" Source: {each.header['Seen']}" if "Seen" in each.header else "")
                 for each in mutants)


def table(columns, mutants, cells, first=0):
    """A line for each mutant, with its cells from `first` on."""
    lines = [["mutant", *columns],
             *([f"`{each.name}`", *cells[each.name][first:first + len(columns)]]
               for each in mutants)]
    head, *rest = (f"| {' | '.join(line)} |" for line in lines)
    return "\n".join([head, "|" + len(lines[0]) * "---|", *rest])


def without_violation(mutants, cells):
    """Paragraphs on the mistakes that violate no property, with the reason if there is one."""
    unseen = [each for each in mutants if cells[each.name][2].startswith("nothing")]
    yield HEAD_OF_UNSEEN
    yield items(f"`{each.name}`: {' '.join(each.unseen[1].split())}"
                for each in unseen if each.unseen)
    rare = [each for each in unseen if not each.unseen]
    if rare:
        runs = min(int(cells[each.name][2].split()[1].replace(",", "")) for each in rare)
        yield HEAD_OF_RARE.format(runs=f"{runs:,}")
        yield items(f"`{each.name}`" for each in rare)


def text_of(mutants, cells, scenario_seeds):
    """The page. `cells` are by name, as judged() returns them."""
    of_checkers = [each for each in mutants if each.of_checker]
    of_timing = [each for each in mutants if each.of_timing]
    others = [each for each in mutants if not (each.of_checker or each.of_timing)]
    found = [sum(not re.match("none|nothing", cells[each.name][method]) for each in others)
             for method in range(2 + len(HUNTS))]
    return "\n\n".join([
        HEAD.format(*found, count=len(others), seeds=scenario_seeds),
        HEAD_OF_MISTAKES, described(others),
        HEAD_OF_TESTS, table(["test", "scenarios"], others, cells),
        HEAD_OF_HUNTS, table([*HUNTS, "steps"], others, cells, first=2),
        *without_violation(others, cells),
        HEAD_OF_CHECKERS, described(of_checkers), table(["test"], of_checkers, cells),
        HEAD_OF_TIMING, described(of_timing), table(["curve", "difference"], of_timing, cells),
    ]) + "\n"


def write(root, mutants, results, scenario_seeds):
    """Writes docs/generated/mutants.md. `results` are by name. Of all other mutants, the page
    keeps what it says. Returns the names of those that neither knows: then it writes nothing."""
    page = root / "docs" / "generated" / "mutants.md"
    cells = measured_before(page.read_text(encoding="utf-8"))
    cells.update((each.name, judged(each, results[each.name]))
                 for each in mutants if each.name in results)
    unknown = [each.name for each in mutants if each.name not in cells]
    if not unknown:
        page.write_text(text_of(mutants, cells, scenario_seeds), encoding="utf-8")
    return unknown
