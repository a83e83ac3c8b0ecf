// The reader asks about an entry in the logs, with the mouse or with the keyboard.
import assert from "node:assert/strict";
import { test } from "node:test";
import { runsIn } from "./looking.mjs";
import { drawn, open, write } from "./support.mjs";

const file = await write("course/11-figure-8");
const [{ facts }] = await runsIn(file);
const hash = `#fact=${facts.filter(({ time }) => time <= 30_000).length}`;
const why = (page) => page.getByRole("region", { name: "Why", exact: true });

test("a click asks about that entry of that server", async () => {
  const page = await open(file, { hash });
  await page.locator(".slot").first().click();
  assert.ok(await why(page).isHidden(), "an empty place is no entry");
  const entry = page.getByTitle(/SetX=3.*ask why/);
  assert.equal(await entry.evaluate((each) => getComputedStyle(each).cursor), "pointer");
  await entry.click();
  await drawn(page);
  assert.match(await why(page).locator("h3").innerText(), /entry 2|2\^3/);
  assert.match(await why(page).innerText(), /S5/);
  await page.close();
});

test("the keyboard reaches each entry with one tab stop", async () => {
  const page = await open(file, { hash });
  assert.equal(await page.locator(".lt [tabindex]").count(), 0);
  await page.locator(".lt").focus();
  for (const key of ["Enter", "ArrowDown", "ArrowRight", "Enter"]) await page.keyboard.press(key);
  await drawn(page);
  assert.match(await why(page).locator("h3").innerText(), /entry 2|2\^2/);
  await page.close();
});
