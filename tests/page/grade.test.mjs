// The page of `raftlab grade`: it shows what a foreign program has told, and nothing else.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { test } from "node:test";
import { drawn, folder, isAccessible, open, position } from "./support.mjs";

let count = 0;
/** Grades a program that fails. Returns the failure and its open page. */
async function failureOf(...program) {
  const file = join(folder, `grade-${++count}.html`);
  const { status, stdout, stderr } = spawnSync(resolve(process.env.RAFTLAB),
    ["grade", "--json", "--html", file, "--topic", "challenge", "--seeds", "1..2", "--",
      ...program],
    { cwd: folder, encoding: "utf8" });
  assert.equal(status, 1, stdout + stderr);
  return { failure: JSON.parse(stdout).failure, page: await open(file) };
}

const mistake = (...words) =>
  failureOf("python3", "-B", resolve("tests/autograder/programs/mistakes.py"), ...words);

/** All text of the page, with each tab, at the failure and one sentence before it. */
async function wordsOf(page) {
  let all = "";
  for (const key of ["End", "ArrowLeft"]) {
    await page.evaluate(() => document.activeElement.blur());
    await page.keyboard.press(key);
    for (const name of ["Facts", "Servers", "Scenario", "Space-time"]) {
      await page.getByRole("tab", { name }).click();
      await drawn(page);
      all += await page.locator("body").innerText();
    }
  }
  return all;
}

const unknown =
  /undefined|NaN|term -1|nextIndex|on disk|no timer|Ask why|Take over|properties hold/;

test("it opens at the broken rule, and its events lead back", async () => {
  const { failure, page } = await mistake("27");
  const alarm = await page.getByRole("alert").innerText();
  for (const part of [failure.rule, failure.section, failure.sentence]) {
    assert.ok(alarm.includes(part), `${part} in ${alarm}`);
  }
  const evidence = page.getByRole("region", { name: "Evidence" });
  assert.ok((await evidence.innerText()).includes(failure.events.at(-1).sentence));
  assert.ok(await page.locator("table.log .e.c").count() > 0, "a committed entry");
  await isAccessible(page);
  await evidence.getByRole("button").first().click();
  const { fact, facts } = await position(page);
  assert.ok(fact < facts);
  assert.doesNotMatch(await wordsOf(page), unknown);
  await page.close();
});

test("all servers of a failure are on a laptop's screen", async () => {
  const { page } = await mistake("27");
  await page.setViewportSize({ width: 1366, height: 700 });
  await drawn(page);
  const ring = await page.locator(".rg").boundingBox();
  assert.ok(ring.y + ring.height <= 700, JSON.stringify(ring));
  await page.close();
});

test("a program without state has applied commands, but no roles", async () => {
  const { page } = await mistake("28", "--level", "1");
  await page.getByRole("heading", { name: "Applied commands" }).waitFor();
  assert.match(await page.locator("table.log .e").first().innerText(), /^x=\d+$/);
  const words = await wordsOf(page);
  assert.doesNotMatch(words, unknown);
  assert.doesNotMatch(await page.getByRole("region", { name: "Ring" }).innerText(), /follower/);
  await page.close();
});

test("a program's messages and printed lines are text", async () => {
  const wild = "</script><img src=x onerror=alert(1)>";
  const program = join(folder, "wild.py");
  writeFileSync(program, `import json, sys
wild = ${JSON.stringify(wild)}
for number, line in enumerate(sys.stdin):
    print(wild)
    if number == 1:
        print(json.dumps({"type": "send", "to": "n1", "body": {"type": wild, "__proto__": wild}}))
    state = {"role": "leader", "term": 2 ** 62, "log": [2 ** 62], "committed": 2 ** 62}
    print(json.dumps({"type": "done", "state": state if number > 2 else {}}), flush=True)
`);
  const { page } = await failureOf("python3", program);
  const words = await wordsOf(page);
  assert.ok(words.includes(`prints: ${wild}`));
  assert.ok(words.includes(`__proto__ ${wild}`), "the body of its message");
  assert.doesNotMatch(words, unknown);
  assert.equal(await page.locator("body script, img").count(), 0);
  await page.close();
});
