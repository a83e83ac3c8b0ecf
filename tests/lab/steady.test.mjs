// Nothing that a person is about to tap moves, and whatever a button opens is in view.
import assert from "node:assert/strict";
import { test } from "node:test";
import { drawn, open } from "../page/support.mjs";
import { choose, done, server } from "./acting.mjs";
import { lessonOf } from "./learner.mjs";
import { writeLab } from "./page.mjs";

const file = await writeLab();
const touch = { isMobile: true, hasTouch: true };
const looks = [
  { viewport: { width: 360, height: 640 }, ...touch },
  { viewport: { width: 390, height: 844 }, ...touch },
  { viewport: { width: 1280, height: 720 } },
];

const button = (page, name) => page.getByRole("button", { name, exact: true });

async function press(page, ...keys) {
  for (const key of keys) {
    await page.keyboard.press(key);
    await drawn(page);
  }
}

/** Returns a function that fails if a server or one of the usual buttons has moved since. */
async function watch(page) {
  await drawn(page);
  await page.evaluate(() => {
    const targets = ".hit, .play, .ring .ph .btn:last-child, .act > .btn:nth-last-child(-n + 2)";
    globalThis.places = {};
    const note = () => {
      for (const each of document.querySelectorAll(targets)) {
        if (!each.checkVisibility() || each.closest(".alarm")) continue;
        const name = each.matches(".play") ? "Play" : each.ariaLabel ?? each.textContent;
        const { x, y } = each.getBoundingClientRect();
        (globalThis.places[name.split(",")[0]] ??= new Set()).add([x, y].map(Math.round).join());
      }
      requestAnimationFrame(() => setTimeout(note));
    };
    note();
  });
  return async (cause) => {
    await drawn(page);
    const moved = await page.evaluate(() => Object.entries(globalThis.places)
      .filter(([, all]) => all.size > 1).map(([name, all]) => `${name}: ${[...all].join(" ")}`));
    assert.deepEqual(moved, [], cause);
  };
}

async function isInView(page, locator) {
  await drawn(page);
  const { x, y, width, height } = await locator.boundingBox();
  const window = page.viewportSize();
  assert.ok(x >= 0 && y >= 0 && x + width <= window.width + 1 && y + height <= window.height + 1,
    `${locator} is at ${[x, y, width, height]}`);
}

async function playsFreely(page) {
  await button(page, "5 servers").click();
  await server(page, "A").waitFor();
  await page.locator(".say").scrollIntoViewIfNeeded();
  const isSteady = await watch(page);
  await page.getByRole("button", { name: /^A, leader/ }).waitFor();
  await button(page, "Pause").click();
  await isSteady("the captions");
  await choose(page, "A", "Crash");
  await done(page, "A crashes");
  await press(page, "ArrowRight", "ArrowRight");
  await isSteady("an action");
  await page.getByRole("button", { name: /^Ask why/ }).click();
  await isInView(page, page.getByRole("region", { name: "Why", exact: true }));
  await isSteady("a question");
  await press(page, "Escape");
  await button(page, "Details").click();
  await isInView(page, page.getByRole("tablist"));
}

async function learns(page) {
  await lessonOf(page).getByText("Show me a way").waitFor();
  const isSteady = await watch(page);
  await lessonOf(page).getByText("Show me a way").click();
  await press(page, "1", "c");
  await done(page, "S1 crashes");
  await press(page, "5", "c");
  await done(page, "S5 restarts");
  await press(page, "End");
  await lessonOf(page).getByText(/^Solved/).waitFor();
  await page.getByRole("alert").waitFor();
  await isInView(page, button(page, "Try again"));
  await isSteady("a hint, a status and an alarm");
  await press(page, "w");
  await isInView(page, page.getByRole("region", { name: "Why", exact: true }));
  await isSteady("a question");
}

for (const look of looks) {
  test(`nothing moves at ${look.viewport.width} pixels`, async () => {
    for (const [hash, act] of [["", playsFreely], ["#lesson=19", learns]]) {
      const page = await open(file, { ...look, hash });
      await act(page);
      await page.close();
    }
  });
}

test("each branch has its whole name in a menu, and leads back", async () => {
  const page = await open(await writeLab("challenge/3-leader-failure"), looks[0]);
  for (const [name, action] of [["A", "Crash"], ["B", "Crash"], ["C", "Crash"], ["A", "Pause"],
    ["B", "Pause"]]) {
    await choose(page, name, action);
    await done(page, new RegExp(`^${name} ${action}`, "i"));
    await button(page, "Undo").click();
    await done(page, "Original scenario");
  }
  for (const { viewport } of looks) {
    await page.setViewportSize(viewport);
    await button(page, "4 branches").click();
    await isInView(page, page.getByRole("menu"));
    const items = await page.getByRole("menuitem").allInnerTexts();
    assert.deepEqual(items.map((each) => each.split(",")[0]),
      ["A pauses", "C crashes", "B crashes", "A crashes"]);
    await press(page, "Escape");
  }
  await button(page, "4 branches").click();
  await page.getByRole("menuitem", { name: "A crashes" }).click();
  await done(page, "A crashes");
  await page.close();
});

test("Esc closes one thing at a time, and gives the focus back", async () => {
  const page = await open(file, { hash: "#lesson=1" });
  const dialog = page.getByRole("dialog");
  const layers = [["Details", page.getByRole("tablist")],
    [/^Edit/, page.getByRole("region", { name: "Scenario text" })],
    [/^Ask why/, page.getByRole("region", { name: "Why", exact: true })]];
  const opens = async ([name, part]) => {
    await page.getByRole("button", { name }).press("Enter");
    await part.waitFor();
  };
  const closes = async ([name, part]) => {
    assert.ok(await part.isVisible(), `${name} has closed too early`);
    await press(page, "Escape");
    assert.ok(await part.isHidden(), `${name} is still open`);
    assert.ok(await page.getByRole("button", { name }).evaluate((it) => it.matches(":focus")),
      `${name} lacks the focus`);
  };
  await opens(layers[0]);
  await page.getByRole("tab", { name: "Scenario" }).click();
  for (const layer of layers.slice(1)) await opens(layer);
  for (const layer of [[/^Lessons/, dialog], ["Help", dialog], ["All properties hold", dialog],
    ["Export", page.getByRole("menu")]]) {
    await opens(layer);
    await closes(layer);
  }
  await page.locator(".why input").focus();
  for (const layer of layers.toReversed()) await closes(layer);
  await page.close();
});
