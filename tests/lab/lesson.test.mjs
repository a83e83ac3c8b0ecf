// The start, free play and lessons fit each window, and axe finds no violation, light and dark.
import assert from "node:assert/strict";
import { test } from "node:test";
import { drawn, isAccessible, open } from "../page/support.mjs";
import { lessonOf, make, openLesson } from "./learner.mjs";
import { choose, writeLab } from "./page.mjs";

const file = await writeLab();

const states = {
  "the start": () => undefined,
  "free play": async (page) => {
    await page.getByRole("button", { name: "5 servers" }).click();
    await page.getByRole("button", { name: "Pause", exact: true }).click();
  },
  "Figure 7": (page) => choose(page, "9. Figure 7: different logs"),
  "a violation, and the end of the course": async (page) => {
    await openLesson(page, 19);
    await make(page, ["S1: Crash", "S5: Restart"]);
    await page.keyboard.press("End");
    await page.getByRole("alert").waitFor();
  },
  "a lesson solved": async (page) => {
    await openLesson(page, 1);
    await make(page, ["A: Crash"]);
    await page.keyboard.press("End");
    await page.getByText(/^Solved at/).waitFor();
  },
  "a written question, with details": async (page) => {
    await page.getByRole("button", { name: "Details" }).click();
    await page.keyboard.press("w");
    await page.locator(".why input").fill("Why do the logs agree?");
    await page.keyboard.press("Enter");
    await page.locator(".why .own h3").waitFor();
  },
  "all lessons": async (page) => {
    await page.keyboard.press("Escape");
    await page.getByRole("button", { name: "All lessons" }).click();
  },
};

for (const [width, height] of [[1440, 900], [375, 740]]) {
  test(`${width} pixels`, async () => {
    const page = await open(file, { viewport: { width, height } });
    for (const [name, reach] of Object.entries(states)) {
      await reach(page);
      await isAccessible(page, name);
    }
    await page.close();
  });
}

async function isInSight(page, locator) {
  const { x, y, width, height } = await locator.boundingBox();
  const window = page.viewportSize();
  return x >= 0 && y >= 0 && x + width <= window.width && y + height <= window.height;
}

test("a phone's first screen has the servers", async () => {
  const page = await open(file, { viewport: { width: 375, height: 740 } });
  assert.ok(await isInSight(page, page.getByRole("img", { name: /^Five servers/ })));
  await openLesson(page, 1);
  assert.ok(await isInSight(page, page.locator(".ring")));
  await page.close();
});

test("a phone's first screen has the lesson's first lines, and unfolds the rest", async () => {
  const page = await open(file, { hash: "#lesson=1", viewport: { width: 360, height: 740 } });
  const paragraphs = page.locator(".les .in > p");
  assert.ok(await isInSight(page, paragraphs.first()));
  await page.getByRole("button", { name: "Read all" }).click();
  assert.ok(await isInSight(page, paragraphs.last()));
  assert.ok(await paragraphs.first().evaluate((it) => it.scrollHeight <= it.clientHeight));
  await page.close();
});

async function opensEachTaskInSight(viewport) {
  const page = await open(file, { viewport, isMobile: true, hasTouch: true });
  await page.getByRole("button", { name: "Start the course" }).tap();
  if (viewport.width < 720) await page.getByRole("button", { name: "Read all" }).tap();
  for (let number = 1; number <= 19; ++number) {
    await lessonOf(page).getByText(`Lesson ${number} of`).waitFor();
    await drawn(page);
    const task = page.locator(".job > p");
    const bar = await page.locator(".time").boundingBox();
    assert.ok(await isInSight(page, task), `lesson ${number}`);
    assert.ok((await task.boundingBox()).y >= bar.y + bar.height, `lesson ${number} is covered`);
    await page.locator(".ring").scrollIntoViewIfNeeded();
    await page.getByRole("button", { name: `Lesson ${number % 19 + 1}`, exact: true }).tap();
  }
  await page.close();
}

test("on a small phone, each lesson opens with its task on the screen", async () => {
  await opensEachTaskInSight({ width: 360, height: 560 });
  await opensEachTaskInSight({ width: 780, height: 340 });
});

test("on a phone, the task and its result stand above the ring", async () => {
  const page = await open(file, { viewport: { width: 375, height: 740 } });
  const standsAbove = async (words) => {
    await page.evaluate(() => scrollTo(0, 0));
    const part = lessonOf(page).getByText(words);
    const { y, height } = await part.boundingBox();
    assert.ok(y + height <= (await page.locator(".ring").boundingBox()).y, String(words));
    assert.ok(await isInSight(page, part), String(words));
  };
  await openLesson(page, 1);
  await standsAbove(/^Let B or C lead/);
  await make(page, ["A: Crash"]);
  await page.keyboard.press("End");
  await standsAbove(/^Solved at/);
  await standsAbove(/^A follower heard from no leader/);
  await openLesson(page, 4);
  await page.keyboard.press("End");
  await standsAbove(/^Too late/);
  await page.close();
});

test("at 1280x720 each lesson shows its task, its ring and its logs at once", async () => {
  const page = await open(file, { viewport: { width: 1280, height: 720 } });
  const scrolls = (part) => page.locator(part).evaluate((its) =>
    its.scrollHeight > its.clientHeight + 1 || its.scrollWidth > its.clientWidth + 1);
  for (let number = 1; number <= 19; ++number) {
    await openLesson(page, number);
    await drawn(page);
    for (const part of [lessonOf(page).locator(".job"), page.locator(".ring")]) {
      assert.ok(await isInSight(page, part), `lesson ${number}`);
    }
    assert.ok(!await scrolls(".les .in"), `the text of lesson ${number}`);
    if (![9, 11, 19].includes(number)) continue;
    assert.ok(await isInSight(page, page.locator(".logs")), `the figure of lesson ${number}`);
    assert.ok(!await scrolls(".logs .lt"), `the figure of lesson ${number}`);
  }
  await page.close();
});
