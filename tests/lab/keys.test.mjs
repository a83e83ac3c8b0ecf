// The tools of the lab by keyboard alone, for screen readers, and on a phone.
import assert from "node:assert/strict";
import { test } from "node:test";
import { drawn, isAccessible, open } from "../page/support.mjs";
import { done, goToTime, server, textOf } from "./acting.mjs";
import { writeLab } from "./page.mjs";

const file = await writeLab("challenge/3-leader-failure");

test("keys act on the selected server, and on the one that has the focus", async () => {
  const page = await open(file);
  const keys = page.keyboard;
  await goToTime(page, 16_000);
  for (const [key, words] of [
    ["c", "B crashes"], ["c", "B restarts"], ["z", "B pauses"], ["z", "B resumes"],
    ["x", "B is cut off"], ["h", "all links work"], ["t", "B times out"], ["o", "B is to lead"],
    ["r", "a client sends"],
  ]) {
    if (key === "c" && words === "B crashes") await keys.press("2");
    await keys.press(key);
    await done(page, words);
  }
  await server(page, "C").focus();
  await keys.press("z");
  await done(page, "C pauses");
  await drawn(page);
  assert.ok(await server(page, "C").evaluate((element) => element === document.activeElement));
  await keys.press("Enter");
  await page.getByRole("menu").waitFor();
  await keys.press("ArrowDown");
  await keys.press("Escape");
  await page.getByRole("menu").waitFor({ state: "hidden" });
  assert.ok(await server(page, "C").evaluate((element) => element === document.activeElement));
  await page.close();
});

test("marked servers are cut off together", async () => {
  const page = await open(file);
  await goToTime(page, 16_000);
  for (const key of ["1", "m", "3", "m", "x"]) await page.keyboard.press(key);
  await done(page, "A C | B");
  assert.match(await textOf(page), /partition: \[\[A, C\], \[B\]\]/);
  await page.close();
});

const states = {
  async "a menu"(page) { await server(page, "B").click(); },
  async "other futures"(page) {
    await page.keyboard.press("Escape");
    for (const [key, words] of [["c", "B crashes"], ["Control+z", "Original"], ["z", "B pauses"]]) {
      await page.keyboard.press(key);
      await done(page, words);
    }
  },
  async "the text"(page) { await page.keyboard.press("e"); },
  async "mistakes"(page) {
    await page.getByRole("textbox", { name: "Text of the scenario" }).fill("servers: many\n");
    await page.getByRole("list", { name: "Mistakes" }).getByRole("button").first().waitFor();
  },
};

for (const width of [1440, 900, 375]) {
  test(`the page is accessible, ${width} pixels wide`, async () => {
    const page = await open(file, { viewport: { width, height: 800 } });
    await goToTime(page, 16_000);
    for (const [name, act] of Object.entries(states)) {
      await act(page);
      await isAccessible(page, name);
    }
    await page.close();
  });
}
