// The bar of time: each of its controls leads where it says.
import assert from "node:assert/strict";
import { test } from "node:test";
import { factOf, open, position, write } from "./support.mjs";

const file = await write("challenge/3-leader-failure");
const press = (page, name) => page.getByRole("button", { name, exact: true }).click();

test("buttons go a sentence and a fact forward and back, and to the start", async () => {
  const page = await open(file, { hash: "#fact=100" });
  const single = page.getByRole("button", { name: /^Next fact/ });
  await single.click();
  assert.equal(await factOf(page), 101);
  await single.click({ modifiers: ["Shift"], clickCount: 2 });
  assert.equal(await factOf(page), 99);
  await press(page, "Next sentence");
  const sentence = await factOf(page);
  assert.ok(sentence > 99);
  await press(page, "Next sentence");
  assert.ok(await factOf(page) > sentence);
  await press(page, "Previous sentence");
  assert.equal(await factOf(page), sentence);
  await press(page, "To the start");
  assert.equal(await factOf(page), 1);
  await press(page, "Previous sentence");
  assert.equal(await factOf(page), 1);
  await page.close();
});

test("Play runs to the end at any speed, and Pause stops time", async () => {
  const page = await open(file);
  await press(page, "Play");
  await page.waitForFunction(() =>
    /fact (\d+)/.exec(document.querySelector("[role=slider]").ariaValueText)[1] > 8);
  await press(page, "Pause");
  const place = await factOf(page);
  await page.waitForTimeout(200);
  assert.equal(await factOf(page), place);
  // From shortly before the end: the whole run would take ten seconds.
  const { facts } = await position(page);
  await page.evaluate((fact) => { location.hash = `#fact=${fact}`; }, facts - 20);
  await page.getByLabel("Speed").selectOption("As fast as possible");
  await press(page, "Play");
  await page.waitForFunction((last) =>
    /fact (\d+)/.exec(document.querySelector("[role=slider]").ariaValueText)[1] === last,
  String(facts));
  await page.getByRole("button", { name: "Play", exact: true }).waitFor();
  await page.close();
});

test("a click, a drag and keys on the strip change the time", async () => {
  const page = await open(file);
  const slider = page.getByRole("slider");
  const box = await slider.boundingBox();
  const y = box.y + box.height * 0.6;
  await page.mouse.move(box.x + box.width * 0.7, y);
  await page.mouse.down();
  const pressed = await factOf(page);
  await page.mouse.move(box.x + box.width * 0.3, y, { steps: 5 });
  await page.mouse.up();
  const dragged = await factOf(page);
  assert.ok(dragged > 1 && dragged < pressed, `${dragged}, ${pressed}`);
  await slider.press("End");
  const { fact, facts } = await position(page);
  assert.equal(fact, facts);
  await slider.press("ArrowDown");
  assert.equal(await factOf(page), facts - 1);
  await slider.press("PageDown");
  assert.ok(await factOf(page) < facts * 0.95);
  await slider.press("Home");
  assert.equal(await factOf(page), 1);
  await page.close();
});
