// Nothing that a person has typed is lost, with or without mistakes, played or not.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { gzipSync } from "node:zlib";
import { drawn, open } from "../page/support.mjs";
import { done, server, textOf } from "./acting.mjs";
import { lessonOf, make, openLesson } from "./learner.mjs";
import { choose, hand, writeLab } from "./page.mjs";
import { append, editorOf, exported, listed } from "./writing.mjs";

const file = await writeLab();
const third = readFileSync("scenarios/course/03-the-leader-fails.yaml", "utf8");
const click = (page, name) => page.getByRole("button", { name, exact: true }).click();
const showsLesson = (page, number) => lessonOf(page).getByText(`Lesson ${number} of`).waitFor();

async function reload(page) {
  await page.reload();
  await page.locator(".ring").waitFor();
  await drawn(page);
}

async function anotherTab(page, hash) {
  const tab = await page.context().newPage();
  await tab.goto(page.url().split("#")[0] + hash);
  await tab.locator(".ring").waitFor();
  await drawn(tab);
  return tab;
}

// From now on, the editor waits in vain for the end of the typing.
const neverRest = (page) => page.evaluate(() => {
  const wait = window.setTimeout;
  window.setTimeout = (act, time) => (time === 350 ? 0 : wait(act, time));
});

test("unplayed mistakes survive a reload, the menu and Back, and can be shared", async () => {
  const page = await open(file);
  await choose(page, "One stable leader");
  await neverRest(page);
  await append(page, "oops");
  let text = await append(page, ": [");
  assert.equal(await exported(page), text);
  await reload(page);
  await listed(page, "Mistakes").first().waitFor();
  assert.equal(await textOf(page), text);

  await neverRest(page);
  text = await append(page, "a");
  await choose(page, "5. A follower catches up");
  await choose(page, "One stable leader");
  assert.equal(await textOf(page), text);
  text = await append(page, "b");
  await page.goBack();
  await showsLesson(page, 5);
  await page.goForward();
  await lessonOf(page).waitFor({ state: "detached" });
  assert.equal(await textOf(page), text);

  text = await append(page, "c");
  await click(page, "Copy link");
  const other = await open(file, { hash: new URL(page.url()).hash });
  await listed(other, "Mistakes").first().waitFor();
  assert.equal(await textOf(other), text);
  await other.close();
  await page.close();
});

test("a click keeps unplayed text, and so does a browser without storage", async () => {
  const page = await open(file, { hash: "#lesson=3" });
  await page.addInitScript(() => {
    for (const name of ["localStorage", "sessionStorage"]) {
      Object.defineProperty(window, name, { get() { throw new Error("forbidden"); } });
    }
  });
  await reload(page);
  await neverRest(page);
  await append(page, "# one\n");
  await make(page, ["C: Crash"]);
  await done(page, "C crashes");
  const text = await append(page, "# two\n");
  assert.match(text, /crash: C[^]*# one/);
  await reload(page);
  assert.equal(await textOf(page), text);
  await page.close();
});

test("Try again removes the clicks alone, also after a reload, and Undo reverts it", async () => {
  const page = await open(file, { hash: "#lesson=3" });
  await append(page, "# one\n");
  await make(page, ["C: Crash"]);
  await append(page, "# two\n");
  await make(page, ["B: Crash"]);
  await done(page, "B crashes");
  const text = await textOf(page);
  await reload(page);
  await page.getByRole("slider").press("End");
  await click(page, "Try again");
  await done(page, "Try again");
  assert.equal(await textOf(page), `${third}# one\n# two\n`);
  await click(page, "Undo");
  await done(page, "B crashes");
  assert.equal(await textOf(page), text);
  await page.close();
});

test("a file with mistakes opens in the editor, where it can be corrected", async () => {
  const page = await open(file);
  await hand(page, "bad.yaml", "servers: [A, B]\nuntil: 1");
  await listed(page, "Mistakes").filter({ hasText: /^2:8 / }).waitFor();
  await editorOf(page).press("Control+End");
  await page.keyboard.type(" s");
  await server(page, "C").waitFor({ state: "detached" });
  assert.equal(await listed(page, "Mistakes").count(), 0);
  await choose(page, "One stable leader");
  await reload(page);
  await choose(page, "bad.yaml");
  assert.equal(await textOf(page), "servers: [A, B]\nuntil: 1 s");
  await page.close();
});

test("the editor shows warnings, undoes across Enter, and keeps its keys", async () => {
  const text = "title: Mine\nheartbeat interval: 400 ms\n";
  const page = await open(file, { hash: `#lab=1&text=${gzipSync(text).toString("base64url")}` });
  await textOf(page);
  await listed(page, "Warnings").filter({ hasText: /^\d+:\d+ warning: / }).first().waitFor();
  await editorOf(page).press("Control+End");
  await page.keyboard.type("# 1 c e ?\n# x r");
  await done(page, "text edited");
  assert.equal(await textOf(page), `${text}# 1 c e ?\n# x r`);
  for (let i = 0; i < 16; ++i) await editorOf(page).press("Control+z");
  assert.equal(await textOf(page), text);
  await page.close();
});

test("two tabs keep each other's solved lessons and work", async () => {
  const page = await open(file, { hash: "#lesson=3" });
  const tab = await anotherTab(page, "#lesson=3");
  const mine = await append(page, "# mine\n");
  await make(tab, ["A: Connect again"]);
  await tab.getByRole("slider").press("End");
  await tab.getByText(/^Solved at/).waitFor();
  await reload(page);
  assert.equal(await textOf(page), mine);
  await openLesson(page, 1);
  await make(page, ["A: Crash"]);
  await page.getByRole("slider").press("End");
  await page.getByText(/^Solved at/).waitFor();

  const later = await anotherTab(page, "#lesson=3");
  for (const number of [1, 3]) await later.getByLabel(`Lesson ${number}, solved`).waitFor();
  assert.match(await textOf(later), /heal/);
  await click(later, "1 branch");
  await later.getByRole("menuitem", { name: "text edited" }).click();
  await done(later, "text edited");
  assert.equal(await textOf(later), mine);
  await page.close();
});
