"""The manual's layout, and the site that `./dev docs` builds from it."""

import html
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

from support import manual, programs
from support.marks import SLOW, mark
from support.programs import ROOT
from support.skips import need

DOCS = ROOT / "docs"
NAVIGATION = (ROOT / "tools/docs/mkdocs.yml").read_text("utf-8").split("\nnav:")[1]
# The sections that messages cite by their headings.
CITED_SECTIONS = [("checking", "Another object"), ("runtime", "Replace a member"),
                  ("server/configuration", "Memory"), ("server/memory", "Eviction"),
                  ("server/operating", "Cloned and stale volumes"),
                  ("server/operating", "Replace a member")]


def pages_in(navigation):
    return re.findall(r"\S+\.md$", navigation, re.M)


def headings(page):
    return re.findall(r"^#+ (.*)", manual.BLOCK.sub("", manual.page(page)), re.M)


def anchors(page):
    """As GitHub makes them."""
    return {re.sub(r"\]\(.*?\)|[^\w -]", "", it.lower()).replace(" ", "-") for it in headings(page)}


class Layout(unittest.TestCase):
    def test_each_page_is_in_the_navigation_once(self):
        self.assertCountEqual(pages_in(NAVIGATION), [
            *(str(page.relative_to(DOCS)) for page in DOCS.rglob("*.md")),
            "ARCHITECTURE.md", "CONTRIBUTING.md", "CHANGELOG.md"])

    def test_the_contents_list_each_page_of_the_navigation(self):
        self.assertEqual(re.findall(r"\]\((?:\.\./)?(.*)\)", manual.page("README")),
                         pages_in(NAVIGATION)[1:])

    def test_the_sections_that_messages_cite_exist(self):
        for page, section in CITED_SECTIONS:
            self.assertIn(section, headings(page), page)

    def test_what_the_sources_cite_exists(self):
        for file in (*ROOT.glob("src/**/*.h"), *ROOT.glob("src/**/*.cpp")):
            for page, anchor in re.findall(r"docs/([\w/-]+)\.md(?:#([\w-]+))?",
                                           file.read_text("utf-8")):
                self.assertIn(anchor, {"", *anchors(page)}, file)


@mark(tier=SLOW)
class Site(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        need(shutil.which("mkdocs") and shutil.which("doxygen"), "mkdocs-material and doxygen")
        cls.folder = cls.enterClassContext(tempfile.TemporaryDirectory())
        site = pathlib.Path(cls.folder, "site")
        subprocess.run([sys.executable, ROOT / "tools/docs/build_site.py", site], check=True,
                       env=os.environ | {"TMPDIR": cls.folder})
        cls.files = {str(file.relative_to(site)): file.read_text("utf-8", "replace")
                     for file in site.rglob("*") if file.is_file()}
        cls.pages = {name: text for name, text in cls.files.items() if name.endswith(".html")}
        cls.ids = {name: set(re.findall(r' (?:id|name)="([^"]*)"', text))
                   for name, text in cls.pages.items()}

    def exists(self, page, address):
        path, _, anchor = html.unescape(address).partition("#")
        target = os.path.normpath(os.path.join(os.path.dirname(page), path)) if path else page
        target = "index.html" if target == "." else target
        return target in self.files and (not anchor or anchor in self.ids.get(target, ()))

    def test_no_link_is_broken_and_nothing_loads_from_another_host(self):
        links = {(page, tag, address) for page, text in self.pages.items() for tag, address in
                 re.findall(r'<(\w+)[^<>]* (?:href|src|srcset|action)="([^"]*)"', text)}
        self.assertIn(("index.html", "a", "tutorial.html"), links)
        broken = [f"{page}: {address}" for page, tag, address in sorted(links)
                  if not (tag == "a" and re.match("https?:", address)
                          or self.exists(page, address))]
        self.assertFalse(broken)

    def test_each_search_result_exists_and_is_no_source(self):
        index = json.loads(self.files["search/search_index.json"])
        found = [it["location"] for it in index["docs"]]
        self.assertTrue(found)
        self.assertFalse([it for it in found
                          if it.startswith("source/") or not self.exists("index.html", it)])

    def test_headings_have_the_anchors_of_github(self):
        for file in DOCS.rglob("*.md"):
            page = str(file.relative_to(DOCS).with_suffix(""))
            place = "contents" if page == "README" else page.replace("README", "index")
            self.assertFalse(anchors(page) - self.ids[f"{place}.html"])

    def test_each_table_and_fence_is_rendered(self):
        self.assertFalse([page for page, text in self.pages.items() if re.search(
            r"```|\| ?---", re.sub(r"<(pre|code)\b.*?</\1>", "", text, flags=re.S))])

    def test_nothing_belongs_to_this_machine(self):
        self.assertFalse([it for it in pathlib.Path(self.folder).rglob("*") if it.is_symlink()])
        places = re.compile(rf"{re.escape(str(ROOT))}/(docs|src|tools)|{re.escape(self.folder)}")
        self.assertFalse([name for name, text in self.files.items() if places.search(text)])

    def test_a_command_of_root_does_not_look_like_output(self):
        self.assertRegex(self.pages["server/undoing.html"],
                         r'"gp">db1# </span>raftlab export .*\n +--tls-ca [^<]*\n<span class="go">')
        self.assertFalse([page for page, text in self.pages.items()
                          if re.search(r'"go">[\w,]+# ', text)])

    def test_the_includes_of_the_api_compile(self):
        lines = {html.unescape(line) for page, text in self.pages.items() if page.startswith("api/")
                 for line in re.findall(r"#include &lt;.*?&gt;", re.sub("<.*?>", "", text))}
        self.assertIn("#include <raftlab/runtime/replica.h>", lines)
        subprocess.run([programs.compiler(), "-std=c++23", "-fsyntax-only", "-xc++", "-", "-I",
                        programs.build / "include"],
                       input="\n".join(sorted(lines)), text=True, check=True)

    def test_the_api_has_the_comments_of_the_headers(self):
        header = (ROOT / "src/library/runtime/options.h").read_text("utf-8")
        for struct, field in (("Options", "data"), ("Tls", "key")):
            comment = re.search(rf"// (.*)\n.* {field} = {{}};\n| {field} = .*// (.*)", header)
            shown = re.sub("<.*?>", "", self.pages[f"api/structraft_1_1{struct}.html"])
            self.assertIn(*(re.sub(r"\W", "", it)
                            for it in (comment[1] or comment[2], html.unescape(shown))))
