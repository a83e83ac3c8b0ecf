// The text alone decides the run: a seed from a replay or a link is written into it.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { gzipSync } from "node:zlib";
import { folder, open, write } from "../page/support.mjs";
import { textOf } from "./acting.mjs";
import { hand, says, writeLab } from "./page.mjs";
import { exported, played } from "./writing.mjs";

const script = execFileSync("esbuild", ["src/laboratory/page/ui/data/seed.ts", "--format=esm"]);
const { withSeed } = await import(`data:text/javascript;base64,${script.toString("base64")}`);
const seed = "18446744073709551557";
const lab = await writeLab();

test("each form of YAML takes a seed", () => {
  for (const text of [
    "servers: 2", "\ufeffservers: 2\n", "\ufeffseed: 3\n", "# a\r\nservers: 2\r\n",
    "# a\rservers: 2\rseed: 3\r", "%YAML 1.2\n---\nservers: 2\n...\n", "--- # a\nservers: 2\n",
    "  servers: 2\n  until: 1 s\n", "  servers: 2\n  seed: 3  # 4\n", "? servers\n: 2\n",
    "'seed' : \"3\"\n", "seed:  # 4\n  3\n", "? seed\n: 3\n", "seed: >-\n  3\n", "seed: 1\n",
    "# seed: 3\nabout: |\n  seed: 3\nsteps:\n- at: 400 ms\n  seed: 3\nuntil: 1 s\n",
    "--- {servers: 2}\n", '{"servers":2,"seed":3}', "# a\n{\n  servers: 2,\n  seed: 3\n}\n",
    "{title: it's, about: 'a, ''seed: 4', # seed: 5\n steps: [{at: 400 ms, seed: 3}], seed: 6}",
    '{title: "a\\", seed: 4", steps: [{at: 400 ms, seed: 3}], until: 1 s}',
  ]) {
    for (const each of [seed, "1"]) {
      const expected = played(text, "--seed", each);
      assert.match(expected, /^\{"time"/, text);
      assert.equal(played(withSeed(text, each)), expected, withSeed(text, each));
    }
  }
  assert.equal(withSeed("servers: 2\n", "1"), "servers: 2\n");
});

test("a replay and the lab that opens it export the run that they show", async () => {
  const text = "{title: Mine, servers: 2, seed: 3, until: 1 s}\r\n";
  writeFileSync(join(folder, "mine.yaml"), text);
  const file = await write(join(folder, "mine.yaml"), "--seed", seed);
  const replay = await open(file);
  assert.equal(played(await exported(replay)), played(text, "--seed", seed));
  assert.doesNotMatch(await readFile(file, "utf8"), /cm-content/, "a replay has no editor");
  await replay.close();
  const page = await open(lab);
  await hand(page, "mine.html", await readFile(file));
  await says(page, "Verified");
  assert.equal(played(await exported(page)), played(text, "--seed", seed));
  await page.close();
});

test("the seed of an older link stands in the text", async () => {
  const text = gzipSync("servers: 2\n").toString("base64url");
  const page = await open(lab, { hash: `#lab=1&seed=7&text=${text}` });
  await page.getByText("seed 7", { exact: true }).waitFor();
  assert.equal(await textOf(page), "seed: 7\nservers: 2\n");
  await page.close();
});
