"""The benchmarks' results as Markdown, for the terminal and for docs/generated/benchmarks.md."""
import contextlib
import dataclasses
import itertools
import os
import pathlib
import platform
import re
from collections.abc import Iterator

PAGE = pathlib.Path(__file__).resolve().parents[1] / "docs/generated/benchmarks.md"
Row = dict[str, str]  # the cells, by their columns' headings


def grid(rows: list[Row]) -> str:
    """Aligns the columns. It omits empty ones, and a first cell that repeats the one above."""
    headings = [heading for heading in rows[0] if any(row[heading] for row in rows)]
    lines = [headings, *([row[heading] for heading in headings] for row in rows)]
    for above, line in zip(rows, lines[2:]):
        if line[0] == above[headings[0]]:
            line[0] = ""
    widths = [max(map(len, column)) for column in zip(*lines)]
    lines.insert(1, [width * "-" for width in widths])
    return "\n".join(f"| {' | '.join(map(str.ljust, line, widths))} |" for line in lines)


@dataclasses.dataclass
class Table:
    """One benchmark's results. A row with other columns than the last starts a new grid."""

    note: str = ""
    rows: list[Row] = dataclasses.field(default_factory=list)
    missing: set[str] = dataclasses.field(default_factory=set)  # peers and rows left out

    def add(self, row: Row) -> None:
        self.rows.append(row)

    def markdown(self) -> str:
        groups = itertools.groupby(self.rows, lambda row: row.keys())
        grids = [grid(list(rows)) for _, rows in groups]
        return "\n\n".join(filter(None, [self.note, *grids]))


def machine() -> str:
    """The processor's name, or else its architecture, and the cores that this process may use."""
    names = re.findall(r"model name\s*: (.+)", pathlib.Path("/proc/cpuinfo").read_text())
    name = " ".join(re.sub(r"\((R|TM)\)", "", names[0]).split()) if names else platform.machine()
    cores = len(os.sched_getaffinity(0))
    return f"{name}, {cores} {'core' if cores == 1 else 'cores'}"


def with_section(page: str, title: str, text: str) -> str:
    """Replaces the section with this title, or appends it."""
    sections = {each.partition("\n")[0]: each.rstrip() for each in re.split(r"\n(?=## )", page)}
    sections[f"## {title}"] = f"## {title}\n\n{text}"
    return "\n\n".join(sections.values()) + "\n"


@dataclasses.dataclass(frozen=True)
class Report:
    """Prints tables, and writes the complete ones to `page`, if given."""

    command: str  # repeats the run
    page: pathlib.Path | None = None

    @contextlib.contextmanager
    def table(self, title: str, *flags: str) -> Iterator[Table]:
        """`flags` select this table. If the block fails, its rows so far are only printed."""
        print(f"\n## {title}\n", flush=True)
        table = Table()
        try:
            yield table
        finally:
            print(table.markdown(), flush=True)
        if not self.page:
            return
        if table.missing or not table.rows:
            missing = ", ".join(sorted(table.missing)) or "results"
            print(f"\n{self.page.name} keeps its table, since this run lacks {missing}.")
            return
        text = f"{machine()}: `{' '.join([self.command, *flags])}`\n\n{table.markdown()}"
        self.page.write_text(with_section(self.page.read_text("utf-8"), title, text), "utf-8")
        print(f"\nWritten to {self.page.name}.")
