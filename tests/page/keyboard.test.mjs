// A whole run, followed by keyboard alone.
import assert from "node:assert/strict";
import { test } from "node:test";
import { drawn, factOf, open, position, write } from "./support.mjs";

const file = await write("challenge/3-leader-failure");

test("keys lead through a run from its first screen to its end", async () => {
  const page = await open(file);
  const keys = page.keyboard;
  const first = await factOf(page);
  await keys.press("Shift+ArrowRight");
  assert.equal(await factOf(page), first + 1);
  await keys.press("Shift+ArrowLeft");
  assert.equal(await factOf(page), first);

  const story = [];
  const { facts } = await position(page);
  for (let place = 0; place !== facts;) {
    await keys.press("ArrowRight");
    place = await factOf(page);
    story.push(await page.locator("[aria-live=polite]").first().textContent());
    assert.ok(story.length <= facts, "each press leads further");
  }
  const told = story.join("\n");
  let from = 0;
  for (const moment of [
    /A's election timeout/, /leads? term 1|leader of term 1/, /SetX=10/, /SetX=11/,
    /leads? term 2|leader of term 2/, /SetX=12/,
  ]) {
    const at = told.slice(from).search(moment);
    assert.ok(at >= 0, `${moment} is not told after\n${told.slice(0, from)}`);
    from += at;
  }
  await keys.press("Home");
  assert.equal(await factOf(page), 1);
  await keys.press("End");
  assert.equal(await factOf(page), facts);
  await page.close();
});

test("→ tells each sentence once, and the picture shows what it says", async () => {
  const page = await open(await write("course/10-an-old-entry-waits"));
  const told = [];
  while (!/becomes leader/.test(told.at(-1))) {
    await page.keyboard.press("ArrowRight");
    await drawn(page);
    told.push(await page.locator(".say .words > p").innerText());
    assert.ok(told.length <= 3, `a timeout, the votes and the leader, not\n${told.join("\n")}`);
  }
  assert.equal(new Set(told).size, told.length);
  assert.ok(await page.locator(".ring").getByRole("button", { name: /^A, leader/ }).isVisible());
  await page.keyboard.press("ArrowLeft");
  await drawn(page);
  assert.equal(await page.locator(".say .words > p").innerText(), told.at(-2));
  await page.close();
});

test("each key does what the help says", async () => {
  const page = await open(file, { hash: "#fact=200" });
  const keys = page.keyboard;
  await keys.press("w");
  await page.getByRole("region", { name: "Why", exact: true }).waitFor();
  await keys.press("Escape");
  assert.ok(await page.getByRole("region", { name: "Why", exact: true }).isHidden());
  await keys.press("2");
  await drawn(page);
  assert.match(await page.locator(".ring [aria-pressed=true]").getAttribute("aria-label"), /^B,/);
  await keys.press("2");
  await drawn(page);
  assert.equal(await page.locator(".ring [aria-pressed=true]").count(), 0);
  await keys.press("e");
  assert.equal(await page.getByRole("tab", { selected: true }).innerText(), "Scenario");
  await keys.press("/");
  await keys.type("votes");
  assert.equal(await page.getByLabel("Search the facts").inputValue(), "votes");
  await keys.press("Escape");
  await keys.press("?");
  await page.getByRole("dialog").waitFor();
  // Both before the page draws again, so that the closed dialog's button still has the focus.
  await Promise.all([keys.press("Escape"), keys.press("Space")]);
  await page.getByRole("dialog").waitFor({ state: "hidden" });
  await page.getByRole("button", { name: "Pause" }).waitFor();
  await keys.press("Space");
  await page.getByRole("button", { name: "Play", exact: true }).waitFor();
  await page.close();
});

test("Tab reaches every part, and the focus is visible", async () => {
  const page = await open(file, { hash: "#fact=200" });
  const reached = new Set();
  for (let i = 0; i < 80; ++i) {
    await page.keyboard.press("Tab");
    const at = await page.evaluate(() => {
      const element = document.activeElement;
      if (element === document.body) return null;
      const { outlineStyle, outlineWidth, boxShadow } = getComputedStyle(element);
      const isSeen = (outlineStyle !== "none" && outlineWidth !== "0px") || boxShadow !== "none";
      const part = element.closest("section[aria-label]")?.ariaLabel ?? "header";
      return { part, isSeen, what: element.outerHTML.slice(0, 200) };
    });
    if (at === null) break;
    assert.ok(at.isSeen, `the focus is invisible on ${at.what}`);
    reached.add(at.part);
  }
  for (const part of [
    "header", "Time", "Sentence", "Ring", "Queues", "Logs panel", "Details", "Properties",
  ]) {
    assert.ok(reached.has(part), `${part} is not reached, only ${[...reached].join(", ")}`);
  }
  await page.close();
});
