// What the lab of release 0.17.0 saved still opens. Nobody edits these files: if one no longer
// opens, the lab needs the change.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { factOf, open } from "../page/support.mjs";
import { done, textOf } from "./acting.mjs";
import { lessonOf } from "./learner.mjs";
import { choose, hand, writeLab } from "./page.mjs";

const released = "tests/released/0.17.0-pages";
const stored = (name) => readFileSync(`${released}/${name}`, "utf8");
const lab = await writeLab();
const lesson = stored("lesson.yaml");

async function isSolved(page) {
  await page.getByRole("slider").press("End");
  await lessonOf(page).getByText(/^Solved at/).waitFor();
}

/** Opens the lab as in a browser in which that release has left this. */
async function openAfter(hash, { storage = {}, state = null }) {
  const page = await open(lab);
  await page.evaluate(([items, entry, fragment]) => {
    Object.assign(localStorage, items);
    history.replaceState(entry, "", fragment);
  }, [storage, state, hash]);
  await page.reload();
  return page;
}

test("the stored files are those that the release wrote", () => {
  execFileSync("sha256sum", ["--check", "--quiet", "SHA256SUMS"], { cwd: released });
});

test("a lesson with clicks opens from its file and from its link", async () => {
  const page = await open(lab, { hash: stored("lesson-link.txt").trim() });
  assert.equal(await textOf(page), lesson);
  await isSolved(page);
  await choose(page, "One stable leader");
  await hand(page, "lesson.yaml", lesson);
  await lessonOf(page).waitFor();
  await isSolved(page);
  await page.close();
});

test("a link has its seed and its moment", async () => {
  const hash = stored("seed-link.txt").trim();
  const page = await open(lab, { hash });
  assert.equal(await factOf(page), Number(new URLSearchParams(hash).get("fact")));
  assert.match(await textOf(page), /^seed: 18446744073709551557$[^]*pause: B/m);
  await page.close();
});

test("progress and work on a lesson remain, and Try again keeps what was typed", async () => {
  const page = await openAfter("#lesson=3", { storage: JSON.parse(stored("local-storage.json")) });
  await page.getByLabel("Lesson 1, solved").waitFor();
  // Work on a lesson whose text has changed since is another future.
  await page.locator(".futures").waitFor();
  const branch = page.getByRole("button", { name: "1 branch" });
  if (await branch.isVisible()) {
    await branch.click();
    await page.getByRole("menuitem").click();
  }
  await done(page, "A is connected");
  assert.equal(await textOf(page), lesson);
  await isSolved(page);
  await page.getByRole("button", { name: "Try again" }).click();
  await done(page, "Try again");
  assert.equal(await textOf(page), lesson.replace(/ {2}- at: 110 ms\n.*\n/, ""));
  await page.close();
});

test("an entry of the history has its seed and its clicks", async () => {
  const page = await openAfter("#", { state: JSON.parse(stored("history-state.json")) });
  await done(page, "B pauses");
  assert.match(await textOf(page), /^seed: 18446744073709551557$[^]*pause: B/m);
  await page.close();
});
