"""The page of mutants keeps the results that it has, and takes new ones."""

import pathlib
import tempfile
import unittest

import mutants
import mutants_page

PAGE = (mutants.ROOT / "docs/generated/mutants.md").read_text("utf-8")


def written(page, results):
    """What write() returns, and the page after it."""
    with tempfile.TemporaryDirectory() as folder:
        path = pathlib.Path(folder) / "docs/generated/mutants.md"
        path.parent.mkdir(parents=True)
        path.write_text(page, "utf-8")
        unknown = mutants_page.write(pathlib.Path(folder), mutants.all_mutants(), results,
                                     mutants.SCENARIO_SEEDS)
        return unknown, path.read_text("utf-8")


class Page(unittest.TestCase):
    def test_without_new_results_it_is_written_as_it_is(self):
        self.assertEqual(written(PAGE, {}), ([], PAGE))

    def test_a_new_result_replaces_that_of_its_mutant_alone(self):
        nothing = {"found": None, "worlds": 1500, "seconds": 2, "steps": None}
        result = {"test": "Vote.Once", "scenarios": [], "story": None,
                  **dict.fromkeys(mutants_page.HUNTS, nothing)}
        _, page = written(PAGE, {"vote-twice": result})
        cells = ["`Vote.Once`", "none", *3 * ["nothing: 1,500 (2.0 s)"], ""]
        self.assertEqual(mutants_page.measured_before(page),
                         {**mutants_page.measured_before(PAGE), "vote-twice": cells})
        self.assertIn("none in 1,500 runs, and may in more:\n\n- `vote-twice`\n", page)

    def test_a_mutant_without_a_result_leaves_the_page_alone(self):
        page = PAGE.replace("| `vote-twice` |", "| `another` |")
        self.assertEqual(written(page, {}), (["vote-twice"], page))
