"""Adds to the HTML of mkdocs what Markdown cannot say."""

import re

LONGEST_CELL_IN_A_COLUMN = 40  # characters, on a phone


def with_root_prompts(page: str) -> str:
    """Pygments takes a command behind `db1,db2#` for output, and so its continued lines."""
    def as_command(match: re.Match[str]) -> str:
        return f'<span class="gp">{match[1]}</span>{plain(match[2])}'

    return re.sub(r'<span class="go">(\w[\w,]*# )((?:.*\\</span>\n)*.*)</span>', as_command, page)


def plain(markup: str) -> str:
    return re.sub("<.*?>", "", markup)


def stacked(table: str) -> str:
    """Gives each cell its column's name, if manual.css must show the rows as blocks on a phone."""
    names = [plain(it).replace('"', "&quot;") for it in re.findall(r"<th\b.*</th>", table)]
    cells = re.findall(r"<td\b.*</td>", table)
    later = [plain(cell) for i, cell in enumerate(cells) if i % len(names) > 0]
    if len(names) < 3 or max(map(len, later), default=0) <= LONGEST_CELL_IN_A_COLUMN:
        return table
    labels = iter(names * len(cells))
    table = re.sub(r"<td\b", lambda _: f'<td data-column="{next(labels)}"', table)
    return table.replace("<table>", "<table data-stacked>")


def finished(page: str) -> str:
    return re.sub(r"(?s)<table>\n<thead>.*?</table>", lambda it: stacked(it[0]),
                  with_root_prompts(page))
