"""Builds the manual as a static site, for any path of a web server.

It collects the pages, the sources that they link to and doxygen's pages in a temporary folder, and
runs mkdocs there. mkdocs.yml has the navigation.
"""

import argparse
import html
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from xml.etree import ElementTree

from headers import INSTALLED, ROOT, for_doxygen, path_of
from markup import finished

HERE = pathlib.Path(__file__).resolve().parent
TOP_PAGES = ("README.md", "ARCHITECTURE.md", "CONTRIBUTING.md", "CHANGELOG.md")
# Each row of their tables is a search result.
LISTS = [f"generated/{name}.md" for name in ("flags", "commands", "metrics", "events", "errors")]
LISTS += ["server/troubleshooting.md"]
KEYWORDS = HERE / "keywords.txt"
FRAME = (HERE / "frame.html").read_text("utf-8")
FRAME_END = "</main></body></html>\n"
# lunr merges two nodes of its word graph if this text is equal. Its own text has no separators, so
# digits make it ambiguous. The graph then has words that the index lacks, and a search throws.
LUNR_FIX = """
lunr.TokenSet.prototype.toString = function () {
  return this._str ?? JSON.stringify(
    [this.final, Object.keys(this.edges).sort().map((label) => [label, this.edges[label].id])]);
};
"""
Entry = dict[str, str]  # of the search index


def write(file: pathlib.Path, text: str) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(text, "utf-8")


def slug(heading: str) -> str:
    return re.sub(r"[^\w -]", "", heading.lower()).strip().replace(" ", "-")


def entry(location: str, title: str, text: str) -> Entry:
    return {"location": location, "title": title, "text": text}


def place_of(file: pathlib.Path) -> str:
    """Where a file or a directory of the repository is among mkdocs's input."""
    path = file.relative_to(ROOT).as_posix().replace("docs/README.md", "docs/contents.md")
    if path in TOP_PAGES or path.startswith("docs/") and file.is_file():
        return path.removeprefix("docs/")
    return f"source/{path}.html".replace("/.", "/_")  # web servers hide names with a leading dot


def text_of(file: pathlib.Path) -> str | None:
    try:
        return file.read_text("utf-8")
    except UnicodeDecodeError:
        return None


def listing(file: pathlib.Path) -> str:
    """The file as HTML, with GitHub's anchors for lines and headings."""
    lines = []
    for number, line in enumerate((text_of(file) or "(no text)").splitlines(), 1):
        shown = re.sub(r"(^ *#|(?<!\S)//) .*", r"<i>\g<0></i>", html.escape(line, quote=False))
        if file.suffix == ".md" and line.startswith("#"):
            shown = f'<b id="{slug(line)}">{shown}</b>'
        lines.append(f'<span id="L{number}">{shown}</span>\n')
    return f'<pre class="source">{"".join(lines)}</pre>'


def from_github(prose: str) -> str:
    """Python-Markdown is stricter about lists, and takes a table's `a\\|b` literally."""
    prose = re.sub(r"^ {2,3}(?=\S)", "    ", prose, flags=re.M)
    prose = re.sub(r"^((?!- |\d+\. ).+\n)(?=- |\d\d?\. )", r"\1\n", prose, flags=re.M)
    prose = prose.replace("<details>", '<details markdown="1">')
    return re.sub(r"`[^`\n]*`", lambda code: code[0].replace(r"\|", "|"), prose)


