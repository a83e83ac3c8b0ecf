"""Writes docs/demo.md from the output of the demo.

usage: demo_page.py RAFTLAB
"""

import os
import pathlib
import re
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parent.parent
PAGE = """# The demo

<!-- tools/demo_page.py writes this page. -->

This is the output of `./raftlab demo`, to read while the first build runs. Time runs downward,
with one column per server. [The tutorial](tutorial.md#watch-an-election) explains the notation.

```console
$ ./raftlab demo
{output}```
"""


def page(raftlab: str | pathlib.Path) -> str:
    """The text of docs/demo.md, from this program and the scenarios of this checkout."""
    environment = {**os.environ, "NO_COLOR": "1", "LC_ALL": "C.UTF-8",
                   "RAFTLAB_SCENARIOS": str(ROOT / "scenarios")}
    # The demo suggests commands under the name by which it was started.
    output = subprocess.check_output(["./raftlab", "demo", "--width", "80"],
                                     executable=pathlib.Path(raftlab).resolve(),
                                     env=environment, encoding="utf-8")
    # The tutorial's path depends on where the program was built.
    return PAGE.format(output=re.sub(r": .*(docs/tutorial\.md)$", r": \1", output))


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    (ROOT / "docs" / "demo.md").write_text(page(sys.argv[1]), "utf-8")
