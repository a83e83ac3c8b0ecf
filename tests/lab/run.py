"""Runs one test of the built lab under node, or the commands of documents.

usage: run.py BUILD RAFTLAB TEST
       run.py BUILD RAFTLAB PAGE.md...

BUILD is the folder of the build, RAFTLAB the program in it. Some tests need node alone. All others
open the lab in a browser, so they run as those of the page do (tests/page/run.py).
Exit code 77: something that the test needs is missing, and the last line says what.
"""

import os
import pathlib
import shutil
import subprocess
import sys

SKIPPED = 77
NEEDED = {
    "clang-22": "clang 22",
    "wasm-ld-22": "lld 22",
    "wasm-opt": "Binaryen",
    "/usr/lib/llvm-22/lib/wasm32-wasi/libc++.a": "libc++ 22 for WebAssembly",
    "/usr/lib/wasm32-wasi/libc.a": "wasi-libc",
    "/usr/share/nodejs/yaml/package.json": "node-yaml",
    "node": "Node.js 26 or later",
}

PARTS = ("core.wasm", "page.js", "worker.js", "start.js", "hashes")
NODE_ALONE = ("core.test.mjs", "dead-ends.test.mjs", "write.test.mjs", "yaml.test.mjs")


def is_there(sign):
    return pathlib.Path(sign).exists() if sign.startswith("/") else shutil.which(sign) is not None


def main(folder, raftlab, test, *more_pages):
    missing = [name for sign, name in NEEDED.items() if not is_there(sign)]
    if missing:
        print(f"not installed: {', '.join(missing)}")
        return SKIPPED
    if test.endswith(".md"):  # its commands build the lab
        reader = [sys.executable, "tests/readme_test.py", test, *more_pages]
        return subprocess.run(reader, check=False).returncode
    folder = pathlib.Path(folder).resolve()
    lab = folder / "share" / "raftlab" / "lab"
    if not all((lab / part).exists() for part in PARTS):
        print(f"the lab is not built in {lab}: run `./dev lab`")
        return 1
    name = pathlib.Path(test).name
    os.environ["FIREFOX"] = shutil.which("firefox-esr") or ""
    if name in ("firefox.test.mjs", "random.test.mjs") and not os.environ["FIREFOX"]:
        print("not installed: Firefox ESR")
        return SKIPPED
    if name not in NODE_ALONE:
        page = pathlib.Path(__file__).resolve().parent.parent / "page" / "run.py"
        return subprocess.run([sys.executable, page, folder / "page_tests", raftlab, "", test],
                              check=False).returncode
    environment = dict(os.environ, RAFTLAB=raftlab, LAB=str(lab))
    return subprocess.run(["node", "--test", test], env=environment, check=False).returncode


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