class Stage:
    """The input of mkdocs, and what its search index must get in addition."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.folder = folder
        self.entries: list[Entry] = []
        self.api_pages: dict[pathlib.Path, str] = {}  # by header

    def add_api(self, work: pathlib.Path) -> None:
        for header in INSTALLED:
            write(work / "include/raftlab" / header, for_doxygen(header))
        write(work / "header.html", FRAME.replace("$root", "..").replace(
            "$style", '<link rel="stylesheet" href="doxygen.css">') + '<div id="top">')
        write(work / "footer.html", FRAME_END)
        subprocess.run(["doxygen", HERE / "Doxyfile"], cwd=work, check=True)
        shutil.copytree(work / "html", self.folder / "api", ignore=shutil.ignore_patterns(
            "*.js", "index.html", "functions*", "namespacemembers*"))  # the search replaces these
        for page in self.folder.glob("api/*.html"):  # a summary also links to omitted private types
            write(page, re.sub(r'(?s)<div class="summary">.*?</div>', "", page.read_text("utf-8")))
        for compound in ElementTree.parse(work / "tags.xml").getroot():
            if compound.get("kind") == "file":
                folder = pathlib.Path(compound.findtext("path", "")).name
                file = ROOT / path_of(f"{folder}/{compound.findtext('name')}")
                self.api_pages[file] = f"api/{compound.findtext('filename')}"
            elif compound.get("kind") in ("class", "struct", "concept", "namespace"):
                self.entries += api_entries(compound)

    def link(self, place: str, target: pathlib.Path) -> str:
        """The address of `target` on the page at `place`. It adds a page for a source."""
        to = place_of(target)
        if to.startswith("source/") and target.exists() and not (self.folder / to).exists():
            self.add_source(target)
        if place == "generated/api.md":
            to = self.api_pages.get(target, to)
        elif place.endswith(".html"):  # mkdocs does this in Markdown
            to = re.sub(r"\.md$", ".html", re.sub(r"README\.md$", "index.md", to))
        return os.path.relpath(to, os.path.dirname(place) or ".")

    def add_source(self, file: pathlib.Path) -> None:
        place, title = place_of(file), html.escape(str(file.relative_to(ROOT)))
        root = "/".join([".."] * place.count("/"))
        if file.is_dir():
            body = "<ul>" + "".join(
                f'<li><a href="{self.link(place, each)}">{each.name}{"/" * each.is_dir()}</a></li>'
                for each in sorted(file.glob("[!._]*")) if each.is_dir() or text_of(each)) + "</ul>"
        else:
            body = listing(file)
        if file in self.api_pages:
            body = f'<p><a href="{root}/{self.api_pages[file]}">Its classes</a></p>{body}'
        frame = FRAME.replace("$root", root).replace("$style", "").replace("$title", title)
        write(self.folder / place, f"{frame}<h1>{title}</h1>{body}{FRAME_END}")

    def add_page(self, file: pathlib.Path) -> None:
        place = place_of(file)

        def relink(match: re.Match[str]) -> str:
            if not match[1]:
                return match[0]
            return match[1] + self.link(place, (file.parent / match[2]).resolve())

        parts = re.split(r"(^```.*?^```$)", file.read_text("utf-8"), flags=re.M | re.S)
        parts[::2] = [re.sub(r'`[^`\n]*`|(\]\(|\b(?:src|srcset)=")([^\s#:")]+)(?=[#")])', relink,
                             from_github(prose)) for prose in parts[::2]]
        parts[1::2] = [re.sub(r"\A(```\w*).*", r"\n\1", code) for code in parts[1::2]]
        text = re.sub(r"\A# .*", lambda title: title[0].replace("`", ""), "".join(parts))
        write(self.folder / place,
              "\n".join(self.index_rows(place, text)) if place in LISTS else text)

    def index_rows(self, place: str, text: str) -> Iterator[str]:
        """The lines of the page, with an anchor in each row that it adds to the search."""
        heading = ""
        for line in text.splitlines():
            if line.startswith("#"):
                heading = line.lstrip("# ")
            elif row := re.fullmatch(r"\| `(.+?)` \| (.*) \|", line):
                name = row[1].split()[0] if row[1].startswith("-") else row[1].replace("`", "")
                anchor = slug(f"{heading} {name}")
                meaning = max(row[2].split(" | "), key=len).split("<br>")[0].replace("`", "")
                self.entries.append(entry(f"{place.removesuffix('.md')}.html#{anchor}", name,
                                          f"{heading}: {meaning}"))
                line = f'| <span id="{anchor}"></span>{line[2:]}'
            yield line


def api_entries(compound: ElementTree.Element) -> Iterator[Entry]:
    """A class or namespace of doxygen's tag file, and the first overload of each member."""
    page, scope = compound.findtext("filename"), compound.findtext("name", "")
    # In a title, the namespaces would match common words, such as "node" and "check".
    title = re.sub(r"^([a-z]\w*(::|$))+", "", scope)
    for anchor in ("", "#top"):  # the theme takes a page's first section for its title
        yield entry(f"api/{page}{anchor}", html.escape(title or "C++ namespace"),
                    f"C++ {compound.get('kind')} {scope}")
    members = {it.findtext("name", ""): it for it in reversed(compound.findall("member"))}
    for name, member in members.items():
        if name.isidentifier() and member.findtext("anchorfile") == page:
            yield entry(f"api/{page}#{member.findtext('anchor')}",
                        html.escape(f"{title}::{name}".removeprefix("::")),
                        f"{member.findtext('type', '')} {name}{member.findtext('arglist', '')}")


