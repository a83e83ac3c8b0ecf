// Undo and redo. A person who goes back and does something else can return to the old future.
import assert from "node:assert/strict";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { drawn, open } from "../page/support.mjs";
import { choose, done, factsOf, goToTime, textOf } from "./acting.mjs";
import { writeLab } from "./page.mjs";

const file = await writeLab("challenge/3-leader-failure");

test("undo and redo, with buttons and with keys", async () => {
  const page = await open(file);
  await goToTime(page, 16_000);
  const before = await factsOf(page);
  const text = await textOf(page);
  await choose(page, "B", "Pause");
  await done(page, "B pauses");
  const paused = await factsOf(page);
  await page.getByRole("button", { name: "Undo" }).click();
  await done(page, "Original scenario");
  assert.equal(await textOf(page), text);
  assert.deepEqual(await factsOf(page), before);
  await page.keyboard.press("Control+Shift+Z");
  await done(page, "B pauses");
  assert.deepEqual(await factsOf(page), paused);
  await page.keyboard.press("Control+Z");
  await done(page, "Original scenario");
  await page.close();
});

test("the old future stays in a menu that leads back to it", async () => {
  const page = await open(file);
  await goToTime(page, 18_000);
  await choose(page, "B", "Crash");
  await done(page, "B crashes");
  const crashed = await factsOf(page);
  await goToTime(page, 14_000);
  await choose(page, "C", "Pause");
  await done(page, "C pauses");
  assert.doesNotMatch(await textOf(page), /crash: B/, "it belongs to the other future");
  const others = page.getByRole("menuitem");
  await page.getByRole("button", { name: "1 branch" }).click();
  assert.equal(await others.count(), 1);
  await others.filter({ hasText: "B crashes" }).click();
  await done(page, "B crashes");
  await drawn(page);
  assert.deepEqual(await factsOf(page), crashed);
  await page.getByRole("button", { name: "1 branch" }).click();
  assert.equal(await others.filter({ hasText: "C pauses" }).count(), 1);
  await page.close();
});

test("the lab rewrites a scenario in one line, without the actions of another future", async () => {
  const line = join(mkdtempSync(join(tmpdir(), "raftlab-lab-")), "line.yaml");
  writeFileSync(line, "{servers: [A, B, C], first election timeout: {A: 10 ms}, network: 4 ms, " +
    "steps: [{at: 5 ms, note: begins}], until: 2 s}\n");
  const page = await open(await writeLab(line));
  await goToTime(page, 18_000);
  await choose(page, "B", "Crash");
  await done(page, "B crashes");
  await goToTime(page, 14_000);
  await choose(page, "C", "Pause");
  await done(page, "C pauses");
  const text = await textOf(page);
  assert.match(text, /pause: C/);
  assert.doesNotMatch(text, /crash: B/, "it belongs to the other future");
  await page.close();
});