def add_keywords(entries: list[dict[str, object]]) -> None:
    places = {it["location"]: it for it in entries}
    for place, words in re.findall(r"(?m)^(\w\S*): (.*)", KEYWORDS.read_text("utf-8")):
        if place not in places:
            sys.exit(f"{KEYWORDS} names {place}, which the site lacks: correct that line.")
        places[place]["tags"] = words.split()
    for each in entries:
        if str(each["location"]).startswith("api/"):
            each["tags"] = ["0api"]  # for theme/main.html; no query begins like it


def build(work: pathlib.Path, has_lab: bool) -> pathlib.Path:
    shutil.copytree(HERE / "theme", work / "theme")
    shutil.copy(HERE / "mkdocs.yml", work)
    shutil.copytree(ROOT / "docs", work / "docs")
    stage = Stage(work / "docs")
    stage.add_api(work)
    for file in ("LICENSE", "NOTICE", *map(path_of, INSTALLED)):
        stage.add_source(ROOT / file)
    for page in (*(ROOT / name for name in TOP_PAGES), *sorted(ROOT.glob("docs/**/*.md"))):
        stage.add_page(page)
    subprocess.run(["mkdocs", "build", "--strict"], cwd=work, check=True,
                   env=os.environ | {"HAS_LAB": str(has_lab)})
    for page in work.glob("site/**/*.html"):
        write(page, finished(page.read_text("utf-8")))
    for worker in work.glob("site/assets/javascripts/workers/search*.js"):
        write(worker, worker.read_text("utf-8") + LUNR_FIX)
    index_file = work / "site/search/search_index.json"
    index = json.loads(index_file.read_text("utf-8"))
    # These two pages name hundreds of tests, which would bury the results from the manual.
    index["docs"] = [it for it in index["docs"] if not re.match(
        r"generated/(mutants|paper-map)\.html#", it["location"])] + stage.entries
    add_keywords(index["docs"])
    write(index_file, json.dumps(index))
    return work / "site"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=pathlib.Path, help="a new folder for the site")
    parser.add_argument("--lab", action="store_true", help="link to a lab in the folder above")
    arguments = parser.parse_args()
    if arguments.folder.exists():
        parser.error(f"{arguments.folder} exists: remove it, or name another folder")
    # The stemmers in lunr/ are for other languages. The last two need a known address.
    unused = shutil.ignore_patterns("lunr", "*.map", "404.html", "sitemap.xml*")
    with tempfile.TemporaryDirectory() as work:
        try:
            site = build(pathlib.Path(work), arguments.lab)
        except subprocess.CalledProcessError as error:
            sys.exit(f"The site is not built: correct what {error.cmd[0]} reports above.")
        shutil.copytree(site, arguments.folder, ignore=unused)


if __name__ == "__main__":
    main()
